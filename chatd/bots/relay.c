/* chatd/bots/relay.c -- see relay.h. Calls permit, visit, outgoing and the log client.
 *
 * A relay does one thing at a time, and relay_step says which is next:
 *
 *     nothing new: wait for the group's tail
 *     another front-end has the lease: wait until it runs out
 *     no lease, or it ends soon: write it, and how far we are
 *     no events at hand: read some
 *     post the first one -> taken: the next one
 *                        `-> not taken: write that, and wait, longer each time
 *
 * What is written about a relay is written on condition that nobody else did, so two front-ends
 * never move it back. */
#include "chatd/bots/relay.h"

#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>

#include "chatd/bots/bot.h"
#include "chatd/bots/signature.h"
#include "chatd/live/visit.h"
#include "chatd/net/outgoing.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    LEASE_MS = 30 * 1000,       /* More than a request takes. */
    RENEW_MS = 15 * 1000,       /* Before its end. */
    PAUSE_FIRST_MS = 1000,      /* Doubled each time, */
    PAUSE_LAST_MS = 10 * 60000, /* up to this. */
    RETRY_MS = 1000,            /* The cluster did not do something. */
    FRESH_MS = 2000, /* Older events are read again: they may be deleted, or the bot removed. */
    PAGE = 20,
    PAGE_BYTES = 128 * 1024,
};

struct relay {
    UT_hash_handle hh; /* By bot. */
    struct relays *all;
    char bot[ID_BYTES_MAX + 1], key[CHAT_KEY_BYTES], member[CHAT_KEY_BYTES];
    struct buf to;        /* As the attribute has it; */
    struct relay_to what; /* borrows from it. */
    char *url;
    struct client_tail *tail; /* Of the group. */
    seq_t head;
    bool busy, gone; /* Something is under way; it ended meanwhile. */
    struct relay_lease {
        uint64_t owner, version;
        int64_t until_ms;
        seq_t done, written; /* The last event that was taken; as the attribute says. */
        int64_t failing_ms;  /* Since then nothing is taken; 0: it is. */
    } lease;
    unsigned fails_count;
    int64_t pause_until_ms;
    struct env_timer timer;
    struct client_query query;
    struct permit permit;
    seq_t visible;   /* The first event that the bot may read. */
    struct buf rows; /* Events that were read; */
    size_t rows_at;  /* those before are taken. */
    int64_t rows_ms; /* When they were read. */
    struct client_txn txn;
    struct outgoing_request request;
    struct relay_said {
        struct signed_head head;
        struct buf body;
        seq_t seq;
    } said;
    struct errand errand;
};

struct relays {
    struct worker *worker;
    uint64_t self;
    struct client_tail *tail;
    struct env_timer retry;
    struct relay *by_bot;
    bool loaded; /* All that the stream said before is known. */
    bool stopped;
};

void relay_encode(const struct relay_to *to, struct buf *out)
{
    buf_slice(out, to->chat);
    buf_slice(out, to->url);
    buf_slice(out, to->secret);
    buf_varint(out, to->from);
}

int relay_decode(struct slice value, struct relay_to *out)
{
    struct reader r = reader_of(value);
    struct relay_to to = {.chat = read_slice(&r, CHAT_BYTES_MAX)};
    to.url = read_slice(&r, RELAY_URL_BYTES_MAX);
    to.secret = read_slice(&r, SECRET_KEY_BYTES);
    to.from = read_varint(&r);
    if (r.failed) return ERR_CORRUPT;
    *out = to;
    return 0;
}

static void relay_step(struct relay *relay);

static int64_t now_of(const struct relay *relay)
{
    return env_wall_ms(relay->all->worker->env);
}

static void relay_wait(struct relay *relay, int64_t ms)
{
    env_timer_start(relay->all->worker->env, &relay->timer, ms > 0 ? (uint64_t)ms : 0);
}

/* What was under way has ended. */
static void relay_idle(struct relay *relay, int64_t pause_ms)
{
    relay->busy = false;
    if (pause_ms == 0)
        relay_step(relay);
    else if (!relay->all->stopped)
        relay_wait(relay, pause_ms);
}

/* ---- how far it is, and who says so ---- */

static void lease_written(struct client_txn *txn, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct relay *relay = CONTAINER_OF(txn, struct relay, txn);
    (void)after_ms;
    bool written = err == 0 && outcome->status == 0;
    if (written) {
        relay->lease.version = outcome->version;
        relay->lease.written = relay->lease.done; /* Nothing was posted meanwhile. */
    } else if (relay->lease.owner == relay->all->self) {
        relay->lease.until_ms = 0; /* The tail tells who has it, if it has not yet. */
    }
    relay_idle(relay, written ? 0 : RETRY_MS);
}

