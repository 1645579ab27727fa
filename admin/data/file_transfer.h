/* admin/data/file_transfer.h -- upload and download file contents (see chatd/files/).
 *
 * Borrows: every argument until return.
 * Thread: the functions block, running the connection's event loop.
 * Errors: they return 0 or an ERR_*. */
#ifndef ADMIN_DATA_FILE_TRANSFER_H_
#define ADMIN_DATA_FILE_TRANSFER_H_

#include "admin/data/in_bucket.h"

/* Reads the next bytes of a file into `out`. Returns the byte count, 0 at the end, or an ERR_*. */
typedef int64_t (*bytes_source)(void *arg, uint8_t *out, size_t bytes_max);

/* Store a file for a message that is about to be written. The caller sets the file's chat, user,
 * name, mime, size and sha. Bytes already stored are not resent. Returns ERR_CORRUPT if the source
 * does not match the size or hash. */
MUST_CHECK int file_transfer_put(struct cli_link *link, const struct file *file,
                                 bytes_source source, void *arg, char id[FILE_ID_BYTES + 1]);
/* Like file_transfer_put, but keeps file->id, and attaches the file to `chat`. */
MUST_CHECK int file_transfer_restore(struct cli_link *link, const struct file *file,
                                     struct slice chat, bytes_source source, void *arg);

/* Receives a download. Both callbacks return 0, or an ERR_* that aborts file_transfer_get. */
struct bytes_sink {
    int (*begin)(void *arg, const struct file *file);
    int (*take)(void *arg, struct slice bytes);
};
/* Download a file from the cluster or the bucket. Returns ERR_NOT_FOUND if it no longer exists, or
 * ERR_CORRUPT on a SHA-256 mismatch. */
MUST_CHECK int file_transfer_get(struct in_bucket *in, struct slice id,
                                 const struct bytes_sink *sink, void *arg);

#endif /* ADMIN_DATA_FILE_TRANSFER_H_ */
