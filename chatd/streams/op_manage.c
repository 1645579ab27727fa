/* chatd/streams/op_manage.c -- stream.commit, stream.info, stream.list and stream.retention. */
#include "chatd/rpc/rpc.h"
#include "chatd/streams/consumer.h"
#include "chatd/streams/fields.h"
#include "chatd/streams/follower.h"
#include "chatd/streams/op_history.h"
#include "chatd/streams/op_tenant.h"
#include "chatd/streams/tenant_streams.h"

static int op_commit(struct rpc *rpc)
{
    struct args *args = rpc->args;
    struct tenant *tenant = hold_tenant(rpc);
    struct app_stream stream = {tenant->name, arg_app_name(args, "stream")};
    struct app_consumer consumer = {.name = arg_app_name(args, "consumer"),
                                    .seq = (seq_t)arg_number(args, "seq")};
    struct app_commit commit = {
        .how = arg_flag(args, "reset") ? APP_COMMIT_RESET : APP_COMMIT_ADVANCE,
        .previous = (seq_t)arg_number(args, "previous"),
        .caller = consumer_caller_of(rpc)};
    if (arg_flag(args, "remove"))
        commit.how = APP_COMMIT_REMOVE;
    else if (!arg_given(args, "seq"))
        args_refuse(args, "seq", "is required unless remove is true");
    if (commit.how != APP_COMMIT_ADVANCE && commit.caller.token->read_only)
        return rpc_fail(rpc, FAULT_DENIED, "a read-only token cannot reset or remove a consumer");
    int err = rpc_check_history(rpc, stream, consumer.seq);
    if (err == 0) err = check_may_create(rpc->task, commit.caller, stream);
    if (err == ERR_NO_STREAM && consumer.seq == 0)
        return rpc_fail(rpc, FAULT_DENIED, "a read-only token cannot create a stream");
    if (err == 0) err = open_for_writing(rpc, tenant, stream.name);
    /* Any other position in a missing stream is deleted or invalid, and is not stored. */
    if (err != 0 && err != ERR_NO_STREAM) return err;
    err = app_stream_commit(rpc->task, stream, commit, &consumer);
    if (err == ERR_NOT_OWNER) return rpc_fail(rpc, FAULT_DENIED, "%s", follower_error_text(err));
    if (err == ERR_GAP) {
        out_key_uint(rpc->refusal, "seq", consumer.seq);
        return rpc_fail(rpc, FAULT_VER, "the consumer was moved back: continue after `seq`");
    }
    if (err == ERR_INVAL) return rpc_bad_field(rpc, "seq", "is after the stream's last record");
    if (err == ERR_TOO_BIG)
        return rpc_fail(rpc, FAULT_QUOTA, "a stream can have %d consumers: remove one first",
                        APP_CONSUMERS_MAX);
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    out_key_uint(rpc->reply, "seq", consumer.seq);
    out_key_uint(rpc->reply, "lag", consumer.lag);
    out_key_uint(rpc->reply, "epoch", client_epoch(rpc->task->client));
    return 0;
}

static void put_retention(struct rpc *rpc, const struct app_info *info)
{
    struct buf *out = rpc->reply;
    out_key_uint(out, "first", info->first);
    out_key_uint(out, "last", info->last);
    out_key_uint(out, "max_age_ms", info->max_age_ms);
    out_key_uint(out, "max_bytes", info->max_bytes);
    out_key_uint(out, "epoch", client_epoch(rpc->task->client));
}

