/* chatd/notify/webpush.c -- see webpush.h. Calls jwt and OpenSSL. */
#include "chatd/notify/webpush.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <uthash.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/jwt.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    SALT_LEN = 16,
    KEY_LEN = 16,
    NONCE_LEN = 12,
    TAG_LEN = 16,
    SECRET_LEN = 32,
    RECORD_LEN = 4096,
};

struct vapid_token {
    UT_hash_handle hh;
    struct buf name; /* The cache key: the push service's origin, and the contact URL. */
    struct buf header;
    int64_t made_ms;
};

struct vapid {
    EVP_PKEY *key;
    struct vapid_token *tokens; /* Cached tokens, keyed by `name`, oldest first. */
};

/* Decode base64url with optional padding. Returns false unless the result is `bytes` long. */
static bool read_base64(struct slice text, uint8_t *out, size_t bytes)
{
    struct buf decoded = {0};
    while (text.len > 0 && ((const char *)text.data)[text.len - 1] == '=')
        text.len--;
    bool valid = base64_decode(BASE64_URL, text, &decoded) && decoded.len == bytes;
    if (valid) memcpy(out, decoded.data, bytes);
    buf_free(&decoded);
    return valid;
}

static void put_point(EVP_PKEY *key, uint8_t out[WEBPUSH_POINT_BYTES])
{
    size_t len = 0;
    CHECK(EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_PUB_KEY, out, WEBPUSH_POINT_BYTES,
                                          &len) == 1);
    CHECK(len == WEBPUSH_POINT_BYTES);
}

/* ---- VAPID ---- */

void vapid_make(struct buf *out)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    uint8_t *bytes = NULL;
    int len = i2d_PrivateKey(key, &bytes);
    CHECK(key != NULL && len > 0);
    buf_put(out, bytes, (size_t)len);
    OPENSSL_clear_free(bytes, (size_t)len);
    EVP_PKEY_free(key);
}

struct vapid *vapid_open(struct slice bytes)
{
    const uint8_t *at = bytes.data;
    EVP_PKEY *key = d2i_AutoPrivateKey(NULL, &at, (long)bytes.len);
    if (key == NULL) return NULL;
    struct vapid *vapid = mem_zero(sizeof(*vapid));
    vapid->key = key;
    return vapid;
}

static void token_remove(struct vapid *vapid, struct vapid_token *token)
{
    HASH_DEL(vapid->tokens, token);
    buf_free(&token->name);
    buf_free(&token->header);
    free(token);
}

void vapid_close(struct vapid *vapid)
{
    struct vapid_token *token, *next;
    if (vapid == NULL) return;
    HASH_ITER(hh, vapid->tokens, token, next) token_remove(vapid, token);
    EVP_PKEY_free(vapid->key);
    free(vapid);
}

/* No parsing is needed, because the stored ECPrivateKey ends with its public key, as a DER bit
 * string (RFC 5915, section 3). */
bool vapid_public_of(struct slice bytes, struct buf *out)
{
    static const uint8_t BIT_STRING[] = {0x03, WEBPUSH_POINT_BYTES + 1, 0x00};
    if (bytes.len < sizeof(BIT_STRING) + WEBPUSH_POINT_BYTES) return false;
    const uint8_t *point = (const uint8_t *)bytes.data + bytes.len - WEBPUSH_POINT_BYTES;
    if (memcmp(point - sizeof(BIT_STRING), BIT_STRING, sizeof(BIT_STRING)) != 0) return false;
    base64_encode(BASE64_URL, (struct slice){point, WEBPUSH_POINT_BYTES}, out);
    return true;
}

void vapid_public(const struct vapid *vapid, struct buf *out)
{
    uint8_t point[WEBPUSH_POINT_BYTES];
    put_point(vapid->key, point);
    base64_encode(BASE64_URL, (struct slice){point, sizeof(point)}, out);
}

