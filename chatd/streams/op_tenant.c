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

struct consumer_caller consumer_caller_of(struct rpc *rpc)
{
    const struct session_who *who = &rpc_session(rpc)->who;
    struct namespace *namespace = task_alloc(rpc->task, sizeof(*namespace));
    *namespace = who->tenant->namespace;
    return (struct consumer_caller){namespace, &namespace->tokens[who->tenant_token]};
}

int check_may_create(struct task *task, struct consumer_caller caller, struct app_stream stream)
{
    struct item_view entry;
    if (!caller.token->read_only) return 0;
    int err = db_get(task, db_name(task, APP_STREAM, stream.namespace),
                     db_name(task, CATALOG_ENTRY, stream.name), &entry);
    return err == 0 && entry.version == 0 ? ERR_NO_STREAM : err;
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
