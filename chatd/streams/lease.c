/* chatd/streams/lease.c -- see lease.h. */
#include "chatd/streams/lease.h"

#include "chatd/streams/catalog.h"
#include "log/base/mutant.h"

struct lease lease_decode(struct slice value)
{
    struct reader r = reader_of(value);
    struct lease lease = {.number = read_varint(&r)};
    lease.epoch = read_varint(&r);
    lease.instance = read_slice(&r, APP_NAME_BYTES_MAX);
    lease.duration_ms = reader_left(&r) > 0 ? read_varint(&r) : LEASE_MS;
    return lease;
}

bool lease_is_held(struct task *task, const struct lease_request *request, struct slice value)
{
    struct lease lease = lease_decode(value);
    if (MUTANT(lease_unfenced)) return request->lease != 0;
    return lease.number == request->lease && lease.epoch == client_epoch(task->client) &&
           slice_equal(lease.instance, request->instance);
}

void lease_write(struct db_txn *txn, struct slice key, uint64_t version,
                 const struct lease_request *request)
{
    struct buf *value = task_buf(txn->task);
    if (request->action != LEASE_LEAVE) {
        buf_varint(value, request->lease);
        buf_varint(value, client_epoch(txn->task->client));
        buf_slice(value, request->instance);
        if (request->lease_ms > LEASE_MS) buf_varint(value, request->lease_ms);
    }
    db_if_version(txn, key, version);
    db_set_or_drop(txn, key, buf_bytes(value));
}

/* Leases with the same version have been silent equally long. */
static uint64_t silent_ms_of(const struct buf *seen, uint64_t version, uint64_t passed_ms)
{
    for (struct reader r = reader_of(buf_bytes(seen)); reader_left(&r) > 0;) {
        uint64_t seen_version = read_u64(&r), silent_ms = read_u64(&r);
        if (seen_version == version) return silent_ms + passed_ms;
    }
    return 0;
}

void lease_monitor_check(struct task *task, struct lease_monitor *monitor)
{
    struct slice rows;
    if (db_list(task, monitor->stream, monitor->prefix, APP_CONSUMERS_MAX, &rows) != 0) return;
    uint64_t passed_ms = env_now_ms(task->env) - monitor->checked_ms;
    monitor->checked_ms += passed_ms;
    /* While the partition did not answer, the holders could not renew either. */
    if (passed_ms > 2 * (uint64_t)LEASE_CHECK_MS) passed_ms = 2 * (uint64_t)LEASE_CHECK_MS;
    struct buf *seen = task_buf(task);
    for (struct item_view lease; next_item(&rows, &lease);) {
        uint64_t silent_ms = silent_ms_of(monitor->seen, lease.version, passed_ms);
        buf_u64(seen, lease.version);
        buf_u64(seen, silent_ms);
        if (silent_ms < lease_decode(lease.value).duration_ms) continue;
        struct db_txn *txn = db_txn(task, monitor->stream);
        db_if_version(txn, lease.key, lease.version);
        db_drop(txn, lease.key);
        db_commit_later(txn);
    }
    buf_keep(monitor->seen, buf_bytes(seen));
}
