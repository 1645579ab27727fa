/* chatd/notify/recipient.c -- see recipient.h. */
#include "chatd/notify/recipient.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/chat/chat_prefs.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/claim.h"
#include "chatd/notify/keywords.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* How long to wait for the list of a user's sessions, which shows whether they are active. A new
 * partition leader takes 15 s to confirm that the list is complete. A shorter wait is enough,
 * because front-ends register their sessions as soon as they find the leader. At worst, a slow
 * front-end causes an unnecessary notification. */
enum { SESSIONS_MS = 1000 };
enum { EVICTION_TRIES = 64 };

/* A push subscription or a connected session, keyed by device id. */
struct device_entry {
    struct device_entry *next;
    struct buf key, value;
    uint64_t version;
};

struct waiting {
    struct waiting *prev, *next;
    struct list link; /* Link in mailing->waiting. */
    struct mailing *mailing;
    struct recipient *recipient;
    seq_t joined;
    uint64_t since_ms;
};

struct recipient {
    UT_hash_handle hh;
    struct recipients *all;
    struct db_watch watch;
    struct env_timer sessions_timer;
    /* Handles changes at the end of the loop iteration, once they have all arrived. */
    struct env_task settle;
    bool loaded, sessions_known; /* `loaded` is set once the user's attributes have arrived. */
    struct device_entry *subscriptions;
    struct device_entry *sessions;
    struct unread *unread;
    struct chat_prefs_cache prefs_cache;
    struct prefs prefs;
    struct buf keywords, blocked;
    bool resubscribing; /* The subscription has ended, and the next one has not started. */
    bool wants_digests; /* The user wants email digests. */
    int64_t active_ms;  /* When the user was last active. */
    int64_t quiet_ms;   /* Notifications are paused until this time. */
    struct waiting *waiting;
    struct recipient_watch *watches;
    bool settled;      /* The initial load has finished. */
    uint64_t version;  /* The version of the user's stream. */
    struct slice user; /* Points into `stream`. */
    char stream[USER_STREAM_BYTES];
};

/* ---- lists of devices ---- */

static void entry_free(struct device_entry **at)
{
    struct device_entry *entry = *at;
    *at = entry->next;
    buf_free(&entry->key);
    buf_free(&entry->value);
    free(entry);
}

static void list_free(struct device_entry **list)
{
    while (*list != NULL)
        entry_free(list);
}

static struct device_entry **list_find(struct device_entry **list, struct slice key)
{
    while (*list != NULL && !slice_equal(buf_bytes(&(*list)->key), key))
        list = &(*list)->next;
    return list;
}

static void list_set(struct device_entry **list, struct slice key, struct slice value,
                     uint64_t version, bool present)
{
    struct device_entry **at = list_find(list, key);
    if (!present) {
        if (*at != NULL) entry_free(at);
        return;
    }
    if (*at == NULL) {
        *at = mem_zero(sizeof(**at));
        buf_keep(&(*at)->key, key);
    }
    buf_keep(&(*at)->value, value);
    (*at)->version = version;
}

/* ---- deciding whether to notify ---- */

static bool is_active(const struct recipient *recipient)
{
    for (const struct device_entry *device = recipient->sessions; device != NULL;
         device = device->next)
        if (claim_looked(buf_bytes(&device->value)) != LOOKED_AWAY) return true;
    return false;
}

/* Return the user's notification settings, without the per-chat preferences. */
static struct rules rules_of(const struct recipient *recipient)
{
    return (struct rules){.user = recipient->user,
                          .reachable = recipient->subscriptions != NULL || recipient->wants_digests,
                          .prefs = recipient->prefs,
                          .blocked = buf_bytes(&recipient->blocked),
                          .keywords = buf_bytes(&recipient->keywords)};
}

