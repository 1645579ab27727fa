/* admin/import/locate.c -- find the stream of a staged chat: see chat.h. */
#include "admin/import/chat.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum { KEY, KIND, TITLE, ARCHIVED, TOPIC, PLACE }; /* The columns of chats_select. */

sqlite3_stmt *chats_select(struct stage *stage)
{
    return stage_query(
        stage, "SELECT key, kind, title, archived, topic, file, line FROM chats ORDER BY rowid",
        "");
}

struct imported_chat chat_of(struct import *import, sqlite3_stmt *row)
{
    struct slice title = sql_text(row, TITLE);
    struct imported_chat chat = {
        .import = import,
        .stage = &import->stage,
        .task = import->task,
        .key = stage_text(row, KEY),
        .source_kind = (enum staged_kind)sqlite3_column_int(row, KIND),
        .titled = title.len > 0,
        .archived = title.len > 0 && sqlite3_column_int(row, ARCHIVED) != 0,
        .origin = hash64_pair(slice_str(import->source->name), sql_text(row, KEY))};
    chat.kind = chat.source_kind;
    if (chat.kind == STAGED_LIMITED)
        chat.kind = import->archive.keep_public ? STAGED_OPEN : STAGED_PRIVATE;
    stage_place_from(&import->stage, row, PLACE);
    members_plan(&chat);
    chat.title = task_copy(import->task, chat.titled ? title : members_title(&chat));
    chat.topic = task_copy(import->task, sql_text(row, TOPIC));
    return chat;
}

/* The id is derived as if the user "~import" had created the group. No real user id starts with ~,
 * so no user can create a group with the same id. */
struct slice chat_group_id(const struct imported_chat *chat, uint64_t generation)
{
    char id[GROUP_BYTES];
    uint8_t key[16];
    put_u64(key, chat->origin);
    put_u64(key + 8, generation);
    return task_copy(chat->task, chat_group(slice_str("~import"),
                                            (struct slice){key, generation == 0 ? 8 : 16}, id));
}

/* Set chat->id to `id`, and read that stream's import state. Sets `*foreign` if the stream exists
 * but is not an import of this chat. */
static int inspect(struct imported_chat *chat, struct slice id, bool *foreign)
{
    struct store_query query = query_attributes(id, slice_str(CHAT_IMPORT), CHAT_IMPORT_KEYS_MAX);
    int err = db_query(chat->task, &query);
    struct slice steps = buf_bytes(&query.rows);
    struct slice origin = find_item(steps, slice_str(CHAT_IMPORT)).value;
    chat->id = id;
    chat->exists = err == 0;
    chat->listed = find_item(steps, slice_str(CHAT_IMPORT_LISTED)).version != 0;
    chat->replaced_version = find_item(steps, slice_str(CHAT_IMPORT_REPLACED)).version;
    *foreign = chat->exists && (origin.len != ORIGIN_BYTES || get_u64(origin.data) != chat->origin);
    return err == ERR_NO_STREAM ? 0 : err;
}

/* Whether this dry run has already used chat->id for another direct chat. A dry run creates nothing
 * in the cluster, so it tracks such ids in the `created` table. */
static bool taken_in_this_run(struct imported_chat *chat)
{
    return stage_row(chat->stage,
                     stage_query(chat->stage, "SELECT 1 FROM created WHERE id = ?", "b", chat->id));
}

/* Check whether an earlier run imported the chat into an existing channel (name_conflict.c). */
static int find_adopted(struct imported_chat *chat)
{
    struct imported_chat linked = *chat;
    struct item_view link;
    bool foreign;
    int err = db_get(chat->task, slice_str(IMPORT_STREAM), chat->id, &link);
    if (err != 0 || link.version == 0) return err;
    err = inspect(&linked, task_copy(chat->task, link.value), &foreign);
    linked.adopted = true;
    if (err == 0 && linked.exists && !foreign) *chat = linked;
    return err;
}

/* A direct chat is imported as a group if its two users already have a direct chat in Parley. */
int chat_locate(struct imported_chat *chat)
{
    bool foreign = false, any_erased = false;
    struct slice direct =
        chat->kind == STAGED_DIRECT ? members_direct_id(chat, &any_erased) : slice_str("");
    int err = direct.len > 0 ? inspect(chat, direct, &foreign) : 0;
    if (direct.len > 0 && !chat->exists) foreign = taken_in_this_run(chat);
    if (err != 0 || (direct.len > 0 && !foreign && (chat->exists || !any_erased))) return err;
    chat->regrouped |= foreign;
    if (chat->kind == STAGED_DIRECT) chat->kind = STAGED_PRIVATE;
    /* Find the first generation of the group that was not replaced with --replace. The loop ends,
     * because there have been only finitely many replacements. */
    for (chat->generation = 0;; chat->generation++) {
        err = inspect(chat, chat_group_id(chat, chat->generation), &foreign);
        if (err != 0 || chat->replaced_version == 0) break;
    }
    if (any_erased && !chat->exists && chat->generation == 0) chat->id = slice_str("");
    return err == 0 && !chat->exists && chat->titled && chat->id.len > 0 ? find_adopted(chat) : err;
}

int chats_find_earlier(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    sqlite3_stmt *row = chats_select(&import->stage);
    int err = 0;
    while (err == 0 && !import->repeated && stage_row(&import->stage, row)) {
        struct imported_chat chat = chat_of(import, row);
        struct stream_head head;
        chat.id = chat_group_id(&chat, 0);
        err = db_head(import->task, chat.id, &head);
        if (err == 0 && head.version == 0 && chat.titled) err = find_adopted(&chat);
        import->repeated = err == 0 && (head.version != 0 || chat.adopted);
        task_free_since(import->task, mark);
        output_progress("looking for an earlier import");
    }
    return err;
}