/* The lease is ours for pause_ms and LEASE_MS from now on. */
static void lease_write(struct relay *relay, int64_t pause_ms)
{
    struct relay_lease *lease = &relay->lease;
    struct buf value = {0};
    lease->owner = relay->all->self;
    lease->until_ms = now_of(relay) + pause_ms + LEASE_MS;
    buf_u64(&value, lease->owner);
    buf_u64(&value, (uint64_t)lease->until_ms);
    buf_varint(&value, lease->done);
    buf_u64(&value, (uint64_t)lease->failing_ms);
    const struct slice key = slice_str(relay->key);
    const struct txn_check check = {.kind = TXN_IF_VERSION, .key = key, .number = lease->version};
    const struct txn_set set = {.key = key, .value = buf_bytes(&value)};
    const struct txn txn = {.stream = slice_str(HOOKS_STREAM),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    relay->busy = true;
    relay->txn = (struct client_txn){.txn = &txn, .done = lease_written};
    client_txn(relay->all->worker->client, &relay->txn);
    buf_free(&value);
}

static void lease_item(struct relay *relay, const struct item_view *item)
{
    struct reader r = reader_of(item->value);
    struct relay_lease lease = {.owner = read_u64(&r), .version = item->version};
    lease.until_ms = (int64_t)read_u64(&r);
    lease.done = read_varint(&r);
    lease.failing_ms = (int64_t)read_u64(&r);
    if (r.failed || item->dropped || item->version <= relay->lease.version) return;
    if (lease.owner == relay->all->self) { /* Our own, which may not have been answered. */
        relay->lease.version = item->version;
        return;
    }
    lease.written = lease.done;
    if (lease.done < relay->lease.done) lease.done = relay->lease.done;
    relay->lease = lease;
    relay->rows.len = relay->rows_at = 0;
    relay_step(relay);
}

/* ---- the end ---- */

static void ended(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct relay *relay = CONTAINER_OF(txn, struct relay, txn);
    (void)outcome;
    (void)after_ms;
    relay_idle(relay, err == 0 ? PAUSE_LAST_MS : RETRY_MS); /* The tail tells that it is gone. */
}

static void relay_end(struct relay *relay)
{
    char to[CHAT_KEY_BYTES];
    snprintf(to, sizeof(to), "o%s", relay->key + 1);
    const struct txn_set sets[] = {{.key = slice_str(relay->key), .flags = TXN_SET_DROP},
                                   {.key = slice_str(to), .flags = TXN_SET_DROP}};
    const struct txn txn = {.stream = slice_str(HOOKS_STREAM), .sets = sets, .sets_count = 2};
    relay->busy = true;
    relay->txn = (struct client_txn){.txn = &txn, .done = ended};
    client_txn(relay->all->worker->client, &relay->txn);
}

static void told(struct errand *errand, const struct reply *reply)
{
    struct relay *relay = CONTAINER_OF(errand, struct relay, errand);
    (void)reply; /* Whoever made it may have taken it out. */
    if (relay->all->stopped)
        relay->busy = false;
    else
        relay_end(relay);
}

/* Its group hears of it: whoever made it is there. */
static void relay_give_up(struct relay *relay)
{
    struct buf fields = {0};
    char text[OUTGOING_WHY_BYTES + 128];
    if (relay->request.status > 0)
        snprintf(text, sizeof(text), "This webhook has ended: its server answers %d.",
                 relay->request.status);
    else
        snprintf(text, sizeof(text), "This webhook has ended: its server is not reached (%s).",
                 relay->request.why);
    out_object(&fields);
    out_key_string(&fields, "c", relay->what.chat);
    out_key_string(&fields, "key", slice_str("ended"));
    out_key_string(&fields, "k", slice_str("msg"));
    out_key(&fields, "b");
    out_object(&fields);
    out_key_string(&fields, "text", slice_str(text));
    out_object_end(&fields);
    out_object_end(&fields);
    relay->busy = true;
    relay->errand.done = told;
    visit_errand(relay->all->worker, &relay->errand, slice_str(relay->bot), "send",
                 buf_bytes(&fields));
    buf_free(&fields);
}

/* ---- one event ---- */

static void answered(struct outgoing_request *request)
{
    struct relay *relay = CONTAINER_OF(request, struct relay, request);
    struct relay_lease *lease = &relay->lease;
    int64_t now_ms = now_of(relay);
    buf_free(&request->answer);
    relay->busy = false;
    if (relay->all->stopped) return;
    if (request->status >= 200 && request->status < 300) {
        lease->done = relay->said.seq;
        lease->failing_ms = 0;
        relay->fails_count = 0;
        if (now_ms - relay->rows_ms > FRESH_MS) relay->rows_at = relay->rows.len = 0;
        relay_step(relay);
        return;
    }
    if (lease->failing_ms == 0) lease->failing_ms = now_ms;
    if (request->status == 410 || now_ms - lease->failing_ms > RELAY_GIVE_UP_MS) {
        relay_give_up(relay);
        return;
    }
    int64_t pause_ms = (int64_t)PAUSE_FIRST_MS
                       << (relay->fails_count < 16 ? relay->fails_count : 16);
    if (pause_ms < (int64_t)request->retry_after_ms) pause_ms = (int64_t)request->retry_after_ms;
    if (pause_ms > PAUSE_LAST_MS) pause_ms = PAUSE_LAST_MS;
    relay->fails_count++;
    relay->rows_at = relay->rows.len = 0; /* It may be erased by then. */
    relay->pause_until_ms = now_ms + pause_ms;
    lease_write(relay, pause_ms);
}

/* Nothing, when it is of no interest: what the bot says itself. */
static void write_body(struct relay *relay, const struct record_view *record)
{
    struct buf event = {0}, *body = &relay->said.body;
    body->len = 0;
    if (!slice_equal(event_user(record), slice_str(relay->bot)) &&
        event_write(&event, relay->what.chat, record, false)) {
        out_object(body);
        out_key_string(body, "type", slice_str(event_name(record->kind)));
        out_key_raw(body, "data", buf_bytes(&event));
        out_object_end(body);
    }
    buf_free(&event);
}

/* A restored cluster gives seqs anew that the receiver has had. */
static void id_write(const struct relay *relay, seq_t seq, char out[SIGNED_ID_BYTES_MAX])
{
    char restored[24] = "";
    unsigned long long epoch = client_epoch(relay->all->worker->client);
    if (epoch != 1) snprintf(restored, sizeof(restored), "-%llx", epoch);
    snprintf(out, SIGNED_ID_BYTES_MAX, "%.15s-%llu%s", relay->bot + strlen(BOT_ID),
             (unsigned long long)seq, restored);
}

static void post_next(struct relay *relay)
{
    struct reader r = reader_of(buf_bytes(&relay->rows));
    struct record_view record;
    char id[SIGNED_ID_BYTES_MAX];
    r.at += relay->rows_at;
    record_decode(&r, &record);
    CHECK(!r.failed);
    relay->rows_at = relay->rows.len - reader_left(&r);
    relay->said.seq = record.seq;
    if (event_changes(record.kind) && record.ref < relay->visible) record.flags |= RECORD_ERASED;
    write_body(relay, &record);
    if (relay->said.body.len == 0) {
        relay->lease.done = record.seq;
        relay_step(relay);
        return;
    }
    id_write(relay, record.seq, id);
    signed_fill(&relay->said.head, id, now_of(relay), relay->what.secret,
                buf_bytes(&relay->said.body));
    relay->request = (struct outgoing_request){.reach = &relay->all->worker->front->config->reach,
                                               .url = relay->url,
                                               .headers = relay->said.head.lines,
                                               .body = buf_bytes(&relay->said.body),
                                               .done = answered};
    relay->busy = true;
    if (outgoing_ask(relay->all->worker->jobs.outgoing, &relay->request) == 0) return;
    relay->rows_at = relay->rows.len = 0; /* Too many wait: it is read again. */
    relay_idle(relay, RETRY_MS);
}

/* ---- which is next ---- */

static void events_read(struct client_query *query, int err)
{
    struct relay *relay = CONTAINER_OF(query, struct relay, query);
    buf_free(&relay->rows);
    relay->rows = query->query.rows;
    relay->rows_at = 0;
    relay->rows_ms = now_of(relay);
    relay->busy = false;
    if (err != 0) relay->rows.len = 0;
    if (relay->all->stopped) return;
    if (err == ERR_RESET)
        relay->lease.done = query->query.head.first - 1; /* Retention took them. */
    if (err == ERR_REJECTED || err == ERR_NO_STREAM)
        relay_end(relay); /* The bot was taken out of the group. */
    else
        relay_idle(relay, err == 0 || err == ERR_RESET ? 0 : RETRY_MS);
}

static void settings_read(struct client_query *query, int err)
{
    struct relay *relay = CONTAINER_OF(query, struct relay, query);
    const struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str(relay->member)};
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {"", 0}};
    if (err != 0 || relay->all->stopped) {
        events_read(query, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (reader_left(&r) > 0) item_decode(&r, &item);
    char *settings = mem_string(item.value);
    relay->visible = chat_rules_of(settings).history_all ? 1 : relay->permit.member.joined;
    free(settings);
    buf_free(&query->query.rows);
    /* It was removed and added again: what happened in between is not for it. */
    if (relay->lease.done + 1 < relay->visible) relay->lease.done = relay->visible - 1;
    relay->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                   .stream = relay->what.chat,
                                                   .from = relay->lease.done + 1,
                                                   .checks = &check,
                                                   .checks_count = 1,
                                                   .limit_count = PAGE,
                                                   .limit_bytes = PAGE_BYTES},
                                         .done = events_read};
    client_query(relay->all->worker->client, &relay->query);
}

