/* raft/client/client_feed.c -- feeds: who works, from where on, and what there is to do.
 *
 * Happy path: READ the lease and cursor; TAKE the lease when nobody has it; then again and again:
 * SCAN which streams changed after the cursor's entry, and read the RECORDS of each from the
 * cursor's time on; when all that had changed at the first page was given, the owner says that it
 * is done and the cursor moves to there (MOVE). A long scan renews the lease on its way (BEAT), and
 * lets the owner deal with every GIVEN_MAX records. The first page of the next streams is read
 * ahead, in parallel; apart from that, one request is under way at a time.
 *
 *     READ -> SCAN -> RECORDS -> GIVEN -> MOVE -> SCAN     the lease is ours
 *     READ -> TAKE -> SCAN                                  nobody has it
 *     READ -> LOOK -> READ or TAKE                          another client has it
 *
 * With an assignment (assignment.h), only the primary takes a free lease, and the standby LOOKs:
 *
 *     SCAN -> RELEASE -> READ                               the feed was assigned to another member
 *     READ -> PARKED -> READ                                until the assignment changes
 *
 * A request that failed is followed by READ; BEAT and GIVEN come between any two steps of a scan.
 *
 * Where nothing happens, nothing is written: a lease is renewed while there is work, and who waits
 * for it LOOKs whether there is any that its holder leaves undone. Only new records are work.
 * Scans start every IDLE_MS, so that one write covers all records of that time. A feed with an
 * assignment puts off even that write while its owner finishes each batch at once, because such a
 * batch has made no request, and is harmless to repeat.
 *
 * Records do not tell their entry, but entries have times that never go back: the records of
 * entries after the cursor's are among those that are not older than it. A feed skips
 * those that it has delivered already (feed_overlap.h).
 *
 * Failure: a transaction that failed, or whose outcome is unknown, is followed by READ: the lease's
 * value says whether it is ours. A lease that another took ends the work at the next MOVE. */
#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/env/timer_grid.h"
#include "raft/client/assignment.h"
#include "raft/client/client_impl.h"
#include "raft/client/feed_overlap.h"
#include "raft/client/restored.h"

enum {
    BEAT_MS = 3000,  /* A lease is renewed so often. */
    WATCH_MS = 2000, /* Somebody else's is looked at so often. */
    IDLE_MS = 500,   /* Between two scans. */
    PAUSE_MS = 500,  /* A request failed: try again. */
    STANDBY_WATCH_MS =
        4000,               /* Heartbeats reveal a dead primary, so its standby looks less often. */
    HANDOVER_POLL_MS = 200, /* A new primary waits for the lease to be released, */
    HANDOVER_MS = 3000,     /* for this long. */
    /* A write that was put off is due when both times have passed. Any later, and the standby
     * could conclude that the holder is stuck. */
    LAZY_AFTER_WRITE_MS = CLIENT_FEED_LEASE_MS - 2000,
    LAZY_AFTER_WORK_MS = CLIENT_FEED_LEASE_MS - STANDBY_WATCH_MS - 1000,
    STALL_MS = 1500, /* A holder without an answer for this long may have lost its lease. */
    PAGE_STREAMS = 256,
    PAGE_RECORDS = 256,
    PAGE_BYTES = 256 * 1024,
    GIVEN_MAX = 256, /* Records that the owner has to keep, but for those of one page. */
    STREAM_BYTES_MAX = 9 + CLIENT_FEED_NAME_BYTES_MAX + 1 + 5 + 1, /* sys/feed/NAME/65535 */
};

enum feed_step {
    FEED_READ,
    FEED_LOOK,
    FEED_TAKE,
    FEED_BEAT,
    FEED_MOVE,
    FEED_RELEASE,
    FEED_PARKED,
    FEED_SCAN,
    FEED_RECORDS,
    FEED_GIVEN, /* The owner deals with what it was given. */
    FEED_STEPS
};

struct cursor {
    index_t index; /* All entries up to it are dealt with. */
    int64_t time_ms;
};
struct client_feed {
    struct client *client;
    char stream[STREAM_BYTES_MAX];
    part_t part;
    const struct feed_handlers *handlers;
    void *arg;
    enum feed_step step;   /* Under way, or next when the timer fires. */
    enum feed_step resume; /* BEAT, GIVEN: what comes after it. */
    bool open;             /* A request is. */
    bool closed;           /* By the owner; freed when nothing is open. */
    bool busy;             /* A handler runs. */
    struct env_timer timer;

