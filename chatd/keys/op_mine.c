/* chatd/keys/op_mine.c -- keys.mine: returns the caller's own identity, devices and secret storage.
 *
 * Tests: keys_test. */
#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "chatd/keys/device.h"
#include "chatd/live/key_logins.h"
#include "chatd/live/key_push.h"

static void put_secrets(struct buf *out, struct slice rows)
{
    out_key(out, "secrets");
    out_object(out);
    for (struct item_view item; next_item(&rows, &item);) {
        struct reader r = reader_of(item.value);
        out_name(out, read_slice(&r, VALUE_BYTES_MAX));
        out_string(out, read_slice(&r, VALUE_BYTES_MAX));
    }
    out_object_end(out);
}

static void put_devices(struct buf *out, struct user_keys *keys)
{
    out_key(out, "devices");
    out_array(out);
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        if (device->dehydrated) continue;
        out_object(out);
        out_key_string(out, "device", device->id);
        out_key_string(out, "name", device->name);
        out_key_uint(out, "created", (uint64_t)device->created_ms);
        out_key_uint(out, "seen", (uint64_t)device->seen_ms);
        out_key_string(out, "dev", device->login.dev);
        if (device->login.kind == CREDENTIAL_BROWSER)
            out_key_string(out, "session", device->login.mark);
        out_object_end(out);
    }
    out_array_end(out);
}

static void put_dehydrated(struct rpc *rpc, struct user_keys *keys, struct slice data,
                           const struct stream_head *queue)
{
    struct buf *out = rpc->reply;
    out_key(out, "dehydrated");
    out_array(out);
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        struct slice name = keys_slot_name(rpc->task, KEYS_DEVICE_DATA, device->slot);
        struct item_view item = find_item(data, name);
        if (item.version == 0) continue;
        seq_t start = device_queue_start(rpc->task, device, queue->first);
        out_object(out);
        out_key_string(out, "device", device->id);
        out_key_raw(out, "device_data", item.value);
        out_key_bool(out, "retired", device->retired);
        out_key_uint(out, "created", (uint64_t)device->created_ms);
        out_key_uint(out, "records", queue->last >= start ? queue->last + 1 - start : 0);
        out_object_end(out);
    }
    out_array_end(out);
}

/* Run roster_fence before telling the client about a retired dehydrated device. The client will
 * read that device's queue one last time, and then remove the device. Until the fence completes, a
 * sender can still use a room key that it sent only to the retired device. The client could miss
 * such a key. */
static int await_retirement(struct rpc *rpc, struct user_keys *keys)
{
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        if (device->retired) return roster_fence(rpc->task, rpc->user);
    return 0;
}

static int try_mine(struct task *task, void *arg)
{
    enum { SECRETS, DATA, REMOVED, CHATS, QUEUE, QUERIES };
    struct device_use *use = arg;
    struct rpc *rpc = use->rpc;
    int errs[QUERIES], err = device_use(use);
    if (err != 0) return err;
    struct user_keys *keys = use->keys;
    struct store_query queries[QUERIES] = {
        [SECRETS] = query_attributes(keys->stream, slice_str(KEYS_SECRET), KEY_SECRETS_MAX),
        [DATA] = query_attributes(keys->stream, slice_str(KEYS_DEVICE_DATA), KEY_DEHYDRATED_MAX),
        [REMOVED] = query_attributes(keys->stream, slice_str(KEYS_REMOVED), 1),
        [CHATS] = query_attributes(keys->stream, slice_str(KEYS_CHAT), 1),
        [QUEUE] = {.kind = STORE_HEAD, .stream = db_name(task, KEY_QUEUE_STREAM, rpc->user)}};
    const struct txn_check unchanged = {
        .kind = TXN_IF_VERSION, .key = slice_str(KEYS_VERSION), .number = keys->version};
    for (size_t i = 0; i < QUEUE; i++) {
        queries[i].checks = &unchanged;
        queries[i].checks_count = 1;
    }
    db_query_all(task, queries, errs, QUERIES);
    for (size_t i = 0; i < QUERIES; i++)
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];
    bool waited;
    err = await_retirement(rpc, keys);
    if (err == 0) err = rpc_await_reader(rpc, &waited);
    if (err != 0) return err;

    struct buf *out = rpc->reply;
    struct slice removed =
        find_item(buf_bytes(&queries[REMOVED].rows), slice_str(KEYS_REMOVED)).value;
    out_key_uint(out, "ver", keys_version(task, keys, 0));
    out_key_uint(out, "now", (uint64_t)env_wall_ms(task->env));
    if (keys->identity.id.len > 0) {
        out_key_raw(out, "master_key", keys->identity.master);
        out_key_uint(out, "since", (uint64_t)keys->identity.since_ms);
    }
    if (keys->activated_ms > 0) out_key_uint(out, "activated", (uint64_t)keys->activated_ms);
    if (use->device != NULL) out_key_uint(out, "counter", use->device->counter);
    struct key_entry removal = keys_list_find(removed, use->id);
    if (removal.id.len > 0) out_key_bool(out, "removed", true);
    if (removal.expired) out_key_bool(out, "expired", true);
    out_key_bool(out, "chats", queries[CHATS].rows_count > 0);
    out_key_bool(out, "abandoned",
                 keys->identity.id.len > 0 && queries[SECRETS].rows_count == 0 &&
                     !keys_any_unlocked(keys) && !keys_last_expired(removed));
    put_secrets(out, buf_bytes(&queries[SECRETS].rows));
    put_devices(out, keys);
    put_dehydrated(rpc, keys, buf_bytes(&queries[DATA].rows),
                   errs[QUEUE] == 0 ? &queries[QUEUE].head : &(struct stream_head){0});
    return 0;
}

