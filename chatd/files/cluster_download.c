/* chatd/files/cluster_download.c -- see cluster_download.h.
 *
 * A window is the DOWNLOAD_WINDOW_COUNT records that one query returns. While the caller consumes
 * one window, the next windows are read ahead. The read-ahead depth doubles whenever the caller has
 * to wait, so a slow reader holds little memory. */
#include "chatd/files/cluster_download.h"

#include <stdlib.h>

#include "chatd/files/cluster_record.h"
#include "raft/client/bulk.h"
#include "raft/client/read_ahead.h"

enum { QUERY_BYTES = DOWNLOAD_WINDOW_COUNT * (FILE_CHUNK_BYTES + 1024) };

struct download {
    const struct download_calls *calls;
    void *arg;
    struct read_ahead queue;
    unsigned depth;  /* The most windows to read ahead. */
    uint64_t at, to; /* The byte range that is still to be returned. */
    uint64_t ahead;  /* The file offset at which the current window ends; initially 0. */
    uint64_t part;   /* The part that holds the next window. */
    seq_t seq;       /* The first record of the next window. */
    bool located;    /* The start offset has been found, so windows can be read ahead. */
    bool waits;      /* The caller is waiting for the `ready` callback. */
    int err;
    struct buf current; /* The rows of the current window. */
    struct reader rows; /* The read position in `current`. */
    char data[FILE_DATA_BYTES];
};

/* Advance to the record that follows `rows`, which may be in the next part. */
static int advance_position(struct download *download, struct slice rows)
{
    struct part_record record = {.seq = 0};
    struct reader r = reader_of(rows);
    while (part_record_next(&r, &record))
        continue;
    uint64_t end = record.at + record.bytes.len;
    if (record.seq == 0 || r.failed || reader_left(&r) > 0) return ERR_CORRUPT;
    download->ahead = end;
    download->located = end >= download->at;
    download->seq = record.seq + 1;
    /* Interrupted uploads leave short records, so the requested offset can be in a later record
     * than estimated. If so, skip ahead. */
    if (end < download->at) download->seq += (download->at - end) / FILE_CHUNK_BYTES;
    if (end % FILE_PART_BYTES == 0) {
        download->part++;
        download->seq = 1;
    }
    return 0;
}

/* Return whether to read another window ahead. `from` estimates the window's offset by assuming
 * that all records are full, so it is an upper bound. The window therefore exists if `from` is
 * within the requested range and the current part. */
static bool should_read(const struct download *download, struct slice stream)
{
    const struct read_ahead *queue = &download->queue;
    uint64_t from =
        download->ahead + (uint64_t)queue->count * DOWNLOAD_WINDOW_COUNT * FILE_CHUNK_BYTES;
    if (from >= download->to) return false;
    if (queue->count == 0) return true;
    return download->located && from / FILE_PART_BYTES == download->part &&
           queue->count < download->depth && read_ahead_has_room(queue) &&
           client_bulk_has_room(queue->client, stream, CLIENT_BULK_READ, QUERY_BYTES);
}

static void read_more(struct download *download)
{
    char name[FILE_STREAM_BYTES];
    struct slice stream =
        file_part_stream(name, (struct slice){download->data, FILE_DATA_BYTES}, download->part);
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = stream,
                                .limit_count = DOWNLOAD_WINDOW_COUNT,
                                .limit_bytes = QUERY_BYTES};
    while (should_read(download, stream)) {
        query.from = download->seq + (seq_t)download->queue.count * DOWNLOAD_WINDOW_COUNT;
        read_ahead_add(&download->queue, &query);
    }
}

static void window_ready(struct read_ahead *queue)
{
    struct download *download = CONTAINER_OF(queue, struct download, queue);
    if (!download->waits) return;
    download->waits = false;
    download->calls->ready(download->arg);
}

/* Whether the current part has too few records for the requested range. A backup can have a file's
 * metadata without all of its parts, because they are in other partitions. */
