/* log/crypt/cipher.c -- see cipher.h.
 *
 * The AES key schedule is computed once per `struct cipher`; only the nonce changes per message.
 * The nonce is the message's number followed by a fingerprint of its content. The fingerprint is a
 * seeded XXH3 hash. It is encrypted with a second key, because the bare hash could let an attacker
 * confirm a guess at the plaintext. */
#include "log/crypt/cipher.h"

#include <assert.h>
#include <limits.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"

[[gnu::nonstring]] static const char magic[8] = "parlseal";

enum {
    VERSION = 2, /* Version 1 of this header is used by backup files (log/store/sealed.h). */
    HEADER_VERSION = 8,
    HEADER_ID = 12,
    HEADER_SALT = 16,
    HEADER_CHECK = 48,
    HEADER_SUM = 56,

    /* Offsets into the derived key material. The AES-256-GCM key is at offset 0. */
    DERIVED_CHECK = 32,
    DERIVED_SEED = 40,
    DERIVED_MASK_KEY = 48,

    FINGERPRINT_BYTES = 8,
    TAG_BYTES = 16,
    NONCE_BYTES = 4 + FINGERPRINT_BYTES,
};
static_assert(FINGERPRINT_BYTES + TAG_BYTES == CIPHER_TRAILER_BYTES, "the trailer has both");
static_assert(HEADER_SUM + 8 == KEY_HEADER_BYTES, "the checksum ends the header");

/* ---- per-file keys ---- */

static void key_derive(const struct data_key *key, struct file_key *out)
{
    data_key_derive(key, (struct slice){out->header + HEADER_SALT, KEY_SALT_BYTES}, out->derived);
}

void file_key_create(struct env *env, const struct data_keys *keys, struct file_key *out)
{
    *out = (struct file_key){.id = data_keys_writing(keys)};
    if (out->id == KEY_ID_PLAIN) return;
    const struct data_key *key = data_keys_find(keys, out->id);
    CHECK(key != NULL);
    memcpy(out->header, magic, sizeof(magic));
    put_u32(out->header + HEADER_VERSION, VERSION);
    put_u32(out->header + HEADER_ID, out->id);
    for (unsigned i = 0; i < KEY_SALT_BYTES; i += 8)
        put_u64(out->header + HEADER_SALT + i, MUTANT(salt_reused) ? i : env_random(env));
    key_derive(key, out);
    memcpy(out->header + HEADER_CHECK, out->derived + DERIVED_CHECK, 8);
    put_u64(out->header + HEADER_SUM, hash64((struct slice){out->header, HEADER_SUM}));
}

int key_header_decode(struct slice bytes, struct key_header *out)
{
    const uint8_t *at = bytes.data;
    if (bytes.len < sizeof(magic) || memcmp(at, magic, sizeof(magic)) != 0) return ERR_NOT_FOUND;
    if (bytes.len < KEY_HEADER_BYTES) return ERR_CORRUPT;
    if (get_u64(at + HEADER_SUM) != hash64((struct slice){at, HEADER_SUM})) return ERR_CORRUPT;
    uint32_t version = get_u32(at + HEADER_VERSION);
    if (version != VERSION) return version < VERSION ? ERR_NOT_FOUND : ERR_VERSION;
    if (get_u32(at + HEADER_ID) == KEY_ID_PLAIN) return ERR_CORRUPT;
    out->id = get_u32(at + HEADER_ID);
    memcpy(out->salt, at + HEADER_SALT, KEY_SALT_BYTES);
    return 0;
}

int file_key_open(const struct data_keys *keys, struct slice header, struct file_key *out)
{
    struct key_header fields;
    int err = key_header_decode(header, &fields);
    if (err != 0) return err;
    *out = (struct file_key){.id = fields.id};
    const struct data_key *key = data_keys_find(keys, fields.id);
    if (key == NULL) return MUTANT(wrong_key_damage) ? ERR_CORRUPT : ERR_DATA_KEY;
    memcpy(out->header, header.data, KEY_HEADER_BYTES);
    key_derive(key, out);
    /* Key ids have only 32 bits and may collide, so also compare the header's check value. */
    bool same = memcmp(out->header + HEADER_CHECK, out->derived + DERIVED_CHECK, 8) == 0;
    return same ? 0 : ERR_DATA_KEY;
}

