/* raft/node/status_metrics.c -- a node's status as metrics; see status.h. */
#include <stdio.h>

#include "log/base/bytes.h"
#include "raft/node/status.h"
#include "raft/program/ops.h"

static void metric(struct buf *out, const char *name, const char *type, const char *help,
                   uint64_t value)
{
    ops_metric(out, name, type, help);
    ops_value(out, name, NULL, value);
}

/* A metric that is reported for each partition. */
struct part_metric {
    const char *name, *type, *help;
    uint64_t (*value)(struct part *part, const struct part_stats *stats);
};

static uint64_t value_leads(struct part *part, const struct part_stats *stats)
{
    (void)stats;
    return part_leads(part);
}
static uint64_t value_has_leader(struct part *part, const struct part_stats *stats)
{
    (void)stats;
    return part_leader_node(part) != 0;
}
static uint64_t value_term(struct part *part, const struct part_stats *stats)
{
    (void)stats;
    return part_term(part);
}
static uint64_t value_applied(struct part *part, const struct part_stats *stats)
{
    (void)stats;
    return part_applied(part);
}
static uint64_t value_commit(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->commit;
}
static uint64_t value_txns(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->txns_count;
}
static uint64_t value_entries(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->entries_count;
}
static uint64_t value_reads(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->reads_count;
}
static uint64_t value_busy(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->busy_count;
}
static uint64_t value_queued(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->queued_bytes;
}
static uint64_t value_log(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->log_bytes;
}
static uint64_t value_dirty(struct part *part, const struct part_stats *stats)
{
    (void)stats;
    return store_dirty_bytes(part_store(part));
}
static uint64_t value_runs(struct part *part, const struct part_stats *stats)
{
    struct store_stats store;
    (void)stats;
    store_stats(part_store(part), &store);
    return store.runs_count;
}
static uint64_t value_erased(struct part *part, const struct part_stats *stats)
{
    struct store_stats store;
    (void)stats;
    store_stats(part_store(part), &store);
    return store.erased_ms;
}
static uint64_t value_damaged(struct part *part, const struct part_stats *stats)
{
    struct store_stats store;
    (void)stats;
    store_stats(part_store(part), &store);
    return store.damaged_runs_count;
}
static uint64_t value_scrubbed(struct part *part, const struct part_stats *stats)
{
    struct store_stats store;
    (void)stats;
    store_stats(part_store(part), &store);
    return (uint64_t)store.scrubbed_ms / 1000;
}
static uint64_t value_no_room(struct part *part, const struct part_stats *stats)
{
    struct store_stats store;
    (void)stats;
    store_stats(part_store(part), &store);
    return store.no_room;
}
static uint64_t value_slowed(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->slowed;
}
static uint64_t value_stopped(struct part *part, const struct part_stats *stats)
{
    (void)part;
    return stats->stopped != 0;
}

static const struct part_metric part_metrics[] = {
    {"parley_logd_part_leads", "gauge", "1 if this node leads the partition.", value_leads},
    {"parley_logd_part_has_leader", "gauge", "1 if this node knows the partition's leader.",
     value_has_leader},
    {"parley_logd_part_term", "gauge", "Current Raft term.", value_term},
    {"parley_logd_part_applied_index", "gauge", "Index of the last entry applied on this node.",
     value_applied},
    {"parley_logd_part_commit_index", "gauge", "Index of the last entry known to be committed.",
     value_commit},
    {"parley_logd_part_txns_total", "counter", "Transactions applied.", value_txns},
    {"parley_logd_part_entries_total", "counter", "Raft entries applied.", value_entries},
    {"parley_logd_part_reads_total", "counter", "Linearizable reads served.", value_reads},
    {"parley_logd_part_busy_total", "counter",
     "Requests rejected because the partition was overloaded.", value_busy},
    {"parley_logd_part_queued_bytes", "gauge", "Size of the transactions waiting to be proposed.",
     value_queued},
    {"parley_logd_part_log_bytes", "gauge", "Size of the Raft log held in memory.", value_log},
    {"parley_logd_part_dirty_bytes", "gauge",
     "Size of the rows not yet flushed to a run (data file).", value_dirty},
    {"parley_logd_part_runs", "gauge", "Number of runs (sorted data files).", value_runs},
    {"parley_logd_part_erased_ms", "gauge",
     "Upper bound on how long a payload has remained on disk after it was erased, in milliseconds.",
     value_erased},
    {"parley_logd_part_damaged_runs", "gauge", "Damaged runs that have not been replaced yet.",
     value_damaged},
    {"parley_logd_part_scrubbed_seconds", "gauge",
     "Unix time when the last scrub (check of all blocks) finished; 0 if no scrub has finished "
     "since startup.",
     value_scrubbed},
    {"parley_logd_part_no_room", "gauge",
     "1 if compaction or the removal of erased payloads is waiting for disk space.", value_no_room},
    {"parley_logd_part_slowed", "gauge", "1 if writes are throttled because compaction is behind.",
     value_slowed},
    {"parley_logd_part_stopped", "gauge", "1 if this replica has stopped serving.", value_stopped},
};

