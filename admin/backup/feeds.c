/* admin/backup/feeds.c -- see feeds.h. The streams are those of raft/client/client_feed.c. */
#include "admin/backup/feeds.h"

#include <stdlib.h>

#include "admin/cli/sync.h"
#include "chatd/db/schema.h"
#include "log/base/bytes.h"

static int feed_rewind(void *arg, struct slice stream, const struct stream_head *head)
{
    struct restoring *restoring = arg;
    char name[STREAM_NAME_BYTES_MAX + 1];
    struct item_view old;
    uint8_t cursor[16];
    (void)head;
    snprintf(name, sizeof(name), "%.*s", (int)stream.len, (const char *)stream.data);
    if (!starts_with(name, FEED_STREAM)) return 0;
    unsigned long part = strtoul(strrchr(name, '/') + 1, NULL, 10);
    if (part >= restoring->backup.parts_count) return 0;
    index_t end = backup_part_end(&restoring->backup.parts[part]);
    int err = db_get(restoring->link.task, stream, slice_str(FEED_CURSOR), &old);
    if (old.value.len != sizeof(cursor) || get_u64(old.value.data) <= end) return err;
    put_u64(cursor, end);
    put_u64(cursor + 8, (uint64_t)restoring->sources[part].complete_ms);
    struct db_txn *txn = db_txn(restoring->link.task, stream);
    db_set(txn, slice_str(FEED_CURSOR), (struct slice){cursor, sizeof(cursor)});
    return sync_commit(txn);
}

int feeds_rewind(struct restoring *restoring)
{
    return sync_changed(restoring->link.task, &(struct client_changed){.part = 0}, feed_rewind,
                        restoring);
}
