/* chatd/bots/op_command.c -- command and commands: what servers do for who writes /name in a group.
 *
 * Whoever may write there may ask for them. */
#include <stdlib.h>

#include "chatd/bots/command.h"
#include "chatd/bots/relay.h"
#include "chatd/proto/limits.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"

/* ---- command ---- */

enum { QUEUED_MAX = 128 }; /* Commands of one user that run or wait. */

struct asking {
    struct reading reading;
    struct budget_waiter place;
    struct command_ask ask;
    char name[COMMAND_NAME_BYTES_MAX];
    uint8_t name_len;
    char *text;
};

static void asking_end(struct asking *asking, const struct fault *fault, struct buf *ok)
{
    if (fault != NULL)
        call_fault(&asking->reading.call, fault);
    else
        call_ok(&asking->reading.call, ok);
    buf_free(&asking->ask.message.text);
    buf_free(&asking->ask.message.name);
    free(asking->text);
    budget_leave(&asking->place);
    reading_close(&asking->reading);
}

static void answered(struct command_ask *ask, const struct fault *fault)
{
    struct asking *asking = CONTAINER_OF(ask, struct asking, ask);
    struct buf ok = {0};
    if (fault == NULL) {
        out_object(&ok);
        if (ask->message.text.len > 0) out_key_string(&ok, "text", buf_bytes(&ask->message.text));
        out_object_end(&ok);
    }
    asking_end(asking, fault, &ok);
}

static void loaded(struct room_waiter *waiter, int err)
{
    struct asking *asking = CONTAINER_OF(waiter, struct asking, reading.waiter);
    struct reading *reading = &asking->reading;
    struct seat *seat = reading_seat(reading);
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    if (err != 0 || seat == NULL || !conn_is_open(seat->session->conn) ||
        !silence_over(seat->session, &fault) ||
        !right_held(RIGHT_COMMAND, seat->room, reading_user(reading), &fault)) {
        asking_end(asking, &fault, NULL);
        return;
    }
    asking->ask.done = answered;
    command_ask(&asking->ask, reading->call.worker, reading_chat(reading), reading_user(reading),
                (struct slice){asking->name, asking->name_len}, slice_str(asking->text));
}

/* The user's right is checked after the wait, when the command is about to run. */
static void placed(struct budget_waiter *place)
{
    struct asking *asking = CONTAINER_OF(place, struct asking, place);
    if (reading_seat(&asking->reading) != NULL)
        reading_wait(&asking->reading, loaded);
    else
        loaded(&asking->reading.waiter, ERR_CANCELED);
}

static void op_command(struct session *session, struct op *op, struct args *args)
{
    struct asking *asking = mem_zero(sizeof(*asking));
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice name = arg_string(args, "name", ARG_REQUIRED, COMMAND_NAME_BYTES_MAX);
    struct slice text = arg_string(args, "text", ARG_OPTIONAL, BODY_BYTES_MAX);
    if (!args_failed(args) && !command_named(name)) args_refuse(args, "name", "is no command's");
    if (!args_failed(args) && budget_queued(session->budget, POOL_OUTGOING) >= QUEUED_MAX) {
        args->fault = fault_from_err(ERR_BUSY);
        args->failed = true;
    }
    if (!reading_begin(&asking->reading, session, op, args, chat)) return;
    memcpy(asking->name, name.data, name.len);
    asking->name_len = (uint8_t)name.len;
    asking->text = mem_string(text.len == 0 ? slice_str("") : text);
    budget_wait(session->budget, POOL_OUTGOING, &asking->place, placed);
}

/* ---- commands ---- */

static void listed(struct client_query *query, int err)
{
    struct reading *reading = CONTAINER_OF(query, struct reading, request);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    size_t begin_bytes = query->query.prefix.len;
    struct item_view item;
    struct seat *seat = reading_seat(reading);
    struct slash command;
    struct buf ok = {0};
    if (err == 0 && seat == NULL) err = ERR_CANCELED;
    if (err != 0 && err != ERR_NO_STREAM) {
        reading_err(reading, err);
        return;
    }
    out_object(&ok);
    out_key(&ok, "commands");
    out_array(&ok);
    while (err == 0 && reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (command_decode(item.value, &command) != 0 ||
            room_role(seat->room, command.bot) == ROLE_NONE)
            continue; /* Its bot was taken out of the group. */
        out_object(&ok);
        out_key_string(
            &ok, "name",
            (struct slice){(const char *)item.key.data + begin_bytes, item.key.len - begin_bytes});
        out_key_string(&ok, "help", command.help);
        out_object_end(&ok);
    }
    out_array_end(&ok);
    out_object_end(&ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
}

static void list_loaded(struct room_waiter *waiter, int err)
{
    struct reading *reading = CONTAINER_OF(waiter, struct reading, waiter);
    struct seat *seat = reading_seat(reading);
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    if (err != 0 || seat == NULL ||
        !right_held(RIGHT_COMMANDS, seat->room, reading_user(reading), &fault)) {
        call_fault(&reading->call, &fault);
        reading_close(reading);
        return;
    }
    reading->request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = slice_str(HOOKS_STREAM),
                  .prefix = command_key(reading->key, reading_chat(reading), (struct slice){"", 0}),
                  .limit_count = COMMANDS_MAX,
                  .limit_bytes = 256 * 1024},
        .done = listed};
    client_query(reading->call.worker->client, &reading->request);
}

static void op_commands(struct session *session, struct op *op, struct args *args)
{
    struct reading *reading = mem_zero(sizeof(*reading));
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    if (reading_begin(reading, session, op, args, chat)) reading_wait(reading, list_loaded);
}

const struct op_row COMMAND_OPS[] = {
    {.name = "command",
     .start = op_command,
     .allow = ALLOW(MEMBER, ADMIN, NOBODY, "your role does not write here"),
     .flags = OP_SPEAKS,
     .does =
         "Asks the server of a slash command, as `/deploy web` does in the web client. It has 3 s.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"),
                      REQUIRED("name", STRING, "which command, without the slash",
                               .max = COMMAND_NAME_BYTES_MAX),
                      OPTIONAL("text", STRING, "what stands behind it", .max = BODY_BYTES_MAX)),
     .answers = FIELDS(MAYBE(
         "text", "string",
         "the answer, for the asker alone; one for everybody is a message of the command's bot")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"deploy\",\"text\":\"web\"}",
     .answer = "{\"text\":\"web is on its way\"}"},

    {.name = "commands",
     .start = op_commands,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Lists the slash commands of a group.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers = FIELDS(ALWAYS("commands", "offer[]", "by name")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"commands\":[{\"name\":\"deploy\",\"help\":\"SERVICE: brings out its latest "
               "build\"}]}"},
    {0},
};
