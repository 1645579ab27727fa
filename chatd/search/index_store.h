/* chatd/search/index_store.h -- the SQLite index: the current text of each message, and its words.
 *
 * It is one file in its own folder, and is rebuilt if it is missing, damaged, or from another
 * cluster. Messages and the indexing progress are written in one transaction, so a crash neither
 * loses nor repeats anything.
 *
 * Owns:   the folder, which it locks against other processes.
 * Thread: one at a time. index_reader.h reads concurrently, with its own connections.
 * Errors: as sql.h. After ERR_CORRUPT, close the index. Tests: index_test. */
#ifndef CHATD_SEARCH_INDEX_STORE_H_
#define CHATD_SEARCH_INDEX_STORE_H_

#include "chatd/search/batch.h"
#include "chatd/search/index_key.h"
#include "log/base/codec.h"
#include "log/base/limits.h"

enum {
    /* A message's row id is chat * 2^INDEX_SEQ_BITS + seq, so a chat's rows are adjacent and in
       order. */
    INDEX_SEQ_BITS = 36,
    INDEX_PATH_BYTES = 512,
};

struct index_store;

struct index_store_keys {
    struct data_keys ring;  /* The keys for opening an existing index. */
    struct index_key fresh; /* The key to use if a new index is created. */
};

/* Open or create the index. It is emptied if it is damaged, or is from another cluster or epoch
 * (raft/client/client.h). `keys` is borrowed until return, and may be NULL.
 *
 * Returns ERR_LOCKED if another process uses the folder. Returns ERR_DATA_KEY, without changing
 * anything, if the index's key is missing. */
MUST_CHECK int index_store_open(const char *folder, uint64_t cluster, uint64_t epoch,
                                const struct index_store_keys *keys, struct index_store **out);
/* Write the path of the index file in `folder`. Returns ERR_TOO_BIG if the path is too long. */
MUST_CHECK int index_store_path(const char *folder, char out[INDEX_PATH_BYTES]);
void index_store_close(struct index_store *store); /* Accepts NULL. */
/* Set the size of SQLite's page cache. */
void index_store_set_cache(struct index_store *store, size_t bytes);
/* Delete the index files in `folder`. The index must not be open. */
void index_store_erase(const char *folder);

MUST_CHECK int index_store_progress(struct index_store *store, part_t part,
                                    struct index_progress *out);
MUST_CHECK int index_store_chat(struct index_store *store, struct slice chat,
                                struct index_chat *out);
/* Write a batch, and any batches linked through its `next`, in one transaction. */
MUST_CHECK int index_store_write(struct index_store *store, const struct index_batch *batch);

/* Rebuild requests are numbered (chatd/db/search/control.h). Get or set the number of the request
 * that produced this index. */
enum { INDEX_REQUEST_UNSET = -1 }; /* The index is new. */
int index_store_request(const struct index_store *store);
MUST_CHECK int index_store_set_request(struct index_store *store, int request);
/* Replace the file of `store` with the file of `other`. Afterward, the only valid call on `other`
 * is index_store_close. See index_store_switch for the preconditions and errors. */
MUST_CHECK int index_store_replace(struct index_store *store, struct index_store *other);

/* The words of deleted messages stay in the file until FTS5 merges its segments. This does about 10
 * ms of that work, and returns false if none is left. */
bool index_store_purge(struct index_store *store);

/* ---- changing the key ---- */

/* The index file's key, valid until the file is replaced. */
const struct index_key *index_store_key(const struct index_store *store);
/* Copy the next part of the index to a file encrypted with `key`. A partial copy with a different
 * key id is discarded first. The index may be written between steps, but once *complete is true,
 * index_store_switch must be called immediately. An error discards the copy. */
MUST_CHECK int index_store_copy_step(struct index_store *store, const struct index_key *key,
                                     bool *complete);
void index_store_copy_discard(struct index_store *store); /* Does nothing if there is no copy. */
/* Replace the index with its copy. No other connection may be open. After an error other than
 * ERR_CORRUPT, the index still works. */
MUST_CHECK int index_store_switch(struct index_store *store);
/* Add the file sizes of the index, and of any partial copy, to `usage` under their key ids. */
void index_store_key_usage(const struct index_store *store, struct key_usage *usage);

#endif /* CHATD_SEARCH_INDEX_STORE_H_ */
