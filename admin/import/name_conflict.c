/* admin/import/name_conflict.c -- handles name conflicts between the archive's public channels and
 * existing channels: see chat.h.
 *
 * The import reuses (adopts) the existing channel only if it is an unused default channel.
 * Administrators choose the default channels. If any empty channel qualified, a user could take
 * over an imported channel by creating one with the same name first. */
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/directory.h"
#include "chatd/db/group_state.h"
#include "chatd/db/org_profile.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    /* Cut a title to this length, so that it still fits in 256 bytes with a suffix such as "-2". */
    STEM_BYTES_MAX = 240,
    SUFFIXES_MAX = 100,
};

/* Set `*unused` if nothing has been posted or imported in the channel, and it has no bots. A bot
 * could be an outgoing webhook, which would be sent every imported message. */
static int is_unused(struct task *task, struct slice id, bool *unused)
{
    struct slice bots;
    struct item_view origin;
    int err = db_list(task, id, KEY(CHAT_MEMBER, slice_str(BOT_ID)), 1, &bots);
    if (err == 0) err = db_get(task, id, slice_str(CHAT_IMPORT), &origin);
    if (err != 0) return err;
    struct db_scan *scan = scan_records(task, id);
    *unused = bots.len == 0 && origin.version == 0;
    for (struct record_view record; *unused && scan_next_record(scan, &record);)
        *unused = !event_posted(&record);
    *unused &= scan->query.head.first <= 1;
    return scan->err;
}

static int may_adopt(const struct imported_chat *chat, struct slice id, bool *may)
{
    struct org_profile org;
    struct group_state state;
    *may = false;
    if (chat->archived || chat->generation > 0) return 0;
    int err = org_profile_read(chat->task, &org);
    if (err != 0 || !slice_in(id, org.channels, org.channels_count)) return err;
    err = group_state_read(chat->task, id, &state);
    if (err != 0 || state.archived || !state.rules.history_all) return err;
    return is_unused(chat->task, id, may);
}

/* Make the existing channel `id` the target of this chat's import. First record its id in
 * IMPORT_STREAM, then set CHAT_IMPORT on the channel. A crash in between is harmless, because
 * find_adopted ignores the recorded id until CHAT_IMPORT matches. */
static int adopt(struct imported_chat *chat, struct slice id)
{
    uint8_t origin[ORIGIN_BYTES] = {0};
    struct db_txn *link = db_txn(chat->task, slice_str(IMPORT_STREAM));
    struct db_txn *claim = db_txn(chat->task, id);
    put_u64(origin, chat->origin);
    db_set(link, chat->id, id);
    db_if_absent(claim, slice_str(CHAT_IMPORT));
    db_set(claim, slice_str(CHAT_IMPORT), (struct slice){origin, sizeof(origin)});
    db_set(claim, slice_str(CHAT_IMPORT_WHOLE), slice_str(""));
    int err = chat->import->dry_run ? 0 : sync_commit(link);
    if (err == 0 && !chat->import->dry_run) err = sync_commit(claim);
    if (err != 0) return err;
    chat->id = id;
    chat->exists = chat->adopted = true;
    stage_remark(chat->stage, "merged", "channels that exist here as an empty default channel",
                 chat->title.data);
    return 0;
}

static int choose_title(struct imported_chat *chat)
{
    struct slice stem = chat->title, other;
    if (stem.len > STEM_BYTES_MAX)
        stem.len = utf8_valid_bytes(slice_range(stem, 0, STEM_BYTES_MAX));
    for (unsigned i = 2; i < SUFFIXES_MAX; i++) {
        chat->title = task_format(chat->task, "%.*s-%u", (int)stem.len, (const char *)stem.data, i);
        sqlite3_stmt *staged =
            stage_query(chat->stage, "SELECT 1 FROM chats WHERE title = ?", "s", chat->title.data);
        if (stage_row(chat->stage, staged)) continue;
        int err = group_find_same_title(chat->task, chat->id, chat->title, &other);
        if (err != 0) return err;
        if (other.len == 0) break;
    }
    stage_remark(chat->stage, "renamed", "public channels whose name is in use here",
                 chat->title.data);
    return 0;
}

int name_conflict_predict(struct imported_chat *chat)
{
    struct slice other;
    bool adoptable = false;
    if (chat->kind != STAGED_OPEN) return 0;
    int err = group_find_same_title(chat->task, chat->id, chat->title, &other);
    if (err == 0 && other.len > 0) err = may_adopt(chat, other, &adoptable);
    if (err == 0 && adoptable) chat->id = other;
    return err;
}

int name_conflict_resolve(struct imported_chat *chat)
{
    struct slice other;
    bool adoptable;
    if (chat->kind != STAGED_OPEN || !chat->titled) return 0;
    int err = 0;
    if (chat->generation > 0 && !chat->import->dry_run) {
        /* An interrupted --replace may have left the old group in the channel directory. Remove it,
         * so that its title does not count as a conflict. */
        directory_update(chat->task->client, chat_group_id(chat, chat->generation - 1), task_wake,
                         chat->task);
        err = task_wait(chat->task);
    }
    if (err == 0) err = group_find_same_title(chat->task, chat->id, chat->title, &other);
    if (err != 0 || other.len == 0) return err;
    err = may_adopt(chat, other, &adoptable);
    if (err != 0) return err;
    return adoptable ? adopt(chat, other) : choose_title(chat);
}
