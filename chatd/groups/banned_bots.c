/* chatd/groups/banned_bots.c -- see banned_bots.h. Calls change, visit and the log client.
 *
 *     the next bot among the members -> who owns it -> kick it if they are being banned */
#include "chatd/groups/banned_bots.h"

#include <stdlib.h>

#include "chatd/proto/out.h"
#include "chatd/worker.h"

struct sweep {
    struct change *change;
    struct client_query query;
    struct errand errand;
    struct buf key; /* m/<bot> of the current one. */
};

static void member_read(struct client_query *query, int err);

static struct slice sweep_bot(const struct sweep *sweep)
{
    return (struct slice){sweep->key.data + 2, sweep->key.len - 2};
}

static void sweep_end(struct sweep *sweep, int err)
{
    struct change *change = sweep->change;
    buf_free(&sweep->query.query.rows);
    buf_free(&sweep->key);
    free(sweep);
    change_again(change, err);
}

static void read_one(struct sweep *sweep, struct store_query query,
                     void (*done)(struct client_query *query, int err))
{
    buf_free(&sweep->query.query.rows);
    query.kind = STORE_ATTRIBUTES;
    query.limit_count = 1;
    sweep->query = (struct client_query){.query = query, .done = done};
    client_query(sweep->change->call.worker->client, &sweep->query);
}

static void sweep_next(struct sweep *sweep)
{
    read_one(sweep,
             (struct store_query){.stream = change_chat(sweep->change),
                                  .prefix = slice_str(CHAT_MEMBER BOT_ID),
                                  .after = buf_bytes(&sweep->key)},
             member_read);
}

static void kicked(struct errand *errand, const struct reply *reply)
{
    struct sweep *sweep = CONTAINER_OF(errand, struct sweep, errand);
    if (reply->status == 200 || reply->status == 403)
        sweep_next(sweep);
    else
        sweep_end(sweep, ERR_BUSY);
}

static void kick(struct sweep *sweep)
{
    struct change *change = sweep->change;
    struct buf fields = {0};
    out_object(&fields);
    out_key_string(&fields, "c", change_chat(change));
    out_key(&fields, "users");
    out_array(&fields);
    out_string(&fields, sweep_bot(sweep));
    out_array_end(&fields);
    out_object_end(&fields);
    sweep->errand.done = kicked;
    visit_errand(change->call.worker, &sweep->errand, change_user(change), "chat.kick",
                 buf_bytes(&fields));
    buf_free(&fields);
}

static void owner_read(struct client_query *query, int err)
{
    struct sweep *sweep = CONTAINER_OF(query, struct sweep, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct slice owner = {"", 0};
    struct item_view item;
    bool banned = false;
    if (err == 0 && access_row_next(&r, &item)) err = bot_owner_decode(item.value, &owner);
    for (size_t i = 0; i < sweep->change->subjects_count; i++)
        banned |= slice_equal(sweep->change->subjects[i].name, owner);
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM)
        sweep_end(sweep, err);
    else if (banned)
        kick(sweep);
    else
        sweep_next(sweep);
}

static void member_read(struct client_query *query, int err)
{
    const struct txn_check no_hook = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_HOOK)};
    struct sweep *sweep = CONTAINER_OF(query, struct sweep, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    char stream[USER_STREAM_BYTES];
    struct item_view item;
    if (err != 0 || !access_row_next(&r, &item)) {
        sweep_end(sweep, err);
        return;
    }
    buf_keep(&sweep->key, item.key);
    read_one(sweep,
             (struct store_query){.stream = user_stream(stream, sweep_bot(sweep)),
                                  .prefix = slice_str(USER_BOT),
                                  .checks = &no_hook,
                                  .checks_count = 1},
             owner_read);
}

void banned_bots_remove(struct change *change)
{
    struct sweep *sweep = mem_zero(sizeof(*sweep));
    sweep->change = change;
    sweep_next(sweep);
}