    uint64_t owner, epoch, beat; /* Of our lease. */
    bool held;
    uint64_t lease_version; /* Ours, or somebody's as last seen. */
    bool lease_there;
    uint64_t seen_ms, beat_ms;  /* When theirs changed or was not needed; when ours was renewed. */
    struct cursor cursor, next; /* next: where a scan will have come to. */
    index_t looked;             /* LOOK: up to here nobody left work undone. */

    struct assignment *assignment; /* NULL: it competes for the lease with everybody. */
    struct assignment_watch watch;
    uint32_t wanted;
    enum assignment_role role;
    uint64_t role_ms;    /* When the role last changed. */
    uint64_t generation; /* The assignment's, when the lease was last read. */
    uint64_t holder;     /* The lease's owner, as last read. */
    uint64_t changed_ms; /* When the lease was last seen to change. */
    uint64_t keep_ms;    /* A standby that took over keeps the lease until then. */
    struct buf overlap;

    struct client_txn txn;
    struct client_query query;
    struct client_changed changed;
    struct reader streams; /* Of changed.streams: those not read yet. */
    uint32_t streams_left;
    struct buf after, name;      /* The last stream taken from a page; the one being read. */
    struct read_ahead ahead;     /* The first pages of the wanted streams up to `after`. */
    struct env_timer ahead_turn; /* Avoids recursion when a page has already arrived. */
    bool awaits_ahead;           /* RECORDS waits for the first of them. */
    seq_t from;                  /* Where RECORDS continues; 0: the first page, in `ahead`. */
    uint64_t scan_ms;            /* When the scan began. */
    bool first_page;             /* Of the scan. */
    unsigned given_count;        /* Records since the owner dealt with some. */
    bool worth;             /* The cursor as written is behind records, or a page of streams. */
    uint64_t worth_ms;      /* Since when, or since the last write. */
    int64_t stored_time_ms; /* The time in the cursor as written. */
    unsigned passed_count;  /* Changed streams since the last MOVE. */
    bool eager;             /* The next MOVE must not be put off. */
    uint64_t answered_ms;   /* When the last request ended. */
};

static void feed_go(struct client_feed *feed, enum feed_step step);

/* To the same step again: it waited for the timer or for the owner, or has another page. */
static void feed_move(struct client_feed *feed, enum feed_step step)
{
    static const bool allowed[FEED_STEPS][FEED_STEPS] = {
        [FEED_READ] =
            {[FEED_LOOK] = true, [FEED_TAKE] = true, [FEED_SCAN] = true, [FEED_PARKED] = true},
        [FEED_PARKED] = {[FEED_READ] = true},
        [FEED_RELEASE] = {[FEED_READ] = true},
        [FEED_LOOK] = {[FEED_READ] = true, [FEED_TAKE] = true},
        [FEED_TAKE] = {[FEED_READ] = true, [FEED_SCAN] = true},
        [FEED_BEAT] = {[FEED_READ] = true, [FEED_SCAN] = true, [FEED_RECORDS] = true},
        [FEED_MOVE] = {[FEED_READ] = true, [FEED_SCAN] = true},
        [FEED_SCAN] = {[FEED_READ] = true,
                       [FEED_RELEASE] = true,
                       [FEED_BEAT] = true,
                       [FEED_MOVE] = true,
                       [FEED_RECORDS] = true,
                       [FEED_GIVEN] = true},
        [FEED_RECORDS] = {[FEED_READ] = true,
                          [FEED_BEAT] = true,
                          [FEED_MOVE] = true,
                          [FEED_SCAN] = true,
                          [FEED_GIVEN] = true},
        [FEED_GIVEN] = {[FEED_MOVE] = true, [FEED_SCAN] = true, [FEED_RECORDS] = true},
    };
    CHECK(feed->step == step || allowed[feed->step][step]);
    feed->step = step;
}

static void feed_free(struct client_feed *feed)
{
    read_ahead_clear(&feed->ahead);
    env_timer_stop(feed->client->env, &feed->ahead_turn);
    buf_free(&feed->query.query.rows);
    buf_free(&feed->changed.streams);
    buf_free(&feed->after);
    buf_free(&feed->name);
    buf_free(&feed->overlap);
    free(feed);
}

