/* admin/import/emails.c -- see emails.h. */
#include "admin/import/emails.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/cli/output.h"
#include "admin/import/email_columns.h"
#include "chatd/accounts/login.h"
#include "chatd/mail/mail.h"
#include "log/base/bytes.h"

enum { FILE_MIB_MAX = 64, ADDRESS_BYTES = LOGIN_BYTES_MAX + 2 };

struct mapping {
    struct stage *stage;
    const char *path;
    struct email_columns columns;
    /* An email address has been seen. Until then, a row may be a title or the header. */
    bool any_address;
    /* If not NULL, the reason why the whole file is rejected as ambiguous. */
    const char *ambiguity;
    uint64_t line; /* The line on which `ambiguity` was found. */
};

/* ---- cells ---- */

static bool is_address(const char *text)
{
    return strlen(text) <= LOGIN_BYTES_MAX && mail_address_valid(slice_str(text)) &&
           strstr(text, "@.") == NULL && strstr(strchr(text, '@'), "..") == NULL;
}

/* Extract the bare address from a cell. This strips "Name <...>", "mailto:" and trailing periods,
 * which come from copying an address out of an email client or a sentence. */
static void clean_address(const char *cell, char out[ADDRESS_BYTES])
{
    const char *end = cell + strlen(cell), *bracket = strchr(cell, '<');
    if (bracket != NULL && end[-1] == '>' && bracket < strchrnul(cell, '@')) {
        cell = bracket + 1;
        end--;
    }
    if (starts_with(cell, "mailto:")) cell += strlen("mailto:");
    while (end > cell && end[-1] == '.')
        end--;
    snprintf(out, ADDRESS_BYTES, "%.*s", (int)(end - cell), cell);
}

static const char *cell_at(const struct csv_row *row, int column)
{
    return column < 0 ? "" : row->cells[column];
}

/* ---- rows ---- */

/* Look up a staged user by id or username. Returns a row with the columns `key`, `bot`, `supplied`
 * and `username`, or NULL unless exactly one user matches. */
static sqlite3_stmt *find_user(struct stage *stage, const char *user)
{
    if (user[0] == '\0') return NULL;
    sqlite3_stmt *row = stage_query(
        stage, "SELECT key, bot, supplied, username FROM people WHERE key = ?", "s", user);
    if (stage_row(stage, row)) return row;
    row = stage_query(stage,
                      "SELECT key, bot, supplied, username FROM people"
                      " WHERE username = ? COLLATE NOCASE"
                      " GROUP BY username COLLATE NOCASE HAVING count(*) = 1",
                      "s", user + (user[0] == '@'));
    return stage_row(stage, row) ? row : NULL;
}

/* Check a `user` cell whose column is not labeled as ids or usernames. Returns the reason why the
 * cell is ambiguous, or NULL. */
static const char *check_unlabeled(const struct mapping *mapping, const struct csv_row *row,
                                   const char *user)
{
    sqlite3_stmt *person = find_user(mapping->stage, user);
    if (person == NULL) return NULL;
    /* A column with an unrecognized heading may hold display names, for example under "name" in
     * another language. So require an exact match: the person named "Dan" may not be the user
     * "dan". */
    if (mapping->columns.headed != 0) {
        bool exact = user[0] == '@' || slice_is(sql_text(person, 0), user) ||
                     slice_is(sql_text(person, 3), user);
        return exact ? NULL : "the users may be given by display name, which never matches";
    }
    char *key = mem_string(sql_text(person, 0));
    bool another = false;
    for (unsigned i = 0; i < row->count && !another; i++) {
        person = find_user(mapping->stage, row->cells[i]);
        another = person != NULL && !slice_is(sql_text(person, 0), key);
    }
    free(key);
    return another ? "the row names several users" : NULL;
}

