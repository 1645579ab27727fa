/* chatd/accounts/route_qr.c -- POST /v1/qr/new, /v1/qr/status, /v1/qr/answer and /v1/qr/login: a
 * logged-in browser logs in a phone. PROTOCOL.md describes them under "Logging in with a QR code".
 *
 * A photo of the code is not enough to log in. The first phone to present it binds the request to
 * its own key, and the desktop must then approve that phone. The session is created by
 * browser_log_in like any other, and takes its login method and its age from the desktop's session.
 * The code cannot be guessed, so it skips the account's login throttle, as a passkey does.
 *
 * Tests: qr_login_test. */
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/qr_request.h"
#include "chatd/accounts/reauth.h"
#include "chatd/accounts/second_factor.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/conflicts.h"
#include "chatd/live/access.h"
#include "log/base/bytes.h"

enum { PHONE_KEY_BYTES_MIN = 16, PHONE_KEY_BYTES_MAX = 64, CHECK_VALUES = 1000000 };

#define CODE_FIELD REQUIRED("code", STRING, "from /v1/qr/new", .max = COOKIE_BYTES_MAX)

/* All causes get the same error, so that a stranger learns nothing about the account. */
static int refuse(struct rpc *rpc, int err)
{
    if (err != ERR_NOT_FOUND) return err;
    return rpc_fail(rpc, FAULT_RESET,
                    "this QR code was already used or has expired: show a new one");
}

/* ---- the desktop ---- */

static int route_new(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice secret = account_secret(task);
    struct item_view cut, row;
    struct device_value session;
    int err = db_get(task, rpc->user_stream, slice_str(USER_RESET_CUT), &cut);
    if (err == 0) err = db_get(task, rpc->user_stream, KEY(USER_BROWSER, rpc->browser), &row);
    if (err != 0) return err;
    if (device_decode(row.value, &session) != 0)
        return rpc_fail(rpc, FAULT_AUTH, WHY_NOT_LOGGED_IN);

    /* Only a password makes the login fresh. Otherwise a chain of QR codes could keep a login
     * recent forever. A single sign-on session is renewed only by the provider. */
    bool fresh = rpc->password.version != 0 && session.token.len == 0;
    struct db_txn *txn = browser_txn(rpc);
    qr_request_put(
        txn, &(struct qr_request){.since_ms = fresh ? env_wall_ms(task->env) : session.first_ms,
                                  .cut = cut.version,
                                  .secret = account_key(task, "", secret),
                                  .desktop = rpc->browser});
    err = account_commit(txn);
    if (err != 0) return err == ERR_NOT_FOUND ? rpc_fail(rpc, FAULT_AUTH, WHY_NOT_LOGGED_IN) : err;
    out_key_string(rpc->reply, "code", account_token(task, rpc->user, secret));
    return 0;
}

/* Like qr_request_read, but only for the browser that created the request. */
static int read_own(struct rpc *rpc, struct qr_request *request, struct db_txn **txn)
{
    int err = qr_request_read(rpc->task, arg_text(rpc->args, "code"), request, txn);
    if (err != 0) return err;
    bool own = slice_equal(request->user, rpc->user) && slice_equal(request->desktop, rpc->browser);
    return own ? 0 : ERR_NOT_FOUND;
}

static int route_status(struct rpc *rpc)
{
    struct qr_request request;
    struct db_txn *txn;
    int err = read_own(rpc, &request, &txn);
    if (err != 0 || request.state == QR_SHOWN) return refuse(rpc, err);
    if (request.state == QR_CANCELED) {
        out_key_bool(rpc->reply, "canceled", true);
        return 0;
    }
    out_key_string(rpc->reply, "ua", request.agent);
    out_key_string(rpc->reply, "check", request.check);
    return 0;
}

static int try_answer(struct rpc *rpc)
{
    struct qr_request request;
    struct db_txn *txn;
    int err = read_own(rpc, &request, &txn);
    if (err != 0) return err;
    if (!arg_given(rpc->args, "check")) {
        db_drop(txn, slice_str(USER_QR_LOGIN));
        return db_commit(txn);
    }
    if (request.state == QR_CANCELED) return ERR_NOT_FOUND;
    if (request.state == QR_SHOWN || !slice_equal(arg_text(rpc->args, "check"), request.check))
        return rpc_bad_field(rpc, "check", "must be the number that /v1/qr/status returned");
    if (request.state == QR_APPROVED) return 0; /* A repeat must not extend the deadline. */
    request.state = QR_APPROVED;
    qr_request_put(txn, &request);
    return db_commit(txn);
}

static int route_answer(struct rpc *rpc)
{
    return refuse(rpc, RETRY_CONFLICTS(rpc->task, try_answer(rpc)));
}

/* ---- the phone ---- */

/* Cancel the request, or bind it to this phone unless that has happened before. Returns
 * ERR_NOT_FOUND if another phone was first. */
