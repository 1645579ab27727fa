/* chatd/bots/incoming.c -- see incoming.h. Calls visit, rates and the log client.
 *
 *     read the body -> is there such a webhook -> its bot sends, under a key of this request
 *
 * A send whose outcome is not known is repeated under the same key: so the answer counts, and a
 * tool that gets none has not said it twice. */
#include "chatd/bots/incoming.h"

#include <stdlib.h>

#include "chatd/bots/bot.h"
#include "chatd/live/visit.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    TRIES_MAX = 3, /* Each may take 10 s, and tools wait 30 at most. */
    AGAIN_MS = 250,
};

struct posting {
    struct worker *worker;
    struct request *request;
    struct client_query query;
    struct txn_check active;
    struct errand errand;
    struct env_timer again;
    struct slack_message message;
    struct buf fields; /* Of its send. */
    unsigned tries_count;
    char user[BOT_ID_BYTES + 1], stream[USER_STREAM_BYTES];
    char mark[SECRET_MARK_BYTES + 1], key[SECRET_BYTES + 1];
};

static void answer(struct posting *posting, int status, const char *text)
{
    request_reply(posting->request, status, "text/plain", slice_str(text));
    posting->worker->signins.open--;
    buf_free(&posting->query.query.rows);
    buf_free(&posting->message.text);
    buf_free(&posting->message.name);
    buf_free(&posting->fields);
    free(posting);
}

/* ---- saying it ---- */

static void post(struct posting *posting)
{
    posting->tries_count++;
    visit_errand(posting->worker, &posting->errand, slice_str(posting->user), "send",
                 buf_bytes(&posting->fields));
}

static void again(struct env_timer *timer)
{
    post(CONTAINER_OF(timer, struct posting, again));
}

static void posted(struct errand *errand, const struct reply *reply)
{
    struct posting *posting = CONTAINER_OF(errand, struct posting, errand);
    struct worker *worker = posting->worker;
    bool passes = reply->status == 503 || reply->status == 504;
    if (passes && posting->tries_count < TRIES_MAX && !worker->stop.under_way) {
        env_timer_start(worker->env, &posting->again, AGAIN_MS);
        return;
    }
    switch (reply->status) {
        case 200:
            answer(posting, 200, "ok");
            return;
        case 403:
        case 423:
            answer(posting, 403, "action_prohibited");
            return;
        case 404:
            answer(posting, 404, "no_service"); /* The bot was taken out of the group. */
            return;
        case 409:
            answer(posting, 409, "idempotency_key_reused");
            return;
        case 429:
            answer(posting, 429, "rate_limited");
            return;
        default:
            answer(posting, 503, "try_again");
    }
}

void hook_message(struct buf *out, struct slice chat, const char *key,
                  const struct slack_message *message)
{
    out_object(out);
    out_key_string(out, "c", chat);
    out_key_string(out, "key", slice_str(key));
    out_key_string(out, "k", slice_str("msg"));
    out_key(out, "b");
    out_object(out);
    out_key_string(out, "text", buf_bytes(&message->text));
    if (message->name.len > 0) out_key_string(out, "as", buf_bytes(&message->name));
    out_object_end(out);
    out_object_end(out);
}

/* ---- whose it is ---- */

static void hook_known(struct client_query *query, int err)
{
    struct posting *posting = CONTAINER_OF(query, struct posting, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    struct fault fault = {0};
    struct slice mark, chat;
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    bool there = hook_decode(item.value, &mark, &chat) == 0;
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM) {
        answer(posting, 503, "try_again");
    } else if (!there || !slice_equal(mark, slice_str(posting->mark))) {
        answer(posting, 404, "no_service");
    } else if (!rate_hook(posting->worker, slice_str(posting->user), &fault)) {
        answer(posting, 429, "rate_limited");
    } else {
        hook_message(&posting->fields, chat, posting->key, &posting->message);
        posting->errand.done = posted;
        env_timer_init(&posting->again, again);
        post(posting);
    }
}

static void ask(struct posting *posting)
{
    posting->active = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    posting->query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = user_stream(posting->stream, slice_str(posting->user)),
                  .prefix = slice_str(USER_HOOK),
                  .checks = &posting->active,
                  .checks_count = 1,
                  .limit_count = 1,
                  .limit_bytes = VALUE_BYTES_MAX},
        .done = hook_known};
    client_query(posting->worker->client, &posting->query);
}

/* The same key is the same message; without one each request has its own. */
static void take_key(struct posting *posting, struct slice once)
{
    if (once.len > 0)
        secret_mark(once, posting->key);
    else
        secret_make(posting->key);
}

bool hook_request(struct worker *worker, struct request *request, const struct asked *asked)
{
    const char *path = request_path(request);
    if (!starts_with(path, HOOK_PATH)) return false;
    struct posting *posting = mem_zero(sizeof(*posting));
    posting->worker = worker;
    posting->request = request;
    worker->signins.open++;
    take_key(posting, http_head_field(asked->head, HTTP_ONCE));
    int err = slack_read(asked->body, &posting->message);
    if (!hook_read(slice_str(path + strlen(HOOK_PATH)), posting->user, posting->mark))
        answer(posting, 404, "no_service");
    else if (err != 0)
        answer(posting, 400, err == ERR_NOT_FOUND ? "no_text" : "invalid_payload");
    else
        ask(posting);
    return true;
}
