/* raft/s3/s3_store.c -- see s3_store.h. Calls libcurl.
 *
 * Each request borrows a multi handle, which keeps its connection open for the next one and lets
 * the request notice that it was canceled. */
#include "raft/s3/s3_store.h"

#include <curl/curl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/cold/object.h"
#include "raft/http/authorities.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"
#include "raft/s3/bucket.h"

enum {
    IDLE_MAX = 16,
    POLL_MS = 50,
    LINK_S = 15 * 60, /* The clock skew that stores allow. */
    ERROR_BYTES_MAX = 4096,
};

struct s3_store {
    struct cold_bucket interface;
    struct env *env;
    struct s3_settings settings;
    struct bucket bucket;
    struct outbound_proxy proxy;
    bool proxied;
    pthread_mutex_t mutex;
    CURLM *idle[IDLE_MAX]; /* Guarded by mutex, as is idle_count. */
    unsigned idle_count;
};

struct transfer {
    struct s3_store *store;
    const struct cold_request *request;
    CURL *curl;
    struct curl_slist *headers;
    struct buf *out; /* For the body of a successful response; may be NULL. */
    size_t room;     /* How much more of it is wanted. */
    struct buf error_body;
    long status;
    char reason[CURL_ERROR_SIZE];
};

/* ---- requests ---- */

/* Returning less than count makes libcurl give up, which bounds what a server can send. */
static size_t received(char *bytes, size_t one, size_t count, void *arg)
{
    struct transfer *transfer = arg;
    (void)one;
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &transfer->status);
    bool wanted = transfer->out != NULL && transfer->status / 100 == 2;
    size_t room = wanted ? transfer->room : ERROR_BYTES_MAX - transfer->error_body.len;
    size_t taken = count < room ? count : room;
    buf_put(wanted ? transfer->out : &transfer->error_body, bytes, taken);
    if (wanted) transfer->room -= taken;
    return taken;
}

static void transfer_open(struct transfer *transfer, struct bucket_link link)
{
    struct s3_store *store = transfer->store;
    char name[COLD_NAME_TEXT_BYTES];
    struct buf url = {0};
    cold_name_text(&transfer->request->object, name);
    link.object = slice_str(name);
    link.from_ms = env_wall_ms(store->env);
    link.life_s = LINK_S;
    bucket_link(&store->bucket, &link, &url);
    CURL *curl = transfer->curl = curl_easy_init();
    CHECK(curl != NULL);
    curl_easy_setopt(curl, CURLOPT_URL, (const char *)url.data);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, link.method);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* Do not wait for a name server that hangs. */
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)transfer->request->timeout_ms);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley");
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, transfer->reason);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, received);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, transfer);
    if (store->proxied)
        outbound_proxy_use(&store->proxy, curl);
    else
        curl_easy_setopt(curl, CURLOPT_PROXY, ""); /* Ignore the environment, as chatd does. */
    buf_free(&url);
}

static CURLM *multi_take(struct s3_store *store)
{
    pthread_mutex_lock(&store->mutex);
    CURLM *multi = store->idle_count > 0 ? store->idle[--store->idle_count] : curl_multi_init();
    pthread_mutex_unlock(&store->mutex);
    CHECK(multi != NULL);
    return multi;
}

static void multi_return(struct s3_store *store, CURLM *multi)
{
    pthread_mutex_lock(&store->mutex);
    bool kept = store->idle_count < IDLE_MAX;
    if (kept) store->idle[store->idle_count++] = multi;
    pthread_mutex_unlock(&store->mutex);
    if (!kept) curl_multi_cleanup(multi);
}

