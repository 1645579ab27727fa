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

#include "chatd/sso/oidc_account.h"
#include "chatd/sso/oidc_lease.h"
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

/* Return whether this browser started the login, by checking `state` against its cookie. The state
 * also shows which attempt this is. */
static bool same_browser(struct oidc_call *call, struct trip *trip)
{
    const char *state = oidc_field(call->rpc->task, call->rpc->http->query, "state");
    char expected[SECRET_HASH_BYTES + 1];
    if (!read_cookie(call, trip) || state == NULL) return false;
    for (call->trip.attempt = 0; call->trip.attempt < ATTEMPTS_COUNT; call->trip.attempt++) {
        oidc_state(&call->trip, expected);
        if (strcmp(expected, state) == 0) return true;
    }
    return false;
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
    if (error != NULL && strcmp(error, "invalid_scope") == 0) return OIDC_SCOPE;
    return error != NULL && strcmp(error, "access_denied") == 0 ? OIDC_DENIED : OIDC_INVALID;
}

/* Prepare another authorization request and return true, if that could do better than `end`. */
static bool next_attempt(struct oidc_call *call, enum oidc_result end)
{
    unsigned *attempt = &call->trip.attempt;
    const struct oidc_person *person = &call->person;
    bool held;
    /* Keycloak advertises every scope of the realm, but refuses those that the client lacks. */
    if (end == OIDC_SCOPE && (*attempt & ATTEMPT_SCOPES) != ATTEMPT_SCOPES) {
        ++*attempt;
        return true;
    }
    /* Some providers issue a refresh token only after a consent screen. Others would refuse users
     * who may not consent, so the first attempt does not ask for that screen. */
    if (end != OIDC_OK || person->refresh_token.len > 0 || !person->may_refresh ||
        (*attempt & (ATTEMPT_CONSENT | ATTEMPT_NO_OFFLINE)) != 0 ||
        refresh_token_is_held(call->rpc->task, call->settings, person->subject, &held) != 0 || held)
        return false;
    *attempt |= ATTEMPT_CONSENT;
    return true;
}

static int route_oidc_back(struct rpc *rpc)
{
    struct oidc_call *call = oidc_call_create(rpc);
    struct trip trip = {.page = "/"};
    if (call == NULL) return 0;
    const char *error = oidc_field(rpc->task, rpc->http->query, "error");
    enum oidc_result end = same_browser(call, &trip) ? identify(call, error) : OIDC_EXPIRED;
    if (next_attempt(call, end)) {
        call->text->len = 0;
        go_to_provider(call, &trip);
        return 0;
    }
    request_trip(rpc->request, (struct slice){NULL, 0}); /* Clear the single-use cookie. */
    if (end == OIDC_OK) end = oidc_admit(call, trip.linker);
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
