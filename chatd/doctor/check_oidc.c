/* chatd/doctor/check_oidc.c -- go through single sign-on as far as that is possible without a user:
 * discovery, the keys, the token endpoint and the authorization endpoint. */
#include "chatd/db/org_profile.h"
#include "chatd/doctor/probe.h"
#include "chatd/doctor/report.h"
#include "chatd/proto/json.h"
#include "chatd/sso/oidc_keys.h"
#include "chatd/sso/oidc_provider.h"

static const struct problem DISCOVERY[] = {
    {"issuer", "The provider calls itself by a different issuer URL.",
     "Set oidc to the issuer that the error names, or correct the provider's public URL.",
     .match = "different issuer"},
    {"endpoints", "The provider's endpoints are missing or do not use HTTPS.",
     "Correct the provider's public URL. If it is behind a proxy, make it trust "
     "X-Forwarded-Proto.",
     .match = "required endpoint"},
    {"provider-down", "The provider, or a proxy in front of it, reports an error.",
     "Check that the provider is running, and its log.", .match = ": status 5"},
    {"discovery", "There is no OpenID Connect discovery document or key set at this address.",
     "Set oidc to the issuer URL, with the realm or tenant, and without "
     "/.well-known/openid-configuration.",
     .match = ": status "},
    {0},
};

static struct oidc_context context_of(const struct doctor *doctor, struct oidc *oidc)
{
    return (struct oidc_context){oidc, doctor->task, .outgoing = doctor->outgoing};
}

static void check_keys(struct doctor *doctor, struct oidc_exchange *exchange)
{
    struct outgoing_request request = {.url = json_member_text(exchange->discovery, "jwks_uri")};
    json_t *document;
    if (oidc_fetch(exchange, &request, NULL, &document) != OIDC_OK) {
        report_unreachable(doctor, exchange->why);
        return;
    }
    struct oidc_keys *keys = oidc_keys_read(document);
    if (oidc_keys_count(keys) == 0)
        REPORT(doctor, NULL, "keys", "The provider publishes no signing key that chatd can use.",
               "Make the provider sign ID tokens with an RSA key of at least 2048 bits, or an "
               "elliptic-curve key, and not with the client secret (HS256).");
    oidc_keys_free(keys);
    json_decref(document);
}

/* Warn about missing scopes. `supported` is NULL if the provider does not publish its scopes. */
static void check_scopes(struct doctor *doctor, const json_t *supported)
{
    static const char *const SCOPES[] = {"profile", "email"};
    for (size_t i = 0; i < ARRAY_COUNT(SCOPES) && supported != NULL; i++)
        if (!json_contains(supported, SCOPES[i]))
            REPORT(doctor, NULL, "scope",
                   TEXT(doctor, "The provider does not list the scope %s.", SCOPES[i]),
                   "Enable that scope at the provider, so that accounts get a name and an email "
                   "address.",
                   .warning = true);
}

static enum oidc_result redeem_made_up_code(struct doctor *doctor, struct oidc *oidc,
                                            const struct oidc_flow *trip, char why[OIDC_WHY_BYTES])
{
    struct oidc_person person = {0};
    return oidc_person(context_of(doctor, oidc), trip, slice_str("parley-doctor"), &person, why);
}

/* Send a wrong client secret, and return whether the provider notices. Some providers reject our
 * fake authorization code before they check the secret, so the real secret cannot be tested. */
static bool rejects_wrong_secret(struct doctor *doctor, const struct oidc_flow *trip)
{
    char why[OIDC_WHY_BYTES], secret[] = "parley-doctor";
    struct front_oidc settings = doctor->config->oidc;
    settings.secret = secret;
    struct oidc *oidc = oidc_create(&settings);
    enum oidc_result end = redeem_made_up_code(doctor, oidc, trip, why);
    oidc_destroy(oidc);
    return end != OIDC_EXPIRED;
}

/* Test the client id and secret by redeeming a fake authorization code. If the provider rejects
 * only the code, the credentials are valid. Returns false if it rejects the credentials. */
static bool check_client(struct doctor *doctor, struct oidc *oidc, const struct oidc_flow *trip)
{
    char why[OIDC_WHY_BYTES];
    enum oidc_result end = redeem_made_up_code(doctor, oidc, trip, why);
    if (end == OIDC_EXPIRED && rejects_wrong_secret(doctor, trip)) return true;
    if (end == OIDC_CLIENT)
        REPORT(doctor, why, "client", "The provider rejected the client id or its secret.",
               "Check oidc-client and the oidc-secret file. The client must be a confidential one "
               "that may use the authorization code flow.");
    else if (end != OIDC_UNAVAILABLE || !report_network(doctor, why))
        REPORT(doctor, why, "client-unconfirmed",
               "The provider's response does not show whether it accepts the client's secret.",
               "Test it by logging in.", .warning = true);
    return end != OIDC_CLIENT;
}

