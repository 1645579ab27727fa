/* chatd/rpc/admin_call.c -- see admin_call.h. */
#include "chatd/rpc/admin_call.h"

#include <stdlib.h>

#include "chatd/net/sock.h"
#include "chatd/worker.h"

struct audit *admin_act(const struct session *session, enum right right, struct slice on,
                        const char *how)
{
    char from[SOCK_HOST_BYTES];
    sock_host_text(session->who.address, from);
    const struct audit_act act = {.by = session_user(session),
                                  .from = slice_str(from),
                                  .what = slice_str(right_operation(right)),
                                  .on = on,
                                  .how = slice_str(how)};
    return audit_make(&act);
}

static void refuse(struct admin_call *asked, const struct fault *fault)
{
    call_fault(&asked->call, fault);
    audit_end(asked->audit, ERR_CANCELED, NULL, NULL);
    free(asked);
}

static void act_begun(void *arg, int err)
{
    struct admin_call *asked = arg;
    if (err == 0) {
        asked->go(asked);
        return;
    }
    struct fault fault = fault_from_err(err);
    refuse(asked, &fault);
}

static void call_told(struct rank_ask *ask, int err, bool admin)
{
    struct admin_call *asked = CONTAINER_OF(ask, struct admin_call, rank);
    struct fault fault = err == 0 ? right_fault(asked->right) : fault_from_err(err);
    if (err != 0 || !admin)
        refuse(asked, &fault);
    else if (asked->audit == NULL)
        asked->go(asked);
    else
        audit_begin(asked->audit, asked->call.worker->client, act_begun, asked);
}

void admin_call_begin(struct admin_call *asked, struct session *session, struct op *op,
                      struct args *args, enum right right, void (*go)(struct admin_call *asked))
{
    call_begin(&asked->call, session, op->id);
    asked->right = right;
    asked->go = go;
    asked->rank.told = call_told;
    if (args_failed(args))
        refuse(asked, &args->fault);
    else
        rank_ask(&asked->rank, session->worker->client, session_user(session), 0);
}
