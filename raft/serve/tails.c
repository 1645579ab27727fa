/* raft/serve/tails.c -- see tails.h. Here: connections, subscribers, streams; tails_point.c moves
 * them.
 *
 * Happy path: an open makes a subscriber at a point of its own, which is confirmed and read. A
 * change marks its stream dirty; at the end of the turn the resting points of dirty streams read
 * on.
 *
 * Failure: when leadership ends, all tails of the partition end, so that nobody listens to a
 * deposed leader. If they are many, that takes several turns, in which they still hear only what is
 * committed. Streams whose last point went are freed with the dirty ones. */
#include "raft/serve/tails.h"

#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "log/store/feed.h"
#include "log/stream/row.h"
#include "raft/serve/tails_impl.h"

/* ---- streams ---- */

void stream_dirty(struct tails_stream *stream)
{
    struct tails *tails = stream->tails;
    if (stream->dirty) return;
    stream->dirty = true;
    stream->next_dirty = tails->dirty;
    tails->dirty = stream;
    env_defer(tails->env, &tails->pump);
}

/* The low bits of hash64(name) are the same for all streams of a partition. */
static uint64_t stream_hash(struct slice name)
{
    return hash64(name) >> 16;
}

static struct tails_stream *stream_find(const struct tails *tails, struct slice name)
{
    if (tails->streams_count == 0) return NULL;
    const struct table *streams = &tails->by_part[partition_of(name, tails->parts_count)].streams;
    struct table_link *link = table_find(streams, stream_hash(name));
    for (; link != NULL; link = table_find_next(link)) {
        struct tails_stream *stream = CONTAINER_OF(link, struct tails_stream, link);
        if (slice_equal(stream->name, name)) return stream;
    }
    return NULL;
}

static struct tails_stream *stream_get(struct tails *tails, struct slice name)
{
    struct tails_stream *stream = stream_find(tails, name);
    if (stream != NULL) return stream;
    stream = mem_alloc(sizeof(*stream) + name.len);
    *stream = (struct tails_stream){.tails = tails,
                                    .part = partition_of(name, tails->parts_count),
                                    .name = {memcpy(stream + 1, name.data, name.len), name.len}};
    table_add(&tails->by_part[stream->part].streams, &stream->link, stream_hash(name));
    tails->streams_count++;
    list_init(&stream->watch_link);
    if (name.len >= FEED_WATCH_BYTES && slice_starts(name, FEED_WATCH))
        list_append(&tails->by_part[stream->part].watches, &stream->watch_link);
    return stream;
}

static void stream_free(struct tails_stream *stream)
{
    CHECK(stream->points == NULL);
    table_remove(&stream->tails->by_part[stream->part].streams, &stream->link);
    stream->tails->streams_count--;
    list_remove(&stream->watch_link);
    buf_free(&stream->changes);
    free(stream);
}

/* ---- what changed ---- */

static void change_note(struct tails_stream *stream, uint8_t cursor, struct slice key)
{
    buf_varint(&stream->changes, stream->changes_to);
    buf_varint(&stream->changes, key.len + 1);
    buf_u8(&stream->changes, cursor);
    buf_put(&stream->changes, key.data, key.len);
}

/* Note what a transaction that was applied may have changed. */
static void changes_note(struct tails_stream *stream, const struct applied_txn *applied)
{
    const struct txn *txn = applied->txn;
    uint64_t version = applied->head->version;
    /* The first one, or others came in between by an install: what was before is not known. */
    if (stream->changes_to + 1 != version || stream->changes.len > TAILS_CHANGES_BYTES) {
        stream->changes.len = 0;
        stream->changes_from = version - 1;
    }
    stream->changes_to = version;
    for (unsigned i = 0; i < txn->sets_count; i++)
        change_note(stream, 0, txn->sets[i].key);
    for (unsigned i = 0; i < txn->advances_count; i++)
        change_note(stream, 1, txn->advances[i].key);
    if (txn->trim != 0) change_note(stream, 0, slice_str(TXN_TRIMMED));
    if (txn->hide != 0) change_note(stream, 0, slice_str(TXN_HIDDEN));
}

/* Where the changes after version `from` begin. */
static size_t changes_find(const struct tails_stream *stream, uint64_t from)
{
    struct reader r = reader_of(buf_bytes(&stream->changes));
    size_t at = 0;
    while (reader_left(&r) > 0 && read_varint(&r) <= from) {
        (void)read_slice(&r, KEY_BYTES_MAX + 1);
        at = stream->changes.len - reader_left(&r);
    }
    return at;
}