/* If this node has no replica of a partition, report only that it is not the leader. The other
 * metrics would make the partition look leaderless, and trigger alerts. */
static void parts_metrics(const struct node_view *view, struct buf *out)
{
    for (size_t m = 0; m < ARRAY_COUNT(part_metrics); m++) {
        const struct part_metric *pm = &part_metrics[m];
        ops_metric(out, pm->name, pm->type, pm->help);
        for (unsigned i = 0; i < view->identity->parts_count; i++) {
            struct part_stats stats;
            char labels[32];
            if (!node_part_active(view->node, (part_t)i)) continue;
            if (part_vacant(view->parts[i]) && pm->value != value_leads) continue;
            part_stats(view->parts[i], &stats);
            snprintf(labels, sizeof(labels), "part=\"%u\"", i);
            ops_value(out, pm->name, labels, pm->value(view->parts[i], &stats));
        }
    }
}

static void times_metrics(const struct node_view *view, struct buf *out)
{
    struct part_times times = {0};
    for (unsigned i = 0; i < view->identity->parts_count; i++)
        if (view->parts[i] != NULL) part_times_add(view->parts[i], &times);
    ops_histogram(out, "parley_logd_queue_seconds",
                  "Time from the arrival of a transaction until it is proposed.", &times.queued);
    ops_histogram(out, "parley_logd_commit_seconds",
                  "Time from when an entry is proposed until it is applied, including the durable "
                  "write on a majority of replicas.",
                  &times.committed);
}

static void wal_metrics(const struct wal *wal, struct buf *out)
{
    struct wal_stats stats;
    wal_stats(wal, &stats);
    metric(out, "parley_logd_wal_live_bytes", "gauge",
           "Size of the write-ahead log files that are still needed.", wal_live_bytes(wal));
    metric(out, "parley_logd_wal_batches_total", "counter",
           "Batches written to the write-ahead log.", stats.batches_count);
    metric(out, "parley_logd_wal_bytes_total", "counter", "Bytes written to the write-ahead log.",
           stats.bytes);
    metric(out, "parley_logd_wal_sync_us_last", "gauge",
           "Duration of the last write-ahead log write and fdatasync, in microseconds.",
           stats.sync_us_last);
    metric(out, "parley_logd_wal_sync_us_max", "gauge",
           "Slowest write-ahead log write and fdatasync since startup, in microseconds.",
           stats.sync_us_max);
    ops_histogram(out, "parley_logd_wal_sync_seconds",
                  "Duration of write-ahead log writes, including fdatasync.", &stats.syncs);
}

static void data_keys_metrics(const struct node_view *view, struct buf *out)
{
    const struct data_keys *keys = view->config->data_keys;
    struct key_usage usage;
    uint64_t stale_bytes = 0;
    char labels[32];
    node_key_usage(view->node, &usage);
    metric(out, "parley_logd_data_key_active", "gauge", "1 if new files are encrypted at rest.",
           status_encrypts(view));
    ops_metric(out, "parley_logd_data_key_bytes", "gauge",
               "Size of the data files under each data key; the key `none` counts plain files.");
    ops_value(out, "parley_logd_data_key_bytes", "key=\"none\"",
              key_usage_of(&usage, KEY_ID_PLAIN));
    for (unsigned i = 0; i < keys->count; i++) {
        snprintf(labels, sizeof(labels), "key=\"%08x\"", keys->keys[i].id);
        ops_value(out, "parley_logd_data_key_bytes", labels,
                  key_usage_of(&usage, keys->keys[i].id));
    }
    for (unsigned i = 0; i < usage.count; i++)
        if (usage.of[i].id != keys->current) stale_bytes += usage.of[i].bytes;
    metric(out, "parley_logd_data_key_stale_bytes", "gauge",
           "Size of the data files that have yet to be rewritten with the first data key.",
           stale_bytes);
}

static void cold_metrics(const struct cold_status *cold, struct buf *out)
{
    metric(out, "parley_logd_cold_failing_seconds", "gauge",
           "How long cold history has been impossible to read or move; `parley status` shows the "
           "cause.",
           (cold->failing_ms + 999) / 1000);
    metric(out, "parley_logd_cold_lost", "gauge",
           "Pieces of cold history that reads found missing or damaged, up to 64.",
           cold->health->lost_count);
    metric(out, "parley_logd_cold_overdue_seconds", "gauge",
           "Age of the oldest erasure that could not be completed in cold history.",
           cold->mover.overdue_ms / 1000);
    metric(out, "parley_logd_cold_moved_bytes_total", "counter",
           "Bytes of history that this node has stored in the bucket.", cold->mover.moved_bytes);
    metric(out, "parley_logd_cold_requests_total", "counter", "Requests to the bucket.",
           cold->health->requests_count);
    metric(out, "parley_logd_cold_failures_total", "counter", "Requests to the bucket that failed.",
           cold->health->failures_count);
}

