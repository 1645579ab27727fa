/* admin/data/s3_client.c -- see s3_client.h. */
#include "admin/data/s3_client.h"

#include "admin/cli/output.h"
#include "log/base/bytes.h"

enum {
    TRIES_MIN = 4,
    RETRY_MS = 90 * 1000,
    PAUSE_MS = 250, /* Doubled each time, with jitter. */
    PAUSE_MS_MAX = 8000,
    EMPTY_PAGES_MAX = 100000, /* A page is empty if it covers only deleted objects. */
};

void s3_client_start(struct s3_client *client, struct cli_link *link)
{
    s3_prepare();
    client->link = link;
    client->bucket.proxy = &client->proxy;
    client->s3 = (struct s3){
        .env = link->env, .outgoing = outgoing_create(link->env), .bucket = &client->bucket};
}

void s3_client_close(struct s3_client *client)
{
    outgoing_destroy(client->s3.outgoing);
    bucket_free(&client->bucket);
    outbound_proxy_free(&client->proxy);
}

void s3_exchange_end(struct s3_exchange *exchange)
{
    if (exchange->task != NULL) task_destroy(exchange->task);
    exchange->task = NULL;
}

/* This runs on another thread. */
static bool took(struct outgoing_request *http, struct slice bytes)
{
    struct buf *into = CONTAINER_OF(http, struct s3_exchange, request.http)->into;
    buf_append(into, bytes);
    return into->len <= S3_RANGE_BYTES;
}

/* The first failure is the cause; cleaning up fails after it. */
int s3_fail(struct s3_client *client, const struct s3_request *request)
{
    const char *code = s3_text(request, "Code"), *message = s3_text(request, "Message");
    if (client->why[0] != '\0') return ERR_IO;
    int status = request->http.status;
    client->refused = status == 403 || status == 405 || status == 409 || status == 412;
    if (message[0] == '\0') code = "", message = "check that this is an S3 endpoint";
    if (request->http.status < 0)
        snprintf(client->why, sizeof(client->why), "%.200s is not responding: %s",
                 client->bucket.origin, request->http.why);
    else
        snprintf(client->why, sizeof(client->why), "%.200s returned %d, %.48s%s%.230s",
                 client->bucket.origin, request->http.status, code, code[0] != '\0' ? ": " : "",
                 message);
    return ERR_IO;
}

static bool is_transient(const struct s3_request *request)
{
    const char *code = s3_text(request, "Code");
    int status = request->http.status;
    if (status / 100 == 3 || status == 501) return false;
    if (status / 100 != 4 || status == 408 || status == 429) return true;
    return strcmp(code, "RequestTimeout") == 0 || strcmp(code, "BadDigest") == 0 ||
           strcmp(code, "IncompleteBody") == 0 || strcmp(code, "OperationAborted") == 0;
}

int s3_ask(struct s3_client *client, struct s3_exchange *exchange, struct bucket_link link)
{
    struct env *env = client->s3.env;
    uint64_t end_ms = env_now_ms(env) + RETRY_MS, pause_ms = PAUSE_MS;
    exchange->request.http.took = exchange->into == NULL ? NULL : took;
    for (unsigned tries = 1;; tries++) {
        s3_exchange_end(exchange);
        exchange->task = task_create(client->link->task->scheduler);
        exchange->retried = tries > 1;
        if (exchange->into != NULL) exchange->into->len = 0;
        int err = s3_fetch(exchange->task, &client->s3, link, &exchange->request);
        if (exchange->request.http.status > 0) client->reached = true;
        if (err != ERR_IO) return err;
        bool late = env_now_ms(env) >= end_ms;
        if (!is_transient(&exchange->request) || (tries >= TRIES_MIN && (late || !client->reached)))
            return s3_fail(client, &exchange->request);
        if (tries >= TRIES_MIN || late) /* Otherwise the command would seem to hang. */
            output_note("parley: %s is %s; trying again\n", client->bucket.origin,
                        exchange->request.http.status < 0 ? "not responding" : "busy or failing");
        cli_sleep(client->link, pause_ms / 2 + env_random(env) % pause_ms);
        if (pause_ms < PAUSE_MS_MAX) pause_ms *= 2;
    }
}

