/* chatd/sso/oidc.c -- see oidc.h. Calls oidc_provider and oidc_claims. */
#include "chatd/sso/oidc.h"

#include <stdio.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/json.h"
#include "chatd/sso/oidc_provider.h"
#include "log/base/bytes.h"

struct slice oidc_login(const char *issuer, const char *subject, char out[LOGIN_STREAM_BYTES])
{
    struct buf name = {0};
    buf_slice(&name, oidc_issuer(issuer));
    buf_slice(&name, slice_str(subject));
    struct slice stream = login_stream(LOGIN_OIDC, buf_bytes(&name), out);
    buf_free(&name);
    return stream;
}

/* ---- the authorization request ---- */

/* Derive a value such as the state or nonce by hashing the label `what` with the login's secret.
 * The result reveals neither the secret nor the other derived values. */
static void derive(const struct oidc_flow *trip, const char *what, char out[SECRET_HASH_BYTES + 1])
{
    char text[SECRET_BYTES + 16];
    int len = snprintf(text, sizeof(text), "%s %s", what, trip->secret);
    secret_hash((struct slice){text, (size_t)len}, out);
}

void oidc_state(const struct oidc_flow *trip, char out[SECRET_HASH_BYTES + 1])
{
    char label[16];
    snprintf(label, sizeof(label), "state %u", trip->attempt);
    derive(trip, label, out);
}

/* Request the scope even if nothing uses it yet, because a renewal cannot add one. */
static bool wants_groups_scope(const struct oidc_exchange *exchange)
{
    return json_contains(json_object_get(exchange->discovery, "scopes_supported"), "groups");
}

static void put_query(const struct oidc_exchange *exchange, const struct oidc_flow *trip,
                      struct buf *query)
{
    char state[SECRET_HASH_BYTES + 1], nonce[SECRET_HASH_BYTES + 1];
    char challenge[SECRET_BYTES + 1];
    bool groups = wants_groups_scope(exchange) && !(trip->attempt & ATTEMPT_NO_GROUPS);
    bool offline =
        !(trip->attempt & ATTEMPT_NO_OFFLINE) &&
        json_contains(json_object_get(exchange->discovery, "scopes_supported"), "offline_access");
    oidc_state(trip, state);
    derive(trip, "nonce", nonce);
    secret_challenge(slice_str(trip->secret), challenge);
    oauth_field(query, "response_type", slice_str("code"));
    oauth_field(query, "client_id", slice_str(exchange->settings->client));
    oauth_field(query, "redirect_uri", slice_str(trip->back));
    oauth_field(query, "scope",
                task_format(exchange->task, "openid profile email%s%s", groups ? " groups" : "",
                            offline ? " offline_access" : ""));
    oauth_field(query, "access_type",
                slice_str("offline")); /* Google has this instead of the scope. */
    if (trip->attempt & ATTEMPT_CONSENT) oauth_field(query, "prompt", slice_str("consent"));
    oauth_field(query, "state", slice_str(state));
    oauth_field(query, "nonce", slice_str(nonce));
    oauth_field(query, "code_challenge", slice_str(challenge));
    oauth_field(query, "code_challenge_method", slice_str("S256"));
}

enum oidc_result oidc_authorization_url(struct oidc_context context, const struct oidc_flow *trip,
                                        struct buf *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_exchange exchange;
    struct buf query = {0};
    enum oidc_result end = oidc_begin(&exchange, context, why);
    if (end == OIDC_OK) {
        const char *address = json_member_text(exchange.discovery, "authorization_endpoint");
        put_query(&exchange, trip, &query);
        buf_str(out, address);
        buf_put(out, strchr(address, '?') == NULL ? "?" : "&", 1);
        buf_put(out, query.data, query.len);
    }
    buf_free(&query);
    oidc_end(&exchange);
    return end;
}

/* ---- the code exchange ---- */

static enum oidc_result refused(struct oidc_exchange *exchange, int status, const json_t *answer)
{
    static const struct {
        const char *error;
        enum oidc_result end;
    } ERRORS[] = {{"invalid_grant", OIDC_EXPIRED},
                  {"access_denied", OIDC_DENIED},
                  {"consent_required", OIDC_DENIED},
                  {"interaction_required", OIDC_DENIED},
                  {"login_required", OIDC_DENIED},
                  {"invalid_client", OIDC_CLIENT},
                  {"unauthorized_client", OIDC_CLIENT},
                  {"not_allowed", OIDC_SCOPE}}; /* Keycloak's refusal of offline_access. */
    const char *error = json_member_text(answer, "error");
    enum oidc_result end = OIDC_INVALID;
    for (size_t i = 0; i < ARRAY_COUNT(ERRORS) && status != 429 && status < 500; i++)
        if (strcmp(error, ERRORS[i].error) == 0) end = ERRORS[i].end;
    return oidc_fail(exchange, end, "the provider rejected %s: %.64s: %.160s",
                     end == OIDC_CLIENT ? "oidc-client and oidc-secret" : "the request", error,
                     json_member_text(answer, "error_description"));
}

