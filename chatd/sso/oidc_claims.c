/* chatd/sso/oidc_claims.c -- see oidc_claims.h. Calls text. */
#include "chatd/sso/oidc_claims.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/text.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"

enum {
    CLOCK_MS = 10 * 60 * 1000, /* Allowed skew. Some providers backdate iat by five minutes. */
    MINUTE_MS = 60 * 1000,
};

static const char LOGOUT[] = "http://schemas.openid.net/event/backchannel-logout";

/* Return whether `value` equals `text`, or is an array that contains `text`. */
static bool has_value(const json_t *value, const char *text)
{
    return json_is_text(value, text) || json_contains(value, text);
}

static int64_t time_of(const json_t *value)
{
    double seconds = json_number_value(value);
    return seconds > 0 && seconds < 1e12 ? (int64_t)(seconds * 1000) : 0;
}

/* Check for clock skew. A token arrives right after it was signed, so its iat claim shows the
 * provider's clock. */
static bool check_clock(const json_t *claims, int64_t now_ms, char why[OIDC_WHY_BYTES])
{
    int64_t late_ms = now_ms - time_of(json_object_get(claims, "iat"));
    if (late_ms < CLOCK_MS && late_ms > -CLOCK_MS) return true;
    snprintf(why, OIDC_WHY_BYTES,
             "this server's clock is %lld minutes %s the provider's: synchronize both with NTP",
             (long long)(late_ms < 0 ? -late_ms : late_ms) / MINUTE_MS,
             late_ms < 0 ? "behind" : "ahead of");
    return false;
}

/* Hydra, and older versions of Keycloak and authentik, leave exp out of logout tokens. The age of
 * such a token is still bounded by its iat claim. */
static const char *check_expiry(const json_t *claims, const struct oidc_expected *expected)
{
    const json_t *expires = json_object_get(claims, "exp");
    int64_t issued_ms = time_of(json_object_get(claims, "iat"));
    if (issued_ms == 0) return "its iat claim is missing or not a number";
    if (expires == NULL && expected->nonce == NULL) return NULL;
    if (time_of(expires) == 0) return "its exp claim is missing or not a number";
    return time_of(expires) < issued_ms ? "it expired before it was issued" : NULL;
}

/* Return why the token is not meant for us, or NULL if it is. */
static const char *check_recipient(const json_t *claims, const struct oidc_expected *expected)
{
    const json_t *party = json_object_get(claims, "azp");
    const json_t *events = json_object_get(claims, "events");
    const json_t *nonce = json_object_get(claims, "nonce");
    if (!json_is_text(json_object_get(claims, "iss"), expected->issuer))
        return "it is from another issuer";
    if (!has_value(json_object_get(claims, "aud"), expected->client))
        return "it is for another client";
    if (party != NULL && !json_is_text(party, expected->client))
        return "it was requested by another client";
    if (expected->nonce != NULL && expected->nonce[0] != '\0' &&
        !json_is_text(nonce, expected->nonce))
        return "its nonce does not match this browser's";
    if (expected->nonce == NULL && (nonce != NULL || json_object_get(events, LOGOUT) == NULL))
        return "it is not a logout token";
    return NULL;
}

enum oidc_result oidc_claims_validate(const json_t *claims, const struct oidc_expected *expected,
                                      struct oidc_person *out, char why[OIDC_WHY_BYTES])
{
    const json_t *subject = json_object_get(claims, "sub"),
                 *session = json_object_get(claims, "sid");
    size_t bytes = json_string_length(subject);
    bool named = subject != NULL || expected->nonce != NULL || !json_is_string(session);
    const char *wrong = check_recipient(claims, expected);
    if (wrong == NULL && named && (bytes == 0 || bytes > OIDC_SUBJECT_BYTES_MAX))
        wrong = "its sub claim must be 1 to 255 bytes long";
    if (wrong == NULL) wrong = check_expiry(claims, expected);
    if (wrong != NULL) {
        snprintf(why, OIDC_WHY_BYTES, "a token from the provider was rejected: %s", wrong);
        return OIDC_INVALID;
    }
    if (!check_clock(claims, expected->now_ms, why)) return OIDC_CLOCK;
    *out = (struct oidc_person){.has_session = json_is_string(session)};
    if (bytes > 0) memcpy(out->subject, json_string_value(subject), bytes);
    secret_hash(json_slice(session), out->session);
    return OIDC_OK;
}

