/* admin/import/email_columns.h -- find the user and the address in a row of the --emails file.
 *
 * Guessing the wrong column would give an account to someone else's mailbox. So a column is used
 * only if its heading says what it holds, or if there is no other candidate.
 *
 * Errors: email_cells_of returns NULL, or a message that says why the file is ambiguous.
 * Thread: any. There is no I/O. */
#ifndef ADMIN_IMPORT_EMAIL_COLUMNS_H_
#define ADMIN_IMPORT_EMAIL_COLUMNS_H_

#include "admin/import/csv.h"

/* What the header row says about the columns. Each field is a bitmask with one bit per column. All
 * fields are zero if the file has no header. */
struct email_columns {
    uint64_t headed;              /* Columns that have a heading. */
    uint64_t email, id, username; /* Columns labeled as email address, user id or username. */
    uint64_t mail_like;           /* Columns whose heading contains "mail". */
    uint64_t name_like;           /* Columns that may hold display names. */
    uint64_t others;              /* Columns about another person, such as a manager. */
};
struct email_columns email_columns_of(const struct csv_row *header);

/* Whether a cell looks like an email address, even an invalid one. */
bool email_cell(const char *cell);

struct email_cells {
    int user, address; /* Column indexes from 0, or -1 if the row has no such cell. */
    bool labeled;      /* The heading of the `user` column says that it holds ids or usernames. */
};
const char *email_cells_of(const struct email_columns *columns, const struct csv_row *row,
                           struct email_cells *out);

#endif /* ADMIN_IMPORT_EMAIL_COLUMNS_H_ */
