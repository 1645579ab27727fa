/* admin/restore/result.c -- reports what a restore did, or would do; see restore.h. */
#include "admin/backup/chain.h"
#include "admin/cli/dates.h"
#include "admin/cli/size_text.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/data/hot_rule.h"
#include "admin/restore/restore.h"
#include "raft/program/drill.h"

static int64_t revoked_until_ms(const struct restore_job *job)
{
    const struct revocations *last = &job->revocations;
    while (last->next != NULL)
        last = last->next;
    /* The segments themselves have all revocations up to their time. */
    bool is_outdated = last->time_ms != 0 && last->time_ms < job->backup.time_ms;
    return is_outdated && job->segments_count > 0 ? job->backup.time_ms : last->time_ms;
}

static const char *source_text(const struct restore_job *job, unsigned part, char out[32])
{
    const struct backup_part *chain = &job->backup.parts[part];
    const struct offline *node = job->sources[part].node;
    if (chain->links_count == 0) return "none";
    if (chain->links[chain->links_count - 1].number & CHAIN_STAGED) return "continuous";
    if (node != NULL)
        snprintf(out, 32, "node %u", (unsigned)node->identity.node);
    else
        snprintf(out, 32, "backup %" PRIu64, chain->links[chain->links_count - 1].number);
    return out;
}

uint64_t restore_backup_bytes(const struct restore_job *job)
{
    uint64_t bytes = 0;
    for (unsigned i = 0; i < job->backup.parts_count; i++)
        for (unsigned k = 0; k < job->backup.parts[i].links_count; k++)
            bytes += job->backup.parts[i].links[k].file_bytes;
    return bytes;
}

static json_t *plan_json(const struct restore_job *job)
{
    char source[32];
    const struct backup *backup = &job->backup;
    json_t *parts = json_array();
    for (unsigned i = 0; i < backup->parts_count; i++)
        json_array_append_new(parts, json_pack("{s:i, s:s, s:I, s:I}", "part", i, "source",
                                               source_text(job, i, source), "index",
                                               (json_int_t)backup_part_end(&backup->parts[i]),
                                               "time_ms", (json_int_t)job->sources[i].complete_ms));
    return json_pack("{s:i, s:I, s:I, s:I, s:o, s:i, s:o, s:b}", "nodes", job->cli->nodes_count,
                     "backup", (json_int_t)backup->number, "time_ms", (json_int_t)backup->time_ms,
                     "revocations_ms", (json_int_t)revoked_until_ms(job), "partitions", parts,
                     "partitions_count", job->parts_count, "bytes",
                     json_of_uint(restore_backup_bytes(job)), "dry_run", job->options.dry_run);
}

static json_t *result_json(const struct restore_job *job)
{
    const struct redo_result *redone = &job->redone;
    json_t *json =
        json_pack("{s:o, s:I, s:I, s:I, s:I, s:O}", "cluster",
                  json_sprintf("%016" PRIx64, client_cluster(job->link.client)), "messages",
                  (json_int_t)redone->messages_count, "members", (json_int_t)redone->members_count,
                  "accounts", (json_int_t)redone->accounts_count, "erased",
                  (json_int_t)redone->erased_count, "returned", job->returned);
    json_object_set_new(json, "edits", json_of_uint(redone->edits_count));
    json_object_set_new(json, "lost_edits", json_of_uint(redone->lost_edits_count));
    json_object_set_new(json, "deleted_streams", json_of_uint(redone->streams_count));
    json_object_set_new(
        json, "kept_streams",
        redone->kept_streams != NULL ? json_incref(redone->kept_streams) : json_array());
    json_object_set(json, "applications", job->applications);
    json_object_update_new(json, plan_json(job));
    return json;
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
    if (drill_is_active()) return;
    printf("retention by age is paused for a day, so that you can check `parley org retention`\n");
    if (job->nodes_count == 0)
        printf(
            "this is a real cluster, whose front-ends notify users and delete files in S3; to test "
            "a backup, use `parley restore --drill`\n");
}

static void next_steps_print(const struct restore_job *job)
{
    if (job->succession.is_copy) return;
    if (job->has_settings)
        output_text(
            "the backup also has the old settings and secrets, which these machines may "
            "need: `parley backup settings FOLDER DIR` extracts them\n");
    output_text(
        "next: restart the front-ends, run `parley backup init` with the recovery file and "
        "start the backup service on each machine, and check `parley status`\n");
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

static void streams_print(const struct redo_result *redone)
{
    enum { SHOWN_MAX = 20 };
    size_t count = json_array_size(redone->kept_streams);
    if (redone->streams_count > 0)
        output_text("deleted %" PRIu64 " application stream%s again\n",
                    PLURAL(redone->streams_count));
    if (count == 0) return;
    fprintf(stderr,
            "parley: warning: these streams were deleted later, and are back. If their application "
            "does not need them, run `parley stream delete`:\n");
    for (size_t i = 0; i < count && i < SHOWN_MAX; i++)
        fprintf(stderr, "  %s\n", json_string_value(json_array_get(redone->kept_streams, i)));
    if (count > SHOWN_MAX)
        fprintf(stderr, "  and %zu more, which --json lists\n", count - SHOWN_MAX);
}

json_t *restore_report(struct restore_job *job)
{
    if (!output_is_json()) result_print(job);
    refill_print(&job->refill);
    restore_print_returned(job);
    streams_print(&job->redone);
    if (!drill_is_active()) restore_print_applications(job);
    if (job->redone.had_stale)
        fprintf(stderr,
                "parley: warning: an earlier restore left out some of these revocations, so "
                "policies may be out of date: check retention and the organization's policies, "
                "and repeat any changes of roles, invitations, integrations and keys\n");
    cold_warn(job);
    if (job->redone.lost_edits_count > 0)
        fprintf(stderr,
                "parley: warning: the revocations lack the new text of %" PRIu64
                " edited message%s, which now say so, or were deleted if they were encrypted\n",
                PLURAL(job->redone.lost_edits_count));
    next_steps_print(job);
    return refill_json(&job->refill, result_json(job));
}

json_t *restore_report_plan(const struct restore_job *job)
{
    char time[DATE_TEXT_BYTES];
    if (job->mixed && !output_is_json()) sources_print(job);
    output_text("would restore %s into %" PRIu64 " partition%s",
                SIZE_TEXT(restore_backup_bytes(job)), PLURAL(job->parts_count));
    if (job->mixed)
        output_text("; writes after these times may be missing\n");
    else
        output_text(" from backup %" PRIu64 "%s, with every write acknowledged before %s\n",
                    job->backup.number, job->segments_count > 0 ? " and the continuous backup" : "",
                    date_text(job->backup.time_ms, time));
    if (job->revocations.time_ms == 0)
        output_text(
            "would apply no revocations: anything deleted, erased or revoked since would come "
            "back\n");
    else
        output_text("would reapply revocations up to %s\n", date_text(revoked_until_ms(job), time));
    output_text("nothing was changed; %s\n",
                job->link.client == NULL ? "add --nodes to check the new nodes too"
                : job->resuming          ? "the nodes would continue an interrupted restore"
                                         : "the new nodes are ready");
    output_text(
        "a dry run does not check that the old cluster has stopped, which a restore requires\n");
    return plan_json(job);
}
