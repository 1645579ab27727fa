/* chatd/live/subscriptions.c -- see subscriptions.h. */
#include "chatd/live/subscriptions.h"

#include <stdlib.h>

#include "chatd/chat/meeting.h"
#include "chatd/worker.h"
#include "log/base/pack.h"

enum {
    /* The most subscriptions to examine per eviction. It is small because one inbox page can need
     * 200 evictions. */
    EVICT_SCAN_MAX = 64,
    BATCH_MS = 5,      /* The interval between batches when subscribing to a long chat list. */
    BATCH_CHATS = 100, /* Chats per batch, so 20,000 take one second. */
    WAIT_MS = 50, /* The poll interval while waiting for the first inbox page and the chat list. */
};

/* ---- watching idle chats ---- */

static struct slice watcher_chat(const struct idle_watcher *watcher)
{
    return (struct slice){watcher->chat, watcher->chat_len};
}

static void tail_close(struct idle_watcher *watcher)
{
    if (watcher->tail != NULL) client_tail_close(watcher->tail);
    watcher->tail = NULL;
}

static void waiter_add(struct person_chat *chat)
{
    struct idle_watcher *watcher = chat->watcher;
    chat->next = watcher->waiters;
    chat->at = &watcher->waiters;
    if (chat->next != NULL) chat->next->at = &chat->next;
    watcher->waiters = chat;
}

static void waiter_remove(struct person_chat *chat)
{
    if (chat->at == NULL) return;
    *chat->at = chat->next;
    if (chat->next != NULL) chat->next->at = chat->at;
    chat->at = NULL;
}

static void wake(const struct person_chat *chat)
{
    for (struct session *s = chat->person->sessions; s != NULL; s = s->next_own)
        if (!s->visits) subscriptions_take(s, person_chat_name(chat));
}

/* The idle chat has changed, so resubscribe the sessions of all users who are watching it. A user
 * whose session cannot subscribe goes back to watching. */
static void wake_all(struct idle_watcher *watcher)
{
    struct person_chat *woken = watcher->waiters;
    if (woken != NULL) woken->at = &woken;
    watcher->waiters = NULL;
    tail_close(watcher);
    while (woken != NULL) {
        struct person_chat *chat = woken;
        waiter_remove(chat);
        wake(chat);
        if (chat->at == NULL) chat->unmentioned = false;
    }
}

/* Whether the chat has changed since the client last received its inbox row. The chat's watcher
 * must already have read the head. */
static bool client_missed(const struct session *session, const struct person_chat *chat)
{
    const struct position *asked = &session->inbox.subscriptions.asked,
                          *told = &session->inbox.told;
    part_t part = client_partition_of(session->worker->client, person_chat_name(chat));
    if (asked->parts_count == 0 && told->parts_count == 0) return false;
    return chat->watcher->index > position_of(asked, part) &&
           chat->watcher->index > position_of(told, part);
}

static void tail_open(struct idle_watcher *watcher);

static void watcher_record(void *arg, const struct record_view *record)
{
    (void)record;
    wake_all(arg);
}

static void watcher_item(void *arg, const struct item_view *item)
{
    struct idle_watcher *watcher = arg;
    struct slice user;
    struct person *person;
    if (!item_is_receipt(item, &user)) {
        wake_all(watcher);
        return;
    }
    watcher->receipts = true;
    HASH_FIND(hh, watcher->worker->people, user.data, user.len, person);
    const struct person_chat *chat =
        person == NULL ? NULL : person_chat_find(person, watcher_chat(watcher));
    if (chat != NULL && chat->at != NULL) wake(chat);
}

/* Handle a new head of a watched chat. If the watcher has no earlier version, it cannot tell
 * whether the chat has changed. It then resubscribes only the sessions whose clients have not seen
 * this head. */
static void watcher_head(void *arg, const struct stream_head *head)
{
    struct idle_watcher *watcher = arg;
    bool changed = watcher->version != 0 && watcher->version != head->version;
    if (changed && watcher->heads_only && head->last == watcher->last) {
        tail_close(watcher);
        tail_open(
            watcher); /* Reopen with TAIL_ALL, to see whether only read receipts have changed. */
        return;
    }
    if (changed && !watcher->receipts) {
        wake_all(watcher);
        return;
    }
    watcher->receipts = false;
    watcher->version = head->version;
    watcher->last = head->last;
    watcher->index = head->index;
    if (changed) return;
    for (struct person_chat *chat = watcher->waiters, *next; chat != NULL; chat = next) {
        next = chat->next;
        for (struct session *s = chat->person->sessions; s != NULL; s = s->next_own)
            if (!s->visits && client_missed(s, chat)) subscriptions_take(s, watcher_chat(watcher));
    }
}

/* The tail ended because its position is no longer valid. Either the chat has changed or its stream
 * was replaced, so treat this as a change. */
static void watcher_ended(void *arg, int err)
{
    (void)err;
    wake_all(arg);
}

