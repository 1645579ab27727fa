/* admin/cluster/backup_report.c -- see backup_report.h. */
#include "admin/cluster/backup_report.h"

#include "admin/cli/dates.h"
#include "admin/cluster/backups/progress.h"
#include "chatd/health/facts.h"
#include "chatd/health/records.h"
#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"

/* A folder is no longer in use once another one has a backup that is this much newer. */
enum { UNUSED_MS = 8 * 24 * 3600 * 1000 };

/* Return how far back a restore from this folder would take the cluster now. */
static int64_t loss_ms(struct task *task, const json_t *record)
{
    struct backup_progress *progress = task_alloc(task, sizeof(*progress));
    uint64_t repository = (uint64_t)health_number(record, "repository");
    int64_t backup_ms = health_number(record, "time_ms");
    /* A backup without a consistent cut counts only once a segment follows it. */
    bool mixed = json_object_get(record, "consistent_ms") != NULL;
    int64_t time_ms = mixed ? health_number(record, "consistent_ms") : backup_ms;
    /* Just after a backup, the segments may still continue the one before it. */
    if (repository != 0 && backup_progress_read(task, repository, progress) == 0 &&
        (progress->backup_ms == backup_ms
             ? !mixed || progress->number > 0
             : progress->backup_ms < backup_ms && progress->time_ms > time_ms))
        time_ms = progress->time_ms;
    return imaxabs(env_wall_ms(task->env) -
                   time_ms); /* A wrong clock must not look like no loss. */
}

static bool is_damaged(const json_t *report, const json_t *record)
{
    struct slice rest;
    return report != NULL &&
           slice_after(json_member_slice(report, "where"), json_member_text(record, "folder"),
                       &rest) &&
           (rest.len == 0 || slice_starts(rest, "/")) &&
           (json_member_slice(record, "host").len == 0 ||
            json_equal(json_object_get(record, "host"), json_object_get(report, "host")));
}

/* Whether the folder is on a machine that was removed, or that another one has replaced. */
static bool is_retired(struct task *task, json_t *all, const json_t *record)
{
    uint8_t members[NODES_MAX];
    int64_t machine = health_number(record, "machine");
    const char *name;
    const json_t *other;
    if (machine == 0) return false;
    json_object_foreach(all, name, other)
    {
        if (health_number(other, "machine") == machine &&
            health_number(other, "updated_ms") > health_number(record, "updated_ms") &&
            json_equal(json_object_get(other, "folder"), json_object_get(record, "folder")))
            return true;
    }
    return memchr(members, (int)machine, client_members(task->client, members)) == NULL;
}

json_t *backup_report_read(struct task *task, const json_t *damage)
{
    json_t *all = records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER), *record;
    json_t *backups = db_json(task, json_array());
    const char *name;
    int64_t newest_ms = 0;
    json_object_foreach(all, name, record)
    {
        if ((uint64_t)health_number(record, "cluster") != client_cluster(task->client))
            json_object_clear(record);
        int64_t time_ms = health_number(record, "time_ms");
        if (time_ms > newest_ms && time_ms <= env_wall_ms(task->env)) newest_ms = time_ms;
    }
    json_object_foreach(all, name, record)
    {
        int64_t time_ms = health_number(record, "time_ms");
        if (time_ms <= 0 || time_ms <= newest_ms - UNUSED_MS || is_retired(task, all, record))
            continue;
        json_t *shown = json_copy(record);
        bool damaged = is_damaged(damage, record);
        json_object_set_new(shown, "damaged", json_boolean(damaged));
        json_object_set_new(
            shown, "loss_ms",
            json_integer(damaged || json_object_get(record, BACKUP_REPLACED_BY) != NULL
                             ? env_wall_ms(task->env)
                             : loss_ms(task, record)));
        int64_t restored_ms = 0;
        (void)!backup_check_read(task, (uint64_t)health_number(record, "repository"),
                                 BACKUP_RESTORED, &restored_ms);
        json_object_set_new(shown, "restored_ms",
                            restored_ms != 0 ? json_integer(restored_ms) : json_null());
        /* Version 0.5 recorded only the host, which is empty for a bucket or a network mount. */
        if (json_object_get(shown, "off_site") == NULL)
            json_object_set_new(shown, "off_site",
                                json_boolean(json_member_slice(record, "host").len == 0));
        json_object_del(shown, "keep");
        json_object_del(shown, "mount");
        json_object_del(shown, "cluster");
        json_object_del(shown, "machine");
        json_object_del(shown, "updated_ms");
        json_object_del(shown, "repository");
        json_array_append_new(backups, shown);
    }
    return backups;
}

static void print_replaced(const json_t *backup)
{
    struct slice host = json_member_slice(backup, "host");
    printf("the backups have moved from ");
    output_escaped(json_member_slice(backup, "folder"));
    if (host.len > 0) printf(" on ");
    output_escaped(host);
    printf("; erased data stays there until you delete that folder\n");
}

void backup_report_print(const json_t *backups)
{
    char time[DATE_TEXT_BYTES];
    for (size_t i = 0; i < json_array_size(backups); i++) {
        const json_t *backup = json_array_get(backups, i);
        struct slice host = json_member_slice(backup, "host");
        int64_t omitted = health_number(backup, "uploads_omitted");
        if (json_object_get(backup, BACKUP_REPLACED_BY) != NULL) {
            print_replaced(backup);
            continue;
        }
        printf("last backup: %s, in ", date_text(health_number(backup, "time_ms"), time));
        output_escaped(json_member_slice(backup, "folder"));
        if (host.len > 0) printf(" on ");
        output_escaped(host);
        if (json_is_true(json_object_get(backup, "damaged")))
            printf("\n  it is damaged or gone, so a restore may lose everything\n  ");
        else
            printf(
                "\n  a restore would lose the last %s%s\n  ",
                DURATION_TEXT((health_number(backup, "loss_ms") / 1000 + 1) * 1000),
                health_flag(backup, "off_site") ? "" : ", or everything if that machine is lost");
        if (health_number(backup, "restored_ms") != 0)
            printf("a restore last worked at %s\n  ",
                   date_text(health_number(backup, "restored_ms"), time));
        else
            printf("the backup service has not tried a restore yet\n  ");
        if (json_object_get(backup, "warning") != NULL) {
            output_escaped(json_member_slice(backup, "warning"));
            printf("\n  ");
        }
        output_escaped(json_member_slice(backup, "erasure"));
        putchar('\n');
        if (omitted > 0) printf("  it " BACKUP_OMITS, PLURAL(omitted));
        if (json_is_true(json_object_get(backup, "cold_omitted")))
            printf("  it leaves out cold history: a restore needs that bucket too\n");
    }
}

void backup_report_print_erasure(const json_t *backups)
{
    for (size_t i = 0; i < json_array_size(backups); i++) {
        output_escaped(json_member_slice(json_array_get(backups, i), "folder"));
        printf(": ");
        output_escaped(json_member_slice(json_array_get(backups, i), "erasure"));
        putchar('\n');
    }
}
