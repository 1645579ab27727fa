/* admin/import/plan.c -- see plan.h. */
#include "admin/import/plan.h"

#include "admin/import/report.h"
#include "chatd/accounts/text.h"
#include "chatd/files/file.h"
#include "chatd/proto/json.h"

/* The columns of plan_pending that only this file reads. */
enum {
    ERASED_USER = PLAN_COLUMNS,
    /* The event refers to a target message: its thread's root, or the message that it changes. */
    HAS_TARGET,
    ROOT_AT,
    HASH,
    TARGET_SEQ,
    TARGET_STATE,
    TARGET_THREADED,
    /* The STORED_* columns describe the target message, if it is in the `stored` table. */
    STORED_ERASED,
    STORED_ROOT,
    STORED_USER,
    STORED_HASH,
    STORED_LINKS_LEFT,
    LINKS_LEFT,
};

static const char *const REASONS[] = {
    [PLAN_DELETED] = "messages that were deleted here, or cannot be told apart from one that was",
    [PLAN_EXPIRED] = "messages that retention has expired",
    [PLAN_ERASED_USER] = "records of erased users",
    [PLAN_NO_TARGET] = "reactions and pins of messages that were deleted or skipped",
    [PLAN_CONFLICT] = "later edits of messages that cannot be changed here",
    [PLAN_REFUSED] = "changes to messages that already have 1,000",
    [PLAN_NO_CHAT] = "records of skipped chats",
};

void plan_clear(struct plan *plan)
{
    struct stage *stage = plan->stage;
    stage_do(stage, "DELETE FROM plan", "");
    stage_do(stage, "DELETE FROM stored", "");
    stage_do(stage, "DELETE FROM stored_files", "");
    stage_do(stage, "DELETE FROM member_events", "");
}

int64_t plan_make(struct plan *plan)
{
    struct stage *stage = plan->stage;
    plan_clear(plan);
    (void)stage_row_with_progress(
        stage,
        stage_query(stage,
                    "INSERT INTO plan(event, at, kind, key, threaded, user)"
                    " SELECT e.rowid, at, kind, iif(kind = ?, e.key, NULL),"
                    "  about IS NOT NULL, id"
                    " FROM events e CROSS JOIN people ON people.key = person"
                    " WHERE chat = ? ORDER BY at, e.rowid",
                    "is", (int64_t)EVENT_MSG, plan->key),
        "sorting a large chat");
    return stage_number(stage, stage_query(stage, "SELECT max(n) FROM plan", ""));
}

/* ---- deciding which events to write ---- */

sqlite3_stmt *plan_pending(struct plan *plan)
{
    return stage_query(
        plan->stage,
        "SELECT p.n, p.at, p.kind, p.user, e.text, e.name, e.mentions, e.files,"
        "  p.file, e.edited, e.broadcast, e.links,"
        "  p.user IN erased, e.about IS NOT NULL, e.root_at, e.hash,"
        "  t.seq, t.state, t.threaded, s.erased, iif(s.listed, s.ref, 0), s.user, s.hash,"
        "  s.links_left, p.links_left"
        " FROM plan p CROSS JOIN events e ON e.rowid = p.event"
        " LEFT JOIN plan t ON t.n = coalesce(p.parent,"
        "  (SELECT n FROM plan WHERE key = e.about))"
        " LEFT JOIN stored s ON s.seq = t.seq"
        " WHERE p.n > ? AND p.state = 0 ORDER BY p.n",
        "i", plan->settled);
}

/* Return the seq of a reply's thread root, or 0. If the root is not in this archive, look for a
 * stored message with its timestamp. An export of a date range can have replies to messages from an
 * earlier archive. */
static seq_t find_root(struct plan *plan, sqlite3_stmt *event)
{
    if (sqlite3_column_type(event, TARGET_STATE) != SQLITE_NULL) {
        bool nested = sqlite3_column_int(event, TARGET_THREADED) != 0 ||
                      sqlite3_column_int64(event, STORED_ROOT) != 0;
        return nested ? 0 : (seq_t)sqlite3_column_int64(event, TARGET_SEQ);
    }
    return (seq_t)stage_number(
        plan->stage,
        stage_query(plan->stage, "SELECT seq FROM stored WHERE at = ? AND message AND NOT listed",
                    "i", (int64_t)sqlite3_column_int64(event, ROOT_AT)));
}

