/* raft/s3/s3_store.c -- see s3_store.h. Calls libcurl.
 *
 * Each request borrows a libcurl multi handle from a pool. The handle keeps the connection open for
 * later requests, and lets us poll for cancellation during the transfer. */
#include "raft/s3/s3_store.h"

#include <curl/curl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/cold/object.h"
#include "raft/http/authorities.h"
#include "raft/http/outbound_proxy.h"
#include "raft/http/url.h"
#include "raft/s3/operations.h"

enum { IDLE_MAX = 16, POLL_MS = 50 };

struct s3_store {
    struct cold_bucket interface;
    struct env *env;
    struct s3_settings settings;
    struct bucket bucket;
    struct outbound_proxy proxy;
    bool proxied;
    pthread_mutex_t mutex;
    CURLM *idle[IDLE_MAX]; /* `mutex` guards `idle` and `idle_count`. */
    unsigned idle_count;
};

struct transfer {
    struct s3_session session;
    struct s3_store *store;
    const struct cold_request *request;
    char name[COLD_NAME_TEXT_BYTES];
    struct s3_request *sent;
    CURL *curl;
};
_Static_assert(sizeof((struct s3_session){0}.message) >= CURL_ERROR_SIZE, "libcurl writes to it");

/* ---- requests ---- */

/* libcurl's write callback. Returning less than `count` aborts the transfer, which limits how much
 * a server can send. */
static size_t received(char *bytes, size_t one, size_t count, void *arg)
{
    struct transfer *transfer = arg;
    long status = 0;
    (void)one;
    curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    return s3_receive(transfer->sent, status / 100 == 2, (struct slice){bytes, count}) ? count : 0;
}

static void transfer_open(struct transfer *transfer, const struct s3_http *http)
{
    struct s3_store *store = transfer->store;
    CURL *curl = transfer->curl = curl_easy_init();
    CHECK(curl != NULL);
    curl_easy_setopt(curl, CURLOPT_URL, http->url);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, http->method);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* Do not wait for a name server that hangs. */
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)transfer->request->timeout_ms);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "parley");
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, transfer->session.message);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, received);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, transfer);
    if (store->proxied)
        outbound_proxy_use(&store->proxy, curl);
    else
        /* Ignore proxy environment variables, as chatd does. */
        curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (http->body.data == NULL) return;
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)http->body.len);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, http->body.data);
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
    /* A write error only means that s3_receive stopped the transfer at its size limit. */
    return code == CURLE_WRITE_ERROR ? CURLE_OK : code;
}

static int transfer_send(struct s3_session *session, struct s3_request *request)
{
    struct transfer *transfer = CONTAINER_OF(session, struct transfer, session);
    const struct s3_store *store = transfer->store;
    struct curl_slist *headers = NULL;
    long status = -1;
    transfer->sent = request;
    transfer_open(transfer, &request->http);
    for (const char *const *header = request->http.headers; *header != NULL; header++)
        headers = curl_slist_append(headers, *header);
    curl_easy_setopt(transfer->curl, CURLOPT_HTTPHEADER, headers);
    CURLcode code = perform(transfer);
    bool proxy_failed =
        store->proxied && outbound_proxy_failed(&store->proxy, transfer->curl, (int)code,
                                                session->message, sizeof(session->message));
    if (code == CURLE_OK && !proxy_failed)
        curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    else if (session->message[0] == '\0')
        snprintf(session->message, sizeof(session->message), "%s", curl_easy_strerror(code));
    request->http.status = (int)status;
    curl_easy_cleanup(transfer->curl);
    curl_slist_free_all(headers);
    return code == CURLE_OPERATION_TIMEDOUT ? ERR_TIMEOUT : 0;
}

static struct transfer transfer_of(struct cold_bucket *bucket, const struct cold_request *request)
{
    struct s3_store *store = CONTAINER_OF(bucket, struct s3_store, interface);
    struct transfer transfer = {.session = {store->env, &store->bucket, .send = transfer_send},
                                .store = store,
                                .request = request};
    cold_name_text(&request->object, transfer.name);
    return transfer;
}

static int explain(const struct s3_session *session, int err, char *why)
{
    if (why == NULL) return err;
    if (err == 0)
        why[0] = '\0';
    else if (session->status < 0)
        snprintf(why, COLD_WHY_BYTES, "cannot reach the bucket: %s", session->message);
    else
        snprintf(why, COLD_WHY_BYTES, "the bucket answered with HTTP status %d%s%s: %.216s",
                 session->status, session->code[0] != '\0' ? ", " : "", session->code,
                 session->message);
    return err;
}

static int object_put(struct cold_bucket *bucket, const struct cold_request *request,
                      struct slice bytes)
{
    struct transfer transfer = transfer_of(bucket, request);
    int err = s3_put(&transfer.session, slice_str(transfer.name), bytes, false);
    return explain(&transfer.session, err, request->why);
}

static int object_get(struct cold_bucket *bucket, const struct cold_request *request,
                      uint64_t offset, size_t bytes, struct buf *out)
{
    struct transfer transfer = transfer_of(bucket, request);
    int err = s3_get(&transfer.session, slice_str(transfer.name), offset, bytes, out);
    /* An S3 store never answers a range request with an empty 200 response. Reject such a response,
     * or the caller would mistake it for a truncated object. */
    if (err == 0 && offset > 0 && transfer.session.status < 206)
        err = s3_reject(&transfer.session, S3_UNEXPECTED);
    return explain(&transfer.session, err, request->why);
}

/* ---- settings ---- */

/* Apply the settings. Returns an error message, or NULL on success. */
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
    store->proxied = outbound_proxy_applies(&store->proxy, host);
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
    store->interface = (struct cold_bucket){.put = object_put,
                                            .get = object_get,
                                            .url = store->settings.url,
                                            .region = store->bucket.region};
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
