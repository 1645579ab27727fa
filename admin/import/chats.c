/* admin/import/chats.c -- import the chats of an archive, one at a time: see import.h.
 *
 *     create, with CHAT_IMPORT -> members -> events -> read receipts -> CHAT_IMPORT_WHOLE
 *         -> chat lists and directory -> CHAT_IMPORT_LISTED
 *
 * Until a chat is complete, it is in nobody's list, has no kind and is not open. A direct chat,
 * whose id its two users know, has no members until then. So nobody sees half of a chat, or writes
 * to it during the import. */
#include "admin/cli/sync.h"
#include "admin/import/import.h"
#include "chatd/db/directory.h"
#include "chatd/db/lists.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "raft/part/keep.h"

enum {
    MEMBERS_MAX = 500, /* In one transaction. */
    TITLE_BYTES_MAX = 256,
    HOUR_MS = 3600 * 1000,
};

struct imported_chat {
    struct import *import;
    struct task *task;
    const char *key;
    enum staged_kind kind;
    bool titled, archived;
    struct slice title; /* Also a C string. */
    struct slice id;    /* Points into id_bytes. */
    char id_bytes[CHAT_BYTES_MAX];
    uint8_t origin[16]; /* The value of CHAT_IMPORT. */
    seq_t events_count;
};

/* A rejection means that an earlier run has already done this step. */
static int commit_once(struct db_txn *txn)
{
    int err = sync_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* ---- the plan: the chat's events in order ---- */

static void make_plan(struct imported_chat *chat)
{
    struct stage *stage = &chat->import->stage;
    uint64_t hash = 0;
    stage_do(stage, "DELETE FROM plan", "");
    stage_do(stage,
             "INSERT INTO plan(event, at, key, threaded) SELECT rowid, at, key, about IS NOT NULL"
             " FROM events WHERE chat = ? ORDER BY at, rowid",
             "s", chat->key);
    sqlite3_stmt *row =
        stage_ask(stage,
                  "SELECT printf('%d %d %s %s', e.at, kind, person, about) FROM plan"
                  " CROSS JOIN events e ON e.rowid = event ORDER BY seq",
                  "");
    for (; stage_row(stage, row); chat->events_count++)
        hash = hash64_seed(sql_text(row, 0), hash);
    put_u64(chat->origin, hash64_pair(slice_str(chat->import->source->name), slice_str(chat->key)));
    put_u64(chat->origin + 8, hash);
}

/* The value of KEEP_TIMES, in pieces of one hour, or of as many hours as it takes to fit. */
static struct slice encode_times(struct imported_chat *chat)
{
    struct stage *stage = &chat->import->stage;
    struct buf *out = task_buf(chat->task);
    for (int64_t width_ms = HOUR_MS; width_ms == HOUR_MS || out->len > VALUE_BYTES_MAX;
         width_ms *= 2) {
        struct keep_time before = {0};
        sqlite3_stmt *row = stage_ask(
            stage, "SELECT max(seq), max(at) FROM plan GROUP BY at / ? ORDER BY 1", "i", width_ms);
        out->len = 0;
        while (stage_row(stage, row))
            keep_time_put(out, &before,
                          (struct keep_time){.last = (seq_t)sqlite3_column_int64(row, 0),
                                             .time_ms = (uint64_t)sqlite3_column_int64(row, 1)});
    }
    return buf_bytes(out);
}

/* ---- members ---- */

/* Rows of id, name and whether they lead, with the owner first. Only direct chats keep their bots.
 */
static sqlite3_stmt *select_members(struct imported_chat *chat)
{
    return stage_ask(&chat->import->stage,
                     "SELECT id, name, max(leads) FROM members CROSS JOIN people ON key = person"
                     " WHERE chat = ? AND (? OR NOT bot) GROUP BY id"
                     " ORDER BY bot, gone, max(leads) DESC, min(members.rowid)",
                     "si", chat->key, (int64_t)(chat->kind == STAGED_DIRECT));
}

struct member_batch {
    unsigned count;
    struct list_entry entries[MEMBERS_MAX];
    enum role roles[MEMBERS_MAX];
};

/* Call write for all members, one batch at a time. */
static int write_members(struct imported_chat *chat,
                         int (*write)(struct imported_chat *, const struct member_batch *))
{
    const struct task_block *mark = task_mark(chat->task);
    struct member_batch batch = {.count = 0};
    sqlite3_stmt *row = select_members(chat);
    int err = 0;
    for (bool first = true; err == 0 && stage_row(&chat->import->stage, row); first = false) {
        enum role role = sqlite3_column_int(row, 2) ? ROLE_ADMIN : ROLE_MEMBER;
        batch.roles[batch.count] = first ? ROLE_OWNER : role;
        batch.entries[batch.count++] = (struct list_entry){
            .user = task_copy(chat->task, sql_text(row, 0)), .listing.member = true};
        if (batch.count < MEMBERS_MAX) continue;
        err = write(chat, &batch);
        batch.count = 0;
        task_free_since(chat->task, mark);
    }
    if (err == 0) err = chat->import->stage.err;
    return err == 0 && batch.count > 0 ? write(chat, &batch) : err;
}

/* Members join before the first event, so that they can read all events. */
static int join(struct imported_chat *chat, const struct member_batch *batch)
{
    struct db_txn *txn = db_txn(chat->task, chat->id);
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = 0});
    for (unsigned i = 0; i < batch->count; i++)
        db_put(txn, (struct txn_set){db_name(chat->task, CHAT_MEMBER, batch->entries[i].user),
                                     slice_str(role_name(batch->roles[i])), TXN_SET_STAMP});
    return commit_once(txn);
}

