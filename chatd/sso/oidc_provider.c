/* chatd/sso/oidc_provider.c -- see oidc_provider.h. Calls fetch and oidc_keys. */
#include "chatd/sso/oidc_provider.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/text.h"
#include "chatd/proto/json.h"
#include "chatd/sso/oidc_keys.h"

enum {
    KNOWN_MS = 3600 * 1000, /* How long the discovery document is cached. */
    FAILED_MS = 2000,       /* How long a failure is cached, so that waiters do not retry. */
    /* The minimum time between key refetches, since anyone can send a token with an unknown key
     * id. */
    KEYS_PAUSE_MS = 10 * 1000,
};

struct oidc {
    const struct front_oidc *settings;
    /* Guards the fields below. It is held during a fetch, because other threads need the result. */
    pthread_mutex_t mutex;
    json_t *known; /* The discovery document, or NULL. */
    struct oidc_keys *keys;
    /* The times of the last discovery, the last failed discovery and the last key refetch. */
    int64_t known_ms, failed_ms, renewed_ms;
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
    CHECK(pthread_mutex_init(&oidc->mutex, NULL) == 0);
    return oidc;
}

void oidc_destroy(struct oidc *oidc)
{
    if (oidc == NULL) return;
    json_decref(oidc->known);
    oidc_keys_free(oidc->keys);
    CHECK(pthread_mutex_destroy(&oidc->mutex) == 0);
    free(oidc);
}

/* ---- requests ---- */

enum oidc_result talk_fail(struct oidc_talk *talk, enum oidc_result end, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    vsnprintf(talk->why, OIDC_WHY_BYTES, format, list);
    va_end(list);
    return end;
}

/* Fetch a JSON object. If `may_be_signed` is set, the response may also be a signed JWT. */
static enum oidc_result ask(struct oidc_talk *talk, const struct fetch_request *request,
                            bool may_be_signed, int *status, json_t **out)
{
    char why[FETCH_WHY_BYTES];
    struct buf body = {0};
    int got = fetch_ask(talk->fetch, request, &body, why);
    *out = got < 0 ? NULL : json_load_lenient(&body, JSON_REJECT_DUPLICATES, &(json_error_t){0});
    bool is_signed = may_be_signed && got == 200 && *out == NULL;
    enum oidc_result end =
        is_signed ? talk_verify(talk, text_trim(buf_bytes(&body)), out) : OIDC_IN;
    buf_free(&body);
    if (status != NULL) *status = got;
    if (is_signed || (json_is_object(*out) && (got == 200 || status != NULL))) return end;
    json_decref(*out);
    *out = NULL;
    if (got < 0) return talk_fail(talk, OIDC_AWAY, "%.128s: %s", request->url, why);
    return talk_fail(talk, got >= 500 ? OIDC_AWAY : OIDC_ODD, "%.128s: status %d%s", request->url,
                     got, got == 200 ? ", but the body is not a JSON object" : "");
}

enum oidc_result talk_ask(struct oidc_talk *talk, const struct fetch_request *request, int *status,
                          json_t **out)
{
    return ask(talk, request, false, status, out);
}

enum oidc_result talk_ask_claims(struct oidc_talk *talk, const struct fetch_request *request,
                                 json_t **out)
{
    return ask(talk, request, true, NULL, out);
}

/* ---- discovery ---- */

/* Validate the discovery document. Each endpoint must use the issuer's URL scheme, which is checked
 * by comparing the first five characters. */
static enum oidc_result check_document(struct oidc_talk *talk, const json_t *known, const char *url)
{
    static const char *const NEEDED[] = {"authorization_endpoint", "token_endpoint", "jwks_uri"};
    const char *issuer = talk->settings->issuer, *named = json_member_text(known, "issuer");
    if (!slice_equal(oidc_issuer(named), oidc_issuer(issuer)))
        return talk_fail(
            talk, OIDC_ODD,
            "%.128s: the provider names a different issuer: set oidc to that issuer, %.200s", url,
            named);
    for (size_t i = 0; i < ARRAY_COUNT(NEEDED); i++) {
        const char *endpoint = json_member_text(known, NEEDED[i]);
        if (!fetch_allowed(endpoint) || strncmp(endpoint, issuer, 5) != 0)
            return talk_fail(talk, OIDC_ODD,
                             "%.128s: a required endpoint is missing, or does not use HTTPS: %s",
                             url, NEEDED[i]);
    }
    return OIDC_IN;
}

