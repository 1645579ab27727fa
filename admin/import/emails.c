/* admin/import/emails.c -- see emails.h. */
#include "admin/import/emails.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/cli/output.h"
#include "admin/import/csv.h"
#include "chatd/accounts/login.h"
#include "chatd/mail/mail.h"
#include "log/base/bytes.h"

enum { FILE_MIB_MAX = 64, HEADING_BYTES = 32, NO_COLUMN = -1 };

struct mapping {
    struct stage *stage;
    const char *path;
    int email, id, username; /* Columns, from the header. */
    bool any_address;        /* The rows before the first address are titles or the header. */
};

static bool is_address(const char *text)
{
    return strlen(text) <= LOGIN_BYTES_MAX && mail_address_good(slice_str(text));
}

/* ---- columns ---- */

/* The first column whose heading is one of these words, ignoring case and all but letters. */
static int find_column(const struct csv_row *row, const char *words)
{
    for (unsigned i = 0; i < row->count; i++) {
        char heading[HEADING_BYTES + 2] = " ";
        size_t len = 1;
        for (const char *at = row->cells[i]; *at != '\0' && len < HEADING_BYTES; at++)
            if (isalpha((unsigned char)*at)) heading[len++] = (char)tolower((unsigned char)*at);
        heading[len] = ' ';
        if (strstr(words, heading) != NULL) return (int)i;
    }
    return NO_COLUMN;
}

static bool read_header(struct mapping *mapping, const struct csv_row *row)
{
    int email = find_column(row, " email mail emailaddress mailaddress address workemail ");
    if (email == NO_COLUMN) return false;
    mapping->email = email;
    mapping->id = find_column(row, " userid memberid slackid slackuserid slackmemberid ");
    mapping->username = find_column(row, " username user login slackusername slackuser ");
    if (mapping->id == NO_COLUMN && mapping->username == NO_COLUMN)
        mapping->id = find_column(row, " id ");
    return true;
}

static const char *cell_at(const struct csv_row *row, int column)
{
    return column == NO_COLUMN ? "" : row->cells[column];
}

static const char *address_of(const struct mapping *mapping, const struct csv_row *row)
{
    for (unsigned i = 0; i < row->count && mapping->email == NO_COLUMN; i++)
        if (row->cells[i][0] != '\0' && strchr(row->cells[i] + 1, '@')) return row->cells[i];
    return cell_at(row, mapping->email);
}

static const char *user_of(const struct mapping *mapping, const struct csv_row *row,
                           const char *address)
{
    bool named = mapping->id != NO_COLUMN || mapping->username != NO_COLUMN;
    for (unsigned i = 0; i < row->count && !named; i++)
        if (row->cells[i] != address && row->cells[i][0] != '\0') return row->cells[i];
    const char *id = cell_at(row, mapping->id);
    return id[0] != '\0' ? id : cell_at(row, mapping->username);
}

/* ---- rows ---- */

/* A row of key, bot and supplied; NULL unless exactly one user matches. */
static sqlite3_stmt *find_user(struct stage *stage, const char *user)
{
    sqlite3_stmt *row =
        stage_ask(stage, "SELECT key, bot, supplied FROM people WHERE key = ?", "s", user);
    if (user[0] == '\0') return NULL;
    if (stage_row(stage, row)) return row;
    row = stage_ask(stage,
                    "SELECT key, bot, supplied FROM people WHERE username = ? COLLATE NOCASE"
                    " GROUP BY username COLLATE NOCASE HAVING count(*) = 1",
                    "s", user + (user[0] == '@'));
    return stage_row(stage, row) ? row : NULL;
}

/* Returns why the row cannot be used, or NULL. */
static const char *supply(struct stage *stage, const char *user, const char *address)
{
    sqlite3_stmt *person = find_user(stage, user);
    if (person == NULL) return "rows of the --emails file that match no user id or username";
    if (sqlite3_column_int(person, 1)) return NULL; /* Slack's member list includes the bots. */
    if (!is_address(address)) return "rows of the --emails file without a valid email address";
    if (sql_text(person, 2).len > 0)
        return strcasecmp(stage_text(person, 2), address) == 0 ? NULL : EMAILS_UNUSED;
    const char *key = stage_text(person, 0);
    if (stage_row(
            stage,
            stage_ask(stage, "SELECT 1 FROM people WHERE key = ?1 AND mail = ?2 COLLATE NOCASE",
                      "ss", key, address)))
        return NULL;
    if (stage_row(stage, stage_ask(stage,
                                   "SELECT 1 FROM people WHERE mail = ?1 COLLATE NOCASE"
                                   " OR supplied = ?1 COLLATE NOCASE",
                                   "s", address)))
        return "rows of the --emails file with another user's address";
    stage_do(stage,
             "UPDATE people SET supplied = ?, supplied_file = ?, supplied_line = ? WHERE key = ?",
             "siis", address, stage->file, stage->line, key);
    return NULL;
}

static void take_row(void *arg, const struct csv_row *row)
{
    struct mapping *mapping = arg;
    char detail[2 * LOGIN_BYTES_MAX];
    if (!mapping->any_address && read_header(mapping, row)) return;
    const char *address = address_of(mapping, row), *user = user_of(mapping, row, address);
    mapping->any_address |= is_address(address);
    if (!mapping->any_address && find_user(mapping->stage, user) == NULL) return;
    stage_place(mapping->stage, mapping->path, row->line);
    const char *reason = supply(mapping->stage, user, address);
    snprintf(detail, sizeof(detail), "%s%s%s", user, user[0] && address[0] ? " " : "", address);
    if (reason != NULL) stage_left_out(mapping->stage, reason, detail);
}

/* Returns why the file cannot be read, or NULL. */
static const char *read_file(const char *path, struct buf *out)
{
    uint8_t chunk[16 * 1024];
    size_t got, bytes_max = (size_t)FILE_MIB_MAX << 20;
    FILE *file = fopen(path, "re");
    if (file == NULL) return strerror(errno);
    do {
        got = fread(chunk, 1, sizeof(chunk), file);
        buf_put(out, chunk, got);
    } while (got == sizeof(chunk) && out->len <= bytes_max);
    const char *why = ferror(file) ? strerror(errno) : NULL;
    (void)fclose(file);
    return out->len > bytes_max ? "the file is larger than 64 MiB" : why;
}

int emails_read(struct stage *stage, const char *path)
{
    struct mapping mapping = {stage, path, NO_COLUMN, NO_COLUMN, NO_COLUMN, .any_address = false};
    struct buf bytes = {0};
    uint64_t line = 0;
    stage_do(stage, "CREATE INDEX people_username ON people(username COLLATE NOCASE)", "");
    stage_do(stage, "CREATE INDEX people_mail ON people(mail COLLATE NOCASE)", "");
    stage_do(stage, "CREATE INDEX people_supplied ON people(supplied COLLATE NOCASE)", "");
    const char *why = read_file(path, &bytes);
    if (why == NULL) why = csv_parse(buf_bytes(&bytes), take_row, &mapping, &line);
    buf_free(&bytes);
    if (why != NULL && line > 0)
        return cli_fail(EXIT_FAILED, "%s: line %" PRIu64 ": %s", path, line, why);
    if (why == NULL && !mapping.any_address)
        why = "no email address found; expected CSV with a user's id or username, and the address";
    return why == NULL ? 0 : cli_fail(EXIT_FAILED, "%s: %s", path, why);
}
