/* chatd/db/keys.c -- see keys.h. */
#include "chatd/db/keys.h"

#include "log/base/bytes.h"

enum {
    FLAG_DEHYDRATED = 1,
    FLAG_RETIRED = 2,
    FLAG_CROSS_SIGNED = 4,
    DIRECTORY_ROWS = 2 * KEY_SLOTS + 3,
    DIRECTORY_BYTES = 96 * 1024,
    RECORDS_KEPT = 64,
};
_Static_assert((KEY_SLOTS + 3) * KEY_JSON_BYTES_MAX + KEY_SLOTS * 1024 +
                       KEY_EARLIER_MAX * (KEY_ID_BYTES_MAX + 2) + 1024 <=
                   DIRECTORY_BYTES,
               "a directory fits into one page");
_Static_assert((KEY_ID_BYTES_MAX + 2) * KEY_REMOVED_MAX <= VALUE_BYTES_MAX, "one attribute");

struct slice keys_slot_name(struct task *task, const char *prefix, unsigned slot)
{
    return task_format(task, "%s%02u", prefix, slot);
}

/* ---- reading ---- */

static bool state_decode(struct slice value, struct key_device *device)
{
    struct reader r = reader_of(value);
    device->id = read_slice(&r, KEY_ID_BYTES_MAX);
    device->name = read_slice(&r, KEY_NAME_BYTES_MAX);
    uint8_t flags = read_u8(&r);
    device->dehydrated = (flags & FLAG_DEHYDRATED) != 0;
    device->retired = (flags & FLAG_RETIRED) != 0;
    device->cross_signed = (flags & FLAG_CROSS_SIGNED) != 0;
    device->created_ms = (int64_t)read_bounded(&r, INT64_MAX);
    device->seen_ms = (int64_t)read_bounded(&r, INT64_MAX);
    device->counter = read_varint(&r);
    device->counter_use = read_u64(&r);
    device->queue_start = read_varint(&r);
    device->epoch = read_varint(&r);
    device->login.kind = read_u8(&r);
    device->login.issued_ms = (int64_t)read_u64(&r);
    device->login.mark = read_slice(&r, KEY_ID_BYTES_MAX);
    device->login.dev = read_slice(&r, ID_BYTES_MAX);
    return !r.failed;
}

static bool identity_decode(struct slice value, struct key_identity *identity)
{
    struct reader r = reader_of(value);
    identity->id = read_slice(&r, KEY_ID_BYTES_MAX);
    identity->master = read_slice(&r, KEY_JSON_BYTES_MAX);
    identity->self_signing = read_slice(&r, KEY_JSON_BYTES_MAX);
    identity->user_signing = read_slice(&r, KEY_JSON_BYTES_MAX);
    identity->since_ms = (int64_t)read_bounded(&r, INT64_MAX);
    return !r.failed;
}

static bool slot_of(struct slice key, const char *prefix, uint64_t *slot)
{
    struct slice digits;
    return key_strip(key, prefix, &digits) && slice_number(digits, slot) && *slot < KEY_SLOTS;
}

int keys_decode(struct slice rows, struct user_keys *out)
{
    for (struct item_view item; next_item(&rows, &item);) {
        uint64_t slot;
        if (slot_of(item.key, KEYS_DEVICE, &slot)) {
            out->devices[slot].json = item.value;
        } else if (slot_of(item.key, KEYS_STATE, &slot)) {
            out->devices[slot].slot = (unsigned)slot;
            out->devices[slot].version = item.version;
            if (!state_decode(item.value, &out->devices[slot])) return ERR_CORRUPT;
        } else if (slice_is(item.key, KEYS_IDENTITY)) {
            if (!identity_decode(item.value, &out->identity)) return ERR_CORRUPT;
        } else if (slice_is(item.key, KEYS_EARLIER)) {
            out->earlier = item.value;
        } else if (slice_is(item.key, KEYS_VERSION)) {
            struct reader r = reader_of(item.value);
            out->version = item.version;
            out->rate_ms = (int64_t)read_u64(&r);
            out->activated_ms = (int64_t)read_u64(&r);
        }
    }
    return 0;
}

