/* chatd/groups/op_archive.c -- chat.archive, chat.unarchive and chat.delete.
 *
 * These operations are for the group's owner and admins. An administrator of the organization may
 * also use them, on open groups and on groups that they belong to. The transactions themselves are
 * in chatd/db/group_state.h. */
#include "chatd/db/conflicts.h"
#include "chatd/db/group_dm.h"
#include "chatd/db/group_state.h"
#include "chatd/db/rank.h"
#include "chatd/groups/change.h"
#include "chatd/limits/quotas.h"

static int read_role(struct rpc *rpc, struct slice chat, enum role *role)
{
    struct member_value member = {.role = ROLE_NONE};
    struct item_view item;
    int err = db_get(rpc->task, chat, KEY(CHAT_MEMBER, rpc->user), &item);
    if (err == 0 && item.version != 0) err = member_decode(item.value, &member);
    *role = member.role;
    return err;
}

/* Check that the user has the required role in the group, or else is an administrator of the
 * organization. *role receives their role in the group. */
static int authorize(struct rpc *rpc, struct group_state *state, enum role *role)
{
    struct slice chat = arg_text(rpc->args, "c");
    bool admin = false, is_dm = false;
    int err = read_role(rpc, chat, role);
    if (err == 0 && *role != ROLE_NONE && chat_parse(chat, NULL, NULL) == CHAT_DIRECT)
        return rpc_fail(rpc, FAULT_DENIED, "a direct chat cannot be archived or deleted");
    if (err == 0 && *role != ROLE_NONE) err = group_dm_resolve(rpc->task, chat, &is_dm);
    if (is_dm) return rpc_fail(rpc, FAULT_DENIED, WHY_GROUP_DM);
    if (err == 0 && *role < rpc->op->allow.group) err = rank_is_admin(rpc->task, rpc->user, &admin);
    if (err != 0) return err;
    if (*role < rpc->op->allow.group && !admin)
        return *role == ROLE_NONE ? ERR_NO_STREAM
                                  : rpc_refuse(rpc, permission_fault(&rpc->op->allow));
    err = group_state_read(rpc->task, chat, state);
    return err == 0 && *role == ROLE_NONE && !state->rules.open ? ERR_NO_STREAM : err;
}

static int run_action(struct rpc *rpc, enum group_action action)
{
    bool charged = false;
    struct conflicts conflicts = conflicts_begin(rpc->task);
    for (int paused = 0; paused == 0; paused = conflicts_pause(&conflicts)) {
        struct group_state state = {0};
        enum role role;
        int err = authorize(rpc, &state, &role);
        /* Archiving and unarchiving in turn could otherwise fill the audit log. */
        if (err == 0 && !charged && action != GROUP_DELETE &&
            state.archived != (action == GROUP_ARCHIVE)) {
            struct fault fault = {0};
            if (!quota_archive(rpc->worker, rpc->user, &fault)) return rpc_refuse(rpc, fault);
            charged = true;
        }
        if (err != 0) return err;
        err = group_apply_action(rpc->task, &state, action, rpc->user, role);
        if (err == ERR_PERM && state.hold_version != 0)
            return rpc_fail(rpc, FAULT_DENIED,
                            "an operator has protected this group from deletion: archive it "
                            "instead");
        if (err == ERR_PERM)
            return rpc_fail(rpc, FAULT_DENIED,
                            "this group's retention policy is to keep all messages: archive it "
                            "instead, or ask an administrator to change the policy");
        if (err == 0) out_key_uint(rpc->reply, "seq", state.last);
        if (err != ERR_REJECTED) return err;
    }
    return ERR_BUSY;
}

static int op_chat_archive(struct rpc *rpc)
{
    return run_action(rpc, GROUP_ARCHIVE);
}

static int op_chat_unarchive(struct rpc *rpc)
{
    return run_action(rpc, GROUP_UNARCHIVE);
}

static int op_chat_delete(struct rpc *rpc)
{
    return run_action(rpc, GROUP_DELETE);
}

const struct op_row ARCHIVE_OPS[] = {
    {.name = "chat.archive",
     .guards = GUARD_AUDIT,
     .audit_when = "a change",
     .run = op_chat_archive,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can archive a group"),
     .does = "[Archives](PROTOCOL.md#archiving-and-deleting) a group, which makes it read-only and "
             "hides it from `chat.find`. Its owner and admins may do this. So may administrators "
             "of the organization, if the group is open or they are members.",
     .fields = FIELDS(GROUP_FIELD),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":8}"},

    {.name = "chat.unarchive",
     .guards = GUARD_AUDIT,
     .audit_when = "a change",
     .run = op_chat_unarchive,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can unarchive a group"),
     .does = "Reverses `chat.archive`, and needs the same permission.",
     .fields = FIELDS(GROUP_FIELD),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":9}"},

    {.name = "chat.delete",
     .guards = GUARD_AUDIT,
     .run = op_chat_delete,
     .allow = ALLOW(OWNER, OWNER, NOBODY, "only the owner can delete a group"),
     .does = "[Deletes](PROTOCOL.md#archiving-and-deleting) a group with all its messages and "
             "files, which `chat.undelete` can undo for 7 days. Its owner may do this. So may "
             "administrators of the "
             "organization, if the group is open or they are members. Repeating the request "
             "afterwards returns 404.",
     .fields = FIELDS(GROUP_FIELD),
     .answers = FIELDS(ALWAYS("seq", "seq", "the `delete` event")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"seq\":10}"},
    {0},
};
