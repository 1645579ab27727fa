/* chatd/net/outgoing_transfer.c -- see outgoing_impl.h. Calls libcurl.
 *
 * The event loop and the transfer thread share only the list of new requests. The other state needs
 * no lock, because the loop accesses it only after transfer_pool_run has returned.
 *
 * On a direct connection, the egress rules are checked against the socket's address. With a proxy,
 * the socket has only the proxy's address. A proxied request therefore starts with a lookup, which
 * is a libcurl transfer that resolves the server's name but opens no socket. The resulting address
 * is checked and passed to the proxy. Passing the name would be unsafe, because the proxy could
 * resolve it to a different address (DNS rebinding). */
#include <arpa/inet.h>
#include <curl/curl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

#include "chatd/net/outgoing_impl.h"
#include "log/base/bytes.h"
#include "raft/http/authorities.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"
#include "raft/program/drill.h"

enum {
    WAIT_MS = 1000, /* The poll timeout. libcurl wakes earlier on activity. */
    CONNECT_MS = 5000,
    /* A short timeout for local DNS, used if the proxy can resolve names itself. In such a network,
     * local DNS may never respond. */
    OPTIONAL_LOOKUP_MS = 1000,
    IDLE_CONNS_MAX = 32, /* Idle connections kept for reuse. */
    IDLE_S = 3600,       /* How long an idle connection is kept. */
    PROBE_S = 15,        /* The TCP keepalive interval. Probes begin after a minute. */
};

struct transfer_pool {
    CURLM *multi;
    pthread_mutex_t mutex;
    struct transfer *submitted; /* New requests from the event loop. Guarded by `mutex`. */
    atomic_bool stopping;
    struct transfer *in_flight, *ended;
};

struct transfer_pool *transfer_pool_create(void)
{
    struct transfer_pool *pool = mem_zero(sizeof(*pool));
    pool->multi = curl_multi_init();
    CHECK(pool->multi != NULL && pthread_mutex_init(&pool->mutex, NULL) == 0);
    curl_multi_setopt(pool->multi, CURLMOPT_MAXCONNECTS, (long)IDLE_CONNS_MAX);
    return pool;
}

void transfer_pool_destroy(struct transfer_pool *pool)
{
    CHECK(pool->submitted == NULL && pool->in_flight == NULL && pool->ended == NULL);
    CHECK(curl_multi_cleanup(pool->multi) == CURLM_OK);
    CHECK(pthread_mutex_destroy(&pool->mutex) == 0);
    free(pool);
}

/* ---- one request ---- */

static bool is_plain(const struct transfer *transfer)
{
    return starts_with(transfer->request->url, "http:");
}

static bool allowed(struct transfer *transfer, const struct sockaddr *address)
{
    transfer->refused = !egress_allows(transfer->request->reach, address, is_plain(transfer));
    return !transfer->refused;
}

