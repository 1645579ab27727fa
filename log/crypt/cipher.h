/* log/crypt/cipher.h -- the key of one file, and AES-256-GCM with it.
 *
 * Every encrypted file has a key header with a random salt, from which the file's own key is
 * derived. A nonce depends on the position of a message and on its content. So it is not reused
 * even if a virtual machine resumes twice from one memory snapshot, and repeats salts and
 * positions.
 *
 * Owns:   a cipher owns its OpenSSL contexts. A file_key is a plain value.
 * Thread: file_key_create runs on the loop. A cipher is used by one thread at a time.
 * Format: log/FORMAT.md, "Encryption at rest". */
#ifndef LOG_CRYPT_CIPHER_H_
#define LOG_CRYPT_CIPHER_H_

#include "log/crypt/data_keys.h"
#include "log/env/env.h"

enum {
    KEY_HEADER_BYTES = 64,
    KEY_SALT_BYTES = 32,
    CIPHER_TRAILER_BYTES = 24, /* Follows each message: part of the nonce, and the tag. */
};

/* All zeros stands for a file that is not encrypted. */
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

/* Create the key of a new file, with a fresh salt, under data_keys_writing(keys, level). */
void file_key_create(struct env *env, const struct data_keys *keys, const unsigned *level,
                     struct file_key *out);
/* Decode the key header that bytes start with. ERR_NOT_FOUND: they start with something else, such
 * as the header of a backup file. ERR_CORRUPT: it is damaged. ERR_VERSION: it is too new. */
MUST_CHECK int key_header_decode(struct slice bytes, struct key_header *out);
/* Derive the key of an existing file from its key header. Errors as for key_header_decode, and
 * ERR_DATA_KEY if the ring lacks the key; out->id then says which one. */
MUST_CHECK int file_key_open(const struct data_keys *keys, struct slice header,
                             struct file_key *out);

struct cipher; /* Opaque. */

/* key is copied. Returns NULL if it stands for a file that is not encrypted. */
struct cipher *cipher_create(const struct file_key *key);
void cipher_destroy(struct cipher *cipher); /* Accepts NULL. */

/* Encrypt plain to out, and append the trailer. out may be plain.data. number is the position of
 * the message in its file; only its low 32 bits are used. */
void cipher_seal(struct cipher *cipher, uint64_t number, struct slice plain, uint8_t *out);
/* Decrypt a message and its trailer to out, which gets CIPHER_TRAILER_BYTES fewer bytes and may be
 * sealed.data. Returns false if it is not authentic. out is written in that case too. */
MUST_CHECK bool cipher_open(struct cipher *cipher, uint64_t number, struct slice sealed,
                            uint8_t *out);

#endif /* LOG_CRYPT_CIPHER_H_ */
