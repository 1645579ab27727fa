/* raft/client/read_ahead.c -- see read_ahead.h. */
#include "raft/client/read_ahead.h"

#include <stdlib.h>

#include "raft/client/client_impl.h"

/* Limits on the number of outstanding queries:
 * - `own` is guaranteed to every queue, even if `all` has been reached.
 * - `each` is the maximum for one queue.
 * - `all` is shared by the client's queues of one kind.
 * `all` amounts to about 2 MiB for READ_AHEAD_STREAMS and 8 MiB for READ_AHEAD_FILE. */
static const struct {
    unsigned own, each, all;
} LIMITS[READ_AHEAD_KINDS] = {
    [READ_AHEAD_STREAMS] = {4, 128, 256},
    [READ_AHEAD_FILE] = {1, 64, 64},
};

/* Counts a client's read-ahead queries of one kind. The pool is freed once the client and all these
 * queries are gone. */
struct read_ahead_pool {
    unsigned count; /* Queries that are in flight, or whose results have not been consumed yet. */
    bool orphaned;
};

struct queued_read {
    struct client_query request;
    struct read_ahead *queue; /* NULL if the query was dropped while in flight. */
    struct read_ahead_pool *pool;
    struct queued_read *next;
    bool answered;
    int err;
    uint8_t stream[];
};

static void read_free(struct queued_read *read)
{
    CHECK(read->pool->count > 0);
    if (--read->pool->count == 0 && read->pool->orphaned) free(read->pool);
    buf_free(&read->request.query.rows);
    free(read);
}

static void read_answered(struct client_query *request, int err)
{
    struct queued_read *read = CONTAINER_OF(request, struct queued_read, request);
    read->answered = true;
    read->err = err;
    if (read->queue == NULL)
        read_free(read);
    else if (read->queue->first == read)
        read->queue->ready(read->queue);
}

void read_ahead_pools_close(struct client *client)
{
    for (unsigned i = 0; i < READ_AHEAD_KINDS; i++) {
        struct read_ahead_pool *pool = client->pools[i];
        if (pool != NULL && pool->count > 0)
            pool->orphaned = true;
        else
            free(pool);
    }
}

bool read_ahead_has_room(const struct read_ahead *queue)
{
    if (queue->count < LIMITS[queue->kind].own) return true;
    return queue->count < LIMITS[queue->kind].each &&
           queue->client->pools[queue->kind]->count < LIMITS[queue->kind].all;
}

void read_ahead_add(struct read_ahead *queue, const struct store_query *query)
{
    struct read_ahead_pool **pool = &queue->client->pools[queue->kind];
    if (*pool == NULL) *pool = mem_zero(sizeof(**pool));
    struct queued_read *read = mem_zero(sizeof(*read) + query->stream.len);
    memcpy(read->stream, query->stream.data, query->stream.len);
    read->request = (struct client_query){.query = *query, .done = read_answered};
    read->request.query.stream.data = read->stream;
    read->queue = queue;
    read->pool = *pool;
    *(queue->first == NULL ? &queue->first : &queue->last->next) = read;
    queue->last = read;
    queue->count++;
    read->pool->count++;
    client_query(queue->client, &read->request);
}

const struct store_query *read_ahead_first(const struct read_ahead *queue)
{
    return queue->first == NULL ? NULL : &queue->first->request.query;
}

bool read_ahead_is_ready(const struct read_ahead *queue)
{
    return queue->first != NULL && queue->first->answered;
}

static void first_remove(struct read_ahead *queue)
{
    struct queued_read *read = queue->first;
    queue->first = read->next;
    queue->count--;
    read->queue = NULL;
    if (read->answered) read_free(read);
}

int read_ahead_take(struct read_ahead *queue, struct store_query *out)
{
    CHECK(read_ahead_is_ready(queue));
    int err = queue->first->err;
    *out = queue->first->request.query;
    out->stream = (struct slice){NULL, 0};
    queue->first->request.query.rows = (struct buf){0};
    first_remove(queue);
    return err;
}

void read_ahead_clear(struct read_ahead *queue)
{
    while (queue->first != NULL)
        first_remove(queue);
}
