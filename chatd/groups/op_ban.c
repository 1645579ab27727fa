/* chatd/groups/op_ban.c -- chat.ban, chat.unban and chat.bans: keeping users out of a group.
 *
 * A ban is an attribute of the chat, and is enforced by transaction conditions. chat.join requires
 * that the user is not banned. chat.add requires that nobody has been banned since it read the
 * bans. */
#include "chatd/db/user_codec.h"
#include "chatd/groups/group_txn.h"
#include "log/base/bytes.h"

enum { BANS_PAGE_MAX = 1000, BANS_PAGE_DEFAULT = 200 };

static bool is_banned(struct room *room, struct slice user)
{
    const struct room_member *found = room_member_find(room, user);
    return found != NULL && found->banned;
}

/* ---- chat.ban ---- */

/* Kick `bot` if its owner is being banned, because the owner could use the bot's token to keep
 * reading the group. Skip webhooks, because they cannot read, and the ban suspends them. A bot also
 * stays if its role is at least as high as the caller's. */
static int kick_if_owned(struct rpc *rpc, const struct change *change, struct slice bot)
{
    struct slice stream = db_name(rpc->task, USER_STREAM, bot), owner = {"", 0};
    struct store_query query = query_attributes(stream, slice_str(USER_BOT), 1);
    query.checks = &(struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_HOOK)};
    query.checks_count = 1;
    int err = db_query(rpc->task, &query);
    struct item_view item = find_item(buf_bytes(&query.rows), slice_str(USER_BOT));
    if (err == 0 && item.version != 0) err = bot_owner_decode(item.value, &owner);
    if (err != 0) return err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err;

    bool owned = false;
    for (size_t i = 0; i < change->targets_count; i++)
        owned |= slice_equal(change->targets[i].user, owner);
    if (!owned) return 0;
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "c", change->chat);
    out_key(fields, "users");
    out_array(fields);
    out_string(fields, bot);
    out_array_end(fields);
    out_object_end(fields);
    struct reply reply =
        rpc_call(rpc->task, rpc->worker, rpc->user, "chat.kick", buf_bytes(fields));
    return reply.status == 200 || reply.status == 403 ? 0 : ERR_BUSY;
}

static int kick_bots(struct rpc *rpc, const struct change *change)
{
    /* Scan one row at a time, to also find bots that join while others are being kicked. */
    struct db_scan *scan =
        db_scan(rpc->task, query_attributes(change->chat, slice_str(CHAT_MEMBER BOT_ID), 1));
    const struct task_block *mark = task_mark(rpc->task);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        err = kick_if_owned(rpc, change, slice_from(item.key, strlen(CHAT_MEMBER)));
        task_free_since(rpc->task, mark);
    }
    return err != 0 ? err : scan->err;
}

static int check_ban(struct rpc *rpc, struct change *change, struct room *room)
{
    bool *bots_kicked = change->arg, any = false;
    int err = change_check_outranks(rpc, change, room);
    if (err != 0) return err;
    /* Kick the targets' bots first, so that they are gone by the time the ban is acknowledged. */
    if (!*bots_kicked) {
        *bots_kicked = true;
        err = kick_bots(rpc, change);
        return err != 0 ? err : CHANGE_RECHECK;
    }
    for (size_t i = 0; i < change->targets_count; i++) {
        struct change_target *target = &change->targets[i];
        target->affected = target->listing.member || !is_banned(room, target->user);
        any |= target->affected;
    }
    return any ? CHANGE_COMMIT : CHANGE_NOT_NEEDED;
}

static void write_ban(const struct change *change, struct room *room, struct db_txn *txn)
{
    bool removed = false;
    group_if_same_role(txn, room, change->user);
    for (size_t i = 0; i < change->targets_count; i++) {
        const struct change_target *target = &change->targets[i];
        if (!target->affected) continue;
        if (target->listing.member)
            group_remove_member(txn, room, target->user);
        else
            group_if_not_member(txn, target->user);
        db_set(txn, db_name(txn->task, CHAT_BAN, target->user), slice_str(""));
        removed |= target->listing.member;
    }
    db_set(txn, slice_str(CHAT_BANS), slice_str(""));
    /* Also append a kick event, for clients that do not know about bans. */
    if (removed) group_targets_event(txn, change, EVENT_KICK);
    group_targets_event(txn, change, EVENT_BAN);
}