static int op_info(struct rpc *rpc)
{
    char path[STREAM_NAME_BYTES_MAX];
    struct app_stream stream = {hold_tenant(rpc)->name, arg_app_name(rpc->args, "stream")};
    struct store_query producer = {.kind = STORE_PRODUCER,
                                   .stream = app_stream_path(stream, path),
                                   .prefix = arg_app_name(rpc->args, "producer"),
                                   .limit_count = 1};
    struct buf *out = rpc->reply;
    struct app_info info;
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    int err = producer.prefix.len > 0 ? db_query(rpc->task, &producer) : 0;
    if (err == 0 || err == ERR_NO_STREAM) err = app_stream_info(rpc->task, stream, &info);
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    seq_t common;
    uint64_t epoch = (uint64_t)arg_number(rpc->args, "epoch");
    err = history_check(rpc->task, stream, epoch, info.last, &common);
    if (err != 0 && err != ERR_VERSION) return rpc_refuse(rpc, stream_fault(err));
    put_retention(rpc, &info);
    if (epoch != 0) out_key_uint(out, "common", common);
    if (info.time_ms > 0) out_key_uint(out, "ts", (uint64_t)info.time_ms);
    if (producer.prefix.len > 0) out_key_uint(out, "n", producer.number);
    out_key(out, "consumers");
    out_array(out);
    for (size_t i = 0; i < info.consumers_count; i++) {
        out_object(out);
        out_key_string(out, "name", info.consumers[i].name);
        out_key_uint(out, "seq", info.consumers[i].seq);
        out_key_uint(out, "lag", info.consumers[i].lag);
        out_object_end(out);
    }
    out_array_end(out);
    return 0;
}

static int op_list(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct app_list list = {.prefix = arg_text(rpc->args, "prefix"),
                            .after = arg_text(rpc->args, "after"),
                            .limit = (uint32_t)arg_number(rpc->args, "limit")};
    struct buf *out = rpc->reply;
    int err = app_stream_list(rpc->task, tenant->name, &list);
    if (err == 0) err = usage_total(rpc->task, tenant->name, &tenant->used_bytes);
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    out_key(out, "streams");
    out_array(out);
    for (const struct app_listed *one = list.streams; one < list.streams + list.count; one++) {
        if (one->stale) tenant_measure_later(tenant, one->name);
        out_object(out);
        out_key_string(out, "name", one->name);
        out_key_uint(out, "first", one->first);
        out_key_uint(out, "last", one->last);
        out_key_uint(out, "bytes", one->bytes);
        out_object_end(out);
    }
    out_array_end(out);
    out_key_bool(out, "more", list.more);
    out_key_uint(out, "used", tenant->used_bytes);
    out_key_uint(out, "quota", tenant->namespace.quota);
    return 0;
}

static int op_retention(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct app_stream stream = {tenant->name, arg_app_name(rpc->args, "stream")};
    struct app_retention retention = {.max_age_ms = arg_number(rpc->args, "max_age_ms"),
                                      .max_bytes = arg_number(rpc->args, "max_bytes"),
                                      .trim = (seq_t)arg_number(rpc->args, "trim")};
    struct app_info info;
    int err = rpc_check_history(rpc, stream, retention.trim > 0 ? retention.trim - 1 : 0);
    if (err == 0) err = open_for_writing(rpc, tenant, stream.name);
    if (err != 0) return err;
    err = app_stream_retain(rpc->task, stream, retention);
    if (err == ERR_INVAL) return rpc_bad_field(rpc, "trim", "must be at most the last record + 1");
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    /* Measure the usage right after a trim, so that the client's next append can use the freed
     * space. */
    if (retention.trim > 0 && usage_measure_stream(rpc->task, stream) == 0)
        err = usage_total(rpc->task, tenant->name, &tenant->used_bytes);
    if (err != 0 || app_stream_info(rpc->task, stream, &info) != 0) return ERR_UNKNOWN;
    put_retention(rpc, &info);
    return 0;
}

#define RETENTION_ANSWERS                                                                 \
    RANGE_ANSWERS, ALWAYS("max_age_ms", "int", "how long records are kept; 0: no limit"), \
        ALWAYS("max_bytes", "int", "how many bytes of records are kept; 0: no limit"),    \
        EPOCH_ANSWER

