/* chatd/files/s3_move.c -- see move.h. Calls upload, and download and erase of chatd/files.
 *
 * It brings the parts that an upload wants, as a client would. */
#include "chatd/files/s3_move.h"

#include <stdlib.h>

#include "chatd/files/cluster_download.h"
#include "chatd/files/erase.h"
#include "chatd/files/s3_upload.h"

struct move {
    struct s3 *s3;
    look_cb done;
    void *arg;
    struct s3_upload upload;
    unsigned steps_left; /* Enough to bring and read back each part twice. */
    unsigned next;       /* Of the wanted parts. */
    struct download *download;
    struct buf bytes;
    struct s3_ask put;
    struct client_txn txn;
};

static void move_end(struct move *move, int err, int64_t again_ms)
{
    move->done(move->arg, err == ERR_NOT_FOUND ? 0 : err, again_ms);
    s3_upload_end(&move->upload);
    s3_ask_end(&move->put);
    buf_free(&move->bytes);
    free(move);
}

/* ---- into the bucket ---- */

static void part_next(struct move *move);

static void part_put(struct s3_ask *ask, int err)
{
    struct move *move = CONTAINER_OF(ask, struct move, put);
    if (err == 0)
        part_next(move);
    else
        move_end(move, err == ERR_NOT_FOUND ? ERR_BUSY : err, 0);
}

static void part_read(void *arg)
{
    struct move *move = arg;
    char number[16];
    struct slice bytes;
    while ((bytes = download_next(move->download)).len > 0)
        buf_put(&move->bytes, bytes.data, bytes.len);
    int err = download_err(move->download);
    if (err == 0 && !download_done(move->download)) return;
    download_close(move->download);
    if (err != 0) {
        move_end(move, err, 0);
        return;
    }
    s3_ask_end(&move->put);
    move->put.done = part_put;
    move->put.request.body = buf_bytes(&move->bytes);
    s3_ask(&move->put, move->s3,
           s3_upload_link(&move->upload, &move->upload.wanted[move->next++], number));
}

static void part_next(struct move *move)
{
    static const struct download_calls CALLS = {.ready = part_read};
    struct s3_upload *upload = &move->upload;
    if (move->next == upload->wanted_count) {
        s3_upload_step(upload, move->s3, slice_str(upload->ask.id));
        return;
    }
    const struct s3_part *part = &upload->wanted[move->next];
    move->bytes.len = 0;
    move->download =
        download_open(move->s3->client, &upload->ask.file, part->from, part->to, &CALLS, move);
}

static void stepped(struct s3_upload *upload, int err)
{
    struct move *move = CONTAINER_OF(upload, struct move, upload);
    move->next = 0;
    if (err != 0 || move->steps_left-- == 0)
        move_end(move, err != 0 ? err : ERR_IO, 0);
    else if (file_in_bucket(&upload->ask.file))
        move_end(move, 0, env_wall_ms(move->s3->env) + MOVE_LINGER_MS);
    else
        part_next(move);
}

/* ---- out of the cluster ---- */

static void noted(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    (void)outcome, (void)after_ms;
    move_end(CONTAINER_OF(txn, struct move, txn), err, 0);
}

static void erased(void *arg, int err)
{
    struct move *move = arg;
    if (err != 0) {
        move_end(move, err, 0);
        return;
    }
    move->txn = (struct client_txn){.done = noted};
    s3_stage_set(move->s3->client, &move->upload.ask, FILE_IN_BUCKET, slice_str(""), NULL,
                 &move->txn);
}

static void linger(struct move *move, const struct file *file)
{
    struct reader r = reader_of(s3_stage_more(file->s3));
    int64_t until_ms = (int64_t)read_u64(&r) + MOVE_LINGER_MS;
    if (env_wall_ms(move->s3->env) < until_ms)
        move_end(move, 0, until_ms);
    else
        file_erase(move->s3->client, file, erased, move);
}

static void file_told(struct file_ask *ask, int err)
{
    struct move *move = CONTAINER_OF(ask, struct move, upload.ask);
    const struct file *file = &ask->file;
    bool fits = file->size > 0 && file->size <= (uint64_t)S3_PARTS_MAX * S3_ASK_BYTES_MAX;
    move->steps_left = 4 * (unsigned)(file->size / S3_PART_BYTES_MIN + 1);
    if (err != 0 || !file->done || !fits || file->stage == FILE_IN_BUCKET)
        move_end(move, err, 0);
    else if (file->stage == FILE_IN_BOTH)
        linger(move, file);
    else
        s3_upload_step(&move->upload, move->s3, slice_str(ask->id));
}

void s3_move(struct s3 *s3, struct slice id, look_cb done, void *arg)
{
    struct move *move = mem_zero(sizeof(*move));
    move->s3 = s3;
    move->done = done;
    move->arg = arg;
    move->upload.done = stepped;
    move->upload.ask.told = file_told;
    file_ask(&move->upload.ask, s3->client, id);
}