int keys_read(struct task *task, struct slice user, struct user_keys **out)
{
    struct user_keys *keys = task_alloc(task, sizeof(*keys));
    keys->stream = db_name(task, KEYS_STREAM, user);
    struct store_query query =
        query_attributes(keys->stream, slice_str(KEYS_DIRECTORY), DIRECTORY_ROWS);
    query.limit_bytes = DIRECTORY_BYTES;
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    if (err == 0) keys->head = query.head;
    err = keys_decode(buf_bytes(&query.rows), keys);
    if (err == 0) *out = keys;
    return err;
}

bool keys_next(struct user_keys *keys, struct key_device **device)
{
    *device = *device == NULL ? keys->devices : *device + 1;
    for (; *device < keys->devices + KEY_SLOTS; ++*device)
        if ((*device)->id.len > 0) return true;
    return false;
}

struct key_device *keys_find(struct user_keys *keys, struct slice id)
{
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        if (slice_equal(device->id, id)) return device;
    return NULL;
}

bool keys_is_unlocked(const struct user_keys *keys, const struct key_device *device)
{
    return !device->dehydrated &&
           (device->cross_signed || device->created_ms <= keys->identity.since_ms);
}

bool keys_any_unlocked(struct user_keys *keys)
{
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        if (keys_is_unlocked(keys, device)) return true;
    return false;
}

bool keys_list_next(struct slice *list, struct key_entry *entry)
{
    struct reader r = reader_of(*list);
    entry->id = read_slice(&r, KEY_ID_BYTES_MAX);
    entry->expired = read_u8(&r) != 0;
    *list = (struct slice){r.at, reader_left(&r)};
    return !r.failed;
}

struct key_entry keys_list_find(struct slice list, struct slice id)
{
    for (struct key_entry entry; keys_list_next(&list, &entry);)
        if (slice_equal(entry.id, id)) return entry;
    return (struct key_entry){0};
}

bool keys_last_expired(struct slice removed)
{
    bool expired = false;
    for (struct key_entry entry; keys_list_next(&removed, &entry);)
        expired = entry.expired;
    return expired;
}

/* ---- writing ---- */

/* Return a copy of `list` that includes `added`. The new entry goes last if `at_end` is set, and
 * second to last otherwise. If the list already has `max` entries, the oldest is dropped. */
static struct slice list_add(struct task *task, struct slice list, struct key_entry added,
                             unsigned max, bool at_end)
{
    struct buf *out = task_buf(task);
    struct key_entry entry;
    struct slice tail = slice_str("");
    unsigned count = 0;
    for (struct slice rest = list, at = list; keys_list_next(&rest, &entry); at = rest) {
        if (!at_end) tail = at;
        count++;
    }
    if (count >= max) (void)keys_list_next(&list, &entry);
    buf_append(out, (struct slice){list.data, list.len - tail.len});
    buf_slice(out, added.id);
    buf_u8(out, added.expired);
    buf_append(out, tail);
    return buf_bytes(out);
}

static void set_state(struct db_txn *txn, const struct key_device *device)
{
    struct buf *out = task_buf(txn->task);
    buf_slice(out, device->id);
    buf_slice(out, device->name);
    buf_u8(out, (device->dehydrated ? FLAG_DEHYDRATED : 0) | (device->retired ? FLAG_RETIRED : 0) |
                    (device->cross_signed ? FLAG_CROSS_SIGNED : 0));
    buf_varint(out, (uint64_t)device->created_ms);
    buf_varint(out, (uint64_t)device->seen_ms);
    buf_varint(out, device->counter);
    buf_u64(out, device->counter_use);
    buf_varint(out, device->queue_start);
    buf_varint(out, device->epoch);
    buf_u8(out, device->login.kind);
    buf_u64(out, (uint64_t)device->login.issued_ms);
    buf_slice(out, device->login.mark);
    buf_slice(out, device->login.dev);
    db_set(txn, keys_slot_name(txn->task, KEYS_STATE, device->slot), buf_bytes(out));
}

void keys_put_state(struct db_txn *txn, const struct key_device *device)
{
    db_if_version(txn, keys_slot_name(txn->task, KEYS_STATE, device->slot), device->version);
    set_state(txn, device);
}

