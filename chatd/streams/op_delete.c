/* chatd/streams/op_delete.c -- stream.delete. */
#include "chatd/streams/deletion.h"
#include "chatd/streams/fields.h"
#include "chatd/streams/op_history.h"
#include "chatd/streams/op_tenant.h"
#include "chatd/streams/tenant_streams.h"

static int op_delete(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct app_stream stream = {tenant->name, arg_app_name(rpc->args, "stream")};
    seq_t expect = (seq_t)arg_number(rpc->args, "expect"), last = 0;
    bool identified = rpc->task->request.id.len > 0;
    int err = rpc_check_history(rpc, stream, expect);
    if (err != 0) return err;
    err = app_stream_delete(rpc->task, stream, arg_given(rpc->args, "expect") ? &expect : NULL,
                            &last);
    tenant_recheck_stream(tenant, stream.name);
    if (err == ERR_REJECTED) {
        out_key_uint(rpc->refusal, "last", last);
        return rpc_fail(rpc, FAULT_HEAD,
                        "the stream was not deleted because it does not end at `expect`");
    }
    if (err == ERR_UNKNOWN && !identified && !arg_given(rpc->args, "expect"))
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_UNKNOWN,
                                              .unsafe_retry = true,
                                              .msg = "the outcome is unknown, and without `expect` "
                                                     "a retry may delete newer records"});
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    /* Let the client's next append use the freed space. Otherwise the next sweep finds it. */
    (void)!usage_total(rpc->task, tenant->name, &tenant->used_bytes);
    out_key_uint(rpc->reply, "last", last);
    out_key_uint(rpc->reply, "epoch", client_epoch(rpc->task->client));
    return 0;
}

const struct op_row STREAM_DELETE_OPS[] = {
    {.name = "stream.delete",
     .run = op_delete,
     .flags = OP_NAMESPACE,
     .does = "Deletes a stream with its records, keys, producers, consumers and retention policy, "
             "and frees its quota. A missing stream is not an error. If the name is used again, "
             "the numbering continues.",
     .fields = FIELDS(
         STREAM_FIELD,
         OPTIONAL(
             "expect", SEQ,
             "fail with `HEAD` unless this is the stream's last record; this makes a retry safe"),
         EPOCH_FIELD("expect")),
     .answers =
         FIELDS(ALWAYS("last", "seq", "the last record that the stream had, or 0"), EPOCH_ANSWER),
     .example = "{\"stream\":\"drafts\",\"expect\":0}",
     .answer = "{\"last\":0,\"epoch\":1}"},
    {0},
};
