/* chatd/notify/unsubscribe.c -- see unsubscribe.h. */
#include "chatd/notify/unsubscribe.h"

#include "chatd/db/user_codec.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/secret.h"
#include "chatd/rpc/rpc.h"

#define PAGE(words)                                                          \
    "<!doctype html><html lang=en><meta charset=utf-8><title>Parley</title>" \
    "<meta name=viewport content='width=device-width'><h1>Parley</h1>" words "\n"

/* The form has no `action`, so it is posted to the page's own URL, including the `code`
 * parameter. */
static const char CONFIRM[] = PAGE(
    "<form method=post><p>Stop receiving emails about unread "
    "messages?</p><button>Unsubscribe</button></form>");
static const char DONE[] = PAGE(
    "<p>You will no longer receive emails about unread messages. You can turn them back on in your "
    "Parley settings.");
static const char WRONG[] = PAGE(
    "<p>This link is incomplete or has expired. Use the link in the latest email, or your Parley "
    "settings.");
static const char LATER[] =
    PAGE("<p>The server is temporarily unavailable. Try again in a moment.");

static int show(struct rpc *rpc, int status, const char *page)
{
    request_reply(rpc_take_request(rpc), status, "text/html; charset=utf-8", slice_str(page));
    return 0;
}

static int route_unsubscribe(struct rpc *rpc)
{
    struct slice query = rpc->http->query, key = slice_str(USER_DIGEST), user, secret;
    struct buf *name = task_buf(rpc->task), *code = task_buf(rpc->task);
    if (!http_query_next(&query, name, code) || !cookie_read(buf_bytes(code), &user, &secret))
        return show(rpc, 404, WRONG);
    if (!rpc->http->post) return show(rpc, 200, CONFIRM);

    struct db_txn *txn = db_txn(rpc->task, db_name(rpc->task, USER_STREAM, user));
    db_if_present(txn, key); /* If this check fails, the user has unsubscribed already. */
    db_if_equals(txn, key, secret);
    db_drop(txn, key);
    int err = db_commit(txn);
    if (err == ERR_REJECTED && txn->outcome.failed > 0) return show(rpc, 404, WRONG);
    return err == txn->outcome.status ? show(rpc, 200, DONE) : show(rpc, 503, LATER);
}

const struct op_row UNSUBSCRIBE_ROUTES[] = {
    {.name = UNSUBSCRIBE_PATH,
     .guards = GUARD_PUBLIC,
     .run = route_unsubscribe,
     .flags = OP_ANY_METHOD},
    {0},
};
