/* admin/restore/restore.c -- parley restore: build a new cluster from a backup; see restore.h.
 *
 * Happy path:
 * 1. One replica of each partition receives its rows, using the protocol in raft/wire/seed.h.
 * 2. That replica becomes the only member of a new Raft group.
 * 3. The other replicas join the group and copy the rows.
 * 4. Revocations made after the backup are reapplied.
 * 5. Stale encryption keys are dropped, and pending notifications are skipped.
 * 6. RESTORE_DONE is written, which allows the front-ends to use the cluster.
 *
 * After a failure, the operator runs the command again. If the first node has already been
 * bootstrapped, the command continues with that cluster and adds the missing nodes. Otherwise it
 * starts over. */
#include "admin/restore/restore.h"

#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/fork.h"
#include "admin/backup/lineage.h"
#include "admin/backup/series.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/survey.h"
#include "admin/cli/sync.h"
#include "admin/cluster/bootstrap.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/data/hot_rule.h"
#include "admin/restore/encryption.h"
#include "admin/restore/feeds.h"
#include "admin/restore/repartition.h"
#include "admin/restore/skip_notifications.h"
#include "admin/restore/streams.h"
#include "admin/restore/timers.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "raft/client/restored.h"

/* The attribute of RESTORE_STREAM that identifies the restore's source. Its value is three u64s:
 * the new cluster id, the old cluster id, and the result of plan_id. */
#define RESTORE_SOURCE "of"

/* ---- steps before the front-ends may use the cluster ---- */

static int cluster_fail(int err)
{
    if (err == ERR_COLD)
        return cli_fail(
            EXIT_FAILED,
            "the restore did not finish, because it must delete messages from cold "
            "history and the nodes cannot read the bucket: give every node the old "
            "cluster's cold-bucket, check `parley status`, and run the same command again");
    return cli_fail(EXIT_FAILED, "the restore did not finish: %s; run the same command again",
                    err_text(err));
}

/* Read an attribute of RESTORE_STREAM. Sets *ours if this cluster wrote it, and clears *ours if it
 * came with the backup. */
static int marker_read(struct cli_link *link, const char *key, struct item_view *item, bool *ours)
{
    int err = db_get(link->task, slice_str(RESTORE_STREAM), slice_str(key), item);
    *ours = item->value.len >= 8 && get_u64(item->value.data) == client_cluster(link->client);
    return err == 0 ? 0 : cluster_fail(err);
}

static int marker_write(struct cli_link *link, const char *key, struct slice value)
{
    struct db_txn *txn = db_txn(link->task, slice_str(RESTORE_STREAM));
    db_set(txn, slice_str(key), value);
    int err = sync_commit(txn);
    return err == 0 ? 0 : cluster_fail(err);
}

/* Set *unfinished if the first node is already part of an interrupted restore. */
static int unfinished_find(struct restore_job *job, bool *unfinished)
{
    struct survey survey;
    struct item_view item;
    struct cli_link *link = &job->link;
    bool done = true;
    int rv = survey_ask(job->cli, &survey);
    if (rv != 0) return rv;
    const char *cluster = json_string_value(json_object_get(survey.nodes[0].tree, "cluster"));
    bool restored = cluster != NULL && identity_is_restored(strtoull(cluster, NULL, 16));
    survey_free(&survey);
    if (restored) rv = form_wait_leaders(link, NULL, NULL);
    if (restored && rv == 0) rv = marker_read(link, RESTORE_DONE, &item, &done);

    *unfinished = !done;
    return rv;
}

/* Identify the data being restored: the backup's number or, for mixed sources, a hash of each
 * partition's last index. */
static uint64_t plan_id(const struct restore_job *job)
{
    uint8_t end[8];
    uint64_t id = 0;
    if (!job->mixed) return job->backup.number;
    for (unsigned i = 0; i < job->backup.parts_count; i++) {
        put_u64(end, backup_part_end(&job->backup.parts[i]));
        id = hash64_seed((struct slice){end, sizeof(end)}, id);
    }
    return id;
}

/* Record the source of the restore, and check that a resumed restore uses the same source. Resuming
 * with a newer backup would be unsafe. The nodes would keep the older data, and miss all
 * revocations between the two backups. */
