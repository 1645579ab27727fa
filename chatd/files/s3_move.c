/* chatd/files/s3_move.c -- see s3_move.h. */
#include "chatd/files/s3_move.h"

#include "chatd/files/cluster_download.h"
#include "chatd/files/remove.h"
#include "chatd/files/s3_upload.h"
#include "log/base/bytes.h"

enum { LINGER_MS = 3600 * 1000 };

static int append_bytes(void *buf, struct slice bytes)
{
    buf_append(buf, bytes);
    return 0;
}

static int copy_part(struct task *task, struct s3 *s3, const struct file *file, struct s3_part part)
{
    const struct task_block *mark = task_mark(task);
    struct buf *bytes = task_buf(task);
    int err = download_each(task, file, part.from, part.to, append_bytes, bytes);
    if (err == 0)
        err = s3_multipart_put(s3_session(task, s3), s3_multipart_of(file), part.number,
                               buf_bytes(bytes));
    task_free_since(task, mark);
    /* Here ERR_NOT_FOUND means that the multipart upload has ended, not that the file is gone, so
     * report a temporary error. */
    return err == ERR_NOT_FOUND ? ERR_BUSY : err;
}

/* Upload the missing parts, as a client would. */
static int copy_file(struct task *task, struct s3 *s3, const struct file *file)
{
    /* Allow enough steps to upload and verify each part twice. */
    uint64_t steps_max = 4 * (file->size / S3_PART_BYTES_MIN + 1);
    const struct task_block *mark = task_mark(task);
    for (uint64_t step = 0; step < steps_max; step++, task_free_since(task, mark)) {
        struct s3_upload upload;
        int err = s3_upload_step(task, s3, file->id, &upload);
        for (unsigned i = 0; err == 0 && i < upload.missing_count; i++)
            err = copy_part(task, s3, &upload.file, upload.missing[i]);
        if (err != 0 || file_in_bucket(&upload.file)) return err;
    }
    return ERR_IO;
}

static int erase_in_cluster(struct task *task, const struct file *file, int64_t *again_ms)
{
    struct reader r = reader_of(s3_stage_detail(file->s3));
    int64_t until_ms = (int64_t)read_u64(&r) + LINGER_MS;
    if (env_wall_ms(task->env) < until_ms) {
        *again_ms = until_ms;
        return 0;
    }
    int err = file_erase_bytes(task, file);
    return err != 0 ? err : s3_stage_set(task, file, FILE_IN_BUCKET, slice_str(""), NULL);
}

int s3_move(struct task *task, struct s3 *s3, struct slice id, int64_t *again_ms)
{
    struct file file;
    int err = file_read(task, id, &file);
    bool movable = err == 0 && file.done && file.size > 0 &&
                   file.size <= (uint64_t)S3_PARTS_MAX * S3_BODY_BYTES_MAX;
    *again_ms = 0;
    if (movable && file.stage == FILE_IN_BOTH) {
        err = erase_in_cluster(task, &file, again_ms);
    } else if (movable && !file_in_bucket(&file)) {
        err = copy_file(task, s3, &file);
        if (err == 0) *again_ms = env_wall_ms(task->env) + LINGER_MS;
    }
    return err == ERR_NOT_FOUND ? 0 : err; /* A removed file needs no move. */
}
