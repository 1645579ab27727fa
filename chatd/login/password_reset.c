/* chatd/login/password_reset.c -- resetting a password.
 *
 * The user gets a link (reset_link.h) by email from POST /v1/forgot, from an administrator
 * (user.reset), or from an operator (`parley user reset`). POST /v1/reset redeems it. One
 * transaction then sets the password, deletes all links and passkeys, logs out all other browsers
 * and logs in this one. A user who has a second factor must provide it. The exception is a link
 * that removes the factor, which only an administrator or an operator can create. Tests:
 * signin_test, account_test. */
#include "chatd/accounts/address.h"
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/email.h"
#include "chatd/accounts/ldap_check.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/accounts/route_confirm.h"
#include "chatd/accounts/second_factor.h"
#include "chatd/accounts/text.h"
#include "chatd/admin/identity.h"
#include "chatd/admin/people.h"
#include "chatd/limits/rates.h"
#include "chatd/mail/mail.h"
#include "chatd/rpc/rpc.h"

/* ---- POST /v1/forgot ---- */

struct forgot {
    struct worker *worker;
    struct slice typed; /* The login that the user entered. */
};

/* Email a reset link if the login is a confirmed address. Send it to the stored address, not to the
 * one in the request: logins are case-insensitive, but a different spelling may be a different
 * mailbox. */
static void email_link(struct task *task, void *arg)
{
    struct forgot *forgot = arg;
    struct reset_link link = {.kind = RESET_MAIL};
    char name[LOGIN_STREAM_BYTES];
    struct item_view login, confirm;
    struct slice rows;
    int err = login_resolve(task, forgot->typed, name, &link.login);
    if (err == 0) err = login_find(task, link.login, &link.user);
    if (err == 0)
        err = account_read(account_txn(task, link.user), LOGIN_STREAMS, LOGIN_ROWS_MAX, &rows);
    bool confirmed = err == 0 && !login_unconfirmed(rows, &login, &confirm) &&
                     slice_equal(login.key, link.login) && mail_address_valid(login.value);
    if (confirmed && reset_link_create(task, &link) == 0) {
        const char *page = forgot->worker->front->config->origins[0];
        email_printf(
            forgot->worker, link.user, login.value, "Reset your Parley password",
            "We received a request to reset your password for Parley at\n"
            "%s\n\n"
            "Use this link to choose a new password. It works once and expires in an hour:\n\n"
            "%s/#reset=%s\n\n"
            "If you did not request this, you can ignore this email. Your password will not "
            "change.\n",
            page, page, (const char *)link.code.data);
    }
    forgot->worker->signins.mailing--;
}

/* Email a link with which the owner of a verified address links their company login. The link names
 * no identity, so a stranger who requests it gains nothing if the owner opens it. */
static void email_linking_code(struct task *task, void *arg)
{
    struct forgot *forgot = arg;
    struct address_holder owner = {0};
    struct slice rows = {0};
    int err = address_find_owner(task, forgot->typed, &owner);
    if (err == 0 && !owner.managed)
        err = account_read(account_txn(task, owner.user), LOGIN_STREAMS, LOGIN_ROWS_MAX, &rows);
    struct slice address = email_address(rows);
    struct reset_link link = {.kind = RESET_LINKING, .user = owner.user};
    if (err == 0 && address.len > 0 && reset_link_create(task, &link) == 0) {
        const char *page = forgot->worker->front->config->origins[0];
        email_printf(forgot->worker, link.user, address, "Link your Parley account",
                     "We received a request to link your company login to your Parley account at\n"
                     "%s\n\n"
                     "Open this link, and then log in with your company login. It works once and "
                     "expires in an hour:\n\n"
                     "%s/#link=%s\n\n"
                     "If you did not request this, you can ignore this email.\n",
                     page, page, (const char *)link.code.data);
    }
    forgot->worker->signins.mailing--;
}

static int may_email(struct rpc *rpc)
{
    struct fault fault = {0};
    if (rpc->worker->front->config->mail.server == NULL)
        return rpc_fail(rpc, FAULT_OP, "this server does not send email: ask an administrator");
    if (email_queue_full(rpc->worker, slice_str("")))
        return rpc_fail(rpc, FAULT_RATE, "too many emails are waiting to be sent: try again later");
    return rate_mail(rpc->worker, rpc->address, &fault) ? 0 : rpc_refuse(rpc, fault);
}

/* Reply at once and send the email from a background task, so that neither the response nor its
 * timing reveals whether the account exists. The task counts as a queued email, which bounds the
 * number of such tasks. */
