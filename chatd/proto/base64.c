/* chatd/proto/base64.c -- see base64.h. */
#include "chatd/proto/base64.h"

#include <openssl/evp.h>
#include <sodium.h>

static const int VARIANTS[] = {[BASE64] = sodium_base64_VARIANT_ORIGINAL,
                               [BASE64_URL] = sodium_base64_VARIANT_URLSAFE_NO_PADDING};

void base64_encode(enum base64_variant variant, struct slice bytes, struct buf *out)
{
    size_t size = sodium_base64_encoded_len(bytes.len, VARIANTS[variant]);
    sodium_bin2base64((char *)buf_grow(out, size), size, bytes.data, bytes.len, VARIANTS[variant]);
    out->len--; /* Drop the terminating NUL. */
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

void base64_encode_bulk(struct slice bytes, struct buf *out)
{
    CHECK(bytes.len < INT32_MAX / 2);
    (void)EVP_EncodeBlock(buf_grow(out, (bytes.len + 2) / 3 * 4 + 1), bytes.data, (int)bytes.len);
    out->len--; /* Drop the terminating NUL. */
}

/* OpenSSL does not validate padding. So decode the last 4 characters, which may be padded, with the
 * stricter libsodium. */
bool base64_decode_bulk(struct slice text, struct buf *out)
{
    if (text.len <= 4 || text.len % 4 != 0) return base64_decode(BASE64, text, out);
    CHECK(text.len < INT32_MAX);
    size_t start = out->len, body_len = text.len - 4, bytes = body_len / 4 * 3;
    bool valid = memchr(text.data, '=', body_len) == NULL &&
                 EVP_DecodeBlock(buf_grow(out, bytes), text.data, (int)body_len) == (int)bytes &&
                 base64_decode(BASE64, (struct slice){(const char *)text.data + body_len, 4}, out);
    if (!valid) out->len = start;
    return valid;
}
