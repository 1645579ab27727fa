/* chatd/admin/op_welcome.c -- user.welcome, which emails a user who has never logged in.
 *
 * The request records the email, sends it, and waits for the mail server. Of concurrent requests,
 * only the one that writes the record sends. The record and the password link are removed again
 * only if the email was certainly not sent, so a crash can lose an email but cannot duplicate it.
 * Tests: tests/web/auth/admission.test.mjs. */
#include "chatd/accounts/account.h"
#include "chatd/accounts/email.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/admin/people.h"
#include "chatd/db/org_profile.h"
#include "chatd/db/welcome_sent.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum { THROTTLED_MS = 60 * 1000 }; /* Mail providers limit the emails per minute. */

struct welcome_email {
    struct rpc *rpc;
    struct slice user;
    struct person_view *person;
    struct org_profile org;
    struct item_view earlier; /* USER_WELCOMED before this request. */
    bool by_sso, by_ldap;     /* How the user logs in. With neither, they choose a password. */
    struct reset_link link;
    enum smtp_outcome outcome;
    struct smtp_result result;
};

/* Return the `result` for a user who gets no email, or NULL. */
static const char *reason_to_skip(const struct welcome_email *email)
{
    const struct person_view *person = email->person;
    if (person->off || person_is_expired_guest(person, env_wall_ms(email->rpc->task->env)))
        return "deactivated";
    if (person->seen_ms != 0) return "logged_in";
    if (person->address == NULL) return "no_address";
    bool sent = welcome_sent_ms(email->earlier.value, slice_str(person->address)) != 0;
    return sent && !arg_flag(email->rpc->args, "again") ? "already_sent" : NULL;
}

/* A company login claims an unlinked account only in the organization's domains (address.h). */
static int choose_login_method(struct welcome_email *email)
{
    const struct front_config *config = email->rpc->worker->front->config;
    const struct person_view *person = email->person;
    bool has_sso = config->oidc.issuer != NULL, has_ldap = config->ldap.urls_count > 0;
    bool linked = person->sso || person->ldap;
    int err = org_profile_read(email->rpc->task, &email->org);
    if (err != 0) return err;
    if ((has_sso || has_ldap) && !linked && email->org.domains.len == 0)
        return rpc_fail(email->rpc, FAULT_OP,
                        "name the organization's email domains first: they decide who uses their "
                        "company login, and who gets a link to choose a password");
    bool in_company = org_has_domain_of(&email->org, slice_str(person->address));
    email->by_sso = has_sso && (linked ? person->sso : in_company);
    email->by_ldap = has_ldap && (linked ? person->ldap : in_company);
    return 0;
}

/* Returns ERR_NOT_FOUND if the user's login is no longer the address. */
static int write_password_link(struct welcome_email *email, const char *page, struct buf *text)
{
    struct task *task = email->rpc->task;
    struct reset_link *link = &email->link;
    *link = (struct reset_link){.kind = RESET_FIRST, .user = email->user};
    char login[LOGIN_STREAM_BYTES];
    int err = login_resolve(task, slice_str(email->person->address), login, &link->login);
    if (err == 0) err = reset_link_create(task, link);
    link->login = (struct slice){0}; /* It points to this function's stack. */
    if (err != 0) return err;
    buf_printf(text,
               "Use this link to choose a password. It works once and expires in 7 days:\n\n"
               "%s/#reset=%s\n\n"
               "Your login is %s.\n"
               "If the link has expired, request a new one on the login page.\n",
               page, (const char *)link->code.data, email->person->address);
    return 0;
}

static int write_text(struct welcome_email *email, struct buf *text)
{
    const char *page = email->rpc->worker->front->config->origins[0];
    buf_append(text, email->org.name.len > 0 ? email->org.name : slice_str("Your organization"));
    buf_printf(text, " uses Parley for team chat, and your account is ready at\n%s\n\n", page);
    if (email->by_sso)
        buf_str(text, "To log in, open that page and click \"Use single sign-on\".\n");
    if (email->by_ldap)
        buf_str(text, "You can log in there with your company username and password.\n");
    return email->by_sso || email->by_ldap ? 0 : write_password_link(email, page, text);
}

static void email_done(void *arg, enum smtp_outcome outcome)
{
    struct welcome_email *email = arg;
    email->outcome = outcome;
    task_wake(email->rpc->task, 0);
}

/* The kind of error tells the caller whether to go on with other users, to wait, or to stop. */
static int refuse_unsent(struct rpc *rpc, const struct smtp_result *result)
{
    struct fault fault = {0};
    bool about_address = result->stage == SMTP_ADDRESS ||
                         (result->stage == SMTP_RECIPIENT && result->code / 100 == 5);
    bool throttled = result->code / 100 == 4;
    (void)fault_set(&fault,
                    about_address ? FAULT_FIELD
                    : throttled   ? FAULT_RATE
                                  : FAULT_OP,
                    "the email was not sent: %s", result->why);
    if (throttled) fault.after_ms = THROTTLED_MS;
    return rpc_refuse(rpc, fault);
}