/* Append the multi-region metrics. A partition does not count as failed over if this node is its
 * preferred leader. That holds even if this node is outside the preferred zone. */
static void regions_metrics(const struct node_view *view, struct buf *out)
{
    const struct identity *map = view->identity;
    if (map->lead_zones_count == 0 && map->round_trip_ms == 0) return;
    bool outside = map->lead_zones_count > 0 && strcmp(view->config->zone, map->lead_zones[0]) != 0;
    uint64_t count = 0;
    for (unsigned p = 0; p < map->parts_count && outside; p++)
        count += view->parts[p] != NULL && part_leads(view->parts[p]) &&
                 identity_home(map, p) != map->node;
    metric(out, "parley_logd_leads_failed_over", "gauge",
           "Partitions that this node leads in place of a node in the preferred zone.", count);
    ops_metric(out, "parley_logd_round_trip_seconds", "gauge",
               "Measured round trip to the farthest node that shares a partition with this one.");
    buf_printf(out, "parley_logd_round_trip_seconds %.3f\n", view->round_trip_ms / 1000.0);
}

void status_metrics(const struct node_view *view, struct buf *out)
{
    struct serve_stats serve;
    serve_stats(view->serve, &serve);
    metric(out, "parley_logd_healthy", "gauge",
           "1 if every partition has a leader and no replica on this node has stopped.",
           status_healthy(view));
    metric(out, "parley_logd_disk_low", "gauge", "1 if the disk is full.", view->low);
    metric(out, "parley_logd_disk_tight", "gauge", "1 if the disk is full or nearly full.",
           status_disk_tight(view));
    metric(out, "parley_logd_copy_waits", "gauge",
           "1 if the node is waiting to hear from all other nodes, because it was started from a "
           "copy of its data directory.",
           status_copy_awaits(view) != 0);
    metric(out, "parley_logd_possible_loss", "gauge",
           "1 if acknowledged writes may have been lost (the `overwritten` file exists).",
           view->possible_loss);
    uint64_t free_bytes;
    if (env_disk_free(view->env, view->config->dir, &free_bytes) == 0)
        metric(out, "parley_logd_disk_free_bytes", "gauge",
               "Free space on the file system of the data directory.", free_bytes);
    metric(out, "parley_logd_memory_used_bytes", "gauge",
           "Memory that counts toward the `memory` limit.", view->budget->used_bytes);
    metric(out, "parley_logd_clients", "gauge", "Open client connections.",
           serve.connections_count);
    metric(out, "parley_logd_clients_relayed", "gauge",
           "Client connections that another node relays, because the clients cannot reach this "
           "node directly.",
           serve.relayed_count);
    metric(out, "parley_logd_tails", "gauge", "Open subscriptions.", serve.tails.tails_count);
    metric(out, "parley_logd_tails_limit", "gauge",
           "Maximum number of subscriptions that the `memory` limit allows.",
           serve.tails.tails_limit);
    metric(out, "parley_logd_tails_refused_total", "counter",
           "Subscriptions rejected because the limit was reached.", serve.tails.tails_refused);
    metric(out, "parley_logd_sessions", "gauge", "Sessions held by this node.",
           serve.tails.sessions_count);
    metric(out, "parley_logd_sessions_refused_total", "counter",
           "Sessions rejected because the limit was reached.", serve.tails.claims_refused);
    metric(out, "parley_logd_requests_open", "gauge", "Requests in progress.", serve.requests_open);
    if (view->config->cert != NULL)
        cert_watch_metric(view->config->cert, "parley_logd_certificate_seconds", out);
    data_keys_metrics(view, out);
    if (view->identity == NULL) return;
    struct links_stats links = {0};
    if (view->links != NULL) links_stats(view->links, &links);
    metric(out, "parley_logd_links_up", "gauge", "Open connections to other nodes.",
           links.up_count);
    metric(out, "parley_logd_links_bytes_sent_total", "counter", "Bytes sent to other nodes.",
           links.bytes_sent);
    metric(out, "parley_logd_backup_verified_timestamp_seconds", "gauge",
           "Unix time of the last verified backup. The value is 0 if no backup was verified, or if "
           "this node has no replica of partition 0.",
           view->backup_ms / 1000);
    metric(out, "parley_logd_partitions", "gauge", "Partitions in the whole cluster.",
           view->identity->parts_count);
    regions_metrics(view, out);
    struct cold_status cold = node_cold_status(view->node);
    cold_metrics(&cold, out);
    wal_metrics(view->wal, out);
    times_metrics(view, out);
    parts_metrics(view, out);
}
