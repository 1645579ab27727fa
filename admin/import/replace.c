/* admin/import/replace.c -- parley import --replace: see chat.h and import.h.
 *
 * A group is replaced by a new group with another id:
 *   1. Set CHAT_IMPORT_REPLACED on the old group, and remove its members.
 *   2. Import the new group.
 *   3. Trim the old group's records, and set CHAT_IMPORT_ERASED on it.
 *
 * Step 1 commits only if nothing was appended to the old group since replace_check. Once it has
 * committed, any import sees CHAT_IMPORT_REPLACED, moves on to the new group, and does the
 * remaining steps.
 *
 * A direct chat cannot get another id. Instead, its records are trimmed, again only if nothing was
 * appended since the check. The archive's messages are then appended like any missing messages. */
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/directory.h"
#include "chatd/db/group_state.h"
#include "chatd/db/hold.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"

/* The most members to remove in one event. */
enum { KICKS_MAX = 500 };

/* ---- finding and checking the chat ---- */

/* Set `*unfinished` if the group of the previous generation (`generation` - 1) is not erased
 * yet. */
static int is_unfinished(struct imported_chat *chat, uint64_t generation, bool *unfinished)
{
    struct item_view erased = {.version = 1};
    int err = generation == 0 ? 0
                              : db_get(chat->task, chat_group_id(chat, generation - 1),
                                       slice_str(CHAT_IMPORT_ERASED), &erased);
    *unfinished = erased.version == 0;
    return err;
}

/* Whether the value of --replace (`typed`) names this chat. The id of an already replaced group
 * also names its replacement; in that case, set `*replaced`. */
static bool is_named(struct imported_chat *chat, const char *typed, bool *replaced)
{
    *replaced = false;
    for (uint64_t i = 0; i < chat->generation; i++)
        *replaced |= slice_is(chat_group_id(chat, i), typed);
    if (chat_parse(slice_str(typed), NULL, NULL) == CHAT_INVALID)
        return chat->kind != STAGED_DIRECT && slice_is(chat->title, typed);
    return *replaced || slice_is(chat->id, typed);
}

static int refuse(const struct imported_chat *chat, const char *why)
{
    return cli_fail(EXIT_FAILED,
                    "cannot replace %s: %s. Nothing was imported; without --replace, the import "
                    "adds what the chat lacks",
                    (const char *)chat->id.data, why);
}

static int read_failed(const struct imported_chat *chat, int err)
{
    return cli_fail(EXIT_FAILED, "cannot read %s: %s", (const char *)chat->id.data, err_text(err));
}

/* Check that every record in the chat came from an import, and store the last seq in
 * import->replace_last. Returns 0 or an exit code. */
static int check_chat(struct imported_chat *chat)
{
    struct task *task = chat->task;
    struct item_view age, replaced;
    bool held = false;
    int err = db_get(task, chat->id, slice_str(KEEP_MS), &age);
    if (err == 0) err = db_get(task, chat->id, slice_str(CHAT_IMPORT_REPLACED), &replaced);
    if (err == 0) err = hold_read(task, chat->id, &held);
    if (err != 0) return read_failed(chat, err);
    if (held) return refuse(chat, "it is under a legal hold");
    if (slice_is(age.value, "0")) return refuse(chat, "its retention policy is --forever");
    struct db_scan *scan = scan_records(task, chat->id);
    seq_t last = replaced.value.len == 8 ? get_u64(replaced.value.data) : 0;
    for (struct record_view record; scan_next_record(scan, &record) && record.seq == last + 1;) {
        if (!imported_is(&record) && !stored_is_import_notice(&record))
            return refuse(
                chat,
                task_format(task, "it has changed since its import (event %" PRIu64 " is a `%s`)",
                            record.seq, event_name(record.kind) ?: "?")
                    .data);
        last = record.seq;
        output_progress("checking the chat to replace: %" PRIu64 " events so far", last);
    }
    if (scan->err != 0) return read_failed(chat, scan->err);
    if (last + 1 < scan->query.head.first || last < scan->query.to)
        return refuse(chat, "retention has removed some of its messages");
    chat->import->replace_last = last;
    return 0;
}