static int mark_read(struct imported_chat *chat, const struct member_batch *batch)
{
    struct db_txn *txn = db_txn(chat->task, chat->id);
    for (unsigned i = 0; i < 2 * batch->count; i++) {
        const char *cursor = i % 2 ? CHAT_READ : CHAT_DELIVERED;
        struct slice key = db_name(chat->task, cursor, batch->entries[i / 2].user);
        db_advance(txn, (struct txn_advance){.key = key, .flags = TXN_ADVANCE_WRITTEN});
    }
    return sync_commit(txn);
}

static int add_to_lists(struct imported_chat *chat, const struct member_batch *batch)
{
    lists_write(chat->task->client, chat->id, batch->entries, batch->count, task_wake, chat->task);
    return task_wait(chat->task);
}

/* ---- choosing the chat's id ---- */

static struct slice title_from_members(struct imported_chat *chat)
{
    struct buf *title = task_buf(chat->task);
    sqlite3_stmt *row = select_members(chat);
    while (stage_row(&chat->import->stage, row) && title->len < TITLE_BYTES_MAX)
        buf_printf(title, "%s%s", title->len > 0 ? ", " : "", stage_text(row, 1));
    if (title->len > TITLE_BYTES_MAX) title->len = TITLE_BYTES_MAX;
    title->len = utf8_valid_bytes(buf_bytes(title));
    return buf_bytes(title);
}

/* False: the chat has no members, or more than two. */
static bool set_direct_id(struct imported_chat *chat)
{
    struct slice users[3];
    unsigned count = 0;
    sqlite3_stmt *row = select_members(chat);
    while (count < 3 && stage_row(&chat->import->stage, row))
        users[count++] = task_copy(chat->task, sql_text(row, 0));
    if (count == 0 || count == 3) return false;
    chat->id = chat_direct(users[0], users[count - 1], chat->id_bytes);
    return true;
}