/* A request ended. False: so does the feed. */
static bool feed_back(struct client_feed *feed, int err)
{
    feed->open = false;
    if (feed->closed) {
        feed_free(feed);
        return false;
    }
    if (err == ERR_CANCELED) return false;
    uint64_t now_ms = env_now_ms(feed->client->env);
    if (feed->held && now_ms - feed->answered_ms >= STALL_MS) feed->eager = true;
    feed->answered_ms = now_ms;
    return true;
}

static void feed_later(struct client_feed *feed, enum feed_step step, uint64_t ms)
{
    feed_move(feed, step);
    env_timer_start(feed->client->env, &feed->timer, ms);
}

/* All feeds poll on the same ticks, so that their requests travel together. */
static void feed_poll(struct client_feed *feed, enum feed_step step, uint64_t ms)
{
    feed_move(feed, step);
    env_timer_start_aligned(feed->client->env, &feed->timer, ms, IDLE_MS);
}

/* Call after a batch. If it made the feed miss a tick, the next scan is already overdue. */
static void scan_again(struct client_feed *feed)
{
    bool overdue = env_now_ms(feed->client->env) / IDLE_MS > feed->scan_ms / IDLE_MS;
    if (overdue && !MUTANT(feed_tick_missed))
        feed_later(feed, FEED_SCAN, 0);
    else
        feed_poll(feed, FEED_SCAN, IDLE_MS);
}

static void timer_fired(struct env_timer *timer)
{
    struct client_feed *feed = CONTAINER_OF(timer, struct client_feed, timer);
    feed_go(feed, feed->step);
}

/* Tell whether the lease is ours. False: the owner closed the feed. */
static bool feed_hold(struct client_feed *feed, bool held)
{
    if (feed->held == held) return true;
    feed->held = held;
    if (feed->assignment != NULL) assignment_count_feed(feed->assignment, held);
    feed->busy = true;
    if (feed->handlers->held != NULL) feed->handlers->held(feed->arg, held);
    feed->busy = false;
    if (!feed->closed) return true;
    feed_free(feed);
    return false;
}

/* ---- lease and cursor ---- */

struct lease {
    bool there;
    uint64_t version, owner, epoch, beat;
    struct slice overlap; /* Only a released lease has one. */
};

static void items_parse(const struct store_query *query, struct lease *lease, struct cursor *cursor)
{
    struct reader r = reader_of(buf_bytes(&query->rows));
    uint64_t cursor_version = 0;
    for (uint32_t i = 0; i < query->rows_count; i++) {
        struct item_view item;
        item_decode(&r, &item);
        struct reader value = reader_of(item.value);
        if (slice_equal(item.key, slice_str("lease"))) {
            *lease = (struct lease){.there = true, .version = item.version};
            lease->owner = read_u64(&value);
            lease->epoch = read_u64(&value);
            lease->beat = read_u64(&value);
            lease->overlap = (struct slice){value.at, reader_left(&value)};
        } else if (slice_equal(item.key, slice_str("cursor"))) {
            cursor->index = read_u64(&value);
            cursor->time_ms = (int64_t)read_u64(&value);
            cursor_version = item.version;
        }
    }
    /* A restore may have moved the cursor back, so that records are repeated. */
    if (cursor_version != lease->version) lease->overlap.len = 0;
}

static bool lease_is_free(const struct client_feed *feed)
{
    return !feed->lease_there ||
           (feed->assignment != NULL && assignment_gone(feed->assignment, feed->holder));
}

static bool awaits_handover(const struct client_feed *feed)
{
    return feed->role == ASSIGNED_PRIMARY && assignment_is_member_id(feed->holder) &&
           env_now_ms(feed->client->env) - feed->role_ms < HANDOVER_MS;
}

/* Between two scans nothing is half done, so the next holder repeats nothing. An idle holder writes
 * nothing, so it must read to find out that it has lost the lease. */
static enum feed_step step_before_scan(struct client_feed *feed)
{
    if (feed->assignment == NULL || feed->after.len > 0 || feed->given_count > 0) return FEED_SCAN;
    if (feed->role != ASSIGNED_PRIMARY && env_now_ms(feed->client->env) >= feed->keep_ms)
        return FEED_RELEASE;
    return feed->generation == assignment_generation(feed->assignment) ? FEED_SCAN : FEED_READ;
}