static int deliver(struct welcome_email *email)
{
    struct rpc *rpc = email->rpc;
    struct buf *text = task_secret_buf(rpc->task);
    int err = write_text(email, text);
    if (err == ERR_NOT_FOUND) return rpc_bad_field(rpc, "user", "has no login with this address");
    if (err != 0) return err;
    if (rpc->worker->scheduler.stopped || email_queue_full(rpc->worker, email->user))
        return rpc_fail(rpc, FAULT_RATE, "too many emails are waiting to be sent: try again later");
    email_post(rpc->worker, &(struct email){.user = email->user,
                                            .to = slice_str(email->person->address),
                                            .subject = "Welcome to Parley",
                                            .text = buf_bytes(text),
                                            .id = env_random(rpc->task->env),
                                            .result = &email->result,
                                            .done = email_done,
                                            .arg = email});
    (void)task_wait(rpc->task);
    return email->outcome == SMTP_FAILED ? refuse_unsent(rpc, &email->result) : 0;
}

/* Returns ERR_REJECTED if a concurrent request sends the email. */
static int record_and_deliver(struct welcome_email *email)
{
    struct task *task = email->rpc->task;
    struct slice key = slice_str(USER_WELCOMED);
    struct buf *record = task_buf(task);
    welcome_sent_encode(record, env_wall_ms(task->env), slice_str(email->person->address));
    struct db_txn *txn = account_txn(task, email->user);
    db_if_version(txn, key, email->earlier.version);
    db_if_absent(txn, slice_str(USER_ERASED));
    db_set(txn, key, buf_bytes(record));
    int err = db_commit(txn);
    if (err != 0) return err;

    task->request.expires_ms = 0; /* A slow mail server can outlast the request's deadline. */
    err = deliver(email);
    if (err == 0) return 0;
    txn = account_txn(task, email->user);
    db_if_equals(txn, key, buf_bytes(record));
    db_set_or_drop(txn, key, email->earlier.value);
    (void)!db_commit(txn); /* If this fails too, the administrator can still use `again`. */
    (void)!reset_link_delete(task, &email->link);
    return err;
}

static int send_welcome(struct welcome_email *email)
{
    struct rpc *rpc = email->rpc;
    struct audit *audit;
    if (rpc->worker->front->config->mail.server == NULL)
        return rpc_fail(rpc, FAULT_OP,
                        "this server does not send email: an operator must configure `mail` first");
    int err = choose_login_method(email);
    if (err == 0) err = audit_open(rpc->task, "user.welcome", email->user, slice_str(""), &audit);
    return err != 0 ? err : audit_close_attempt(audit, record_and_deliver(email));
}

static int op_user_welcome(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct welcome_email email = {
        .rpc = rpc, .user = arg_text(rpc->args, "user"), .person = person_new(task)};
    (void)KEY_IN(email.person->id, "", email.user);
    int err = people_read(task, email.person, 1);
    if (err != 0) return err;
    if (email.person->joined_ms == 0)
        return rpc_bad_field(rpc, "user", "must be a person with a Parley account");
    err = db_get(task, KEY(USER_STREAM, email.user), slice_str(USER_WELCOMED), &email.earlier);
    if (err != 0) return err;

    const char *skipped = reason_to_skip(&email);
    err = skipped != NULL ? audit_skip(task) : send_welcome(&email);
    if (err == ERR_REJECTED)
        skipped = "already_sent";
    else if (err != 0)
        return err;
    out_key_string(rpc->reply, "result", slice_str(skipped != NULL ? skipped : "sent"));
    return 0;
}

const struct op_row WELCOME_OPS[] = {
    {.name = "user.welcome",
     .audit_when = "an email",
     .run = op_user_welcome,
     .flags = OP_ORG_ADMIN,
     .does = "Emails a user who has never logged in where the chat is and how to log in, and waits "
             "for the mail server. It fails with `FIELD` if the mail server refuses the address, "
             "with `RATE` if it is busy, and with `OP` if email is not set up or does not work. "
             "For administrators of the organization.",
     .fields = FIELDS(REQUIRED("user", USER, "a user with a Parley account"),
                      OPTIONAL("again", BOOL, "`true`: send it even if it was sent before")),
     .answers = FIELDS(ALWAYS("result", "string",
                              "`sent`, or why it was not: `already_sent`, `logged_in`, "
                              "`no_address` or `deactivated`")),
     .example = "{\"user\":\"<ACCOUNT>\"}",
     .answer = "{\"result\":\"logged_in\"}"},
    {0},
};
