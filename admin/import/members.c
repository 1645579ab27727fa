/* admin/import/members.c -- the members of an imported chat: see chat.h.
 *
 * The members of a new group join before its first event, so that they can read all events. A later
 * import adds users who have never been members, or whom only an import has removed. */
#include "admin/cli/sync.h"
#include "admin/import/chat.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    BATCH_MAX = 400, /* Members per transaction. Each needs up to five operations. */
    TITLE_BYTES_MAX = 256,
};

/* The values of the `state` column in the `roster` table. */
enum { MISSING, ADDED, PRESENT, FORMER, ERASED, BOT, UNNEEDED, OUTDATED, DEPARTED };

struct member_batch {
    unsigned count;
    struct list_entry entries[BATCH_MAX];
    enum role roles[BATCH_MAX];
};

/* ---- the archive's members ---- */

/* The sort order matters, because the first row becomes the channel's owner. Bots are kept as
 * members only in direct chats. A user who is deactivated in the archive may have an active account
 * here that no import created, and must not get a channel's messages through it. */
void members_plan(struct imported_chat *chat)
{
    stage_do(chat->stage, "DELETE FROM roster", "");
    stage_do(chat->stage,
             "INSERT INTO roster(id, name, leads, state, copies, file, line)"
             " SELECT id, name, max(leads), CASE WHEN id IN erased THEN ? WHEN bot AND ? THEN ?"
             "  WHEN min(gone AND listed AND known) AND ? THEN ? ELSE ? END AS state,"
             " count(*), m.file, m.line"
             " FROM members m CROSS JOIN people ON key = person WHERE chat = ? GROUP BY id"
             " ORDER BY state, bot, gone, guest, max(leads) DESC, min(m.rowid)",
             "iiiiiis", (int64_t)ERASED, (int64_t)(chat->kind != STAGED_DIRECT), (int64_t)BOT,
             (int64_t)chat->titled, (int64_t)DEPARTED, (int64_t)MISSING, chat->key);
}

struct slice members_title(struct imported_chat *chat)
{
    struct buf *title = task_buf(chat->task);
    sqlite3_stmt *row =
        stage_query(chat->stage, "SELECT name FROM roster WHERE state < ?", "i", (int64_t)ERASED);
    while (stage_row(chat->stage, row) && title->len < TITLE_BYTES_MAX)
        buf_printf(title, "%s%s", title->len > 0 ? ", " : "", stage_text(row, 0));
    if (title->len > TITLE_BYTES_MAX) title->len = TITLE_BYTES_MAX;
    title->len = utf8_valid_bytes(buf_bytes(title));
    return buf_bytes(title);
}

struct slice members_direct_id(struct imported_chat *chat, bool *any_erased)
{
    char id[CHAT_BYTES_MAX];
    struct slice users[3];
    unsigned count = 0;
    sqlite3_stmt *row = stage_query(chat->stage, "SELECT id, state FROM roster", "");
    while (count < 3 && stage_row(chat->stage, row)) {
        users[count++] = task_copy(chat->task, sql_text(row, 0));
        *any_erased |= sqlite3_column_int(row, 1) == ERASED;
    }
    if (count == 0 || count == 3) return slice_str("");
    return task_copy(chat->task, chat_direct(users[0], users[count - 1], id));
}

static int64_t roster_count(struct imported_chat *chat, int state)
{
    return stage_number(chat->stage,
                        stage_query(chat->stage, "SELECT count(*) FROM roster WHERE state = ?", "i",
                                    (int64_t)state));
}

static void set_state(struct imported_chat *chat, struct slice user, int state)
{
    stage_do(chat->stage, "UPDATE roster SET state = ? WHERE id = ? AND state = ?", "ibi",
             (int64_t)state, user, (int64_t)MISSING);
}

bool members_is_new(struct imported_chat *chat, struct slice user)
{
    return stage_row(
        chat->stage,
        stage_query(chat->stage, "SELECT 1 FROM roster WHERE id = ? AND state IN (?, ?)", "bii",
                    user, (int64_t)ADDED, (int64_t)(chat->listed ? ADDED : PRESENT)));
}

