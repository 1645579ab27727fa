/* chatd/bots/response_url.c -- see response_url.h.
 *
 *     read the invocation -> check the command and the user -> count the use -> deliver
 *
 * A sweep removes expired invocations, at most once per SWEEP_MS. In one transaction, it deletes
 * every attribute older than the previous sweep, and rewrites RESPONSES_SWEPT. */
#include "chatd/bots/response_url.h"

#include "chatd/bots/app_reply.h"
#include "chatd/bots/command.h"
#include "chatd/bots/payload.h"
#include "chatd/db/access_rows.h"
#include "chatd/net/http_head.h"
#include "log/base/bytes.h"

#define RESPONSE_PATH "/hooks/commands/"

enum {
    USES_MAX = 5,
    LIFE_MS = 30 * 60 * 1000,
    SWEEP_MS = 2 * LIFE_MS, /* The sweep interval, with a margin for clock skew. */
};

struct response_url {
    struct invocation invocation;
    int64_t until_ms;
    unsigned uses_count;
    /* The key of the attribute that stores this URL, and the version that was read. */
    struct slice key;
    uint64_t version;
};

static struct slice key_of(struct task *task, struct slice secret)
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(secret, hash);
    return db_name(task, RESPONSES_URL, slice_str(hash));
}

static void put_url(struct db_txn *txn, const struct response_url *url)
{
    struct buf *value = task_buf(txn->task);
    buf_u64(value, (uint64_t)url->until_ms);
    buf_varint(value, url->uses_count);
    buf_slice(value, url->invocation.chat);
    buf_slice(value, url->invocation.name);
    buf_slice(value, url->invocation.bot);
    buf_slice(value, url->invocation.user);
    buf_varint(value, url->invocation.message);
    buf_varint(value, url->invocation.thread);
    buf_slice(value, url->invocation.private_id);
    db_set(txn, url->key, buf_bytes(value));
}

/* Load the URL stored under url->key. Returns ERR_NOT_FOUND if it is missing or has expired. */
static int get_url(struct task *task, struct response_url *url)
{
    struct item_view item;
    int err = db_get(task, slice_str(RESPONSES_STREAM), url->key, &item);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    url->version = item.version;
    url->until_ms = (int64_t)read_u64(&r);
    url->uses_count = (unsigned)read_bounded(&r, USES_MAX);
    url->invocation.chat = read_slice(&r, CHAT_BYTES_MAX);
    url->invocation.name = read_slice(&r, COMMAND_NAME_BYTES_MAX);
    url->invocation.bot = read_slice(&r, ID_BYTES_MAX);
    url->invocation.user = read_slice(&r, ID_BYTES_MAX);
    if (reader_left(&r) > 0) {
        url->invocation.message = read_varint(&r);
        url->invocation.thread = read_varint(&r);
    }
    if (reader_left(&r) > 0) url->invocation.private_id = read_slice(&r, PRIVATE_ID_BYTES);
    return r.failed || url->until_ms <= env_wall_ms(task->env) ? ERR_NOT_FOUND : 0;
}

int responses_sweep(struct db_txn *txn)
{
    struct task *task = txn->task;
    int64_t now_ms = env_wall_ms(task->env);
    struct item_view swept;
    int err = db_get(task, slice_str(RESPONSES_STREAM), slice_str(RESPONSES_SWEPT), &swept);
    if (err != 0) return err;
    struct reader r = reader_of(swept.value);
    if (now_ms - (int64_t)read_u64(&r) > SWEEP_MS) {
        txn->txn.forget = swept.version;
        db_set(txn, slice_str(RESPONSES_SWEPT), db_time(task, now_ms));
    }
    return 0;
}

int response_url_create(struct task *task, const struct invocation *invocation, struct slice *path)
{
    char secret[SECRET_BYTES + 1];
    struct db_txn *txn = db_txn(task, slice_str(RESPONSES_STREAM));
    int err = responses_sweep(txn);
    if (err != 0) return err;
    secret_make(secret);
    put_url(txn, &(struct response_url){.invocation = *invocation,
                                        .until_ms = env_wall_ms(task->env) + LIFE_MS,
                                        .key = key_of(task, slice_str(secret))});
    *path = db_name(task, RESPONSE_PATH, slice_str(secret));
    return db_commit(txn);
}

/* Return ERR_PERM if the command was removed or replaced, or its bot has lost access to the
 * group. */
static int check_command(struct rpc *rpc, const struct invocation *invocation)
{
    struct permit permit = {.chat = invocation->chat};
    struct item_view item;
    struct slash_command command;
    if (invocation->name.len == 0)
        return permit_await(rpc->task, &permit, rpc->worker, invocation->bot);
    int err = db_get(rpc->task, slice_str(HOOKS_STREAM),
                     command_key(rpc->task, invocation->chat, invocation->name), &item);
    if (err != 0) return err;
    if (command_decode(item.value, &command) != 0 || !slice_equal(command.bot, invocation->bot))
        return ERR_PERM;
    return permit_await(rpc->task, &permit, rpc->worker, invocation->bot);
}

