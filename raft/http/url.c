/* raft/http/url.c -- see url.h. Calls libcurl. */
#include "raft/http/url.h"

#include <curl/curl.h>
#include <stdlib.h>

#include "log/base/bytes.h"

bool url_host(const char *url, const char *scheme, char host[URL_HOST_BYTES])
{
    CURLU *parts = curl_url();
    char *found = NULL;
    size_t len = strlen(scheme);
    CHECK(parts != NULL);
    bool known =
        strncmp(url, scheme, len) == 0 && starts_with(url + len + (url[len] == 's'), "://");
    if (known && curl_url_set(parts, CURLUPART_URL, url, CURLU_DISALLOW_USER) == CURLUE_OK)
        (void)curl_url_get(parts, CURLUPART_HOST, &found, 0);
    bool good = found != NULL && strlen(found) < URL_HOST_BYTES;
    for (size_t i = 0; good && (i == 0 || found[i - 1] != '\0'); i++)
        host[i] = (char)(found[i] >= 'A' && found[i] <= 'Z' ? found[i] + 'a' - 'A' : found[i]);
    curl_free(found);
    curl_url_cleanup(parts);
    return good;
}

bool url_follow(struct buf *url, struct slice to)
{
    CURLU *parts = curl_url();
    char *text = mem_string(to), *found = NULL;
    CHECK(parts != NULL);
    if (url->len > 0) (void)curl_url_set(parts, CURLUPART_URL, (const char *)url->data, 0);
    if (to.len > 0 && curl_url_set(parts, CURLUPART_URL, text, CURLU_ALLOW_SPACE) == CURLUE_OK)
        (void)curl_url_get(parts, CURLUPART_URL, &found, CURLU_URLENCODE);
    bool good = found != NULL;
    if (good) buf_keep(url, (struct slice){found, strlen(found) + 1});
    curl_free(found);
    curl_url_cleanup(parts);
    free(text);
    return good;
}

enum url_locality url_locality(const char *url, const char *scheme)
{
    static const char *const LOCAL_HOSTS[] = {"127.0.0.1", "localhost", "[::1]"};
    char host[URL_HOST_BYTES];
    if (!url_host(url, scheme, host)) return URL_INVALID;
    for (size_t i = 0; i < ARRAY_COUNT(LOCAL_HOSTS); i++)
        if (strcmp(host, LOCAL_HOSTS[i]) == 0) return URL_LOCAL;
    return URL_REMOTE;
}