bool stream_changes(const struct tails_stream *stream, uint64_t from, struct buf *out)
{
    if (from < stream->changes_from || from > stream->changes_to) return false;
    struct reader r = reader_of(buf_bytes(&stream->changes));
    (void)read_bytes(&r, changes_find(stream, from));
    while (reader_left(&r) > 0) {
        (void)read_varint(&r);
        buf_slice(out, read_slice(&r, KEY_BYTES_MAX + 1));
    }
    return true;
}

/* Forget what all who keep up were told. */
static void changes_trim(struct tails_stream *stream)
{
    uint64_t told = stream->changes_to;
    for (const struct point *point = stream->points; point != NULL; point = point->next)
        if (!point->heads && !point->paused && point->version < told) told = point->version;
    if (told <= stream->changes_from) return;
    size_t at = changes_find(stream, told), left = stream->changes.len - at;
    if (left > 0) memmove(stream->changes.data, stream->changes.data + at, left);
    stream->changes.len = left;
    stream->changes_from = told;
    if (stream->changes.len == 0) buf_free(&stream->changes);
}

static void pump_run(struct env_task *task)
{
    struct tails *tails = CONTAINER_OF(task, struct tails, pump);
    while (tails->dirty != NULL) {
        struct tails_stream *stream = tails->dirty;
        tails->dirty = stream->next_dirty;
        struct point *next;
        changes_trim(stream);
        for (struct point *point = stream->points; point != NULL; point = next) {
            next = point->next;
            point_pump(point);
        }
        stream->dirty = false;
        if (stream->points == NULL) stream_free(stream);
    }
}

static void watches_signal(struct tails *tails, struct slice name, index_t index)
{
    struct list *watches = &tails->by_part[partition_of(name, tails->parts_count)].watches;
    for (struct list *link = watches->next; link != watches; link = link->next) {
        struct tails_stream *watch = CONTAINER_OF(link, struct tails_stream, watch_link);
        if (watch->signaled == index ||
            !slice_begins(name, slice_from(watch->name, FEED_WATCH_BYTES)))
            continue;
        watch->signaled = index;
        tails_signal(tails, &(struct wire_signal){.stream = watch->name});
    }
}

void tails_applied(struct tails *tails, const struct applied_txn *applied)
{
    if (!applied->changed || tails->streams_count == 0) return;
    if (applied->txn->records_count > 0)
        watches_signal(tails, applied->txn->stream, applied->head->index);
    struct tails_stream *stream = stream_find(tails, applied->txn->stream);
    if (stream == NULL) return;
    stream->version = applied->head->version;
    changes_note(stream, applied);
    stream_dirty(stream);
}

/* ---- subscribers ---- */

bool tails_conn_full(const struct tails_conn *c)
{
    return env_conn_backlog(c->tails->env, c->conn) > TAILS_BACKLOG_BYTES;
}

void sub_tell(const struct tails_sub *sub, struct slice events)
{
    struct buf *out = env_conn_out(sub->conn->tails->env, sub->conn->conn);
    size_t at = frame_begin(out, WIRE_TAIL_EVENTS);
    wire_events_begin(sub->id, out);
    buf_put(out, events.data, events.len);
    frame_end(out, at);
}

void sub_tell_sessions(struct tails_sub *sub)
{
    const struct tails_stream *stream = sub->point->stream;
    struct buf events = {0};
    sessions_list(stream->tails->sessions, stream->part, stream->name, &events);
    if (events.len > 0) sub_tell(sub, buf_bytes(&events));
    buf_free(&events);
    sub->missed = false;
}

static uint64_t sub_hash(uint64_t id)
{
    return hash64((struct slice){&id, sizeof(id)});
}

static struct tails_sub *sub_find(const struct tails_conn *c, uint64_t id)
{
    struct table_link *link = table_find(&c->subs_table, sub_hash(id));
    for (; link != NULL; link = table_find_next(link)) {
        struct tails_sub *sub = CONTAINER_OF(link, struct tails_sub, link);
        if (sub->id == id) return sub;
    }
    return NULL;
}

static void sub_free(struct tails_sub *sub)
{
    table_remove(&sub->conn->subs_table, &sub->link);
    list_remove(&sub->part_link);
    sub->conn->tails->count--;
    *sub->at = sub->next;
    if (sub->next != NULL) sub->next->at = sub->at;
    point_leave(sub);
    free(sub);
}

static void say_ended(const struct tails_conn *c, uint64_t id, part_t part, int err)
{
    const struct tails *tails = c->tails;
    struct wire_end end = {.id = id, .err = err};
    const struct part *replica = tails->parts[part];
    if (replica != NULL && !part_leads(replica)) {
        end.leader = part_leader_node(replica);
        end.term = part_term(replica);
    }
    struct buf *out = env_conn_out(tails->env, c->conn);
    size_t at = frame_begin(out, WIRE_TAIL_ENDED);
    wire_tail_ended_encode(&end, out);
    frame_end(out, at);
}

