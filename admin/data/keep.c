/* admin/data/keep.c -- parley retention: show or set the retention policy of a stream. */
#include "admin/cli/dates.h"
#include "admin/cli/find_chat.h"
#include "admin/cli/prompt.h"
#include "admin/data/expiry.h"
#include "log/base/bytes.h"

struct keep_options {
    uint64_t days, bytes;
    bool forever, as_all;
    struct expiry_options expiry;
};

static const struct command_option OPTIONS[] = {
    {"days", "N", "Keep the records of the last N days",
     OPTION_NUMBER(keep_options, days, 1, KEEP_DAYS_MAX, "days", 0)},
    {"bytes", "N", "Keep the last N bytes of records; with --days, both limits apply",
     OPTION_NUMBER(keep_options, bytes, 1, UINT64_MAX / 16, "bytes", 0)},
    {"forever", NULL, "Keep all records from now on", OPTION_FLAG(keep_options, forever)},
    {"default", NULL, "Use the default for this kind of chat, set by `parley org retention`",
     OPTION_FLAG(keep_options, as_all)},
    {OPTION_GROUP(keep_options, expiry, EXPIRY_OPTIONS)},
    {OPTION_YES},
    {0},
};

static int print_policy(struct task *task, const char *name, json_t *amount)
{
    struct slice stream = slice_str(name);
    struct store_query policy = query_attributes(stream, slice_str(KEEP_PREFIX), 16);
    struct store_query stored = {STORE_HEAD, stream, .with_hidden = true};
    struct retention current;
    struct retention_undo undo;
    int err = db_query(task, &policy);
    if (err == 0) err = db_query(task, &stored);
    if (err == 0) err = retention_read(task, stream, &current, &undo);
    if (err != 0) return err;
    const struct stream_head *head = &policy.head;
    struct item_view own = find_item(buf_bytes(&policy.rows), slice_str(KEEP_MS));
    uint64_t ms = keep_number(own.value), bytes = current.bytes;
    uint64_t hidden = head->first > stored.head.first ? head->first - stored.head.first : 0;
    if (own.version == 0) err = retention_default_of(task, stream, &ms);
    if (err != 0) return err;
    bool held = find_item(buf_bytes(&policy.rows), slice_str(KEEP_HOLD)).version != 0;
    int64_t pause_ms =
        slice_integer(find_item(buf_bytes(&policy.rows), slice_str(KEEP_PAUSE)).value);
    char date[DATE_TEXT_BYTES];
    if (head->first > head->last)
        output_text("no records; retention:");
    else
        output_text("records %" PRIu64 " to %" PRIu64 "; retention:", head->first, head->last);
    if (ms > 0)
        output_text(" %g day%s%s", (double)ms / DAY_MS, ms == DAY_MS ? "" : "s",
                    own.version != 0 ? "" : " (the organization's default)");
    if (bytes > 0) output_text("%s the last %" PRIu64 " byte%s", ms > 0 ? "," : "", PLURAL(bytes));
    output_text(ms + bytes > 0 ? "\n" : " forever\n");
    if (held) output_text("a legal hold suspends this policy\n");
    if (pause_ms > env_wall_ms(task->env))
        output_text("this policy is paused until %s\n", date_text(pause_ms, date));
    if (hidden > 0)
        output_text("hidden, but not deleted yet: %" PRIu64 " older record%s\n", PLURAL(hidden));
    json_t *undoable =
        expiry_print_undo(task, undo, task_format(task, "parley retention %s", name).data);
    output_json(json_pack(
        "{s:o, s:o, s:o*, s:o*, s:o*, s:o*, s:o*, s:O*}", "first", json_of_uint(head->first),
        "last", json_of_uint(head->last), "keep_ms", ms > 0 ? json_of_uint(ms) : NULL, "keep_bytes",
        bytes > 0 ? json_of_uint(bytes) : NULL, "held", held ? json_true() : NULL, "hidden",
        hidden > 0 ? json_of_uint(hidden) : NULL, "undo", undoable, "deleting", amount));
    return 0;
}

/* Only a user with keys has a queue. Any other stream is not ours. */
static int refuse_key_queue(struct task *task, const char *name)
{
    struct slice user;
    struct item_view keys;
    if (!key_strip(slice_str(name), KEY_QUEUE_STREAM, &user) || !id_valid(user)) return 0;
    int err = db_get(task, db_name(task, KEYS_STREAM, user), slice_str(KEYS_VERSION), &keys);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", name, err_text(err));
    if (keys.version == 0) return 0;
    return cli_fail(EXIT_USAGE,
                    "%s is a key queue: limiting it would make encrypted messages unreadable",
                    name);
}

static int fail(const struct cli *cli, int err)
{
    return err == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
}

