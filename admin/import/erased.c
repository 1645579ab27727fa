/* admin/import/erased.c -- keep erased users out of an import: see import.h.
 *
 * Version 0.2 matched an archive's users to existing accounts, but did not record the matches. If
 * such an account was erased later, its only trace is a login without an owner. So a repeated
 * import looks up each user's email address as a login. If that login has no owner, the user counts
 * as erased and gets no new account. */
#include "admin/import/chat.h"
#include "chatd/accounts/login.h"

enum { KEY, ID, LOGIN, BOT, PLACE };

/* Set `*released` if the address was once an account's login, but now belongs to no account. */
static int check_login(struct task *task, struct slice email, bool *released)
{
    char name[LOGIN_STREAM_BYTES];
    struct slice login;
    *released = false;
    if (!login_typed(email, name, &login)) return 0;
    struct store_query query = query_attributes(login, slice_str(LOGIN_USER), 1);
    int err = db_query(task, &query);
    *released = err == 0 && query.rows_count == 0;
    return err == ERR_NO_STREAM ? 0 : err;
}

static void skip_user(struct import *import, sqlite3_stmt *person, const char *reason)
{
    stage_place_from(&import->stage, person, PLACE);
    stage_skip(&import->stage, STAGED_USER, reason, stage_text(person, KEY));
    stage_do(&import->stage, "INSERT OR IGNORE INTO erased VALUES(?)", "s", stage_text(person, ID));
    stage_do(&import->stage, "UPDATE people SET known = 1, link = '' WHERE key = ?", "s",
             stage_text(person, KEY));
}

static int check_user(struct import *import, sqlite3_stmt *person)
{
    struct task *task = import->task;
    struct store_query query = query_attributes(db_name(task, USER_STREAM, sql_text(person, ID)),
                                                slice_str(USER_ERASED), 1);
    bool released = false;
    int err = db_query(task, &query);
    bool exists = err == 0, erased = exists && query.rows_count > 0;
    if (err == ERR_NO_STREAM) err = check_login(task, sql_text(person, LOGIN), &released);
    if (err != 0) return err;
    stage_do(&import->stage, "INSERT OR IGNORE INTO authors VALUES(?)", "s",
             stage_text(person, ID));
    if (erased) {
        import->count.people_known -= !sqlite3_column_int(person, BOT);
        skip_user(import, person, "records of erased users");
    } else if (released && import->repeated) {
        import->count.people_new--;
        skip_user(import, person,
                  "users whose address belonged to an account that was erased or has another now");
    } else {
        *(exists ? &import->tally[STAGED_USER].present : &import->tally[STAGED_USER].imported) += 1;
    }
    return 0;
}

int erased_find(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *person =
        stage_query(&import->stage, "SELECT key, id, login, bot, file, line FROM people", "");
    for (uint64_t count = 1; err == 0 && stage_row(&import->stage, person); count++) {
        err = check_user(import, person);
        task_free_since(import->task, mark);
        output_progress("checking for erased users: %" PRIu64 " so far", count);
    }
    return err;
}
