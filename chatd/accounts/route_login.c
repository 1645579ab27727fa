/* chatd/accounts/route_login.c -- see signin.h: which request it is; POST /v1/login and /v1/logout.
 *
 *     whose name is it -> was this browser theirs before -> count the try -> verify the password
 *         -> a browser is signed in
 *
 * A name that nobody has, an account without a password, one that is deactivated and one at which
 * strangers guessed too often take the same way as a wrong password, and are refused at the same
 * moments. A try is counted before it is judged, so that many at once are many. */
#include "chatd/accounts/signin.h"

#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/login_throttle.h"
#include "chatd/live/visit.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    REFUSE_STEP_MS = 250, /* More than all steps take, so that their times tell nothing. */
};

struct login {
    struct form form;
    struct slice password;     /* Of the form. */
    struct auth_claims claims; /* Of the cookie that the browser has; user is empty: none. */
    struct login_find find;
    struct client_query before;
    struct tries tries;
    struct password_job verify;
    struct account_entry entry;
    struct account_with with;
    struct txn_check still; /* The password is the one that was verified. */
    struct env_timer refusal;
    uint64_t begun_ms;
    char stream[LOGIN_STREAM_BYTES];
    struct slice name;           /* In stream. */
    char user[ID_BYTES_MAX + 1]; /* Whose it is; empty: nobody's. */
    char own[USER_STREAM_BYTES], key[ACCESS_KEY_BYTES];
    bool stranger; /* The try counts for the address, too. */
};

static void login_refuse(struct login *login, const struct fault *fault)
{
    login->form.worker->stats.logins_refused[fault->kind]++;
    form_fault(&login->form, fault);
    free(login);
}

static void wrong(struct env_timer *timer)
{
    struct login *login = CONTAINER_OF(timer, struct login, refusal);
    struct fault fault = {0};
    (void)fault_set(&fault, FAULT_AUTH, "the log-in name or the password is wrong");
    login_refuse(login, &fault);
}

static void login_err(struct login *login, int err)
{
    struct env *env = login->form.worker->env;
    struct fault fault = fault_from_err(err);
    if (err != ERR_NOT_FOUND) {
        login_refuse(login, &fault);
        return;
    }
    env_timer_init(&login->refusal, wrong);
    env_timer_start(env, &login->refusal,
                    REFUSE_STEP_MS - (env_now_ms(env) - login->begun_ms) % REFUSE_STEP_MS);
}

static void entered(struct account_entry *entry, int err)
{
    struct login *login = CONTAINER_OF(entry, struct login, entry);
    struct buf ok = {0};
    if (err != 0) {
        login_err(login, err);
        return;
    }
    if (login->stranger) rate_succeeded(login->form.worker, login->form.address, login->name);
    out_object(&ok);
    out_key_string(&ok, "user", slice_str(login->user));
    out_object_end(&ok);
    request_cookie(login->form.request, slice_str(entry->cookie));
    form_ok(&login->form, &ok);
    free(login);
}

static void verified(struct password_job *job, bool good)
{
    struct login *login = CONTAINER_OF(job, struct login, verify);
    struct worker *worker = login->form.worker;
    login->still = (struct txn_check){
        .kind = TXN_IF_EQUALS, .key = slice_str(USER_PASSWORD), .value = slice_str(job->hash)};
    login->with = (struct account_with){.checks = &login->still, .checks_count = 1};
    login->entry.with = &login->with;
    login->entry.how = "by a password";
    login->entry.address = login->form.address;
    login->entry.done = entered;
    if (good)
        account_enter(&login->entry, worker->client, worker->env, slice_str(login->user),
                      slice_str(login->form.agent));
    else
        login_err(login, ERR_NOT_FOUND);
}

/* The name at this address pays, whether or not there is such an account: if the account paid, a
 * stranger could use up its budget, or learn from the delay that it exists. */
static int verify(struct login *login, struct slice hash)
{
    struct buf owner = {0};
    buf_u8(&owner, '#');
    buf_u64(&owner, login->form.address);
    buf_put(&owner, login->name.data, login->name.len);
    login->verify.address = login->form.address;
    int err = password_verify(&login->verify, login->form.worker, buf_bytes(&owner),
                              login->password, hash);
    buf_free(&owner);
    return err;
}

static void counted(struct tries *tries, int err, struct slice hash, uint32_t after_ms)
{
    struct login *login = CONTAINER_OF(tries, struct login, tries);
    const struct fault fault = {.kind = FAULT_RATE, .after_ms = after_ms};
    bool full = err == ERR_BUSY && after_ms > 0;
    if (full && !login->stranger) { /* This browser was theirs: it may learn that they exist. */
        login_refuse(login, &fault);
        return;
    }
    login->verify.done = verified;
    if (err == 0 || err == ERR_NOT_FOUND || full) err = verify(login, hash);
    if (err != 0) login_err(login, err);
}

/* browser: the mark of one that was theirs before; empty: another. */
static void count(struct login *login, struct slice browser)
{
    struct worker *worker = login->form.worker;
    struct fault fault = {0};
    login->stranger = browser.len == 0;
    if (login->stranger && !rate_try(worker, login->form.address, login->name, &fault))
        login_refuse(login, &fault);
    else if (login->user[0] != '\0')
        tries_count(&login->tries, worker->client, worker->env, slice_str(login->user), login->name,
                    browser);
    else
        counted(&login->tries, ERR_NOT_FOUND, browser, 0);
}

