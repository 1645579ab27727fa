/* chatd/groups/op_ban.c -- chat.ban, chat.unban, chat.bans: who is kept out of a group.
 *
 * A ban is an attribute of the chat. Whoever joins by themselves has it checked at the commit
 * point; whoever adds others has checked there that nobody was banned since they looked. */
#include <stdlib.h>

#include "chatd/groups/banned_bots.h"
#include "chatd/groups/group_txn.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

enum { BANS_PAGE_MAX = 1000, BANS_PAGE_DEFAULT = 200, PAGE_BYTES = 256 * 1024 };

static bool is_banned(struct room *room, const struct subject *subject)
{
    const struct room_member *there = room_member_find(room, subject->name);
    return there != NULL && there->banned;
}

/* ---- chat.ban ---- */

static enum verdict ban_judge(struct change *change, struct room *room, struct fault *fault)
{
    enum verdict verdict = CHANGE_DONE;
    if (!right_held(RIGHT_BAN, room, change_user(change), fault)) return CHANGE_REFUSED;
    if (!change_outranks(change, room, fault)) return CHANGE_REFUSED;
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        subject->concerned = subject->listing.member || !is_banned(room, subject);
        if (subject->concerned) verdict = CHANGE_GO;
    }
    return verdict;
}

/* Members are removed by an event of its own before: programs that do not know bans see that. */
static void ban_write(struct change *change, struct room *room, struct parts *parts)
{
    bool removed = false;
    (void)parts_is(parts, room, change_user(change));
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        if (!subject->concerned) continue;
        if (subject->listing.member)
            parts_leave(parts, room, subject->name);
        else
            parts_check(parts,
                        (struct txn_check){.kind = TXN_IF_ABSENT,
                                           .key = parts_key(parts, CHAT_MEMBER, subject->name)});
        parts_put(parts, parts_key(parts, CHAT_BAN, subject->name), slice_str(""));
        removed |= subject->listing.member;
    }
    parts_put(parts, slice_str(CHAT_BANS), slice_str(""));
    if (removed) parts_users(parts, change, EVENT_KICK, ROLE_NONE);
    parts_users(parts, change, EVENT_BAN, ROLE_NONE);
}

/* The bots go first, so that an acknowledged ban covers them. */
static enum verdict bots_judge(struct change *change, struct room *room, struct fault *fault)
{
    static const struct change_kind BAN = {
        .moves = MOVES_OUT, .judge = ban_judge, .write = ban_write};
    if (ban_judge(change, room, fault) == CHANGE_REFUSED) return CHANGE_REFUSED;
    change->kind = &BAN;
    banned_bots_remove(change);
    return CHANGE_ASKS;
}

static void op_chat_ban(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind BOTS = {.moves = MOVES_OUT, .judge = bots_judge};
    change_users(session, op, args, &BOTS);
}

/* ---- chat.unban ---- */

static enum verdict unban_judge(struct change *change, struct room *room, struct fault *fault)
{
    enum verdict verdict = CHANGE_DONE;
    if (!right_held(RIGHT_UNBAN, room, change_user(change), fault)) return CHANGE_REFUSED;
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        subject->concerned = is_banned(room, subject);
        if (subject->concerned) verdict = CHANGE_GO;
    }
    return verdict;
}

static void unban_write(struct change *change, struct room *room, struct parts *parts)
{
    (void)parts_is(parts, room, change_user(change));
    for (size_t i = 0; i < change->subjects_count; i++) {
        if (!change->subjects[i].concerned) continue;
        struct slice key = parts_key(parts, CHAT_BAN, change->subjects[i].name);
        parts_check(parts, (struct txn_check){.kind = TXN_IF_PRESENT, .key = key});
        parts_drop(parts, key);
    }
    parts_users(parts, change, EVENT_UNBAN, ROLE_NONE);
}

static void op_chat_unban(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind UNBAN = {.judge = unban_judge, .write = unban_write};
    change_users(session, op, args, &UNBAN);
}

/* ---- chat.bans ---- */

struct bans {
    struct reading reading;
    char after[CHAT_KEY_BYTES];
};

static void bans_write(const struct store_query *query, struct buf *ok)
{
    struct reader r = reader_of(buf_bytes(&query->rows));
    out_object(ok);
    out_key(ok, "users");
    out_array(ok);
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice user;
        item_decode(&r, &item);
        if (r.failed || !key_strip(item.key, CHAT_BAN, &user)) break;
        out_string(ok, user);
    }
    out_array_end(ok);
    out_key_bool(ok, "more", query->more);
    out_object_end(ok);
}

static void bans_known(struct room_waiter *waiter, int err)
{
    struct reading *reading = CONTAINER_OF(waiter, struct reading, waiter);
    struct seat *seat = reading_seat(reading);
    struct fault fault = {0};
    struct buf ok = {0};
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (right_held(RIGHT_BANS, seat->room, reading_user(reading), &fault)) {
        bans_write(&reading->request.query, &ok);
        call_ok(&reading->call, &ok);
    } else {
        call_fault(&reading->call, &fault);
    }
    reading_close(reading);
}

/* What the user's role is, is known once the room is as new as the read. */
static void bans_read(struct client_query *request, int err)
{
    struct reading *reading = CONTAINER_OF(request, struct reading, request);
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->waiter.ready = bans_known;
    room_when_changed(seat->room, request->query.head.version, &reading->waiter);
}

static void op_chat_bans(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice from = arg_user(args, "from", ARG_OPTIONAL);
    int64_t limit = arg_int_or(args, "limit", 1, BANS_PAGE_MAX, BANS_PAGE_DEFAULT);
    struct bans *bans = mem_zero(sizeof(*bans));
    struct reading *reading = &bans->reading;
    if (!reading_begin(reading, session, op, args, chat)) return;
    reading->request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = reading_chat(reading),
                  .prefix = slice_str(CHAT_BAN),
                  .checks = &reading->check,
                  .checks_count = 1,
                  .limit_count = (uint32_t)limit,
                  .limit_bytes = PAGE_BYTES},
        .done = bans_read,
    };
    if (from.len > 0) reading->request.query.after = KEY_IN(bans->after, CHAT_BAN, from);
    client_query(session->worker->client, &reading->request);
}

const struct op_row BAN_OPS[] = {
    {.name = "chat.ban",
     .start = op_chat_ban,
     .allow = ALLOW_GROUP_ADMINS("owners and admins ban"),
     .does = "Removes users from a group, and keeps them out: they cannot join, nor be added, "
             "before `chat.unban`. Owners and admins may, if their role is the higher one. Who was "
             "a member gets the event of a `kick`.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"),
                      REQUIRED("users", USERS, "the users, members or not", .max = 500)),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":6}"},

    {.name = "chat.bans",
     .start = op_chat_bans,
     .allow = ALLOW_GROUP_ADMINS("owners and admins see who is banned"),
     .does = "Lists the users who are banned from a group, in byte order of their ids. Owners and "
             "admins may.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the group"),
                OPTIONAL("from", USER, "begin after this user: the last one of the page before"),
                OPTIONAL("limit", INT, "users in the answer; default 200", .max = 1000)),
     .answers = FIELDS(ALWAYS("users", "user[]", "a page of users"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"users\":[\"carol\"],\"more\":false}"},

    {.name = "chat.unban",
     .start = op_chat_unban,
     .allow = ALLOW_GROUP_ADMINS("owners and admins ban"),
     .does = "Lets banned users join a group again, or be added. Owners and admins may.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"),
                      REQUIRED("users", USERS, "the users", .max = 500)),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":7}"},
    {0},
};