static int op_chat_ban(struct rpc *rpc)
{
    static const struct change_kind BAN = {
        .effect = TARGETS_LEAVE, .check = check_ban, .write = write_ban};
    bool bots_kicked = false;
    return change_run_on_users(rpc, &BAN, &bots_kicked);
}

/* ---- chat.unban ---- */

static int check_unban(struct rpc *rpc, struct change *change, struct room *room)
{
    bool any = false;
    (void)rpc;
    for (size_t i = 0; i < change->targets_count; i++) {
        change->targets[i].affected = is_banned(room, change->targets[i].user);
        any |= change->targets[i].affected;
    }
    return any ? CHANGE_COMMIT : CHANGE_NOT_NEEDED;
}

static void write_unban(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    for (size_t i = 0; i < change->targets_count; i++) {
        if (!change->targets[i].affected) continue;
        struct slice key = db_name(txn->task, CHAT_BAN, change->targets[i].user);
        db_if_present(txn, key);
        db_drop(txn, key);
    }
    group_targets_event(txn, change, EVENT_UNBAN);
}

static int op_chat_unban(struct rpc *rpc)
{
    static const struct change_kind UNBAN = {.check = check_unban, .write = write_unban};
    return change_run_on_users(rpc, &UNBAN, NULL);
}

/* ---- chat.bans ---- */

static int op_chat_bans(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c"), from = arg_text(rpc->args, "from"), user;
    struct store_query page =
        query_attributes(chat, slice_str(CHAT_BAN), (uint32_t)arg_number(rpc->args, "limit"));
    struct room *room;
    if (from.len > 0) page.after = db_name(rpc->task, CHAT_BAN, from);
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_read_chat(rpc, &page);
    /* Check the caller's role against chat state that is at least as new as the page of bans. */
    if (err == 0) err = rpc_await_room(rpc, page.head.version, &room);
    if (err == 0) err = change_check_permission(rpc, room);
    if (err != 0) return err;

    struct slice rows = buf_bytes(&page.rows);
    out_key(rpc->reply, "users");
    out_array(rpc->reply);
    for (struct item_view item; next_item(&rows, &item) && key_strip(item.key, CHAT_BAN, &user);)
        out_string(rpc->reply, user);
    out_array_end(rpc->reply);
    out_key_bool(rpc->reply, "more", page.more);
    return 0;
}

const struct op_row BAN_OPS[] = {
    {.name = "chat.ban",
     .audit_when = "the bot of a webhook or slash command",
     .run = op_chat_ban,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can ban users"),
     .does = "Removes users from a group and keeps them out: they cannot join or be added until "
             "`chat.unban` lifts the ban. Owners and admins may ban users with a lower role. "
             "Banning a current member also adds a `kick` event.",
     .fields = FIELDS(GROUP_FIELD,
                      USERS_FIELD("the users to ban; they do not have to be members of the group")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":6}"},

    {.name = "chat.bans",
     .guards = GUARD_READ_ONLY,
     .run = op_chat_bans,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can list banned users"),
     .does = "Lists the users who are banned from a group, sorted by user id (in byte order). Only "
             "owners and admins may do this.",
     .fields = FIELDS(
         GROUP_FIELD,
         OPTIONAL("from", USER, "start after this user; pass the last user of the previous page"),
         OPTIONAL("limit", INT, "users per page; default 200", .min = 1, .max = BANS_PAGE_MAX,
                  .absent = BANS_PAGE_DEFAULT)),
     .answers = FIELDS(ALWAYS("users", "user[]", "a page of users"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"users\":[\"carol\"],\"more\":false}"},

    {.name = "chat.unban",
     .run = op_chat_unban,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can ban users"),
     .does = "Lifts bans, so that the users can join or be added again. Only owners and admins may "
             "do this.",
     .fields = FIELDS(GROUP_FIELD, USERS_FIELD("the users to unban")),
     .answers = CHANGE_ANSWERS,
     .example = "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     .answer = "{\"seq\":7}"},
    {0},
};
