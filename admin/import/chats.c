/* admin/import/chats.c -- import the chats of an archive, one at a time: see import.h and chat.h.
 *
 * A new chat is written in this order:
 *   1. Create its stream, with CHAT_IMPORT.
 *   2. Write the members, then the events, then the threads' followers and the read receipts.
 *   3. Set CHAT_IMPORT_WHOLE, which makes the chat complete.
 *   4. Add the chat to its members' chat lists and the directory, and set CHAT_IMPORT_LISTED.
 *
 * Until a chat is complete, it is in nobody's list, has no CHAT_KIND and is not public. A direct
 * chat also has no members until then, because its two users can work out its id. So nobody can see
 * a half-imported chat, or write to it.
 *
 * A later import adds what is missing to a complete chat while the chat is in use. It first narrows
 * access (later/chat_access.c), then repeats step 2, and then updates KEEP_TIMES.
 *
 * When all chats are written, the links to those that came later are replaced (links.h). */
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "admin/import/links.h"
#include "admin/import/report.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/directory.h"
#include "chatd/db/group_dm.h"
#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "log/base/bytes.h"
#include "log/stream/times.h"

/* ---- creating the chat ---- */

static int create_chat(struct imported_chat *chat)
{
    uint8_t origin[ORIGIN_BYTES] = {0};
    struct db_txn *txn = db_txn(chat->task, chat->id);
    put_u64(origin, chat->origin);
    db_check(txn, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    db_set(txn, slice_str(CHAT_IMPORT), (struct slice){origin, sizeof(origin)});
    if (chat->kind != STAGED_DIRECT && chat->title.len > 0)
        db_set(txn, slice_str(CHAT_TITLE), chat->title);
    if (chat->titled)
        db_set(txn, slice_str(CHAT_SETTINGS), slice_str("{\"history\":\"all\"}"));
    else if (chat->kind != STAGED_DIRECT)
        db_set(txn, slice_str(CHAT_SETTINGS), slice_str(group_dm_settings(chat->task, NULL)));
    int err = chat->generation > 0 ? replace_inherit(chat, txn) : 0;
    return err != 0 ? err : sync_commit(txn);
}

/* Find or create the chat's stream. If the creation is rejected, look again, because another import
 * or a user starting the direct chat has just created the stream. */
static int open_chat(struct imported_chat *chat)
{
    enum { ATTEMPTS_MAX = 4 };
    const char *replace = chat->import->replace_key;
    int err = chat_locate(chat);
    if (err == 0 && replace != NULL && strcmp(replace, chat->key) == 0) err = replace_begin(chat);
    for (unsigned i = 0; err == 0 && !chat->exists && chat->id.len > 0; i++) {
        err = name_conflict_resolve(chat);
        if (err == 0 && chat->exists) return 0;
        if (err == 0 && chat->import->dry_run) {
            stage_do(chat->stage, "INSERT OR IGNORE INTO created VALUES(?)", "b", chat->id);
            return 0;
        }
        if (err == 0) err = create_chat(chat);
        if (err != ERR_REJECTED || i == ATTEMPTS_MAX) return err;
        err = chat_locate(chat);
    }
    return err;
}

/* ---- writing the chat ---- */

/* Give a channel the settings that match Slack's and Mattermost's behavior. */
static void describe_channel(const struct imported_chat *chat, struct db_txn *txn)
{
    const char *settings = chat->kind == STAGED_OPEN
                               ? "{\"history\":\"all\",\"join\":\"open\",\"preview\":\"open\","
                                 "\"add\":\"members\",\"topic\":\"members\"}"
                               : "{\"history\":\"all\"}";
    group_write_settings(txn, settings, chat->archived);
    if (chat->topic.len > 0) db_set(txn, slice_str(CHAT_TOPIC), chat->topic);
}

/* Mark the chat as complete, which makes it usable. The two members of a direct chat are added only
 * now. The 16 zero bytes in MEMBER say that they joined at the very start, so that they can read
 * the whole history. */
static int complete_chat(struct imported_chat *chat, struct plan *plan)
{
    static const char MEMBER[] = "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0member";
    struct db_txn *txn = db_txn(chat->task, chat->id);
    struct slice users[2];
    bool direct = chat_parse(chat->id, &users[0], &users[1]) == CHAT_DIRECT;
    /* An interrupted import of a newer archive may have written private messages. */
    if (chat->kind == STAGED_OPEN && plan_is_outdated(plan) &&
        plan->applied.kind != chat->source_kind)
        chat->kind = STAGED_PRIVATE;
    db_if_absent(txn, slice_str(CHAT_IMPORT_WHOLE));
    db_if_version(txn, slice_str(CHAT_IMPORT_APPLIED), plan->applied.version);
    db_set(txn, slice_str(CHAT_IMPORT_WHOLE), slice_str(""));
    db_set(txn, slice_str(KEEP_TIMES), stored_times_extend(plan));
    if (chat->titled && !direct)
        describe_channel(chat, txn);
    else
        db_set(txn, slice_str(CHAT_KIND), slice_str(direct ? KIND_DIRECT : KIND_GROUP));
    for (unsigned i = 0; i < 2 && direct; i++) {
        db_set(txn, db_name(chat->task, CHAT_MEMBER, users[i]),
               (struct slice){MEMBER, sizeof(MEMBER) - 1});
        members_advance(txn, users[i], (struct txn_advance){.flags = TXN_ADVANCE_WRITTEN});
    }
    return chat->stage->err != 0 ? chat->stage->err : sync_commit(txn);
}

/* Update the read receipts and KEEP_TIMES after adding events to a chat that was already complete.
 * Write KEEP_TIMES last: after an interruption, its old value makes the next import repeat this
 * step. */
static int complete_late_events(struct imported_chat *chat, struct plan *plan)
{
    int err = stored_sync(plan);
    if (err != 0) return err;
    if (!stage_row(chat->stage,
                   stage_query(chat->stage, "SELECT 1 FROM stored WHERE seq > ? AND imported", "i",
                               (int64_t)stored_times_last(plan))))
        return chat->stage->err;
    err = members_mark_late_read(chat);
    struct db_txn *txn = db_txn(chat->task, chat->id);
    db_if_version(txn, slice_str(CHAT_IMPORT_REPLACED), chat->replaced_version);
    db_set(txn, slice_str(KEEP_TIMES), stored_times_extend(plan));
    if (err == 0) err = chat->stage->err != 0 ? chat->stage->err : sync_commit(txn);
    return err == ERR_REJECTED ? ERR_DIVERGED : err;
}

static int list_chat(struct imported_chat *chat)
{
    int err = members_list(chat);
    if (err == 0 && chat->kind == STAGED_OPEN) {
        directory_update(chat->task->client, chat->id, task_wake, chat->task);
        err = task_wait(chat->task);
    }
    if (err != 0) return err;
    struct db_txn *txn = db_txn(chat->task, chat->id);
    db_if_present(txn, slice_str(CHAT_IMPORT_WHOLE));
    db_set(txn, slice_str(CHAT_IMPORT_LISTED), slice_str(""));
    return sync_commit(txn);
}

/* Returns ERR_REJECTED if another import has written in the chat or completed it. */
static int try_complete(struct imported_chat *chat, struct plan *plan)
{
    if (plan->live) return complete_late_events(chat, plan);
    int err = members_mark_read(chat);
    if (err == 0) err = complete_chat(chat, plan);
    if (err != ERR_REJECTED) return err;
    err = stored_sync(plan);
    return err != 0 ? err : ERR_REJECTED;
}

/* Finish the chat after its events are written. */
static int finish_chat(struct imported_chat *chat, struct plan *plan)
{
    int err = RETRY_CONFLICTS(chat->task, try_complete(chat, plan));
    if (err == 0 && !chat->listed) err = list_chat(chat);
    return err != 0 ? err : replace_finish(chat);
}

/* Write the new events together with their attachments. Then, in a second pass, add missing
 * attachments to messages from earlier imports. */
static int write_events(struct plan *plan)
{
    int err = events_write(plan);
    if (err != 0 || !plan_files(plan)) return err;
    err = stored_sync(plan);
    return err != 0 ? err : events_write(plan);
}

/* Compare the archive's chat with the stored chat. Two Mattermost servers can have channels with
 * the same name, and those must not be merged. So return ERR_FOREIGN if the chats share no message
 * and the import would add members. */
static int compare_chat(struct imported_chat *chat, struct plan *plan)
{
    bool related;
    plan->chat = chat->id;
    plan->replaced_version = chat->replaced_version;
    plan->ignore_stream = chat->import->dry_run && (!chat->exists || chat->emptied);
    plan->only_notices = chat->adopted;
    plan->extends = chat->listed && !chat->emptied;
    int err = stored_sync(plan);
    if (err == 0) err = members_compare(chat, plan, &related);
    if (err != 0 || related || (chat->adopted && !chat->listed) ||
        chat->import->source->unique_keys)
        return err;
    sqlite3_stmt *matched =
        stage_query(chat->stage, "SELECT 1 FROM plan WHERE state = ?", "i", (int64_t)PLAN_PRESENT);
    return stage_row(chat->stage, matched) ? 0 : ERR_FOREIGN;
}

static int write_chat(struct imported_chat *chat, struct plan *plan)
{
    struct import *import = chat->import;
    int err = compare_chat(chat, plan);
    if (err == 0 && chat->regrouped)
        stage_remark(chat->stage, "made groups", "direct chats of two who have one here already",
                     chat->title.data);
    if (err != 0) return err;
    plan_channel_copies(plan);
    plan_report_missing(plan, chat->title);
    err = chat_access_narrow(chat, plan);
    if (err == 0) err = members_add(chat, plan);
    if (err == 0 && !import->dry_run) err = preferences_write(chat);
    if (err == 0) err = write_events(plan);
    if (err == 0 && import->has_links) links_note_chat(plan);
    if (err == 0 && !import->dry_run) err = followers_write(plan);
    if (err == 0 && !import->dry_run) err = finish_chat(chat, plan);
    if (err != 0) return err;
    bool changed = members_tally(chat, false);
    changed |= plan_tally(plan);
    bool known = plan->extends;
    *(known ? &import->tally[STAGED_CHAT].present : &import->tally[STAGED_CHAT].imported) += 1;
    import->count.chats_extended += known && changed;
    return 0;
}

static int skip_chat(struct imported_chat *chat, struct plan *plan, const char *reason)
{
    stage_skip(chat->stage, STAGED_CHAT, reason, chat->title.data);
    stage_do(chat->stage, "UPDATE plan SET state = ?", "i", (int64_t)PLAN_NO_CHAT);
    (void)members_tally(chat, true);
    (void)plan_files(plan);
    (void)plan_tally(plan);
    return chat->stage->err;
}

/* An encrypted chat gets no members or messages, but the archive's removals still apply. */
static int skip_encrypted(struct imported_chat *chat, struct plan *plan)
{
    int err = compare_chat(chat, plan);
    if (err == 0) err = chat_access_narrow(chat, plan);
    if (err != 0 && err != ERR_FOREIGN) return err;
    return skip_chat(chat, plan, "chats that are end-to-end encrypted");
}

static struct plan plan_of(const struct imported_chat *chat)
{
    return (struct plan){.import = chat->import,
                         .stage = chat->stage,
                         .task = chat->task,
                         .key = chat->key,
                         .applied.kind = STAGED_PRIVATE,
                         .times = task_buf(chat->task)};
}

static int import_chat(struct imported_chat *chat)
{
    struct import *import = chat->import;
    struct plan plan = plan_of(chat);
    import->progress.chat_events = plan_make(&plan);
    if (chat->stage->err != 0) return chat->stage->err;
    if (!chat->titled && import->progress.chat_events == 0)
        return skip_chat(chat, &plan, "direct chats without messages");
    if (!chat->titled &&
        stage_row(chat->stage, stage_query(chat->stage,
                                           "SELECT 1 FROM members CROSS JOIN people ON key = person"
                                           " WHERE chat = ? GROUP BY id HAVING min(doubtful)",
                                           "s", chat->key)))
        return skip_chat(chat, &plan, "direct chats of deactivated users whose account is active");
    int err = open_chat(chat);
    if (err != 0) return err;
    if (chat->id.len == 0) return skip_chat(chat, &plan, "direct chats of erased users");
    struct roster roster;
    err = roster_read(chat->task, chat->id, &roster);
    struct item_view deleted = {0};
    if (err == 0) err = db_get(chat->task, chat->id, slice_str(CHAT_DELETED), &deleted);
    if (deleted.version != 0) return skip_chat(chat, &plan, "chats that have been deleted here");
    if (err == 0 && roster.since != 0) return skip_encrypted(chat, &plan);
    if (err == 0) err = write_chat(chat, &plan);
    if (err != ERR_FOREIGN) return err;
    import->count.chats_other++;
    return skip_chat(chat, &plan, "chats that exist already, with other messages");
}

/* Clear the id of an existing channel that import_chat will skip because it has been deleted, or
 * because it is another server's. */
static int drop_if_skipped(struct imported_chat *chat)
{
    struct item_view deleted = {0};
    int err = db_get(chat->task, chat->id, slice_str(CHAT_DELETED), &deleted);
    if (err == 0 && deleted.version == 0 && !chat->import->source->unique_keys) {
        struct plan plan = plan_of(chat);
        (void)plan_make(&plan);
        err = compare_chat(chat, &plan);
    }
    if (deleted.version != 0 || err == ERR_FOREIGN) chat->id = slice_str("");
    return err == ERR_FOREIGN ? 0 : err;
}

/* Find the ids of all channels, so that a link can name one that is not written yet. */
static int locate_channels(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    sqlite3_stmt *row = chats_select(&import->stage);
    int err = 0;
    for (; err == 0 && stage_row(&import->stage, row); task_free_since(import->task, mark)) {
        struct imported_chat chat = chat_of(import, row);
        if (!chat.titled) continue;
        err = chat_locate(&chat);
        if (err == 0 && import->replace_key != nullptr && slice_is(chat.id, import->replace_id))
            chat.id = chat_group_id(&chat, chat.generation + 1);
        else if (err == 0 && !chat.exists)
            err = name_conflict_predict(&chat);
        else if (err == 0)
            err = drop_if_skipped(&chat);
        if (err == 0) links_set_chat_id(&import->stage, chat.key, chat.id);
        output_progress("looking for the channels that messages link to");
    }
    return err;
}

static int relink_chat(struct imported_chat *chat)
{
    struct plan plan = plan_of(chat);
    plan.relinking = plan.extends = true;
    plan_clear(&plan);
    if (!links_plan_edits(&plan) || chat->import->dry_run) return chat->stage->err;
    struct roster roster;
    int err = chat_locate(chat);
    if (err == 0) err = roster_read(chat->task, chat->id, &roster);
    if (err != 0 || roster.since != 0) return err;
    if (!stage_row(chat->stage,
                   stage_query(chat->stage, "SELECT 1 FROM chats WHERE key = ? AND id = ?", "sb",
                               chat->key, chat->id)))
        return ERR_DIVERGED;
    plan.chat = chat->id;
    plan.replaced_version = chat->replaced_version;
    err = stored_sync(&plan);
    if (err == 0) err = events_write(&plan);
    if (err == 0) links_report_conflicts(&plan);
    return err != 0 ? err : complete_late_events(chat, &plan);
}

static int relink_chats(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *row = chats_select(&import->stage);
    import->progress.chat_events = 0;
    for (; err == 0 && stage_row(&import->stage, row); task_free_since(import->task, mark)) {
        struct imported_chat chat = chat_of(import, row);
        err = relink_chat(&chat);
    }
    return err;
}

/* Report as skipped any staged members whose chat is not in the archive. */
static void skip_unlisted(struct stage *stage)
{
    sqlite3_stmt *row = stage_query(
        stage, "SELECT file, line, chat FROM members WHERE chat NOT IN (SELECT key FROM chats)",
        "");
    while (stage_row(stage, row)) {
        stage_place_from(stage, row, 0);
        stage_skip(stage, STAGED_MEMBER, "members of chats that the archive does not list",
                   stage_text(row, 2));
    }
}

int chats_write(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = import->has_links ? locate_channels(import) : 0;
    sqlite3_stmt *row = chats_select(&import->stage);
    while (err == 0 && stage_row(&import->stage, row)) {
        struct imported_chat chat = chat_of(import, row);
        import->progress.chats++;
        report_progress(import, 0);
        err = import_chat(&chat);
        import->progress.events += import->progress.chat_events;
        task_free_since(import->task, mark);
    }
    if (err == 0 && import->has_links) err = relink_chats(import);
    if (err == 0) skip_unlisted(&import->stage);
    return err;
}
