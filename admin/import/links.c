/* admin/import/links.c -- see links.h. */
#include "admin/import/links.h"

#include "chatd/db/chat_codec.h"
#include "chatd/proto/out.h"
#include "chatd/slack/document.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

enum {
    /* Replacements can make a text longer. This much still fits into a body with JSON's escapes. */
    TEXT_BYTES_MAX = STAGE_TEXT_BYTES_MAX + 2000,
    CHANNELS_MAX = 20, /* In one message, as in the web client. */
    FRACTION_DIGITS = 6,
    MATTERMOST_ID_BYTES = 26,
};

/* A URL that leads into Slack or Mattermost. */
struct source_link {
    struct slice url;
    struct slice chat; /* Its key. Empty if the URL has none. */
    char ts[24];       /* The key of a message, or empty. */
    int64_t at_ms;
};

/* ---- finding links ---- */

size_t links_skip_code(struct slice text, size_t at)
{
    size_t start = at;
    if (slice_starts(slice_from(text, at), MARKDOWN_ESCAPE "`"))
        return at + strlen(MARKDOWN_ESCAPE "`");
    while (byte_at(text, start) == '`')
        start++;
    for (size_t i = start, run = 0; start > at && i < text.len; i++) {
        run = byte_at(text, i) == '`' ? run + 1 : 0;
        if (run == start - at && byte_at(text, i + 1) != '`') return i + 1;
    }
    return start;
}

/* The paths are archives/CHAT/pDIGITS, messages/CHAT/pDIGITS and client/TEAM/CHAT. A reply's link
 * also names its thread, which the archive says as well. */
static bool parse_slack(struct slice host, struct slice path, struct source_link *link)
{
    static const char *const OTHERS[] = {"files", "files-pri", "docs", "canvas", "lists", "team"};
    struct slice kind = slice_split(&path, '/'), digits;
    uint64_t micros;
    if (!source_is_slack_host(host)) return false;
    for (size_t i = 0; i < ARRAY_COUNT(OTHERS); i++)
        if (slice_is(kind, OTHERS[i])) return true;
    if (slice_is(kind, "client"))
        (void)slice_split(&path, '/');
    else if (!slice_is(kind, "archives") && !slice_is(kind, "messages"))
        return false;
    link->chat = slice_split(&path, '/');
    if (path.len == 0) return true;
    if (slice_after(slice_split(&path, '/'), "p", &digits) && digits.len < sizeof(link->ts) - 4 &&
        slice_number(digits, &micros)) {
        snprintf(link->ts, sizeof(link->ts), "%" PRIu64 ".%0*" PRIu64, micros / 1000000,
                 FRACTION_DIGITS, micros % 1000000);
        link->at_ms = (int64_t)(micros / 1000);
    } else {
        link->chat.len = 0;
    }
    return true;
}

/* The paths are TEAM/channels/NAME and TEAM/pl/ID. An export has neither the server's address nor
 * the ids of posts. */
static bool parse_mattermost(struct import *import, struct slice path, struct source_link *link)
{
    struct slice team = slice_split(&path, '/'), kind = slice_split(&path, '/');
    if (slice_is(kind, "pl")) return path.len == MATTERMOST_ID_BYTES;
    if (!slice_is(kind, "channels")) return false;
    sqlite3_stmt *row = stage_query(
        &import->stage, "SELECT key FROM chats WHERE key = ? || '/' || ?", "bb", team, path);
    if (stage_row(&import->stage, row)) link->chat = sql_text(row, 0);
    return link->chat.len > 0;
}

/* Find the next link outside code, and move *at to its end. */
static bool next_link(struct import *import, struct slice text, size_t *at,
                      struct source_link *link)
{
    while (*at < text.len) {
        size_t start = *at, end = links_skip_code(text, start);
        struct slice rest = slice_from(text, start);
        *at = end > start ? end : start + 1;
        if (!slice_starts(rest, "https://") && !slice_starts(rest, "http://")) continue;
        while (is_alnum(byte_at(text, end)) || is_one_of(byte_at(text, end), "-_.~/?&=%;#+:@"))
            end++;
        while (is_one_of(byte_at(text, end - 1), "_.~?;:"))
            end--;
        *at = end;
        *link = (struct source_link){.url = slice_range(text, start, end)};
        rest = link->url;
        struct slice path = slice_split(&rest, '?');
        (void)slice_split(&path, '/');
        (void)slice_split(&path, '/');
        struct slice host = slice_split(&path, '/');
        if (import->source->is_slack ? parse_slack(host, path, link)
                                     : parse_mattermost(import, path, link))
            return true;
    }
    return false;
}

/* Return the row of the link's chat, with its key and its id, or NULL. Old Slack links have a name
 * instead of the key. Those are not looked up, because they may lead to another workspace. */
static sqlite3_stmt *find_chat(struct stage *stage, const struct source_link *link)
{
    sqlite3_stmt *row =
        stage_query(stage, "SELECT key, id FROM chats WHERE key = ?", "b", link->chat);
    return link->chat.len > 0 && stage_row(stage, row) ? row : nullptr;
}