/* Return the first message, starting at `news`, that the user wants to be notified of, or NULL. */
static struct news *next_wanted(const struct recipients *all, const struct rules *rules,
                                struct news *news, seq_t joined)
{
    const struct worker *worker = all->deliveries->worker;
    int64_t now_ms = env_wall_ms(worker->env);
    while (news != NULL && (news->seq < joined || !rules_match(rules, news, &worker->org, now_ms)))
        news = news->next;
    return news;
}

/* Return the subscription's provider, or NOTICE_CHANNELS if it is corrupt. delivery.c checks
 * whether the subscription is still valid. */
static enum notification_channel provider_of(const struct device_entry *entry)
{
    struct subscription subscription;
    bool good = subscription_decode(buf_bytes(&entry->value), &subscription) == 0;
    return good ? subscription.way : NOTICE_CHANNELS;
}

static bool has_app(struct recipient *recipient)
{
    for (const struct device_entry *entry = recipient->subscriptions; entry != NULL;
         entry = entry->next) {
        enum notification_channel way = provider_of(entry);
        if (way == NOTICE_APNS || way == NOTICE_FCM) return true;
    }
    return false;
}

/* Notify one device. Withdrawals, which silently remove earlier notifications, are not sent to
 * browsers, because Safari cancels a subscription whose pushes show nothing. */
static void send_one(struct recipient *recipient, const struct device_entry *entry,
                     struct news *news)
{
    enum notification_channel way = provider_of(entry);
    const struct push_target to = {.user = recipient->user,
                                   .device = buf_bytes(&entry->key),
                                   .unread = recipient->unread,
                                   .value = buf_bytes(&entry->value),
                                   .version = entry->version};
    if (way != NOTICE_CHANNELS && (way != NOTICE_WEBPUSH || !news->withdrawal))
        delivery_send(recipient->all->deliveries, &to, news);
}

static void send_all(struct recipient *recipient, struct news *news)
{
    for (const struct device_entry *entry = recipient->subscriptions; entry != NULL;
         entry = entry->next)
        send_one(recipient, entry, news);
}

static void queue_digest(void *arg, struct batch *batch)
{
    struct recipient *recipient = arg;
    if (recipient->wants_digests) digest_queue_add(recipient->all->digests, recipient->user, batch);
}

/* Notify an inactive user. During quiet hours nothing is sent, but messages still count as
 * unread. */
static void notify(struct recipient *recipient, const struct mailing *mailing, seq_t joined)
{
    if (is_active(recipient)) return;
    struct rules rules = rules_of(recipient);
    rules.mine = chat_prefs_find(&recipient->prefs_cache, news_chat(mailing->news));
    struct news *news = next_wanted(recipient->all, &rules, mailing->news, joined), *next;
    if (news == NULL) return;
    int64_t now_ms = env_wall_ms(recipient->watch.env);
    bool quiet = prefs_paused(&recipient->prefs, recipient->quiet_ms, now_ms);
    bool counted = recipient->wants_digests || has_app(recipient), written = false;
    for (; news != NULL; news = next) {
        next = next_wanted(recipient->all, &rules, news->next, joined);
        written |= counted && unread_add(recipient->unread, news);
        if (!quiet && (next == NULL || !mailing->large)) send_all(recipient, news);
    }
    /* Marking a chat as unread adds the user to the digest queue. If the chat was already marked,
     * the user may still be missing from the queue, so add them here. The worker that marked the
     * chat may have died. The queue also drops users who have not been online since their last
     * digest. */
    if (!written && !digest_queue_has(recipient->all->digests, recipient->user))
        queue_digest(recipient, mailing->batch);
}

static void withdrawn(void *arg, struct slice chat, seq_t seq)
{
    struct news *news = news_withdrawal(chat, seq);
    send_all(arg, news);
    news_release(news);
}

static void waiting_free(struct recipient *recipient, struct waiting *waiting)
{
    DL_DELETE(recipient->waiting, waiting);
    list_remove(&waiting->link);
    recipient->all->waiting_count--;
    waiting->mailing->waiting_count--;
    batch_release(waiting->mailing->batch);
    free(waiting);
}

