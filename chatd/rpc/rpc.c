/* chatd/rpc/rpc.c -- the request lifecycle that sessions and HTTP routes share; see rpc.h.
 *
 *     parse and validate -> wait in queues -> claim the id -> check guards -> run handler ->
 * respond
 *
 * rpc_session.c and rpc_route.c decide what a request waits for, and send its response. */
#include "chatd/db/audit.h"
#include "chatd/rpc/ignored.h"
#include "chatd/rpc/outcome.h"
#include "chatd/rpc/rpc_impl.h"

/* ---- creating and parsing a request ---- */

static void rpc_free(void *data)
{
    struct rpc_impl *impl = data;
    budget_leave(&impl->pool_slot);
    budget_leave(&impl->stack_slot);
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
    if (op_is_route(rpc->op)) (void)ignored_refuse_write(rpc->op, &impl->args);
    args_validate(&impl->args);
    if (args_failed(&impl->args)) return rpc_refuse(rpc, impl->args.fault);
    return rpc->op->precheck != NULL ? rpc->op->precheck(rpc) : 0;
}

/* ---- running the handler ---- */

static void finish(struct rpc_impl *impl, int err)
{
    bool refused = impl->refused && err == ERR_PERM;
    audit_close(impl->audit, refused ? ERR_REJECTED : err);
    if (err == 0) {
        struct buf ignored = {0};
        if (op_names_ignored(impl->rpc.op)) ignored_find(&impl->args, &ignored);
        ignored_write(&ignored, &impl->reply);
        buf_free(&ignored);
        out_object_end(&impl->reply);
        impl->respond(impl, NULL);
    } else {
        struct fault fault = rpc_fault(&impl->rpc, err);
        impl->respond(impl, &fault);
    }
}

static void rpc_main(struct task *task, void *arg)
{
    struct rpc_impl *impl = arg;
    (void)task;
    finish(impl, outcome_run(&impl->rpc, guard_run));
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

/* ---- functions that handlers call ---- */

void rpc_leave_pool(struct rpc *rpc)
{
    budget_leave(&rpc_impl(rpc)->pool_slot);
}

void rpc_begin_long_poll(struct rpc *rpc)
{
    budget_leave(&rpc_impl(rpc)->stack_slot);
}

struct internal_call {
    struct internal_request internal;
    struct task *task;
    struct reply reply;
};

static void call_answered(struct internal_request *internal, const struct reply *reply)
{
    struct internal_call *call = CONTAINER_OF(internal, struct internal_call, internal);
    call->reply = *reply;
    call->reply.body = task_copy(call->task, reply->body);
    task_wake(call->task, 0);
}

struct reply rpc_call(struct task *task, struct worker *worker, struct slice user, const char *name,
                      struct slice fields)
{
    struct internal_call call = {.internal.done = call_answered, .task = task};
    call.internal.deadline_ms = task->request.expires_ms;
    if (task->scheduler->stopped) return (struct reply){.status = fault_code(FAULT_NOLEADER)};
    internal_request_run(worker, &call.internal, user, name, fields);
    (void)task_wait(task);
    task->request.in_doubt |= call.reply.status == fault_code(FAULT_UNKNOWN);
    return call.reply;
}
