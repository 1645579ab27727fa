/* raft/s3/bucket.c -- see bucket.h. Calls OpenSSL. */
#include "raft/s3/bucket.h"

#include <ctype.h>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "log/base/bytes.h"
#include "log/base/sha.h"
#include "raft/http/url.h"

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
    /* Drop a default port and lowercase the host, so that we sign what browsers send. */
    const char *port = url[4] == 's' ? ":443" : ":80";
    if (starts_with(path - strlen(port), port)) len -= strlen(port);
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

int bucket_set_login(struct bucket *bucket, const char *path)
{
    const char *region = getenv("AWS_REGION");
    if (region == NULL) region = getenv("AWS_DEFAULT_REGION");
    if (path == NULL && bucket->region == NULL && region != NULL && region[0] != '\0')
        bucket->region = mem_string(slice_str(region));
    credentials_destroy(bucket->login);
    bucket->login = path != NULL ? credentials_from_file(path) : credentials_from_environment();
    return bucket->login != NULL ? 0 : -1;
}

void bucket_free(struct bucket *bucket)
{
    free(bucket->origin);
    free(bucket->path);
    free(bucket->region);
    credentials_destroy(bucket->login);
    *bucket = (struct bucket){.origin = NULL};
}

/* ---- presigned URLs ---- */

/* Replace key with HMAC(key, text). */
static void key_next(struct buf *key, struct slice text)
{
    uint8_t next[SHA_BYTES];
    CHECK(HMAC(EVP_sha256(), key->data, (int)key->len, text.data, text.len, next, NULL) != NULL);
    key->len = 0;
    buf_put(key, next, sizeof(next));
}

/* The inputs of a signature. */
struct signing {
    char time[sizeof("20261224T183000Z")];
    const char *region;
    struct access_key key;
    struct buf scope, header_names, header_lines;
};

static void put_signature(const struct signing *signing, struct slice request, struct buf *out)
{
    struct buf text = {0}, key = {0};
    uint8_t digest[SHA_BYTES];
    CHECK(EVP_Digest(request.data, request.len, digest, NULL, EVP_sha256(), NULL) == 1);
    buf_printf(&text, ALGORITHM "\n%s\n%.*s\n", signing->time, (int)signing->scope.len,
               (const char *)signing->scope.data);
    buf_hex(&text, digest, SHA_BYTES);
    buf_printf(&key, "AWS4%s", signing->key.secret);
    key_next(&key, (struct slice){signing->time, 8});
    key_next(&key, slice_str(signing->region));
    key_next(&key, slice_str("s3"));
    key_next(&key, slice_str("aws4_request"));
    key_next(&key, buf_bytes(&text));
    buf_hex(out, key.data, SHA_BYTES);
    buf_free(&text);
    buf_free(&key);
}

bool bucket_needs_guard(const struct bucket *bucket)
{
    static const char AMAZON[] = ".amazonaws.com";
    size_t len = strlen(bucket->origin);
    return len < strlen(AMAZON) || strcmp(bucket->origin + len - strlen(AMAZON), AMAZON) != 0;
}

void bucket_link_checksum(struct bucket_link *link, struct slice body)
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned bytes;
    if (EVP_Digest(body.data, body.len, digest, &bytes, EVP_md5(), NULL) == 1)
        EVP_EncodeBlock((uint8_t *)link->md5, digest, (int)bytes);
    else
        ERR_clear_error();
}

/* Add a header to the signature. Headers must be added in ASCII order of their names. */
static void sign_header(struct signing *signing, const char *name, const char *value)
{
    buf_printf(&signing->header_names, "%s%s", signing->header_names.len > 0 ? ";" : "", name);
    buf_printf(&signing->header_lines, "%s:%s\n", name, value);
}

static void sign_headers(const struct bucket *bucket, const struct bucket_link *link,
                         struct signing *signing)
{
    char length[24];
    snprintf(length, sizeof(length), "%llu", (unsigned long long)link->body_bytes);
    if (link->body_bytes > 0) sign_header(signing, "content-length", length);
    if (link->md5[0] != '\0') sign_header(signing, "content-md5", link->md5);
    sign_header(signing, "host", strstr(bucket->origin, "://") + 3);
    if (link->create_only) sign_header(signing, "if-none-match", "*");
    if (link->body_bytes > 0 && bucket_needs_guard(bucket))
        sign_header(signing, BUCKET_GUARD, BUCKET_GUARD_VALUE);
}

/* Append the query parameters, sorted by name as signing requires. */
static void put_query(const struct bucket_link *link, const struct signing *signing,
                      struct buf *out)
{
    buf_str(out, "X-Amz-Algorithm=" ALGORITHM "&X-Amz-Credential=");
    buf_percent(out, slice_str(signing->key.id), "-._~");
    buf_str(out, "%2F");
    buf_percent(out, buf_bytes(&signing->scope), "-._~");
    buf_printf(out, "&X-Amz-Date=%s&X-Amz-Expires=%u", signing->time, link->life_s);
    if (signing->key.token[0] != '\0') buf_str(out, "&X-Amz-Security-Token=");
    buf_percent(out, slice_str(signing->key.token), "-._~");
    buf_str(out, "&X-Amz-SignedHeaders=");
    buf_percent(out, buf_bytes(&signing->header_names), "-._~");
    for (size_t i = 0; i < LINK_FIELDS_MAX && link->fields[i].name != NULL; i++) {
        buf_printf(out, "&%s=", link->fields[i].name);
        buf_percent(out, link->fields[i].value, "-._~");
    }
}

void bucket_link(const struct bucket *bucket, const struct bucket_link *link, struct buf *out)
{
    struct signing signing = {.region = bucket->region != NULL ? bucket->region : "us-east-1",
                              .key = credentials_get(bucket->login)};
    struct buf query = {0}, request = {0};
    struct tm parts;
    time_t seconds = (time_t)(link->from_ms / 1000);
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    CHECK(strftime(signing.time, sizeof(signing.time), "%Y%m%dT%H%M%SZ", &parts) > 0);
    buf_printf(&signing.scope, "%.8s/%s/s3/aws4_request", signing.time, signing.region);
    sign_headers(bucket, link, &signing);
    put_query(link, &signing, &query);
    buf_u8(&query, 0);

    int len = (int)link->object.len;
    int path_len = (int)(link->path_len > 0 ? link->path_len : strlen(bucket->path));
    const char *object = link->object.data;
    buf_printf(&request, "%s\n%.*s%.*s\n%s\n", link->method, path_len, bucket->path, len, object,
               (char *)query.data);
    buf_append(&request, buf_bytes(&signing.header_lines));
    buf_u8(&request, '\n');
    buf_append(&request, buf_bytes(&signing.header_names));
    buf_str(&request, "\nUNSIGNED-PAYLOAD");

    buf_printf(out, "%s%.*s%.*s?%s&X-Amz-Signature=", bucket->origin, path_len, bucket->path, len,
               object, (char *)query.data);
    put_signature(&signing, buf_bytes(&request), out);
    buf_u8(out, 0);
    out->len--;
    access_key_free(&signing.key);
    buf_free(&signing.scope);
    buf_free(&signing.header_names);
    buf_free(&signing.header_lines);
    buf_free(&query);
    buf_free(&request);
}
