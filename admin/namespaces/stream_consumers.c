/* admin/namespaces/stream_consumers.c -- parley stream consumers and reset. */
#include "admin/cli/audit.h"
#include "admin/namespaces/stream_target.h"
#include "chatd/streams/consumer.h"
#include "chatd/streams/shared_list.h"

static int run_consumers(struct cli *cli)
{
    struct stream_target target;
    struct output_table table = {0};
    struct shared_info *all;
    size_t count;
    if (strchr(cli->words[0], '/') != NULL)
        return cli_fail(
            EXIT_USAGE,
            "%s: expected a namespace; `parley stream info` shows the consumers of one stream",
            cli->words[0]);
    int rv = stream_prefix_open(cli, cli_connect, &target);
    if (rv != 0) return rv;
    int err = shared_list(cli->link->task, target.stream.namespace, (struct shared_pacer){}, &all,
                          &count);
    if (err != 0) return stream_fail(&target, err);
    output_row(&table, NULL, "consumer\tstreams\tinstances\tlag\toldest");
    for (size_t i = 0; i < count; i++) {
        const struct shared_info *one = &all[i];
        struct buf *json = task_buf(cli->link->task);
        shared_info_json(json, one);
        output_row(&table, json_loadb((const char *)json->data, json->len, 0, NULL),
                   "%.*s\t%.*s*\t%u\t%" PRIu64 "%s\t%" PRIu64 " s", (int)one->name.len,
                   (const char *)one->name.data, (int)one->prefix.len,
                   (const char *)one->prefix.data, one->instances_count, one->lag,
                   one->lag == SHARED_LAG_MAX ? "+" : "", one->lag_ms / 1000);
    }
    output_json(output_table_finish(&table));
    return EXIT_FINE;
}

const struct command COMMAND_STREAM_CONSUMERS = {
    .name = "stream consumers",
    .arguments = "NAMESPACE",
    .summary = "List a namespace's prefix consumers, with their instances and lag",
    .details =
        "The lag is the number of records that wait, counted up to 10,000. `parley stream info` "
        "shows the consumers of one stream.",
    .example = "parley stream consumers shop",
    .shared = CLI_CLUSTER,
    .run = run_consumers,
};

/* ---- reset ---- */

struct stream_reset_options {
    const char *to;
    bool exact, create, remove;
};

static const struct command_option OPTIONS[] = {
    {"to", "POSITION",
     "Move it to `start`, `end` or a position; with --exact, that is SEQ or SEQ@EPOCH",
     OPTION_NONEMPTY(stream_reset_options, to)},
    {"exact", NULL, "Change a consumer of the stream of exactly this name",
     OPTION_FLAG(stream_reset_options, exact)},
    {"create", NULL, "Create the consumer if it does not exist",
     OPTION_FLAG(stream_reset_options, create)},
    {"remove", NULL, "Delete the consumer", OPTION_FLAG(stream_reset_options, remove)},
    {0},
};

static int reset_prefix(struct task *task, const struct stream_target *target, const char *name,
                        const struct stream_reset_options *options)
{
    struct shared_state *state;
    struct shared_reset reset = {.prefix = target->stream,
                                 .any_prefix = target->stream.name.len == 0 && !options->create,
                                 .consumer = slice_str(name),
                                 .position = slice_str(options->to),
                                 .remove = options->remove};
    int err = shared_read(task, target->stream.namespace, reset.consumer, &state);
    if (err == 0 && state->version == 0 && !options->create)
        return cli_fail(EXIT_FAILED,
                        "%s: no prefix consumer is named %s; add --exact for a consumer of one "
                        "stream, or --create",
                        target->text, name);
    if (err == 0) err = shared_reset(task, &reset);
    return err == 0 ? 0 : stream_follower_fail(target, err, reset.position);
}

static int reset_stream(struct task *task, const struct stream_target *target, const char *name,
                        const struct stream_reset_options *options)
{
    struct app_info info;
    bool allowed = options->create;
    int err = app_stream_info(task, target->stream, &info);
    if (err != 0) return stream_fail(target, err);
    for (size_t i = 0; i < info.consumers_count; i++)
        allowed |= slice_equal(info.consumers[i].name, slice_str(name));
    if (!allowed)
        return cli_fail(EXIT_FAILED, "%s: no consumer is named %s; add --create for a new one",
                        target->text, name);
    struct stream_position to = {.seq = info.last};
    if (strcmp(options->to, "start") == 0) {
        to.seq = info.first - 1;
    } else if (strcmp(options->to, "end") != 0 && !options->remove) {
        int rv = stream_position_parse("--to", options->to, &to);
        if (rv == 0) rv = stream_position_check(task, target, to);
        if (rv != 0) return rv;
    }
    if (to.seq > info.last)
        return cli_fail(EXIT_FAILED, "%s: --to is after the last record, %" PRIu64, target->text,
                        info.last);
    err = app_stream_create(task, target->stream);
    if (err == 0)
        err = app_stream_commit(
            task, target->stream,
            (struct app_commit){.how = options->remove ? APP_COMMIT_REMOVE : APP_COMMIT_RESET},
            &(struct app_consumer){.name = slice_str(name), .seq = to.seq});
    return err == 0 ? 0 : stream_follower_fail(target, err, slice_str(""));
}

static int run_reset(struct cli *cli)
{
    const struct stream_reset_options *options = cli->options;
    const char *name = cli->words[1];
    struct stream_target target;
    struct audit *audit;
    if (options->remove == (options->to[0] != '\0'))
        return cli_fail(EXIT_USAGE, "pass either --to or --remove");
    if (!app_name_valid(slice_str(name)))
        return cli_fail(EXIT_USAGE, "a consumer's name " APP_NAME_RULE);
    int rv = (options->exact ? stream_target_open : stream_prefix_open)(cli, cli_connect_to_change,
                                                                        &target);
    if (rv == 0) rv = record_begin(cli, cli->link, "stream.reset", target.path.data, name, &audit);
    if (rv != 0) return rv;
    rv = (options->exact ? reset_stream : reset_prefix)(cli->link->task, &target, name, options);
    audit_close(audit, rv == 0 ? 0 : ERR_REJECTED);
    if (rv != 0) return rv;
    return output_result(json_pack("{s:s, s:b}", "consumer", name, "removed", options->remove),
                         "%s the consumer %s\n",
                         options->remove ? "removed" : "set the position of", name);
}

const struct command COMMAND_STREAM_RESET = {
    .name = "stream reset",
    .arguments = "NAMESPACE CONSUMER",
    .summary = "Move a consumer to another position, or remove it",
    .details =
        "Running instances continue from the new position. Name NAMESPACE/PREFIX to create a "
        "consumer of a prefix, or NAMESPACE/STREAM with --exact.",
    .example =
        "parley stream reset shop mailer --to start\n"
        "parley stream reset shop/orders billing --exact --to 17",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(stream_reset_options, OPTIONS),
    .run = run_reset,
};
