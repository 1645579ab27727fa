/* chatd/moderation/op_silence.c -- user.silence, which stops a user from writing for a while.
 *
 * An administrator cannot silence another administrator. Otherwise, two administrators in a dispute
 * would just silence each other. Only an operator can silence an administrator. The transaction
 * itself checks the target's role. */
#include "chatd/rpc/rpc.h"
#include "raft/program/cert.h"

static int op_user_silence(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice user = arg_text(rpc->args, "user"), how = slice_str("no longer");
    int64_t until_ms = arg_number(rpc->args, "until");
    if (until_ms > 0) {
        char date[CERT_DATE_BYTES];
        cert_date(until_ms, date);
        how = task_format(task, "until %s", date);
    }
    int err = rpc_audit(rpc, user, how);
    if (err != 0) return err;

    uint8_t value[8];
    put_u64(value, (uint64_t)until_ms);
    struct db_txn *txn = db_txn(task, KEY(USER_STREAM, user));
    db_if_absent(txn, slice_str(USER_RANK));
    db_set(txn, slice_str(USER_SILENCE), (struct slice){value, sizeof(value)});
    err = db_decide(txn);
    if (err != ERR_REJECTED) return err;
    return rpc_fail(rpc, FAULT_DENIED, "only an operator can silence an administrator");
}

const struct op_row SILENCE_OPS[] = {
    {.name = "user.silence",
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