static bool is_truncated(const struct download *download, const struct stream_head *head)
{
    uint64_t bytes_max = head->last * FILE_CHUNK_BYTES;
    return bytes_max < FILE_PART_BYTES &&
           download->part * FILE_PART_BYTES + bytes_max < download->to;
}

/* Make the next window the current one. */
static int window_take(struct download *download)
{
    struct store_query query;
    int err = read_ahead_take(&download->queue, &query);
    buf_free(&download->current);
    download->current = query.rows;
    download->rows = reader_of((struct slice){NULL, 0});
    if (err == 0 && is_truncated(download, &query.head)) err = ERR_NO_STREAM;
    if (err == 0) err = advance_position(download, buf_bytes(&download->current));
    if (err != 0) return err;
    download->rows = reader_of(buf_bytes(&download->current));
    const struct store_query *next = read_ahead_first(&download->queue);
    if (next != NULL && next->from != download->seq) read_ahead_clear(&download->queue);
    read_more(download);
    return 0;
}

struct download *download_open(struct client *client, const struct file *file, uint64_t from,
                               uint64_t to, const struct download_calls *calls, void *arg)
{
    struct download *download = mem_zero(sizeof(*download));
    download->queue =
        (struct read_ahead){.client = client, .kind = READ_AHEAD_FILE, .ready = window_ready};
    download->depth = 1;
    download->calls = calls;
    download->arg = arg;
    download->at = from;
    download->to = to;
    download->part = from / FILE_PART_BYTES;
    download->seq = from % FILE_PART_BYTES / FILE_CHUNK_BYTES + 1;
    download->waits = true;
    CHECK(file->data.len == FILE_DATA_BYTES);
    memcpy(download->data, file->data.data, FILE_DATA_BYTES);
    if (from < to) read_more(download);
    return download;
}

/* Return the next bytes of the current window, or an empty slice if it has no more. */
static struct slice take(struct download *download)
{
    struct part_record record;
    while (part_record_next(&download->rows, &record) && record.at <= download->at) {
        uint64_t end = record.at + record.bytes.len;
        if (end <= download->at) continue;
        size_t skip = (size_t)(download->at - record.at);
        if (end > download->to) end = download->to;
        struct slice bytes = {(const uint8_t *)record.bytes.data + skip, end - download->at};
        download->at = end;
        return bytes;
    }
    return (struct slice){NULL, 0};
}

struct slice download_next(struct download *download)
{
    const struct slice none = {NULL, 0};
    while (!download_done(download)) {
        struct slice bytes = take(download);
        if (bytes.len > 0) return bytes;
        if (download->err == 0 && download->queue.count == 0) download->err = ERR_CORRUPT;
        if (download->err != 0) return none;
        download->waits = !read_ahead_is_ready(&download->queue);
        if (download->waits) {
            if (download->queue.count == download->depth) download->depth *= 2;
            read_more(download);
            return none;
        }
        download->err = window_take(download);
    }
    return none;
}

int download_err(const struct download *download)
{
    return download->err;
}

bool download_done(const struct download *download)
{
    return download->at == download->to;
}

void download_close(struct download *download)
{
    read_ahead_clear(&download->queue);
    buf_free(&download->current);
    free(download);
}

static void wake_task(void *task)
{
    task_wake(task, 0);
}

int download_each(struct task *task, const struct file *file, uint64_t from, uint64_t to,
                  int (*take_bytes)(void *arg, struct slice bytes), void *arg)
{
    static const struct download_calls CALLS = {.ready = wake_task};
    struct download *download = download_open(task->client, file, from, to, &CALLS, task);
    int err = 0;
    while (err == 0 && !download_done(download)) {
        struct slice bytes = download_next(download);
        if (bytes.len > 0)
            err = take_bytes(arg, bytes);
        else
            err = download->err != 0 ? download->err : task_wait(task);
    }
    download_close(download);
    return err;
}
