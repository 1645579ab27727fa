/* chatd/keys/op_upload.c -- keys.upload and keys.remove: the user's encryption devices.
 *
 * Both operations update the rosters of the user's chats (roster_fence), even if no device changed.
 * An earlier attempt may have committed its change and then died before updating the rosters.
 * Tests: keys_test. */
#include "chatd/accounts/browser_session.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "chatd/keys/device.h"
#include "chatd/keys/one_time.h"
#include "chatd/keys/signatures.h"
#include "chatd/live/key_logins.h"

enum {
    /* The `counter_use` of every upload. keys.send uses a keys_hash value instead, which is always
     * odd, so the two cannot collide. */
    COUNTER_USE_UPLOAD = 2,
    /* How long a device must be offline before drop_absent_devices removes it. Another user can
     * trigger that function at any time by filling the key queue, which forces a new dehydrated
     * device. Without this minimum, that user could remove a laptop that was merely closed for the
     * weekend. */
    AWAY_MS_MIN = 7 * 24 * 3600 * 1000,
};

/* ---- keys.upload ---- */

struct upload {
    struct device_use use;
    struct device_upload parts;
    uint64_t one_time_count;
    bool added;
};

static int add_device(struct upload *upload, struct user_keys *keys)
{
    const struct device_use *use = &upload->use;
    struct key_device device = {.id = use->id, .name = arg_text(use->rpc->args, "name")};
    if (upload->parts.device_data == NULL) {
        device.login = use->login;
        device.counter = use->counter;
        device.counter_use = use->counter_use;
    }
    int err = device_add(use->rpc, keys, device, &upload->parts, &upload->one_time_count);
    if (err == 0) err = keys_commit(keys);
    upload->added = err == 0;
    return err;
}

static int update_device(struct upload *upload, struct user_keys *keys, struct key_device *device)
{
    struct rpc *rpc = upload->use.rpc;
    const struct device_upload *parts = &upload->parts;
    bool touched, published = false;
    if (device->dehydrated != (parts->device_data != NULL) ||
        (parts->device_keys != NULL &&
         !signed_same_content(device->json, parts->device_keys->text)))
        return rpc_bad_field(rpc, "device", "is listed with other keys, and those never change");
    if (device->dehydrated)
        return one_time_count(rpc->task, keys->stream, device, &upload->one_time_count);

    int err = device_touch(&upload->use, device, &touched);
    if (arg_given(rpc->args, "name")) device->name = arg_text(rpc->args, "name");
    if (err == 0 && parts->device_keys != NULL)
        err = device_sign(rpc, keys, device, parts->device_keys->text, &published);
    if (err == 0 && published) err = device_count_change(rpc, keys);
    if (err == 0)
        err = one_time_add(keys->txn, device, parts->one_time_keys, parts->fallback_keys,
                           &upload->one_time_count);
    if (err != 0) return err;
    if (published) return keys_commit(keys);
    keys_put_state(keys->txn, device);
    return db_commit(keys->txn);
}

static int try_upload(struct task *task, void *arg)
{
    struct upload *upload = arg;
    struct user_keys *keys;
    int err = keys_read(task, upload->use.rpc->user, &keys);
    if (err == 0) err = keys_edit(task, keys);
    if (err != 0) return err;
    struct key_device *device = keys_find(keys, upload->use.id);
    return device == NULL ? add_device(upload, keys) : update_device(upload, keys, device);
}

static int op_keys_upload(struct rpc *rpc)
{
    struct upload upload = {0};
    int err = device_use_open(rpc, &upload.use);
    if (err == 0) err = device_upload_read(rpc, rpc->args->object, &upload.parts);
    if (arg_given(rpc->args, "counter")) {
        upload.use.counter = (uint64_t)arg_number(rpc->args, "counter");
        upload.use.counter_use = COUNTER_USE_UPLOAD;
    }
    if (err == 0) err = RETRY_CONFLICTS(rpc->task, try_upload(rpc->task, &upload));
    /* A logout during this request would have missed the new device, which was not stored yet. So
     * remove any devices whose login has been revoked. */
    if (err == 0 && upload.added) err = key_logins_sweep(rpc->task, rpc->worker, rpc->user);
    if (err == 0 && upload.parts.device_keys != NULL) err = roster_fence(rpc->task, rpc->user);
    if (err == 0) out_key_uint(rpc->reply, "one_time_keys", upload.one_time_count);
    return err;
}

/* ---- keys.remove ---- */

static bool same_login(const struct key_login *a, const struct key_login *b)
{
    return slice_equal(a->mark, b->mark) ||
           (a->kind == CREDENTIAL_TOKEN && slice_equal(a->dev, b->dev));
}

/* Revoke the login of the device being removed. A stolen device has the user's secrets, so it could
 * otherwise enroll again. The login is revoked even if other devices share it, because the thief
 * could have added those devices. */
static int end_login(struct device_use *use)
{
    struct rpc *rpc = use->rpc;
    struct user_keys *keys;
    int err = keys_read(rpc->task, rpc->user, &keys);
    if (err != 0) return err;
    const struct key_device *device = keys_find(keys, use->id);
    if (device == NULL || device->login.mark.len == 0 || same_login(&device->login, &use->login))
        return 0;

    if (device->login.kind == CREDENTIAL_BROWSER) {
        err = browser_log_out(
            db_txn(rpc->task, rpc->user_stream),
            (struct browser_filter){.only = device->login.mark, .devices = &DEVICE_REMOVAL_INTENT});
        return err == ERR_NOT_FOUND ? 0 : err;
    }
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "dev", device->login.dev);
    out_object_end(fields);
    struct reply reply =
        rpc_call(rpc->task, rpc->worker, rpc->user, "me.device.drop", buf_bytes(fields));
    return reply.status == 200 ? 0 : ERR_UNKNOWN;
}

