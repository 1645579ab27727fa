/* chatd/net/outgoing_transfer.c -- see outgoing_impl.h. Calls libcurl.
 *
 * The threads share only the list of new requests. The other state needs no lock, because the loop
 * accesses it only after asker_run has returned.
 *
 * On a direct connection, the egress rules are checked on the socket's address. Through a proxy
 * that address is the proxy's, so a lookup comes first: a transfer that resolves the server's name
 * and opens no socket. The proxy is then given the address that passed the check. If it were given
 * the name, its own lookup could return a different address (DNS rebinding). */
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

enum {
    WAIT_MS = 1000, /* The poll timeout. libcurl wakes earlier on activity. */
    CONNECT_MS = 5000,
    /* The DNS timeout when the proxy resolves names, since local DNS may then never respond. */
    OPTIONAL_LOOKUP_MS = 1000,
    IDLE_CONNS_MAX = 32, /* Idle connections kept for reuse. */
    IDLE_S = 3600,       /* How long an idle connection is kept. */
    PROBE_S = 15,        /* The TCP keepalive interval. Probes begin after a minute. */
};

struct asker {
    CURLM *multi;
    pthread_mutex_t mutex;
    struct errand *begun; /* New requests from the event loop. Guarded by `mutex`. */
    atomic_bool stopping;
    struct errand *under_way, *ended;
};

struct asker *asker_create(void)
{
    struct asker *asker = mem_zero(sizeof(*asker));
    asker->multi = curl_multi_init();
    CHECK(asker->multi != NULL && pthread_mutex_init(&asker->mutex, NULL) == 0);
    curl_multi_setopt(asker->multi, CURLMOPT_MAXCONNECTS, (long)IDLE_CONNS_MAX);
    return asker;
}

void asker_destroy(struct asker *asker)
{
    CHECK(asker->begun == NULL && asker->under_way == NULL && asker->ended == NULL);
    CHECK(curl_multi_cleanup(asker->multi) == CURLM_OK);
    CHECK(pthread_mutex_destroy(&asker->mutex) == 0);
    free(asker);
}

/* ---- one request ---- */

static bool is_plain(const struct errand *errand)
{
    return starts_with(errand->request->url, "http:");
}

static bool allowed(struct errand *errand, const struct sockaddr *address)
{
    errand->refused = !egress_allows(errand->request->reach, address, is_plain(errand));
    return !errand->refused;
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
    struct errand *errand = arg;
    const void *at = &address->addr;
    char text[INET6_ADDRSTRLEN];
    bool ipv4 = address->family == AF_INET;
    (void)purpose;
    if (!egress_allows(errand->request->reach, at, is_plain(errand))) {
        errand->refused = true;
    } else if (errand->address[0] == '\0' || (ipv4 && errand->address[0] == '[')) {
        const void *bytes = ipv4 ? (const void *)&((const struct sockaddr_in *)at)->sin_addr
                                 : &((const struct sockaddr_in6 *)at)->sin6_addr;
        CHECK(inet_ntop(address->family, bytes, text, sizeof(text)) != NULL);
        snprintf(errand->address, sizeof(errand->address), ipv4 ? "%s" : "[%s]", text);
    }
    return CURL_SOCKET_BAD;
}

/* libcurl's write callback. Returns less than `count` to abort a response that is too long. */
static size_t received(char *bytes, size_t one, size_t count, void *arg)
{
    struct errand *errand = arg;
    struct outgoing_request *request = errand->request;
    size_t most = request->bytes_max > 0 ? request->bytes_max : OUTGOING_ANSWER_BYTES_MAX;
    size_t room = most - request->answer.len;
    const char *type = NULL;
    long status = 0;
    (void)one; /* Always 1. */
    curl_easy_getinfo(errand->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(errand->curl, CURLINFO_CONTENT_TYPE, &type);
    if (type != NULL && request->type[0] == '\0')
        snprintf(request->type, sizeof(request->type), "%s", type);
    if (request->took != NULL && status / 100 == 2)
        return request->took(request, (struct slice){bytes, count}) ? count : 0;
    buf_put(&request->answer, bytes, count < room ? count : room);
    return count <= room ? count : 0;
}

static void set_route(struct errand *errand)
{
    const struct outbound_proxy *proxy = errand->request->reach->proxy;
    CURL *curl = errand->curl;
    if (errand->route == ROUTE_ENVIRONMENT) return;
    if (errand->route == ROUTE_PROXY) {
        outbound_proxy_use(proxy, curl);
        curl_easy_setopt(curl, CURLOPT_CONNECT_TO, errand->connect_to);
        return;
    }
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, errand);
    if (errand->route == ROUTE_LOOKUP) {
        curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, resolved);
        curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, 1L);
        curl_easy_setopt(curl, CURLOPT_HAPPY_EYEBALLS_TIMEOUT_MS, 1L);
        if (proxy->resolves)
            curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)OPTIONAL_LOOKUP_MS);
        return;
    }
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, socket_opened);
    curl_easy_setopt(curl, CURLOPT_PREREQFUNCTION, connected);
    curl_easy_setopt(curl, CURLOPT_PREREQDATA, errand);
}

