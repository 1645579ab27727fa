/* admin/chat_restore/hidden.c -- undoes a deletion of the last 7 days, which needs no backup. */
#include "admin/chat_restore/chat_restore.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/life_cycle/undelete.h"

/* Set *chat to the hidden group that has the id or title `typed`, and count such groups. */
static int find_hidden(struct task *task, struct slice typed, struct slice *chat, unsigned *count)
{
    struct group_state state = {0};
    if (chat_parse(typed, NULL, NULL) != CHAT_INVALID) {
        int err = group_state_read(task, typed, &state);
        *chat = typed;
        *count = state.hidden_until_ms != 0;
        return err == ERR_NO_STREAM ? 0 : err;
    }
    struct db_scan *scan = scan_attributes(task, slice_str(HIDDEN_STREAM), "");
    for (struct item_view item, title; db_next_item(scan, &item);) {
        int err = db_get(task, item.key, slice_str(CHAT_UNDO CHAT_TITLE), &title);
        if (err != 0) return err;
        if (!slice_equal(title.value, typed)) continue;
        *chat = task_copy(task, item.key);
        ++*count;
    }
    return scan->err;
}

static int undelete_once(struct task *task, struct slice chat, struct slice title)
{
    struct group_state state;
    int err = hidden_state_read(task, chat, &state);
    state.title = title;
    return err != 0 ? err : group_undelete(task, &state, slice_str("operator"));
}

int hidden_restore(struct cli *cli, const char *typed, bool *found)
{
    const struct chat_restore_options *options = cli->options;
    struct task *task = cli->link->task;
    struct slice chat = {0}, other = {0};
    struct group_state state = {0};
    unsigned count = 0;
    int err = find_hidden(task, slice_str(typed), &chat, &count);
    *found = count > 0;
    if (err == 0 && count > 1)
        return cli_fail(EXIT_FAILED,
                        "%u deleted channels have this title: pass an id from `parley chat list "
                        "deleted`",
                        count);
    if (err == 0 && count == 0) return 0;
    if (err == 0) err = hidden_state_read(task, chat, &state);
    struct slice title = options->title[0] != '\0' ? slice_str(options->title) : state.title;
    if (err == 0 && state.rules.open && title.len > 0)
        err = group_find_same_title(task, chat, title, &other);
    if (other.len > 0)
        return cli_fail(EXIT_FAILED, "the public channel %s has this title now: pass --title",
                        (const char *)other.data);
    if (err == 0 && !options->dry_run)
        err = RETRY_CONFLICTS(task, undelete_once(task, chat, title));
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot bring back the channel: %s", err_text(err));
    return output_result(
        json_pack("{s:s, s:s, s:o, s:b, s:b}", "c", chat.data, "source", chat.data, "title",
                  json_of_text(title), "dry_run", options->dry_run, "undeleted", true),
        "%s %s, with all its messages and members\n",
        options->dry_run ? "would bring back" : "brought back", (const char *)chat.data);
}
