/* chatd/keys/device.c -- see device.h. */
#include "chatd/keys/device.h"

#include "chatd/db/conflicts.h"
#include "chatd/keys/one_time.h"
#include "chatd/keys/signatures.h"

enum {
    /* A device's `seen_ms` is refreshed at most this often, so that reads rarely cause a write. */
    SEEN_STEP_MS = 3600 * 1000,
    /* How long a device must be idle before it can be evicted, so that active devices do not keep
     * evicting each other. */
    EVICT_MS = 24 * 3600 * 1000,
    /* Key changes are rate limited by a token bucket whose unit is milliseconds (keys_spend). A
     * change costs more if the user has many encrypted chats. The outbox job has to rewrite each
     * chat's roster, and no user's budget pays for that work. */
    CHANGE_MS_MIN = 10000,
    CHANGE_MS_PER_CHAT = 10,
    CHANGE_ALLOWANCE_MS = 100 * CHANGE_MS_MIN,
    /* Setting up a device can take three changes. Cap the cost so that all three fit in the
     * allowance. */
    CHANGE_MS_MAX = CHANGE_ALLOWANCE_MS / 4,
    CHATS_PAGE = 1000,
};

/* ---- using a device ---- */

int device_use_open(struct rpc *rpc, struct device_use *use)
{
    const struct credential *credential = &rpc_session(rpc)->access.credential;
    *use = (struct device_use){.rpc = rpc,
                               .login = {.kind = (uint8_t)credential->kind,
                                         .issued_ms = credential->issued_ms,
                                         .mark = task_copy(rpc->task, slice_str(credential->mark)),
                                         .dev = rpc->device}};
    return keys_id_field(rpc, "device", &use->id);
}

int device_touch(const struct device_use *use, struct key_device *device, bool *changed)
{
    int64_t now_ms = env_wall_ms(use->rpc->task->env);
    *changed = false;
    if (use->counter_use != 0) {
        /* Detect a cloned device: its copies send different requests under the same counter. */
        bool taken = device->counter_use != 0 && device->counter_use != use->counter_use;
        if (use->counter < device->counter || (use->counter == device->counter && taken))
            return rpc_fail(use->rpc, FAULT_COUNTER,
                            "this device has already used counter %llu, so its storage was rolled "
                            "back or copied: set up a new device",
                            (unsigned long long)device->counter);
        *changed = use->counter > device->counter || device->counter_use == 0;
        device->counter = use->counter;
        device->counter_use = use->counter_use;
    }
    if (device->dehydrated) return 0;
    *changed |= now_ms - device->seen_ms >= SEEN_STEP_MS ||
                !slice_equal(device->login.mark, use->login.mark);
    if (!*changed) return 0;
    device->seen_ms = now_ms;
    device->login = use->login;
    return 0;
}

static int try_use(struct task *task, void *arg)
{
    struct device_use *use = arg;
    bool changed;
    int err = keys_read(task, use->rpc->user, &use->keys);
    if (err != 0) return err;
    use->device = keys_find(use->keys, use->id);
    if (use->device == NULL) return 0;
    err = device_touch(use, use->device, &changed);
    if (err != 0 || !changed) return err;
    struct db_txn *txn = db_txn(task, use->keys->stream);
    keys_put_state(txn, use->device);
    return db_commit(txn);
}

int device_use(struct device_use *use)
{
    return RETRY_CONFLICTS(use->rpc->task, try_use(use->rpc->task, use));
}

seq_t device_queue_start(const struct task *task, const struct key_device *device, seq_t first)
{
    bool known = device->epoch == client_epoch(task->client);
    return known && device->queue_start > first ? device->queue_start : first;
}

int device_refuse_unknown(struct rpc *rpc, struct slice id)
{
    return rpc_fail(rpc, FAULT_NODEVICE, "the encryption device %.*s is unknown or was removed",
                    (int)id.len, (const char *)id.data);
}

/* ---- adding a device ---- */

int device_count_change(struct rpc *rpc, struct user_keys *keys)
{
    struct db_scan *chats =
        db_scan(rpc->task, query_attributes(keys->stream, slice_str(KEYS_CHAT), CHATS_PAGE));
    int64_t cost_ms = 0;
    for (struct item_view item; cost_ms < CHANGE_MS_MAX && db_next_item(chats, &item);)
        cost_ms += CHANGE_MS_PER_CHAT;
    if (chats->err != 0) return chats->err;
    if (cost_ms < CHANGE_MS_MIN) cost_ms = CHANGE_MS_MIN;
    uint32_t after_ms = keys_spend(rpc->task, &keys->rate_ms, cost_ms, CHANGE_ALLOWANCE_MS);
    if (after_ms == 0) return 0;
    return keys_refuse_rate(rpc, after_ms, "your encryption devices have changed too often");
}

static int read_object(struct rpc *rpc, const struct value *object, const char *name,
                       size_t bytes_max, const struct value **out)
{
    const struct value *value = value_member(object, name);
    *out = value_given(value) ? value : NULL;
    if (*out == NULL || (value->kind == VALUE_OBJECT && value->text.len <= bytes_max)) return 0;
    return rpc_fail(rpc, FAULT_FIELD, "%s must be a JSON object of at most %zu bytes", name,
                    bytes_max);
}

