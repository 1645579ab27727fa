/* chatd/notify/jws.c -- see jws.h. Calls OpenSSL. */
#include "chatd/notify/jws.h"

#include <openssl/ec.h>
#include <openssl/evp.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"

enum { HALF_LEN = 32 }; /* Of an ES256 signature. */

/* OpenSSL writes the two numbers in DER; ES256 wants one after the other. */
static void signature_plain(struct buf *signature)
{
    const uint8_t *at = signature->data;
    ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &at, (long)signature->len);
    CHECK(pair != NULL);
    signature->len = 0;
    uint8_t *halves = buf_grow(signature, 2 * HALF_LEN);
    CHECK(BN_bn2binpad(ECDSA_SIG_get0_r(pair), halves, HALF_LEN) == HALF_LEN);
    CHECK(BN_bn2binpad(ECDSA_SIG_get0_s(pair), halves + HALF_LEN, HALF_LEN) == HALF_LEN);
    ECDSA_SIG_free(pair);
}

void jws_sign(EVP_PKEY *key, const char *key_id, struct slice claims, struct buf *out)
{
    struct buf head = {0}, signature = {0};
    bool rsa = EVP_PKEY_is_a(key, "RSA");
    size_t from = out->len;
    out_object(&head);
    out_key_string(&head, "typ", slice_str("JWT"));
    out_key_string(&head, "alg", slice_str(rsa ? "RS256" : "ES256"));
    if (key_id != NULL) out_key_string(&head, "kid", slice_str(key_id));
    out_object_end(&head);
    base64_encode(BASE64_URL, buf_bytes(&head), out);
    buf_u8(out, '.');
    base64_encode(BASE64_URL, claims, out);

    EVP_MD_CTX *context = EVP_MD_CTX_new();
    uint8_t *room = buf_grow(&signature, (size_t)EVP_PKEY_get_size(key));
    CHECK(EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key) == 1);
    CHECK(EVP_DigestSign(context, room, &signature.len, out->data + from, out->len - from) == 1);
    EVP_MD_CTX_free(context);
    if (!rsa) signature_plain(&signature);
    buf_u8(out, '.');
    base64_encode(BASE64_URL, buf_bytes(&signature), out);
    buf_free(&signature);
    buf_free(&head);
}
