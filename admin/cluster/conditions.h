/* admin/cluster/conditions.h -- lets commands check and report the health conditions that
 * chatd/health/conditions.h defines.
 *
 * Borrows: the `survey` argument. Thread: main thread only. */
#ifndef ADMIN_CLUSTER_CONDITIONS_H_
#define ADMIN_CLUSTER_CONDITIONS_H_

#include "admin/cli/survey.h"
#include "chatd/health/conditions.h"

/* Initialize `out` with the current time and the nodes' status reports. */
void conditions_of_survey(const struct survey *survey, struct health_facts *out);
/* Add to `facts` the health data that is stored in the cluster, and the local operator certificate.
 * The added data is valid until `link` is closed. */
void conditions_read_stored(const struct cli *cli, struct cli_link *link,
                            struct health_facts *facts);

enum { JOB_EVERY_S_MAX = 366 * 24 * 3600 };

/* One run of a periodic job. Long texts are shortened. */
struct job_run {
    uint64_t every_s;
    const char *advice;
    const char *failure; /* NULL if the run succeeded. */
    bool survives_restore;
};
/* Record the run in the cluster. Returns the errors of record_write. */
MUST_CHECK int conditions_record_run(struct task *task, const char *name,
                                     const struct job_run *run);

/* Record in the cluster the result of a job that may run unattended. `rv` is the job's exit code.
 * If it is 0, the job's failure report is cleared, and otherwise the last error message is stored.
 * Failures at a terminal are not stored, because the operator has already seen them. The job
 * runs every `every_s`. Returns `rv`. */
int conditions_report_job(struct cli *cli, const char *kind, uint64_t every_s, int rv);
/* Record that such a job is on schedule. */
void conditions_record_scheduled(struct task *task, const char *kind, uint64_t every_s);

/* Store the last cli_fail message as a health report about the data at `where`. Returns `rv`. */
int conditions_report_failure(struct cli_link *link, const char *kind, const char *where, int rv);
/* Whether the last report of this kind is about the path `where` or a path below it. */
bool conditions_reported(struct cli_link *link, const char *kind, const char *where);
/* Whether another machine made that report recently. It repeats the report until it is obsolete. */
bool conditions_reported_elsewhere(struct cli_link *link, const char *kind);
void conditions_clear(struct cli_link *link, const char *kind);
/* Record in the cluster when the local operator certificate expires, so that health checks can warn
 * before backups start to fail. */
void conditions_report_operator(struct cli *cli);

/* Print a warning for each search index, and optionally each bucket, that deletions miss. */
void conditions_warn_of_leftovers(struct task *task, bool buckets);

/* Check the settings of the empty node at address `at` before it joins. Fails if the cluster uses
 * encryption at rest or a cold history bucket and the node does not. The check is skipped if the
 * node does not respond. Returns 0, or an exit code after printing an error. */
MUST_CHECK int conditions_check_new_node(const struct cli *cli, const struct env_address *at);

#endif /* ADMIN_CLUSTER_CONDITIONS_H_ */
