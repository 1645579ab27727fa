/* admin/doctor/doctor.c -- parley doctor: test the connections that a front-end depends on.
 *
 * Each check runs in a child process, and writes its result to a pipe. This lets the checks use
 * blocking calls and still run concurrently. It also lets SIGALRM end a check that hangs, whatever
 * the check is waiting for. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/doctor/settings.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "raft/http/authorities.h"

struct doctor_flags {
    const char *config, *origin, *send_to;
    uint64_t timeout_s;
};

static int check_recipient(void *field, const char *value, const char **why)
{
    (void)field;
    *why = "expected an email address such as alice@example.org";
    return doctor_is_recipient(value) ? 0 : -1;
}

static const struct command_option OPTIONS[] = {
    {"config", "FILE", "Read the front-end's settings from FILE (default: " SETTINGS_INSTALLED ")",
     OPTION_NONEMPTY(doctor_flags, config)},
    {"origin", "ORIGIN",
     "Assume that users open Parley at ORIGIN (default: the first origin in the settings)",
     OPTION_NONEMPTY(doctor_flags, origin)},
    {"send-to", "ADDRESS", "Send a test email to ADDRESS", .set = check_recipient,
     OPTION_NONEMPTY(doctor_flags, send_to)},
    {"timeout", "SECONDS", "Fail the checks that have not finished after this long",
     OPTION_NUMBER(doctor_flags, timeout_s, 1, 3600, "seconds", 20)},
    {0},
};

static const struct command_option SHARED[] = {
    {"dir", "DIR", "Use the settings of the `parley dev` cluster in DIR", OPTION_DIR(cli, dir)},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};

/* ---- running the checks ---- */

struct child {
    pid_t pid;
    int pipe;
};

/* Start an event loop. If `with_cluster` is set, also create a cluster client that uses the
 * front-end's node addresses and certificate. */
static int open_loop(struct cli *cli, const struct front_config *config, bool with_cluster)
{
    if (!with_cluster) return cli_start_loop(cli);
    memcpy(cli->nodes, config->nodes, sizeof(cli->nodes));
    cli->nodes_count = config->nodes_count;
    cli->tls = config->tls;
    /* Setting a port keeps cli_open from reading the operator's settings in CLI_FILE. */
    cli->port = CLI_PORT_DEFAULT;
    cli->link = mem_alloc(sizeof(*cli->link));
    if (cli_open(cli, cli->link, false) == 0) return 0;
    free(cli->link);
    /* Continue without a cluster client. The check reports that as a problem. */
    return cli_start_loop(cli);
}

static int child_main(struct cli *cli, const struct doctor_options *options,
                      const struct doctor_job *job, int pipe)
{
    (void)alarm(options->timeout_ms / 1000);
    int rv = open_loop(cli, options->config, job->check->uses_cluster);
    if (rv != 0) return rv;
    json_t *result = doctor_run(options, job, cli->link->task);
    rv = json_dumpfd(result, pipe, 0) == 0 ? EXIT_FINE : EXIT_FAILED;
    json_decref(result);
    cli_disconnect(cli);
    return rv;
}

/* Load the trusted CA certificates before forking. If every child parsed them during its TLS
 * handshake, checks of working servers could time out on a busy machine. */
static void prepare_tls(const struct doctor_job *job)
{
    static const char *const SCHEMES[] = {"https:", "turns:", "smtps:", "smtp:"};
    for (size_t i = 0; i < ARRAY_COUNT(SCHEMES); i++)
        if (starts_with(job->target, SCHEMES[i])) authorities_load();
}

static struct child child_start(struct cli *cli, const struct doctor_options *options,
                                const struct doctor_job *job)
{
    int ends[2];
    prepare_tls(job);
    pid_t pid = pipe(ends) == 0 ? fork() : -1;
    if (pid < 0) exit(cli_fail(EXIT_FAILED, "cannot start a process: %s", strerror(errno)));
    if (pid == 0) exit(child_main(cli, options, job, ends[1]));
    close(ends[1]);
    return (struct child){pid, ends[0]};
}

static json_t *child_finish(struct child child, const struct doctor_options *options,
                            const struct doctor_job *job)
{
    int status = 0;
    json_t *result = json_loadfd(child.pipe, 0, NULL);
    close(child.pipe);
    (void)waitpid(child.pid, &status, 0);
    if (result != NULL) return result;
    return doctor_unfinished(options, job, WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM);
}

/* ---- the report ---- */

static void print_line(const char *label, const json_t *text)
{
    if (text == NULL) return;
    output_text("         %-7s", label);
    output_escaped(json_slice(text));
    output_text("\n");
}

