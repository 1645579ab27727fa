/* log/store/sealed.h -- the container format of backup files.
 *
 * A file is written once, sequentially, in pieces. Each piece is encrypted if there is a key, and
 * checksummed otherwise. Pieces are numbered and bound to their file, and the last one is flagged,
 * so a reader detects truncation and substitution as well as corruption.
 *
 * Owns:   its file. Borrows: `env`. Thread: any, one at a time; calls that do I/O block.
 * Errors: ERR_CORRUPT, ERR_NO_SPACE and ERR_IO. ERR_VERSION means that the format is too new.
 * ERR_PERM means that the key is missing or wrong, or that a key was given for an unencrypted file.
 * Format: log/FORMAT.md, chapter "A backup". */
#ifndef LOG_STORE_SEALED_H_
#define LOG_STORE_SEALED_H_

#include "log/env/env.h"

enum {
    SEALED_HEAD_BYTES = 64,
    /* The maximum content of a piece. A reader buffers one piece at a time. */
    SEALED_PIECE_BYTES = 64 * 1024,
    SEALED_TAG_BYTES = 16,
    SEALED_KEY_BYTES = 32,
};

/* A zeroed struct means no key. */
struct sealed_key {
    bool given;
    uint8_t bytes[SEALED_KEY_BYTES];
    bool has_older; /* Whether `older` holds a second key, which is used only for reading. */
    uint8_t older[SEALED_KEY_BYTES];
};
/* Derive a key from the contents of a key file, which may be any bytes. Returns ERR_INVAL if
 * `secret` is shorter than 32 bytes. */
MUST_CHECK int sealed_key_make(struct slice secret, struct sealed_key *out);

struct sealed_writer; /* Made by sealed_create, freed by sealed_end or sealed_drop. */

/* Create or overwrite the file at `path`. `path` and `key` are copied. */
MUST_CHECK int sealed_create(struct env *env, const char *path, const struct sealed_key *key,
                             struct sealed_writer **out);
/* Append a copy of `bytes` to the file. */
MUST_CHECK int sealed_put(struct sealed_writer *writer, struct slice bytes);
/* Write the last piece, sync, and store the file's length in *file_bytes. Always frees the
 * writer. */
MUST_CHECK int sealed_end(struct sealed_writer *writer, uint64_t *file_bytes);
/* Free the writer without finishing the file, which stays on disk incomplete. Accepts NULL. */
void sealed_drop(struct sealed_writer *writer);

struct sealed_reader; /* Made by sealed_open, freed by sealed_close. */

/* Open a sealed file for reading. `key` is copied. */
MUST_CHECK int sealed_open(struct env *env, const char *path, const struct sealed_key *key,
                           struct sealed_reader **out);
/* Get the next bytes, up to the end of the current piece; they are borrowed until the next call. An
 * empty slice means that the whole file was read. */
MUST_CHECK int sealed_next(struct sealed_reader *reader, size_t bytes_max, struct slice *out);
uint64_t sealed_file_bytes(const struct sealed_reader *reader);
void sealed_close(struct sealed_reader *reader); /* NULL is fine. */

#endif /* LOG_STORE_SEALED_H_ */
