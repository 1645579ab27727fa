/* admin/import/stored.c -- read a chat's stream, and find the archive's messages in it: see plan.h.
 *
 * A message is identified by its original time and its author. Its text is not reliable, because it
 * may have been edited in the source, or converted differently by another version of Parley. Each
 * record matches one message.
 *
 * Deleting a message erases its original time along with its payload, so that time is inferred:
 * - A first import writes records in time order, so a deleted record's time lies between those of
 *   its neighbors. KEEP_TIMES also gives the exact time of the last record in each of its ranges.
 * - A record that is written out of order has its time in a tag, and tags are not erased.
 *
 * A message in the archive is never imported if it could be one that was deleted. */
#include "admin/import/links.h"
#include "admin/import/original_times.h"
#include "admin/import/sources/markup.h"
#include "chatd/admin/retention.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/files/file.h"
#include "chatd/proto/json.h"
#include "chatd/proto/scan.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"
#include "log/stream/tags.h"
#include "log/stream/times.h"

enum {
    /* Version 0.2 replaced a future timestamp with the time of the import, and added no tag. Such a
     * record has two signs. Its device id is DEVICE_0_2_BYTES long, and its timestamp is within
     * CLOCK_SKEW_MS of its commit time. */
    DEVICE_0_2_BYTES = sizeof(IMPORTED_DEVICE) - 1 + 12,
    CLOCK_SKEW_MS = 60 * 1000,
};

/* ---- KEEP_TIMES ---- */

struct pieces {
    struct reader reader;
    struct keep_time at;
};

static struct pieces pieces_of(const struct plan *plan)
{
    return (struct pieces){.reader = reader_of(buf_bytes(plan->times))};
}

/* Advance to the KEEP_TIMES entry that covers `seq`. Returns false if there is none. */
static bool pieces_seek(struct pieces *pieces, seq_t seq)
{
    while (pieces->at.last < seq && keep_time_next(&pieces->reader, &pieces->at)) {
    }
    return pieces->at.last >= seq;
}

seq_t stored_times_last(const struct plan *plan)
{
    struct pieces pieces = pieces_of(plan);
    (void)pieces_seek(&pieces, UINT64_MAX);
    return pieces.at.last;
}

static void pieces_add_rows(struct stage *stage, sqlite3_stmt *row, struct buf *all,
                            size_t old_bytes)
{
    while (stage_row(stage, row))
        original_times_add(all, old_bytes,
                           (struct keep_time){.last = (seq_t)sqlite3_column_int64(row, 0),
                                              .time_ms = (uint64_t)sqlite3_column_int64(row, 1)});
}

struct slice stored_times_extend(struct plan *plan)
{
    struct stage *stage = plan->stage;
    struct buf all = {0}, *out = task_buf(plan->task);
    struct pieces old = pieces_of(plan);
    while (keep_time_next(&old.reader, &old.at))
        buf_put(&all, &old.at, sizeof(old.at));
    size_t old_bytes = all.len;
    pieces_add_rows(stage,
                    stage_query(stage, "SELECT seq, newest FROM stored WHERE seq > ?", "i",
                                (int64_t)old.at.last),
                    &all, old_bytes);
    pieces_add_rows(
        stage,
        stage_query(stage, "SELECT seq, max(?, min(at, ?)) FROM plan WHERE seq > ? ORDER BY n",
                    "iii", plan->newest_ms, env_wall_ms(plan->task->env), (int64_t)plan->scanned),
        &all, old_bytes);
    original_times_encode(&all, out);
    buf_free(&all);
    return buf_bytes(out);
}

/* ---- reading records ---- */

struct scan_state {
    struct plan *plan;
    struct pieces pieces;
    int64_t ordered_ms; /* The original time of the last record that was imported in time order. */
    /* The first deleted message whose original time has no upper bound yet, or 0. The bound will
     * come from the next record that was imported in time order. */
    seq_t gap;
};

