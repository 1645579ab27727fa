/* chatd/doctor/report.h -- how a running check reports what it found.
 *
 * Thread: the main thread. All string arguments are copied. */
#ifndef CHATD_DOCTOR_REPORT_H_
#define CHATD_DOCTOR_REPORT_H_

#include "chatd/doctor/doctor.h"
#include "chatd/net/outgoing.h"

enum { DOCTOR_CLUSTER_MS = 3000 }; /* How long a check waits for the cluster. */

/* A running check. */
struct doctor {
    const struct doctor_options *options;
    const struct front_config *config;
    const char *target;
    const char *setting; /* The setting that names the server currently being checked. */
    struct task *task;
    struct outgoing *outgoing;
    json_t *result, *secrets; /* Private. */
};

/* A problem that a check can report. In `cause` and `fix`, {setting} expands to doctor->setting. */
struct problem {
    const char *code; /* A stable identifier for scripts; never change it. */
    const char *cause, *fix;
    const char *match; /* For report_matching: substrings of the error, separated by |. */
    bool warning;      /* The connection works, or may work, despite the problem. */
};

/* Start a result whose status is "ok" or "not configured". report_end returns it. */
void report_begin(struct doctor *doctor, const struct doctor_options *options,
                  const struct doctor_job *job);
json_t *report_end(struct doctor *doctor);

/* Redact `secret` from all errors reported later, because a server may echo what it was sent. */
void report_secret(struct doctor *doctor, struct slice secret);

/* Set the summary of what worked, which is shown unless the check fails. */
PRINTF_LIKE(2, 3) void report_summary(struct doctor *doctor, const char *format, ...);
/* Add a note for the operator, which is shown whether or not the check fails. */
PRINTF_LIKE(2, 3) void report_note(struct doctor *doctor, const char *format, ...);

/* Report a problem. `error` is the message from the server or a library, or NULL. */
void report_problem(struct doctor *doctor, const struct problem *problem, const char *error);
#define REPORT(doctor, error, ...) \
    report_problem(doctor, &(struct problem){__VA_ARGS__, .match = NULL}, error)

/* Report the first problem in `table` that matches `error`, ignoring case. The last row has a NULL
 * `match`, and is the default. If that row is {0}, there is no default: when no row matches, this
 * function reports nothing and returns false. */
bool report_matching(struct doctor *doctor, const struct problem table[], const char *error);
/* Report an error of DNS, TCP, TLS, the outbound proxy or the egress rules. For any other error,
 * report nothing and return false. */
bool report_network(struct doctor *doctor, const char *error);
/* Report a request that got no response. Unlike report_network, this always reports a problem. */
void report_unreachable(struct doctor *doctor, const char *error);

/* Format a string like printf, allocating it in the task's memory. */
#define TEXT(doctor, ...) ((const char *)task_format((doctor)->task, __VA_ARGS__).data)

/* Each check is in the check_*.c file of the same name. The push checks share one file. */
void check_smtp(struct doctor *doctor);
void check_oidc(struct doctor *doctor);
void check_ldap(struct doctor *doctor);
void check_opensearch(struct doctor *doctor);
void check_s3(struct doctor *doctor);
void check_webpush(struct doctor *doctor);
void check_apns(struct doctor *doctor);
void check_fcm(struct doctor *doctor);
void check_proxy(struct doctor *doctor);
void check_turn(struct doctor *doctor);

#endif /* CHATD_DOCTOR_REPORT_H_ */
