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
#include "admin/restore/timers.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "raft/client/restored.h"

/* The attribute of RESTORE_STREAM that identifies the restore's source. Its value is three u64s:
 * the new cluster id, the old cluster id, and the result of plan_id. */
#define RESTORE_OF "of"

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
static int mark_read(struct cli_link *link, const char *key, struct item_view *item, bool *ours)
{
    int err = db_get(link->task, slice_str(RESTORE_STREAM), slice_str(key), item);
    *ours = item->value.len >= 8 && get_u64(item->value.data) == client_cluster(link->client);
    return err == 0 ? 0 : cluster_fail(err);
}

static int mark_write(struct cli_link *link, const char *key, struct slice value)
{
    struct db_txn *txn = db_txn(link->task, slice_str(RESTORE_STREAM));
    db_set(txn, slice_str(key), value);
    int err = sync_commit(txn);
    return err == 0 ? 0 : cluster_fail(err);
}

/* Set *unfinished if the first node belongs to a cluster that an interrupted restore created. */
static int unfinished_find(struct restoring *restoring, bool *unfinished)
{
    struct survey survey;
    struct item_view item;
    struct cli_link *link = &restoring->link;
    bool done = true;
    int rv = survey_ask(restoring->cli, &survey);
    if (rv != 0) return rv;
    const char *cluster = json_string_value(json_object_get(survey.nodes[0].tree, "cluster"));
    bool restored = cluster != NULL && identity_is_restored(strtoull(cluster, NULL, 16));
    survey_free(&survey);
    if (restored) rv = form_wait_leaders(link, NULL, NULL);
    if (restored && rv == 0) rv = mark_read(link, RESTORE_DONE, &item, &done);

    *unfinished = !done;
    return rv;
}

/* Identify the data being restored: the backup's number or, for mixed sources, a hash of each
 * partition's last index. */
static uint64_t plan_id(const struct restoring *restoring)
{
    uint8_t end[8];
    uint64_t id = 0;
    if (!restoring->mixed) return restoring->backup.number;
    for (unsigned i = 0; i < restoring->backup.parts_count; i++) {
        put_u64(end, backup_part_end(&restoring->backup.parts[i]));
        id = hash64_seed((struct slice){end, sizeof(end)}, id);
    }
    return id;
}

/* Record the source of the restore, and check that a resumed restore uses the same source. Resuming
 * with a newer backup would skip revocations that the data already restored still needs. */
static int origin_keep(struct restoring *restoring)
{
    uint8_t origin[24];
    struct item_view item;
    bool ours;
    put_u64(origin, client_cluster(restoring->link.client));
    put_u64(origin + 8, restoring->backup.cluster);
    put_u64(origin + 16, plan_id(restoring));
    int rv = mark_read(&restoring->link, RESTORE_OF, &item, &ours);
    bool same = !ours || slice_equal(item.value, (struct slice){origin, sizeof(origin)});
    unsigned parts_count = client_partitions(restoring->link.client);
    if (rv != 0) return rv;
    if (same && parts_count != restoring->parts_count)
        return cli_fail(EXIT_FAILED,
                        "these nodes hold a partial restore with %" PRIu64
                        " partition%s, not %u: use the same backup and --partitions as before, or "
                        "stop the nodes, empty their data directories and start them again",
                        PLURAL(parts_count), restoring->parts_count);
    if (same)
        return mark_write(&restoring->link, RESTORE_OF, (struct slice){origin, sizeof(origin)});
    if (restoring->mixed)
        return cli_fail(
            EXIT_FAILED,
            "these nodes hold a partial restore from other sources: use the same folders and "
            "options as before, or stop the nodes, empty their data directories and start them "
            "again");
    return cli_fail(EXIT_FAILED,
                    "these nodes hold a partial restore of a different backup, not backup %" PRIu64
                    " in this folder: select that backup with --until, or stop the nodes, empty "
                    "their data directories and start them again",
                    restoring->backup.number);
}

/* Retire the surviving data directories, so that they cannot form a majority with an old node that
 * comes back. */
static int nodes_retire(struct restoring *restoring)
{
    for (unsigned i = 0; i < restoring->nodes_count; i++) {
        int err = offline_retire(&restoring->nodes[i]);
        if (err != 0)
            return cli_fail(EXIT_FAILED, "%s/identity: %s; fix that and run this command again",
                            restoring->nodes[i].dir, err_text(err));
    }
    return 0;
}

