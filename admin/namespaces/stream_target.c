/* admin/namespaces/stream_target.c -- see stream_target.h. */
#include "admin/namespaces/stream_target.h"

#include "chatd/streams/follower.h"
#include "chatd/streams/history.h"
#include "log/base/bytes.h"

enum { PROBE_MS = 1000 };

struct node_probe {
    struct client_status request;
    struct task *task;
};

static void probed(struct client_status *request, int err, struct slice text)
{
    (void)text;
    task_wake(CONTAINER_OF(request, struct node_probe, request)->task, err);
}

bool stream_cluster_replaced(struct task *task)
{
    int err = 0; /* ERR_INVAL marks the end of the list of nodes. */
    for (unsigned i = 0; i < NODES_MAX && err != ERR_INVAL && !client_is_serving(task->client);
         i++) {
        struct node_probe probe = {{.node = i, .deadline_ms = PROBE_MS, .done = probed}, task};
        client_status(task->client, &probe.request);
        err = task_wait(task);
        if (err == ERR_FOREIGN) return !client_is_serving(task->client);
    }
    return false;
}

const char *stream_error_text(int err)
{
    if (err == ERR_FOREIGN)
        return "the cluster was restored or replaced, so positions may have changed";
    if (err == ERR_NOT_FOUND) return "no such namespace; see `parley namespace list`";
    if (err == ERR_NO_STREAM) return "nothing was ever written there; see `parley stream list`";
    return err == ERR_PERM ? "the namespace has been removed" : err_text(err);
}

int stream_fail(const struct stream_target *target, int err)
{
    return cli_fail(EXIT_FAILED, "%s: %s", target->text, stream_error_text(err));
}

int stream_namespace_check(struct task *task, struct slice name)
{
    struct namespace found;
    int err = namespace_get(task, name, &found);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "%.*s: %s", (int)name.len, (const char *)name.data,
                    stream_error_text(found.removed ? ERR_PERM : err));
}

int stream_position_parse(const char *flag, const char *text, struct stream_position *out)
{
    struct slice epoch = slice_str(text), seq = slice_split(&epoch, '@');
    *out = (struct stream_position){0};
    if (slice_number(seq, &out->seq) &&
        (text[seq.len] == '\0' || (slice_number(epoch, &out->epoch) && out->epoch > 0)))
        return 0;
    return cli_fail(EXIT_USAGE, "%s %s: expected SEQ or SEQ@EPOCH, such as 17 or 17@1", flag, text);
}

/* The rule of chatd/rpc/epoch.h, for scripts that use the commands. */
static int check_confirmed(struct task *task, const struct stream_target *target)
{
    struct item_view mark;
    struct slice application = db_name(task, APP_STREAM, target->stream.namespace);
    int err =
        db_get(task, slice_str(ORG_STREAM), db_name(task, ORG_UNCONFIRMED, application), &mark);
    if (err != 0) return stream_fail(target, err);
    if (mark.version == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "%s: the cluster was restored, and this number has no epoch: pass SEQ@EPOCH, "
                    "or reset the application and run `parley restore confirm %.*s`",
                    target->text, (int)application.len, (const char *)application.data);
}

int stream_position_check(struct task *task, const struct stream_target *target,
                          struct stream_position position)
{
    seq_t common;
    int rv = position.epoch == 0 && position.seq > 0 ? check_confirmed(task, target) : 0;
    if (rv != 0) return rv;
    int err = history_check(task, target->stream, position.epoch, position.seq, &common);
    if (err != ERR_VERSION) return err == 0 ? 0 : stream_fail(target, err);
    return cli_fail(
        EXIT_FAILED,
        "%s: the cluster was restored, and the stream's history differs after record %" PRIu64
        "@%" PRIu64,
        target->text, common, client_epoch(task->client));
}

int stream_prefix_open(struct cli *cli, int (*connect)(struct cli *cli), struct stream_target *out)
{
    char path[STREAM_NAME_BYTES_MAX];
    *out = (struct stream_target){.text = cli->words[0], .stream.name = slice_str(cli->words[0])};
    out->stream.namespace = slice_split(&out->stream.name, '/');
    if (!namespace_name_valid(out->stream.namespace) ||
        (out->stream.name.len > 0 && !app_name_valid(out->stream.name)))
        return cli_fail(EXIT_USAGE, "%s: expected NAMESPACE or NAMESPACE/PREFIX, without wildcards",
                        out->text);
    int rv = connect(cli);
    if (rv != 0) return rv;
    out->path = task_copy(cli->link->task, app_stream_path(out->stream, path));
    return stream_namespace_check(cli->link->task, out->stream.namespace);
}

int stream_target_open(struct cli *cli, int (*connect)(struct cli *cli), struct stream_target *out)
{
    const char *text = cli->words[0];
    struct slice name = slice_str(text);
    if (!namespace_name_valid(slice_split(&name, '/')) || name.len == 0)
        return cli_fail(EXIT_USAGE, "%s: expected NAMESPACE/STREAM, such as shop/orders", text);
    if (!app_name_valid(name))
        return cli_fail(EXIT_USAGE, "%s: a stream's name " APP_NAME_RULE, text);
    return stream_prefix_open(cli, connect, out);
}

int stream_follower_fail(const struct stream_target *target, int err, struct slice position)
{
    const char *text = follower_error_text(err);
    if (text == NULL) return stream_fail(target, err);
    if (err != ERR_VERSION) return cli_fail(EXIT_FAILED, "%s: %s", target->text, text);
    int rv = cli_fail(EXIT_FAILED, "%s: %s; the histories part at:", target->text, text);
    fprintf(stderr, "%.*s\n", (int)position.len, (const char *)position.data);
    return rv;
}