void keys_announce(struct db_txn *txn, seq_t last)
{
    db_append(txn, (struct txn_record){.kind = KEYS_CHANGED});
    if (last > RECORDS_KEPT) txn->txn.trim = last - last % RECORDS_KEPT - RECORDS_KEPT / 2;
}

int keys_edit(struct task *task, struct user_keys *keys)
{
    struct item_view removed;
    int err = db_get(task, keys->stream, slice_str(KEYS_REMOVED), &removed);
    if (err != 0) return err;
    keys->removed = removed.value;
    keys->txn = db_txn(task, keys->stream);
    db_if_version(keys->txn, slice_str(KEYS_VERSION), keys->version);
    return 0;
}

void keys_put_device(struct user_keys *keys, const struct key_device *device)
{
    struct db_txn *txn = keys->txn;
    CHECK(device->slot < KEY_SLOTS);
    if (device->version != 0)
        keys_put_state(txn, device);
    else
        /* Skip the version check for a new device. Its slot may still hold an old device, which
         * this transaction drops. */
        set_state(txn, device);
    db_set(txn, keys_slot_name(txn->task, KEYS_DEVICE, device->slot), device->json);
    keys->fence |= device->cross_signed || device->dehydrated;
    if (device != &keys->devices[device->slot]) keys->devices[device->slot] = *device;
}

/* The device's one-time keys are not deleted, but they are unreachable once its KEYS_STOCK is
 * gone. */
void keys_drop_device(struct user_keys *keys, struct key_device *device, bool expired)
{
    static const char *const PREFIXES[] = {KEYS_DEVICE,   KEYS_STATE, KEYS_FALLBACK,
                                           KEYS_UPLOADED, KEYS_STOCK, KEYS_DEVICE_DATA};
    struct db_txn *txn = keys->txn;
    for (size_t i = 0; i < ARRAY_COUNT(PREFIXES); i++)
        db_drop(txn, keys_slot_name(txn->task, PREFIXES[i], device->slot));
    keys->removed = list_add(txn->task, keys->removed, (struct key_entry){device->id, expired},
                             KEY_REMOVED_MAX, keys_is_unlocked(keys, device));
    keys->fence |= (device->cross_signed || device->dehydrated) && !device->retired;
    *device = (struct key_device){0};
}

void keys_put_identity(struct user_keys *keys)
{
    struct buf *out = task_buf(keys->txn->task);
    buf_slice(out, keys->identity.id);
    buf_slice(out, keys->identity.master);
    buf_slice(out, keys->identity.self_signing);
    buf_slice(out, keys->identity.user_signing);
    buf_varint(out, (uint64_t)keys->identity.since_ms);
    db_set(keys->txn, slice_str(KEYS_IDENTITY), buf_bytes(out));
}

void keys_drop_identity(struct user_keys *keys)
{
    struct db_txn *txn = keys->txn;
    if (keys->identity.id.len == 0) return;
    keys->earlier = list_add(txn->task, keys->earlier, (struct key_entry){.id = keys->identity.id},
                             KEY_EARLIER_MAX, true);
    db_set(txn, slice_str(KEYS_EARLIER), keys->earlier);
    db_drop(txn, slice_str(KEYS_IDENTITY));
    for (unsigned slot = 0; slot < KEY_SECRETS_MAX; slot++)
        db_drop(txn, keys_slot_name(txn->task, KEYS_SECRET, slot));
    keys->identity = (struct key_identity){0};
    keys->fence = true;
}

int keys_commit(struct user_keys *keys)
{
    struct db_txn *txn = keys->txn;
    struct buf *version = task_buf(txn->task);
    buf_u64(version, (uint64_t)keys->rate_ms);
    buf_u64(version, (uint64_t)keys->activated_ms);
    db_set(txn, slice_str(KEYS_VERSION), buf_bytes(version));
    if (keys->removed.len > 0) db_set(txn, slice_str(KEYS_REMOVED), keys->removed);
    if (keys->fence) db_set(txn, slice_str(KEYS_FENCE), slice_str(VALUE_SET));
    keys_announce(txn, keys->head.last);
    return db_commit(txn);
}