void sub_end(struct tails_sub *sub, int err)
{
    say_ended(sub->conn, sub->id, sub->point->stream->part, err);
    sub_free(sub);
}

static void refusal_note(struct tails *tails, uint64_t *count)
{
    ++*count;
    tails->full_until_ms = env_now_ms(tails->env) + TAILS_FULL_MS;
}

int tails_open(struct tails_conn *c, const struct wire_tail_open *m)
{
    struct tails *tails = c->tails;
    CHECK(c->conn != NULL);
    if (sub_find(c, m->tail) != NULL) return ERR_INVAL;
    part_t part = partition_of(m->stream, tails->parts_count);
    int err = tails->parts[part] == NULL ? ERR_NOT_LEADER : 0;
    if (tails->stopped) err = ERR_NO_LEADER;
    if (err == 0 && tails->count >= tails->limit) {
        err = ERR_BUSY;
        refusal_note(tails, &tails->refused_count);
    }
    if (err != 0) {
        say_ended(c, m->tail, part, err);
        return 0;
    }
    struct tails_sub *sub = mem_zero(sizeof(*sub));
    sub->conn = c;
    sub->id = m->tail;
    sub->sessions = (m->flags & WIRE_TAIL_SESSIONS) != 0;
    sub->next = c->subs;
    sub->at = &c->subs;
    if (sub->next != NULL) sub->next->at = &sub->next;
    c->subs = sub;
    table_add(&c->subs_table, &sub->link, sub_hash(m->tail));
    list_init(&sub->part_link);
    list_append(&tails->by_part[part].subs, &sub->part_link);
    tails->count++;
    bool heads = (m->flags & WIRE_TAIL_HEADS) != 0;
    struct point *point = point_create(stream_get(tails, m->stream), heads, m->seq, m->version);
    point_join(point, sub);
    point_confirm(point);
    return 0;
}

void tails_close(struct tails_conn *c, uint64_t tail)
{
    struct tails_sub *sub = sub_find(c, tail);
    if (sub != NULL) sub_free(sub);
}

void tails_conn_begin(struct tails_conn *c, struct tails *tails, struct env_conn *conn,
                      uint64_t client)
{
    *c = (struct tails_conn){.tails = tails, .conn = conn, .client = client};
}

void tails_conn_end(struct tails_conn *c)
{
    while (c->subs != NULL)
        sub_free(c->subs);
    table_free(&c->subs_table);
    c->conn = NULL;
}

/* Comes after nearly every turn that wrote: looks at subscribers only when some are behind. */
void tails_conn_drained(struct tails_conn *c)
{
    if (!c->behind) return;
    c->behind = false;
    for (struct tails_sub *sub = c->subs; sub != NULL; sub = sub->next) {
        if (tails_conn_full(c)) {
            c->behind = true; /* The next drain goes on. */
            return;
        }
        if (sub->missed && sub->point->started) sub_tell_sessions(sub);
        if (!sub->point->paused) continue;
        sub->point->paused = false;
        stream_dirty(sub->point->stream);
    }
}

/* ---- signals and sessions ---- */

/* To all who follow the stream, or to those alone who want sessions. */
static void publish(struct tails *tails, struct slice name, const struct wire_event *event,
                    bool session)
{
    struct tails_stream *stream = stream_find(tails, name);
    if (stream == NULL) return;
    tails->events.len = 0;
    wire_event_encode(event, &tails->events);
    for (struct point *point = stream->points; point != NULL; point = point->next) {
        if (!point->started) continue; /* They hear of all who are there when they start. */
        for (struct tails_sub *sub = point->subs; sub != NULL; sub = sub->point_next) {
            if (session && !sub->sessions) continue;
            if (!tails_conn_full(sub->conn)) {
                sub_tell(sub, buf_bytes(&tails->events));
            } else if (session) {
                sub->missed = true;
                sub->conn->behind = true;
            }
        }
    }
}

void tails_signal(struct tails *tails, const struct wire_signal *m)
{
    struct wire_event event = {.kind = WIRE_EVENT_SIGNAL, .payload = m->payload};
    publish(tails, m->stream, &event, false);
    if (MUTANT(signal_doubled)) publish(tails, m->stream, &event, false);
}

void tails_claim(struct tails_conn *c, const struct wire_claim *m)
{
    struct tails *tails = c->tails;
    if (tails->stopped) return;
    if (!sessions_claim(tails->sessions, partition_of(m->stream, tails->parts_count), c->client, m))
        refusal_note(tails, &tails->claims_refused_count);
}

