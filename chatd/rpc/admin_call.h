/* chatd/rpc/admin_call.h -- a request that administrators of the organisation alone may make.
 *
 * What they change is recorded before it is done (chatd/db/audit.h): such a request has an
 * audit, and its operation says how it ended by audit_end.
 * Owns: the call. Thread: the worker's. */
#ifndef CHATD_RPC_ADMIN_CALL_H_
#define CHATD_RPC_ADMIN_CALL_H_

#include "chatd/db/audit.h"
#include "chatd/db/rank.h"
#include "chatd/live/session.h"
#include "chatd/proto/args.h"
#include "chatd/rpc/rights.h"

/* At the head of an operation's own request. */
struct admin_call {
    struct call call;
    enum right right;
    struct audit *audit;                  /* Of an act, by admin_act. */
    void (*go)(struct admin_call *asked); /* Once: the user is one. */
    struct rank_ask rank;                 /* Private. */
};

/* What the session's user is about to do to on: a user, a chat. how: in words. Both copied, and may
 * be empty. Before admin_call_begin. */
struct audit *admin_act(const struct session *session, enum right right, struct slice on,
                        const char *how);

/* Ask whether the session's user may do what right says. asked: all zeroes but for audit, and the
 * head of allocated memory; go runs later, unless the refusal is answered and asked freed. args:
 * borrowed until return. */
void admin_call_begin(struct admin_call *asked, struct session *session, struct op *op,
                      struct args *args, enum right right, void (*go)(struct admin_call *asked));

#endif /* CHATD_RPC_ADMIN_CALL_H_ */
