/* log/crypt/data_file.h -- an optionally encrypted file that is written once, sequentially, and can
 * be read at any offset.
 *
 * An encrypted file consists of a key header and separately encrypted pieces (version 2 of the
 * "sealed file" format). All offsets and lengths in this interface refer to the plaintext.
 *
 * Owns:   the open file. Borrows: `env`.
 * Thread: every call blocks. A reader or writer is used by one thread at a time.
 * Errors: I/O errors from `env`, ERR_CORRUPT, ERR_VERSION and ERR_DATA_KEY. After a write error,
 * the writer can only be closed.
 * Format: log/FORMAT.md, "Encryption at rest". */
#ifndef LOG_CRYPT_DATA_FILE_H_
#define LOG_CRYPT_DATA_FILE_H_

#include "log/crypt/cipher.h"

enum { DATA_PIECE_BYTES = 4096 }; /* Content bytes in every piece but the last. */

/* Return the size on disk of a file with this much content. */
uint64_t data_file_size(key_id_t id, uint64_t content_bytes);

/* ---- writing ---- */

struct data_writer; /* Opaque. */

/* Create the file, or empty an existing one. `key` is copied, and must be a fresh key from
 * file_key_create, or NULL for a plain file. */
MUST_CHECK int data_writer_open(struct env *env, const char *path, const struct file_key *key,
                                struct data_writer **out);
/* Append a copy of `bytes`. A partial last piece is buffered until it fills up or the file is
 * finished. */
MUST_CHECK int data_writer_put(struct data_writer *writer, struct slice bytes);
/* Sync what has been written, to limit the amount of dirty data. */
MUST_CHECK int data_writer_sync(struct data_writer *writer);
/* Write the last piece and sync the file. Nothing can be appended afterwards. */
MUST_CHECK int data_writer_finish(struct data_writer *writer);
void data_writer_close(struct data_writer *writer); /* Does not delete the file. Accepts NULL. */

/* ---- reading ---- */

/* Read the start of a file and derive its key. An unencrypted file's key is all zeros. Returns
 * ERR_CORRUPT if the key header is damaged. If `keys` lacks the required data key, returns
 * ERR_DATA_KEY and sets out->id to that key's id. */
MUST_CHECK int data_file_key(struct env *env, const char *path, const struct data_keys *keys,
                             struct file_key *out);
/* Return ERR_DATA_KEY, with a message in `why`, if the file needs a key that is not in `keys`.
 * Transient errors (see err_passes) are also returned, but a missing or damaged file returns 0. */
MUST_CHECK int data_file_check_key(struct env *env, const char *path, const struct data_keys *keys,
                                   char *why, size_t why_bytes);

struct data_reader; /* Opaque. */

/* Open a file for reading. `key` is copied. With `direct`, reads bypass the page cache. Direct
 * reads of a plain file must be aligned as for ENV_DIRECT. In an encrypted file, a direct read at
 * offset 0 also verifies the key header. */
MUST_CHECK int data_reader_open(struct env *env, const char *path, const struct file_key *key,
                                bool direct, struct data_reader **out);
/* Get the content's length. Returns ERR_CORRUPT if the size is impossible for an encrypted file. */
MUST_CHECK int data_reader_size(struct data_reader *reader, uint64_t *bytes);
/* Read content at `offset`. *got is less than `bytes` only at the end of the file. Returns
 * ERR_CORRUPT if a piece fails authentication. */
MUST_CHECK int data_reader_read(struct data_reader *reader, void *out, size_t bytes,
                                uint64_t offset, size_t *got);
void data_reader_close(struct data_reader *reader); /* Accepts NULL. */
/* Free the reader without closing its file. Use this when the env has already been destroyed. */
void data_reader_abandon(struct data_reader *reader);

/* Decrypt an in-memory file and append its content to `out`. Pieces that fail authentication are
 * included, so that a search for erased data misses nothing. Returns the errors of
 * file_key_open. */
MUST_CHECK int data_file_decrypt(const struct data_keys *keys, struct slice file, struct buf *out);

#endif /* LOG_CRYPT_DATA_FILE_H_ */
