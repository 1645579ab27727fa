/* chatd/sso/oidc_login.c -- single sign-on. GET /v1/oidc/login redirects the browser to the
 * identity provider, which redirects it to GET /v1/oidc/back. That route logs the user in, and
 * creates the account if there is none.
 *
 * Between the two requests, all state is in a cookie, so any front-end can finish the login. The
 * cookie holds:
 * - A secret that identifies the browser.
 * - The user's id, if they are linking an account (oidc_link.h).
 * - The page to return to. That page gets the result in its URL fragment.
 *
 * The detailed reason for a failure appears only in the server's log.
 * Tests: tests/web/auth/oidc.test.mjs. */
#include <stdio.h>

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/welcome.h"
#include "chatd/db/directory.h"
#include "chatd/sso/oidc_call.h"
#include "chatd/sso/oidc_issuers.h"
#include "chatd/sso/oidc_link.h"
#include "chatd/sso/oidc_session.h"
#include "log/base/bytes.h"

enum {
    LOG_PAUSE_MS = 1000,
    PAGE_BYTES_MAX = TRIP_BYTES_MAX - SECRET_BYTES - ID_BYTES_MAX,
};

/* The cookie's contents, besides the secret. */
struct trip {
    char linker[ID_BYTES_MAX + 1]; /* The user who is linking an account; empty for a login. */
    char page[PAGE_BYTES_MAX + 1];
};

/* Set the page to return to. `page` must be a path on this server, and its characters must be safe
 * in a header, a cookie and a URL. Any other value is ignored. */
static void set_page(struct trip *trip, struct slice page)
{
    static const char ALLOWED[] = "/-._~%?=&+";
    const char *text = page.data;
    /* A leading // would name another host. */
    if (page.len > PAGE_BYTES_MAX || !slice_starts(page, "/") || slice_starts(page, "//")) return;
    for (size_t i = 0; i < page.len; i++)
        if (!is_alnum(text[i]) && memchr(ALLOWED, text[i], sizeof(ALLOWED) - 1) == NULL) return;
    snprintf(trip->page, sizeof(trip->page), "%.*s", (int)page.len, text);
}

/* Returns false if the browser has no valid cookie. */
static bool read_cookie(struct oidc_call *call, struct trip *trip)
{
    struct slice cookie = call->rpc->http->trip;
    if (cookie.len <= SECRET_BYTES) return false;
    struct slice rest = slice_from(cookie, SECRET_BYTES), linker = slice_split(&rest, '/');
    if (linker.len > 0 && !id_valid(linker)) return false;
    memcpy(call->trip.secret, cookie.data, SECRET_BYTES);
    memcpy(trip->linker, linker.data, linker.len);
    set_page(trip, slice_from(cookie, SECRET_BYTES + linker.len));
    return true;
}

/* Log a login problem, at most once per second, because anonymous users can trigger failures. */
static void log_problem(struct worker *worker, bool failed, char *why)
{
    uint64_t now_ms = env_now_ms(worker->env);
    if (why[0] == '\0' || now_ms < worker->signins.quiet_ms) return;
    worker->signins.quiet_ms = now_ms + LOG_PAUSE_MS;
    for (char *quote = why; (quote = strchr(quote, '"')) != NULL;)
        *quote = '\''; /* Keep the provider's text inside the quoted log field. */
    diag_warn(&worker->diag, "chatd", "single sign-on %s reason=\"%s\"",
              failed ? "failed" : "succeeded despite a problem", why);
}

static void return_to_page(struct oidc_call *call, const struct trip *trip, enum oidc_result end)
{
    static const char *const CODES[] = {
#define X(name, code) [OIDC_##name] = (code),
        OIDC_RESULTS(X)
#undef X
    };
    struct rpc *rpc = call->rpc;
    enum fault_kind kind = end == OIDC_UNAVAILABLE ? FAULT_NOLEADER
                           : end == OIDC_BUSY      ? FAULT_RATE
                                                   : FAULT_AUTH;
    bool failed = end != OIDC_OK && end != OIDC_LINKED;
    if (failed) rpc->worker->stats.logins_refused[kind]++;
    log_problem(rpc->worker, failed, call->why);
    request_go(rpc_take_request(rpc),
               task_format(rpc->task, "%s#signin=%s", trip->page, CODES[end]));
}

