/* admin/jobs/job.c -- parley job report, list and forget. */
#include "admin/cluster/conditions.h"
#include "chatd/health/records.h"
#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
enum { JOB_NAME_BYTES_MAX = 64 };

/* The reason is usually a program's output, so it may be blank or very long. */
static int set_failure(void *field, const char *value, const char **why)
{
    (void)why;
    while (*value != '\0' && (uint8_t)*value <= ' ')
        value++;
    *(const char **)field = *value != '\0' ? value : "no reason given";
    return 0;
}

static const struct command_option OPTIONS[] = {
    {"every", "SECONDS", "Expect a report this often (required)",
     OPTION_NUMBER(job_run, every_s, 1, JOB_EVERY_S_MAX, "seconds", 0)},
    {"advice", "TEXT", "Tell administrators to do this if the job fails or stops (required)",
     OPTION_NONEMPTY(job_run, advice)},
    {"failed", "TEXT", "Report that this run failed, and why",
     OPTION_CUSTOM(job_run, failure, set_failure)},
    {0},
};

static int run_report(struct cli *cli)
{
    const struct job_run *run = cli->options;
    const char *name = cli->words[0];
    size_t len = strspn(name, NAME_CHARACTERS);
    if (len == 0 || len > JOB_NAME_BYTES_MAX || name[len] != '\0' || name[0] == '-')
        return cli_fail(EXIT_USAGE,
                        "invalid job name \"%s\": use up to %d letters, digits, dots, hyphens and "
                        "underscores",
                        name, JOB_NAME_BYTES_MAX);
    if (run->every_s == 0 || run->advice[0] == '\0')
        return cli_fail(EXIT_USAGE, "--every and --advice are required");
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    int err = conditions_record_run(cli->link->task, name, run);
    if (err != 0)
        return cli_fail(
            EXIT_FAILED, "cannot record the job %s: %s", name,
            err == ERR_TOO_BIG ? "there are too many jobs; see `parley job list`" : err_text(err));
    output_json(json_pack("{s:s}", "name", name));
    return EXIT_FINE;
}

static int run_list(struct cli *cli)
{
    struct output_table table = {0};
    const char *name;
    const json_t *job;
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    const struct health_facts *facts = health_read(cli->link->task);
    if (facts->jobs == NULL)
        return cli_fail(EXIT_UNHEALTHY, "cannot read the jobs: run `parley status`");
    int64_t now_ms = health_clock_ms(facts);
    output_row(&table, NULL, "JOB\tEVERY\tLAST REPORT\tRESULT");
    json_object_foreach(facts->jobs, name, job)
    {
        json_int_t every_ms = health_number(job, "every_ms"),
                   time_ms = health_number(job, "time_ms");
        const char *failure = json_member_text(job, "text");
        output_row(&table,
                   json_pack("{s:s, s:I, s:I, s:s}", "name", name, "every_ms", every_ms, "time_ms",
                             time_ms, "failure", failure),
                   "%s\t%s\t%s ago\t%s", name, DURATION_TEXT(every_ms),
                   DURATION_TEXT(now_ms > time_ms ? now_ms - time_ms : 0),
                   failure[0] != '\0' ? failure : "ok");
    }
    output_table_print(&table);
    return EXIT_FINE;
}

static int run_forget(struct cli *cli)
{
    const char *name = cli->words[0];
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    int err = record_forget(cli->link->task, name);
    if (err != 0 && err != ERR_NOT_FOUND)
        return cli_fail(EXIT_FAILED, "cannot forget %s: %s", name, err_text(err));
    return output_result(json_pack("{s:b}", "forgotten", err == 0), "%s %s\n",
                         err == 0 ? "forgot" : "there is nothing to forget under the name", name);
}

const struct command COMMAND_JOB_REPORT = {
    .name = "job report",
    .arguments = "NAME",
    .summary = "Record that a periodic job has run",
    .details =
        "Administrators are warned if the last report has a failure, or if three reports in "
        "a row are missing. A restored cluster expects no reports until the next one.",
    .example = "parley job report offsite --every 3600 --advice 'Run journalctl -u offsite'",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(job_run, OPTIONS),
    .run = run_report,
};

const struct command COMMAND_JOB_LIST = {
    .name = "job list",
    .summary = "List the periodic jobs and their last reports",
    .example = "parley job list",
    .shared = CLI_CLUSTER,
    .run = run_list,
};

const struct command COMMAND_JOB_FORGET = {
    .name = "job forget",
    .arguments = "NAME",
    .summary = "Confirm that a job, front-end, index or bucket is gone",
    .details =
        "This ends the warning in `parley status`, which shows the name to use. It deletes "
        "no data, and succeeds if the name is unknown.",
    .example = "parley job forget offsite",
    .shared = CLI_CLUSTER,
    .run = run_forget,
};