/* ---- encryption and decryption ---- */

struct cipher {
    EVP_CIPHER_CTX *gcm;
    /* Encrypts fingerprints. It is created on first use, because decryption does not need it. */
    EVP_CIPHER_CTX *mask;
    uint8_t derived[DATA_KEY_DERIVED_BYTES];
};

static EVP_CIPHER_CTX *context_create(const EVP_CIPHER *type, const uint8_t *key)
{
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    CHECK(context != NULL);
    CHECK(EVP_EncryptInit_ex(context, type, NULL, key, NULL) == 1);
    return context;
}

struct cipher *cipher_create(const struct file_key *key)
{
    if (key->id == KEY_ID_PLAIN) return NULL;
    struct cipher *cipher = mem_zero(sizeof(*cipher));
    memcpy(cipher->derived, key->derived, sizeof(cipher->derived));
    cipher->gcm = context_create(EVP_aes_256_gcm(), cipher->derived);
    return cipher;
}

void cipher_destroy(struct cipher *cipher)
{
    if (cipher == NULL) return;
    EVP_CIPHER_CTX_free(cipher->gcm);
    EVP_CIPHER_CTX_free(cipher->mask);
    OPENSSL_cleanse(cipher, sizeof(*cipher));
    free(cipher);
}

static void fingerprint_make(struct cipher *cipher, uint64_t number, struct slice plain,
                             uint8_t out[FINGERPRINT_BYTES])
{
    uint8_t block[16];
    int len = 0;
    if (cipher->mask == NULL)
        cipher->mask = context_create(EVP_aes_128_ecb(), cipher->derived + DERIVED_MASK_KEY);
    put_u64(block, number);
    put_u64(block + 8, hash64_seed(plain, get_u64(cipher->derived + DERIVED_SEED)));
    CHECK(EVP_EncryptUpdate(cipher->mask, block, &len, block, sizeof(block)) == 1);
    CHECK(len == sizeof(block));
    memcpy(out, block, FINGERPRINT_BYTES);
}

/* Set the nonce, and encrypt or decrypt `text` into `out`. */
static void gcm_run(struct cipher *cipher, uint64_t number, const uint8_t *trailer, bool encrypt,
                    struct slice text, uint8_t *out)
{
    uint8_t nonce[NONCE_BYTES];
    int len = 0;
    CHECK(text.len <= INT_MAX);
    put_u32(nonce, (uint32_t)number);
    memcpy(nonce + 4, trailer, FINGERPRINT_BYTES);
    CHECK(EVP_CipherInit_ex(cipher->gcm, NULL, NULL, NULL, nonce, encrypt) == 1);
    if (text.len > 0)
        CHECK(EVP_CipherUpdate(cipher->gcm, out, &len, text.data, (int)text.len) == 1);
    CHECK((size_t)len == text.len);
}

void cipher_seal(struct cipher *cipher, uint64_t number, struct slice plain, uint8_t *out)
{
    uint8_t *trailer = out + plain.len, *tag = trailer + FINGERPRINT_BYTES;
    int len = 0;
    fingerprint_make(cipher, number, plain, trailer);
    gcm_run(cipher, number, trailer, true, plain, out);
    CHECK(EVP_EncryptFinal_ex(cipher->gcm, tag, &len) == 1);
    CHECK(EVP_CIPHER_CTX_ctrl(cipher->gcm, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag) == 1);
}

bool cipher_open(struct cipher *cipher, uint64_t number, struct slice sealed, uint8_t *out)
{
    uint8_t tag[TAG_BYTES];
    int len = 0;
    if (sealed.len < CIPHER_TRAILER_BYTES) return false;
    struct slice text = slice_range(sealed, 0, sealed.len - CIPHER_TRAILER_BYTES);
    const uint8_t *trailer = (const uint8_t *)sealed.data + text.len;
    memcpy(tag, trailer + FINGERPRINT_BYTES, TAG_BYTES);
    gcm_run(cipher, number, trailer, false, text, out);
    CHECK(EVP_CIPHER_CTX_ctrl(cipher->gcm, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag) == 1);
    return EVP_DecryptFinal_ex(cipher->gcm, tag, &len) == 1;
}
