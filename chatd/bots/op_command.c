/* chatd/bots/op_command.c -- the operations `command` and `commands`, which run and list slash
 * commands. An external server handles each command.
 *
 * The request to that server is signed (chatd/bots/signature.h). The response is in Slack's format,
 * and is either shown only to the user or posted to the group by the command's bot. Each command
 * has the same rate limit as a webhook. Tests: hooks_test, web_bolt_test. */
#include "chatd/bots/app_call.h"
#include "chatd/bots/app_reply.h"
#include "chatd/bots/command.h"
#include "chatd/bots/response_url.h"
#include "chatd/bots/signature.h"
#include "chatd/bots/slack_object.h"
#include "chatd/live/silence.h"
#include "chatd/proto/limits.h"
#include "chatd/rpc/rpc.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"

enum { QUEUED_MAX = 128 }; /* The most commands that one user can have running or queued. */

static const char NO_COMMAND[] = "no such command in this chat";

static int command_fail(struct rpc *rpc, enum fault_kind kind, const char *why, const char *detail)
{
    struct slice name = arg_text(rpc->args, "name");
    return rpc_fail(rpc, kind, "/%.*s: %s%s", (int)name.len, (const char *)name.data, why, detail);
}

static int command_precheck(struct rpc *rpc)
{
    if (!command_name_valid(arg_text(rpc->args, "name")))
        return rpc_bad_field(rpc, "name", "must be a valid command name");
    if (budget_queued(rpc_session(rpc)->budget, POOL_OUTGOING) >= QUEUED_MAX) return ERR_BUSY;
    return rpc_enter_chat(rpc, arg_text(rpc->args, "c"));
}

/* Check that the user may still run commands in this chat. The request may have been queued in
 * POOL_OUTGOING for a long time since the precheck. */
static int check_user(struct rpc *rpc)
{
    struct fault fault = {0};
    struct room *room;
    /* Wait for the cached chat state to catch up, in case encryption was just turned on. */
    struct stream_head head;
    int err = db_head(rpc->task, arg_text(rpc->args, "c"), &head);
    if (err == 0) err = rpc_await_room(rpc, head.version, &room);
    if (err != 0) return err;
    if (!conn_is_open(rpc_session(rpc)->conn)) return ERR_CANCELED;
    bool allowed = silence_allows_write(rpc_session(rpc), &fault) &&
                   permission_held(&rpc->op->allow, room, rpc->user, &fault);
    if (allowed && room->about.roster.since != 0)
        return rpc_fail(rpc, FAULT_ENCRYPTED, "slash commands do not work in an encrypted group");
    if (fault.kind == FAULT_DENIED && chat_parse(room_chat(room), NULL, NULL) == CHAT_DIRECT)
        return command_fail(rpc, FAULT_DENIED, "slash commands do not work in direct messages", "");
    return allowed ? 0 : rpc_refuse(rpc, fault);
}

static int find_command(struct rpc *rpc, struct slice chat, struct slash_command *command)
{
    struct slice key = command_key(rpc->task, chat, arg_text(rpc->args, "name"));
    struct permit permit = {.chat = chat};
    struct fault fault = {0};
    struct item_view item;
    int err = db_get(rpc->task, slice_str(HOOKS_STREAM), key, &item);
    if (err != 0) return err;
    if (command_decode(item.value, command) != 0)
        return command_fail(rpc, FAULT_FIELD, NO_COMMAND, "");
    if (!rate_hook(rpc->worker, command->bot, &fault)) return rpc_refuse(rpc, fault);
    err = permit_await(rpc->task, &permit, rpc->worker, command->bot);
    /* A refusal means that the command's bot has been removed or deactivated. */
    return permit.refusal != REFUSAL_NONE ? command_fail(rpc, FAULT_FIELD, NO_COMMAND, "") : err;
}

static struct slice request_body(struct rpc *rpc)
{
    struct buf *out = task_buf(rpc->task);
    out_object(out);
    out_key_string(out, "type", slice_str("command"));
    out_key(out, "data");
    out_object(out);
    out_key_string(out, "c", arg_text(rpc->args, "c"));
    out_key_string(out, "u", rpc->user);
    out_key_string(out, "command", arg_text(rpc->args, "name"));
    out_key_string(out, "text", arg_text(rpc->args, "text"));
    out_object_end(out);
    out_object_end(out);
    return buf_bytes(out);
}

