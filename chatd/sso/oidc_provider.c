/* chatd/sso/oidc_provider.c -- see oidc_provider.h. Calls oauth and oidc_keys. */
#include "chatd/sso/oidc_provider.h"

#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/text.h"
#include "chatd/proto/json.h"
#include "chatd/sso/oidc_keys.h"

enum {
    DISCOVERY_TTL_MS = 3600 * 1000, /* How long the discovery document is cached. */
    FAILED_MS = 2000, /* How long a failure is cached, so that waiters do not retry. */
    /* The minimum time between key refetches, since anyone can send a token with an unknown key
     * id. */
    KEYS_PAUSE_MS = 10 * 1000,
    RETRY_AFTER_MS = 2000, /* For a provider that does not say how long to wait. */
    LOCK_POLL_MS = 10,
    LOCK_WAIT_MS = 2 * OAUTH_MS,
};

struct oidc {
    const struct front_oidc *settings;
    /* A lock for the fields below. A task holds it during a fetch, so that other tasks wait for the
     * result. It is not a mutex, because waiting for a mutex would block an event loop. */
    atomic_bool locked;
    json_t *discovery; /* The discovery document, or NULL. */
    struct oidc_keys *keys;
    /* The times of the last discovery, the last failed discovery and the last key refetch. */
    int64_t discovered_ms, failed_ms, renewed_ms;
    enum oidc_result failed;
    char why[OIDC_WHY_BYTES];
};

struct slice oidc_issuer(const char *issuer)
{
    size_t len = strlen(issuer);
    return (struct slice){issuer, len > 0 && issuer[len - 1] == '/' ? len - 1 : len};
}

struct oidc *oidc_create(const struct front_oidc *settings)
{
    struct oidc *oidc = mem_zero(sizeof(*oidc));
    oidc->settings = settings;
    return oidc;
}

void oidc_destroy(struct oidc *oidc)
{
    if (oidc == NULL) return;
    json_decref(oidc->discovery);
    oidc_keys_free(oidc->keys);
    free(oidc);
}

/* ---- requests ---- */

enum oidc_result oidc_fail(struct oidc_exchange *exchange, enum oidc_result end, const char *format,
                           ...)
{
    va_list list;
    va_start(list, format);
    vsnprintf(exchange->why, OIDC_WHY_BYTES, format, list);
    va_end(list);
    return end;
}

/* Fetch a JSON object. If `may_be_signed` is set, the response may also be a signed JWT. */
static enum oidc_result ask(struct oidc_exchange *exchange, struct outgoing_request *request,
                            bool may_be_signed, int *status, json_t **out)
{
    request->limit_ms = exchange->elapsed_ms < OAUTH_MS ? OAUTH_MS - exchange->elapsed_ms : 0;
    request->own_connection = !exchange->reuses_connections;
    int got = oauth_send(exchange->task, exchange->outgoing, exchange->settings->proxy, request);
    exchange->elapsed_ms += request->elapsed_ms;
    if (got == 429)
        exchange->retry_after_ms =
            request->retry_after_ms > 0 ? request->retry_after_ms : RETRY_AFTER_MS;
    *out = got < 0
               ? NULL
               : json_load_lenient(&request->answer, JSON_REJECT_DUPLICATES, &(json_error_t){0});
    bool is_signed = may_be_signed && got == 200 && *out == NULL;
    enum oidc_result end =
        is_signed ? oidc_verify(exchange, text_trim(buf_bytes(&request->answer)), out) : OIDC_OK;
    if (status != NULL) *status = got;
    if (is_signed || (json_is_object(*out) && (got == 200 || status != NULL))) return end;
    json_decref(*out);
    *out = NULL;
    if (got < 0)
        return oidc_fail(exchange, OIDC_UNAVAILABLE, "%.128s: %s", request->url, request->why);
    return oidc_fail(exchange, got >= 500 || got == 429 ? OIDC_UNAVAILABLE : OIDC_INVALID,
                     "%.128s: status %d%s", request->url, got,
                     got == 200 ? ", but the body is not a JSON object" : "");
}

enum oidc_result oidc_fetch(struct oidc_exchange *exchange, struct outgoing_request *request,
                            int *status, json_t **out)
{
    return ask(exchange, request, false, status, out);
}

enum oidc_result oidc_fetch_claims(struct oidc_exchange *exchange, struct outgoing_request *request,
                                   json_t **out)
{
    return ask(exchange, request, true, NULL, out);
}

/* ---- discovery ---- */

/* Validate the discovery document. Each endpoint must use the issuer's URL scheme, which is checked
 * by comparing the first five characters. */
static enum oidc_result check_document(struct oidc_exchange *exchange, const json_t *discovery,
                                       const char *url)
{
    static const char *const NEEDED[] = {"authorization_endpoint", "token_endpoint", "jwks_uri"};
    const char *issuer = exchange->settings->issuer, *named = json_member_text(discovery, "issuer");
    if (!slice_equal(oidc_issuer(named), oidc_issuer(issuer)))
        return oidc_fail(
            exchange, OIDC_INVALID,
            "%.128s: the provider names a different issuer: set oidc to that issuer, %.200s", url,
            named);
    for (size_t i = 0; i < ARRAY_COUNT(NEEDED); i++) {
        const char *endpoint = json_member_text(discovery, NEEDED[i]);
        if (!oauth_url_valid(endpoint) || strncmp(endpoint, issuer, 5) != 0)
            return oidc_fail(exchange, OIDC_INVALID,
                             "%.128s: a required endpoint is missing, or does not use HTTPS: %s",
                             url, NEEDED[i]);
    }
    return OIDC_OK;
}