/* ---- GET /v1/oidc/login ---- */

static void go_to_provider(struct oidc_call *call, const struct trip *trip)
{
    struct rpc *rpc = call->rpc;
    enum oidc_result end = oidc_call(call, OIDC_ASK_ADDRESS);
    if (end != OIDC_OK) {
        return_to_page(call, trip, end);
        return;
    }
    request_trip(rpc->request,
                 task_format(rpc->task, "%s%s%s", call->trip.secret, trip->linker, trip->page));
    request_go(rpc_take_request(rpc), buf_bytes(call->text));
}

static int route_oidc_login(struct rpc *rpc)
{
    struct oidc_call *call = oidc_call_create(rpc);
    struct trip trip = {.page = "/"};
    if (call == NULL) return 0;
    const char *page = oidc_field(rpc->task, rpc->http->query, "page");
    bool linking = oidc_field(rpc->task, rpc->http->query, "link") != NULL;
    bool late = linking && (!read_cookie(call, &trip) || trip.linker[0] == '\0');
    if (!linking) secret_make(call->trip.secret);
    if (page != NULL) set_page(&trip, slice_str(page));
    if (late)
        return_to_page(call, &trip, OIDC_EXPIRED);
    else
        go_to_provider(call, &trip);
    return 0;
}

/* ---- GET /v1/oidc/back ---- */

/* Set the user's role from the claims. If a guest group is configured, incomplete claims never
 * promote an existing user, because the missing claims may include that group. */
static void put_role(struct db_txn *txn, const struct oidc_call *call, bool created)
{
    const struct oidc_person *person = &call->person;
    struct slice none = slice_str("");
    bool guest = person->guest, admin = person->admin && !guest;
    bool may_promote = created || !person->incomplete || call->settings->guests == NULL;
    if (person->keep_role && !created) return;
    if ((call->settings->admins != NULL || guest) && (may_promote || !admin))
        db_set_or_drop(txn, slice_str(USER_RANK), admin ? slice_str(RANK_ADMIN) : none);
    if ((call->settings->guests != NULL || admin) && (may_promote || guest))
        db_set_or_drop(txn, slice_str(USER_GUEST), guest ? db_time(txn->task, call->now_ms) : none);
}

/* If the userinfo endpoint is down at sign-up, the account gets the OIDC subject as its login and
 * name. Replace these placeholders once the provider sends real values. */
static int replace_placeholders(struct db_txn *txn, const struct account *account,
                                const char *subject)
{
    struct item_view login, name;
    if (slice_is(account->login, subject)) return 0;
    int err = db_get(txn->task, txn->txn.stream, account->login_stream, &login);
    if (err != 0 || !slice_is(login.value, subject)) return err;
    err = db_get(txn->task, txn->txn.stream, slice_str(USER_NAME), &name);
    if (err != 0) return err;
    db_set(txn, account->login_stream, account->login);
    if (!slice_is(name.value, subject)) return 0;
    db_set(txn, slice_str(USER_NAME), account->name);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    return 0;
}

/* Log the user in, and store the role and verified email address that the provider reports. Returns
 * ERR_NOT_FOUND if the account is missing, deactivated, or has just been unlinked. */
