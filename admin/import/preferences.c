/* admin/import/preferences.c -- pin and mute a chat for its members, as the archive says. See
 * chat.h. */
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "chatd/chat/chat_prefs.h"

enum { USER, NAME, PINNED, MUTED, RULE };

static int count_pins(struct task *task, struct slice user, unsigned *count)
{
    struct db_scan *scan = scan_attributes(task, user, USER_CHAT_PREFS);
    struct chat_prefs prefs;
    for (struct item_view item; db_next_item(scan, &item);)
        *count += chat_prefs_decode(item.value, &prefs) == 0 && prefs.pinned;
    return scan->err;
}

static int write_member(struct imported_chat *chat, sqlite3_stmt *row)
{
    struct task *task = chat->task;
    struct slice user = db_name(task, USER_STREAM, sql_text(row, USER));
    struct chat_prefs prefs = {.pinned = sqlite3_column_int(row, PINNED),
                               .muted = sqlite3_column_int(row, MUTED)};
    for (enum chat_notify_rule rule = 0; rule < CHAT_NOTIFY_RULES; rule++)
        if (strcmp(stage_text(row, RULE), CHAT_NOTIFY_RULE_NAMES[rule]) == 0) prefs.rule = rule;
    unsigned pins_count = 0;
    int err = prefs.pinned ? count_pins(task, user, &pins_count) : 0;
    if (err != 0) return err;
    if (pins_count >= PINNED_CHATS_MAX) {
        prefs.pinned = false;
        stage_left_out(chat->stage, "favorites over the limit of 100", stage_text(row, NAME));
    }
    struct buf *value = task_buf(task);
    struct slice key = db_name(task, USER_CHAT_PREFS, chat->id);
    struct db_txn *txn = db_txn(task, user);
    chat_prefs_encode(&prefs, value);
    db_if_absent(txn, slice_str(USER_ERASED));
    db_if_absent(txn, key);
    db_set(txn, key, buf_bytes(value));
    err = sync_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

int preferences_write(struct imported_chat *chat)
{
    const struct task_block *mark = task_mark(chat->task);
    int err = 0;
    sqlite3_stmt *row = stage_query(chat->stage,
                                    "SELECT id, name, pinned, muted, rule FROM preferences"
                                    " CROSS JOIN people ON key = person WHERE chat = ? AND NOT bot",
                                    "s", chat->key);
    for (; err == 0 && stage_row(chat->stage, row); task_free_since(chat->task, mark))
        if (members_is_new(chat, sql_text(row, USER))) err = write_member(chat, row);
    return err;
}