/* The lease as it is now: ours, nobody's, or somebody's who lives or not. */
static void lease_judge(struct client_feed *feed, const struct lease *lease)
{
    uint64_t now_ms = env_now_ms(feed->client->env);
    bool same = feed->lease_there == lease->there && feed->lease_version == lease->version;
    bool ours = lease->there && lease->owner == feed->owner;
    feed->lease_there = lease->there;
    feed->lease_version = lease->version;
    feed->epoch = lease->epoch;
    feed->beat = lease->beat;
    feed->holder = lease->owner;
    if (!same) feed->seen_ms = feed->changed_ms = now_ms;
    if (!feed_hold(feed, ours)) return;
    if (ours) {
        feed->after.len = 0;
        feed_go(feed, FEED_SCAN);
    } else if (feed->role == ASSIGNED_NONE) {
        feed_move(feed, FEED_PARKED);
    } else if (feed->role == ASSIGNED_PRIMARY && lease_is_free(feed)) {
        feed_go(feed, FEED_TAKE);
    } else {
        feed_go(feed, FEED_LOOK);
    }
}

static void read_done(struct client_query *query, int err)
{
    struct client_feed *feed = CONTAINER_OF(query, struct client_feed, query);
    struct lease lease = {0};
    if (!feed_back(feed, err)) return;
    if (err != 0 && err != ERR_NO_STREAM) {
        feed_later(feed, FEED_READ, PAUSE_MS);
        return;
    }
    struct cursor stored = {0};
    if (err == 0) items_parse(&query->query, &lease, &stored);
    feed->stored_time_ms = stored.time_ms;
    /* A holder's own cursor may be ahead of the one that it wrote. */
    if (!feed->held || lease.version != feed->lease_version) {
        feed->cursor = stored;
        overlap_load(&feed->overlap, lease.overlap);
    }
    lease_judge(feed, &lease);
}

static void feed_query(struct client_feed *feed, const struct store_query *query,
                       void (*done)(struct client_query *query, int err))
{
    struct buf rows = feed->query.query.rows;
    feed->query = (struct client_query){.query = *query, .done = done};
    feed->query.query.rows = rows;
    feed->open = true;
    client_query(feed->client, &feed->query);
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct client_feed *feed = CONTAINER_OF(txn, struct client_feed, txn);
    (void)after_ms;
    if (!feed_back(feed, err)) return;
    if (err != 0 || outcome->status != 0) {
        /* Refused: another was faster. Unknown: reading tells. */
        feed_later(feed, FEED_READ, err == 0 ? 0 : PAUSE_MS);
        return;
    }
    feed->beat_ms = feed->worth_ms = env_now_ms(feed->client->env);
    feed->lease_version = outcome->version;
    feed->lease_there = true;
    if (feed->step == FEED_RELEASE) {
        feed->seen_ms = feed->beat_ms;
        if (feed_hold(feed, false)) feed_go(feed, FEED_READ);
        return;
    }
    if (feed->step != FEED_TAKE) feed->stored_time_ms = feed->cursor.time_ms;
    if (feed->step == FEED_MOVE) {
        feed->worth = feed->eager = false;
        feed->passed_count = 0;
        scan_again(feed);
        return;
    }
    if (feed_hold(feed, true)) feed_go(feed, feed->step == FEED_BEAT ? feed->resume : FEED_SCAN);
}

/* Write the lease, and except with TAKE the cursor, if the lease is as we know it. */
static void feed_write(struct client_feed *feed)
{
    struct buf lease = {0};
    uint8_t cursor[16];
    bool release = feed->step == FEED_RELEASE;
    buf_u64(&lease, release ? ASSIGNMENT_NOBODY : feed->owner);
    buf_u64(&lease, feed->step == FEED_TAKE ? ++feed->epoch : feed->epoch);
    buf_u64(&lease, ++feed->beat);
    if (release) overlap_save(&feed->overlap, &lease);
    put_u64(cursor, feed->cursor.index);
    put_u64(cursor + 8, (uint64_t)feed->cursor.time_ms);
    struct slice lease_key = slice_str("lease");
    struct txn_check check = {.kind = feed->lease_there ? TXN_IF_VERSION : TXN_IF_ABSENT,
                              .key = lease_key,
                              .number = feed->lease_there ? feed->lease_version : 0};
    struct txn_set sets[2] = {{.key = lease_key, .value = buf_bytes(&lease)},
                              {.key = slice_str("cursor"), .value = {cursor, sizeof(cursor)}}};
    struct txn txn = {.stream = slice_str(feed->stream),
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = feed->step == FEED_TAKE ? 1 : 2};
    feed->txn = (struct client_txn){.txn = &txn, .done = txn_done};
    feed->open = true;
    client_txn(feed->client, &feed->txn);
    buf_free(&lease);
}

