/* chatd/keys/one_time.c -- see one_time.h. */
#include "chatd/keys/one_time.h"

#include "log/base/mutant.h"

enum {
    UPLOADED_MAX = 2 * ONE_TIME_KEYS_MAX,
    STOCK_LOW = 25,
};

/* A device's unused one-time keys. Keys are numbered in upload order, and those in the range
 * [first, next) are available. */
struct stock {
    struct slice name;
    uint64_t version, first, next;
};

static int stock_read(struct task *task, struct slice stream, const struct key_device *device,
                      struct stock *stock)
{
    struct item_view item = {0};
    struct slice name = keys_slot_name(task, KEYS_STOCK, device->slot);
    int err = device->version == 0 ? 0 : db_get(task, stream, name, &item);
    struct reader r = reader_of(item.value);
    *stock = (struct stock){.name = name, .version = item.version};
    stock->first = read_varint(&r);
    stock->next = read_varint(&r);
    return err;
}

static void stock_write(struct db_txn *txn, const struct stock *stock)
{
    struct buf *value = task_buf(txn->task);
    buf_varint(value, stock->first);
    buf_varint(value, stock->next);
    db_set(txn, stock->name, buf_bytes(value));
}

static struct slice key_slot_name(struct task *task, const struct key_device *device,
                                  uint64_t number)
{
    struct slice prefix = keys_slot_name(task, KEYS_SLOT, device->slot);
    return keys_slot_name(task, prefix.data, (unsigned)(number % ONE_TIME_KEYS_MAX));
}

static struct slice key_json(struct task *task, const struct value *key)
{
    struct buf *out = task_buf(task);
    out_object(out);
    out_name(out, slice_str(key->key));
    out_raw(out, key->text);
    out_object_end(out);
    return buf_bytes(out);
}

int one_time_validate(struct rpc *rpc, const char *field, const struct value *keys,
                      size_t count_max)
{
    if (!value_given(keys)) return 0;
    if (!value_is(keys, VALUE_OBJECT)) return rpc_bad_field(rpc, field, "must be a JSON object");
    if (value_count(keys) > count_max)
        return rpc_fail(rpc, FAULT_BIG, "%s has %zu keys, but at most %zu are allowed", field,
                        value_count(keys), count_max);
    for (const struct value *key = NULL; (key = value_next(keys, key)) != NULL;)
        if (key_json(rpc->task, key).len > ONE_TIME_KEY_BYTES_MAX)
            return rpc_fail(rpc, FAULT_BIG, "%s has a key of more than %d bytes", field,
                            ONE_TIME_KEY_BYTES_MAX);
    return 0;
}

int one_time_count(struct task *task, struct slice stream, const struct key_device *device,
                   uint64_t *count)
{
    struct stock stock;
    int err = stock_read(task, stream, device, &stock);
    *count = stock.next - stock.first;
    return err;
}

int one_time_add(struct db_txn *txn, const struct key_device *device, const struct value *keys,
                 const struct value *fallback, uint64_t *count)
{
    struct task *task = txn->task;
    struct slice uploaded_name = keys_slot_name(task, KEYS_UPLOADED, device->slot);
    struct item_view before = {0};
    struct stock stock;
    int err = stock_read(task, txn->txn.stream, device, &stock);
    if (err == 0 && device->version != 0)
        err = db_get(task, txn->txn.stream, uploaded_name, &before);
    if (err != 0) return err;

    struct buf *uploaded = task_buf(task);
    uint64_t next_before = stock.next;
    buf_put(uploaded, before.value.data, before.value.len);
    for (const struct value *key = NULL; (key = value_next(keys, key)) != NULL;) {
        uint64_t hash = keys_hash(device->id, slice_str(key->key));
        if (keys_hashes_contain(before.value, hash) && !MUTANT(claimed_revived)) continue;
        keys_hashes_add(uploaded, hash, UPLOADED_MAX);
        db_set(txn, key_slot_name(task, device, stock.next++), key_json(task, key));
    }
    if (stock.next - stock.first > ONE_TIME_KEYS_MAX) stock.first = stock.next - ONE_TIME_KEYS_MAX;
    if (stock.next != next_before) {
        if (device->version != 0) db_if_version(txn, stock.name, stock.version);
        stock_write(txn, &stock);
        db_set(txn, uploaded_name, buf_bytes(uploaded));
    }
    if (value_count(fallback) > 0)
        db_set(txn, keys_slot_name(task, KEYS_FALLBACK, device->slot),
               key_json(task, value_next(fallback, NULL)));
    *count = stock.next - stock.first;
    return 0;
}

int one_time_take(struct db_txn *txn, const struct key_device *device, struct slice *key, bool *low)
{
    struct task *task = txn->task;
    struct item_view item;
    struct stock stock;
    int err = stock_read(task, txn->txn.stream, device, &stock);
    if (err != 0) return err;
    bool empty = stock.first == stock.next;
    err = db_get(task, txn->txn.stream,
                 empty ? keys_slot_name(task, KEYS_FALLBACK, device->slot)
                       : key_slot_name(task, device, stock.first),
                 &item);
    *key = item.value;
    if (err != 0 || empty) return err;
    if (!MUTANT(claim_unchecked)) db_if_version(txn, stock.name, stock.version);
    stock.first++;
    stock_write(txn, &stock);
    *low |= !device->dehydrated && stock.next - stock.first < STOCK_LOW;
    return 0;
}
