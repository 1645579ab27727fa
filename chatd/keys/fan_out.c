/* chatd/keys/fan_out.c -- see fan_out.h. */
#include "chatd/keys/fan_out.h"

#include "chatd/live/visibility.h"

enum {
    LANES_MAX = 32,
    ANSWER_BYTES_MAX = 256 * 1024,
    CHATS_PAGE = 500,
};

int fan_out_open(struct rpc *rpc, const char *field, struct fan_out *out)
{
    const struct value *object = arg_value(rpc->args, field), *member = NULL;
    size_t count = value_count(object);
    if (count > FAN_OUT_USERS_MAX)
        return rpc_fail(rpc, FAULT_BIG, "%s names %zu users, but at most %d are allowed", field,
                        count, FAN_OUT_USERS_MAX);
    struct target *targets = task_alloc(rpc->task, (count + 1) * sizeof(*targets));
    struct slice *users = task_alloc(rpc->task, (count + 1) * sizeof(*users));
    bool visible[FAN_OUT_USERS_MAX];
    for (size_t i = 0; i < count; i++) {
        member = value_next(object, member);
        users[i] = slice_str(member->key);
        if (!id_valid(users[i])) return rpc_bad_field(rpc, field, "must have user ids as keys");
        targets[i] = (struct target){
            .rpc = rpc, .user = users[i], .value = member, .answer = task_buf(rpc->task)};
    }
    /* VISIBLE_EVER includes former members of the caller's chats, whose keys are needed to read
     * their old messages. */
    int err =
        visibility_check(rpc->task, rpc->worker, rpc->user, users, count, VISIBLE_EVER, visible);
    for (size_t i = 0; i < count && err == 0; i++)
        targets[i].visible = visible[i];
    *out = (struct fan_out){targets, count};
    return err;
}

/* ---- processing the targets concurrently ---- */

struct run {
    const struct fan_out *fan_out;
    int (*work)(struct task *task, void *target);
    struct task *parent;
    size_t next, answer_bytes;
    int err;
};

static void run_lane(struct task *task, void *arg)
{
    struct run *run = arg;
    const struct task_block *mark = task_mark(task);
    while (run->err == 0 && run->next < run->fan_out->count &&
           run->answer_bytes < ANSWER_BYTES_MAX) {
        struct target *target = &run->fan_out->targets[run->next++];
        int err = run->work(task, target);
        if (run->err == 0) run->err = err;
        target->done = true;
        run->answer_bytes += target->answer->len;
        task_free_since(task, mark);
    }
    task_wake(run->parent, 0);
}

int fan_out_run(struct rpc *rpc, const struct fan_out *fan_out,
                int (*work)(struct task *task, void *target))
{
    struct run run = {.fan_out = fan_out, .work = work, .parent = rpc->task};
    unsigned lanes = 0;
    for (; lanes < LANES_MAX && run.next < fan_out->count && run.err == 0; lanes++) {
        struct task *lane = task_create(rpc->task->scheduler);
        lane->nested = true;
        task_start(lane, run_lane, &run);
    }
    if (lanes > 0) (void)task_wait_all(rpc->task, lanes);
    return run.err;
}

int fan_out_reply(struct rpc *rpc, const struct fan_out *fan_out, const char *field)
{
    struct buf *out = rpc->reply, *rest = task_buf(rpc->task);
    /* Ignore `waited`, and do not repeat the access checks. The results only need to have been
     * valid at some point during the request. */
    bool waited;
    int err = rpc_await_reader(rpc, &waited);
    if (err != 0) return err;
    out_key(out, field);
    out_object(out);
    for (size_t i = 0; i < fan_out->count; i++) {
        const struct target *target = &fan_out->targets[i];
        if (!target->done || (target->answer->len > 0 && out->len >= ANSWER_BYTES_MAX)) {
            out_string(rest, target->user);
        } else if (target->answer->len > 0) {
            out_name(out, target->user);
            out_raw(out, buf_bytes(target->answer));
        }
    }
    out_object_end(out);
    out_key(out, "rest");
    out_array(out);
    if (rest->len > 0) out_raw(out, buf_bytes(rest));
    out_array_end(out);
    return 0;
}