static int64_t expired_until(const struct plan *plan)
{
    return plan->expired_ms > plan->too_old_ms ? plan->expired_ms : plan->too_old_ms;
}

static struct plan_step decide_message(struct plan *plan, sqlite3_stmt *event)
{
    if (sqlite3_column_int64(event, PLAN_AT) <= expired_until(plan))
        return (struct plan_step){.state = PLAN_EXPIRED};
    seq_t root = sqlite3_column_int(event, HAS_TARGET) ? find_root(plan, event) : 0;
    return (struct plan_step){.state = PLAN_SENT, .ref = root, .threaded = root != 0};
}

bool plan_has_file(struct plan *plan, int64_t at_ms, const char *name_or_id)
{
    return stage_row(
        plan->stage,
        stage_query(plan->stage, "SELECT 1 FROM stored_files WHERE at = ? AND file = ?", "is",
                    at_ms, name_or_id));
}

/* Compute the id that a staged file has in Parley, which depends only on its chat and its contents.
 * Returns false, and sets `*why`, if the file is missing from the archive or unreadable. */
static bool file_id_of(struct plan *plan, const json_t *staged, char id[FILE_ID_BYTES + 1],
                       const char **why)
{
    struct file file = {.chat = plan->chat};
    *why = archive_measure(&plan->import->archive, json_member_text(staged, "path"), &file);
    if (*why == NULL) file_id_derive(&file, slice_str(""), id);
    return *why == NULL;
}

/* Decide how to write a PLAN_LATE_FILE event. Check again whether the file is stored, because
 * another import may have added it since plan_files ran. */
static struct plan_step decide_file(struct plan *plan, sqlite3_stmt *event, seq_t message)
{
    char id[FILE_ID_BYTES + 1];
    const char *why;
    json_t *files = json_loads(stage_text(event, PLAN_FILES), 0, NULL);
    const json_t *file = json_array_get(files, (size_t)sqlite3_column_int(event, PLAN_FILE));
    bool present = file_id_of(plan, file, id, &why) &&
                   plan_has_file(plan, sqlite3_column_int64(event, PLAN_AT), id);
    json_decref(files);
    seq_t root = (seq_t)sqlite3_column_int64(event, STORED_ROOT);
    return (struct plan_step){.state = present ? PLAN_PRESENT : PLAN_SENT,
                              .ref = root != 0 ? root : message,
                              .threaded = root != 0,
                              .quoted = message};
}

/* Decide whether to import an edit. It never overrides a later edit, or an edit that was made in
 * Parley. It also cannot change a message that was split into pieces, or that is stored under
 * another author. */
static enum plan_state decide_edit(struct plan *plan, sqlite3_stmt *event, seq_t message)
{
    struct stage *stage = plan->stage;
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT min(imported), max(edited) FROM stored WHERE ref = ? AND ref != 0 AND kind = ?",
        "ii", (int64_t)message, (int64_t)EVENT_EDIT);
    if (!stage_row(stage, row)) return PLAN_CONFLICT;
    if (sqlite3_column_int64(row, 1) >= sqlite3_column_int64(event, PLAN_EDITED))
        return PLAN_PRESENT;
    if (sqlite3_column_type(row, 0) != SQLITE_NULL && sqlite3_column_int(row, 0) == 0)
        return PLAN_CONFLICT;
    if (!slice_equal(sql_text(event, STORED_USER), sql_text(event, PLAN_USER)))
        return PLAN_CONFLICT;
    bool long_text = sql_text(event, PLAN_TEXT).len >= STAGE_TEXT_BYTES_MAX / 2;
    bool changed = sqlite3_column_int64(event, HASH) != sqlite3_column_int64(event, STORED_HASH);
    return long_text && changed ? PLAN_CONFLICT : PLAN_SENT;
}

/* Decide whether to write an edit that only replaces links. The message must still have the
 * archive's version of the text, and some of those links. */
