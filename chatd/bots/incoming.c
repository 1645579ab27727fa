/* chatd/bots/incoming.c -- see incoming.h.
 *
 *     parse the request -> look up the webhook -> send as its bot, with retries -> respond
 *
 * Only the first step runs in the route's handler. The other steps use callbacks, because they can
 * wait a long time for a partition or for the bot's budget. A waiting handler would tie up a task
 * stack, and so delay logins and other webhooks from the same IP address. The handler also converts
 * the body, and charges the work to that address. A waiting request therefore holds a short message
 * instead of a 1 MiB body. */
#include "chatd/bots/incoming.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/bot.h"
#include "chatd/bots/payload.h"
#include "chatd/bots/slack.h"
#include "chatd/limits/ledger.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/json.h"
#include "chatd/rpc/rpc.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    ATTEMPTS_MAX = 3, /* Each attempt may take 10 s, and webhook senders wait 30 s at most. */
    RETRY_MS = 250,
    SHORT_WAIT_MS = 5000, /* Shorter waits use the transport's default Retry-After header. */
};

static void put_send_fields(struct buf *out, struct slice chat, const char *key, struct slice text,
                            struct slice name)
{
    out_key_string(out, "c", chat);
    out_key_string(out, "key", slice_str(key));
    out_key_string(out, "k", slice_str("msg"));
    out_key(out, "b");
    out_object(out);
    body_write_text(out, text);
    if (name.len > 0) out_key_string(out, "as", name);
    out_object_end(out);
}

void hook_send_fields(struct buf *out, struct slice chat, const char *key, struct slice text,
                      struct slice name)
{
    out_object(out);
    put_send_fields(out, chat, key, text, name);
    out_object_end(out);
}

struct hook_request {
    struct worker *worker;
    struct request *request;
    struct slack_message message;
    struct client_query lookup;
    struct internal_request send;
    struct buf fields; /* The arguments of the `send` request. */
    struct env_timer retry;
    unsigned attempts_count;
    /* Without an Idempotency-Key, `key` is a random number. If the outcome stays in doubt, the next
     * request with the same token and body takes that number over. */
    uint64_t number;
    char content[sizeof("hook/0123456789abcdef")];
    bool in_doubt;
    int limited_status; /* The HTTP status for a request that exceeds a rate limit. */
    char bot[BOT_ID_BYTES + 1], hash[SECRET_HASH_BYTES + 1], key[SECRET_BYTES + 1];
};

static void finish(struct hook_request *hook, int status, const char *text)
{
    struct worker *worker = hook->worker;
    if (hook->number != 0 && hook->in_doubt && status != 200)
        ledger_remember(worker->front->ledger, slice_str(hook->content), hook->number,
                        (uint64_t)REQUEST_KEEP_MS * 1000, env_now_us(worker->env));
    request_reply(hook->request, status, "text/plain", slice_str(text));
    hook->worker->signins.open--;
    slack_free(&hook->message);
    buf_free(&hook->lookup.query.rows);
    buf_free(&hook->fields);
    free(hook);
}

/* Reply that the request is rate limited. Set Retry-After if the wait is long, as it can be in slow
 * mode or after the daily limit. */
static void finish_limited(struct hook_request *hook, uint32_t after_ms)
{
    char seconds[16];
    snprintf(seconds, sizeof(seconds), "%u", after_ms / 1000 + 1);
    if (after_ms > SHORT_WAIT_MS) request_field(hook->request, "retry-after", slice_str(seconds));
    finish(hook, hook->limited_status, "rate_limited");
}

static void send_attempt(struct env_timer *timer)
{
    struct hook_request *hook = CONTAINER_OF(timer, struct hook_request, retry);
    if (hook->number != 0 && request_abandoned(hook->request)) {
        finish(hook, 503, "try_again");
        return;
    }
    hook->attempts_count++;
    internal_request_run(hook->worker, &hook->send, slice_str(hook->bot), "send",
                         buf_bytes(&hook->fields));
}

/* If the outcome of the send is unknown, retry it, so that the client gets a definite answer. The
 * retry uses the same idempotency key, so the message is not posted twice. */
static void send_done(struct internal_request *internal, const struct reply *reply)
{
    struct hook_request *hook = CONTAINER_OF(internal, struct hook_request, send);
    bool temporary = reply->status == 503 || reply->status == 504;
    hook->in_doubt |= reply->status == 504;
    if (temporary && hook->attempts_count < ATTEMPTS_MAX && !hook->worker->stop.under_way)
        env_timer_start(hook->worker->env, &hook->retry, RETRY_MS);
    else if (reply->status == 200)
        finish(hook, 200, "ok");
    else if (reply->status == 403 || reply->status == 423)
        finish(hook, 403, "action_prohibited");
    else if (reply->status == 404) /* The bot was removed from the group. */
        finish(hook, 404, "no_service");
    else if (reply->status == 409)
        finish(hook, 409, "idempotency_key_reused");
    else if (reply->status == 429)
        finish_limited(hook, reply->after_ms);
    else
        finish(hook, 503, "try_again");
}

