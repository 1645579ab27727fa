/* chatd/keys/one_time.h -- a device's stock of one-time keys, and its fallback key.
 *
 * The stock is a ring of ONE_TIME_KEYS_MAX places. KEYS_STOCK says which of them hold a key, and
 * every change checks its version, so each key is handed out once. A key is stored as the JSON
 * object {<key id>: <key>}. Thread: the task's. */
#ifndef CHATD_KEYS_ONE_TIME_H_
#define CHATD_KEYS_ONE_TIME_H_

#include "chatd/keys/request.h"

enum {
    ONE_TIME_KEYS_MAX = 100,      /* The library keeps 50 on the server. */
    ONE_TIME_KEY_BYTES_MAX = 768, /* With its id. About 250 are usual. */
};

/* Refuse field unless keys is absent, or an object of at most count_max keys. */
MUST_CHECK int one_time_validate(struct rpc *rpc, const char *field, const struct value *keys,
                                 size_t count_max);

/* How many one-time keys the device has left. stream: the user's KEYS_STREAM. */
MUST_CHECK int one_time_count(struct task *task, struct slice stream,
                              const struct key_device *device, uint64_t *count);

/* Add the keys that the device has not uploaded before, and replace its fallback key if one is
 * given. The oldest keys make room. A device with version 0 is created by txn. *count: how many the
 * device has after the commit. */
MUST_CHECK int one_time_add(struct db_txn *txn, const struct key_device *device,
                            const struct value *keys, const struct value *fallback,
                            uint64_t *count);

/* Take the oldest one-time key in txn, or else the fallback key. *key is empty if there is neither.
 * *low is set if the device should be told to upload more. */
MUST_CHECK int one_time_take(struct db_txn *txn, const struct key_device *device, struct slice *key,
                             bool *low);

#endif /* CHATD_KEYS_ONE_TIME_H_ */
