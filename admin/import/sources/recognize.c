/* admin/import/sources/recognize.c -- find the export in an archive, and detect its format: see
 * source.h.
 *
 * The names of the archive and of the folders around the export do not matter. A Slack export is
 * recognized by its file names, such as users.json. A Mattermost export is a file with any name
 * that begins with a version line. An attachment can look like either kind of export, so the least
 * deeply nested candidate is chosen. */
#include <stdlib.h>

#include "admin/import/source.h"
#include "log/base/bytes.h"

enum {
    HEAD_BYTES = 4096,
    SNIFFED_MAX = 10000, /* The most files to open when looking for a Mattermost export. */
};

struct head {
    char bytes[HEAD_BYTES];
    size_t len;
};

/* Returns NULL, or why the file cannot be read. */
static const char *read_head(struct archive *archive, const char *path, struct head *head)
{
    struct archived entry;
    int64_t got = archived_open(archive, path, &entry);
    if (got == 0) got = archived_read(&entry, (uint8_t *)head->bytes, sizeof(head->bytes));
    head->len = got < 0 ? 0 : (size_t)got;
    archived_close(&entry);
    return got < 0 ? entry.why : NULL;
}

/* Whether the file starts with Mattermost's version line. Zero bytes are ignored, so that a UTF-16
 * export is recognized and gets a specific error later. */
static bool has_version_line(const struct head *head)
{
    char text[HEAD_BYTES + 1];
    size_t len = 0;
    for (size_t i = 0; i < head->len; i++)
        if (head->bytes[i] > ' ' && head->bytes[i] < 0x7f) text[len++] = head->bytes[i];
    text[len] = '\0';
    const char *first = text + (text[0] == '[');
    return starts_with(first, "{\"version\":1}") ||
           (first[0] == '{' && strstr(first, "\"type\":\"version\"") != NULL &&
            strstr(first, "\"version\":") != NULL);
}

