/* chatd/accounts/welcome.c -- see welcome.h. */
#include "chatd/accounts/welcome.h"

#include "chatd/db/conflicts.h"
#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* The idempotency key for chat.new, so that a repeated request creates no second group. */
#define GENERAL_KEY "general"
#define GENERAL_FIELDS                                                                 \
    "{\"key\":\"" GENERAL_KEY                                                          \
    "\",\"title\":\"general\",\"settings\":"                                           \
    "{\"join\":\"open\",\"history\":\"all\",\"preview\":\"open\",\"add\":\"members\"," \
    "\"topic\":\"members\"}}"

int welcome_is_new(struct task *task, const struct org_profile *org, bool *is_new)
{
    struct slice named;
    *is_new = false;
    if (org->name.len > 0) return 0;
    int err = db_list(task, slice_str(DIRECTORY_PEOPLE), slice_str(DIRECTORY_WORD), 1, &named);
    *is_new = err == 0 && named.len == 0;
    return err;
}

/* Set the organization's default notification rule to `mentions`, unless an operator has already
 * chosen one. */
static int set_default_notifications(struct task *task)
{
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_if_absent(txn, slice_str(ORG_NOTIFY_RULE));
    db_set(txn, slice_str(ORG_NOTIFY_RULE), slice_str(NOTIFY_MENTIONS));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* Returns ERR_PERM if the request is refused, and ERR_BUSY if a retry may succeed. */
static int call_as(struct task *task, struct worker *worker, struct slice user, const char *op,
                   struct slice fields)
{
    struct reply reply = rpc_call(task, worker, user, op, fields);
    if (reply.status == 200) return 0;
    return reply.status >= 500 || (reply.status == 429 && reply.after_ms > 0) ? ERR_BUSY : ERR_PERM;
}

/* Find the public channel "general", which an import may have brought, or else create it. *general
 * is empty if that channel is archived. */
static int ensure_general(struct task *task, struct worker *worker, struct slice user,
                          struct slice *general)
{
    struct slice own = chat_group(user, slice_str(GENERAL_KEY), task_alloc(task, GROUP_BYTES));
    struct group_state state;
    int err = group_find_same_title(task, own, slice_str("general"), general);
    if (err != 0) return err;
    if (general->len == 0) {
        *general = own;
        return call_as(task, worker, user, "chat.new", slice_str(GENERAL_FIELDS));
    }
    err = group_state_read(task, *general, &state);
    if (err == 0 && state.archived) general->len = 0;
    return err;
}

static int set_up(struct task *task, struct worker *worker, struct slice user, struct slice name)
{
    struct org_profile org;
    struct item_view rank;
    struct slice general = {0};
    if (name.len == 0) return 0;
    int err = org_profile_read(task, &org);
    if (err == 0) err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_RANK), &rank);
    if (err != 0 || org.name.len > 0 || !slice_is(rank.value, RANK_ADMIN)) return err;

    if (org.channels_count == 0) err = ensure_general(task, worker, user, &general);
    struct buf *fields = task_buf(task);
    out_object(fields);
    out_key_string(fields, "name", name);
    if (general.len > 0) {
        out_key(fields, "channels");
        out_array(fields);
        out_string(fields, general);
        out_array_end(fields);
    }
    out_object_end(fields);
    if (err == 0) err = set_default_notifications(task);
    return err != 0 ? err : call_as(task, worker, user, "org.set", buf_bytes(fields));
}

int welcome_check_member(struct task *task, struct slice user, struct invite_group group)
{
    struct item_view item;
    struct listing listing;
    int err = db_get(task, KEY(USER_STREAM, user), KEY(USER_CHAT, group.chat), &item);
    if (err != 0) return err;
    if (listing_decode(item.value, &listing) != 0) return ERR_NOT_FOUND;
    return listing.member ? 0 : listing.seq > group.last ? ERR_PERM : ERR_NOT_FOUND;
}

/* Add the user in the operator's name, with the limits of chat.add. As there, rewriting CHAT_BANS
 * keeps concurrent additions within the size limit. */