/* Select this chat for replacement. If an earlier run has already begun to replace it, let the
 * import finish that replacement instead of starting another. Returns 0 or an exit code. */
static int choose_chat(struct imported_chat *chat, bool replaced)
{
    bool unfinished;
    int err = is_unfinished(chat, chat->generation, &unfinished);
    if (err != 0) return read_failed(chat, err);
    if (replaced || unfinished) {
        output_note("parley: that chat is already being replaced, or has been, by %s\n",
                    (const char *)chat->id.data);
        return 0;
    }
    if (!chat->exists) return refuse(chat, "it has not been imported");
    if (chat->import->archive.damaged > 0)
        return refuse(chat, "the archive is damaged, so messages could be lost for good");
    if (chat->import->archive.strays > 0)
        return refuse(chat,
                      "the archive has messages without a chat, which could be lost for good");
    chat->import->replace_key = mem_string(slice_str(chat->key));
    chat->import->replace_id = mem_string(chat->id);
    return check_chat(chat);
}

int replace_check(struct import *import, const char *typed)
{
    const struct task_block *mark = task_mark(import->task);
    unsigned count = 0;
    int rv = 0;
    sqlite3_stmt *row = chats_select(&import->stage);
    for (; rv == 0 && stage_row(&import->stage, row); task_free_since(import->task, mark)) {
        struct imported_chat chat = chat_of(import, row);
        bool replaced;
        int err = chat_locate(&chat);
        if (err != 0) return read_failed(&chat, err);
        output_progress("looking for the chat to replace");
        if (chat.id.len == 0 || !is_named(&chat, typed, &replaced)) continue;
        rv = ++count == 1 ? choose_chat(&chat, replaced)
                          : cli_fail(EXIT_USAGE,
                                     "several chats of the archive have the title \"%.80s\"; use "
                                     "an id from `parley chat list`",
                                     typed);
    }
    if (rv != 0 || count > 0) return rv;
    return cli_fail(EXIT_USAGE,
                    "no chat of the archive has the id or title \"%.80s\"; see `parley chat list`",
                    typed);
}

/* ---- closing the old chat ---- */

/* Remove up to KICKS_MAX members in `txn`, and commit it. The owner and admins are removed first,
 * because only they can still post in the closed group. Returns ERR_NOT_FOUND if the group had no
 * members left, in which case `txn` is still committed. */
static int kick_members(struct db_txn *txn)
{
    struct task *task = txn->task;
    struct list_entry users[KICKS_MAX];
    unsigned count = 0;
    for (int leaders = 1; leaders >= 0; leaders--) {
        struct db_scan *scan = scan_attributes(task, txn->txn.stream, CHAT_MEMBER);
        struct member_value member;
        for (struct item_view item; count < KICKS_MAX && db_next_item(scan, &item);) {
            if ((member_decode(item.value, &member) == 0 && member.role >= ROLE_ADMIN) != leaders)
                continue;
            struct slice key = task_copy(task, item.key);
            db_drop(txn, key);
            users[count++] = (struct list_entry){.user = slice_from(key, strlen(CHAT_MEMBER))};
        }
        if (scan->err != 0) return scan->err;
    }
    if (count > 0) members_event(txn, EVENT_KICK, users, count);
    int err = txn->txn.sets_count > 0 ? sync_commit(txn) : 0;
    if (err != 0 || count == 0) return err != 0 ? err : ERR_NOT_FOUND;
    for (unsigned i = 0; i < count; i++)
        users[i].listing.seq = txn->outcome.last;
    lists_write(task->client, txn->txn.stream, users, count, task_wake, task);
    return task_wait(task);
}

static int close_group(struct task *task, struct slice id)
{
    const struct task_block *mark = task_mark(task);
    int err;
    while ((err = kick_members(db_txn(task, id))) == 0)
        task_free_since(task, mark);
    if (err != ERR_NOT_FOUND) return err;
    directory_update(task->client, id, task_wake, task);
    return task_wait(task);
}

