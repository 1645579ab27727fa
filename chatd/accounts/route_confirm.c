/* chatd/accounts/route_confirm.c -- POST /v1/confirm: confirming a user's login email address. If
 * the request has no code, the server emails a link that contains one. A second request with the
 * latest code confirms the address.
 *
 * Anyone with access to the mailbox can reset the password (password_reset.c), so the mailbox must
 * belong to the account's owner. The link therefore works only in a browser that is logged in to
 * the account. If the address was mistyped, a stranger receives the link but cannot use it.
 *
 * While the address is unconfirmed, the user has a LOGIN_CONFIRM attribute (login.h). Once a link
 * has been emailed, the attribute holds the link's expiry time and the hash of its code. */
#include "chatd/accounts/route_confirm.h"

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/email.h"
#include "chatd/limits/rates.h"
#include "chatd/rpc/rpc.h"

enum {
    VALID_MS = 24 * 3600 * 1000,
    PAUSE_MS = 60 * 1000, /* The minimum interval between two emails to one user. */
};

static int may_email(struct rpc *rpc, struct slice user, int64_t sent_ms)
{
    struct fault fault = {0};
    int64_t wait_ms = sent_ms + PAUSE_MS - env_wall_ms(rpc->task->env);
    if (rpc->worker->front->config->mail.server == NULL)
        return rpc_fail(rpc, FAULT_OP, "this server does not send email");
    if (wait_ms > 0 || email_queue_full(rpc->worker, user)) {
        (void)fault_set(&fault, FAULT_RATE,
                        "an email was requested recently: try again in a minute");
        fault.after_ms = wait_ms > 0 && wait_ms < PAUSE_MS ? (uint32_t)wait_ms : PAUSE_MS;
        return rpc_refuse(rpc, fault);
    }
    return rate_mail(rpc->worker, rpc->address, &fault) ? 0 : rpc_refuse(rpc, fault);
}

static int commit(struct db_txn *txn)
{
    int err = account_commit(txn);
    /* ERR_NOT_FOUND means that the account changed concurrently, for example in another browser
     * tab. */
    return err == ERR_NOT_FOUND ? ERR_BUSY : err;
}

static int email_link(struct rpc *rpc, struct db_txn *txn, struct slice key, struct slice user,
                      struct slice address, int64_t valid_ms)
{
    struct slice code = account_secret(rpc->task);
    struct buf *value = task_buf(rpc->task);
    buf_u64(value, (uint64_t)(env_wall_ms(rpc->task->env) + valid_ms));
    buf_slice(value, account_key(rpc->task, "", code));
    db_set(txn, key, buf_bytes(value));
    int err = commit(txn);
    if (err != 0) return err;
    const char *page = rpc->worker->front->config->origins[0];
    email_printf(rpc->worker, user, address, "Confirm your email address for Parley",
                 "This email address is used to log in to Parley at\n"
                 "%s\n\n"
                 "To confirm it, open this link in a browser where you are logged in. It expires "
                 "in a day:\n\n"
                 "%s/#confirm=%s\n\n"
                 "If this was not you, you can ignore this email.\n",
                 page, page, (const char *)code.data);
    return 0;
}

void confirm_send_first(struct rpc *rpc, struct slice user)
{
    struct db_txn *txn = account_txn(rpc->task, user);
    struct item_view login, pending;
    struct slice rows;
    if (rpc->worker->front->config->mail.server == NULL ||
        account_read(txn, LOGIN_STREAMS, LOGIN_ROWS_MAX, &rows) != 0 ||
        !login_unconfirmed(rows, &login, &pending) || pending.value.len > sizeof(uint64_t) ||
        !email_may_notify(rpc->worker, user, login.value))
        return;
    db_if_version(txn, pending.key, pending.version);
    /* Backdate the link, so that the user can request another one at once. */
    (void)email_link(rpc, txn, pending.key, user, login.value, VALID_MS - PAUSE_MS);
}

static int route_confirm(struct rpc *rpc)
{
    struct slice rows, code = arg_text(rpc->args, "code");
    struct item_view login, pending;
    struct db_txn *txn = browser_txn(rpc);
    int err = account_read(txn, LOGIN_STREAMS, LOGIN_ROWS_MAX, &rows);
    if (err != 0) return err == ERR_NOT_FOUND ? rpc_fail(rpc, FAULT_AUTH, WHY_NOT_LOGGED_IN) : err;
    /* There is nothing to do if the login is confirmed already, or is not an email address. */
    if (!login_unconfirmed(rows, &login, &pending)) return 0;

    struct reader value = reader_of(pending.value);
    int64_t until_ms = (int64_t)read_u64(&value);
    struct slice hash = read_slice(&value, SECRET_HASH_BYTES), user = rpc->user;
    if (value.failed) until_ms = 0;
    db_if_version(txn, pending.key, pending.version);
    if (code.len == 0) {
        err = may_email(rpc, user, until_ms - VALID_MS);
        if (err == 0) err = email_link(rpc, txn, pending.key, user, login.value, VALID_MS);
        if (err == 0) out_key_string(rpc->reply, "to", login.value);
        return err;
    }
    if (until_ms <= env_wall_ms(rpc->task->env) ||
        !slice_equal(hash, account_key(rpc->task, "", code)))
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_RESET});
    db_drop(txn, pending.key);
    return commit(txn);
}

const struct op_row CONFIRM_ROUTES[] = {
    {.name = "/v1/confirm",
     .guards = GUARD_ALLOW_NO_FACTOR,
     .run = route_confirm,
     .fields = FIELDS(OPTIONAL("code", STRING, "from the link", .max = SECRET_BYTES))},
    {0},
};
