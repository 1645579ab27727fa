/* chatd/proto/secret.c -- see secret.h. */
#include "chatd/proto/secret.h"

#include <sodium.h>

#include "chatd/proto/ids.h"

enum { RANDOM_BYTES = 32 };

void secret_make(char out[SECRET_BYTES + 1])
{
    uint8_t bytes[RANDOM_BYTES];
    randombytes_buf(bytes, sizeof(bytes));
    sodium_bin2base64(out, SECRET_BYTES + 1, bytes, sizeof(bytes),
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

void secret_hash(struct slice secret, char out[SECRET_HASH_BYTES + 1])
{
    uint8_t digest[crypto_hash_sha256_BYTES];
    crypto_hash_sha256(digest, secret.data, secret.len);
    sodium_bin2hex(out, SECRET_HASH_BYTES + 1, digest, SECRET_HASH_BYTES / 2);
}

void secret_challenge(struct slice secret, char out[SECRET_BYTES + 1])
{
    uint8_t digest[crypto_hash_sha256_BYTES];
    crypto_hash_sha256(digest, secret.data, secret.len);
    sodium_bin2base64(out, SECRET_BYTES + 1, digest, sizeof(digest),
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

#define KEY_PREFIX "whsec_"
#define SIGNATURE_PREFIX "v1,"

void secret_key_make(char out[SECRET_KEY_BYTES + 1])
{
    uint8_t bytes[RANDOM_BYTES];
    randombytes_buf(bytes, sizeof(bytes));
    memcpy(out, KEY_PREFIX, strlen(KEY_PREFIX));
    sodium_bin2base64(out + strlen(KEY_PREFIX), SECRET_KEY_BYTES + 1 - strlen(KEY_PREFIX), bytes,
                      sizeof(bytes), sodium_base64_VARIANT_ORIGINAL);
}

void secret_sign(struct slice key, struct slice text, char out[SECRET_SIGNATURE_BYTES + 1])
{
    uint8_t bytes[SECRET_KEY_BYTES], digest[crypto_auth_hmacsha256_BYTES];
    size_t begin = strlen(KEY_PREFIX), bytes_count = 0;
    crypto_auth_hmacsha256_state state;
    if (key.len > begin)
        (void)!sodium_base642bin(bytes, sizeof(bytes), (const char *)key.data + begin,
                                 key.len - begin, NULL, &bytes_count, NULL,
                                 sodium_base64_VARIANT_ORIGINAL);
    crypto_auth_hmacsha256_init(&state, bytes, bytes_count);
    crypto_auth_hmacsha256_update(&state, text.data, text.len);
    crypto_auth_hmacsha256_final(&state, digest);
    memcpy(out, SIGNATURE_PREFIX, strlen(SIGNATURE_PREFIX));
    sodium_bin2base64(out + strlen(SIGNATURE_PREFIX),
                      SECRET_SIGNATURE_BYTES + 1 - strlen(SIGNATURE_PREFIX), digest, sizeof(digest),
                      sodium_base64_VARIANT_ORIGINAL);
}

void secret_hmac(struct slice key, struct slice text, char out[SECRET_HMAC_BYTES + 1])
{
    uint8_t digest[crypto_auth_hmacsha256_BYTES];
    crypto_auth_hmacsha256_state state;
    crypto_auth_hmacsha256_init(&state, key.data, key.len);
    crypto_auth_hmacsha256_update(&state, text.data, text.len);
    crypto_auth_hmacsha256_final(&state, digest);
    sodium_bin2hex(out, SECRET_HMAC_BYTES + 1, digest, sizeof(digest));
}

/* secret_seal writes a random nonce, followed by the XChaCha20-Poly1305 ciphertext and tag. */
enum {
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SEAL_BYTES = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
};

void secret_seal(struct slice secret, struct slice associated, struct slice text, struct buf *out)
{
    uint8_t key[crypto_hash_sha256_BYTES], *nonce = buf_grow(out, SEAL_BYTES + text.len);
    crypto_hash_sha256(key, secret.data, secret.len);
    randombytes_buf(nonce, NONCE_BYTES);
    crypto_aead_xchacha20poly1305_ietf_encrypt(nonce + NONCE_BYTES, NULL, text.data, text.len,
                                               associated.data, associated.len, NULL, nonce, key);
}

bool secret_open(struct slice secret, struct slice associated, struct slice sealed, struct buf *out)
{
    uint8_t key[crypto_hash_sha256_BYTES];
    const uint8_t *nonce = sealed.data;
    if (sealed.len <= SEAL_BYTES) return false;
    crypto_hash_sha256(key, secret.data, secret.len);
    uint8_t *text = buf_grow(out, sealed.len - SEAL_BYTES);
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(text, NULL, NULL, nonce + NONCE_BYTES,
                                                   sealed.len - NONCE_BYTES, associated.data,
                                                   associated.len, nonce, key) == 0)
        return true;
    buf_free(out);
    return false;
}

bool cookie_read(struct slice cookie, struct slice *user, struct slice *secret)
{
    const char *text = cookie.data;
    if (cookie.len <= SECRET_BYTES + 1) return false;
    size_t user_bytes = cookie.len - SECRET_BYTES - 1;
    *user = (struct slice){text, user_bytes};
    *secret = (struct slice){text + user_bytes + 1, SECRET_BYTES};
    return text[user_bytes] == '.' && id_valid(*user);
}
