/* chatd/db/life_cycle/undelete.c -- see undelete.h. */
#include "chatd/db/life_cycle/undelete.h"

#include "chatd/db/bulk/batch.h"
#include "chatd/db/cluster.h"
#include "chatd/db/directory.h"
#include "chatd/db/life_cycle/hidden.h"
#include "chatd/db/lists.h"
#include "chatd/db/roster.h"
#include "chatd/db/tombstone.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum { JOINS_MAX = 100 }; /* The most members to bring back in one join event. */

int hidden_state_read(struct task *task, struct slice chat, struct group_state *out)
{
    struct slice kind;
    int err = group_state_read(task, chat, out);
    if (err != 0 || out->hidden_until_ms == 0) return err;
    err = hidden_read_text(task, chat, SAVED_KIND, &kind);
    if (err == 0) err = hidden_read_text(task, chat, SAVED_TITLE, &out->title);
    if (err == 0) err = hidden_read_text(task, chat, SAVED_SETTINGS, &out->settings);
    out->rules = chat_rules_of(out->settings.data);
    out->archived = slice_is(kind, KIND_ARCHIVED);
    return err;
}

int hidden_member_read(struct task *task, struct slice chat, struct slice user,
                       struct member_value *out)
{
    struct item_view item;
    *out = (struct member_value){.role = ROLE_NONE};
    int err = db_get(task, chat, KEY(CHAT_MEMBER, user), &item);
    if (err == 0 && item.version == 0) err = db_get(task, chat, KEY(TOMBSTONE_MEMBER, user), &item);
    return err != 0 || item.version == 0 ? err : member_decode(item.value, out);
}

/* ---- purging ---- */

/* Listing a user as a former member drops their preferences for the chat. */
int hidden_drop_preferences(struct task *task, struct slice chat)
{
    struct group_state state;
    int err = group_state_read(task, chat, &state);
    if (err != 0 || !state.deleted || state.hidden_until_ms != 0)
        return err == ERR_NO_STREAM ? 0 : err;
    struct db_scan *scan = scan_attributes(task, chat, TOMBSTONE_MEMBER);
    struct list_entry *entries = task_alloc(task, JOINS_MAX * sizeof(*entries));
    const struct task_block *mark = task_mark(task);
    for (; err == 0; task_free_since(task, mark)) {
        size_t count = 0;
        for (struct item_view item; count < JOINS_MAX && db_next_item(scan, &item);)
            entries[count++] =
                (struct list_entry){task_copy(task, slice_from(item.key, strlen(TOMBSTONE_MEMBER))),
                                    .listing = {false, state.last}};
        if (count == 0) return scan->err;
        lists_write(task->client, chat, entries, count, task_wake, task);
        err = task_wait(task);
    }
    return err;
}

static int purge_if_due(struct task *task, struct slice chat, unsigned *count)
{
    struct group_state state = {0};
    int err = group_state_read(task, chat, &state);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    if (state.hidden_until_ms == 0) return hidden_list_update(task, chat);
    /* The nodes' trusted time keeps a wrong clock from ending the week early. */
    if (state.held || state.hidden_until_ms > db_expiry_ms(task)) return 0;
    err = group_apply_action(task, &state, GROUP_PURGE, slice_str("operator"), ROLE_NONE);
    *count += err == 0;
    return err == ERR_REJECTED ? 0 : err;
}

int hidden_purge_due(struct task *task, unsigned *count)
{
    struct db_scan *scan = scan_attributes(task, slice_str(HIDDEN_STREAM), "");
    const struct task_block *mark = task_mark(task);
    int last_err = 0;
    *count = 0;
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        if (slice_integer(item.value) > env_wall_ms(task->env)) continue;
        int err = purge_if_due(task, task_copy(task, item.key), count);
        if (err == ERR_CANCELED) return err;
        if (err != 0) last_err = err;
    }
    return scan->err != 0 ? scan->err : last_err;
}

/* ---- undeleting ---- */

struct undeletion {
    struct task *task;
    struct slice chat, by;
    int64_t since_ms;
    bool writes_lists;
    struct buf *after; /* The last tombstone that was handled. */
};

/* Removing or adopting a bot takes it out of its groups, but cannot find the hidden ones. */
static int bot_may_return(const struct undeletion *job, struct slice bot, bool *may)
{
    struct slice stream = db_name(job->task, USER_STREAM, bot);
    struct item_view off = {0}, owner = {0};
    int err = db_get(job->task, stream, slice_str(USER_OFF), &off);
    if (err == 0) err = db_get(job->task, stream, slice_str(USER_BOT), &owner);
    struct reader r = reader_of(owner.value);
    *may = off.version == 0 && (int64_t)read_u64(&r) <= job->since_ms;
    return err;
}

static void append_join(struct db_txn *txn, struct slice by, const struct list_entry entries[],
                        size_t count)
{
    struct buf *body = task_buf(txn->task);
    out_object(body);
    out_key(body, "users");
    out_array(body);
    for (size_t i = 0; i < count; i++)
        out_string(body, entries[i].user);
    out_array_end(body);
    out_key_bool(body, "returned", true);
    out_object_end(body);
    group_append_event(txn, EVENT_JOIN, by, buf_bytes(body));
}

/* Somebody may have joined or been banned since the group came back. That decision stands. */
static int discard_tombstone(const struct undeletion *job, struct slice key)
{
    struct db_txn *txn = db_txn(job->task, job->chat);
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_drop(txn, key);
    int err = db_commit(txn);
    if (err == ERR_REJECTED) return ERR_NOT_FOUND; /* The group was deleted again. */
    return err == 0 ? ERR_REJECTED : err;
}

