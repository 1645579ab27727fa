/* chatd/keys/op_query.c -- keys.query: other users' identities and devices.
 *
 * Tests: keys_test. */
#include "chatd/keys/fan_out.h"
#include "chatd/keys/signatures.h"

/* Set *json to the target's master key. If the caller has signed that key, and neither user has
 * replaced their identity since, the signature is merged in. *version receives the version of the
 * stored signature, or 0 if none was merged. */
static int read_master_key(struct task *task, const struct target *target,
                           const struct user_keys *keys, struct slice *json, uint64_t *version)
{
    struct slice caller = target->rpc->user;
    struct item_view item;
    struct user_keys *own;
    *json = keys->identity.master;
    *version = 0;
    int err = db_get(task, KEY(KEYS_STREAM, caller), KEY(KEYS_SIGNATURE, target->user), &item);
    if (err != 0 || item.version == 0) return err;
    err = keys_read(task, caller, &own);
    if (err != 0) return err;
    struct reader r = reader_of(item.value);
    struct buf *merged = task_buf(task);
    if (slice_equal(read_slice(&r, KEY_ID_BYTES_MAX), own->identity.id) &&
        slice_equal(read_slice(&r, KEY_ID_BYTES_MAX), keys->identity.id) &&
        signatures_merge(*json, read_slice(&r, KEY_JSON_BYTES_MAX), merged)) {
        *json = buf_bytes(merged);
        *version = item.version;
    }
    return 0;
}

static void put_lists(struct buf *out, struct user_keys *keys, bool with_devices)
{
    struct slice earlier = keys->earlier;
    out_key(out, "earlier");
    out_array(out);
    for (struct key_entry entry; keys_list_next(&earlier, &entry);)
        out_string(out, entry.id);
    out_array_end(out);
    out_key(out, "devices");
    out_object(out);
    for (struct key_device *device = NULL; with_devices && keys_next(keys, &device);) {
        if (device->retired) continue;
        out_name(out, device->id);
        out_raw(out, device->json);
    }
    out_object_end(out);
}

static int query_user(struct task *task, void *arg)
{
    const struct target *target = arg;
    bool own = slice_equal(target->user, target->rpc->user);
    struct user_keys *keys = task_alloc(task, sizeof(*keys));
    enum reachability reach;
    int err = target_reach(task, target, PURPOSE_QUERY, &reach);
    if (err == 0 && reach != REACH_REFUSED) err = keys_read(task, target->user, &keys);
    struct slice master = keys->identity.master;
    uint64_t signed_version = 0;
    if (err == 0 && !own && master.len > 0)
        err = read_master_key(task, target, keys, &master, &signed_version);
    if (err != 0) return err;
    bool off = reach == REACH_GONE;
    uint64_t version = keys_version(task, keys, 2 * signed_version + off);
    if ((int64_t)version == value_integer(target->value)) return 0;

    struct buf *out = target->answer;
    out_object(out);
    out_key_uint(out, "ver", version);
    if (off) out_key_bool(out, "off", true);
    if (master.len > 0) {
        out_key_raw(out, "master_key", master);
        out_key_raw(out, "self_signing_key", keys->identity.self_signing);
        if (own) out_key_raw(out, "user_signing_key", keys->identity.user_signing);
    }
    put_lists(out, keys, !off);
    out_object_end(out);
    return 0;
}

static int op_keys_query(struct rpc *rpc)
{
    struct fan_out users;
    int err = fan_out_open(rpc, "users", &users);
    for (size_t i = 0; err == 0 && i < users.count; i++)
        if (users.targets[i].value->kind != VALUE_INTEGER)
            err = rpc_bad_field(rpc, "users", "must map each user to a version, or to -1");
    if (err == 0) err = fan_out_run(rpc, &users, query_user);
    return err != 0 ? err : fan_out_reply(rpc, &users, "users");
}

const struct op_row KEYS_QUERY_OPS[] = {
    {.name = "keys.query",
     .guards = GUARD_READ_ONLY,
     .run = op_keys_query,
     .flags = OP_LARGE | OP_COMPRESS,
     .pool = POOL_KEYS,
     .does = "Returns the encryption identities and devices of up to 256 users. It reflects every "
             "change that was acknowledged before the request. A user whom the caller [may not "
             "reach](ENCRYPTION.md#who-can-reach-whom) appears to have no keys.",
     .fields = FIELDS(REQUIRED("users", OBJECT, "by user: the `ver` that the client has, or -1",
                               .max = KEYS_OBJECT_BYTES_MAX)),
     .answers =
         FIELDS(ALWAYS("users", "{user: userkeys}", "the users whose version is a different one"),
                ALWAYS("rest", "user[]", "the users who did not fit: request them again")),
     .example = "{\"users\":{\"alice\":-1}}",
     .answer = "{\"users\":{\"alice\":{\"ver\":2718281828459045,\"earlier\":[],"
               "\n \"master_key\":{\"keys\":{\"ed25519:nqOvzeuG\":\"nqOvzeuG\"}},"
               "\n \"self_signing_key\":{},\"user_signing_key\":{},"
               "\n \"devices\":{\"LAPTOP\":{\"keys\":{\"ed25519:LAPTOP\":\"lEuiRJBi\"}},"
               "\"3C5BFWi2\":{}}}},\"rest\":[]}"},
    {0},
};