/* A chat's --now cannot end the week of the default that the chat follows. */
static int refuse_now(const struct cli *cli, struct slice stream, struct retention policy)
{
    struct retention_undo undo;
    enum chat_kind kind = chat_parse(stream, NULL, NULL);
    if (kind == CHAT_INVALID || policy.days > 0 || policy.bytes > 0 || policy.forever) return 0;
    int err = retention_default_undo(
        cli->link->task, kind == CHAT_DIRECT ? RETENTION_DIRECT : RETENTION_GROUPS, &undo);
    if (err != 0 || undo.until_ms == 0) return fail(cli, err);
    return cli_fail(EXIT_FAILED,
                    "--now cannot delete what the shortened default hides in %s; run `parley org "
                    "retention --now`, or give this chat its own policy with --days N --now",
                    cli->words[0]);
}

/* `wanted` is NULL if the command line names no policy. */
/* The store applies a policy shortly after it is set. Wait for that, so that the result shows the
 * records that have come back. An earlier policy may hide the same ones, so the wait is short. */
static void await_undo(struct cli_link *link, struct slice stream, seq_t first)
{
    enum { POLL_MS = 50, POLLS_MAX = 40 };
    struct stream_head head;
    for (unsigned i = 0; i < POLLS_MAX && first > 1 && db_head(link->task, stream, &head) == 0 &&
                         head.first >= first;
         i++)
        cli_sleep(link, POLL_MS);
}

static int change(struct cli *cli, const char *name, const struct retention *wanted,
                  json_t **amount)
{
    const struct expiry_options options = ((const struct keep_options *)cli->options)->expiry;
    struct slice stream = slice_str(name);
    struct task *task = cli->link->task;
    struct retention policy;
    struct retention_undo undo;
    struct stream_head before;
    /* Read first: a write would create a missing stream. */
    int err = retention_read(task, stream, &policy, &undo);
    if (err == 0) err = db_head(task, stream, &before);
    if (err != 0) return fail(cli, err);
    if (options.undo && undo.until_ms == 0)
        return cli_fail(EXIT_FAILED,
                        "the policy of %s was not shortened in the last 7 days; for the default, "
                        "run `parley org retention --undo`",
                        cli->words[0]);
    if (options.undo) policy = undo.policy;
    if (wanted != NULL) policy = *wanted;
    int rv = options.now ? refuse_now(cli, stream, policy) : 0;
    if (rv == 0) rv = expiry_review_policy(cli->link, stream, policy, options, amount);
    if (rv != 0 || options.dry_run) return rv;
    err = retention_set(task, stream, policy, options.now);
    if (err == 0 && options.undo) await_undo(cli->link, stream, before.first);
    return fail(cli, err);
}

static int run(struct cli *cli)
{
    const struct keep_options *options = cli->options;
    const struct retention wanted = {options->days, options->bytes, options->forever};
    json_t *amount = NULL;
    const char *name = cli->words[0];
    bool limits = options->days > 0 || options->bytes > 0, dry_run = options->expiry.dry_run;
    bool sets = limits || options->forever || options->as_all;
    bool writes = sets || options->expiry.undo || options->expiry.now;
    if (options->forever && limits)
        return cli_fail(EXIT_USAGE, "--forever cannot be used with --days or --bytes");
    if (options->as_all && (limits || options->forever))
        return cli_fail(EXIT_USAGE, "--default cannot be used with --days, --bytes or --forever");
    if (options->expiry.undo && (sets || options->expiry.now))
        return cli_fail(EXIT_USAGE, "--undo cannot be used with a new policy or --now");
    if (name[0] == '\0' || strlen(name) > STREAM_NAME_BYTES_MAX)
        return cli_fail(EXIT_USAGE, "a stream name must be 1 to %d bytes long",
                        STREAM_NAME_BYTES_MAX);
    if (dry_run && !writes)
        return cli_fail(EXIT_USAGE, "--dry-run requires --days, --bytes, --forever or --default");
    int rv = writes && !dry_run ? cli_connect_to_change(cli) : cli_connect(cli);
    if (rv == 0) rv = find_chat(cli->link, name, FIND_STREAM, &name);
    if (rv == 0 && limits) rv = refuse_key_queue(cli->link->task, name);
    if (rv == 0 && writes) rv = change(cli, name, sets ? &wanted : NULL, &amount);
    return rv != 0 || dry_run ? rv : fail(cli, print_policy(cli->link->task, name, amount));
}

const struct command COMMAND_KEEP = {
    .name = "retention",
    .arguments = "STREAM",
    .summary = "Show or set the retention policy of a chat or another stream",
    .details =
        "A new policy replaces the old one. Records that the policy does not keep are deleted. "
        "In a chat, what a shorter policy removes is first hidden for 7 days, in which --undo "
        "or any longer policy brings it back. STREAM is a chat id, a channel's exact title, or the "
        "name of another stream "
        "(such as sys/audit). An id or a name takes precedence over a title.",
    .example = "parley retention d/ana/bob --days 90",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(keep_options, OPTIONS),
    .run = run,
};
