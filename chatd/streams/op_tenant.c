/* chatd/streams/op_tenant.c -- see op_tenant.h. */
#include "chatd/streams/op_tenant.h"

#include "chatd/streams/fields.h"
#include "chatd/streams/tenant_streams.h"

struct tenant *hold_tenant(struct rpc *rpc)
{
    struct tenant *tenant = tenant_retain(rpc_session(rpc)->who.tenant);
    task_defer(rpc->task, tenant_release, tenant);
    return tenant;
}

struct stream_wait {
    struct stream_use use;
    struct task *task;
};

static void opened(struct stream_use *use, int err)
{
    task_wake(CONTAINER_OF(use, struct stream_wait, use)->task, err);
}

static void stream_wait_end(void *wait)
{
    stream_use_end(&((struct stream_wait *)wait)->use, (struct usage_range){0});
}

int open_for_writing(struct rpc *rpc, struct tenant *tenant, struct slice name)
{
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    struct stream_wait *wait = task_alloc_with(rpc->task, sizeof(*wait), stream_wait_end);
    *wait = (struct stream_wait){.use.ready = opened, .task = rpc->task};
    stream_use_begin(&wait->use, tenant, name);
    int err = task_wait(rpc->task);
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    const struct session *session = rpc_session(rpc);
    if (session == NULL || !conn_is_open(session->conn)) return ERR_CANCELED;
    return wait->use.stream->listed ? 0 : rpc_refuse(rpc, quota_fault(tenant));
}
