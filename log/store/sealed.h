/* log/store/sealed.h -- a file of a backup: written once, from front to back, in pieces that each
 * have a checksum, or are encrypted when there is a key.
 *
 * What was cut short, exchanged or damaged is found when it is read: pieces are numbered, the last
 * one says so, and each belongs to its file alone.
 *
 * Owns:   its file. Borrows: env. Thread: any, one at a time; all calls but the memory's block.
 * Errors: ERR_CORRUPT; ERR_VERSION: of a later build; ERR_PERM: the key is missing, is another one,
 *         or none was used. ERR_NO_SPACE, ERR_IO.
 * Format: log/FORMAT.md, chapter "A backup". */
#ifndef LOG_STORE_SEALED_H_
#define LOG_STORE_SEALED_H_

#include "log/env/env.h"

enum {
    SEALED_HEAD_BYTES = 64,
    SEALED_PIECE_BYTES = 64 * 1024, /* Content of one, at most: a reader holds one in memory. */
    SEALED_TAG_BYTES = 16,
    SEALED_KEY_BYTES = 32,
};

/* All zeroes: none. */
struct sealed_key {
    bool given;
    uint8_t bytes[SEALED_KEY_BYTES];
    bool has_older; /* A second key, which is tried when reading and never used for writing. */
    uint8_t older[SEALED_KEY_BYTES];
};
/* From what an operator's file holds, 32 bytes or more, whatever they are. ERR_INVAL: fewer. */
MUST_CHECK int sealed_key_make(struct slice secret, struct sealed_key *out);

struct sealed_writer; /* Made by sealed_create, freed by sealed_end or sealed_drop. */

/* path: an older file there is written anew; copied. key: copied. */
MUST_CHECK int sealed_create(struct env *env, const char *path, const struct sealed_key *key,
                             struct sealed_writer **out);
MUST_CHECK int sealed_put(struct sealed_writer *writer, struct slice bytes); /* Copied. */
/* Write the last piece and sync the file. Frees the writer in any case; *file_bytes: its length. */
MUST_CHECK int sealed_end(struct sealed_writer *writer, uint64_t *file_bytes);
void sealed_drop(struct sealed_writer *writer); /* The file stays, cut short. NULL is fine. */

struct sealed_reader; /* Made by sealed_open, freed by sealed_close. */

/* key: copied. */
MUST_CHECK int sealed_open(struct env *env, const char *path, const struct sealed_key *key,
                           struct sealed_reader **out);
/* The next bytes, as far as one piece has them; borrowed until the next call. An empty slice: that
 * was all, and nothing is missing. */
MUST_CHECK int sealed_next(struct sealed_reader *reader, size_t bytes_max, struct slice *out);
uint64_t sealed_file_bytes(const struct sealed_reader *reader);
void sealed_close(struct sealed_reader *reader); /* NULL is fine. */

#endif /* LOG_STORE_SEALED_H_ */
