/* chatd/db/rank.h -- who is an administrator of the organisation, and whose account is
 * deactivated.
 *
 * Each is an attribute of the user's own stream (USER_RANK and USER_OFF of chatd/db/schema.h),
 * which operators write. It is read anew for each question: whoever was an administrator a moment
 * ago is refused by every front-end.
 * Thread: the worker's. */
#ifndef CHATD_DB_RANK_H_
#define CHATD_DB_RANK_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

/* One question; embedded in the request, which outlives it. */
struct rank_ask {
    /* Once, on a later turn. err: it is not known, for a reason of the cluster's. */
    void (*told)(struct rank_ask *ask, int err, bool so);
    struct client_query query; /* Private, as the rest. */
    struct txn_check checks[2];
    char stream[USER_STREAM_BYTES];
};
/* Whether user is an administrator and not deactivated. told is set. user: copied. deadline_ms: 0
 * for the client's. */
void rank_ask(struct rank_ask *ask, struct client *client, struct slice user, uint32_t deadline_ms);
/* Whether the account of user is deactivated. Likewise. */
void rank_ask_off(struct rank_ask *ask, struct client *client, struct slice user);

/* The same two questions for a task. */
MUST_CHECK int rank_is_admin(struct task *task, struct slice user, bool *admin);
MUST_CHECK int rank_is_deactivated(struct task *task, struct slice user, bool *deactivated);

#endif /* CHATD_DB_RANK_H_ */