/* Find the next tag with this prefix. */
static bool next_tag(struct reader *tags, const char *prefix, struct slice *rest)
{
    while (reader_left(tags) > 0 && !tags->failed)
        if (key_strip(read_slice(tags, TAG_BYTES_MAX), prefix, rest)) return true;
    return false;
}

static int64_t payload_number(const struct record_view *record, const char *name)
{
    struct slice value;
    return event_beside(record, name, &value) ? slice_integer(value) : 0;
}

/* Return an imported record's original timestamp, or 0 if deletion has erased it. */
static int64_t original_time(struct scan_state *reading, const struct record_view *record)
{
    struct reader tags = tags_named(record->tags);
    struct slice tagged;
    if (next_tag(&tags, IMPORTED_TAG, &tagged)) return slice_integer(tagged);
    int64_t at_ms = payload_number(record, IMPORTED_AT);
    if (at_ms == 0 && pieces_seek(&reading->pieces, record->seq) &&
        reading->pieces.at.last == record->seq)
        at_ms = (int64_t)reading->pieces.at.time_ms;
    if (at_ms == 0) return 0;
    if (reading->gap != 0)
        stage_do(reading->plan->stage,
                 "UPDATE stored SET latest = min(latest, ?) WHERE seq >= ? AND at IS NULL AND "
                 "latest IS NOT NULL",
                 "ii", at_ms, (int64_t)reading->gap);
    reading->gap = 0;
    reading->ordered_ms = at_ms;
    return at_ms;
}

/* Hash a message's text or a reaction's emoji. The placeholders for missing files are left out.
 * Mattermost's ~name is converted as in the staged text, because an earlier import may have kept
 * it. */
static int64_t body_hash(struct plan *plan, const struct record_view *record)
{
    struct slice body = event_body(record);
    json_t *tree =
        body.len == 0 ? NULL : json_loadb(body.data, body.len, JSON_DISABLE_EOF_CHECK, NULL);
    struct buf markdown = {0};
    body_markdown(tree, json_member_slice(tree, record->kind == EVENT_REACT ? "e" : "text"),
                  &markdown);
    if (!plan->import->source->is_slack) {
        struct buf stored = markdown;
        markdown = (struct buf){0};
        markup_mattermost_channels(plan->stage, plan->key, buf_bytes(&stored), NULL, &markdown);
        buf_free(&stored);
    }
    buf_u8(&markdown, '\0');
    const char *text = (const char *)markdown.data;
    const char *missing = record->kind == EVENT_REACT ? NULL : strstr(text, MISSING_FILE_START);
    int64_t hash =
        stage_hash((struct slice){text, missing == NULL ? strlen(text) : (size_t)(missing - text)});
    buf_free(&markdown);
    json_decref(tree);
    return hash;
}

static void add_file(struct stage *stage, int64_t at_ms, struct slice name_or_id)
{
    stage_do(stage, "INSERT OR IGNORE INTO stored_files VALUES(?, ?)", "ib", at_ms, name_or_id);
}

static void add_files(struct stage *stage, const struct record_view *record, int64_t at_ms)
{
    struct slice id, media;
    for (struct reader tags = tags_named(record->tags); next_tag(&tags, FILE_TAG, &id);)
        if (file_id_valid(id)) add_file(stage, at_ms, id);
    if (!event_beside(record, "media", &media)) return;
    json_t *files = json_loadb(media.data, media.len, 0, NULL);
    for (size_t i = 0; i < json_array_size(files); i++)
        add_file(stage, at_ms, slice_str(json_member_text(json_array_get(files, i), "name")));
    json_decref(files);
}

/* Record the earliest and latest possible original time of a deleted message. */
static void add_deleted(struct scan_state *reading, seq_t seq, int64_t at_ms)
{
    bool covered = pieces_seek(&reading->pieces, seq);
    int64_t latest_ms = covered ? (int64_t)reading->pieces.at.time_ms : INT64_MAX;
    if (at_ms == 0 && reading->gap == 0) reading->gap = seq;
    /* If the record's author is not in the archive, that user was erased or now has another id.
     * Store '' as the author, which matches any user. */
    stage_do(reading->plan->stage,
             "UPDATE stored SET earliest = ?, latest = ?,"
             " user = iif(user IN (SELECT id FROM authors), user, '') WHERE seq = ?",
             "iii", at_ms != 0 ? at_ms : reading->ordered_ms, at_ms != 0 ? at_ms : latest_ms,
             (int64_t)seq);
}

