/* admin/backup/series.h -- a series is a backup folder with one subfolder for each month, as
 * in a repository.
 *
 * Subfolders have names such as 2026-12. After a restore or a rollback, a month gets additional
 * subfolders: 2026-12.2 and so on. Subfolders are ordered by name rather than by the timestamps of
 * their backups, which may come from a wrong clock.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: series_test. */
#ifndef ADMIN_BACKUP_SERIES_H_
#define ADMIN_BACKUP_SERIES_H_

#include <fnmatch.h>

#include "admin/backup/folder.h"

#define MONTH_PATTERN "[0-9][0-9][0-9][0-9]-[01][0-9]"

enum { SERIES_NAME_BYTES = 48, MONTH_BYTES = 7 };

/* A list of monthly subfolders. The caller frees `names`. */
struct series {
    char (*names)[SERIES_NAME_BYTES]; /* Oldest first. */
    size_t count;
};

/* List the monthly subfolders. The list is empty if `folder` itself holds newer backups than its
 * subfolders. Subfolders for future months come from a wrong clock, so they are listed only if
 * there are no others. */
MUST_CHECK int series_list(const struct backup_folder *folder, struct series *out);
/* List all monthly subfolders, without the filtering that series_list does. */
MUST_CHECK int series_list_all(const struct backup_folder *folder, struct series *out);
/* Move from a monthly subfolder to its parent, even if the user named the subfolder directly. */
void series_leave_month(struct backup_folder *folder);

/* Whether this is the name of a monthly subfolder. */
static inline bool series_is_month(const char *name)
{
    return strlen(name) < SERIES_NAME_BYTES &&
           (fnmatch(MONTH_PATTERN, name, 0) == 0 || fnmatch(MONTH_PATTERN ".?*", name, 0) == 0);
}
/* Whether an operator renamed this subfolder, for example to 2026-12.keep. Such a subfolder is
 * never written to or deleted. */
bool series_is_set_aside(const char *name);

/* Like folder_find, but if the folder has monthly subfolders, enter the newest one that has a
 * backup from `until_ms` or earlier (0 means no limit). */
MUST_CHECK int series_find(const struct folder_options *options, struct cli_link *link,
                           const char *name, int64_t until_ms, struct backup_folder *out);

/* Return the time of the connected cluster's oldest readable backup in the folder or, if it is a
 * monthly subfolder, in any month. Returns 0 if there is none. */
int64_t series_oldest_ms(const struct backup_folder *folder);

/* Enter the repository's subfolder for the next backup. If `fresh` is set, start a new one. */
MUST_CHECK int series_enter_current(struct backup_folder *folder, bool fresh);

struct revocations;
/* Update `revocations` from later monthly subfolders. The caller must have loaded `revocations`
 * from the monthly subfolder `folder`. This function replaces them with the newest revocations of
 * the same history. If other clusters were restored from that history, it links their revocations
 * through `next`. */
MUST_CHECK int series_update_revocations(const struct backup_folder *folder,
                                         struct revocations *revocations);
/* If the user named a monthly subfolder, update its `revocations` from the later months of the same
 * cluster. Naming a month is the way to ignore the clusters that were restored from it. */
MUST_CHECK int series_update_named_month(const struct backup_folder *folder,
                                         struct revocations *revocations);
/* If series_find found no backup, enter the newest subfolder that has revocations, if any. */
MUST_CHECK int series_enter_revocations(struct backup_folder *folder);
/* Like series_update_revocations, but `revocations` may have been loaded from any folder. Searches
 * `folder` and, if it is a monthly subfolder, the other months too. */
MUST_CHECK int series_add_successors(const struct backup_folder *folder,
                                     struct revocations *revocations);

#endif /* ADMIN_BACKUP_SERIES_H_ */
