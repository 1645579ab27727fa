/* chatd/accounts/reset_link.c -- see reset_link.h. */
#include "chatd/accounts/reset_link.h"

#include "chatd/accounts/account.h"
#include "chatd/db/audit.h"
#include "chatd/db/rank.h"
#include "log/base/bytes.h"

enum {
    HOUR_MS = 3600 * 1000,
    DAY_MS = 24 * HOUR_MS,
    /* The most rows to read. One row is USER_RESET_CUT, and the others are links. RESETS_MAX is
     * doubled because concurrent requests can create extra links. */
    ROWS_MAX = 1 + 2 * RESETS_MAX,
};

/* Read the user's links, and the version of USER_RESET_CUT. */
static int read_links(struct task *task, struct slice user, struct slice *rows, uint64_t *cut)
{
    struct db_txn *txn = account_txn(task, user);
    account_if_active(txn);
    int err = account_read(txn, USER_RESETS, ROWS_MAX, rows);
    *cut = find_item(*rows, slice_str(USER_RESET_CUT)).version;
    return err;
}

static struct slice link_key(struct task *task, const struct reset_link *link, struct slice secret)
{
    struct buf *text = task_secret_buf(task);
    if (link->kind == RESET_LINKING) buf_str(text, "link ");
    buf_append(text, secret);
    return account_key(task, USER_RESET, buf_bytes(text));
}

/* Decode `item` into *link, and return whether the link is still valid. */
static bool link_valid(struct task *task, const struct item_view *item, uint64_t cut,
                       struct reset_link *link)
{
    struct reader value = reader_of(item->value);
    link->until_ms = (int64_t)read_u64(&value);
    link->by = read_slice(&value, ID_BYTES_MAX);
    link->factor = reader_left(&value) > 0 && read_u8(&value) == 1;
    return !value.failed && link->until_ms > env_wall_ms(task->env) && item->version > cut;
}

/* Delete the links that are no longer valid. If RESETS_MAX valid links remain, also delete the
 * oldest and return true. */
static bool make_room(struct db_txn *txn, struct slice rows, uint64_t cut)
{
    struct item_view item, oldest = {.version = UINT64_MAX};
    struct reset_link link;
    unsigned valid_count = 0;
    while (next_item(&rows, &item)) {
        if (!slice_starts(item.key, USER_RESET)) continue;
        if (!link_valid(txn->task, &item, cut, &link)) {
            db_drop(txn, item.key);
            continue;
        }
        valid_count++;
        if (item.version < oldest.version) oldest = item;
    }
    if (valid_count >= RESETS_MAX) db_drop(txn, oldest.key);
    return valid_count >= RESETS_MAX;
}

static int store_link(struct task *task, struct reset_link *link)
{
    static const int64_t VALID_MS[] = {[RESET_MAIL] = HOUR_MS,
                                       [RESET_ADMIN] = DAY_MS,
                                       [RESET_OPERATOR] = DAY_MS,
                                       [RESET_FIRST] = 7 * DAY_MS,
                                       [RESET_LINKING] = HOUR_MS};
    struct db_txn *txn = account_txn(task, link->user);
    struct slice rows, secret = account_secret(task);
    uint64_t cut;
    link->code = account_token(task, link->user, secret);
    link->until_ms = env_wall_ms(task->env) + VALID_MS[link->kind];
    int err = read_links(task, link->user, &rows, &cut);
    if (err != 0) return err;
    if (make_room(txn, rows, cut) && (link->kind == RESET_MAIL || link->kind == RESET_LINKING))
        return ERR_BUSY;

    struct buf *value = task_buf(task);
    buf_u64(value, (uint64_t)link->until_ms);
    buf_slice(value, link->by);
    if (link->factor) buf_u8(value, 1);
    db_set(txn, link_key(task, link, secret), buf_bytes(value));
    if (link->kind == RESET_ADMIN || link->kind == RESET_OPERATOR)
        account_put_notice(txn, USER_RESET_NOTICE, link->by);
    account_if_active(txn);
    unsigned rank_check = txn->txn.checks_count;
    if (link->kind == RESET_ADMIN) db_if_absent(txn, slice_str(USER_RANK));
    if (link->login.len > 0) db_if_present(txn, link->login);
    err = account_commit(txn);
    bool is_admin = link->kind == RESET_ADMIN && txn->outcome.failed == rank_check;
    return err == ERR_NOT_FOUND && is_admin ? ERR_PERM : err;
}

int reset_link_create(struct task *task, struct reset_link *link)
{
    struct audit *audit = NULL;
    struct slice how = slice_str(link->factor ? RESET_WITH_FACTOR : "");
    int err =
        link->kind == RESET_MAIL ? 0 : audit_open(task, "user.reset", link->user, how, &audit);
    return err != 0 ? err : audit_close(audit, store_link(task, link));
}

int reset_link_delete(struct task *task, const struct reset_link *link)
{
    struct slice user, secret;
    if (!cookie_read(link->code, &user, &secret)) return 0;
    struct db_txn *txn = account_txn(task, user);
    db_drop(txn, link_key(task, link, secret));
    return db_commit(txn);
}

int reset_link_redeem(struct task *task, struct slice code, struct reset_link *link,
                      struct db_txn **txn)
{
    struct slice secret, rows;
    uint64_t cut;
    bool by_admin;
    if (!cookie_read(code, &link->user, &secret)) return ERR_NOT_FOUND;
    int err = read_links(task, link->user, &rows, &cut);
    if (err != 0) return err;
    struct item_view stored = find_item(rows, link_key(task, link, secret));
    if (!link_valid(task, &stored, cut, link)) return ERR_NOT_FOUND;
    if (link->by.len > 0) {
        err = rank_is_admin(task, link->by, &by_admin);
        if (err != 0) return err;
        if (!by_admin) return ERR_NOT_FOUND;
    }

    *txn = account_txn(task, link->user);
    db_if_present(*txn, stored.key);
    db_if_version(*txn, slice_str(USER_RESET_CUT), cut);
    if (link->by.len > 0) db_if_absent(*txn, slice_str(USER_RANK));
    for (struct item_view item; next_item(&rows, &item);)
        if (slice_starts(item.key, USER_RESET)) db_drop(*txn, item.key);
    return 0;
}
