/* chatd/files/cluster_download.h -- reads a byte range of a file from the cluster, only as fast as
 * the caller consumes it.
 *
 * Owns:   the results of two queries, or more if raft/client/read_ahead.h allows it.
 *         Borrows: client.
 * Thread: the loop's. No callback runs from inside a function of this file. */
#ifndef CHATD_FILES_CLUSTER_DOWNLOAD_H_
#define CHATD_FILES_CLUSTER_DOWNLOAD_H_

#include "chatd/files/file.h"

enum { DOWNLOAD_WINDOW_COUNT = 2 }; /* Records read at a time: 120 KiB. */

struct download; /* Opaque. */

struct download_calls {
    void (*ready)(void *arg); /* Tells the caller to call download_next again. */
};

/* Read the bytes [from, to) of a complete file. Its data id is copied. */
struct download *download_open(struct client *client, const struct file *file, uint64_t from,
                               uint64_t to, const struct download_calls *calls, void *arg);
/* Return the next bytes, which are valid until the next call. If the result is empty, check
 * download_done and download_err. If neither is set, wait for the `ready` callback. */
struct slice download_next(struct download *download);
bool download_done(const struct download *download); /* All bytes were returned. */
int download_err(const struct download *download);   /* Returns the error, or 0. */
void download_close(struct download *download);      /* No more callbacks run. */

/* Download the bytes [from, to) from within a task, and pass each piece to `take_bytes`. If that
 * callback returns an error, the download stops. */
MUST_CHECK int download_each(struct task *task, const struct file *file, uint64_t from, uint64_t to,
                             int (*take_bytes)(void *arg, struct slice bytes), void *arg);

#endif /* CHATD_FILES_CLUSTER_DOWNLOAD_H_ */