static int source_check_and_save(struct restore_job *job)
{
    uint8_t origin[24];
    struct item_view item;
    bool ours;
    put_u64(origin, client_cluster(job->link.client));
    put_u64(origin + 8, job->backup.cluster);
    put_u64(origin + 16, plan_id(job));
    int rv = marker_read(&job->link, RESTORE_SOURCE, &item, &ours);
    bool same = !ours || slice_equal(item.value, (struct slice){origin, sizeof(origin)});
    unsigned parts_count = client_partitions(job->link.client);
    if (rv != 0) return rv;
    if (same && parts_count != job->parts_count)
        return cli_fail(EXIT_FAILED,
                        "these nodes hold a partial restore with %" PRIu64
                        " partition%s, not %u: use the same backup and --partitions as before, or "
                        "stop the nodes, empty their data directories and start them again",
                        PLURAL(parts_count), job->parts_count);
    if (same)
        return marker_write(&job->link, RESTORE_SOURCE, (struct slice){origin, sizeof(origin)});
    if (job->mixed)
        return cli_fail(
            EXIT_FAILED,
            "these nodes hold a partial restore from other sources: use the same folders and "
            "options as before, or stop the nodes, empty their data directories and start them "
            "again");
    return cli_fail(EXIT_FAILED,
                    "these nodes hold a partial restore of a different backup, not backup %" PRIu64
                    " in this folder: select that backup with --until, or stop the nodes, empty "
                    "their data directories and start them again",
                    job->backup.number);
}

/* Retire the surviving data directories, so that they cannot form a majority with an old node that
 * comes back. */
static int nodes_retire(struct restore_job *job)
{
    for (unsigned i = 0; i < job->nodes_count; i++) {
        int err = offline_retire(&job->nodes[i]);
        if (err != 0)
            return cli_fail(EXIT_FAILED, "%s/identity: %s; fix that and run this command again",
                            job->nodes[i].dir, err_text(err));
    }
    return 0;
}

/* Reapply the revocations that the restored data may lack. Normally, start after each partition's
 * last entry. But a surviving node may be a deposed leader with uncommitted entries. So if the
 * revocations are newer than a surviving node's data, start from the node's commit index. */
static int revocations_apply(struct restore_job *job)
{
    index_t certain[PARTITIONS_MAX];
    for (unsigned i = 0; i < job->backup.parts_count; i++) {
        const struct restore_source *source = &job->sources[i];
        bool behind =
            source->node != NULL && job->revocations.marks[i].time_ms > source->complete_ms;
        certain[i] = behind ? source->committed : backup_part_end(&job->backup.parts[i]);
    }
    return revocations_redo(&job->link, &job->revocations, &job->backup, certain, &job->redone);
}

/* Save the point where the new cluster's history diverges from the old one's (admin/backup/fork.h).
 * Skip this if a source node was rolled back, because the point is then unknown. */
static int save_fork_point(struct restore_job *job)
{
    const struct backup *backup = &job->backup;
    const struct chain_reader reader = {.folder = &job->folder, .backup = backup};
    struct revocations_mark ends[PARTITIONS_MAX];
    if (client_level(job->link.client) < LEVEL_HOLDS || restore_is_from_rollback(job)) return 0;
    for (unsigned i = 0; i < backup->parts_count; i++) {
        term_t term;
        ends[i] =
            (struct revocations_mark){backup_part_end(&backup->parts[i]), job->sources[i].last_ms};
        if (job->sources[i].node != NULL || backup->parts[i].links_count == 0) continue;
        int err = chain_last_entry(&reader, (part_t)i, &backup->parts[i], &term, &ends[i].time_ms);
        if (err != 0) return folder_fail(&job->folder, job->folder.path, err);
    }
    int err =
        fork_save(job->link.task, backup->cluster, ends, backup->parts_count, &job->revocations);
    return err == 0 ? 0 : cluster_fail(err);
}

