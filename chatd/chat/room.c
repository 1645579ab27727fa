/* chatd/chat/room.c -- see room.h. Calls the log client, and its seats through struct room_calls.
 *
 * Loading: one read of the latest records gives the head, then the tail from there, with version 0,
 * brings every attribute and cursor. The tail's head() ends each group of records and items that
 * belong together: what seats are told about marks and removals waits for it, so that a removed
 * member gets the event of the removal first. */
#include "chatd/chat/room.h"

#include <jansson.h>
#include <stdlib.h>
#include <utlist.h>

#include "chatd/chat/meeting.h"
#include "chatd/chat/members.h"
#include "chatd/chat/receipts.h"
#include "chatd/chat/summary.h"
#include "chatd/db/rows.h"
#include "chatd/limits/load.h"
#include "raft/part/keep.h"

enum {
    ROOM_RETRY_MS = 1000,
    LOAD_BYTES = 16 * 1024, /* 1 KiB each: many rooms load at once (see chatd/live/access.c). */
};

/* The read that starts a room; outlives it when the room goes first. */
struct room_load {
    struct client_query request;
    struct room *room; /* NULL: the room is gone. */
    char chat[CHAT_BYTES_MAX];
};

static void room_load(struct room *room);

/* ---- events ---- */

struct room_event *room_event_find(struct room *room, seq_t seq)
{
    return seq < room->head.first ? NULL : events_find(&room->events, seq);
}

static void events_count(struct room *room)
{
    size_t bytes = events_memory(&room->events);
    room->rooms->events_bytes += bytes - room->usage.events_bytes;
    room->usage.events_bytes = bytes;
}

static void expiry_start(struct room *room)
{
    const struct events *events = &room->events;
    if (events->first == 0 || events->first == events->last) return;
    if (env_timer_started(&room->expiry.timer)) return;
    room->expiry.through = events->last;
    env_timer_start(room->rooms->env, &room->expiry.timer, ROOM_EVENTS_MS);
}

/* With thousands of chats, old events would soon take more memory than the connections. Slow mode
 * learns from them who wrote lately. */
static void expiry_fired(struct env_timer *timer)
{
    struct room *room = CONTAINER_OF(timer, struct room, expiry.timer);
    if (room->rooms->events_bytes > ROOMS_EVENTS_BYTES && room->about.rules.pace_s == 0) {
        events_expire(&room->events, room->expiry.through);
        events_count(room);
    }
    expiry_start(room);
}

/* Caps every room at ever smaller sizes until a quarter of the cache is free. The largest rooms
 * lose the most, so one user's chats do not push everybody else's out. */
static void events_fit(struct room *changed)
{
    struct rooms *rooms = changed->rooms;
    size_t max = rooms->events_bytes_max;
    events_count(changed);
    expiry_start(changed);
    /* What cannot be dropped has been counted in ROOM_BYTES. */
    size_t kept = (size_t)HASH_COUNT(rooms->by_chat) * EVENTS_KEPT_BYTES;
    if (max == 0 || rooms->events_bytes <= max + kept) return;
    for (size_t cap = EVENTS_BYTES;
         cap >= EVENTS_KEPT_BYTES && rooms->events_bytes > max / 4 * 3 + kept; cap /= 2)
        for (struct room *room = rooms->by_chat; room != NULL; room = room->hh.next) {
            events_shrink(&room->events, cap);
            events_count(room);
        }
}

/* ---- what the tail brings ---- */

/* A removal may come together with later events, before the members' attributes say so: the removed
 * user gets the event of the removal, and none after it. */
static void room_removed(struct room *room, const struct record_view *record)
{
    struct slice body = event_body(record);
    json_t *tree = json_loadb(body.data, body.len, 0, NULL), *name;
    size_t at;
    json_array_foreach(json_object_get(tree, "users"), at, name)
    {
        struct slice user = {json_string_value(name), json_string_length(name)};
        for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
            room->rooms->calls->left(seat, user);
    }
    json_decref(tree);
}

