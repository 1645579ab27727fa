/* chatd/search/index_copy.h -- copies a live database to a new file with a different encryption
 * key.
 *
 * The copy uses SQLite's online backup, so it includes concurrent writes by the source connection.
 *
 * Owns: the new file, until the caller renames it.
 * Borrows: the source connection, until the copy is complete or destroyed.
 * Thread: the source connection's. Errors: see sql.h. Tests: index_test. */
#ifndef CHATD_SEARCH_INDEX_COPY_H_
#define CHATD_SEARCH_INDEX_COPY_H_

#include "chatd/search/sql.h"

struct index_copy;

/* Start a copy. `path` and `key` need not outlive the call. Returns ERR_NO_SPACE if the copy would
 * fill the disk. */
MUST_CHECK int index_copy_create(sqlite3 *source, const char *path, const struct index_key *key,
                                 struct index_copy **out);
/* Copy the next 1 MiB. Once *complete is true, the file is synced and closed, and no longer
 * receives writes to the source. */
MUST_CHECK int index_copy_step(struct index_copy *copy, bool *complete);
const struct index_key *index_copy_key(const struct index_copy *copy);
/* Free the copy, and delete its file unless the caller has renamed it. Accepts NULL. */
void index_copy_destroy(struct index_copy *copy);

#endif /* CHATD_SEARCH_INDEX_COPY_H_ */
