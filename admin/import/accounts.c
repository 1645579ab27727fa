/* admin/import/accounts.c -- match the users of an archive to accounts: see import.h.
 *
 * An account whose login is the same email address belongs to the same user. Other users get an
 * account without a password, with their address as its login. Bots get only a name. */
#include "admin/cli/sync.h"
#include "admin/import/import.h"
#include "chatd/accounts/account.h"
#include "chatd/db/directory.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"
#include "log/base/level.h"

enum { UNCONFIRMED_SHOWN_MAX = 10 };

enum { KEY, NAME, MAIL, BOT, GONE, GUEST, ID }; /* The columns of `people`. */

/* The email address is part of the seed, because two servers may have the same user names. */
static struct slice derive_id(struct import *import, sqlite3_stmt *person)
{
    char id[ACCOUNT_ID_BYTES + 1];
    struct buf *seed = task_buf(import->task);
    buf_slice(seed, slice_str(import->source->name));
    buf_slice(seed, sql_text(person, KEY));
    buf_slice(seed, sql_text(person, MAIL));
    account_id(buf_bytes(seed), id);
    return db_name(import->task, sqlite3_column_int(person, BOT) ? BOT_ID : "", slice_str(id));
}

/* ---- existing accounts ---- */

/* If an account has this email address as its login, set *id to it. ERR_NOT_FOUND: none has.
 * ERR_PERM: one has, but the address is not confirmed. */
static int find_owner(struct task *task, struct slice email, struct slice *id)
{
    char name[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES];
    struct slice login, user;
    struct item_view item;
    int err = login_typed(email, name, &login) ? login_find(task, login, &user) : ERR_NOT_FOUND;
    if (err != 0) return err;
    struct slice stream = db_name(task, USER_STREAM, user);
    err = db_get(task, stream, login, &item); /* A claim alone is not an account. */
    if (err != 0 || item.version == 0) return err != 0 ? err : ERR_NOT_FOUND;
    *id = task_copy(task, user);
    err = db_get(task, stream, login_confirm(login, email, confirm).key, &item);
    return err == 0 && item.version != 0 ? ERR_PERM : err;
}

/* The account from an earlier run takes precedence, even if its address has changed since. */
static int match_person(struct import *import, sqlite3_stmt *person)
{
    struct slice id = derive_id(import, person);
    struct stream_head head;
    bool bot = sqlite3_column_int(person, BOT) != 0, known = false;
    int err = db_head(import->task, db_name(import->task, USER_STREAM, id), &head);
    if (err == 0 && head.version == 0 && !bot) {
        err = find_owner(import->task, sql_text(person, MAIL), &id);
        known = err == 0 || err == ERR_PERM;
    }
    *(known || head.version > 0 ? &import->count.people_known : &import->count.people_new) += !bot;
    stage_do(&import->stage, "UPDATE people SET id = ?, known = ? WHERE key = ?", "sis",
             (const char *)id.data, (int64_t)known, stage_text(person, KEY));
    return err == ERR_NOT_FOUND ? 0 : err;
}

int accounts_match(struct import *import, bool unconfirmed)
{
    struct buf *refused = task_buf(import->task);
    const struct task_block *mark = task_mark(import->task);
    uint64_t refused_count = 0;
    sqlite3_stmt *person = stage_ask(&import->stage, "SELECT * FROM people", "");
    for (; stage_row(&import->stage, person); task_free_since(import->task, mark)) {
        int err = match_person(import, person);
        if (err != 0 && err != ERR_PERM) return cli_fail(EXIT_FAILED, "%s", err_text(err));
        if (err == ERR_PERM && !unconfirmed && refused_count++ < UNCONFIRMED_SHOWN_MAX) {
            if (refused->len > 0) buf_str(refused, ", ");
            escape_text(sql_text(person, MAIL), refused);
        }
        output_progress("matching users: %" PRIu64 " so far",
                        import->count.people_new + import->count.people_known);
    }
    if (refused_count == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "nothing was imported: %" PRIu64
                    " account%s %s an unconfirmed email address that appears in the archive: "
                    "%.*s%s. If those accounts really own the addresses, use --unconfirmed to give "
                    "each account the chats of the archive's user with the same address",
                    PLURAL(refused_count), refused_count == 1 ? "has" : "have", (int)refused->len,
                    (const char *)refused->data,
                    refused_count > UNCONFIRMED_SHOWN_MAX ? " ..." : "");
}

/* ---- new accounts ---- */

static int create_account(struct import *import, sqlite3_stmt *person)
{
    char name[LOGIN_STREAM_BYTES];
    struct account account = {.user = sql_text(person, ID),
                              .came = slice_str(import->source->name),
                              .name = sql_text(person, NAME),
                              .confirmed = true,
                              .off = sqlite3_column_int(person, GONE) != 0};
    bool guest = sqlite3_column_int(person, GUEST) != 0;
    int err = 0;
    if (guest && client_level(import->link->client) >= LEVEL_GUESTS)
        account.rank = slice_str(RANK_GUEST);
    else if (guest)
        stage_left_out(&import->stage, "guest roles, which need `parley cluster upgrade`",
                       stage_text(person, NAME));
    if (login_typed(sql_text(person, MAIL), name, &account.login_stream)) {
        err = login_claim(import->task, slice_str(""), account.login_stream, account.user);
        if (err == 0) account.login = sql_text(person, MAIL);
    }
    if (err == ERR_EXISTS)
        stage_left_out(&import->stage, "mail addresses that two people have",
                       stage_text(person, MAIL));
    else if (err != 0)
        return err;
    return account_create(import->task, &account);
}

static int create_bot(struct task *task, struct slice stream, struct slice name)
{
    struct db_txn *txn = db_txn(task, stream);
    db_set(txn, slice_str(USER_NAME), name);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    return sync_commit(txn);
}

static int write_person(struct import *import, sqlite3_stmt *person)
{
    struct task *task = import->task;
    struct slice stream = db_name(task, USER_STREAM, sql_text(person, ID));
    struct stream_head head;
    bool bot = sqlite3_column_int(person, BOT) != 0;
    int err = db_head(task, stream, &head);
    if (err == 0 && head.version == 0)
        err =
            bot ? create_bot(task, stream, sql_text(person, NAME)) : create_account(import, person);
    if (err != 0 || bot) return err;
    directory_update(task->client, stream, task_wake, task);
    return task_wait(task);
}

int accounts_make(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *person = stage_ask(&import->stage, "SELECT * FROM people WHERE NOT known", "");
    for (uint64_t count = 1; err == 0 && stage_row(&import->stage, person); count++) {
        err = write_person(import, person);
        task_free_since(import->task, mark);
        output_progress("creating accounts: %" PRIu64 " so far", count);
    }
    return err;
}