/* Reapply the revocations. A surviving node may be a deposed leader, whose last entries differ from
 * those that the cluster committed at the same indexes. So if the revocations are newer than the
 * node's data, reapply every revocation since the node's checkpoint, not just since its last
 * entry. */
static int revocations_apply(struct restoring *restoring)
{
    index_t certain[PARTITIONS_MAX];
    for (unsigned i = 0; i < restoring->backup.parts_count; i++) {
        const struct restore_source *source = &restoring->sources[i];
        bool behind =
            source->node != NULL && restoring->revocations.marks[i].time_ms > source->complete_ms;
        certain[i] = behind ? source->committed : backup_part_end(&restoring->backup.parts[i]);
    }
    return revocations_redo(&restoring->link, &restoring->revocations, &restoring->backup, certain,
                            &restoring->redone);
}

/* Save the point where the new cluster's history diverges from the old one's (admin/backup/fork.h).
 * Skip this if a source node was rolled back, because it is then unknown where its history diverged
 * from the backups. */
static int fork_keep(struct restoring *restoring)
{
    const struct backup *backup = &restoring->backup;
    const struct chain_reader reader = {.folder = &restoring->folder, .backup = backup};
    struct revocations_mark ends[PARTITIONS_MAX];
    if (client_level(restoring->link.client) < LEVEL_HOLDS || restore_is_from_rollback(restoring))
        return 0;
    for (unsigned i = 0; i < backup->parts_count; i++) {
        term_t term;
        ends[i] = (struct revocations_mark){backup_part_end(&backup->parts[i]),
                                            restoring->sources[i].last_ms};
        if (restoring->sources[i].node != NULL || backup->parts[i].links_count == 0) continue;
        int err = chain_last_entry(&reader, (part_t)i, &backup->parts[i], &term, &ends[i].time_ms);
        if (err != 0) return folder_fail(&restoring->folder, restoring->folder.path, err);
    }
    int err = fork_save(restoring->link.task, backup->cluster, ends, backup->parts_count,
                        &restoring->revocations);
    return err == 0 ? 0 : cluster_fail(err);
}

static int restore_finish(struct restoring *restoring)
{
    char time[DATE_TEXT_BYTES], how[DATE_TEXT_BYTES + 64];
    uint8_t cluster[8];
    struct cli_link *link = &restoring->link;
    struct audit *audit;
    date_text(restoring->backup.time_ms, time);
    snprintf(how, sizeof(how), "%s%s%s", time,
             restoring->nodes_count > 0 ? ", recovered from surviving nodes"
             : restoring->mixed         ? ", salvaged"
                                        : "",
             restoring->revocations.time_ms == 0 ? ", without revocations" : "");
    int rv = record_begin(restoring->cli, link, "cluster.restore", "", how, &audit);
    if (rv != 0) return rv;
    int err = restoring->mixed ? feeds_rewind(restoring) : 0;
    if (err == 0) err = revocations_apply(restoring);
    if (err == 0) err = repartition_inherit(link, restoring->backup.parts_count);
    if (err == 0) err = encryption_restore(restoring);
    if (err == 0) err = timers_restore(link->task);
    if (err == 0) err = restore_find_returned(restoring);
    if (err == 0) err = skip_notifications(link);
    record_end(link, audit, err);
    if (err != 0) return cluster_fail(err);
    rv = refill_uploads(&restoring->refill);
    if (rv != 0) return rv;
    put_u64(cluster, client_cluster(link->client));
    return mark_write(link, RESTORE_DONE, (struct slice){cluster, sizeof(cluster)});
}

/* ---- the result ---- */

static int64_t revoked_until_ms(const struct restoring *restoring)
{
    const struct revocations *last = &restoring->revocations;
    while (last->next != NULL)
        last = last->next;
    return last->time_ms;
}

static const char *source_text(const struct restoring *restoring, unsigned part, char out[32])
{
    const struct backup_part *chain = &restoring->backup.parts[part];
    const struct offline *node = restoring->sources[part].node;
    if (chain->links_count == 0) return "none";
    if (node != NULL)
        snprintf(out, 32, "node %u", (unsigned)node->identity.node);
    else
        snprintf(out, 32, "backup %" PRIu64, chain->links[chain->links_count - 1].number);
    return out;
}