static void room_record(void *arg, const struct record_view *record)
{
    struct room *room = arg;
    struct room_event *event = events_add(&room->events, room_chat(room), record);
    if (event == NULL) return;
    room->change.torn = true;
    slow_mode_record(room, record);
    audience_delivering(room, record->payload.len);
    if (record->kind == EVENT_DEL) events_erase(&room->events, record->ref);
    for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
        room->rooms->calls->event(seat, event);
    int64_t age_ms = env_wall_ms(room->rooms->env) - record->time_ms; /* By two machines' clocks. */
    histogram_add(&room->rooms->events, age_ms > 0 ? (uint64_t)age_ms * 1000 : 0, 1);
    if (record->kind == EVENT_KICK || record->kind == EVENT_LEAVE) room_removed(room, record);
}

static void description_clear(struct room *room)
{
    free(room->about.title);
    free(room->about.settings);
    free(room->about.topic);
    room->about.title = room->about.topic = room->about.settings = NULL;
    room->about.archived = false;
    room->about.rules = (struct chat_rules){0};
    room->about.roster = (struct roster){0};
    room->about.version = room->bans = room->replies_since = 0;
}

static void text_replace(char **text, const struct item_view *item)
{
    free(*text);
    *text = item->dropped ? NULL : mem_string(item->value);
}

/* Marks say from where on a member can read, which follows from the settings. */
static void settings_item(struct room *room, const struct item_view *item)
{
    bool history_all = room->about.rules.history_all;
    text_replace(&room->about.settings, item);
    room->about.rules = chat_rules_of(room->about.settings);
    if (!room->loaded || room->about.rules.history_all == history_all) return;
    for (struct room_member *member = room->members.first; member != NULL; member = member->next)
        if (member->value.joined > 1) member_marked(room, member);
}

static void kind_item(struct room *room, const struct item_view *item)
{
    room->about.version = item->version;
    room->about.archived = slice_equal(item->value, slice_str(KIND_ARCHIVED));
}

static void item_apply(struct room *room, const struct item_view *item)
{
    if (members_item(room, item)) return;
    if (slice_equal(item->key, slice_str(CHAT_REPLIES)) && item->value.len >= TXN_STAMP_BYTES)
        room->replies_since = get_u64(item->value.data);
    else if (slice_equal(item->key, slice_str(CHAT_REACTIONS_ERASED)))
        room->reactions_erased = item->version;
    else if (slice_equal(item->key, slice_str(CHAT_BANS)))
        room->bans = item->version;
    else if (slice_equal(item->key, slice_str(CHAT_MENTIONS_ALL)))
        room->alls = true;
    else if (slice_equal(item->key, slice_str(KEEP_HOLD)))
        room->about.maybe_held = true;
    else if (slice_equal(item->key, slice_str(CHAT_KIND)))
        kind_item(room, item);
    else if (slice_equal(item->key, slice_str(TXN_TRIMMED)) && item->value.len >= TXN_STAMP_BYTES)
        room->expired.trimmed = get_u64((const uint8_t *)item->value.data + 8);
    else if (slice_equal(item->key, slice_str(TXN_HIDDEN)) && item->value.len >= TXN_STAMP_BYTES)
        room->expired.hidden = get_u64((const uint8_t *)item->value.data + 8);
    else if (slice_equal(item->key, slice_str(MEETING_KEY)))
        meeting_item(room, item);
    else if (slice_equal(item->key, slice_str(CHAT_ROSTER)))
        room->about.roster = roster_decode(item);
    else if (slice_equal(item->key, slice_str(CHAT_IMPORT)))
        room->about.imported = true;
    else if (slice_equal(item->key, slice_str(CHAT_TITLE)))
        text_replace(&room->about.title, item);
    else if (slice_equal(item->key, slice_str(CHAT_TOPIC)))
        text_replace(&room->about.topic, item);
    else if (slice_equal(item->key, slice_str(CHAT_SETTINGS)))
        settings_item(room, item);
}

static void room_item(void *arg, const struct item_view *item)
{
    struct room *room = arg;
    struct slice user;
    room->change.torn = true;
    /* While the members load, the tail repeats what the summary had. */
    room->change.shared |= item->version > room->head.version && !item_is_receipt(item, &user);
    if (room->loading.summary != NULL) summary_changed(room->loading.summary, item);
    item_apply(room, item);
}