static void token_write(const struct vapid *vapid, struct slice origin, struct slice contact,
                        int64_t now_ms, struct buf *out)
{
    static const char HEAD[] = "vapid t=", KEY[] = ", k=";
    struct buf claims = {0};
    out_object(&claims);
    out_key_string(&claims, "aud", origin);
    out_key_uint(&claims, "exp", (uint64_t)(now_ms + WEBPUSH_TOKEN_MS) / 1000);
    if (contact.len > 0) out_key_string(&claims, "sub", contact);
    out_object_end(&claims);
    buf_str(out, HEAD);
    jwt_sign(&(struct jwt_key){.pkey = vapid->key}, buf_bytes(&claims), out);
    buf_free(&claims);
    buf_str(out, KEY);
    vapid_public(vapid, out);
}

struct slice vapid_authorize(struct vapid *vapid, struct slice origin, struct slice contact,
                             int64_t now_ms)
{
    struct vapid_token *token;
    struct buf name = {0};
    buf_slice(&name, origin);
    buf_slice(&name, contact);
    HASH_FIND(hh, vapid->tokens, name.data, name.len, token);
    if (token != NULL && now_ms >= token->made_ms && now_ms - token->made_ms < WEBPUSH_REUSE_MS) {
        buf_free(&name);
        return buf_bytes(&token->header);
    }
    if (token == NULL && HASH_COUNT(vapid->tokens) == WEBPUSH_TOKENS_MAX) token = vapid->tokens;
    if (token != NULL) token_remove(vapid, token);
    token = mem_zero(sizeof(*token));
    *token = (struct vapid_token){.name = name, .made_ms = now_ms};
    token_write(vapid, origin, contact, now_ms, &token->header);
    HASH_ADD_KEYPTR(hh, vapid->tokens, name.data, name.len, token);
    return buf_bytes(&token->header);
}

/* ---- payload encryption ---- */

/* Convert a P-256 point to a public key. Returns NULL if the point is invalid. */
static EVP_PKEY *key_of(const uint8_t point[WEBPUSH_POINT_BYTES])
{
    EVP_PKEY *key = NULL;
    OSSL_PARAM params[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, (char[]){"P-256"}, 0),
        OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, (void *)(uintptr_t)point,
                                          WEBPUSH_POINT_BYTES),
        OSSL_PARAM_construct_end()};
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL);
    CHECK(context != NULL && EVP_PKEY_fromdata_init(context) == 1);
    if (EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, params) != 1) key = NULL;
    EVP_PKEY_CTX_free(context);
    return key;
}

bool webpush_keys_read(struct slice point, struct slice auth, struct webpush_keys *out)
{
    struct webpush_keys keys;
    if (!read_base64(point, keys.point, sizeof(keys.point)) ||
        !read_base64(auth, keys.auth, sizeof(keys.auth)))
        return false;
    EVP_PKEY *key = key_of(keys.point);
    if (key == NULL) return false;
    EVP_PKEY_free(key);
    *out = keys;
    return true;
}

static void shared_secret(EVP_PKEY *own, const uint8_t theirs[WEBPUSH_POINT_BYTES],
                          uint8_t out[SECRET_LEN])
{
    size_t len = SECRET_LEN;
    EVP_PKEY *key = key_of(theirs);
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(own, NULL);
    CHECK(key != NULL && EVP_PKEY_derive_init(context) == 1);
    CHECK(EVP_PKEY_derive_set_peer(context, key) == 1);
    CHECK(EVP_PKEY_derive(context, out, &len) == 1 && len == SECRET_LEN);
    EVP_PKEY_CTX_free(context);
    EVP_PKEY_free(key);
}