static json_t *result_json(const struct restoring *restoring)
{
    char source[32];
    const struct backup *backup = &restoring->backup;
    const struct redone *redone = &restoring->redone;
    json_t *parts = json_array();
    for (unsigned i = 0; i < backup->parts_count; i++)
        json_array_append_new(parts,
                              json_pack("{s:i, s:s, s:I, s:I}", "part", i, "source",
                                        source_text(restoring, i, source), "index",
                                        (json_int_t)backup_part_end(&backup->parts[i]), "time_ms",
                                        (json_int_t)restoring->sources[i].complete_ms));
    return json_pack(
        "{s:o, s:i, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:o, s:i, s:O}", "cluster",
        json_sprintf("%016" PRIx64, client_cluster(restoring->link.client)), "nodes",
        restoring->cli->nodes_count, "backup", (json_int_t)backup->number, "time_ms",
        (json_int_t)backup->time_ms, "revocations_ms", (json_int_t)revoked_until_ms(restoring),
        "messages", (json_int_t)redone->messages_count, "members",
        (json_int_t)redone->members_count, "accounts", (json_int_t)redone->accounts_count, "erased",
        (json_int_t)redone->erased_count, "partitions", parts, "partitions_count",
        restoring->parts_count, "returned", restoring->returned);
}

static void sources_print(const struct restoring *restoring)
{
    char source[32], time[DATE_TEXT_BYTES];
    printf("%-10s %-12s %s\n", "PARTITION", "SOURCE", "COMPLETE UP TO");
    for (unsigned i = 0; i < restoring->backup.parts_count; i++) {
        const char *complete = time;
        date_text(restoring->sources[i].complete_ms, time);
        if (restoring->sources[i].complete_ms == 0) complete = "- (the source has no writes)";
        if (restoring->backup.parts[i].links_count == 0) complete = "- (LOST: it starts empty)";
        printf("%-10u %-12s %s\n", i, source_text(restoring, i, source), complete);
    }
}

static void result_print(const struct restoring *restoring)
{
    char time[DATE_TEXT_BYTES], revoked[DATE_TEXT_BYTES];
    const struct redone *redone = &restoring->redone;
    date_text(restoring->backup.time_ms, time);
    date_text(revoked_until_ms(restoring), revoked);
    if (restoring->mixed) sources_print(restoring);
    printf("cluster %016" PRIx64 " (%" PRIu64 " node%s)", client_cluster(restoring->link.client),
           PLURAL(restoring->cli->nodes_count));
    if (restoring->mixed)
        printf(" is running; writes after these times may be missing\n");
    else
        printf(" is running, with every write acknowledged before %s\n", time);
    if (restoring->parts_count != restoring->backup.parts_count)
        printf("the cluster has %u partitions; the backup had %u\n", restoring->parts_count,
               restoring->backup.parts_count);
    if (restoring->revocations.time_ms == 0)
        printf(
            "no revocations were applied: anything deleted, erased or revoked since the restored "
            "data was saved is back\n");
    else
        printf("reapplied revocations up to %s: %" PRIu64 " message%s deleted, %" PRIu64
               " member%s removed or demoted, access changed for %" PRIu64 " user%s, %" PRIu64
               " user%s erased\n",
               revoked, PLURAL(redone->messages_count), PLURAL(redone->members_count),
               PLURAL(redone->accounts_count), PLURAL(redone->erased_count));
    printf("retention is paused for a day, so that you can check `parley org retention`\n");
    if (restoring->nodes_count > 0)
        printf(
            "next: restart the front-ends. Backups need a new folder, unless they use --monthly. "
            "If a lost machine returns, empty its data directory before logd starts\n");
}

/* Warn about problems with cold history. The warnings go to stderr, even with --json. */
static void cold_warn(struct restoring *restoring)
{
    struct hot_rule rules[HOT_KINDS];
    struct survey survey;
    if (restoring->redone.lost_count > 0)
        fprintf(stderr,
                "parley: warning: erased users may still have messages in %" PRIu64
                " cold record%s whose objects are lost (see `parley cold verify`); if you restore "
                "those objects, run `parley user erase` for these users again\n",
                PLURAL(restoring->redone.lost_count));
    if (hot_rules_read(&restoring->link, rules) != 0 || !hot_rules_any(rules)) return;
    if (survey_ask(restoring->cli, &survey) != 0) return;
    if (cold_nodes_setting(&survey, "bucket") == NULL)
        fprintf(
            stderr,
            "parley: warning: cold history is unreadable until every node has the old cluster's "
            "cold-bucket setting\n");
    else if (!restoring->refill.active)
        output_text("cold history is still in the bucket: check it with `parley cold verify`\n");
    survey_free(&survey);
}

