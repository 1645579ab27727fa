/* chatd/keys/op_claim.c -- keys.claim: takes a one-time key from each requested device.
 *
 * For each target user, one transaction removes the keys and stores the response, so that a retry
 * gets the same keys. The responses are stored in a ring of CLAIMS_MAX slots. The attribute
 * KEYS_CLAIMS indexes the ring. It holds the next slot to use (u8), followed by three u64 values
 * per slot: a hash of the request, a hash of the caller's id, and the time. Tests: keys_test. */
#include "chatd/db/conflicts.h"
#include "chatd/keys/fan_out.h"
#include "chatd/keys/one_time.h"
#include "log/base/mutant.h"

enum {
    CLAIMS_MAX = 64,
    ENTRY_BYTES = 3 * sizeof(uint64_t),
    RING_BYTES = 1 + CLAIMS_MAX * ENTRY_BYTES,
    /* A caller may claim one user's keys RECENT_MAX times per RECENT_MS. Concurrent claims on the
     * same user conflict, so without a limit one caller could starve the others. */
    RECENT_MAX = 16,
    RECENT_MS = 5000,
};
_Static_assert((ONE_TIME_KEY_BYTES_MAX + 2 * KEY_ID_BYTES_MAX + 16) * KEY_SLOTS <= VALUE_BYTES_MAX,
               "an answer fits into one attribute");

struct claim_ring {
    uint64_t version;
    uint8_t bytes[RING_BYTES];
};

static uint8_t *entry_at(struct claim_ring *ring, unsigned slot)
{
    return ring->bytes + 1 + slot * ENTRY_BYTES;
}

static int ring_read(struct task *task, struct slice stream, struct claim_ring **out)
{
    struct item_view item;
    struct claim_ring *ring = *out = task_alloc(task, sizeof(*ring));
    int err = db_get(task, stream, slice_str(KEYS_CLAIMS), &item);
    ring->version = item.version;
    if (item.value.len == RING_BYTES) memcpy(ring->bytes, item.value.data, RING_BYTES);
    return err;
}

/* Replay the stored response to a retried request. Returns ERR_REJECTED if the slot has been reused
 * since the ring was read. */
static int replay_response(struct task *task, const struct target *target, unsigned slot,
                           uint64_t request)
{
    struct item_view item;
    int err =
        db_get(task, KEY(KEYS_STREAM, target->user), keys_slot_name(task, KEYS_CLAIM, slot), &item);
    struct reader r = reader_of(item.value);
    if (err != 0) return err;
    if (read_u64(&r) != request) return ERR_REJECTED;
    buf_put(target->answer, r.at, reader_left(&r));
    return 0;
}

static bool names_device(const struct value *ids, struct slice id)
{
    for (const struct value *item = NULL; (item = value_next(ids, item)) != NULL;)
        if (slice_equal(value_string(item), id)) return true;
    return false;
}

/* Take one key from each requested device, and append {<device>: {<key id>: <key>}} to `out`.
 * *count is incremented for each key. */
static int take_keys(struct db_txn *txn, const struct target *target, struct buf *out,
                     unsigned *count)
{
    struct user_keys *keys;
    bool low = false;
    int err = keys_read(txn->task, target->user, &keys);
    if (err != 0) return err;
    /* The devices must still be in the same slots at the commit. */
    db_if_version(txn, slice_str(KEYS_VERSION), keys->version);
    out_object(out);
    for (struct key_device *device = NULL; err == 0 && keys_next(keys, &device);) {
        struct slice key = {0};
        if (names_device(target->value, device->id)) err = one_time_take(txn, device, &key, &low);
        if (key.len == 0) continue;
        out_name(out, device->id);
        out_raw(out, key);
        ++*count;
    }
    out_object_end(out);
    if (low) keys_announce(txn, keys->head.last);
    return err;
}

