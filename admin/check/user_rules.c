/* admin/check/user_rules.c -- the rules for data that is derived from a user. See rules.h. */
#include "admin/check/rules.h"
#include "chatd/accounts/login.h"
#include "chatd/admin/identity.h"
#include "chatd/bots/membership.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/directory.h"
#include "chatd/db/keys.h"
#include "chatd/db/roster.h"
#include "chatd/db/timers.h"
#include "chatd/erasure/erase.h"
#include "chatd/files/file.h"
#include "chatd/live/block.h"
#include "chatd/notify/subscribers.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* Imported bots and the reminder bot have no USER_BOT, and need no entry. */
static int user_is_in_directory(struct task *task, struct probe *probe)
{
    bool wanted = !id_is_bot(probe->owner);
    int err = wanted ? 0 : attribute_present(task, probe->stream, USER_BOT, &wanted);
    if (err != 0 || !wanted) return err;
    return directory_verify(task, probe->stream, probe->repair, &probe->difference);
}

static int login_is_reserved(struct task *task, struct probe *probe)
{
    struct slice login = db_name(task, LOGIN_STREAMS, probe->subject);
    struct item_view own;
    bool reserved;
    if (slice_starts(login, LOGIN_CONFIRM) || slice_is(login, LOGIN_EMAIL)) return 0;
    int err = attribute_present(task, login, LOGIN_USER, &reserved);
    if (err != 0 || reserved) return err;
    err = db_get(task, probe->stream, login, &own);
    if (err != 0 || !probe_differs(probe, own.version != 0, own.version)) return err;
    return login_claim(task, slice_str(""), login, probe->owner);
}

/* Repeat the decision until it has a later seq than `mirror_seq`. `list` has read its entry. */
static int decide_again(struct task *task, const struct store_query *list, bool blocked,
                        seq_t mirror_seq)
{
    enum { RECORDS_MAX = 250 };
    struct slice by = slice_from(list->stream, strlen(USER_STREAM));
    struct slice user = slice_from(list->prefix, strlen(USER_BLOCK));
    struct db_txn *txn = db_txn(task, list->stream);
    db_if_version(txn, list->prefix, find_item(buf_bytes(&list->rows), list->prefix).version);
    if (blocked) db_set(txn, list->prefix, slice_str(VALUE_SET));
    do
        db_append(txn,
                  (struct txn_record){blocked ? USER_BLOCKED : USER_UNBLOCKED, .payload = user});
    while (list->head.last + txn->txn.records_count <= mirror_seq &&
           txn->txn.records_count < RECORDS_MAX);
    int err = db_commit(txn);
    if (err == 0 && txn->outcome.last <= mirror_seq) return ERR_REJECTED;
    return err != 0 ? err : block_apply(task, by, user, blocked, txn->outcome.last);
}

/* Compare a block list with the direct chat, if whether it lists `user` equals `listed`. The chat
 * is read first, so it can be ahead only after a recovery. A block on either side then wins. */
static int compare_block(struct task *task, struct probe *probe, struct slice by, struct slice user,
                         bool listed)
{
    struct slice own = db_name(task, USER_STREAM, by);
    struct store_query list = query_attributes(own, db_name(task, USER_BLOCK, user), 1);
    bool mirrored, erased = false;
    seq_t seq;
    if (!id_valid(user) || slice_equal(by, user)) return 0;
    int err = block_read_mirror(task, by, user, &mirrored, &seq);
    if (err == 0) err = db_query(task, &list);
    if (err == 0 || err == ERR_NO_STREAM) err = attribute_present(task, own, USER_ERASED, &erased);
    if (err != 0 || erased) return err;
    uint64_t version = find_item(buf_bytes(&list.rows), list.prefix).version;
    bool ahead = seq > list.head.last;
    if ((version != 0) != listed || (mirrored == listed && !ahead)) return 0;
    if (!probe_differs(probe, true, version + seq)) return 0;
    return decide_again(task, &list, listed || (ahead && mirrored), seq);
}

static int block_is_enforced(struct task *task, struct probe *probe)
{
    return compare_block(task, probe, probe->owner, probe->subject, true);
}