static void before_known(struct client_query *query, int err)
{
    struct login *login = CONTAINER_OF(query, struct login, before);
    bool there = err == 0 && query->query.rows_count > 0;
    buf_free(&query->query.rows);
    count(login, there ? slice_str(login->claims.mark) : (struct slice){NULL, 0});
}

/* A browser that was signed out keeps its cookie, and is remembered as refused. */
static void whose(struct login_find *find, int err, struct slice user)
{
    struct login *login = CONTAINER_OF(find, struct login, find);
    if (err != 0 && err != ERR_NOT_FOUND) {
        login_err(login, err);
        return;
    }
    if (err == 0) memcpy(login->user, user.data, user.len);
    login->before = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = user_stream(login->own, slice_str(login->user)),
                  .prefix = KEY_IN(login->key, USER_REVOKED_TOKEN, slice_str(login->claims.mark)),
                  .limit_count = 1,
                  .limit_bytes = VALUE_BYTES_MAX},
        .done = before_known};
    if (err == 0 && strcmp(login->claims.user, login->user) == 0)
        client_query(login->form.worker->client, &login->before);
    else
        count(login, (struct slice){NULL, 0});
}

static void signin_login(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        REQUIRED("login", STRING, "log-in name", .max = LOGIN_BYTES_MAX),
        REQUIRED("password", STRING, "theirs", .max = PASSWORD_BYTES_MAX),
        {0}};
    struct login *login = mem_zero(sizeof(*login));
    struct args args;
    if (!form_open(&login->form, worker, request, asked, "login", FIELDS, &args)) {
        free(login);
        return;
    }
    struct slice typed = arg_string(&args, "login", ARG_REQUIRED, LOGIN_BYTES_MAX);
    login->password = arg_string(&args, "password", ARG_REQUIRED, PASSWORD_BYTES_MAX);
    if (!args_failed(&args) && !login_typed(typed, login->stream, &login->name))
        args_refuse(&args, "login", "must not be blank");
    login->find.done = whose;
    login->tries.done = counted;
    login->begun_ms = env_now_ms(worker->env);
    if (!access_cookie(asked->cookie, &login->claims)) login->claims.user[0] = '\0';
    if (args_failed(&args))
        login_refuse(login, &args.fault);
    else
        login_find(&login->find, worker->client, login->name);
}

/* ---- signing out ---- */

struct logout {
    struct form form;
    struct account_entry entry;
};

static void left(struct account_entry *entry, int err)
{
    struct logout *logout = CONTAINER_OF(entry, struct logout, entry);
    struct buf ok = {0};
    if (err != 0 && err != ERR_NOT_FOUND) {
        form_err(&logout->form, err);
    } else {
        out_object(&ok);
        out_object_end(&ok);
        form_ok(&logout->form, &ok);
    }
    free(logout);
}

/* Who is not signed in is signed out. The cookie stays: it signs nobody in any more, and tells at
 * the next log-in that the browser was theirs. */
static void signin_logout(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {{0}};
    struct logout *logout = mem_zero(sizeof(*logout));
    struct auth_claims claims;
    struct args args;
    if (!form_open(&logout->form, worker, request, asked, "logout", FIELDS, &args)) {
        free(logout);
        return;
    }
    logout->entry.done = left;
    if (access_cookie(asked->cookie, &claims))
        account_leave(&logout->entry, worker->client, worker->env, slice_str(claims.user),
                      slice_str(claims.mark), (struct slice){NULL, 0});
    else
        left(&logout->entry, ERR_NOT_FOUND);
}

/* ---- which it is ---- */

struct row {
    const char *path;
    void (*run)(struct worker *worker, struct request *request, const struct asked *asked);
};
static const struct row ROWS[] = {
    {"/v1/challenge", signin_challenge},
    {"/v1/confirm", signin_confirm},
    {"/v1/forgot", signin_forgot},
    {"/v1/login", signin_login},
    {"/v1/logout", signin_logout},
    {"/v1/oidc/link", signin_oidc_link},
    {"/v1/oidc/logout", signin_oidc_logout},
    {"/v1/oidc/unlink", signin_oidc_unlink},
    {"/v1/passkey", signin_passkey},
    {"/v1/reset", signin_reset},
    {"/v1/ways", signin_ways},
    {NULL, NULL},
};
/* A browser goes there, rather than a page asks. */
static const struct row GETS[] = {
    {"/v1/oidc/back", signin_oidc_back},
    {"/v1/oidc/login", signin_oidc},
    {NULL, NULL},
};

static const struct row *row_find(const char *path, bool post)
{
    const struct row *row = post ? ROWS : GETS;
    while (row->path != NULL && strcmp(path, row->path) != 0)
        row++;
    return row->path != NULL ? row : NULL;
}

bool signin_serves(const char *path, bool post)
{
    return row_find(path, post) != NULL;
}

bool signin_request(struct worker *worker, struct request *request, const struct asked *asked)
{
    const struct row *row = row_find(request_path(request), asked->post);
    if (row != NULL) row->run(worker, request, asked);
    return row != NULL;
}