/* Test whether the redirect URI is registered. With prompt=none, the provider skips its login page
 * and redirects back with an error, but only if the URI is registered. */
static void check_redirect(struct doctor *doctor, struct oidc *oidc, const struct oidc_flow *trip)
{
    char why[OIDC_WHY_BYTES];
    struct buf *url = task_buf(doctor->task);
    if (oidc_authorization_url(context_of(doctor, oidc), trip, url, why) != OIDC_OK) return;
    buf_put(url, "&prompt=none", sizeof("&prompt=none"));
    struct probe probe = {.url = (const char *)url->data, .proxy = &doctor->config->outbound};
    bool answered = probe_request(doctor->task, &probe);
    const char *location = answered ? probe_header(&probe, "location") : "";
    const char *error = answered ? TEXT(doctor, "status %d", probe.status) : probe.error;
    bool back = starts_with(location, trip->back);

    /* If the request included an optional scope, only warn, because chatd retries without it. */
    if (back && strstr(location, "error=invalid_scope") != NULL)
        REPORT(doctor, location, "scope", "The provider refuses a scope for this client.",
               "Allow the scopes openid, profile, email and offline_access for the client, and "
               "groups if you use the provider's groups.",
               .warning = strstr(probe.url, "groups&") != NULL ||
                          strstr(probe.url, "offline_access&") != NULL);
    else if (back && (strstr(location, "error=unauthorized_client") != NULL ||
                      strstr(location, "error=unsupported_response_type") != NULL))
        REPORT(doctor, location, "flow", "The client may not use the authorization code flow.",
               "Enable that flow for the client. Keycloak calls it the standard flow.");
    else if (probe.status == 400)
        REPORT(doctor, error, "redirect-uri", "The provider does not accept the redirect URI.",
               TEXT(doctor, "Register %s as a redirect URI of the client.", trip->back));
    else if (!back)
        REPORT(doctor, error, "redirect-unconfirmed",
               "The provider's response does not show whether the redirect URI is registered.",
               "Test it by logging in.", .warning = true);
}

/* Say who gets an account at their first login (chatd/sso/oidc_rule.h). */
static void check_admission(struct doctor *doctor, const json_t *claims)
{
    struct task *task = doctor->task;
    struct org_profile org;
    if (doctor->config->oidc.users != NULL) {
        report_note(doctor, "New accounts: oidc-users admits %s", doctor->config->oidc.users);
        return;
    }
    task->deadline_ms = DOCTOR_CLUSTER_MS;
    if (task->client == NULL || org_profile_read(task, &org) != 0) {
        report_note(doctor,
                    "New accounts: the cluster is not reachable, so its email domains were "
                    "not checked");
    } else if (org.domains.len == 0) {
        REPORT(doctor, NULL, "admission",
               "No rule admits new members, unless they have an invitation or a role group.",
               "Run `parley org profile --domains DOMAIN`, or set oidc-users to a group or "
               "to " OIDC_EVERYONE ".",
               .warning = true);
    } else if (claims != NULL && !json_contains(claims, "email_verified")) {
        REPORT(
            doctor, NULL, "email-unverified",
            "The provider does not list the claim email_verified, and an unverified address "
            "admits nobody.",
            "In Entra ID, add the optional claims email and xms_edov to the ID token. Otherwise, "
            "set oidc-users.",
            .warning = true);
    } else {
        report_note(doctor, "New accounts: verified addresses in %.*s", (int)org.domains.len,
                    (const char *)org.domains.data);
    }
}

static void check_provider(struct doctor *doctor, struct oidc_exchange *exchange)
{
    const char *origin = doctor->options->origin;
    struct oidc_flow trip = {
        .back = TEXT(doctor, "%s/v1/oidc/back", origin != NULL ? origin : "https://HOST")};
    memset(trip.secret, 'A', SECRET_BYTES); /* A fixed secret is safe, because nobody logs in. */
    report_summary(doctor, "read the provider's configuration and keys, and tried the client %s",
                   exchange->settings->client);
    report_note(doctor, "The redirect URI to register is %s", trip.back);
    check_keys(doctor, exchange);
    check_scopes(doctor, json_object_get(exchange->discovery, "scopes_supported"));
    if (check_client(doctor, exchange->oidc, &trip) && origin != NULL)
        check_redirect(doctor, exchange->oidc, &trip);
    check_admission(doctor, json_object_get(exchange->discovery, "claims_supported"));
}

void check_oidc(struct doctor *doctor)
{
    char why[OIDC_WHY_BYTES];
    struct oidc *oidc = oidc_create(&doctor->config->oidc);
    struct oidc_exchange exchange;
    report_secret(doctor, slice_str(doctor->config->oidc.secret));
    if (oidc_begin(&exchange, context_of(doctor, oidc), why) == OIDC_OK)
        check_provider(doctor, &exchange);
    else if (!report_matching(doctor, DISCOVERY, why))
        report_unreachable(doctor, why);
    oidc_end(&exchange);
    oidc_destroy(oidc);
}
