/* chatd/bots/command.c -- see command.h. Calls outgoing, visit and the log client. */
#include "chatd/bots/command.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/incoming.h"
#include "chatd/bots/relay.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

static const char NO_COMMAND[] = "there is no such command here";

void command_encode(const struct slash *command, struct buf *out)
{
    buf_slice(out, command->bot);
    buf_slice(out, command->url);
    buf_slice(out, command->key);
    buf_slice(out, command->help);
}

int command_decode(struct slice value, struct slash *out)
{
    struct reader r = reader_of(value);
    struct slash command = {.bot = read_slice(&r, ID_BYTES_MAX)};
    command.url = read_slice(&r, COMMAND_URL_BYTES_MAX);
    command.key = read_slice(&r, SECRET_KEY_BYTES);
    command.help = read_slice(&r, COMMAND_HELP_BYTES_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = command;
    return 0;
}

bool command_named(struct slice name)
{
    const char *text = name.data;
    if (name.len == 0 || name.len > COMMAND_NAME_BYTES_MAX) return false;
    for (size_t i = 0; i < name.len; i++) {
        bool letter = text[i] >= 'a' && text[i] <= 'z';
        bool other = (text[i] >= '0' && text[i] <= '9') || text[i] == '-' || text[i] == '_';
        if (!letter && (i == 0 || !other)) return false;
    }
    return true;
}

struct slice command_key(char out[CHAT_KEY_BYTES], struct slice chat, struct slice name)
{
    int len = snprintf(out, CHAT_KEY_BYTES, HOOKS_COMMAND "%.*s/%.*s", (int)chat.len,
                       (const char *)chat.data, (int)name.len, (const char *)name.data);
    CHECK(len < CHAT_KEY_BYTES); /* Groups' ids are short. */
    return (struct slice){out, (size_t)len};
}

static void ask_end(struct command_ask *ask, const struct fault *fault)
{
    buf_free(&ask->query.query.rows);
    buf_free(&ask->request.answer);
    buf_free(&ask->body);
    free(ask->url);
    free(ask->text);
    ask->done(ask, fault);
}

static void refuse(struct command_ask *ask, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "/%s: %s", ask->name, why);
    ask_end(ask, &fault);
}

/* ---- the answer ---- */

static void said(struct errand *errand, const struct reply *reply)
{
    struct command_ask *ask = CONTAINER_OF(errand, struct command_ask, errand);
    ask->message.text.len = 0; /* Everybody reads it. */
    if (reply->status == 200)
        ask_end(ask, NULL);
    else
        refuse(ask, FAULT_UNKNOWN, "its answer could not be shown to all");
}

static void say_to_all(struct command_ask *ask)
{
    char key[SECRET_BYTES + 1];
    secret_make(key);
    ask->body.len = 0;
    hook_message(&ask->body, slice_str(ask->chat), key, &ask->message);
    ask->errand.done = said;
    visit_errand(ask->worker, &ask->errand, slice_str(ask->bot), "send", buf_bytes(&ask->body));
}

static void answered(struct outgoing_request *request)
{
    struct command_ask *ask = CONTAINER_OF(request, struct command_ask, request);
    struct slice answer = buf_bytes(&request->answer);
    char why[OUTGOING_WHY_BYTES + 32];
    snprintf(why, sizeof(why), "its server answers %d", request->status);
    if (request->status < 0) snprintf(why, sizeof(why), "no answer: %s", request->why);
    if (request->status < 200 || request->status > 299) {
        refuse(ask, FAULT_UNKNOWN, why);
        return;
    }
    /* What is not of that format is text. */
    if (slack_read(answer, &ask->message) == ERR_CORRUPT) slack_plain(answer, &ask->message);
    if (ask->message.all && ask->message.text.len > 0)
        say_to_all(ask);
    else
        ask_end(ask, NULL);
}

/* ---- the question ---- */

static void write_body(struct command_ask *ask)
{
    struct buf *out = &ask->body;
    out_object(out);
    out_key_string(out, "type", slice_str("command"));
    out_key(out, "data");
    out_object(out);
    out_key_string(out, "c", slice_str(ask->chat));
    out_key_string(out, "u", slice_str(ask->user));
    out_key_string(out, "command", slice_str(ask->name));
    out_key_string(out, "text", slice_str(ask->text));
    out_object_end(out);
    out_object_end(out);
}

static void bot_judged(struct permit *permit, int err)
{
    struct command_ask *ask = CONTAINER_OF(permit, struct command_ask, permit);
    permit_end(permit);
    ask->request = (struct outgoing_request){.reach = &ask->worker->front->config->reach,
                                             .url = ask->url,
                                             .headers = ask->head.lines,
                                             .body = buf_bytes(&ask->body),
                                             .limit_ms = COMMAND_MS,
                                             .done = answered};
    if (err == 0) err = outgoing_ask(ask->worker->jobs.outgoing, &ask->request);
    if (err == 0) return;
    struct fault fault = fault_from_err(err);
    if (permit->refusal != REFUSAL_NONE)
        refuse(ask, FAULT_FIELD, NO_COMMAND); /* Its bot was removed or deactivated. */
    else if (err == ERR_INVAL)
        refuse(ask, FAULT_UNKNOWN, "its address is that of no server");
    else
        ask_end(ask, &fault);
}

static void command_known(struct client_query *query, int err)
{
    struct command_ask *ask = CONTAINER_OF(query, struct command_ask, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = {NULL, 0}};
    struct slash command;
    struct fault fault = {0};
    char id[SECRET_BYTES + 1];
    if (err != 0 && err != ERR_NO_STREAM) {
        fault = fault_from_err(err);
        ask_end(ask, &fault);
        return;
    }
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    /* Another one's name may begin so. */
    if (!slice_equal(item.key, query->query.prefix) || command_decode(item.value, &command) != 0) {
        refuse(ask, FAULT_FIELD, NO_COMMAND);
        return;
    }
    if (!rate_hook(ask->worker, command.bot, &fault)) {
        ask_end(ask, &fault);
        return;
    }
    secret_make(id);
    write_body(ask);
    signed_fill(&ask->head, id, env_wall_ms(ask->worker->env), command.key, buf_bytes(&ask->body));
    snprintf(ask->bot, sizeof(ask->bot), "%.*s", (int)command.bot.len,
             (const char *)command.bot.data);
    ask->url = mem_string(command.url);
    buf_free(&query->query.rows);
    ask->permit = (struct permit){.done = bot_judged, .chat = slice_str(ask->chat)};
    permit_ask(&ask->permit, ask->worker, slice_str(ask->bot));
}

void command_ask(struct command_ask *ask, struct worker *worker, struct slice chat,
                 struct slice user, struct slice name, struct slice text)
{
    ask->worker = worker;
    snprintf(ask->chat, sizeof(ask->chat), "%.*s", (int)chat.len, (const char *)chat.data);
    snprintf(ask->user, sizeof(ask->user), "%.*s", (int)user.len, (const char *)user.data);
    snprintf(ask->name, sizeof(ask->name), "%.*s", (int)name.len, (const char *)name.data);
    ask->text = mem_string(text);
    ask->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = slice_str(HOOKS_STREAM),
                                                 .prefix = command_key(ask->key, chat, name),
                                                 .limit_count = 1,
                                                 .limit_bytes = VALUE_BYTES_MAX},
                                       .done = command_known};
    client_query(worker->client, &ask->query);
}