/* Check the address before each request: a reused connection may have had laxer egress rules. */
static int connected(void *arg, char *host, char *own_host, int port, int own_port)
{
    struct sockaddr_in four = {.sin_family = AF_INET};
    struct sockaddr_in6 six = {.sin6_family = AF_INET6};
    (void)own_host, (void)port, (void)own_port;
    bool good = inet_pton(AF_INET, host, &four.sin_addr) == 1
                    ? allowed(arg, (struct sockaddr *)&four)
                    : inet_pton(AF_INET6, host, &six.sin6_addr) == 1 &&
                          allowed(arg, (struct sockaddr *)&six);
    return good ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

/* Check the actual address just before libcurl connects to it. */
static curl_socket_t socket_opened(void *arg, curlsocktype purpose, struct curl_sockaddr *address)
{
    (void)purpose;
    if (!allowed(arg, &address->addr)) return CURL_SOCKET_BAD;
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

/* Called for each address that the lookup finds. Remember an allowed address, preferring IPv4,
 * because the proxy may have no route for IPv6. */
static curl_socket_t resolved(void *arg, curlsocktype purpose, struct curl_sockaddr *address)
{
    struct transfer *transfer = arg;
    const void *at = &address->addr;
    char text[INET6_ADDRSTRLEN];
    bool ipv4 = address->family == AF_INET;
    (void)purpose;
    if (!egress_allows(transfer->request->reach, at, is_plain(transfer))) {
        transfer->refused = true;
    } else if (transfer->address[0] == '\0' || (ipv4 && transfer->address[0] == '[')) {
        const void *bytes = ipv4 ? (const void *)&((const struct sockaddr_in *)at)->sin_addr
                                 : &((const struct sockaddr_in6 *)at)->sin6_addr;
        CHECK(inet_ntop(address->family, bytes, text, sizeof(text)) != NULL);
        snprintf(transfer->address, sizeof(transfer->address), ipv4 ? "%s" : "[%s]", text);
    }
    return CURL_SOCKET_BAD;
}

/* libcurl's write callback. Returns less than `count` to abort a response that is too long. */
static size_t received(char *bytes, size_t one, size_t count, void *arg)
{
    struct transfer *transfer = arg;
    struct outgoing_request *request = transfer->request;
    size_t most = request->bytes_max > 0 ? request->bytes_max : OUTGOING_ANSWER_BYTES_MAX;
    size_t free_bytes = most - request->answer.len;
    const char *type = NULL;
    long status = 0;
    (void)one; /* Always 1. */
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(transfer->curl, CURLINFO_CONTENT_TYPE, &type);
    if (type != NULL && request->type[0] == '\0')
        snprintf(request->type, sizeof(request->type), "%s", type);
    if (request->on_body != NULL && status / 100 == 2)
        return request->on_body(request, (struct slice){bytes, count}) ? count : 0;
    buf_put(&request->answer, bytes, count < free_bytes ? count : free_bytes);
    return count <= free_bytes ? count : 0;
}

static void set_route(struct transfer *transfer)
{
    const struct outbound_proxy *proxy = transfer->request->reach->proxy;
    CURL *curl = transfer->curl;
    if (transfer->request->environment_proxy) {
        CHECK(egress_allows_all(transfer->request->reach));
        return;
    }
    if (transfer->route == ROUTE_PROXY) {
        outbound_proxy_use(proxy, curl);
        curl_easy_setopt(curl, CURLOPT_CONNECT_TO, transfer->connect_to);
        return;
    }
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, transfer);
    if (transfer->route == ROUTE_LOOKUP) {
        curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, resolved);
        curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, 1L);
        curl_easy_setopt(curl, CURLOPT_HAPPY_EYEBALLS_TIMEOUT_MS, 1L);
        if (proxy->resolves)
            curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)OPTIONAL_LOOKUP_MS);
        return;
    }
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, socket_opened);
    curl_easy_setopt(curl, CURLOPT_PREREQFUNCTION, connected);
    curl_easy_setopt(curl, CURLOPT_PREREQDATA, transfer);
}

/* libcurl's header callback for a traced request. Returns 0 to end the transfer. */
static size_t trace_header(char *line, size_t one, size_t count, void *arg)
{
    const struct transfer *transfer = arg;
    struct outgoing_trace *trace = transfer->request->trace;
    const char *local = "";
    long status = 0, port = 0;
    (void)one;
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(transfer->curl, CURLINFO_PRIMARY_PORT, &port);
    curl_easy_getinfo(transfer->curl, CURLINFO_LOCAL_IP, &local);
    snprintf(trace->local_address, sizeof(trace->local_address), "%s", local);
    trace->remote_port = (uint16_t)port;
    buf_put(trace->headers, line, count);
    return status / 100 == 1 || trace->headers->len > OUTGOING_ANSWER_BYTES_MAX ? 0 : count;
}

