/* chatd/keys/device.h -- the rules for the caller's own encryption devices: using one, adding one,
 * and adding signatures to one.
 *
 * Functions that take `rpc` set the error response themselves. Thread: the worker's. */
#ifndef CHATD_KEYS_DEVICE_H_
#define CHATD_KEYS_DEVICE_H_

#include "chatd/keys/request.h"

/* A request made on behalf of one encryption device. */
struct device_use {
    struct rpc *rpc;
    struct slice id;
    struct key_login login;
    /* `counter` is the device's request counter. `counter_use` identifies the request that uses
     * this counter value. It is 0 if the request has no counter. */
    uint64_t counter, counter_use;
    /* Set by device_use. `device` is NULL if the user's key directory has no such device. */
    struct user_keys *keys;
    struct key_device *device;
};

/* Initialize *use from the request field "device" and the session's credential. Call this before
 * the handler first waits, because the session may be gone afterwards. */
MUST_CHECK int device_use_open(struct rpc *rpc, struct device_use *use);
/* Validate the request's counter, and update the counter, last-seen time and login of *device in
 * memory. Sets *changed if the caller needs to store the device. */
MUST_CHECK int device_touch(const struct device_use *use, struct key_device *device, bool *changed);
/* Read the user's key directory. If it has the device, call device_touch and store any update. */
MUST_CHECK int device_use(struct device_use *use);
/* Return the seq at which the device should start reading the key queue. Earlier records cannot be
 * addressed to the device. The result is at least `first`. */
seq_t device_queue_start(const struct task *task, const struct key_device *device, seq_t first);
MUST_CHECK int device_refuse_unknown(struct rpc *rpc, struct slice id);

/* The following functions add to the transaction that keys_edit has started. */

/* Count a key change against the user's rate limit. Each change makes other users' clients fetch
 * the keys again, and most also make them retry a send. Removing a device is exempt from the
 * limit. */
MUST_CHECK int device_count_change(struct rpc *rpc, struct user_keys *keys);

/* The arguments of keys.upload. All but device_keys may be NULL. */
struct device_upload {
    const struct value *device_keys, *one_time_keys, *fallback_keys, *device_data;
};
/* Read and validate the fields of struct device_upload from the JSON `object`. */
MUST_CHECK int device_upload_read(struct rpc *rpc, const struct value *object,
                                  struct device_upload *out);
/* Add a device to the user's key directory. The caller sets device.id, and optionally `name`,
 * `login` and `counter`. If the upload has `device_data`, the device becomes the user's dehydrated
 * device, and the previous one is retired. */
MUST_CHECK int device_add(struct rpc *rpc, struct user_keys *keys, struct key_device device,
                          const struct device_upload *upload, uint64_t *one_time_count);

/* Merge the signatures in the JSON object `from` into *json. Sets *changed if any are new. */
MUST_CHECK int device_merge_signatures(struct rpc *rpc, struct slice *json, struct slice from,
                                       bool *changed);
/* Merge the signatures in `from` into an existing device, and store it if any are new. */
MUST_CHECK int device_sign(struct rpc *rpc, struct user_keys *keys, struct key_device *device,
                           struct slice from, bool *changed);

#endif /* CHATD_KEYS_DEVICE_H_ */
