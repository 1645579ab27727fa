/* chatd/health/records.h -- what the cluster expects to exist: periodic jobs, front-ends, buckets
 * and search indexes. Comparing these records with what is running reveals what is missing.
 *
 * Owns: nothing; results are in the task's memory. Thread: the task's.
 * Errors: those of chatd/db/db.h. Format: log/FORMAT.md, "Health". Tests: outage_test. */
#ifndef CHATD_HEALTH_RECORDS_H_
#define CHATD_HEALTH_RECORDS_H_

#include "chatd/db/cluster.h"

/* The names of the RECORD_TRIAL records. */
#define TRIAL_ALERT "alert"
#define TRIAL_SITE "site"

enum {
    HEALTH_RECORDS_MAX = 256, /* For each kind. */
    RECORD_NAME_BYTES_MAX = 240,
};

/* Return an object with the JSON attributes under `prefix`, keyed by the rest of their keys, or
 * NULL on error. */
json_t *records_read(struct task *task, const char *stream, const char *prefix);
/* Store a record under the prefix `kind`, such as RECORD_JOB. The record is borrowed; NULL deletes
 * it. Returns ERR_TOO_BIG if there are too many records of
 * this kind. */
MUST_CHECK int record_write(struct task *task, const char *kind, const char *name,
                            const json_t *record);
/* Delete the job, front-end, bucket or OpenSearch index with this name from the records. Returns
 * ERR_NOT_FOUND if there is none. */
MUST_CHECK int record_forget(struct task *task, const char *name);

#endif /* CHATD_HEALTH_RECORDS_H_ */