bool links_find_targets(struct import *import)
{
    struct stage *stage = &import->stage;
    bool found = false;
    sqlite3_stmt *event = stage_query(
        stage, "SELECT text FROM events INDEXED BY events_links WHERE links IS NOT NULL", "");
    while (stage_row(stage, event)) {
        struct source_link link;
        import->has_links = true;
        for (size_t at = 0; next_link(import, sql_text(event, 0), &at, &link);) {
            sqlite3_stmt *chat = find_chat(stage, &link);
            found |= chat != nullptr;
            if (chat != nullptr && link.ts[0] != '\0')
                stage_do(stage, "INSERT OR IGNORE INTO targets(chat, key, at) VALUES(?, ?, ?)",
                         "ssi", stage_text(chat, 0), link.ts, link.at_ms);
        }
    }
    return found;
}

void links_set_chat_id(struct stage *stage, const char *key, struct slice id)
{
    stage_do(stage, "UPDATE chats SET id = ? WHERE key = ?", "bs", id, key);
}

/* ---- replacing links ---- */

/* Look for the targets in the chat that is being written: all of them, or the one with this key. A
 * target that is not in the archive may be stored, if an export covers only a range of dates. */
static void locate_targets(struct plan *plan, const char *key)
{
    stage_do(plan->stage,
             "UPDATE targets SET (seq, root) = ("
             " SELECT p.seq, coalesce(iif(s.listed, s.ref, NULL), p.root) FROM plan p"
             "  LEFT JOIN stored s ON s.seq = p.seq WHERE p.key = targets.key AND state IN (?3, ?4)"
             " UNION ALL SELECT seq, iif(listed, ref, NULL) FROM stored"
             "  WHERE at = targets.at AND unmatched AND NOT erased)"
             " WHERE chat = ?1 AND key BETWEEN coalesce(?2, '') AND coalesce(?2, 'z')",
             "ssii", plan->key, key, (int64_t)PLAN_SENT, (int64_t)PLAN_PRESENT);
}

/* Append the URL in Parley, as chatd/js/base/ids.js writes it. Returns false if it is unknown,
 * or leads to another direct chat, whose id would reveal who talked to whom. */
static bool put_url(struct plan *plan, const struct source_link *link, struct buf *out)
{
    struct stage *stage = plan->stage;
    sqlite3_stmt *chat = find_chat(stage, link), *message = nullptr;
    if (chat == nullptr || sql_text(chat, 1).len == 0) return false;
    struct slice users[2];
    bool here = slice_is(sql_text(chat, 0), plan->key);
    if (!here && chat_parse(sql_text(chat, 1), &users[0], &users[1]) == CHAT_DIRECT) return false;
    if (link->ts[0] != '\0') {
        if (!plan->relinking && here) locate_targets(plan, link->ts);
        message =
            stage_query(stage, "SELECT seq, root FROM targets WHERE chat = ? AND key = ? AND seq",
                        "ss", stage_text(chat, 0), link->ts);
        if (!stage_row(stage, message)) return false;
    }
    buf_printf(out, "%s" CHAT_IN_URL, plan->import->page);
    buf_percent(out, sql_text(chat, 1), "/");
    if (message != nullptr && sqlite3_column_int64(message, 1) != 0)
        buf_printf(out, "&th=%s", stage_text(message, 1));
    if (message != nullptr) buf_printf(out, "&s=%s", stage_text(message, 0));
    return true;
}

static void replace(struct plan *plan, struct slice text, bool report, struct buf *out)
{
    struct source_link link;
    size_t copied = 0;
    for (size_t at = 0; next_link(plan->import, text, &at, &link); copied = at) {
        buf_append(out, slice_range(text, copied, at - link.url.len));
        size_t before = out->len;
        if (put_url(plan, &link, out) && out->len + text.len - at <= TEXT_BYTES_MAX) continue;
        out->len = before;
        buf_append(out, link.url);
        /* The query of a file's URL can hold a token. */
        if (report)
            stage_remark(plan->stage, "kept", "links to direct chats, or to what was not imported",
                         task_copy(plan->task, slice_split(&link.url, '?')).data);
    }
    buf_append(out, slice_from(text, copied));
}

int64_t links_replace(struct plan *plan, struct slice text, struct buf *out)
{
    replace(plan, text, false, out);
    return links_left(buf_bytes(out));
}

int64_t links_left(struct slice text)
{
    int64_t count = 0;
    for (const char *at; text.len > 0 && (at = memmem(text.data, text.len, SLACK_IN_URL,
                                                      strlen(SLACK_IN_URL))) != nullptr;
         count++)
        text = slice_from(text, (size_t)(at + 1 - (const char *)text.data));
    return count;
}

