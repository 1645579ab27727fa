/* admin/restore/rolled_back.c -- finds rollback reports; see restore.h.
 *
 * A backup job can detect that a cluster was rolled back to a snapshot. The job then stores a
 * report in that cluster. */
#include "admin/cluster/conditions.h"
#include "admin/restore/restore.h"
#include "chatd/db/schema.h"
#include "log/base/pack.h"

enum { WHY_BYTES = 1600 };

struct search {
    /* Only this cluster's reports count, not those that it inherited from a backup. */
    uint64_t cluster;
    /* The backup folder's base name. The full path is not compared, because the folder may be
     * mounted elsewhere now. */
    const char *folder;
    int64_t written_ms; /* When the backup folder was last updated, or 0 if unknown. */
    bool found;
};

static void check_attribute(struct search *search, struct slice key, struct slice value)
{
    if (!slice_equal(key, slice_str(HEALTH_REPORT REPORT_ROLLBACK))) return;
    json_t *report = value.len == 0 ? NULL : json_loadb(value.data, value.len, 0, NULL);
    const char *where = json_string_value(json_object_get(report, "where"));
    /* The backup folder's history differs from the node's in two cases: the folder is older than
     * the rollback report, or the report names the folder. The second test works even if a clock
     * was wrong. */
    bool other = search->written_ms <= health_number(report, "time_ms") ||
                 (where != NULL && strcmp(basename(where), search->folder) == 0);
    search->found = other && (uint64_t)health_number(report, "cluster") == search->cluster;
    json_decref(report);
}

static bool skip_head(void *arg, struct slice stream, const struct stream_head *head)
{
    (void)arg, (void)stream, (void)head;
    return true;
}

static bool stop_at_record(void *arg, struct slice stream, const struct record_view *record)
{
    (void)arg, (void)stream, (void)record;
    return false;
}

static bool check_item(void *arg, struct slice stream, const struct item_view *item)
{
    (void)stream;
    check_attribute(arg, item->key, item->value);
    return true;
}

static bool check_txn(void *arg, index_t index, int64_t time_ms, const struct txn *txn)
{
    (void)index, (void)time_ms;
    if (!slice_equal(txn->stream, slice_str(HEALTH_STREAM))) return true;
    for (size_t i = 0; i < txn->sets_count; i++)
        check_attribute(arg, txn->sets[i].key, txn->sets[i].value);
    return true;
}

static bool has_report(struct offline *node, const char *path, int64_t written_ms)
{
    char why[WHY_BYTES];
    struct search search = {
        .cluster = node->identity.cluster, .folder = basename(path), .written_ms = written_ms};
    const struct store_rows rows = {skip_head, check_item, stop_at_record, .arg = &search};
    part_t part = partition_of(slice_str(HEALTH_STREAM), node->identity.parts_count);
    /* Ignore read errors. Damage is reported elsewhere, and the readable data may still contain the
     * rollback report. */
    (void)!offline_rows(node, part, slice_str(HEALTH_STREAM), &rows, why, sizeof(why));
    (void)!offline_txns(node, part, check_txn, &search, why, sizeof(why));
    return search.found;
}

bool restore_is_from_rollback(struct restore_job *job)
{
    for (unsigned i = 0; i < job->nodes_count; i++)
        if (has_report(&job->nodes[i], "", 0)) return true;
    return false;
}

int restore_check_rollback(struct restore_job *job, const struct backup_folder *folder)
{
    if (job->nodes_count == 0 || folder->env == NULL) return 0;
    struct revocations known = {0};
    int64_t written_ms = revocations_read(folder, &known) == 0 ? known.time_ms : 0;
    revocations_free(&known);
    for (unsigned i = 0; i < job->nodes_count; i++)
        if (has_report(&job->nodes[i], folder->path, written_ms))
            return cli_fail(EXIT_FAILED,
                            "%s was rolled back to a snapshot, so the deletions in %s would hit "
                            "other messages: pass --revocations none without --backup, or use "
                            "`parley restore` instead",
                            job->nodes[i].dir, folder->path);
    return 0;
}