static enum plan_state decide_relink(struct plan *plan, sqlite3_stmt *event, seq_t message)
{
    enum { IMPORTED, EDITED, LEFT };
    if (sqlite3_column_int64(event, PLAN_AT) <= expired_until(plan)) return PLAN_EXPIRED;
    if (!slice_equal(sql_text(event, STORED_USER), sql_text(event, PLAN_USER)))
        return PLAN_CONFLICT;
    sqlite3_stmt *latest =
        stage_query(plan->stage,
                    "SELECT imported, edited, links_left, seq FROM stored"
                    " WHERE ref = ? AND ref != 0 AND kind = ? UNION ALL SELECT 1, 0, ?, 0"
                    " ORDER BY seq DESC",
                    "iii", (int64_t)message, (int64_t)EVENT_EDIT,
                    (int64_t)sqlite3_column_int64(event, STORED_LINKS_LEFT));
    if (!stage_row(plan->stage, latest) || !sqlite3_column_int(latest, IMPORTED) ||
        sqlite3_column_int64(latest, EDITED) != sqlite3_column_int64(event, PLAN_EDITED))
        return PLAN_CONFLICT;
    return sqlite3_column_int64(latest, LEFT) > sqlite3_column_int64(event, LINKS_LEFT)
               ? PLAN_SENT
               : PLAN_PRESENT;
}

/* Decide whether to import an edit, reaction or pin. The import must not undo a user's change. So
 * it skips a reaction or pin that was ever added or removed in Parley. An erased reaction has lost
 * its emoji, so it matches all of that user's reactions to the message. */
static enum plan_state decide_change(struct plan *plan, sqlite3_stmt *event, seq_t message)
{
    int64_t kind = sqlite3_column_int(event, PLAN_KIND);
    if (plan->relinking) return decide_relink(plan, event, message);
    if (sqlite3_column_int(event, TARGET_STATE) == PLAN_SENT && message > plan->scanned)
        return PLAN_SENT;
    if (kind == EVENT_EDIT) return decide_edit(plan, event, message);
    /* Also match the trimmed emoji, which is what version 0.3 stored. */
    struct slice emoji = sql_text(event, PLAN_TEXT);
    sqlite3_stmt *row =
        stage_query(plan->stage,
                    "SELECT 1 FROM stored WHERE ref = ? AND ref != 0 AND kind = ? AND"
                    " (? OR user = ? AND (erased OR hash IN (?, ?)))",
                    "iiisii", (int64_t)message, kind, (int64_t)(kind == EVENT_PIN),
                    stage_text(event, PLAN_USER), stage_hash(emoji), stage_hash(text_trim(emoji)));
    return stage_row(plan->stage, row) ? PLAN_PRESENT : PLAN_SENT;
}

static struct plan_step decide(struct plan *plan, sqlite3_stmt *event)
{
    int kind = sqlite3_column_int(event, PLAN_KIND);
    int target = sqlite3_column_int(event, TARGET_STATE);
    seq_t message = (seq_t)sqlite3_column_int64(event, TARGET_SEQ);
    if (sqlite3_column_int(event, ERASED_USER))
        return (struct plan_step){.state = PLAN_ERASED_USER};
    if (kind == EVENT_MSG) return decide_message(plan, event);
    if ((target != PLAN_SENT && target != PLAN_PRESENT) || sqlite3_column_int(event, STORED_ERASED))
        return (struct plan_step){.state = kind == PLAN_LATE_FILE ? PLAN_DELETED : PLAN_NO_TARGET};
    if (kind == PLAN_LATE_FILE) return decide_file(plan, event, message);
    return (struct plan_step){.state = decide_change(plan, event, message), .ref = message};
}

struct plan_step plan_decide(struct plan *plan, sqlite3_stmt *event, seq_t seq)
{
    struct plan_step step = decide(plan, event);
    bool loose = sqlite3_column_int(event, PLAN_KIND) == EVENT_MSG &&
                 sqlite3_column_int(event, HAS_TARGET) && step.ref == 0;
    stage_do(
        plan->stage,
        "UPDATE plan SET state = ?, seq = nullif(?, 0), root = nullif(?, 0), loose = ? WHERE n = ?",
        "iiiii", (int64_t)step.state, (int64_t)(step.state == PLAN_SENT ? seq : 0),
        (int64_t)(step.threaded ? step.ref : 0), (int64_t)loose,
        (int64_t)sqlite3_column_int64(event, PLAN_ROW));
    return step;
}