static void membership_read(struct client_query *query, int err)
{
    events_read(query, err == 0 ? ERR_PERM : err);
}

/* Only find out whether it has ended. */
static void relay_paused(struct relay *relay)
{
    const struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str(relay->member)};
    relay->query = (struct client_query){.query = {.kind = STORE_HEAD,
                                                   .stream = relay->what.chat,
                                                   .checks = &check,
                                                   .checks_count = 1},
                                         .done = membership_read};
    client_query(relay->all->worker->client, &relay->query);
}

/* A deactivated bot waits, since it may be activated again. Removed from the group, it ends. */
static void bot_judged(struct permit *permit, int err)
{
    struct relay *relay = CONTAINER_OF(permit, struct relay, permit);
    permit_end(permit);
    relay->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = relay->what.chat,
                                                   .prefix = slice_str(CHAT_SETTINGS),
                                                   .limit_count = 1},
                                         .done = settings_read};
    if (err == 0 && !relay->all->stopped)
        client_query(relay->all->worker->client, &relay->query);
    else if (permit->refusal == REFUSAL_OFF && !relay->all->stopped)
        relay_paused(relay);
    else
        events_read(&relay->query, permit->refusal == REFUSAL_CHAT ? ERR_REJECTED : ERR_CANCELED);
}