/* Also after the room loaded again: marks may have risen in between. */
static void room_marks(struct room *room)
{
    if (room->rooms->late) {
        env_timer_start(room->rooms->env, &room->change.later, LOAD_LATER_MS);
        return;
    }
    bool told = room->loading.summary == NULL && room->members_count <= ROOM_MARKS_MEMBERS_MAX;
    for (struct room_member *m = room->change.marked; m != NULL; m = m->marked_next) {
        struct message *message = NULL;
        m->marked = false;
        if (!told || !m->member) continue;
        for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
            room->rooms->calls->mark(seat, m, &message);
        if (message != NULL) message_unref(message);
    }
    room->change.marked = NULL;
}

static void room_later(struct env_timer *timer)
{
    room_marks(CONTAINER_OF(timer, struct room, change.later));
}

/* Whether the room has the chat's description and latest events. */
static bool room_is_live(const struct room *room)
{
    const struct summary *summary = room->loading.summary;
    return summary != NULL ? summary_has_description(summary) : room->loaded;
}

bool room_knows(struct room *room, struct slice user)
{
    if (room->loading.summary == NULL) return room->loaded;
    return room_is_live(room) && room_member_find(room, user)->lookup == LOOKUP_DONE;
}

static bool waiter_is_ready(struct room *room, const struct room_waiter *waiter)
{
    bool known = waiter->user.len > 0 ? room_knows(room, waiter->user) : room->loaded;
    return known && !room->change.torn && waiter->version <= room->head.version;
}

/* End the waits for what is there, or with err all of them. */
static void waiters_end(struct room *room, int err)
{
    struct budgets *budgets = room->rooms->budgets;
    struct room_waiter *waiter = NULL, *next;
    /* Reverse the list, so that requests continue in the order in which they arrived. */
    while ((next = room->waiters) != NULL) {
        room->waiters = next->next;
        LL_PREPEND(waiter, next);
    }
    for (; waiter != NULL; waiter = next) {
        next = waiter->next;
        if (err != 0 || waiter_is_ready(room, waiter)) {
            struct budget *payer = waiter->payer;
            struct budget *before = budgets_switch(budgets, payer);
            waiter->ready(waiter, err);
            (void)budgets_switch(budgets, before);
            budget_release(payer);
        } else {
            waiter->next = room->waiters;
            room->waiters = waiter;
        }
    }
    if (room->waiters == NULL && room_is_live(room))
        env_timer_stop(room->rooms->env, &room->loading.timer);
}

/* Calls and slow mode depend on members' roles, and a group without a title is named after them. */
static void summary_continue(struct room *room)
{
    summary_apply(room->loading.summary, item_apply);
    bool needs_members =
        room->about.title == NULL || room->about.rules.pace_s > 0 || meeting_is_active(room);
    if ((needs_members && room_is_live(room)) || summary_is_starved(room->loading.summary))
        room_load_members(room);
    else
        summary_read(room->loading.summary);
}

/* The end of what belongs together: tell the seats. */
static void room_head(void *arg, const struct stream_head *head)
{
    struct room *room = arg;
    room->change.shared |= head->first != room->head.first;
    room->head = *head;
    room->change.torn = false;
    if (room->loading.summary != NULL) {
        summary_continue(room);
        if (!room_is_live(room)) return;
    }
    if (room->change.marked != NULL) room_marks(room);
    room->loaded = room->loading.summary == NULL;
    waiters_end(room, 0);
    if (!room_is_live(room)) return; /* A waiter has asked for the members. */
    bool left = room->change.left;
    room->change.left = false;
    for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
        room->rooms->calls->head(seat, left);
    room->change.shared = false;
    struct message *call = meeting_head(room);
    for (struct room_seat *seat = room->seats; seat != NULL && call != NULL; seat = seat->next)
        room->rooms->calls->call(seat, call);
    if (call != NULL) message_unref(call);
    events_fit(room);
}

/* A chat that does not exist: no head will come. */
static void room_started(void *arg, const struct stream_head *head)
{
    struct room *room = arg;
    if (head->version == 0 && !room->loaded && room->loading.summary == NULL) room_head(room, head);
}

static void room_signal(void *arg, struct slice payload)
{
    struct room *room = arg;
    if (!audience_signal(room, payload)) return;
    for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
        room->rooms->calls->signal(seat, payload);
}