static int op_keys_mine(struct rpc *rpc)
{
    struct device_use use;
    key_push_subscribe(rpc_session(rpc));
    int err = device_use_open(rpc, &use);
    /* Remove the devices whose login has expired, because no background job does so. */
    if (err == 0) err = key_logins_sweep(rpc->task, rpc->worker, rpc->user);
    return err != 0 ? err : RETRY_CONFLICTS(rpc->task, try_mine(rpc->task, &use));
}

const struct op_row KEYS_MINE_OPS[] = {
    {.name = "keys.mine",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_mine,
     .flags = OP_REPEATABLE | OP_LARGE,
     .does = "Returns the user's own encryption identity, devices and secret storage. From then "
             "on, the connection gets the `keys` push.",
     .fields =
         FIELDS(OPTIONAL("device", STRING, "this encryption device's id", .max = KEY_ID_BYTES_MAX)),
     .answers = FIELDS(
         ALWAYS("ver", "int", "the version of the user's keys, or 0; compare it only for equality"),
         ALWAYS("now", "time", "the server's clock"),
         MAYBE("master_key", "object", "the public master key; missing without an identity"),
         MAYBE("since", "time", "when the identity was set"),
         MAYBE(
             "activated", "time",
             "when the account was last reactivated; it got no room keys while it was deactivated"),
         MAYBE("counter", "int", "the highest counter of `device`; missing if it is not listed"),
         MAYBE("removed", "bool",
               "`true` if `device` was removed, as opposed to lost in a restore"),
         MAYBE("expired", "bool",
               "`true` if `device` was removed without anyone asking for that: its login expired, "
               "the password changed, or it was unused for too long"),
         ALWAYS("chats", "bool", "whether the user is in an encrypted chat"),
         ALWAYS("abandoned", "bool",
                "whether the identity has neither an unlocked device nor secret storage. A device "
                "whose login has expired [can still count](ENCRYPTION.md#identities)"),
         ALWAYS("secrets", "{name: string}", "the entries of secret storage"),
         ALWAYS("devices", "keydevice[]", "the encryption devices"),
         ALWAYS("dehydrated", "dehydrated[]", "the current dehydrated device, and retired ones")),
     .example = "{\"device\":\"LAPTOP\"}",
     .answer =
         "{\"ver\":2718281828459045,\"now\":1790000000000,\"counter\":1,"
         "\n \"master_key\":{\"keys\":{\"ed25519:nqOvzeuG\":\"nqOvzeuG\"}},"
         "\"since\":1790000000000,"
         "\n \"secrets\":{\"recovery\":\"r8Kc1x0T\"},\"chats\":false,\"abandoned\":false,"
         "\n \"devices\":[{\"device\":\"LAPTOP\",\"name\":\"Firefox on Linux\",\"dev\":\"d1\","
         "\n             \"created\":1790000000000,\"seen\":1790000000000}],"
         "\n \"dehydrated\":[{\"device\":\"3C5BFWi2\",\"device_data\":{},\"retired\":false,"
         "\n                \"created\":1790000000000,\"records\":0}]}"},
    {0},
};
