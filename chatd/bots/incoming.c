/* chatd/bots/incoming.c -- see incoming.h.
 *
 *     look up the webhook -> convert the body -> store a long text as a file
 *         -> send as the webhook's bot, with retries -> respond
 *
 * The steps use callbacks, because they can wait a long time for a partition or for the bot's
 * budget. A waiting handler would tie up a task stack, and so delay logins and other webhooks from
 * the same IP address. Only the handler of a large request waits, until the request is down to a
 * short message. That limits how many 1 MiB bodies one address can keep in memory. */
#include "chatd/bots/incoming.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/bot.h"
#include "chatd/bots/github.h"
#include "chatd/bots/long_text.h"
#include "chatd/bots/payload.h"
#include "chatd/bots/slack.h"
#include "chatd/limits/ledger.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/json.h"
#include "chatd/rpc/rpc.h"
#include "chatd/slack/body.h"
#include "chatd/slack/convert.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    ATTEMPTS_MAX = 3, /* Each attempt may take 10 s, and webhook senders wait 30 s at most. */
    RETRY_MS = 250,
    SHORT_WAIT_MS = 5000, /* Shorter waits use the transport's default Retry-After header. */
    LARGE_BYTES = 64 * 1024,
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
    struct task *handler;                    /* The route's handler, while it waits. */
    struct buf body, type, event, signature; /* Copied from the request. */
    struct stored_hook stored;               /* Points into `lookup`. */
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

/* Free the request's body and text, and let its handler return. */
static void release_input(struct hook_request *hook)
{
    struct task *handler = hook->handler;
    buf_free(&hook->body);
    buf_free(&hook->type);
    buf_free(&hook->event);
    buf_free(&hook->signature);
    slack_free(&hook->message);
    hook->handler = NULL;
    if (handler != NULL) task_wake(handler, 0);
}