/* An app that echoes the text must not notify everybody for a user who may not. */
static struct slice without_broadcasts(struct task *task, struct slice text)
{
    struct buf *out = task_buf(task);
    for (size_t at = 0; at < text.len; at++) {
        struct slice rest = slice_from(text, at);
        buf_append(out,
                   slice_starts(rest, "<!") ? slice_str("&lt;") : (struct slice){rest.data, 1});
    }
    return buf_bytes(out);
}

/* A command without a URL belongs to an app that has one server for everything. */
static int slack_request(struct rpc *rpc, const struct slash_command *command,
                         struct slice private_id, struct outgoing_request *out)
{
    struct task *task = rpc->task;
    const struct invocation invocation = {.chat = arg_text(rpc->args, "c"),
                                          .name = arg_text(rpc->args, "name"),
                                          .bot = command->bot,
                                          .user = rpc->user,
                                          .private_id = private_id};
    struct action_server server = {command->url, command->key, .site = command->site};
    char token[SECRET_HASH_BYTES + 1], trigger[SECRET_BYTES + 1];
    struct item_view title;
    struct slice path;
    int err = db_get(task, invocation.chat, slice_str(CHAT_TITLE), &title);
    if (err == 0 && command->url.len == 0) err = action_server_read(task, command->bot, &server);
    if (err == 0) err = response_url_create(task, &invocation, &path);
    /* The command has not run yet, so report a definite failure instead of an unknown outcome. */
    if (err != 0) return err == ERR_UNKNOWN ? ERR_NO_LEADER : err;
    secret_make(trigger);
    json_t *payload = slack_own(
        task, json_pack("{s:s, s:s, s:s, s:s}", "team_id", SLACK_TEAM, "team_domain", SLACK_TEAM,
                        "is_enterprise_install", "false", "trigger_id", trigger));
    slack_set(payload, "token", slack_verification_token(server.key, token));
    slack_set(payload, "channel_id", invocation.chat);
    slack_set(payload, "channel_name", title.value);
    slack_set(payload, "user_id", rpc->user);
    /* Apps use this field for authorization, and a display name could be spoofed. */
    slack_set(payload, "user_name", rpc->user);
    slack_set(payload, "command", db_name(task, "/", invocation.name));
    slack_set(payload, "text", without_broadcasts(task, arg_text(rpc->args, "text")));
    slack_set(payload, "api_app_id", command->bot);
    slack_set(payload, "response_url", db_name(task, task_copy(task, server.site).data, path));
    *out = app_request(task, rpc->worker,
                       &(struct app_call){APP_CALL_COMMAND, &server, .payload = payload});
    return 0;
}

static struct outgoing_request parley_request(struct rpc *rpc, const struct slash_command *command)
{
    struct signed_headers *headers = task_alloc(rpc->task, sizeof(*headers));
    struct outgoing_request request = {.reach = &rpc->worker->front->config->reach,
                                       .url = task_copy(rpc->task, command->url).data,
                                       .headers = headers->lines,
                                       .body = request_body(rpc),
                                       .limit_ms = APP_ANSWER_MS};
    char id[SECRET_BYTES + 1];
    secret_make(id);
    sign_request(headers, id, env_wall_ms(rpc->task->env), command->key, request.body);
    return request;
}

static int call_server(struct rpc *rpc, const struct slash_command *command,
                       struct app_reply *answer)
{
    struct outgoing_request request;
    bool is_slack = is_slack_key(command->key);
    int err = is_slack ? slack_request(rpc, command, answer->private_id, &request) : 0;
    if (err != 0) return err;
    if (!is_slack) request = parley_request(rpc, command);
    err = app_fetch(rpc->task, rpc->worker, &request);
    if (err == ERR_INVAL)
        return command_fail(rpc, FAULT_UNKNOWN, "the command's URL is invalid", "");
    if (err != 0) return err;
    if (request.status < 0)
        return command_fail(rpc, FAULT_UNKNOWN,
                            "no response from the command's server: ", request.why);
    if (request.status < 200 || request.status > 299)
        return command_fail(rpc, FAULT_UNKNOWN, "the command's server returned HTTP ",
                            task_format(rpc->task, "%d", request.status).data);
    struct slice body = buf_bytes(&request.answer), type = slice_str(request.type);
    err = app_reply_read(answer, body, type);
    if (err == ERR_CORRUPT)
        slack_plain(body, type, !is_slack, answer->message);
    else if (err != 0 && err != ERR_NOT_FOUND)
        return command_fail(rpc, FAULT_UNKNOWN, "the command's response was lost", "");
    answer->message->replaces = answer->message->deletes = false; /* Nothing came before it. */
    return 0;
}