static void room_session(void *arg, struct slice key, struct slice payload, bool present)
{
    (void)payload;
    meeting_session(arg, key, present);
}

static void room_session_reset(void *arg)
{
    meeting_session_reset(arg);
}

/* The tail's position became too old for the log store: load again. */
static void room_ended(void *arg, int err)
{
    struct room *room = arg;
    (void)err;
    client_tail_close(room->tail);
    room->tail = NULL;
    room_load_members(room); /* This is rare, and a summary would have to start again too. */
    room->loaded = false;
    room->change.left = room->change.shared = true;
    events_clear(&room->events);
    events_count(room);
    slow_mode_free(room);
    members_free(room);
    description_clear(room);
    meeting_reload(room);
    for (struct room_seat *seat = room->seats; seat != NULL; seat = seat->next)
        room->rooms->calls->reload(seat);
    env_timer_start(room->rooms->env, &room->loading.timer, ROOM_RETRY_MS);
}

static const struct tail_handlers ROOM_TAIL = {
    .started = room_started,
    .head = room_head,
    .record = room_record,
    .item = room_item,
    .signal = room_signal,
    .session = room_session,
    .session_reset = room_session_reset,
    .ended = room_ended,
};

/* ---- loading ---- */

static void tail_open(struct room *room, struct tail_position from)
{
    bool group = chat_parse(room_chat(room), NULL, NULL) == CHAT_GROUP; /* It may have a call. */
    room->tail = client_tail_open(room->rooms->client, room_chat(room), TAIL_ALL, from, group,
                                  &ROOM_TAIL, room);
}

/* The events stay, and the new tail continues after them. */
void room_load_members(struct room *room)
{
    if (room->loading.summary == NULL) return;
    summary_destroy(room->loading.summary);
    room->loading.summary = NULL;
    members_free(room);
    room->change.left = true;
    if (room->tail == NULL) return;
    client_tail_close(room->tail);
    seq_t last = room->events.last > room->head.last ? room->events.last : room->head.last;
    tail_open(room, (struct tail_position){.seq = last});
}

/* A tail retries by itself, so loading the members also recovers from a failed read. */
static void summary_answered(struct room *room, int err)
{
    struct stream_head head = room->head;
    if (err != 0)
        room_load_members(room);
    else if (!room->change.torn)
        room_head(room, &head);
}

static void ring_load(struct room *room, const struct client_query *request)
{
    struct record_view records[ROOM_LOAD_EVENTS];
    struct slice rows = buf_bytes(&request->query.rows);
    unsigned count = 0;
    while (count < ROOM_LOAD_EVENTS && next_record(&rows, &records[count]))
        count++;
    while (count > 0)
        (void)events_add(&room->events, room_chat(room), &records[--count]); /* Latest first. */
}

static void load_done(struct client_query *request, int err)
{
    struct room_load *load = CONTAINER_OF(request, struct room_load, request);
    struct room *room = load->room;
    if (room == NULL) goto out;
    room->loading.load = NULL;
    if (err != 0 && err != ERR_NO_STREAM) {
        waiters_end(room, err);
        env_timer_start(room->rooms->env, &room->loading.timer, ROOM_RETRY_MS);
        goto out;
    }
    struct tail_position from = {0, 0};
    if (err == 0) {
        ring_load(room, request);
        events_fit(room);
        from.seq = request->query.head.last;
    }
    if (err != 0) room_load_members(room);
    if (room->loading.summary != NULL) {
        room->head = request->query.head;
        from.version = room->head.version;
    }
    tail_open(room, from);
    if (room->loading.summary != NULL) summary_read(room->loading.summary);
out:
    buf_free(&request->query.rows);
    free(load);
}

static void room_load(struct room *room)
{
    CHECK(room->loading.load == NULL && room->tail == NULL);
    struct room_load *load = mem_zero(sizeof(*load));
    memcpy(load->chat, room->chat, room->chat_len);
    load->room = room;
    load->request = (struct client_query){
        .query = {.kind = STORE_RECORDS,
                  .stream = {load->chat, room->chat_len},
                  .backwards = true,
                  .hot_only = true,
                  .limit_count = ROOM_LOAD_EVENTS,
                  .limit_bytes = LOAD_BYTES},
        .done = load_done,
    };
    room->loading.load = load;
    env_timer_start(room->rooms->env, &room->loading.timer, ROOM_LOAD_MS);
    client_query(room->rooms->client, &load->request);
}

