/* chatd/accounts/reauth.c -- see reauth.h. */
#include "chatd/accounts/reauth.h"

#include "chatd/accounts/login_throttle.h"
#include "chatd/accounts/password.h"
#include "log/base/bytes.h"

int reauth_browser(struct rpc *rpc, struct slice *browser)
{
    const struct session *session = rpc_session(rpc);
    *browser = task_copy(rpc->task, slice_str(session->access.credential.mark));
    if (access_by_browser(&session->access)) return 0;
    return rpc_fail(rpc, FAULT_DENIED,
                    "login methods cannot be changed from a connection that uses a token");
}

/* A user who has no stream yet has no password either. */
static int require_no_password(struct rpc *rpc, struct db_txn *txn)
{
    const struct txn_check absent = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_PASSWORD)};
    struct store_query query = query_attributes(txn->txn.stream, slice_str(LOGIN_OIDC), 1);
    query.checks = &absent;
    query.checks_count = 1;
    db_check(txn, absent);
    int err = db_query(rpc->task, &query);
    if (err == ERR_REJECTED)
        return rpc_fail(rpc, FAULT_FIELD, "old is required: enter the current password");
    if (err == 0 && query.rows_count > 0 && rpc->worker->front->config->oidc.issuer != NULL)
        return rpc_fail(rpc, FAULT_DENIED,
                        "this user's login is managed by the single sign-on provider");
    return err == ERR_NO_STREAM ? 0 : err;
}

int reauthenticate(struct rpc *rpc, struct db_txn *txn, struct slice browser)
{
    struct slice password = arg_text(rpc->args, "old");
    struct login_guess guess = {.user = slice_from(txn->txn.stream, strlen(USER_STREAM)),
                                .browser = browser};
    int err = password.len > 0 ? throttle_count(rpc->task, &guess) : 0;
    if (guess.after_ms > 0)
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_RATE, .after_ms = guess.after_ms});
    if (err != 0) return rpc_refuse(rpc, fault_from_err(err));
    if (guess.hash.len == 0) return require_no_password(rpc, txn);

    db_if_equals(txn, slice_str(USER_PASSWORD), guess.hash);
    err = password_verify(rpc, guess.user, 0, password, guess.hash);
    return err == ERR_NOT_FOUND ? rpc_fail(rpc, FAULT_DENIED, "the current password is incorrect")
                                : err;
}

int reauth_recent(struct rpc *rpc, struct slice browser)
{
    struct task *task = rpc->task;
    struct item_view login, password;
    struct device_value value;
    if (id_is_bot(rpc->user)) return 0;
    if (browser.len > 0) {
        int err = db_get(task, rpc->user_stream, KEY(USER_BROWSER, browser), &login);
        if (err == 0) err = db_get(task, rpc->user_stream, slice_str(USER_PASSWORD), &password);
        if (err != 0) return err;
        if (device_decode(login.value, &value) == 0 &&
            env_wall_ms(task->env) - value.first_ms <= REAUTH_RECENT_MS)
            return 0;
        if (password.version == 0)
            return rpc_fail(rpc, FAULT_DENIED, "this needs a recent login: log in again first");
    }
    return reauthenticate(rpc, db_txn(task, rpc->user_stream), browser);
}