static void settle(struct env_task *task)
{
    struct recipient *recipient = CONTAINER_OF(task, struct recipient, settle);
    if (recipient->loaded) unread_check(recipient->unread);
    if (!recipient->loaded || !recipient->sessions_known) return;
    recipient->all->loading_count -= !recipient->settled;
    recipient->settled = true;
    while (recipient->waiting != NULL) {
        notify(recipient, recipient->waiting->mailing, recipient->waiting->joined);
        waiting_free(recipient, recipient->waiting);
    }
    struct recipient_watch *watch, *next;
    DL_FOREACH_SAFE(recipient->watches, watch, next)
    {
        if (watch->is_loaded) continue;
        watch->is_loaded = true;
        watch->loaded(watch);
    }
}

/* ---- watching the user's stream ---- */

static void recipient_item(void *watch, const struct item_view *item)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    struct slice name;
    if (item->cursor) return;
    unread_item(recipient->unread, item);
    if (key_strip(item->key, USER_CHAT_PREFS, &name)) {
        chat_prefs_item(&recipient->prefs_cache, name, item);
    } else if (key_strip(item->key, USER_BLOCK, &name)) {
        rules_block(&recipient->blocked, name, !item->dropped);
    } else if (slice_after(item->key, USER_PUSH_DEVICE, &name)) {
        list_set(&recipient->subscriptions, name, item->value, item->version, !item->dropped);
    } else if (slice_equal(item->key, slice_str(USER_PUSH))) {
        recipient->prefs = prefs_of(item->value);
    } else if (slice_equal(item->key, slice_str(USER_KEYWORDS))) {
        keywords_load(&recipient->keywords, item->value);
    } else if (slice_equal(item->key, slice_str(USER_DIGEST))) {
        recipient->wants_digests = !item->dropped;
    } else if (slice_equal(item->key, slice_str(USER_QUIET))) {
        recipient->quiet_ms = slice_integer(item->value);
    }
}

static void clear_settings(struct recipient *recipient)
{
    list_free(&recipient->subscriptions);
    chat_prefs_free(&recipient->prefs_cache);
    buf_free(&recipient->blocked);
    buf_free(&recipient->keywords);
    recipient->prefs = (struct prefs){0};
    recipient->wants_digests = false;
    recipient->quiet_ms = 0;
}

static void recipient_head(void *watch, const struct stream_head *head)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    recipient->version = head->version;
    recipient->loaded = true;
    env_defer(recipient->watch.env, &recipient->settle);
}

/* The subscription has started. The existing attributes arrive next, followed by a call to
 * recipient_head. That call does not come for an empty stream, so make it here. */
static void recipient_started(void *watch, const struct stream_head *head)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    /* Clear the old settings, because a new subscription does not report purged attributes. They
     * could not be cleared when the last subscription ended, because writes in flight still needed
     * them. */
    if (recipient->resubscribing) clear_settings(recipient);
    recipient->resubscribing = false;
    if (!recipient->sessions_known)
        env_timer_start(recipient->watch.env, &recipient->sessions_timer, SESSIONS_MS);
    if (head->version == 0) recipient_head(watch, head);
}

static void note_activity(struct recipient *recipient)
{
    if (is_active(recipient)) recipient->active_ms = env_wall_ms(recipient->watch.env);
}

static void recipient_session(void *watch, struct slice key, struct slice payload, bool present)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    note_activity(recipient);
    list_set(&recipient->sessions, key, payload, 0, present);
}

/* Decode the first fragment of a note, as note_pack and note_post write it. */
static bool read_note(struct slice fragment, struct note *note)
{
    struct reader r = reader_of(fragment);
    (void)read_u64(&r); /* The note's id. */
    uint64_t total = read_varint(&r), offset = read_varint(&r);
    if (offset != 0) return false;
    bool whole = reader_left(&r) == total;
    *note = (struct note){.re = read_varint(&r)};
    note->chat = read_slice(&r, fragment.len);
    note->user = read_slice(&r, fragment.len);
    note->device = read_slice(&r, fragment.len);
    note->to = read_slice(&r, fragment.len);
    note->kind = read_slice(&r, fragment.len);
    if (whole) note->body = read_slice(&r, fragment.len);
    return !r.failed;
}

