/* admin/import/accounts.c -- who the people of an archive are here: see import.h.
 *
 * Whoever logs in by the same mail address is the same person. Others get an account without a
 * password, which logs in by their address; bots get a name alone. */
#include <inttypes.h>

#include "admin/cli/sync.h"
#include "admin/import/import.h"
#include "chatd/accounts/account.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "log/base/escape.h"
#include "log/base/level.h"

enum { TOLD_MAX = 10 }; /* Of the addresses that are not confirmed. */

enum { KEY, NAME, MAIL, BOT, GONE, GUEST, ID }; /* Columns of a person. */

/* User names of two servers may be the same, their mail addresses are not. */
static void id_make(const struct import *import, sqlite3_stmt *person, char id[ID_BYTES_MAX + 1])
{
    char account[ACCOUNT_ID_BYTES + 1];
    struct buf seed = {0};
    buf_slice(&seed, slice_str(import->source->name));
    buf_slice(&seed, sql_text(person, KEY));
    buf_slice(&seed, sql_text(person, MAIL));
    account_id(buf_bytes(&seed), account);
    snprintf(id, ID_BYTES_MAX + 1, "%s%s", sqlite3_column_int(person, BOT) ? BOT_ID : "", account);
    buf_free(&seed);
}

/* ---- who is there already ---- */

/* The account that logs in by mail, in place of id. ERR_NOT_FOUND: none does. ERR_PERM: one does,
 * and nobody knows whether the address is its owner's. */
static int owner_find(struct cli_link *link, struct slice mail, char id[ID_BYTES_MAX + 1])
{
    char name[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES], stream[USER_STREAM_BYTES];
    struct slice login;
    struct buf user = {0};
    if (!login_typed(mail, name, &login)) return ERR_NOT_FOUND;
    int err = sync_attribute(link, login, slice_str(LOGIN_USER), &user);
    if (err == 0 && !id_valid(buf_bytes(&user))) err = ERR_NOT_FOUND;
    if (err == 0) err = sync_attribute(link, user_stream(stream, buf_bytes(&user)), login, NULL);
    if (err == 0) {
        snprintf(id, ID_BYTES_MAX + 1, "%.*s", (int)user.len, (const char *)user.data);
        err = sync_attribute(link, user_stream(stream, slice_str(id)),
                             login_confirm(login, mail, confirm).key, NULL);
        err = err == 0 ? ERR_PERM : err == ERR_NOT_FOUND ? 0 : err;
    }
    buf_free(&user);
    return err;
}

/* The account of an earlier run counts first, whatever became of its address. */
static int person_match(struct import *import, sqlite3_stmt *person)
{
    char id[ID_BYTES_MAX + 1], stream[USER_STREAM_BYTES];
    struct stream_head head;
    bool bot = sqlite3_column_int(person, BOT) != 0, known = false;
    id_make(import, person, id);
    int err = sync_head(&import->link, user_stream(stream, slice_str(id)), &head);
    if (err == 0 && head.version == 0 && !bot) {
        err = owner_find(&import->link, sql_text(person, MAIL), id);
        known = err == 0 || err == ERR_PERM;
    }
    *(known || head.version > 0 ? &import->count.people_known : &import->count.people_new) += !bot;
    stage_do(&import->stage, "UPDATE people SET id = ?, known = ? WHERE key = ?", "sis", id,
             (int64_t)known, stage_text(person, KEY));
    return err == ERR_NOT_FOUND ? 0 : err;
}

int accounts_match(struct import *import)
{
    struct buf doubted = {0};
    uint64_t doubted_count = 0;
    int err = 0;
    sqlite3_stmt *person = stage_ask(&import->stage, "SELECT * FROM people", "");
    while (err == 0 && stage_row(&import->stage, person)) {
        err = person_match(import, person);
        if (err == ERR_PERM && !import->cli->unconfirmed && doubted_count++ < TOLD_MAX) {
            buf_put(&doubted, ", ", doubted.len > 0 ? 2 : 0);
            escape_text(sql_text(person, MAIL), &doubted);
        }
        if (err == ERR_PERM) err = 0;
        progress_tell(&import->archive.progress, "looking for people: %" PRIu64 " so far",
                      import->count.people_new + import->count.people_known);
    }
    int rv = err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (rv == 0 && doubted_count > 0)
        rv = cli_fail(
            EXIT_FAILED,
            "nothing was imported: %" PRIu64
            " accounts log in by an address of the archive, and have not confirmed that "
            "it is theirs: %.*s%s. If it is, --unconfirmed gives them those people's chats",
            doubted_count, (int)doubted.len, (const char *)doubted.data,
            doubted_count > TOLD_MAX ? " ..." : "");
    buf_free(&doubted);
    return rv;
}

/* ---- new ones ---- */

static int account_write(struct import *import, sqlite3_stmt *person)
{
    char name[LOGIN_STREAM_BYTES];
    struct cli_link *link = &import->link;
    struct account account = {.user = sql_text(person, ID),
                              .came = slice_str(import->source->name),
                              .name = sql_text(person, NAME),
                              .confirmed = true,
                              .off = sqlite3_column_int(person, GONE) != 0};
    bool guest = sqlite3_column_int(person, GUEST) != 0;
    int err = 0;
    if (guest && client_level(link->client) >= LEVEL_GUESTS)
        account.rank = slice_str(RANK_GUEST);
    else if (guest)
        stage_left_out(&import->stage, "guest roles, which need `parley cluster upgrade`",
                       stage_text(person, NAME));
    if (login_typed(sql_text(person, MAIL), name, &account.login_stream)) {
        err = login_claim(link->task, slice_str(""), account.login_stream, account.user);
        if (err == 0) account.login = sql_text(person, MAIL);
    }
    if (err == ERR_EXISTS)
        stage_left_out(&import->stage, "mail addresses that two people have",
                       stage_text(person, MAIL));
    else if (err != 0)
        return err;
    return account_create(link->task, &account);
}

static int bot_write(struct import *import, sqlite3_stmt *person, struct slice stream)
{
    const struct txn_set sets[] = {
        {.key = slice_str(USER_NAME), .value = sql_text(person, NAME)},
        {.key = slice_str(USER_PROFILE_VERSION), .value = slice_str(VALUE_SET)}};
    return sync_txn(&import->link,
                    &(struct txn){.stream = stream, .sets = sets, .sets_count = ARRAY_COUNT(sets)});
}

static int person_write(struct import *import, sqlite3_stmt *person)
{
    char name[USER_STREAM_BYTES];
    struct sync sync = {0};
    struct stream_head head;
    struct slice stream = user_stream(name, sql_text(person, ID));
    bool bot = sqlite3_column_int(person, BOT) != 0;
    const struct task_block *mark = task_mark(import->link.task);
    int err = sync_head(&import->link, stream, &head);
    if (err == 0 && head.version == 0)
        err = bot ? bot_write(import, person, stream) : account_write(import, person);
    task_free_since(import->link.task, mark);
    if (err != 0 || bot) return err;
    directory_update(import->link.client, stream, sync_done, &sync);
    return sync_wait(&import->link, &sync);
}

int accounts_make(struct import *import)
{
    int err = 0;
    sqlite3_stmt *person = stage_ask(&import->stage, "SELECT * FROM people WHERE NOT known", "");
    for (uint64_t count = 1; err == 0 && stage_row(&import->stage, person); count++) {
        err = person_write(import, person);
        progress_tell(&import->archive.progress, "making accounts: %" PRIu64 " so far", count);
    }
    return err;
}
