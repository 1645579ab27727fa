/* admin/check/chat_rules.c -- the rules for data that is derived from a chat. See rules.h. */
#include "admin/check/rules.h"
#include "chatd/db/directory.h"
#include "chatd/db/followed.h"
#include "chatd/db/group_state.h"
#include "chatd/db/hold.h"
#include "chatd/db/lists.h"
#include "chatd/db/roster.h"
#include "chatd/db/timers.h"
#include "chatd/db/user_groups.h"
#include "chatd/db/user_groups/channels.h"
#include "chatd/messages/thread_lists.h"
#include "log/base/bytes.h"

/* An erased user has no list, and an import lists a chat only when it is complete. */
static int may_be_unlisted(struct task *task, struct slice chat, struct slice user, bool *allowed)
{
    bool imported = false, listed = false;
    int err = attribute_present(task, KEY(USER_STREAM, user), USER_ERASED, allowed);
    if (err == 0) err = attribute_present(task, chat, CHAT_IMPORT, &imported);
    if (err == 0) err = attribute_present(task, chat, CHAT_IMPORT_LISTED, &listed);
    *allowed |= (imported && !listed) || slice_is(user, REMINDER_BOT);
    return err;
}

/* Compare a user's chat list with the chat. Only a difference in which the user's membership equals
 * `of_member` counts. The list is read first, so it can be ahead only after a recovery. It would
 * then ignore the next changes. */
static int compare_listing(struct task *task, struct probe *probe, struct slice chat,
                           struct slice user, bool of_member)
{
    struct slice own = db_name(task, USER_STREAM, user), key = db_name(task, USER_CHAT, chat);
    struct store_query query = query_attributes(chat, db_name(task, CHAT_MEMBER, user), 1);
    bool direct = chat_parse(chat, NULL, NULL) == CHAT_DIRECT, allowed = false;
    struct listing listing = {0};
    struct item_view item;
    int err = db_get(task, own, key, &item);
    if (err != 0) return err;
    bool listed = listing_decode(item.value, &listing) == 0 && listing.member;
    err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct item_view member = find_item(buf_bytes(&query.rows), query.prefix);
    if ((member.version != 0) != of_member || (direct && query.head.last == 0)) return 0;
    if (listed == of_member && listing.seq <= query.head.last) return 0;
    err = of_member ? may_be_unlisted(task, chat, user, &allowed) : 0;
    if (err != 0 || !probe_differs(probe, !allowed, item.version + member.version)) return err;

    struct member_value value = {.joined = query.head.last};
    if (of_member && member_decode(member.value, &value) != 0) return ERR_CORRUPT;
    const struct list_entry entry = {user, {of_member, direct ? 0 : value.joined}, false};
    if (item.version != 0 && listing.seq >= entry.listing.seq) {
        struct db_txn *txn = db_txn(task, own);
        db_if_version(txn, key, item.version);
        db_drop(txn, key);
        err = db_commit(txn);
        if (err != 0) return err;
    }
    lists_write(task->client, chat, &entry, 1, task_wake, task);
    return task_wait(task);
}

static int member_is_listed(struct task *task, struct probe *probe)
{
    return compare_listing(task, probe, probe->stream, probe->subject, true);
}

static int listed_is_member(struct task *task, struct probe *probe)
{
    return compare_listing(task, probe, db_name(task, GROUP_STREAM, probe->subject), probe->owner,
                           false);
}

static int group_is_in_directory(struct task *task, struct probe *probe)
{
    bool allowed;
    int err = directory_verify(task, probe->stream, false, &probe->difference);
    if (err != 0 || probe->difference == 0) return err;
    err = may_be_unlisted(task, probe->stream, slice_str(""), &allowed);
    if (err != 0 || !probe_differs(probe, !allowed, probe->difference)) return err;
    return directory_verify(task, probe->stream, true, &probe->difference);
}

static int deletion_is_complete(struct task *task, struct probe *probe)
{
    struct store_query members = query_attributes(probe->stream, slice_str(CHAT_MEMBER), 1);
    int err = db_query(task, &members);
    if (err != 0 || !probe_differs(probe, members.rows_count > 0, members.head.version)) return err;
    return group_finish_deletion(task, probe->stream, slice_str("operator"));
}

