/* chatd/files/cluster_upload.h -- storing a file's bytes in the cluster, as they arrive.
 *
 * upload_open finds out how much is stored already, upload_write pipelines transactions, and
 * upload_flush writes the rest. Each record stores its file offset and the running digest, so a
 * resumed upload reads only the last record. Two uploads that resume at the same offset cannot mix
 * their bytes: an append fails with ERR_REJECTED if another writer has appended first.
 *
 * Owns:   the chunk that is being filled, and those in flight. Borrows: client, uploads.
 * Thread: the loop's. No callback runs from inside a function of this file.
 * Bounds: a worker has UPLOAD_CHUNKS_MAX chunks in flight, but each upload may always have one
 * chunk. Over a high-latency link an upload may have more, as far as raft/client/bulk.h allows. */
#ifndef CHATD_FILES_CLUSTER_UPLOAD_H_
#define CHATD_FILES_CLUSTER_UPLOAD_H_

#include "chatd/files/digest.h"

struct client;
struct file;

enum {
    /* The most chunks in flight per worker: 2 MiB. This is a quarter of what a client may have in
     * flight to a node, which leaves room for messages. */
    UPLOAD_CHUNKS_MAX = 32,
    /* One upload's largest share of UPLOAD_CHUNKS_MAX. An upload may exceed its share over a link
     * that has spare capacity. */
    UPLOAD_WINDOW_MAX = 16,
    /* The write timeout for a chunk. After a timeout, the upload fails but can be resumed. */
    UPLOAD_LATE_MS = 30000,
};

/* The uploads of one worker. */
struct uploads {
    unsigned open;
};

struct upload; /* Opaque. */

struct upload_calls {
    /* Reports that `at` bytes are already stored. After an error, only upload_close may be
     * called. */
    void (*opened)(void *arg, int err, uint64_t at);
    void (*room)(void *arg);    /* Called when upload_full becomes false again. */
    void (*flushed)(void *arg); /* See upload_flush. */
};

/* Start or resume the upload of an incomplete file. The file's data id and size are copied. */
struct upload *upload_open(struct client *client, struct uploads *uploads, const struct file *file,
                           const struct upload_calls *calls, void *arg);
uint64_t upload_at(const struct upload *upload); /* The bytes stored or written so far. */
/* Append a copy of `bytes` to the upload. The total must not exceed the file's size. */
void upload_write(struct upload *upload, struct slice bytes);
bool upload_full(const struct upload *upload); /* Whether the caller should pause writing. */
/* Send the remaining bytes. Returns true if the flush is already complete. Otherwise, wait for the
 * `flushed` callback. After the flush, all bytes are durable unless upload_err is nonzero. */
MUST_CHECK bool upload_flush(struct upload *upload);
/* Return the first error, or 0. Bytes written after an error are dropped. */
int upload_err(const struct upload *upload);
/* Get the SHA-256 of the whole file. Call this after the flush. */
void upload_digest(const struct upload *upload, uint8_t out[SHA_BYTES]);
void upload_close(struct upload *upload); /* No more callbacks; chunks in flight continue. */

#endif /* CHATD_FILES_CLUSTER_UPLOAD_H_ */