/* Advice for a file that is not an export, or NULL if its format is unknown. */
static const char *advice(const struct head *head)
{
    static const struct {
        size_t offset;
        const char *magic, *advice;
    } FORMATS[] = {
        {0, "\x1f\x8b", "the file is compressed with gzip; decompress it first"},
        {0, "BZh", "the file is compressed with bzip2; decompress it first"},
        {0, "\3757zXZ", "the file is compressed with xz; decompress it first"},
        {0, "\x28\xb5\x2f\xfd", "the file is compressed with zstd; decompress it first"},
        {0, "7z\xbc\xaf", "7z archives are not supported; unpack it first"},
        {0, "Rar!", "RAR archives are not supported; unpack it first"},
        {257, "ustar", "tar archives are not supported; unpack it first"},
        {0, "PK\3\4", "this is a zip file inside the archive; import it by itself"},
        {0, "<!DOCTYPE", "this is a web page; the download may have asked for a login"},
        {0, "[", "this may be one file of a Slack export; pass the whole zip file or folder"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(FORMATS); i++) {
        size_t len = strlen(FORMATS[i].magic);
        if (head->len >= FORMATS[i].offset + len &&
            strncasecmp(head->bytes + FORMATS[i].offset, FORMATS[i].magic, len) == 0)
            return FORMATS[i].advice;
    }
    return head->len == 0 ? "the file is empty" : NULL;
}

#define DEPTH "(length(path) - length(replace(path, '/', '')))"
#define FOLDER "rtrim(path, replace(path, '/', ''))"

static void find_slack(struct stage *stage)
{
    stage_do(stage,
             "INSERT OR IGNORE INTO exports(top, depth, lines) SELECT " FOLDER " AS top, " DEPTH
             ", ''"
             " FROM entries u WHERE (path GLOB '*users.json' AND substr(path, length(top) + 1)"
             " IN ('users.json', 'org_users.json')) AND EXISTS (SELECT 1 FROM entries WHERE path IN"
             " (top || 'channels.json', top || 'groups.json', top || 'dms.json',"
             "  top || 'mpims.json') UNION ALL SELECT 1 FROM entries WHERE path > top || 'teams/'"
             "  AND path < top || 'teams0' AND path GLOB '*/channels.json')",
             "");
}

/* Look for Mattermost exports, in order of increasing folder depth. Stop before the depth of any
 * Slack export. After the first match, check only the other files at the same depth. */
static void find_mattermost(struct archive *archive)
{
    struct stage *stage = archive->stage;
    struct head head;
    int64_t depth_max = stage_number(
        stage,
        stage_query(stage, "SELECT coalesce(min(depth) - 1, ?) FROM exports", "i", INT64_MAX));
    sqlite3_stmt *row = stage_query(stage,
                                    "SELECT path, " DEPTH " AS depth, " FOLDER
                                    " FROM entries"
                                    " WHERE depth <= ? ORDER BY 2, path NOT GLOB '*.json*' LIMIT ?",
                                    "ii", depth_max, (int64_t)SNIFFED_MAX);
    while (stage_row(stage, row) && sqlite3_column_int64(row, 1) <= depth_max) {
        if (read_head(archive, stage_text(row, 0), &head) != NULL || !has_version_line(&head))
            continue;
        depth_max = sqlite3_column_int64(row, 1);
        stage_do(stage, "INSERT INTO exports VALUES(?1, ?2, substr(?3, length(?1) + 1))", "sis",
                 stage_text(row, 2), depth_max, stage_text(row, 0));
    }
    (void)sqlite3_reset(row);
}

static bool has_file(struct stage *stage, const char *pattern)
{
    return stage_row(
        stage, stage_query(stage, "SELECT 1 FROM entries WHERE '/' || path GLOB ?", "s", pattern));
}

static int fail_unknown(struct archive *archive)
{
    struct head head;
    if (has_file(archive->stage, "*/chats.jsonl") && has_file(archive->stage, "*/people.jsonl"))
        return archive_fail(archive, "",
                            "this is an export from Parley, which cannot be imported; to bring a "
                            "chat back from a backup, use `parley chat restore`");
    if (has_file(archive->stage, "*/[0-9]*.backup") && has_file(archive->stage, "*/[0-9]*.rows"))
        return archive_fail(archive, "",
                            "this is a Parley backup; use `parley chat restore` for one chat, or "
                            "`parley restore` for the whole cluster");
    sqlite3_stmt *row = stage_query(
        archive->stage,
        "SELECT path, (SELECT count(*) FROM entries), disk IS ? FROM entries ORDER BY " DEPTH
        " LIMIT 1",
        "s", archive->path);
    if (stage_row(archive->stage, row)) {
        const char *path = stage_text(row, 0), *why = read_head(archive, path, &head);
        if (why == NULL && sqlite3_column_int64(row, 1) == 1) why = advice(&head);
        if (why != NULL) return archive_fail(archive, sqlite3_column_int(row, 2) ? "" : path, why);
    }
    return archive_fail(archive, "",
                        "not a Slack export (no users.json with channels.json), and not a "
                        "Mattermost export (no JSON Lines file that starts with a version)");
}

/* Make all paths relative to the export's folder. */
static void strip_root_folder(struct stage *stage, const char *top)
{
    sqlite3_stmt *row = stage_query(
        stage, "SELECT path FROM entries WHERE instr(path, ?) != 1 AND path NOT GLOB '*.DS_Store'",
        "s", top);
    while (stage_row(stage, row)) {
        stage_place(stage, stage_text(row, 0), 0);
        stage_left_out(stage, "files outside the export's folder", stage_text(row, 0));
    }
    /* Rename in two steps, so that a new path cannot collide with one that still has the prefix. */
    stage_do(stage, "DELETE FROM entries WHERE instr(path, ?) != 1", "s", top);
    stage_do(stage, "UPDATE entries SET path = '/' || substr(path, length(?) + 1)", "s", top);
    stage_do(stage, "UPDATE entries SET path = substr(path, 2)", "");
}

/* Report the exports that were not chosen, except for workspaces and attachments of the chosen one.
 */
static void skip_other_exports(struct archive *archive, const char *top, const char *lines)
{
    struct stage *stage = archive->stage;
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT top || lines FROM exports WHERE top || lines != ?1 || ?2 AND instr(top, ?1 || ?3)"
        " != 1 AND '/' || substr(top || lines, iif(instr(top, ?1) = 1, length(?1), 0) + 1)"
        " NOT GLOB '" SLACK_ATTACHMENTS "'",
        "sss", top, lines, lines[0] == '\0' ? "teams/" : "data/");
    for (; stage_row(stage, row); archive->others++) {
        stage_place(stage, stage_text(row, 0), 0);
        stage_skip(stage, STAGED_OTHER, "other exports in the archive", stage_text(row, 0));
    }
}

int source_recognize(struct archive *archive, const struct source **source)
{
    enum { TOP, LINES, RANK };
    struct stage *stage = archive->stage;
    find_slack(stage);
    find_mattermost(archive);
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT top, lines, 2 * depth + (lines NOT IN ('', 'import.jsonl')) FROM exports"
        " ORDER BY 3, 1, 2",
        "");
    if (!stage_row(stage, row)) return stage->err != 0 ? 0 : fail_unknown(archive);
    char *top = mem_string(sql_text(row, TOP)), *lines = mem_string(sql_text(row, LINES));
    int64_t rank = sqlite3_column_int64(row, RANK);
    int rv = 0;
    if (stage_row(stage, row) && sqlite3_column_int64(row, RANK) == rank)
        rv = cli_fail(EXIT_FAILED,
                      "%s has several exports, such as %s%s and %s%s; import one at a time",
                      archive->path, top, lines, stage_text(row, TOP), stage_text(row, LINES));
    if (rv == 0) skip_other_exports(archive, top, lines);
    if (rv == 0 && top[0] != '\0') strip_root_folder(stage, top);
    *source = lines[0] == '\0' ? &SOURCE_SLACK : &SOURCE_MATTERMOST;
    archive->lines = lines;
    free(top);
    return rv;
}
