/* chatd/rpc/rpc_state.c -- accessors for a request's session and its error response; see rpc.h. */
#include <stdarg.h>
#include <stdio.h>

#include "chatd/rpc/rpc_impl.h"

struct session *rpc_session(const struct rpc *rpc)
{
    return rpc_impl(rpc)->call.session;
}

int rpc_refuse(struct rpc *rpc, struct fault fault)
{
    rpc_impl(rpc)->fault = fault;
    rpc_impl(rpc)->refused = true;
    return ERR_PERM;
}

int rpc_fail(struct rpc *rpc, enum fault_kind kind, const char *format, ...)
{
    struct fault fault = {.kind = kind, .after_ms = fault_retry(kind) ? FAULT_AFTER_MS : 0};
    va_list list;
    va_start(list, format);
    vsnprintf(fault.msg, sizeof(fault.msg), format, list);
    va_end(list);
    return rpc_refuse(rpc, fault);
}

int rpc_bad_field(struct rpc *rpc, const char *field, const char *why)
{
    args_refuse(rpc->args, field, why);
    return rpc_refuse(rpc, rpc->args->fault);
}

struct fault rpc_fault(const struct rpc *rpc, int err)
{
    return rpc_impl(rpc)->refused && err == ERR_PERM ? rpc_impl(rpc)->fault : fault_from_err(err);
}
