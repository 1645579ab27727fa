/* chatd/keys/request.h -- helpers that most `keys.*` operations need.
 *
 * Thread: the worker's. */
#ifndef CHATD_KEYS_REQUEST_H_
#define CHATD_KEYS_REQUEST_H_

#include "chatd/db/keys.h"
#include "chatd/rpc/rpc.h"

enum {
    KEYS_OBJECT_BYTES_MAX = 32 * 1024, /* The limit for a field that holds many keys. */
    KEYS_BATCH_BYTES_MAX = 56 * 1024,  /* A higher limit, for requests with only one large field. */
    KEYS_REQUEST_KEY_BYTES_MAX = 128,  /* The idempotency key. */
};

/* Whether `id` is 1 to KEY_ID_BYTES_MAX printable ASCII characters, without spaces. */
bool keys_id_valid(struct slice id);
/* Read a text field. If present, it must pass keys_id_valid. */
MUST_CHECK int keys_id_field(struct rpc *rpc, const char *field, struct slice *id);

/* Refuse the request unless the field "master_key" names the user's current identity. */
MUST_CHECK int keys_require_master(struct rpc *rpc, const struct user_keys *keys);

/* Return the opaque version ("ver") of a user's keys, which clients use for caching. It is a hash
 * of the stored version, the epoch and `view`. The epoch is needed because a restored cluster
 * reuses versions. Use `view` for any other state that the client's copy depends on. */
uint64_t keys_version(const struct task *task, const struct user_keys *keys, uint64_t view);

/* Hash a request or a key, for the lists that detect duplicates. The hash is never 0, and a client
 * cannot cause a collision without knowing both inputs. */
uint64_t keys_hash(struct slice scope, struct slice name);
/* Search or append to a list of keys_hash values, stored as an array of u64, oldest first. At
 * `count_max` entries, appending drops the oldest. */
bool keys_hashes_contain(struct slice hashes, uint64_t hash);
void keys_hashes_add(struct buf *hashes, uint64_t hash, size_t count_max);

/* Take `cost_ms` from a token bucket of size `burst_ms`. *full_ms is the time when the bucket will
 * be full again; the caller stores it with the data, so that the limit holds across front-ends.
 * Returns 0, or how many milliseconds to wait. */
uint32_t keys_spend(struct task *task, int64_t *full_ms, int64_t cost_ms, int64_t burst_ms);
MUST_CHECK int keys_refuse_rate(struct rpc *rpc, uint32_t after_ms, const char *why);

#endif /* CHATD_KEYS_REQUEST_H_ */