/* ---- what there is to do ---- */

static bool is_lazy(const struct client_feed *feed)
{
    return feed->assignment != NULL && !feed->eager;
}

static bool beat_due(const struct client_feed *feed)
{
    uint64_t now_ms = env_now_ms(feed->client->env);
    if (!is_lazy(feed)) return now_ms - feed->beat_ms >= BEAT_MS;
    return feed->worth && now_ms - feed->beat_ms >= LAZY_AFTER_WRITE_MS &&
           now_ms - feed->worth_ms >= LAZY_AFTER_WORK_MS;
}

/* Whether a changed stream may have records after the stored cursor. The holder and its standby
 * must agree on this. */
static bool is_work(const struct client_feed *feed, const struct stream_head *head)
{
    return head->last > 0 && head->time_ms >= feed->stored_time_ms;
}

static void note_work(struct client_feed *feed)
{
    if (!feed->worth) feed->worth_ms = env_now_ms(feed->client->env);
    feed->worth = true;
}

/* False if only attributes or cursors have changed since the stream was last read. */
static bool has_new_records(const struct client_feed *feed, struct slice stream,
                            const struct stream_head *head)
{
    if (head->time_ms < feed->cursor.time_ms) return false;
    struct overlap_end known = overlap_find(&feed->overlap, stream);
    return head->last != known.seq || head->time_ms != known.time_ms;
}

/* The owner deals with what it was given; then comes step. */
static void feed_batch(struct client_feed *feed, enum feed_step step)
{
    feed->given_count = 0;
    feed->resume = step;
    feed_move(feed, FEED_GIVEN);
    feed->busy = true;
    feed->handlers->batch(feed->arg);
    feed->busy = false;
    if (feed->closed)
        feed_free(feed);
    else if (feed->step != FEED_GIVEN)
        feed_go(feed, feed->step); /* It said done at once. */
}

/* The scan goes on with step, after what is due. */
static void scan_on(struct client_feed *feed, enum feed_step step)
{
    if (feed->given_count >= GIVEN_MAX) {
        feed_batch(feed, step);
        return;
    }
    feed->resume = step;
    feed_go(feed, beat_due(feed) ? FEED_BEAT : step);
}

/* All of the scan was given. */
static void scan_end(struct client_feed *feed)
{
    if (feed->given_count > 0) {
        feed_batch(feed, FEED_MOVE);
    } else if (feed->worth && beat_due(feed)) {
        feed_go(feed, FEED_MOVE);
    } else {
        feed->cursor = feed->next; /* Nothing to do up to there: it is written with a later move. */
        feed->after.len = 0;
        feed_poll(feed, FEED_SCAN, IDLE_MS);
    }
}

/* Partition 0 stores all cursors. To protect it, the feeds of one name together write at most about
 * 1,000 cursors a second. */
static void cursor_move(struct client_feed *feed)
{
    bool allowed = env_now_ms(feed->client->env) - feed->beat_ms >= client_partitions(feed->client);
    feed->cursor = feed->next;
    if (allowed && (!is_lazy(feed) || beat_due(feed)))
        feed_write(feed);
    else
        scan_again(feed);
}

/* from: 0 for the stream's first page, which begins at the cursor's time. */
static struct store_query records_query(const struct client_feed *feed, struct slice stream,
                                        seq_t from)
{
    struct store_query query = {.kind = from == 0 ? STORE_RECORDS_AT : STORE_RECORDS,
                                .stream = stream,
                                .from = from == 0 ? (uint64_t)feed->cursor.time_ms : from,
                                .limit_count = PAGE_RECORDS,
                                .limit_bytes = from == 0 ? READ_AHEAD_PAGE_BYTES : PAGE_BYTES,
                                .hot_only = feed->handlers->cold != NULL};
    if (MUTANT(feed_skips) && from == 0 && feed->cursor.time_ms > 0) query.from++;
    return query;
}

