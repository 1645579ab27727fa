/* chatd/sso/oidc_account.c -- see oidc_account.h. */
#include "chatd/sso/oidc_account.h"

#include <stdio.h>

#include "chatd/accounts/welcome.h"
#include "chatd/sso/oidc_enter.h"
#include "chatd/sso/oidc_issuers.h"
#include "chatd/sso/oidc_link.h"
#include "chatd/sso/oidc_session.h"
#include "log/base/bytes.h"

/* An account that has the same subject under another issuer. It is never used for the login,
 * because two providers may give the same subject to different people. */
struct namesake {
    const char *issuer; /* NULL if there is no such account. */
    struct slice user;
    bool same_login; /* Its email address or username is the same too, or cannot be compared. */
};

/* An account stores its subject in place of a login that the provider has not sent. */
static int compare_logins(struct oidc_call *call, struct slice subject_key, struct namesake *other)
{
    struct task *task = call->rpc->task;
    const struct oidc_person *person = &call->person;
    struct item_view first, latest;
    int err = db_get(task, KEY(USER_STREAM, other->user), subject_key, &first);
    if (err == 0)
        err = db_get(task, KEY(USER_STREAM, other->user), slice_str(LOGIN_EMAIL), &latest);
    if (err != 0) return err;
    /* Without the userinfo response, the login may be a username that stands in for the address. */
    bool provisional = person->incomplete && !person->email_is_verified;
    bool unknown =
        provisional || person->login[0] == '\0' || slice_is(first.value, person->subject);
    other->same_login =
        unknown || slice_is(first.value, person->login) || slice_is(latest.value, person->login);
    return 0;
}

/* Prefer an account that also has the same login. */
static int find_namesake(struct oidc_call *call, const struct account *account,
                         struct namesake *out)
{
    struct task *task = call->rpc->task;
    struct issuer *all;
    unsigned count;
    int err = issuers_list(task, &all, &count);
    for (unsigned i = 0; err == 0 && i < count && !out->same_login; i++) {
        struct slice key, user;
        err = issuer_login(task, &all[i], call->person.subject, &key);
        if (err != 0 || slice_equal(key, account->login_stream)) continue;
        err = subject_find(task, key, &user);
        if (err == 0) *out = (struct namesake){.issuer = all[i].url, .user = user};
        if (err == 0) err = compare_logins(call, key, out);
        if (err == ERR_NOT_FOUND) err = 0;
    }
    return err;
}

/* Set account->user to the login's owner. If there is none, reserve the login for a new user id.
 * Returns ERR_EXISTS if an unfinished link still reserves the login, and ERR_PERM if the user seems
 * to have an account under another issuer. */
static int find_or_claim(struct oidc_call *call, struct account *account, struct namesake *namesake,
                         bool *claimed)
{
    struct task *task = call->rpc->task;
    char id[ACCOUNT_ID_BYTES + 1];
    int err = subject_find(task, account->login_stream, &account->user);
    *claimed = err == ERR_NOT_FOUND;
    if (!*claimed) return err;
    err = find_namesake(call, account, namesake);
    if (err != 0) return err;
    if (namesake->same_login) {
        snprintf(call->why, sizeof(call->why),
                 "%sthe account %.*s has the subject %.64s under another issuer. For a new "
                 "provider, link it to its owner, who may be someone else. If only the URL has "
                 "changed, run: parley sso move %s %s",
                 call->person.incomplete ? "the userinfo request failed, and " : "",
                 (int)namesake->user.len, (const char *)namesake->user.data, call->person.subject,
                 namesake->issuer, call->settings->issuer);
        return ERR_PERM;
    }
    account_id(slice_str(""), id);
    account->user = task_copy(task, slice_str(id));
    err = login_claim(task, slice_str(""), account->login_stream, account->user);
    if (err != ERR_EXISTS) return err;
    *claimed = false; /* Another tab may just have reserved the login. */
    err = subject_find(task, account->login_stream, &account->user);
    return err == ERR_NOT_FOUND ? ERR_EXISTS : err;
}