const struct op_row STREAM_MANAGE_OPS[] = {
    {.name = "stream.commit",
     .run = op_commit,
     .flags = OP_NAMESPACE | OP_CONSUMER,
     .does = "Stores a named consumer's position in a stream. The position only moves forward, "
             "unless `reset` is set. A stream can have 256 consumers.",
     .fields = FIELDS(
         STREAM_FIELD,
         REQUIRED("consumer", STRING, "the consumer's name", .max = APP_NAME_BYTES_MAX),
         OPTIONAL("seq", SEQ, "the last record that it has processed; required without `remove`"),
         EPOCH_FIELD("seq"),
         OPTIONAL("previous", SEQ,
                  "the stored position as the caller knows it; fails with `VER` if it has been "
                  "moved back"),
         OPTIONAL("reset", BOOL, "`true` allows moving back"),
         OPTIONAL("remove", BOOL, "`true` deletes the consumer")),
     .answers =
         FIELDS(ALWAYS("seq", "seq", "the stored position"),
                ALWAYS("lag", "int", "how many retained records come after it"), EPOCH_ANSWER),
     .example = "{\"stream\":\"orders\",\"consumer\":\"billing\",\"seq\":1}",
     .answer = "{\"seq\":1,\"lag\":1,\"epoch\":1}"},

    {.name = "stream.info",
     .run = op_info,
     .flags = OP_NAMESPACE | OP_LARGE,
     .guards = GUARD_READ_ONLY,
     .does = "Returns a stream's range, retention policy and consumers.",
     .fields = FIELDS(
         STREAM_FIELD,
         OPTIONAL("producer", STRING, "also return this producer's `n`", .max = APP_NAME_BYTES_MAX),
         OPTIONAL("epoch", INT, "also return `common` for this epoch", .min = 1)),
     .answers =
         FIELDS(RETENTION_ANSWERS,
                MAYBE("common", "seq", "the last record that is the same as in the given `epoch`"),
                MAYBE("ts", "time", "when the last record was appended"),
                MAYBE("n", "int", "the last number that `producer` has used, or 0"),
                ALWAYS("consumers", "consumer[]", "the consumers, sorted by name")),
     .example = "{\"stream\":\"orders\",\"producer\":\"shop\",\"epoch\":1}",
     .answer = "{\"first\":1,\"last\":2,\"max_age_ms\":0,\"max_bytes\":0,\"ts\":1790000000000,"
               "\"epoch\":1,\"common\":2,\"n\":0,\"consumers\":[{\"name\":\"billing\",\"seq\":1,"
               "\"lag\":1}]}"},

    {.name = "stream.list",
     .run = op_list,
     .flags = OP_NAMESPACE | OP_LARGE,
     .pool = POOL_SCAN,
     .guards = GUARD_READ_ONLY,
     .does = "Lists the namespace's streams, sorted by name.",
     .fields = FIELDS(
         OPTIONAL("prefix", STRING, "list only names that start with this",
                  .max = APP_NAME_BYTES_MAX),
         OPTIONAL("after", STRING, "the last name of the previous page", .max = APP_NAME_BYTES_MAX),
         OPTIONAL("limit", INT, "streams per page; default 100", .min = 1, .max = 1000,
                  .absent = 100)),
     .answers = FIELDS(ALWAYS("streams", "stream[]", "one page of streams"),
                       ALWAYS("more", "bool", "whether another page may follow"),
                       ALWAYS("used", "int", "the bytes that the namespace uses, as last measured"),
                       ALWAYS("quota", "int", "the bytes that it may use")),
     .example = "{\"prefix\":\"order\"}",
     .answer = "{\"streams\":[{\"name\":\"orders\",\"first\":1,\"last\":2,\"bytes\":1418}],"
               "\"more\":false,\"used\":1418,\"quota\":1073741824}"},

    {.name = "stream.retention",
     .run = op_retention,
     .flags = OP_NAMESPACE,
     .does = "Sets a stream's retention policy, or deletes its oldest records. An omitted limit "
             "stays as it is. The policy is applied in the background, and does not wait for "
             "consumers.",
     .fields = FIELDS(
         STREAM_FIELD,
         OPTIONAL("max_age_ms", INT, "delete records that are older; 0: no limit", .absent = -1),
         OPTIONAL("max_bytes", INT, "delete the oldest records beyond about this size; 0: no limit",
                  .absent = -1),
         OPTIONAL("trim", SEQ, "delete the records before this one now"), EPOCH_FIELD("trim")),
     .answers = FIELDS(RETENTION_ANSWERS),
     .example = "{\"stream\":\"orders\",\"max_age_ms\":604800000}",
     .answer = "{\"first\":1,\"last\":2,\"max_age_ms\":604800000,\"max_bytes\":0,\"epoch\":1}"},
    {0},
};
