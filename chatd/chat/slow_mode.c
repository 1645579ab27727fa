/* chatd/chat/slow_mode.c -- see slow_mode.h. Calls room.h. */
#include "chatd/chat/slow_mode.h"

#include <stdlib.h>

#include "chatd/chat/room.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* The most expired entries to evict per insertion. Evicting more than one lets the table shrink. */
enum { EVICT_SCAN_COUNT = 2 };

struct last_post {
    UT_hash_handle hh;
    int64_t ms, before_ms; /* The times of the user's last two messages. */
    uint64_t message_id;   /* A hash of the last message's producer and number, or 0 if unknown. */
    uint8_t user_len;
    char user[ID_BYTES_MAX];
    bool pending; /* The last message is not committed yet, so it can still be rejected. */
};

static uint64_t message_id_of(struct slice producer, uint64_t n)
{
    return hash64(producer) + n;
}

static struct last_post *last_post_find(struct room *room, struct slice user)
{
    struct last_post *last_post;
    HASH_FIND(hh, room->pace.last_post, user.data, user.len, last_post);
    return last_post;
}

static void last_post_put(struct room *room, struct slice user, int64_t ms, uint64_t message_id,
                          bool pending)
{
    struct last_post *last_post = last_post_find(room, user), *oldest;
    int64_t interval_ms = (int64_t)room->about.rules.pace_s * 1000;
    int64_t now_ms = env_wall_ms(room->rooms->env);
    if (user.len > ID_BYTES_MAX) return;
    /* A server with a wrong clock may have dated the event in the future. */
    if (ms > now_ms) ms = now_ms;
    for (int i = 0; i < EVICT_SCAN_COUNT && last_post == NULL; i++) {
        oldest = room->pace.last_post;
        if (oldest == NULL || oldest->ms + interval_ms > ms) break;
        HASH_DEL(room->pace.last_post, oldest);
        free(oldest);
    }
    int64_t before_ms = last_post == NULL ? 0 : last_post->ms;
    if (last_post != NULL && last_post->message_id == message_id) before_ms = last_post->before_ms;
    if (last_post == NULL)
        last_post = mem_zero(sizeof(*last_post));
    else
        HASH_DEL(room->pace.last_post, last_post);
    last_post->ms = ms;
    last_post->before_ms = before_ms;
    last_post->message_id = message_id;
    last_post->pending = pending;
    last_post->user_len = (uint8_t)user.len;
    memcpy(last_post->user, user.data, user.len);
    HASH_ADD_KEYPTR(hh, room->pace.last_post, last_post->user, last_post->user_len, last_post);
}

void slow_mode_record(struct room *room, const struct record_view *record)
{
    if (room->about.rules.pace_s == 0 || record->kind != EVENT_MSG) return;
    last_post_put(room, event_user(record), record->time_ms,
                  message_id_of(record->producer, record->n), false);
}

/* Fill the table from the cached events. Those events arrived before the chat's settings were
 * loaded, so slow_mode_record skipped them. */
static void load(struct room *room)
{
    const struct events *events = &room->events;
    room->pace.loaded = true;
    for (seq_t seq = events->first; seq != 0 && seq <= events->last; seq++) {
        const struct room_event *event = events_find(events, seq);
        struct slice ts;
        if (event == NULL || event->kind != EVENT_MSG) continue;
        const struct last_post *last_post = last_post_find(room, event->user);
        /* Do not overwrite an entry that slow_mode_record made, because it is for a later
         * message. */
        if (last_post != NULL && last_post->message_id != 0) continue;
        if (scan_member(buf_bytes(&event->text), "ts", &ts))
            last_post_put(room, event->user, slice_integer(ts), 0, false);
    }
}

uint32_t slow_mode_check(struct room *room, struct slice user, struct slice producer, uint64_t n)
{
    int64_t now_ms = env_wall_ms(room->rooms->env),
            interval_ms = (int64_t)room->about.rules.pace_s * 1000;
    uint64_t message_id = message_id_of(producer, n);
    if (interval_ms == 0) return 0;
    if (!room->pace.loaded) load(room);
    const struct last_post *last_post = last_post_find(room, user);
    if (last_post != NULL && last_post->message_id == message_id) return 0;
    int64_t left_ms = last_post == NULL ? 0 : last_post->ms + interval_ms - now_ms;
    /* A wait longer than the slow mode interval means that the clock went backward, so ignore
     * it. */
    if (left_ms > 0 && left_ms <= interval_ms) return (uint32_t)left_ms;
    last_post_put(room, user, now_ms, message_id, true);
    return 0;
}

void slow_mode_undo(struct room *room, struct slice user, struct slice producer, uint64_t n)
{
    struct last_post *last_post = last_post_find(room, user);
    if (last_post == NULL || !last_post->pending ||
        last_post->message_id != message_id_of(producer, n))
        return;
    last_post->ms = last_post->before_ms;
    last_post->message_id = 0; /* A retry with the same `n` must be checked as a new message. */
}

void slow_mode_free(struct room *room)
{
    struct last_post *last_post, *next;
    HASH_ITER(hh, room->pace.last_post, last_post, next)
    {
        HASH_DEL(room->pace.last_post, last_post);
        free(last_post);
    }
    room->pace.loaded = false;
}
