/* tests/chatd/timing/oidc_refresh_test.c -- a login uses the identity provider's cached discovery
 * document and keys if refreshing them times out.
 *
 * Method: the test acts as the browser and as the provider. The cache expires during the login. */
#include <cjose/cjose.h>
#include <criterion/criterion.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

enum { TEXT_BYTES = 1024, CACHE_MS = 3600 * 1000 };

static struct receiver provider;
static char issuer[64], nonce[TEXT_BYTES];
static cjose_jwk_t *key;
static struct ws browser;
static struct buf redirect; /* The front-end's last response. */

static void expect_request(const char *start)
{
    receiver_take(&provider);
    cr_assert(starts_with((char *)provider.heard.data, start), "%s", provider.heard.data);
}

static void respond(json_t *body)
{
    char *text = json_dumps(body, JSON_COMPACT);
    receiver_answer(&provider, 200, text);
    free(text);
    json_decref(body);
}

static void serve_discovery(void)
{
    expect_request("GET /.well-known/");
    respond(json_pack("{s:s, s:s+, s:s+, s:s+}", "issuer", issuer, "authorization_endpoint", issuer,
                      "/auth", "token_endpoint", issuer, "/token", "jwks_uri", issuer, "/keys"));
}

static void serve_keys(void)
{
    char *jwk = cjose_jwk_to_json(key, false, NULL);
    expect_request("GET /keys");
    respond(json_pack("{s:[o]}", "keys", json_loads(jwk, 0, NULL)));
    free(jwk);
}

static void serve_token(void)
{
    const char *token;
    struct buf claims = {0};
    expect_request("POST /token");
    buf_printf(&claims, "{\"iss\":\"%s\",\"aud\":\"parley\",\"sub\":\"zoe\",", issuer);
    buf_printf(&claims, "\"nonce\":\"%s\",\"iat\":%ld,\"exp\":%ld}", nonce, time(NULL),
               time(NULL) + 60);
    json_t *header = json_pack("{s:s}", "alg", "ES256");
    cjose_jws_t *jws = cjose_jws_sign(key, (cjose_header_t *)header, claims.data, claims.len, NULL);
    cr_assert(cjose_jws_export(jws, &token, NULL));
    respond(json_pack("{s:s}", "id_token", token));
    cjose_jws_release(jws);
    json_decref(header);
    buf_free(&claims);
}

static void visit(const char *path, const char *state, const char *cookie)
{
    ws_connect(&browser, cluster_front(&cluster, 1));
    struct buf request = {0};
    buf_printf(&request, "GET %s%s HTTP/1.1\r\nHost: localhost\r\nCookie: %s\r\n", path, state,
               cookie);
    buf_str(&request, "Connection: close\r\n\r\n");
    ws_write(&browser, buf_bytes(&request));
    buf_free(&request);
}

static void read_redirect(void)
{
    buf_free(&redirect);
    cr_assert_eq(http_answer(&browser, &redirect) / 100, 3);
    buf_u8(&redirect, 0);
}

/* Copy the value that follows `prefix` in the redirect to `out`, and return `out`. */
static char *value_after(const char *prefix, char out[TEXT_BYTES])
{
    const char *at = strcasestr((char *)redirect.data, prefix);
    cr_assert_not_null(at, "%s", redirect.data);
    at += strlen(prefix);
    snprintf(out, TEXT_BYTES, "%.*s", (int)strcspn(at, "&;\r"), at);
    return out;
}

/* Start a login, let the cache expire, and return from the provider. */
static void set_up(void)
{
    char options[TEXT_BYTES], state[TEXT_BYTES], cookie[TEXT_BYTES];
    scene_set_up();
    receiver_open(&provider);
    key = cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, NULL);
    snprintf(issuer, sizeof(issuer), "http://127.0.0.1:%u", provider.port);
    dir_put(&cluster.dir, "oidc.secret", 0, slice_str("a client secret"));
    snprintf(options, sizeof(options),
             "--oidc %s --oidc-users everyone --oidc-client parley --oidc-secret %s/oidc.secret",
             issuer, cluster.dir.path);
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    start_front(&cluster, 1, options);
    visit("/v1/oidc/login", "", "");
    serve_discovery();
    serve_keys();
    read_redirect();
    value_after("nonce=", nonce);
    cluster_skip_time(CACHE_MS + 1000);
    visit("/v1/oidc/back?code=c&state=", value_after("state=", state),
          value_after("set-cookie: ", cookie));
}

static void tear_down(void)
{
    buf_free(&redirect);
    cjose_jwk_release(key);
    receiver_close(&provider);
    scene_tear_down();
}

TestSuite(oidc_refresh, .init = set_up, .fini = tear_down);

static void expect_login_despite_unanswered(const char *request)
{
    char result[TEXT_BYTES];
    expect_request(request);
    int unanswered = provider.fd;
    serve_token();
    close(unanswered);
    read_redirect();
    cr_expect_str_eq(value_after("#signin=", result), "in");
}

Test(oidc_refresh, a_login_succeeds_if_discovery_times_out)
{
    expect_login_despite_unanswered("GET /.well-known/");
}

Test(oidc_refresh, a_login_succeeds_if_fetching_the_keys_times_out)
{
    serve_discovery();
    expect_login_despite_unanswered("GET /keys");
}