/* Whether the record holds an attachment that was imported after its message (PLAN_LATE_FILE). It
 * has that message's time and author, so it could be mistaken for the message.
 *
 * Outside a thread, such a record has a nonzero `ref`. In a thread, its payload has a "to" field.
 * event_body strips that field, so comparing the lengths detects it. */
static bool is_late_file(const struct record_view *record)
{
    if (record->flags & RECORD_LISTED) return event_body(record).len < record->payload.len;
    return record->ref != 0;
}

bool stored_is_import_notice(const struct record_view *record)
{
    struct slice value;
    return !event_posted(record) && scan_member(event_body(record), "import", &value);
}

static void add_member_event(struct stage *stage, const struct record_view *record)
{
    struct slice users;
    if (!scan_member(event_body(record), "users", &users)) return;
    stage_do(stage,
             "INSERT OR IGNORE INTO member_events SELECT value, ?, ?, ?, value = ?"
             " FROM json_each(?)",
             "iiibb", (int64_t)record->seq, (int64_t)record->kind,
             (int64_t)stored_is_import_notice(record), event_user(record), users);
}

static void add_record(struct scan_state *reading, const struct record_view *record)
{
    struct plan *plan = reading->plan;
    bool imported = imported_is(record), erased = (record->flags & RECORD_ERASED) != 0;
    bool has_files = imported && record->kind == EVENT_MSG;
    bool message = has_files && !is_late_file(record);
    int64_t at_ms = imported ? original_time(reading, record) : 0;
    int64_t written_ms = imported && at_ms < record->time_ms ? at_ms : record->time_ms;
    bool clamped = message && producer_device(record->producer).len == DEVICE_0_2_BYTES &&
                   at_ms > record->time_ms - CLOCK_SKEW_MS;
    /* Retention removes only the start of a chat. The notices of who joined an adopted channel
     * therefore get no date, or they would keep the older messages after them from expiring. */
    plan->only_notices &= !imported && !event_posted(record) && plan->times->len == 0;
    if (plan->only_notices) written_ms = 0;
    if (plan->newest_ms < written_ms) plan->newest_ms = written_ms;
    stage_do(plan->stage,
             "INSERT INTO stored VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, 0), ?, ?, ?, ?,"
             " NULL, NULL, ?)",
             "iiibiiiiiiiiiiii", (int64_t)record->seq, (int64_t)record->ordinal,
             (int64_t)record->kind, producer_user(record->producer), (int64_t)record->ref,
             (int64_t)((record->flags & RECORD_LISTED) != 0), (int64_t)erased, (int64_t)imported,
             (int64_t)message, (int64_t)(message && record->seq > plan->acknowledged), at_ms,
             plan->newest_ms, (int64_t)clamped,
             (message || record->kind == EVENT_REACT) && !(record->flags & RECORD_REDACTED)
                 ? body_hash(plan, record)
                 : 0,
             record->kind == EVENT_EDIT ? payload_number(record, IMPORTED_EDITED) : 0,
             plan->import->has_links ? links_left(record->payload) : 0);
    if (has_files) add_files(plan->stage, record, at_ms);
    if (message && erased) add_deleted(reading, record->seq, at_ms);
    if (message && !clamped && at_ms <= record->time_ms && plan->applied.version == 0 &&
        plan->applied.time_ms < at_ms)
        plan->applied.time_ms = at_ms;
    if (record->kind == EVENT_JOIN || record->kind == EVENT_LEAVE || record->kind == EVENT_KICK)
        add_member_event(plan->stage, record);
    if (record->kind == EVENT_DEL)
        stage_do(plan->stage, "UPDATE stored SET erased = 1 WHERE seq = ?", "i",
                 (int64_t)record->ref);
}

