/* log/crypt/cipher.h -- per-file keys, and AES-256-GCM encryption with them.
 *
 * Every encrypted file has a key header with a random salt, from which the file's own key is
 * derived. A nonce depends on both the position and the content of a message. So different messages
 * get different nonces even if salts and positions repeat, as they do when a virtual machine is
 * resumed twice from one snapshot.
 *
 * Owns:   a `struct cipher` owns its OpenSSL contexts. A `struct file_key` is a plain value.
 * Thread: file_key_create runs on the loop. A cipher is used by one thread at a time.
 * Format: log/FORMAT.md, "Encryption at rest". */
#ifndef LOG_CRYPT_CIPHER_H_
#define LOG_CRYPT_CIPHER_H_

#include "log/crypt/data_keys.h"
#include "log/env/env.h"

enum {
    KEY_HEADER_BYTES = 64,
    KEY_SALT_BYTES = 32,
    /* The trailer follows each encrypted message, and holds part of the nonce and the GCM tag. */
    CIPHER_TRAILER_BYTES = 24,
};

/* The key of one file. It is all zeros if the file is not encrypted. */
struct file_key {
    key_id_t id;
    uint8_t header[KEY_HEADER_BYTES];        /* Stored in the file. */
    uint8_t derived[DATA_KEY_DERIVED_BYTES]; /* Private. */
};

/* The public fields of a key header. */
struct key_header {
    key_id_t id;
    uint8_t salt[KEY_SALT_BYTES];
};

/* Derive a new file's key from a fresh salt and the current data key (see data_keys_writing). */
void file_key_create(struct env *env, const struct data_keys *keys, struct file_key *out);
/* Decode the key header at the start of `bytes`. Returns ERR_NOT_FOUND if there is none (as in a
 * plain file or a backup file), ERR_CORRUPT if it is damaged, and ERR_VERSION if it is too new. */
MUST_CHECK int key_header_decode(struct slice bytes, struct key_header *out);
/* Derive the key of an existing file from its key header. If `keys` lacks the required data key,
 * returns ERR_DATA_KEY and sets out->id to that key's id. Other errors are those of
 * key_header_decode. */
MUST_CHECK int file_key_open(const struct data_keys *keys, struct slice header,
                             struct file_key *out);

struct cipher; /* Opaque. */

/* Create a cipher from a copy of `key`. Returns NULL if the file is not encrypted. */
struct cipher *cipher_create(const struct file_key *key);
void cipher_destroy(struct cipher *cipher); /* Accepts NULL. */

/* Encrypt `plain` into `out`, followed by the trailer. `out` may be plain.data. `number` is the
 * position of the message in its file; only its low 32 bits are used. */
void cipher_seal(struct cipher *cipher, uint64_t number, struct slice plain, uint8_t *out);
/* Decrypt `sealed`, which holds a message and its trailer. `out` receives sealed.len -
 * CIPHER_TRAILER_BYTES bytes, and may equal sealed.data. Returns false if authentication fails.
 * `out` is overwritten even on failure. */
MUST_CHECK bool cipher_open(struct cipher *cipher, uint64_t number, struct slice sealed,
                            uint8_t *out);

#endif /* LOG_CRYPT_CIPHER_H_ */
