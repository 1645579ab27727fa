/* admin/data/chat_archive.c -- parley chat archive, chat unarchive and chat delete. */
#include "admin/cli/find_chat.h"
#include "admin/cli/prompt.h"
#include "admin/data/deletion_preview.h"
#include "chatd/db/group_state.h"
#include "log/base/escape.h"

/* How many times to try the change. It is retried after a concurrent write or a leader change. */
enum { ATTEMPTS_MAX = 8 };

#define GROUP_ARGUMENT_HELP "CHANNEL is a channel's id from `parley chat list`, or its exact title."

static const char *const DONE[] = {[GROUP_ARCHIVE] = "archived",
                                   [GROUP_UNARCHIVE] = "unarchived",
                                   [GROUP_DELETE] = "deleted",
                                   [GROUP_PURGE] = "deleted"};

struct delete_options {
    struct deletion_options deletion;
    bool now;
};

static const struct command_option DELETE_OPTIONS[] = {
    {"now", NULL, "Do not keep the channel for 7 days; this also works on a deleted channel",
     OPTION_FLAG(delete_options, now)},
    {OPTION_GROUP(delete_options, deletion, DELETION_OPTIONS)},
    {0},
};

static int apply(struct task *task, struct group_state *state, enum group_action action)
{
    for (unsigned i = 1;; i++) {
        int err = group_apply_action(task, state, action, slice_str("operator"), ROLE_NONE);
        if ((err != ERR_REJECTED && err != ERR_UNKNOWN) || i == ATTEMPTS_MAX) return err;
        err = group_state_read(task, state->chat, state);
        if (err != 0) return err;
    }
}

static int preview_deletion(struct cli_link *link, const struct group_state *state, bool now,
                            bool dry_run, json_t **amount)
{
    bool is_done = state->deleted && (!now || state->hidden_until_ms == 0);
    if (state->held || (is_done && !dry_run)) return 0;
    if (!now) prompt_set_undo("`parley chat restore` can undo this for 7 days.");
    struct buf *name = task_buf(link->task);
    buf_u8(name, '"');
    escape_text(state->title.len > 0 ? state->title : state->chat, name);
    buf_put(name, "\"", sizeof("\""));
    return deletion_preview_group(link, state->chat, (const char *)name->data, dry_run, amount);
}

static int run(struct cli *cli, enum group_action action, bool dry_run)
{
    const char *chat = cli->words[0];
    json_t *amount = NULL;
    struct group_state state;
    int rv = find_chat_check(chat, FIND_GROUP);
    if (rv == 0) rv = dry_run ? cli_connect(cli) : cli_connect_to_change(cli);
    if (rv == 0) rv = find_chat(cli->link, chat, FIND_GROUP, &chat);
    if (rv != 0) return rv;

    int err = group_state_read(cli->link->task, slice_str(chat), &state);
    if (err == 0 && (action == GROUP_DELETE || action == GROUP_PURGE))
        rv = preview_deletion(cli->link, &state, action == GROUP_PURGE, dry_run, &amount);
    if (err == 0 && dry_run && state.held) err = ERR_PERM;
    if (rv != 0 || (err == 0 && dry_run)) return rv;
    if (err == 0) err = apply(cli->link->task, &state, action);
    if (err == ERR_NO_STREAM) return cli_fail(EXIT_FAILED, "%s: no such channel", chat);
    if (err == ERR_PERM && state.hold_version != 0)
        return cli_fail(EXIT_FAILED, "%s was not deleted, because it is under a legal hold", chat);
    if (err == ERR_PERM)
        return cli_fail(EXIT_FAILED,
                        "%s was not deleted, because its retention policy is --forever; change "
                        "that with `parley retention` first",
                        chat);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", chat, err_text(err));
    if (action == GROUP_DELETE && !state.deleted)
        output_note("parley: for 7 days, `parley chat restore %s` brings it back\n", chat);
    return output_result(json_pack("{s:s, s:o, s:O*}", "c", chat, "seq", json_of_uint(state.last),
                                   "deleting", amount),
                         "%s %s\n", DONE[action], chat);
}

static int run_archive(struct cli *cli)
{
    return run(cli, GROUP_ARCHIVE, false);
}

static int run_unarchive(struct cli *cli)
{
    return run(cli, GROUP_UNARCHIVE, false);
}

static int run_delete(struct cli *cli)
{
    const struct delete_options *options = cli->options;
    return run(cli, options->now ? GROUP_PURGE : GROUP_DELETE, options->deletion.dry_run);
}

const struct command COMMAND_CHAT_ARCHIVE = {
    .name = "chat archive",
    .arguments = "CHANNEL",
    .summary = "Make a channel read-only, and hide it from the public channel list",
    .details = "Its members can still read and search it. " GROUP_ARGUMENT_HELP,
    .example = "parley chat archive 'Summer party'",
    .shared = CLI_CLUSTER,
    .run = run_archive,
};

const struct command COMMAND_CHAT_UNARCHIVE = {
    .name = "chat unarchive",
    .arguments = "CHANNEL",
    .summary = "Let the members of an archived channel write again",
    .details = GROUP_ARGUMENT_HELP,
    .example = "parley chat unarchive 'Summer party'",
    .shared = CLI_CLUSTER,
    .run = run_unarchive,
};

const struct command COMMAND_CHAT_DELETE = {
    .name = "chat delete",
    .arguments = "CHANNEL",
    .summary = "Delete a channel with all its messages and files",
    .details =
        "The channel disappears at once, but its data stays for 7 days, in which `parley chat "
        "restore` brings it back unchanged. A channel cannot "
        "be deleted if it is under a legal hold, or its retention policy is "
        "--forever. " GROUP_ARGUMENT_HELP,
    .example = "parley chat delete 'Summer party'",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(delete_options, DELETE_OPTIONS),
    .run = run_delete,
};
