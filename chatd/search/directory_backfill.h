/* chatd/search/directory_backfill.h -- the background job that upgrades old directory entries.
 *
 * Entries that were written without normalized words, or with older normalization rules, lack the
 * current search keys (chatd/db/directory.h). Every front-end runs this job once, at startup. It
 * reads both directories, and rewrites only outdated entries. It also fills the lists of
 * administrators, guests and deactivated users, unless they are already complete.
 * Tests: directory_test, console_test. */
#ifndef CHATD_SEARCH_DIRECTORY_BACKFILL_H_
#define CHATD_SEARCH_DIRECTORY_BACKFILL_H_

#include "chatd/worker.h"

extern const struct job DIRECTORY_BACKFILL_JOB;

/* Backfill one directory: DIRECTORY_PEOPLE or DIRECTORY_GROUPS. */
MUST_CHECK int directory_backfill(struct task *task, const char *directory);

#endif /* CHATD_SEARCH_DIRECTORY_BACKFILL_H_ */