static void set_trace(struct transfer *transfer)
{
    curl_easy_setopt(transfer->curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(transfer->curl, CURLOPT_USERAGENT, "parley-doctor");
    curl_easy_setopt(transfer->curl, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    curl_easy_setopt(transfer->curl, CURLOPT_HEADERFUNCTION, trace_header);
    curl_easy_setopt(transfer->curl, CURLOPT_HEADERDATA, transfer);
}

static void handle_open(struct transfer_pool *pool, struct transfer *transfer)
{
    struct outgoing_request *request = transfer->request;
    long left_ms = (request->limit_ms > 0 ? request->limit_ms : OUTGOING_MS) - transfer->spent_ms;
    CURL *curl = transfer->curl = curl_easy_init();
    CHECK(curl != NULL);
    curl_easy_setopt(curl, CURLOPT_PRIVATE, transfer);
    curl_easy_setopt(curl, CURLOPT_URL, request->url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    if (request->ca_file == NULL) {
        authorities_use(curl);
    } else {
        curl_easy_setopt(curl, CURLOPT_CAINFO, request->ca_file);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
        /* Do not cache the CA file, because it may be replaced. */
        curl_easy_setopt(curl, CURLOPT_CA_CACHE_TIMEOUT, 0L);
    }
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    /* A hanging DNS lookup must not block this thread beyond the timeout. */
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
    /* Wait for an HTTP/2 connection that requests can share. Without TLS, curl would wait until the
     * first request to that host is answered, which may be never. */
    curl_easy_setopt(curl, CURLOPT_PIPEWAIT,
                     (long)slice_starts_nocase(slice_str(request->url), "https:"));
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, left_ms > 0 ? left_ms : 1L);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS,
                     request->connect_ms > 0 ? (long)request->connect_ms : CONNECT_MS);
    /* Apple asks that connections to APNs stay open. Probes keep them alive through NAT. */
    curl_easy_setopt(curl, CURLOPT_MAXAGE_CONN, (long)IDLE_S);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPINTVL, (long)PROBE_S);
    curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, (long)request->own_connection);
    curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, (long)request->own_connection);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley");
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, request->why);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, received);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, transfer);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, request->sealed ? 0L : 1L);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, request->sealed ? 0L : 2L);
    if (request->body.data != NULL) {
        curl_easy_setopt(curl, CURLOPT_POST, 1L);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)request->body.len);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->body.data);
        transfer->headers = curl_slist_append(NULL, "Expect:"); /* Do not wait for 100 Continue. */
    }
    for (size_t i = 0; request->headers != NULL && request->headers[i] != NULL; i++)
        transfer->headers = curl_slist_append(transfer->headers, request->headers[i]);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, transfer->headers);
    if (request->trace != NULL) set_trace(transfer);
    set_route(transfer);
    CHECK(curl_multi_add_handle(pool->multi, curl) == CURLM_OK);
}

static void handle_close(struct transfer_pool *pool, struct transfer *transfer)
{
    CHECK(curl_multi_remove_handle(pool->multi, transfer->curl) == CURLM_OK);
    curl_easy_cleanup(transfer->curl);
    curl_slist_free_all(transfer->headers);
    curl_slist_free_all(transfer->connect_to);
    transfer->headers = transfer->connect_to = NULL;
}

/* Requests for a user's URL never set `method`, so users cannot imitate this. */
static bool is_bucket_read(const struct outgoing_request *request)
{
    return request->method != NULL && strcmp(request->method, "GET") == 0 &&
           strstr(request->url, "&X-Amz-Signature=") != NULL;
}

static void transfer_start(struct transfer_pool *pool, struct transfer *transfer)
{
    const struct egress *reach = transfer->request->reach;
    char host[URL_HOST_BYTES];
    if (drill_is_active() && !is_bucket_read(transfer->request)) {
        snprintf(transfer->request->why, OUTGOING_WHY_BYTES, DRILL_REFUSAL);
        DL_APPEND(pool->ended, transfer);
        return;
    }
    CHECK(url_host(transfer->request->url, "http", host));
    if (outbound_proxy_applies(reach->proxy, host))
        transfer->route = egress_allows_all(reach) ? ROUTE_PROXY : ROUTE_LOOKUP;
    handle_open(pool, transfer);
    DL_APPEND(pool->in_flight, transfer);
}

/* Send the actual request after its lookup. Returns false if no allowed address was found. */
static bool transfer_after_lookup(struct transfer_pool *pool, struct transfer *transfer)
{
    const struct outbound_proxy *proxy = transfer->request->reach->proxy;
    char pin[sizeof(transfer->address) + 3];
    curl_off_t spent_us = 0;
    /* Let the proxy resolve the name only for HTTPS, where the certificate proves that the proxy
     * connected to the right server. */
    bool by_name = proxy->resolves && !is_plain(transfer) && !transfer->refused;
    bool found = transfer->address[0] != '\0';
    if (!found && !by_name) return false;
    curl_easy_getinfo(transfer->curl, CURLINFO_TOTAL_TIME_T, &spent_us);
    handle_close(pool, transfer);
    transfer->spent_ms = (long)(spent_us / 1000);
    transfer->refused = false;
    transfer->route =
        found && !outbound_proxy_applies(proxy, transfer->address) ? ROUTE_DIRECT : ROUTE_PROXY;
    snprintf(pin, sizeof(pin), "::%s:", transfer->address);
    if (!by_name) {
        transfer->connect_to = curl_slist_append(NULL, pin);
        CHECK(transfer->connect_to != NULL);
    }
    handle_open(pool, transfer);
    return true;
}