/* Build the Basic authentication header. The client id and secret are URL-encoded first (RFC 6749,
 * section 2.3.1). */
static const char *basic_header(const struct oidc_exchange *exchange)
{
    struct buf *login = task_secret_buf(exchange->task), *header = task_secret_buf(exchange->task);
    buf_percent(login, slice_str(exchange->settings->client), "-._~");
    buf_u8(login, ':');
    buf_percent(login, slice_str(exchange->settings->secret), "-._~");
    buf_str(header, "Authorization: Basic ");
    base64_encode(BASE64, buf_bytes(login), header);
    buf_u8(header, 0);
    return (const char *)header->data;
}

/* Exchange the grant in `form` for tokens. The caller releases *out with json_decref. */
static enum oidc_result fetch_tokens(struct oidc_exchange *exchange, struct buf *form, json_t **out)
{
    static const char METHODS[] = "token_endpoint_auth_methods_supported";
    bool basic =
        json_object_get(exchange->discovery, METHODS) == NULL ||
        json_contains(json_object_get(exchange->discovery, METHODS), "client_secret_basic");
    const char *headers[] = {basic ? basic_header(exchange) : NULL, NULL};
    int status;
    if (!basic) {
        oauth_field(form, "client_id", slice_str(exchange->settings->client));
        oauth_field(form, "client_secret", slice_str(exchange->settings->secret));
    }
    struct outgoing_request request = {
        .url = json_member_text(exchange->discovery, "token_endpoint"),
        .headers = headers,
        .body = buf_bytes(form)};
    enum oidc_result end = oidc_fetch(exchange, &request, &status, out);
    if (end == OIDC_OK && status != 200) {
        end = refused(exchange, status, *out);
        json_decref(*out);
        *out = NULL;
    }
    return end;
}

static enum oidc_result validate_claims(struct oidc_exchange *exchange, const json_t *claims,
                                        const char *nonce, struct oidc_person *out)
{
    const struct oidc_expected expected = {
        .issuer = json_member_text(exchange->discovery, "issuer"),
        .client = exchange->settings->client,
        .nonce = nonce,
        .now_ms = exchange->now_ms};
    return oidc_claims_validate(claims, &expected, out, exchange->why);
}

/* Fetch the userinfo response, because some providers put only the subject in the ID token. If the
 * request fails, the login continues, and exchange->why has the reason for the log. */
static enum oidc_result fetch_userinfo(struct oidc_exchange *exchange, const json_t *tokens,
                                       struct oidc_person *person)
{
    const char *token = json_member_text(tokens, "access_token");
    const char *headers[] = {task_format(exchange->task, "Authorization: Bearer %s", token).data,
                             NULL};
    struct outgoing_request request = {
        .url = json_member_text(exchange->discovery, "userinfo_endpoint"), .headers = headers};
    json_t *claims;
    person->groups_known |= request.url[0] == '\0';
    if (request.url[0] == '\0') return OIDC_OK;
    enum oidc_result end = oidc_fetch_claims(exchange, &request, &claims);
    /* Providers leave out the claim for a user who has no groups. */
    person->groups_known |= end != OIDC_UNAVAILABLE;
    if (end != OIDC_OK) {
        person->incomplete = true;
        /* Keep the user's current role only if the provider is down. A user can cause the other
         * failures by editing the authorization request, and must not escape a demotion that
         * way. */
        person->keep_role = end == OIDC_UNAVAILABLE && !person->has_groups;
        person->guest |= exchange->settings->guests != NULL && !person->has_groups;
        return OIDC_OK;
    }
    if (strcmp(json_member_text(claims, "sub"), person->subject) == 0)
        oidc_claims_profile(claims, exchange->settings->admins, exchange->settings->guests, person);
    else
        end = oidc_fail(exchange, OIDC_INVALID, "%.128s: the response describes a different user",
                        request.url);
    json_decref(claims);
    return end;
}

/* Check that the provider granted the scopes that reveal a user's groups. Return a missing scope,
 * or NULL. The authorization request passes through the browser, so a guest could remove a scope to
 * hide their groups. A login whose response lists no scopes therefore proves none. A renewal need
 * not repeat the scopes of its login. */
static const char *scope_withheld(const struct oidc_exchange *exchange, const json_t *tokens,
                                  bool is_login)
{
    const char *granted = json_member_text(tokens, "scope");
    if (granted[0] == '\0' && !is_login) return NULL;
    if (strstr(granted, "profile") == NULL) return "profile";
    return wants_groups_scope(exchange) && strstr(granted, "groups") == NULL ? "groups" : NULL;
}