static void read_events(struct relay *relay)
{
    relay->busy = true;
    relay->permit = (struct permit){.done = bot_judged, .chat = relay->what.chat};
    permit_ask(&relay->permit, relay->all->worker, slice_str(relay->bot));
}

static void chat_head(void *arg, const struct stream_head *head)
{
    struct relay *relay = arg;
    relay->head = head->last;
    relay_step(relay);
}

static void chat_ended(void *arg, int err)
{
    struct relay *relay = arg;
    (void)err;
    client_tail_close(relay->tail);
    relay->tail = NULL;
    relay_wait(relay, RETRY_MS);
}

static void relay_free(struct relay *relay)
{
    HASH_DEL(relay->all->by_bot, relay);
    buf_free(&relay->to);
    buf_free(&relay->rows);
    buf_free(&relay->said.body);
    free(relay->url);
    free(relay);
}

static void relay_step(struct relay *relay)
{
    static const struct tail_handlers CHAT = {
        .started = chat_head, .head = chat_head, .ended = chat_ended};
    const struct relay_lease *lease = &relay->lease;
    struct client *client = relay->all->worker->client;
    int64_t now_ms = now_of(relay);
    bool ours = lease->owner == relay->all->self;
    if (relay->busy || relay->all->stopped) return;
    if (relay->gone) {
        relay_free(relay);
        return;
    }
    if (!relay->all->loaded || relay->url == NULL) return;
    if (relay->tail == NULL)
        relay->tail = client_tail_open(client, relay->what.chat, TAIL_HEADS,
                                       (struct tail_position){0, 0}, false, &CHAT, relay);
    else if (relay->head <= lease->done && !(ours && lease->done > lease->written))
        return;
    else if (!ours && lease->until_ms > now_ms)
        relay_wait(relay, lease->until_ms - now_ms +
                              (int64_t)env_random_below(relay->all->worker->env, RETRY_MS));
    else if (ours && relay->pause_until_ms > now_ms)
        relay_wait(relay, relay->pause_until_ms - now_ms);
    else if (!ours || lease->until_ms < now_ms + RENEW_MS)
        lease_write(relay, 0);
    else if (relay->rows_at < relay->rows.len)
        post_next(relay);
    else if (lease->done > lease->written)
        lease_write(relay, 0);
    else
        read_events(relay);
}

