/* admin/namespaces/namespace.c -- parley namespace create, list, set, rotate and remove. */
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/prompt.h"
#include "admin/cli/size_text.h"
#include "chatd/streams/usage.h"

enum { QUOTA_DEFAULT_BYTES = 1 << 30 };
#define QUOTA_BYTES_MAX (1ull << 52) /* Small enough to be exact as a JavaScript number. */

/* ---- options and errors ---- */

static int set_quota(void *field, const char *value, const char **why)
{
    *why = "expected a size such as 20GiB";
    return option_bytes(value, 1, QUOTA_BYTES_MAX, field, why);
}

static int set_throttle(void *field, const char *value, const char **why)
{
    bool on = strcmp(value, "on") == 0;
    *why = "expected on or off";
    *(enum throttle *)field = on ? THROTTLE_ON : THROTTLE_OFF;
    return on || strcmp(value, "off") == 0 ? 0 : -1;
}

static int set_duration(void *field, const char *value, const char **why)
{
    *(int64_t *)field = NAMESPACE_NEVER;
    int rv = strcmp(value, "never") == 0 ? 0 : duration_parse(field, value, why);
    *why = "expected a duration with a unit, such as 24h or 7d, or never";
    return rv;
}

static const struct command_option LIMIT_OPTIONS[] = {
    {"quota", "SIZE", "Refuse appends once the streams use SIZE (a new namespace gets 1GiB)",
     OPTION_CUSTOM(namespace_change, quota, set_quota)},
    {"throttle", "on|off",
     "Apply the rate limits and the work budget of one user (on for a new namespace)",
     OPTION_CUSTOM(namespace_change, throttle, set_throttle)},
    {"key-ttl", "DURATION",
     "Expire idempotency keys and idle producers after DURATION (never for a new namespace)",
     OPTION_CUSTOM(namespace_change, key_ttl_ms, set_duration)},
    {0},
};

struct remove_options {
    bool yes;
};

static const struct command_option REMOVE_OPTIONS[] = {
    {"yes", NULL, "Do not ask for confirmation; required in scripts",
     OPTION_FLAG(remove_options, yes)},
    {0},
};

static int fail(const char *name, int err)
{
    if (err == ERR_NOT_FOUND)
        return cli_fail(EXIT_FAILED, "no namespace is named %s; see `parley namespace list`", name);
    if (err == ERR_EXISTS)
        return cli_fail(EXIT_FAILED,
                        "namespace %s already exists; `parley namespace rotate` prints a new token",
                        name);
    return cli_fail(EXIT_FAILED, "namespace %s: %s", name, err_text(err));
}

/* Connect, and read the namespace given on the command line. A missing namespace is not an
 * error. */
static int connect_and_read(struct cli *cli, struct namespace *out)
{
    const char *name = cli->words[0];
    if (!namespace_name_valid(slice_str(name)))
        return cli_fail(EXIT_USAGE,
                        "%s: a namespace's name must be 1 to %d characters from a-z 0-9 - _, "
                        "starting with a letter or digit",
                        name, NAMESPACE_BYTES_MAX);
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    int err = namespace_get(cli->link->task, slice_str(name), out);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : fail(name, err);
}

/* Return the namespace's name for the audit log, prefixed so that it cannot be mistaken for a user
 * id. */
static const char *subject(const struct cli *cli)
{
    return db_name(cli->link->task, APP_STREAM, slice_str(cli->words[0])).data;
}

static json_t *json_of(const struct namespace *namespace)
{
    return json_pack("{s:s, s:o, s:b}", "namespace", namespace->name, "quota",
                     json_of_uint(namespace->quota), "throttle", !namespace->unthrottled);
}

/* ---- commands ---- */

static int apply(struct cli *cli, const char *action, struct namespace_change change)
{
    struct namespace namespace = {0};
    struct audit *audit;
    int rv = connect_and_read(cli, &namespace);
    if (rv != 0) return rv;
    if (namespace.removed)
        return cli_fail(EXIT_FAILED, "namespace %s was removed, and its name cannot be used again",
                        namespace.name);
    if (change.create != (namespace.quota == 0))
        return fail(namespace.name, change.create ? ERR_EXISTS : ERR_NOT_FOUND);
    change.name = slice_str(namespace.name);
    if (change.quota > 0) namespace.quota = change.quota;
    if (change.throttle != THROTTLE_UNCHANGED)
    namespace.unthrottled = change.throttle == THROTTLE_OFF;
    const char *limits =
        task_format(cli->link->task, "quota %s, throttle %s", SIZE_TEXT(namespace.quota),
                    namespace.unthrottled ? "off" : "on")
            .data;
    rv = record_begin(cli, cli->link, action, subject(cli), limits, &audit);
    if (rv != 0) return rv;
    int err = namespace_change(cli->link->task, &change);
    record_end(cli->link, audit, err);
    if (err != 0) return fail(namespace.name, err);
    json_t *json = json_of(&namespace);
    if (!change.new_token) return output_result(json, "%s: %s\n", namespace.name, limits);
    json_object_set_new(json, "token", json_of_text(change.token));
    return output_result(json, "%s\n", (const char *)change.token.data);
}

