/* chatd/net/oauth.c -- see oauth.h. Calls outgoing and jansson. */
#include "chatd/net/oauth.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/net/outgoing.h"
#include "chatd/proto/json.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"

enum {
    CONNECT_MS = 3000,
    LIFETIME_S_MAX = 3600,
    /* The lifetime to assume if the response omits `expires_in`, as RFC 6749 allows. */
    LIFETIME_S_DEFAULT = 300,
    USED_MS_PER_S = 900, /* A token is used for nine tenths of its lifetime. */
};

bool oauth_url_valid(const char *url)
{
    enum url_locality place = url_locality(url, "http");
    return place == URL_LOCAL || (place == URL_REMOTE && starts_with(url, "https:"));
}

void oauth_field(struct buf *out, const char *name, struct slice value)
{
    buf_printf(out, "%s%s=", out->len > 0 ? "&" : "", name);
    buf_percent(out, value, "-._~");
}

static int fail(struct outgoing_request *request, const char *reason)
{
    snprintf(request->why, sizeof(request->why), "%s", reason);
    return -1;
}

int oauth_send(struct task *task, struct outgoing *outgoing, const struct outbound_proxy *proxy,
               struct outgoing_request *request)
{
    if (request->limit_ms == 0) return fail(request, "the request timed out");
    if (!oauth_url_valid(request->url))
        return fail(request, "the URL must use https or point to this machine");
    bool secure = starts_with(request->url, "https:");
    struct egress reach = EGRESS_ALL;
    /* Only HTTPS uses the proxy, because a plain HTTP request must stay on this machine. */
    if (secure) reach.proxy = proxy;
    request->reach = &reach;
    request->environment_proxy = secure && (proxy == NULL || proxy->url == NULL);
    request->connect_ms = CONNECT_MS;
    request->bytes_max = OAUTH_BYTES_MAX;
    int err = 0;
    if (task == NULL)
        outgoing_perform(request);
    else
        err = outgoing_fetch(task, outgoing, request);
    request->reach = NULL;
    if (err != 0) return fail(request, err_text(err));
    return request->status >= 0 && request->truncated ? fail(request, "the response is too large")
                                                      : request->status;
}

/* ---- access tokens ---- */

struct oauth_cache {
    /* Held during a token request, so that other threads wait for its result instead of sending
     * their own. */
    pthread_mutex_t mutex;
    const struct oauth_client *client;
    struct buf token;
    uint64_t until_ms;
};

struct oauth_cache *oauth_cache_create(void)
{
    struct oauth_cache *cache = mem_zero(sizeof(*cache));
    CHECK(pthread_mutex_init(&cache->mutex, NULL) == 0);
    return cache;
}

void oauth_cache_destroy(struct oauth_cache *cache)
{
    CHECK(pthread_mutex_destroy(&cache->mutex) == 0);
    buf_free(&cache->token);
    free(cache);
}

bool oauth_token_read(struct slice response, struct buf *token, uint64_t *usable_ms)
{
    json_t *tree = json_loadb(response.data, response.len, 0, NULL);
    const json_t *expires = json_object_get(tree, "expires_in");
    const char *text = json_member_text(tree, "access_token"), *end = text;
    while (*end > ' ' && *end < 0x7f)
        end++;
    bool valid = end > text && *end == '\0';
    /* Version 1 of Microsoft's endpoint sends `expires_in` as a string. */
    int64_t lifetime_s =
        json_is_string(expires) ? slice_integer(json_slice(expires)) : json_integer_value(expires);
    if (lifetime_s <= 0) lifetime_s = LIFETIME_S_DEFAULT;
    if (lifetime_s > LIFETIME_S_MAX) lifetime_s = LIFETIME_S_MAX;
    if (valid) {
        buf_keep(token, slice_str(text));
        *usable_ms = (uint64_t)lifetime_s * USED_MS_PER_S;
    }
    json_decref(tree);
    return valid;
}

/* Build the token request. The client secret goes in the form instead of a header, because that is
 * what both Microsoft and Google document. */
static void write_form(const struct oauth_client *client, struct buf *form)
{
    bool refresh = client->refresh_token != NULL;
    oauth_field(form, "grant_type", slice_str(refresh ? "refresh_token" : "client_credentials"));
    oauth_field(form, "client_id", slice_str(client->id));
    oauth_field(form, "client_secret", slice_str(client->secret));
    if (refresh) oauth_field(form, "refresh_token", slice_str(client->refresh_token));
    if (client->scope != NULL) oauth_field(form, "scope", slice_str(client->scope));
}

/* Describe a failed token request in `why`. Include only the error fields, because the rest of the
 * response may contain a secret. */
static void explain(int status, struct slice response, char why[OAUTH_WHY_BYTES])
{
    json_t *tree = json_loadb(response.data, response.len, 0, NULL);
    const char *error = json_member_text(tree, "error");
    snprintf(why, OAUTH_WHY_BYTES, "HTTP %d %s %s", status,
             error[0] != '\0' ? error : "without an access token",
             json_member_text(tree, "error_description"));
    json_decref(tree);
}

static bool request_token(struct oauth_cache *cache, const struct oauth_client *client,
                          uint64_t now_ms, char why[OAUTH_WHY_BYTES])
{
    struct buf form = {0};
    uint64_t usable_ms = 0;
    write_form(client, &form);
    struct outgoing_request request = {
        .url = client->token_url, .body = buf_bytes(&form), .limit_ms = OAUTH_MS};
    int status = oauth_send(NULL, NULL, client->proxy, &request);
    if (status < 0) snprintf(why, OAUTH_WHY_BYTES, "%s", request.why);
    bool granted =
        status == 200 && oauth_token_read(buf_bytes(&request.answer), &cache->token, &usable_ms);
    if (!granted && status >= 0) explain(status, buf_bytes(&request.answer), why);
    cache->client = client;
    cache->until_ms = granted ? now_ms + usable_ms : 0;
    buf_free(&form);
    buf_free(&request.answer);
    return granted;
}

char *oauth_token(struct oauth_cache *cache, const struct oauth_client *client, uint64_t now_ms,
                  const char *rejected, char why[OAUTH_WHY_BYTES])
{
    char *token = NULL;
    pthread_mutex_lock(&cache->mutex);
    bool cached = cache->client == client && now_ms < cache->until_ms &&
                  (rejected == NULL || !slice_is(buf_bytes(&cache->token), rejected));
    if (cached || request_token(cache, client, now_ms, why))
        token = mem_string(buf_bytes(&cache->token));
    pthread_mutex_unlock(&cache->mutex);
    return token;
}
