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

#include "admin/backup/at_rest.h"
#include "admin/backup/chain.h"
#include "admin/backup/continuous/stage.h"
#include "admin/backup/cut/mixed.h"
#include "admin/backup/fork.h"
#include "admin/backup/lineage.h"
#include "admin/backup/repository/ownership.h"
#include "admin/backup/repository/successor.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/backup/settings.h"
#include "admin/check/checker.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/loop.h"
#include "admin/cli/survey.h"
#include "admin/cli/sync.h"
#include "admin/cluster/bootstrap.h"
#include "admin/restore/encryption.h"
#include "admin/restore/feeds.h"
#include "admin/restore/repartition.h"
#include "admin/restore/skip_notifications.h"
#include "admin/restore/streams.h"
#include "admin/restore/timers.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "raft/client/restored.h"
#include "raft/program/drill.h"

/* The attribute of RESTORE_STREAM that identifies the restore's source. Its value is three u64s:
 * the new cluster id, the old cluster id, and the result of plan_id. */
#define RESTORE_SOURCE "of"

/* ---- steps before the front-ends may use the cluster ---- */

static int cluster_fail(int err)
{
    if (err == ERR_COLD)
        return cli_fail(
            drill_is_active() ? EXIT_USAGE : EXIT_FAILED, /* A drill may lack the settings. */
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

/* Identify the data being restored: the backup's number or, for mixed sources and continuous
 * backups, a hash of each partition's last index. */
static uint64_t plan_id(const struct restore_job *job)
{
    uint8_t end[8];
    uint64_t id = 0;
    if (!job->mixed && job->segments_count == 0) return job->backup.number;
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
    if (same && job->options.dry_run) return 0;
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
    return revocations_redo(&job->link, &job->revocations, &job->backup, certain,
                            job->options.until_ms != 0, &job->redone);
}

/* Save the point where the new cluster's history diverges from the old one's (admin/backup/fork.h).
 * Skip this if a source node was rolled back, because the point is then unknown. */
static int save_fork_point(struct restore_job *job)
{
    const struct backup *backup = &job->backup;
    const struct chain_reader reader = {.folder = &job->folder, .backup = backup};
    struct revocations_mark ends[PARTITIONS_MAX];
    if (restore_is_from_rollback(job)) return 0;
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

/* Partitions from different sources end at different times, so copies may disagree with their
 * sources. Data from an older release also needs the repair that `parley cluster upgrade` would
 * have done. A failure is no reason to keep the cluster down. */
static void repair_copies(struct task *task)
{
    struct check check = {task, .options = &(struct check_options){.repair = true}};
    check_copies(&check);
    if (check.err != 0 || check.repaired_count < check.problems_count)
        fprintf(stderr, "parley: warning: some derived data may be wrong; run `parley check`\n");
}

static bool is_same_series(const struct backup_folder *a, const struct backup_folder *b)
{
    return slice_equal((struct slice){a->path, a->root_len}, (struct slice){b->path, b->root_len});
}

static void inherit_repositories(struct restore_job *job)
{
    const struct restore_succession *from = &job->succession;
    if (from->is_copy) return;
    ownership_inherit(job->cli, &job->folder, from->is_unsure ? 0 : from->silent_cluster);
    if (!is_same_series(&job->folder, &from->later))
        ownership_inherit(job->cli, &from->later, from->is_unsure ? 0 : from->later_silent_cluster);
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
    if (err == 0 && (job->mixed || level_is_unfinished(job->backup.level)))
        repair_copies(link->task);
    if (err == 0) err = restore_mark_applications(job);
    if (err == 0) err = skip_notifications(link);
    audit_close(audit, err);
    if (err != 0) return cluster_fail(err);
    rv = refill_uploads(&job->refill);
    if (rv != 0) return rv;
    inherit_repositories(job);
    put_u64(cluster, client_cluster(link->client));
    return marker_write(link, RESTORE_DONE, (struct slice){cluster, sizeof(cluster)});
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

/* Add the continuous backup to each chain that still ends where the manifest says. */
static int add_tail(struct restore_job *job, const struct backup *listed)
{
    struct tail tail = {.until_ms = job->options.until_ms};
    struct backup_link *links = task_alloc(job->link.task, listed->parts_count * sizeof(*links));
    tail.lenient = job->options.salvage || tail.until_ms != 0;
    int rv = stage_tail(&job->folder, listed, &tail, links);
    if (rv != 0 || tail.count == 0) return rv;
    job->segments_count = tail.count;
    job->backup.level = tail.level;
    for (unsigned i = 0; i < listed->parts_count; i++) {
        struct backup_part *chain = &job->backup.parts[i];
        /* A salvage may have added the files of an unfinished backup, which end before the tail. */
        for (unsigned k = 0; k < chain->links_count && backup_part_end(chain) < links[i].to; k++)
            if (chain->links[k].to == links[i].from) chain->links_count = k + 1;
        if (backup_part_end(chain) != backup_part_end(&listed->parts[i])) continue;
        if (links[i].number != 0) chain->links[chain->links_count++] = links[i];
        job->sources[i].complete_ms = tail.time_ms;
    }
    return 0;
}

/* Surviving machines have their own settings, and a copy uses none. */
static int check_settings(struct restore_job *job)
{
    char path[BACKUP_PATH_BYTES];
    if (job->nodes_count > 0 || job->succession.is_copy) return 0;
    int err = settings_check(&job->folder, job->backup.number, path, &job->has_settings);
    if (err == 0) return 0;
    if (!folder_is_damage(&job->folder, err)) return folder_fail(&job->folder, path, err);
    if (!job->options.salvage)
        return cli_fail(EXIT_FAILED,
                        "%s: %s; that file has the cluster's settings and secrets. To restore "
                        "without them, add --salvage",
                        path, err_text(err));
    folder_warn(path, err, "the settings and secrets of this backup are lost");
    return 0;
}

static int check_encryption(struct restore_job *job)
{
    struct survey survey;
    if (!job->was_encrypted) return 0;
    int rv = survey_ask(job->cli, &survey);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < job->cli->nodes_count && rv == 0; i++) {
        const json_t *keys = json_object_get(survey.nodes[i].tree, "data_keys");
        if (json_is_null(json_object_get(keys, "current")))
            rv = cli_fail(EXIT_FAILED,
                          "nothing was done: the old cluster was encrypted at rest, but the node "
                          "at %s is not. Set data-key in its logd.ini, and restart it",
                          ADDRESS_TEXT(&job->cli->nodes[i]));
    }
    survey_free(&survey);
    return rv;
}

/* Check that the nodes are empty or hold an interrupted restore, and set `resuming`. */
static int check_nodes(struct restore_job *job)
{
    if (job->link.client == NULL) return 0;
    int rv = unfinished_find(job, &job->resuming);
    if (rv != 0 || job->resuming) return rv;
    rv = check_encryption(job);
    return rv != 0 ? rv : form_check_empty(job->cli, &job->link);
}

int restore_await_silence(struct restore_job *job, const struct backup_folder *folder)
{
    struct backup_folder root = *folder;
    series_leave_month(&root);
    int rv = repository_exists(&root) ? check_nodes(job) : 0;
    return rv != 0 ? rv : restore_require_silence(job, folder);
}

static int use_consistent_backup(struct restore_job *job)
{
    char time[DATE_TEXT_BYTES];
    uint64_t number = job->backup.number;
    date_text(job->backup.time_ms, time);
    int rv = mixed_avoid(&job->folder, job->options.until_ms, &job->backup, &job->mixed);
    if (rv == 0 && !job->mixed)
        fprintf(stderr,
                "parley: warning: using backup %" PRIu64 ", because backup %" PRIu64
                " of %s has partitions from different times. To restore its later writes anyway, "
                "add --salvage\n",
                job->backup.number, number, time);
    return rv;
}

int restore_plan_backup(struct restore_job *job, const char *folder)
{
    const struct restore_options *options = &job->options;
    struct backup *backup = &job->backup;
    struct chain_reader reader = {.folder = &job->folder, .backup = backup};
    int rv = series_find(&options->folder, &job->link, folder, options->until_ms, &job->folder);
    if (rv == 0) rv = folder_backup(&job->folder, options->until_ms, options->salvage, backup);
    if (rv == 0 && backup->number == 0) rv = backup_guess(job);
    if (rv == 0 && backup->number != 0)
        rv = tail_choose_backup(&job->folder, options->until_ms, backup);
    if (rv == 0 && backup->number != 0)
        rv = mixed_check(&job->folder, backup, options->until_ms, &job->mixed);
    /* A salvage or a recovery wants the latest writes, and has mixed sources anyway. */
    if (rv == 0 && job->mixed && !options->salvage && job->nodes_count == 0)
        rv = use_consistent_backup(job);
    bool was_encrypted = false;
    if (rv == 0) rv = at_rest_read(&job->folder, &was_encrypted);
    job->was_encrypted |= was_encrypted;
    if (rv == 0) rv = check_settings(job);
    if (rv == 0) rv = restore_await_silence(job, &job->folder);
    if (rv != 0) return rv;
    struct backup listed = *backup; /* A salvage changes the chains. */
    size_t bytes = backup->parts_count * sizeof(backup->parts[0]);
    listed.parts = memcpy(task_alloc(job->link.task, bytes), backup->parts, bytes);
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        job->sources[i].complete_ms = backup->time_ms;
        if (options->salvage) rv = part_salvage(job, &reader, (part_t)i);
    }
    chain_forget_files(&reader);
    return rv != 0 || backup->number == 0 ? rv : add_tail(job, &listed);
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

/* Whether `repository` has later revocations of the cluster than the backup's folder. */
static int has_later_revocations(struct restore_job *job, struct backup_folder *repository,
                                 bool *out)
{
    struct revocations own = {0}, later = {0};
    int rv = series_enter_revocations(repository);
    int err = rv == 0 ? revocations_read(repository, &later) : 0;
    if (err != 0 && err != ERR_NOT_FOUND)
        rv = cli_fail(
            EXIT_FAILED,
            "nothing was done, because the revocations in %s cannot be read (%s), so deleted "
            "messages and revoked access could come back. To restore anyway, pass the "
            "backup's own folder to --revocations",
            repository->path, err_text(err));
    *out = rv == 0 && err == 0 && revocations_read(&job->folder, &own) == 0 &&
           later.cluster == own.cluster && later.time_ms > own.time_ms &&
           lineage_follows(buf_bytes(&later.lineage), buf_bytes(&own.lineage));
    revocations_free(&own);
    revocations_free(&later);
    return rv;
}

/* If the backup is a copy, this machine's repository may know more. It may also be lost, which is
 * why there are copies. */
static int open_later_repository(struct restore_job *job, struct backup_folder *out, bool *found)
{
    const struct folder_options none = {"", "", "", "", "", "", .writes = false};
    const char *name = scheduled_folder(job->link.task);
    struct backup_folder repository;
    if (name[0] == '\0' || scheduled_contains(job->link.task, job->folder.path)) return 0;
    int rv = 0;
    if (folder_find(&none, &job->link, nullptr, &repository) == 0 && repository_exists(&repository))
        rv = has_later_revocations(job, &repository, found);
    else
        output_note("parley: cannot find the repository %s, which may have later revocations\n",
                    name);
    if (*found) {
        output_note("parley: taking later revocations from %s\n", repository.path);
        *out = repository;
    } else {
        folder_close(&repository);
    }
    return rv;
}

/* Open the folder that has the latest revocations, if that is not the backup's own. */
static int open_revocations(struct restore_job *job, struct backup_folder *out, bool *separate)
{
    struct folder_options options = job->options.folder;
    *separate = job->options.revocations[0] != '\0';
    /* --key is for the backup, whose key may be older than that of this machine's repository. */
    if (*separate && scheduled_is_folder(job->link.task, job->options.revocations))
        options.key = "";
    int rv = *separate ? series_find(&options, &job->link, job->options.revocations, 0, out)
                       : successor_find(&job->folder, out, separate);
    if (rv != 0) return rv;
    return *separate ? series_enter_revocations(out) : open_later_repository(job, out, separate);
}

static int collect_revocations(struct restore_job *job)
{
    const struct restore_options *options = &job->options;
    const struct backup_folder *own = &job->folder;
    struct backup_folder *other = &job->succession.later;
    if (strcmp(options->revocations, "none") == 0) return 0;
    if (options->revocations[0] == '\0' && own->env == NULL) return 0;
    bool separate;
    int rv = open_revocations(job, other, &separate);
    if (rv == 0 && separate && !is_same_series(own, other)) rv = restore_await_silence(job, other);
    bool successor = rv == 0 && separate && is_successor_folder(job, other);
    const struct backup_folder *source = separate && !successor ? other : own;
    if (rv == 0) rv = revocations_load(source, &job->backup, &job->revocations);
    if (rv == 0 && source->path[source->root_len] != '\0')
        rv = series_update_revocations(source, &job->revocations);
    else if (rv == 0 && !separate)
        rv = series_update_named_month(own, &job->revocations);
    if (rv == 0 && successor && !is_same_series(own, other))
        rv = series_add_successors(other, &job->revocations);
    if (rv == 0 && source != own) rv = history_check(job, other->path);
    if (rv == 0 && source != own) rv = restore_check_rollback(job, other);
    return rv;
}

/* Set the restore's time to that of its oldest partition. Fails if all partitions are empty. */
static int time_choose(struct restore_job *job)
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
                             .fill = job->options.dry_run ? NULL : restore_seed,
                             .arg = job};
    int rv = restore_layout_plan(job, &data);
    return rv == 0 ? form_filled(job->cli, &job->link, &data) : rv;
}

int restore_plan_finish(struct restore_job *job)
{
    if (job->backup.level > LEVEL_MAX)
        return cli_fail(EXIT_FAILED, "the backup needs a newer version of Parley");
    int rv = time_choose(job);
    return rv != 0 ? rv : parts_choose(job);
}

static int prepare(struct restore_job *job)
{
    int rv = restore_plan_finish(job);
    if (rv == 0) rv = restore_check_rollback(job, &job->folder);
    if (rv == 0) rv = collect_revocations(job);
    if (rv == 0 && !drill_is_active())
        rv = refill_open(&job->refill, &job->folder,
                         job->options.salvage || job->link.client == NULL);
    if (rv != 0 || job->link.client == NULL) return rv;
    rv = check_nodes(job);
    return rv != 0 || job->resuming ? rv : bootstrap_cluster(job);
}

static int verify_files(const struct restore_job *job)
{
    char path[BACKUP_PATH_BYTES];
    struct chain_reader reader = {.folder = &job->folder, .backup = &job->backup};
    for (part_t part = 0; part < job->backup.parts_count; part++) {
        const struct backup_part *chain = &job->backup.parts[part];
        for (unsigned i = 0; i < chain->links_count; i++) {
            int err = chain_verify(&reader, part, &chain->links[i]);
            chain_path(path, &job->folder, part, &chain->links[i]);
            if (err != 0) return folder_fail_salvage(&job->folder, path, err);
        }
    }
    return 0;
}

int restore_dry_run(struct restore_job *job)
{
    CHECK(job->options.dry_run);
    int rv = prepare(job);
    if (rv == 0 && job->resuming) rv = source_check_and_save(job);
    /* With --salvage, the plan has read all files already. */
    return rv != 0 || job->options.salvage ? rv : verify_files(job);
}

int restore_run(struct restore_job *job)
{
    int rv = prepare(job);
    if (rv == 0) rv = form_wait_leaders(&job->link, NULL, NULL);
    if (rv == 0) rv = source_check_and_save(job);
    if (rv == 0) rv = restore_await_replicas(job);
    if (rv == 0) rv = restore_layout_save(job);
    if (rv == 0) rv = save_fork_point(job);
    if (rv == 0) rv = nodes_retire(job);
    if (rv == 0) rv = refill_cold(&job->refill);
    if (rv == 0) rv = restore_finish(job);
    return rv;
}

static void job_init(struct cli *cli, const struct restore_options *options,
                     struct restore_job *out)
{
    *out = (struct restore_job){.cli = cli, .options = *options};
    out->options.folder.has_second = options->revocations[0] != '\0';
}

int restore_open_offline(struct cli *cli, const struct restore_options *options,
                         struct restore_job *out)
{
    job_init(cli, options, out);
    return cli_open_loop(&out->link);
}

int restore_open(struct cli *cli, const struct restore_options *options, struct restore_job *out)
{
    job_init(cli, options, out);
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
    folder_close(&job->succession.later);
    folder_close(&job->folder);
    cli_close(&job->link);
    revocations_free(&job->revocations);
    json_decref(job->returned);
    json_decref(job->redone.disputes);
    json_decref(job->redone.kept_streams);
    backup_free(&job->backup);
}
