/* chatd/login/route_login.c -- POST /v1/ways, /v1/login and /v1/logout: listing the login methods,
 * logging in with a password, and logging out. PROTOCOL.md describes them under "Logging in".
 *
 * A refusal must not reveal whether an account exists. Several cases are therefore treated like a
 * wrong password: an unknown login, an account without a password, a deactivated account and a
 * throttled account. Each costs one hash, and is refused after the same delay.
 * Tests: signin_test. */
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/login_throttle.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/second_factor.h"
#include "chatd/limits/rates.h"
#include "chatd/live/key_logins.h"
#include "chatd/login/ldap_login.h"
#include "chatd/net/browser_cache.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* The response to a failed login is delayed to a multiple of this interval. The interval is longer
 * than all login steps together, so the timing does not reveal which step failed. */
enum { REFUSE_STEP_MS = 250 };

static void put_method(struct buf *out, const char *name)
{
    out_object(out);
    out_key_string(out, "way", slice_str(name));
    out_object_end(out);
}

/* The login page shows the methods in this order. */
static int route_ways(struct rpc *rpc)
{
    const struct front_config *config = rpc->worker->front->config;
    out_key(rpc->reply, "ways");
    out_array(rpc->reply);
    if (config->oidc.issuer != NULL) put_method(rpc->reply, "oidc");
    put_method(rpc->reply, "password");
    if (config->ldap.urls_count > 0) put_method(rpc->reply, "ldap");
    if (config->mail.server != NULL) put_method(rpc->reply, "forgot");
    put_method(rpc->reply, "passkey");
    out_array_end(rpc->reply);
    return 0;
}

/* Verify the password. The work is charged to a budget for this IP address and login name, whether
 * or not the account exists. If the account's own budget were charged, an attacker could exhaust
 * it, or learn from the delay that the account exists. */
static int verify(struct rpc *rpc, const struct login_guess *guess)
{
    struct buf *payer = task_buf(rpc->task);
    buf_u8(payer, '#');
    buf_u64(payer, rpc->address);
    buf_append(payer, guess->login);
    return password_verify(rpc, buf_bytes(payer), rpc->address, arg_text(rpc->args, "password"),
                           guess->hash);
}

/* Try LDAP. Local passwords are tried first, so local administrators can log in while LDAP is
 * down. */
static int try_directory(struct rpc *rpc, const struct login_guess *guess)
{
    if (rpc->worker->front->config->ldap.urls_count == 0) return ERR_NOT_FOUND;
    int err = ldap_log_in(rpc);
    /* An LDAP outage (ERR_PERM) does not count as a failed attempt. This must hold for all names,
     * or the rate limit would reveal which accounts are local. */
    if (guess->browser.len == 0 && (err == 0 || err == ERR_PERM))
        rate_succeeded(rpc->worker, rpc->address, guess->login);
    return err;
}

/* Return the client's key for the hidden rate limits (see count_local_guess). The key is the
 * client's address with all bits inverted, which no real client has. Address 0 stays 0, because it
 * is exempt from the per-address limit. */
static uint64_t hidden_address(const struct rpc *rpc)
{
    return rpc->address == 0 ? 0 : ~rpc->address;
}

/* Count a password guess for a local account against a second, hidden set of rate limits. The
 * ordinary limits are not enough, because try_directory refunds attempts. If a hidden limit is
 * exceeded, return ERR_NOT_FOUND, as for an unknown login. */
static int count_local_guess(struct rpc *rpc, struct slice user)
{
    struct item_view managed;
    struct fault fault = {0};
    if (rpc->worker->front->config->ldap.urls_count == 0) return 0;
    int err = db_get(rpc->task, KEY(USER_STREAM, user), slice_str(USER_MANAGED), &managed);
    if (err != 0 || managed.version != 0) return err;
    return rate_login(rpc->worker, hidden_address(rpc), user, &fault) ? 0 : ERR_NOT_FOUND;
}

