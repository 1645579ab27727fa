/* chatd/db/timers.c -- see timers.h. */
#include "chatd/db/timers.h"

#include <stdio.h>

#include "chatd/db/chat_codec.h"
#include "chatd/db/conflicts.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum { HEADER_BYTES_MAX = 512 }; /* The largest TIMER_HEADER attribute, including its key. */
/* Added to the stored state of a series. */
enum { STATE_REPEATS = TIMER_FAILED + 1 };

static struct slice slot_key(struct task *task, const char *prefix, const struct timer *timer,
                             const char *suffix)
{
    return task_format(task, "%s%02u%s", prefix, timer->slot, suffix);
}

/* ---- reading ---- */

static int decode_header(struct slice value, uint64_t epoch, struct timer *timer)
{
    struct reader r = reader_of(value);
    timer->id = read_slice(&r, ID_BYTES_MAX);
    uint64_t state = read_bounded(&r, STATE_REPEATS + TIMER_FAILED);
    timer->state = (enum timer_state)(state % STATE_REPEATS);
    timer->at_ms = (int64_t)read_bounded(&r, INT64_MAX / 2);
    timer->failed_ms = (int64_t)read_bounded(&r, INT64_MAX / 2);
    timer->epoch = read_varint(&r);
    timer->order = read_varint(&r);
    timer->origin = read_u64(&r);
    timer->error = read_slice(&r, ID_BYTES_MAX);
    timer->chat = read_slice(&r, CHAT_BYTES_MAX);
    if (state >= STATE_REPEATS) {
        timer->repeat = recurrence_decode(&r);
        timer->fired_ms = (int64_t)read_bounded(&r, INT64_MAX / 2);
        timer->posted = read_bounded(&r, 1);
    }
    timer->source = source_decode(&r);
    if (timer->epoch != epoch && timer->chat.len > 0 && timer->error.len == 0 && !timer->posted) {
        timer->state = TIMER_REFUSED;
        timer->error = slice_str("RESTORED");
    }
    return r.failed ? ERR_CORRUPT : 0;
}

int timers_read(struct task *task, struct slice user, struct timers **out)
{
    struct timers *timers = task_alloc(task, sizeof(*timers));
    timers->user = user;
    timers->stream = db_name(task, TIMERS_STREAM, user);
    struct store_query query =
        query_attributes(timers->stream, slice_str(TIMER_HEADER), TIMERS_MAX);
    query.limit_bytes = TIMERS_MAX * HEADER_BYTES_MAX;
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    timers->last = query.head.last;
    for (unsigned slot = 0; slot < TIMERS_MAX; slot++)
        timers->slots[slot].slot = slot;
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);) {
        uint64_t slot;
        if (!slice_number(slice_from(item.key, strlen(TIMER_HEADER)), &slot) ||
            slot >= TIMERS_MAX ||
            decode_header(item.value, client_epoch(task->client), &timers->slots[slot]) != 0)
            return ERR_CORRUPT;
        timers->slots[slot].version = item.version;
    }
    *out = timers;
    return 0;
}

int timer_read_content(struct task *task, const struct timers *timers, struct timer *timer)
{
    struct txn_check unchanged = {TXN_IF_VERSION, slot_key(task, TIMER_HEADER, timer, ""),
                                  .number = timer->version};
    struct slice key = slot_key(task, TIMER_DETAILS, timer, "");
    struct store_query query = query_attributes(timers->stream, key, 2);
    query.checks = &unchanged;
    query.checks_count = 1;
    int err = db_query(task, &query);
    if (err != 0) return err;
    struct slice rows = buf_bytes(&query.rows);
    struct reader r = reader_of(find_item(rows, key).value);
    timer->thread = read_varint(&r);
    timer->mentions = read_slice(&r, VALUE_BYTES_MAX);
    timer->text = read_slice(&r, VALUE_BYTES_MAX);
    timer->body = find_item(rows, slot_key(task, TIMER_DETAILS, timer, TIMER_BODY)).value;
    return r.failed ? ERR_CORRUPT : 0;
}

void timer_write(const struct timer *timer, struct buf *out)
{
    out_object(out);
    out_key_string(out, "id", timer->id);
    out_key_uint(out, "at", (uint64_t)timer->at_ms);
    if (timer->chat.len > 0) {
        out_key_string(out, "c", timer->chat);
        out_key_raw(out, "b", timer->body);
    }
    if (timer->thread != 0) out_key_uint(out, "th", timer->thread);
    if (timer->mentions.len > 0) out_key_raw(out, "ment", timer->mentions);
    if (timer->text.len > 0)
        out_key_string(out, timer->chat.len > 0 ? "notice" : "text", timer->text);
    if (timer_repeats(timer)) {
        out_key(out, "repeat");
        recurrence_write(&timer->repeat, out);
    }
    if (timer->error.len > 0) out_key_string(out, "error", timer->error);
    out_object_end(out);
}

