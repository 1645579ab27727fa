/* admin/backup/continuous/tail.h -- reads a backup's tail: the sequence of segments that continues
 * it to the latest time.
 *
 * Two writers can continue the same segment, as when a frozen one wakes up. The tail then follows
 * the branch with the highest number.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: continuous_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_TAIL_H_
#define ADMIN_BACKUP_CONTINUOUS_TAIL_H_

#include "admin/backup/continuous/files.h"

struct tail {
    /* The caller sets these fields, and zeroes the others. */
    int64_t until_ms; /* Ignore segments after this time; 0 means no limit. */
    bool lenient; /* End the tail before a damaged segment with a warning, instead of failing. */
    size_t count_max; /* Read at most this many segments; 0 means no limit. */

    size_t count;    /* The number of segments that were read completely. */
    int64_t time_ms; /* The time and level of the last of them, or else of the backup. */
    unsigned level;
    bool
        damaged; /* The next segment is damaged or missing. The visitor may have seen some of it. */
};

/* Validate the tail of `backup`, and pass it to `visitor`, whose `head` is not called. */
MUST_CHECK int tail_read(const struct backup_folder *folder, const struct backup *backup,
                         const struct segment_visitor *visitor, struct tail *tail);
/* Whether `list` has the segment `id` of backup `number`, and all its predecessors. */
bool tail_reaches(const struct segment_list *list, uint64_t number, uint32_t id);
/* Return the time of the backup's last segment in `list`, or 0 if there is no readable one. */
int64_t tail_end_ms(const struct backup_folder *folder, const struct segment_list *list,
                    const struct backup *backup);
/* While a backup is being copied, segments still continue the one before it. If those reach further
 * than `backup`, and it has none of its own yet, replace it and its folder with the earlier one. */
MUST_CHECK int tail_choose_backup(struct backup_folder *folder, int64_t until_ms,
                                  struct backup *backup);

#endif /* ADMIN_BACKUP_CONTINUOUS_TAIL_H_ */
