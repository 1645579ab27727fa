/* chatd/search/indexer.h -- what happens in the cluster, brought into the index.
 *
 * Of each partition: which streams changed since the entry that the index knows, and the records of
 * each chat from where the index is. It goes on from there after a crash, and begins from nothing
 * when the index is new, or was damaged: then it is made anew.
 *
 *     SCAN -> PLAN -> READ ... -> WRITE -> READ ... -> SCAN       a page of streams after the other
 *                                            `-> REST -> SCAN     all of them: look again soon
 *
 * Owns:   the index on disk (chatd/search/shelf.h), on a lane of its own. Borrows: env, client and
 *         diag, which end after gather_stop.
 * Thread: the loop's. Errors: what fails is retried, a failed write with exponential backoff.
 * Bounds: a batch for each partition, as below, and a read. */
#ifndef CHATD_SEARCH_INDEXER_H_
#define CHATD_SEARCH_INDEXER_H_

#include "chatd/search/lookers.h"
#include "log/env/diag.h"
#include "raft/client/client.h"

enum {
    /* FTS5 sorts all words of a batch, and merges them into the rest: fewer batches cost less. */
    GATHER_BATCH_BYTES = 4 * 1024 * 1024,
    /* The limit per chat and scan once the index is complete, so other chats need not wait. */
    GATHER_TURN_BYTES = 256 * 1024,
};

struct gather;

struct gather_config {
    struct env *env;
    struct client *client;
    struct diag *diag;
    struct lookers *lookers; /* Borrowed: it tells them how far it is. */
    size_t memory_bytes;     /* Half is for batches, and a quarter for SQLite's page cache. */
};

struct gather *gather_create(const struct gather_config *config);
/* Before client_destroy: nothing new is begun. */
void gather_stop(struct gather *gather);
/* When the client is gone. */
void gather_destroy(struct gather *gather);
#endif /* CHATD_SEARCH_INDEXER_H_ */
