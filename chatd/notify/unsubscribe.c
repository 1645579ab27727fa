/* chatd/notify/unsubscribe.c -- see unsubscribe.h. Calls the log client. */
#include "chatd/notify/unsubscribe.h"

#include <stdlib.h>

#include "chatd/net/http_head.h"
#include "chatd/notify/preferences.h"
#include "chatd/proto/secret.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

#define PAGE(words)                                                          \
    "<!doctype html><html lang=en><meta charset=utf-8><title>Parley</title>" \
    "<meta name=viewport content='width=device-width'><h1>Parley</h1>" words "\n"

/* A form without an action is posted to the address of its page, with the code. */
static const char ASKS[] = PAGE(
    "<form method=post><p>Do you want no more mails about unread "
    "messages?</p><button>Unsubscribe</button></form>");
static const char DONE[] = PAGE(
    "<p>You get no more mails about unread messages. Your settings in Parley turn them on again.");
static const char WRONG[] = PAGE(
    "<p>This link is not whole, or no longer good. Use that of the latest mail, or your settings "
    "in Parley.");
static const char LATER[] = PAGE("<p>The server cannot do that right now. Try again in a moment.");

struct leaving {
    struct worker *worker;
    struct request *request;
    struct client_txn txn;
};

void unsubscribe_link(const char *page, struct slice user, struct slice secret, struct buf *out)
{
    static const char QUERY[] = UNSUBSCRIBE_PATH "?code=";
    buf_str(out, page);
    buf_str(out, QUERY);
    buf_put(out, user.data, user.len);
    buf_u8(out, '.');
    buf_put(out, secret.data, secret.len);
}

static void show(struct request *request, int status, const char *page)
{
    request_reply(request, status, "text/html; charset=utf-8", slice_str(page));
}

/* The first check fails when it was done before. */
static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct leaving *leaving = CONTAINER_OF(txn, struct leaving, txn);
    (void)after_ms;
    if (err != 0)
        show(leaving->request, 503, LATER);
    else if (outcome->status == ERR_REJECTED && outcome->failed > 0)
        show(leaving->request, 404, WRONG);
    else
        show(leaving->request, 200, DONE);
    leaving->worker->signins.open--;
    free(leaving);
}

static void leave(struct worker *worker, struct request *request, struct slice user,
                  struct slice secret)
{
    char stream[USER_STREAM_BYTES];
    struct leaving *leaving = mem_zero(sizeof(*leaving));
    const struct txn_set set = {.key = slice_str(USER_DIGEST), .flags = TXN_SET_DROP};
    const struct txn_check checks[] = {{.kind = TXN_IF_PRESENT, .key = set.key},
                                       {.kind = TXN_IF_EQUALS, .key = set.key, .value = secret}};
    const struct txn txn = {.stream = user_stream(stream, user),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = &set,
                            .sets_count = 1};
    *leaving = (struct leaving){worker, request, {.txn = &txn, .done = written}};
    worker->signins.open++;
    client_txn(worker->client, &leaving->txn);
}

bool unsubscribe_request(struct worker *worker, struct request *request, const struct asked *asked)
{
    if (strcmp(request_path(request), UNSUBSCRIBE_PATH) != 0) return false;
    struct slice query = asked->query, user, secret;
    struct buf name = {0}, code = {0};
    if (!http_query_next(&query, &name, &code) || !cookie_read(buf_bytes(&code), &user, &secret))
        show(request, 404, WRONG);
    else if (asked->post)
        leave(worker, request, user, secret);
    else
        show(request, 200, ASKS);
    buf_free(&name);
    buf_free(&code);
    return true;
}