static int retire(struct imported_chat *chat)
{
    struct task *task = chat->task;
    seq_t last = chat->import->replace_last;
    struct buf *value = task_buf(task);
    struct db_txn *txn = db_txn(task, chat->id);
    buf_u64(value, last);
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = last});
    db_if_version(txn, slice_str(CHAT_IMPORT_REPLACED), chat->replaced_version);
    db_if_absent(txn, slice_str(KEEP_HOLD));
    db_set(txn, slice_str(CHAT_IMPORT_REPLACED), buf_bytes(value));
    if (chat->kind == STAGED_DIRECT) {
        db_drop(txn, slice_str(KEEP_TIMES));
        txn->txn.trim = last + 1;
        return sync_commit(txn);
    }
    group_write_settings(txn, "{\"send\":\"admins\"}", false);
    db_drop(txn, slice_str(CHAT_TITLE));
    db_drop(txn, slice_str(CHAT_TOPIC));
    int err = kick_members(txn);
    return err == 0 || err == ERR_NOT_FOUND ? close_group(task, chat->id) : err;
}

int replace_begin(struct imported_chat *chat)
{
    uint64_t version = chat->replaced_version, generation = chat->generation;
    if (!slice_is(chat->id, chat->import->replace_id)) return ERR_DIVERGED;
    stage_remark(chat->stage, "replaced", "chats whose earlier import is erased", chat->id.data);
    chat->emptied = chat->kind == STAGED_DIRECT;
    if (chat->import->dry_run) {
        chat->exists = chat->listed = chat->emptied;
        return 0;
    }
    /* ERR_REJECTED does not prove failure, because a transaction that is sent twice is rejected the
     * second time. Read the chat again to see whether it was replaced. */
    int err = retire(chat);
    if (err == 0 || err == ERR_REJECTED) err = chat_locate(chat);
    if (err != 0) return err;
    return chat->replaced_version != version || chat->generation > generation ? 0 : ERR_EXISTS;
}

int replace_inherit(struct imported_chat *chat, struct db_txn *txn)
{
    static const char *const KEYS[] = {KEEP_MS, KEEP_BYTES};
    struct slice old = chat_group_id(chat, chat->generation - 1);
    int err = 0;
    for (size_t i = 0; i < ARRAY_COUNT(KEYS) && err == 0; i++) {
        struct item_view item;
        err = db_get(chat->task, old, slice_str(KEYS[i]), &item);
        if (err == 0 && item.version != 0) db_set(txn, slice_str(KEYS[i]), item.value);
    }
    return err;
}

/* ---- erasing the old chat ---- */

/* Trim a replaced group's records. The garbage collector then removes their files, as it does when
 * messages expire. A group under a legal hold is left for a later import to erase. */
static int erase_group(struct task *task, struct slice id)
{
    struct item_view replaced;
    int err = close_group(task, id);
    if (err == 0) err = db_get(task, id, slice_str(CHAT_IMPORT_REPLACED), &replaced);
    if (err != 0 || replaced.value.len != 8) return err != 0 ? err : ERR_CORRUPT;
    struct db_txn *txn = db_txn(task, id);
    db_if_absent(txn, slice_str(KEEP_HOLD));
    db_set(txn, slice_str(CHAT_IMPORT_ERASED), slice_str(""));
    db_drop(txn, slice_str(KEEP_TIMES));
    txn->txn.trim = get_u64(replaced.value.data) + 1;
    err = sync_commit(txn);
    if (err != ERR_REJECTED) return err;
    output_note(
        "parley: the replaced chat %.*s is under a legal hold, so it was not erased; import again "
        "after the hold is lifted\n",
        (int)id.len, (const char *)id.data);
    return 0;
}

int replace_finish(struct imported_chat *chat)
{
    int err = 0;
    for (uint64_t generation = 1; generation <= chat->generation && err == 0; generation++) {
        bool unfinished;
        err = is_unfinished(chat, generation, &unfinished);
        if (err == 0 && unfinished)
            err = erase_group(chat->task, chat_group_id(chat, generation - 1));
    }
    return err;
}