static int run_create(struct cli *cli)
{
    struct namespace_change change = *(const struct namespace_change *)cli->options;
    change.create = change.new_token = true;
    if (change.quota == 0) change.quota = QUOTA_DEFAULT_BYTES;
    return apply(cli, "namespace.create", change);
}

static int run_set(struct cli *cli)
{
    const struct namespace_change *change = cli->options;
    if (change->quota == 0 && change->throttle == THROTTLE_UNCHANGED && change->key_ttl_ms == 0)
        return cli_fail(EXIT_USAGE, "nothing to change: pass --quota, --throttle or --key-ttl");
    return apply(cli, "namespace.set", *change);
}

static int run_rotate(struct cli *cli)
{
    return apply(cli, "namespace.rotate", (struct namespace_change){.new_token = true});
}

static int run_remove(struct cli *cli)
{
    bool yes = ((const struct remove_options *)cli->options)->yes;
    const char *name = cli->words[0];
    struct namespace namespace = {0};
    struct audit *audit;
    if (!yes && !prompt_possible())
        return cli_fail(EXIT_USAGE, "this deletes all streams of %s: pass --yes to confirm", name);
    int rv = connect_and_read(cli, &namespace);
    if (rv == 0 && namespace.quota == 0) rv = fail(name, ERR_NOT_FOUND);
    if (rv == 0 && !yes) rv = prompt_deletion(cli->link, "This deletes all streams of %s.", name);
    if (rv == 0) rv = record_begin(cli, cli->link, "namespace.remove", subject(cli), "", &audit);
    if (rv != 0) return rv;
    int err = namespace_remove(cli->link->task, slice_str(name));
    record_end(cli->link, audit, err);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "namespace %s: %s; run the command again", name,
                        err_text(err));
    return output_result(json_pack("{s:s}", "namespace", name), "removed %s\n", name);
}

static int run_list(struct cli *cli)
{
    struct output_table table = {0};
    struct namespace *all = NULL;
    size_t count = 0;
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    int err = namespace_list(cli->link->task, &all, &count);
    output_row(&table, NULL, "namespace\tused\tquota\tthrottle");
    for (size_t i = 0; i < count && err == 0; i++) {
        uint64_t used_bytes;
        if (all[i].removed) continue;
        err = usage_total(cli->link->task, slice_str(all[i].name), &used_bytes);
        if (err != 0) break;
        json_t *json = json_of(&all[i]);
        json_object_set_new(json, "used", json_of_uint(used_bytes));
        output_row(&table, json, "%s\t%s\t%s\t%s", all[i].name, SIZE_TEXT(used_bytes),
                   SIZE_TEXT(all[i].quota), all[i].unthrottled ? "off" : "on");
    }
    output_table_print(&table);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "the list is incomplete: %s", err_text(err));
}

const struct command COMMAND_NAMESPACE_CREATE = {
    .name = "namespace create",
    .arguments = "NAME",
    .summary = "Create a namespace for an application's streams, and print its token",
    .details =
        "The token reaches only this namespace's streams, and is shown only once. With "
        "--throttle off, the application can append at full speed, and can slow down chats.",
    .example = "parley namespace create shop --quota 10GiB",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(namespace_change, LIMIT_OPTIONS),
    .run = run_create,
};

const struct command COMMAND_NAMESPACE_LIST = {
    .name = "namespace list",
    .summary = "List the namespaces, with the space that they use",
    .example = "parley namespace list",
    .shared = CLI_CLUSTER,
    .run = run_list,
};

const struct command COMMAND_NAMESPACE_SET = {
    .name = "namespace set",
    .arguments = "NAME",
    .summary = "Change a namespace's quota or throttling",
    .details = "Lowering the quota deletes nothing.",
    .example = "parley namespace set shop --quota 50GiB",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(namespace_change, LIMIT_OPTIONS),
    .run = run_set,
};

const struct command COMMAND_NAMESPACE_ROTATE = {
    .name = "namespace rotate",
    .arguments = "NAME",
    .summary = "Print a new token for a namespace, and revoke the old one",
    .details = "Connections that use the old token are closed.",
    .example = "parley namespace rotate shop",
    .shared = CLI_CLUSTER,
    .run = run_rotate,
};

const struct command COMMAND_NAMESPACE_REMOVE = {
    .name = "namespace remove",
    .arguments = "NAME",
    .summary = "Revoke a namespace's token, and delete its streams permanently",
    .details = "The name cannot be used again. If the command is interrupted, run it again.",
    .example = "parley namespace remove shop --yes",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(remove_options, REMOVE_OPTIONS),
    .run = run_remove,
};