static const struct tail_handlers WATCHER_TAIL = {
    .head = watcher_head, .record = watcher_record, .item = watcher_item, .ended = watcher_ended};

/* Start following the chat's stream. If its version is unknown, request only heads, because
 * TAIL_ALL would replay the whole chat. */
static void tail_open(struct idle_watcher *watcher)
{
    watcher->heads_only = watcher->version == 0;
    watcher->receipts = false;
    watcher->tail = client_tail_open(
        watcher->worker->client, watcher_chat(watcher), watcher->heads_only ? TAIL_HEADS : TAIL_ALL,
        (struct tail_position){watcher->last, watcher->version}, false, &WATCHER_TAIL, watcher);
}

/* Start watching an idle chat for one user. When the chat changes, the watcher subscribes all of
 * the user's sessions. `known` is the head that the sessions last saw. If `known` is NULL, the
 * watcher reads the current head, and subscribes any session that has missed a change. Returns
 * false if the chat is no longer idle. */
static bool watch_idle_chat(struct person_chat *chat, const struct stream_head *known,
                            bool unmentioned)
{
    struct idle_watcher *watcher = chat->watcher;
    if (known == NULL && watcher->tail == NULL) { /* Read the chat's head. */
        watcher->version = watcher->last = 0;
        tail_open(watcher);
    } else if (known != NULL && watcher->tail == NULL) {
        watcher->version = known->version;
        watcher->last = known->last;
        watcher->index = known->index;
        tail_open(watcher);
    } else if (known != NULL && watcher->version != known->version) {
        return false; /* The versions differ, so the chat has just changed and is not idle. */
    }
    if (chat->at == NULL) waiter_add(chat);
    chat->unmentioned = unmentioned;
    return true;
}

static struct idle_watcher *watcher_find(const struct worker *worker, struct slice name,
                                         uint64_t hash)
{
    struct table_link *link = table_find(&worker->idle_watchers, hash);
    while (link != NULL) {
        struct idle_watcher *watcher = CONTAINER_OF(link, struct idle_watcher, link);
        if (slice_equal(watcher_chat(watcher), name)) return watcher;
        link = table_find_next(link);
    }
    return NULL;
}

void idle_watcher_join(struct worker *worker, struct person_chat *chat, struct slice name)
{
    uint64_t hash = hash64(name);
    struct idle_watcher *watcher = watcher_find(worker, name, hash);
    if (watcher == NULL) {
        watcher = mem_zero(sizeof(*watcher) + name.len);
        watcher->worker = worker;
        memcpy(watcher->chat, name.data, name.len);
        watcher->chat_len = (uint8_t)name.len;
        table_add(&worker->idle_watchers, &watcher->link, hash);
    }
    watcher->uses++;
    chat->watcher = watcher;
}

void idle_watcher_leave(struct person_chat *chat)
{
    struct idle_watcher *watcher = chat->watcher;
    waiter_remove(chat);
    if (watcher->waiters == NULL) tail_close(watcher);
    if (--watcher->uses > 0) return;
    table_remove(&watcher->worker->idle_watchers, &watcher->link);
    if (watcher->worker->idle_watchers.count == 0) table_free(&watcher->worker->idle_watchers);
    free(watcher);
}

/* ---- subscribing and unsubscribing ---- */

/* Replace the inbox's subscription to a chat with an idle watcher. Returns false if the chat is
 * loading, has an update to push, or has just changed. */
static bool seat_release_idle(struct seat *seat)
{
    const struct room *room = seat->room;
    struct person_chat *chat = person_chat_find(seat->session->person, room_chat(room));
    bool waits = seat->inbox.dirty || seat->mentions.asking || seat->threads.asking ||
                 seat->pending.load != NULL || room->change.torn;
    if (waits || !seat_is_known(seat) || chat == NULL) return false;
    /* Keep the chat loaded during a group call, to detect when the last participant leaves. */
    if (meeting_is_active(room)) return false;
    if (!watch_idle_chat(chat, &room->head, mentions_are_none(seat))) return false;
    inbox_list(seat, false);
    return true;
}

/* Evict the least recently used subscription that can be released. Returns false if none was
 * found. */
static bool seat_evict(struct session *session)
{
    struct seat *seat = session->inbox.listed;
    for (unsigned i = 0; i < EVICT_SCAN_MAX && seat != NULL; i++, seat = seat->inbox.next) {
        if (!seat_release_idle(seat)) continue;
        seats_look(session);
        return true;
    }
    return false;
}

/* Release the subscriptions to idle chats, unless an `inbox` request is pending. Chats in slow mode
 * stay subscribed, because their cached state tracks when each member last wrote. */
static void seats_release_idle(struct session *session)
{
    uint64_t now_ms = env_now_ms(session->worker->env);
    struct seat *seat = session->inbox.waiting != NULL ? NULL : session->inbox.listed, *next;
    for (; seat != NULL; seat = next) {
        next = seat->inbox.next;
        bool used = seat->inbox.awake_ms > now_ms || seat->following.on || seat->holds > 0;
        if (!used && seat->room->about.rules.pace_s == 0) (void)seat_release_idle(seat);
    }
}

