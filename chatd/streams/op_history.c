/* chatd/streams/op_history.c -- see op_history.h. */
#include "chatd/streams/op_history.h"

#include <inttypes.h>

#include "chatd/streams/fields.h"

void put_restored(struct buf *refusal, const struct client *client)
{
    out_key_string(refusal, "reason", slice_str("restored"));
    out_key_uint(refusal, "epoch", client_epoch(client));
}

static struct fault fault_of(const struct client *client, int err, seq_t common,
                             struct buf *refusal)
{
    struct fault fault;
    if (err != ERR_VERSION) return stream_fault(ERR_NO_LEADER); /* Only a read has failed. */
    (void)fault_set(
        &fault, FAULT_GONE,
        "the cluster was restored, and this stream's history differs after record %" PRIu64
        ": discard what came after it, and continue from there",
        common);
    put_restored(refusal, client);
    out_key_uint(refusal, "common", common);
    return fault;
}

int rpc_check_history(struct rpc *rpc, struct app_stream stream, seq_t seq)
{
    seq_t common;
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    int err =
        history_check(rpc->task, stream, (uint64_t)arg_number(rpc->args, "epoch"), seq, &common);
    return err == 0 ? 0 : rpc_refuse(rpc, fault_of(rpc->task->client, err, common, rpc->refusal));
}

struct history_request {
    struct call *call;
    struct task *task;
    struct budget_waiter stack_slot;
    struct app_stream stream;
    uint64_t epoch;
    seq_t seq;
    void (*done)(struct call *call, bool valid);
};

static bool is_open(const struct call *call)
{
    return call->session != NULL && conn_is_open(call->session->conn);
}

static void run_check(struct task *task, void *arg)
{
    struct history_request *request = arg;
    struct call *call = request->call;
    seq_t common = 0;
    int err = is_open(call)
                  ? history_check(task, request->stream, request->epoch, request->seq, &common)
                  : 0;
    budget_leave(&request->stack_slot);
    if (!is_open(call)) err = ERR_CANCELED;
    if (err != 0) {
        struct buf *refusal = task_buf(task);
        struct fault fault = fault_of(task->client, err, common, refusal);
        call_fault_more(call, &fault, buf_bytes(refusal));
    }
    request->done(call, err == 0);
}

static void stack_granted(struct budget_waiter *slot)
{
    struct history_request *request = CONTAINER_OF(slot, struct history_request, stack_slot);
    task_start(request->task, run_check, request);
}

void call_check_history(struct call *call, struct app_stream stream, uint64_t epoch, seq_t seq,
                        void (*done)(struct call *call, bool valid))
{
    if (!history_in_doubt(call->worker->client, epoch, seq)) {
        done(call, true);
        return;
    }
    struct task *task = task_create(&call->worker->scheduler);
    struct history_request *request = task_alloc(task, sizeof(*request));
    *request = (struct history_request){
        .call = call,
        .task = task,
        .stream = {task_copy(task, stream.namespace), task_copy(task, stream.name)},
        .epoch = epoch,
        .seq = seq,
        .done = done};
    budget_take(call->session->budget, POOL_REQUESTS, &request->stack_slot, stack_granted);
}