/* Start reading the next streams of the page that have records. */
static void ahead_fill(struct client_feed *feed)
{
    while (feed->streams_left > 0 && read_ahead_has_room(&feed->ahead)) {
        struct stream_head head;
        feed->streams_left--;
        struct slice name = read_slice(&feed->streams, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&feed->streams, &head);
        feed->after.len = 0;
        buf_put(&feed->after, name.data, name.len);
        if (++feed->passed_count >= PAGE_STREAMS || is_work(feed, &head)) note_work(feed);
        if (head.last == 0) continue; /* As are the feeds' own streams. */
        if (feed->handlers->wanted != NULL && !feed->handlers->wanted(feed->arg, name, &head))
            continue;
        if (!has_new_records(feed, name, &head)) continue;
        struct store_query query = records_query(feed, name, 0);
        read_ahead_add(&feed->ahead, &query);
    }
}

/* The next stream of the page that has records, or the next page. */
static void stream_next(struct client_feed *feed)
{
    ahead_fill(feed);
    const struct store_query *next = read_ahead_first(&feed->ahead);
    if (next != NULL) {
        feed->name.len = 0;
        buf_put(&feed->name, next->stream.data, next->stream.len);
        feed->from = 0;
        scan_on(feed, FEED_RECORDS);
        return;
    }
    if (feed->changed.more)
        scan_on(feed, FEED_SCAN);
    else
        scan_end(feed);
}

/* Somebody else has the lease: it is taken when there was work for a while and no sign of them. */
static void look_judge(struct client_feed *feed)
{
    uint64_t now_ms = env_now_ms(feed->client->env);
    struct reader r = reader_of(buf_bytes(&feed->changed.streams));
    bool work = feed->changed.more;
    for (uint32_t i = 0; i < feed->changed.streams_count && !work; i++) {
        struct stream_head head;
        (void)read_slice(&r, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&r, &head);
        work = is_work(feed, &head);
    }
    if (!work) {
        feed->seen_ms = now_ms;
        feed->looked = feed->changed.index;
    }
    /* A holder without heartbeats never releases its lease. Once it has been idle for BEAT_MS, it
     * renews the lease before it reads a record, so taking the lease then repeats nothing. */
    bool idle_stranger = feed->assignment != NULL && !assignment_is_member_id(feed->holder) &&
                         !work && now_ms - feed->changed_ms >= BEAT_MS;
    bool stuck = now_ms - feed->seen_ms >= CLIENT_FEED_LEASE_MS;
    if (stuck && feed->role == ASSIGNED_STANDBY)
        feed->keep_ms = now_ms + ASSIGNMENT_STANDBY_HOLD_MS;
    if (stuck || (feed->role == ASSIGNED_PRIMARY && (idle_stranger || lease_is_free(feed))))
        feed_go(feed, FEED_TAKE);
    else if (awaits_handover(feed))
        feed_later(feed, FEED_READ, HANDOVER_POLL_MS);
    else
        feed_poll(feed, FEED_READ, feed->role == ASSIGNED_STANDBY ? STANDBY_WATCH_MS : WATCH_MS);
}

static void changed_done(struct client_changed *changed, int err)
{
    struct client_feed *feed = CONTAINER_OF(changed, struct client_feed, changed);
    if (!feed_back(feed, err)) return;
    if (err != 0) {
        feed_later(feed, FEED_READ, PAUSE_MS);
        return;
    }
    if (feed->step == FEED_LOOK) {
        look_judge(feed);
        return;
    }
    if (feed->first_page) feed->next = (struct cursor){changed->index, changed->time_ms};
    if (changed->more) note_work(feed);
    feed->streams = reader_of(buf_bytes(&changed->streams));
    feed->streams_left = changed->streams_count;
    stream_next(feed);
}

static void feed_scan(struct client_feed *feed)
{
    struct buf streams = feed->changed.streams;
    index_t since = feed->cursor.index;
    if (feed->step == FEED_LOOK && feed->looked > since) since = feed->looked;
    feed->first_page = feed->after.len == 0;
    if (feed->first_page) feed->scan_ms = env_now_ms(feed->client->env);
    overlap_prune(&feed->overlap, feed->cursor.time_ms);
    feed->changed = (struct client_changed){.part = feed->part,
                                            .since = since,
                                            .after = buf_bytes(&feed->after),
                                            .limit_count = PAGE_STREAMS,
                                            .streams = streams,
                                            .done = changed_done};
    feed->open = true;
    client_changed(feed->client, &feed->changed);
}

