/* chatd/sso/oidc.c -- see oidc.h. Calls oidc_provider and oidc_claims. */
#include "chatd/sso/oidc.h"

#include <stdio.h>
#include <stdlib.h>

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
static void derive(const struct oidc_trip *trip, const char *what, char out[SECRET_HASH_BYTES + 1])
{
    char text[SECRET_BYTES + 16];
    int len = snprintf(text, sizeof(text), "%s %s", what, trip->secret);
    secret_hash((struct slice){text, (size_t)len}, out);
}

void oidc_state(const struct oidc_trip *trip, char out[SECRET_HASH_BYTES + 1])
{
    derive(trip, trip->without_groups ? "state 2" : "state", out);
}

static bool wants_groups_scope(const struct oidc_talk *talk)
{
    return (talk->settings->admins != NULL || talk->settings->guests != NULL) &&
           json_contains(json_object_get(talk->known, "scopes_supported"), "groups");
}

static void put_query(const struct oidc_talk *talk, const struct oidc_trip *trip, struct buf *query)
{
    char state[SECRET_HASH_BYTES + 1], nonce[SECRET_HASH_BYTES + 1];
    char challenge[SECRET_BYTES + 1];
    bool groups = wants_groups_scope(talk) && !trip->without_groups;
    oidc_state(trip, state);
    derive(trip, "nonce", nonce);
    secret_challenge(slice_str(trip->secret), challenge);
    fetch_field(query, "response_type", slice_str("code"));
    fetch_field(query, "client_id", slice_str(talk->settings->client));
    fetch_field(query, "redirect_uri", slice_str(trip->back));
    fetch_field(query, "scope",
                slice_str(groups ? "openid profile email groups" : "openid profile email"));
    fetch_field(query, "state", slice_str(state));
    fetch_field(query, "nonce", slice_str(nonce));
    fetch_field(query, "code_challenge", slice_str(challenge));
    fetch_field(query, "code_challenge_method", slice_str("S256"));
}

enum oidc_result oidc_address(struct oidc *oidc, int64_t now_ms, const struct oidc_trip *trip,
                              struct buf *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_talk talk;
    struct buf query = {0};
    enum oidc_result end = talk_begin(&talk, oidc, now_ms, why);
    if (end == OIDC_IN) {
        const char *address = json_member_text(talk.known, "authorization_endpoint");
        put_query(&talk, trip, &query);
        buf_str(out, address);
        buf_put(out, strchr(address, '?') == NULL ? "?" : "&", 1);
        buf_put(out, query.data, query.len);
    }
    buf_free(&query);
    talk_end(&talk);
    return end;
}

/* ---- the code exchange ---- */

static enum oidc_result refused(struct oidc_talk *talk, const json_t *answer)
{
    const char *error = json_member_text(answer, "error");
    enum oidc_result end = OIDC_ODD;
    if (strcmp(error, "invalid_grant") == 0) end = OIDC_LATE;
    if (strcmp(error, "invalid_client") == 0 || strcmp(error, "unauthorized_client") == 0)
        end = OIDC_CLIENT;
    return talk_fail(talk, end, "the provider rejected %s: %.64s: %.160s",
                     end == OIDC_CLIENT ? "oidc-client and oidc-secret" : "the request", error,
                     json_member_text(answer, "error_description"));
}

/* URL-encode a client id or secret for Basic authentication (RFC 6749, section 2.3.1). The caller
 * frees the result. */
static char *escape(const char *text)
{
    struct buf field = {0};
    fetch_field(&field, "", slice_str(text));
    char *escaped = mem_string((struct slice){field.data + 1, field.len - 1});
    buf_free(&field);
    return escaped;
}

/* Exchange the authorization code for tokens. The caller releases *out with json_decref. */
static enum oidc_result tokens_ask(struct oidc_talk *talk, const struct oidc_trip *trip,
                                   struct slice code, json_t **out)
{
    static const char METHODS[] = "token_endpoint_auth_methods_supported";
    bool basic = json_object_get(talk->known, METHODS) == NULL ||
                 json_contains(json_object_get(talk->known, METHODS), "client_secret_basic");
    char *user = escape(talk->settings->client), *password = escape(talk->settings->secret);
    struct buf form = {0};
    int status;
    fetch_field(&form, "grant_type", slice_str("authorization_code"));
    fetch_field(&form, "code", code);
    fetch_field(&form, "redirect_uri", slice_str(trip->back));
    fetch_field(&form, "code_verifier", slice_str(trip->secret));
    if (!basic) {
        fetch_field(&form, "client_id", slice_str(talk->settings->client));
        fetch_field(&form, "client_secret", slice_str(talk->settings->secret));
    }
    buf_u8(&form, 0);
    const struct fetch_request request = {.url = json_member_text(talk->known, "token_endpoint"),
                                          .form = (const char *)form.data,
                                          .user = basic ? user : NULL,
                                          .password = password};
    enum oidc_result end = talk_ask(talk, &request, &status, out);
    if (end == OIDC_IN && status != 200) {
        end = refused(talk, *out);
        json_decref(*out);
        *out = NULL;
    }
    buf_free(&form);
    free(user);
    free(password);
    return end;
}