bool members_tally(struct imported_chat *chat, bool chat_skipped)
{
    enum { STATE, NAME, COPIES, PLACE };
    static const char *const REASONS[] = {
        [MISSING] = "records of skipped chats",
        [FORMER] = "members who left or were removed here",
        [ERASED] = "records of erased users",
        [BOT] = "bots as members of groups",
        [UNNEEDED] = "guessed owners of groups that already have an owner",
        [OUTDATED] = "members in an archive that is older than one imported before",
        [DEPARTED] = "members who are deactivated in the archive, and already have an account",
    };
    struct tally *tally = &chat->import->tally[STAGED_MEMBER];
    uint64_t before = tally->imported;
    sqlite3_stmt *row =
        stage_query(chat->stage, "SELECT state, name, copies, file, line FROM roster", "");
    while (stage_row(chat->stage, row)) {
        int state = chat_skipped ? MISSING : sqlite3_column_int(row, STATE);
        bool named = state != MISSING && state != ERASED;
        stage_place_from(chat->stage, row, PLACE);
        /* Count each archive user separately, because several of them can map to the same
         * account. */
        for (int64_t i = 0; i < sqlite3_column_int64(row, COPIES); i++) {
            if (state == ADDED || state == PRESENT)
                *(state == ADDED && i == 0 ? &tally->imported : &tally->present) += 1;
            else
                stage_skip(chat->stage, STAGED_MEMBER, REASONS[state],
                           named ? stage_text(row, NAME) : "");
        }
    }
    return tally->imported > before;
}

/* ---- comparing with the stored members ---- */

static struct db_scan *scan_read_cursors(struct imported_chat *chat)
{
    struct store_query query = query_page(STORE_CURSORS, chat->id, SCAN_PAGE_ROWS);
    query.prefix = slice_str(CHAT_READ);
    return db_scan(chat->task, query);
}

/* Set `state` for each user whose key the scan returns, and add the number of keys to *count. */
static int mark_users(struct imported_chat *chat, struct db_scan *scan, int state, uint64_t *count)
{
    for (struct item_view item; db_next_item(scan, &item); ++*count) {
        struct member_value member;
        set_state(chat, slice_from(item.key, scan->query.prefix.len), state);
        if (state == PRESENT && member_decode(item.value, &member) == 0)
            chat->owned |= member.role == ROLE_OWNER;
    }
    return scan->err;
}

/* Find former members by reading each user's chat list. The list keeps its entry after the user
 * leaves a chat. Read cursors normally identify former members, but a chat without events has no
 * cursors. */
static int mark_listed(struct imported_chat *chat)
{
    struct task *task = chat->task;
    const struct task_block *mark = task_mark(task);
    sqlite3_stmt *row = stage_query(
        chat->stage, "SELECT id FROM roster NOT INDEXED WHERE state = ?", "i", (int64_t)MISSING);
    int err = 0;
    for (; err == 0 && stage_row(chat->stage, row); task_free_since(task, mark)) {
        struct slice user = task_copy(task, sql_text(row, 0));
        struct item_view item;
        struct listing listing;
        err = db_get(task, db_name(task, USER_STREAM, user), db_name(task, USER_CHAT, chat->id),
                     &item);
        if (err == 0 && listing_decode(item.value, &listing) == 0)
            set_state(chat, user, listing.member ? PRESENT : FORMER);
    }
    return err;
}

/* A user whom an import removed has returned in the source, and may join again. */
static void mark_returned(struct imported_chat *chat)
{
    stage_do(chat->stage,
             "UPDATE roster SET state = ? WHERE state = ? AND (SELECT by_import AND kind = ?"
             " FROM member_events WHERE user = id ORDER BY seq DESC)",
             "iii", (int64_t)MISSING, (int64_t)FORMER, (int64_t)EVENT_KICK);
}

/* Former members are recognized by their read cursors, which remain after a member leaves. */
int members_compare(struct imported_chat *chat, const struct plan *plan, bool *related)
{
    struct task *task = chat->task;
    uint64_t count = 0;
    *related = true;
    if (plan->ignore_stream && !chat->exists) return 0;
    int err = mark_users(chat, scan_attributes(task, chat->id, CHAT_MEMBER), PRESENT, &count);
    if (err == 0 && plan->live) err = mark_users(chat, scan_read_cursors(chat), FORMER, &count);
    if (err == 0 && plan->live) err = mark_listed(chat);
    mark_returned(chat);
    if (err == 0 && plan->live)
        err = mark_users(chat, scan_attributes(task, chat->id, CHAT_BAN), FORMER, &count);
    bool empty = !stage_row(
        chat->stage,
        stage_query(chat->stage, "SELECT 1 FROM stored WHERE message AND NOT erased", ""));
    *related = count == 0 || roster_count(chat, MISSING) == 0 ||
               (empty && roster_count(chat, PRESENT) + roster_count(chat, FORMER) > 0);
    /* If the chat already has an owner, do not add the owner that owners.c guessed. The archive
     * does not list that user as a member, so they should not get access to the history. */
    if (chat->owned)
        stage_do(chat->stage,
                 "UPDATE roster SET state = ? WHERE state = ?"
                 " AND EXISTS (SELECT 1 FROM members WHERE chat = ? AND guessed)",
                 "iis", (int64_t)UNNEEDED, (int64_t)MISSING, chat->key);
    return err;
}

