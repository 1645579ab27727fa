/* chatd/proto/base64.c -- see base64.h. */
#include "chatd/proto/base64.h"

#include <sodium.h>

static const int VARIANTS[] = {[BASE64] = sodium_base64_VARIANT_ORIGINAL,
                               [BASE64_URL] = sodium_base64_VARIANT_URLSAFE_NO_PADDING};

void base64_encode(enum base64_variant variant, struct slice bytes, struct buf *out)
{
    size_t size = sodium_base64_encoded_len(bytes.len, VARIANTS[variant]);
    sodium_bin2base64((char *)buf_grow(out, size), size, bytes.data, bytes.len, VARIANTS[variant]);
    out->len--; /* The size includes a terminator. */
}

bool base64_decode(enum base64_variant variant, struct slice text, struct buf *out)
{
    size_t len = 0, size = text.len / 4 * 3 + 3;
    buf_reserve(out, size);
    if (sodium_base642bin(out->data + out->len, size, text.data, text.len, NULL, &len, NULL,
                          VARIANTS[variant]) != 0)
        return false;
    out->len += len;
    return true;
}