static void warn_of_second_account(struct oidc_call *call, struct slice user,
                                   const struct namesake *first)
{
    diag_warn(&call->rpc->worker->diag, "chatd",
              "single sign-on created a second account for a subject of another issuer "
              "user=%.*s first=%.*s advice=\"if the provider has only changed its URL, run: "
              "parley sso move %s %s\"",
              (int)user.len, (const char *)user.data, (int)first->user.len,
              (const char *)first->user.data, first->issuer, call->settings->issuer);
}

/* Log the user in, and create the account if necessary. If a front-end died after reserving the
 * login, the account is created now, with the reserved user id. Returns ERR_NOT_FOUND if the
 * account is deactivated. */
static int log_in_or_create(struct oidc_call *call, struct account *account)
{
    struct task *task = call->rpc->task;
    struct namesake namesake = {0};
    bool claimed;
    /* If the login fails after the sign-up, a guest must not be welcomed as a member. */
    if (call->person.guest) account->rank = slice_str(RANK_GUEST);
    int err = find_or_claim(call, account, &namesake, &claimed);
    if (err != 0) return err;
    err = claimed ? ERR_NOT_FOUND : oidc_enter(call, account, false);
    bool created = false;
    if (err == ERR_NOT_FOUND) {
        struct item_view existing; /* The account may be deactivated, or created by another tab. */
        err = db_get(task, KEY(USER_STREAM, account->user), slice_str(USER_ACCOUNT), &existing);
        if (err == 0)
            err = existing.version != 0 ? ERR_NOT_FOUND
                                        : account_sign_up(task, account, "by single sign-on");
        created = err == 0;
        if (err == 0 || err == ERR_NOT_FOUND) err = oidc_enter(call, account, true);
    }
    if (err != 0) return err;
    if (call->person.has_session)
        oidc_session_record(task, slice_str(call->person.session), account->user,
                            call->settings->days);
    if (created && namesake.issuer != NULL) warn_of_second_account(call, account->user, &namesake);
    if (created) (void)welcome_user(call->rpc, account->user, slice_str(""));
    return 0;
}

static int find_login(struct oidc_call *call, struct slice *stream)
{
    struct task *task = call->rpc->task;
    struct issuer issuer;
    int err = issuer_read(task, call->settings->issuer, &issuer);
    if (err != 0) return err;
    /* Record the issuer for find_namesake. On failure, the next login tries again. */
    if (issuer.version == 0) (void)!issuer_write(task, &issuer);
    return issuer_login(task, &issuer, call->person.subject, stream);
}

enum oidc_result oidc_admit(struct oidc_call *call, const char *linker)
{
    const struct oidc_person *person = &call->person;
    struct account account = {
        .user = slice_str(linker),
        .created_via = slice_str(call->settings->issuer),
        .name = slice_str(person->name[0] == '\0' ? person->subject : person->name),
        .login = slice_str(person->login[0] == '\0' ? person->subject : person->login)};
    bool linking = account.user.len > 0;
    int err = find_login(call, &account.login_stream);
    if (err == 0)
        err = linking ? oidc_link_finish(call->rpc, &account, slice_str(call->trip.secret))
                      : log_in_or_create(call, &account);
    if (err == 0) return linking ? OIDC_LINKED : OIDC_OK;
    if (err == ERR_NOT_FOUND) return linking ? OIDC_EXPIRED : OIDC_DEACTIVATED;
    if (err == ERR_EXISTS && linking) return OIDC_TAKEN;
    if (err == ERR_PERM && call->why[0] != '\0') return OIDC_INVALID;
    snprintf(call->why, sizeof(call->why), "%s",
             err == ERR_EXISTS ? WHY_SUBJECT_RESERVED : err_text(err));
    return OIDC_BUSY;
}