/* Read the ID token, if `nonce` is not NULL, and then the userinfo response if it is needed. */
static enum oidc_result person_read(struct oidc_exchange *exchange, const char *nonce,
                                    const json_t *tokens, struct oidc_person *out)
{
    const char *admins = exchange->settings->admins, *guests = exchange->settings->guests;
    json_t *claims = NULL;
    enum oidc_result end = OIDC_OK;
    if (nonce != NULL) {
        end = oidc_verify(exchange, slice_str(json_member_text(tokens, "id_token")), &claims);
        if (end == OIDC_OK) end = validate_claims(exchange, claims, nonce, out);
        if (end == OIDC_OK) oidc_claims_profile(claims, admins, guests, out);
    }
    bool is_login = nonce != NULL && nonce[0] != '\0';
    bool needs_groups = exchange->needs_groups || (is_login && exchange->settings->users != NULL);
    bool needs_userinfo =
        (is_login && (json_object_get(claims, "name") == NULL || !out->email_is_verified)) ||
        (needs_groups && !out->groups_known) || (admins != NULL && !out->admin) ||
        (guests != NULL && !out->guest);
    if (end == OIDC_OK && needs_userinfo) end = fetch_userinfo(exchange, tokens, out);
    json_decref(claims);
    const char *scope = scope_withheld(exchange, tokens, is_login);
    if (end != OIDC_OK || guests == NULL || out->has_groups || scope == NULL) return end;
    out->guest = true;
    return oidc_fail(exchange, OIDC_OK,
                     "the provider sent no groups and did not report the scope %s as granted, so "
                     "the user is treated as a guest: allow that scope for this client, or put "
                     "the user in any group",
                     scope);
}

static struct slice refresh_token_in(struct task *task, const json_t *tokens)
{
    struct buf *copy = task_secret_buf(task);
    struct slice token = json_slice(json_object_get(tokens, "refresh_token"));
    if (token.len <= OIDC_REFRESH_BYTES_MAX) buf_append(copy, token);
    return buf_bytes(copy);
}

enum oidc_result oidc_person(struct oidc_context context, const struct oidc_flow *trip,
                             struct slice code, struct oidc_person *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_exchange exchange;
    json_t *tokens = NULL;
    struct buf *form = task_secret_buf(context.task);
    char nonce[SECRET_HASH_BYTES + 1];
    derive(trip, "nonce", nonce);
    oauth_field(form, "grant_type", slice_str("authorization_code"));
    oauth_field(form, "code", code);
    oauth_field(form, "redirect_uri", slice_str(trip->back));
    oauth_field(form, "code_verifier", slice_str(trip->secret));
    enum oidc_result end = oidc_begin(&exchange, context, why);
    if (end == OIDC_OK) end = fetch_tokens(&exchange, form, &tokens);
    if (end == OIDC_OK) end = person_read(&exchange, nonce, tokens, out);
    out->refresh_token = refresh_token_in(context.task, tokens);
    out->may_refresh = json_contains(json_object_get(exchange.discovery, "grant_types_supported"),
                                     "refresh_token");
    json_decref(tokens);
    oidc_end(&exchange);
    return end;
}

enum oidc_result oidc_refresh(struct oidc_context context, struct slice subject, struct slice token,
                              struct oidc_refresh *out)
{
    struct oidc_exchange exchange;
    struct oidc_person *person = &out->person;
    struct buf *form = task_secret_buf(context.task);
    json_t *tokens = NULL;
    oauth_field(form, "grant_type", slice_str("refresh_token"));
    oauth_field(form, "refresh_token", token);
    memcpy(person->subject, subject.data, subject.len);
    enum oidc_result end = oidc_begin(&exchange, context, out->why);
    if (end == OIDC_OK) end = fetch_tokens(&exchange, form, &tokens);
    if (end == OIDC_OK && json_object_get(tokens, "access_token") == NULL)
        end = oidc_fail(&exchange, OIDC_INVALID, "the provider's response has no access token");
    if (end == OIDC_OK) {
        /* The new tokens confirm the user's access, even if the claims cannot be read. */
        bool has_id = json_object_get(tokens, "id_token") != NULL;
        bool known = (has_id || json_object_get(exchange.discovery, "userinfo_endpoint") != NULL) &&
                     person_read(&exchange, has_id ? "" : NULL, tokens, person) == OIDC_OK;
        /* Missing groups mean "none" only in a full answer, as at a login. Some providers have them
         * only in the ID token. */
        out->has_claims = known && slice_is(subject, person->subject) &&
                          (person->has_groups || (has_id && !person->incomplete));
        person->refresh_token = refresh_token_in(context.task, tokens);
    }
    out->confirmed = end == OIDC_OK;
    out->retry_after_ms = exchange.retry_after_ms;
    json_decref(tokens);
    oidc_end(&exchange);
    return end == OIDC_EXPIRED ? OIDC_DENIED : end;
}

enum oidc_result oidc_logout(struct oidc_context context, struct slice token,
                             struct oidc_person *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_exchange exchange;
    json_t *claims = NULL;
    enum oidc_result end = oidc_begin(&exchange, context, why);
    if (end == OIDC_OK) end = oidc_verify(&exchange, token, &claims);
    if (end == OIDC_OK) end = validate_claims(&exchange, claims, NULL, out);
    json_decref(claims);
    oidc_end(&exchange);
    return end;
}
