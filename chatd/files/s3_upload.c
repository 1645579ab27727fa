/* chatd/files/s3_upload.c -- see s3_upload.h. */
#include "chatd/files/s3_upload.h"

#include "chatd/files/digest.h"
#include "log/base/bytes.h"

enum {
    /* The most stage changes per step: enough to pass through every stage twice. */
    STAGES_MAX = 8,
    VERIFY_BYTES = 64 * 1024 * 1024, /* Bytes verified per step, in under a second. */
    /* How long the signed URL for uploading a part is valid. The client must start its request
     * within this time. */
    PART_LINK_S = 15 * 60,
};

struct slice s3_stage_detail(struct slice value)
{
    return slice_from(value, 1);
}

int s3_stage_set(struct task *task, const struct file *file, enum file_stage stage,
                 struct slice detail, const uint8_t *sha)
{
    struct buf *value = task_buf(task);
    buf_u8(value, (uint8_t)stage);
    buf_append(value, detail);
    struct db_txn *txn = file_txn(task, file);
    db_if_version(txn, slice_str(FILE_S3), file->s3_version);
    db_set(txn, slice_str(FILE_S3), buf_bytes(value));
    if (sha != NULL) file_set_done(txn, sha);
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* Start a multipart upload. If another front-end wins the race, this multipart upload stays empty,
 * because no client learns its id. */
static int begin_upload(struct task *task, struct s3 *s3, const struct file *file)
{
    struct buf *id = task_buf(task);
    int err = s3_multipart_begin(s3_session(task, s3), file->data, id);
    return err != 0 ? err : s3_stage_set(task, file, FILE_IN_PARTS, buf_bytes(id), NULL);
}

/* ---- verifying the object ---- */

static int save_digest(struct task *task, const struct file *file, const struct digest *digest)
{
    struct buf *detail = task_buf(task);
    digest_encode(digest, detail);
    return s3_stage_set(task, file, FILE_IN_CHECK, buf_bytes(detail), NULL);
}

struct read_back {
    struct s3_request request;
    struct digest digest;
};

/* This runs on another thread. */
static void hash_bytes(struct s3_request *request, struct slice bytes)
{
    digest_add(&CONTAINER_OF(request, struct read_back, request)->digest, bytes);
}

/* Hash the next range of the object, and compare the SHA-256 after the last one. */
static int verify_range(struct task *task, struct s3 *s3, const struct file *file)
{
    struct read_back read = {.request.took = hash_bytes};
    struct reader r = reader_of(s3_stage_detail(file->s3));
    digest_decode(&r, &read.digest);
    uint64_t from = read.digest.bytes, left = file->size - from;
    read.request.from = from;
    read.request.to = from + (left < VERIFY_BYTES ? left : VERIFY_BYTES);
    struct bucket_link link = {.method = "GET", .object = file->data};
    struct s3_session *session = s3_session(task, s3);
    int err = s3_send(session, link, &read.request);
    buf_free(&read.request.response);
    if (err != 0) return err == ERR_NOT_FOUND ? begin_upload(task, s3, file) : err;
    if (read.digest.bytes != read.request.to) return s3_reject(session, "an object is too short");
    if (read.digest.bytes < file->size) return save_digest(task, file, &read.digest);

    uint8_t sha[SHA_BYTES], now[8];
    digest_end(&read.digest, sha);
    bool wrong = (file->hashed || file->done) && memcmp(sha, file->sha, SHA_BYTES) != 0;
    /* The SHA-256 does not match. If the file is being moved to S3, the cluster still has the
     * correct bytes, so upload them again. If the bytes came straight from a client, reject the
     * file. */
    if (wrong) return file->done ? begin_upload(task, s3, file) : ERR_REJECTED;
    put_u64(now, (uint64_t)env_wall_ms(task->env));
    return s3_stage_set(task, file, FILE_IN_BOTH, (struct slice){now, sizeof(now)},
                        file->done ? NULL : sha);
}

/* ---- collecting the parts ---- */

struct s3_multipart s3_multipart_of(const struct file *file)
{
    uint64_t bytes = (file->size + S3_PARTS_MAX - 1) / S3_PARTS_MAX;
    return (struct s3_multipart){
        file->data, s3_stage_detail(file->s3), file->size,
        .part_bytes = bytes > S3_PART_BYTES_MIN ? bytes : S3_PART_BYTES_MIN};
}

struct bucket_link s3_part_link(struct task *task, const struct file *file, struct s3_part part)
{
    return (struct bucket_link){.method = "PUT",
                                .object = file->data,
                                .fields = {{"partNumber", task_format(task, "%u", part.number)},
                                           {"uploadId", s3_stage_detail(file->s3)}},
                                .body_bytes = part.to - part.from,
                                .from_ms = env_wall_ms(task->env),
                                .life_s = PART_LINK_S};
}

static void add_missing(void *arg, unsigned number)
{
    struct s3_upload *upload = arg;
    uint64_t bytes = s3_multipart_of(&upload->file).part_bytes, from = (number - 1) * bytes;
    if (bytes > upload->file.size - from) bytes = upload->file.size - from;
    upload->stored_bytes -= bytes;
    if (upload->missing_count < S3_MISSING_MAX)
        upload->missing[upload->missing_count++] = (struct s3_part){number, from, from + bytes};
}

static int complete_upload(struct task *task, struct s3 *s3, struct s3_upload *upload)
{
    const struct file *file = &upload->file;
    int err =
        s3_multipart_complete(s3_session(task, s3), s3_multipart_of(file), add_missing, upload);
    if (upload->missing_count > 0) return 0;
    /* If the multipart upload no longer exists, either another front-end completed it or S3
     * discarded it. Go on to verify the object, which restarts the upload if the object is
     * missing. */
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    struct digest digest;
    digest_begin(&digest);
    return save_digest(task, file, &digest);
}

int s3_upload_step(struct task *task, struct s3 *s3, struct slice id, struct s3_upload *out)
{
    const struct file *file = &out->file;
    bool verified = false;
    out->missing_count = 0;
    /* Read the file again after each stage, because another front-end may have changed it. */
    for (unsigned i = 0; i <= STAGES_MAX; i++) {
        int err = file_read(task, id, &out->file);
        out->stored_bytes = file->size;
        if (err != 0 || file_in_bucket(file) || (file->stage == FILE_IN_CHECK && verified))
            return err;
        if (file->stage == FILE_IN_CLUSTER) {
            err = begin_upload(task, s3, file);
        } else if (file->stage == FILE_IN_PARTS) {
            err = complete_upload(task, s3, out);
        } else {
            err = verify_range(task, s3, file);
            verified = true;
        }
        if (err != 0 || out->missing_count > 0) return err;
    }
    return ERR_BUSY;
}