static enum oidc_result judge(struct oidc_talk *talk, const json_t *claims, const char *nonce,
                              struct oidc_person *out)
{
    const struct oidc_expected expected = {.issuer = json_member_text(talk->known, "issuer"),
                                           .client = talk->settings->client,
                                           .nonce = nonce,
                                           .now_ms = talk->now_ms};
    return oidc_claims_validate(claims, &expected, out, talk->why);
}

/* Fetch the userinfo response, because some providers put only the subject in the ID token. If the
 * request fails, the login continues, and talk->why has the reason for the log. */
static enum oidc_result profile_ask(struct oidc_talk *talk, const json_t *tokens,
                                    struct oidc_person *person)
{
    const struct fetch_request request = {.url = json_member_text(talk->known, "userinfo_endpoint"),
                                          .bearer = json_member_text(tokens, "access_token")};
    json_t *claims;
    if (request.url[0] == '\0') return OIDC_IN;
    enum oidc_result end = talk_ask_claims(talk, &request, &claims);
    if (end != OIDC_IN) {
        person->incomplete = true;
        /* Keep the user's current role only if the provider is down. A user could cause other
         * failures on purpose, by editing the authorization request, to avoid a demotion. */
        person->keep_role = end == OIDC_AWAY && !person->has_groups;
        person->guest |= talk->settings->guests != NULL && !person->has_groups;
        return OIDC_IN;
    }
    if (strcmp(json_member_text(claims, "sub"), person->subject) == 0)
        oidc_claims_profile(claims, talk->settings->admins, talk->settings->guests, person);
    else
        end = talk_fail(talk, OIDC_ODD, "%.128s: the response describes a different user",
                        request.url);
    json_decref(claims);
    return end;
}

/* Return a scope that could reveal the user's groups but was not granted, or NULL. A guest could
 * remove such a scope from the authorization request, which passes through their browser. */
static const char *scope_withheld(const struct oidc_talk *talk, const json_t *tokens)
{
    const char *granted = json_member_text(tokens, "scope");
    if (granted[0] == '\0') return NULL;
    if (strstr(granted, "profile") == NULL) return "profile";
    return wants_groups_scope(talk) && strstr(granted, "groups") == NULL ? "groups" : NULL;
}

static enum oidc_result person_read(struct oidc_talk *talk, const struct oidc_trip *trip,
                                    const json_t *tokens, struct oidc_person *out)
{
    const char *admins = talk->settings->admins, *guests = talk->settings->guests;
    char nonce[SECRET_HASH_BYTES + 1];
    json_t *claims;
    derive(trip, "nonce", nonce);
    enum oidc_result end =
        talk_verify(talk, slice_str(json_member_text(tokens, "id_token")), &claims);
    if (end == OIDC_IN) end = judge(talk, claims, nonce, out);
    if (end == OIDC_IN) oidc_claims_profile(claims, admins, guests, out);
    bool thin = json_object_get(claims, "name") == NULL || (admins != NULL && !out->admin) ||
                (guests != NULL && !out->guest);
    if (end == OIDC_IN && thin) end = profile_ask(talk, tokens, out);
    json_decref(claims);
    const char *scope = scope_withheld(talk, tokens);
    if (end != OIDC_IN || guests == NULL || out->has_groups || scope == NULL) return end;
    out->guest = true;
    return talk_fail(talk, OIDC_IN,
                     "the provider sent no groups and did not grant the scope %s, so the user is "
                     "treated as a guest: allow that scope for this client",
                     scope);
}

enum oidc_result oidc_person(struct oidc *oidc, int64_t now_ms, const struct oidc_trip *trip,
                             struct slice code, struct oidc_person *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_talk talk;
    json_t *tokens = NULL;
    enum oidc_result end = talk_begin(&talk, oidc, now_ms, why);
    if (end == OIDC_IN) end = tokens_ask(&talk, trip, code, &tokens);
    if (end == OIDC_IN) end = person_read(&talk, trip, tokens, out);
    json_decref(tokens);
    talk_end(&talk);
    return end;
}

enum oidc_result oidc_logout(struct oidc *oidc, int64_t now_ms, struct slice token,
                             struct oidc_person *out, char why[OIDC_WHY_BYTES])
{
    struct oidc_talk talk;
    json_t *claims = NULL;
    enum oidc_result end = talk_begin(&talk, oidc, now_ms, why);
    if (end == OIDC_IN) end = talk_verify(&talk, token, &claims);
    if (end == OIDC_IN) end = judge(&talk, claims, NULL, out);
    json_decref(claims);
    talk_end(&talk);
    return end;
}
