/* chatd/timers/fire.c -- see fire.h. */
#include "chatd/timers/fire.h"

#include <inttypes.h>
#include <stdlib.h>

#include "chatd/db/timers.h"
#include "chatd/live/source.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/rpc.h"
#include "chatd/timers/reminder.h"
#include "log/base/bytes.h"

enum {
    /* A scheduled message that is overdue by more than this is not sent. Its author is notified
     * instead. */
    LATE_MS = 24 * 3600 * 1000,
};
#define FAILED_KEPT_MS (INT64_C(30) * 24 * 3600 * 1000)
#define DEFAULT_NOTICE "A scheduled message could not be sent. It is kept for 30 days."
#define DEFAULT_SERIES_NOTICE \
    "A repeating message could not be sent, and has stopped. It is kept for 30 days."
#define REMINDER_NOTICE \
    "A reminder was held back, because the login that set it has ended. It is kept for 30 days."

struct firing {
    struct task *task;
    struct worker *worker;
    struct timers *timers;
    int64_t now_ms;
    uint32_t after_ms; /* The retry delay requested by the last failed send. */
};

static int store(const struct firing *firing, struct timer *timer, enum timer_change change)
{
    struct db_txn *txn = timer_txn(firing->task, firing->timers, timer, change);
    int err = db_commit(txn);
    if (err == 0) timer->version = change == TIMER_REMOVAL ? 0 : txn->outcome.version;
    return err;
}

static int move(const struct firing *firing, struct timer *timer, enum timer_state state)
{
    timer->state = state;
    return store(firing, timer, TIMER_STATE);
}

/* An occurrence's key includes `fired_ms`, because a wrong clock may have fired it too early, and
 * it must then fire again when its time has come. */
static struct slice key_of(struct task *task, const struct timer *timer)
{
    if (!timer_repeats(timer)) return task_format(task, "timer %016" PRIx64, timer->origin);
    return task_format(task, "timer %016" PRIx64 " %" PRIx64 " %" PRIx64, timer->origin,
                       (uint64_t)timer->at_ms, (uint64_t)timer->fired_ms);
}

/* Remove a timer that has fired, or move a series to its next occurrence. */
static int finish(const struct firing *firing, struct timer *timer)
{
    if (!timer_repeats(timer)) return store(firing, timer, TIMER_REMOVAL);
    timer->fired_ms = firing->now_ms > timer->at_ms ? firing->now_ms : timer->at_ms;
    timer->at_ms = recurrence_next(&timer->repeat, timer->fired_ms);
    timer->posted = true;
    return move(firing, timer, TIMER_WAITING);
}

/* Return the time at which a series should fire next, which differs from `at_ms` after the clock
 * has been wrong. If the series last fired in the future, it goes back to the present. It keeps
 * `fired_ms`, because the clock may be wrong now rather than then. If the clock returns to
 * `fired_ms`, the series therefore continues from there, and repeats nothing. `now_ms` is
 * this machine's time, because the nodes' timestamps never go back. */
static int64_t corrected_time_ms(const struct timer *timer, int64_t now_ms)
{
    if (!timer_repeats(timer) || timer->state != TIMER_WAITING) return timer->at_ms;
    if (timer->at_ms <= timer->fired_ms && timer->fired_ms <= now_ms)
        return recurrence_next(&timer->repeat, timer->fired_ms);
    if (timer->fired_ms - now_ms <= CLOCK_SETBACK_MS) return timer->at_ms;
    int64_t next_ms = recurrence_next(&timer->repeat, now_ms);
    return next_ms < timer->at_ms ? next_ms : timer->at_ms;
}

static int correct_series(const struct firing *firing, struct timers_round *round)
{
    for (unsigned slot = 0; slot < TIMERS_MAX; slot++) {
        struct timer *timer = &firing->timers->slots[slot];
        int64_t at_ms = corrected_time_ms(timer, env_wall_ms(firing->task->env));
        round->has_series |= timer_repeats(timer);
        if (at_ms == timer->at_ms) continue;
        timer->at_ms = at_ms;
        int err = store(firing, timer, TIMER_STATE);
        if (err != 0) return err;
        timers_announce(firing->task, firing->timers->user);
    }
    return 0;
}

/* ---- scheduled messages ---- */

/* Notify the author that the message was not sent. The deduplication key includes `order`, which
 * changes on rescheduling, so each failure gets its own notification. */
