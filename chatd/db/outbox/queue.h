/* chatd/db/outbox/queue.h -- the outbox's retry queue, which holds the intents that were not
 * finished at once. chatd/outbox/retry.c works through it.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Format: log/FORMAT.md, chapter Outbox.
 * Bounds: one entry for each stream, kind and subject. */
#ifndef CHATD_DB_OUTBOX_QUEUE_H_
#define CHATD_DB_OUTBOX_QUEUE_H_

#include "chatd/db/outbox/intent.h"

enum { OUTBOX_PAGE = 256 }; /* Entries per read. */

/* The slices are borrowed. */
struct outbox_entry {
    struct slice key;                /* In OUTBOX_STREAM. It consists of the next two fields. */
    struct slice stream, intent_key; /* See struct intent. */
    uint64_t version;
    int64_t since_ms, due_ms; /* When it was queued, and when to try it next. */
    uint64_t attempts;
    bool stored;        /* The intent is also stored in its stream, which then has its value. */
    struct slice value; /* Otherwise, its value. */
};

/* Return how long a queued intent of this kind waits for its first attempt. */
uint32_t outbox_grace_ms(const struct intent_kind *kind);
/* Queue an intent. A change whose deciding transaction can neither store an intent nor append a
 * suitable event calls this beforehand. */
MUST_CHECK int outbox_enqueue(struct task *task, const struct intent *intent);

/* Return the intent's key in the queue, in the task's memory. */
struct slice outbox_key(struct task *task, const struct intent *intent);
/* Start a scan of the queue. outbox_decode returns false for a malformed row. */
struct db_scan *outbox_scan(struct task *task);
MUST_CHECK bool outbox_decode(const struct item_view *item, struct outbox_entry *entry);
/* Store the entry and update its version, or remove it. Both return ERR_REJECTED if the entry has
 * changed. */
MUST_CHECK int outbox_update(struct task *task, struct outbox_entry *entry);
MUST_CHECK int outbox_remove(struct task *task, const struct outbox_entry *entry);

#endif /* CHATD_DB_OUTBOX_QUEUE_H_ */