static void recipient_signal(void *db_watch, struct slice fragment)
{
    struct recipient *recipient = CONTAINER_OF(db_watch, struct recipient, watch);
    struct recipient_watch *watch, *next;
    struct note note;
    /* Stopping a watch could free a recipient that is not loaded. */
    if (!recipient->loaded || recipient->watches == NULL || !read_note(fragment, &note)) return;
    DL_FOREACH_SAFE(recipient->watches, watch, next) watch->note(watch, &note);
}

static void sessions_loaded(struct recipient *recipient)
{
    recipient->sessions_known = true;
    env_defer(recipient->watch.env, &recipient->settle);
}

static void sessions_overdue(struct env_timer *timer)
{
    sessions_loaded(CONTAINER_OF(timer, struct recipient, sessions_timer));
}

/* Clear the list of sessions. The current ones arrive next, in the same loop iteration. */
static void recipient_reset(void *watch)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    note_activity(recipient);
    list_free(&recipient->sessions);
    sessions_loaded(recipient);
}

static void recipient_ended(void *watch, int err)
{
    struct recipient *recipient = CONTAINER_OF(watch, struct recipient, watch);
    recipient->loaded = recipient->sessions_known = false;
    recipient->resubscribing = true;
    unread_reset(recipient->unread);
    db_watch_retry(&recipient->watch, err);
}

/* ---- the cache ---- */

static void recipient_free(struct recipient *recipient)
{
    struct env *env = recipient->watch.env;
    CHECK(recipient->watches == NULL);
    while (recipient->waiting != NULL)
        waiting_free(recipient, recipient->waiting);
    db_watch_stop(&recipient->watch);
    env_timer_stop(env, &recipient->sessions_timer);
    env_undefer(env, &recipient->settle);
    HASH_DEL(recipient->all->by_user, recipient);
    list_free(&recipient->sessions);
    clear_settings(recipient);
    unread_close(recipient->unread);
    free(recipient);
}

static struct recipient *recipient_create(struct recipients *all, struct slice user)
{
    static const struct unread_calls CALLS = {.added = queue_digest, .withdrawn = withdrawn};
    static const struct tail_handlers TAIL = {.started = recipient_started,
                                              .head = recipient_head,
                                              .item = recipient_item,
                                              .signal = recipient_signal,
                                              .session = recipient_session,
                                              .session_reset = recipient_reset,
                                              .ended = recipient_ended};
    struct worker *worker = all->deliveries->worker;
    struct recipient *recipient = mem_zero(sizeof(*recipient));
    all->loading_count++;
    recipient->all = all;
    recipient->unread = unread_open(worker->client, user, &CALLS, recipient);
    env_task_init(&recipient->settle, ENV_PHASE_WORK, settle);
    env_timer_init(&recipient->sessions_timer, sessions_overdue);
    recipient->watch = (struct db_watch){.env = worker->env,
                                         .client = worker->client,
                                         .stream = user_stream(recipient->stream, user),
                                         .handlers = &TAIL,
                                         .sessions = true};
    recipient->user = slice_from(recipient->watch.stream, strlen(USER_STREAM));
    db_watch_start(&recipient->watch);
    HASH_ADD_KEYPTR(hh, all->by_user, recipient->user.data, recipient->user.len, recipient);
    return recipient;
}

/* Look up a recipient, and mark it as the most recently used. */
static struct recipient *recipient_find(struct recipients *all, struct slice user)
{
    struct recipient *recipient;
    HASH_FIND(hh, all->by_user, user.data, user.len, recipient);
    if (recipient == NULL) return NULL;
    HASH_DEL(all->by_user, recipient);
    HASH_ADD_KEYPTR(hh, all->by_user, recipient->user.data, recipient->user.len, recipient);
    return recipient;
}

