/* chatd/bots/command.c -- see command.h. */
#include "chatd/bots/command.h"

#include "chatd/bots/signature.h"
#include "chatd/db/bulk/batch.h"

void command_encode(const struct slash_command *command, struct buf *out)
{
    buf_slice(out, command->bot);
    buf_slice(out, command->url);
    buf_slice(out, command->key);
    buf_slice(out, command->help);
    if (is_slack_key(command->key)) buf_slice(out, command->site);
}

int command_decode(struct slice value, struct slash_command *out)
{
    struct reader r = reader_of(value);
    struct slash_command command = {.bot = read_slice(&r, ID_BYTES_MAX)};
    command.url = read_slice(&r, COMMAND_URL_BYTES_MAX);
    command.key = read_slice(&r, SLACK_KEY_BYTES);
    command.help = read_slice(&r, COMMAND_HELP_BYTES_MAX);
    if (is_slack_key(command.key)) command.site = read_slice(&r, VALUE_BYTES_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = command;
    return 0;
}

bool command_name_valid(struct slice name)
{
    const char *text = name.data;
    if (name.len == 0 || name.len > COMMAND_NAME_BYTES_MAX) return false;
    for (size_t i = 0; i < name.len; i++) {
        bool letter = text[i] >= 'a' && text[i] <= 'z';
        bool other = (text[i] >= '0' && text[i] <= '9') || text[i] == '-' || text[i] == '_';
        if (!letter && (i == 0 || !other)) return false;
    }
    return true;
}

struct slice command_key(struct task *task, struct slice chat, struct slice name)
{
    return task_format(task, HOOKS_COMMAND "%.*s/%.*s", (int)chat.len, (const char *)chat.data,
                       (int)name.len, (const char *)name.data);
}

int command_make_room(struct task *task, struct slice chat)
{
    struct store_query query = query_attributes(
        slice_str(HOOKS_STREAM), command_key(task, chat, slice_str("")), COMMANDS_MAX);
    struct slash_command command;
    int err = db_query(task, &query);
    if (err != 0 || query.rows_count < COMMANDS_MAX) return err == ERR_NO_STREAM ? 0 : err;
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item, member; next_item(&rows, &item);) {
        if (command_decode(item.value, &command) != 0) continue;
        err = db_get(task, chat, KEY(CHAT_MEMBER, command.bot), &member);
        if (err != 0) return err;
        if (member.version != 0) continue;
        struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
        db_if_version(txn, item.key, item.version);
        db_drop(txn, item.key);
        return db_commit(txn) == 0 ? 0 : ERR_BUSY;
    }
    return ERR_TOO_BIG;
}

int commands_drop(struct task *task, struct slice bot)
{
    struct db_scan *scan = scan_attributes(task, slice_str(HOOKS_STREAM), HOOKS_COMMAND);
    const struct task_block *mark = task_mark(task);
    struct slash_command command;
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        if (command_decode(item.value, &command) != 0 || !slice_equal(command.bot, bot)) continue;
        struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
        db_if_equals(txn, item.key, item.value); /* Another bot may have taken the name. */
        db_drop(txn, item.key);
        int err = db_commit(txn);
        if (err != 0 && err != ERR_REJECTED) return err;
    }
    return scan->err;
}