/* A member's device changes reach only the encrypted chats on their list. */
static int members_list_encrypted_chat(struct task *task, struct probe *probe)
{
    struct slice chat = probe->stream, user;
    struct db_scan *scan =
        db_scan(task, query_attributes(chat, slice_str(CHAT_MEMBER), ENCRYPTED_MEMBERS_MAX));
    const struct task_block *mark = task_mark(task);
    int err = 0;
    for (struct item_view member, entry; err == 0 && db_next_item(scan, &member);) {
        bool missing = true;
        task_free_since(task, mark);
        if (!key_strip(member.key, CHAT_MEMBER, &user)) continue;
        err = db_get(task, KEY(KEYS_STREAM, user), KEY(KEYS_CHAT, chat), &entry);
        if (err == 0 && entry.version == 0) err = roster_find_missing(task, &user, 1, &missing);
        if (err != 0 || missing || !probe_differs(probe, true, member.version)) continue;
        err = roster_list(task, chat, scan->query.head.version, &user, 1, &missing);
        struct db_txn *txn = db_txn(task, chat);
        roster_rewrite(txn);
        if (err == 0) err = db_commit(txn);
    }
    return err != 0 ? err : scan->err;
}

static int compare_with_user_groups(struct task *task, struct probe *probe, struct slice chat)
{
    struct stream_head groups;
    size_t count;
    int err = db_head(task, slice_str(USERGROUPS_STREAM), &groups);
    if (err == 0) err = via_count_changes(task, chat, &count);
    if (err != 0 || count == 0 || !probe_differs(probe, true, groups.version + count)) return err;
    return via_reconcile(task, chat);
}

static int channel_follows_user_groups(struct task *task, struct probe *probe)
{
    return compare_with_user_groups(task, probe, probe->stream);
}

/* The rule above misses a channel that has lost all traces of its user groups. */
static int user_group_reaches_channels(struct task *task, struct probe *probe)
{
    struct user_group group;
    int err = user_group_read(task, probe->subject, &group);
    for (unsigned i = 0; i < group.channels_count && err == 0; i++) {
        bool known;
        err = attribute_present(task, group.channels[i], CHAT_VIA_FENCE, &known);
        if (err == 0 && !known) err = compare_with_user_groups(task, probe, group.channels[i]);
    }
    return err;
}

static int thread_is_listed(struct task *task, struct probe *probe)
{
    struct thread_id thread = {.chat = probe->owner};
    if (!slice_number(probe->subject, &thread.root)) return 0;
    return thread_lists_verify(task, thread, probe->repair, &probe->difference);
}

/* A recovery may have lost the hold itself, so only the operator may delete its evidence. */
static int copies_have_hold(struct task *task, struct probe *probe)
{
    struct store_query copies = query_attributes(probe->stream, slice_str(HELD_EVENT), 1);
    bool held;
    int err = db_query(task, &copies);
    if (err == 0) err = hold_read(task, probe->owner, &held);
    if (err == 0) (void)probe_differs(probe, copies.rows_count > 0 && !held, copies.head.version);
    return err;
}

#define UNLISTED "chat_list", "this member's chat list is out of date"
#define UNFENCED "encrypted_chat", "a member's device changes do not reach the chat"

const struct check_rule CHAT_RULES[] = {
    {UNLISTED, GROUP_STREAM, CHAT_MEMBER, .run = member_is_listed},
    {UNLISTED, DIRECT_STREAM, CHAT_MEMBER, .run = member_is_listed},
    {"chat_list", "the user's chat list is wrong about a channel that they are not in", USER_STREAM,
     USER_GROUPS, .run = listed_is_member},
    {"directory", "the channel directory is out of date", GROUP_STREAM,
     .run = group_is_in_directory},
    {"deleted_chat", "the deleted channel still has members", GROUP_STREAM, CHAT_DELETED,
     .run = deletion_is_complete},
    {UNFENCED, GROUP_STREAM, CHAT_ROSTER, .run = members_list_encrypted_chat},
    {UNFENCED, DIRECT_STREAM, CHAT_ROSTER, .run = members_list_encrypted_chat},
    {"user_group", "the channel's members disagree with its user groups", GROUP_STREAM,
     CHAT_VIA_FENCE, .run = channel_follows_user_groups},
    {"user_group", "the user group's members are missing from a channel", USERGROUPS_STREAM,
     USERGROUP_KEY, .run = user_group_reaches_channels},
    {"hold", "deleted messages are kept without a hold; run `parley hold lift` or `hold add`",
     HELD_STREAM, .run = copies_have_hold},
    {"thread_list", "the last reply is missing from a follower's threads", THREADS_STREAM, "",
     thread_is_listed, .by_first_part = true},
    {0},
};
