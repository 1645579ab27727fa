/* chatd/groups/op_members.c -- chat.add, chat.kick and chat.role: admins manage the members. */
#include "chatd/groups/group_txn.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"
#include "log/base/level.h"

/* Those who are members, or who are none, are concerned. How many that are. */
static size_t concern(struct change *change, bool members)
{
    size_t count = 0;
    for (size_t i = 0; i < change->subjects_count; i++) {
        change->subjects[i].concerned = change->subjects[i].listing.member == members;
        count += change->subjects[i].concerned;
    }
    return count;
}

/* ---- chat.add ---- */

static enum verdict add_judge(struct change *change, struct room *room, struct fault *fault)
{
    if (!right_held(RIGHT_ADD, room, change_user(change), fault)) return CHANGE_REFUSED;
    for (size_t i = 0; i < change->subjects_count; i++) {
        const struct room_member *there = room_member_find(room, change->subjects[i].name);
        if (there == NULL || !there->banned || there->member) continue;
        (void)fault_set(fault, FAULT_DENIED, "%.*s is banned: unban them first",
                        (int)there->user_len, there->user);
        return CHANGE_REFUSED;
    }
    if (concern(change, false) == 0) return CHANGE_DONE;
    return change_fits(change, room, fault) && change_take_adds(change, fault) ? CHANGE_GO
                                                                               : CHANGE_REFUSED;
}

/* One check for all bans: with one for each user there would be too many parts. */
static void add_write(struct change *change, struct room *room, struct parts *parts)
{
    (void)parts_is(parts, room, change_user(change));
    parts_admission(parts, change, room);
    for (size_t i = 0; i < change->subjects_count; i++) {
        if (!change->subjects[i].concerned) continue;
        struct slice key = parts_join(parts, change->subjects[i].name, ROLE_MEMBER);
        parts_check(parts, (struct txn_check){.kind = TXN_IF_ABSENT, .key = key});
    }
    parts_users(parts, change, EVENT_JOIN, ROLE_NONE);
}

static void op_chat_add(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind ADD = {
        .moves = MOVES_IN, .judge = add_judge, .write = add_write};
    change_users(session, op, args, &ADD);
}

/* ---- chat.kick ---- */

static enum verdict kick_judge(struct change *change, struct room *room, struct fault *fault)
{
    if (!right_held(RIGHT_KICK, room, change_user(change), fault)) return CHANGE_REFUSED;
    if (!change_outranks(change, room, fault)) return CHANGE_REFUSED;
    return concern(change, true) == 0 ? CHANGE_DONE : CHANGE_GO;
}

static void kick_write(struct change *change, struct room *room, struct parts *parts)
{
    (void)parts_is(parts, room, change_user(change));
    for (size_t i = 0; i < change->subjects_count; i++)
        if (change->subjects[i].concerned) parts_leave(parts, room, change->subjects[i].name);
    parts_users(parts, change, EVENT_KICK, ROLE_NONE);
}

static void op_chat_kick(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind KICK = {
        .moves = MOVES_OUT, .judge = kick_judge, .write = kick_write};
    change_users(session, op, args, &KICK);
}

/* ---- chat.role ---- */

static enum verdict role_judge(struct change *change, struct room *room, struct fault *fault)
{
    size_t count = 0;
    if (!right_held(RIGHT_ROLE, room, change_user(change), fault)) return CHANGE_REFUSED;
    if (!change_outranks(change, room, fault)) return CHANGE_REFUSED;
    if (change->role >= room_role(room, change_user(change))) {
        (void)fault_set(fault, FAULT_DENIED, "the owner appoints admins");
        return CHANGE_REFUSED;
    }
    if (!change_members(change, fault)) return CHANGE_REFUSED;
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        subject->concerned = room_role(room, subject->name) != change->role;
        count += subject->concerned;
    }
    return count == 0 ? CHANGE_DONE : CHANGE_GO;
}

static void role_write(struct change *change, struct room *room, struct parts *parts)
{
    (void)parts_is(parts, room, change_user(change));
    for (size_t i = 0; i < change->subjects_count; i++)
        if (change->subjects[i].concerned)
            parts_rank(parts, room, change->subjects[i].name, change->role);
    parts_users(parts, change, EVENT_ROLE, change->role);
}

static void op_chat_role(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind ROLE = {.judge = role_judge, .write = role_write};
    static const char *const ROLES_GIVEN[] = {"reader", "member", "admin"};
    static const enum role ROLES_MEANT[] = {ROLE_READER, ROLE_MEMBER, ROLE_ADMIN};
    struct slice users[CHANGE_USERS_MAX];
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    size_t count = arg_users(args, "users", ARG_REQUIRED, users, CHANGE_USERS_MAX);
    size_t role = arg_word(args, "role", ARG_REQUIRED, ROLES_GIVEN, ARRAY_COUNT(ROLES_GIVEN));
    if (ROLES_MEANT[role] == ROLE_READER && !args_failed(args) &&
        client_level(session->worker->client) < LEVEL_DIFFERS)
        args_refuse(args, "role", LEVEL_WANTED);
    struct change *change = change_make(session, op, &ROLE, users, count);
    change->role = ROLES_MEANT[role];
    change_begin(change, args, chat);
}

const struct op_row MEMBERS_OPS[] = {
    {.name = "chat.add",
     .start = op_chat_add,
     .allow = ALLOW_GROUP_ADMINS("owners and admins add and remove members"),
     .flags = OP_SPEAKS,
     .does = "Adds members to a group. Owners and admins may; users who are members already stay "
             "as they are.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"),
                      REQUIRED("users", USERS, "the new members", .max = 500)),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":3}"},

    {.name = "chat.kick",
     .start = op_chat_kick,
     .allow = ALLOW_GROUP_ADMINS("owners and admins add and remove members"),
     .does =
         "Removes members from a group. Owners and admins may, if their role is the higher one.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"),
                      REQUIRED("users", USERS, "the members to remove", .max = 500)),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":4}"},

    {.name = "chat.role",
     .start = op_chat_role,
     .allow = ALLOW_GROUP_ADMINS("owners and admins give roles"),
     .does = "Gives members another role. Owners do so, and admins to those below them.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the group"), REQUIRED("users", USERS, "the members", .max = 500),
         REQUIRED("role", STRING, "`admin`, `member`, or `reader`: one who does not write")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"<USER>\"],\"role\":\"admin\"}",
     .answer = "{\"seq\":5}"},
    {0},
};
