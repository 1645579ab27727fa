/* chatd/admin/op_silence.c -- user.silence, which stops a user from writing for a while.
 *
 * An administrator cannot silence another administrator. Otherwise, two administrators in a dispute
 * would just silence each other. Only an operator can silence an administrator. The transaction
 * itself checks the target's role. */
#include "chatd/admin/user_state.h"
#include "chatd/rpc/rpc.h"

static int op_user_silence(struct rpc *rpc)
{
    const struct user_state state = user_state_muted(rpc->task, arg_number(rpc->args, "until"));
    struct db_txn *txn =
        db_txn(rpc->task, db_name(rpc->task, USER_STREAM, arg_text(rpc->args, "user")));
    db_if_absent(txn, slice_str(USER_RANK));
    int err = user_state_commit(txn, &state);
    if (err != ERR_REJECTED) return err;
    return rpc_fail(rpc, FAULT_DENIED, "only an operator can silence an administrator");
}

const struct op_row SILENCE_OPS[] = {
    {.name = "user.silence",
     .audit_when = "a change",
     .run = op_user_silence,
     .flags = OP_ORG_ADMIN,
     .does = "Stops a user from writing, reacting and calling until a given time. For "
             "administrators of the organization. Only operators can silence an administrator.",
     .fields = FIELDS(
         REQUIRED("user", USER, "the user to silence"),
         REQUIRED("until", TIME,
                  "the time at which the user may write again; 0 lifts the restriction now")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\",\"until\":4000000000000}",
     .answer = "{}"},
    {0},
};
