/* chatd/groups/op_members.c -- chat.add, chat.kick and chat.role: admins manage the members. */
#include "chatd/db/group_dm.h"
#include "chatd/db/roster.h"
#include "chatd/db/user_groups/channels.h"
#include "chatd/groups/encrypted.h"
#include "chatd/groups/group_txn.h"
#include "log/base/bytes.h"

/* Set `affected` on the targets that are members, or on the non-members if `members` is false.
 * Returns whether any target is affected. */
static bool mark_affected(struct change *change, bool members)
{
    bool any = false;
    for (size_t i = 0; i < change->targets_count; i++) {
        change->targets[i].affected = change->targets[i].listing.member == members;
        any |= change->targets[i].affected;
    }
    return any;
}

/* ---- chat.add ---- */

enum {
    PROOF_BYTES_MAX = 200, /* A signature takes 86 bytes. */
    CHAIN_BYTES_MAX = 448, /* Small enough that the proof chains of a full group fit in one page. */
    CHAIN_LINKS_MAX = 4,
};

struct addition {
    const struct value *proofs; /* The request's "proofs" field, or NULL. */
    /* The caller's proof chain: who added the caller, who added that user, and so on, each with the
     * adding user's signature (the proof). */
    struct slice chain;
    struct enrollment enrollment;
    struct slice *members; /* The targets that were members already, other than the caller. */
    size_t members_count;
};

/* Read the chain of signatures that shows how the caller was added to the group. New members get a
 * copy, so that their membership can still be verified after the caller leaves. */
static int read_chain(struct rpc *rpc, struct slice *chain)
{
    struct item_view own;
    int err = db_get(rpc->task, arg_text(rpc->args, "c"), db_name(rpc->task, CHAT_PROOF, rpc->user),
                     &own);
    struct reader r = reader_of(own.value);
    for (unsigned i = 0; i < CHAIN_LINKS_MAX && err == 0; i++) {
        (void)read_slice(&r, ID_BYTES_MAX);
        struct slice proof = read_slice(&r, PROOF_BYTES_MAX);
        size_t bytes = own.value.len - reader_left(&r);
        if (proof.len == 0 || bytes > CHAIN_BYTES_MAX) break;
        *chain = (struct slice){own.value.data, bytes};
    }
    return err;
}

static int check_encrypted_add(struct rpc *rpc, struct change *change, struct room *room)
{
    struct addition *addition = change->arg;
    struct slice users[CHANGE_USERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < change->targets_count; i++)
        if (change->targets[i].affected) users[count++] = change->targets[i].user;
    /* An internal request means that the server is adding a webhook or an invited user. */
    if (rpc_session(rpc)->errand)
        return rpc_fail(rpc, FAULT_ENCRYPTED,
                        "invitations and webhooks do not work in an encrypted group");
    int err = encrypted_check_size(rpc, room->members_count + count);
    if (err == 0) err = change_charge_adds(rpc, change);
    if (err != 0 || room->about.roster.version <= addition->enrollment.version) return err;
    err = encrypted_enroll(rpc, &addition->enrollment, room, users, count);
    if (err != CHANGE_RECHECK) return err;
    err = read_chain(rpc, &addition->chain);
    return err != 0 ? err : CHANGE_RECHECK;
}

/* Return whether the group's `add` setting lets this regular member add the targets. The setting
 * does not apply to guests or to internal requests, such as redeeming a former admin's invitation.
 * The targets must not be bots, because bots can pass messages on to outside services. */
static bool member_may_add(struct rpc *rpc, const struct change *change, struct room *room)
{
    const struct session *session = rpc_session(rpc);
    bool allowed = room->about.rules.members_add && room_role(room, rpc->user) == ROLE_MEMBER &&
                   !session->person->guest.is && !session->errand;
    for (size_t i = 0; i < change->targets_count; i++)
        allowed &= !id_is_bot(change->targets[i].user);
    return allowed;
}

static int check_dm_size(struct rpc *rpc, struct change *change, const struct room *room)
{
    size_t count = room->members_count;
    for (size_t i = 0; i < change->targets_count; i++)
        count += change->targets[i].affected;
    change->near_limit = true;
    if (count <= GROUP_DM_MEMBERS_MAX) return 0;
    return rpc_fail(rpc, FAULT_DENIED,
                    "a group direct message can have at most %d members: create a channel instead",
                    GROUP_DM_MEMBERS_MAX);
}

static int check_add(struct rpc *rpc, struct change *change, struct room *room)
{
    int err = member_may_add(rpc, change, room) ? 0 : change_check_permission(rpc, room);
    if (err != 0) return err;
    if (change->erased.len > 0) return change_refuse_erased(rpc, change->erased);
    for (size_t i = 0; i < change->targets_count; i++) {
        const struct room_member *found = room_member_find(room, change->targets[i].user);
        if (found != NULL && found->banned && !found->member)
            return rpc_fail(rpc, FAULT_DENIED, "%.*s is banned: unban them first",
                            (int)found->user_len, found->user);
    }
    struct addition *addition = change->arg;
    addition->members_count = 0;
    for (size_t i = 0; i < change->targets_count; i++)
        if (change->targets[i].listing.member && !slice_equal(change->targets[i].user, rpc->user))
            addition->members[addition->members_count++] = change->targets[i].user;
    if (!mark_affected(change, false)) return CHANGE_NOT_NEEDED;
    err = change_check_size(rpc, change, room);
    if (err == 0 && room->about.rules.group_dm) err = check_dm_size(rpc, change, room);
    if (err != 0) return err;
    return room->about.roster.since != 0 ? check_encrypted_add(rpc, change, room)
                                         : change_charge_adds(rpc, change);
}

