/* chatd/db/outbox/queue.c -- see queue.h. */
#include "chatd/db/outbox/queue.h"

#include "chatd/db/conflicts.h"
#include "log/base/bytes.h"

enum { GRACE_MS = 5000 };

uint32_t outbox_grace_ms(const struct intent_kind *kind)
{
    return kind->grace_ms != 0 ? kind->grace_ms : GRACE_MS;
}

struct db_scan *outbox_scan(struct task *task)
{
    return db_scan(task, query_attributes(slice_str(OUTBOX_STREAM), slice_str(""), OUTBOX_PAGE));
}

bool outbox_decode(const struct item_view *item, struct outbox_entry *entry)
{
    struct reader r = reader_of(item->value);
    *entry =
        (struct outbox_entry){.key = item->key, .intent_key = item->key, .version = item->version};
    entry->stream = slice_split(&entry->intent_key, ' ');
    entry->since_ms = (int64_t)read_bounded(&r, INT64_MAX);
    entry->due_ms = (int64_t)read_bounded(&r, INT64_MAX);
    entry->attempts = read_varint(&r);
    entry->stored = read_u8(&r) != 0;
    entry->value = read_slice(&r, VALUE_BYTES_MAX);
    return !r.failed;
}

int outbox_update(struct task *task, struct outbox_entry *entry)
{
    struct db_txn *txn = db_txn(task, slice_str(OUTBOX_STREAM));
    struct buf *value = task_buf(task);
    buf_varint(value, (uint64_t)entry->since_ms);
    buf_varint(value, (uint64_t)entry->due_ms);
    buf_varint(value, entry->attempts);
    buf_u8(value, entry->stored);
    buf_slice(value, entry->value);
    db_if_version(txn, entry->key, entry->version);
    db_set(txn, entry->key, buf_bytes(value));
    int err = db_commit(txn);
    if (err == 0) entry->version = txn->outcome.version;
    return err;
}

int outbox_remove(struct task *task, const struct outbox_entry *entry)
{
    struct db_txn *txn = db_txn(task, slice_str(OUTBOX_STREAM));
    db_if_version(txn, entry->key, entry->version);
    db_drop(txn, entry->key);
    return db_commit(txn);
}

/* An existing entry keeps its age. It is still rewritten, so that an attempt that is already
 * running cannot remove it. */
static int try_enqueue(struct task *task, const struct intent *intent, struct slice key)
{
    int64_t now_ms = env_wall_ms(task->env);
    struct outbox_entry entry;
    struct item_view item;
    int err = db_get(task, slice_str(OUTBOX_STREAM), key, &item);
    if (err != 0) return err;
    if (item.version == 0 || !outbox_decode(&item, &entry))
        entry = (struct outbox_entry){.key = key, .version = item.version, .since_ms = now_ms};
    entry.due_ms = now_ms + outbox_grace_ms(intent->kind);
    entry.stored = intent->version != 0;
    entry.value = entry.stored ? slice_str("") : intent->value;
    return outbox_update(task, &entry);
}

struct slice outbox_key(struct task *task, const struct intent *intent)
{
    struct buf *key = task_buf(task);
    buf_append(key, intent->stream);
    buf_u8(key, ' ');
    buf_append(key, intent_key(task, intent));
    return buf_bytes(key);
}

int outbox_enqueue(struct task *task, const struct intent *intent)
{
    return RETRY_CONFLICTS(task, try_enqueue(task, intent, outbox_key(task, intent)));
}
