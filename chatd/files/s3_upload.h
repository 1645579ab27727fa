/* chatd/files/s3_upload.h -- a file on its way into the bucket, as one object with the name of its
 * data.
 *
 *     IN_CLUSTER --an upload begins--> IN_PARTS --all are there--> IN_CHECK --as told--> IN_BOTH
 *          ^-------------------------- the store has lost them ------'
 *
 * Others bring the parts, by signed links. The stage is an attribute of the file, so any front-end
 * goes on with it, and two at once do no harm. Nobody reads an object before we have read it back:
 * that tells its SHA-256, and no link can change it from then on.
 * Owns:   what it has read, until s3_upload_end. Thread: the loop's.
 * Bounds: one step reads CHECK_BYTES back. Tests: s3_test. */
#ifndef CHATD_FILES_S3_UPLOAD_H_
#define CHATD_FILES_S3_UPLOAD_H_

#include "chatd/files/digest.h"
#include "chatd/files/file.h"
#include "chatd/net/bucket_request.h"

enum {
    S3_PART_BYTES_MIN = 5 * 1024 * 1024, /* S3 takes no smaller ones, but for the last. */
    S3_PARTS_MAX = 1000,                 /* One answer lists them all. */
    S3_WANTED_MAX = 8,
    S3_CHECK_BYTES = 64 * 1024 * 1024, /* Less than a second. */
    S3_PART_LINK_S = 15 * 60,          /* Until the request begins. */
};

/* Some bytes of a file. */
struct s3_part {
    unsigned number;
    uint64_t from, to;
};

/* Embedded by who asks, all zeroes but for done. */
struct s3_upload {
    /* err 0: the file is in the bucket (file_in_bucket), or parts are wanted, or else the next step
     * goes on. ERR_REJECTED: its SHA-256 is another than was told. ERR_NOT_FOUND: it is removed.
     * Others pass. */
    void (*done)(struct s3_upload *upload, int err);
    struct file_ask ask; /* What is known of it. */
    struct s3_part wanted[S3_WANTED_MAX];
    unsigned wanted_count;
    uint64_t have_bytes; /* In the bucket. */

    struct s3 *s3; /* Private, as the rest. */
    struct s3_ask asking;
    struct client_txn txn;
    struct buf body;
    struct digest digest;
    uint64_t check_to;
    unsigned listed; /* Parts up to it are there, or wanted. */
    unsigned moves;  /* Between stages, in this step. */
    bool checked;
};

/* Do what can be done now for the file of this id, which has bytes. done runs once, later. */
void s3_upload_step(struct s3_upload *upload, struct s3 *s3, struct slice id);
/* The request that brings a wanted part; number: room for its number. */
struct bucket_link s3_upload_link(const struct s3_upload *upload, const struct s3_part *part,
                                  char number[16]);
void s3_upload_end(struct s3_upload *upload); /* Frees what it holds. */

/* Set the stage of a file as it was read, with more behind it; with sha, that the file is whole,
 * too. The outcome is a rejection when the file has changed since. */
void s3_stage_set(struct client *client, const struct file_ask *ask, enum file_stage stage,
                  struct slice more, const uint8_t *sha, struct client_txn *txn);
/* What follows the stage in the value of FILE_S3. */
struct slice s3_stage_more(struct slice value);

#endif /* CHATD_FILES_S3_UPLOAD_H_ */