/* The name is the one that the text has, which is not always the title: see markup.c. */
void links_write_channels(struct stage *stage, struct slice text, const char *keys, struct buf *out)
{
    struct buf plain = {0};
    markdown_unescape(text, &plain);
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT json_group_array(json_object('c', id, 'name', name)) FROM (SELECT DISTINCT c.id,"
        "  n.value AS name FROM json_each(?1) k CROSS JOIN chats c ON c.key = k.value"
        "  CROSS JOIN json_each(json_array(title, substr(title, instr(title, ': ') + 2),"
        "   substr(c.key, instr(c.key, '/') + 1))) n"
        "  WHERE c.id != '' AND n.value != '' AND instr(?2, '#' || n.value) LIMIT ?3)",
        "sbi", keys, buf_bytes(&plain), (int64_t)CHANNELS_MAX);
    if (stage_row(stage, row) && !slice_is(sql_text(row, 0), "[]")) {
        out_key(out, "channels");
        out_raw(out, sql_text(row, 0));
    }
    buf_free(&plain);
}

/* ---- the remaining links ---- */

/* A stored message is edited only if it has the archive's text, because a match by time and author
 * can be wrong. The exception is a short message that was edited, here (hash 0) or in the archive.
 * For that, decide_relink compares the edits. A long one may have been split elsewhere. */
void links_note_chat(struct plan *plan)
{
    links_set_chat_id(plan->stage, plan->key, plan->chat);
    locate_targets(plan, nullptr);
    stage_do(plan->stage,
             "INSERT INTO linking SELECT ?1, event, p.seq, p.user,"
             " iif(state = ?3 OR s.hash = e.hash"
             "   OR e.key IS NOT NULL AND length(CAST(text AS BLOB)) < ?5 AND (s.hash = 0"
             "    OR EXISTS (SELECT 1 FROM events WHERE rowid = event + 1 AND kind = ?6)),"
             "  coalesce(p.links_left, (SELECT links_left FROM stored WHERE ref = p.seq"
             "   AND ref != 0 AND kind = ?6 ORDER BY seq DESC), s.links_left), 0)"
             " FROM plan p CROSS JOIN events e ON e.rowid = event"
             " LEFT JOIN stored s ON s.seq = p.seq"
             " WHERE p.kind = ?2 AND state IN (?3, ?4) AND links IS NOT NULL",
             "siiiii", plan->key, (int64_t)EVENT_MSG, (int64_t)PLAN_SENT, (int64_t)PLAN_PRESENT,
             (int64_t)STAGE_TEXT_BYTES_MAX / 2, (int64_t)EVENT_EDIT);
}

static void report_unknown_channels(struct stage *stage, const char *keys)
{
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT DISTINCT value FROM json_each(?) j"
        " WHERE NOT EXISTS (SELECT 1 FROM chats c WHERE c.key = j.value AND c.id != '')",
        "s", keys);
    while (stage_row(stage, row))
        stage_remark(stage, "kept", "references to channels that were not imported",
                     stage_text(row, 0));
}

bool links_plan_edits(struct plan *plan)
{
    enum { EVENT, SEQ, USER, LEFT, TEXT, AT, CHANNELS, PLACE };
    struct stage *stage = plan->stage;
    const struct task_block *mark = task_mark(plan->task);
    bool any = false;
    sqlite3_stmt *row =
        stage_query(stage,
                    "SELECT event, seq, user, links_left, text, at, links, file, line"
                    " FROM linking l CROSS JOIN events e ON e.rowid = event"
                    " WHERE l.chat = ? ORDER BY seq",
                    "s", plan->key);
    for (; stage_row(stage, row); task_free_since(plan->task, mark)) {
        struct buf *text = task_buf(plan->task);
        stage_place_from(stage, row, PLACE);
        replace(plan, sql_text(row, TEXT), true, text);
        report_unknown_channels(stage, stage_text(row, CHANNELS));
        int64_t left = links_left(buf_bytes(text));
        if (left >= sqlite3_column_int64(row, LEFT)) continue;
        any = true;
        stage_do(stage,
                 "INSERT INTO plan(event, at, kind, user, state, seq) VALUES(?, ?, ?, ?, ?, ?)",
                 "iiisii", (int64_t)sqlite3_column_int64(row, EVENT),
                 (int64_t)sqlite3_column_int64(row, AT), (int64_t)EVENT_MSG, stage_text(row, USER),
                 (int64_t)PLAN_PRESENT, (int64_t)sqlite3_column_int64(row, SEQ));
        /* If the archive has an edit of the message, it is staged directly after it. */
        stage_do(stage,
                 "INSERT INTO plan(event, at, kind, user, parent, links_left)"
                 " SELECT event + EXISTS (SELECT 1 FROM events WHERE rowid = event + 1"
                 "  AND kind = ?1), at, ?1, user, n, ?2 FROM plan WHERE n = last_insert_rowid()",
                 "ii", (int64_t)EVENT_EDIT, left);
    }
    return any;
}

void links_report_conflicts(struct plan *plan)
{
    stage_do(plan->stage,
             "INSERT INTO remarks SELECT 'kept', 'links in messages that cannot be changed here',"
             " '', NULL, e.file, line FROM plan CROSS JOIN events e ON e.rowid = event"
             " WHERE state IN (?, ?)",
             "ii", (int64_t)PLAN_CONFLICT, (int64_t)PLAN_REFUSED);
}
