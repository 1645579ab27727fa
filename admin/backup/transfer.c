/* admin/backup/transfer.c -- see transfer.h.
 *
 * Chunks are completed in order. If the oldest chunk in flight must be retried, the transfer waits
 * for the later chunks to finish, and then retries them too. */
#include "admin/backup/transfer.h"

#include <stdlib.h>

#include "raft/wire/links_msg.h"

enum {
    READ_TRIES_MAX = 3,
    SEND_MS = 30 * 1000,
    BUSY_PAUSE_MS = 10,
};

struct transfer_chunk {
    union {
        struct client_rows read;
        struct client_seed write;
    };
    struct buf bytes; /* The data that was read, or is to be written. */
    struct task *task;
    struct window *window;
    struct window_ticket ticket;
    bool open, awaited;
    int err;
    struct transfer_chunk *next;
};

/* ---- chunks ---- */

static struct transfer_chunk *chunk_add(struct transfer_queue *queue, struct task *task,
                                        struct window *window)
{
    struct transfer_chunk *chunk = mem_zero(sizeof(*chunk));
    chunk->task = task;
    chunk->window = window;
    *(queue->first == NULL ? &queue->first : &queue->last->next) = chunk;
    queue->last = chunk;
    queue->count++;
    return chunk;
}

static void chunk_begin(struct transfer_chunk *chunk, size_t bytes)
{
    chunk->open = true;
    chunk->ticket = window_send(chunk->window, chunk->task->env, bytes);
}

static void chunk_end(struct transfer_chunk *chunk, int err)
{
    if (err == 0)
        window_measure(chunk->window, chunk->task->env, &chunk->ticket, WINDOW_SLACK_PERCENT);
    window_release(chunk->window, &chunk->ticket);
    chunk->open = false;
    chunk->err = err;
    if (chunk->awaited) task_wake(chunk->task, 0);
}

static int chunk_wait(struct transfer_chunk *chunk)
{
    chunk->awaited = chunk->open;
    if (chunk->awaited) (void)task_wait(chunk->task);
    chunk->awaited = false;
    return chunk->err;
}

/* Waits for the first chunk, and frees it. */
static void queue_pop(struct transfer_queue *queue)
{
    struct transfer_chunk *chunk = queue->first;
    (void)chunk_wait(chunk);
    queue->first = chunk->next;
    queue->count--;
    buf_free(&chunk->bytes);
    free(chunk);
}

static void queue_clear(struct transfer_queue *queue)
{
    while (queue->first != NULL)
        queue_pop(queue);
}

static bool queue_has_space(const struct transfer_queue *queue, struct task *task,
                            struct window *window, size_t bytes)
{
    return queue->count < TRANSFER_CHUNKS_MAX && window_has_room(window, task->env, bytes);
}

/* ---- reading from a node ---- */

static void read_done(struct client_rows *read, int err)
{
    struct transfer_chunk *chunk = CONTAINER_OF(read, struct transfer_chunk, read);
    chunk->bytes = read->answer;
    chunk_end(chunk, err);
}

/* Start reading the chunk at `offset`. Returns the offset of the next chunk. */
static uint64_t read_start(struct transfer_chunk *chunk, const struct client_rows *rows,
                           uint64_t offset)
{
    chunk->read = *rows;
    chunk->read.answer = (struct buf){0};
    chunk->read.offset = offset;
    chunk->read.done = read_done;
    chunk_begin(chunk, INSTALL_CHUNK_BYTES);
    client_rows_read(chunk->task->client, &chunk->read);
    return offset + INSTALL_CHUNK_BYTES;
}

int transfer_fetch(struct task *task, struct window *window, struct client_rows *rows,
                   int (*take)(void *arg, struct slice bytes), void *arg)
{
    struct transfer_queue queue = {0};
    uint64_t next = 0;
    unsigned tries = 0;
    int err = 0;
    while (err == 0 && rows->offset < rows->run_bytes) {
        if (queue.first == NULL)
            next = read_start(chunk_add(&queue, task, window), rows, rows->offset);
        while (next < rows->run_bytes && queue_has_space(&queue, task, window, INSTALL_CHUNK_BYTES))
            next = read_start(chunk_add(&queue, task, window), rows, next);
        err = chunk_wait(queue.first);
        struct slice bytes = buf_bytes(&queue.first->bytes);
        if (err == 0) {
            tries = 0;
            rows->offset += bytes.len;
            err = take(arg, bytes);
        } else if ((err == ERR_TIMEOUT || err == ERR_BUSY) && ++tries < READ_TRIES_MAX) {
            err = 0;
        }
        queue_pop(&queue);
        if (queue.first != NULL && queue.first->read.offset != rows->offset) queue_clear(&queue);
    }
    queue_clear(&queue);
    return err;
}

/* ---- sending to a node ---- */

static void write_done(struct client_seed *write, int err)
{
    chunk_end(CONTAINER_OF(write, struct transfer_chunk, write), err);
}

static void write_start(struct transfer_chunk *chunk)
{
    chunk_begin(chunk, chunk->bytes.len);
    client_seed(chunk->task->client, &chunk->write);
}

/* Resend all queued chunks after a short pause. A node that rejects one chunk also rejects the
 * later ones, because they do not start at the offset that it expects. */
static void writes_repeat(struct task *task, struct transfer_sender *sender)
{
    for (struct transfer_chunk *chunk = sender->queue.first; chunk != NULL; chunk = chunk->next)
        (void)chunk_wait(chunk);
    (void)!task_sleep(task, BUSY_PAUSE_MS);
    for (struct transfer_chunk *chunk = sender->queue.first; chunk != NULL; chunk = chunk->next)
        write_start(chunk);
}

/* Wait until the node accepts the oldest chunk, and resend it for as long as the node is busy. This
 * limits the transfer to the speed of the node's disk. */
static int write_finish(struct task *task, struct transfer_sender *sender)
{
    int err;
    while ((err = chunk_wait(sender->queue.first)) == ERR_BUSY)
        writes_repeat(task, sender);
    if (err != 0) {
        queue_clear(&sender->queue);
        return err;
    }
    queue_pop(&sender->queue);
    return 0;
}

int transfer_send(struct task *task, struct transfer_sender *sender, unsigned node,
                  struct slice bytes)
{
    struct transfer_queue *queue = &sender->queue;
    while (queue->first != NULL) {
        bool refused = !queue->first->open && queue->first->err != 0;
        if (!refused && queue_has_space(queue, task, &sender->window, bytes.len)) break;
        int err = write_finish(task, sender);
        if (err != 0) return err;
    }
    struct transfer_chunk *chunk = chunk_add(queue, task, &sender->window);
    buf_put(&chunk->bytes, bytes.data, bytes.len);
    chunk->write = (struct client_seed){
        .node = node,
        .seed = {.step = SEED_BYTES_AT, .from = sender->offset, .bytes = buf_bytes(&chunk->bytes)},
        .deadline_ms = SEND_MS,
        .done = write_done};
    sender->offset += bytes.len;
    write_start(chunk);
    return 0;
}

int transfer_flush(struct task *task, struct transfer_sender *sender)
{
    int err = 0;
    while (sender->queue.first != NULL)
        err = write_finish(task, sender);
    sender->offset = 0;
    return err;
}