/* Record `address` for `user`. Returns NULL, or the reason why the row cannot be used. */
static const char *supply(struct stage *stage, const char *user, const char *address)
{
    sqlite3_stmt *person = find_user(stage, user);
    if (person == NULL) return "rows of the --emails file that match no user id or username";
    /* Ignore bots silently, because Slack's member list includes them. */
    if (sqlite3_column_int(person, 1)) return NULL;
    if (!is_address(address)) return "rows of the --emails file without a valid email address";
    if (sql_text(person, 2).len > 0)
        return strcasecmp(stage_text(person, 2), address) == 0 ? NULL : EMAILS_UNUSED;
    const char *key = stage_text(person, 0);
    if (stage_row(
            stage,
            stage_query(stage, "SELECT 1 FROM people WHERE key = ?1 AND mail = ?2 COLLATE NOCASE",
                        "ss", key, address)))
        return NULL;
    if (stage_row(stage, stage_query(stage,
                                     "SELECT 1 FROM people WHERE mail = ?1 COLLATE NOCASE"
                                     " OR supplied = ?1 COLLATE NOCASE",
                                     "s", address)))
        return "rows of the --emails file with another user's address";
    stage_do(stage,
             "UPDATE people SET supplied = ?, supplied_file = ?, supplied_line = ? WHERE key = ?",
             "siis", address, stage->file, stage->line, key);
    return NULL;
}

/* Return whether the row is a title or the header. If it is the header, remember its columns. */
static bool take_heading(struct mapping *mapping, const struct csv_row *row)
{
    struct email_columns columns = email_columns_of(row);
    for (unsigned i = 0; i < row->count && columns.email == 0; i++)
        if (email_cell(row->cells[i]) || find_user(mapping->stage, row->cells[i]) != NULL)
            return false;
    bool have_header = (mapping->columns.email | mapping->columns.mail_like) != 0;
    if (row->count > 1 && (columns.email != 0 || !have_header)) mapping->columns = columns;
    return true;
}

static void take_row(void *arg, const struct csv_row *row)
{
    struct mapping *mapping = arg;
    struct email_cells cells;
    char address[ADDRESS_BYTES], detail[2 * LOGIN_BYTES_MAX];
    if (mapping->ambiguity != NULL || (!mapping->any_address && take_heading(mapping, row))) return;
    mapping->line = row->line;
    mapping->ambiguity = email_cells_of(&mapping->columns, row, &cells);
    if (mapping->ambiguity != NULL) return;
    const char *user = cell_at(row, cells.user);
    if (!cells.labeled) mapping->ambiguity = check_unlabeled(mapping, row, user);
    if (mapping->ambiguity != NULL) return;

    clean_address(cell_at(row, cells.address), address);
    stage_place(mapping->stage, mapping->path, row->line);
    if (!mapping->any_address && is_address(address) && cells.user >= 0) {
        snprintf(detail, sizeof(detail), "users in column %d and addresses in column %d",
                 cells.user + 1, cells.address + 1);
        stage_remark(mapping->stage, "note", "layout of the --emails file", detail);
        mapping->any_address = true;
    }
    const char *reason = supply(mapping->stage, user, address);
    snprintf(detail, sizeof(detail), "%s%s%s", user, user[0] && address[0] ? " " : "", address);
    if (reason != NULL) stage_left_out(mapping->stage, reason, detail);
}

/* ---- the file ---- */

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

int emails_read(struct stage *stage, const char *path, struct charset charset)
{
    struct mapping mapping = {.stage = stage, .path = path};
    struct buf bytes = {0};
    uint64_t line = 0;
    stage_do(stage, "CREATE INDEX people_username ON people(username COLLATE NOCASE)", "");
    stage_do(stage, "CREATE INDEX people_mail ON people(mail COLLATE NOCASE)", "");
    stage_do(stage, "CREATE INDEX people_supplied ON people(supplied COLLATE NOCASE)", "");
    const char *why = read_file(path, &bytes);
    if (why == NULL) why = csv_parse(buf_bytes(&bytes), charset, take_row, &mapping, &line);
    buf_free(&bytes);
    if (mapping.ambiguity != NULL)
        return cli_fail(EXIT_FAILED,
                        "%s: line %" PRIu64
                        ": %s; keep two columns, with the header username,email",
                        path, mapping.line, mapping.ambiguity);
    if (why != NULL && strcmp(why, CSV_NOT_TEXT) == 0)
        return cli_fail(EXIT_FAILED,
                        "%s: not a text file in %s; save it as CSV in UTF-8, or name its encoding, "
                        "as in --encoding windows-1252 or --encoding utf-16",
                        path, charset.name);
    if (why != NULL && line > 0)
        return cli_fail(EXIT_FAILED, "%s: line %" PRIu64 ": %s", path, line, why);
    if (why == NULL && !mapping.any_address)
        why = "no email address found; expected CSV with a user's id or username, and the address";
    return why == NULL ? 0 : cli_fail(EXIT_FAILED, "%s: %s", path, why);
}
