/* chatd/net/bucket.c -- see bucket.h. Calls OpenSSL. */
#include "chatd/net/bucket.h"

#include <ctype.h>
#include <openssl/hmac.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/net/url.h"
#include "log/base/sha.h"

#define UNRESERVED "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~"
#define ALGORITHM "AWS4-HMAC-SHA256"

/* ---- settings ---- */

int bucket_set_url(struct bucket *bucket, const char *url)
{
    char host[URL_HOST_BYTES];
    if (!url_host(url, "http", host)) return -1;
    const char *path = strchrnul(strstr(url, "://") + 3, '/');
    size_t len = (size_t)(path - url), path_len = strlen(path);
    if (strcspn(url, "?#%") < len || strspn(path, UNRESERVED "/") < path_len) return -1;
    /* The host is signed as browsers send it. */
    const char *port = url[4] == 's' ? ":443" : ":80";
    if (strncmp(path - strlen(port), port, strlen(port)) == 0) len -= strlen(port);
    free(bucket->origin);
    bucket->origin = mem_string((struct slice){url, len});
    for (char *at = bucket->origin; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    while (path_len > 0 && path[path_len - 1] == '/')
        path_len--;
    free(bucket->path);
    bucket->path = mem_string((struct slice){path, path_len + 1});
    bucket->path[path_len] = '/';
    return 0;
}

int bucket_set_login(struct bucket *bucket, struct slice text)
{
    const char *from = text.len == 0 ? "" : text.data;
    size_t len = 0, at = text.len >= 3 && memcmp(from, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    while (text.len > at && isspace((unsigned char)from[text.len - 1]))
        text.len--;
    char *login = mem_zero(text.len + 1);
    for (; at < text.len && (unsigned char)from[at] >= ' '; at++)
        if (from[at] != ' ') login[len++] = from[at];
    const char *colon = strchr(login, ':');
    free(bucket->login);
    bucket->login = login;
    return at == text.len && colon != NULL && colon > login && colon[1] != '\0' ? 0 : -1;
}

void bucket_free(struct bucket *bucket)
{
    free(bucket->origin);
    free(bucket->path);
    free(bucket->region);
    free(bucket->login);
    *bucket = (struct bucket){.origin = NULL};
}

/* ---- links ---- */

static void put(struct buf *out, const char *format, ...) PRINTF_LIKE(2, 3);
static void put(struct buf *out, const char *format, ...)
{
    va_list list;
    char *text;
    va_start(list, format);
    int len = vasprintf(&text, format, list);
    va_end(list);
    CHECK(len >= 0);
    buf_put(out, text, (size_t)len);
    free(text);
}

static void put_escaped(struct buf *out, struct slice text)
{
    const uint8_t *bytes = text.data;
    for (size_t i = 0; i < text.len; i++) {
        if (bytes[i] != 0 && strchr(UNRESERVED, bytes[i]) != NULL)
            buf_u8(out, bytes[i]);
        else
            put(out, "%%%02X", bytes[i]);
    }
}

static void put_hex(struct buf *out, const uint8_t digest[SHA_BYTES])
{
    static const char DIGITS[] = "0123456789abcdef";
    for (size_t i = 0; i < (size_t)2 * SHA_BYTES; i++)
        buf_u8(out, (uint8_t)DIGITS[i % 2 == 0 ? digest[i / 2] >> 4 : digest[i / 2] & 15]);
}

/* key becomes the HMAC of text by it. */
static void key_next(struct buf *key, struct slice text)
{
    uint8_t next[SHA_BYTES];
    CHECK(HMAC(EVP_sha256(), key->data, (int)key->len, text.data, text.len, next, NULL) != NULL);
    key->len = 0;
    buf_put(key, next, sizeof(next));
}

/* What a signature is made with. */
struct signing {
    char time[sizeof("20261224T183000Z")];
    const char *region, *secret;
    struct buf scope;
};

static void put_signature(const struct signing *signing, struct slice request, struct buf *out)
{
    struct buf text = {0}, key = {0};
    uint8_t digest[SHA_BYTES];
    CHECK(EVP_Digest(request.data, request.len, digest, NULL, EVP_sha256(), NULL) == 1);
    put(&text, ALGORITHM "\n%s\n%.*s\n", signing->time, (int)signing->scope.len,
        (const char *)signing->scope.data);
    put_hex(&text, digest);
    put(&key, "AWS4%s", signing->secret);
    key_next(&key, (struct slice){signing->time, 8});
    key_next(&key, slice_str(signing->region));
    key_next(&key, slice_str("s3"));
    key_next(&key, slice_str("aws4_request"));
    key_next(&key, buf_bytes(&text));
    put_hex(out, key.data);
    buf_free(&text);
    buf_free(&key);
}

bool bucket_guards(const struct bucket *bucket)
{
    static const char AMAZON[] = ".amazonaws.com";
    size_t len = strlen(bucket->origin);
    return len < strlen(AMAZON) || strcmp(bucket->origin + len - strlen(AMAZON), AMAZON) != 0;
}

static const char *headers_signed(const struct bucket *bucket, const struct bucket_link *link)
{
    if (link->body_bytes == 0) return "host";
    return bucket_guards(bucket) ? "content-length;host;" BUCKET_GUARD : "content-length;host";
}

/* In byte order, as it is signed. */
static void put_query(const struct bucket *bucket, const struct bucket_link *link,
                      const struct signing *signing, struct buf *out)
{
    put(out, "X-Amz-Algorithm=" ALGORITHM "&X-Amz-Credential=");
    put_escaped(out, (struct slice){bucket->login, strcspn(bucket->login, ":")});
    put(out, "%%2F");
    put_escaped(out, buf_bytes(&signing->scope));
    put(out, "&X-Amz-Date=%s&X-Amz-Expires=%u&X-Amz-SignedHeaders=", signing->time, link->life_s);
    put_escaped(out, slice_str(headers_signed(bucket, link)));
    for (size_t i = 0; i < LINK_FIELDS_MAX && link->fields[i].name != NULL; i++) {
        put(out, "&%s=", link->fields[i].name);
        put_escaped(out, link->fields[i].value);
    }
}

void bucket_link(const struct bucket *bucket, const struct bucket_link *link, struct buf *out)
{
    struct signing signing = {.region = bucket->region != NULL ? bucket->region : "us-east-1",
                              .secret = strchr(bucket->login, ':') + 1};
    struct buf query = {0}, request = {0};
    struct tm parts;
    time_t seconds = (time_t)(link->from_ms / 1000);
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    CHECK(strftime(signing.time, sizeof(signing.time), "%Y%m%dT%H%M%SZ", &parts) > 0);
    put(&signing.scope, "%.8s/%s/s3/aws4_request", signing.time, signing.region);
    put_query(bucket, link, &signing, &query);
    buf_u8(&query, 0);

    int len = (int)link->object.len;
    const char *object = link->object.data;
    put(&request, "%s\n%s%.*s\n%s\n", link->method, bucket->path, len, object, (char *)query.data);
    if (link->body_bytes > 0)
        put(&request, "content-length:%llu\n", (unsigned long long)link->body_bytes);
    put(&request, "host:%s\n", strstr(bucket->origin, "://") + 3);
    if (link->body_bytes > 0 && bucket_guards(bucket))
        put(&request, BUCKET_GUARD ":" BUCKET_GUARD_VALUE "\n");
    put(&request, "\n%s\nUNSIGNED-PAYLOAD", headers_signed(bucket, link));

    put(out, "%s%s%.*s?%s&X-Amz-Signature=", bucket->origin, bucket->path, len, object,
        (char *)query.data);
    put_signature(&signing, buf_bytes(&request), out);
    buf_u8(out, 0);
    out->len--;
    buf_free(&signing.scope);
    buf_free(&query);
    buf_free(&request);
}
