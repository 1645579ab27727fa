/* chatd/notify/retries.h -- unfinished notifications, saved in the cluster so that they outlive the
 * front-end that sends them.
 *
 * One worker reads each partition's feed. It saves a delivery if the delivery has to wait for a
 * retry, or is still in progress when the feed advances. Only the delivery's latest notification is
 * saved. A worker that takes over the feed loads ("inherits") these notifications. A delivery that
 * succeeds in time is never written.
 *
 * Borrows: the scheduler. Thread: the worker's. Tests: web_push_failover_test.
 * Bounds: one entry for each delivery and fan-out, and RETRIES_INHERITED_MAX inherited entries per
 * partition.
 * Format: PUSH_RETRY_STREAM in log/FORMAT.md. No message text is stored. */
#ifndef CHATD_NOTIFY_RETRIES_H_
#define CHATD_NOTIFY_RETRIES_H_

#include "chatd/task/task.h"
#include "raft/program/list.h"

enum { RETRIES_INHERITED_MAX = 40000 }; /* DELIVERIES_MAX + FANOUTS_MAX. */

/* The latest notification of one chat for one device, or the position of a fan-out. */
struct retry {
    uint64_t topic;
    struct slice user, device, chat;
    seq_t seq;
    bool withdrawal;
    unsigned tries; /* Failed attempts so far. */
    int64_t due_ms; /* The wall-clock time of the next attempt. */
    /* These are set only for a fan-out, whose `device` is empty. The messages in [from, seq] remain
     * to be sent. The messages in [from, until] are partly done: they have gone to all users whose
     * ids sort before `user`. */
    seq_t from, until;
};
/* Encode `retry`, except for its `topic` field. */
void retry_encode(const struct retry *retry, struct buf *out);
/* Decode a retry, or return ERR_CORRUPT. *out points into `value`, and out->topic is 0. */
MUST_CHECK int retry_decode(struct slice value, struct retry *out);

struct retries;
struct retries_handlers {
    /* Called when retries_next has an inherited notification to return. */
    void (*due)(struct retries *retries);
    /* Called when an inherited fan-out is loaded. retries_find returns the fan-out until
     * retries_note replaces it. */
    void (*fanout_loaded)(struct retries *retries, struct slice chat);
    /* Called when another front-end takes over this delivery or fan-out. */
    void (*handed_over)(struct retries *retries, uint64_t topic);
    /* Called when a saved notification is dropped because RETRIES_INHERITED_MAX is reached. */
    void (*dropped)(struct retries *retries);
};

/* The fields are private. */
struct retries {
    struct scheduler *scheduler;
    const struct retries_handlers *handlers;
    struct retry_part *parts;
    unsigned parts_count;
    struct list due;
    bool stopped;
};

void retries_open(struct retries *retries, struct scheduler *scheduler,
                  const struct retries_handlers *handlers);
/* Stop writing. The saved entries remain for the worker that takes over the feed. */
void retries_stop(struct retries *retries);
void retries_close(struct retries *retries); /* Call after client_destroy. */

/* ---- for the feed ---- */

/* Report that this worker has gained or lost the partition's feed. */
void retries_hold(struct retries *retries, part_t part, bool held);
/* Call done(arg) once the saved notifications are loaded, or the log store has failed. `done` may
 * run synchronously. Each partition has one callback slot, which retries_when_saved shares, so only
 * one call may be pending. */
void retries_when_loaded(struct retries *retries, part_t part, void (*done)(void *), void *arg);
/* Like retries_when_loaded, but wait until all changes so far are written. */
void retries_when_saved(struct retries *retries, part_t part, void (*done)(void *), void *arg);

/* ---- for deliveries ---- */

/* Find the notification that another front-end saved for `topic`, or return false. *out is valid
 * until the next call. */
bool retries_find(struct retries *retries, struct slice chat, uint64_t topic, struct retry *out);
/* Record a copy of `retry` as the delivery's latest notification. Set `save` to write it
 * immediately, which is needed if the feed does not wait for the delivery. */
void retries_note(struct retries *retries, const struct retry *retry, bool save);
/* Queue writes for all unsaved deliveries in the chat's partition, so that they are stored before
 * any later change. */
void retries_save_open(struct retries *retries, struct slice chat);
/* Record that the topic's notifications up to `seq` were delivered or abandoned. */
void retries_finish(struct retries *retries, struct slice chat, uint64_t topic, seq_t seq);

/* ---- for resuming inherited notifications ---- */

/* Take a due notification, whose slices are in the task's memory. Returns false if there is none.
 * The caller must follow with retries_note, retries_finish or retries_postpone. */
bool retries_next(struct retries *retries, struct task *task, struct retry *out);
/* Whether `retry` is still an inherited notification. Returns false once a newer notification has
 * replaced it, or the feed has moved to another front-end. */
bool retries_inherited(struct retries *retries, const struct retry *retry);
void retries_postpone(struct retries *retries, const struct retry *retry);

#endif /* CHATD_NOTIFY_RETRIES_H_ */