/* ---- choosing the backup files to restore ---- */

/* If no manifest is readable, take the cluster id and partition count from the revocations. */
static int backup_guess(struct restoring *restoring)
{
    struct revocations known = {0};
    struct backup *backup = &restoring->backup;
    int rv = revocations_load(&restoring->folder, NULL, &known);
    if (rv == 0 && known.parts_count == 0)
        rv = cli_fail(EXIT_FAILED, "%s: no backup found", restoring->folder.path);
    if (rv == 0)
        *backup = (struct backup){.cluster = known.cluster,
                                  .level = LEVEL_MAX,
                                  .parts_count = known.parts_count,
                                  .parts = mem_zero(known.parts_count * sizeof(backup->parts[0]))};
    revocations_free(&known);
    return rv;
}

/* Choose the newest state of the partition that can be built from intact files. */
static int part_salvage(struct restoring *restoring, struct chain_reader *reader, part_t part)
{
    const struct backup *backup = &restoring->backup;
    struct backup_part *chain = &backup->parts[part];
    struct restore_source *source = &restoring->sources[part];
    index_t listed_end = backup_part_end(chain);
    uint64_t first = backup->number + 1;
    uint64_t last = restoring->options.until_ms == 0 ? UINT64_MAX : backup->number;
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
    restoring->mixed = true;
    return err == 0 ? 0 : folder_fail(&restoring->folder, restoring->folder.path, err);
}

int restore_plan_backup(struct restoring *restoring, const char *folder)
{
    const struct restore_options *options = &restoring->options;
    struct backup *backup = &restoring->backup;
    struct chain_reader reader = {.folder = &restoring->folder, .backup = backup};
    int rv = series_find(&options->folder, &restoring->link, folder, options->until_ms,
                         &restoring->folder);
    if (rv == 0)
        rv = folder_backup(&restoring->folder, options->until_ms, options->salvage, backup);
    if (rv == 0 && backup->number == 0) rv = backup_guess(restoring);
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        restoring->sources[i].complete_ms = backup->time_ms;
        if (options->salvage) rv = part_salvage(restoring, &reader, (part_t)i);
    }
    chain_forget_files(&reader);
    return rv;
}

/* ---- the whole restore ---- */

/* Reject the --revocations folder if the cluster was rolled back between it and the backup. The
 * same seqs would then refer to different messages in the two folders. */