static CURLcode perform(struct transfer *transfer)
{
    const _Atomic bool *canceled = transfer->request->canceled;
    CURLM *multi = multi_take(transfer->store);
    int running, left;
    CHECK(curl_multi_add_handle(multi, transfer->curl) == CURLM_OK);
    while (curl_multi_perform(multi, &running) == CURLM_OK && running > 0 &&
           (canceled == NULL || !*canceled))
        (void)curl_multi_poll(multi, NULL, 0, POLL_MS, NULL);
    const CURLMsg *message = curl_multi_info_read(multi, &left);
    CURLcode code = message != NULL ? message->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(multi, transfer->curl);
    multi_return(transfer->store, multi);
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &transfer->status);
    return code == CURLE_WRITE_ERROR ? CURLE_OK : code; /* It has as much as it wanted. */
}

/* The printable text that follows a tag in an error response. Errors are flat and are only
 * displayed, so logd does without an XML parser. */
static struct slice error_field(const struct transfer *transfer, const char *tag)
{
    struct slice body = buf_bytes(&transfer->error_body);
    const char *at = body.len == 0 ? NULL : memmem(body.data, body.len, tag, strlen(tag));
    if (at == NULL) return slice_str("");
    const char *start = at + strlen(tag), *end = (const char *)body.data + body.len;
    for (at = start; at < end && *at >= ' ' && *at <= '~' && *at != '<';)
        at++;
    return (struct slice){start, (size_t)(at - start)};
}

static int outcome(struct transfer *transfer, CURLcode code, char why[COLD_WHY_BYTES])
{
    const struct s3_store *store = transfer->store;
    struct slice error = error_field(transfer, "<Code>"), text = error_field(transfer, "<Message>");
    if (store->proxied &&
        outbound_proxy_failed(&store->proxy, transfer->curl, (int)code, why, COLD_WHY_BYTES))
        return ERR_IO;
    if (code != CURLE_OK) {
        snprintf(why, COLD_WHY_BYTES, "cannot reach the bucket: %s",
                 transfer->reason[0] != '\0' ? transfer->reason : curl_easy_strerror(code));
        return code == CURLE_OPERATION_TIMEDOUT ? ERR_TIMEOUT : ERR_IO;
    }
    /* 416 means that the object ends before the range. */
    if (transfer->status / 100 == 2 || (transfer->status == 416 && transfer->out != NULL)) return 0;
    snprintf(why, COLD_WHY_BYTES, "the bucket answered with HTTP status %ld%s%.*s%s%.*s",
             transfer->status, error.len > 0 ? ", " : "", (int)error.len, (const char *)error.data,
             text.len > 0 ? ": " : "", (int)text.len, (const char *)text.data);
    /* Any other 404 is about the bucket or the URL, and must not look like lost data. */
    return slice_is(error, "NoSuchKey") ? ERR_NOT_FOUND : ERR_IO;
}

static int transfer_run(struct transfer *transfer, bool needs_range)
{
    char why[COLD_WHY_BYTES] = "";
    curl_easy_setopt(transfer->curl, CURLOPT_HTTPHEADER, transfer->headers);
    int err = outcome(transfer, perform(transfer), why);
    if (err == 0 && needs_range && transfer->status / 100 == 2 && transfer->status != 206) {
        snprintf(why, sizeof(why), "the server ignores the Range header, so it is not an S3 store");
        err = ERR_IO;
    }
    if (transfer->request->why != NULL) memcpy(transfer->request->why, why, sizeof(why));
    curl_easy_cleanup(transfer->curl);
    curl_slist_free_all(transfer->headers);
    buf_free(&transfer->error_body);
    return err;
}

static int s3_put(struct cold_bucket *bucket, const struct cold_request *request,
                  struct slice bytes)
{
    struct transfer transfer = {.store = CONTAINER_OF(bucket, struct s3_store, interface),
                                .request = request};
    struct bucket_link link = {.method = "PUT"};
    char checksum[64];
    bucket_link_checksum(&link, bytes);
    snprintf(checksum, sizeof(checksum), "Content-MD5: %s", link.md5);
    transfer_open(&transfer, link);
    curl_easy_setopt(transfer.curl, CURLOPT_POSTFIELDSIZE, (long)bytes.len);
    curl_easy_setopt(transfer.curl, CURLOPT_POSTFIELDS, bytes.data);
    transfer.headers = curl_slist_append(NULL, "Content-Type: application/octet-stream");
    if (link.md5[0] != '\0') transfer.headers = curl_slist_append(transfer.headers, checksum);
    return transfer_run(&transfer, false);
}

