/* chatd/accounts/second_factor.c -- see second_factor.h.
 *
 * Every result of a guess is stored, on condition that USER_TOTP is still as it was read, before
 * the client learns it. So concurrent requests on any front-ends use a code only once, and each of
 * their wrong guesses counts. */
#include "chatd/accounts/second_factor.h"

#include "chatd/accounts/account.h"
#include "chatd/db/rank.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum { ATTEMPTS_MAX = 10 }; /* Each fails only if another guess was stored at that moment. */

int second_factor_required(struct task *task, struct slice user, bool *required)
{
    struct item_view item;
    bool admin = false;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(ORG_FACTOR), &item);
    if (err != 0) return err;
    enum factor_policy policy = factor_policy_of(item.value);
    if (policy == FACTOR_FOR_ADMINS) err = rank_is_admin(task, user, &admin);
    *required = factor_required(policy, admin);
    return err;
}

int second_factor_read(struct task *task, struct slice user, struct totp **totp, uint64_t *version)
{
    struct item_view item;
    int err = db_get(task, KEY(USER_STREAM, user), slice_str(USER_TOTP), &item);
    if (err != 0) return err;
    *totp = memset(buf_grow(task_secret_buf(task), sizeof(**totp)), 0, sizeof(**totp));
    *version = item.version;
    return item.version == 0 ? 0 : totp_decode(item.value, *totp);
}

void second_factor_put(struct db_txn *txn, const struct totp *totp)
{
    struct buf *value = task_secret_buf(txn->task);
    totp_encode(totp, value);
    db_set(txn, slice_str(USER_TOTP), buf_bytes(value));
}

void second_factor_drop(struct db_txn *txn)
{
    db_drop(txn, slice_str(USER_TOTP));
    db_drop(txn, slice_str(USER_FACTOR));
}

static int refuse_code(struct rpc *rpc, enum totp_result result, uint32_t wait_ms)
{
    struct fault fault = {0};
    if (result != TOTP_THROTTLED)
        return rpc_fail(rpc, FAULT_OTP, "the code is incorrect, has expired or was already used");
    (void)fault_set(&fault, FAULT_RATE,
                    "too many incorrect codes: try again later, or use a recovery code");
    fault.after_ms = wait_ms;
    return rpc_refuse(rpc, fault);
}

/* ERR_NOT_FOUND: another request changed the state first. */
static int use_code(struct rpc *rpc, struct slice user, struct slice otp, const char **how)
{
    struct totp *totp;
    uint64_t version;
    int err = second_factor_read(rpc->task, user, &totp, &version);
    if (err != 0) return err;
    if (version == 0) return ERR_BUSY; /* The app was removed a moment ago. */
    int64_t now_ms = env_wall_ms(rpc->task->env);
    enum totp_result result = totp_verify(totp, otp, now_ms);
    if (result != TOTP_UNKNOWN && result != TOTP_THROTTLED) {
        struct db_txn *txn = account_txn(rpc->task, user);
        db_if_version(txn, slice_str(USER_TOTP), version);
        second_factor_put(txn, totp);
        err = account_commit(txn);
        if (err != 0) return err;
    }
    if (result != TOTP_ACCEPTED && result != TOTP_RECOVERED)
        return refuse_code(rpc, result, totp_wait_ms(totp, now_ms));
    *how = result == TOTP_ACCEPTED ? " and an authenticator app" : " and a recovery code";
    return 0;
}

/* If a passkey is the user's required second factor, a password alone must not give a session, in
 * which someone could set up another one. */
static int refuse_if_passkey_only(struct rpc *rpc, struct slice user)
{
    struct slice passkeys;
    bool required = false;
    int err = db_list(rpc->task, KEY(USER_STREAM, user), slice_str(USER_PASSKEY), 1, &passkeys);
    if (err == 0 && passkeys.len > 0) err = second_factor_required(rpc->task, user, &required);
    return err == 0 && required ? rpc_fail(rpc, FAULT_FACTOR, WHY_PASSKEY_ONLY) : err;
}

int second_factor_verify(struct rpc *rpc, struct db_txn *txn, struct slice otp, const char **how)
{
    struct slice user = slice_from(txn->txn.stream, strlen(USER_STREAM));
    struct item_view enabled;
    int err = db_get(rpc->task, txn->txn.stream, slice_str(USER_FACTOR), &enabled);
    if (err != 0) return err;
    *how = "";
    db_if_version(txn, slice_str(USER_FACTOR), enabled.version);
    if (enabled.version == 0) return refuse_if_passkey_only(rpc, user);
    if (otp.len == 0) return rpc_refuse(rpc, (struct fault){.kind = FAULT_OTP});
    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        err = use_code(rpc, user, otp, how);
        if (err != ERR_NOT_FOUND) return err;
    }
    return ERR_BUSY;
}
