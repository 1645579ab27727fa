/* chatd/groups/op_join.c -- chat.join and chat.leave: users change their own membership. */
#include "chatd/groups/group_txn.h"
#include "chatd/worker.h"

/* ---- chat.join ---- */

/* Members are in it already. Others learn nothing of a group that is not open to them. */
static enum verdict join_judge(struct change *change, struct room *room, struct fault *fault)
{
    const struct room_member *me = room_member_find(room, change_user(change));
    bool member = me != NULL && me->member, banned = me != NULL && me->banned;
    bool guest = change->call.session->person->guest.is;
    if (member || !room->about.rules.open || banned || guest)
        return right_held(RIGHT_JOIN, room, change_user(change), fault) ? CHANGE_DONE
                                                                        : CHANGE_REFUSED;
    change->subjects[0].concerned = true;
    return change_fits(change, room, fault) ? CHANGE_GO : CHANGE_REFUSED;
}

/* The version of "kind" is that of the settings: the group is open still. */
static void join_write(struct change *change, struct room *room, struct parts *parts)
{
    struct slice user = change_user(change);
    parts_check(parts, (struct txn_check){.kind = TXN_IF_ABSENT,
                                          .key = parts_join(parts, user, ROLE_MEMBER)});
    parts_check(parts,
                (struct txn_check){.kind = TXN_IF_ABSENT, .key = parts_key(parts, CHAT_BAN, user)});
    parts_check(parts, (struct txn_check){.kind = TXN_IF_VERSION,
                                          .key = slice_str(CHAT_KIND),
                                          .number = room->about.version});
    if (change->crowded) parts_admission(parts, change, room);
    parts_users(parts, change, EVENT_JOIN, ROLE_NONE);
}

static void op_chat_join(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind JOIN = {
        .moves = MOVES_IN, .judge = join_judge, .write = join_write};
    struct slice user = session_user(session);
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    change_begin(change_make(session, op, &JOIN, &user, 1), args, chat);
}

/* ---- chat.leave ---- */

/* Whoever left before, or was removed, hears nothing that they did not know. */
static enum verdict leave_judge(struct change *change, struct room *room, struct fault *fault)
{
    const struct room_member *me = room_member_find(room, change_user(change));
    if (room_was_member(me) && !me->member) {
        change->seq = me->read;
        return CHANGE_DONE;
    }
    if (!right_held(RIGHT_LEAVE, room, change_user(change), fault)) return CHANGE_REFUSED;
    if (room_role(room, change_user(change)) == ROLE_OWNER) {
        (void)fault_set(fault, FAULT_DENIED, "the owner hands the chat over before leaving");
        return CHANGE_REFUSED;
    }
    change->subjects[0].concerned = true;
    return CHANGE_GO;
}

static void leave_write(struct change *change, struct room *room, struct parts *parts)
{
    parts_leave(parts, room, change_user(change));
    parts_users(parts, change, EVENT_LEAVE, ROLE_NONE);
}

static void op_chat_leave(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind LEAVE = {
        .moves = MOVES_OUT, .judge = leave_judge, .write = leave_write};
    struct slice user = session_user(session);
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    change_begin(change_make(session, op, &LEAVE, &user, 1), args, chat);
}

const struct op_row JOIN_OPS[] = {
    {.name = "chat.leave",
     .start = op_chat_leave,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Leaves a group. Its owner hands it over before.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":7}"},

    {.name = "chat.join",
     .start = op_chat_join,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Joins an open group.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":11}"},
    {0},
};