/* Record that retention has removed the records before `first`. None of them was newer than
 * `time_ms`. */
static void note_expired(struct plan *plan, seq_t first, int64_t time_ms)
{
    struct pieces pieces = pieces_of(plan);
    if (pieces_seek(&pieces, first - 1) && (int64_t)pieces.at.time_ms < time_ms)
        time_ms = (int64_t)pieces.at.time_ms;
    if (plan->expired_ms < time_ms) plan->expired_ms = time_ms;
    if (plan->newest_ms < time_ms) plan->newest_ms = time_ms;
}

/* Read the chat's new records into the `stored` table. Records up to seq `replaced` were removed by
 * --replace, so they do not count as expired, and their messages are imported again. */
static int read_records(struct plan *plan, seq_t replaced)
{
    struct scan_state reading = {.plan = plan, .pieces = pieces_of(plan)};
    struct db_scan *scan = scan_records(plan->task, plan->chat);
    seq_t known = plan->acknowledged > replaced ? plan->acknowledged : replaced;
    if (plan->scanned > 0) scan->query.from = plan->scanned + 1;
    scan->query.to = INT64_MAX;
    for (struct record_view record; scan_next_record(scan, &record);) {
        if (record.seq > plan->scanned + 1 && record.seq > known + 1)
            note_expired(plan, record.seq, record.time_ms);
        add_record(&reading, &record);
        plan->scanned = record.seq;
        output_progress("comparing with a chat that exists: %" PRIu64 " of %" PRIu64 " events",
                        record.seq, scan->query.head.last);
    }
    const struct stream_head *head = &scan->query.head;
    if (scan->err != 0 || head->first <= plan->scanned + 1) return scan->err;
    if (head->first > known + 1) note_expired(plan, head->first, head->time_ms);
    plan->scanned = head->first - 1;
    return 0;
}

/* ---- matching archive messages to records ---- */

/* Queries that find the stored record for a pending message, from most to least exact. Each query
 * is tried for all messages before the next one is used.
 *
 * ?1 is the message's time, ?2 its author, and ?3 the hash of its text. ?4 says whether it is a
 * thread reply, which distinguishes a reply from its copy in the channel.
 *
 * Some queries accept a different author, because the user may have another id now, or version 0.2
 * may have attributed a webhook's post to a user. A message that was edited has the hash 0. */
static const char *const RULES[] = {
    "SELECT seq, erased FROM stored WHERE unmatched AND at = ?1 AND user = ?2 AND hash = ?3"
    " AND listed = ?4 ORDER BY seq",
    "SELECT seq, erased FROM stored WHERE unmatched AND at = ?1 AND user = ?2 ORDER BY seq",
    "SELECT seq, erased FROM (SELECT * FROM stored WHERE unmatched AND at = ?1 LIMIT 100)"
    " WHERE hash IN (?3, 0) AND NOT erased OR user = '' OR ?2 GLOB '" BOT_ID "*'",
    "SELECT seq, erased FROM stored WHERE unmatched AND clamped AND user = ?2 AND hash = ?3"
    " AND at < ?1",
    /* A deleted record has only a range of possible times, and the remaining queries match by that
     * range. The next query pairs messages with records one to one, in order. The ranges are
     * consecutive, so only the first range with latest >= ?1 can contain ?1. */
    "SELECT seq, 1 FROM (SELECT * FROM stored WHERE unmatched AND user = ?2 AND latest >= ?1"
    " ORDER BY latest, seq LIMIT 100) WHERE earliest <= ?1",
    "SELECT -seq, 1 FROM stored WHERE user IN (?2, '') AND latest = ?1",
    "SELECT -seq, 1 FROM (SELECT * FROM stored INDEXED BY stored_ranges WHERE user = ?2"
    " AND earliest < latest AND latest >= ?1 ORDER BY latest, seq LIMIT 1) WHERE earliest <= ?1",
    "SELECT -seq, 1 FROM (SELECT * FROM stored INDEXED BY stored_ranges WHERE user = ''"
    " AND earliest < latest AND latest >= ?1 ORDER BY latest, seq LIMIT 1) WHERE earliest <= ?1",
    "SELECT -seq, 1 FROM (SELECT * FROM stored WHERE unmatched AND latest >= ?1"
    " AND ?2 GLOB '" BOT_ID "*' ORDER BY latest, seq LIMIT 100) WHERE earliest <= ?1",
};

