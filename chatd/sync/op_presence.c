/* chatd/sync/op_presence.c -- pres.watch, pres.unwatch and pres.set: who is online, and looking. */
#include <stdlib.h>

#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

/* Only fellow members of a chat may be watched. */
struct watching {
    struct call call;
    struct room_waiter waiter;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    size_t users_count;
    struct slice users[SESSION_WATCH_MAX]; /* In memory. */
    char memory[];
};

static struct watching *watching_make(struct slice chat, const struct slice users[], size_t count)
{
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++)
        bytes += users[i].len;
    struct watching *watching = mem_alloc(sizeof(*watching) + bytes);
    memset(watching, 0, sizeof(*watching));
    char *at = watching->memory;
    for (size_t i = 0; i < count; i++) {
        memcpy(at, users[i].data, users[i].len);
        watching->users[i] = (struct slice){at, users[i].len};
        at += users[i].len;
    }
    watching->users_count = count;
    memcpy(watching->chat, chat.data, chat.len);
    watching->chat_len = (uint8_t)chat.len;
    return watching;
}

/* The states as known now; what is not known yet comes as a push. */
static bool watch_all(struct watching *watching, struct seat *seat, struct buf *ok)
{
    struct session *session = watching->call.session;
    out_object(ok);
    out_key(ok, "states");
    out_array(ok);
    for (size_t i = 0; i < watching->users_count; i++) {
        struct slice user = watching->users[i];
        struct person *person;
        if (room_role(seat->room, user) == ROLE_NONE) continue;
        if (person_watch(seat, user) != 0) return false;
        HASH_FIND(hh, session->worker->people, user.data, user.len, person);
        person_write(person, session_user(session), ok);
    }
    out_array_end(ok);
    out_object_end(ok);
    return true;
}

static void watch_loaded(struct room_waiter *waiter, int err)
{
    struct watching *watching = CONTAINER_OF(waiter, struct watching, waiter);
    struct session *session = watching->call.session;
    struct slice chat = {watching->chat, watching->chat_len};
    struct seat *seat = session == NULL ? NULL : seat_find(session, chat);
    struct fault fault = {.kind = FAULT_NOCHAT};
    struct buf ok = {0};
    if (err != 0)
        fault = fault_from_err(err);
    else if (seat != NULL && room_role(seat->room, session_user(session)) != ROLE_NONE &&
             person_shares(session->person, chat, seat->room->head.last)) {
        if (watch_all(watching, seat, &ok)) {
            call_ok(&watching->call, &ok);
            free(watching);
            return;
        }
        (void)fault_set(&fault, FAULT_QUOTA, "%d users are watched already", SESSION_WATCH_MAX);
    }
    buf_free(&ok);
    call_fault(&watching->call, &fault);
    free(watching);
}

static void op_pres_watch(struct session *session, struct op *op, struct args *args)
{
    struct slice users[SESSION_WATCH_MAX];
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    size_t count = arg_users(args, "users", ARG_REQUIRED, users, SESSION_WATCH_MAX);
    if (args_failed(args)) count = 0;
    struct watching *watching = watching_make(chat, users, count);
    call_begin(&watching->call, session, op->id);
    struct seat *seat = args_failed(args) ? NULL : call_seat(&watching->call, chat);
    if (seat == NULL) {
        if (!args_failed(args))
            (void)fault_set(&args->fault, FAULT_QUOTA, "%d chats are in use on this connection",
                            SEATS_MAX);
        call_fault(&watching->call, &args->fault);
        free(watching);
        return;
    }
    watching->waiter.ready = watch_loaded;
    room_when_loaded(seat->room, &watching->waiter);
}

static void op_pres_unwatch(struct session *session, struct op *op, struct args *args)
{
    struct slice users[SESSION_WATCH_MAX];
    size_t count = arg_users(args, "users", ARG_REQUIRED, users, SESSION_WATCH_MAX);
    struct call call;
    struct buf ok = {0};
    call_begin(&call, session, op->id);
    if (args_failed(args)) {
        call_fault(&call, &args->fault);
        return;
    }
    for (size_t i = 0; i < count; i++)
        person_unwatch(session, users[i]);
    out_object(&ok);
    out_object_end(&ok);
    call_ok(&call, &ok);
}

static void op_pres_set(struct session *session, struct op *op, struct args *args)
{
    bool active = arg_bool(args, "active", ARG_REQUIRED);
    struct call call;
    struct buf ok = {0};
    call_begin(&call, session, op->id);
    if (args_failed(args)) {
        call_fault(&call, &args->fault);
        return;
    }
    claim_look(session, active ? LOOKED_AT : LOOKED_AWAY);
    out_object(&ok);
    out_object_end(&ok);
    call_ok(&call, &ok);
}

const struct op_row PRESENCE_OPS[] = {
    {.name = "pres.watch",
     .start = op_pres_watch,
     .allow = ALLOW_MEMBERS,
     .flags = OP_WEBSOCKET,
     .does =
         "Tells whether members of a chat are online: now, and by `pres` pushes when it changes.",
     .fields = FIELDS(REQUIRED("c", CHAT, "a chat that both are members of"),
                      REQUIRED("users", USERS, "the users to watch", .max = SESSION_WATCH_MAX)),
     .answers =
         FIELDS(ALWAYS("states", "presence[]",
                       "those known now; the others come as pushes, unless they are no members")),
     .example = "{\"c\":\"<CHAT>\",\"users\":[\"<USER>\"]}",
     .answer = "{\"states\":[{\"u\":\"bob\",\"on\":true,\"devs\":1}]}"},

    {.name = "pres.unwatch",
     .start = op_pres_unwatch,
     .flags = OP_WEBSOCKET,
     .does = "Stops watching users.",
     .fields = FIELDS(REQUIRED("users", USERS, "the users", .max = SESSION_WATCH_MAX),
                      OPTIONAL("c", CHAT, "ignored")),
     .answers = NO_FIELDS,
     .example = "{\"users\":[\"<USER>\"]}",
     .answer = "{}"},

    {.name = "pres.set",
     .start = op_pres_set,
     .flags = OP_WEBSOCKET,
     .does = "Tells whether somebody looks at this device, or it is merely connected. Others see "
             "the user as away when no device is looked at. A client that never says so counts as "
             "looked at.",
     .fields = FIELDS(REQUIRED("active", BOOL, "whether somebody does")),
     .answers = NO_FIELDS,
     .example = "{\"active\":false}",
     .answer = "{}"},
    {0},
};
