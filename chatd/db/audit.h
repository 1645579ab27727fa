/* chatd/db/audit.h -- who did what: the acts of administrators and operators, one record
 * each.
 *
 *     audit_make -> audit_begin: it is recorded -> the act -> audit_end: how that ended
 *
 * What cannot be recorded is not done. How it ended is written with the whole record once more,
 * which takes the place of the first: so each record tells all of an act. One without an end is
 * under way, or nobody knows what became of it.
 * Records are objects `act` of REFERENCE.md as JSON text, but for `id`, their seq, and `ts`. They
 * lie in the partition of the cluster map: what operators change there can be recorded whenever it
 * can be changed. Thread: the loop's of the client. Bounds: AUDIT_KEEP_MS and AUDIT_KEEP_BYTES,
 * until operators set others (`parley keep`). Tests: audit_test. */
#ifndef CHATD_DB_AUDIT_H_
#define CHATD_DB_AUDIT_H_

#include "chatd/db/schema.h"
#include "raft/client/client.h"

#define AUDIT_KEEP_MS "63072000000"   /* Two years, */
#define AUDIT_KEEP_BYTES "1073741824" /* and 3,000,000 acts of them. */

/* Slices may be empty but for by and what; text of people is kept as it is. */
struct audit_act {
    bool by_operator;  /* Then by is whose certificate they have, */
    struct slice by;   /* else a user. */
    struct slice from; /* An address; of an operator: user and machine. */
    struct slice what; /* The operation's name, or the command's: "user.silence". */
    struct slice on;   /* A user, a chat, a node, an invitation. */
    struct slice how;  /* In words: "for 3 hours". */
};

/* Whether action is filter, or starts with it and a dot. An empty filter matches all. */
bool audit_action_matches(struct slice action, struct slice filter);

struct audit; /* Opaque; from audit_make to audit_end. */

struct audit *audit_make(const struct audit_act *act); /* All copied. */
/* begun runs once, on a later turn. 0: it is recorded, do it now. Otherwise do not: the error's
 * text is right for that. */
void audit_begin(struct audit *audit, struct client *client, void (*begun)(void *arg, int err),
                 void *arg);
/* How the act ended: 0 or an ERR_*; of one that was not begun nothing is written. Takes audit, NULL
 * is fine. ended runs once, now or later, when that stands there or could not be written; it may be
 * NULL. */
void audit_end(struct audit *audit, int err, void (*ended)(void *arg), void *arg);

#endif /* CHATD_DB_AUDIT_H_ */