static int try_claim(struct task *task, void *arg)
{
    const struct target *target = arg;
    struct rpc *rpc = target->rpc;
    uint64_t request = keys_hash(rpc->user, arg_text(rpc->args, "key"));
    uint64_t claimer = keys_hash(rpc->user, slice_str(""));
    uint64_t now_ms = (uint64_t)env_wall_ms(task->env);
    struct db_txn *txn = db_txn(task, db_name(task, KEYS_STREAM, target->user));
    struct claim_ring *ring;
    unsigned recent = 0, count = 0;
    int err = ring_read(task, txn->txn.stream, &ring);
    if (err != 0) return err;
    for (unsigned slot = 0; slot < CLAIMS_MAX; slot++) {
        const uint8_t *entry = entry_at(ring, slot);
        if (get_u64(entry) == request) return replay_response(task, target, slot, request);
        recent += get_u64(entry + 8) == claimer && now_ms - get_u64(entry + 16) < RECENT_MS;
    }
    if (recent >= RECENT_MAX)
        return keys_refuse_rate(rpc, RECENT_MS / 5, "too many claims on the keys of one user");

    struct buf *answer = task_buf(task), *value = task_buf(task);
    err = take_keys(txn, target, answer, &count);
    if (err != 0 || count == 0) return err;
    unsigned slot = ring->bytes[0] % CLAIMS_MAX;
    ring->bytes[0] = (uint8_t)((slot + 1) % CLAIMS_MAX);
    put_u64(entry_at(ring, slot), request);
    put_u64(entry_at(ring, slot) + 8, claimer);
    put_u64(entry_at(ring, slot) + 16, now_ms);
    buf_u64(value, request);
    buf_put(value, answer->data, answer->len);
    if (!MUTANT(claim_unchecked)) db_if_version(txn, slice_str(KEYS_CLAIMS), ring->version);
    db_set(txn, slice_str(KEYS_CLAIMS), (struct slice){ring->bytes, RING_BYTES});
    db_set(txn, keys_slot_name(task, KEYS_CLAIM, slot), buf_bytes(value));
    err = db_commit(txn);
    if (err == 0) buf_put(target->answer, answer->data, answer->len);
    return err;
}

static int claim_from_user(struct task *task, void *target)
{
    enum reachability reach;
    int err = target_reach(task, target, PURPOSE_CLAIM, &reach);
    return err != 0 || reach != REACH_OPEN ? err : RETRY_CONFLICTS(task, try_claim(task, target));
}

static int op_keys_claim(struct rpc *rpc)
{
    struct fan_out users;
    int err = fan_out_open(rpc, "devices", &users);
    for (size_t i = 0; err == 0 && i < users.count; i++)
        if (users.targets[i].value->kind != VALUE_ARRAY)
            err = rpc_bad_field(rpc, "devices", "must map each user to an array of device ids");
    if (err == 0) err = fan_out_run(rpc, &users, claim_from_user);
    return err != 0 ? err : fan_out_reply(rpc, &users, "keys");
}

const struct op_row KEYS_CLAIM_OPS[] = {
    {.name = "keys.claim",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_claim,
     .flags = OP_LARGE,
     .pool = POOL_KEYS,
     .does = "Takes a one-time key of each given device, for up to 256 users. No one-time key is "
             "handed out twice. A device that has none left gives its fallback key. The response "
             "leaves out devices that are unknown, have neither key, or belong to a user whom the "
             "caller [may not reach](ENCRYPTION.md#who-can-reach-whom).",
     .fields = FIELDS(REQUIRED("key", STRING, "an idempotency key: a retry gets the same keys",
                               .max = KEYS_REQUEST_KEY_BYTES_MAX),
                      REQUIRED("devices", OBJECT, "by user: an array of encryption device ids",
                               .max = KEYS_BATCH_BYTES_MAX)),
     .answers = FIELDS(
         ALWAYS("keys", "{user: object}", "by user, and then by device: the key under its id"),
         ALWAYS("rest", "user[]", "the users who did not fit: request them with the same `key`")),
     .example = "{\"key\":\"f81d4fae\",\"devices\":{\"alice\":[\"LAPTOP\"]}}",
     .answer = "{\"keys\":{\"alice\":{\"LAPTOP\":{\"signed_curve25519:AAAA\":"
               "{\"key\":\"zKbLg+Nr\"}}}},\"rest\":[]}"},
    {0},
};