static int restore_finish(struct restore_job *job)
{
    char time[DATE_TEXT_BYTES], how[DATE_TEXT_BYTES + 64];
    uint8_t cluster[8];
    struct cli_link *link = &job->link;
    struct audit *audit;
    date_text(job->backup.time_ms, time);
    snprintf(how, sizeof(how), "%s%s%s", time,
             job->nodes_count > 0 ? ", recovered from surviving nodes"
             : job->mixed         ? ", salvaged"
                                  : "",
             job->revocations.time_ms == 0 ? ", without revocations" : "");
    int rv = record_begin(job->cli, link, "cluster.restore", "", how, &audit);
    if (rv != 0) return rv;
    int err = job->mixed ? feeds_rewind(job) : 0;
    if (err == 0) err = revocations_apply(job);
    if (err == 0) err = repartition_inherit(link, job->backup.parts_count);
    if (err == 0) err = encryption_restore(job);
    if (err == 0) err = timers_restore(link->task);
    if (err == 0) err = streams_mark_restored(job);
    if (err == 0) err = restore_find_returned(job);
    if (err == 0) err = skip_notifications(link);
    record_end(link, audit, err);
    if (err != 0) return cluster_fail(err);
    rv = refill_uploads(&job->refill);
    if (rv != 0) return rv;
    put_u64(cluster, client_cluster(link->client));
    return marker_write(link, RESTORE_DONE, (struct slice){cluster, sizeof(cluster)});
}

/* ---- the result ---- */

static int64_t revoked_until_ms(const struct restore_job *job)
{
    const struct revocations *last = &job->revocations;
    while (last->next != NULL)
        last = last->next;
    return last->time_ms;
}

static const char *source_text(const struct restore_job *job, unsigned part, char out[32])
{
    const struct backup_part *chain = &job->backup.parts[part];
    const struct offline *node = job->sources[part].node;
    if (chain->links_count == 0) return "none";
    if (node != NULL)
        snprintf(out, 32, "node %u", (unsigned)node->identity.node);
    else
        snprintf(out, 32, "backup %" PRIu64, chain->links[chain->links_count - 1].number);
    return out;
}

static json_t *result_json(const struct restore_job *job)
{
    char source[32];
    const struct backup *backup = &job->backup;
    const struct redo_result *redone = &job->redone;
    json_t *parts = json_array();
    for (unsigned i = 0; i < backup->parts_count; i++)
        json_array_append_new(parts, json_pack("{s:i, s:s, s:I, s:I}", "part", i, "source",
                                               source_text(job, i, source), "index",
                                               (json_int_t)backup_part_end(&backup->parts[i]),
                                               "time_ms", (json_int_t)job->sources[i].complete_ms));
    return json_pack(
        "{s:o, s:i, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:o, s:i, s:O}", "cluster",
        json_sprintf("%016" PRIx64, client_cluster(job->link.client)), "nodes",
        job->cli->nodes_count, "backup", (json_int_t)backup->number, "time_ms",
        (json_int_t)backup->time_ms, "revocations_ms", (json_int_t)revoked_until_ms(job),
        "messages", (json_int_t)redone->messages_count, "members",
        (json_int_t)redone->members_count, "accounts", (json_int_t)redone->accounts_count, "erased",
        (json_int_t)redone->erased_count, "partitions", parts, "partitions_count", job->parts_count,
        "returned", job->returned);
}

static void sources_print(const struct restore_job *job)
{
    char source[32], time[DATE_TEXT_BYTES];
    printf("%-10s %-12s %s\n", "PARTITION", "SOURCE", "COMPLETE UP TO");
    for (unsigned i = 0; i < job->backup.parts_count; i++) {
        const char *complete = time;
        date_text(job->sources[i].complete_ms, time);
        if (job->sources[i].complete_ms == 0) complete = "- (the source has no writes)";
        if (job->backup.parts[i].links_count == 0) complete = "- (LOST: it starts empty)";
        printf("%-10u %-12s %s\n", i, source_text(job, i, source), complete);
    }
}

static void result_print(const struct restore_job *job)
{
    char time[DATE_TEXT_BYTES], revoked[DATE_TEXT_BYTES];
    const struct redo_result *redone = &job->redone;
    date_text(job->backup.time_ms, time);
    date_text(revoked_until_ms(job), revoked);
    if (job->mixed) sources_print(job);
    printf("cluster %016" PRIx64 " (%" PRIu64 " node%s)", client_cluster(job->link.client),
           PLURAL(job->cli->nodes_count));
    if (job->mixed)
        printf(" is running; writes after these times may be missing\n");
    else
        printf(" is running, with every write acknowledged before %s\n", time);
    if (job->parts_count != job->backup.parts_count)
        printf("the cluster has %u partitions; the backup had %u\n", job->parts_count,
               job->backup.parts_count);
    if (job->revocations.time_ms == 0)
        printf(
            "no revocations were applied: anything deleted, erased or revoked since the restored "
            "data was saved is back\n");
    else
        printf("reapplied revocations up to %s: %" PRIu64 " message%s deleted, %" PRIu64
               " member%s removed or demoted, access changed for %" PRIu64 " user%s, %" PRIu64
               " user%s erased\n",
               revoked, PLURAL(redone->messages_count), PLURAL(redone->members_count),
               PLURAL(redone->accounts_count), PLURAL(redone->erased_count));
    printf("retention by age is paused for a day, so that you can check `parley org retention`\n");
    if (job->nodes_count > 0)
        printf(
            "next: restart the front-ends. Backups need a new folder, unless they use --monthly. "
            "%s\n",
            client_level(job->link.client) >= LEVEL_SUPERSEDE
                ? "A lost node that returns stops as soon as it reaches a new node at one of the "
                  "old cluster's addresses"
                : "If a lost machine returns, move its data directory aside before logd starts");
}

