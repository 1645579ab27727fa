/* chatd/notify/recipient.c -- see recipient.h. Calls post, unread, waiters, wish, the log client,
 * and what mine.h knows of chats that are muted. */
#include "chatd/notify/recipient.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/chat/mine.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/claim.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    RETRY_MS = 1000,
    /* A new leader says only after 15 s that it knows all sessions, but front-ends claim theirs as
     * soon as they find it. If one is later than this, somebody gets a notice they do not need. */
    SESSIONS_MS = 1000,
};

/* An attribute, or a session: its key's name and what it says. */
struct fact {
    struct fact *next;
    struct buf key, value;
    uint64_t version;
};

struct waiting {
    struct waiting *next;
    struct news *news;
    struct batch *batch;
};

struct hearer {
    UT_hash_handle hh;
    struct hearers *all;
    struct client_tail *tail;
    struct env_timer retry, sessions_told;
    struct env_task settle; /* What came is judged at the end of the turn, when it is whole. */
    bool loaded, seen;      /* The attributes are known; and which devices are there. */
    struct fact *places;    /* Subscriptions, by device. */
    struct fact *sessions;  /* By device. */
    struct unread *unread;
    struct mines mines;
    struct wish wish;
    bool mail;         /* They want summaries. */
    int64_t looked_ms; /* When they stopped looking. */
    int64_t quiet_ms;  /* Do not disturb until then. */
    struct waiting *waiting;
    unsigned waiting_count;
    char user[ID_BYTES_MAX];
    uint8_t user_len;
};

static struct slice hearer_user(const struct hearer *hearer)
{
    return (struct slice){hearer->user, hearer->user_len};
}

/* ---- facts ---- */

static void fact_free(struct fact **at)
{
    struct fact *fact = *at;
    *at = fact->next;
    buf_free(&fact->key);
    buf_free(&fact->value);
    free(fact);
}

static void facts_free(struct fact **facts)
{
    while (*facts != NULL)
        fact_free(facts);
}

static struct fact **fact_find(struct fact **facts, struct slice key)
{
    while (*facts != NULL && !slice_equal(buf_bytes(&(*facts)->key), key))
        facts = &(*facts)->next;
    return facts;
}

static void fact_set(struct fact **facts, struct slice key, struct slice value, uint64_t version,
                     bool there)
{
    struct fact **at = fact_find(facts, key);
    if (!there) {
        if (*at != NULL) fact_free(at);
        return;
    }
    if (*at == NULL) {
        *at = mem_zero(sizeof(**at));
        buf_keep(&(*at)->key, key);
    }
    buf_keep(&(*at)->value, value);
    (*at)->version = version;
}

/* ---- judging ---- */

static bool looks(const struct hearer *hearer)
{
    for (const struct fact *device = hearer->sessions; device != NULL; device = device->next)
        if (claim_looked(buf_bytes(&device->value)) != LOOKED_AWAY) return true;
    return false;
}

static bool wants(const struct hearer *hearer, const struct news *news, int64_t now_ms)
{
    const struct mine mine = mine_find(&hearer->mines, news_chat(news));
    bool muted = mine.muted && (mine.until_ms == 0 || mine.until_ms > now_ms);
    bool direct = chat_parse(news_chat(news), NULL, NULL) == CHAT_DIRECT;
    return !looks(hearer) && wish_tells(&hearer->wish, mine.rule, muted,
                                        news_mentions(news, hearer_user(hearer)), direct);
}

/* NOTICE_WAYS: the subscription is damaged. post.c decides whether it may be served. */
static enum notice_way place_way(const struct fact *place)
{
    struct subscription subscription;
    bool good = subscription_decode(buf_bytes(&place->value), &subscription) == 0;
    return good ? subscription.way : NOTICE_WAYS;
}

static bool has_app(struct hearer *hearer)
{
    for (const struct fact *place = hearer->places; place != NULL; place = place->next) {
        enum notice_way way = place_way(place);
        if (way == NOTICE_APNS || way == NOTICE_FCM) return true;
    }
    return false;
}

/* Browsers get no withdrawal: Safari ends a subscription whose pushes show nothing. */
static void send_all(struct hearer *hearer, struct news *news)
{
    for (const struct fact *place = hearer->places; place != NULL; place = place->next) {
        enum notice_way way = place_way(place);
        const struct addressee to = {.user = hearer_user(hearer),
                                     .device = buf_bytes(&place->key),
                                     .unread = hearer->unread,
                                     .value = buf_bytes(&place->value),
                                     .version = place->version};
        if (way != NOTICE_WAYS && (way != NOTICE_WEBPUSH || !news->withdrawal))
            post_send(hearer->all->posts, &to, news);
    }
}