/* HKDF-SHA256 (RFC 5869). */
static void derive(struct slice salt, struct slice key, struct slice info, uint8_t *out,
                   size_t bytes)
{
    EVP_KDF *kdf = EVP_KDF_fetch(NULL, "HKDF", NULL);
    EVP_KDF_CTX *context = EVP_KDF_CTX_new(kdf);
    OSSL_PARAM params[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, (char[]){"SHA256"}, 0),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_SALT, (void *)(uintptr_t)salt.data,
                                          salt.len),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_KEY, (void *)(uintptr_t)key.data, key.len),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_INFO, (void *)(uintptr_t)info.data,
                                          info.len),
        OSSL_PARAM_construct_end()};
    CHECK(context != NULL && EVP_KDF_derive(context, out, bytes, params) == 1);
    EVP_KDF_CTX_free(context);
    EVP_KDF_free(kdf);
}

/* Encrypt text and the last-record delimiter, and append the result to `out`. */
static void seal(const uint8_t key[KEY_LEN], const uint8_t nonce[NONCE_LEN], struct slice text,
                 struct buf *out)
{
    static const uint8_t LAST = 2;
    int len = 0, more = 0;
    uint8_t *at = buf_grow(out, text.len + 1 + TAG_LEN);
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    CHECK(EVP_EncryptInit_ex(context, EVP_aes_128_gcm(), NULL, key, nonce) == 1);
    CHECK(EVP_EncryptUpdate(context, at, &len, text.data, (int)text.len) == 1);
    CHECK(EVP_EncryptUpdate(context, at + len, &more, &LAST, 1) == 1);
    CHECK((size_t)(len + more) == text.len + 1);
    CHECK(EVP_EncryptFinal_ex(context, at + len + more, &more) == 1);
    CHECK(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, TAG_LEN, at + text.len + 1) == 1);
    EVP_CIPHER_CTX_free(context);
}

/* The variable names follow RFC 8291, section 3.4. */
void webpush_encrypt(const struct webpush_keys *keys, struct slice text, struct buf *out)
{
    static const char INFO[] = "WebPush: info", CEK[] = "Content-Encoding: aes128gcm",
                      NONCE[] = "Content-Encoding: nonce";
    uint8_t info[sizeof(INFO) + 2 * WEBPUSH_POINT_BYTES], secret[SECRET_LEN], ikm[SECRET_LEN];
    uint8_t salt[SALT_LEN], cek[KEY_LEN], nonce[NONCE_LEN], own[WEBPUSH_POINT_BYTES];
    const uint8_t head[] = {RECORD_LEN >> 24, RECORD_LEN >> 16, RECORD_LEN >> 8 & 0xff,
                            RECORD_LEN & 0xff, WEBPUSH_POINT_BYTES};
    EVP_PKEY *key = EVP_EC_gen("P-256");
    CHECK(text.len <= WEBPUSH_TEXT_BYTES_MAX && key != NULL);
    CHECK(RAND_bytes(salt, sizeof(salt)) == 1);
    put_point(key, own);
    shared_secret(key, keys->point, secret);
    EVP_PKEY_free(key);
    memcpy(info, INFO, sizeof(INFO));
    memcpy(info + sizeof(INFO), keys->point, WEBPUSH_POINT_BYTES);
    memcpy(info + sizeof(INFO) + WEBPUSH_POINT_BYTES, own, WEBPUSH_POINT_BYTES);
    derive((struct slice){keys->auth, WEBPUSH_AUTH_BYTES}, (struct slice){secret, SECRET_LEN},
           (struct slice){info, sizeof(info)}, ikm, sizeof(ikm));
    const struct slice salted = {salt, sizeof(salt)}, from = {ikm, sizeof(ikm)};
    derive(salted, from, (struct slice){CEK, sizeof(CEK)}, cek, sizeof(cek));
    derive(salted, from, (struct slice){NONCE, sizeof(NONCE)}, nonce, sizeof(nonce));
    buf_put(out, salt, sizeof(salt));
    buf_put(out, head, sizeof(head));
    buf_put(out, own, sizeof(own));
    seal(cek, nonce, text, out);
}
