/* chatd/doctor/doctor.c -- the list of checks; see doctor.h. */
#include "chatd/doctor/doctor.h"

#include <stdio.h>

#include "chatd/doctor/report.h"
#include "chatd/mail/mail.h"

static const struct doctor_check PROXY = {"proxy", "origin", .run = check_proxy};
static const struct doctor_check SMTP = {"smtp", "mail", .run = check_smtp};
static const struct doctor_check OIDC = {"oidc", "oidc", .run = check_oidc, .uses_cluster = true};
static const struct doctor_check S3 = {"s3", "s3", .run = check_s3};
static const struct doctor_check WEBPUSH = {"webpush", "nodes", .run = check_webpush,
                                            .uses_cluster = true};
static const struct doctor_check APNS = {"apns", "apns", .run = check_apns};
static const struct doctor_check FCM = {"fcm", "fcm", .run = check_fcm};
static const struct doctor_check TURN = {"turn", "turn", .run = check_turn};
static const struct doctor_check LDAP = {"ldap", "ldap-url", .run = check_ldap};
static const struct doctor_check OPENSEARCH = {"opensearch", "opensearch", .run = check_opensearch};

/* Build a job whose target is `server` plus the optional `path`. `server` is NULL if the check is
 * not configured. */
static struct doctor_job job_of(const struct doctor_check *check, const char *server,
                                const char *path)
{
    struct doctor_job job = {.check = check, .configured = server != NULL};
    if (job.configured)
        snprintf(job.target, sizeof(job.target), "%s%s", server, path != NULL ? path : "");
    return job;
}

size_t doctor_jobs(const struct doctor_options *options, struct doctor_job jobs[DOCTOR_JOBS_MAX])
{
    const struct front_config *config = options->config;
    size_t count = 0;
    jobs[count++] = job_of(&PROXY, options->origin, NULL);
    jobs[count++] = job_of(&SMTP, config->mail.server, NULL);
    jobs[count++] = job_of(&OIDC, config->oidc.issuer, NULL);
    jobs[count++] = job_of(&S3, config->files.bucket.origin, config->files.bucket.path);
    jobs[count++] = job_of(&WEBPUSH, "", NULL); /* Web Push needs no configuration. */
    jobs[count++] = job_of(&APNS, config->apps.apns.server, NULL);
    jobs[count++] = job_of(&FCM, config->apps.fcm.server, NULL);
    if (config->turns_count == 0) jobs[count++] = job_of(&TURN, NULL, NULL);
    for (size_t i = 0; i < config->turns_count; i++)
        jobs[count++] = job_of(&TURN, config->turns[i], NULL);
    if (config->ldap.urls_count == 0) jobs[count++] = job_of(&LDAP, NULL, NULL);
    for (size_t i = 0; i < config->ldap.urls_count; i++)
        jobs[count++] = job_of(&LDAP, config->ldap.urls[i], NULL);
    if (config->opensearch.urls_count == 0) jobs[count++] = job_of(&OPENSEARCH, NULL, NULL);
    for (size_t i = 0; i < config->opensearch.urls_count; i++)
        jobs[count++] = job_of(&OPENSEARCH, config->opensearch.urls[i], NULL);
    CHECK(count <= DOCTOR_JOBS_MAX);
    return count;
}

json_t *doctor_run(const struct doctor_options *options, const struct doctor_job *job,
                   struct task *task)
{
    struct doctor doctor;
    report_begin(&doctor, options, job);
    if (job->configured) {
        doctor.task = task;
        doctor.outgoing = outgoing_create(task->env);
        job->check->run(&doctor);
        outgoing_destroy(doctor.outgoing);
    } else {
        report_summary(&doctor, "%s is not set", job->check->setting);
        if (job->check == &PROXY)
            report_note(&doctor, "To test the address that users open, add --origin https://HOST");
    }
    return report_end(&doctor);
}

json_t *doctor_unfinished(const struct doctor_options *options, const struct doctor_job *job,
                          bool timed_out)
{
    struct doctor doctor;
    char error[64];
    report_begin(&doctor, options, job);
    snprintf(error, sizeof(error), "timed out after %u s (see --timeout)",
             options->timeout_ms / 1000);
    if (timed_out)
        report_unreachable(&doctor, error);
    else
        REPORT(&doctor, NULL, "unfinished", "The check ended without a result.",
               "See the message on standard error.");
    return report_end(&doctor);
}

bool doctor_is_recipient(const char *address)
{
    return mail_address_valid(slice_str(address));
}
