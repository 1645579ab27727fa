/* chatd/streams/consumer_owner.h -- who may commit a consumer's position.
 *
 * A consumer belongs to the token that created it, and a read-only token moves only its own. An
 * instance whose lease has expired may still commit, unless the consumer has been reset since.
 * Format: log/FORMAT.md, chapter "Application streams". Tests: stream_follow_test. */
#ifndef CHATD_STREAMS_CONSUMER_OWNER_H_
#define CHATD_STREAMS_CONSUMER_OWNER_H_

#include "chatd/streams/namespace.h"

/* Who makes a request. An operator's is zeroed. */
struct consumer_caller {
    const struct namespace *namespace;
    const struct namespace_token *token; /* It points into `namespace`. */
};

struct consumer_owner {
    struct slice key;     /* The attribute that stores this. */
    uint64_t first_lease; /* Lower leases are from before the latest reset or creation. */
    struct slice token;   /* Identifies the owner. If it is empty, the next commit sets it. */
};
struct consumer_owner consumer_owner_decode(struct slice key, struct slice value);

/* Add to a transaction that commits, and that is conditional on the consumer's version.
 * `first_lease` is 0 unless it creates the consumer. Returns ERR_NOT_OWNER for another's consumer.
 */
MUST_CHECK int consumer_owner_commit(struct db_txn *txn, struct consumer_owner owner,
                                     struct consumer_caller caller, uint64_t first_lease);
/* Add to a transaction that resets the consumer. An operator's reset also releases it. */
void consumer_owner_reset(struct db_txn *txn, struct consumer_owner owner,
                          struct consumer_caller caller, uint64_t first_lease, bool creates);
/* Whether a position still counts although `lease`, under which it was reached, has ended. */
bool consumer_owner_accepts_late(struct task *task, struct consumer_owner owner,
                                 struct consumer_caller caller, uint64_t lease);

#endif /* CHATD_STREAMS_CONSUMER_OWNER_H_ */
