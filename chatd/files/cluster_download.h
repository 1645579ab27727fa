/* chatd/files/cluster_download.h -- some of a file's bytes, in order, as fast as they are asked
 * for.
 *
 * Owns:   what was read and not asked for yet: two windows. Borrows: client.
 * Thread: the loop's. No call runs from inside a function of this file. */
#ifndef CHATD_FILES_CLUSTER_DOWNLOAD_H_
#define CHATD_FILES_CLUSTER_DOWNLOAD_H_

#include "chatd/files/file.h"

enum { DOWNLOAD_WINDOW_COUNT = 2 }; /* Records read at a time: 120 KiB. */

struct download; /* Opaque. */

struct download_calls {
    void (*ready)(void *arg); /* download_next knows more. */
};

/* The bytes from .. to of file, which is done; copied is its data. */
struct download *download_open(struct client *client, const struct file *file, uint64_t from,
                               uint64_t to, const struct download_calls *calls, void *arg);
/* The next of them, borrowed until it is called again. Empty: all were had, or it has failed, or
 * ready will tell. */
struct slice download_next(struct download *download);
bool download_done(const struct download *download); /* All were had. */
int download_err(const struct download *download);   /* Why the rest cannot be had; 0: it can. */
void download_close(struct download *download);      /* No call runs any more. */

/* The same for a task: pass the bytes to take_bytes, which returns 0 or an error that ends the
 * download. */
MUST_CHECK int download_each(struct task *task, const struct file *file, uint64_t from, uint64_t to,
                             int (*take_bytes)(void *arg, struct slice bytes), void *arg);

#endif /* CHATD_FILES_CLUSTER_DOWNLOAD_H_ */