static int notify_failure(const struct firing *firing, struct timer *timer)
{
    struct slice key =
        task_format(firing->task, "refused %016" PRIx64 " %" PRIu64, timer->origin, timer->order);
    /* An intruder may have written the text of a timer that is held. */
    bool custom = timer->text.len > 0 && !slice_is(timer->error, "LOGOUT");
    struct slice standard = slice_str(timer->chat.len == 0   ? REMINDER_NOTICE
                                      : timer_repeats(timer) ? DEFAULT_SERIES_NOTICE
                                                             : DEFAULT_NOTICE);
    int err =
        reminder_post(firing->task, firing->timers->user, key, custom ? timer->text : standard);
    timer->failed_ms = firing->now_ms;
    return err != 0 ? err : move(firing, timer, TIMER_FAILED);
}

static int refuse(const struct firing *firing, struct timer *timer, struct slice error)
{
    timer->error = error;
    int err = move(firing, timer, TIMER_REFUSED);
    return err != 0 ? err : notify_failure(firing, timer);
}

static struct reply send_as_owner(const struct firing *firing, const struct timer *timer)
{
    struct buf *fields = task_buf(firing->task);
    out_object(fields);
    out_key_string(fields, "c", timer->chat);
    out_key_string(fields, "key", key_of(firing->task, timer));
    out_key_string(fields, "k", slice_str("msg"));
    out_key_bool(fields, "scheduled", true);
    /* A note to self stays unread, because its author is also its reader. */
    struct slice a, b;
    bool to_self = chat_parse(timer->chat, &a, &b) == CHAT_DIRECT && slice_equal(a, b);
    out_key_bool(fields, "keep_unread", !to_self);
    out_key_raw(fields, "b", timer->body);
    if (timer->thread != 0) out_key_uint(fields, "th", timer->thread);
    if (timer->mentions.len > 0) out_key_raw(fields, "ment", timer->mentions);
    out_object_end(fields);
    return rpc_call(firing->task, firing->worker, firing->timers->user, "send", buf_bytes(fields));
}

static int fire_message(struct firing *firing, struct timer *timer)
{
    bool untried = timer->state == TIMER_WAITING;
    struct slice unknown = slice_str(fault_name(FAULT_UNKNOWN));
    if (firing->now_ms - timer->at_ms > LATE_MS && !timer_repeats(timer))
        return refuse(firing, timer, untried ? slice_str("LATE") : unknown);
    /* Write TIMER_FIRING on every attempt. That changes the timer's version, so an earlier attempt
     * that is still running can no longer record its outcome. */
    int err = move(firing, timer, TIMER_FIRING);
    if (err != 0) return err;
    struct reply reply = send_as_owner(firing, timer);
    if (reply.status == 200) return finish(firing, timer);
    struct slice error, used;
    /* If the reply has no error type (`t`), the worker has stopped. */
    if (!scan_member(reply.body, "t", &error)) return ERR_CANCELED;
    error = slice_range(error, 1, error.len - 1);
    bool limited = slice_is(error, fault_name(FAULT_RATE));
    /* The message is certainly unsent if this was the first attempt, or if the log store itself
     * rejected it (`used` in the reply). Otherwise, an earlier attempt may have sent it. */
    bool unsent = untried || (scan_member(reply.body, "used", &used) && slice_is(used, "true"));
    if (reply.status < 500 && !limited) return refuse(firing, timer, unsent ? error : unknown);
    firing->after_ms = reply.after_ms;
    /* Nothing was sent, so go back to TIMER_WAITING, in which the author can still cancel. In a
     * chat with slow mode, the retry may be hours away. */
    if (untried && (limited || slice_is(error, fault_name(FAULT_NOLEADER)) ||
                    slice_is(error, fault_name(FAULT_LDAP))))
        err = move(firing, timer, TIMER_WAITING);
    return err != 0 ? err : ERR_BUSY;
}

/* ---- reminders, and firing a user's due timers ---- */

static int fire_reminder(const struct firing *firing, struct timer *timer)
{
    struct task *task = firing->task;
    struct slice user = firing->timers->user;
    struct item_view deactivated = {0};
    int err = timer->state == TIMER_WAITING ? move(firing, timer, TIMER_FIRING) : 0;
    /* A series would fill the chat of a deactivated user forever, so it skips its occurrences. */
    if (err == 0 && timer_repeats(timer))
        err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_OFF), &deactivated);
    if (err == 0 && deactivated.version == 0)
        err = reminder_post(task, user, key_of(task, timer), timer->text);
    return err != 0 ? err : finish(firing, timer);
}