static int log_in(struct oidc_call *call, const struct account *account, bool created)
{
    struct task *task = call->rpc->task;
    const struct oidc_person *person = &call->person;
    struct db_txn *txn = account_txn(task, account->user);
    char name[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES];
    struct slice email, none = slice_str("");
    int err = created ? 0 : replace_placeholders(txn, account, person->subject);
    /* If the user has USER_MANAGED, the LDAP sync controls their role and email address. */
    struct item_view managed;
    if (err == 0) err = db_get(task, txn->txn.stream, slice_str(USER_MANAGED), &managed);
    if (err != 0) return err;
    if (managed.version == 0) put_role(txn, call, created);
    if (person->email_is_verified &&
        login_resolve(task, slice_str(person->login), name, &email) == 0)
        db_put(txn, login_confirm(email, none, confirm));
    /* Update the email address, but do not remove it just because the userinfo request failed. */
    if (managed.version == 0 && (person->email_is_verified || !person->incomplete))
        db_set_or_drop(txn, slice_str(LOGIN_EMAIL),
                       person->email_is_verified ? slice_str(person->login) : none);
    db_if_present(txn, account->login_stream);
    const struct intent directory = {.kind = &DIRECTORY_INTENT};
    intent_record(txn, directory);
    err = browser_log_in(call->rpc, txn,
                         (struct browser_login){.how = "by the identity provider",
                                                .via = slice_str(person->session)});
    return err != 0 ? err : intent_finish(txn, directory);
}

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
    err = claimed ? ERR_NOT_FOUND : log_in(call, account, false);
    bool created = false;
    if (err == ERR_NOT_FOUND) {
        struct item_view existing; /* The account may be deactivated, or created by another tab. */
        err = db_get(task, KEY(USER_STREAM, account->user), slice_str(USER_ACCOUNT), &existing);
        if (err == 0)
            err = existing.version != 0 ? ERR_NOT_FOUND
                                        : account_sign_up(task, account, "by single sign-on");
        created = err == 0;
        if (err == 0 || err == ERR_NOT_FOUND) err = log_in(call, account, true);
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

/* Log in or link the user that the provider has identified. */
static enum oidc_result admit(struct oidc_call *call, const char *linker)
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

/* Return whether this browser started the login, by checking `state` against its cookie. The state
 * also shows whether this is the retry without the "groups" scope. */
static bool same_browser(struct oidc_call *call, struct trip *trip)
{
    const char *state = oidc_field(call->rpc->task, call->rpc->http->query, "state");
    char expected[SECRET_HASH_BYTES + 1];
    if (!read_cookie(call, trip) || state == NULL) return false;
    oidc_state(&call->trip, expected);
    if (strcmp(expected, state) == 0) return true;
    call->trip.without_groups = true;
    oidc_state(&call->trip, expected);
    return strcmp(expected, state) == 0;
}

/* Ask the provider who the browser's user is. */
static enum oidc_result identify(struct oidc_call *call, const char *error)
{
    struct task *task = call->rpc->task;
    struct slice query = call->rpc->http->query;
    const char *code = oidc_field(task, query, "code");
    const char *description = oidc_field(task, query, "error_description");
    if (error == NULL && code != NULL) {
        buf_str(call->text, code);
        return oidc_call(call, OIDC_ASK_PERSON);
    }
    snprintf(call->why, sizeof(call->why), "the provider returned an error: %.64s%s%.200s",
             error == NULL ? "the provider sent no authorization code" : error,
             description == NULL ? "" : ": ", description == NULL ? "" : description);
    return error != NULL && strcmp(error, "access_denied") == 0 ? OIDC_DENIED : OIDC_INVALID;
}

static int route_oidc_back(struct rpc *rpc)
{
    struct oidc_call *call = oidc_call_create(rpc);
    struct trip trip = {.page = "/"};
    if (call == NULL) return 0;
    const char *error = oidc_field(rpc->task, rpc->http->query, "error");
    bool expected = same_browser(call, &trip);
    /* Retry without the "groups" scope. Keycloak advertises every scope of the realm, but refuses
     * those that the client lacks. */
    if (expected && error != NULL && strcmp(error, "invalid_scope") == 0 &&
        !call->trip.without_groups) {
        call->trip.without_groups = true;
        go_to_provider(call, &trip);
        return 0;
    }
    request_trip(rpc->request, (struct slice){NULL, 0}); /* Clear the single-use cookie. */
    enum oidc_result end = expected ? identify(call, error) : OIDC_EXPIRED;
    if (end == OIDC_OK) end = admit(call, trip.linker);
    return_to_page(call, &trip, end);
    return 0;
}

const struct op_row OIDC_LOGIN_ROUTES[] = {
    {.name = "/v1/oidc/login", .guards = GUARD_PUBLIC, .run = route_oidc_login, .flags = OP_GET},
    {.name = "/v1/oidc/back",
     .guards = GUARD_PUBLIC,
     .audit_when = "an administrator's login, a sign-up, or linking",
     .run = route_oidc_back,
     .flags = OP_GET},
    {0},
};