/* Match the pending messages between `from_ms` and `to_ms` with one query from RULES. The query
 * returns a negative seq if the record may match any number of messages. Returns whether any
 * message is still unmatched. */
static bool apply_rule(struct plan *plan, const char *rule, int64_t from_ms, int64_t to_ms)
{
    enum { ROW, AT, USER, HASH, THREADED };
    struct stage *stage = plan->stage;
    sqlite3_stmt *message =
        stage_query(stage,
                    "SELECT n, p.at, user, hash, threaded FROM plan p INDEXED BY plan_at"
                    " CROSS JOIN events e"
                    " ON e.rowid = event WHERE p.at BETWEEN ? AND ? AND state = 0 AND p.kind = ?",
                    "iii", from_ms, to_ms, (int64_t)EVENT_MSG);
    bool left = false;
    while (stage_row(stage, message)) {
        sqlite3_stmt *record =
            stage_query(stage, rule, "isii", (int64_t)sqlite3_column_int64(message, AT),
                        stage_text(message, USER), (int64_t)sqlite3_column_int64(message, HASH),
                        (int64_t)sqlite3_column_int(message, THREADED));
        output_progress("comparing with a chat that exists: matching its messages");
        bool found = stage_row(stage, record);
        left |= !found;
        if (!found) continue;
        int64_t seq = sqlite3_column_int64(record, 0);
        int64_t state = sqlite3_column_int(record, 1) ? PLAN_DELETED : PLAN_PRESENT;
        (void)sqlite3_reset(record);
        stage_do(stage, "UPDATE plan SET state = ?, seq = abs(?) WHERE n = ?", "iii", state, seq,
                 (int64_t)sqlite3_column_int64(message, ROW));
        stage_do(stage, "UPDATE stored SET unmatched = 0 WHERE seq = ?", "i", seq);
    }
    return left;
}

/* Match the records after seq `after` to pending messages. Only messages in those records' time
 * range are compared, so this is cheap when there are few new records. */
static void match(struct plan *plan, seq_t after)
{
    sqlite3_stmt *row = stage_query(plan->stage,
                                    "SELECT min(coalesce(earliest, at)),"
                                    " max(iif(clamped, ?, coalesce(latest, at)))"
                                    " FROM stored NOT INDEXED WHERE seq > ? AND unmatched",
                                    "ii", INT64_MAX, (int64_t)after);
    if (!stage_row(plan->stage, row) || sqlite3_column_type(row, 0) == SQLITE_NULL) return;
    int64_t from_ms = sqlite3_column_int64(row, 0), to_ms = sqlite3_column_int64(row, 1);
    bool left = true;
    for (size_t i = 0; i < ARRAY_COUNT(RULES) && left; i++)
        left = apply_rule(plan, RULES[i], from_ms, to_ms);
}

/* ---- the conditions of writing ---- */

/* An erasure marks the user first, and then rewrites CHAT_IMPORT_FENCE in each chat. So either this
 * sees the mark, or the erasure sees all that is written with the fence's current version. */
static int find_erased(struct plan *plan)
{
    struct task *task = plan->task;
    const struct task_block *mark = task_mark(task);
    sqlite3_stmt *user = stage_query(
        plan->stage,
        "SELECT user FROM plan UNION SELECT id FROM roster EXCEPT SELECT id FROM erased", "");
    for (size_t count = DB_PARALLEL_MAX; count == DB_PARALLEL_MAX; task_free_since(task, mark)) {
        struct store_query *queries = task_alloc(task, DB_PARALLEL_MAX * sizeof(*queries));
        int errs[DB_PARALLEL_MAX];
        for (count = 0; count < DB_PARALLEL_MAX && stage_row(plan->stage, user); count++)
            queries[count] = query_attributes(db_name(task, USER_STREAM, sql_text(user, 0)),
                                              slice_str(USER_ERASED), 1);
        if (count > 0) db_query_all(task, queries, errs, count);
        for (size_t i = 0; i < count; i++) {
            if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];
            if (errs[i] == 0 && queries[i].rows_count > 0)
                stage_do(plan->stage, "INSERT OR IGNORE INTO erased VALUES(?)", "b",
                         slice_from(queries[i].stream, strlen(USER_STREAM)));
        }
    }
    return 0;
}