static void relay_timer(struct env_timer *timer)
{
    relay_step(CONTAINER_OF(timer, struct relay, timer));
}

/* ---- all of them ---- */

static struct relay *relay_take(struct relays *relays, struct slice bot)
{
    struct relay *relay;
    HASH_FIND(hh, relays->by_bot, bot.data, bot.len, relay);
    if (relay != NULL || HASH_COUNT(relays->by_bot) >= RELAYS_MAX) return relay;
    relay = mem_zero(sizeof(*relay));
    relay->all = relays;
    snprintf(relay->bot, sizeof(relay->bot), "%.*s", (int)bot.len, (const char *)bot.data);
    snprintf(relay->key, sizeof(relay->key), HOOKS_PROGRESS "%s", relay->bot);
    snprintf(relay->member, sizeof(relay->member), CHAT_MEMBER "%s", relay->bot);
    env_timer_init(&relay->timer, relay_timer);
    HASH_ADD_KEYPTR(hh, relays->by_bot, relay->bot, bot.len, relay);
    return relay;
}

static void relay_drop(struct relay *relay)
{
    relay->gone = true;
    if (relay->tail != NULL) client_tail_close(relay->tail);
    relay->tail = NULL;
    env_timer_stop(relay->all->worker->env, &relay->timer);
    relay_step(relay);
}

static void hooks_item(void *arg, const struct item_view *item)
{
    struct relays *relays = arg;
    struct slice bot;
    bool to = key_strip(item->key, HOOKS_TARGET, &bot);
    if ((!to && !key_strip(item->key, HOOKS_PROGRESS, &bot)) || !id_valid(bot)) return;
    struct relay *relay = relay_take(relays, bot);
    if (relay == NULL || relay->gone) return;
    if (!to) {
        lease_item(relay, item);
    } else if (item->dropped) {
        relay_drop(relay);
    } else if (relay->url == NULL) {
        buf_keep(&relay->to, item->value);
        if (relay_decode(buf_bytes(&relay->to), &relay->what) != 0) return;
        relay->url = mem_string(relay->what.url);
        if (relay->lease.done < relay->what.from)
            relay->lease.done = relay->lease.written = relay->what.from;
        relay_step(relay);
    }
}

/* What the stream said before has come. */
static void hooks_head(void *arg, const struct stream_head *head)
{
    struct relays *relays = arg;
    struct relay *relay, *next;
    (void)head;
    if (relays->loaded) return;
    relays->loaded = true;
    HASH_ITER(hh, relays->by_bot, relay, next) relay_step(relay);
}

static void hooks_open(struct env_timer *timer);

static void hooks_ended(void *arg, int err)
{
    struct relays *relays = arg;
    (void)err;
    client_tail_close(relays->tail);
    relays->tail = NULL;
    env_timer_start(relays->worker->env, &relays->retry, RETRY_MS);
}

static void hooks_open(struct env_timer *timer)
{
    static const struct tail_handlers HOOKS = {
        .item = hooks_item, .head = hooks_head, .ended = hooks_ended};
    struct relays *relays = CONTAINER_OF(timer, struct relays, retry);
    relays->tail = client_tail_open(relays->worker->client, slice_str(HOOKS_STREAM), TAIL_ALL,
                                    (struct tail_position){0, 0}, false, &HOOKS, relays);
}

static void *relays_begin(struct worker *worker)
{
    struct relays *relays = mem_zero(sizeof(*relays));
    relays->worker = worker;
    relays->self = env_random(worker->env);
    env_timer_init(&relays->retry, hooks_open);
    hooks_open(&relays->retry);
    return relays;
}

static void relays_stop(void *state)
{
    struct relays *relays = state;
    struct relay *relay, *next;
    relays->stopped = true;
    if (relays->tail != NULL) client_tail_close(relays->tail);
    env_timer_stop(relays->worker->env, &relays->retry);
    HASH_ITER(hh, relays->by_bot, relay, next)
    {
        if (relay->tail != NULL) client_tail_close(relay->tail);
        env_timer_stop(relays->worker->env, &relay->timer);
    }
}

static void relays_end(void *state)
{
    struct relays *relays = state;
    struct relay *relay, *next;
    HASH_ITER(hh, relays->by_bot, relay, next) relay_free(relay);
    free(relays);
}

const struct job RELAY_JOB = {relays_begin, relays_stop, relays_end};
