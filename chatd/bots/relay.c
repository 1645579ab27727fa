/* chatd/bots/relay.c -- see relay.h.
 *
 * A relay delivers the events of one webhook. It runs one action at a time, which relay_step picks
 * from the first condition that holds:
 *
 *     assigned to another front-end      release the lease after the current page
 *     no new events                      wait for the subscription to report one
 *     another front-end holds the lease  wait until it expires, or that front-end is gone
 *     no lease, or it expires soon       write the lease and the progress
 *     no events in memory                read a page
 *     otherwise                          post the first event; on failure, record it and back off
 *
 * The delivery position is written with a version check, so it never moves backward. */
#include "chatd/bots/relay.h"

#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>

#include "chatd/bots/apps/app_events.h"
#include "chatd/bots/incoming.h"
#include "chatd/bots/signature.h"
#include "chatd/bots/slack_event.h"
#include "chatd/chat/edits.h"
#include "chatd/db/imported.h"
#include "chatd/db/watch.h"
#include "chatd/net/outgoing.h"
#include "chatd/rpc/rpc.h"
#include "raft/client/assignment.h"

enum {
    LEASE_MS = 30 * 1000, /* The lease duration, which is longer than any request. */
    RENEW_MS = 15 * 1000, /* How long before its expiry a lease is renewed. */
    /* How long the standby front-end waits for the primary to take a free lease. */
    STANDBY_MS = 10 * 1000,
    BACKOFF_FIRST_MS = 1000, /* The first retry delay; doubles with each failure. */
    BACKOFF_MAX_MS = 10 * 60000,
    RETRY_MS = 1000,     /* The delay after a failed log store request. */
    SUSPENDED_MS = 5000, /* How often a suspended webhook checks whether it has a new owner. */
    /* A page of events older than this is read again, because its events may have been deleted or
     * the bot removed. */
    FRESH_MS = 2000,
    PAGE_EVENTS = 20,
    PAGE_BYTES = 128 * 1024,
};

struct lease {
    uint64_t owner, version;
    int64_t until_ms;
    seq_t done;         /* The last event that was delivered. */
    seq_t written;      /* The last stored value of `done`. */
    int64_t failing_ms; /* When deliveries began to fail, or 0. */
    unsigned status;    /* See struct relay_progress. */
};

struct relay {
    UT_hash_handle hh; /* In relays.by_id. */
    struct relays *all;
    struct worker *worker;
    char id[ID_BYTES_MAX + 1];
    struct buf stored_target;
    struct relay_target to;   /* Points into `stored_target`. to.bot is always set. */
    char *url;                /* NULL until the webhook's HOOKS_TARGET attribute has been read. */
    struct client_tail *tail; /* The subscription to the group. */
    seq_t head;
    seq_t hidden_at; /* The group was deleted at this head. Its return or purge adds an event. */
    bool busy;       /* A request or a task is under way. */
    bool gone;       /* The webhook was deleted; free the relay once idle. */
    bool listed;     /* The watch has delivered the webhook since it last started. */
    struct lease lease;
    struct client_txn lease_txn;
    enum assignment_role role;
    /* On a standby front-end, the time when it first saw undelivered events, or 0. */
    int64_t noticed_ms;
    int64_t keep_ms; /* A standby front-end that took over keeps the lease until this time. */
    unsigned failures_count;
    int64_t backoff_until_ms;
    struct env_timer timer;

    struct buf page;
    struct slice unsent; /* The events in `page` that have not been posted. */
    int64_t page_ms;     /* When `page` was read. */
    seq_t visible;       /* The first event that the bot may read. */

    struct outgoing_request request;
    struct signed_headers headers;
    struct buf body;
    seq_t posted; /* The event being posted by `request`. */

    /* In Slack's format, a message that mentions the bot is posted twice: first as `message`, then
     * as `app_mention`. */
    bool mention_follows; /* The current request is the `message` of such a pair. */
    seq_t mention_due;    /* The event whose `app_mention` is to be posted next. */
};

struct relays {
    struct worker *worker;
    uint64_t self; /* Identifies this front-end in leases. */
    struct db_watch watch;
    struct assignment_watch assignment_watch;
    struct relay *by_id;
    struct apps *apps;
    bool loaded; /* `watch` has delivered all the existing webhooks since it last started. */
    bool stopped;
};

static void relay_step(struct relay *relay);

