/* chatd/db/outbox/intent.h -- intents, which make a change that spans streams finish.
 *
 * A transaction changes one stream. If other streams must follow, the deciding transaction also
 * stores an intent. The request then runs the intent's handler, and deletes the intent. If the
 * request fails or its process dies, the outbox job runs the same handler (chatd/outbox/job.h).
 *
 * A handler may therefore run late, repeatedly and concurrently. It must copy the source's current
 * state, or else make sure that it undoes no later decision. An intent replaces a pending one of
 * the same kind and subject, so its handler must do the work of both.
 *
 * Chats store no intents, because all their records are events. There, the event is the intent.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Format: log/FORMAT.md, chapter Outbox.
 * Tests: interruption_test, outbox_test. */
#ifndef CHATD_DB_OUTBOX_INTENT_H_
#define CHATD_DB_OUTBOX_INTENT_H_

#include "chatd/db/db.h"

struct intent;
struct worker;

/* chatd/outbox/kinds.c must list every kind. */
struct intent_kind {
    const char *name; /* Stored on disk. It has no slash or space. */
    /* Return 0 if nothing is left to do. The job retries after any error. */
    int (*run)(struct task *task, const struct intent *intent);
    bool may_lag;      /* The request succeeds even if the handler fails. */
    uint32_t grace_ms; /* How long the job leaves the intent to its request, or 0 for 5 s. */
};

/* The slices are borrowed. */
struct intent {
    const struct intent_kind *kind;
    struct slice stream;   /* The stream in which the change was decided. */
    struct slice subject;  /* Optional. It distinguishes a stream's intents of one kind. */
    struct slice value;    /* Optional arguments for the handler. */
    uint64_t version;      /* The version of the stored intent, or 0 if it is not stored. */
    bool late;             /* The handler runs from the retry queue. */
    struct worker *worker; /* The job sets this. A request need not, unless the handler uses it. */
};

/* Add the intent to the deciding transaction. Only its kind, subject and value are used. */
void intent_record(struct db_txn *txn, struct intent intent);
/* After `txn` has committed, run the handler and delete the intent. A failure is returned as
 * ERR_UNKNOWN, because the change has already been decided. */
MUST_CHECK int intent_finish(const struct db_txn *txn, struct intent intent);
/* Call intent_record, db_commit and intent_finish. */
MUST_CHECK int intent_commit(struct db_txn *txn, struct intent intent);
/* Run the handler whether or not the intent is pending, and delete it if it is. This is for callers
 * that do not have the deciding transaction. Returns the handler's error. */
MUST_CHECK int intent_resume(struct task *task, struct intent intent);

/* Read the version and value of a stored intent. The version is 0 if it is not pending. */
MUST_CHECK int intent_load(struct task *task, struct intent *intent);
/* Return the version of the intents that a committed transaction has recorded. */
static inline uint64_t intent_version(const struct db_txn *txn)
{
    return txn->txn.records_count > 0 ? txn->outcome.version : 0;
}
/* Delete a stored intent whose work is done, unless a newer one has replaced it. */
int intent_complete(struct task *task, const struct intent *intent);
/* Return the intent's attribute key, in the task's memory. */
struct slice intent_key(struct task *task, const struct intent *intent);

#endif /* CHATD_DB_OUTBOX_INTENT_H_ */