static int block_is_wanted(struct task *task, struct probe *probe)
{
    struct slice a, b;
    if (chat_parse(probe->stream, &a, &b) != CHAT_DIRECT) return 0;
    int err = compare_block(task, probe, a, b, false);
    return err != 0 ? err : compare_block(task, probe, b, a, false);
}

/* Unlike a removal, a deactivation is reversible, and writes USER_RESET_CUT. A bot stays in the
 * groups that it owns. */
static int removed_bot_has_left(struct task *task, struct probe *probe)
{
    struct item_view member;
    struct member_value value;
    bool off = false, deactivated;
    int err = id_is_bot(probe->owner) ? attribute_present(task, probe->stream, USER_OFF, &off) : 0;
    if (err != 0 || !off) return err;
    err = attribute_present(task, probe->stream, USER_RESET_CUT, &deactivated);
    if (err != 0 || deactivated) return err;
    err = db_get(task, KEY(GROUP_STREAM, probe->subject), KEY(CHAT_MEMBER, probe->owner), &member);
    bool stays = member_decode(member.value, &value) == 0 && value.role != ROLE_OWNER;
    if (err != 0 || !probe_differs(probe, stays, member.version)) return err;
    return bot_leave_groups(task, probe->owner, slice_str("operator"));
}

/* The job removes a user from the index after their last timer, so read the index first. */
static int is_in_timer_index(struct task *task, struct probe *probe, const char *prefix)
{
    char name[SCHEMA_NAME_BYTES];
    struct slice shard = timer_shard_stream(hash64(probe->owner) % TIMER_SHARDS, name), rows;
    struct item_view entry, timer;
    int err = db_get(task, shard, KEY(TIMER_INDEX_USER, probe->owner), &entry);
    if (err != 0 || entry.version != 0) return err;
    err = db_list(task, probe->stream, slice_str(prefix), 1, &rows);
    bool waits = next_item(&rows, &timer);
    if (err != 0 || !probe_differs(probe, waits, timer.version)) return err;
    return timers_wake(task, probe->owner);
}

static int timers_are_indexed(struct task *task, struct probe *probe)
{
    return is_in_timer_index(task, probe, TIMER_HEADER);
}

static int status_is_indexed(struct task *task, struct probe *probe)
{
    return is_in_timer_index(task, probe, USER_STATUS_UNTIL);
}

static int is_subscriber(struct task *task, struct probe *probe, bool counted)
{
    struct intent intent = subscriber_intent(counted);
    struct item_view entry;
    struct slice key = KEY(counted ? PUSH_COUNTED : PUSH_SUBSCRIBER, probe->owner);
    int err = db_get(task, slice_str(PUSH_STREAM), key, &entry);
    if (err != 0 || !probe_differs(probe, entry.version == 0, 0)) return err;
    intent.stream = probe->stream;
    return intent.kind->run(task, &intent);
}

static int gets_pushes(struct task *task, struct probe *probe)
{
    return is_subscriber(task, probe, false);
}

static int gets_digests(struct task *task, struct probe *probe)
{
    return is_subscriber(task, probe, true);
}

static int fence_is_complete(struct task *task, struct probe *probe)
{
    struct item_view fence;
    int err = db_get(task, probe->stream, slice_str(KEYS_FENCE), &fence);
    if (err != 0 || !probe_differs(probe, fence.version != 0, fence.version)) return err;
    return roster_fence(task, probe->owner);
}

static int devices_are_logged_in(struct task *task, struct probe *probe)
{
    struct user_keys *keys;
    struct slice rows;
    bool ended = false;
    int err = keys_read(task, probe->owner, &keys);
    if (err == 0) err = access_rows_get(task, KEY(USER_STREAM, probe->owner), &rows, NULL);
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        ended |= !device->dehydrated && identity_login_has_ended(&device->login, rows);
    if (!probe_differs(probe, ended, keys->version)) return 0;
    return identity_expire_devices(task, probe->owner, true);
}

/* A file is counted after its creation, and released before its removal. So if the total has not
 * changed during the scan, every counted file must exist. */
