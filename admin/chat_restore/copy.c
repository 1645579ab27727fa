/* admin/chat_restore/copy.c -- creates the new group (the "copy") that a chat is restored into.
 *
 * 1. Create the group. It starts out archived, so nobody can write in it.
 * 2. Write its events, members and read receipts.
 * 3. Set its retention policy and COPY_SOURCE in one transaction. The group is now complete.
 * 4. Add the group to the members' chat lists.
 *
 * The group's id is derived from the original chat's id and a counter, so a later run can find
 * earlier copies. That run deletes an incomplete copy instead of resuming it, because more messages
 * may have been deleted in the meantime. */
#include "admin/chat_restore/chat_restore.h"
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/group_dm.h"
#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

#include <stdlib.h>

#define TITLE_SUFFIX " (restored)"

static struct slice source_of(const struct chat_restore *restore)
{
    const struct backup *backup = &restore->backup;
    return task_format(restore->task, "%016" PRIx64 " %" PRIu64 " %" PRId64, backup->cluster,
                       backup->number, restore->time_ms);
}

/* Set restore->copy to the group that was already restored from this backup, or else to the first
 * unused id. If `clean` is set, delete incomplete groups along the way.
 *
 * The ids are derived as if the user "~restore" had created the groups. No real user id starts with
 * ~, so users cannot take these ids to prolong the loop. */
static int find_copy(struct chat_restore *restore, bool clean, bool *written)
{
    struct task *task = restore->task;
    *written = false;
    for (unsigned number = 0; !*written; number++) {
        char id[GROUP_BYTES];
        struct group_state state;
        struct item_view source;
        struct slice key = task_format(task, "%s %u", (const char *)restore->chat.data, number);
        restore->copy = task_copy(task, chat_group(slice_str("~restore"), key, id));
        int err = group_state_read(task, restore->copy, &state);
        if (err == 0) err = db_get(task, restore->copy, slice_str(COPY_SOURCE), &source);
        if (err == 0 && clean && source.version == 0) {
            state.held = state.hold_version != 0;
            err = group_apply_action(task, &state, GROUP_PURGE, slice_str("operator"), ROLE_NONE);
        }
        if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
        *written = !state.deleted && slice_equal(source.value, source_of(restore));
    }
    return 0;
}

int copy_locate(struct chat_restore *restore, bool *written)
{
    return chat_restore_check(restore, find_copy(restore, false, written));
}

/* ---- planning ---- */

static struct slice saved_value(struct chat_restore *restore, const char *key)
{
    return extract_attribute(restore, restore->chat, slice_str(key)).value;
}

static struct slice choose_title(struct chat_restore *restore)
{
    if (restore->options->title[0] != '\0') return slice_str(restore->options->title);
    struct slice title = task_copy(restore->task, saved_value(restore, CHAT_TITLE));
    size_t room = COPY_TITLE_BYTES_MAX - strlen(TITLE_SUFFIX);
    if (restore->deleted || title.len == 0) return title;
    if (title.len > room) title.len = utf8_valid_bytes(slice_range(title, 0, room));
    return task_format(restore->task, "%.*s" TITLE_SUFFIX, (int)title.len,
                       (const char *)title.data);
}

/* The new group gets the original's policy, after a day in which the operator can change it. */
static int choose_policy(struct chat_restore *restore)
{
    struct task *task = restore->task;
    struct retention *policy = &restore->retention.policy;
    uint64_t original_ms = 0, copy_ms = 0;
    int err = retention_read(task, restore->chat, policy, NULL);
    if (err == ERR_NO_STREAM) {
        struct slice ms = task_copy(task, saved_value(restore, KEEP_MS));
        *policy = retention_of(ms, saved_value(restore, KEEP_BYTES));
        err = 0;
    }
    if (err == 0) err = retention_default_of(task, restore->chat, &original_ms);
    if (err == 0) err = retention_default_of(task, restore->copy, &copy_ms);
    /* The copy of a direct chat is a group, and so has another default. */
    if (policy->days == 0 && !policy->forever && original_ms != copy_ms) {
        policy->days = (original_ms + DAY_MS - 1) / DAY_MS;
        policy->forever = original_ms == 0;
    }
    restore->retention.paused =
        policy->days > 0 || policy->bytes > 0 || (!policy->forever && copy_ms > 0);
    /* A node of 0.5 would ignore the pause, and delete the messages at once. */
    if (restore->retention.paused && !retention_has_undo(task, restore->copy)) {
        *policy = (struct retention){.forever = true};
        restore->retention.paused = false;
    }
    return err;
}

