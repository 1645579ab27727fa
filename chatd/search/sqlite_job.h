/* chatd/search/sqlite_job.h -- opens, repairs, rebuilds and deletes a front-end's SQLite index.
 *
 * A rebuild writes a second index in the subfolder `rebuild`, and resumes after a restart. The old
 * index stays in use, and up to date, until the new one replaces it.
 *
 * Thread: the indexer's loop. Errors: they are logged, reported and retried. Tests: indexer_test.
 */
#ifndef CHATD_SEARCH_SQLITE_JOB_H_
#define CHATD_SEARCH_SQLITE_JOB_H_

#include "chatd/search/engine.h"
#include "chatd/search/rekey.h"

struct sqlite_job;

/* All pointers are borrowed. */
struct sqlite_job_config {
    struct env *env;
    struct diag *diag;
    const struct engine_plan *plan;
    struct index_counters *counters;
    struct reader_pool *readers;
    struct rekey *rekey;
    size_t memory_bytes; /* Half is for batches, and a quarter for SQLite's page cache. */
};

struct sqlite_job *sqlite_job_create(const struct sqlite_job_config *config);
/* Run the job in `task` until the task's scheduler stops. The cluster map must already be
 * loaded. */
void sqlite_job_run(struct task *task, void *job);
/* Call this after sqlite_job_run has returned. Accepts NULL. */
void sqlite_job_destroy(struct sqlite_job *job);
struct engine_status sqlite_job_status(const struct sqlite_job *job);

#endif /* CHATD_SEARCH_SQLITE_JOB_H_ */