static int route_forgot(struct rpc *rpc)
{
    struct worker *worker = rpc->worker;
    struct task *task = task_create(&worker->scheduler);
    struct forgot *forgot = task_alloc(task, sizeof(*forgot));
    forgot->worker = worker;
    worker->signins.mailing++;
    forgot->typed = task_copy(task, text_trim(arg_text(rpc->args, "login")));
    int err =
        forgot->typed.len > 0 ? may_email(rpc) : rpc_bad_field(rpc, "login", "must not be blank");
    if (err == 0) {
        task_start(task, arg_flag(rpc->args, "link") ? email_linking_code : email_link, forgot);
    } else {
        worker->signins.mailing--;
        task_destroy(task);
    }
    return err;
}

/* ---- user.reset ---- */

/* Email the user about the reset link. If this fails, they still see the notice in `me.get`. */
static void email_notice(struct rpc *rpc, struct slice user)
{
    const struct front_config *config = rpc->worker->front->config;
    struct slice rows;
    if (config->mail.server == NULL ||
        account_read(account_txn(rpc->task, user), LOGIN_STREAMS, LOGIN_ROWS_MAX, &rows) != 0)
        return;
    struct slice address = email_address(rows);
    if (!email_may_notify(rpc->worker, user, address)) return;
    email_printf(
        rpc->worker, user, address, "An administrator reset your Parley account",
        "An administrator has created a link that sets a new password for your account at\n"
        "%s\n\n"
        "Anyone who has that link can log in as you. If you did not ask for it, contact "
        "your administrators.\n",
        config->origins[0]);
}

/* Create a reset link. The request is refused for an administrator's account, because the link
 * would let one administrator act as another. */
static int op_user_reset(struct rpc *rpc)
{
    struct reset_link link = {.kind = RESET_ADMIN,
                              .user = arg_text(rpc->args, "user"),
                              .by = rpc->user,
                              .factor = arg_flag(rpc->args, "factor")};
    int err = reset_link_create(rpc->task, &link);
    if (err == ERR_NOT_FOUND)
        return rpc_fail(rpc, FAULT_DENIED,
                        "this user has no Parley account, or the account is deactivated");
    if (err == ERR_PERM)
        return rpc_fail(rpc, FAULT_DENIED,
                        "only an operator can reset an administrator's password");
    if (err != 0) return err;
    email_notice(rpc, link.user);
    out_key_string(rpc->reply, "code", link.code);
    out_key_uint(rpc->reply, "until", (uint64_t)link.until_ms);
    return 0;
}

/* ---- POST /v1/reset ---- */

static int log_in(struct rpc *rpc, struct db_txn *txn, const struct reset_link *link,
                  struct browser_login login)
{
    login.otp = arg_text(rpc->args, "otp");
    login.reset_factor = link->factor;
    db_put(txn, reset_links_invalidate(rpc->task));
    return identity_change_credentials(rpc, txn, &login, &(unsigned){0});
}

/* Set the new password and log the browser in. *login is the account's login. An empty *login means
 * that the account has none yet, so this function also sets the login from the request. */
static int set_password(struct rpc *rpc, struct db_txn *txn, const struct reset_link *link,
                        struct slice *login)
{
    struct task *task = rpc->task;
    struct slice user = link->user, password = arg_text(rpc->args, "password"), hash, stream;
    char name[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES];
    bool new_login = login->len == 0;
    if (new_login) *login = text_trim(arg_text(rpc->args, "login"));
    const char *why = password_validate(password, *login);
    if (why != NULL) return rpc_bad_field(rpc, "password", why);
    if (login->len == 0)
        return rpc_bad_field(rpc, "login",
                             "is required because this account has no login name yet");
    why = new_login ? login_validate(*login) : NULL;
    if (why != NULL) return rpc_bad_field(rpc, "login", why);

    int err = password_hash(rpc, user, password, &hash);
    if (err == 0 && new_login) err = login_resolve(task, *login, name, &stream);
    if (err == 0 && new_login) err = login_claim(task, *login, stream, user);
    if (err != 0) return err;
    db_set(txn, slice_str(USER_PASSWORD), hash);
    if (new_login) {
        db_if_absent(txn, slice_str(USER_PASSWORD));
        db_set(txn, stream, *login);
        db_put(txn, login_confirm(stream, *login, confirm));
    }
    return log_in(rpc, txn, link, (struct browser_login){.how = "by a link that sets a password"});
}

/* Redeem a reset link for an LDAP-managed account. No password is set: the link and the company
 * password together let the user replace a lost second factor. */
