/* chatd/search/index_reader.h -- runs a search in the SQLite index.
 *
 * Thread: these functions block; one thread at a time for each connection. Errors: as sql.h. */
#ifndef CHATD_SEARCH_INDEX_READER_H_
#define CHATD_SEARCH_INDEX_READER_H_

#include "chatd/search/search.h"

struct index_reader; /* A connection to the index. */

struct index_key;

/* Open a read connection. `path` comes from index_store_path, and `key` is passed to sql_open. */
MUST_CHECK int index_reader_open(const char *path, const struct index_key *key,
                                 struct index_reader **out);
void index_reader_close(struct index_reader *reader);
/* Run a search. After an error, its results are incomplete. */
MUST_CHECK int index_reader_search(struct index_reader *reader, struct search *search);

#endif /* CHATD_SEARCH_INDEX_READER_H_ */