static int quota_matches_files(struct task *task, struct probe *probe)
{
    enum { PAGE = 1000 };
    struct db_scan *scan =
        db_scan(task, query_attributes(probe->stream, slice_str(FILE_TAG), PAGE));
    struct buf *total = task_buf(task);
    struct item_view used;
    uint64_t bytes = 0;
    int err = db_get(task, probe->stream, slice_str(QUOTA_USED), &used);
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; err == 0 && db_next_item(scan, &item);
         task_free_since(task, mark)) {
        struct file file = {0};
        err = file_read(task, slice_from(item.key, strlen(FILE_TAG)), &file);
        if (file.gone) return 0; /* Its removal is about to change the total. */
        if (err == 0) bytes += file.size;
        if (err == ERR_NOT_FOUND) err = 0;
    }
    if (err != 0 || scan->err != 0 || used.version == 0) return err != 0 ? err : scan->err;
    buf_u64(total, bytes);
    if (!probe_differs(probe, !slice_equal(used.value, buf_bytes(total)), used.version)) return 0;
    struct db_txn *txn = db_txn(task, probe->stream);
    db_if_version(txn, slice_str(QUOTA_USED), used.version);
    db_set(txn, slice_str(QUOTA_USED), buf_bytes(total));
    return db_commit(txn);
}

/* An erasure empties the user's own stream last. A pending intent means that it is still running.
 */
static int erasure_is_complete(struct task *task, struct probe *probe)
{
    static const char *const PREFIXES[] = {USER_NAME, USER_ACCOUNT, USER_CHAT};
    struct intent intent = {&ERASURE_INTENT, .stream = probe->stream};
    struct slice rows = {0};
    struct item_view erased, off;
    int err = db_get(task, probe->stream, slice_str(USER_ERASED), &erased);
    if (err == 0) err = db_get(task, probe->stream, slice_str(USER_OFF), &off);
    /* If the times differ, an operator has activated the account since, and its data may be new. */
    if (err != 0 || !slice_equal(erased.value, off.value)) return err;
    err = intent_load(task, &intent);
    for (size_t i = 0; i < ARRAY_COUNT(PREFIXES) && err == 0 && rows.len == 0; i++)
        err = db_list(task, probe->stream, slice_str(PREFIXES[i]), 1, &rows);
    if (err != 0 || !probe_differs(probe, intent.version == 0 && rows.len > 0, 0)) return err;
    return erase_all(&(struct erasure){task, .user = probe->owner});
}

const struct check_rule USER_RULES[] = {
    {"erasure", "the user's erasure was not finished", USER_STREAM, USER_ERASED,
     .run = erasure_is_complete},
    {"directory", "the people directory has a wrong name, role or status", USER_STREAM,
     .run = user_is_in_directory},
    {"login", "the login does not lead to the account", USER_STREAM, LOGIN_STREAMS,
     .run = login_is_reserved},
    {"block", "the direct chat disagrees with the block of this user", USER_STREAM, USER_BLOCK,
     .run = block_is_enforced},
    {"block", "the chat disagrees with a user's block list", DIRECT_STREAM, CHAT_BLOCKS,
     .run = block_is_wanted},
    {"removed_bot", "the removed bot is still in this channel", USER_STREAM, USER_GROUPS,
     .run = removed_bot_has_left},
    {"timers", "the user's reminders and scheduled messages will not be sent", TIMERS_STREAM,
     .run = timers_are_indexed},
    {"timers", "the end of the user's status will not be announced", USER_STREAM, USER_STATUS_UNTIL,
     .run = status_is_indexed},
    {"notifications", "this device gets no notifications", USER_STREAM, USER_PUSH_DEVICE,
     .run = gets_pushes},
    {"notifications", "the user gets no email digests", USER_STREAM, USER_DIGEST,
     .run = gets_digests},
    {"devices", "a device change has not reached the user's encrypted chats", KEYS_STREAM,
     .run = fence_is_complete},
    {"devices", "an encryption device has outlived its login", KEYS_STREAM,
     .run = devices_are_logged_in},
    {"file_quota", "the used storage differs from the size of the user's files", QUOTA_STREAM,
     .run = quota_matches_files},
    {0},
};
