/* chatd/rpc/rpc_impl.h -- the private part of a request, shared by the files of this folder. */
#ifndef CHATD_RPC_RPC_IMPL_H_
#define CHATD_RPC_RPC_IMPL_H_

#include "chatd/rpc/rpc.h"

struct rpc_impl {
    struct rpc rpc;
    /* Send the response, which is an error if `fault` is not NULL. */
    void (*respond)(struct rpc_impl *impl, const struct fault *fault);
    struct op op;
    struct args args;
    struct buf reply, refusal;
    struct fault fault;
    bool refused; /* True if `fault` is set. */
    struct audit *audit;
    struct budget_waiter pool_slot, stack_slot;

    /* The remaining fields are unused on an HTTP route. */
    struct call call;
    /* The user's work budget. The task holds a reference to it, and charges its work to it. */
    struct budget *budget;
    struct queued queued;
    bool has_turn;   /* The request is first in its connection's queue of large responses. */
    bool previewing; /* See rpc_try_preview. */
};

static inline struct rpc_impl *rpc_impl(const struct rpc *rpc)
{
    return CONTAINER_OF((uintptr_t)rpc, struct rpc_impl, rpc);
}

/* Create a request and its task, which is not started yet. */
struct rpc_impl *rpc_create(struct worker *worker, const struct op_row *op,
                            void (*respond)(struct rpc_impl *impl, const struct fault *fault));
/* Parse `line`, which is in the task's memory, then validate its fields and run the precheck. */
MUST_CHECK int rpc_parse(struct rpc_impl *impl, const char *name, struct slice line);
/* Run the handler as a task. */
void rpc_run(struct rpc_impl *impl);
/* Respond to a request whose task was never started, and free the request. */
void rpc_end(struct rpc_impl *impl, int err);

/* Return false if the user is muted and the operation is closed to muted users. *fault then says
 * when the mute expires. */
MUST_CHECK bool guard_check_mute(const struct op_row *row, const struct session *session,
                                 struct fault *fault);
/* Enforce the operation's guards, run its handler, and return the result. Call this from the
 * request's task. */
MUST_CHECK int guard_run(struct rpc *rpc);

#endif /* CHATD_RPC_RPC_IMPL_H_ */
