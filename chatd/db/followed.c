/* chatd/db/followed.c -- see followed.h. */
#include "chatd/db/followed.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/rows.h"

enum { PRUNE_EVERY = 64 }; /* Writes. */

static struct slice followed_stream(char out[FOLLOWED_STREAM_BYTES], struct slice user)
{
    return key_join(out, FOLLOWED_STREAM_BYTES, FOLLOWED_STREAM, user);
}

/* Build the key <chat>/<thread>. If `thread` is 0, return the prefix of all the chat's keys. */
static struct slice followed_key(char out[FOLLOWED_KEY_BYTES], struct slice chat, seq_t thread)
{
    char number[24] = "";
    CHECK(chat.len <= CHAT_BYTES_MAX);
    memcpy(out, chat.data, chat.len);
    if (thread != 0) snprintf(number, sizeof(number), "%llu", (unsigned long long)thread);
    size_t len = strlen(number);
    out[chat.len] = '/';
    memcpy(out + chat.len + 1, number, len);
    return (struct slice){out, chat.len + 1 + len};
}

bool followed_key_read(struct slice key, struct followed *out)
{
    const char *text = key.data;
    size_t at = key.len;
    seq_t thread = 0, unit = 1;
    for (; at > 0 && text[at - 1] >= '0' && text[at - 1] <= '9'; unit *= 10)
        thread += unit * (seq_t)(text[--at] - '0');
    if (thread == 0 || at == 0 || text[at - 1] != '/') return false;
    *out = (struct followed){.chat = {text, at - 1}, .thread = thread};
    return true;
}

int followed_decode(const struct item_view *item, struct followed *out)
{
    struct followed thread;
    struct reader r = reader_of(item->value);
    if (!followed_key_read(item->key, &thread)) return ERR_CORRUPT;
    thread.time_ms = (int64_t)read_bounded(&r, INT64_MAX);
    thread.seq = read_varint(&r);
    thread.by = read_slice(&r, ID_BYTES_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = thread;
    return 0;
}

int followed_order(const struct followed *a, const struct followed *b)
{
    if (a->time_ms != b->time_ms) return a->time_ms > b->time_ms ? -1 : 1;
    int order = slice_compare(a->chat, b->chat);
    if (order != 0) return order;
    return a->thread > b->thread ? -1 : a->thread < b->thread;
}

struct store_query followed_query(struct followed_names *names, struct slice user,
                                  struct slice chat)
{
    return query_attributes(followed_stream(names->stream, user),
                            chat.len > 0 ? followed_key(names->prefix, chat, 0) : chat,
                            FOLLOWED_ROWS_MAX);
}

struct store_query followed_row_query(struct followed_names *names, struct slice user,
                                      const struct followed *thread)
{
    struct store_query query =
        query_attributes(followed_stream(names->stream, user),
                         followed_key(names->prefix, thread->chat, thread->thread), 1);
    query.limit_bytes = 2 * KEY_BYTES_MAX; /* The limit counts against the sender's budget. */
    return query;
}

void followed_read(struct client *client, struct client_query *query, struct slice user,
                   struct slice chat, void (*done)(struct client_query *query, int err))
{
    struct followed_names names;
    *query = (struct client_query){.query = followed_query(&names, user, chat), .done = done};
    client_query(client, query);
}

/* ---- writing ---- */

struct write_request {
    struct client *client;
    struct client_txn txn;
    struct client_query query;
    struct task *task;
    struct followed_names names;
    struct store_query row; /* Reads the row to change. */
    struct buf value;       /* Empty to drop the row. */
    struct followed wanted; /* Only its numbers are valid. */
    bool *prune_due;
};

static void writing_end(struct write_request *writing, int err)
{
    task_wake(writing->task, err);
    buf_free(&writing->value);
    buf_free(&writing->query.query.rows);
    free(writing);
}

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct write_request *writing = CONTAINER_OF(txn, struct write_request, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0 && outcome->version > FOLLOWED_MAX && outcome->version % PRUNE_EVERY == 0)
        *writing->prune_due = true;
    writing_end(writing, err);
}

static void write_if_newer(struct client_query *query, int err)
{
    struct write_request *writing = CONTAINER_OF(query, struct write_request, query);
    struct slice key = writing->row.prefix;
    struct item_view item = find_item(buf_bytes(&query->query.rows), key);
    struct followed stored = {0};
    bool present = followed_decode(&item, &stored) == 0, drop = writing->value.len == 0;
    bool needed = drop ? present && stored.seq <= writing->wanted.seq
                       : followed_is_newer(&writing->wanted, &stored);
    buf_free(&query->query.rows);
    if (err == ERR_NO_STREAM) err = 0;
    if (err != 0 || !needed) {
        writing_end(writing, err);
        return;
    }
    const struct txn_check unchanged = {TXN_IF_VERSION, key, .number = item.version};
    const struct txn_set set = {key, buf_bytes(&writing->value), drop ? TXN_SET_DROP : 0};
    struct txn txn = {.stream = writing->row.stream,
                      .checks = &unchanged,
                      .checks_count = 1,
                      .sets = &set,
                      .sets_count = 1};
    writing->txn = (struct client_txn){
        .txn = &txn, .deadline_ms = writing->task->deadline_ms, .done = written};
    client_txn(writing->client, &writing->txn);
}

void followed_write(struct task *task, struct slice user, const struct followed *thread,
                    enum followed_change change, bool *prune_due)
{
    if (task->scheduler->stopped) {
        task_wake(task, ERR_CANCELED);
        return;
    }
    struct write_request *writing = mem_zero(sizeof(*writing));
    writing->client = task->client;
    writing->task = task;
    writing->prune_due = prune_due;
    writing->row = followed_row_query(&writing->names, user, thread);
    writing->wanted = *thread;
    if (change == FOLLOWED_PUT) {
        buf_varint(&writing->value, (uint64_t)thread->time_ms);
        buf_varint(&writing->value, thread->seq);
        buf_slice(&writing->value, thread->by);
    }
    writing->query = (struct client_query){
        .query = writing->row, .deadline_ms = task->deadline_ms, .done = write_if_newer};
    client_query(task->client, &writing->query);
}