/* Return ERR_PERM if the user may no longer run commands in the chat, or click. */
static int check_user(struct rpc *rpc, const struct invocation *invocation)
{
    struct permit permit = {.chat = invocation->chat};
    struct item_view kind;
    int err = db_get(rpc->task, invocation->chat, slice_str(CHAT_KIND), &kind);
    if (err == 0) err = permit_await(rpc->task, &permit, rpc->worker, invocation->user);
    if (err != 0) return err;
    struct item_view silence = find_item(buf_bytes(&permit.user.rows), slice_str(USER_SILENCE));
    enum role needed =
        slice_is(kind.value, KIND_QUIET) && invocation->name.len > 0 ? ROLE_ADMIN : ROLE_MEMBER;
    bool silenced = access_row_ms(&silence) > env_wall_ms(rpc->task->env);
    bool archived = slice_is(kind.value, KIND_ARCHIVED);
    return permit.member.role < needed || silenced || archived ? ERR_PERM : 0;
}

/* Count one use of the URL. Returns ERR_TOO_BIG if no uses are left. The loop is bounded, because
 * each version conflict means that another request consumed a use. */
static int take_use(struct task *task, struct response_url *url)
{
    while (url->uses_count < USES_MAX) {
        struct db_txn *txn = db_txn(task, slice_str(RESPONSES_STREAM));
        url->uses_count++;
        db_if_version(txn, url->key, url->version);
        put_url(txn, url);
        int err = db_commit(txn);
        if (err != ERR_REJECTED) return err;
        err = get_url(task, url);
        if (err != 0) return err;
    }
    return ERR_TOO_BIG;
}

/* Returns ERR_CORRUPT if the response is refused, and may then set *why. */
static int read_response(struct rpc *rpc, struct app_reply *reply, const char **why)
{
    budget_charge(budgets_payer(&rpc->worker->budgets), rpc->http->body.len * SLACK_READ_NS);
    struct slice type = http_head_field(rpc->http->head, HTTP_CONTENT_TYPE);
    int err = app_reply_read(reply, rpc->http->body, type);
    if (err == ERR_CORRUPT) {
        struct buf *text = task_buf(rpc->task);
        payload_explain(rpc->http->body, type, text);
        *why = (const char *)text->data;
    }
    /* As in Slack, a response to a click replaces the message unless it says otherwise. */
    reply->message->replaces |= reply->message->is_bare && !reply->joins_private;
    if (err == ERR_NOT_FOUND) return reply->message->deletes ? 0 : ERR_CORRUPT;
    return err;
}

static int respond(struct rpc *rpc, const char **why)
{
    struct slice secret = slice_str(request_path(rpc->request) + strlen(RESPONSE_PATH));
    struct response_url url = {.key = key_of(rpc->task, secret)};
    const struct invocation *to = &url.invocation;
    int err = get_url(rpc->task, &url);
    if (err != 0) return err;
    if (url.uses_count == USES_MAX) return ERR_TOO_BIG;
    struct app_reply reply = {.rpc = rpc,
                              .bot = to->bot,
                              .chat = to->chat,
                              .thread = to->thread,
                              .mentions = true,
                              .user = to->user,
                              .original = to->message,
                              .private_id = to->private_id,
                              .joins_private = to->name.len > 0};
    err = read_response(rpc, &reply, why);
    if (err == 0) err = check_command(rpc, to);
    if (err == 0) err = check_user(rpc, to);
    if (err == 0) err = take_use(rpc->task, &url);
    if (err != 0) return err;
    struct app_refusal refusal = app_reply_check(&reply);
    int status = app_reply_deliver(&reply).status;
    if (status == 200 && refusal.error != NULL)
        *why = task_format(rpc->task, "ok\nwarning: %s: %s", refusal.error, refusal.message).data;
    return status == 200 ? 0 : status == 429 || status >= 500 ? ERR_BUSY : ERR_PERM;
}

static int route_response(struct rpc *rpc)
{
    static const struct {
        int err, status;
        const char *text;
    } ANSWERS[] = {{0, 200, "ok"},
                   {ERR_CORRUPT, 400, "invalid_payload"},
                   {ERR_PERM, 403, "action_prohibited"},
                   {ERR_NOT_FOUND, 404, "expired_url"},
                   {ERR_TOO_BIG, 404, "used_url"},
                   {ERR_BUSY, 503, "try_again"}}; /* Also the fallback for all other errors. */
    const char *why = NULL;
    int err = respond(rpc, &why);
    size_t i = 0;
    while (i + 1 < ARRAY_COUNT(ANSWERS) && ANSWERS[i].err != err)
        i++;
    request_reply(rpc_take_request(rpc), ANSWERS[i].status, "text/plain",
                  slice_str(why != NULL ? why : ANSWERS[i].text));
    return 0;
}

const struct op_row RESPONSE_ROUTES[] = {
    {.name = RESPONSE_PATH, .guards = GUARD_PUBLIC, .run = route_response},
    {0},
};
