/* chatd/groups/op_members.c -- chat.add, chat.kick and chat.role: admins manage the members. */
#include "chatd/groups/group_txn.h"
#include "log/base/level.h"

/* Mark the targets who are members, or those who are not. Returns whether there are any. */
static bool affect(struct change *change, bool members)
{
    bool any = false;
    for (size_t i = 0; i < change->targets_count; i++) {
        change->targets[i].affected = change->targets[i].listing.member == members;
        any |= change->targets[i].affected;
    }
    return any;
}

/* ---- chat.add ---- */

static int check_add(struct rpc *rpc, struct change *change, struct room *room)
{
    for (size_t i = 0; i < change->targets_count; i++) {
        const struct room_member *found = room_member_find(room, change->targets[i].user);
        if (found != NULL && found->banned && !found->member)
            return rpc_fail(rpc, FAULT_DENIED, "%.*s is banned: unban them first",
                            (int)found->user_len, found->user);
    }
    if (!affect(change, false)) return CHANGE_NOT_NEEDED;
    int err = change_check_size(rpc, change, room);
    return err != 0 ? err : change_charge_adds(rpc, change);
}

static void write_add(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    /* A condition for each user's ban would give the transaction too many parts. */
    group_if_no_new_bans(txn, change, room);
    for (size_t i = 0; i < change->targets_count; i++) {
        if (!change->targets[i].affected) continue;
        group_if_not_member(txn, change->targets[i].user);
        group_add_member(txn, change->targets[i].user, ROLE_MEMBER);
    }
    group_targets_event(txn, change, EVENT_JOIN);
}

static int op_chat_add(struct rpc *rpc)
{
    static const struct change_kind ADD = {
        .effect = TARGETS_JOIN, .check = check_add, .write = write_add};
    return change_run_on_users(rpc, &ADD, NULL);
}

/* ---- chat.kick ---- */

static int check_kick(struct rpc *rpc, struct change *change, struct room *room)
{
    int err = change_check_outranks(rpc, change, room);
    if (err != 0) return err;
    return affect(change, true) ? CHANGE_COMMIT : CHANGE_NOT_NEEDED;
}

static void write_kick(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    for (size_t i = 0; i < change->targets_count; i++)
        if (change->targets[i].affected) group_remove_member(txn, room, change->targets[i].user);
    group_targets_event(txn, change, EVENT_KICK);
}

static int op_chat_kick(struct rpc *rpc)
{
    static const struct change_kind KICK = {
        .effect = TARGETS_LEAVE, .check = check_kick, .write = write_kick};
    return change_run_on_users(rpc, &KICK, NULL);
}

/* ---- chat.role ---- */

static const char *const ROLE_CHOICES[] = {"reader", "member", "admin"};

static int check_role(struct rpc *rpc, struct change *change, struct room *room)
{
    const enum role *role = change->arg;
    bool any = false;
    int err = change_check_outranks(rpc, change, room);
    if (err == 0 && *role >= room_role(room, rpc->user))
        err = rpc_fail(rpc, FAULT_DENIED, "only the owner can appoint admins");
    if (err == 0) err = change_check_members(rpc, change);
    if (err != 0) return err;
    for (size_t i = 0; i < change->targets_count; i++) {
        change->targets[i].affected = room_role(room, change->targets[i].user) != *role;
        any |= change->targets[i].affected;
    }
    return any ? CHANGE_COMMIT : CHANGE_NOT_NEEDED;
}

static void write_role(const struct change *change, struct room *room, struct db_txn *txn)
{
    const enum role *role = change->arg;
    group_if_same_role(txn, room, change->user);
    for (size_t i = 0; i < change->targets_count; i++)
        if (change->targets[i].affected) group_set_role(txn, room, change->targets[i].user, *role);
    struct buf *body = group_targets_body(txn, change, false);
    out_key_string(body, "role", slice_str(role_name(*role)));
    group_event(txn, change, EVENT_ROLE, body);
}

static int op_chat_role(struct rpc *rpc)
{
    static const struct change_kind ROLE = {.check = check_role, .write = write_role};
    enum role role = role_of(slice_str(ROLE_CHOICES[arg_choice(rpc->args, "role")]));
    if (role == ROLE_READER && client_level(rpc->task->client) < LEVEL_DIFFERS)
        return rpc_bad_field(rpc, "role", WHY_UPGRADE_PENDING);
    return change_run_on_users(rpc, &ROLE, &role);
}

const struct op_row MEMBERS_OPS[] = {
    {.name = "chat.add",
     .run = op_chat_add,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can add and remove members"),
     .flags = OP_SPEAKS,
     .does = "Adds members to a group. Only owners and admins may do this. Existing members are "
             "unchanged.",
     .fields = FIELDS(GROUP_FIELD, USERS_FIELD("the new members")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":3}"},

    {.name = "chat.kick",
     .run = op_chat_kick,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can add and remove members"),
     .does = "Removes members from a group. Owners and admins may remove members whose role is "
             "lower than their own.",
     .fields = FIELDS(GROUP_FIELD, USERS_FIELD("the members to remove")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":4}"},

    {.name = "chat.role",
     .run = op_chat_role,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can change roles"),
     .does = "Changes the role of members. Owners and admins may change only roles that are lower "
             "than their own. Only the owner can appoint admins.",
     .fields = FIELDS(GROUP_FIELD, USERS_FIELD("the members"),
                      REQUIRED("role", CHOICE, "`admin`, `member`, or `reader`, who cannot write",
                               CHOICES(ROLE_CHOICES))),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"<USER>\"],\"role\":\"admin\"}",
     .answer = "{\"seq\":5}"},
    {0},
};
