/* chatd/files/cluster_download.h -- reading a range of a file from the cluster, at the reader's
 * pace.
 *
 * Owns:   two windows of records, and more within the bounds of raft/client/read_ahead.h.
 *         Borrows: client.
 * Thread: the loop's. No callback runs from inside a function of this file. */
#ifndef CHATD_FILES_CLUSTER_DOWNLOAD_H_
#define CHATD_FILES_CLUSTER_DOWNLOAD_H_

#include "chatd/files/file.h"

enum { DOWNLOAD_WINDOW_COUNT = 2 }; /* Records read at a time: 120 KiB. */

struct download; /* Opaque. */

struct download_calls {
    void (*ready)(void *arg); /* Call download_next again. */
};

/* Read the bytes [from, to) of a complete file. Its data id is copied. */
struct download *download_open(struct client *client, const struct file *file, uint64_t from,
                               uint64_t to, const struct download_calls *calls, void *arg);
/* The next bytes, valid until the next call. Empty: the download is done or has failed, or else
 * ready will be called. */
struct slice download_next(struct download *download);
bool download_done(const struct download *download); /* All bytes were returned. */
int download_err(const struct download *download);   /* 0 unless it has failed. */
void download_close(struct download *download);      /* No more callbacks run. */

/* The same for a task: pass the bytes to take_bytes, which returns 0 or an error that ends the
 * download. */
MUST_CHECK int download_each(struct task *task, const struct file *file, uint64_t from, uint64_t to,
                             int (*take_bytes)(void *arg, struct slice bytes), void *arg);

#endif /* CHATD_FILES_CLUSTER_DOWNLOAD_H_ */
