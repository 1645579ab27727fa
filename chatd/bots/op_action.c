/* chatd/bots/op_action.c -- `action`, a click on a button or menu of a bot's message, and
 * `action.take`, with which a connected bot accepts it.
 *
 *     check the user and the message -> store the click -> tell the bot -> wait for the outcome
 *
 * A click is never queued: an approval that takes effect an hour later would surprise the user.
 * click.h has the states. Tests: actions_test, web_bolt_test. */
#include "chatd/bots/action_call.h"
#include "chatd/bots/app_reply.h"
#include "chatd/bots/click.h"
#include "chatd/bots/slack_object.h"
#include "chatd/live/note.h"
#include "chatd/messages/fetch.h"
#include "chatd/proto/json.h"
#include "chatd/proto/secret.h"

#define WHY_ENCRYPTED "buttons and menus do not work in an encrypted chat"

enum {
    QUEUED_MAX = 128, /* The most clicks and commands that one user can have running or queued. */
    STATE_BYTES_MAX = 16 * 1024,
    FIRST_PAUSE_MS = 20,
    LONGEST_PAUSE_MS = 500,
    WAIT_MS = 5000,
    /* Ends a click whose front-end died while it waited. This is long to allow for clock skew. */
    EXPIRY_MS = 60 * 1000,
};

static int action_precheck(struct rpc *rpc)
{
    struct fault fault = {0};
    if (arg_given(rpc->args, "s") == arg_given(rpc->args, "ticket"))
        return rpc_bad_field(rpc, "s", "is required, unless ticket takes its place");
    if (!rate_hook(rpc->worker, rpc->user, &fault)) return rpc_refuse(rpc, fault);
    if (budget_queued(rpc_session(rpc)->budget, POOL_OUTGOING) >= QUEUED_MAX) return ERR_BUSY;
    return rpc_enter_chat(rpc, arg_text(rpc->args, "c"));
}

/* ---- checking the click ---- */

