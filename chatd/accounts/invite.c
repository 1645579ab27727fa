/* chatd/accounts/invite.c -- see invite.h. */
#include "chatd/accounts/invite.h"

#include <stdio.h>

#include "chatd/accounts/account.h"
#include "chatd/db/conflicts.h"
#include "raft/program/cert.h"

enum {
    PRUNE_MAX = 16, /* The most expired invitations that one transaction deletes. */
    ALL_BYTES = 512 * 1024,
};

static struct slice invite_encode(struct task *task, const struct invite *invite)
{
    struct buf *out = task_buf(task);
    buf_u64(out, (uint64_t)invite->made_ms);
    buf_u64(out, (uint64_t)invite->until_ms);
    buf_varint(out, invite->left);
    buf_u8(out, invite->by_operator);
    buf_slice(out, invite->by);
    buf_slice(out, invite->chat);
    buf_slice(out, invite->rank);
    buf_slice(out, invite->note);
    return buf_bytes(out);
}

int invite_decode(struct slice value, struct invite *out)
{
    struct reader r = reader_of(value);
    *out = (struct invite){.made_ms = (int64_t)read_u64(&r)};
    out->until_ms = (int64_t)read_u64(&r);
    out->left = read_bounded(&r, INVITE_USES_MAX);
    out->by_operator = read_u8(&r) != 0;
    out->by = read_slice(&r, ID_BYTES_MAX);
    out->chat = read_slice(&r, CHAT_BYTES_MAX);
    out->rank = read_slice(&r, ID_BYTES_MAX);
    out->note = read_slice(&r, INVITE_NOTE_BYTES_MAX);
    return r.failed ? ERR_CORRUPT : 0;
}

void invite_describe(const struct invite *invite, char out[INVITE_DESCRIPTION_BYTES])
{
    char until[CERT_DATE_BYTES];
    cert_date(invite->until_ms, until);
    snprintf(out, INVITE_DESCRIPTION_BYTES, "%llu use%s until %s%s",
             (unsigned long long)invite->left, invite->left == 1 ? "" : "s", until,
             invite->rank.len == 0                              ? ""
             : slice_equal(invite->rank, slice_str(RANK_GUEST)) ? ", for guests"
                                                                : ", for administrators");
}

int invites_read(struct task *task, struct slice *rows)
{
    struct store_query query =
        query_attributes(slice_str(INVITES_STREAM), slice_str(INVITE_KEY), INVITES_MAX);
    query.limit_bytes = ALL_BYTES;
    int err = db_query(task, &query);
    *rows = buf_bytes(&query.rows);
    return err == ERR_NO_STREAM ? 0 : err;
}

int invite_create(struct task *task, const struct invite *invite, struct slice *code)
{
    struct db_txn *txn = db_txn(task, slice_str(INVITES_STREAM));
    struct slice rows;
    struct invite other;
    unsigned kept = 0;
    int err = invites_read(task, &rows);
    if (err != 0) return err;
    for (struct item_view item; next_item(&rows, &item);) {
        bool expired = invite_decode(item.value, &other) == 0 && other.until_ms <= invite->made_ms;
        if (expired && txn->txn.sets_count < PRUNE_MAX)
            db_drop(txn, item.key);
        else
            kept++;
    }
    if (kept >= INVITES_MAX) return ERR_BUSY;
    *code = account_secret(task);
    db_set(txn, account_key(task, INVITE_KEY, *code), invite_encode(task, invite));
    return db_commit(txn);
}

static int read_valid(struct task *task, struct found_invite *found)
{
    struct item_view item;
    int err = db_get(task, slice_str(INVITES_STREAM), found->key, &item);
    if (err != 0) return err;
    found->version = item.version;
    bool valid = invite_decode(item.value, &found->invite) == 0 && found->invite.left > 0 &&
                 found->invite.until_ms > env_wall_ms(task->env);
    return valid ? 0 : ERR_NOT_FOUND;
}

int invite_find(struct task *task, struct slice code, struct found_invite *found)
{
    *found = (struct found_invite){.key = account_key(task, INVITE_KEY, code)};
    int err = read_valid(task, found);
    if (err != 0 || found->invite.by.len == 0) return err;

    struct db_txn *inviter = account_txn(task, found->invite.by);
    struct slice rows;
    db_if_absent(inviter, slice_str(USER_OFF));
    if (!found->invite.by_operator)
        db_if_equals(inviter, slice_str(USER_RANK), slice_str(RANK_ADMIN));
    err = account_read(inviter, USER_NAME, 1, &rows);
    found->by_name = find_item(rows, slice_str(USER_NAME)).value;
    return err;
}

static int try_redeem(struct task *task, struct found_invite found, struct intent sign_up,
                      unsigned attempt)
{
    int err = attempt > 1 ? read_valid(task, &found) : 0;
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, slice_str(INVITES_STREAM));
    /* Number the transaction, so that resending it after a leader change does not redeem the
     * invitation twice. */
    txn->txn.producer = sign_up.subject;
    txn->txn.n = attempt;
    txn->txn.flags = TXN_ANY_CONTENT;
    db_if_version(txn, found.key, found.version);
    if (--found.invite.left == 0)
        db_drop(txn, found.key);
    else
        db_set(txn, found.key, invite_encode(task, &found.invite));
    intent_record(txn, sign_up);
    return db_commit(txn);
}

int invite_redeem(struct task *task, struct found_invite *found, struct intent sign_up)
{
    unsigned attempt = 0;
    return RETRY_CONFLICTS(task, try_redeem(task, *found, sign_up, ++attempt));
}
