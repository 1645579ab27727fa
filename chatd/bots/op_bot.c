/* chatd/bots/op_bot.c -- bot.add and bot.remove: an administrator of the organisation makes a bot,
 * or ends one.
 *
 * Operators alone renew a token: whoever has it reads the bot's chats. Tests: hooks_test. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/text.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/membership.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

struct botting {
    struct admin_call asked;
    struct bot_act act;
    char by[ID_BYTES_MAX + 1];
    char text[ACCOUNT_NAME_BYTES_MAX + 1]; /* A new one's name, or the id of one that ends. */
};

static void botting_end(void *arg, int err)
{
    struct botting *botting = arg;
    struct call *call = &botting->asked.call;
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    struct buf ok = {0};
    audit_end(botting->asked.audit, err, NULL, NULL);
    if (err == ERR_NO_STREAM) (void)fault_set(&fault, FAULT_FIELD, "user is no bot");
    if (err != 0) {
        call_fault(call, &fault);
    } else {
        out_object(&ok);
        if (botting->asked.right == RIGHT_BOT_ADD) {
            out_key_string(&ok, "u", slice_str(botting->act.user));
            out_key_string(&ok, "token", slice_str(botting->act.token));
        }
        out_object_end(&ok);
        call_ok(call, &ok);
    }
    free(botting);
}

static void acted(struct bot_act *act, int err)
{
    struct botting *botting = CONTAINER_OF(act, struct botting, act);
    /* One that was removed before may be in some groups still. */
    if ((err == 0 || err == ERR_NOT_FOUND) && botting->asked.right == RIGHT_BOT_REMOVE)
        place_nowhere(botting->asked.call.worker->client, slice_str(act->user),
                      slice_str(botting->by), botting_end, botting);
    else
        botting_end(botting, err);
}

static void act(struct admin_call *asked)
{
    struct botting *botting = CONTAINER_OF(asked, struct botting, asked);
    struct worker *worker = asked->call.worker;
    const struct bot bot = {.name = slice_str(botting->text), .by = slice_str(botting->by)};
    botting->act.done = acted;
    if (asked->right == RIGHT_BOT_ADD)
        bot_make(&botting->act, worker->client, worker->env, &bot);
    else
        bot_remove(&botting->act, worker->client, worker->env, slice_str(botting->text));
}

static struct botting *botting_make(const struct session *session, struct slice text)
{
    struct botting *botting = mem_zero(sizeof(*botting));
    memcpy(botting->by, session_user(session).data, session_user(session).len);
    if (text.len > 0) memcpy(botting->text, text.data, text.len);
    return botting;
}

static void op_bot_add(struct session *session, struct op *op, struct args *args)
{
    struct slice name = arg_string(args, "name", ARG_REQUIRED, ACCOUNT_NAME_BYTES_MAX);
    if (!args_failed(args)) name = text_trim(name);
    if (name.len == 0) args_refuse(args, "name", "must not be blank");
    struct botting *botting = botting_make(session, name);
    botting->asked.audit = admin_act(session, RIGHT_BOT_ADD, slice_str(""), botting->text);
    admin_call_begin(&botting->asked, session, op, args, RIGHT_BOT_ADD, act);
}

static void op_bot_remove(struct session *session, struct op *op, struct args *args)
{
    struct slice user = arg_user(args, "user", ARG_REQUIRED);
    if (user.len != BOT_ID_BYTES || !id_is_bot(user))
        args_refuse(args, "user", "must be a bot's id");
    struct botting *botting = botting_make(session, user);
    botting->asked.audit = admin_act(session, RIGHT_BOT_REMOVE, user, "");
    admin_call_begin(&botting->asked, session, op, args, RIGHT_BOT_REMOVE, act);
}

const struct op_row BOT_OPS[] = {
    {.name = "bot.add",
     .start = op_bot_add,
     .flags = OP_ORG_ADMIN,
     .does = "Makes a [bot](#bots). For administrators of the organisation.",
     .fields = FIELDS(REQUIRED("name", STRING, "what it is called", .max = ACCOUNT_NAME_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("u", "user", "the bot"),
                       ALWAYS("token", "string", "its token, which is told only now")),
     .example = "{\"name\":\"Build bot\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}"},

    {.name = "bot.remove",
     .start = op_bot_remove,
     .flags = OP_ORG_ADMIN,
     .does = "Ends a bot's token, on every front-end, and takes it out of its groups. For "
             "administrators of the organisation.",
     .fields = FIELDS(REQUIRED("user", USER, "the bot")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"<BOT>\"}",
     .answer = "{}"},
    {0},
};