/* Messages that are too old for the retention policy are not added to a chat that is in use.
 * Appended after newer events, they would stay until those expire. */
static int read_policy(struct plan *plan, struct slice policy)
{
    struct item_view own = find_item(policy, slice_str(KEEP_MS));
    uint64_t keep_ms = keep_number(own.value);
    int err = own.version == 0 ? retention_default_of(plan->task, plan->chat, &keep_ms) : 0;
    if (keep_ms > 0) plan->too_old_ms = env_wall_ms(plan->task->env) - (int64_t)keep_ms;
    return err;
}

static int read_guards(struct plan *plan, struct slice steps)
{
    enum { POLICY_KEYS_MAX = 16 };
    struct slice policy;
    uint64_t fence = find_item(steps, slice_str(CHAT_IMPORT_FENCE)).version;
    int err = db_list(plan->task, plan->chat, slice_str(KEEP_PREFIX), POLICY_KEYS_MAX, &policy);
    if (err != 0) return err;
    uint64_t hold = find_item(policy, slice_str(KEEP_HOLD)).version;
    if (plan->guarded && fence == plan->fence_version && hold == plan->hold_version) return 0;
    plan->guarded = true;
    plan->fence_version = fence;
    plan->hold_version = hold;
    plan->too_old_ms = 0;
    if (plan->extends && hold == 0) err = read_policy(plan, policy);
    return err != 0 ? err : find_erased(plan);
}

void stored_guard(const struct plan *plan, struct db_txn *txn)
{
    db_if_version(txn, slice_str(CHAT_IMPORT_FENCE), plan->fence_version);
    db_if_version(txn, slice_str(KEEP_HOLD), plan->hold_version);
}

static void read_applied(struct plan *plan, struct item_view item)
{
    struct reader r = reader_of(item.value);
    if (item.version == 0) return;
    plan->applied.version = item.version;
    plan->applied.time_ms = (int64_t)read_u64(&r);
    plan->applied.kind = read_u8(&r);
    plan->applied.closing = read_u8(&r) != 0;
}

static int sync_stream(struct plan *plan)
{
    struct slice steps;
    struct item_view times;
    seq_t before = plan->scanned;
    int err = db_list(plan->task, plan->chat, slice_str(CHAT_IMPORT), CHAT_IMPORT_KEYS_MAX, &steps);
    if (err == 0) err = db_get(plan->task, plan->chat, slice_str(KEEP_TIMES), &times);
    if (err != 0) return err;
    struct item_view replaced = find_item(steps, slice_str(CHAT_IMPORT_REPLACED));
    if (replaced.version != plan->replaced_version) return ERR_DIVERGED;
    plan->live = find_item(steps, slice_str(CHAT_IMPORT_WHOLE)).version != 0;
    plan->times->len = 0;
    buf_append(plan->times, times.value);
    read_applied(plan, find_item(steps, slice_str(CHAT_IMPORT_APPLIED)));
    err = read_guards(plan, steps);
    if (err == 0)
        err = read_records(plan, replaced.value.len == 8 ? get_u64(replaced.value.data) : 0);
    if (err == 0) match(plan, before);
    return err != 0 ? err : plan->stage->err;
}

int stored_sync(struct plan *plan)
{
    const struct task_block *mark = task_mark(plan->task);
    int err = plan->ignore_stream ? 0 : sync_stream(plan);
    task_free_since(plan->task, mark);
    return err;
}