void plan_reset_sent(struct plan *plan)
{
    stage_do(plan->stage,
             "UPDATE plan SET state = 0, seq = NULL WHERE n > ? AND n <= ? AND state = ?", "iii",
             plan->settled, plan->sent, (int64_t)PLAN_SENT);
}

void plan_set_state(struct plan *plan, int64_t row, enum plan_state state)
{
    stage_do(plan->stage, "UPDATE plan SET state = ? WHERE n = ?", "ii", (int64_t)state, row);
}

bool plan_adds_messages(struct plan *plan)
{
    return stage_row(plan->stage,
                     stage_query(plan->stage,
                                 "SELECT 1 FROM plan WHERE state = 0 AND kind = ? AND at > ?"
                                 " AND user NOT IN erased",
                                 "ii", (int64_t)EVENT_MSG, expired_until(plan)));
}

/* ---- imported messages that have no match in the archive ---- */

void plan_channel_copies(struct plan *plan)
{
    struct stage *stage = plan->stage;
    stage_do(stage,
             "INSERT INTO plan(event, at, kind, user, state, seq, parent)"
             " SELECT event, p.at, p.kind, p.user, ?, s.seq, n FROM plan p"
             " CROSS JOIN events e ON e.rowid = event"
             " CROSS JOIN stored s ON s.at = p.at AND s.user = p.user"
             " WHERE broadcast AND state != 0 AND unmatched AND NOT listed GROUP BY s.seq",
             "i", (int64_t)PLAN_PRESENT);
    stage_do(stage,
             "UPDATE stored SET unmatched = 0 WHERE seq IN"
             " (SELECT seq FROM plan WHERE parent IS NOT NULL)",
             "");
    /* A message's edit is staged directly after it. */
    stage_do(stage,
             "INSERT INTO plan(event, at, kind, user, parent)"
             " SELECT e.rowid, p.at, e.kind, p.user, n FROM plan p"
             " CROSS JOIN events e ON e.rowid = event + 1 WHERE parent IS NOT NULL AND e.kind = ?",
             "i", (int64_t)EVENT_EDIT);
}

/* An export of a date range lacks all earlier messages, so those get only one remark per chat. */
void plan_report_missing(struct plan *plan, struct slice title)
{
    struct stage *stage = plan->stage;
    char detail[KEY_BYTES_MAX];
    bool earlier = false;
    sqlite3_stmt *row = stage_query(stage,
                                    "SELECT seq, at < (SELECT min(at) FROM plan) FROM stored"
                                    " WHERE unmatched AND NOT erased AND at <= ? ORDER BY seq",
                                    "i", stage->archive_ms);
    while (stage_row(stage, row)) {
        if (sqlite3_column_type(row, 1) == SQLITE_NULL || sqlite3_column_int(row, 1)) {
            earlier = true;
            continue;
        }
        snprintf(detail, sizeof(detail), "%.200s (event %s)", (const char *)title.data,
                 stage_text(row, 0));
        stage_remark(stage, "kept", "imported messages that the archive lacks", detail);
    }
    if (earlier)
        stage_remark(stage, "kept",
                     "chats with imported messages from before the archive's first one",
                     title.data);
}

/* ---- counting ---- */

enum { FILES_ROW, FILES_STATE, FILES_LIST, FILES_AT, FILES_FILE, FILES_LINE };

/* Count one attachment, and plan a PLAN_LATE_FILE event if its message is stored without it.
 * Returns whether an event was added. */
