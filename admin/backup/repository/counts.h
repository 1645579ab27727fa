/* admin/backup/repository/counts.h -- parses and prints lists of named numbers, such as
 * "hourly=48,daily=30".
 *
 * Thread: any; no state. Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_COUNTS_H_
#define ADMIN_BACKUP_REPOSITORY_COUNTS_H_

#include "chatd/task/task.h"

struct count_names {
    const char *const *names; /* Ends with NULL. */
    uint64_t max;
};

/* Store each number at the position of its name in `out`, and leave the others alone. Commas,
 * spaces and equals signs all separate words. Each name may start with `prefix`, and a single
 * number belongs to the first name. Returns false, and may have changed `out`, for any other text.
 */
MUST_CHECK bool counts_parse(const struct count_names *names, const char *prefix, const char *text,
                             uint64_t out[]);
/* Return the counts that are not 0, in the task's memory. */
const char *counts_text(struct task *task, const struct count_names *names,
                        const uint64_t counts[]);

#endif /* ADMIN_BACKUP_REPOSITORY_COUNTS_H_ */