static void write_proof(const struct change *change, struct slice user, struct db_txn *txn)
{
    const struct addition *addition = change->arg;
    const char *name = task_copy(txn->task, user).data;
    struct buf *value = task_buf(txn->task);
    buf_slice(value, change->user);
    buf_slice(value, value_string(value_member(addition->proofs, name)));
    buf_append(value, addition->chain);
    db_set(txn, db_name(txn->task, CHAT_PROOF, user), buf_bytes(value));
}

static void write_add(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    /* A regular member relies on the group's `add` setting, so require that the settings are
     * unchanged. */
    if (room_role(room, change->user) < ROLE_ADMIN)
        db_if_version(txn, slice_str(CHAT_KIND), room->about.version);
    /* Use one check for all bans, because a check per user would make the transaction too large. */
    group_if_no_new_bans(txn, change, room);
    for (size_t i = 0; i < change->targets_count; i++) {
        if (!change->targets[i].affected) continue;
        group_if_not_member(txn, change->targets[i].user);
        group_add_member(txn, change->targets[i].user, ROLE_MEMBER);
        if (room->about.roster.since != 0) write_proof(change, change->targets[i].user, txn);
    }
    /* Require that the roster has not changed since check_encrypted_add checked the group's size
     * and enrolled the users. */
    if (room->about.roster.since != 0)
        db_if_version(txn, slice_str(CHAT_ROSTER), room->about.roster.version);
    group_targets_event(txn, change, EVENT_JOIN);
}

static int op_chat_add(struct rpc *rpc)
{
    static const struct change_kind ADD = {
        .effect = TARGETS_JOIN, .own_permission = true, .check = check_add, .write = write_add};
    struct slice members[CHANGE_USERS_MAX];
    struct addition addition = {.proofs = arg_value(rpc->args, "proofs"), .members = members};
    bool valid = addition.proofs == NULL || value_is(addition.proofs, VALUE_OBJECT);
    for (const struct value *proof = NULL;
         valid && (proof = value_next(addition.proofs, proof)) != NULL;)
        valid = value_is(proof, VALUE_STRING) && value_string(proof).len <= PROOF_BYTES_MAX;
    if (!valid)
        return rpc_bad_field(rpc, "proofs", "must map users to strings of at most 200 bytes");
    int err = change_run_on_users(rpc, &ADD, &addition);
    /* Those who were there through a user group must stay if they leave it. */
    return err != 0
               ? err
               : via_release(rpc->task, arg_text(rpc->args, "c"), members, addition.members_count);
}

/* ---- chat.kick ---- */

static bool removes_bots_from_dm(struct rpc *rpc, const struct change *change, struct room *room)
{
    bool allowed = room->about.rules.group_dm && room_role(room, rpc->user) != ROLE_NONE &&
                   !id_is_bot(rpc->user);
    for (size_t i = 0; i < change->targets_count; i++)
        allowed &= id_is_bot(change->targets[i].user);
    return allowed;
}

static int check_kick(struct rpc *rpc, struct change *change, struct room *room)
{
    bool allowed = removes_bots_from_dm(rpc, change, room);
    int err = allowed ? 0 : change_check_permission(rpc, room);
    if (err == 0 && !allowed) err = change_check_outranks(rpc, change, room);
    if (err != 0) return err;
    return mark_affected(change, true) ? CHANGE_COMMIT : CHANGE_NOT_NEEDED;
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
        .effect = TARGETS_LEAVE, .own_permission = true, .check = check_kick, .write = write_kick};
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
    return change_run_on_users(rpc, &ROLE, &role);
}

const struct op_row MEMBERS_OPS[] = {
    {.name = "chat.add",
     .audit_when = "the bot of a webhook or slash command",
     .run = op_chat_add,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can add and remove members"),
     .flags = OP_SPEAKS,
     .does = "Adds members to a group. Owners and admins may do this. If the group's `add` setting "
             "is `members`, then members who are not guests may also add people, but not bots. "
             "Existing members are "
             "unchanged, except that they no longer depend on a user group. Adding a user who has "
             "not set up encryption to an encrypted group fails "
             "with 409 `NOKEYS`.",
     .fields = FIELDS(GROUP_FIELD, USERS_FIELD("the new members"),
                      OPTIONAL("proofs", CUSTOM("{user: string}"),
                               "in an [encrypted group](ENCRYPTION.md): the caller's signature for "
                               "each new member, which `chat.members` returns")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":3}"},

    {.name = "chat.kick",
     .audit_when = "the bot of a webhook or slash command",
     .run = op_chat_kick,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can add and remove members"),
     .does = "Removes members from a group. Owners and admins may remove members whose role is "
             "lower than their own. In a group direct message, any person may remove a bot, and "
             "nobody can remove a person.",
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
