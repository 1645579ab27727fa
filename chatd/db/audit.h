/* chatd/db/audit.h -- the audit log: one record for each action of an administrator or operator.
 *
 *     audit_make -> audit_begin records it -> the action runs -> audit_end records the outcome
 *
 * An action that cannot be recorded is not performed. Each action writes a begin record and an end
 * record. The end record repeats all the fields, and replaces the begin record. If a record has no
 * outcome, the action is still running or its result is unknown. Records are the `act` objects of
 * REFERENCE.md as JSON, without `id` (their seq) and `ts`. They share a partition with the cluster
 * map, so the audit log is available whenever the map can be changed.
 * Thread: the client's loop. Bounds: AUDIT_KEEP_MS and AUDIT_KEEP_BYTES, unless an operator changes
 * them (`parley retention`). Tests: audit_test. */
#ifndef CHATD_DB_AUDIT_H_
#define CHATD_DB_AUDIT_H_

#include "chatd/db/schema.h"
#include "raft/client/client.h"

#define AUDIT_KEEP_MS "63072000000"   /* Two years. */
#define AUDIT_KEEP_BYTES "1073741824" /* About 3,000,000 events. */

/* All slices except `by` and `what` may be empty. User-supplied text is stored verbatim. */
struct audit_event {
    bool by_operator;  /* The actor is an operator, not a user. */
    struct slice by;   /* The user's id, or the name in the operator's certificate. */
    struct slice from; /* An IP address, or an operator's local user and host. */
    struct slice what; /* The name of the operation or command, such as "user.silence". */
    struct slice on;   /* The target: a user, chat, node or invitation. */
    struct slice how;  /* Free-form details: "for 3 hours". */
};

/* Whether `action` equals `filter`, or starts with `filter` and a dot. An empty filter matches
 * all. */
bool audit_action_matches(struct slice action, struct slice filter);

struct audit; /* Opaque. Created by audit_make and freed by audit_end. */

struct audit *audit_make(const struct audit_event *act); /* Copies the contents of `act`. */
/* Record that the action is about to start. The callback `begun` runs once, in a later loop
 * iteration. It should perform the action if `err` is 0, and otherwise report the error. */
void audit_begin(struct audit *audit, struct client *client, void (*begun)(void *arg, int err),
                 void *arg);
/* Record the outcome (0, an ERR_*, or a command's exit code) and free `audit`, which may be NULL.
 * Nothing is recorded unless the begin record was written. The optional callback `ended` runs once,
 * when the write succeeds or fails. It may run before this function returns. */
void audit_end(struct audit *audit, int err, void (*ended)(void *arg), void *arg);

#endif /* CHATD_DB_AUDIT_H_ */
