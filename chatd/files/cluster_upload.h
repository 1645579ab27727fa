/* chatd/files/cluster_upload.h -- the bytes of one file on their way into the log store.
 *
 * Happy path: upload_open finds out how much is there; upload_write takes bytes, and as many
 * transactions as it may have are under way; upload_flush writes the rest.
 * Each record tells where in the file it stands, and the digest up to its end: whoever goes on
 * needs the last one alone. Two who go on at the same place cannot mix their bytes: a record is
 * appended only behind the one that its writer knows of; ERR_REJECTED.
 *
 * Owns:   what is not written yet: a chunk, and those under way. Borrows: client, uploads.
 * Thread: the loop's. No call runs from inside a function of this file.
 * Bounds: UPLOAD_CHUNKS_MAX chunks of all uploads of a worker are under way, and one of each. */
#ifndef CHATD_FILES_CLUSTER_UPLOAD_H_
#define CHATD_FILES_CLUSTER_UPLOAD_H_

#include "chatd/files/digest.h"

struct client;
struct file;

enum {
    /* 2 MiB: a quarter of what a client may have in flight to a node, so messages find room. */
    UPLOAD_CHUNKS_MAX = 32,
    UPLOAD_WINDOW_MAX = 16, /* Of one. */
    UPLOAD_LATE_MS = 30000, /* A chunk that takes longer ends the upload, which can go on. */
};

/* Those of one worker. */
struct uploads {
    unsigned open;
};

struct upload; /* Opaque. */

struct upload_calls {
    /* So much of it is there. After an error nothing but upload_close is left. */
    void (*opened)(void *arg, int err, uint64_t at);
    void (*room)(void *arg);    /* upload_full is false again. */
    void (*flushed)(void *arg); /* See upload_flush. */
};

/* file: of an upload that is not done; copied are its data and size. */
struct upload *upload_open(struct client *client, struct uploads *uploads, const struct file *file,
                           const struct upload_calls *calls, void *arg);
uint64_t upload_at(const struct upload *upload); /* So much was written, or is there. */
/* Take bytes, not beyond the size; copied. */
void upload_write(struct upload *upload, struct slice bytes);
bool upload_full(const struct upload *upload); /* No more should be written for now. */
/* Nothing is written afterwards. True: what was written is on disk at a majority, unless
 * upload_err says otherwise; false: it will be when flushed runs. */
MUST_CHECK bool upload_flush(struct upload *upload);
/* Why not all that was written is there; what is written later is dropped. */
int upload_err(const struct upload *upload);
/* SHA-256 of the whole file, once it was flushed. */
void upload_digest(const struct upload *upload, uint8_t out[SHA_BYTES]);
void upload_close(struct upload *upload); /* No call runs any more. What is under way goes on. */

#endif /* CHATD_FILES_CLUSTER_UPLOAD_H_ */