/* Warn about problems with cold history. The warnings go to stderr, even with --json. */
static void cold_warn(struct restore_job *job)
{
    struct hot_rule rules[HOT_KINDS];
    struct survey survey;
    if (job->redone.lost_count > 0)
        fprintf(stderr,
                "parley: warning: erased users may still have messages in %" PRIu64
                " cold record%s whose objects are lost (see `parley cold verify`); if you restore "
                "those objects, run `parley user erase` for these users again\n",
                PLURAL(job->redone.lost_count));
    if (hot_rules_read(&job->link, rules) != 0 || !hot_rules_any(rules)) return;
    if (survey_ask(job->cli, &survey) != 0) return;
    if (cold_nodes_setting(&survey, "bucket") == NULL)
        fprintf(
            stderr,
            "parley: warning: cold history is unreadable until every node has the old cluster's "
            "cold-bucket setting\n");
    else if (!job->refill.active)
        output_text("cold history is still in the bucket: check it with `parley cold verify`\n");
    survey_free(&survey);
}

/* ---- choosing the backup files to restore ---- */

/* If no manifest is readable, take the cluster id and partition count from the revocations. */
static int backup_guess(struct restore_job *job)
{
    struct revocations known = {0};
    struct backup *backup = &job->backup;
    int rv = revocations_load(&job->folder, NULL, &known);
    if (rv == 0 && known.parts_count == 0)
        rv = cli_fail(EXIT_FAILED, "%s: no backup found", job->folder.path);
    if (rv == 0)
        *backup = (struct backup){.cluster = known.cluster,
                                  .level = LEVEL_MAX,
                                  .parts_count = known.parts_count,
                                  .parts = mem_zero(known.parts_count * sizeof(backup->parts[0]))};
    revocations_free(&known);
    return rv;
}

/* Choose the newest state of the partition that can be built from intact files. */
static int part_salvage(struct restore_job *job, struct chain_reader *reader, part_t part)
{
    const struct backup *backup = &job->backup;
    struct backup_part *chain = &backup->parts[part];
    struct restore_source *source = &job->sources[part];
    index_t listed_end = backup_part_end(chain);
    uint64_t first = backup->number + 1;
    uint64_t last = job->options.until_ms == 0 ? UINT64_MAX : backup->number;
    term_t term;
    int64_t time_ms = 0;
    int rv = chain_trim(reader, part, chain, "salvaging the partition from other files");
    /* The manifest's chain of files is damaged. Start again from the oldest backup, because another
     * chain may reach a later index. */
    if (backup_part_end(chain) != listed_end) {
        chain->links_count = 0;
        first = 0;
    }
    if (rv == 0) rv = chain_extend(reader, part, first, last, chain);
    if (rv != 0 || (listed_end != 0 && backup_part_end(chain) == listed_end)) return rv;
    int err = chain->links_count == 0 ? 0 : chain_last_entry(reader, part, chain, &term, &time_ms);
    if (backup_part_end(chain) < listed_end || time_ms > source->complete_ms)
        source->complete_ms = time_ms;
    job->mixed = true;
    return err == 0 ? 0 : folder_fail(&job->folder, job->folder.path, err);
}

int restore_plan_backup(struct restore_job *job, const char *folder)
{
    const struct restore_options *options = &job->options;
    struct backup *backup = &job->backup;
    struct chain_reader reader = {.folder = &job->folder, .backup = backup};
    int rv = series_find(&options->folder, &job->link, folder, options->until_ms, &job->folder);
    if (rv == 0) rv = folder_backup(&job->folder, options->until_ms, options->salvage, backup);
    if (rv == 0 && backup->number == 0) rv = backup_guess(job);
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        job->sources[i].complete_ms = backup->time_ms;
        if (options->salvage) rv = part_salvage(job, &reader, (part_t)i);
    }
    chain_forget_files(&reader);
    return rv;
}