static int try_admit(struct task *task, uint64_t members_max, struct slice user, struct slice chat)
{
    enum { CHECK_SIZE, CHECK_NOT_MEMBER };
    struct item_view bans, erased, member;
    uint64_t count = 0;
    int err = db_get(task, chat, slice_str(CHAT_BANS), &bans);
    if (err == 0) err = db_get(task, KEY(USER_STREAM, user), slice_str(USER_ERASED), &erased);
    if (err != 0) return err;
    struct db_scan *scan = db_scan(task, query_attributes(chat, slice_str(CHAT_MEMBER), 1000));
    while (count < members_max && db_next_item(scan, &member))
        count++;
    if (scan->err != 0) return scan->err;
    if (erased.version != 0 || (members_max > 0 && count == members_max)) return ERR_PERM;

    struct db_txn *txn = db_txn(task, chat);
    db_if_version(txn, slice_str(CHAT_BANS), bans.version);
    db_if_absent(txn, db_name(task, CHAT_MEMBER, user));
    db_if_absent(txn, db_name(task, CHAT_BAN, user));
    db_if_present(txn, slice_str(CHAT_KIND));
    group_if_not_archived(txn);
    roster_if_plain(txn);
    db_set(txn, slice_str(CHAT_BANS), slice_str(""));
    group_add_member(txn, user, ROLE_MEMBER);
    err = group_commit_member(txn, EVENT_JOIN, user, slice_str("operator"));
    if (txn->outcome.status != ERR_REJECTED || txn->outcome.failed == CHECK_SIZE) return err;
    return txn->outcome.failed == CHECK_NOT_MEMBER ? 0 : ERR_PERM;
}

/* Let the inviter add the user, or else make them join. Returns ERR_PERM if that is refused, or if
 * they have left the group. */
static int enter(struct task *task, struct worker *worker, struct slice user,
                 struct invite_group group, bool invited)
{
    uint64_t members_max = worker->front->config->limits.members;
    int err = welcome_check_member(task, user, group);
    if (err != ERR_NOT_FOUND) return err;
    if (invited && group.by.len == 0)
        return RETRY_CONFLICTS(task, try_admit(task, members_max, user, group.chat));
    struct buf *fields = task_buf(task);
    out_object(fields);
    out_key_string(fields, "c", group.chat);
    if (group.by.len > 0) {
        out_key(fields, "users");
        out_array(fields);
        out_string(fields, user);
        out_array_end(fields);
    }
    out_object_end(fields);
    return group.by.len > 0 ? call_as(task, worker, group.by, "chat.add", buf_bytes(fields))
                            : call_as(task, worker, user, "chat.join", buf_bytes(fields));
}

int welcome_enter_groups(struct task *task, struct worker *worker, struct slice user,
                         const struct invite_groups *groups, struct slice *first)
{
    int err = 0;
    for (unsigned i = 0; i < groups->count; i++) {
        int result = enter(task, worker, user, groups->at[i], true);
        if (result == 0 && first->len == 0) *first = groups->at[i].chat;
        if (err == 0 && result != ERR_PERM) err = result;
    }
    return err;
}

static int run_steps(struct task *task, const struct intent *intent, struct slice name,
                     struct welcome *out)
{
    struct slice user = slice_from(intent->stream, strlen(USER_STREAM));
    struct org_profile org = {0};
    int err = set_up(task, intent->worker, user, name);
    out->setup_failed = err != 0;
    if (err == 0 || err == ERR_PERM) err = org_profile_read(task, &org);
    for (unsigned i = 0; i < org.channels_count; i++) {
        int result = enter(task, intent->worker, user,
                           (struct invite_group){.chat = org.channels[i]}, false);
        if (result == 0 && out->channel.len == 0) out->channel = org.channels[i];
        if (err == 0 && result != ERR_PERM) err = result;
    }
    struct account_origin origin;
    int result = account_origin_read(task, user, &origin);
    if (result == 0)
        result = welcome_enter_groups(task, intent->worker, user, &origin.groups, &out->group);
    return err != 0 ? err : result;
}

static int finish_welcome(struct task *task, const struct intent *intent)
{
    struct slice rows;
    struct item_view off;
    struct reader r = reader_of(intent->value);
    /* After a restore, nothing shows that the user has joined and been removed since the backup. */
    if (read_u64(&r) != client_cluster(task->client)) return 0;
    int err = db_get(task, intent->stream, slice_str(USER_OFF), &off);
    if (err != 0 || off.version != 0) return err;
    err = db_list(task, intent->stream, slice_str(USER_MANAGED), 3, &rows);
    if (err != 0) return err;
    /* An LDAP account may turn out to be a guest's, so wait until it has been synced. */
    if (rows.len > 0 && find_item(rows, slice_str(USER_MANAGED_PROFILE)).version == 0)
        return ERR_BUSY;
    return run_steps(task, intent, read_slice(&r, VALUE_BYTES_MAX), &(struct welcome){0});
}

const struct intent_kind WELCOME_INTENT = {"welcome", .run = finish_welcome};

struct welcome welcome_user(struct rpc *rpc, struct slice user, struct slice org)
{
    struct intent intent = {&WELCOME_INTENT, KEY(USER_STREAM, user), .worker = rpc->worker};
    struct welcome welcome = {0};
    (void)!intent_load(rpc->task, &intent); /* After a failure, the job deletes the intent. */
    if (run_steps(rpc->task, &intent, org, &welcome) == 0)
        (void)intent_complete(rpc->task, &intent);
    return welcome;
}