static int history_check(struct restoring *restoring, const char *other)
{
    struct revocations own = {0};
    struct slice theirs = buf_bytes(&restoring->revocations.lineage);
    bool same = restoring->folder.env == NULL || revocations_read(&restoring->folder, &own) != 0 ||
                lineage_follows(theirs, buf_bytes(&own.lineage)) ||
                lineage_follows(buf_bytes(&own.lineage), theirs);
    if (own.time_ms < restoring->revocations.time_ms)
        revocations_note_removed_policies(&restoring->revocations, &own);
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
static bool is_of_successor(const struct restoring *restoring, const struct backup_folder *other)
{
    struct revocations own = {0}, later = {0};
    struct revocations_mark forks[PARTITIONS_MAX];
    bool found = restoring->folder.env != NULL && revocations_read(other, &later) == 0 &&
                 revocations_read(&restoring->folder, &own) == 0 && fork_find(&own, &later, forks);
    revocations_free(&own);
    revocations_free(&later);
    return found;
}

static int revocations_take(struct restoring *restoring)
{
    const struct restore_options *options = &restoring->options;
    const struct backup_folder *own = &restoring->folder;
    struct backup_folder other;
    if (strcmp(options->revocations, "none") == 0) return 0;
    if (options->revocations[0] == '\0' && own->env == NULL) return 0;
    bool separate = options->revocations[0] != '\0';
    int rv = separate
                 ? series_find(&options->folder, &restoring->link, options->revocations, 0, &other)
                 : 0;
    bool successor = rv == 0 && separate && is_of_successor(restoring, &other);
    const struct backup_folder *source = separate && !successor ? &other : own;
    if (rv == 0) rv = revocations_load(source, &restoring->backup, &restoring->revocations);
    if (rv == 0 && source->path[source->root_len] != '\0')
        rv = series_update_revocations(source, &restoring->revocations);
    if (rv == 0 && successor && !is_same_series(own, &other))
        rv = series_add_successors(&other, &restoring->revocations);
    if (rv == 0 && source != own) rv = history_check(restoring, other.path);
    if (rv == 0 && source != own) rv = restore_check_rollback(restoring, &other);
    if (separate) folder_close(&other);
    return rv;
}

/* Set the restore's time to that of its oldest partition. Fails if all partitions are empty. */
static int plan_close(struct restoring *restoring)
{
    struct backup *backup = &restoring->backup;
    bool empty = true;
    backup->time_ms = 0;
    for (unsigned i = 0; i < backup->parts_count; i++) {
        int64_t time_ms = restoring->sources[i].complete_ms;
        if (time_ms != 0 && (backup->time_ms == 0 || time_ms < backup->time_ms))
            backup->time_ms = time_ms;
        if (backup->parts[i].links_count > 0) empty = false;
    }
    return empty ? cli_fail(EXIT_FAILED, "no partition is readable: nothing can be salvaged") : 0;
}

static int parts_choose(struct restoring *restoring)
{
    unsigned old_count = restoring->backup.parts_count;
    uint64_t new_count =
        restoring->options.partitions != 0 ? restoring->options.partitions : old_count;
    restoring->parts_count = (unsigned)new_count;
    return repartition_check(old_count, new_count);
}

static int cluster_form(struct restoring *restoring)
{
    struct form_data data = {.level = restoring->backup.level,
                             .shape.partitions = restoring->parts_count,
                             .choose = restore_choose_nodes,
                             .fill = restore_seed,
                             .arg = restoring};
    int rv = restore_layout_plan(restoring, &data);
    return rv == 0 ? form_filled(restoring->cli, &restoring->link, &data) : rv;
}

int restore_run(struct restoring *restoring)
{
    bool unfinished = false;
    int rv = plan_close(restoring);
    if (rv == 0) rv = parts_choose(restoring);
    if (rv == 0) rv = restore_check_rollback(restoring, &restoring->folder);
    if (rv == 0) rv = revocations_take(restoring);
    if (rv == 0)
        rv = refill_open(&restoring->refill, &restoring->folder, restoring->options.objects);
    if (rv == 0) rv = unfinished_find(restoring, &unfinished);
    if (rv == 0 && !unfinished) rv = cluster_form(restoring);
    if (rv == 0) rv = form_wait_leaders(&restoring->link, NULL, NULL);
    if (rv == 0) rv = origin_keep(restoring);
    if (rv == 0) rv = restore_await_replicas(restoring);
    if (rv == 0) rv = restore_layout_save(restoring);
    if (rv == 0) rv = fork_keep(restoring);
    if (rv == 0) rv = nodes_retire(restoring);
    if (rv == 0) rv = refill_cold(&restoring->refill);
    if (rv == 0) rv = restore_finish(restoring);
    if (rv != 0) return rv;
    output_json(refill_json(&restoring->refill, result_json(restoring)));
    if (!output_is_json()) result_print(restoring);
    refill_print(&restoring->refill);
    restore_print_returned(restoring);
    if (restoring->redone.had_stale)
        fprintf(stderr,
                "parley: warning: an earlier restore left out some of these revocations, so "
                "policies may be out of date: check retention and the organization's policies, "
                "and repeat any changes of roles, invitations, integrations and keys\n");
    cold_warn(restoring);
    return 0;
}

int restore_open(struct cli *cli, const struct restore_options *options, struct restoring *out)
{
    *out = (struct restoring){.cli = cli, .options = *options};
    out->options.folder.has_second = options->revocations[0] != '\0';
    /* With 3 or more nodes, replicas_choose in layout.c validates the node count instead. */
    int rv = cli->nodes_count < 3 ? form_check_nodes(cli) : 0;
    return rv == 0 ? cli_open(cli, &out->link, false) : rv;
}

void restore_close(struct restoring *restoring)
{
    for (unsigned i = 0; i < restoring->nodes_count; i++)
        offline_close(&restoring->nodes[i]);
    free(restoring->nodes);
    refill_close(&restoring->refill);
    folder_close(&restoring->folder);
    cli_close(&restoring->link);
    revocations_free(&restoring->revocations);
    json_decref(restoring->returned);
    json_decref(restoring->redone.disputes);
    backup_free(&restoring->backup);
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
    struct restoring restoring;
    int rv = restore_open(cli, cli->options, &restoring);
    if (rv != 0) return rv;
    rv = restore_plan_backup(&restoring, cli->words[0]);
    if (rv == 0) rv = restore_run(&restoring);
    restore_close(&restoring);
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
