/* chatd/groups/repair.c -- see repair.h. Calls block, lists, directory and the log client.
 *
 * Events of a batch are kept until lists and directory are as they say, some at a time, since
 * others need the client too; then the feed goes on.
 * Messages are not read for it: they are counted and these events are not, so a chat whose number
 * of uncounted events is the one seen last is passed over. */
#include "chatd/groups/repair.h"

#include <jansson.h>
#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/db/lists.h"
#include "chatd/db/user_codec.h"
#include "chatd/files/dropped.h"
#include "chatd/live/block.h"
#include "log/base/pack.h"

enum {
    USERS_MAX = 501,   /* In one event: who makes a group, and 500 others. */
    TOGETHER_MAX = 8,  /* Events: 4,000 lists at most. */
    SEEN_SLOTS = 4096, /* 32 KiB a partition; a chat that was forgotten is read again. */
    READY_MS = 60000,
    PAUSE_MS = 1000,
};

struct finish_part {
    struct finish *finish;
    struct client_feed *feed;
    struct buf events;              /* Of this batch: chat, seq, kind, body. */
    size_t done_bytes, begun_bytes; /* Of them, from the front. */
    size_t pending_count;
    bool failed;
    struct env_timer again;
    uint64_t seen[SEEN_SLOTS]; /* Of a chat with this many uncounted events. */
};

struct finish {
    struct env *env;
    struct client *client;
    bool stopped;
    unsigned parts_count;
    struct finish_part *parts;
};

/* ---- what there is to do ---- */

/* A user's own stream has records of whom they blocked, and others have none
 * (chatd/db/schema.h).
 */
static bool is_user(struct slice stream)
{
    return stream.len > 2 && memcmp(stream.data, USER_STREAM, 2) == 0;
}

static bool part_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct finish_part *part = arg;
    uint64_t hash = hash64(stream);
    if (!is_user(stream) && chat_parse(stream, NULL, NULL) == CHAT_INVALID) return false;
    return part->seen[hash % SEEN_SLOTS] != hash + head->last - head->ordinal;
}

static bool moves_members(uint16_t kind)
{
    return kind == EVENT_JOIN || kind == EVENT_LEAVE || kind == EVENT_KICK;
}

/* It may have changed what the directory says. A group begins with its title and settings. */
static bool describes(uint16_t kind, seq_t seq)
{
    return kind == EVENT_TITLE || kind == EVENT_SETTINGS || seq == 1;
}

static void part_record(void *arg, struct slice stream, const struct record_view *record)
{
    struct finish_part *part = arg;
    uint64_t hash = hash64(stream);
    part->seen[hash % SEEN_SLOTS] = hash + record->seq - record->ordinal;
    bool user = is_user(stream);
    bool deletes = !user && record->kind == EVENT_DEL;
    bool group = !user && chat_parse(stream, NULL, NULL) == CHAT_GROUP;
    if (!user && !deletes &&
        !(group && (moves_members(record->kind) || describes(record->kind, record->seq))))
        return;
    buf_slice(&part->events, stream);
    buf_varint(&part->events, deletes ? record->ref : record->seq);
    buf_u16(&part->events, record->kind);
    buf_slice(&part->events, user ? record->payload : event_body(record));
}

/* ---- doing it ---- */

static void part_work(struct finish_part *part);

static void again_fired(struct env_timer *timer)
{
    part_work(CONTAINER_OF(timer, struct finish_part, again));
}

static void part_done(struct finish_part *part)
{
    if (--part->pending_count > 0 || part->finish->stopped) return;
    if (!part->failed) part->done_bytes = part->begun_bytes;
    if (part->done_bytes < part->events.len) {
        env_timer_start(part->finish->env, &part->again, part->failed ? PAUSE_MS : 0);
        return;
    }
    part->events.len = part->done_bytes = 0;
    client_feed_done(part->feed);
}

static void work_done(void *arg, int err)
{
    struct finish_part *part = arg;
    if (err != 0) part->failed = true;
    part_done(part);
}