static int use_company_password(struct rpc *rpc, struct db_txn *txn, const struct reset_link *link)
{
    int err = ldap_check_user(rpc, link->user, slice_str(""), arg_text(rpc->args, "password"));
    if (err == ERR_NOT_FOUND) return rpc_fail(rpc, FAULT_AUTH, "the company password is incorrect");
    if (err != 0) return err;
    return log_in(
        rpc, txn, link,
        (struct browser_login){.how = "by a reset link and an LDAP password", .by_ldap = true});
}

/* Report `first` if the user has no password and has never been online. */
static int write_first(struct rpc *rpc, struct slice user)
{
    struct item_view password;
    struct person_view *person = person_new(rpc->task);
    (void)KEY_IN(person->id, "", user);
    int err = db_get(rpc->task, KEY(USER_STREAM, user), slice_str(USER_PASSWORD), &password);
    if (err != 0 || password.version != 0) return err;
    err = people_read(rpc->task, person, 1);
    if (err == 0 && person->seen_ms == 0) out_key_bool(rpc->reply, "first", true);
    return err;
}

/* Redeem a reset link. A request without a password only validates the link, which the web client
 * does before it shows the form. */
static int route_reset(struct rpc *rpc)
{
    struct reset_link link = {0};
    struct slice rows = {0};
    struct item_view login, managed = {0};
    struct db_txn *txn = NULL;
    int err = reset_link_redeem(rpc->task, arg_text(rpc->args, "code"), &link, &txn);
    if (err == 0) err = db_list(rpc->task, txn->txn.stream, slice_str(LOGIN_NAMES), 1, &rows);
    (void)next_item(&rows, &login);
    if (err == 0) err = db_get(rpc->task, txn->txn.stream, slice_str(USER_MANAGED), &managed);
    if (err == 0 && arg_text(rpc->args, "password").len > 0) {
        err = managed.version != 0 ? use_company_password(rpc, txn, &link)
                                   : set_password(rpc, txn, &link, &login.value);
        if (err == 0 && login.key.len == 0) confirm_send_first(rpc, link.user);
    } else if (err == 0) {
        err = write_first(rpc, link.user);
    }
    if (err == ERR_NOT_FOUND) return rpc_refuse(rpc, (struct fault){.kind = FAULT_RESET});
    if (err == ERR_EXISTS) return rpc_refuse(rpc, (struct fault){.kind = FAULT_TAKEN});
    if (err != 0) return err;
    out_key_string(rpc->reply, "user", link.user);
    if (link.factor) out_key_bool(rpc->reply, "factor", true);
    if (managed.version != 0) out_key_bool(rpc->reply, "ldap", true);
    if (login.value.len > 0) out_key_string(rpc->reply, "login", login.value);
    return 0;
}

const struct op_row RESET_ROUTES[] = {
    {.name = "/v1/forgot",
     .guards = GUARD_PUBLIC,
     .run = route_forgot,
     .fields =
         FIELDS(REQUIRED("login", STRING, "an email address", .max = LOGIN_BYTES_MAX),
                OPTIONAL("link", BOOL, "`true`: send a code that links a company login instead"))},
    {.name = "/v1/reset",
     .guards = GUARD_PUBLIC,
     .audit_when = "an administrator's login, or removing a second factor",
     .run = route_reset,
     .fields = FIELDS(
         REQUIRED("code", STRING, "from the link", .max = COOKIE_BYTES_MAX),
         OPTIONAL("login", STRING, "a login name for the account, if the account has none yet",
                  .max = LOGIN_BYTES_MAX),
         OPTIONAL("password", STRING, "the new password", .max = PASSWORD_BYTES_MAX), OTP_FIELD)},
    {0},
};

const struct op_row RESET_OPS[] = {
    {.name = "user.reset",
     .run = op_user_reset,
     .flags = OP_ORG_ADMIN,
     .does = "Creates a password reset link for a user who has a Parley account. The link is the "
             "web client's URL followed by `#reset=` and the returned `code`. The link works once, "
             "and expires after a day. Only for administrators of the organization. Only an "
             "operator can create a link for an administrator's account. The user is told by "
             "email, and by `reset` in `me.get`.",
     .fields = FIELDS(REQUIRED("user", USER, "the user whose password to reset"),
                      OPTIONAL("factor", BOOL,
                               "`true`: the user has lost their second factor, so the link removes "
                               "it instead of asking for it")),
     .answers = FIELDS(
         ALWAYS("code", "string",
                "the reset code; it is returned only once, because the server keeps only a hash"),
         ALWAYS("until", "time", "when it expires")),
     .example = "{\"user\":\"<ACCOUNT>\"}",
     .answer = "{\"code\":\"ua2b3c4d5e6f7g2h.LSoDp2pm_q4pr8rrfMDOhg3SomETPb_MO_7FJ-4AuqM\","
               "\n           \"until\":1790000000000}"},
    {0},
};
