/* chatd/keys/op_sign.c -- keys.sign: adds signatures to the caller's own keys, or to other users'
 * master keys.
 *
 * A signature on another user's key reveals that the two users have met, so it is stored with the
 * signer's keys and shown to nobody else. Tests: keys_test. */
#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "chatd/keys/device.h"
#include "chatd/keys/fan_out.h"

enum { SIGNED_USERS_MAX = 16 };

static int sign_own_key(struct rpc *rpc, struct user_keys *keys, const struct value *object,
                        bool *changed)
{
    struct slice id = slice_str(object->key);
    struct key_device *device = keys_find(keys, id);
    if (device != NULL) return device_sign(rpc, keys, device, object->text, changed);
    if (!slice_equal(id, keys->identity.id)) return device_refuse_unknown(rpc, id);
    int err = device_merge_signatures(rpc, &keys->identity.master, object->text, changed);
    if (err == 0) keys_put_identity(keys);
    return err;
}

static int try_sign_own(struct task *task, void *arg)
{
    const struct target *target = arg;
    const struct value *object = NULL;
    struct user_keys *keys;
    bool changed = false;
    int err = keys_read(task, target->user, &keys);
    if (err == 0) err = keys_edit(task, keys);
    while (err == 0 && (object = value_next(target->value, object)) != NULL)
        err = sign_own_key(target->rpc, keys, object, &changed);
    if (err != 0 || !changed) return err;
    err = device_count_change(target->rpc, keys);
    return err != 0 ? err : keys_commit(keys);
}

/* Store a signature on another user's master key. The stored value includes both identities, so the
 * signature becomes invalid when either is replaced. */
static int sign_other(struct task *task, const struct target *target)
{
    struct rpc *rpc = target->rpc;
    const struct value *object = value_next(target->value, NULL);
    struct user_keys *own, *theirs;
    enum reachability reach;
    int err = target_reach(task, target, PURPOSE_QUERY, &reach);
    if (err == 0) err = keys_read(task, rpc->user, &own);
    if (err == 0) err = keys_read(task, target->user, &theirs);
    if (err != 0 || object == NULL) return err;
    if (own->identity.id.len == 0)
        return rpc_fail(rpc, FAULT_NOKEYS, "signing a key needs an identity: set one first");
    if (reach == REACH_REFUSED || value_count(target->value) > 1 ||
        !slice_equal(slice_str(object->key), theirs->identity.id))
        return rpc_fail(rpc, FAULT_VER, "signed must name only the current master key of %.*s",
                        (int)target->user.len, (const char *)target->user.data);

    struct db_txn *txn = db_txn(task, own->stream);
    struct buf *value = task_buf(task);
    buf_slice(value, own->identity.id);
    buf_slice(value, theirs->identity.id);
    buf_slice(value, object->text);
    db_set(txn, db_name(task, KEYS_SIGNATURE, target->user), buf_bytes(value));
    keys_announce(txn, own->head.last);
    return db_commit(txn);
}

static bool valid(const struct value *objects)
{
    for (const struct value *object = NULL; (object = value_next(objects, object)) != NULL;)
        if (object->kind != VALUE_OBJECT || object->text.len > KEY_JSON_BYTES_MAX ||
            objects->kind != VALUE_OBJECT || !keys_id_valid(slice_str(object->key)))
            return false;
    return objects->kind == VALUE_OBJECT;
}

static int op_keys_sign(struct rpc *rpc)
{
    struct fan_out users;
    if (value_count(arg_value(rpc->args, "signed")) > SIGNED_USERS_MAX)
        return rpc_fail(rpc, FAULT_BIG, "signed can name at most %d users", SIGNED_USERS_MAX);
    int err = fan_out_open(rpc, "signed", &users);
    for (size_t i = 0; err == 0 && i < users.count; i++)
        if (!valid(users.targets[i].value))
            err = rpc_bad_field(rpc, "signed", "must map users to key ids, and those to objects");
    for (size_t i = 0; err == 0 && i < users.count; i++) {
        struct target *target = &users.targets[i];
        err = slice_equal(target->user, rpc->user)
                  ? RETRY_CONFLICTS(rpc->task, try_sign_own(rpc->task, target))
                  : sign_other(rpc->task, target);
    }
    return err != 0 ? err : roster_fence(rpc->task, rpc->user);
}

const struct op_row KEYS_SIGN_OPS[] = {
    {.name = "keys.sign",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_sign,
     .does = "Adds signatures to the user's own devices or master key, or to the master key of "
             "another user. Only this user sees the latter. The server does not verify signatures.",
     .fields = FIELDS(REQUIRED("signed", OBJECT,
                               "by user, and then by device id or master key: the signed object",
                               .max = KEYS_OBJECT_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"signed\":{\"alice\":{\"LAPTOP\":"
                "\n {\"signatures\":{\"@alice:parley\":{\"ed25519:EmkqvokU\":\"dSO80A01\"}}}}}}",
     .answer = "{}"},
    {0},
};