/* Archive the new group if the original chat still exists. Otherwise the conversation could split,
 * and a blocked user could bypass the block. Also archive the new group if the original is now
 * encrypted, so that members cannot continue in plaintext. */
int copy_plan(struct chat_restore *restore)
{
    struct task *task = restore->task;
    struct roster roster = {0};
    int err = roster_read(task, restore->chat, &roster);
    if (err == 0) err = choose_policy(restore);
    restore->title = choose_title(restore);
    restore->archived = !restore->deleted || roster.since != 0 ||
                        slice_is(saved_value(restore, CHAT_KIND), KIND_ARCHIVED);
    return chat_restore_check(restore, err);
}

/* ---- writing ---- */

/* Copy the current bans from the original chat. Even a deleted group keeps its bans. */
static int copy_bans(struct chat_restore *restore)
{
    struct db_scan *scan = scan_attributes(restore->task, restore->chat, CHAT_BAN);
    struct batch batch = batch_begin(restore->task, restore->copy);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        db_set(batch.txn, task_copy(restore->task, item.key), slice_str(""));
        if (batch.txn->txn.sets_count == SCAN_PAGE_ROWS) err = batch_flush(&batch);
    }
    if (err == 0) err = scan->err;
    return err != 0 ? err : batch_flush(&batch);
}

/* Return the new group's settings, based on the backup. The original may have been made private
 * since then. So the new group is always private, and only admins can add members. */
static const char *choose_settings(struct chat_restore *restore)
{
    static const char *const DROPPED[] = {"join", "preview", "add"};
    struct slice saved = saved_value(restore, CHAT_SETTINGS);
    if (restore->direct) return group_dm_settings(restore->task, saved.data);
    json_t *tree = json_loadb(saved.data, saved.len, JSON_REJECT_DUPLICATES, NULL);
    for (size_t i = 0; i < ARRAY_COUNT(DROPPED); i++)
        json_object_del(tree, DROPPED[i]);
    if (!restore->history_all) json_object_del(tree, "history");
    char *text = json_dumps(tree, JSON_COMPACT);
    struct slice settings = task_copy(restore->task, slice_str(text != NULL ? text : "{}"));
    free(text);
    json_decref(tree);
    return settings.data;
}

static struct slice pause_end(struct task *task)
{
    return keep_value(task, (uint64_t)env_wall_ms(task->env) + DAY_MS);
}

/* Create the group with its settings, title and topic before writing any events, because the search
 * indexer reads a group's description only once, at its first event. */
static int create_group(struct chat_restore *restore)
{
    struct db_txn *txn = db_txn(restore->task, restore->copy);
    db_check(txn, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    group_write_settings(txn, choose_settings(restore), true);
    db_set_or_drop(txn, slice_str(CHAT_TITLE), restore->title);
    db_set_or_drop(txn, slice_str(CHAT_TOPIC), saved_value(restore, CHAT_TOPIC));
    return sync_commit(txn);
}

static int complete_group(struct chat_restore *restore, struct slice times)
{
    struct db_txn *txn = db_txn(restore->task, restore->copy);
    db_if_absent(txn, slice_str(CHAT_DELETED));
    group_write_settings(txn, choose_settings(restore), restore->archived);
    db_set(txn, slice_str(KEEP_TIMES), times);
    retention_put(txn, restore->retention.policy);
    if (restore->retention.paused) db_set(txn, slice_str(KEEP_PAUSE), pause_end(restore->task));
    db_set(txn, slice_str(COPY_SOURCE), source_of(restore));
    return sync_commit(txn);
}

int copy_write(struct chat_restore *restore)
{
    struct buf *times = task_buf(restore->task);
    bool written;
    int rv = chat_restore_check(restore, find_copy(restore, true, &written));
    if (rv != 0 || written) return rv;
    rv = chat_restore_check(restore, create_group(restore));
    if (rv == 0) rv = replay_events(restore, times);
    if (rv != 0) return rv;
    int err = copy_bans(restore);
    if (err == 0) err = filter_late_erasures(restore);
    if (err == 0)
        err =
            members_mark_read(&(struct imported_chat){.task = restore->task, .id = restore->copy});
    if (err == 0 && restore->stage.err == 0) err = complete_group(restore, buf_bytes(times));
    return chat_restore_check(restore, err);
}

int copy_publish(struct chat_restore *restore)
{
    return chat_restore_check(
        restore, members_list(&(struct imported_chat){.task = restore->task, .id = restore->copy}));
}
