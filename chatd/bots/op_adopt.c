/* chatd/bots/op_adopt.c -- bot.adopt: an administrator takes over a suspended webhook or bot.
 *
 *     may the caller own it -> is it suspended -> record the act -> new owner and new secret
 *
 * Only suspended bots can be adopted, because whoever holds a bot's token reads its chats.
 * Tests: permit_test. */
#include <stdlib.h>

#include "chatd/bots/bot.h"
#include "chatd/bots/incoming.h"
#include "chatd/live/sight.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

struct adoption {
    struct call call;
    struct permit permit; /* The caller's, then the bot's. */
    struct audit *audit;
    struct bot_act act;
    char by[ID_BYTES_MAX + 1], bot[BOT_ID_BYTES + 1];
    char chat[CHAT_BYTES_MAX + 1]; /* The webhook's chat; empty for other bots. */
};

static void adoption_end(struct adoption *adoption, int err)
{
    audit_end(adoption->audit, err, NULL, NULL);
    permit_end(&adoption->permit);
    free(adoption);
}

static void refuse(struct adoption *adoption, struct fault fault)
{
    call_fault(&adoption->call, &fault);
    adoption_end(adoption, ERR_REJECTED);
}

static void refuse_text(struct adoption *adoption, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    refuse(adoption, fault);
}

static void refuse_err(struct adoption *adoption, int err)
{
    call_err(&adoption->call, err);
    adoption_end(adoption, err);
}

static void adopted(struct bot_act *act, int err)
{
    struct adoption *adoption = CONTAINER_OF(act, struct adoption, act);
    char path[sizeof(HOOK_PATH) + sizeof(act->token)];
    struct buf ok = {0};
    if (err != 0) {
        refuse_err(adoption, err == ERR_NOT_FOUND ? ERR_BUSY : err); /* Removed just now. */
        return;
    }
    snprintf(path, sizeof(path), HOOK_PATH "%s", act->token);
    out_object(&ok);
    out_key_string(&ok, "u", slice_str(act->user));
    if (adoption->chat[0] != '\0')
        out_key_string(&ok, "path", slice_str(path));
    else
        out_key_string(&ok, "token", slice_str(act->token));
    out_object_end(&ok);
    call_ok(&adoption->call, &ok);
    adoption_end(adoption, 0);
}

static void recorded(void *arg, int err)
{
    struct adoption *adoption = arg;
    struct worker *worker = adoption->call.worker;
    const struct bot bot = {.by = slice_str(adoption->by), .chat = slice_str(adoption->chat)};
    adoption->act.done = adopted;
    if (err == 0)
        bot_adopt(&adoption->act, worker->client, worker->env, slice_str(adoption->bot), &bot);
    else
        refuse_err(adoption, err);
}

static void bot_judged(struct permit *permit, int err)
{
    struct adoption *adoption = CONTAINER_OF(permit, struct adoption, permit);
    if (err != 0 && err != ERR_PERM)
        refuse_err(adoption, err);
    else if (permit->refusal == REFUSAL_OFF || permit->user.version == 0)
        refuse_text(adoption, FAULT_FIELD, "user is no bot, or it was removed");
    else if (permit->owner.id[0] != '\0' && strcmp(permit->owner.group, adoption->chat) != 0)
        refuse_text(adoption, FAULT_FIELD,
                    "c must be a webhook's group, and missing for other bots");
    else if (permit->refusal != REFUSAL_SUSPENDED)
        refuse_text(adoption, FAULT_DENIED, "only a suspended bot can be adopted");
    else
        audit_begin(adoption->audit, adoption->call.worker->client, recorded, adoption);
}

static void caller_judged(struct permit *permit, int err)
{
    struct adoption *adoption = CONTAINER_OF(permit, struct adoption, permit);
    bool webhook = permit->chat.len > 0;
    if (err != 0 && err != ERR_PERM) {
        refuse_err(adoption, err);
    } else if (err != 0) {
        refuse(adoption, (struct fault){.kind = FAULT_NOCHAT});
    } else if (webhook ? permit->member.role < ROLE_ADMIN : !permit->user.admin) {
        refuse(adoption, right_fault(webhook ? RIGHT_HOOK : RIGHT_BOT_ADOPT));
    } else {
        permit->done = bot_judged;
        permit->chat = (struct slice){NULL, 0};
        permit_ask(permit, adoption->call.worker, slice_str(adoption->bot));
    }
}

static void op_bot_adopt(struct session *session, struct op *op, struct args *args)
{
    struct slice bot = arg_user(args, "user", ARG_REQUIRED), by = session_user(session);
    struct slice chat = arg_chat(args, "c", ARG_OPTIONAL);
    if (bot.len != BOT_ID_BYTES || !id_is_bot(bot)) args_refuse(args, "user", "must be a bot's id");
    if (args_failed(args) || !sight_beyond_groups(session, &args->fault)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct adoption *adoption = mem_zero(sizeof(*adoption));
    call_begin(&adoption->call, session, op->id);
    memcpy(adoption->by, by.data, by.len);
    memcpy(adoption->bot, bot.data, bot.len);
    if (chat.len > 0) memcpy(adoption->chat, chat.data, chat.len);
    adoption->audit = admin_act(session, RIGHT_BOT_ADOPT, bot, adoption->chat);
    adoption->permit = (struct permit){.done = caller_judged, .chat = slice_str(adoption->chat)};
    permit_ask(&adoption->permit, session->worker, by);
}

const struct op_row ADOPT_OPS[] = {
    {.name = "bot.adopt",
     .start = op_bot_adopt,
     .does = "Takes over a [suspended](#bots) webhook or bot, and replaces its secret. Owners and "
             "admins of a group adopt its webhooks; administrators of the organization adopt other "
             "bots.",
     .fields = FIELDS(REQUIRED("user", USER, "the bot"),
                      OPTIONAL("c", CHAT, "the group of a webhook; leave it out for other bots")),
     .answers =
         FIELDS(ALWAYS("u", "user", "the bot"),
                MAYBE("token", "string", "its new token, returned only once"),
                MAYBE("path", "string", "instead, for a webhook: its new path, as in `hook.new`")),
     .example = "{\"user\":\"<SUSPENDED>\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}"},
    {0},
};
