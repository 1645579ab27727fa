/* admin/backup/repository/bucket_rules.c -- see bucket_rules.h. */
#include "admin/backup/repository/bucket_rules.h"

#include "admin/backup/remote.h"
#include "raft/s3/lifecycle.h"

/* No number of days is safe, because all backups share the copies of uploads and cold history. */
const char *bucket_rules_problem(const struct backup_folder *folder)
{
    struct task *task = folder->link->task;
    struct buf *xml = task_buf(task);
    if (folder->remote == NULL || !remote_configuration(folder->remote, "lifecycle", xml))
        return NULL;
    const char *root = task_format(task, "%.*s/", (int)folder->root_len, folder->path).data;
    const char *action =
        lifecycle_find_loss(buf_bytes(xml), strchr(root + strlen(REMOTE_SCHEME), '/') + 1);
    if (action == NULL) return NULL;
    return task_format(task,
                       "the bucket has a lifecycle rule with %s, which takes away files that later "
                       "backups need. Remove the rule, or limit it to another prefix; Parley "
                       "deletes old backups itself",
                       action)
        .data;
}
