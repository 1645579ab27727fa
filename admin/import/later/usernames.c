/* admin/import/later/usernames.c -- find the account that an earlier import gave to a user who had
 * another email address then: see import.h.
 *
 * Only the accounts in the archive's own channels count, because other servers have the same
 * usernames. IMPORT_STATUS names a user's accounts. Version 0.5 did not write that, so the user's
 * id is also derived from the login of each account, which was their address at the time. */
#include "admin/import/chat.h"
#include "chatd/accounts/account.h"
#include "chatd/db/bulk/batch.h"

struct slice usernames_derive_id(struct import *import, struct slice key, struct slice email)
{
    char id[ACCOUNT_ID_BYTES + 1];
    struct buf *seed = task_buf(import->task);
    buf_slice(seed, slice_str(import->source->name));
    buf_slice(seed, key);
    buf_slice(seed, email);
    account_id(buf_bytes(seed), id);
    return task_copy(import->task, slice_str(id));
}

struct slice usernames_status_prefix(struct import *import, struct slice key)
{
    struct slice hash = usernames_derive_id(import, key, slice_str(IMPORT_STATUS));
    return task_format(import->task, IMPORT_STATUS "%s/", (const char *)hash.data);
}

static int add_accounts(struct stage *stage, struct db_scan *scan)
{
    for (struct item_view item; db_next_item(scan, &item);)
        stage_do(stage, "INSERT OR IGNORE INTO earlier VALUES(?1, ?1, NULL)", "b",
                 slice_from(item.key, scan->query.prefix.len));
    return scan->err;
}

/* Read cursors also name the former members. */
static int add_channel(struct imported_chat *chat)
{
    int err = chat_locate(chat);
    if (err != 0 || !chat->exists) return err;
    struct store_query cursors = query_page(STORE_CURSORS, chat->id, SCAN_PAGE_ROWS);
    cursors.prefix = slice_str(CHAT_READ);
    err = add_accounts(chat->stage, scan_attributes(chat->task, chat->id, CHAT_MEMBER));
    return err != 0 ? err : add_accounts(chat->stage, db_scan(chat->task, cursors));
}

int usernames_load(struct import *import)
{
    struct stage *stage = &import->stage;
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *row = chats_select(stage);
    for (; err == 0 && stage_row(stage, row); task_free_since(import->task, mark)) {
        struct imported_chat chat = chat_of(import, row);
        if (chat.titled) err = add_channel(&chat);
        output_progress("looking for accounts from earlier imports");
    }
    struct db_scan *links = scan_attributes(import->task, slice_str(IMPORT_STREAM), "");
    for (struct item_view link; err == 0 && db_next_item(links, &link);)
        stage_do(stage,
                 "INSERT OR IGNORE INTO earlier SELECT id, ?, NULL FROM earlier WHERE id = ?", "bb",
                 link.key, link.value);
    return err != 0 ? err : links->err;
}

void usernames_take(struct import *import, struct slice account)
{
    stage_do(&import->stage, "DELETE FROM earlier WHERE id = ?", "b", account);
}

static int find_by_status(struct import *import, struct slice key, struct slice *account)
{
    struct slice prefix = usernames_status_prefix(import, key);
    struct db_scan *scan = scan_attributes(import->task, slice_str(IMPORT_STREAM), prefix.data);
    for (struct item_view item; account->len == 0 && db_next_item(scan, &item);) {
        struct slice id = slice_from(item.key, prefix.len);
        if (stage_row(&import->stage,
                      stage_query(&import->stage, "SELECT 1 FROM earlier WHERE id = ?", "b", id)))
            *account = task_copy(import->task, id);
    }
    return scan->err;
}

/* The logins are read only now, when most accounts have been taken off the list. */
static int read_logins(struct import *import)
{
    struct task *task = import->task;
    const struct task_block *mark = task_mark(task);
    int err = 0;
    sqlite3_stmt *row = stage_query(
        &import->stage, "SELECT id FROM earlier WHERE login IS NULL AND id = derived", "");
    for (; err == 0 && stage_row(&import->stage, row); task_free_since(task, mark)) {
        struct slice id = task_copy(task, sql_text(row, 0)), logins;
        struct item_view login;
        err = db_list(task, db_name(task, USER_STREAM, id), slice_str(LOGIN_NAMES), 1, &logins);
        if (err == 0)
            stage_do(&import->stage, "UPDATE earlier SET login = ? WHERE id = ?", "bb",
                     next_item(&logins, &login) ? login.value : slice_str(""), id);
    }
    return err;
}

int usernames_find(struct import *import, struct slice key, struct slice *account)
{
    *account = slice_str("");
    int err = find_by_status(import, key, account);
    if (err == 0 && account->len == 0) err = read_logins(import);
    if (err != 0 || account->len > 0) return err;
    const struct task_block *mark = task_mark(import->task);
    /* With unique keys, an account without a login is at most a placeholder for the user. */
    sqlite3_stmt *row =
        stage_query(&import->stage, "SELECT id, derived, login FROM earlier WHERE login != '' OR ?",
                    "i", (int64_t)!import->source->unique_keys);
    for (; stage_row(&import->stage, row); task_free_since(import->task, mark)) {
        if (!slice_equal(usernames_derive_id(import, key, sql_text(row, 2)), sql_text(row, 1)))
            continue;
        *account = task_copy(import->task, sql_text(row, 0));
        break;
    }
    return 0;
}
