/* raft/http/outbound_proxy.c -- see outbound_proxy.h. Calls libcurl. */
#include "raft/http/outbound_proxy.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "log/base/bytes.h"
#include "raft/http/network.h"
#include "raft/http/url.h"
#include "raft/program/small_file.h"

enum { LOGIN_BYTES_MAX = 1024 };

/* ---- settings ---- */

/* Append the URL component `which` to `out`. Returns false if the URL has no such component. */
static bool put_part(CURLU *parts, CURLUPart which, struct buf *out)
{
    char *text = NULL;
    bool found = curl_url_get(parts, which, &text, CURLU_DEFAULT_PORT) == CURLUE_OK;
    if (found) buf_str(out, text);
    curl_free(text);
    return found;
}

/* Replace *field with a NUL-terminated copy of `text`, and empty `text`. */
static void replace(char **field, struct buf *text)
{
    free(*field);
    *field = mem_string(buf_bytes(text));
    text->len = 0;
}

int outbound_proxy_set_url(struct outbound_proxy *proxy, const char *url)
{
    struct buf text = {0};
    CURLU *parts = curl_url();
    CHECK(parts != NULL);
    /* Reject ? and #: in a password, they would make the username parse as the host. */
    bool valid = strpbrk(url, "?#") == NULL &&
                 curl_url_set(parts, CURLUPART_URL, url, CURLU_GUESS_SCHEME) == CURLUE_OK &&
                 put_part(parts, CURLUPART_SCHEME, &text) && put_part(parts, CURLUPART_PATH, &text);
    bool tls = slice_is(buf_bytes(&text), "https/");
    valid = valid && (tls || slice_is(buf_bytes(&text), "http/"));
    if (valid) {
        buf_keep(&text, slice_str(tls ? "https://" : "http://"));
        (void)put_part(parts, CURLUPART_HOST, &text);
        buf_u8(&text, ':');
        (void)put_part(parts, CURLUPART_PORT, &text);
        replace(&proxy->url, &text);
        if (proxy->login_from_url) {
            free(proxy->login);
            proxy->login = NULL;
        }
    }
    if (valid && put_part(parts, CURLUPART_USER, &text)) {
        proxy->login_from_url = true;
        buf_u8(&text, ':');
        (void)put_part(parts, CURLUPART_PASSWORD, &text);
        replace(&proxy->login, &text);
    }
    curl_url_cleanup(parts);
    buf_free(&text);
    return valid ? 0 : -1;
}

int outbound_proxy_read_login(struct outbound_proxy *proxy, const char *path)
{
    char memory[LOGIN_BYTES_MAX];
    struct slice password;
    if (!small_file_secret(path, memory, sizeof(memory), &password)) return -1;
    secret_warn_of_spaces(path, password);
    if (memchr(password.data, ':', password.len) == NULL ||
        memchr(password.data, '\n', password.len) != NULL ||
        memchr(password.data, '\0', password.len) != NULL)
        return -1;
    struct buf text = {0};
    buf_percent(&text, slice_split(&password, ':'), "");
    buf_u8(&text, ':');
    buf_percent(&text, password, "");
    replace(&proxy->login, &text);
    proxy->login_from_url = false;
    buf_free(&text);
    return 0;
}

/* example.org, .example.org and *.example.org all mean that domain and its subdomains. */
static const char *domain_of(const char *exception)
{
    return exception + (starts_with(exception, "*.") ? 2 : exception[0] == '.');
}

bool outbound_exception_valid(const char *text)
{
    struct network network;
    if (strcmp(text, "*") == 0 || network_parse(text, &network) == 0) return true;
    const char *domain = domain_of(text), *end = domain;
    while (is_alnum(*end) || *end == '-' || *end == '_' || *end == '.')
        end++;
    return end > domain && *end == '\0';
}

void outbound_proxy_free(struct outbound_proxy *proxy)
{
    free(proxy->url);
    free(proxy->login);
    for (size_t i = 0; i < proxy->exceptions_count; i++)
        free(proxy->exceptions[i]);
    *proxy = (struct outbound_proxy){.url = NULL};
}

/* ---- requests ---- */

static bool matches(const char *exception, const char *host)
{
    struct network network, address;
    if (strcmp(exception, "*") == 0) return true;
    if (address_parse(slice_str(host), &address) == 0)
        return network_parse(exception, &network) == 0 && network_has(&network, address.address);
    const char *domain = domain_of(exception);
    size_t len = strlen(host), domain_len = strlen(domain);
    if (len < domain_len || strcasecmp(host + len - domain_len, domain) != 0) return false;
    return len == domain_len || host[len - domain_len - 1] == '.';
}

static bool is_loopback(const char *host)
{
    return matches("localhost", host) || matches("127.0.0.0/8", host) || matches("::1", host);
}

bool outbound_proxy_applies(const struct outbound_proxy *proxy, const char *host)
{
    char own[URL_HOST_BYTES];
    if (proxy == NULL || proxy->url == NULL) return false;
    for (size_t i = 0; i < proxy->exceptions_count; i++)
        if (matches(proxy->exceptions[i], host)) return false;
    /* A proxy on another machine would connect to its own loopback address, not to ours. */
    return !is_loopback(host) || (url_host(proxy->url, "http", own) && is_loopback(own));
}

void outbound_proxy_use(const struct outbound_proxy *proxy, void *curl)
{
    curl_easy_setopt(curl, CURLOPT_PROXY, proxy->url);
    curl_easy_setopt(curl, CURLOPT_NOPROXY, "");
    if (proxy->login != NULL) curl_easy_setopt(curl, CURLOPT_PROXYUSERPWD, proxy->login);
}

bool outbound_proxy_failed(const struct outbound_proxy *proxy, void *curl, int code, char *why,
                           size_t why_bytes)
{
    long status = 0, tunnel = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &tunnel);
    /* tinyproxy answers a wrong password with 401. */
    if (status == 407 || tunnel == 407 || tunnel == 401)
        snprintf(why, why_bytes, "the outbound proxy %s; check outbound-proxy-login",
                 proxy->login == NULL ? "requires a login" : "rejected the login");
    else if (tunnel >= 300)
        snprintf(why, why_bytes, "the outbound proxy %s the server (status %ld); see its log",
                 tunnel < 500 ? "does not allow connections to" : "cannot connect to", tunnel);
    else if (code == CURLE_COULDNT_RESOLVE_PROXY || code == CURLE_COULDNT_CONNECT)
        snprintf(why, why_bytes, "cannot connect to the outbound proxy; check outbound-proxy");
    else
        return false;
    return true;
}
