/* admin/data/s3_client.c -- see s3_client.h. */
#include "admin/data/s3_client.h"

#include "admin/cli/output.h"
#include "log/base/bytes.h"

enum {
    TRIES_MAX = 4,
    PAUSE_MS = 250,      /* Doubled each time. */
    SLOW_MS = 60 * 1000, /* A retry after this long is announced, or the command seems to hang. */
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

int s3_ask(struct s3_client *client, struct s3_exchange *exchange, struct bucket_link link)
{
    exchange->request.http.took = exchange->into == NULL ? NULL : took;
    for (unsigned tries = 1;; tries++) {
        s3_exchange_end(exchange);
        exchange->task = task_create(client->link->task->scheduler);
        if (exchange->into != NULL) exchange->into->len = 0;
        uint64_t began_ms = env_now_ms(client->s3.env);
        int err = s3_fetch(exchange->task, &client->s3, link, &exchange->request);
        int status = exchange->request.http.status;
        if (err != ERR_IO) return err;
        bool passes = status / 100 != 3 && (status / 100 != 4 || status == 429);
        if (!passes || tries == TRIES_MAX) return s3_fail(client, &exchange->request);
        if (status < 0 && env_now_ms(client->s3.env) - began_ms >= SLOW_MS)
            output_note("parley: %s is not responding; trying again (attempt %u of %d)\n",
                        client->bucket.origin, tries + 1, TRIES_MAX);
        cli_sleep(client->link, (uint64_t)PAUSE_MS << (tries - 1));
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

int s3_list(struct s3_client *client, struct slice prefix,
            void (*each)(void *arg, const char *key, uint64_t bytes), void *arg)
{
    struct s3_exchange page = {0};
    struct buf marker = {0};
    int err = 0;
    for (bool more = true, moved = true; more && moved && err == 0;) {
        err = s3_ask(
            client, &page,
            (struct bucket_link){.method = "GET",
                                 .object = slice_str(""),
                                 .fields = {{"marker", buf_bytes(&marker)}, {"prefix", prefix}}});
        if (err == 0) err = s3_page_more(client, &page.request, &more);
        moved = false;
        for (struct s3_entry object = {0}; err == 0 && s3_next_object(&page.request, &object);) {
            moved |= !slice_is(buf_bytes(&marker), object.key);
            buf_keep(&marker, slice_str(object.key));
            each(arg, object.key, object.bytes);
        }
    }
    s3_exchange_end(&page);
    buf_free(&marker);
    return err;
}