static void session_told(void *arg, struct slice stream, const struct wire_event *event)
{
    publish(arg, stream, event, true);
}

static void sessions_settled(void *arg, part_t part)
{
    struct tails *tails = arg;
    struct list *subs = &tails->by_part[part].subs;
    for (struct list *link = subs->next; link != subs; link = link->next) {
        struct tails_sub *sub = CONTAINER_OF(link, struct tails_sub, part_link);
        if (!sub->sessions || !sub->point->started) continue;
        if (!tails_conn_full(sub->conn)) {
            sub_tell_sessions(sub);
            continue;
        }
        sub->missed = true;
        sub->conn->behind = true;
    }
}

/* ---- leadership and life ---- */

void tails_work(struct tails *tails)
{
    while (!list_empty(&tails->ending) || !list_empty(&tails->starting)) {
        if (tails->turn_count >= TAILS_TURN_MAX && !tails->stopped && !MUTANT(tails_unpaced))
            return;
        if (tails->turn_count++ == 0) env_timer_start(tails->env, &tails->next_turn, 1);
        if (!list_empty(&tails->ending))
            sub_end(CONTAINER_OF(tails->ending.next, struct tails_sub, part_link), ERR_NO_LEADER);
        else
            point_start(CONTAINER_OF(tails->starting.next, struct point, queue_link));
    }
}

static void next_turn_fired(struct env_timer *timer)
{
    struct tails *tails = CONTAINER_OF(timer, struct tails, next_turn);
    tails->turn_count = 0;
    tails_work(tails);
}

void tails_leading(struct tails *tails, part_t part, bool leading)
{
    sessions_leading(tails->sessions, part, leading);
    if (leading) return;
    list_splice(&tails->ending, &tails->by_part[part].subs);
    tails_work(tails);
}

size_t tails_limit(size_t memory_bytes)
{
    size_t limit = memory_bytes / TAILS_MEMORY_BYTES;
    return limit > TAILS_LIMIT_MIN ? limit : TAILS_LIMIT_MIN;
}

struct tails *tails_create(struct env *env, size_t limit)
{
    struct tails *tails = mem_zero(sizeof(*tails));
    struct sessions_hooks hooks = {session_told, sessions_settled, tails};
    tails->env = env;
    tails->limit = limit != 0 ? limit : TAILS_LIMIT_MIN;
    tails->sessions = sessions_create(env, &hooks, tails->limit * 5 / 2);
    env_task_init(&tails->pump, ENV_PHASE_WORK, pump_run);
    env_timer_init(&tails->next_turn, next_turn_fired);
    list_init(&tails->ending);
    list_init(&tails->starting);
    for (unsigned i = 0; i < PARTITIONS_MAX; i++) {
        list_init(&tails->by_part[i].subs);
        list_init(&tails->by_part[i].watches);
    }
    return tails;
}

void tails_join(struct tails *tails, struct part *const *parts, unsigned parts_count)
{
    CHECK(tails->parts == NULL);
    tails->parts = parts;
    tails->parts_count = parts_count;
}

void tails_stop(struct tails *tails)
{
    tails->stopped = true;
    for (unsigned i = 0; i < tails->parts_count; i++) {
        sessions_leading(tails->sessions, (part_t)i, false);
        list_splice(&tails->ending, &tails->by_part[i].subs);
    }
    tails_work(tails);
}

static void streams_free(struct table *streams)
{
    for (struct table_link *link = table_next(streams, NULL), *next; link != NULL; link = next) {
        struct tails_stream *stream = CONTAINER_OF(link, struct tails_stream, link);
        next = table_next(streams, link);
        stream->dirty = true; /* So that its last point does not queue it. */
        while (stream->points != NULL)
            point_destroy(stream->points);
        stream_free(stream);
    }
    table_free(streams);
}

void tails_destroy(struct tails *tails)
{
    CHECK(tails->count == 0);
    for (unsigned i = 0; i < tails->parts_count; i++)
        streams_free(&tails->by_part[i].streams);
    env_undefer(tails->env, &tails->pump);
    env_timer_stop(tails->env, &tails->next_turn);
    sessions_destroy(tails->sessions);
    buf_free(&tails->events);
    free(tails);
}

void tails_stats(const struct tails *tails, struct tails_stats *out)
{
    *out = (struct tails_stats){.tails_count = tails->count,
                                .tails_limit = tails->limit,
                                .sessions_count = sessions_count(tails->sessions),
                                .tails_refused = tails->refused_count,
                                .claims_refused = tails->claims_refused_count,
                                .full = env_now_ms(tails->env) < tails->full_until_ms};
}