static void subscribe_listed(struct session *session, struct slice chat)
{
    struct person_chat *known = person_chat_find(session->person, chat);
    struct seat *seat = seat_take_summary(session, chat);
    if (seat == NULL) {
        (void)watch_idle_chat(known, NULL, false);
        return;
    }
    mentions_none(seat, known->unmentioned ? known->watcher->last : 0);
    inbox_list(seat, true);
    inbox_dirty(seat);
}

void subscriptions_take(struct session *session, struct slice chat)
{
    struct seat *seat = seat_find(session, chat);
    if (seat != NULL && seat->inbox.listed) {
        inbox_touch(seat);
        return;
    }
    /* Evict subscriptions to stay within SESSION_CHATS_MAX. The limit is exceeded temporarily if
     * all the other chats are loading or have updates to push. */
    while (session->inbox.listed_count >= SESSION_CHATS_MAX && seat_evict(session))
        ;
    subscribe_listed(session, chat);
}

void subscriptions_want(struct session *session, struct slice chat)
{
    if (person_chat_find(session->person, chat) != NULL) subscriptions_take(session, chat);
}

void subscriptions_refresh(struct session *session, struct slice chat)
{
    subscriptions_take(session, chat);
    struct seat *seat = seat_find(session, chat);
    if (seat != NULL) inbox_dirty(seat);
}

void subscriptions_add(struct session *session, struct person_chat *chat)
{
    struct slice name = person_chat_name(chat);
    const struct position *told = &session->inbox.told;
    struct seat *seat = seat_find(session, name);
    if (seat != NULL && seat->inbox.listed) return;
    /* An idle watcher is enough if the client already has its full chat list, including this
     * chat. */
    bool known = told->parts_count > 0 && chat->version <= told->listed;
    if (session->inbox.listed_count < SESSION_CHATS_MAX && !known)
        subscribe_listed(session, name);
    else if (watch_idle_chat(chat, NULL, false) && chat->watcher->version != 0 &&
             client_missed(session, chat))
        subscriptions_take(session, name);
}

static void seats_fired(struct env_timer *timer)
{
    struct session *session = CONTAINER_OF(timer, struct session, seats.timer);
    seats_release_idle(session);
    seats_prune(session);
    if (session->seats.by_chat != NULL) seats_look(session);
}

void seats_open(struct session *session)
{
    env_timer_init(&session->seats.timer, seats_fired);
}

/* ---- subscribing to a long chat list in batches, after the first inbox page ---- */

static void subscriptions_fired(struct env_timer *timer)
{
    struct subscriptions *subscriptions = CONTAINER_OF(timer, struct subscriptions, timer);
    struct inbox *inbox = CONTAINER_OF(subscriptions, struct inbox, subscriptions);
    struct session *session = CONTAINER_OF(inbox, struct session, inbox);
    bool ready = inbox->waiting == NULL && session->person->loaded;
    for (int i = 0; i < BATCH_CHATS && ready && subscriptions->on; i++) {
        subscriptions->last = person_chat_next(session->person, subscriptions->last);
        subscriptions->on = subscriptions->last != NULL;
        if (subscriptions->on) subscriptions_add(session, subscriptions->last);
    }
    if (subscriptions->on) env_timer_start(session->worker->env, timer, ready ? BATCH_MS : WAIT_MS);
}

void subscriptions_open(struct session *session)
{
    env_timer_init(&session->inbox.subscriptions.timer, subscriptions_fired);
}

void subscriptions_close(struct session *session)
{
    struct subscriptions *subscriptions = &session->inbox.subscriptions;
    env_timer_stop(session->worker->env, &subscriptions->timer);
    subscriptions->on = false;
    position_free(&subscriptions->asked);
}

bool subscriptions_defers(struct session *session, struct person_chat *chat)
{
    struct subscriptions *subscriptions = &session->inbox.subscriptions;
    if (chat->person->loaded) {
        subscriptions->last = NULL; /* The new chat may sort before the cursor, so start over. */
        return false;
    }
    if (subscriptions->on) return true;
    if (session->inbox.waiting == NULL) return false;
    subscriptions->on = true;
    subscriptions->last = NULL;
    env_timer_start(session->worker->env, &subscriptions->timer, BATCH_MS);
    return true;
}

void subscriptions_left(struct session *session, const struct person_chat *chat)
{
    struct subscriptions *subscriptions = &session->inbox.subscriptions;
    /* The next batch would resume after the removed chat, so restart from the top of the list.
     * Chats that were already handled cost little the second time. */
    if (subscriptions->last == chat) subscriptions->last = NULL;
}

void subscriptions_set_position(struct session *session, const struct position *asked)
{
    struct subscriptions *subscriptions = &session->inbox.subscriptions;
    if (subscriptions->on && subscriptions->asked.parts_count == 0)
        position_copy(&subscriptions->asked, asked);
}
