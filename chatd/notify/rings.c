/* chatd/notify/rings.c -- see rings.h.
 *
 * A chat has at most one `struct ring`, with a `struct callee` for each member who has yet to
 * respond. The ring ends with the call, or when its timer fires. Notes can be lost, so a call that
 * was answered may at worst be reported as missed. */
#include "chatd/notify/rings.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/notify/excerpt.h"
#include "chatd/proto/scan.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    TASKS_MAX = 256,
    LIMITS_MAX = 50000, /* Each takes about 100 bytes. */
    /* The caller of a one-to-one call repeats the offer every few seconds. After this long without
     * one, the caller is gone, or hung up before this worker was listening. */
    SILENCE_MS = 15000,
};

/* A token bucket, for a caller or for a caller and a member. */
struct ring_limit {
    UT_hash_handle hh;
    uint64_t key;
    uint64_t full_ms; /* When the bucket is full again. */
};

struct callee {
    struct callee *prev, *next;
    struct ring *ring;
    struct recipient_watch watch;
    uint64_t limit_key;
    struct buf devices; /* Those that were rung, for recipient_send_again. */
};

struct ring {
    UT_hash_handle hh;
    struct rings *all;
    struct news *news;
    struct callee *callees;
    struct env_timer timer;
    uint64_t until_ms;
    bool one_to_one;
};

/* ---- rate limits ---- */

static void limit_free(struct rings *all, struct ring_limit *limit)
{
    HASH_DEL(all->limits, limit);
    free(limit);
}

static void limit_reset(struct rings *all, uint64_t key)
{
    struct ring_limit *limit;
    HASH_FIND(hh, all->limits, &key, sizeof(key), limit);
    if (limit != NULL) limit_free(all, limit);
}

/* Take a token from a bucket. Returns false if it is empty. */
static bool limit_take(struct rings *all, uint64_t key, unsigned burst, uint64_t interval_ms)
{
    uint64_t now_ms = env_now_ms(all->worker->env);
    struct ring_limit *limit;
    HASH_FIND(hh, all->limits, &key, sizeof(key), limit);
    if (limit != NULL)
        HASH_DEL(all->limits, limit);
    else
        limit = mem_zero(sizeof(*limit));
    while (all->limits != NULL &&
           (all->limits->full_ms <= now_ms || HASH_COUNT(all->limits) >= LIMITS_MAX))
        limit_free(all, all->limits);
    limit->key = key;
    HASH_ADD(hh, all->limits, key, sizeof(key), limit);
    if (limit->full_ms < now_ms) limit->full_ms = now_ms;
    if (limit->full_ms + interval_ms > now_ms + burst * interval_ms) return false;
    limit->full_ms += interval_ms;
    return true;
}

static bool caller_may_ring(struct rings *all, struct slice caller)
{
    return limit_take(all, hash64(caller), RING_CALLER_BURST, RING_CALLER_INTERVAL_MS);
}

/* ---- ending ---- */

/* Replace the member's ring with the outcome, except on the device `except`, which knows it. */
static void callee_end(struct callee *callee, enum news_call outcome, struct slice except)
{
    struct rings *all = callee->ring->all;
    if (outcome != NEWS_CALL_NONE && callee->devices.len > 0) {
        struct news *news = news_call_outcome(callee->ring->news, outcome);
        recipient_send_again(&callee->watch, news, buf_bytes(&callee->devices), except);
        news_release(news);
    }
    recipient_watch_stop(&callee->watch);
    DL_DELETE(callee->ring->callees, callee);
    all->callees_count--;
    buf_free(&callee->devices);
    free(callee);
}

static void ring_end(struct ring *ring, enum news_call outcome)
{
    while (ring->callees != NULL)
        callee_end(ring->callees, outcome, slice_str(""));
    env_timer_stop(ring->all->worker->env, &ring->timer);
    HASH_DEL(ring->all->by_chat, ring);
    news_release(ring->news);
    free(ring);
}

static void ring_expired(struct env_timer *timer)
{
    ring_end(CONTAINER_OF(timer, struct ring, timer), NEWS_CALL_MISSED);
}

static void ring_wait(struct ring *ring)
{
    struct env *env = ring->all->worker->env;
    uint64_t now_ms = env_now_ms(env);
    uint64_t left_ms = ring->until_ms > now_ms ? ring->until_ms - now_ms : 0;
    if (ring->one_to_one && left_ms > SILENCE_MS) left_ms = SILENCE_MS;
    env_timer_stop(env, &ring->timer);
    env_timer_start(env, &ring->timer, left_ms);
}

