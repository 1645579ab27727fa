/* chatd/files/s3_upload.h -- storing a file in the S3 bucket, by a multipart upload.
 *
 *     IN_CLUSTER --upload begins--> IN_PARTS --all parts there--> IN_CHECK --verified--> IN_BOTH
 *                                      ^---- the store lost them ----'
 *
 * The parts are uploaded by others, through signed links. The stage is an attribute of the file, so
 * any front-end can continue, and two at once do no harm. Nobody may download an object before the
 * server has read it back: that gives its SHA-256, and by then no link can change it.
 * Thread: the loop's. Bounds: one step reads back at most 64 MiB. Tests: s3_test. */
#ifndef CHATD_FILES_S3_UPLOAD_H_
#define CHATD_FILES_S3_UPLOAD_H_

#include "chatd/files/file.h"
#include "chatd/s3/transport.h"
#include "raft/s3/operations.h"

enum {
    S3_PART_BYTES_MIN = 5 * 1024 * 1024, /* S3 accepts no smaller parts, except the last. */
    S3_PARTS_MAX = 1000,                 /* One response usually lists them all. */
    S3_MISSING_MAX = 8,
};

struct s3_part {
    unsigned number;
    uint64_t from, to;
};

/* The state of an upload after a step. */
struct s3_upload {
    struct file file;
    struct s3_part missing[S3_MISSING_MAX]; /* The next parts to upload. */
    unsigned missing_count;
    uint64_t stored_bytes;
};

/* Do what can be done now for a file that is not empty. After 0, either it is in the bucket
 * (file_in_bucket), or parts are missing, or the next step continues to verify it.
 * ERR_REJECTED: its SHA-256 is not the declared one. ERR_NOT_FOUND: it was removed. */
MUST_CHECK int s3_upload_step(struct task *task, struct s3 *s3, struct slice id,
                              struct s3_upload *out);
/* The upload of a file whose stage is FILE_IN_PARTS. */
struct s3_multipart s3_multipart_of(const struct file *file);
/* The request with which a client uploads a missing part. */
struct bucket_link s3_part_link(struct task *task, const struct file *file, struct s3_part part);

/* Set the stage and its detail, unless the file has changed since it was read; that is not an
 * error. If sha is not NULL, this also completes the upload. */
MUST_CHECK int s3_stage_set(struct task *task, const struct file *file, enum file_stage stage,
                            struct slice detail, const uint8_t *sha);
struct slice s3_stage_detail(struct slice value); /* What follows the stage in FILE_S3. */

#endif /* CHATD_FILES_S3_UPLOAD_H_ */