int device_upload_read(struct rpc *rpc, const struct value *object, struct device_upload *out)
{
    out->one_time_keys = value_member(object, "one_time_keys");
    out->fallback_keys = value_member(object, "fallback_keys");
    int err = read_object(rpc, object, "device_keys", KEY_JSON_BYTES_MAX, &out->device_keys);
    if (err == 0) err = read_object(rpc, object, "device_data", VALUE_BYTES_MAX, &out->device_data);
    if (err == 0)
        err = one_time_validate(rpc, "one_time_keys", out->one_time_keys, ONE_TIME_KEYS_MAX);
    if (err == 0) err = one_time_validate(rpc, "fallback_keys", out->fallback_keys, 1);
    return err;
}

static int evict_if_full(struct rpc *rpc, struct user_keys *keys)
{
    struct key_device *oldest = NULL;
    unsigned count = 0;
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        if (device->dehydrated) continue;
        if (oldest == NULL || device->seen_ms < oldest->seen_ms) oldest = device;
        count++;
    }
    if (count < KEY_DEVICES_MAX) return 0;
    if (env_wall_ms(rpc->task->env) - oldest->seen_ms < EVICT_MS)
        return rpc_fail(rpc, FAULT_QUOTA,
                        "a user can have at most %d encryption devices: remove one first",
                        KEY_DEVICES_MAX);
    db_if_version(keys->txn, keys_slot_name(rpc->task, KEYS_STATE, oldest->slot), oldest->version);
    keys_drop_device(keys, oldest, true);
    return 0;
}

/* Check that the user's current identity signed the new dehydrated device. Otherwise a device
 * without that identity's private keys could replace the current dehydrated device. */
static int check_signer(struct rpc *rpc, const struct user_keys *keys,
                        const struct key_device *device)
{
    struct buf *signer = task_buf(rpc->task);
    if (keys->identity.id.len == 0)
        return rpc_fail(rpc, FAULT_NOKEYS, "a dehydrated device needs an identity: set one first");
    if (!signed_first_key(keys->identity.self_signing, signer)) return 0;
    if (signatures_count(device->json) > 1 && !signatures_have(device->json, buf_bytes(signer)))
        return rpc_fail(rpc, FAULT_VER, "the dehydrated device is signed by another identity");
    if (!signed_dehydrated_is_forged(device->json, device->id, buf_bytes(signer))) return 0;
    return rpc_fail(rpc, FAULT_DENIED,
                    "the user's identity has not signed the dehydrated device: upload it from an "
                    "unlocked device");
}

static int retire_current(struct rpc *rpc, struct user_keys *keys)
{
    unsigned count = 0;
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        count += device->dehydrated;
        if (!device->dehydrated || device->retired) continue;
        device->retired = true;
        keys_put_device(keys, device);
    }
    if (count < KEY_DEHYDRATED_MAX) return 0;
    return rpc_fail(rpc, FAULT_QUOTA,
                    "a user can have at most %d dehydrated devices: remove a retired one first",
                    KEY_DEHYDRATED_MAX);
}

int device_add(struct rpc *rpc, struct user_keys *keys, struct key_device device,
               const struct device_upload *upload, uint64_t *one_time_count)
{
    struct task *task = rpc->task;
    struct stream_head queue;
    if (upload->device_keys == NULL || keys_list_find(keys->removed, device.id).id.len > 0)
        return device_refuse_unknown(rpc, device.id);
    device.json = upload->device_keys->text;
    device.dehydrated = upload->device_data != NULL;
    int err = device.dehydrated ? check_signer(rpc, keys, &device) : evict_if_full(rpc, keys);
    if (err == 0 && device.dehydrated) err = retire_current(rpc, keys);
    if (err == 0) err = device_count_change(rpc, keys);
    if (err == 0) err = db_head(task, db_name(task, KEY_QUEUE_STREAM, rpc->user), &queue);
    if (err != 0) return err;

    while (device.slot < KEY_SLOTS && keys->devices[device.slot].id.len > 0)
        device.slot++;
    device.cross_signed = signatures_count(device.json) > 1;
    device.created_ms = device.seen_ms = env_wall_ms(task->env);
    device.queue_start = queue.last + 1;
    device.epoch = client_epoch(task->client);
    keys_put_device(keys, &device);
    if (device.dehydrated)
        db_set(keys->txn, keys_slot_name(task, KEYS_DEVICE_DATA, device.slot),
               upload->device_data->text);
    return one_time_add(keys->txn, &device, upload->one_time_keys, upload->fallback_keys,
                        one_time_count);
}

/* ---- signatures ---- */

int device_merge_signatures(struct rpc *rpc, struct slice *json, struct slice from, bool *changed)
{
    struct buf *merged = task_buf(rpc->task);
    if (!signatures_merge(*json, from, merged) || slice_equal(buf_bytes(merged), *json)) return 0;
    if (merged->len > KEY_JSON_BYTES_MAX)
        return rpc_fail(rpc, FAULT_BIG, "a key with its signatures can have at most %d bytes",
                        KEY_JSON_BYTES_MAX);
    *json = buf_bytes(merged);
    *changed = true;
    return 0;
}

int device_sign(struct rpc *rpc, struct user_keys *keys, struct key_device *device,
                struct slice from, bool *changed)
{
    bool added = false;
    int err = device_merge_signatures(rpc, &device->json, from, &added);
    if (err != 0 || !added) return err;
    device->cross_signed = *changed = true;
    keys_put_device(keys, device);
    return 0;
}
