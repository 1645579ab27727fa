/* chatd/doctor/tcp_probe.c -- see tcp_probe.h. It connects with libcurl, so that report.c
 * recognizes the error messages. */
#include "chatd/doctor/tcp_probe.h"

#include <curl/curl.h>
#include <poll.h>

#include "raft/http/authorities.h"

enum { CONNECT_MS = 5000, TIMEOUT_MS = 8000 };

static bool fail(struct tcp_probe *probe, const char *error)
{
    probe->error = error;
    return false;
}

bool tcp_probe_connect(struct task *task, struct tcp_probe *probe, const char *url)
{
    char *error = task_alloc(task, CURL_ERROR_SIZE);
    CURL *curl = probe->curl = curl_easy_init();
    CHECK(curl != NULL);
    task_defer(task, curl_easy_cleanup, curl);
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_URL, url);
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)TIMEOUT_MS);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L);
    curl_easy_setopt(curl, CURLOPT_SSL_ENABLE_ALPN, 0L); /* ALPN would announce HTTP. */
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error);
    CURLcode code = curl_easy_perform(curl);
    curl_easy_getinfo(curl, CURLINFO_PRIMARY_IP, &probe->address);
    return code == CURLE_OK || fail(probe, error[0] != '\0' ? error : curl_easy_strerror(code));
}

bool tcp_probe_write(struct tcp_probe *probe, struct slice bytes)
{
    size_t sent = 0;
    CURLcode code = curl_easy_send(probe->curl, bytes.data, bytes.len, &sent);
    return (code == CURLE_OK && sent == bytes.len) ||
           fail(probe, "the server closed the connection");
}

bool tcp_probe_read(struct tcp_probe *probe, size_t bytes, struct buf *out)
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
