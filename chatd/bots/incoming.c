/* chatd/bots/incoming.c -- see incoming.h.
 *
 * The route's handler authenticates the request, and the send runs on callbacks. A send can wait
 * long for its bot's budget, and a handler that waited with it would hold one of the stacks that
 * logins and other webhooks from the same address need. */
#include "chatd/bots/incoming.h"

#include <stdlib.h>

#include "chatd/bots/bot.h"
#include "chatd/bots/slack.h"
#include "chatd/net/http_head.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    ATTEMPTS_MAX = 3, /* Each may take 10 s, and tools wait 30 s at most. */
    RETRY_MS = 250,
};

void hook_send_fields(struct buf *out, struct slice chat, const char *key, struct slice text,
                      struct slice name)
{
    out_object(out);
    out_key_string(out, "c", chat);
    out_key_string(out, "key", slice_str(key));
    out_key_string(out, "k", slice_str("msg"));
    out_key(out, "b");
    out_object(out);
    out_key_string(out, "text", text);
    if (name.len > 0) out_key_string(out, "as", name);
    out_object_end(out);
    out_object_end(out);
}

/* Respond as Slack would to a send that ended with this status. */
static void respond(struct request *request, int status)
{
    const char *text = status == 200                    ? "ok"
                       : status == 403 || status == 423 ? "action_prohibited"
                       : status == 404                  ? "no_service"
                       : status == 409                  ? "idempotency_key_reused"
                       : status == 429                  ? "rate_limited"
                                                        : NULL;
    if (text == NULL)
        request_reply(request, 503, "text/plain", slice_str("try_again"));
    else
        request_reply(request, status == 423 ? 403 : status, "text/plain", slice_str(text));
}

/* ---- sending ---- */

struct hook_send {
    struct worker *worker;
    struct request *request;
    struct errand errand;
    struct env_timer retry;
    struct buf fields;
    unsigned attempts_count;
    char bot[BOT_ID_BYTES + 1];
};

static void send_attempt(struct env_timer *timer)
{
    struct hook_send *send = CONTAINER_OF(timer, struct hook_send, retry);
    send->attempts_count++;
    visit_errand(send->worker, &send->errand, slice_str(send->bot), "send",
                 buf_bytes(&send->fields));
}

/* A send whose outcome is unknown is retried with the same key, so the tool gets a reliable answer
 * and the message is not posted twice. */
static void send_done(struct errand *errand, const struct reply *reply)
{
    struct hook_send *send = CONTAINER_OF(errand, struct hook_send, errand);
    struct worker *worker = send->worker;
    bool temporary = reply->status == 503 || reply->status == 504;
    if (temporary && send->attempts_count < ATTEMPTS_MAX && !worker->stop.under_way) {
        env_timer_start(worker->env, &send->retry, RETRY_MS);
        return;
    }
    respond(send->request, reply->status);
    worker->signins.open--;
    buf_free(&send->fields);
    free(send);
}

static void send_start(struct rpc *rpc, const char bot[BOT_ID_BYTES + 1], struct slice chat,
                       const struct slack_message *message)
{
    struct slice idempotency_key = http_head_field(rpc->http->head, HTTP_ONCE);
    char key[SECRET_BYTES + 1];
    if (idempotency_key.len > 0)
        secret_mark(idempotency_key, key);
    else
        secret_make(key);

    struct hook_send *send = mem_alloc(sizeof(*send));
    *send = (struct hook_send){
        .worker = rpc->worker, .request = rpc_take_request(rpc), .errand.done = send_done};
    memcpy(send->bot, bot, sizeof(send->bot));
    hook_send_fields(&send->fields, chat, key, buf_bytes(&message->text),
                     buf_bytes(&message->name));
    env_timer_init(&send->retry, send_attempt);
    rpc->worker->signins.open++;
    send_attempt(&send->retry);
}

/* ---- the route ---- */

/* Returns an HTTP status. With 200, *chat is the group of the webhook. */
static int authenticate(struct rpc *rpc, struct slice bot, const char *hash, struct slice *chat)
{
    struct slice key = slice_str(USER_HOOK), stored_hash;
    struct fault fault = {0};
    struct store_query query = query_attributes(db_name(rpc->task, USER_STREAM, bot), key, 1);
    query.checks = &(struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    query.checks_count = 1;
    int err = db_query(rpc->task, &query);
    if (err != 0) return err == ERR_REJECTED || err == ERR_NO_STREAM ? 404 : 503;
    struct slice value = find_item(buf_bytes(&query.rows), key).value;
    if (hook_decode(value, &stored_hash, chat) != 0 || !slice_is(stored_hash, hash)) return 404;
    return rate_hook(rpc->worker, bot, &fault) ? 200 : 429;
}

static int route_hook(struct rpc *rpc)
{
    struct slice token = slice_str(request_path(rpc->request) + strlen(HOOK_PATH)), chat;
    struct slack_message *message = task_alloc_with(rpc->task, sizeof(*message), slack_free);
    char bot[BOT_ID_BYTES + 1], hash[SECRET_MARK_BYTES + 1];
    if (!hook_parse(token, bot, hash)) {
        respond(rpc_take_request(rpc), 404);
        return 0;
    }
    int err = slack_read(rpc->http->body, message);
    if (err != 0) {
        request_reply(rpc_take_request(rpc), 400, "text/plain",
                      slice_str(err == ERR_NOT_FOUND ? "no_text" : "invalid_payload"));
        return 0;
    }
    int status = authenticate(rpc, slice_str(bot), hash, &chat);
    if (status == 200)
        send_start(rpc, bot, chat, message);
    else
        respond(rpc_take_request(rpc), status);
    return 0;
}

const struct op_row HOOK_ROUTES[] = {
    {.name = HOOK_PATH, .run = route_hook, .flags = OP_ANY_METHOD},
    {0},
};
