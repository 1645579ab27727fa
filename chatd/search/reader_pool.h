/* chatd/search/reader_pool.h -- the connections that searches use to read the SQLite index.
 *
 * Owns:   the connections. Borrows: the folder's name.
 * Thread: any. reader_pool_search blocks. Bounds: READERS_MAX connections. */
#ifndef CHATD_SEARCH_READER_POOL_H_
#define CHATD_SEARCH_READER_POOL_H_

#include "chatd/search/index_reader.h"
#include "chatd/search/index_store.h"
#include "log/env/env_uv.h"

enum { READERS_MAX = 16 }; /* Each connection takes 1 to 2 MiB. */

struct reader_pool {
    const char *folder;
    atomic_bool whole;   /* The index is complete and up to date. Set by sqlite_job.c. */
    atomic_bool damaged; /* The index must be rebuilt. */

    uv_mutex_t mutex; /* Guards the remaining fields, which are private. */
    struct index_reader *idle[READERS_MAX];
    unsigned idle_count, open_count;
    uv_cond_t changed; /* Signaled when a pause ends, or a search ends during a pause. */
    bool paused, available;
    struct index_key key;
};

void reader_pool_init(struct reader_pool *readers, const char *folder);
void reader_pool_close(struct reader_pool *readers); /* No search may be running. */

/* Wait for the searches under way and close all connections, so that the file can be replaced. New
 * searches wait until reader_pool_resume. Both are called on the indexer's lane. */
void reader_pool_pause(struct reader_pool *readers);
/* Resume searches. `key` is the index file's key, and is copied. Pass NULL if there is no index. */
void reader_pool_resume(struct reader_pool *readers, const struct index_key *key);

/* Pause searches, and replace the file of `store` with the file of `rebuilt`. If `rebuilt` is NULL,
 * use the store's re-encrypted copy instead. Errors: see index_store_switch. */
MUST_CHECK int reader_pool_switch(struct reader_pool *readers, struct index_store *store,
                                  struct index_store *rebuilt);

/* Run a search. If there is no index yet, there are no hits and search->whole is false. Returns
 * ERR_BUSY if all connections are in use. */
MUST_CHECK int reader_pool_search(struct reader_pool *readers, struct search *search);

#endif /* CHATD_SEARCH_READER_POOL_H_ */
