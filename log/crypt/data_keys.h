/* log/crypt/data_keys.h -- the key ring for encryption at rest, and the parser of its file.
 *
 * The file has one secret per line, in ASCII and without spaces. The first one encrypts new files,
 * and all of them decrypt. If the first line is `none`, new files are not encrypted. Blank lines
 * and # comments are ignored.
 *
 * Owns:   nothing. A ring is a plain value that may be copied. Wherever a function takes a pointer
 *         to one, NULL means an empty ring.
 * Thread: any.
 * Format: log/FORMAT.md, "Encryption at rest". */
#ifndef LOG_CRYPT_DATA_KEYS_H_
#define LOG_CRYPT_DATA_KEYS_H_

#include "log/base/base.h"

/* The public id of a key, derived from its secret. It is printed as "%08x". */
typedef uint32_t key_id_t;

enum {
    KEY_ID_PLAIN = 0, /* Stands for "not encrypted". No key has this id. */
    DATA_KEYS_MAX = 16,
    DATA_KEY_BYTES = 32,
    DATA_KEY_CHARS_MIN = 32,
    DATA_KEY_DERIVED_BYTES = 64,
    DATA_KEYS_PATH_BYTES = 512,
};

struct data_key {
    key_id_t id;
    uint8_t bytes[DATA_KEY_BYTES];
};

/* All zeros is an empty ring. */
struct data_keys {
    char path[DATA_KEYS_PATH_BYTES]; /* The key file, for messages. Empty if there is none. */
    key_id_t current;                /* The key for new files, or KEY_ID_PLAIN. */
    unsigned count;
    struct data_key keys[DATA_KEYS_MAX]; /* In the order of the file. */
};

/* Parse the text of a key file. path is copied, and only used in messages. ERR_INVAL: why names the
 * file, the line and the problem, but never a secret. */
MUST_CHECK int data_keys_parse(struct slice text, const char *path, struct data_keys *out,
                               char *why, size_t why_bytes);
/* Erase the secrets from memory, which leaves an empty ring. */
void data_keys_wipe(struct data_keys *keys);

/* The key with this id, borrowed from the ring, or NULL. */
const struct data_key *data_keys_find(const struct data_keys *keys, key_id_t id);
/* The key for new files, or KEY_ID_PLAIN if `keys` is NULL or has none. */
key_id_t data_keys_writing(const struct data_keys *keys);
/* Derive key material with HMAC-SHA-512. Each purpose must use a context of its own, and contexts
 * of exactly 32 bytes are reserved for the salts of files. */
void data_key_derive(const struct data_key *key, struct slice context,
                     uint8_t out[DATA_KEY_DERIVED_BYTES]);

/* Write the message for ERR_DATA_KEY to why: the file at path needs key `id`, which the ring lacks.
 * It names both files. Returns ERR_DATA_KEY. */
int data_keys_missing(const struct data_keys *keys, key_id_t id, const char *path, char *why,
                      size_t why_bytes);

/* How many bytes on disk are encrypted with each key. All zeros is an empty tally. */
struct key_usage {
    unsigned count;
    struct key_bytes {
        key_id_t id; /* May be KEY_ID_PLAIN. */
        uint64_t bytes;
    } of[DATA_KEYS_MAX + 1];
};
/* Count bytes under a key of the ring, or under KEY_ID_PLAIN. */
void key_usage_add(struct key_usage *usage, key_id_t id, uint64_t bytes);
/* The bytes counted for this id so far. */
uint64_t key_usage_of(const struct key_usage *usage, key_id_t id);

#endif /* LOG_CRYPT_DATA_KEYS_H_ */
