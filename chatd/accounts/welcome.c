/* chatd/accounts/welcome.c -- see welcome.h. */
#include "chatd/accounts/welcome.h"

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

static int set_up(struct task *task, struct worker *worker, struct slice user, struct slice name)
{
    struct org_profile org;
    struct item_view rank;
    char general[GROUP_BYTES];
    if (name.len == 0) return 0;
    int err = org_profile_read(task, &org);
    if (err == 0) err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_RANK), &rank);
    if (err != 0 || org.name.len > 0 || !slice_is(rank.value, RANK_ADMIN)) return err;

    struct buf *fields = task_buf(task);
    out_object(fields);
    out_key_string(fields, "name", name);
    if (org.channels_count == 0) {
        out_key(fields, "channels");
        out_array(fields);
        out_string(fields, chat_group(user, slice_str(GENERAL_KEY), general));
        out_array_end(fields);
        err = call_as(task, worker, user, "chat.new", slice_str(GENERAL_FIELDS));
    }
    out_object_end(fields);
    if (err == 0) err = set_default_notifications(task);
    return err != 0 ? err : call_as(task, worker, user, "org.set", buf_bytes(fields));
}

/* Make the user join the chat, or let `inviter` add them. Returns ERR_PERM if that is refused, or
 * if they have left it. */
static int enter(struct task *task, const struct intent *intent, struct slice chat,
                 struct slice inviter)
{
    struct slice user = slice_from(intent->stream, strlen(USER_STREAM));
    struct item_view item;
    struct listing listing;
    int err = db_get(task, intent->stream, KEY(USER_CHAT, chat), &item);
    if (err != 0) return err;
    if (listing_decode(item.value, &listing) == 0) return listing.member ? 0 : ERR_PERM;
    struct buf *fields = task_buf(task);
    out_object(fields);
    out_key_string(fields, "c", chat);
    if (inviter.len > 0) {
        out_key(fields, "users");
        out_array(fields);
        out_string(fields, user);
        out_array_end(fields);
    }
    out_object_end(fields);
    return inviter.len > 0 ? call_as(task, intent->worker, inviter, "chat.add", buf_bytes(fields))
                           : call_as(task, intent->worker, user, "chat.join", buf_bytes(fields));
}

static int enter_invited_group(struct task *task, const struct intent *intent, struct slice *group)
{
    struct item_view account;
    int err = db_get(task, intent->stream, slice_str(USER_ACCOUNT), &account);
    struct reader r = reader_of(account.value);
    (void)read_u64(&r); /* Skip the account's creation time and source. */
    (void)read_slice(&r, ID_BYTES_MAX);
    struct slice inviter = read_slice(&r, ID_BYTES_MAX), chat = read_slice(&r, CHAT_BYTES_MAX);
    if (err != 0 || r.failed || inviter.len == 0 || chat.len == 0) return err;
    err = enter(task, intent, chat, inviter);
    if (err == 0) *group = chat;
    return err == ERR_PERM ? 0 : err;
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
        int result = enter(task, intent, org.channels[i], slice_str(""));
        if (result == 0 && out->channel.len == 0) out->channel = org.channels[i];
        if (err == 0 && result != ERR_PERM) err = result;
    }
    int result = enter_invited_group(task, intent, &out->group);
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
