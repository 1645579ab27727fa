/* chatd/bots/op_hook.c -- hook.new: an address by which tools write into a group.
 *
 * Its bot is made first, and then added in the user's name: so what they may do is judged where all
 * additions are, and whoever may not leaves nothing behind. */
#include <stdio.h>

#include "chatd/accounts/text.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/incoming.h"
#include "chatd/live/sight.h"
#include "chatd/live/visit.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

struct hooking {
    struct reading reading;
    struct bot_act act;
    struct errand errand;
    struct fault fault; /* Why its bot is removed. */
    char name[ACCOUNT_NAME_BYTES_MAX];
    uint8_t name_len;
};

static void hook_refuse(struct hooking *hooking, const struct fault *fault)
{
    call_fault(&hooking->reading.call, fault);
    reading_close(&hooking->reading);
}

static void removed(struct bot_act *act, int err)
{
    struct hooking *hooking = CONTAINER_OF(act, struct hooking, act);
    (void)err; /* Nobody knows its secret. */
    hook_refuse(hooking, &hooking->fault);
}

static void added(struct errand *errand, const struct reply *reply)
{
    struct hooking *hooking = CONTAINER_OF(errand, struct hooking, errand);
    struct worker *worker = hooking->reading.call.worker;
    struct buf ok = {0}, path = {0};
    if (reply->status != 200) {
        hooking->fault.kind = reply->status == 403 ? FAULT_DENIED : FAULT_NOLEADER;
        if (reply->status == 429 && reply->after_ms > 0) hooking->fault = fault_from_err(ERR_BUSY);
        if (reply->status == 429 && reply->after_ms == 0)
            (void)fault_set(&hooking->fault, FAULT_QUOTA,
                            "the group has as many bots or members as it may");
        hooking->act.done = removed;
        bot_remove(&hooking->act, worker->client, worker->env, slice_str(hooking->act.user));
        return;
    }
    buf_str(&path, HOOK_PATH);
    buf_str(&path, hooking->act.token);
    out_object(&ok);
    out_key_string(&ok, "u", slice_str(hooking->act.user));
    out_key_string(&ok, "path", buf_bytes(&path));
    out_object_end(&ok);
    buf_free(&path);
    call_ok(&hooking->reading.call, &ok);
    reading_close(&hooking->reading);
}

static void made(struct bot_act *act, int err)
{
    struct hooking *hooking = CONTAINER_OF(act, struct hooking, act);
    struct buf fields = {0};
    if (err != 0) {
        struct fault fault = fault_from_err(err);
        hook_refuse(hooking, &fault);
        return;
    }
    out_object(&fields);
    out_key_string(&fields, "c", reading_chat(&hooking->reading));
    out_key(&fields, "users");
    out_array(&fields);
    out_string(&fields, slice_str(act->user));
    out_array_end(&fields);
    out_object_end(&fields);
    hooking->errand.done = added;
    visit_errand(hooking->reading.call.worker, &hooking->errand, reading_user(&hooking->reading),
                 "chat.add", buf_bytes(&fields));
    buf_free(&fields);
}

static void loaded(struct room_waiter *waiter, int err)
{
    struct hooking *hooking = CONTAINER_OF(waiter, struct hooking, reading.waiter);
    struct reading *reading = &hooking->reading;
    struct worker *worker = reading->call.worker;
    struct seat *seat = reading_seat(reading);
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    if (err != 0 || seat == NULL ||
        !right_held(RIGHT_HOOK, seat->room, reading_user(reading), &fault) ||
        !quota_webhook(worker, reading_user(reading), &fault)) {
        hook_refuse(hooking, &fault);
        return;
    }
    const struct bot bot = {.name = {hooking->name, hooking->name_len},
                            .by = reading_user(reading),
                            .chat = reading_chat(reading)};
    hooking->act.done = made;
    bot_make(&hooking->act, worker->client, worker->env, &bot);
}

static void op_hook_new(struct session *session, struct op *op, struct args *args)
{
    struct hooking *hooking = mem_zero(sizeof(*hooking));
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice name = arg_string(args, "name", ARG_REQUIRED, ACCOUNT_NAME_BYTES_MAX);
    if (!args_failed(args) && text_trim(name).len == 0)
        args_refuse(args, "name", "must not be blank");
    if (!args_failed(args) && !sight_beyond_groups(session, &args->fault)) args->failed = true;
    if (!reading_begin(&hooking->reading, session, op, args, chat)) return;
    name = text_trim(name);
    memcpy(hooking->name, name.data, name.len);
    hooking->name_len = (uint8_t)name.len;
    reading_wait(&hooking->reading, loaded);
}

const struct op_row HOOK_OPS[] = {
    {.name = "hook.new",
     .start = op_hook_new,
     .allow = ALLOW_GROUP_ADMINS("owners and admins make webhooks"),
     .flags = OP_SPEAKS,
     .does =
         "Makes a webhook: a bot of the group, and an address by which tools write there as it.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the group"),
                REQUIRED("name", STRING, "what its bot is called", .max = ACCOUNT_NAME_BYTES_MAX)),
     .answers = FIELDS(
         ALWAYS("u", "user", "its bot: removed from the group, it writes no more"),
         ALWAYS("path", "string", "the address, behind that of the server; it is told this once")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"Monitoring\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"path\":\"/hooks/abcdefghijklmno.SECRET\"}"},
    {0},
};
