/* chatd/accounts/op_reset.c -- user.reset: an administrator of the organisation makes a link by
 * which somebody sets a new password.
 *
 * Not for administrators: whoever has the link is them. Operators make theirs. */
#include <stdlib.h>

#include "chatd/accounts/reset_link.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

struct resetting {
    struct admin_call asked;
    struct reset_make make;
    char user[ID_BYTES_MAX], by[ID_BYTES_MAX];
    uint8_t user_len, by_len;
};

static void made(struct reset_make *make, int err)
{
    struct resetting *resetting = CONTAINER_OF(make, struct resetting, make);
    struct call *call = &resetting->asked.call;
    struct fault fault = {0};
    struct buf ok = {0};
    audit_end(resetting->asked.audit, err, NULL, NULL);
    if (err == ERR_NOT_FOUND) {
        (void)fault_set(&fault, FAULT_DENIED,
                        "this user has no account here, or it is deactivated");
        call_fault(call, &fault);
    } else if (err == ERR_PERM) {
        (void)fault_set(&fault, FAULT_DENIED, "operators alone do this for administrators");
        call_fault(call, &fault);
    } else if (err != 0) {
        call_err(call, err);
    } else {
        out_object(&ok);
        out_key_string(&ok, "code", slice_str(make->code));
        out_key_uint(&ok, "until", (uint64_t)make->until_ms);
        out_object_end(&ok);
        call_ok(call, &ok);
    }
    free(resetting);
}

static void make_it(struct admin_call *asked)
{
    struct resetting *resetting = CONTAINER_OF(asked, struct resetting, asked);
    struct worker *worker = asked->call.worker;
    resetting->make.done = made;
    reset_make(&resetting->make, worker->client, worker->env, RESET_ADMIN,
               (struct slice){resetting->user, resetting->user_len},
               (struct slice){resetting->by, resetting->by_len});
}

static void op_user_reset(struct session *session, struct op *op, struct args *args)
{
    struct resetting *resetting = mem_zero(sizeof(*resetting));
    struct slice user = arg_user(args, "user", ARG_REQUIRED), by = session_user(session);
    memcpy(resetting->user, user.data, user.len);
    resetting->user_len = (uint8_t)user.len;
    memcpy(resetting->by, by.data, by.len);
    resetting->by_len = (uint8_t)by.len;
    resetting->asked.audit = admin_act(session, RIGHT_RESET, user, "");
    admin_call_begin(&resetting->asked, session, op, args, RIGHT_RESET, make_it);
}

const struct op_row RESET_OPS[] = {
    {.name = "user.reset",
     .start = op_user_reset,
     .flags = OP_ORG_ADMIN,
     .does = "Makes a link by which somebody who has an account here sets a new password: the page "
             "with `#reset=` and the code behind. It is good for a day, and once. For "
             "administrators of the organisation; whom operators named one, operators make it.",
     .fields = FIELDS(REQUIRED("user", USER, "whose")),
     .answers = FIELDS(ALWAYS("code", "string", "told this once: a hash of it is kept"),
                       ALWAYS("until", "time", "when it ends")),
     .example = "{\"user\":\"<ACCOUNT>\"}",
     .answer = "{\"code\":\"ua2b3c4d5e6f7g2h.LSoDp2pm_q4pr8rrfMDOhg3SomETPb_MO_7FJ-4AuqM\","
               "\n           \"until\":1790000000000}"},
    {0},
};