/* ---- access checks ---- */

/* Return ERR_REJECTED unless both users are members of the chat. */
static int check_members(struct task *task, struct slice chat, struct slice a, struct slice b)
{
    const struct txn_check checks[] = {{.kind = TXN_IF_PRESENT, .key = KEY(CHAT_MEMBER, a)},
                                       {.kind = TXN_IF_PRESENT, .key = KEY(CHAT_MEMBER, b)}};
    struct store_query query = {
        .kind = STORE_HEAD, .stream = chat, .checks = checks, .checks_count = ARRAY_COUNT(checks)};
    int err = db_query(task, &query);
    return err == ERR_NO_STREAM ? ERR_REJECTED : err;
}

static struct db_scan *scan_chats(struct task *task, struct slice user)
{
    return db_scan(
        task, query_attributes(db_name(task, KEYS_STREAM, user), slice_str(KEYS_CHAT), CHATS_PAGE));
}

/* Check whether two users share an encrypted chat. Unlike visibility_check, this is never stale,
 * because a chat is added to a user's list of encrypted chats before the user becomes a member. */
static int share_encrypted_chat(struct task *task, struct slice a, struct slice b, bool groups_only,
                                bool *shared)
{
    struct db_scan *scan_a = scan_chats(task, a), *scan_b = scan_chats(task, b);
    struct item_view item_a, item_b;
    bool more = db_next_item(scan_b, &item_b) && db_next_item(scan_a, &item_a);
    for (*shared = false; more && !*shared;) {
        int order = slice_compare(item_a.key, item_b.key);
        struct slice chat;
        if (order == 0 && key_strip(item_a.key, KEYS_CHAT, &chat)) {
            bool direct = chat_parse(chat, NULL, NULL) == CHAT_DIRECT;
            int err = direct ? 0 : check_members(task, chat, a, b);
            if (err != 0 && err != ERR_REJECTED) return err;
            *shared = direct ? !groups_only : err == 0;
        }
        more = order <= 0 ? db_next_item(scan_a, &item_a) : db_next_item(scan_b, &item_b);
    }
    return scan_a->err != 0 ? scan_a->err : scan_b->err;
}

int target_reach(struct task *task, const struct target *target, enum purpose purpose,
                 enum reachability *reach)
{
    enum { IF_NOT_ERASED, IF_ACTIVE, IF_NOT_BLOCKED, CHECKS };
    struct slice caller = target->rpc->user;
    /* keys.send still delivers to a deactivated user, because the user may be reactivated, and
     * senders assume that the keys were delivered. */
    const struct txn_check checks[CHECKS] = {
        [IF_NOT_ERASED] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ERASED)},
        [IF_ACTIVE] = {.kind = TXN_IF_ABSENT,
                       .key = slice_str(purpose == PURPOSE_SEND ? USER_ERASED : USER_OFF)},
        [IF_NOT_BLOCKED] = {.kind = TXN_IF_ABSENT, .key = KEY(USER_BLOCK, caller)}};
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = KEY(USER_STREAM, target->user),
                                .checks = checks,
                                .checks_count = purpose == PURPOSE_QUERY ? IF_NOT_BLOCKED : CHECKS};
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM && err != ERR_REJECTED) return err;
    unsigned failed = err == ERR_REJECTED ? query.failed : CHECKS;
    bool blocked = failed == IF_NOT_BLOCKED;
    /* Skip the visibility check for an erased user, who no longer shares a chat with anyone. */
    bool allowed = failed == IF_NOT_ERASED || (target->visible && !blocked);
    err = allowed ? 0 : share_encrypted_chat(task, caller, target->user, blocked, &allowed);
    *reach = !allowed ? REACH_REFUSED : failed <= IF_ACTIVE ? REACH_GONE : REACH_OPEN;
    return err;
}