/* ---- adding members ---- */

void members_event(struct db_txn *txn, enum event_kind kind, const struct list_entry users[],
                   unsigned count)
{
    struct buf *body = task_buf(txn->task), *payload = task_buf(txn->task);
    out_object(body);
    out_key(body, "users");
    out_array(body);
    for (unsigned i = 0; i < count; i++)
        out_string(body, users[i].user);
    out_array_end(body);
    out_key_bool(body, "import", true);
    out_object_end(body);
    notice_encode(payload, slice_str("operator"), buf_bytes(body));
    db_append(txn, (struct txn_record){.kind = (uint16_t)kind, .payload = buf_bytes(payload)});
}

void members_advance(struct db_txn *txn, struct slice user, struct txn_advance to)
{
    static const char *const CURSORS[] = {CHAT_DELIVERED, CHAT_READ};
    to.only_if = db_name(txn->task, CHAT_MEMBER, user);
    for (size_t i = 0; i < ARRAY_COUNT(CURSORS); i++) {
        to.key = db_name(txn->task, CURSORS[i], user);
        db_advance(txn, to);
    }
}

static int add_to_lists(struct imported_chat *chat, struct member_batch *batch)
{
    lists_write(chat->task->client, chat->id, batch->entries, batch->count, task_wake, chat->task);
    return task_wait(chat->task);
}

static int join_early(struct imported_chat *chat, const struct member_batch *batch,
                      struct db_txn *txn)
{
    db_if_absent(txn, slice_str(CHAT_IMPORT_WHOLE));
    for (unsigned i = 0; i < batch->count; i++) {
        struct slice key = db_name(chat->task, CHAT_MEMBER, batch->entries[i].user);
        db_if_absent(txn, key);
        db_put(txn, (struct txn_set){key, slice_str(role_name(batch->roles[i])), TXN_SET_STAMP});
    }
    return sync_commit(txn);
}

/* Add members to a chat that is in use. This writes a normal join event, so the outbox job updates
 * their chat lists if the import crashes. */
static int join_late(struct imported_chat *chat, struct member_batch *batch, struct db_txn *txn)
{
    db_if_absent(txn, slice_str(CHAT_IMPORT_REPLACED));
    roster_if_plain(txn);
    for (unsigned i = 0; i < batch->count; i++) {
        struct slice user = batch->entries[i].user, key = db_name(chat->task, CHAT_MEMBER, user);
        db_if_absent(txn, key);
        db_if_absent(txn, db_name(chat->task, CHAT_BAN, user));
        db_put(txn, (struct txn_set){key, slice_str(role_name(batch->roles[i])), TXN_SET_STAMP});
        members_advance(txn, user, (struct txn_advance){.flags = TXN_ADVANCE_WRITTEN});
    }
    members_event(txn, EVENT_JOIN, batch->entries, batch->count);
    int err = sync_commit(txn);
    for (unsigned i = 0; i < batch->count; i++)
        batch->entries[i].listing.seq = txn->outcome.last;
    return err != 0 ? err : add_to_lists(chat, batch);
}

/* Add the next batch of missing members, or return ERR_NOT_FOUND if none are left. The members of a
 * direct chat join later, when its import completes. */
static int add_batch(struct imported_chat *chat, const struct plan *plan, int64_t *after)
{
    struct member_batch batch = {.count = 0};
    int64_t last = *after;
    if (chat->kind != STAGED_DIRECT)
        stage_do(chat->stage,
                 "UPDATE roster SET state = iif(id IN erased, ?, ?) WHERE state = ?"
                 " AND (id IN erased OR ?)",
                 "iiii", (int64_t)ERASED, (int64_t)OUTDATED, (int64_t)MISSING,
                 (int64_t)plan_is_outdated(plan));
    sqlite3_stmt *row = stage_query(
        chat->stage, "SELECT n, id, leads FROM roster NOT INDEXED WHERE n > ? AND state = ?", "ii",
        *after, (int64_t)MISSING);
    while (batch.count < BATCH_MAX && stage_row(chat->stage, row)) {
        enum role role = sqlite3_column_int(row, 2) ? ROLE_ADMIN : ROLE_MEMBER;
        last = sqlite3_column_int64(row, 0);
        if (last == 1 && !chat->owned) role = ROLE_OWNER;
        batch.roles[batch.count] = chat->titled ? role : ROLE_MEMBER;
        batch.entries[batch.count++] = (struct list_entry){
            .user = task_copy(chat->task, sql_text(row, 1)), .listing.member = true};
    }
    if (batch.count == 0) return ERR_NOT_FOUND;
    int err = 0;
    struct db_txn *txn = db_txn(chat->task, chat->id);
    stored_guard(plan, txn);
    db_if_version(txn, slice_str(CHAT_IMPORT_APPLIED), plan->applied.version);
    if (!chat->import->dry_run && chat->kind != STAGED_DIRECT)
        err = plan->live ? join_late(chat, &batch, txn) : join_early(chat, &batch, txn);
    if (err != 0) return err;
    for (unsigned i = 0; i < batch.count; i++)
        set_state(chat, batch.entries[i].user, ADDED);
    *after = last;
    return 0;
}