static void print_result(const json_t *result)
{
    struct slice target = json_member_slice(result, "target");
    struct slice summary = json_member_slice(result, "summary");
    const json_t *problems = json_object_get(result, "problems");
    const json_t *notes = json_object_get(result, "notes");
    output_text("%-8s %s", json_member_text(result, "check"), json_member_text(result, "status"));
    if (target.len + summary.len > 0) output_text(": ");
    output_escaped(target);
    if (target.len > 0 && summary.len > 0) output_text(": ");
    output_escaped(summary);
    output_text("\n");
    for (size_t i = 0; i < json_array_size(problems); i++) {
        const json_t *problem = json_array_get(problems, i);
        print_line("cause:", json_object_get(problem, "cause"));
        print_line("error:", json_object_get(problem, "error"));
        print_line("fix:", json_object_get(problem, "fix"));
    }
    for (size_t i = 0; i < json_array_size(notes); i++)
        print_line("note:", json_array_get(notes, i));
    fflush(stdout);
}

static int run_jobs(struct cli *cli, const struct doctor_options *options,
                    const struct doctor_job jobs[], size_t count)
{
    struct child children[DOCTOR_JOBS_MAX] = {{0}};
    /* Survive a closed stdout. The children inherit this setting, and need it for their sockets. */
    (void)signal(SIGPIPE, SIG_IGN);
    for (size_t i = 0; i < count; i++)
        if (jobs[i].configured) children[i] = child_start(cli, options, &jobs[i]);
    json_t *results = json_array();
    bool ok = true;
    for (size_t i = 0; i < count; i++) {
        json_t *result = jobs[i].configured ? child_finish(children[i], options, &jobs[i])
                                            : doctor_run(options, &jobs[i], NULL);
        ok = ok && !json_is_text(json_object_get(result, "status"), "failed");
        print_result(result);
        json_array_append_new(results, result);
    }
    output_json(json_pack("{s:b, s:o}", "ok", ok, "checks", results));
    return ok ? EXIT_FINE : EXIT_FAILED;
}

/* ---- the command ---- */

/* If the command line names any checks, keep only the jobs for those checks. */
static int select_jobs(const struct cli *cli, struct doctor_job jobs[], size_t *count)
{
    bool selected[DOCTOR_JOBS_MAX] = {false};
    if (cli->words[0] == NULL) return 0;
    for (size_t w = 0; w < COMMAND_WORDS_MAX && cli->words[w] != NULL; w++) {
        bool known = false;
        for (size_t i = 0; i < *count; i++)
            if (strcmp(jobs[i].check->name, cli->words[w]) == 0) known = selected[i] = true;
        if (!known)
            return cli_fail(EXIT_USAGE, "unknown check \"%s\"; expected " DOCTOR_CHECK_NAMES,
                            cli->words[w]);
    }
    size_t kept = 0;
    for (size_t i = 0; i < *count; i++)
        if (selected[i]) jobs[kept++] = jobs[i];
    *count = kept;
    return 0;
}

static int examine(struct cli *cli, const struct front_config *config, const char *origin)
{
    const struct doctor_flags *flags = cli->options;
    const struct doctor_options options = {
        .config = config,
        .origin = origin != NULL ? origin : config->origins[0],
        .send_to = flags->send_to[0] != '\0' ? flags->send_to : NULL,
        .timeout_ms = (uint32_t)flags->timeout_s * 1000};
    struct doctor_job jobs[DOCTOR_JOBS_MAX];
    size_t count = doctor_jobs(&options, jobs);
    if (options.send_to != NULL && config->mail.server == NULL)
        return cli_fail(EXIT_USAGE, "--send-to requires the setting mail");
    int rv = select_jobs(cli, jobs, &count);
    return rv != 0 ? rv : run_jobs(cli, &options, jobs, count);
}

static int run(struct cli *cli)
{
    const struct doctor_flags *flags = cli->options;
    struct front_config config = {0}, given = {0};
    int rv = flags->origin[0] != '\0' ? doctor_settings_origin(flags->origin, &given) : 0;
    if (rv == 0) rv = doctor_settings_read(flags->config, cli->dir, true, &config);
    if (rv == 0) rv = examine(cli, &config, given.origins[0]);
    front_config_free(&given);
    front_config_free(&config);
    return rv;
}

const struct command COMMAND_DOCTOR = {
    .name = "doctor",
    .arguments = "[CHECK ...]",
    .summary = "Test a front-end's proxy, email, SSO, LDAP, S3, push, TURN and search",
    .details =
        "The command reads the front-end's settings, connects to each service as chatd would, and "
        "prints the cause and the fix of each failure. Run it on the front-end's machine. CHECK "
        "is " DOCTOR_CHECK_NAMES
        " (default: all). No email is sent without --send-to, and no device is notified. The exit "
        "status is 1 if a check failed.",
    .example =
        "parley doctor\n"
        "parley doctor smtp --send-to alice@example.org\n"
        "parley doctor proxy --origin https://chat.example.org\n"
        "parley doctor --dir data",
    .shared = SHARED,
    COMMAND_OPTIONS(doctor_flags, OPTIONS),
    .run = run,
};