static bool has_reason(struct slice body, const char *json)
{
    struct slice why;
    return body.len > 0 && scan_member(body, "why", &why) && slice_is(why, json);
}

/* The outcome for the members who had not responded when `end` ended the call. */
static enum news_call outcome_of(const struct ring *ring, const struct record_view *end)
{
    struct slice body = event_body(end), ms;
    if (!ring->one_to_one) return NEWS_CALL_MISSED;
    if (has_reason(body, "\"refused\"")) return NEWS_CALL_DECLINED;
    bool answered = scan_member(body, "ms", &ms) || has_reason(body, "\"lost\"") ||
                    has_reason(body, "\"crossed\"");
    return answered ? NEWS_CALL_ANSWERED : NEWS_CALL_MISSED;
}

/* ---- one member ---- */

static void callee_loaded(struct recipient_watch *watch)
{
    struct callee *callee = CONTAINER_OF(watch, struct callee, watch);
    struct ring *ring = callee->ring;
    if (recipient_wants(watch, ring->news) &&
        limit_take(ring->all, callee->limit_key, RING_PAIR_BURST, RING_PAIR_INTERVAL_MS))
        recipient_send_idle(watch, ring->news, &callee->devices);
    if (ring->news->call != NEWS_CALL_RINGING) callee_end(callee, NEWS_CALL_NONE, slice_str(""));
}

static void callee_note(struct recipient_watch *watch, const struct note *note)
{
    struct callee *callee = CONTAINER_OF(watch, struct callee, watch);
    struct ring *ring = callee->ring;
    if (note->re != ring->news->seq || !slice_equal(note->chat, news_chat(ring->news))) return;
    bool ends = slice_is(note->kind, "end");
    if (ends && slice_equal(note->user, watch->user)) {
        bool declined = has_reason(note->body, "\"declined\"");
        /* Only the member's own word lifts the limit, because the caller could claim anything. */
        if (has_reason(note->body, "\"answered\"")) limit_reset(ring->all, callee->limit_key);
        callee_end(callee, declined ? NEWS_CALL_DECLINED : NEWS_CALL_ANSWERED, note->device);
    } else if (ring->one_to_one && slice_equal(note->user, news_sender(ring->news))) {
        if (ends && note->to.len == 0)
            callee_end(callee, NEWS_CALL_MISSED, slice_str(""));
        else if (slice_is(note->kind, "offer"))
            ring_wait(ring);
    }
}

static void callee_add(struct ring *ring, struct slice user)
{
    struct rings *all = ring->all;
    struct slice caller = news_sender(ring->news);
    if (slice_equal(user, caller) || !caller_may_ring(all, caller)) return;
    struct callee *callee = mem_alloc(sizeof(*callee));
    *callee = (struct callee){.ring = ring,
                              .watch = {.loaded = callee_loaded, .note = callee_note},
                              .limit_key = hash64_pair(caller, user)};
    if (all->callees_count == RINGS_MAX ||
        !recipient_watch_start(all->recipients, user, &callee->watch)) {
        all->worker->stats.dropped[DROPPED_FANOUT]++;
        free(callee);
        return;
    }
    all->callees_count++;
    DL_APPEND(ring->callees, callee);
}

/* ---- starting ---- */

/* A task's search for whom to ring. The ring may end meanwhile, so this has no pointer to it. */
struct ring_lookup {
    struct audience_lookup ask;
    struct rings *all;
    struct task *task;
    struct news *news;
    struct slice users; /* As in struct audience_lookup, but empty if there are too many. */
};

static struct ring *ring_find(const struct rings *all, struct slice chat)
{
    struct ring *ring;
    HASH_FIND(hh, all->by_chat, chat.data, chat.len, ring);
    return ring;
}

static struct ring *lookup_ring(const struct ring_lookup *lookup)
{
    struct ring *ring = ring_find(lookup->all, news_chat(lookup->news));
    return ring != NULL && ring->news == lookup->news ? ring : NULL;
}

static void audience_known(struct audience_lookup *ask, int err, struct slice users,
                           struct slice title)
{
    struct ring_lookup *lookup = CONTAINER_OF(ask, struct ring_lookup, ask);
    (void)title;
    if (err == 0 && ask->count <= RING_SUBSCRIBERS_MAX)
        lookup->users = task_copy(lookup->task, users);
    task_wake(lookup->task, err);
}