/* Bring back up to JOINS_MAX members. Returns ERR_NOT_FOUND if none are left or the group was
 * deleted again, and ERR_REJECTED if the batch must be repeated. */
static int return_members(struct undeletion *job)
{
    enum { CHECKS_PER_USER = 3 };
    struct task *task = job->task;
    struct list_entry *entries = task_alloc(task, JOINS_MAX * sizeof(*entries));
    struct store_query query = query_attributes(job->chat, slice_str(TOMBSTONE_MEMBER), JOINS_MAX);
    struct roster roster;
    query.after = buf_bytes(job->after);
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows), last = {0}, user;
    if (err == 0 && rows.len == 0) err = ERR_NOT_FOUND;
    if (err == 0) err = roster_read(task, job->chat, &roster);
    if (err != 0) return err;

    struct db_txn *txn = db_txn(task, job->chat);
    size_t count = 0;
    for (struct item_view item; err == 0 && next_item(&rows, &item); last = item.key) {
        bool returns = true;
        CHECK(count < JOINS_MAX && key_strip(item.key, TOMBSTONE_MEMBER, &user));
        db_drop(txn, item.key);
        if (id_is_bot(user)) err = bot_may_return(job, user, &returns);
        if (err != 0 || !returns) continue;
        db_if_present(txn, item.key); /* An erasure drops it. */
        db_if_absent(txn, db_name(task, CHAT_MEMBER, user));
        db_if_absent(txn, db_name(task, CHAT_BAN, user));
        db_put(txn,
               (struct txn_set){db_name(task, CHAT_MEMBER, user), item.value, TXN_SET_STAMPED});
        if (roster.since != 0) err = roster_list_again(task, job->chat, roster.version, user);
        entries[count++] = (struct list_entry){.user = user};
    }
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_if_version(txn, slice_str(CHAT_ROSTER), roster.version);
    if (roster.since != 0) roster_rewrite(txn);
    if (count > 0) append_join(txn, job->by, entries, count);
    if (err == 0) err = db_commit(txn);
    size_t failed = txn->outcome.failed;
    if (err == ERR_REJECTED && failed == count * CHECKS_PER_USER) return ERR_NOT_FOUND;
    if (err == ERR_REJECTED && failed < count * CHECKS_PER_USER && failed % CHECKS_PER_USER != 0)
        return discard_tombstone(job, txn->txn.checks[failed - failed % CHECKS_PER_USER].key);
    if (err != 0) return err;
    buf_keep(job->after, last);
    if (count == 0 || !job->writes_lists) return 0;
    job->writes_lists = false;
    for (size_t i = 0; i < count; i++)
        entries[i].listing = (struct listing){LISTING_RETURNED, txn->outcome.last};
    lists_write(task->client, job->chat, entries, count, task_wake, task);
    return task_wait(task);
}

/* As in a deletion, only the first batch of members gets its chat lists updated here. */
int group_finish_undeletion(struct task *task, struct slice chat, struct slice by)
{
    struct item_view since;
    int err = db_get(task, chat, slice_str(CHAT_UNDO_SINCE), &since);
    if (err != 0 || since.version == 0) return err;
    struct undeletion job = {task, chat, by, slice_integer(since.value), true, task_buf(task)};
    const struct task_block *mark = task_mark(task);
    for (; err == 0 || err == ERR_REJECTED; task_free_since(task, mark))
        err = return_members(&job);
    if (err != ERR_NOT_FOUND) return err;
    directory_update(task->client, chat, task_wake, task);
    err = task_wait(task);
    if (err == 0) err = hidden_list_update(task, chat);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, chat);
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_if_version(txn, slice_str(CHAT_UNDO_SINCE), since.version);
    db_drop(txn, slice_str(CHAT_UNDO_SINCE));
    err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

int group_undelete(struct task *task, struct group_state *state, struct slice by)
{
    struct slice topic;
    if (!state->deleted) return group_finish_undeletion(task, state->chat, by);
    if (state->hidden_until_ms == 0) return ERR_NO_STREAM;
    int err = hidden_read_text(task, state->chat, SAVED_TOPIC, &topic);
    if (err != 0) return err;
    struct buf *body = task_buf(task);
    out_object(body);
    out_key_string(body, "title", state->title);
    out_key_raw(body, "settings", state->settings.len > 0 ? state->settings : slice_str("{}"));
    out_object_end(body);

    struct db_txn *txn = db_txn(task, state->chat);
    db_if_version(txn, slice_str(CHAT_KIND), state->version);
    if (state->settings.len > 0)
        group_write_settings(txn, state->settings.data, state->archived);
    else
        db_set(txn, slice_str(CHAT_KIND), slice_str(group_kind(state->rules, state->archived)));
    db_set_or_drop(txn, slice_str(CHAT_TITLE), state->title);
    db_set_or_drop(txn, slice_str(CHAT_TOPIC), topic);
    db_drop(txn, slice_str(CHAT_DELETED));
    db_drop(txn, slice_str(TOMBSTONE_NO_HISTORY));
    hidden_drop_saved(txn);
    group_append_event(txn, EVENT_UNDELETE, by, buf_bytes(body));
    err = group_commit_action(txn, "chat.undelete", state);
    if (err != 0) return err;
    state->last = txn->outcome.last;
    return group_finish_undeletion(task, state->chat, by) != 0 ? ERR_UNKNOWN : 0;
}
