/* chatd/net/fetch.c -- see fetch.h. Calls libcurl. */
#include "chatd/net/fetch.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "raft/http/authorities.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"

enum { CONNECT_MS = 3000 };

struct fetch {
    CURL *curl;
    const struct outbound_proxy *proxy;
    long left_ms;
    struct buf *body; /* Of the request under way. */
    size_t taken;
};

struct fetch *fetch_open(const struct outbound_proxy *proxy)
{
    struct fetch *fetch = mem_zero(sizeof(*fetch));
    fetch->curl = curl_easy_init();
    CHECK(fetch->curl != NULL);
    fetch->proxy = proxy;
    fetch->left_ms = FETCH_MS;
    return fetch;
}

void fetch_close(struct fetch *fetch)
{
    if (fetch == NULL) return;
    curl_easy_cleanup(fetch->curl);
    free(fetch);
}

bool fetch_allowed(const char *url)
{
    enum url_place place = url_place(url, "http");
    return place == URL_HERE || (place == URL_AWAY && starts_with(url, "https:"));
}

/* Less than it was given makes libcurl give up. */
static size_t received(char *bytes, size_t one, size_t count, void *arg)
{
    struct fetch *fetch = arg;
    (void)one; /* It is 1. */
    if (count > FETCH_BYTES_MAX - fetch->taken) return 0;
    buf_put(fetch->body, bytes, count);
    fetch->taken += count;
    return count;
}

static void prepare(struct fetch *fetch, const struct fetch_request *request, char *why)
{
    CURL *curl = fetch->curl;
    bool plain = starts_with(request->url, "http:");
    curl_easy_reset(curl); /* Its connection stays. */
    curl_easy_setopt(curl, CURLOPT_URL, request->url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, plain ? "http" : "https");
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, fetch->left_ms);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley");
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, why);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, received);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, fetch);
    if (request->form != NULL) curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->form);
    if (request->bearer != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, (long)CURLAUTH_BEARER);
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, request->bearer);
    } else if (request->user != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, (long)CURLAUTH_BASIC);
        curl_easy_setopt(curl, CURLOPT_USERNAME, request->user);
        curl_easy_setopt(curl, CURLOPT_PASSWORD, request->password);
    }
}

/* Returns whether the request goes through fetch->proxy. Plain HTTP stays on this machine. */
static bool set_route(struct fetch *fetch, const char *url)
{
    char host[URL_HOST_BYTES];
    bool plain = starts_with(url, "http:");
    bool proxied =
        !plain && url_host(url, "http", host) && outbound_proxy_serves(fetch->proxy, host);
    if (proxied)
        outbound_proxy_use(fetch->proxy, fetch->curl);
    else if (plain || (fetch->proxy != NULL && fetch->proxy->url != NULL))
        curl_easy_setopt(fetch->curl, CURLOPT_PROXY, "");
    return proxied;
}

int fetch_ask(struct fetch *fetch, const struct fetch_request *request, struct buf *body,
              char why[FETCH_WHY_BYTES])
{
    char reason[CURL_ERROR_SIZE] = "";
    long status = 0;
    curl_off_t took_us = 0;
    if (!fetch_allowed(request->url) || fetch->left_ms <= 0) {
        snprintf(why, FETCH_WHY_BYTES, "%s",
                 fetch->left_ms > 0 ? "the URL must use https or point to this machine"
                                    : "the request timed out");
        return -1;
    }
    fetch->body = body;
    fetch->taken = 0;
    prepare(fetch, request, reason);
    bool proxied = set_route(fetch, request->url);
    CURLcode code = curl_easy_perform(fetch->curl);
    curl_easy_getinfo(fetch->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(fetch->curl, CURLINFO_TOTAL_TIME_T, &took_us);
    curl_easy_setopt(fetch->curl, CURLOPT_ERRORBUFFER, NULL);
    fetch->left_ms -= (long)(took_us / 1000);
    if (proxied &&
        outbound_proxy_failed(fetch->proxy, fetch->curl, (int)code, why, FETCH_WHY_BYTES))
        return -1;
    if (code == CURLE_OK) return (int)status;
    snprintf(why, FETCH_WHY_BYTES, "%s",
             code == CURLE_WRITE_ERROR ? "the response is too large"
             : reason[0] != '\0'       ? reason
                                       : curl_easy_strerror(code));
    return -1;
}

void fetch_field(struct buf *out, const char *name, struct slice value)
{
    buf_printf(out, "%s%s=", out->len > 0 ? "&" : "", name);
    buf_percent(out, value, "-._~");
}
