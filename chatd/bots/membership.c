/* chatd/bots/membership.c -- see membership.h. */
#include "chatd/bots/membership.h"

#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "log/base/bytes.h"

enum { PAGE_GROUPS = 100 };

int bot_join_group(struct task *task, struct slice chat, struct slice id, struct slice by,
                   seq_t *seq)
{
    enum { CHECK_GROUP, CHECK_NOT_DELETED, CHECK_NOT_BANNED, CHECK_NOT_ENCRYPTED };
    struct slice member = db_name(task, CHAT_MEMBER, id);
    struct db_txn *txn = db_txn(task, chat);
    db_if_present(txn, slice_str(CHAT_KIND));
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_if_absent(txn, db_name(task, CHAT_BAN, id));
    roster_if_plain(txn);
    db_if_absent(txn, member);
    group_add_member(txn, id, ROLE_MEMBER);
    int err = group_commit_member(txn, EVENT_JOIN, id, by);
    *seq = err == 0 ? txn->outcome.last : 0;
    if (txn->outcome.status != ERR_REJECTED) return err;
    if (txn->outcome.failed <= CHECK_NOT_DELETED) return ERR_NO_STREAM;
    return txn->outcome.failed <= CHECK_NOT_ENCRYPTED ? ERR_PERM : 0;
}

static int leave_group(struct task *task, struct slice chat, struct slice id, struct slice by)
{
    struct slice member = db_name(task, CHAT_MEMBER, id);
    struct db_txn *txn = db_txn(task, chat);
    db_check(txn,
             (struct txn_check){
                 .kind = TXN_IF_DIFFERS, .key = member, .value = slice_str(role_name(ROLE_OWNER))});
    db_drop(txn, member);
    int err = group_commit_member(txn, EVENT_KICK, id, by);
    return txn->outcome.status == ERR_REJECTED ? 0 : err;
}

/* Call `visit` for each chat that the bot is a member of. Only the entries of its chat list that
 * start with `prefix` are scanned. */
static int each_chat(struct task *task, struct slice id, struct slice by, const char *prefix,
                     int (*visit)(struct task *task, struct slice chat, struct slice id,
                                  struct slice by))
{
    struct slice stream = db_name(task, USER_STREAM, id), chat;
    struct db_scan *scan = db_scan(task, query_attributes(stream, slice_str(prefix), PAGE_GROUPS));
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct listing listing;
        if (!key_strip(item.key, USER_CHAT, &chat)) break;
        if (listing_decode(item.value, &listing) != 0 || !listing.member) continue;
        int err = visit(task, chat, id, by);
        if (err != 0) return err;
    }
    return scan->err == 0 && scan->query.head.version == 0 ? ERR_NO_STREAM : scan->err;
}

int bot_leave_groups(struct task *task, struct slice id, struct slice by)
{
    return each_chat(task, id, by, USER_GROUPS, leave_group);
}

/* ---- transferring a bot to a new owner ---- */

static int read_member(struct task *task, struct slice chat, struct slice user,
                       struct member_value *out)
{
    struct item_view item;
    int err = db_get(task, chat, KEY(CHAT_MEMBER, user), &item);
    *out = (struct member_value){0};
    return err != 0 || item.version == 0 ? err : member_decode(item.value, out);
}

/* Hide the chat history that `adopter` could otherwise read through the bot. The bot either leaves
 * the chat or rejoins it. Rejoining hides all earlier messages.
 * - In a direct chat, the bot rejoins, because it cannot leave.
 * - If the adopter cannot access a group, the bot leaves.
 * - If the adopter sees less of a group's history than the bot, the bot rejoins.
 *
 * In an encrypted group, the bot leaves instead of rejoining, because a join requires a proof from
 * a member. */
static int hide_chat_history(struct task *task, struct slice chat, struct slice id,
                             struct slice adopter)
{
    struct member_value bot, user;
    struct group_state state = {0};
    struct item_view ban;
    bool direct = chat_parse(chat, NULL, NULL) == CHAT_DIRECT;
    int err = read_member(task, chat, id, &bot);
    if (err != 0 || bot.role == ROLE_NONE) return err;
    err = read_member(task, chat, adopter, &user);
    if (err == 0) err = db_get(task, chat, KEY(CHAT_BAN, adopter), &ban);
    if (err == 0 && !direct) err = group_state_read(task, chat, &state);
    if (err != 0) return err;
    bool member = user.role != ROLE_NONE;
    bool stays = direct || member || (state.rules.open && ban.version == 0);
    /* Demote the bot unless the adopter is an admin too. An admin bot could give itself access to
     * the history. */
    bool demoted = bot.role >= ROLE_ADMIN && user.role < ROLE_ADMIN;
    bool nothing_new = member && user.joined <= bot.joined && (!demoted || user.joined <= 1);
    if (stays && (state.rules.history_all || nothing_new)) return 0;

    struct roster roster;
    err = roster_read(task, chat, &roster);
    if (err != 0) return err;
    stays &= direct || roster.since == 0;
    struct slice key = db_name(task, CHAT_MEMBER, id), role = slice_str(role_name(bot.role));
    struct db_txn *txn = db_txn(task, chat);
    db_if_equals(txn, key, role);
    if (stays) {
        if (!direct) roster_if_plain(txn);
        group_add_member(txn, id, demoted ? ROLE_MEMBER : bot.role);
    } else {
        db_drop(txn, key);
    }
    err = group_commit_member(txn, stays ? EVENT_JOIN : EVENT_KICK, id, adopter);
    return err == ERR_REJECTED ? ERR_BUSY : err;
}

int bot_hide_history(struct task *task, struct slice id, struct slice adopter)
{
    return each_chat(task, id, adopter, USER_CHAT, hide_chat_history);
}