/* Copy the first nonempty claim named in `keys` to `out`, truncated to `bytes_max`. Returns false
 * if there is none. */
static bool copy_claim(const json_t *claims, const char *const keys[], char *out, size_t bytes_max)
{
    for (; *keys != NULL; keys++) {
        const json_t *value = json_object_get(claims, *keys);
        struct slice text = text_trim_name(json_slice(value));
        if (text.len == 0) continue;
        if (text.len > bytes_max) text.len = bytes_max;
        text.len = utf8_valid_bytes(text);
        memcpy(out, text.data, text.len);
        out[text.len] = '\0';
        return true;
    }
    return false;
}

/* Amazon Cognito sends email_verified as a string, and Entra ID sends xms_edov instead. */
static bool email_verified(const json_t *claims)
{
    const json_t *verified = json_object_get(claims, "email_verified");
    if (verified == NULL) verified = json_object_get(claims, "xms_edov");
    return json_is_true(verified) || json_is_text(verified, "true");
}

/* The userinfo response is read after the ID token, and must not replace a verified address with
 * one that is not. */
static void copy_login(const json_t *claims, struct oidc_person *out)
{
    static const char *const LOGINS[] = {"email", "preferred_username", "upn", NULL};
    const json_t *email = json_object_get(claims, "email");
    bool verified = email_verified(claims) && json_string_length(email) > 0;
    if (out->email_is_verified && !verified) return;
    (void)copy_claim(claims, LOGINS, out->login, LOGIN_BYTES_MAX);
    out->email_is_verified = verified && json_is_text(email, out->login);
}

uint64_t oidc_group_hash(struct slice name)
{
    char hex[SECRET_HASH_BYTES + 1];
    secret_hash(name, hex);
    hex[2 * sizeof(uint64_t)] = '\0';
    return strtoull(hex, NULL, 16);
}

bool oidc_person_in(const struct oidc_person *person, uint64_t group)
{
    for (unsigned i = 0; i < person->groups_count; i++)
        if (person->groups[i] == group) return true;
    return false;
}

/* A claim is an array of names, or a single name. */
static void add_groups(const json_t *claim, struct oidc_person *out)
{
    size_t count = json_is_array(claim) ? json_array_size(claim) : 1;
    for (size_t i = 0; i < count && out->groups_count < OIDC_GROUPS_MAX; i++) {
        const json_t *name = json_is_array(claim) ? json_array_get(claim, i) : claim;
        if (!json_is_string(name)) continue;
        uint64_t group = oidc_group_hash(json_slice(name));
        if (!oidc_person_in(out, group)) out->groups[out->groups_count++] = group;
    }
}

void oidc_claims_profile(const json_t *claims, const char *admins, const char *guests,
                         struct oidc_person *out)
{
    static const char *const NAMES[] = {"name", "preferred_username", "nickname", "email", NULL};
    static const char *const GROUPS[] = {"groups", "roles"};
    (void)copy_claim(claims, NAMES, out->name, ACCOUNT_NAME_BYTES_MAX);
    copy_login(claims, out);
    for (size_t i = 0; i < ARRAY_COUNT(GROUPS); i++) {
        out->has_groups |= json_object_get(claims, GROUPS[i]) != NULL;
        add_groups(json_object_get(claims, GROUPS[i]), out);
    }
    out->groups_known |= json_object_get(claims, "groups") != NULL;
    for (size_t i = 0; i < ARRAY_COUNT(GROUPS) && admins != NULL; i++)
        out->admin |= has_value(json_object_get(claims, GROUPS[i]), admins);
    if (guests == NULL) return;
    for (size_t i = 0; i < ARRAY_COUNT(GROUPS); i++)
        out->guest |= has_value(json_object_get(claims, GROUPS[i]), guests);
    /* Entra ID omits a group list that is too long. Treat such a user as a guest, because the list
     * may include the guest group. */
    out->guest |= json_object_get(json_object_get(claims, "_claim_names"), "groups") != NULL;
}
