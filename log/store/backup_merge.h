/* log/store/backup_merge.h -- merges the rows of consecutive deltas in memory, into one .rows file.
 *
 * Owns: copies of the rows. Thread: any, one at a time. Tests: continuous_test. */
#ifndef LOG_STORE_BACKUP_MERGE_H_
#define LOG_STORE_BACKUP_MERGE_H_

#include "log/store/backup.h"

struct backup_merge; /* Opaque. */

/* Start a merge with the delta that `first` describes. Its rows follow with backup_merge_put. */
struct backup_merge *backup_merge_create(const struct backup_rows *first);
/* Continue with a delta that starts where the previous one ends. */
void backup_merge_extend(struct backup_merge *merge, const struct backup_rows *next);
/* Copy a row of the latest delta. It replaces any earlier row with the same key. */
void backup_merge_put(struct backup_merge *merge, const struct row *row);
size_t backup_merge_bytes(const struct backup_merge *merge); /* The memory in use. */
/* Write the file, with the arguments and errors of backup_rows_create and backup_rows_end. */
MUST_CHECK int backup_merge_save(const struct backup_merge *merge, struct env *env, const char *dir,
                                 const struct sealed_key *key, uint64_t number,
                                 struct backup_link *out);
void backup_merge_destroy(struct backup_merge *merge); /* NULL is fine. */

#endif /* LOG_STORE_BACKUP_MERGE_H_ */
