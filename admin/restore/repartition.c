/* admin/restore/repartition.c -- see repartition.h. */
#include "admin/restore/repartition.h"

#include "admin/cli/sync.h"
#include "admin/restore/feeds.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/schema.h"
#include "raft/part/keep.h"

int repartition_check(unsigned old_count, uint64_t new_count)
{
    if (new_count % old_count == 0) return 0;
    uint64_t above = (new_count < old_count ? 2 : new_count / old_count + 1) * old_count;
    return cli_fail(EXIT_USAGE,
                    "--partitions %" PRIu64
                    ": the backup has %u partitions, and a restore can only "
                    "multiply them; use a multiple of %u, such as %" PRIu64,
                    new_count, old_count, old_count,
                    above <= PARTITIONS_MAX ? above : above - old_count);
}

static int attributes_copy(struct task *task, struct slice from, struct slice to,
                           const char *prefix)
{
    struct db_scan *scan = scan_attributes(task, from, prefix);
    struct db_txn *txn = db_txn(task, to);
    for (struct item_view item; db_next_item(scan, &item);)
        db_set(txn, task_copy(task, item.key), task_copy(task, item.value));
    if (scan->err != 0 || txn->txn.sets_count == 0) return scan->err;
    return sync_commit(txn);
}

/* The new partition `part` was split from an old partition. Copy the old partition's retention and
 * cold history rules to it, unless both partitions use the same rule stream. */
static int rules_inherit(struct cli_link *link, unsigned old_count, part_t part)
{
    char from_name[SYNC_STREAM_BYTES], to_name[SYNC_STREAM_BYTES];
    struct slice from =
        partition_stream(old_count, (part_t)(part % old_count), RULE_STREAMS, from_name);
    struct slice to = sync_stream_in(link, part, RULE_STREAMS, to_name);
    if (slice_equal(from, to)) return 0;
    int err = attributes_copy(link->task, from, to, KEEP_RULE);
    return err != 0 ? err : attributes_copy(link->task, from, to, KEEP_HOT);
}

struct inherit_context {
    struct task *task;
    unsigned old_count;
};

/* If `stream` holds a feed cursor of an old partition, copy the cursor to that partition's
 * children. Without a cursor, the feed would process their whole history again. */
static int cursor_inherit(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct inherit_context *context = arg;
    struct task *task = context->task;
    struct slice feed;
    unsigned part;
    int err = 0;
    (void)head;
    if (!feed_stream_parse(stream, &feed, &part) || part >= context->old_count) return 0;
    while (err == 0 && (part += context->old_count) < client_partitions(task->client)) {
        struct slice to =
            task_format(task, FEED_STREAM "%.*s/%u", (int)feed.len, (const char *)feed.data, part);
        err = attributes_copy(task, stream, to, FEED_CURSOR);
    }
    return err;
}

int repartition_inherit(struct cli_link *link, unsigned old_count)
{
    const struct task_block *mark = task_mark(link->task);
    unsigned new_count = client_partitions(link->client);
    if (new_count == old_count) return 0;
    for (unsigned part = 0; part < new_count; part++) {
        output_progress("copying retention rules: partition %u", part);
        int err = rules_inherit(link, old_count, (part_t)part);
        task_free_since(link->task, mark);
        if (err != 0) return err;
    }
    return db_changed(link->task, &(struct client_changed){.part = 0}, cursor_inherit,
                      &(struct inherit_context){link->task, old_count});
}