/* ---- the whole restore ---- */

/* Check that the --revocations folder and the backup share one history. If a rollback separates
 * them, the same seq refers to different messages in the two folders. */
static int history_check(struct restore_job *job, const char *other)
{
    struct revocations own = {0};
    struct slice theirs = buf_bytes(&job->revocations.lineage);
    bool same = job->folder.env == NULL || revocations_read(&job->folder, &own) != 0 ||
                lineage_follows(theirs, buf_bytes(&own.lineage)) ||
                lineage_follows(buf_bytes(&own.lineage), theirs);
    if (own.time_ms < job->revocations.time_ms)
        revocations_mark_removed_policies(&job->revocations, &own);
    revocations_free(&own);
    if (same) return 0;
    return cli_fail(EXIT_FAILED,
                    "the revocations in %s do not apply to this backup, because the cluster was "
                    "rolled back in between: leave out --revocations",
                    other);
}

static bool is_same_series(const struct backup_folder *a, const struct backup_folder *b)
{
    return slice_equal((struct slice){a->path, a->root_len}, (struct slice){b->path, b->root_len});
}

/* Whether `other` holds backups of a later cluster, which replaced the one being restored. */
static bool is_successor_folder(const struct restore_job *job, const struct backup_folder *other)
{
    struct revocations own = {0}, later = {0};
    struct revocations_mark forks[PARTITIONS_MAX];
    bool found = job->folder.env != NULL && revocations_read(other, &later) == 0 &&
                 revocations_read(&job->folder, &own) == 0 && fork_find(&own, &later, forks);
    revocations_free(&own);
    revocations_free(&later);
    return found;
}

static int collect_revocations(struct restore_job *job)
{
    const struct restore_options *options = &job->options;
    const struct backup_folder *own = &job->folder;
    struct backup_folder other;
    if (strcmp(options->revocations, "none") == 0) return 0;
    if (options->revocations[0] == '\0' && own->env == NULL) return 0;
    bool separate = options->revocations[0] != '\0';
    int rv =
        separate ? series_find(&options->folder, &job->link, options->revocations, 0, &other) : 0;
    bool successor = rv == 0 && separate && is_successor_folder(job, &other);
    const struct backup_folder *source = separate && !successor ? &other : own;
    if (rv == 0) rv = revocations_load(source, &job->backup, &job->revocations);
    if (rv == 0 && source->path[source->root_len] != '\0')
        rv = series_update_revocations(source, &job->revocations);
    if (rv == 0 && successor && !is_same_series(own, &other))
        rv = series_add_successors(&other, &job->revocations);
    if (rv == 0 && source != own) rv = history_check(job, other.path);
    if (rv == 0 && source != own) rv = restore_check_rollback(job, &other);
    if (separate) folder_close(&other);
    return rv;
}

/* Set the restore's time to that of its oldest partition. Fails if all partitions are empty. */
static int plan_finish(struct restore_job *job)
{
    struct backup *backup = &job->backup;
    bool empty = true;
    backup->time_ms = 0;
    for (unsigned i = 0; i < backup->parts_count; i++) {
        int64_t time_ms = job->sources[i].complete_ms;
        if (time_ms != 0 && (backup->time_ms == 0 || time_ms < backup->time_ms))
            backup->time_ms = time_ms;
        if (backup->parts[i].links_count > 0) empty = false;
    }
    return empty ? cli_fail(EXIT_FAILED, "no partition is readable: nothing can be salvaged") : 0;
}

static int parts_choose(struct restore_job *job)
{
    unsigned old_count = job->backup.parts_count;
    uint64_t new_count = job->options.partitions != 0 ? job->options.partitions : old_count;
    job->parts_count = (unsigned)new_count;
    return repartition_check(old_count, new_count);
}

static int bootstrap_cluster(struct restore_job *job)
{
    struct form_data data = {.level = job->backup.level,
                             .shape.partitions = job->parts_count,
                             .choose = restore_choose_nodes,
                             .fill = restore_seed,
                             .arg = job};
    int rv = restore_layout_plan(job, &data);
    return rv == 0 ? form_filled(job->cli, &job->link, &data) : rv;
}