static int try_scan(struct rpc *rpc, struct qr_request *request, struct db_txn **txn)
{
    struct task *task = rpc->task;
    struct slice phone = account_key(task, "", arg_text(rpc->args, "key"));
    int err = qr_request_read(task, arg_text(rpc->args, "code"), request, txn);
    if (err != 0) return err;
    bool cancels = arg_flag(rpc->args, "cancel"), bound = request->state != QR_SHOWN;
    if (request->state == QR_CANCELED || (bound && !slice_equal(phone, request->phone)))
        return ERR_NOT_FOUND;
    if (bound && !cancels) return 0;
    request->state = cancels ? QR_CANCELED : QR_SCANNED;
    request->phone = phone;
    request->agent = rpc->http->agent;
    if (request->agent.len > AGENT_BYTES_MAX) request->agent.len = AGENT_BYTES_MAX;
    request->agent.len = utf8_valid_bytes(request->agent);
    request->check =
        task_format(task, "%06u", (unsigned)(env_random_below(task->env, CHECK_VALUES)));
    qr_request_put(*txn, request);
    return db_commit(*txn);
}

/* Read the desktop's session. Returns ERR_NOT_FOUND if it may no longer make requests itself. */
static int read_desktop(struct rpc *rpc, const struct qr_request *request, struct device_value *out)
{
    struct permit permit = {.credential.kind = CREDENTIAL_BROWSER};
    struct item_view row;
    memcpy(permit.credential.mark, request->desktop.data, request->desktop.len);
    int err = permit_await(rpc->task, &permit, rpc->worker, request->user);
    if (err != 0) return err == ERR_PERM ? ERR_NOT_FOUND : err;
    CHECK(access_row_find(buf_bytes(&permit.user.rows), USER_BROWSER, request->desktop, &row));
    return device_decode(row.value, out);
}

static int log_in(struct rpc *rpc, const struct qr_request *request, struct db_txn *txn)
{
    struct device_value desktop;
    struct slice passkeys = {0};
    struct item_view passkey;
    int err = read_desktop(rpc, request, &desktop);
    if (err == 0 && desktop.by_passkey)
        err = db_list(rpc->task, txn->txn.stream, slice_str(USER_PASSKEY), 1, &passkeys);
    if (err != 0) return err;
    /* A session that has removed its own passkey cannot pass that second factor on. */
    bool by_passkey = next_item(&passkeys, &passkey);
    if (by_passkey) db_if_present(txn, passkey.key);
    db_drop(txn, slice_str(USER_QR_LOGIN));
    return browser_log_in(rpc, txn,
                          (struct browser_login){.how = "by a QR code",
                                                 .via = desktop.token,
                                                 .otp = arg_text(rpc->args, "otp"),
                                                 .by_passkey = by_passkey,
                                                 .passkey = desktop.passkey,
                                                 .since_ms = request->since_ms});
}

/* Return whose account the code is for, so that nobody is logged in to a stranger's unknowingly. */
static int describe(struct rpc *rpc)
{
    struct qr_request request;
    struct db_txn *txn;
    struct item_view name;
    int err = qr_request_read(rpc->task, arg_text(rpc->args, "code"), &request, &txn);
    if (err == 0 && request.state == QR_CANCELED) err = ERR_NOT_FOUND;
    if (err == 0) err = db_get(rpc->task, txn->txn.stream, slice_str(USER_NAME), &name);
    if (err == 0)
        out_key_string(rpc->reply, "name", name.value.len > 0 ? name.value : request.user);
    return err;
}

static int route_login(struct rpc *rpc)
{
    struct qr_request request;
    struct db_txn *txn;
    if (!arg_given(rpc->args, "key")) return refuse(rpc, describe(rpc));
    if (arg_text(rpc->args, "key").len < PHONE_KEY_BYTES_MIN)
        return rpc_bad_field(rpc, "key", "must have at least 16 random letters");
    int err = RETRY_CONFLICTS(rpc->task, try_scan(rpc, &request, &txn));
    if (err == 0 && request.state == QR_APPROVED) err = log_in(rpc, &request, txn);
    if (err != 0) return refuse(rpc, err);
    if (request.state == QR_APPROVED)
        out_key_string(rpc->reply, "user", request.user);
    else if (request.state == QR_SCANNED)
        out_key_string(rpc->reply, "check", request.check);
    return 0;
}

const struct op_row QR_ROUTES[] = {
    {.name = "/v1/qr/new",
     .reauth = &REAUTH_RECENT,
     .run = route_new,
     .fields = FIELDS(OLD_PASSWORD_FIELD)},
    {.name = "/v1/qr/status", .run = route_status, .fields = FIELDS(CODE_FIELD)},
    {.name = "/v1/qr/answer",
     .run = route_answer,
     .fields =
         FIELDS(CODE_FIELD, OPTIONAL("check", STRING,
                                     "approve the phone that shows this number; without it, cancel",
                                     .max = QR_CHECK_BYTES))},
    {.name = "/v1/qr/login",
     .guards = GUARD_PUBLIC,
     .audit_when = "an administrator's login",
     .run = route_login,
     .flags = OP_LOGIN,
     .fields = FIELDS(CODE_FIELD,
                      OPTIONAL("key", STRING, "the phone's secret", .max = PHONE_KEY_BYTES_MAX),
                      OPTIONAL("cancel", BOOL, "give up, and tell the desktop"), OTP_FIELD)},
    {0},
};
