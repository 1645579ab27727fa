/* chatd/net/fetch.c -- see fetch.h. Calls outgoing_transfer.c. */
#include "chatd/net/fetch.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/net/outgoing_impl.h"
#include "log/base/bytes.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"

enum { CONNECT_MS = 3000 };

struct fetch {
    struct transfer_pool *pool; /* Created for the first request. */
    const struct outbound_proxy *proxy;
    long left_ms;
};

struct fetch *fetch_open(const struct outbound_proxy *proxy)
{
    struct fetch *fetch = mem_zero(sizeof(*fetch));
    fetch->proxy = proxy;
    fetch->left_ms = FETCH_MS;
    return fetch;
}

void fetch_close(struct fetch *fetch)
{
    if (fetch == NULL) return;
    if (fetch->pool != NULL) transfer_pool_destroy(fetch->pool);
    free(fetch);
}

bool fetch_allowed(const char *url)
{
    enum url_locality place = url_locality(url, "http");
    return place == URL_LOCAL || (place == URL_REMOTE && starts_with(url, "https:"));
}

static int fail(char why[FETCH_WHY_BYTES], const char *reason)
{
    snprintf(why, FETCH_WHY_BYTES, "%s", reason);
    return -1;
}

int fetch_ask(struct fetch *fetch, const struct fetch_request *request, struct buf *body,
              char why[FETCH_WHY_BYTES])
{
    if (fetch->left_ms <= 0) return fail(why, "the request timed out");
    if (!fetch_allowed(request->url))
        return fail(why, "the URL must use https or point to this machine");
    bool secure = starts_with(request->url, "https:");
    bool has_proxy = fetch->proxy != NULL && fetch->proxy->url != NULL;
    struct egress reach = EGRESS_ALL;
    if (secure) reach.proxy = fetch->proxy; /* Plain HTTP stays on this machine. */
    struct outgoing_request http = {.reach = &reach,
                                    .url = request->url,
                                    .limit_ms = (uint32_t)fetch->left_ms,
                                    .bytes_max = FETCH_BYTES_MAX};
    if (request->form != NULL) http.body = slice_str(request->form);
    struct transfer transfer = {.request = &http,
                                .route = secure && !has_proxy ? ROUTE_ENVIRONMENT : ROUTE_DIRECT,
                                .user = request->user,
                                .password = request->password,
                                .bearer = request->bearer,
                                .connect_ms = CONNECT_MS};
    if (fetch->pool == NULL) fetch->pool = transfer_pool_create();
    transfer_pool_perform(fetch->pool, &transfer);
    fetch->left_ms -= transfer.took_ms;
    buf_append(body, buf_bytes(&http.answer));
    buf_free(&http.answer);
    if (http.status < 0) return fail(why, http.why);
    return transfer.truncated ? fail(why, "the response is too large") : http.status;
}

void fetch_field(struct buf *out, const char *name, struct slice value)
{
    buf_printf(out, "%s%s=", out->len > 0 ? "&" : "", name);
    buf_percent(out, value, "-._~");
}
