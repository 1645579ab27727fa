/* chatd/doctor/probe.c -- see probe.h. Calls libcurl. */
#include "chatd/doctor/probe.h"

#include <curl/curl.h>
#include <poll.h>
#include <stdio.h>

#include "log/base/bytes.h"
#include "raft/http/authorities.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"

enum {
    TIMEOUT_MS = 8000, /* A reverse proxy may first wait for a front-end that is down. */
    CONNECT_MS = 5000, /* With its own limit, libcurl reports that it was TLS that timed out. */
    BODY_BYTES_MAX = 64 * 1024,
};
_Static_assert(PROBE_ERROR_BYTES >= CURL_ERROR_SIZE, "libcurl writes its errors there");

static void free_curl(void *curl)
{
    curl_easy_cleanup(curl);
}

static CURL *open_curl(struct task *task, struct probe *probe)
{
    char host[URL_HOST_BYTES];
    CURL *curl = probe->curl = curl_easy_init();
    CHECK(curl != NULL);
    task_defer(task, free_curl, curl);
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_URL, probe->url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (url_host(probe->url, "http", host) && outbound_proxy_applies(probe->proxy, host))
        outbound_proxy_use(probe->proxy, curl);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)TIMEOUT_MS);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    return curl;
}

static bool fail(struct probe *probe, const char *error)
{
    snprintf(probe->error, sizeof(probe->error), "%s", error);
    return false;
}

static const char *copy_info(struct task *task, CURL *curl, CURLINFO info)
{
    const char *text = NULL;
    curl_easy_getinfo(curl, info, &text);
    return task_format(task, "%s", text != NULL ? text : "").data;
}

static bool perform(struct task *task, struct probe *probe)
{
    CURL *curl = probe->curl;
    long port = 0;
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, probe->error);
    CURLcode code = curl_easy_perform(curl);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, NULL); /* The handle outlives the probe. */
    curl_easy_getinfo(curl, CURLINFO_PRIMARY_PORT, &port);
    probe->port = (uint16_t)port;
    probe->address = copy_info(task, curl, CURLINFO_PRIMARY_IP);
    probe->local_address = copy_info(task, curl, CURLINFO_LOCAL_IP);
    if (code != CURLE_OK && probe->error[0] == '\0') return fail(probe, curl_easy_strerror(code));
    return code == CURLE_OK || code == CURLE_WRITE_ERROR; /* Our callbacks cause the latter. */
}

/* ---- HTTP ---- */

/* The request ends at a 1xx, because neither a WebSocket nor an upload follows. */
static size_t on_header(char *line, size_t one, size_t bytes, void *arg)
{
    struct probe *probe = arg;
    long status = 0;
    (void)line, (void)one;
    curl_easy_getinfo(probe->curl, CURLINFO_RESPONSE_CODE, &status);
    probe->status = (int)status;
    return status / 100 == 1 ? 0 : bytes;
}

static size_t on_body(char *data, size_t one, size_t bytes, void *arg)
{
    struct buf *body = arg;
    (void)one;
    if (body->len + bytes > BODY_BYTES_MAX) return 0;
    buf_put(body, data, bytes);
    return bytes;
}

bool probe_request(struct task *task, struct probe *probe)
{
    CURL *curl = open_curl(task, probe);
    struct buf *body = task_buf(task);
    struct curl_slist *headers = NULL;
    for (size_t i = 0; probe->headers != NULL && probe->headers[i] != NULL; i++)
        headers = curl_slist_append(headers, probe->headers[i]);
    curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, probe->method);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley-doctor");
    curl_easy_setopt(curl, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(curl, CURLOPT_HEADERDATA, probe);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, body);
    bool answered = perform(task, probe);
    curl_slist_free_all(headers);
    buf_u8(body, 0);
    probe->body = (const char *)body->data;
    return answered;
}

const char *probe_header(const struct probe *probe, const char *name)
{
    struct curl_header *header;
    CURLHcode code = curl_easy_header(probe->curl, name, 0, CURLH_HEADER, -1, &header);
    return code == CURLHE_OK ? header->value : "";
}

/* ---- other protocols ---- */

bool probe_connect(struct task *task, struct probe *probe)
{
    CURL *curl = open_curl(task, probe);
    curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L);
    curl_easy_setopt(curl, CURLOPT_SSL_ENABLE_ALPN, 0L); /* It would announce HTTP. */
    return perform(task, probe);
}

bool probe_write(struct probe *probe, struct slice bytes)
{
    size_t sent = 0;
    CURLcode code = curl_easy_send(probe->curl, bytes.data, bytes.len, &sent);
    return (code == CURLE_OK && sent == bytes.len) ||
           fail(probe, "the server closed the connection");
}

bool probe_read(struct probe *probe, size_t bytes, struct buf *out)
{
    struct pollfd readable = {.events = POLLIN};
    curl_easy_getinfo(probe->curl, CURLINFO_ACTIVESOCKET, &readable.fd);
    buf_reserve(out, bytes);
    for (size_t end = out->len + bytes; out->len < end;) {
        size_t got = 0;
        CURLcode code = curl_easy_recv(probe->curl, out->data + out->len, end - out->len, &got);
        if (code != CURLE_AGAIN && got == 0) return fail(probe, "the server closed the connection");
        if (code == CURLE_AGAIN && poll(&readable, 1, TIMEOUT_MS) <= 0)
            return fail(probe, "timed out waiting for a response");
        out->len += got;
    }
    return true;
}