static int64_t now_of(const struct relay *relay)
{
    return env_wall_ms(relay->worker->env);
}

static void relay_wait(struct relay *relay, int64_t ms)
{
    env_timer_start(relay->worker->env, &relay->timer, ms > 0 ? (uint64_t)ms : 0);
}

/* Called when the current request or task ends. This may free the relay. */
static void relay_idle(struct relay *relay, int64_t pause_ms)
{
    relay->busy = false;
    if (pause_ms == 0)
        relay_step(relay);
    else if (!relay->all->stopped)
        relay_wait(relay, pause_ms);
}

/* Start a task that calls `run`, which must call relay_idle when it is done. */
static void start_task(struct relay *relay, void (*run)(struct task *task, void *relay))
{
    relay->busy = true;
    task_start(task_create(&relay->worker->scheduler), run, relay);
}

/* ---- storing the lease and the delivery position ---- */

static void lease_written(struct client_txn *txn, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct relay *relay = CONTAINER_OF(txn, struct relay, lease_txn);
    (void)after_ms;
    bool written = err == 0 && outcome->status == 0;
    if (written) {
        if (relay->lease.version < outcome->version) relay->lease.version = outcome->version;
        /* `done` is still the value that was stored, because no event is posted during a write. */
        relay->lease.written = relay->lease.done;
    } else if (relay->lease.owner == relay->all->self || relay->lease.owner == ASSIGNMENT_NOBODY) {
        /* The write failed. If it was meant to release the lease, become the owner again, so that
         * relay_step retries the release. */
        relay->lease.owner = relay->all->self;
        /* Treat the lease as expired. If another front-end took it, the watch will report that. */
        relay->lease.until_ms = 0;
    }
    relay_idle(relay, written ? 0 : RETRY_MS);
}

/* Write the lease for `owner`, to expire after pause_ms + LEASE_MS. The next holder subtracts
 * LEASE_MS from the expiry time to find out when the current backoff ends. */