/* stream: of the user who blocked another, or does no longer. */
static void block_work(struct finish_part *part, struct slice stream, uint16_t kind, seq_t seq,
                       struct slice user)
{
    struct slice by = {(const char *)stream.data + 2, stream.len - 2};
    if (!id_valid(user) || slice_equal(by, user)) return;
    part->pending_count++;
    block_write(part->finish->client, by, user, kind == USER_BLOCKED, seq, work_done, part);
}

static void members_work(struct finish_part *part, struct slice chat, struct listing listing,
                         struct slice body)
{
    struct list_entry entries[USERS_MAX];
    size_t at, count = 0;
    json_t *tree = json_loadb(body.data, body.len, 0, NULL), *name;
    json_array_foreach(json_object_get(tree, "users"), at, name)
    {
        struct slice user = {json_string_value(name), json_string_length(name)};
        if (json_is_string(name) && id_valid(user) && count < USERS_MAX)
            entries[count++] = (struct list_entry){user, listing};
    }
    if (count > 0) {
        part->pending_count++;
        lists_write(part->finish->client, chat, entries, count, work_done, part);
    }
    json_decref(tree);
}

static void part_work(struct finish_part *part)
{
    struct reader r = reader_of(buf_bytes(&part->events));
    r.at += part->done_bytes;
    part->failed = false;
    part->pending_count = 1; /* Ours, until all are begun. */
    for (unsigned i = 0; i < TOGETHER_MAX && reader_left(&r) > 0; i++) {
        struct slice chat = read_slice(&r, CHAT_BYTES_MAX);
        seq_t seq = read_varint(&r);
        uint16_t kind = read_u16(&r);
        struct slice body = read_slice(&r, PAYLOAD_BYTES_MAX);
        CHECK(!r.failed);
        if (is_user(chat)) {
            block_work(part, chat, kind, seq, body);
            continue;
        }
        if (kind == EVENT_DEL) {
            part->pending_count++;
            files_dropped(part->finish->env, part->finish->client, chat, seq, work_done, part);
            continue;
        }
        if (moves_members(kind))
            members_work(part, chat, (struct listing){kind == EVENT_JOIN, seq}, body);
        if (describes(kind, seq)) {
            part->pending_count++;
            directory_update(part->finish->client, chat, work_done, part);
        }
    }
    part->begun_bytes = part->events.len - reader_left(&r);
    part_done(part);
}

static void part_batch(void *arg)
{
    part_work(arg);
}

static const struct feed_handlers FEED = {
    .wanted = part_wanted, .record = part_record, .batch = part_batch};

/* ---- life ---- */

static void finish_wait(struct finish *finish);

static void finish_ready(void *arg, int err)
{
    struct finish *finish = arg;
    if (finish->stopped || err == ERR_CANCELED) return;
    if (err != 0) {
        finish_wait(finish);
        return;
    }
    finish->parts_count = client_partitions(finish->client);
    finish->parts = mem_zero(finish->parts_count * sizeof(finish->parts[0]));
    for (unsigned i = 0; i < finish->parts_count; i++) {
        struct finish_part *part = &finish->parts[i];
        part->finish = finish;
        env_timer_init(&part->again, again_fired);
        part->feed =
            client_feed_open(finish->client, slice_str(LISTS_FEED), (part_t)i, &FEED, part);
    }
}

static void finish_wait(struct finish *finish)
{
    client_when_ready(finish->client, READY_MS, finish_ready, finish);
}

struct finish *finish_create(struct env *env, struct client *client)
{
    struct finish *finish = mem_zero(sizeof(*finish));
    finish->env = env;
    finish->client = client;
    finish_wait(finish);
    return finish;
}

void finish_stop(struct finish *finish)
{
    finish->stopped = true;
    for (unsigned i = 0; i < finish->parts_count; i++) {
        env_timer_stop(finish->env, &finish->parts[i].again);
        client_feed_close(finish->parts[i].feed);
    }
}

void finish_destroy(struct finish *finish)
{
    if (finish == NULL) return;
    for (unsigned i = 0; i < finish->parts_count; i++)
        buf_free(&finish->parts[i].events);
    free(finish->parts);
    free(finish);
}