static bool is_awaited(const struct recipient *recipient)
{
    return recipient->waiting != NULL || recipient->watches != NULL;
}

/* Free a recipient that is still loading, unless something waits for it. Eviction would never free
 * it. */
static void abandon_load(struct recipient *recipient)
{
    if (recipient->settled || recipient->loaded || is_awaited(recipient)) return;
    recipient->all->loading_count--;
    recipient_free(recipient);
}

static bool make_room(struct recipients *all)
{
    if (all->stopped) return false;
    for (unsigned i = 0; HASH_COUNT(all->by_user) >= RECIPIENTS_MAX; i++) {
        if (i == EVICTION_TRIES) return false;
        struct recipient *oldest = recipient_find(all, all->by_user->user);
        if (!oldest->settled || is_awaited(oldest) || unread_is_busy(oldest->unread)) continue;
        const struct rules rules = rules_of(oldest);
        if (oldest->loaded)
            rules_remember(&all->rules, &rules, &oldest->prefs_cache, oldest->version);
        recipient_free(oldest);
    }
    return true;
}

/* Find or start loading a recipient, for work that is less urgent than a new message. Returns NULL
 * if too many users are loading, or the cache is full. */
static struct recipient *recipient_of(struct recipients *all, struct slice user)
{
    struct recipient *recipient = recipient_find(all, user);
    if (recipient == NULL && all->loading_count < RECIPIENTS_LOADING_MAX && make_room(all))
        recipient = recipient_create(all, user);
    return recipient;
}

/* If the recipient is still loading, the read position can be ignored, because all their unread
 * chats are checked once they are loaded. */
bool recipient_read(struct recipients *all, struct slice user, struct slice chat, seq_t seq)
{
    if (!deliveries_have_capacity(all->deliveries, all->loading_count, true)) return false;
    struct recipient *recipient = recipient_of(all, user);
    if (recipient != NULL && recipient->loaded) unread_read(recipient->unread, chat, seq);
    return recipient != NULL;
}

void recipient_load(struct recipients *all, struct slice user)
{
    (void)recipient_of(all, user);
}

bool recipient_resend(struct recipients *all, const struct retry *retry, struct news *news)
{
    struct recipient *recipient = recipient_of(all, retry->user);
    if (recipient == NULL || !recipient->loaded) return false;
    const struct device_entry *entry = *list_find(&recipient->subscriptions, retry->device);
    if (entry != NULL) send_one(recipient, entry, news);
    return true;
}

bool recipient_last_active(struct recipients *all, struct slice user, int64_t *active_ms)
{
    struct recipient *recipient = recipient_of(all, user);
    if (recipient == NULL) return false;
    note_activity(recipient);
    *active_ms = recipient->active_ms;
    return recipient->loaded && recipient->sessions_known;
}

/* Whether the user may want a notification for any of the messages. If their settings are not
 * cached, assume that they want one for every message except their own. */
static bool may_want(const struct recipients *all, struct slice user, seq_t joined,
                     const struct mailing *mailing)
{
    struct rules rules;
    if (mailing->rules_current && rules_find(&all->rules, user, news_chat(mailing->news), &rules))
        return next_wanted(all, &rules, mailing->news, joined) != NULL;
    for (const struct news *news = mailing->news; news != NULL; news = news->next)
        if (news->seq >= joined && !slice_equal(user, news_sender(news))) return true;
    return false;
}