static void set_credentials(const struct errand *errand)
{
    CURL *curl = errand->curl;
    if (errand->bearer != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, (long)CURLAUTH_BEARER);
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, errand->bearer);
    } else if (errand->user != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, (long)CURLAUTH_BASIC);
        curl_easy_setopt(curl, CURLOPT_USERNAME, errand->user);
        curl_easy_setopt(curl, CURLOPT_PASSWORD, errand->password);
    }
}

static void transfer_begin(struct asker *asker, struct errand *errand)
{
    struct outgoing_request *request = errand->request;
    long left_ms = (request->limit_ms > 0 ? request->limit_ms : OUTGOING_MS) - errand->spent_ms;
    CURL *curl = errand->curl = curl_easy_init();
    CHECK(curl != NULL);
    curl_easy_setopt(curl, CURLOPT_PRIVATE, errand);
    curl_easy_setopt(curl, CURLOPT_URL, request->url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    if (request->ca_file == NULL) {
        authorities_use(curl);
    } else {
        curl_easy_setopt(curl, CURLOPT_CAINFO, request->ca_file);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
        curl_easy_setopt(curl, CURLOPT_CA_CACHE_TIMEOUT, 0L); /* The file may be replaced. */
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
                     errand->connect_ms > 0 ? errand->connect_ms : CONNECT_MS);
    /* Apple asks that connections to APNs stay open. Probes keep them alive through NAT. */
    curl_easy_setopt(curl, CURLOPT_MAXAGE_CONN, (long)IDLE_S);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPINTVL, (long)PROBE_S);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley");
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, request->why);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, received);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, errand);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, request->sealed ? 0L : 1L);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, request->sealed ? 0L : 2L);
    if (request->body.data != NULL) {
        curl_easy_setopt(curl, CURLOPT_POST, 1L);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)request->body.len);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->body.data);
        errand->headers = curl_slist_append(NULL, "Expect:"); /* Do not wait for 100 Continue. */
    }
    for (size_t i = 0; request->headers != NULL && request->headers[i] != NULL; i++)
        errand->headers = curl_slist_append(errand->headers, request->headers[i]);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, errand->headers);
    set_credentials(errand);
    set_route(errand);
    CHECK(curl_multi_add_handle(asker->multi, curl) == CURLM_OK);
}

static void transfer_free(struct asker *asker, struct errand *errand)
{
    CHECK(curl_multi_remove_handle(asker->multi, errand->curl) == CURLM_OK);
    curl_easy_cleanup(errand->curl);
    curl_slist_free_all(errand->headers);
    curl_slist_free_all(errand->connect_to);
    errand->headers = errand->connect_to = NULL;
}

static void errand_ask(struct asker *asker, struct errand *errand)
{
    const struct egress *reach = errand->request->reach;
    char host[URL_HOST_BYTES];
    CHECK(url_host(errand->request->url, "http", host));
    if (outbound_proxy_serves(reach->proxy, host))
        errand->route = egress_allows_all(reach) ? ROUTE_PROXY : ROUTE_LOOKUP;
    transfer_begin(asker, errand);
    DL_APPEND(asker->under_way, errand);
}

/* Send the actual request after its lookup. Returns false if no allowed address was found. */
static bool errand_go_on(struct asker *asker, struct errand *errand)
{
    const struct outbound_proxy *proxy = errand->request->reach->proxy;
    char pin[sizeof(errand->address) + 3];
    curl_off_t spent_us = 0;
    /* Let the proxy resolve the name only for HTTPS, where the certificate proves that the proxy
     * connected to the right server. */
    bool by_name = proxy->resolves && !is_plain(errand) && !errand->refused;
    bool found = errand->address[0] != '\0';
    if (!found && !by_name) return false;
    curl_easy_getinfo(errand->curl, CURLINFO_TOTAL_TIME_T, &spent_us);
    transfer_free(asker, errand);
    errand->spent_ms = (long)(spent_us / 1000);
    errand->refused = false;
    errand->route =
        found && !outbound_proxy_serves(proxy, errand->address) ? ROUTE_DIRECT : ROUTE_PROXY;
    snprintf(pin, sizeof(pin), "::%s:", errand->address);
    if (!by_name) {
        errand->connect_to = curl_slist_append(NULL, pin);
        CHECK(errand->connect_to != NULL);
    }
    transfer_begin(asker, errand);
    return true;
}