static int fire(struct firing *firing, struct timer *timer)
{
    if (timer->state == TIMER_FAILED) return store(firing, timer, TIMER_REMOVAL);
    int err = timer_read_content(firing->task, firing->timers, timer);
    if (err == 0 && source_lost_key(firing->worker, &timer->source) && timer_hold(timer))
        err = store(firing, timer, TIMER_CONTENT);
    if (err != 0) return err;
    if (timer->state == TIMER_REFUSED) return notify_failure(firing, timer);
    return timer->chat.len > 0 ? fire_message(firing, timer) : fire_reminder(firing, timer);
}

static int64_t due_ms(const struct timer *timer)
{
    if (timer->version == 0) return TIMER_NEVER;
    if (timer->state == TIMER_REFUSED) return 0;
    /* The user cannot change a series that is firing, so finish it even if the clock went back. */
    if (timer->state == TIMER_FIRING && timer_repeats(timer)) return 0;
    return timer->state == TIMER_FAILED ? timer->failed_ms + FAILED_KEPT_MS : timer->at_ms;
}

static int compare_due(const void *left, const void *right)
{
    const struct timer *a = left, *b = right;
    if (due_ms(a) != due_ms(b)) return due_ms(a) < due_ms(b) ? -1 : 1;
    return (a->order > b->order) - (a->order < b->order);
}

/* Fire the due timers, and find the next due time. If a timer must be retried, later timers for the
 * same chat wait for it, to keep their order. */
static void fire_due(struct firing *firing, struct timers_round *round)
{
    struct timer *all = firing->timers->slots;
    struct slice stalled[TIMERS_MAX];
    size_t stalled_count = 0;
    round->next_ms = TIMER_NEVER;
    qsort(all, TIMERS_MAX, sizeof(*all), compare_due);
    const struct task_block *mark = task_mark(firing->task);
    for (struct timer *timer = all; timer < all + TIMERS_MAX; timer++) {
        int64_t again_ms = due_ms(timer);
        bool waits = round->catching_up && timer_repeats(timer);
        if (waits && again_ms <= firing->now_ms) again_ms = firing->now_ms + round->retry_ms;
        if (again_ms <= firing->now_ms) {
            if (slice_in(timer->chat, stalled, stalled_count)) continue;
            firing->after_ms = 0;
            int err = fire(firing, timer);
            if (err == 0)
                timers_announce(firing->task, firing->timers->user);
            else
                stalled[stalled_count++] = timer->chat;
            int64_t wait_ms =
                round->retry_ms > firing->after_ms ? round->retry_ms : firing->after_ms;
            again_ms = err == 0 ? due_ms(timer) : firing->now_ms + wait_ms;
            task_free_since(firing->task, mark);
        }
        if (again_ms < round->next_ms) round->next_ms = again_ms;
    }
    round->stalled = stalled_count > 0;
}

/* Delete the user's status if it has expired. Reads already hide an expired status, but the
 * deletion notifies the clients that watch this user. */
static int expire_status(const struct firing *firing, int64_t *next_ms)
{
    struct slice stream = db_name(firing->task, USER_STREAM, firing->timers->user);
    struct item_view until;
    int err = db_get(firing->task, stream, slice_str(USER_STATUS_UNTIL), &until);
    if (err != 0 || until.version == 0) return err;
    int64_t until_ms = slice_integer(until.value);
    if (until_ms > firing->now_ms) {
        if (until_ms < *next_ms) *next_ms = until_ms;
        return 0;
    }
    struct db_txn *txn = db_txn(firing->task, stream);
    db_if_version(txn, until.key, until.version);
    db_drop(txn, until.key);
    db_drop(txn, slice_str(USER_STATUS));
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    return db_commit(txn);
}

int timers_fire(struct task *task, struct worker *worker, struct slice user,
                struct timers_round *round)
{
    struct firing firing = {.task = task, .worker = worker, .now_ms = round->now_ms};
    int err = timers_read(task, user, &firing.timers);
    if (err == 0) err = correct_series(&firing, round);
    if (err != 0) return err;
    fire_due(&firing, round);
    return expire_status(&firing, &round->next_ms);
}