/* Wait for oidc->locked. On a timeout, set exchange->why and return false. */
static bool lock_cache(struct oidc_exchange *exchange)
{
    for (unsigned ms = 0; ms < LOCK_WAIT_MS; ms += LOCK_POLL_MS) {
        if (!atomic_exchange(&exchange->oidc->locked, true)) return true;
        if (task_sleep(exchange->task, LOCK_POLL_MS) != 0) break;
    }
    snprintf(exchange->why, OIDC_WHY_BYTES, "timed out waiting for the provider's configuration");
    return false;
}

/* Fetch and cache the provider's signing keys. This function and the next two require the lock
 * oidc->locked. */
static enum oidc_result fetch_keys(struct oidc_exchange *exchange, const json_t *discovery)
{
    struct oidc *oidc = exchange->oidc;
    struct outgoing_request request = {.url = json_member_text(discovery, "jwks_uri")};
    json_t *document;
    enum oidc_result end = oidc_fetch(exchange, &request, NULL, &document);
    if (end != OIDC_OK) return end;
    oidc_keys_free(oidc->keys);
    oidc->keys = oidc_keys_read(document);
    json_decref(document);
    return OIDC_OK;
}

static enum oidc_result fetch_discovery(struct oidc_exchange *exchange)
{
    static const char PATH[] = "/.well-known/openid-configuration";
    const char *issuer = exchange->settings->issuer;
    struct buf url = {0};
    json_t *discovery;
    buf_put(&url, issuer, oidc_issuer(issuer).len);
    buf_put(&url, PATH, sizeof(PATH));
    struct outgoing_request request = {.url = (const char *)url.data};
    enum oidc_result end = oidc_fetch(exchange, &request, NULL, &discovery);
    if (end == OIDC_OK) end = check_document(exchange, discovery, request.url);
    if (end == OIDC_OK) end = fetch_keys(exchange, discovery);
    if (end == OIDC_OK) {
        json_decref(exchange->oidc->discovery);
        exchange->oidc->discovery = json_incref(discovery);
    }
    json_decref(discovery);
    buf_free(&url);
    return end;
}

/* Refresh the discovery document if it is stale. If that fails, keep using the old one. */
static enum oidc_result refresh_discovery(struct oidc_exchange *exchange)
{
    struct oidc *oidc = exchange->oidc;
    bool late =
        oidc->discovery == NULL || exchange->now_ms - oidc->discovered_ms > DISCOVERY_TTL_MS;
    if (late && exchange->now_ms - oidc->failed_ms > FAILED_MS) {
        oidc->failed = fetch_discovery(exchange);
        if (oidc->failed == OIDC_OK) oidc->discovered_ms = exchange->now_ms;
        if (oidc->failed != OIDC_OK) oidc->failed_ms = env_wall_ms(exchange->task->env);
        snprintf(oidc->why, sizeof(oidc->why), "%s", exchange->why);
    }
    return oidc->discovery != NULL ? OIDC_OK : oidc_fail(exchange, oidc->failed, "%s", oidc->why);
}

enum oidc_result oidc_begin(struct oidc_exchange *exchange, struct oidc_context context, char *why)
{
    struct oidc *oidc = context.oidc;
    *exchange = (struct oidc_exchange){.oidc = oidc,
                                       .settings = oidc->settings,
                                       .now_ms = env_wall_ms(context.task->env),
                                       .task = context.task,
                                       .outgoing = context.outgoing,
                                       .needs_groups = context.needs_groups,
                                       .reuses_connections = context.reuses_connections,
                                       .why = why};
    why[0] = '\0';
    if (!lock_cache(exchange)) return OIDC_UNAVAILABLE;
    enum oidc_result end = refresh_discovery(exchange);
    /* A slow or failed refresh must not use up the time for the caller's own requests. */
    exchange->elapsed_ms = 0;
    if (end == OIDC_OK) exchange->discovery = json_incref(oidc->discovery);
    oidc->locked = false;
    return end;
}

void oidc_end(struct oidc_exchange *exchange)
{
    json_decref(exchange->discovery);
}

/* ---- token verification ---- */

enum oidc_result oidc_verify(struct oidc_exchange *exchange, struct slice token, json_t **out)
{
    struct oidc *oidc = exchange->oidc;
    enum oidc_result end = OIDC_OK;
    const char *wrong;
    bool unknown;
    *out = NULL;
    if (!lock_cache(exchange)) return OIDC_UNAVAILABLE;
    *out = oidc_keys_verify(oidc->keys, token, &unknown, &wrong);
    if (unknown && exchange->now_ms - oidc->renewed_ms > KEYS_PAUSE_MS) {
        oidc->renewed_ms = exchange->now_ms;
        end = fetch_keys(exchange, exchange->discovery);
        if (end == OIDC_OK) *out = oidc_keys_verify(oidc->keys, token, &unknown, &wrong);
    }
    oidc->locked = false;
    if (end != OIDC_OK || *out != NULL) return end;
    return oidc_fail(exchange, OIDC_INVALID, "a token from the provider was rejected: %s", wrong);
}