bool recipient_notify(struct recipients *all, struct slice user, seq_t joined,
                      struct mailing *mailing)
{
    if (!may_want(all, user, joined, mailing)) return true;
    struct recipient *recipient = recipient_find(all, user);
    if (recipient == NULL && !make_room(all)) return false;
    if (recipient == NULL) recipient = recipient_create(all, user);
    if (recipient->loaded && recipient->sessions_known && recipient->waiting == NULL) {
        notify(recipient, mailing, joined);
        return true;
    }
    struct waiting *waiting = mem_alloc(sizeof(*waiting));
    *waiting = (struct waiting){.mailing = mailing,
                                .recipient = recipient,
                                .joined = joined,
                                .since_ms = env_now_ms(recipient->watch.env)};
    list_init(&waiting->link);
    list_append(&mailing->waiting, &waiting->link);
    DL_APPEND(recipient->waiting, waiting);
    batch_retain(mailing->batch);
    mailing->waiting_count++;
    all->waiting_count++;
    return true;
}

static struct waiting *first_waiting(const struct mailing *mailing)
{
    CHECK(mailing->waiting_count > 0);
    return CONTAINER_OF(mailing->waiting.next, struct waiting, link);
}

struct slice mailing_first_waiting(const struct mailing *mailing)
{
    return first_waiting(mailing)->recipient->user;
}

uint64_t mailing_waiting_since_ms(const struct mailing *mailing)
{
    return first_waiting(mailing)->since_ms;
}

void mailing_drop_first(struct mailing *mailing)
{
    struct waiting *waiting = first_waiting(mailing);
    struct recipient *recipient = waiting->recipient;
    waiting_free(recipient, waiting);
    abandon_load(recipient);
}

void recipients_stop(struct recipients *all)
{
    struct recipient *recipient, *next;
    all->stopped = true;
    HASH_ITER(hh, all->by_user, recipient, next) recipient_free(recipient);
}

/* ---- for calls ---- */

bool recipient_watch_start(struct recipients *all, struct slice user, struct recipient_watch *watch)
{
    struct recipient *recipient = recipient_find(all, user);
    if (recipient == NULL && !make_room(all)) return false;
    if (recipient == NULL) recipient = recipient_create(all, user);
    watch->recipient = recipient;
    watch->user = recipient->user;
    DL_APPEND(recipient->watches, watch);
    env_defer(recipient->watch.env, &recipient->settle);
    return true;
}

void recipient_watch_stop(struct recipient_watch *watch)
{
    DL_DELETE(watch->recipient->watches, watch);
    abandon_load(watch->recipient);
}

bool recipient_wants(const struct recipient_watch *watch, struct news *news)
{
    struct recipient *recipient = watch->recipient;
    struct rules rules = rules_of(recipient);
    rules.mine = chat_prefs_find(&recipient->prefs_cache, news_chat(news));
    int64_t now_ms = env_wall_ms(recipient->watch.env);
    return recipient->subscriptions != NULL &&
           rules_match(&rules, news, &recipient->all->deliveries->worker->org, now_ms) &&
           !prefs_paused(&recipient->prefs, recipient->quiet_ms, now_ms);
}

void recipient_send_idle(const struct recipient_watch *watch, struct news *news,
                         struct buf *devices)
{
    struct recipient *recipient = watch->recipient;
    for (const struct device_entry *entry = recipient->subscriptions; entry != NULL;
         entry = entry->next) {
        const struct device_entry *session =
            *list_find(&recipient->sessions, buf_bytes(&entry->key));
        if (session != NULL && claim_looked(buf_bytes(&session->value)) != LOOKED_AWAY) continue;
        buf_u64(devices, hash64(buf_bytes(&entry->key)));
        send_one(recipient, entry, news);
    }
}

void recipient_send_again(const struct recipient_watch *watch, struct news *news,
                          struct slice devices, struct slice except)
{
    for (const struct device_entry *entry = watch->recipient->subscriptions; entry != NULL;
         entry = entry->next) {
        if (slice_equal(buf_bytes(&entry->key), except)) continue;
        uint64_t hash = hash64(buf_bytes(&entry->key));
        for (struct reader r = reader_of(devices); reader_left(&r) > 0;)
            if (read_u64(&r) == hash) send_one(watch->recipient, entry, news);
    }
}
