/* chatd/db/timers.h -- a user's reminders and scheduled messages, and the index of due times.
 *
 * A timer occupies one of TIMERS_MAX slots in its user's stream. Slots are reused, so reads never
 * step over a growing number of tombstones. Every write is conditional on the slot's version.
 *
 *     WAITING <--> FIRING --> removed
 *        ^           `--> REFUSED --the user is told--> FAILED --30 days--> removed
 *        `---------------- the user sets a new time ------'
 *
 * A repeating timer, or series, goes from FIRING back to WAITING, with the time of its next
 * occurrence.
 *
 * The index has one entry for each user with timers: the time at which chatd/timers/job.c must next
 * check that user's timers. When the user changes a timer, the front-end appends a record to the
 * user's timer stream, and then makes the index entry due immediately. If the front-end dies in
 * between, chatd/outbox/job.c sees the record and updates the entry.
 * Thread: the task's. Errors: those of db.h. Format: log/FORMAT.md. */
#ifndef CHATD_DB_TIMERS_H_
#define CHATD_DB_TIMERS_H_

#include "chatd/db/outbox/intent.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/recurrence.h"

extern const struct intent_kind TIMERS_INTENT;

enum {
    TIMERS_MAX = 100,
    SERIES_MAX = 50,   /* A series never frees its slot, so leave room for other timers. */
    TIMER_SHARDS = 16, /* The number of index streams; part of the storage format. */
};

/* The bot that posts reminders in a direct chat with each user. It has no token and no owner. */
#define REMINDER_BOT BOT_ID "reminders"
#define REMINDER_OWNER "owner" /* The field in a reminder's body that names its user. */

enum timer_state { TIMER_WAITING, TIMER_FIRING, TIMER_REFUSED, TIMER_FAILED };

/* A reminder or scheduled message. The slices are in the task's memory. */
struct timer {
    unsigned slot;
    uint64_t version; /* The slot's version, or 0 if it is free. */
    struct slice id;
    enum timer_state state;
    int64_t at_ms;
    int64_t failed_ms;
    uint64_t epoch; /* The cluster's epoch when `at_ms` was set, for detecting a restore. */
    uint64_t order; /* Timers with the same time fire in this order. */
    /* A hash of the request that created the timer; used as the idempotency key. */
    uint64_t origin;
    struct slice error;         /* Why the message was refused. */
    struct slice chat;          /* Empty for a reminder. */
    struct grant_source source; /* The credential that last changed the timer. */

    /* Only for a series. */
    struct recurrence repeat;
    int64_t fired_ms; /* When it last fired, or 0. */
    bool posted;      /* Whether its present content has been posted. */

    /* The content, which timer_read_content fills in. */
    seq_t thread;
    struct slice body, mentions; /* JSON. */
    struct slice text;           /* The reminder's text, or the notice shown if sending fails. */
};

static inline bool timer_repeats(const struct timer *timer)
{
    return timer->repeat.period != PERIOD_NONE;
}

struct timers {
    struct slice user, stream;
    seq_t last; /* The seq of the stream's last record, which marks the user's latest change. */
    struct timer slots[TIMERS_MAX];
};

/* Read all of a user's timers without their content. `user` is borrowed. Scheduled messages that
 * were restored from a backup are returned as refused. The old cluster may have sent or canceled
 * them after the backup. A series whose content is already in its chat continues. */
MUST_CHECK int timers_read(struct task *task, struct slice user, struct timers **out);
/* Load a timer's content. Returns ERR_REJECTED if the timer has changed since timers_read. */
MUST_CHECK int timer_read_content(struct task *task, const struct timers *timers,
                                  struct timer *timer);
/* Append the timer as the JSON object `timer` of REFERENCE.md. */
void timer_write(const struct timer *timer, struct buf *out);

enum timer_change { TIMER_STATE, TIMER_CONTENT, TIMER_REMOVAL };
/* Build a transaction that stores the change. It is rejected if the slot's version has changed. */
struct db_txn *timer_txn(struct task *task, const struct timers *timers, const struct timer *timer,
                         enum timer_change change);
/* Notify the user's devices that the timers have changed. This does not wait for the write, so the
 * notification may be lost. */
void timers_announce(struct task *task, struct slice user);

/* Return the stream name of one shard of the timer index. The result points into `out`. */
struct slice timer_shard_stream(unsigned shard, char out[SCHEMA_NAME_BYTES]);
/* Make the timer job check the user's timers now. Call this after changing the timers. */
MUST_CHECK int timers_wake(struct task *task, struct slice user);
/* Mark the timer as refused if it is pending, so that the user decides whether it fires. Also
 * remove a message's custom failure notice (`text`), because an intruder may have written it.
 * Returns whether the timer has changed. Its content must be loaded. */
bool timer_hold(struct timer *timer);
/* Hold the user's scheduled messages. Those that were scheduled after the record `last`, or by the
 * session `kept`, are skipped. */
MUST_CHECK int timers_hold(struct task *task, struct slice user, seq_t last,
                           struct grant_source kept);

/* Whether REMINDER_BOT posted this event for the user. Such an event counts as the user's own
 * data. */
bool reminder_belongs_to(const struct record_view *record, struct slice user);

#endif /* CHATD_DB_TIMERS_H_ */