static void finish(struct hook_request *hook, int status, const char *text)
{
    struct worker *worker = hook->worker;
    if (hook->number != 0 && hook->in_doubt && status != 200)
        ledger_remember(worker->front->ledger, slice_str(hook->content), hook->number,
                        (uint64_t)REQUEST_KEEP_MS * 1000, env_now_us(worker->env));
    request_reply(hook->request, status, "text/plain", slice_str(text));
    hook->worker->signins.open--;
    release_input(hook);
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
 * retry uses the same idempotency key, so the message is not posted twice. A conflict on a key that
 * this front-end chose means that an earlier request posted the same long text in another form. */
static void send_done(struct internal_request *internal, const struct reply *reply)
{
    struct hook_request *hook = CONTAINER_OF(internal, struct hook_request, send);
    bool temporary = reply->status == 503 || reply->status == 504;
    hook->in_doubt |= reply->status == 504;
    if (temporary && hook->attempts_count < ATTEMPTS_MAX && !hook->worker->stop.under_way)
        env_timer_start(hook->worker->env, &hook->retry, RETRY_MS);
    else if (reply->status == 200 || (reply->status == 409 && hook->number != 0 && hook->in_doubt))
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

/* `media` is JSON, or empty. */
static void send_start(struct hook_request *hook, struct slice text, struct slice media)
{
    struct slice rows = buf_bytes(&hook->lookup.query.rows);
    out_object(&hook->fields);
    put_send_fields(&hook->fields, hook->stored.chat, hook->key, text,
                    buf_bytes(&hook->message.name));
    if (media.len > 0) out_key_raw(&hook->fields, "media", media);
    out_key_bool(&hook->fields, "keep_unread", false); /* A webhook never reads. */
    slack_write_mentions(&hook->message, find_item(rows, slice_str(USER_HOOK_MENTIONS)).key.len > 0,
                         &hook->fields);
    out_object_end(&hook->fields);
    release_input(hook);
    env_timer_init(&hook->retry, send_attempt);
    send_attempt(&hook->retry);
}

static void attach_and_send(struct task *task, void *arg)
{
    struct hook_request *hook = arg;
    struct long_text message = {.bot = slice_str(hook->bot),
                                .chat = hook->stored.chat,
                                .text = buf_bytes(&hook->message.text)};
    if (long_text_attach(task, hook->worker, &message) == 0)
        send_start(hook, message.text, message.media);
    else
        finish(hook, 503, "try_again");
}

/* If no task can be spared, truncate the text, because many senders never retry. A request that may
 * be a retry is refused instead, because it must send the same message as the first attempt. */
static void start_attaching(struct hook_request *hook)
{
    struct scheduler *scheduler = &hook->worker->scheduler;
    if (!scheduler_is_crowded(scheduler)) {
        task_start(task_create(scheduler), attach_and_send, hook);
    } else if (hook->number == 0 || hook->in_doubt) {
        finish(hook, 503, "try_again");
    } else {
        struct buf text = {0};
        markdown_convert(buf_bytes(&hook->message.text), SLACK_TEXT_BYTES_MAX, &text);
        send_start(hook, buf_bytes(&text), slice_str(""));
        buf_free(&text);
    }
}

/* Convert the body into hook->message. If there is nothing to post, respond and return false. */
static bool convert(struct hook_request *hook)
{
    struct slice body = buf_bytes(&hook->body), type = buf_bytes(&hook->type);
    const struct slack_reader reader = {.markdown = hook->stored.format == HOOK_MARKDOWN,
                                        .bytes_max = LONG_TEXT_BYTES_MAX};
    bool github = hook->stored.format == HOOK_GITHUB;
    if (github && !github_signed(hook->stored.secret, body, buf_bytes(&hook->signature))) {
        finish(hook, 403, "invalid_signature");
        return false;
    }
    int err = github ? github_read(buf_bytes(&hook->event), body, type, &hook->message.text)
                     : slack_read_with(body, type, &reader, &hook->message);
    if (err == ERR_NOT_FOUND) {
        finish(hook, github ? 200 : 400, github ? "ignored" : "no_text");
    } else if (err != 0) {
        struct buf why = {0};
        payload_explain(body, type, &why);
        finish(hook, 400, (const char *)why.data);
        buf_free(&why);
    }
    return err == 0;
}

static void lookup_done(struct client_query *lookup, int err)
{
    struct hook_request *hook = CONTAINER_OF(lookup, struct hook_request, lookup);
    struct item_view item = find_item(buf_bytes(&lookup->query.rows), slice_str(USER_HOOK));
    struct fault fault = {0};
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM)
        finish(hook, 503, "try_again");
    else if (err != 0 || stored_hook_decode(item.value, &hook->stored) != 0 ||
             !slice_is(hook->stored.hash, hook->hash))
        finish(hook, 404, "no_service");
    else if (!convert(hook))
        return;
    else if (!rate_hook(hook->worker, slice_str(hook->bot), &fault))
        finish_limited(hook, fault.after_ms);
    else if (hook->message.text.len > SLACK_TEXT_BYTES_MAX)
        start_attaching(hook);
    else
        send_start(hook, buf_bytes(&hook->message.text), slice_str(""));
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
    const struct http_head *head = rpc->http->head;
    struct slice token = token_of(request_path(rpc->request));
    struct slice idempotency_key = http_head_field(head, HTTP_ONCE);
    if (idempotency_key.len == 0) idempotency_key = http_head_field(head, HTTP_GITHUB_DELIVERY);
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
    buf_append(&hook->body, rpc->http->body);
    buf_append(&hook->type, http_head_field(head, HTTP_CONTENT_TYPE));
    buf_append(&hook->event, http_head_field(head, HTTP_GITHUB_EVENT));
    buf_append(&hook->signature, http_head_field(head, HTTP_GITHUB_SIGNATURE));
    bool large =
        hook->body.len + hook->type.len + hook->event.len + hook->signature.len > LARGE_BYTES;
    if (large) hook->handler = rpc->task;
    lookup_start(hook);
    return large ? task_wait(rpc->task) : 0;
}

const struct op_row HOOK_ROUTES[] = {
    {.name = HOOK_PATH, .guards = GUARD_PUBLIC, .run = route_hook, .flags = OP_ANY_METHOD},
    {0},
};
