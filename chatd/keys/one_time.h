/* chatd/keys/one_time.h -- a device's supply of one-time keys, and its fallback key.
 *
 * The one-time keys are stored in a ring of ONE_TIME_KEYS_MAX slots. The attribute KEYS_STOCK
 * records which slots are in use. Every change is conditional on that attribute's version, so no
 * key is handed out twice. A key is stored as the JSON object {<key id>: <key>}. Thread: the
 * task's. */
#ifndef CHATD_KEYS_ONE_TIME_H_
#define CHATD_KEYS_ONE_TIME_H_

#include "chatd/keys/request.h"

enum {
    ONE_TIME_KEYS_MAX = 100,      /* The clients' crypto library keeps 50 keys on the server. */
    ONE_TIME_KEY_BYTES_MAX = 768, /* Includes the key's id. About 250 bytes is typical. */
};

/* Refuse the request unless `keys` is absent or is an object with at most `count_max` keys. `field`
 * is the name to use in the error message. */
MUST_CHECK int one_time_validate(struct rpc *rpc, const char *field, const struct value *keys,
                                 size_t count_max);

/* Count the one-time keys that the device has left. `stream` is the user's KEYS_STREAM. */
MUST_CHECK int one_time_count(struct task *task, struct slice stream,
                              const struct key_device *device, uint64_t *count);

/* Add to `txn` the keys that the device has not uploaded before, and replace its fallback key if
 * one is given. If the ring is full, the oldest keys are dropped. device->version is 0 if `txn`
 * also creates the device. *count receives the number of keys that the device will have after the
 * commit. */
MUST_CHECK int one_time_add(struct db_txn *txn, const struct key_device *device,
                            const struct value *keys, const struct value *fallback,
                            uint64_t *count);

/* Return the device's oldest one-time key in *key, and add its removal to `txn`. If none is left,
 * *key is the fallback key, or empty if there is no fallback key either. Sets *low if the device
 * should be told to upload more keys. */
MUST_CHECK int one_time_take(struct db_txn *txn, const struct key_device *device, struct slice *key,
                             bool *low);

#endif /* CHATD_KEYS_ONE_TIME_H_ */
