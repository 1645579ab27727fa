/* chatd/search/opensearch_job.h -- the job that maintains this front-end's part of the OpenSearch
 * index.
 *
 * Front-ends with the same index name prefix divide the partitions among themselves. Each front-end
 * reports its up-to-date partitions. The index is complete when the reports cover all partitions.
 *
 * One front-end is also the coordinator, which creates, replaces and deletes indexes. The cluster
 * stores the names of the current index and its successor. These names change only by conditional
 * writes.
 *
 * Thread: the indexer's loop. Errors: they are logged, reported and retried. */
#ifndef CHATD_SEARCH_OPENSEARCH_JOB_H_
#define CHATD_SEARCH_OPENSEARCH_JOB_H_

#include "chatd/search/opensearch_engine.h"
#include "log/env/diag.h"

struct opensearch_job;

/* All pointers are borrowed. */
struct opensearch_job_config {
    struct env *env;
    struct diag *diag;
    const struct engine_plan *plan;
    struct index_counters *counters;
    struct opensearch_servers *servers;
    const char *prefix;
    size_t memory_bytes;
    /* Called with the name of the index to search ("" for none), and whether it is complete. */
    void (*set_index)(void *arg, const char *name, bool whole);
    void *arg;
};

struct opensearch_job *opensearch_job_create(const struct opensearch_job_config *config);
/* Run the job in `task` until the task's scheduler stops. The cluster map must already be
 * loaded. */
void opensearch_job_run(struct task *task, void *job);
/* Call this between scheduler_stop and client_destroy. */
void opensearch_job_stop(struct opensearch_job *job);
/* Call this after opensearch_job_run has returned. */
void opensearch_job_destroy(struct opensearch_job *job);

struct engine_status opensearch_job_status(const struct opensearch_job *job);
/* Add this front-end's up-to-date partitions to its status report, which the other front-ends
 * read. */
void opensearch_job_report(const struct opensearch_job *job, json_t *report);

#endif /* CHATD_SEARCH_OPENSEARCH_JOB_H_ */
