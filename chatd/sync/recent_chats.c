/* chatd/sync/recent_chats.c -- see recent_chats.h. */
#include "chatd/sync/recent_chats.h"

#include <stdlib.h>

enum { LIST_PAGE = 5000, HEADS_MAX = 2000 };

/* One request for the stream heads of several chats in the same partition. */
struct heads_read {
    struct client_heads request;
    struct task *task;
    struct recent_chat *chats;
};

static int by_partition(const void *a, const void *b)
{
    const struct recent_chat *x = a, *y = b;
    return (x->part > y->part) - (x->part < y->part);
}

static int by_time(const void *a, const void *b)
{
    const struct recent_chat *x = a, *y = b;
    if (x->time_ms != y->time_ms) return x->time_ms > y->time_ms ? -1 : 1;
    return slice_compare(x->chat, y->chat);
}

/* Append the name of each of the user's chats to `names`, encoded with buf_slice. */
static int read_names(struct rpc *rpc, struct buf *names, size_t *count)
{
    struct db_scan *scan =
        db_scan(rpc->task, query_attributes(rpc->user_stream, slice_str(USER_CHAT), LIST_PAGE));
    struct listing listing;
    struct slice chat;
    *count = 0;
    for (struct item_view item; *count < PERSON_CHATS_MAX && db_next_item(scan, &item);) {
        if (!key_strip(item.key, USER_CHAT, &chat) || chat.len > CHAT_BYTES_MAX ||
            listing_decode(item.value, &listing) != 0 || !listing.member)
            continue;
        buf_slice(names, chat);
        ++*count;
    }
    return scan->err;
}

static void heads_done(struct client_heads *request, int err)
{
    struct heads_read *read = CONTAINER_OF(request, struct heads_read, request);
    struct reader r = reader_of(buf_bytes(&request->hits));
    while (err == 0 && reader_left(&r) > 0) {
        uint64_t place = read_varint(&r);
        struct stream_head head;
        stream_head_decode(&r, &head);
        if (r.failed || place >= request->streams_count) break;
        read->chats[place].time_ms = head.time_ms;
    }
    buf_free(&request->hits);
    task_wake(read->task, err);
}

/* Read the time of each chat's last event. `chats` must be sorted by partition. */
static int read_times(struct task *task, struct recent_chat chats[], size_t count)
{
    struct slice *names = task_alloc(task, HEADS_MAX * sizeof(*names));
    unsigned requests = 0;
    if (task->scheduler->stopped) return ERR_CANCELED;
    for (size_t first = 0; first < count; requests++) {
        unsigned n = 0;
        for (; n < HEADS_MAX && first + n < count && chats[first + n].part == chats[first].part;
             n++)
            names[n] = chats[first + n].chat;
        struct heads_read *read = task_alloc(task, sizeof(*read));
        *read = (struct heads_read){
            {.streams = names, .streams_count = n, .done = heads_done}, task, chats + first};
        client_heads(task->client, &read->request);
        first += n;
    }
    return task_wait_all(task, requests);
}

int recent_chats_read(struct rpc *rpc, struct recent_chat **chats, size_t *count)
{
    struct buf *names = task_buf(rpc->task);
    int err = read_names(rpc, names, count);
    if (err != 0) return err;
    if (rpc_session(rpc) == NULL) return ERR_CANCELED;
    struct recent_chat *all = *chats = task_alloc(rpc->task, (*count + 1) * sizeof(*all));
    call_holds(rpc->call, names->len + *count * sizeof(*all));
    struct reader r = reader_of(buf_bytes(names));
    for (size_t i = 0; i < *count; i++) {
        all[i].chat = read_slice(&r, CHAT_BYTES_MAX);
        all[i].part = client_partition_of(rpc->task->client, all[i].chat);
    }
    qsort(all, *count, sizeof(*all), by_partition);
    err = read_times(rpc->task, all, *count);
    qsort(all, *count, sizeof(*all), by_time);
    return err;
}