/* Give what came. False: the owner closed the feed. */
static bool records_give(struct client_feed *feed)
{
    const struct store_query *query = &feed->query.query;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct slice name = buf_bytes(&feed->name);
    struct overlap_end known = overlap_find(&feed->overlap, name), end = {0};
    feed->busy = true;
    for (uint32_t i = 0; i < query->rows_count && !feed->closed; i++) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed) break;
        feed->from = record.seq + 1;
        if (record.seq <= known.seq && record.time_ms <= known.time_ms) continue;
        end = (struct overlap_end){record.seq, record.time_ms};
        feed->given_count++;
        feed->handlers->record(feed->arg, name, &record);
    }
    if (end.seq != 0 && end.time_ms >= feed->next.time_ms) overlap_note(&feed->overlap, name, end);
    feed->busy = false;
    if (!feed->closed) return true;
    feed_free(feed);
    return false;
}

static void records_done(struct client_query *query, int err)
{
    struct client_feed *feed = CONTAINER_OF(query, struct client_feed, query);
    if (!feed_back(feed, err)) return;
    if (err == ERR_NO_STREAM) {
        stream_next(feed);
    } else if (err == ERR_COLD && query->query.hot_only) {
        feed->from = query->query.number + 1;
        feed->given_count++;
        feed->handlers->cold(feed->arg, buf_bytes(&feed->name), feed->cursor.time_ms,
                             query->query.number);
        scan_on(feed, FEED_RECORDS);
    } else if (err != 0) {
        /* Trimmed meanwhile: what is left of it comes anew with the scan. */
        feed_later(feed, FEED_READ, PAUSE_MS);
    } else if (records_give(feed)) {
        if (query->query.more)
            scan_on(feed, FEED_RECORDS);
        else
            stream_next(feed);
    }
}

static void ahead_ready(struct read_ahead *ahead)
{
    struct client_feed *feed = CONTAINER_OF(ahead, struct client_feed, ahead);
    if (!feed->awaits_ahead) return;
    feed->awaits_ahead = false;
    buf_free(&feed->query.query.rows);
    records_done(&feed->query, read_ahead_take(ahead, &feed->query.query));
}

static void ahead_turn_fired(struct env_timer *timer)
{
    ahead_ready(&CONTAINER_OF(timer, struct client_feed, ahead_turn)->ahead);
}

static void records_read(struct client_feed *feed)
{
    if (feed->from != 0) {
        struct store_query query = records_query(feed, buf_bytes(&feed->name), feed->from);
        feed_query(feed, &query, records_done);
        return;
    }
    feed->awaits_ahead = true;
    if (read_ahead_is_ready(&feed->ahead)) env_timer_start(feed->client->env, &feed->ahead_turn, 0);
}

static void feed_go(struct client_feed *feed, enum feed_step step)
{
    struct store_query query = {
        .stream = slice_str(feed->stream), .limit_count = PAGE_RECORDS, .limit_bytes = PAGE_BYTES};
    CHECK(!feed->open);
    feed_move(feed, step);
    if (step == FEED_SCAN) feed_move(feed, step = step_before_scan(feed));
    switch (step) {
        case FEED_READ:
            read_ahead_clear(&feed->ahead);
            if (feed->assignment != NULL)
                feed->generation = assignment_generation(feed->assignment);
            query.kind = STORE_ATTRIBUTES;
            feed_query(feed, &query, read_done);
            break;
        case FEED_TAKE:
            feed->after.len = 0;
            feed_write(feed);
            break;
        case FEED_MOVE:
            feed->after.len = 0;
            cursor_move(feed);
            break;
        case FEED_BEAT:
        case FEED_RELEASE:
            feed_write(feed);
            break;
        case FEED_LOOK:
            feed->after.len = 0;
            feed_scan(feed);
            break;
        case FEED_SCAN:
            feed_scan(feed);
            break;
        case FEED_RECORDS:
            records_read(feed);
            break;
        case FEED_GIVEN:
        case FEED_PARKED:
        case FEED_STEPS:
            break;
    }
}

/* ---- for the owner ---- */