/* The caller of this and the next two functions must hold the mutex. */
static enum oidc_result keys_ask(struct oidc_talk *talk, const json_t *known)
{
    struct oidc *oidc = talk->oidc;
    const struct fetch_request request = {.url = json_member_text(known, "jwks_uri")};
    json_t *document;
    enum oidc_result end = talk_ask(talk, &request, NULL, &document);
    if (end != OIDC_IN) return end;
    oidc_keys_free(oidc->keys);
    oidc->keys = oidc_keys_read(document);
    json_decref(document);
    return OIDC_IN;
}

static enum oidc_result document_ask(struct oidc_talk *talk)
{
    static const char PATH[] = "/.well-known/openid-configuration";
    const char *issuer = talk->settings->issuer;
    struct buf url = {0};
    json_t *known;
    buf_put(&url, issuer, oidc_issuer(issuer).len);
    buf_put(&url, PATH, sizeof(PATH));
    const struct fetch_request request = {.url = (const char *)url.data};
    enum oidc_result end = talk_ask(talk, &request, NULL, &known);
    if (end == OIDC_IN) end = check_document(talk, known, request.url);
    if (end == OIDC_IN) end = keys_ask(talk, known);
    if (end == OIDC_IN) {
        json_decref(talk->oidc->known);
        talk->oidc->known = json_incref(known);
    }
    json_decref(known);
    buf_free(&url);
    return end;
}

/* Refresh the discovery document if it is stale. If that fails, keep using the old one. */
static enum oidc_result know(struct oidc_talk *talk)
{
    struct oidc *oidc = talk->oidc;
    bool late = oidc->known == NULL || talk->now_ms - oidc->known_ms > KNOWN_MS;
    if (late && talk->now_ms - oidc->failed_ms > FAILED_MS) {
        oidc->failed = document_ask(talk);
        if (oidc->failed == OIDC_IN) oidc->known_ms = talk->now_ms;
        if (oidc->failed != OIDC_IN) oidc->failed_ms = talk->now_ms;
        snprintf(oidc->why, sizeof(oidc->why), "%s", talk->why);
    }
    return oidc->known != NULL ? OIDC_IN : talk_fail(talk, oidc->failed, "%s", oidc->why);
}

enum oidc_result talk_begin(struct oidc_talk *talk, struct oidc *oidc, int64_t now_ms, char *why)
{
    *talk = (struct oidc_talk){.oidc = oidc,
                               .settings = oidc->settings,
                               .now_ms = now_ms,
                               .fetch = fetch_open(oidc->settings->proxy),
                               .why = why};
    why[0] = '\0';
    pthread_mutex_lock(&oidc->mutex);
    enum oidc_result end = know(talk);
    if (end == OIDC_IN) talk->known = json_incref(oidc->known);
    pthread_mutex_unlock(&oidc->mutex);
    return end;
}

void talk_end(struct oidc_talk *talk)
{
    json_decref(talk->known);
    fetch_close(talk->fetch);
}

/* ---- token verification ---- */

enum oidc_result talk_verify(struct oidc_talk *talk, struct slice token, json_t **out)
{
    struct oidc *oidc = talk->oidc;
    enum oidc_result end = OIDC_IN;
    const char *wrong;
    bool unknown;
    pthread_mutex_lock(&oidc->mutex);
    *out = oidc_keys_verify(oidc->keys, token, &unknown, &wrong);
    if (unknown && talk->now_ms - oidc->renewed_ms > KEYS_PAUSE_MS) {
        oidc->renewed_ms = talk->now_ms;
        end = keys_ask(talk, talk->known);
        if (end == OIDC_IN) *out = oidc_keys_verify(oidc->keys, token, &unknown, &wrong);
    }
    pthread_mutex_unlock(&oidc->mutex);
    if (end != OIDC_IN || *out != NULL) return end;
    return talk_fail(talk, OIDC_ODD, "a token from the provider was rejected: %s", wrong);
}