/* Create the chat unless it exists, and read its CHAT_IMPORT, which is empty if it has none. */
static int create_chat(struct imported_chat *chat, struct item_view *stored)
{
    struct db_txn *txn = db_txn(chat->task, chat->id);
    db_check(txn, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    db_set(txn, slice_str(CHAT_IMPORT), (struct slice){chat->origin, sizeof(chat->origin)});
    if (chat->kind != STAGED_DIRECT && chat->title.len > 0)
        db_set(txn, slice_str(CHAT_TITLE), chat->title);
    if (chat->titled) db_set(txn, slice_str(CHAT_SETTINGS), slice_str("{\"history\":\"all\"}"));
    int err = commit_once(txn);
    return err != 0 ? err : db_get(chat->task, chat->id, slice_str(CHAT_IMPORT), stored);
}

/* If two users already have a direct chat, their imported one becomes a group. ERR_EXISTS: the chat
 * was imported before, with other events. */
static int claim_chat(struct imported_chat *chat)
{
    struct slice origin = {chat->origin, sizeof(chat->origin)};
    struct item_view stored = {.version = 0};
    bool direct = chat->kind == STAGED_DIRECT && set_direct_id(chat);
    int err = direct ? create_chat(chat, &stored) : 0;
    if (err != 0) return err;
    if (stored.value.len != origin.len || get_u64(stored.value.data) != get_u64(chat->origin)) {
        if (chat->kind == STAGED_DIRECT) chat->kind = STAGED_PRIVATE;
        /* No user id starts with ~, so no user can create this group. */
        chat->id = chat_group(slice_str("~import"), slice_range(origin, 0, 8), chat->id_bytes);
        if (direct)
            stage_remark(&chat->import->stage, "made groups",
                         "direct chats of two who have one here already", chat->title.data);
        err = create_chat(chat, &stored);
    }
    return err == 0 && !slice_equal(stored.value, origin) ? ERR_EXISTS : err;
}

/* ---- writing the chat ---- */

/* The members of a direct chat join only now. A stamp of zeroes lets them read from the start. */
static int complete_chat(struct imported_chat *chat)
{
    static const char MEMBER[] = "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0member";
    struct db_txn *txn = db_txn(chat->task, chat->id);
    struct slice users[2];
    bool direct = chat_parse(chat->id, &users[0], &users[1]) == CHAT_DIRECT;
    const char *kind = direct ? KIND_DIRECT : chat->archived ? KIND_QUIET : KIND_GROUP;
    db_if_absent(txn, slice_str(CHAT_IMPORT_WHOLE));
    db_set(txn, slice_str(CHAT_IMPORT_WHOLE), slice_str(""));
    db_set(txn, slice_str(CHAT_KIND), slice_str(kind));
    db_set(txn, slice_str(KEEP_TIMES), encode_times(chat));
    if (chat->titled)
        db_set(txn, slice_str(CHAT_SETTINGS),
               task_format(chat->task, "{\"history\":\"all\"%s%s}",
                           chat->kind == STAGED_OPEN ? ",\"join\":\"open\"" : "",
                           chat->archived ? ",\"send\":\"admins\"" : ""));
    for (unsigned i = 0; i < 2 && direct; i++)
        db_set(txn, db_name(chat->task, CHAT_MEMBER, users[i]),
               (struct slice){MEMBER, sizeof(MEMBER) - 1});
    return chat->import->stage.err != 0 ? chat->import->stage.err : commit_once(txn);
}

static int fill_chat(struct imported_chat *chat)
{
    int err = chat->kind == STAGED_DIRECT ? 0 : write_members(chat, join);
    if (err == 0) err = events_write(chat->import, chat->id, chat->events_count);
    if (err == 0) err = write_members(chat, mark_read);
    return err == 0 ? complete_chat(chat) : err;
}

static int list_chat(struct imported_chat *chat)
{
    int err = write_members(chat, add_to_lists);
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

static int write_chat(struct imported_chat *chat)
{
    struct slice steps; /* CHAT_IMPORT, CHAT_IMPORT_LISTED and CHAT_IMPORT_WHOLE. */
    int err = claim_chat(chat);
    if (err == 0) err = db_list(chat->task, chat->id, slice_str(CHAT_IMPORT), 3, &steps);
    if (err != 0) return err;
    if (find_item(steps, slice_str(CHAT_IMPORT_LISTED)).version != 0) {
        chat->import->count.chats_before++;
        return 0;
    }
    if (find_item(steps, slice_str(CHAT_IMPORT_WHOLE)).version == 0) err = fill_chat(chat);
    if (err == 0) err = list_chat(chat);
    chat->import->count.chats_new += err == 0;
    return err;
}

/* row: from the table `chats`. Users who never wrote to each other get no chat. */
static int import_chat(struct import *import, sqlite3_stmt *row)
{
    struct slice title = sql_text(row, 2);
    struct imported_chat chat = {.import = import,
                                 .task = import->task,
                                 .key = stage_text(row, 0),
                                 .kind = (enum staged_kind)sqlite3_column_int(row, 1),
                                 .titled = title.len > 0,
                                 .archived = title.len > 0 && sqlite3_column_int(row, 3) != 0};
    make_plan(&chat);
    chat.title = task_copy(import->task, chat.titled ? title : title_from_members(&chat));
    int err = import->stage.err;
    if (err == 0 && (chat.titled || chat.events_count > 0)) err = write_chat(&chat);
    if (err != ERR_EXISTS) return err;
    stage_left_out(&import->stage, "chats that exist already, with other messages",
                   chat.title.data);
    import->count.chats_other++;
    return 0;
}

int chats_write(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *row = stage_ask(&import->stage, "SELECT * FROM chats ORDER BY rowid", "");
    while (err == 0 && stage_row(&import->stage, row)) {
        err = import_chat(import, row);
        task_free_since(import->task, mark);
        output_progress("writing: %" PRIu64 " chat%s, %" PRIu64 " message%s so far",
                        PLURAL(import->count.chats_new), PLURAL(import->count.messages));
    }
    return err;
}
