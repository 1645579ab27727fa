/* admin/backup/continuous/schedule.h -- runs a repository's periodic jobs: backups, revocations,
 * verification, a restore drill, and the deletion of old backups.
 *
 * Each job is a `parley` command in a child process, so it never delays a segment. It reports its
 * own result to the cluster, and ends if the service does. The cluster's records say when a job is
 * due, so any machine can continue the schedule.
 *
 * Thread: blocks, and runs the event loop. Errors: a job that fails is tried again, less and less
 * often. Tests: backup_schedule_test. */
#ifndef ADMIN_BACKUP_CONTINUOUS_SCHEDULE_H_
#define ADMIN_BACKUP_CONTINUOUS_SCHEDULE_H_

#include <sys/types.h>

#include "admin/backup/continuous/writer.h"

enum schedule_kind {
    JOB_BACKUP,
    JOB_REVOCATIONS,
    JOB_VERIFY,
    JOB_DRILL,
    JOB_FORGET,
    SCHEDULE_KINDS
};

/* It starts as zeroes, and outlives the connection to the cluster. All fields are private. */
struct schedule {
    /* The times are those of the event loop, and 0 means never. */
    struct schedule_job {
        pid_t pid; /* 0 unless the job is running. */
        uint64_t started_ms;
        uint64_t succeeded_ms; /* When the last successful run started. */
        int status;            /* The last result of waitpid. */
        unsigned runs_count;   /* Recent runs. Each doubles the pause before the next. */
    } jobs[SCHEDULE_KINDS];
    /* The last segment when the revocations were last started, and when they last succeeded. */
    uint32_t started_id, recorded_id;
    uint64_t idle_reported_ms;
    uint64_t repository; /* The one to which the last backup went. */
    bool must_repair;    /* A verification has failed, and no backup has started since. */
    bool must_forget;    /* A verification has succeeded, and the deletion has not yet. */
};

/* Collect the jobs that have ended, and finish a verification. Call this often on every machine. */
void schedule_poll(struct schedule *schedule, const struct cli *cli,
                   struct continuous_writer *writer);
/* Start the jobs that are due. Call this after continuous_write, even if that has failed. */
void schedule_start(struct schedule *schedule, const struct cli *cli,
                    const struct continuous_writer *writer);
/* Run `parley backup init` on the scheduled folder, and return whether it has succeeded. */
MUST_CHECK bool schedule_init(const struct cli *cli);
/* Whether a job is running that may take hours. */
bool schedule_is_busy(const struct schedule *schedule);

#endif /* ADMIN_BACKUP_CONTINUOUS_SCHEDULE_H_ */
