/* admin/backup/continuous/writer.h -- continues a repository's newest backup with segments.
 *
 * A writer regularly checks that the files which it builds on are still there. It stores missing
 * segments again itself, and asks for a new backup if anything else is missing. It keeps the
 * segments of the last two backups in a month, and deletes the older ones.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Tests: continuous_test, repository_head_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_WRITER_H_
#define ADMIN_BACKUP_CONTINUOUS_WRITER_H_

#include "admin/backup/continuous/capture.h"
#include "admin/backup/continuous/files.h"
#include "admin/backup/repository/head.h"
#include "admin/cli/survey.h"

struct continuous_writer {
    uint64_t repository; /* The repository's id. */
    bool has_rules;      /* Whether its backups expire. */
    /* Whether the last continuous_write read the cluster's records, and whether it also stored all
     * changes, in the subfolder capture.folder. */
    bool is_informed, is_writing;
    int64_t backup_ms;   /* The time of the cluster's last backup in the repository, or 0. */
    bool backup_is_lost; /* That backup is gone, or has lost files. */
    struct backup_progress progress;
    const struct survey *survey; /* These two are as given to continuous_open. */
    uint64_t every_ms;
    struct repository_head head; /* The caller may carry this over from an earlier writer. */
    struct capture capture;      /* The fields after this one are private. */
    int64_t written_ms;          /* The wall clock at the last continuous_write. */
    struct segment_list obsolete;
    /* The repository again, because a connection to a bucket writes only one file at a time. */
    struct backup_folder spare;
    /* The event loop's times at which to check the repository, read the head back, and renew it. */
    uint64_t check_ms, read_back_ms, renewal_ms;
};

/* Open the scheduled repository, for a call of continuous_write every `every_ms`. *out is large,
 * and must be zeroed, except for `head`. It borrows `survey`, and uses the memory of link->task.
 * Call continuous_close even after a failure.
 */
MUST_CHECK int continuous_open(struct cli_link *link, const struct survey *survey,
                               uint64_t every_ms, struct continuous_writer *out);
void continuous_close(struct continuous_writer *writer);
/* Store what has changed since the last segment, whichever writer stored that. Stores only
 * the head until the cluster has made a backup in the repository. */
MUST_CHECK int continuous_write(struct continuous_writer *writer);
/* Make the next continuous_write check the repository again. */
void continuous_recheck(struct continuous_writer *writer);
/* Delete obsolete segments, until the event loop's clock reaches `until_ms`. */
MUST_CHECK int continuous_tidy(struct continuous_writer *writer, uint64_t until_ms);

#endif /* ADMIN_BACKUP_CONTINUOUS_WRITER_H_ */
