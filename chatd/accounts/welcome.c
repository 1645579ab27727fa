/* chatd/accounts/welcome.c -- see welcome.h. */
#include "chatd/accounts/welcome.h"

#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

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
    if (org->name.len > 0 || client_level(task->client) < LEVEL_WORKPLACE) return 0;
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

static int call_as(struct rpc *rpc, struct slice user, const char *op, struct slice fields)
{
    if (rpc_call(rpc->task, rpc->worker, user, op, fields).status == 200) return 0;
    return rpc_fail(rpc, FAULT_UNKNOWN,
                    "the account was created, but the organization was not set up: try again");
}

int welcome_set_up(struct rpc *rpc, struct slice user, struct slice name)
{
    struct task *task = rpc->task;
    struct org_profile org;
    struct item_view rank;
    char general[GROUP_BYTES];
    if (client_level(task->client) < LEVEL_WORKPLACE) return 0;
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
        err = call_as(rpc, user, "chat.new", slice_str(GENERAL_FIELDS));
    }
    out_object_end(fields);
    if (err == 0) err = set_default_notifications(task);
    return err != 0 ? err : call_as(rpc, user, "org.set", buf_bytes(fields));
}

bool welcome_has_left(struct task *task, struct slice user, struct slice chat)
{
    struct item_view item;
    struct listing listing;
    return db_get(task, db_name(task, USER_STREAM, user), db_name(task, USER_CHAT, chat), &item) !=
               0 ||
           (item.version != 0 && listing_decode(item.value, &listing) == 0 && !listing.member);
}

struct slice welcome_join_channels(struct rpc *rpc, struct slice user)
{
    struct slice first = slice_str("");
    struct org_profile org;
    if (org_profile_read(rpc->task, &org) != 0) return first;
    for (unsigned i = 0; i < org.channels_count; i++) {
        if (welcome_has_left(rpc->task, user, org.channels[i])) continue;
        struct buf *fields = task_buf(rpc->task);
        out_object(fields);
        out_key_string(fields, "c", org.channels[i]);
        out_object_end(fields);
        struct reply reply = rpc_call(rpc->task, rpc->worker, user, "chat.join", buf_bytes(fields));
        if (reply.status == 200 && first.len == 0) first = org.channels[i];
    }
    return first;
}