/* Remove the devices that were offline for the whole lifetime of a retired dehydrated device. The
 * messages queued in that period are about to be trimmed, so those devices would miss too many. */
static int try_drop_absent_devices(struct task *task, void *arg)
{
    struct device_use *use = arg;
    struct user_keys *keys;
    int err = keys_read(task, use->rpc->user, &keys);
    if (err != 0) return err;
    const struct key_device *retired = keys_find(keys, use->id);
    if (retired == NULL || !retired->retired) return 0;
    bool dropped = false;
    err = keys_edit(task, keys);
    for (struct key_device *device = NULL; err == 0 && keys_next(keys, &device);) {
        if (device->dehydrated || device->seen_ms >= retired->created_ms ||
            device->seen_ms >= env_wall_ms(task->env) - AWAY_MS_MIN)
            continue;
        keys_drop_device(keys, device, true);
        dropped = true;
    }
    return dropped ? keys_commit(keys) : err;
}

/* Trim the queue records that predate all remaining dehydrated devices. */
static int trim_queue(struct task *task, struct slice user, struct user_keys *keys)
{
    struct db_txn *txn = db_txn(task, db_name(task, KEY_QUEUE_STREAM, user));
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        if (!device->dehydrated) continue;
        if (device->epoch != client_epoch(task->client)) return 0;
        if (txn->txn.trim == 0 || device->queue_start < txn->txn.trim)
            txn->txn.trim = device->queue_start;
    }
    return txn->txn.trim <= 1 ? 0 : db_commit(txn);
}

static int try_remove(struct task *task, void *arg)
{
    struct device_use *use = arg;
    int err = keys_read(task, use->rpc->user, &use->keys);
    if (err != 0) return err;
    struct key_device *device = keys_find(use->keys, use->id);
    if (device == NULL) return 0;
    if (device->dehydrated && !device->retired)
        return rpc_bad_field(use->rpc, "device",
                             "is the current dehydrated device: upload its replacement first");
    err = keys_edit(task, use->keys);
    if (err != 0) return err;
    bool dehydrated = device->dehydrated;
    keys_drop_device(use->keys, device, false);
    /* Trim first, because a retry would not know that the removed device was dehydrated. */
    if (dehydrated) err = trim_queue(task, use->rpc->user, use->keys);
    return err == 0 || err == ERR_NO_STREAM ? keys_commit(use->keys) : err;
}

static int op_keys_remove(struct rpc *rpc)
{
    struct device_use use;
    int err = device_use_open(rpc, &use);
    if (err == 0) err = end_login(&use);
    if (err == 0) err = RETRY_CONFLICTS(rpc->task, try_drop_absent_devices(rpc->task, &use));
    if (err == 0) err = RETRY_CONFLICTS(rpc->task, try_remove(rpc->task, &use));
    /* Remove any other devices that used the revoked login, and update the chats' rosters. */
    if (err == 0) err = key_logins_expire(rpc->task, rpc->worker, rpc->user);
    return err == ERR_NO_STREAM ? 0 : err;
}

const struct op_row KEYS_UPLOAD_OPS[] = {
    {.name = "keys.upload",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_upload,
     .does = "Publishes the public keys of one of the user's [encryption "
             "devices](ENCRYPTION.md#encryption-devices), or adds one-time keys to it. With "
             "`device_data`, it "
             "publishes a new dehydrated device and retires the current one. Repeating an upload "
             "does not bring back keys that were claimed.",
     .fields = FIELDS(
         REQUIRED("device", STRING, "the encryption device's id", .max = KEY_ID_BYTES_MAX),
         OPTIONAL("counter", INT, "the device's [counter](ENCRYPTION.md#the-counter)"),
         OPTIONAL("name", STRING, "a name that only this user sees", .max = KEY_NAME_BYTES_MAX),
         OPTIONAL("device_keys", OBJECT,
                  "the public keys; required for a new device. Only their signatures can change",
                  .max = KEY_JSON_BYTES_MAX),
         OPTIONAL("one_time_keys", OBJECT, "up to 100 one-time keys, by key id",
                  .max = KEYS_OBJECT_BYTES_MAX),
         OPTIONAL("fallback_keys", OBJECT, "the key to hand out when no one-time key is left",
                  .max = ONE_TIME_KEY_BYTES_MAX),
         OPTIONAL("device_data", OBJECT, "the encrypted private keys of a dehydrated device",
                  .max = VALUE_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("one_time_keys", "int", "how many one-time keys the device has now")),
     .example = "{\"device\":\"LAPTOP\",\"counter\":1,\"name\":\"Firefox on Linux\","
                "\n \"device_keys\":{\"keys\":{\"ed25519:LAPTOP\":\"lEuiRJBi\"}},"
                "\n \"one_time_keys\":{\"signed_curve25519:AAAA\":{\"key\":\"zKbLg+Nr\"}}}",
     .answer = "{\"one_time_keys\":1}"},

    {.name = "keys.remove",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_remove,
     .does = "Removes an encryption device or a retired dehydrated device. After the response, no "
             "chat accepts a message under a room key that was shared with a removed encryption "
             "device. The device is logged out too, unless it shares its login with this "
             "connection. The request succeeds if there is no such device.",
     .fields =
         FIELDS(REQUIRED("device", STRING, "the encryption device's id", .max = KEY_ID_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"device\":\"LOSTPHONE\"}",
     .answer = "{}"},
    {0},
};