static int lookup_run(struct task *task, struct ring_lookup *lookup)
{
    struct news *news = lookup->news;
    if (lookup_ring(lookup) == NULL) return 0;
    audience_lookup(lookup->all->audiences, news_chat(news), &lookup->ask);
    int err = task_wait(task);
    if (err != 0 || lookup->users.len == 0) return err;
    news->direct = lookup->ask.direct;
    if (!news->direct) news->call = NEWS_CALL_STARTED;
    err = excerpt_write_names(task, news, lookup->all->worker->org.notices);
    struct ring *ring = lookup_ring(lookup);
    if (err != 0 || ring == NULL) return err;
    for (struct reader r = reader_of(lookup->users); reader_left(&r) > 0;) {
        struct slice user = read_slice(&r, ID_BYTES_MAX);
        seq_t joined = read_varint(&r);
        CHECK(!r.failed);
        if (joined <= news->seq) callee_add(ring, user);
    }
    return 0;
}

static void lookup_main(struct task *task, void *arg)
{
    struct ring_lookup *lookup = arg;
    if (lookup_run(task, lookup) != 0) lookup->all->worker->stats.dropped[DROPPED_FANOUT]++;
    struct ring *ring = lookup_ring(lookup);
    if (ring != NULL && ring->callees == NULL) ring_end(ring, NEWS_CALL_NONE);
    lookup->all->tasks_count--;
    news_release(lookup->news);
}

static void ring_start(struct rings *all, struct news *news, bool one_to_one)
{
    struct env *env = all->worker->env;
    struct ring *ring = mem_alloc(sizeof(*ring));
    *ring = (struct ring){.all = all,
                          .news = news,
                          .until_ms = env_now_ms(env) + news_ring_left_ms(news, env_wall_ms(env)),
                          .one_to_one = one_to_one};
    HASH_ADD_KEYPTR(hh, all->by_chat, news->chat, strlen(news->chat), ring);
    env_timer_init(&ring->timer, ring_expired);
    ring_wait(ring);
    struct task *task = task_create(&all->worker->scheduler);
    struct ring_lookup *lookup = task_alloc(task, sizeof(*lookup));
    *lookup =
        (struct ring_lookup){.ask.done = audience_known, .all = all, .task = task, .news = news};
    news_retain(news);
    all->tasks_count++;
    task_start(task, lookup_main, lookup);
}

static void call_started(struct rings *all, struct news *news, bool one_to_one)
{
    bool wanted = news_ring_left_ms(news, env_wall_ms(all->worker->env)) > 0 &&
                  !audience_is_empty(all->audiences, news_chat(news), news_sender(news)) &&
                  caller_may_ring(all, news_sender(news));
    bool full = all->tasks_count == TASKS_MAX || HASH_COUNT(all->by_chat) >= RINGS_MAX;
    all->worker->stats.dropped[DROPPED_FANOUT] += wanted && full;
    if (wanted && !full)
        ring_start(all, news, one_to_one);
    else
        news_release(news);
}

void rings_record(struct rings *all, struct slice chat, const struct record_view *record)
{
    bool one_to_one = chat_parse(chat, NULL, NULL) == CHAT_DIRECT;
    /* The server writes the events of a group's call. One that a member sent is not a real call. */
    if (event_posted(record) != one_to_one) return;
    struct ring *ring = ring_find(all, chat);
    if (record->ref != 0) {
        if (ring != NULL && ring->news->seq == record->ref)
            ring_end(ring, outcome_of(ring, record));
        return;
    }
    if (ring != NULL && ring->news->seq >= record->seq) return;
    struct news *news = news_call(chat, record);
    if (news == NULL) return;
    news->epoch = client_epoch(all->worker->client);
    if (ring != NULL) {
        /* Two people who call each other at the same time are connected. */
        bool crossed = one_to_one && !slice_equal(news_sender(news), news_sender(ring->news));
        ring_end(ring, crossed ? NEWS_CALL_ANSWERED : NEWS_CALL_MISSED);
    }
    call_started(all, news, one_to_one);
}

void rings_stop(struct rings *all)
{
    while (all->by_chat != NULL)
        ring_end(all->by_chat, NEWS_CALL_NONE);
    while (all->limits != NULL)
        limit_free(all, all->limits);
}
