/* chatd/files/gc.c -- see look.h. Calls remove and the log client.
 *
 * The chats that had a message with the file are asked one after the other, until one has it. */
#include "chatd/files/gc.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/files/reference.h"
#include "chatd/files/remove.h"

struct look {
    struct client *client;
    int64_t now_ms;
    look_cb done;
    void *arg;
    struct file_ask ask;
    struct client_query chats; /* One of them at a time, */
    struct carried carried;    /* which is asked. */
    char stream[FILE_STREAM_BYTES];
    char chat[CHAT_KEY_BYTES]; /* Its key. */
    uint8_t chat_len;
};

struct slice due_key(char out[DUE_KEY_BYTES + 1], int64_t time_ms, struct slice id)
{
    CHECK(id.len == FILE_ID_BYTES);
    snprintf(out, DUE_KEY_BYTES + 1, "%016llx/%.*s", (unsigned long long)time_ms, (int)id.len,
             (const char *)id.data);
    return (struct slice){out, DUE_KEY_BYTES};
}

static void look_end(struct look *look, int err, int64_t again_ms)
{
    look->done(look->arg, err, again_ms);
    file_ask_end(&look->ask);
    buf_free(&look->chats.query.rows);
    carried_end(&look->carried);
    free(look);
}

/* A message that is about to carry it keeps it: it is looked at again. */
static void removed(void *arg, int err)
{
    struct look *look = arg;
    if (err == ERR_REJECTED)
        look_end(look, 0, look->now_ms + LOOK_GRACE_MS);
    else
        look_end(look, err, 0);
}

static void next_chat(struct look *look);

static void chat_told(struct carried *carried, int err, enum carried_is is)
{
    struct look *look = CONTAINER_OF(carried, struct look, carried);
    if (err != 0 && err != ERR_NO_STREAM)
        look_end(look, err, 0);
    else if (err == 0 && is != CARRIED_NOT)
        look_end(look, 0, look->now_ms + (carried->first > 1 ? LOOK_DAY_MS : LOOK_WEEK_MS));
    else
        next_chat(look);
}

static void chat_read(struct client_query *query, int err)
{
    struct look *look = CONTAINER_OF(query, struct look, chats);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    if (err != 0) {
        look_end(look, err, 0);
        return;
    }
    if (reader_left(&rows) == 0) {
        file_remove(look->client, slice_str(look->ask.id), look->ask.file.use_version, removed,
                    look);
        return;
    }
    item_decode(&rows, &item);
    CHECK(!rows.failed && item.key.len <= sizeof(look->chat) && item.key.len > 2);
    memcpy(look->chat, item.key.data, item.key.len);
    look->chat_len = (uint8_t)item.key.len;
    carried_ask(&look->carried, look->client, (struct slice){look->chat + 2, item.key.len - 2},
                slice_str(look->ask.id), NULL);
}

static void next_chat(struct look *look)
{
    buf_free(&look->chats.query.rows);
    look->chats = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = file_stream(look->stream, slice_str(look->ask.id)),
                  .prefix = slice_str(FILE_CHAT),
                  .after = {look->chat, look->chat_len},
                  .limit_count = 1,
                  .limit_bytes = VALUE_BYTES_MAX},
        .done = chat_read};
    client_query(look->client, &look->chats);
}

static void file_told(struct file_ask *ask, int err)
{
    struct look *look = CONTAINER_OF(ask, struct look, ask);
    const struct file *file = &ask->file;
    int64_t day_ms = file->use_version == 0 ? file->until_ms : file->use_ms + LOOK_GRACE_MS;
    if (err == ERR_NOT_FOUND) /* Or it is half removed: that goes on. */
        file_remove(look->client, slice_str(ask->id), 0, removed, look);
    else if (err != 0)
        look_end(look, err, 0);
    else if (day_ms > look->now_ms)
        look_end(look, 0, day_ms);
    else
        next_chat(look);
}

void file_look(struct client *client, int64_t now_ms, struct slice id, look_cb done, void *arg)
{
    struct look *look = mem_zero(sizeof(*look));
    look->client = client;
    look->now_ms = now_ms;
    look->done = done;
    look->arg = arg;
    look->ask.told = file_told;
    look->carried.told = chat_told;
    file_ask(&look->ask, client, id);
}