static int check_user(struct rpc *rpc)
{
    struct fault fault = {0};
    struct room *room;
    int err = rpc_permit(rpc, &room);
    if (err != 0) return err;
    if (!silence_allows_write(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    return room->about.roster.since == 0 ? 0 : rpc_fail(rpc, FAULT_ENCRYPTED, WHY_ENCRYPTED);
}

/* Read the message, and check the user's rights as of that read. */
static int read_message(struct rpc *rpc, struct clicked *clicked)
{
    struct message_fetch fetch = {.call = rpc->call,
                                  .chat = clicked->chat,
                                  .user = rpc->user,
                                  .seq = (seq_t)arg_number(rpc->args, "s"),
                                  .field = "s"};
    struct fault fault = {0};
    if (!message_fetch(rpc->task, &fetch, &fault)) return rpc_refuse(rpc, fault);
    int err = check_user(rpc);
    if (err != 0) return err;
    if (fetch.chat_encrypted) return rpc_fail(rpc, FAULT_ENCRYPTED, WHY_ENCRYPTED);
    clicked->bot = event_user(&fetch.message);
    if (!id_is_bot(clicked->bot))
        return rpc_bad_field(rpc, "s", "must be the seq of a bot's message");
    const struct slack_view view = {rpc->task, clicked->chat, .bot = clicked->bot};
    clicked->message = slack_event_of(&view, &fetch.message);
    if (fetch.edit.seq != 0)
        json_object_set(clicked->message, "e", slack_event_of(&view, &fetch.edit));
    return 0;
}

static int read_private_reply(struct rpc *rpc, struct clicked *clicked)
{
    struct private_reply reply;
    struct stream_head head;
    struct room *room;
    int err = private_reply_open(rpc, clicked->chat, arg_text(rpc->args, "ticket"), &reply);
    if (err == ERR_NOT_FOUND) return rpc_fail(rpc, FAULT_VER, "this reply has expired");
    /* Wait for the cached chat state to catch up, in case the user was just removed. */
    if (err == 0) err = db_head(rpc->task, clicked->chat, &head);
    if (err == 0) err = rpc_await_room(rpc, head.version, &room);
    if (err != 0) return err;
    clicked->bot = reply.bot;
    clicked->private_id = reply.id;
    clicked->message =
        slack_own(rpc->task, json_pack("{s:o, s:I, s:I, s:O}", "u", slack_string(reply.bot), "ts",
                                       (json_int_t)env_wall_ms(rpc->task->env), "th",
                                       (json_int_t)reply.thread, "b", reply.body));
    return check_user(rpc);
}

/* Return the option with this value, or the action itself if it is a button with it, or NULL. */
static json_t *choice_in(json_t *action, struct slice value)
{
    const json_t *options = json_object_get(action, "options");
    size_t count = json_is_array(options) ? json_array_size(options) : 1;
    for (size_t k = 0; k < count; k++) {
        json_t *choice = json_is_array(options) ? json_array_get(options, k) : action;
        if (slice_equal(json_member_slice(choice, "value"), value)) return choice;
    }
    return NULL;
}

/* The values must match too, so that a click on an outdated message cannot approve something else.
 */
static int find_choices(struct rpc *rpc, struct clicked *clicked)
{
    const json_t *actions = json_object_get(slack_current_body(clicked->message), "actions");
    const json_t *state = slack_parse(rpc->task, arg_text(rpc->args, "state"));
    bool is_current = true;
    clicked->state = slack_own(rpc->task, json_object());
    for (size_t i = 0; i < json_array_size(actions) && i < ACTIONS_MAX; i++) {
        json_t *action = json_array_get(actions, i), *choice = NULL;
        const char *id = json_member_text(action, "id");
        if (clicked->choice == NULL && slice_is(arg_text(rpc->args, "action"), id)) {
            clicked->action = action;
            clicked->choice = choice = choice_in(action, arg_text(rpc->args, "value"));
        }
        const json_t *initial = json_object_get(action, "selected");
        const json_t *chosen = json_object_get(state, id);
        if (initial == NULL || json_object_get(action, "options") == NULL) continue;
        if (choice == NULL) choice = choice_in(action, json_slice(chosen ? chosen : initial));
        is_current &= choice != NULL || chosen == NULL;
        json_object_set(clicked->state, id, choice != NULL ? choice : json_null());
    }
    if (clicked->choice != NULL && is_current) return 0;
    return rpc_fail(rpc, FAULT_VER,
                    "the message does not have this action and value, or no longer");
}

/* The same user, key and target always give the same id. */
static struct slice click_id(struct rpc *rpc)
{
    static const char *const PARTS[] = {"key", "c", "action", "value"};
    static const char *const OPTIONAL_PARTS[] = {"ticket", "state"};
    struct buf *all = task_buf(rpc->task);
    char hash[SECRET_HASH_BYTES + 1];
    buf_slice(all, rpc->user);
    buf_u64(all, (uint64_t)arg_number(rpc->args, "s"));
    for (size_t i = 0; i < ARRAY_COUNT(PARTS); i++)
        buf_slice(all, arg_text(rpc->args, PARTS[i]));
    for (size_t i = 0; i < ARRAY_COUNT(OPTIONAL_PARTS); i++)
        if (arg_given(rpc->args, OPTIONAL_PARTS[i]))
            buf_slice(all, arg_text(rpc->args, OPTIONAL_PARTS[i]));
    secret_hash(buf_bytes(all), hash);
    return task_copy(rpc->task, slice_str(hash));
}

/* ---- delivering it ---- */

static int respond(struct rpc *rpc, enum click_state state, const char *detail)
{
    if (state == CLICK_DELIVERED) return 0;
    out_key_bool(rpc->refusal, "missed", state == CLICK_MISSED);
    return rpc_fail(rpc, FAULT_BOT, "%s%s%s",
                    state == CLICK_MISSED ? "the bot is not available, and did not get the click"
                                          : "the bot's server did not confirm the click",
                    detail[0] != '\0' ? ": " : "", detail);
}

/* Wait until the click is taken, or the request that is calling the server has ended. */
static int await_outcome(struct rpc *rpc, struct click *click)
{
    uint64_t until_ms = env_now_ms(rpc->task->env) + WAIT_MS;
    int err = 0;
    for (uint64_t pause_ms = FIRST_PAUSE_MS; err == 0 && click->state < CLICK_DELIVERED;) {
        if (env_now_ms(rpc->task->env) >= until_ms) {
            click->state = click->state == CLICK_WAITING ? CLICK_MISSED : CLICK_UNCONFIRMED;
            err = click_write(rpc->task, click);
            if (err != ERR_REJECTED) break;
        }
        err = task_sleep(rpc->task, pause_ms);
        if (err == 0) err = click_read(rpc->task, click);
        if (pause_ms < LONGEST_PAUSE_MS) pause_ms *= 2;
    }
    return err == 0 ? respond(rpc, click->state, "") : ERR_UNKNOWN;
}

static void tell_connections(struct rpc *rpc, const struct clicked *clicked, struct slice body)
{
    struct buf *packed = task_buf(rpc->task);
    note_pack(&(struct note){.chat = clicked->chat,
                             .user = rpc->user,
                             .device = rpc->device,
                             .kind = slice_str("action"),
                             .body = body},
              packed);
    note_post(rpc->worker, clicked->bot, buf_bytes(packed));
}

static int call_server(struct rpc *rpc, struct outgoing_request *request, struct click *click)
{
    int err = app_fetch(rpc->task, rpc->worker, request);
    bool confirmed = err == 0 && request->status >= 200 && request->status <= 299;
    click->state = confirmed              ? CLICK_DELIVERED
                   : request->unconnected ? CLICK_MISSED
                                          : CLICK_UNCONFIRMED;
    (void)!click_write(rpc->task, click); /* Only a retry would miss it. */
    return respond(rpc, click->state,
                   err != 0              ? "its URL is invalid"
                   : request->status < 0 ? request->why
                                         : task_format(rpc->task, "HTTP %d", request->status).data);
}

/* Store a new click and deliver it. ERR_REJECTED: a concurrent retry has stored it. */
static int start_click(struct rpc *rpc, struct clicked *clicked, struct click *click)
{
    struct outgoing_request request;
    struct action_server server;
    struct permit permit = {.chat = clicked->chat};
    int err = find_choices(rpc, clicked);
    if (err != 0) return err;
    struct slice body = action_json(rpc, clicked);
    if (body.len > NOTE_BODY_BYTES_MAX) return ERR_TOO_BIG;
    err = permit_await(rpc->task, &permit, rpc->worker, clicked->bot);
    if (permit.refusal != REFUSAL_NONE) return respond(rpc, CLICK_MISSED, "");
    if (err == 0) err = action_server_read(rpc->task, clicked->bot, &server);
    if (err == 0 && server.url.len > 0) err = action_request(rpc, clicked, &server, &request);
    if (err != 0) return err;
    click->state = server.url.len > 0 ? CLICK_CALLING : CLICK_WAITING;
    click->time_ms = env_wall_ms(rpc->task->env);
    click->bot = clicked->bot;
    err = click_write(rpc->task, click);
    if (err != 0) return err;
    if (server.url.len > 0) return call_server(rpc, &request, click);
    tell_connections(rpc, clicked, body);
    return await_outcome(rpc, click);
}

static int op_action(struct rpc *rpc)
{
    struct clicked clicked = {.id = click_id(rpc), .chat = arg_text(rpc->args, "c")};
    struct click click = {.id = clicked.id};
    /* A retry gets its outcome even if the bot has changed or deleted the message since. */
    int err = click_read(rpc->task, &click);
    if (err == 0 && click.version == 0) {
        if (rpc_session(rpc) == NULL) return ERR_CANCELED;
        err = (arg_given(rpc->args, "s") ? read_message : read_private_reply)(rpc, &clicked);
        if (err != 0) return err;
        err = start_click(rpc, &clicked, &click);
        if (err != ERR_REJECTED) return err;
        err = click_read(rpc->task, &click);
    }
    return err == 0 ? await_outcome(rpc, &click) : err;
}

static int op_action_take(struct rpc *rpc)
{
    struct click click = {.id = arg_text(rpc->args, "id")};
    struct slice key = arg_text(rpc->args, "key");
    int err = click_read(rpc->task, &click);
    if (err != 0) return err;
    bool own = click.version != 0 && slice_equal(click.bot, rpc->user);
    if (own && click.state == CLICK_WAITING &&
        env_wall_ms(rpc->task->env) < click.time_ms + EXPIRY_MS) {
        click.state = CLICK_DELIVERED;
        click.taker = key;
        err = click_write(rpc->task, &click);
        if (err == ERR_REJECTED) err = click_read(rpc->task, &click);
        if (err != 0) return err;
    }
    out_key_bool(rpc->reply, "taken",
                 own && click.state == CLICK_DELIVERED && slice_equal(click.taker, key));
    return 0;
}

const struct op_row ACTION_OPS[] = {
    {.name = "action",
     .run = op_action,
     .precheck = action_precheck,
     .pool = POOL_OUTGOING,
     .allow = ALLOW(MEMBER, MEMBER, MEMBER, "readers cannot use buttons and menus"),
     .flags = OP_SPEAKS,
     .does = "Clicks a [button or menu option](PROTOCOL.md#buttons-and-menus) of a bot's message. "
             "`ok` means that the bot has the click. Fails with 409 `VER` if the message no longer "
             "has it, and with 503 `BOT` if the bot does not respond.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         OPTIONAL("s", SEQ, "the message; required without `ticket`", .min = 1),
         OPTIONAL("ticket", STRING, "the `b.ticket` of a private reply", .max = BODY_BYTES_MAX),
         REQUIRED("action", STRING, "the `id` of the button or menu", .max = ACTION_ID_BYTES_MAX),
         OPTIONAL("value", STRING, "the `value` of the button or of the chosen option",
                  .max = ACTION_VALUE_BYTES_MAX),
         OPTIONAL("state", OBJECT, "by the `id` of a menu with `selected`: the chosen `value`",
                  .max = STATE_BYTES_MAX),
         REQUIRED("key", STRING,
                  "an idempotency key. For an hour, the same request gets the same outcome without "
                  "reaching the bot again",
                  .max = CLICK_KEY_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example =
         "{\"c\":\"<GROUP>\",\"s\":1,\"action\":\"approve\",\"value\":\"41\",\"key\":\"k1\"}",
     .answer = "{}"},

    {.name = "action.take",
     .flags = OP_REPEATABLE,
     .run = op_action_take,
     .does =
         "Accepts a [click](PROTOCOL.md#buttons-and-menus) that the calling bot has received as "
         "a `note`.",
     .fields =
         FIELDS(REQUIRED("id", STRING, "the click's `id`", .max = SECRET_HASH_BYTES),
                REQUIRED("key", STRING,
                         "a random text. Send the same one in a retry, but never from another "
                         "process",
                         .max = CLICK_KEY_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("taken", "bool",
                              "`false`: ignore the click, because another process has taken it, or "
                              "the user was told that it had no effect")),
     .example = "{\"id\":\"0123456789abcdef0123456789abcdef\",\"key\":\"k1\"}",
     .answer = "{\"taken\":false}"},
    {0},
};