int restore_run(struct restore_job *job)
{
    bool unfinished = false;
    int rv = plan_finish(job);
    if (rv == 0) rv = parts_choose(job);
    if (rv == 0) rv = restore_check_rollback(job, &job->folder);
    if (rv == 0) rv = collect_revocations(job);
    if (rv == 0) rv = refill_open(&job->refill, &job->folder, job->options.objects);
    if (rv == 0) rv = unfinished_find(job, &unfinished);
    if (rv == 0 && !unfinished) rv = bootstrap_cluster(job);
    if (rv == 0) rv = form_wait_leaders(&job->link, NULL, NULL);
    if (rv == 0) rv = source_check_and_save(job);
    if (rv == 0) rv = restore_await_replicas(job);
    if (rv == 0) rv = restore_layout_save(job);
    if (rv == 0) rv = save_fork_point(job);
    if (rv == 0) rv = nodes_retire(job);
    if (rv == 0) rv = refill_cold(&job->refill);
    if (rv == 0) rv = restore_finish(job);
    if (rv != 0) return rv;
    output_json(refill_json(&job->refill, result_json(job)));
    if (!output_is_json()) result_print(job);
    refill_print(&job->refill);
    restore_print_returned(job);
    if (job->redone.had_stale)
        fprintf(stderr,
                "parley: warning: an earlier restore left out some of these revocations, so "
                "policies may be out of date: check retention and the organization's policies, "
                "and repeat any changes of roles, invitations, integrations and keys\n");
    cold_warn(job);
    return 0;
}

int restore_open(struct cli *cli, const struct restore_options *options, struct restore_job *out)
{
    *out = (struct restore_job){.cli = cli, .options = *options};
    out->options.folder.has_second = options->revocations[0] != '\0';
    /* With 3 or more nodes, replicas_choose in layout.c validates the node count instead. */
    int rv = cli->nodes_count < 3 ? form_check_nodes(cli) : 0;
    return rv == 0 ? cli_open(cli, &out->link, false) : rv;
}

void restore_close(struct restore_job *job)
{
    for (unsigned i = 0; i < job->nodes_count; i++)
        offline_close(&job->nodes[i]);
    free(job->nodes);
    refill_close(&job->refill);
    folder_close(&job->folder);
    cli_close(&job->link);
    revocations_free(&job->revocations);
    json_decref(job->returned);
    json_decref(job->redone.disputes);
    backup_free(&job->backup);
}

static const struct command_option OPTIONS[] = {
    {"until", "DATE",
     "Use the latest backup started at or before DATE, such as '2026-12-24 18:30' (UTC)",
     OPTION_DATE(restore_options, until_ms)},
    {"partitions", "N",
     "Give the new cluster N partitions, a multiple of the backup's (default: as in the backup)",
     OPTION_NUMBER(restore_options, partitions, 1, PARTITIONS_MAX, "partitions", 0)},
    RESTORE_REPLICAS_OPTION(restore_options, replicas),
    {"revocations", "FOLDER",
     "Reapply the deletions and access revocations that a newer backup folder records; with "
     "'none', data deleted after the backup comes back",
     OPTION_NONEMPTY(restore_options, revocations)},
    {"objects", "DIR",
     "Put missing cold history and uploads back into the S3 buckets that logd.ini and chatd.ini in "
     "DIR name",
     OPTION_NONEMPTY(restore_options, objects)},
    {"salvage", NULL,
     "Restore whatever is readable; damaged partitions may be out of date or empty",
     OPTION_FLAG(restore_options, salvage)},
    {OPTION_GROUP(restore_options, folder, FOLDER_OPTIONS)},
    {0},
};

static int run(struct cli *cli)
{
    struct restore_job job;
    int rv = restore_open(cli, cli->options, &job);
    if (rv != 0) return rv;
    rv = restore_plan_backup(&job, cli->words[0]);
    if (rv == 0) rv = restore_run(&job);
    restore_close(&job);
    return rv;
}

const struct command COMMAND_RESTORE = {
    .name = "restore",
    .arguments = "FOLDER",
    .summary = "Build a new cluster from a backup",
    .details =
        "Start logd with an empty data directory on every node, and list all the nodes in --nodes. "
        "Messages deleted after the backup stay deleted, and access revoked after it stays "
        "revoked. If the command is interrupted, run it again.",
    .example =
        "parley restore /var/backups/parley --nodes 10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(restore_options, OPTIONS),
    .run = run,
};
