/* chatd/doctor/doctor.h -- the checks of `parley doctor`. Each tests one of a front-end's
 * connections, with the front-end's configuration and client code.
 *
 * Thread: the main one. A check blocks, and only the caller bounds its total time.
 * Format: a result is a JSON object, which admin/docs/doctor.md describes. Its strings are UTF-8
 *         without secrets, but they are not escaped for a terminal. */
#ifndef CHATD_DOCTOR_DOCTOR_H_
#define CHATD_DOCTOR_DOCTOR_H_

#include <jansson.h>

#include "chatd/config/config.h"
#include "chatd/task/task.h"

#define DOCTOR_CHECK_NAMES "proxy, smtp, oidc, ldap, s3, opensearch, webpush, apns, fcm or turn"

enum {
    /* Seven fixed jobs, plus one per TURN, LDAP or OpenSearch URL. */
    DOCTOR_JOBS_MAX = 7 + 3 * CONFIG_LIST_MAX,
    DOCTOR_TARGET_BYTES = 1024,
};

/* All pointers are borrowed. */
struct doctor_options {
    const struct front_config *config;
    const char *origin;  /* The URL at which users open Parley, or NULL if unknown. */
    const char *send_to; /* The recipient of a test email, or NULL to send none. */
    uint32_t timeout_ms; /* How long the caller lets a check run. */
};

struct doctor;
struct doctor_check {
    const char *name;
    const char *setting; /* The setting that enables the check and names the server. */
    void (*run)(struct doctor *doctor);
    bool uses_cluster;
};

/* One check of one server. */
struct doctor_job {
    const struct doctor_check *check;
    bool configured;
    char target[DOCTOR_TARGET_BYTES];
};
/* Fill `jobs` with at least one job per check, in the order of the report. Returns how many. */
size_t doctor_jobs(const struct doctor_options *options, struct doctor_job jobs[DOCTOR_JOBS_MAX]);

/* Run a job and return its result, which the caller owns. `task` must run its event loop whenever
 * it waits. `task` may be NULL if the job is not configured. If a check needs the cluster but
 * `task` has no log client, the result is a warning. */
json_t *doctor_run(const struct doctor_options *options, const struct doctor_job *job,
                   struct task *task);
/* Return the result for a job that did not finish; the caller owns it. `timed_out` is true if the
 * caller stopped the job after timeout_ms, and false if the job ended without a result. */
json_t *doctor_unfinished(const struct doctor_options *options, const struct doctor_job *job,
                          bool timed_out);

/* Whether `address` is valid for doctor_options.send_to. */
bool doctor_is_recipient(const char *address);

#endif /* CHATD_DOCTOR_DOCTOR_H_ */
