/* chatd/files/cluster_download.c -- see cluster_download.h.
 *
 * While the caller consumes one window, the next one is read. */
#include "chatd/files/cluster_download.h"

#include <stdlib.h>

#include "chatd/files/cluster_record.h"

struct download {
    struct client *client;
    const struct download_calls *calls; /* NULL: closed. */
    void *arg;
    struct client_query query;
    uint64_t at, to; /* The range that is still to be returned. */
    uint64_t ahead;  /* The end of what has been read. */
    uint64_t part;   /* The next query reads this part, */
    seq_t seq;       /* from this record on. */
    bool reading;    /* A query is in flight. */
    bool waits;      /* ready is due. */
    int err;
    struct buf current, next; /* Rows. */
    struct reader rows;       /* Over the current window. */
    char data[FILE_DATA_BYTES], stream[FILE_STREAM_BYTES];
};

static void download_free(struct download *download)
{
    buf_free(&download->query.query.rows);
    buf_free(&download->current);
    buf_free(&download->next);
    free(download);
}

/* Find the record that follows these rows. It may be in the next part. */
static int place_next(struct download *download, struct slice rows)
{
    struct part_record record = {.seq = 0};
    struct reader r = reader_of(rows);
    while (part_record_next(&r, &record))
        continue;
    uint64_t end = record.at + record.bytes.len;
    if (record.seq == 0 || r.failed || reader_left(&r) > 0) return ERR_CORRUPT;
    download->ahead = end;
    download->seq = record.seq + 1;
    /* An interrupted upload leaves short records, so the offset may be further on. */
    if (end < download->at) download->seq += (download->at - end) / FILE_CHUNK_BYTES;
    if (end % FILE_PART_BYTES == 0) {
        download->part++;
        download->seq = 1;
    }
    return 0;
}

static void rows_read(struct client_query *query, int err)
{
    struct download *download = CONTAINER_OF(query, struct download, query);
    download->reading = false;
    if (download->calls == NULL) {
        download_free(download);
        return;
    }
    if (err == 0) err = place_next(download, buf_bytes(&query->query.rows));
    download->err = err;
    download->next = query->query.rows;
    query->query.rows = (struct buf){.data = NULL};
    if (!download->waits) return;
    download->waits = false;
    download->calls->ready(download->arg);
}

static void read_some(struct download *download)
{
    download->query = (struct client_query){
        .query = {.kind = STORE_RECORDS,
                  .stream = file_part_stream(download->stream,
                                             (struct slice){download->data, FILE_DATA_BYTES},
                                             download->part),
                  .from = download->seq,
                  .limit_count = DOWNLOAD_WINDOW_COUNT,
                  .limit_bytes = DOWNLOAD_WINDOW_COUNT * (PAYLOAD_BYTES_MAX + 1024)},
        .done = rows_read};
    download->reading = true;
    client_query(download->client, &download->query);
}

struct download *download_open(struct client *client, const struct file *file, uint64_t from,
                               uint64_t to, const struct download_calls *calls, void *arg)
{
    struct download *download = mem_zero(sizeof(*download));
    download->client = client;
    download->calls = calls;
    download->arg = arg;
    download->at = from;
    download->to = to;
    download->part = from / FILE_PART_BYTES;
    download->seq = from % FILE_PART_BYTES / FILE_CHUNK_BYTES + 1;
    download->waits = true;
    CHECK(file->data.len == FILE_DATA_BYTES);
    memcpy(download->data, file->data.data, FILE_DATA_BYTES);
    if (from < to) read_some(download);
    return download;
}

/* The next bytes of the current window. */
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
        download->waits = download->reading;
        if (download->reading) return none;
        if (download->err == 0 && download->next.len == 0) download->err = ERR_CORRUPT;
        if (download->err != 0) return none;
        buf_free(&download->current);
        download->current = download->next;
        download->next = (struct buf){.data = NULL};
        download->rows = reader_of(buf_bytes(&download->current));
        if (download->ahead < download->to) read_some(download);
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
    download->calls = NULL;
    if (!download->reading) download_free(download);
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
