/* chatd/files/s3_upload.h -- storing a file in the S3 bucket, by a multipart upload.
 *
 *     IN_CLUSTER --upload begins--> IN_PARTS --all parts there--> IN_CHECK --verified--> IN_BOTH
 *                                      ^---- the store lost them ----'
 *
 * The client uploads the parts through signed URLs, or s3_move.c uploads them. The stage is stored
 * in an attribute of the file, so any front-end can continue the upload, even concurrently with
 * another. The object can be downloaded only after the server has read it back to compute its
 * SHA-256. By then, the signed URLs can no longer change it.
 * Thread: the loop's. Bounds: one step reads back at most 64 MiB. Tests: s3_test. */
#ifndef CHATD_FILES_S3_UPLOAD_H_
#define CHATD_FILES_S3_UPLOAD_H_

#include "chatd/files/file.h"
#include "chatd/s3/transport.h"
#include "raft/s3/operations.h"

enum {
    S3_PART_BYTES_MIN = 5 * 1024 * 1024, /* S3 accepts no smaller parts, except the last. */
    S3_PARTS_MAX = 1000, /* S3 usually lists this many parts in a single response. */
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

/* Advance the upload of a nonempty file as far as possible. On success, one of these holds:
 * - The file is complete (file_in_bucket).
 * - The parts in out->missing must be uploaded next.
 * - Verification is unfinished, and another call continues it.
 *
 * Returns ERR_REJECTED if the SHA-256 does not match the declared one, and ERR_NOT_FOUND if the
 * file was removed. */
MUST_CHECK int s3_upload_step(struct task *task, struct s3 *s3, struct slice id,
                              struct s3_upload *out);
/* Describe the multipart upload of a file whose stage is FILE_IN_PARTS. */
struct s3_multipart s3_multipart_of(const struct file *file);
/* The request with which a client uploads a missing part. */
struct bucket_link s3_part_link(struct task *task, const struct file *file, struct s3_part part);

/* Store `stage` and `detail` in FILE_S3. If `sha` is not NULL, also mark the upload as complete. If
 * the file has changed since it was read, this does nothing and returns 0. */
MUST_CHECK int s3_stage_set(struct task *task, const struct file *file, enum file_stage stage,
                            struct slice detail, const uint8_t *sha);
/* Return the part of a FILE_S3 value that follows the stage byte. */
struct slice s3_stage_detail(struct slice value);

#endif /* CHATD_FILES_S3_UPLOAD_H_ */
