/* chatd/streams/key_expiry.h -- decides when a stream's idempotency keys and producers expire.
 *
 * The store forgets producers by commit index, not by time. So the stream keeps a few marks, each
 * of which says that all entries up to an index were written before a time. The marks are stored in
 * the stream itself, so that they stay true after a restore.
 *
 * `query` is a completed app_info_query, and `rejected_count` is from the stream's catalog entry.
 * Format: log/FORMAT.md, chapter "Application streams". Tests: stream_lifetime_test. */
#ifndef CHATD_STREAMS_KEY_EXPIRY_H_
#define CHATD_STREAMS_KEY_EXPIRY_H_

#include "chatd/streams/app_stream.h"

enum { KEY_EXPIRY_MARKS_MAX = 16 };

/* Return the number of keys and producers that count toward the quota. */
uint64_t key_expiry_charged(const struct store_query *query, uint64_t rejected_count);

struct key_clock {
    int64_t ttl_ms;
    int64_t nodes_ms;  /* The nodes' time, taken after `query` was answered. */
    int64_t expiry_ms; /* The result of db_expiry_ms. */
};
/* Build a transaction that expires the old keys and marks the new ones. Returns NULL if there are
 * neither. The transaction is rejected if another front-end was first. */
struct db_txn *key_expiry_txn(struct task *task, const struct store_query *query,
                              uint64_t rejected_count, struct key_clock clock);

#endif /* CHATD_STREAMS_KEY_EXPIRY_H_ */