int s3_tell(struct s3_client *client, struct bucket_link link, struct slice body)
{
    struct s3_exchange exchange = {.request.http.body = body};
    int err = s3_ask(client, &exchange, link);
    s3_exchange_end(&exchange);
    return err;
}

int s3_page_more(struct s3_client *client, const struct s3_request *page, bool *more)
{
    const char *truncated = s3_text(page, "IsTruncated");
    *more = strcmp(truncated, "true") == 0;
    return truncated[0] != '\0' ? 0 : s3_fail(client, page);
}

struct list_position {
    struct buf after;
    bool by_marker; /* The store ignores ListObjectsV2, and answers as its predecessor does. */
};

/* Amazon rejects an empty token, so the request for the first page has none. */
static struct bucket_link page_link(struct slice prefix, bool folders,
                                    const struct list_position *position)
{
    struct bucket_link link = {.method = "GET", .object = slice_str("")};
    struct link_field *field = link.fields;
    struct slice after = buf_bytes(&position->after);
    if (!position->by_marker && after.len > 0)
        *field++ = (struct link_field){"continuation-token", after};
    if (folders) *field++ = (struct link_field){"delimiter", slice_str("/")};
    *field++ = position->by_marker ? (struct link_field){"marker", after}
                                   : (struct link_field){"list-type", slice_str("2")};
    *field = (struct link_field){"prefix", prefix};
    return link;
}

/* last: the page's last key, or "". False: the page does not say how to go on. */
static bool page_follow(const struct s3_request *page, const char *last,
                        struct list_position *position)
{
    const char *next = s3_text(page, "NextContinuationToken");
    if (next[0] == '\0' && (position->by_marker || position->after.len == 0)) {
        position->by_marker = true;
        next = s3_text(page, "NextMarker")[0] != '\0' ? s3_text(page, "NextMarker") : last;
    }
    if (next[0] == '\0' || slice_is(buf_bytes(&position->after), next)) return false;
    buf_keep(&position->after, slice_str(next));
    return true;
}

/* An incomplete list would make an old backup look like the newest, so it is an error. */
static int fail_truncated(struct s3_client *client)
{
    if (client->why[0] == '\0')
        snprintf(client->why, sizeof(client->why),
                 "%.200s returned an incomplete list of objects that cannot be continued",
                 client->bucket.origin);
    return ERR_IO;
}

static int list(struct s3_client *client, struct slice prefix, bool folders, s3_list_cb *each,
                void *arg)
{
    struct s3_exchange page = {0};
    struct list_position position = {0};
    unsigned empty_pages = 0;
    int err = 0;
    for (bool more = true; more && err == 0;) {
        const char *last = "";
        err = s3_ask(client, &page, page_link(prefix, folders, &position));
        if (err == 0) err = s3_page_more(client, &page.request, &more);
        if (err != 0) break;
        for (struct s3_entry object = {0}; s3_next_object(&page.request, &object);
             last = object.key)
            if (!folders) each(arg, object.key, object.bytes);
        for (struct s3_entry folder = {0}; folders && s3_next_folder(&page.request, &folder);)
            each(arg, folder.key, 0);
        empty_pages = last[0] == '\0' ? empty_pages + 1 : 0;
        if (more && (!page_follow(&page.request, last, &position) || empty_pages > EMPTY_PAGES_MAX))
            err = fail_truncated(client);
    }
    s3_exchange_end(&page);
    buf_free(&position.after);
    return err;
}

int s3_list(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg)
{
    return list(client, prefix, false, each, arg);
}

int s3_list_folders(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg)
{
    return list(client, prefix, true, each, arg);
}
