/* admin/import/email_columns.c -- see email_columns.h. */
#include "admin/import/email_columns.h"

#include <ctype.h>

#include "log/base/bytes.h"

enum { HEADING_BYTES = 64 };
_Static_assert(CSV_CELLS_MAX <= 64, "a set of columns is a uint64_t");

enum match { EQUALS, CONTAINS };

/* Return a bitmask of the columns whose heading matches one of the space-separated `words`. The
 * match ignores case, ASCII punctuation and spaces. It does not ignore digits or non-ASCII letters,
 * because a heading such as "email 2" may be for someone else's address. */
static uint64_t find_columns(const struct csv_row *row, enum match match, const char *words)
{
    uint64_t found = 0;
    for (unsigned i = 0; i < row->count; i++) {
        char heading[HEADING_BYTES];
        size_t len = 0;
        for (const char *at = row->cells[i]; *at != '\0' && len < HEADING_BYTES; at++)
            if (is_alnum(*at) || !isascii(*at)) heading[len++] = (char)tolower((unsigned char)*at);
        for (struct slice rest = slice_str(words); rest.len > 0;) {
            struct slice word = slice_split(&rest, ' ');
            if ((match == CONTAINS || len == word.len) &&
                memmem(heading, len, word.data, word.len) != NULL)
                found |= 1ULL << i;
        }
    }
    return found;
}

static bool is_filled(const char *cell)
{
    return cell[0] != '\0';
}

bool email_cell(const char *cell)
{
    return is_filled(cell) && strchr(cell + 1, '@') != NULL;
}

static uint64_t cells_where(const struct csv_row *row, bool (*test)(const char *cell))
{
    uint64_t found = 0;
    for (unsigned i = 0; i < row->count; i++)
        if (test(row->cells[i])) found |= 1ULL << i;
    return found;
}

struct email_columns email_columns_of(const struct csv_row *header)
{
    struct email_columns columns = {
        .headed = cells_where(header, is_filled),
        .email = find_columns(header, EQUALS, "email mail emailaddress mailaddress workemail"),
        .id = find_columns(header, EQUALS, "userid memberid slackid slackuserid slackmemberid"),
        .username = find_columns(header, EQUALS, "username slackusername benutzername loginname"),
        .mail_like = find_columns(header, CONTAINS, "mail"),
        .name_like = find_columns(header, CONTAINS, "name display"),
        .others = find_columns(header, CONTAINS, "manager supervisor assistant invite emergency")};
    if (columns.mail_like == 0) columns.email = find_columns(header, EQUALS, "address");
    if (columns.username == 0)
        columns.username = find_columns(header, EQUALS, "user login slackuser handle slackhandle");
    if (columns.id == 0 && columns.username == 0) columns.id = find_columns(header, EQUALS, "id");
    return columns;
}

static bool several(uint64_t columns)
{
    return (columns & (columns - 1)) != 0;
}

static int first_of(uint64_t columns)
{
    return columns == 0 ? -1 : __builtin_ctzll(columns);
}

const char *email_cells_of(const struct email_columns *columns, const struct csv_row *row,
                           struct email_cells *out)
{
    uint64_t filled = cells_where(row, is_filled), address = columns->email;
    if (address == 0) address = columns->mail_like | cells_where(row, email_cell);
    if (several(address) || (address & columns->others))
        return "cannot tell which column has the user's own address";

    bool labeled = (columns->id | columns->username) != 0;
    uint64_t user = (columns->id & filled) ? columns->id : columns->username;
    if (!labeled) user = filled & ~address;
    if (!labeled && columns->headed != 0 && address != 0) {
        user = (filled | columns->headed) & ~(address | columns->name_like | columns->others);
        if (user == 0) return "no column has ids or usernames, and display names never match";
    }
    if (columns->headed != 0 && address != 0 && several(user))
        return "cannot tell which column has the user's id or username";
    *out = (struct email_cells){first_of(user), first_of(address), labeled};
    return NULL;
}