static int op_command(struct rpc *rpc)
{
    json_t *private_body = NULL;
    struct app_reply answer = {.rpc = rpc,
                               .chat = arg_text(rpc->args, "c"),
                               .user = rpc->user,
                               .private_id = private_id_make(rpc->task),
                               .private_body = &private_body};
    struct slash_command command;
    int err = check_user(rpc);
    if (err == 0) err = find_command(rpc, answer.chat, &command);
    if (err != 0) return err;
    answer.bot = command.bot;
    answer.joins_private = is_slack_key(command.key);
    /* Parley's format passes the text as it is, and the server may echo it. */
    struct slice typed = arg_text(rpc->args, "text");
    answer.mentions = is_slack_key(command.key) || typed.len == 0 ||
                      memmem(typed.data, typed.len, "<!", 2) == NULL;
    err = call_server(rpc, &command, &answer);
    if (err != 0) return err;
    if (app_reply_deliver(&answer).status != 200)
        return command_fail(rpc, FAULT_UNKNOWN,
                            "the command's response could not be posted to the chat", "");
    if (private_body == NULL) return 0;
    struct buf *text = task_buf(rpc->task);
    body_markdown(private_body, json_member_slice(private_body, "text"), text);
    out_key_string(rpc->reply, "text", buf_bytes(text));
    if (json_object_get(private_body, "id") == NULL) return 0;
    out_key_string(rpc->reply, "u", command.bot);
    out_key_tree(rpc->reply, "b", private_body);
    return 0;
}

static int op_commands(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c"), rows;
    struct slice prefix = command_key(rpc->task, chat, slice_str(""));
    struct room *room;
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_permit(rpc, &room);
    if (err == 0) err = db_list(rpc->task, slice_str(HOOKS_STREAM), prefix, COMMANDS_MAX, &rows);
    if (err != 0) return err;
    room = rpc_room(rpc);
    if (room == NULL) return ERR_CANCELED;

    out_key(rpc->reply, "commands");
    out_array(rpc->reply);
    for (struct item_view item; room->about.roster.since == 0 && next_item(&rows, &item);) {
        struct slash_command command;
        if (command_decode(item.value, &command) != 0) continue;
        /* Skip a command whose bot was removed from the group. */
        if (room_role(room, command.bot) == ROLE_NONE) continue;
        out_object(rpc->reply);
        out_key_string(rpc->reply, "name", slice_from(item.key, prefix.len));
        out_key_string(rpc->reply, "help", command.help);
        out_object_end(rpc->reply);
    }
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row COMMAND_OPS[] = {
    {.name = "command",
     .run = op_command,
     .precheck = command_precheck,
     .pool = POOL_OUTGOING,
     .allow = ALLOW(MEMBER, ADMIN, NOBODY, "your role does not allow you to write in this chat"),
     .flags = OP_SPEAKS,
     .does = "Runs a slash command, as `/deploy web` does in the web client. The command's server "
             "has 3 s to respond.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the group"),
         REQUIRED("name", STRING, "the command, without the slash", .max = COMMAND_NAME_BYTES_MAX),
         OPTIONAL("text", STRING, "the text that follows the command's name",
                  .max = BODY_BYTES_MAX)),
     .answers =
         FIELDS(MAYBE("text", "string",
                      "the command's response, if it is only for the caller. If the response is "
                      "for everyone, the command's bot posts it as a message instead"),
                MAYBE("u", "user", "with `b`: the command's bot"),
                MAYBE("b", "object",
                      "from a Slack app: that response as the body of a [private "
                      "reply](PROTOCOL.md#buttons-and-menus), which may have buttons")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"deploy\",\"text\":\"web\"}",
     .answer = "{\"text\":\"web is on its way\"}"},

    {.name = "commands",
     .guards = GUARD_READ_ONLY,
     .run = op_commands,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Lists the slash commands of a group.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers = FIELDS(ALWAYS("commands", "offer[]", "sorted by name")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer =
         "{\"commands\":[{\"name\":\"deploy\",\"help\":\"SERVICE: deploys its latest build\"}]}"},
    {0},
};