static void errand_end(struct asker *asker, struct errand *errand, CURLcode code)
{
    struct outgoing_request *request = errand->request;
    long status = 0;
    curl_off_t wait_s = 0, took_us = 0;
    const char *moved = NULL;
    curl_easy_getinfo(errand->curl, CURLINFO_REDIRECT_URL, &moved);
    if (moved != NULL && request->moved != NULL) buf_put(request->moved, moved, strlen(moved) + 1);
    curl_easy_getinfo(errand->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(errand->curl, CURLINFO_RETRY_AFTER, &wait_s);
    curl_easy_getinfo(errand->curl, CURLINFO_TOTAL_TIME_T, &took_us);
    errand->took_ms = (long)(took_us / 1000);
    errand->truncated = code == CURLE_WRITE_ERROR;
    bool answered = code == CURLE_OK || (code == CURLE_WRITE_ERROR && status > 0);
    if (errand->route == ROUTE_PROXY &&
        outbound_proxy_failed(request->reach->proxy, errand->curl, (int)code, request->why,
                              sizeof(request->why)))
        answered = false;
    transfer_free(asker, errand);
    request->status = answered ? (int)status : -1;
    request->retry_after_ms = (uint64_t)wait_s * 1000;
    if (answered)
        request->why[0] = '\0';
    else if (errand->refused)
        snprintf(request->why, sizeof(request->why),
                 "the URL is not https or not on the public internet; see the reach option");
    else if (errand->route == ROUTE_LOOKUP && !asker->stopping)
        snprintf(request->why, sizeof(request->why),
                 "cannot resolve the server's name; if only the outbound proxy can resolve public "
                 "names, set outbound-proxy-dns = proxy");
    else if (request->why[0] == '\0')
        snprintf(request->why, sizeof(request->why), "%s", curl_easy_strerror(code));
    DL_DELETE(asker->under_way, errand);
    DL_APPEND(asker->ended, errand);
}

/* ---- the transfer loop ---- */

void asker_begin(struct asker *asker, struct errand *errand)
{
    pthread_mutex_lock(&asker->mutex);
    DL_APPEND(asker->begun, errand);
    pthread_mutex_unlock(&asker->mutex);
    CHECK(curl_multi_wakeup(asker->multi) == CURLM_OK);
}

void asker_stop(struct asker *asker)
{
    asker->stopping = true;
    CHECK(curl_multi_wakeup(asker->multi) == CURLM_OK);
}

static void take_begun(struct asker *asker)
{
    pthread_mutex_lock(&asker->mutex);
    struct errand *begun = asker->begun, *errand, *after;
    asker->begun = NULL;
    pthread_mutex_unlock(&asker->mutex);
    DL_FOREACH_SAFE(begun, errand, after)
    {
        DL_DELETE(begun, errand);
        errand_ask(asker, errand);
    }
}

void asker_run(struct asker *asker)
{
    int running, left;
    while (!asker->stopping) {
        take_begun(asker);
        CHECK(curl_multi_perform(asker->multi, &running) == CURLM_OK);
        CURLMsg *said;
        while ((said = curl_multi_info_read(asker->multi, &left)) != NULL) {
            struct errand *errand = NULL;
            if (said->msg != CURLMSG_DONE) continue;
            curl_easy_getinfo(said->easy_handle, CURLINFO_PRIVATE, &errand);
            if (errand->route != ROUTE_LOOKUP || !errand_go_on(asker, errand))
                errand_end(asker, errand, said->data.result);
        }
        if (asker->ended != NULL || asker->under_way == NULL) return;
        CHECK(curl_multi_poll(asker->multi, NULL, 0, WAIT_MS, NULL) == CURLM_OK);
    }
}

static void give_up(struct asker *asker)
{
    struct errand *errand, *after;
    take_begun(asker);
    DL_FOREACH_SAFE(asker->under_way, errand, after)
    {
        snprintf(errand->request->why, OUTGOING_WHY_BYTES, "%s", OUTGOING_STOPS);
        errand_end(asker, errand, CURLE_ABORTED_BY_CALLBACK);
    }
}

struct errand *asker_ended(struct asker *asker)
{
    if (asker->stopping) give_up(asker);
    struct errand *ended = asker->ended;
    asker->ended = NULL;
    return ended;
}

void asker_perform(struct asker *asker, struct errand *errand)
{
    errand_ask(asker, errand);
    asker_run(asker);
    CHECK(asker_ended(asker) == errand);
}
