/* admin/import/report.c -- see report.h.
 *
 * The import counts records twice. It counts them in the staging database, and later counts the
 * outcome of each record. If a record is lost between these steps, the numbers in the summary do
 * not add up. */
#include "admin/import/report.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "log/base/escape.h"

static const struct {
    const char *plural, *singular;
} TYPES[STAGED_TYPES] = {
    [STAGED_USER] = {"users", "user"},
    [STAGED_CHAT] = {"chats", "chat"},
    [STAGED_MEMBER] = {"members", "member"},
    [STAGED_MESSAGE] = {"messages", "message"},
    [STAGED_REACTION] = {"reactions", "reaction"},
    [STAGED_PIN] = {"pins", "pin"},
    [STAGED_FILE] = {"files", "file"},
    [STAGED_OTHER] = {"other", "other"},
};

/* Return clearer wording for a remark. The original wording appears in --json output, so it cannot
 * change. */
static const char *remark_text(const char *value)
{
    static const char *const TEXTS[][2] = {
        {"left out", "skipped"},
        {"made groups", "imported as separate chats"},
        {"bots as members of groups", "bots as members of channels"},
        {"guessed owners of groups that already have an owner",
         "guessed owners of channels that already have an owner"},
        {"direct chats of two who have one here already",
         "direct chats between users who already have one"},
        {"mail addresses that two people have", "email addresses shared by two users"},
        {"chats that exist already, with other messages",
         "chats that already exist with different messages"},
        {"days of chats that the archive does not list",
         "days of messages whose chat is missing from the archive's list of chats"},
        {SKIP_EMOJI, "custom emoji whose images are not in the archive"},
        {"reactions beyond 900 to one message", "reactions over the limit of 900 per message"},
        {SKIP_SYSTEM_MESSAGES, "system messages (joins and the like)"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++)
        if (strcmp(value, TEXTS[i][0]) == 0) return TEXTS[i][1];
    return value;
}

void report_progress(const struct import *import, int64_t done)
{
    int64_t total = import->progress.events_total, chat = import->progress.chat_events;
    done = import->progress.events + (done < chat ? done : chat);
    output_progress("%s: %" PRId64 "%% (chat %" PRIu64 " of %" PRIu64 ")",
                    import->dry_run ? "checking" : "writing", total == 0 ? 0 : 100 * done / total,
                    import->progress.chats, import->progress.chats_total);
}

/* ---- counting ---- */

static void count_skipped(struct import *import)
{
    sqlite3_stmt *row = stage_query(
        &import->stage, "SELECT type, count(*) FROM remarks WHERE type IS NOT NULL GROUP BY 1", "");
    while (stage_row(&import->stage, row))
        import->tally[sqlite3_column_int(row, 0)].skipped = (uint64_t)sqlite3_column_int64(row, 1);
}

void report_count_read(struct import *import)
{
    static const enum staged_type ORDER[] = {STAGED_USER,    STAGED_CHAT, STAGED_MEMBER,
                                             STAGED_MESSAGE, STAGED_FILE, STAGED_REACTION,
                                             STAGED_PIN};
    count_skipped(import);
    for (size_t i = 0; i < STAGED_TYPES; i++)
        import->tally[i].read = import->tally[i].skipped;
    import->tally[STAGED_OTHER].read += (uint64_t)stage_number(
        &import->stage, stage_query(&import->stage, "SELECT count(*) FROM emoji", ""));
    sqlite3_stmt *row =
        stage_query(&import->stage,
                    "SELECT (SELECT count(*) FROM people), (SELECT count(*) FROM chats),"
                    " (SELECT count(*) FROM members), sum(kind = ?1 AND key IS NOT NULL),"
                    " sum(iif(kind = ?1, json_array_length(files), 0)), sum(kind = ?2), sum(kind = "
                    "?3), count(*)"
                    " FROM events",
                    "iii", (int64_t)EVENT_MSG, (int64_t)EVENT_REACT, (int64_t)EVENT_PIN);
    if (!stage_row_with_progress(&import->stage, row, "counting the records")) return;
    for (size_t i = 0; i < ARRAY_COUNT(ORDER); i++)
        import->tally[ORDER[i]].read += (uint64_t)sqlite3_column_int64(row, (int)i);
    import->progress.chats_total = (uint64_t)sqlite3_column_int64(row, 1);
    import->progress.events_total = sqlite3_column_int64(row, (int)ARRAY_COUNT(ORDER));
}

/* ---- the summary ---- */

static json_t *print_tally(const struct import *import)
{
    json_t *records = json_object();
    output_text("\n%-9s %10s %10s %16s %10s\n", "records", "read", "imported", "already present",
                "skipped");
    for (size_t i = 0; i < STAGED_TYPES; i++) {
        const struct tally *tally = &import->tally[i];
        json_object_set_new(
            records, TYPES[i].plural,
            json_pack("{s:o, s:o, s:o, s:o}", "read", json_of_uint(tally->read), "imported",
                      json_of_uint(tally->imported), "present", json_of_uint(tally->present),
                      "skipped", json_of_uint(tally->skipped)));
        if (tally->read == 0) continue;
        output_text("%-9s %10" PRIu64 " %10" PRIu64 " %16" PRIu64 " %10" PRIu64 "\n",
                    TYPES[i].plural, tally->read, tally->imported, tally->present, tally->skipped);
    }
    return records;
}

/* Print one line for each kind of remark, with a count and examples. Returns the same information
 * as JSON. */
static json_t *print_remarks(struct stage *stage)
{
    json_t *remarks = json_array();
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT how, what, count(*), (SELECT group_concat(which, '; ') FROM (SELECT DISTINCT which"
        "  FROM remarks WHERE what = r.what AND which != '' LIMIT 5)) FROM remarks r GROUP BY 1, 2",
        "");
    while (stage_row(stage, row)) {
        const char *how = stage_text(row, 0), *what = stage_text(row, 1);
        json_int_t count = sqlite3_column_int64(row, 2);
        struct slice first = sql_text(row, 3);
        if (json_array_size(remarks) == 0) output_text("\n");
        json_array_append_new(remarks, json_pack("{s:s, s:s, s:I, s:o}", "how", how, "what", what,
                                                 "count", count, "first", json_of_text(first)));
        output_text("%s: %s: %lld%s", remark_text(how), remark_text(what), count,
                    first.len > 0 ? ", such as " : "");
        output_escaped(first);
        output_text("\n");
    }
    return remarks;
}

/* Print the names of the unused fields, and add a row with its count to the report for each.
 * Returns the counts by name. */
static json_t *print_unused_fields(struct import *import)
{
    json_t *counts = json_object(), *found;
    const char *name;
    json_object_foreach(import->archive.fields.unused, name, found)
    {
        json_int_t count = json_integer_value(json_array_get(found, 0));
        output_text("%s", json_object_size(counts) == 0 ? "\nunused fields: " : ", ");
        output_escaped(slice_str(name));
        output_text(" (%lld)", count);
        json_object_set_new(counts, name, json_integer(count));
        stage_do(&import->stage, "INSERT INTO remarks VALUES('unused field', ?, ?, NULL, ?, ?)",
                 "siii", name, (int64_t)count,
                 (int64_t)json_integer_value(json_array_get(found, 1)),
                 (int64_t)json_integer_value(json_array_get(found, 2)));
    }
    if (json_object_size(counts) > 0) output_text("\n");
    return counts;
}

static json_t *print_summary(struct import *import)
{
    const struct tally *chats = &import->tally[STAGED_CHAT], *files = &import->tally[STAGED_FILE];
    output_text("%s from %s: %" PRIu64 " chat%s, %" PRIu64 " message%s, %" PRIu64
                " file%s, %" PRIu64 " account%s\nalready present: %" PRIu64 " chat%s",
                import->dry_run ? "would import" : "imported", import->source->name,
                PLURAL(chats->imported), PLURAL(import->count.messages), PLURAL(files->imported),
                PLURAL(import->count.people_new), PLURAL(chats->present));
    if (import->count.chats_extended > 0)
        output_text(" (%" PRIu64 " with additions)", import->count.chats_extended);
    output_text(", %" PRIu64 " account%s\n", PLURAL(import->count.people_known));
    json_t *records = print_tally(import), *remarks = print_remarks(&import->stage);
    json_t *unused = print_unused_fields(import);
    return json_pack("{s:s, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "source",
                     import->source->name, "chats", json_of_uint(chats->imported), "messages",
                     json_of_uint(import->count.messages), "files", json_of_uint(files->imported),
                     "accounts", json_of_uint(import->count.people_new), "chats_before",
                     json_of_uint(chats->present), "chats_extended",
                     json_of_uint(import->count.chats_extended), "accounts_before",
                     json_of_uint(import->count.people_known), "records", records, "remarks",
                     remarks, "unused_fields", unused);
}

/* ---- the CSV report ---- */

/* Write a CSV cell, guarding against formula injection. Spreadsheets evaluate cells that start with
 * =, +, - or @, so prefix those with an apostrophe. Do the same after each semicolon, because a
 * spreadsheet that splits cells at semicolons ignores our quotes. */
static void put_cell(struct buf *line, struct slice text, char end)
{
    struct buf escaped = {0};
    bool starts = true;
    escape_text(text, &escaped);
    buf_u8(line, '"');
    for (size_t i = 0; i < escaped.len; i++) {
        uint8_t c = escaped.data[i];
        if (starts && (c == '=' || c == '+' || c == '-' || c == '@')) buf_u8(line, '\'');
        if (c == '"') buf_u8(line, '"');
        buf_u8(line, c);
        starts = c == ';' || (starts && (c == ' ' || c == '"'));
    }
    buf_printf(line, "\"%c", end);
    buf_free(&escaped);
}

/* Write the CSV file, with a byte order mark for Excel. Closes `fd`, and returns 0 or an errno. */
static int write_rows(struct stage *stage, int fd)
{
    enum { HOW, TYPE, WHAT, PATH, LINE, WHICH };
    struct buf line = {0};
    FILE *file = fdopen(fd, "w");
    CHECK(file != NULL);
    fputs("\xef\xbb\xbfresult,record,reason,file,line,detail\n", file);
    sqlite3_stmt *row =
        stage_query(stage,
                    "SELECT how, type, what, path, nullif(line, 0), which FROM remarks"
                    " LEFT JOIN places ON places.id = file ORDER BY remarks.rowid",
                    "");
    for (; stage_row(stage, row); line.len = 0) {
        bool typed = sqlite3_column_type(row, TYPE) != SQLITE_NULL;
        put_cell(&line, slice_str(remark_text(stage_text(row, HOW))), ',');
        put_cell(&line, slice_str(typed ? TYPES[sqlite3_column_int(row, TYPE)].singular : ""), ',');
        put_cell(&line, slice_str(remark_text(stage_text(row, WHAT))), ',');
        put_cell(&line, sql_text(row, PATH), ',');
        buf_printf(&line, "%s,", stage_text(row, LINE));
        put_cell(&line, sql_text(row, WHICH), '\n');
        fwrite(line.data, 1, line.len, file);
        output_progress("writing the report");
    }
    buf_free(&line);
    int code = ferror(file) || stage->err != 0 ? EIO : 0;
    return fclose(file) != 0 ? errno : code;
}

static int report_failed(const char *path, int code)
{
    return cli_fail(EXIT_FAILED,
                    "cannot write the report to %s: %s; choose another file with --report", path,
                    strerror(code));
}

int report_check(const struct import *import, const char *path)
{
    struct stat archive, report;
    bool existed = stat(path, &report) == 0;
    if (existed && stat(import->archive.path, &archive) == 0 && archive.st_dev == report.st_dev &&
        archive.st_ino == report.st_ino)
        return cli_fail(EXIT_USAGE, "--report %s would overwrite the archive", path);
    if (existed && S_ISFIFO(report.st_mode)) return 0;
    int fd = open(path, O_WRONLY | O_CLOEXEC | (existed ? 0 : O_CREAT | O_EXCL), 0600);
    if (fd < 0) return report_failed(path, errno);
    close(fd);
    if (!existed) (void)unlink(path);
    return 0;
}

/* Create a report file with a unique name in the current folder, or in the temporary folder if that
 * fails. */
static int create_default(char path[PATH_MAX])
{
    const char *temporary = getenv("TMPDIR");
    const char *folders[] = {".",
                             temporary != NULL && temporary[0] != '\0' ? temporary : "/var/tmp"};
    char now[32];
    struct tm utc;
    time_t now_s = time(NULL);
    int fd = -1;
    strftime(now, sizeof(now), "%Y%m%d-%H%M%S", gmtime_r(&now_s, &utc));
    for (size_t i = 0; i < ARRAY_COUNT(folders) && fd < 0; i++) {
        snprintf(path, PATH_MAX, "%s/import-report-%s-XXXXXX.csv", folders[i], now);
        fd = mkostemps(path, (int)strlen(".csv"), O_CLOEXEC);
    }
    return fd;
}

int report_finish(struct import *import, const char *path)
{
    char chosen[PATH_MAX];
    count_skipped(import);
    json_t *summary = print_summary(import);
    bool named = path[0] != '\0',
         rows = stage_row(&import->stage, stage_query(&import->stage, "SELECT 1 FROM remarks", ""));
    int code = 0;
    fflush(stdout);
    if (named || (rows && !import->dry_run)) {
        int fd = named ? open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)
                       : create_default(chosen);
        code = fd < 0 ? errno : write_rows(&import->stage, fd);
        if (!named) path = chosen;
        if (code == 0) json_object_set_new(summary, "report", json_of_text(slice_str(path)));
        if (code == 0) output_note("parley: wrote the report to %s\n", path);
    }
    if (import->dry_run)
        output_note("parley: this was a dry run, and nothing was imported%s\n",
                    rows && !named ? "; add --report FILE to list the skipped records" : "");
    output_json(summary);
    return code == 0 ? 0 : report_failed(path, code);
}