static int s3_get(struct cold_bucket *bucket, const struct cold_request *request, uint64_t offset,
                  size_t bytes, struct buf *out)
{
    struct transfer transfer = {.store = CONTAINER_OF(bucket, struct s3_store, interface),
                                .request = request,
                                .out = out,
                                .room = bytes};
    char range[64];
    CHECK(bytes > 0);
    snprintf(range, sizeof(range), "Range: bytes=%" PRIu64 "-%" PRIu64, offset, offset + bytes - 1);
    transfer_open(&transfer, (struct bucket_link){.method = "GET"});
    transfer.headers = curl_slist_append(NULL, range);
    /* A store may answer 200 if the range covers the whole object. */
    return transfer_run(&transfer, offset > 0);
}

/* ---- settings ---- */

/* NULL, or what is wrong. */
static const char *configure(struct s3_store *store)
{
    const struct s3_settings *settings = &store->settings;
    const char *login = settings->login[0] != '\0' ? settings->login : NULL;
    char host[URL_HOST_BYTES];
    if (bucket_set_url(&store->bucket, settings->url) != 0 ||
        !url_host(settings->url, "http", host))
        return "cold-bucket: expected https://HOST/BUCKET or https://BUCKET.HOST, optionally "
               "followed by a folder";
    if (settings->region[0] != '\0') store->bucket.region = mem_string(slice_str(settings->region));
    if (bucket_set_login(&store->bucket, login) != 0)
        return login != NULL ? "cold-bucket-login: expected " CREDENTIALS_EXPECTED
                             : "cold-bucket requires cold-bucket-login = FILE, or "
                               "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment";
    if (settings->proxy[0] != '\0' && outbound_proxy_set_url(&store->proxy, settings->proxy) != 0)
        return "outbound-proxy: " OUTBOUND_URL_EXPECTED;
    if (settings->proxy_login[0] != '\0' &&
        outbound_proxy_read_login(&store->proxy, settings->proxy_login) != 0)
        return "outbound-proxy-login: " OUTBOUND_LOGIN_EXPECTED;
    store->proxied = outbound_proxy_serves(&store->proxy, host);
    return NULL;
}

int s3_store_open(struct env *env, const struct s3_settings *settings, struct cold_bucket **out,
                  char why[OPTIONS_WHY_BYTES])
{
    *out = NULL;
    if (settings->url[0] == '\0') return 0;
    struct s3_store *store = mem_zero(sizeof(*store));
    store->env = env;
    store->settings = *settings;
    CHECK(pthread_mutex_init(&store->mutex, NULL) == 0);
    CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
    const char *wrong = configure(store);
    store->interface = (struct cold_bucket){
        .put = s3_put, .get = s3_get, .url = store->settings.url, .region = store->bucket.region};
    if (wrong != NULL) {
        snprintf(why, OPTIONS_WHY_BYTES, "%s", wrong);
        s3_store_close(&store->interface);
        return ERR_INVAL;
    }
    *out = &store->interface;
    return 0;
}

void s3_store_close(struct cold_bucket *bucket)
{
    if (bucket == NULL) return;
    struct s3_store *store = CONTAINER_OF(bucket, struct s3_store, interface);
    while (store->idle_count > 0)
        curl_multi_cleanup(store->idle[--store->idle_count]);
    CHECK(pthread_mutex_destroy(&store->mutex) == 0);
    bucket_free(&store->bucket);
    outbound_proxy_free(&store->proxy);
    free(store);
}