static void room_timer(struct env_timer *timer)
{
    struct room *room = CONTAINER_OF(timer, struct room, loading.timer);
    if (room->loading.load == NULL && room->tail == NULL) {
        room_load(room);
        return;
    }
    waiters_end(room, client_late(room->rooms->client, room_chat(room)));
}

void room_when_known(struct room *room, struct slice user, uint64_t version,
                     struct room_waiter *waiter)
{
    waiter->version = version;
    waiter->user = user;
    if (waiter_is_ready(room, waiter)) {
        waiter->ready(waiter, 0);
        return;
    }
    waiter->payer = budget_retain(budgets_payer(room->rooms->budgets));
    waiter->next = room->waiters;
    room->waiters = waiter;
    if (!env_timer_started(&room->loading.timer))
        env_timer_start(room->rooms->env, &room->loading.timer, ROOM_LOAD_MS);
}

void room_when_changed(struct room *room, uint64_t version, struct room_waiter *waiter)
{
    room_load_members(room);
    room_when_known(room, slice_str(""), version, waiter);
}

void room_when_loaded(struct room *room, struct room_waiter *waiter)
{
    room_when_changed(room, 0, waiter);
}

static struct room *room_take(struct rooms *rooms, struct slice chat)
{
    struct room *room;
    HASH_FIND(hh, rooms->by_chat, chat.data, chat.len, room);
    if (room != NULL) return room;
    room = mem_zero(sizeof(*room));
    room->rooms = rooms;
    room_grow(room, ROOM_BYTES);
    room->change.left = true;
    memcpy(room->chat, chat.data, chat.len);
    room->chat_len = (uint8_t)chat.len;
    env_timer_init(&room->loading.timer, room_timer);
    env_timer_init(&room->change.later, room_later);
    env_timer_init(&room->expiry.timer, expiry_fired);
    HASH_ADD_KEYPTR(hh, rooms->by_chat, room->chat, room->chat_len, room);
    if (chat_parse(chat, NULL, NULL) == CHAT_GROUP)
        room->loading.summary = summary_create(room, summary_answered);
    room_load(room);
    return room;
}

static void room_free(struct room *room)
{
    receipts_flush(room);
    if (room->loading.summary != NULL) summary_destroy(room->loading.summary);
    if (room->tail != NULL) client_tail_close(room->tail);
    if (room->loading.load != NULL) room->loading.load->room = NULL;
    env_timer_stop(room->rooms->env, &room->loading.timer);
    env_timer_stop(room->rooms->env, &room->change.later);
    env_timer_stop(room->rooms->env, &room->expiry.timer);
    HASH_DELETE(hh, room->rooms->by_chat, room);
    events_clear(&room->events);
    slow_mode_free(room);
    members_free(room);
    description_clear(room);
    meeting_free(room);
    events_count(room);
    room_grow(room, -room->usage.bytes);
    free(room);
}

struct room *room_enter(struct rooms *rooms, struct slice chat, struct room_seat *seat,
                        struct slice user)
{
    struct room *room = room_take(rooms, chat);
    if (room->loading.summary != NULL) {
        summary_want(room->loading.summary, user);
        if (room->tail != NULL) summary_read(room->loading.summary);
    }
    seat->own = NULL;
    DL_PREPEND(room->seats, seat);
    room->usage.seats_count++;
    rooms->seats_count++;
    return room;
}

void room_leave(struct room *room, struct room_seat *seat)
{
    DL_DELETE(room->seats, seat);
    room->usage.seats_count--;
    room->rooms->seats_count--;
    if (room->seats != NULL) return;
    waiters_end(room, ERR_CANCELED); /* Their connections have closed. */
    room_free(room);
}

void rooms_stop(struct rooms *rooms)
{
    struct room *room, *next;
    HASH_ITER(hh, rooms->by_chat, room, next)
    {
        CHECK(room->seats == NULL);
        room_free(room);
    }
    reactions_cache_clear(&rooms->reactions);
}
