/* admin/backup/fork.c -- see fork.h. */
#include "admin/backup/fork.h"

#include <assert.h>

#include "admin/cli/sync.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "raft/client/restored.h"

enum { MARK_BYTES = 16 };
static_assert(PARTITIONS_MAX * MARK_BYTES <= VALUE_BYTES_MAX, "a fork is one attribute");

static struct slice key_of(const char *prefix, uint64_t cluster, char out[SCHEMA_NAME_BYTES])
{
    uint8_t id[8];
    put_u64(id, cluster);
    return key_join(out, SCHEMA_NAME_BYTES, prefix, (struct slice){id, sizeof(id)});
}

static struct db_txn *marks_txn(struct task *task, const char *prefix, uint64_t cluster,
                                const struct revocations_mark marks[], unsigned parts_count)
{
    struct buf *value = task_buf(task);
    struct db_txn *txn = db_txn(task, slice_str(RESTORE_STREAM));
    for (unsigned i = 0; i < parts_count; i++) {
        buf_u64(value, marks[i].index);
        buf_u64(value, (uint64_t)marks[i].time_ms);
    }
    db_set(txn, key_of(prefix, cluster, task_alloc(task, SCHEMA_NAME_BYTES)), buf_bytes(value));
    return txn;
}

int fork_save(struct task *task, uint64_t predecessor, const struct revocations_mark ends[],
              unsigned parts_count, const struct revocations *applied)
{
    char key[SCHEMA_NAME_BYTES];
    int err = sync_commit(marks_txn(task, RESTORE_FORK, predecessor, ends, parts_count));
    for (; err == 0 && applied != NULL && applied->time_ms != 0; applied = applied->next) {
        struct db_txn *txn =
            marks_txn(task, RESTORE_SEEN, applied->cluster, applied->marks, applied->parts_count);
        db_set(txn, key_of(RESTORE_APPLIED, applied->cluster, key),
               db_time(task, applied->time_ms));
        err = sync_commit(txn);
    }
    return err;
}

static const struct buf *forks_of(struct revocations *revocations)
{
    static const struct buf NONE = {0};
    const struct revocation *one = revocations_find(
        revocations, REVOKED_FORKS, slice_str(RESTORE_STREAM), slice_str(""), false);
    return one != NULL ? &one->bytes : &NONE;
}

bool fork_descends(struct revocations *revocations, uint64_t cluster)
{
    char key[SCHEMA_NAME_BYTES];
    return pair_has(forks_of(revocations), key_of(RESTORE_FORK, cluster, key));
}

int64_t fork_applied_ms(struct revocations *later, uint64_t cluster)
{
    char key[SCHEMA_NAME_BYTES];
    struct txn_set found;
    if (!pair_find(forks_of(later), key_of(RESTORE_APPLIED, cluster, key), &found)) return 0;
    return found.value.len == sizeof(uint64_t) ? (int64_t)get_u64(found.value.data) : 0;
}

bool fork_has_applied(struct revocations *later, const struct revocations *earlier)
{
    return fork_applied_ms(later, earlier->cluster) >= earlier->time_ms;
}

/* Decode the fork point of partition `part` from `value`. The predecessor cluster may have had
 * fewer partitions (`count`). Partition `part` then continues the Raft indexes of the old partition
 * `part % count`. */
static struct revocations_mark mark_of(struct slice value, unsigned part)
{
    size_t count = value.len / MARK_BYTES;
    if (count == 0) return (struct revocations_mark){0};
    const uint8_t *at = (const uint8_t *)value.data + part % count * MARK_BYTES;
    return (struct revocations_mark){get_u64(at), (int64_t)get_u64(at + 8)};
}

/* Both clusters may have been restored from the same predecessor. Each then has its own fork point,
 * and their shared history ends at the earlier point. */
bool fork_find(struct revocations *own, struct revocations *later,
               struct revocations_mark out[PARTITIONS_MAX])
{
    char key[SCHEMA_NAME_BYTES];
    struct reader r = reader_of(buf_bytes(forks_of(later)));
    bool related = false;
    memset(out, 0, own->parts_count * sizeof(out[0]));
    if (own->cluster == later->cluster || fork_descends(own, later->cluster)) return false;
    for (struct txn_set theirs; pair_next(&r, &theirs);) {
        struct txn_set ours = theirs;
        if (!slice_starts(theirs.key, RESTORE_FORK)) continue;
        if (!slice_equal(theirs.key, key_of(RESTORE_FORK, own->cluster, key)) &&
            !pair_find(forks_of(own), theirs.key, &ours))
            continue;
        related = true;
        for (unsigned i = 0; i < own->parts_count; i++) {
            struct revocations_mark a = mark_of(ours.value, i), b = mark_of(theirs.value, i);
            if (b.index < a.index) a = b;
            if (a.index > out[i].index) out[i] = a;
        }
    }
    return related;
}

bool fork_has_seen(struct revocations *later, struct revocations *earlier,
                   const struct revocation *one)
{
    char key[SCHEMA_NAME_BYTES];
    struct revocations_mark forks[PARTITIONS_MAX];
    struct txn_set seen;
    if (earlier->parts_count == 0 || fork_has_applied(later, earlier)) return true;
    part_t part = partition_of(one->stream, earlier->parts_count);
    if (pair_find(forks_of(later), key_of(RESTORE_SEEN, earlier->cluster, key), &seen) &&
        one->index <= mark_of(seen.value, part).index)
        return true;
    return fork_find(earlier, later, forks) && one->index <= forks[part].index;
}