static void feed_stream(char out[STREAM_BYTES_MAX], struct slice name, part_t part)
{
    snprintf(out, STREAM_BYTES_MAX, "sys/feed/%.*s/%u", (int)name.len, (const char *)name.data,
             (unsigned)part);
}

static struct client_feed *feed_create(struct client *client, struct slice name, part_t part,
                                       const struct feed_handlers *handlers, void *arg)
{
    CHECK(part < client_partitions(client));
    CHECK(name.len > 0);
    CHECK(name.len <= CLIENT_FEED_NAME_BYTES_MAX);
    struct client_feed *feed = mem_zero(sizeof(*feed));
    feed->client = client;
    feed->part = part;
    feed->handlers = handlers;
    feed->arg = arg;
    feed_stream(feed->stream, name, part);
    env_timer_init(&feed->timer, timer_fired);
    env_timer_init(&feed->ahead_turn, ahead_turn_fired);
    feed->ahead =
        (struct read_ahead){.client = client, .kind = READ_AHEAD_STREAMS, .ready = ahead_ready};
    return feed;
}

struct client_feed *client_feed_open(struct client *client, struct slice name, part_t part,
                                     const struct feed_handlers *handlers, void *arg)
{
    struct client_feed *feed = feed_create(client, name, part, handlers, arg);
    feed->owner = env_random(client->env);
    feed->role = ASSIGNED_PRIMARY;
    feed_go(feed, FEED_READ);
    return feed;
}

/* A feed that waits goes on at once. One with a request under way sees its role when that ends. */
static void assignment_changed(struct assignment_watch *watch)
{
    struct client_feed *feed = CONTAINER_OF(watch, struct client_feed, watch);
    enum assignment_role role =
        assignment_role(feed->assignment, slice_str(feed->stream), feed->wanted);
    bool can_take = role == ASSIGNED_PRIMARY && !feed->held && lease_is_free(feed);
    if (role == feed->role && !can_take) return;
    feed->role = role;
    feed->role_ms = feed->seen_ms = env_now_ms(feed->client->env);
    feed->keep_ms = 0;
    if (feed->step == FEED_PARKED)
        feed_later(feed, FEED_READ, 0);
    else if (env_timer_started(&feed->timer))
        feed_later(feed, feed->step, 0);
}

struct client_feed *assignment_feed_open(struct assignment *assignment, struct slice name,
                                         part_t part, uint32_t wanted,
                                         const struct feed_handlers *handlers, void *arg)
{
    struct client_feed *feed =
        feed_create(assignment_client(assignment), name, part, handlers, arg);
    feed->assignment = assignment;
    feed->owner = assignment_self(assignment);
    feed->wanted = wanted;
    feed->role = ASSIGNED_NONE;
    feed->step = FEED_PARKED;
    feed->watch.changed = assignment_changed;
    assignment_watch(assignment, &feed->watch);
    assignment_changed(&feed->watch);
    return feed;
}

void client_feed_done(struct client_feed *feed)
{
    CHECK(feed->step == FEED_GIVEN);
    feed_move(feed, feed->resume);
    if (feed->busy) return;
    feed->eager = true;
    feed_go(feed, feed->step);
}

void client_feed_close(struct client_feed *feed)
{
    CHECK(!feed->closed);
    feed->closed = true;
    if (feed->assignment != NULL) list_remove(&feed->watch.link);
    if (feed->assignment != NULL && feed->held) assignment_count_feed(feed->assignment, false);
    env_timer_stop(feed->client->env, &feed->timer);
    if (!feed->open && !feed->busy) feed_free(feed);
}

/* Records of the cursor's own millisecond would be given again. */
void client_feed_skip(struct client *client, struct slice name, const struct client_changed *upto,
                      struct client_txn *req)
{
    char stream[STREAM_BYTES_MAX];
    uint8_t cursor[16];
    feed_stream(stream, name, upto->part);
    put_u64(cursor, upto->index);
    put_u64(cursor + 8, (uint64_t)upto->time_ms + 1);
    const struct txn_set sets[] = {{.key = slice_str("lease"), .flags = TXN_SET_DROP},
                                   {.key = slice_str("cursor"), .value = {cursor, sizeof(cursor)}}};
    const struct txn txn = {.stream = slice_str(stream), .sets = sets, .sets_count = 2};
    req->txn = &txn;
    client_txn(client, req);
    req->txn = NULL;
}
