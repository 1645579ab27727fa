/* chatd/rpc/rpc.c -- the life of a request, wherever it came from; see rpc.h.
 *
 *     parse and validate -> wait for a turn -> check the role -> handler -> answer -> free
 *
 * rpc_session.c and rpc_route.c decide what a request waits for, and send its answer. */
#include <stdarg.h>
#include <stdio.h>

#include "chatd/db/audit.h"
#include "chatd/db/rank.h"
#include "chatd/net/sock.h"
#include "chatd/rpc/rpc_impl.h"

/* ---- refusing ---- */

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

/* ---- beginning ---- */

static void rpc_free(void *data)
{
    struct rpc_impl *impl = data;
    budget_leave(&impl->pool_place);
    budget_leave(&impl->stack_place);
    values_wipe(&impl->op.values); /* A field may be a password. */
    op_free(&impl->op);
    buf_free(&impl->reply);
    buf_free(&impl->refusal);
}

struct rpc_impl *rpc_create(struct worker *worker, const struct op_row *op,
                            void (*respond)(struct rpc_impl *impl, const struct fault *fault))
{
    struct task *task = task_create(&worker->scheduler);
    struct rpc_impl *impl = task_alloc_with(task, sizeof(*impl), rpc_free);
    impl->rpc = (struct rpc){.task = task,
                             .worker = worker,
                             .op = op,
                             .received_ms = env_now_ms(worker->env),
                             .args = &impl->args,
                             .reply = &impl->reply,
                             .refusal = &impl->refusal};
    impl->respond = respond;
    out_object(&impl->reply);
    return impl;
}

static bool is_named(void *name, const char *candidate)
{
    return strcmp(name, candidate) == 0;
}

int rpc_parse(struct rpc_impl *impl, const char *name, struct slice line)
{
    struct rpc *rpc = &impl->rpc;
    struct op op;
    struct fault fault = {0};
    if (op_parse(line, is_named, (void *)(uintptr_t)name, &op, &fault) != 0)
        return rpc_refuse(rpc, fault);
    impl->op = op;
    impl->args = args_of(&impl->op, rpc->op->fields);
    args_must(&impl->args, &impl->op);
    args_validate(&impl->args);
    if (args_failed(&impl->args)) return rpc_refuse(rpc, impl->args.fault);
    return rpc->op->precheck != NULL ? rpc->op->precheck(rpc) : 0;
}

/* ---- running ---- */

static void finish(struct rpc_impl *impl, int err)
{
    bool refused = impl->refused && err == ERR_PERM;
    audit_end(impl->audit, refused ? ERR_REJECTED : err, NULL, NULL);
    if (err == 0) {
        out_object_end(&impl->reply);
        impl->respond(impl, NULL);
    } else {
        struct fault fault = rpc_fault(&impl->rpc, err);
        impl->respond(impl, &fault);
    }
}

static int require_admin(struct rpc *rpc)
{
    bool admin;
    int err = rank_is_admin(rpc->task, rpc->user, &admin);
    return err != 0 || admin ? err : rpc_fail(rpc, FAULT_DENIED, WHY_ORG_ADMIN);
}

static void rpc_main(struct task *task, void *arg)
{
    struct rpc_impl *impl = arg;
    struct rpc *rpc = &impl->rpc;
    (void)task;
    /* The connection may have closed while the request waited for a stack. */
    bool needs_session = rpc->http == NULL && !(rpc->op->flags & OP_DETACHED);
    int err = needs_session && rpc_session(rpc) == NULL ? ERR_CANCELED : 0;
    if (err == 0 && (rpc->op->flags & OP_ORG_ADMIN)) err = require_admin(rpc);
    finish(impl, err != 0 ? err : rpc->op->run(rpc));
}

void rpc_run(struct rpc_impl *impl)
{
    task_start(impl->rpc.task, rpc_main, impl);
}

void rpc_end(struct rpc_impl *impl, int err)
{
    finish(impl, err);
    task_destroy(impl->rpc.task);
}

/* ---- for handlers ---- */

struct session *rpc_session(const struct rpc *rpc)
{
    return rpc_impl(rpc)->call.session;
}

void rpc_leave_pool(struct rpc *rpc)
{
    budget_leave(&rpc_impl(rpc)->pool_place);
}

int rpc_audit(struct rpc *rpc, struct slice on, struct slice how)
{
    return rpc_audit_as(rpc, rpc->op->name, on, how);
}

int rpc_audit_as(struct rpc *rpc, const char *action, struct slice on, struct slice how)
{
    struct rpc_impl *impl = rpc_impl(rpc);
    char from[SOCK_HOST_BYTES];
    CHECK(impl->audit == NULL);
    sock_host_text(rpc->address, from);
    impl->audit = audit_make(&(struct audit_act){
        .by = rpc->user, .from = slice_str(from), .what = slice_str(action), .on = on, .how = how});
    audit_begin(impl->audit, rpc->task->client, task_wake, rpc->task);
    return task_wait(rpc->task);
}

void rpc_audit_end(struct rpc *rpc, int err)
{
    audit_end(rpc_impl(rpc)->audit, err, NULL, NULL);
    rpc_impl(rpc)->audit = NULL;
}

struct internal_call {
    struct errand errand;
    struct task *task;
    struct reply reply;
};

static void call_answered(struct errand *errand, const struct reply *reply)
{
    struct internal_call *call = CONTAINER_OF(errand, struct internal_call, errand);
    call->reply = *reply;
    call->reply.body = task_copy(call->task, reply->body);
    task_wake(call->task, 0);
}

struct reply rpc_call(struct task *task, struct worker *worker, struct slice user, const char *name,
                      struct slice fields)
{
    struct internal_call call = {.errand.done = call_answered, .task = task};
    if (task->scheduler->stopped) return (struct reply){.status = fault_code(FAULT_NOLEADER)};
    visit_errand(worker, &call.errand, user, name, fields);
    (void)task_wait(task);
    return call.reply;
}
