/* chatd/groups/op_join.c -- chat.join and chat.leave: users change their own membership. */
#include "chatd/groups/group_txn.h"

/* ---- chat.join ---- */

static int check_join(struct rpc *rpc, struct change *change, struct room *room)
{
    const struct room_member *me = room_member_find(room, rpc->user);
    bool member = me != NULL && me->member, banned = me != NULL && me->banned;
    if (member || !room->about.rules.open || banned || rpc_session(rpc)->person->guest.is) {
        /* This succeeds only for an existing member. Anyone else gets the usual error for
         * non-members, which reveals nothing about the group. */
        int err = change_check_permission(rpc, room);
        return err != 0 ? err : CHANGE_NOT_NEEDED;
    }
    if (room->about.archived) return rpc_fail(rpc, FAULT_DENIED, WHY_ARCHIVED);
    change->targets[0].affected = true;
    return change_check_size(rpc, change, room);
}

static void write_join(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_not_member(txn, change->user);
    db_if_absent(txn, db_name(txn->task, CHAT_BAN, change->user));
    /* CHAT_KIND is rewritten whenever a setting changes, so this condition ensures that the group
     * is still open and not archived. */
    db_if_version(txn, slice_str(CHAT_KIND), room->about.version);
    group_add_member(txn, change->user, ROLE_MEMBER);
    if (change->near_limit) group_if_no_new_bans(txn, change, room);
    group_targets_event(txn, change, EVENT_JOIN);
}

static int op_chat_join(struct rpc *rpc)
{
    static const struct change_kind JOIN = {
        .effect = TARGETS_JOIN, .own_permission = true, .check = check_join, .write = write_join};
    return change_run(rpc, &JOIN, (struct slice[]){rpc->user}, 1, NULL);
}

/* ---- chat.leave ---- */

static int check_leave(struct rpc *rpc, struct change *change, struct room *room)
{
    const struct room_member *me = room_member_find(room, rpc->user);
    if (room_was_member(me) && !me->member) {
        /* Report the former member's read position, because the chat's last seq would reveal later
         * activity. */
        change->seq = me->read;
        return CHANGE_NOT_NEEDED;
    }
    int err = change_check_permission(rpc, room);
    if (err != 0) return err;
    if (room_role(room, rpc->user) == ROLE_OWNER)
        return rpc_fail(rpc, FAULT_DENIED, "the owner must transfer ownership before leaving");
    change->targets[0].affected = true;
    return CHANGE_COMMIT;
}

static void write_leave(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_remove_member(txn, room, change->user);
    group_targets_event(txn, change, EVENT_LEAVE);
}

static int op_chat_leave(struct rpc *rpc)
{
    static const struct change_kind LEAVE = {.effect = TARGETS_LEAVE,
                                             .own_permission = true,
                                             .check = check_leave,
                                             .write = write_leave};
    return change_run(rpc, &LEAVE, (struct slice[]){rpc->user}, 1, NULL);
}

const struct op_row JOIN_OPS[] = {
    {.name = "chat.leave",
     .guards = GUARD_ALLOW_MUTED,
     .audit_when = "the bot of a webhook or slash command",
     .run = op_chat_leave,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Leaves a group. The group's owner must transfer ownership before leaving.",
     .fields = FIELDS(GROUP_FIELD),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":7}"},

    {.name = "chat.join",
     .guards = GUARD_ALLOW_MUTED,
     .audit_when = "the bot of a webhook or slash command",
     .run = op_chat_join,
     .allow = ALLOW_GROUP_MEMBERS,
     .does = "Joins an open group.",
     .fields = FIELDS(GROUP_FIELD),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":11}"},
    {0},
};
