/* admin/backup/repository/erasure.c -- see erasure.h. */
#include "admin/backup/repository/erasure.h"

#include <stdlib.h>
#include <sys/param.h>

#include "admin/backup/remote.h"
#include "admin/backup/scheduled.h"
#include "admin/cli/dates.h"
#include "log/base/bytes.h"
#include "raft/s3/lifecycle.h"
#include "raft/s3/xml.h"

#define LIFECYCLE_RULE \
    "a lifecycle rule with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker"

enum { DAY_MS = 24 * 3600 * 1000 };

/* ---- versions in a bucket ---- */

/* Postpone *due_ms until the deleted objects' versions expire. The last of them is written at
 * `written_ms`. Returns why they may never expire, or NULL. */
static const char *add_versions(const struct backup_folder *root, int64_t written_ms,
                                int64_t *due_ms)
{
    struct task *task = root->link->task;
    struct buf *versioning = task_buf(task), *lifecycle = task_buf(task), *lock = task_buf(task);
    if (!remote_configuration(root->remote, "versioning", versioning))
        return "if the bucket has versions, it also needs " LIFECYCLE_RULE
               " (allow GetBucketVersioning to have that checked)";
    if (xml_raw(buf_bytes(versioning), "Status").len == 0) return NULL;
    if (!remote_configuration(root->remote, "lifecycle", lifecycle) ||
        !remote_configuration(root->remote, "object-lock", lock))
        return "the bucket keeps deleted files as versions unless it has " LIFECYCLE_RULE
               " (allow GetLifecycleConfiguration and GetBucketObjectLockConfiguration to have "
               "that checked)";
    const char *path = task_format(task, "%s/", root->path + strlen(REMOTE_SCHEME)).data;
    int64_t days = lifecycle_expiry_days(buf_bytes(lifecycle), strchr(path, '/') + 1);
    if (days == 0) return "the bucket keeps deleted files as versions forever: add " LIFECYCLE_RULE;
    int64_t locked_days = lifecycle_locked_days(buf_bytes(lock));
    /* S3 rounds an expiration up to the next midnight. */
    *due_ms = MAX(*due_ms + days * DAY_MS, written_ms + locked_days * DAY_MS) + DAY_MS;
    return NULL;
}

/* ---- monthly subfolders ---- */

/* Return the midnight by which `forget` deletes the month of `time_ms`. */
static int64_t deletion_ms(struct task *task, const struct thinning_rules *rules, int64_t time_ms)
{
    int64_t due_ms =
        thinning_expiry_ms(rules, time_ms, scheduled_every_ms(task, SCHEDULED_BACKUP)) +
        scheduled_every_ms(task, SCHEDULED_VERIFY);
    return (due_ms + DAY_MS - 1) / DAY_MS * DAY_MS;
}

/* Describe the first subfolder whose data `forget` does not delete in time, or return NULL. */
static const char *find_exception(const struct backup_folder *root, const struct series *series,
                                  const struct thinning_rules *rules)
{
    struct task *task = root->link->task;
    struct backup_folder month = *root;
    for (size_t i = 0; i < series->count; i++) {
        const char *name = series->names[i], *why;
        struct backup_numbers numbers;
        int64_t start_ms;
        bool exempt = series_is_set_aside(name);
        bool late = date_parse(&start_ms, task_format(task, "%.7s-01", name).data, &why) == 0 &&
                    deletion_ms(task, rules, start_ms) < env_wall_ms(task->env);
        if (!exempt && !late) continue;
        folder_enter(&month, name);
        if (backup_numbers(month.env, month.path, &numbers) == 0 && numbers.any == 0) continue;
        return task_format(task,
                           exempt ? "%s was renamed, so it is never deleted"
                                  : "%s is overdue: backups have paused, or `parley backup forget` "
                                    "has not deleted it",
                           name)
            .data;
    }
    return NULL;
}

int erasure_forecast(const struct backup_folder *folder, const struct thinning_rules *rules,
                     bool monthly, json_t *result)
{
    char date[DATE_TEXT_BYTES];
    struct task *task = folder->link->task;
    struct backup_folder root = *folder;
    struct series series = {0};
    struct buf *text = task_buf(task);
    bool forgets = thinning_has_rules(rules);
    int64_t now_ms = env_wall_ms(task->env), due_ms = deletion_ms(task, rules, now_ms);
    root.path[root.root_len] = '\0';
    int rv = forgets && monthly ? series_list_all(&root, &series) : 0;
    const char *exception = rv == 0 ? find_exception(&root, &series, rules) : NULL;
    free(series.names);
    if (rv != 0) return rv;
    const char *versions = forgets && root.remote != NULL
                               ? add_versions(&root, thinning_month_start_ms(now_ms, 1), &due_ms)
                               : NULL;
    if (!monthly)
        buf_str(text,
                "erased data stays in the full copy until you run `parley backup --full` and "
                "forget all earlier backups");
    else if (!forgets)
        buf_str(text,
                "erased data stays until `parley backup forget` deletes its month, and the "
                "repository has no rules for that");
    else
        buf_printf(text, "on schedule, data erased now is deleted from the backups by %s",
                   date_text(due_ms, date));
    if (exception != NULL) buf_printf(text, "; however, %s", exception);
    if (versions != NULL) buf_printf(text, "; however, %s", versions);
    if (root.remote != NULL && forgets && versions == NULL)
        buf_str(text, ", plus any time for which the provider keeps deleted files (soft delete)");
    bool certain = monthly && forgets && exception == NULL && versions == NULL;
    json_object_set_new(result, "erased_by_ms", certain ? json_integer(due_ms) : json_null());
    json_object_set_new(result, "erasure", json_of_text(buf_bytes(text)));
    return 0;
}
