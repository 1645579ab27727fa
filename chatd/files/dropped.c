/* chatd/files/dropped.c -- see dropped.h. Calls look and the log client.
 *
 * The text is erased, the tags are not: they name the files. */
#include "chatd/files/dropped.h"

#include <stdlib.h>

#include "chatd/files/gc.h"

struct dropped {
    struct env *env;
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    struct client_query query;
    struct client_txn txn;
    struct reader tags; /* Of the message: what is left. */
    struct record_view message;
    char id[FILE_ID_BYTES];
    char chat[];
};

static void dropped_end(struct dropped *dropped, int err)
{
    dropped->done(dropped->arg, err);
    buf_free(&dropped->query.query.rows);
    free(dropped);
}

static void next_file(struct dropped *dropped);

static void due_put(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct dropped *dropped = CONTAINER_OF(txn, struct dropped, txn);
    (void)after_ms;
    if (err != 0 || outcome->status != 0)
        dropped_end(dropped, err != 0 ? err : outcome->status);
    else
        next_file(dropped);
}

static void looked(void *arg, int err, int64_t again_ms)
{
    struct dropped *dropped = arg;
    char key[DUE_KEY_BYTES + 1];
    if (err != 0) {
        dropped_end(dropped, err);
        return;
    }
    /* Other messages have it: then it is looked at anyway. */
    if (again_ms == 0 || again_ms > env_wall_ms(dropped->env) + LOOK_GRACE_MS) {
        next_file(dropped);
        return;
    }
    const struct txn_set set = {
        .key = due_key(key, again_ms, (struct slice){dropped->id, FILE_ID_BYTES}),
        .value = slice_str(DUE_ONCE)};
    const struct txn txn = {.stream = slice_str(DUE_STREAM), .sets = &set, .sets_count = 1};
    dropped->txn = (struct client_txn){.txn = &txn, .done = due_put};
    client_txn(dropped->client, &dropped->txn);
}

static void next_file(struct dropped *dropped)
{
    while (reader_left(&dropped->tags) > 0) {
        struct slice tag = read_slice(&dropped->tags, TAG_BYTES_MAX);
        if (tag.len < 1 || *(const char *)tag.data != '@') continue;
        struct slice id = {(const char *)tag.data + 1, tag.len - 1};
        if (!file_id_valid(id)) continue;
        memcpy(dropped->id, id.data, FILE_ID_BYTES);
        file_look(dropped->client, env_wall_ms(dropped->env), id, looked, dropped);
        return;
    }
    dropped_end(dropped, 0);
}

static void message_read(struct client_query *query, int err)
{
    struct dropped *dropped = CONTAINER_OF(query, struct dropped, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    if (err == ERR_RESET || err == ERR_NO_STREAM) err = 0; /* It is no longer kept. */
    if (err != 0) {
        dropped_end(dropped, err);
        return;
    }
    if (reader_left(&rows) > 0) record_decode(&rows, &dropped->message);
    dropped->tags = reader_of(dropped->message.tags);
    if (reader_left(&dropped->tags) > 0) (void)read_varint(&dropped->tags); /* How many. */
    next_file(dropped);
}

void files_dropped(struct env *env, struct client *client, struct slice chat, seq_t seq,
                   void (*done)(void *arg, int err), void *arg)
{
    struct dropped *dropped = mem_zero(sizeof(*dropped) + chat.len);
    memcpy(dropped->chat, chat.data, chat.len);
    dropped->env = env;
    dropped->client = client;
    dropped->done = done;
    dropped->arg = arg;
    dropped->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                     .stream = {dropped->chat, chat.len},
                                                     .from = seq,
                                                     .to = seq,
                                                     .limit_count = 1,
                                                     .limit_bytes = PAYLOAD_BYTES_MAX},
                                           .done = message_read};
    client_query(client, &dropped->query);
}
