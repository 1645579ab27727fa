/* admin/import/emails.h -- reads the CSV file of `parley import --emails`, which supplies email
 * addresses for the archive's users.
 *
 * Each row identifies a user by id or username. Display names are never matched, because users can
 * choose any display name. See email_columns.h for how the columns are chosen.
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_EMAILS_H_
#define ADMIN_IMPORT_EMAILS_H_

#include "admin/import/stage.h"
#include "chatd/proto/charset.h"

/* Store the file's addresses in the `supplied` column of the staged users, and report the rows that
 * cannot be used. Returns 0, or an exit code after printing an error. */
MUST_CHECK int emails_read(struct stage *stage, const char *path, struct charset charset);

/* The import report gives this reason for ignoring a row if the user already has another
 * address. */
#define EMAILS_UNUSED "rows of the --emails file for users who already have another address"

#endif /* ADMIN_IMPORT_EMAILS_H_ */