/* A batch fails with ERR_REJECTED if someone changed the members, or if another import completed
 * the chat. In that case, read the chat again and retry. */
int members_add(struct imported_chat *chat, struct plan *plan)
{
    const struct task_block *mark = task_mark(chat->task);
    int64_t after = 0;
    int err = 0;
    for (struct conflicts conflicts = conflicts_begin(chat->task); err == 0;
         task_free_since(chat->task, mark)) {
        bool related;
        err = add_batch(chat, plan, &after);
        if (err != ERR_REJECTED) continue;
        err = conflicts_pause(&conflicts);
        if (err == 0) err = stored_sync(plan);
        if (err == 0) err = members_compare(chat, plan, &related);
    }
    return err == ERR_NOT_FOUND ? 0 : err;
}

/* ---- updating all current members ---- */

static int each_batch(struct imported_chat *chat,
                      int (*write)(struct imported_chat *chat, struct member_batch *batch))
{
    struct db_scan *scan = scan_attributes(chat->task, chat->id, CHAT_MEMBER);
    const struct task_block *mark = task_mark(chat->task);
    struct member_batch batch = {.count = 0};
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        struct slice user = task_copy(chat->task, slice_from(item.key, strlen(CHAT_MEMBER)));
        struct member_value member;
        if (member_decode(item.value, &member) != 0) return ERR_CORRUPT;
        /* Store the seq at which the member joined, because it determines the first message that
         * they can find in search. */
        batch.entries[batch.count++] = (struct list_entry){user, {true, member.joined}, false};
        if (batch.count < BATCH_MAX) continue;
        err = write(chat, &batch);
        batch.count = 0;
        task_free_since(chat->task, mark);
    }
    if (err == 0) err = scan->err;
    return err == 0 && batch.count > 0 ? write(chat, &batch) : err;
}

static int mark_read(struct imported_chat *chat, struct member_batch *batch)
{
    struct db_txn *txn = db_txn(chat->task, chat->id);
    db_if_absent(txn, slice_str(CHAT_IMPORT_WHOLE));
    for (unsigned i = 0; i < batch->count; i++)
        members_advance(txn, batch->entries[i].user,
                        (struct txn_advance){.flags = TXN_ADVANCE_WRITTEN});
    return sync_commit(txn);
}

int members_mark_read(struct imported_chat *chat)
{
    return each_batch(chat, mark_read);
}

int members_list(struct imported_chat *chat)
{
    return each_batch(chat, add_to_lists);
}

/* Advance each member's read cursor over imported events. Stop before the next message that was
 * written in Parley, so that it stays unread. */
static int mark_late_read(struct imported_chat *chat, struct member_batch *batch)
{
    struct stage *stage = chat->stage;
    struct db_txn *txn = db_txn(chat->task, chat->id);
    for (unsigned i = 0; i < batch->count; i++) {
        int64_t read =
            stage_number(stage, stage_query(stage, "SELECT seq FROM cursors WHERE id = ?", "b",
                                            batch->entries[i].user));
        sqlite3_stmt *row = stage_query(
            stage,
            "SELECT seq, ordinal FROM stored WHERE imported AND seq > ?1 AND seq < coalesce("
            " (SELECT min(seq) FROM stored INDEXED BY stored_native"
            "  WHERE NOT imported AND kind IN (1, 20) AND seq > ?1), ?2) ORDER BY seq DESC LIMIT 1",
            "ii", read, INT64_MAX);
        if (stage_row(stage, row))
            members_advance(
                txn, batch->entries[i].user,
                (struct txn_advance){.seq = (seq_t)sqlite3_column_int64(row, 0),
                                     .ordinal = (uint64_t)sqlite3_column_int64(row, 1)});
    }
    return txn->txn.advances_count == 0 ? stage->err : sync_commit(txn);
}

int members_mark_late_read(struct imported_chat *chat)
{
    struct db_scan *scan = scan_read_cursors(chat);
    stage_do(chat->stage, "DELETE FROM cursors", "");
    for (struct item_view item; db_next_item(scan, &item);)
        stage_do(chat->stage, "INSERT OR REPLACE INTO cursors VALUES(?, ?)", "bi",
                 slice_from(item.key, strlen(CHAT_READ)), (int64_t)item.seq);
    return scan->err != 0 ? scan->err : each_batch(chat, mark_late_read);
}