static void lookup_done(struct client_query *lookup, int err)
{
    struct hook_request *hook = CONTAINER_OF(lookup, struct hook_request, lookup);
    struct slice rows = buf_bytes(&lookup->query.rows);
    struct item_view item = find_item(rows, slice_str(USER_HOOK));
    struct fault fault = {0};
    struct slice hash, chat;
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM) {
        finish(hook, 503, "try_again");
    } else if (err != 0 || hook_decode(item.value, &hash, &chat) != 0 ||
               !slice_is(hash, hook->hash)) {
        finish(hook, 404, "no_service");
    } else if (!rate_hook(hook->worker, slice_str(hook->bot), &fault)) {
        finish_limited(hook, fault.after_ms);
    } else {
        out_object(&hook->fields);
        put_send_fields(&hook->fields, chat, hook->key, buf_bytes(&hook->message.text),
                        buf_bytes(&hook->message.name));
        out_key_bool(&hook->fields, "keep_unread", false); /* A webhook never reads. */
        slack_write_mentions(&hook->message,
                             find_item(rows, slice_str(USER_HOOK_MENTIONS)).key.len > 0,
                             &hook->fields);
        out_object_end(&hook->fields);
        env_timer_init(&hook->retry, send_attempt);
        send_attempt(&hook->retry);
    }
}

static void lookup_start(struct hook_request *hook)
{
    static const struct txn_check ACTIVE = {.kind = TXN_IF_ABSENT,
                                            .key = {USER_OFF, sizeof(USER_OFF) - 1}};
    hook->lookup = (struct client_query){
        .query = query_attributes(KEY(USER_STREAM, slice_str(hook->bot)), slice_str(USER_HOOK), 2),
        .done = lookup_done};
    hook->lookup.query.checks = &ACTIVE;
    hook->lookup.query.checks_count = 1;
    client_query(hook->worker->client, &hook->lookup);
}

/* Return the token in the path, without any trailing slash or white space. Users and configuration
 * files often add those to the URL. */
static struct slice token_of(const char *path)
{
    const char *token = path + strlen(HOOK_PATH);
    size_t len = strlen(token);
    while (len > 0 && strchr("/ \r\n", token[len - 1]) != NULL)
        len--;
    return (struct slice){token, len};
}

static void choose_key(struct hook_request *hook, struct slice token, struct slice body)
{
    struct worker *worker = hook->worker;
    snprintf(hook->content, sizeof(hook->content), "hook/%016llx",
             (unsigned long long)hash64_pair(token, body));
    hook->number =
        ledger_recall(worker->front->ledger, slice_str(hook->content), env_now_us(worker->env));
    hook->in_doubt = hook->number != 0;
    if (hook->number == 0) hook->number = env_random(worker->env) | 1;
    snprintf(hook->key, sizeof(hook->key), "%016llx", (unsigned long long)hook->number);
}

static int route_hook(struct rpc *rpc)
{
    struct slice token = token_of(request_path(rpc->request));
    struct slice idempotency_key = http_head_field(rpc->http->head, HTTP_ONCE);
    struct hook_request *hook = mem_alloc(sizeof(*hook));
    *hook = (struct hook_request){
        .worker = rpc->worker, .request = rpc_take_request(rpc), .send.done = send_done};
    hook->limited_status = rpc_retries_only_5xx(rpc) ? 503 : 429;
    rpc->worker->signins.open++;
    if (idempotency_key.len > 0)
        secret_hash(idempotency_key, hook->key);
    else
        choose_key(hook, token, rpc->http->body);
    if (!hook_parse(token, hook->bot, hook->hash)) {
        finish(hook, 404, "no_service");
        return 0;
    }
    budget_charge(budgets_payer(&rpc->worker->budgets), rpc->http->body.len * SLACK_READ_NS);
    struct slice type = http_head_field(rpc->http->head, HTTP_CONTENT_TYPE);
    int err = slack_read(rpc->http->body, type, &hook->message);
    if (err == 0) {
        lookup_start(hook);
    } else if (err == ERR_NOT_FOUND) {
        finish(hook, 400, "no_text");
    } else {
        struct buf *why = task_buf(rpc->task);
        payload_explain(rpc->http->body, type, why);
        finish(hook, 400, (const char *)why->data);
    }
    return 0;
}

const struct op_row HOOK_ROUTES[] = {
    {.name = HOOK_PATH, .guards = GUARD_PUBLIC, .run = route_hook, .flags = OP_ANY_METHOD},
    {0},
};
