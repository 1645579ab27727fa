/* admin/data/chat_export.c -- parley chat export: export one chat or all chats. See export.h. */
#include "admin/cli/dates.h"
#include "admin/cli/find_chat.h"
#include "admin/cli/sync.h"
#include "admin/data/export.h"
#include "chatd/db/group_state.h"

struct chat_export_options {
    struct in_bucket_options bucket;
    int64_t since_ms, until_ms;
};

static const struct command_option OPTIONS[] = {
    {"since", "DATE", "Start at DATE, in UTC: 2026-12-24 or '2026-12-24 18:30'",
     OPTION_DATE(chat_export_options, since_ms)},
    {"until", "DATE", "Stop just before DATE", OPTION_DATE(chat_export_options, until_ms)},
    {OPTION_GROUP(chat_export_options, bucket, IN_BUCKET_OPTIONS)},
    {0},
};

static int export_one(struct export *export)
{
    return export_chat(export, slice_str(export->chat));
}

/* A deleted channel is left out during its week to undo, unless it is held. */
static int export_unless_hidden(void *arg, struct slice chat)
{
    struct export *export = arg;
    struct task *task = export->cli->link->task;
    const struct task_block *mark = task_mark(task);
    struct group_state state = {0};
    int err = group_state_read(task, chat, &state);
    task_free_since(task, mark);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    return state.hidden_until_ms != 0 && !state.held ? 0 : export_chat(export, chat);
}

static int export_all(struct export *export)
{
    return sync_chats(export->cli->link, export_unless_hidden, export);
}

static int run(struct cli *cli)
{
    const struct chat_export_options *options = cli->options;
    struct stream_head head = {.version = 1};
    const char *chat = cli->words[0];
    bool all = strcmp(chat, "all") == 0;
    int rv = all ? 0 : find_chat_check(chat, FIND_CHAT);
    if (rv != 0) return rv;
    if (options->until_ms != 0 && options->until_ms <= options->since_ms)
        return cli_fail(EXIT_USAGE,
                        "--until must be later than --since; the export stops just before --until");
    rv = cli_connect(cli);
    if (rv == 0 && !all) rv = find_chat(cli->link, chat, FIND_CHAT, &chat);
    if (rv != 0) return rv;
    int err = all ? 0 : db_head(cli->link->task, slice_str(chat), &head);
    if (err != 0 || head.version == 0)
        return cli_fail(EXIT_FAILED, "%s: %s", chat,
                        err != 0 ? err_text(err) : "no such chat; see `parley chat list`");
    struct export export = {.cli = cli,
                            .chat = chat,
                            .bucket = &options->bucket,
                            .since_ms = options->since_ms,
                            .until_ms = options->until_ms,
                            .fill = all ? export_all : export_one};
    return export_run(&export, "chat.export", all ? "" : chat);
}

const struct command COMMAND_CHAT_EXPORT = {
    .name = "chat export",
    .arguments = "CHAT|all FOLDER",
    .summary = "Export chats and their files to a new folder",
    .details =
        "The folder contains the events both as JSON Lines and as web pages; open index.html to "
        "read the pages. " CHAT_ARGUMENT_HELP,
    .example = "parley chat export all ./export --since 2026-01-01",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(chat_export_options, OPTIONS),
    .run = run,
};
