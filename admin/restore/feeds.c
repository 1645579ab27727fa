/* admin/restore/feeds.c -- see feeds.h. raft/client/client_feed.c defines the format of the streams
 * that hold the cursors. */
#include "admin/restore/feeds.h"

#include "admin/cli/sync.h"
#include "chatd/db/schema.h"
#include "log/base/bytes.h"

bool feed_stream_parse(struct slice stream, struct slice *feed, unsigned *part)
{
    struct slice rest;
    uint64_t number;
    if (!key_strip(stream, FEED_STREAM, &rest)) return false;
    const char *slash = memrchr(rest.data, '/', rest.len);
    if (slash == NULL) return false;
    *feed = (struct slice){rest.data, (size_t)(slash - (const char *)rest.data)};
    if (!slice_number((struct slice){slash + 1, rest.len - feed->len - 1}, &number)) return false;
    *part = (unsigned)number;
    return number < PARTITIONS_MAX;
}

static int feed_rewind(void *arg, struct slice stream, const struct stream_head *head)
{
    struct restore_job *job = arg;
    struct item_view old;
    struct slice feed;
    unsigned part;
    uint8_t cursor[16];
    (void)head;
    if (!feed_stream_parse(stream, &feed, &part) || part >= job->backup.parts_count) return 0;
    index_t end = backup_part_end(&job->backup.parts[part]);
    int err = db_get(job->link.task, stream, slice_str(FEED_CURSOR), &old);
    if (old.value.len != sizeof(cursor) || get_u64(old.value.data) <= end) return err;
    put_u64(cursor, end);
    put_u64(cursor + 8, (uint64_t)job->sources[part].complete_ms);
    struct db_txn *txn = db_txn(job->link.task, stream);
    db_set(txn, slice_str(FEED_CURSOR), (struct slice){cursor, sizeof(cursor)});
    return sync_commit(txn);
}

int feeds_rewind(struct restore_job *job)
{
    return db_changed(job->link.task, &(struct client_changed){.part = 0}, feed_rewind, job);
}