bool reminder_belongs_to(const struct record_view *record, struct slice user)
{
    /* Comparing the raw JSON is safe: ids contain no characters that JSON escapes. */
    struct slice owner;
    return slice_is(producer_user(record->producer), REMINDER_BOT) &&
           scan_member(event_body(record), REMINDER_OWNER, &owner) && owner.len >= 2 &&
           slice_equal(slice_range(owner, 1, owner.len - 1), user);
}

/* ---- writing ---- */

static void encode_header(const struct timer *timer, struct buf *out)
{
    buf_slice(out, timer->id);
    buf_varint(out, timer->state + (timer_repeats(timer) ? STATE_REPEATS : 0U));
    buf_varint(out, (uint64_t)timer->at_ms);
    buf_varint(out, (uint64_t)timer->failed_ms);
    buf_varint(out, timer->epoch);
    buf_varint(out, timer->order);
    buf_u64(out, timer->origin);
    buf_slice(out, timer->error);
    buf_slice(out, timer->chat);
    if (timer_repeats(timer)) {
        recurrence_encode(&timer->repeat, out);
        buf_varint(out, (uint64_t)timer->fired_ms);
        buf_varint(out, timer->posted);
    }
    source_encode(&timer->source, out);
}

struct db_txn *timer_txn(struct task *task, const struct timers *timers, const struct timer *timer,
                         enum timer_change change)
{
    struct db_txn *txn = db_txn(task, timers->stream);
    struct buf *header = task_buf(task), *details = task_buf(task);
    struct slice key = slot_key(task, TIMER_HEADER, timer, "");
    if (change != TIMER_REMOVAL) encode_header(timer, header);
    db_if_version(txn, key, timer->version);
    db_set_or_drop(txn, key, buf_bytes(header));
    if (change == TIMER_STATE) return txn;
    if (change == TIMER_CONTENT) {
        buf_varint(details, timer->thread);
        buf_slice(details, timer->mentions);
        buf_slice(details, timer->text);
    }
    db_set_or_drop(txn, slot_key(task, TIMER_DETAILS, timer, ""), buf_bytes(details));
    db_set_or_drop(txn, slot_key(task, TIMER_DETAILS, timer, TIMER_BODY),
                   change == TIMER_CONTENT ? timer->body : slice_str(""));
    return txn;
}

void timers_announce(struct task *task, struct slice user)
{
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, user));
    db_if_absent(txn, slice_str(USER_ERASED));
    db_set(txn, slice_str(USER_TIMERS), slice_str(VALUE_SET));
    db_commit_later(txn);
}

struct slice timer_shard_stream(unsigned shard, char out[SCHEMA_NAME_BYTES])
{
    snprintf(out, SCHEMA_NAME_BYTES, TIMER_INDEX_STREAM "%u", shard);
    return slice_str(out);
}

int timers_wake(struct task *task, struct slice user)
{
    char name[SCHEMA_NAME_BYTES];
    struct db_txn *txn = db_txn(task, timer_shard_stream(hash64(user) % TIMER_SHARDS, name));
    db_set(txn, db_name(task, TIMER_INDEX_USER, user), db_time(task, 0));
    return db_commit(txn);
}

/* The stream is the user's own, or that of their timers. */
static int finish_timers(struct task *task, const struct intent *intent)
{
    struct slice user = intent->stream;
    (void)slice_split(&user, '/');
    if (slice_starts(intent->stream, TIMERS_STREAM)) timers_announce(task, user);
    return timers_wake(task, user);
}

const struct intent_kind TIMERS_INTENT = {"timers", .run = finish_timers};

bool timer_hold(struct timer *timer)
{
    bool pending = timer->state == TIMER_WAITING || timer->state == TIMER_FIRING;
    bool has_notice = timer->chat.len > 0 && timer->text.len > 0;
    if (has_notice) timer->text.len = 0;
    if (!pending) return has_notice;
    bool maybe_sent = timer->state == TIMER_FIRING && timer->chat.len > 0;
    timer->error = slice_str(maybe_sent ? "UNKNOWN" : "LOGOUT");
    timer->state = TIMER_REFUSED;
    return true;
}

static int try_hold(struct task *task, struct slice user, seq_t last, struct grant_source kept)
{
    struct timers *timers;
    bool held = false;
    int err = timers_read(task, user, &timers);
    for (unsigned slot = 0; slot < TIMERS_MAX && err == 0; slot++) {
        struct timer *timer = &timers->slots[slot];
        if (timer->chat.len == 0) continue;
        held = true;
        if (timer->order >= last || source_same_session(timer->source, kept)) continue;
        err = timer_read_content(task, timers, timer);
        if (err == 0 && timer_hold(timer))
            err = db_commit(timer_txn(task, timers, timer, TIMER_CONTENT));
    }
    return err == 0 && held ? timers_wake(task, user) : err;
}

int timers_hold(struct task *task, struct slice user, seq_t last, struct grant_source kept)
{
    return RETRY_CONFLICTS(task, try_hold(task, user, last, kept));
}