/* Log in with a password. Returns ERR_NOT_FOUND if the login or the password is wrong. */
static int log_in(struct rpc *rpc, struct slice login)
{
    struct login_guess guess = {.login = login};
    struct fault fault = {0};
    int err = login_find(rpc->task, login, &guess.user);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    if (err == 0) guess.browser = browser_known(rpc, guess.user);
    bool new_browser = guess.browser.len == 0;
    if (new_browser && !rate_login(rpc->worker, rpc->address, login, &fault))
        return rpc_refuse(rpc, fault);

    if (err == 0 && new_browser) err = count_local_guess(rpc, guess.user);
    if (err == 0) err = throttle_count(rpc->task, &guess);
    bool throttled = guess.after_ms > 0;
    /* This browser has logged in to the account before, so it is safe to reveal that the account
     * exists. */
    if (throttled && !new_browser)
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_RATE, .after_ms = guess.after_ms});
    if (err == 0 || err == ERR_NOT_FOUND || throttled) err = verify(rpc, &guess);
    if (err == ERR_NOT_FOUND) return try_directory(rpc, &guess);
    if (err != 0) return err;

    struct db_txn *txn = account_txn(rpc->task, guess.user);
    /* Fail if the password has changed since it was verified. */
    db_if_equals(txn, slice_str(USER_PASSWORD), guess.hash);
    db_if_absent(txn, slice_str(USER_MANAGED));
    err = browser_log_in(
        rpc, txn,
        (struct browser_login){.how = "by a password", .otp = arg_text(rpc->args, "otp")});
    /* ERR_PERM means that the password was correct but a later check failed, so refund that attempt
     * too. Wrong one-time codes have their own throttle. */
    if (new_browser && (err == 0 || err == ERR_PERM)) {
        rate_succeeded(rpc->worker, rpc->address, login);
        rate_succeeded(rpc->worker, hidden_address(rpc), guess.user);
    }
    if (err != 0) return err;
    out_key_string(rpc->reply, "user", guess.user);
    return 0;
}

static int route_login(struct rpc *rpc)
{
    struct env *env = rpc->task->env;
    char name[LOGIN_STREAM_BYTES];
    struct slice login;
    uint64_t start_ms = env_now_ms(env);
    int err = login_resolve(rpc->task, arg_text(rpc->args, "login"), name, &login);
    if (err == ERR_NOT_FOUND) return rpc_bad_field(rpc, "login", "must not be blank");
    if (err == 0) err = log_in(rpc, login);
    bool outage = err == ERR_PERM && rpc_fault(rpc, err).kind == FAULT_LDAP;
    if (err != ERR_NOT_FOUND && !outage) return err;
    err = task_sleep(rpc->task, REFUSE_STEP_MS - (env_now_ms(env) - start_ms) % REFUSE_STEP_MS);
    if (outage) return ERR_PERM;
    return err != 0 ? err : rpc_fail(rpc, FAULT_AUTH, "incorrect login name or password");
}

/* Log out. Succeeds even if the browser is not logged in. The cookie is not cleared, so that
 * browser_known recognizes the browser at its next login. */
static int route_logout(struct rpc *rpc)
{
    struct auth_claims claims;
    if (!access_cookie(rpc->http->cookie, &claims)) return 0;
    struct slice user = arg_text(rpc->args, "user");
    if (user.len > 0 && !slice_is(user, claims.user)) return 0;
    request_clear_cache(rpc->request);
    int err = browser_log_out(
        account_txn(rpc->task, slice_str(claims.user)),
        (struct browser_filter){.only = slice_str(claims.mark), .devices = &DEVICE_REMOVAL_INTENT});
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    return key_logins_sweep(rpc->task, rpc->worker, slice_str(claims.user));
}

const struct op_row LOGIN_ROUTES[] = {
    {.name = "/v1/ways", .guards = GUARD_PUBLIC, .run = route_ways, .fields = NO_FIELDS},
    {.name = "/v1/login",
     .guards = GUARD_PUBLIC,
     .audit_when = "an administrator's login, a sign-up, or linking",
     .run = route_login,
     .flags = OP_LOGIN,
     .fields = FIELDS(
         REQUIRED("login", STRING, "a name or email address", .max = LOGIN_BYTES_MAX),
         REQUIRED("password", STRING, "the password", .max = PASSWORD_BYTES_MAX),
         OPTIONAL("link_password", STRING, "after `UNLINKED`: the existing account's password",
                  .max = PASSWORD_BYTES_MAX),
         OPTIONAL("link", STRING, "after `UNLINKED`: an emailed linking code",
                  .max = COOKIE_BYTES_MAX),
         OTP_FIELD)},
    {.name = "/v1/logout",
     .guards = GUARD_PUBLIC,
     .run = route_logout,
     .fields = FIELDS(OPTIONAL("user", USER, "do nothing if the cookie is another user's"))},
    {0},
};