static void added(void *arg, struct batch *batch)
{
    struct hearer *hearer = arg;
    if (hearer->mail) waiters_add(hearer->all->waiters, hearer_user(hearer), batch);
}

/* What comes while they want quiet is counted all the same. */
static void tell(struct hearer *hearer, struct news *news)
{
    int64_t now_ms = env_wall_ms(hearer->all->posts->worker->env);
    if (!wants(hearer, news, now_ms)) return;
    bool written = (hearer->mail || has_app(hearer)) && unread_add(hearer->unread, news);
    /* Their chat may be in no summary yet: the worker that wrote it died, or they were not back. */
    if (!written && !waiters_have(hearer->all->waiters, hearer_user(hearer)))
        added(hearer, news->batch);
    if (hearer->quiet_ms <= now_ms && !wish_quiet(&hearer->wish, now_ms)) send_all(hearer, news);
}

static void withdrawn(void *arg, struct slice chat, seq_t seq)
{
    struct news *news = news_withdrawal(chat, seq);
    send_all(arg, news);
    news_release(news);
}

static void waiting_free(struct hearer *hearer, struct waiting *waiting)
{
    LL_DELETE(hearer->waiting, waiting);
    hearer->waiting_count--;
    news_release(waiting->news);
    batch_release(waiting->batch);
    free(waiting);
}

static void settle(struct env_task *task)
{
    struct hearer *hearer = CONTAINER_OF(task, struct hearer, settle);
    if (hearer->loaded) unread_check(hearer->unread);
    while (hearer->loaded && hearer->seen && hearer->waiting != NULL) {
        tell(hearer, hearer->waiting->news);
        waiting_free(hearer, hearer->waiting);
    }
}

/* ---- what the tail brings ---- */

static void hearer_item(void *arg, const struct item_view *item)
{
    struct hearer *hearer = arg;
    struct slice name;
    if (item->cursor) return;
    unread_item(hearer->unread, item);
    if (key_strip(item->key, USER_CHAT_PREFS, &name)) {
        mine_item(&hearer->mines, name, item);
    } else if (slice_after(item->key, USER_PUSH_DEVICE, &name)) {
        fact_set(&hearer->places, name, item->value, item->version, !item->dropped);
    } else if (slice_equal(item->key, slice_str(USER_PUSH))) {
        if (wish_decode(item->value, &hearer->wish) != 0) hearer->wish = (struct wish){0};
    } else if (slice_equal(item->key, slice_str(USER_DIGEST))) {
        hearer->mail = !item->dropped;
    } else if (slice_equal(item->key, slice_str(USER_QUIET))) {
        hearer->quiet_ms = wish_time(item->value);
    }
}

static void hearer_head(void *arg, const struct stream_head *head)
{
    struct hearer *hearer = arg;
    (void)head;
    hearer->loaded = true;
    env_defer(hearer->all->posts->worker->env, &hearer->settle);
}

/* What was set before comes next, and ends with the head; if nothing was, that never comes. */
static void hearer_started(void *arg, const struct stream_head *head)
{
    struct hearer *hearer = arg;
    if (!hearer->seen)
        env_timer_start(hearer->all->posts->worker->env, &hearer->sessions_told, SESSIONS_MS);
    if (head->version == 0) hearer_head(arg, head);
}

static void looked_note(struct hearer *hearer)
{
    if (looks(hearer)) hearer->looked_ms = env_wall_ms(hearer->all->posts->worker->env);
}

static void hearer_session(void *arg, struct slice key, struct slice payload, bool present)
{
    struct hearer *hearer = arg;
    looked_note(hearer);
    fact_set(&hearer->sessions, key, payload, 0, present);
}

static void hearer_seen(struct hearer *hearer)
{
    hearer->seen = true;
    env_defer(hearer->all->posts->worker->env, &hearer->settle);
}

static void sessions_told(struct env_timer *timer)
{
    hearer_seen(CONTAINER_OF(timer, struct hearer, sessions_told));
}

/* Those that are there come next, in the same turn. */
static void hearer_reset(void *arg)
{
    struct hearer *hearer = arg;
    looked_note(hearer);
    facts_free(&hearer->sessions);
    hearer_seen(hearer);
}

static void hearer_begin(struct hearer *hearer);