static bool plan_file(struct plan *plan, sqlite3_stmt *message, const json_t *file, size_t index)
{
    struct tally *tally = &plan->import->tally[STAGED_FILE];
    char id[FILE_ID_BYTES + 1];
    const char *name = json_member_text(file, "name"), *why;
    int64_t at_ms = sqlite3_column_int64(message, FILES_AT);
    int state = sqlite3_column_int(message, FILES_STATE);
    if (state != PLAN_SENT && state != PLAN_PRESENT) {
        stage_skip(plan->stage, STAGED_FILE, "files of skipped messages", "");
        return false;
    }
    bool available = file_id_of(plan, file, id, &why);
    if (state == PLAN_PRESENT && plan_has_file(plan, at_ms, available ? id : name)) {
        tally->present++;
    } else if (!available) {
        stage_skip(plan->stage, STAGED_FILE, why, name);
    } else if (state == PLAN_SENT) {
        tally->imported++;
    } else {
        stage_do(plan->stage,
                 "INSERT INTO plan(event, at, kind, user, parent, file)"
                 " SELECT event, ?, ?, user, n, ? FROM plan WHERE n = ?",
                 "iiii", at_ms, (int64_t)PLAN_LATE_FILE, (int64_t)index,
                 (int64_t)sqlite3_column_int64(message, FILES_ROW));
        return true;
    }
    return false;
}

bool plan_files(struct plan *plan)
{
    bool added = false;
    sqlite3_stmt *message =
        stage_query(plan->stage,
                    "SELECT n, state, files, coalesce(s.at, p.at), e.file, line FROM plan p"
                    " CROSS JOIN events e ON e.rowid = event LEFT JOIN stored s ON s.seq = p.seq"
                    " WHERE p.kind = ? AND files IS NOT NULL AND parent IS NULL",
                    "i", (int64_t)EVENT_MSG);
    while (stage_row(plan->stage, message)) {
        json_t *files = json_loads(stage_text(message, FILES_LIST), 0, NULL);
        stage_place_from(plan->stage, message, FILES_FILE);
        for (size_t i = 0; i < json_array_size(files); i++)
            added |= plan_file(plan, message, json_array_get(files, i), i);
        json_decref(files);
        report_progress(plan->import, plan->settled);
    }
    return added;
}

/* Add an event to the totals. Each message counts as one archive record, even if it has edits or is
 * split into several pieces. */
static void tally_event(struct plan *plan, enum plan_state state, int kind, bool first_piece)
{
    enum staged_type type = kind == EVENT_MSG        ? STAGED_MESSAGE
                            : kind == EVENT_REACT    ? STAGED_REACTION
                            : kind == PLAN_LATE_FILE ? STAGED_FILE
                                                     : STAGED_PIN;
    plan->import->count.messages += kind == EVENT_MSG && state == PLAN_SENT;
    if (kind == EVENT_EDIT || (kind == EVENT_MSG && !first_piece)) {
        if (state == PLAN_CONFLICT || state == PLAN_REFUSED)
            stage_left_out(plan->stage, REASONS[state], "");
    } else if (state == PLAN_SENT) {
        plan->import->tally[type].imported++;
    } else if (state == PLAN_PRESENT) {
        plan->import->tally[type].present++;
    } else {
        stage_skip(plan->stage, type, REASONS[state], "");
    }
}

bool plan_tally(struct plan *plan)
{
    enum { ROW, STATE, KIND, FIRST_PIECE, LOOSE, PLACE };
    bool wrote = false;
    sqlite3_stmt *row =
        stage_query(plan->stage,
                    "SELECT n, state, p.kind, p.key IS NOT NULL, loose, e.file, line"
                    " FROM plan p CROSS JOIN events e ON e.rowid = event",
                    "");
    while (stage_row(plan->stage, row)) {
        enum plan_state state = (enum plan_state)sqlite3_column_int(row, STATE);
        bool first_piece = sqlite3_column_int(row, FIRST_PIECE) != 0;
        CHECK(state != PLAN_PENDING);
        stage_place_from(plan->stage, row, PLACE);
        tally_event(plan, state, sqlite3_column_int(row, KIND), first_piece);
        if (state == PLAN_SENT && first_piece && sqlite3_column_int(row, LOOSE))
            stage_remark(plan->stage, "imported outside a thread",
                         "replies whose first message is missing", "");
        wrote |= state == PLAN_SENT;
        report_progress(plan->import, plan->settled);
    }
    return wrote;
}
