/* admin/data/bytes.h -- files' bytes into the cluster and out of it (chatd/files/).
 *
 * Borrows: every argument until return. Thread: runs the link's loop. Errors: 0, or an ERR_*. */
#ifndef ADMIN_DATA_BYTES_H_
#define ADMIN_DATA_BYTES_H_

#include "admin/data/in_bucket.h"

/* Gives the file's bytes from the first on: how many it put into out, 0 at the end, or an ERR_*. */
typedef int64_t (*bytes_source)(void *arg, uint8_t *out, size_t bytes_max);

/* Store a file for a message that is about to carry it. Of file, chat, user, name, mime, size and
 * sha are set. What is there already is not sent again. ERR_CORRUPT: source gave other bytes. */
MUST_CHECK int bytes_put(struct cli_link *link, const struct file *file, bytes_source source,
                         void *arg, char id[FILE_ID_BYTES + 1]);
/* The same for a file that keeps its id, and whose message is in `chat`. */
MUST_CHECK int bytes_restore(struct cli_link *link, const struct file *file, struct slice chat,
                             bytes_source source, void *arg);

/* Where a file's bytes go. Both return 0, or an ERR_* that ends it and is returned. */
struct bytes_sink {
    int (*begin)(void *arg, const struct file *file);
    int (*take)(void *arg, struct slice bytes);
};
/* From the cluster, or from the bucket. ERR_NOT_FOUND: there is no such file any more. ERR_CORRUPT:
 * its SHA-256 is another. */
MUST_CHECK int bytes_get(struct in_bucket *in, struct slice id, const struct bytes_sink *sink,
                         void *arg);

#endif /* ADMIN_DATA_BYTES_H_ */