static void hearer_ended(void *arg, int err)
{
    struct hearer *hearer = arg;
    (void)err;
    client_tail_close(hearer->tail);
    hearer->tail = NULL;
    hearer->loaded = hearer->seen = false;
    unread_reset(hearer->unread);
    env_timer_start(hearer->all->posts->worker->env, &hearer->retry, RETRY_MS);
}

static void hearer_begin(struct hearer *hearer)
{
    static const struct tail_handlers TAIL = {.started = hearer_started,
                                              .head = hearer_head,
                                              .item = hearer_item,
                                              .session = hearer_session,
                                              .session_reset = hearer_reset,
                                              .ended = hearer_ended};
    const struct tail_position from = {0, 0};
    char stream[USER_STREAM_BYTES];
    hearer->tail = client_tail_open(hearer->all->posts->worker->client,
                                    user_stream(stream, hearer_user(hearer)), TAIL_ALL, from, true,
                                    &TAIL, hearer);
}

static void hearer_again(struct env_timer *timer)
{
    hearer_begin(CONTAINER_OF(timer, struct hearer, retry));
}

/* ---- coming and going ---- */

static void hearer_free(struct hearer *hearer)
{
    struct env *env = hearer->all->posts->worker->env;
    while (hearer->waiting != NULL)
        waiting_free(hearer, hearer->waiting);
    if (hearer->tail != NULL) client_tail_close(hearer->tail);
    env_timer_stop(env, &hearer->retry);
    env_timer_stop(env, &hearer->sessions_told);
    env_undefer(env, &hearer->settle);
    HASH_DEL(hearer->all->by_user, hearer);
    facts_free(&hearer->places);
    facts_free(&hearer->sessions);
    mines_free(&hearer->mines);
    unread_close(hearer->unread);
    free(hearer);
}

static struct hearer *hearer_make(struct hearers *all, struct slice user)
{
    static const struct unread_calls CALLS = {.added = added, .withdrawn = withdrawn};
    struct hearer *hearer = mem_zero(sizeof(*hearer));
    if (HASH_COUNT(all->by_user) >= HEARERS_MAX) hearer_free(all->by_user);
    hearer->all = all;
    hearer->unread = unread_open(all->posts->worker->client, user, &CALLS, hearer);
    env_task_init(&hearer->settle, ENV_PHASE_WORK, settle);
    env_timer_init(&hearer->retry, hearer_again);
    env_timer_init(&hearer->sessions_told, sessions_told);
    memcpy(hearer->user, user.data, user.len);
    hearer->user_len = (uint8_t)user.len;
    hearer_begin(hearer);
    return hearer;
}

static struct hearer *hearer_of(struct hearers *all, struct slice user)
{
    struct hearer *hearer;
    HASH_FIND(hh, all->by_user, user.data, user.len, hearer);
    if (hearer != NULL)
        HASH_DEL(all->by_user, hearer); /* The latest one is the last. */
    else
        hearer = hearer_make(all, user);
    HASH_ADD_KEYPTR(hh, all->by_user, hearer->user, hearer->user_len, hearer);
    return hearer;
}

/* One that is not loaded yet looks at all its chats when it is. */
void hearer_read(struct hearers *all, struct slice user, struct slice chat, seq_t seq)
{
    if (all->stopped) return;
    struct hearer *hearer = hearer_of(all, user);
    if (hearer->loaded) unread_read(hearer->unread, chat, seq);
}

bool hearer_looked(struct hearers *all, struct slice user, int64_t *looked_ms)
{
    if (all->stopped) return false;
    struct hearer *hearer = hearer_of(all, user);
    looked_note(hearer);
    *looked_ms = hearer->looked_ms;
    return hearer->loaded && hearer->seen;
}

void hearer_tell(struct hearers *all, struct slice user, struct news *news)
{
    if (all->stopped) return;
    struct hearer *hearer = hearer_of(all, user);
    if (hearer->loaded && hearer->seen && hearer->waiting == NULL) {
        tell(hearer, news);
        return;
    }
    if (hearer->waiting_count == HEARER_WAITING_MAX) waiting_free(hearer, hearer->waiting);
    struct waiting *waiting = mem_zero(sizeof(*waiting));
    waiting->news = news;
    waiting->batch = news->batch;
    news_use(news);
    batch_use(news->batch);
    LL_APPEND(hearer->waiting, waiting);
    hearer->waiting_count++;
}

void hearers_stop(struct hearers *all)
{
    struct hearer *hearer, *next;
    all->stopped = true;
    HASH_ITER(hh, all->by_user, hearer, next) hearer_free(hearer);
}
