/* chatd/groups/op_owner.c -- chat.owner: transferring the ownership of a group.
 *
 * Normally only the owner may transfer ownership. If the owner's account is deactivated, or was
 * erased (which ends the membership), an admin of the group or an administrator of the organization
 * may do so instead. Deactivation is stored in the owner's user stream, which a transaction on the
 * chat cannot check. It is therefore read first, and the transaction requires that the owner has
 * not changed since.
 *
 * Ownership passes only to people. A bot that has created a group counts as a deactivated owner. */
#include "chatd/db/audit.h"
#include "chatd/db/rank.h"
#include "chatd/groups/group_txn.h"

/* What `look_up` found out about the caller, the current owner and the new owner. */
struct takeover {
    bool looked_up, audited;
    bool org_admin;     /* The caller is an administrator of the organization. */
    struct slice owner; /* The owner at the time of the lookup, or empty if there was none. */
    bool owner_deactivated, successor_erased;
};

static struct slice owner_of(const struct room *room)
{
    if (room->members.owner == NULL) return slice_str("");
    return (struct slice){room->members.owner->user, room->members.owner->user_len};
}

static int look_up(struct rpc *rpc, struct takeover *takeover, struct slice owner)
{
    takeover->looked_up = true;
    takeover->owner = task_copy(rpc->task, owner);
    int err = rank_is_admin(rpc->task, rpc->user, &takeover->org_admin);
    if (err == 0 && takeover->owner.len > 0)
        err = rank_is_deactivated(rpc->task, takeover->owner, &takeover->owner_deactivated);
    struct item_view erased = {0};
    if (err == 0)
        err = db_get(rpc->task, KEY(USER_STREAM, arg_text(rpc->args, "user")),
                     slice_str(USER_ERASED), &erased);
    takeover->successor_erased = erased.version != 0;
    return err != 0 ? err : CHANGE_RECHECK;
}

/* Return whether the group has no owner, a deactivated one, or a bot. A user who became the owner
 * after `look_up` ran is assumed to be active. */
static bool owner_gone(const struct takeover *takeover, const struct room *room)
{
    return room->members.owner == NULL || id_is_bot(owner_of(room)) ||
           (takeover->owner_deactivated && slice_equal(owner_of(room), takeover->owner));
}

static int check_owner(struct rpc *rpc, struct change *change, struct room *room)
{
    struct takeover *takeover = change->arg;
    struct slice successor = change->targets[0].user;
    enum role role = room_role(room, rpc->user);
    if (role >= ROLE_ADMIN || room_role(room, successor) == ROLE_OWNER) audit_skip(rpc->task);
    bool group = chat_parse(change->chat, NULL, NULL) == CHAT_GROUP;
    if (group && !takeover->looked_up) return look_up(rpc, takeover, owner_of(room));
    /* Hide a private group from administrators outside it, unless it needs a new owner. */
    bool needed = owner_gone(takeover, room) && room_role(room, successor) != ROLE_OWNER;
    bool visible =
        role != ROLE_NONE || room->about.rules.open || (needed && room->members_count > 0);
    bool as_admin = takeover->org_admin && visible && !room->about.rules.group_dm;
    int err = as_admin ? 0 : change_check_permission(rpc, room);
    if (err != 0) return err;
    if (room_role(room, successor) == ROLE_OWNER) return CHANGE_NOT_NEEDED;
    if (role != ROLE_OWNER && !owner_gone(takeover, room))
        return rpc_fail(
            rpc, FAULT_DENIED,
            "only the owner can transfer ownership, unless their account is deactivated");
    if (id_is_bot(successor)) return rpc_bad_field(rpc, "user", "must be a person, not a bot");
    err = change_check_members(rpc, change);
    if (err != 0) return err;
    if (takeover->successor_erased) return change_refuse_erased(rpc, successor);

    /* The caller is using their rights as an administrator of the organization, which is
     * audited. */
    if (role < ROLE_ADMIN && !takeover->audited) {
        takeover->audited = true;
        struct slice how =
            task_format(rpc->task, "to %.*s", (int)successor.len, (const char *)successor.data);
        err = rpc_audit(rpc, change->chat, how);
        return err != 0 ? err : CHANGE_RECHECK;
    }
    change->targets[0].affected = true;
    return CHANGE_COMMIT;
}

/* Only one of two concurrent ownership transfers can commit. The transaction requires that the old
 * owner is still the owner. If the group has no owner, the transaction requires that the chat has
 * no new event. */
static void write_owner(const struct change *change, struct room *room, struct db_txn *txn)
{
    struct slice successor = change->targets[0].user;
    if (room_role(room, change->user) != ROLE_NONE) group_if_same_role(txn, room, change->user);
    if (room->members.owner != NULL)
        group_set_role(txn, room, owner_of(room), ROLE_ADMIN);
    else
        db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = room->head.last});
    group_set_role(txn, room, successor, ROLE_OWNER);
    struct buf *body = group_event_body(txn);
    out_key_string(body, "user", successor);
    group_event(txn, change, EVENT_OWNER, body);
}

static int op_chat_owner(struct rpc *rpc)
{
    static const struct change_kind OWNER = {
        .own_permission = true, .check = check_owner, .write = write_owner};
    struct slice successor = arg_text(rpc->args, "user");
    int err = change_run(rpc, &OWNER, &successor, 1, &(struct takeover){0});
    if (err == 0) return 0;
    /* Pass every definite failure through rpc_refuse, so that the audit log records it as
     * "refused". */
    struct fault fault = rpc_fault(rpc, err);
    return fault.kind == FAULT_UNKNOWN ? ERR_UNKNOWN : rpc_refuse(rpc, fault);
}

const struct op_row OWNER_OPS[] = {
    {.name = "chat.owner",
     .guards = GUARD_ALLOW_MUTED | GUARD_AUDIT,
     .audit_when = "a takeover by an administrator",
     .run = op_chat_owner,
     .allow = ALLOW_GROUP_ADMINS("only the owner can transfer ownership"),
     .does = "Transfers the ownership of a group to a member, and makes the former owner an admin. "
             "Normally only the owner may do this. If the owner's account is deactivated or "
             "erased, or is a bot, ownership can also be transferred by administrators of the "
             "organization and "
             "by the group's admins. In that case, an admin may make themselves the owner. An "
             "administrator outside a private group gets 404 while it has an active owner, and so "
             "also when repeating a transfer.",
     .fields = FIELDS(GROUP_FIELD, REQUIRED("user", USER, "the new owner, who must not be a bot")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"user\":\"<USER>\"}",
     .answer = "{\"seq\":6}"},
    {0},
};