static void transfer_finish(struct transfer_pool *pool, struct transfer *transfer, CURLcode code)
{
    struct outgoing_request *request = transfer->request;
    long status = 0;
    curl_off_t wait_s = 0, took_us = 0;
    const char *redirect_url = NULL;
    curl_easy_getinfo(transfer->curl, CURLINFO_REDIRECT_URL, &redirect_url);
    if (redirect_url != NULL && request->redirect_url != NULL)
        buf_put(request->redirect_url, redirect_url, strlen(redirect_url) + 1);
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(transfer->curl, CURLINFO_RETRY_AFTER, &wait_s);
    curl_easy_getinfo(transfer->curl, CURLINFO_TOTAL_TIME_T, &took_us);
    request->elapsed_ms = (uint32_t)(took_us / 1000);
    request->unconnected =
        transfer->refused || code == CURLE_COULDNT_CONNECT || code == CURLE_COULDNT_RESOLVE_HOST;
    request->truncated = code == CURLE_WRITE_ERROR;
    bool answered = code == CURLE_OK || (code == CURLE_WRITE_ERROR && status > 0);
    if (transfer->route == ROUTE_PROXY &&
        outbound_proxy_failed(request->reach->proxy, transfer->curl, (int)code, request->why,
                              sizeof(request->why)))
        answered = false;
    handle_close(pool, transfer);
    request->status = answered ? (int)status : -1;
    request->retry_after_ms = (uint64_t)wait_s * 1000;
    if (answered)
        request->why[0] = '\0';
    else if (transfer->refused)
        snprintf(request->why, sizeof(request->why),
                 "the URL is not https or not on the public internet; see the settings "
                 "allow-user-network and allow-network");
    else if (transfer->route == ROUTE_LOOKUP && !pool->stopping)
        snprintf(request->why, sizeof(request->why),
                 "cannot resolve the server's name; if only the outbound proxy can resolve public "
                 "names, set outbound-proxy-dns = proxy");
    else if (request->why[0] == '\0')
        snprintf(request->why, sizeof(request->why), "%s", curl_easy_strerror(code));
    DL_DELETE(pool->in_flight, transfer);
    DL_APPEND(pool->ended, transfer);
}

/* ---- the transfer loop ---- */

void transfer_pool_add(struct transfer_pool *pool, struct transfer *transfer)
{
    pthread_mutex_lock(&pool->mutex);
    DL_APPEND(pool->submitted, transfer);
    pthread_mutex_unlock(&pool->mutex);
    CHECK(curl_multi_wakeup(pool->multi) == CURLM_OK);
}

void transfer_pool_stop(struct transfer_pool *pool)
{
    pool->stopping = true;
    CHECK(curl_multi_wakeup(pool->multi) == CURLM_OK);
}

static void start_submitted(struct transfer_pool *pool)
{
    pthread_mutex_lock(&pool->mutex);
    struct transfer *submitted = pool->submitted, *transfer, *after;
    pool->submitted = NULL;
    pthread_mutex_unlock(&pool->mutex);
    DL_FOREACH_SAFE(submitted, transfer, after)
    {
        DL_DELETE(submitted, transfer);
        transfer_start(pool, transfer);
    }
}

void transfer_pool_run(struct transfer_pool *pool)
{
    int running, left;
    while (!pool->stopping) {
        start_submitted(pool);
        CHECK(curl_multi_perform(pool->multi, &running) == CURLM_OK);
        CURLMsg *message;
        while ((message = curl_multi_info_read(pool->multi, &left)) != NULL) {
            struct transfer *transfer = NULL;
            if (message->msg != CURLMSG_DONE) continue;
            curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
            if (transfer->route != ROUTE_LOOKUP || !transfer_after_lookup(pool, transfer))
                transfer_finish(pool, transfer, message->data.result);
        }
        if (pool->ended != NULL || pool->in_flight == NULL) return;
        CHECK(curl_multi_poll(pool->multi, NULL, 0, WAIT_MS, NULL) == CURLM_OK);
    }
}

static void cancel_all(struct transfer_pool *pool)
{
    struct transfer *transfer, *after;
    start_submitted(pool);
    DL_FOREACH_SAFE(pool->in_flight, transfer, after)
    {
        snprintf(transfer->request->why, OUTGOING_WHY_BYTES, "%s", OUTGOING_SHUTDOWN);
        transfer_finish(pool, transfer, CURLE_ABORTED_BY_CALLBACK);
    }
}

struct transfer *transfer_pool_collect(struct transfer_pool *pool)
{
    if (pool->stopping) cancel_all(pool);
    struct transfer *ended = pool->ended;
    pool->ended = NULL;
    return ended;
}