static void lease_write_as(struct relay *relay, uint64_t owner, int64_t pause_ms)
{
    struct lease *lease = &relay->lease;
    struct buf value = {0};
    lease->owner = owner;
    lease->until_ms = now_of(relay) + pause_ms + LEASE_MS;
    /* The event that failed may have been skipped since, for example because it expired. */
    if (relay->head != 0 && lease->done >= relay->head) lease->failing_ms = 0;
    relay_progress_encode(&(struct relay_progress){owner, lease->until_ms, lease->done,
                                                   lease->failing_ms, lease->status},
                          &value);
    const struct slice key = KEY(HOOKS_PROGRESS, slice_str(relay->id));
    const struct txn_check check = {.kind = TXN_IF_VERSION, .key = key, .number = lease->version};
    const struct txn_set set = {.key = key, .value = buf_bytes(&value)};
    const struct txn txn = {.stream = slice_str(HOOKS_STREAM),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    relay->busy = true;
    relay->lease_txn = (struct client_txn){.txn = &txn, .done = lease_written};
    client_txn(relay->worker->client, &relay->lease_txn);
    buf_free(&value);
}

/* Take or renew the lease. */
static void lease_write(struct relay *relay, int64_t pause_ms)
{
    lease_write_as(relay, relay->all->self, pause_ms);
}

static void lease_release(struct relay *relay)
{
    int64_t pause_ms = relay->backoff_until_ms - now_of(relay);
    lease_write_as(relay, ASSIGNMENT_NOBODY, pause_ms > 0 ? pause_ms : 0);
}

/* Return the time at which this front-end may take over the lease. */
static int64_t lease_free_ms(struct relay *relay)
{
    const struct lease *lease = &relay->lease;
    int64_t free_ms = lease->until_ms;
    if (assignment_gone(relay->worker->jobs.assignment, lease->owner))
        free_ms = lease->failing_ms != 0 ? lease->until_ms - LEASE_MS : 0;
    if (relay->role == ASSIGNED_PRIMARY) return free_ms;
    if (relay->noticed_ms == 0) relay->noticed_ms = now_of(relay);
    return (free_ms > relay->noticed_ms ? free_ms : relay->noticed_ms) + STANDBY_MS;
}

static void lease_take(struct relay *relay)
{
    int64_t wait_ms = lease_free_ms(relay) - now_of(relay);
    if (wait_ms > 0) {
        relay_wait(relay, wait_ms);
        return;
    }
    if (relay->role == ASSIGNED_STANDBY)
        relay->keep_ms = now_of(relay) + ASSIGNMENT_STANDBY_HOLD_MS;
    /* Reset the standby's delay, so that the primary again gets the first chance after the lease is
     * released. */
    relay->noticed_ms = 0;
    lease_write(relay, 0);
}

static void lease_changed(struct relay *relay, const struct item_view *item)
{
    struct relay_progress stored;
    if (item->dropped || item->version <= relay->lease.version ||
        relay_progress_decode(item->value, &stored) != 0)
        return;
    struct lease lease = {.owner = stored.holder,
                          .version = item->version,
                          .until_ms = stored.until_ms,
                          .done = stored.done,
                          .failing_ms = stored.failing_ms,
                          .status = stored.status};
    /* For our own write, only record the version, in case the response to the write was lost. */
    if (lease.owner == relay->all->self) {
        relay->lease.version = item->version;
        return;
    }
    lease.written = lease.done;
    if (lease.done < relay->lease.done) lease.done = relay->lease.done;
    relay->lease = lease;
    relay->noticed_ms = 0;
    relay->unsent.len = 0;
    relay_step(relay);
}

/* ---- deleting a webhook ---- */

static void delete_webhook(struct task *task, struct relay *relay)
{
    struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
    db_drop(txn, db_name(task, HOOKS_PROGRESS, slice_str(relay->id)));
    db_drop(txn, db_name(task, HOOKS_TARGET, slice_str(relay->id)));
    /* On success, just wait. The watch will report the deletion, which frees the relay. */
    relay_idle(relay, db_commit(txn) == 0 ? BACKOFF_MAX_MS : RETRY_MS);
}

/* Delete a webhook after a 410 response, and say so in its group. An error in posting is ignored,
 * since the bot may have been removed. */
static void disable(struct task *task, void *arg)
{
    struct relay *relay = arg;
    struct buf *fields = task_buf(task);
    struct slice text =
        slice_str("This webhook was disabled because its server returned HTTP 410.");
    const char *key = is_slack_key(relay->to.secret) ? relay->id : "ended";
    hook_send_fields(fields, relay->to.chat, key, text, slice_str(""));
    if (!relay->all->stopped)
        (void)rpc_call(task, relay->worker, relay->to.bot, "send", buf_bytes(fields));
    delete_webhook(task, relay);
}

/* ---- posting an event ---- */

static void post_done(struct outgoing_request *request)
{
    struct relay *relay = CONTAINER_OF(request, struct relay, request);
    struct lease *lease = &relay->lease;
    int64_t now_ms = now_of(relay);
    buf_free(&request->answer);
    if (relay->all->stopped) return;
    if (lease->owner != relay->all->self) {
        /* Ignore the result. Another front-end took the lease during the request, and may already
         * have delivered later events. */
        relay_idle(relay, 0);
        return;
    }
    if (request->status >= 200 && request->status < 300) {
        if (relay->mention_follows)
            relay->mention_due = relay->posted;
        else if (lease->done < relay->posted)
            lease->done = relay->posted;
        lease->failing_ms = 0;
        relay->failures_count = 0;
        if (now_ms - relay->page_ms > FRESH_MS) relay->unsent.len = 0;
        relay_idle(relay, 0);
        return;
    }
    if (lease->failing_ms == 0) lease->failing_ms = now_ms;
    lease->status = request->status > 0 ? (unsigned)request->status : 0;
    if (request->status == 410) {
        relay->worker->stats.dropped[DROPPED_WEBHOOK]++;
        start_task(relay, disable);
        return;
    }
    int64_t pause_ms = (int64_t)BACKOFF_FIRST_MS
                       << (relay->failures_count < 16 ? relay->failures_count : 16);
    if (pause_ms < (int64_t)request->retry_after_ms) pause_ms = (int64_t)request->retry_after_ms;
    if (pause_ms > BACKOFF_MAX_MS) pause_ms = BACKOFF_MAX_MS;
    relay->failures_count++;
    relay->unsent.len = 0; /* Read the event again, in case it is erased before the retry. */
    relay->backoff_until_ms = now_ms + pause_ms;
    lease_write(relay, pause_ms);
}

/* Write the event into relay->body. Returns false if the event should be skipped, for example
 * because the bot itself sent it. */
static bool write_body(struct relay *relay, const struct record_view *record)
{
    struct buf event = {0}, *body = &relay->body;
    bool wanted = !slice_equal(event_user(record), relay->to.bot) &&
                  event_write_for(&event, relay->to.chat, record, relay->to.bot);
    if (wanted) {
        body->len = 0;
        out_object(body);
        out_key_string(body, "type", slice_str(event_name(record->kind)));
        out_key_raw(body, "data", buf_bytes(&event));
        out_object_end(body);
    }
    buf_free(&event);
    return wanted;
}

/* Build the delivery id. After a restore it includes the cluster's epoch, because a restored
 * cluster reuses seqs that the receiver has already seen. */
static void write_id(const struct relay *relay, seq_t seq, char out[SIGNED_ID_BYTES_MAX])
{
    char restored[24] = "";
    unsigned long long epoch = client_epoch(relay->worker->client);
    if (epoch != 1) snprintf(restored, sizeof(restored), "-%llx", epoch);
    snprintf(out, SIGNED_ID_BYTES_MAX, "%.15s-%llu%s", relay->id + strlen(BOT_ID),
             (unsigned long long)seq, restored);
}

static void post_body(struct relay *relay, seq_t seq, size_t bytes_max)
{
    relay->posted = seq;
    relay->request = (struct outgoing_request){.reach = &relay->worker->front->config->reach,
                                               .url = relay->url,
                                               .headers = relay->headers.lines,
                                               .body = buf_bytes(&relay->body),
                                               .bytes_max = bytes_max,
                                               .done = post_done};
    relay->busy = true;
    if (outgoing_submit(relay->worker->jobs.outgoing, &relay->request) == 0) return;
    /* The outgoing queue is full. Discard the page, and read it again later. */
    relay->unsent.len = 0;
    relay_idle(relay, RETRY_MS);
}

/* Post the next event in Slack's format. This runs as a task, because it must read the names of
 * users and the times of other events. */
static void post_next_to_slack(struct task *task, void *arg)
{
    struct relay *relay = arg;
    struct slice rest = relay->unsent;
    struct record_view record;
    char id[SIGNED_ID_BYTES_MAX];
    if (!next_record(&rest, &record)) { /* The lease was lost before the task began. */
        relay_idle(relay, 0);
        return;
    }
    write_id(relay, record.seq, id);
    const struct slack_event event = {.chat = relay->to.chat,
                                      .bot = relay->to.bot,
                                      .key = relay->to.secret,
                                      .visible = relay->visible,
                                      .id = id,
                                      .mention = relay->mention_due == record.seq,
                                      .record = &record};
    int64_t began_ms = now_of(relay);
    relay->body.len = 0;
    int err = slack_event_write(task, &event, &relay->body);
    bool stale = relay->unsent.len == 0 || relay->gone || now_of(relay) - began_ms > RENEW_MS;
    if (stale || relay->all->stopped || (err != 0 && err != ERR_NOT_FOUND)) {
        relay->unsent.len = 0;
        relay_idle(relay, RETRY_MS);
        return;
    }
    relay->mention_follows = err == 0 && !event.mention && slack_event_mentions(task, &event);
    if (!relay->mention_follows) relay->unsent = rest;
    if (err == ERR_NOT_FOUND) {
        relay->lease.done = record.seq;
        relay_idle(relay, 0);
        return;
    }
    sign_slack_request(&relay->headers, "Content-Type: application/json", now_of(relay),
                       relay->to.secret, buf_bytes(&relay->body));
    /* Reset the failure count for a new event. Many apps ignore retries, so a first attempt must
     * never be marked as a retry. */
    if (relay->posted != record.seq) relay->failures_count = 0;
    if (relay->failures_count > 0)
        mark_slack_retry(&relay->headers, relay->failures_count, relay->request.status);
    post_body(relay, record.seq, SLACK_REQUEST_BYTES_MAX);
}

/* Skip imported messages, and return whether there were any. An import can append old messages to
 * an active group, and they must not be posted as new events. */
static bool skip_imported(struct relay *relay)
{
    struct slice rest = relay->unsent;
    struct record_view record;
    bool skipped = false;
    for (; next_record(&rest, &record) && imported_is(&record); skipped = true) {
        relay->unsent = rest;
        relay->lease.done = record.seq;
    }
    return skipped;
}

static void post_next(struct relay *relay)
{
    struct record_view record;
    char id[SIGNED_ID_BYTES_MAX];
    if (skip_imported(relay)) {
        relay_step(relay);
        return;
    }
    if (is_slack_key(relay->to.secret)) {
        start_task(relay, post_next_to_slack);
        return;
    }
    CHECK(next_record(&relay->unsent, &record));
    if (event_changes(record.kind) && record.ref < relay->visible) record.flags |= RECORD_ERASED;
    if (!write_body(relay, &record)) {
        relay->lease.done = record.seq;
        relay_step(relay);
        return;
    }
    write_id(relay, record.seq, id);
    sign_request(&relay->headers, id, now_of(relay), relay->to.secret, buf_bytes(&relay->body));
    post_body(relay, record.seq, 0);
}

/* ---- reading events ---- */

/* Read the next page of events. Returns ERR_REJECTED or ERR_NO_STREAM if the bot was removed from
 * the group, or the group is encrypted. Returns ERR_PERM while the webhook is suspended, which
 * includes that its owner could not read the events in the group. */
static int read_page(struct task *task, struct relay *relay)
{
    struct slice bot = relay->to.bot, chat = relay->to.chat;
    struct txn_check member = {.kind = TXN_IF_PRESENT, .key = db_name(task, CHAT_MEMBER, bot)};
    struct permit permit = {.chat = chat};
    int err = permit_await(task, &permit, relay->worker, bot);
    if (permit.refusal == REFUSAL_OFF || permit.refusal == REFUSAL_SUSPENDED) {
        /* The bot may be reactivated or adopted, so keep the webhook as long as the bot is a
         * member. */
        struct store_query head = {
            .kind = STORE_HEAD, .stream = chat, .checks = &member, .checks_count = 1};
        err = db_query(task, &head);
        return err == 0 ? ERR_PERM : err;
    }
    if (err != 0) return permit.refusal == REFUSAL_CHAT ? ERR_REJECTED : ERR_CANCELED;

    struct slice owner = slice_str(permit.owner.id);
    struct item_view settings;
    bool entitled = true;
    err = db_get(task, chat, slice_str(CHAT_SETTINGS), &settings);
    if (err == 0 && owner.len > 0) err = relay_may_own(task, &relay->to, owner, &entitled);
    if (err != 0 || !entitled) return err != 0 ? err : ERR_PERM;
    struct chat_rules rules = chat_rules_of(task_copy(task, settings.value).data);
    relay->visible = rules.history_all ? 1 : permit.member.joined;
    /* A bot that was removed and added again must not see the events in between. */
    if (relay->lease.done + 1 < relay->visible) relay->lease.done = relay->visible - 1;

    struct store_query events = query_records(chat, relay->lease.done + 1, PAGE_EVENTS);
    events.limit_bytes = PAGE_BYTES;
    enum { CHECK_MEMBER, CHECK_NOT_ENCRYPTED, CHECK_OWNER };
    const struct txn_check checks[] = {member,
                                       {TXN_IF_ABSENT, .key = slice_str(CHAT_ROSTER)},
                                       {TXN_IF_PRESENT, .key = db_name(task, CHAT_MEMBER, owner)}};
    events.checks = checks;
    bool anyone_reads = rules.open && rules.history_all;
    events.checks_count = owner.len > 0 && !anyone_reads ? CHECK_OWNER + 1 : CHECK_OWNER;
    err = db_query(task, &events);
    if (err == ERR_REJECTED && events.failed == CHECK_OWNER) return ERR_PERM;
    if (err == ERR_RESET) relay->lease.done = events.head.first - 1; /* Skip expired events. */
    if (err != 0) return err;
    struct slice rows = buf_bytes(&events.rows);
    struct buf *page = task_buf(task);
    for (struct record_view record; page->len < PAGE_BYTES && next_record(&rows, &record);) {
        size_t stored_bytes = record.payload.len;
        /* The last event of a chat cannot have been edited. */
        if (record.seq < events.head.last)
            err = edit_make_current(&(struct edit_reader){task, .chat = chat}, &record);
        if (err != 0) return err;
        /* The new text and the attachments may not fit into one record. */
        if (record.payload.len + record.tags.len > PAYLOAD_BYTES_MAX &&
            record.payload.len > stored_bytes) {
            record.flags |= RECORD_ERASED;
            record.payload.len = 0;
        }
        record_encode(&record, page);
    }
    buf_keep(&relay->page, buf_bytes(page));
    relay->unsent = buf_bytes(&relay->page);
    relay->page_ms = now_of(relay);
    return 0;
}

/* A suspended webhook makes no requests, so it no longer counts as failing. */
static void suspend(struct relay *relay)
{
    if (relay->lease.failing_ms != 0 && relay->lease.owner == relay->all->self &&
        !relay->all->stopped) {
        relay->lease.failing_ms = 0;
        lease_write(relay, 0);
    } else {
        relay_idle(relay, SUSPENDED_MS);
    }
}

static void read_events(struct task *task, void *arg)
{
    struct relay *relay = arg;
    struct item_view hidden = {0};
    seq_t head = relay->head;
    int err = read_page(task, arg);
    /* A group that can be undeleted keeps its webhooks, although it has no members. */
    if ((err == ERR_REJECTED || err == ERR_PERM) &&
        db_get(task, relay->to.chat, slice_str(CHAT_UNDO_SINCE), &hidden) != 0)
        err = ERR_CANCELED;
    if (hidden.version != 0) relay->hidden_at = head;
    if (hidden.version != 0)
        relay_idle(arg, 0);
    else if (err == ERR_REJECTED || err == ERR_NO_STREAM)
        delete_webhook(task, arg);
    else if (err == ERR_PERM)
        suspend(relay);
    else
        relay_idle(arg, err == 0 || err == ERR_RESET ? 0 : RETRY_MS);
}

/* ---- picking the next step ---- */

static void close_tail(struct relay *relay)
{
    if (relay->tail != NULL) client_tail_close(relay->tail);
    relay->tail = NULL;
    env_timer_stop(relay->worker->env, &relay->timer);
}

static void chat_head(void *arg, const struct stream_head *head)
{
    struct relay *relay = arg;
    relay->head = head->last;
    relay_step(relay);
}

static void chat_ended(void *relay, int err)
{
    (void)err;
    close_tail(relay);
    relay_wait(relay, RETRY_MS);
}

static void relay_free(struct relay *relay)
{
    HASH_DEL(relay->all->by_id, relay);
    /* The last task may have started the timer. */
    env_timer_stop(relay->worker->env, &relay->timer);
    buf_free(&relay->stored_target);
    buf_free(&relay->page);
    buf_free(&relay->body);
    free(relay->url);
    free(relay);
}

static void relay_step(struct relay *relay)
{
    static const struct tail_handlers CHAT = {
        .started = chat_head, .head = chat_head, .ended = chat_ended};
    const struct lease *lease = &relay->lease;
    int64_t now_ms = now_of(relay);
    bool ours = lease->owner == relay->all->self;
    if (relay->busy || relay->all->stopped) return;
    if (relay->gone) {
        relay_free(relay);
        return;
    }
    if (!relay->all->loaded || relay->url == NULL) return;
    enum assignment_role role =
        assignment_role(relay->worker->jobs.assignment, slice_str(relay->id), 0);
    if (role != relay->role) relay->keep_ms = 0;
    relay->role = role;
    if (ours && role != ASSIGNED_PRIMARY && now_ms >= relay->keep_ms && relay->unsent.len == 0)
        lease_release(relay);
    else if (!ours && role == ASSIGNED_NONE)
        close_tail(relay);
    else if (relay->tail == NULL)
        relay->tail = client_tail_open(relay->worker->client, relay->to.chat, TAIL_HEADS,
                                       (struct tail_position){0, 0}, false, &CHAT, relay);
    else if ((relay->head <= lease->done || relay->head <= relay->hidden_at) &&
             !(ours && lease->done > lease->written))
        return;
    else if (!ours)
        lease_take(relay);
    else if (relay->backoff_until_ms > now_ms)
        relay_wait(relay, relay->backoff_until_ms - now_ms);
    else if (lease->until_ms < now_ms + RENEW_MS)
        lease_write(relay, 0);
    else if (relay->unsent.len > 0)
        post_next(relay);
    else if (lease->done > lease->written)
        lease_write(relay, 0);
    else
        start_task(relay, read_events);
}

static void relay_timer(struct env_timer *timer)
{
    relay_step(CONTAINER_OF(timer, struct relay, timer));
}

/* ---- the list of webhooks ---- */

/* Find the relay for `id`, or create one. If the relay is missing, return NULL in two cases: there
 * are already RELAYS_MAX relays, or the webhook was deleted (`dropped`). */
static struct relay *find_or_add(struct relays *relays, struct slice id, bool dropped)
{
    struct relay *relay;
    HASH_FIND(hh, relays->by_id, id.data, id.len, relay);
    if (relay != NULL || dropped) return relay;
    if (HASH_COUNT(relays->by_id) >= RELAYS_MAX) {
        relays->worker->stats.dropped[DROPPED_WEBHOOK]++;
        return NULL;
    }
    relay = mem_zero(sizeof(*relay));
    relay->all = relays;
    relay->worker = relays->worker;
    memcpy(relay->id, id.data, id.len);
    env_timer_init(&relay->timer, relay_timer);
    HASH_ADD_KEYPTR(hh, relays->by_id, relay->id, id.len, relay);
    return relay;
}

static void mark_gone(struct relay *relay)
{
    relay->gone = true;
    close_tail(relay);
    relay_step(relay);
}

static void hooks_item(void *watch, const struct item_view *item)
{
    struct slice id;
    bool target = key_strip(item->key, HOOKS_TARGET, &id);
    if ((!target && !key_strip(item->key, HOOKS_PROGRESS, &id)) || !id_valid(id)) return;
    struct relay *relay = find_or_add(CONTAINER_OF(watch, struct relays, watch), id, item->dropped);
    if (relay == NULL || relay->gone) return;
    relay->listed |= target;
    if (!target) {
        lease_changed(relay, item);
    } else if (item->dropped) {
        mark_gone(relay);
    } else if (relay->url == NULL) {
        buf_keep(&relay->stored_target, item->value);
        if (relay_decode(buf_bytes(&relay->stored_target), &relay->to) != 0) return;
        if (relay->to.bot.len == 0) relay->to.bot = slice_str(relay->id);
        relay->url = mem_string(relay->to.url);
        if (relay->lease.done < relay->to.from)
            relay->lease.done = relay->lease.written = relay->to.from;
        relay_step(relay);
    }
}

static void step_all(struct relays *relays)
{
    struct relay *relay, *next;
    HASH_ITER(hh, relays->by_id, relay, next) relay_step(relay);
}

static void assignment_changed(struct assignment_watch *watch)
{
    step_all(CONTAINER_OF(watch, struct relays, assignment_watch));
}

/* Start the relays on the first `head` callback, which means that the watch has delivered all the
 * existing webhooks. A watch that restarts after a purge does not learn of the removed ones. */
static void hooks_head(void *watch, const struct stream_head *head)
{
    struct relays *relays = CONTAINER_OF(watch, struct relays, watch);
    struct relay *relay, *next;
    (void)head;
    if (relays->loaded) return;
    relays->loaded = true;
    HASH_ITER(hh, relays->by_id, relay, next)
    {
        (relay->listed || relay->url == NULL ? relay_step : mark_gone)(relay);
    }
}

static void hooks_ended(void *watch, int err)
{
    struct relays *relays = CONTAINER_OF(watch, struct relays, watch);
    relays->loaded = false;
    for (struct relay *relay = relays->by_id; relay != NULL; relay = relay->hh.next)
        relay->listed = false;
    db_watch_retry(watch, err);
}

static void *relays_begin(struct worker *worker)
{
    static const struct tail_handlers HOOKS = {
        .item = hooks_item, .head = hooks_head, .ended = hooks_ended};
    struct relays *relays = mem_alloc(sizeof(*relays));
    *relays = (struct relays){.worker = worker,
                              .self = assignment_self(worker->jobs.assignment),
                              .assignment_watch.changed = assignment_changed,
                              .watch = {.env = worker->env,
                                        .client = worker->client,
                                        .stream = slice_str(HOOKS_STREAM),
                                        .handlers = &HOOKS}};
    db_watch_start(&relays->watch);
    assignment_watch(worker->jobs.assignment, &relays->assignment_watch);
    relays->apps = apps_begin(worker);
    return relays;
}

static void relays_stop(void *state)
{
    struct relays *relays = state;
    struct relay *relay, *next;
    relays->stopped = true;
    apps_stop(relays->apps);
    db_watch_stop(&relays->watch);
    list_remove(&relays->assignment_watch.link);
    HASH_ITER(hh, relays->by_id, relay, next) close_tail(relay);
}

static void relays_end(void *state)
{
    struct relays *relays = state;
    struct relay *relay, *next;
    HASH_ITER(hh, relays->by_id, relay, next) relay_free(relay);
    apps_end(relays->apps);
    free(relays);
}

const struct job RELAY_JOB = {relays_begin, relays_stop, relays_end};
