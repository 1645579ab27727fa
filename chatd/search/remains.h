/* chatd/search/remains.h -- checks whether an SQLite search index still contains a text.
 *
 * Scanning the file's bytes is not enough, because a long message is split across pages, and words
 * are prefix-compressed.
 *
 * Thread: any; it blocks. No front-end may be using the folder. Errors: as chatd/search/sql.h.
 * Tests: index_test. */
#ifndef CHATD_SEARCH_REMAINS_H_
#define CHATD_SEARCH_REMAINS_H_

#include "log/crypt/data_keys.h"

struct remains {
    uint64_t messages_count; /* Messages that contain the text, ignoring ASCII case. */
    uint64_t words_count;    /* Words of the text that are indexed although no message has them. */
};

/* Look for `text` in the index. Returns ERR_NOT_FOUND if `folder` has no index, and ERR_DATA_KEY if
 * `keys` lacks the index's key. */
MUST_CHECK int remains_find(const char *folder, const struct data_keys *keys, struct slice text,
                            struct remains *out);

#endif /* CHATD_SEARCH_REMAINS_H_ */
