/* admin/backup/continuous/command.c -- parley backup continuous: runs a writer and the schedule.
 *
 * The processes that share a repository choose one writer among themselves. Two writers at once are
 * harmless (tail.h). After a failure, the process leaves that group and starts again, so it also
 * picks up renewed certificates and credentials. */
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/continuous/schedule.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/cli/machine.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/conditions.h"
#include "chatd/health/records.h"
#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"
#include "raft/client/assignment.h"
#include "raft/program/small_file.h"

#define JOB_NAME "backup-continuous"

enum {
    EVERY_S = 5,    /* A restore then loses under ten seconds, even after a takeover. */
    JOIN_MS = 1000, /* A new member needs this long to hear from the others. */
    STANDBY_POLL_MS = 100,
    SETTINGS_POLL_MS = 5000,
    SETTINGS_BYTES_MAX = 128 * 1024,
    REPORT_MS = 60 * 1000,
    MISSED_ROUNDS = 12, /* A failure or a delay is reported once it lasts this many intervals. */
    /* A success does not replace a failure that another machine has reported this recently. */
    OTHER_FAILURE_MS = 3 * REPORT_MS,
    /* The member with the most of these bits writes. BUSY means that it is running a long job,
     * which no other should repeat. It loses PROMPT while it is stuck, as when a bucket hangs. */
    BUSY = 1,
    PROMPT = 2 | 4,
    WATCH_MS = 1000,
    RETRY_MS_MIN = 1000,
    RETRY_MS_MAX = 16 * 1000,
};

struct continuous_options {
    uint64_t every_s;
};

static const struct command_option OPTIONS[] = {
    {"every", "SECONDS", "Store the changes at this interval",
     OPTION_NUMBER(continuous_options, every_s, 1, 60, "seconds", EVERY_S)},
    {0},
};

/* The times are those of the event loop, and 0 means never. */
struct service {
    struct cli *cli;
    uint64_t every_ms, retry_ms;
    uint64_t reported_ms, failing_since_ms;
    uint64_t working_since_ms;     /* When the current use of the repository began. */
    struct assignment *assignment; /* NULL unless the process is in the group. */
    uint64_t settings_hash;
    bool reported_failure;
    struct schedule schedule;
    struct repository_head head; /* The last one stored by a writer that could not start. */
};

/* ---- health ---- */

static void report(struct service *service, struct task *task, const char *failure)
{
    char host[HOST_NAME_MAX + 1] = "";
    uint64_t now_ms = env_now_ms(task->env);
    bool is_news = service->reported_ms == 0 || service->reported_failure != (failure != NULL);
    if (isatty(fileno(stderr)) || (!is_news && now_ms - service->reported_ms < REPORT_MS)) return;
    service->reported_failure = failure != NULL;
    service->reported_ms = now_ms;
    (void)gethostname(host, HOST_NAME_MAX);
    const char *advice =
        task_format(task, "See `journalctl -u parley-" JOB_NAME "` on %s", host).data;
    const json_t *last = json_object_get(records_read(task, HEALTH_STREAM, RECORD_JOB), JOB_NAME);
    if (failure == NULL && json_member_slice(last, "text").len > 0 &&
        !json_is_text(json_object_get(last, "advice"), advice) &&
        imaxabs(env_wall_ms(task->env) - health_number(last, "time_ms")) < OTHER_FAILURE_MS)
        return;
    (void)!conditions_record_run(task, JOB_NAME,
                                 &(struct job_run){REPORT_MS / 1000, advice, failure, true});
}

static void note_success(struct service *service, const struct continuous_writer *writer)
{
    struct task *task = service->cli->link->task;
    int64_t behind_ms = env_wall_ms(task->env) - writer->progress.time_ms;
    service->failing_since_ms = 0;
    service->retry_ms = RETRY_MS_MIN;
    report(
        service, task,
        behind_ms < MISSED_ROUNDS * (int64_t)service->every_ms || writer->progress.time_ms == 0
            ? NULL
            : task_format(task, "it took %s to store the latest changes", DURATION_TEXT(behind_ms))
                  .data);
}

/* The cluster's own problems have health conditions already. */
static bool is_cluster_problem(int rv)
{
    return rv == EXIT_NO_NODE || rv == EXIT_UNHEALTHY;
}

static void note_failure(struct service *service, int rv, uint64_t since_ms)
{
    const struct cli_link *link = service->cli->link;
    if (service->failing_since_ms == 0) service->failing_since_ms = since_ms;
    if (!is_cluster_problem(rv) &&
        env_now_ms(link->env) - service->failing_since_ms >= MISSED_ROUNDS * service->every_ms)
        report(service, link->task, cli_last_failure());
}

/* A request to a bucket can hang for minutes, so this runs beside the writer. */
static void watch(struct task *task, void *arg)
{
    struct service *service = arg;
    const struct task_block *mark = task_mark(task);
    for (; task_sleep(task, WATCH_MS) == 0; task_free_since(task, mark)) {
        uint64_t ms = env_now_ms(task->env) - service->working_since_ms;
        if (service->working_since_ms == 0 || ms < MISSED_ROUNDS * service->every_ms) continue;
        if (service->assignment != NULL)
            assignment_set_skills(service->assignment,
                                  schedule_is_busy(&service->schedule) ? BUSY : 0);
        report(service, task,
               task_format(task,
                           "the latest changes are not stored after %s, because they are large or "
                           "a bucket is not responding",
                           DURATION_TEXT((int64_t)ms))
                   .data);
    }
}

/* ---- running ---- */

static uint64_t settings_hash(void)
{
    char path[CLI_PATH_BYTES], memory[SETTINGS_BYTES_MAX];
    struct slice text;
    return small_file_read(machine_path(RECOVERY_FILE, path), memory, sizeof(memory), &text)
               ? hash64(text)
               : 0;
}

/* Announce that this member is not stuck, and return whether it should write. */
static bool is_writer(const struct service *service, struct slice group)
{
    assignment_set_skills(service->assignment,
                          PROMPT | (schedule_is_busy(&service->schedule) ? BUSY : 0));
    return assignment_role(service->assignment, group, PROMPT | BUSY) == ASSIGNED_PRIMARY;
}

/* Write or stand by. Returns 0 when the recovery file or the nodes have changed. */
static int serve(struct service *service, struct continuous_writer *writer)
{
    struct cli_link *link = service->cli->link;
    struct slice group = task_format(link->task, BACKUPS_STREAM "/%016" PRIx64, writer->repository);
    struct assignment *assignment = service->assignment = assignment_open(link->client, group);
    const struct task_block *mark = task_mark(link->task);
    uint64_t due_ms = 0, settings_ms = 0;
    int rv = 0;
    assignment_set_skills(assignment, PROMPT);
    for (cli_sleep(link, JOIN_MS); rv == 0; cli_sleep(link, STANDBY_POLL_MS)) {
        uint64_t now_ms = env_now_ms(link->env);
        task_free_since(link->task, mark);
        if (now_ms >= settings_ms) {
            settings_ms = now_ms + SETTINGS_POLL_MS;
            uint8_t members[NODES_MAX];
            /* The head lists the nodes, so a change in their number needs a new survey. */
            if (settings_hash() != service->settings_hash ||
                client_members(link->client, members) != writer->survey->map.nodes_count)
                break;
        }
        schedule_poll(&service->schedule, service->cli, writer);
        if (!is_writer(service, group) || now_ms < due_ms) continue;
        due_ms = now_ms + service->every_ms;
        service->working_since_ms = now_ms;
        rv = continuous_write(writer);
        /* If that was slow, another member may have taken over and started the jobs. The jobs also
         * read the recovery file again. */
        if (is_writer(service, group) && settings_hash() == service->settings_hash)
            schedule_start(&service->schedule, service->cli, writer);
        if (rv == 0) note_success(service, writer);
        if (rv == 0) rv = continuous_tidy(writer, due_ms);
        service->working_since_ms = 0;
        if (rv != 0) note_failure(service, rv, now_ms);
    }
    service->assignment = NULL;
    assignment_close(assignment);
    return rv;
}

static int connect_and_serve(struct service *service)
{
    struct cli *cli = service->cli;
    struct survey survey;
    int rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    cli->accepts_old_data = true;
    rv = survey.restoring ? cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE) : cli_connect(cli);
    /* Convert backup.env. If that fails, the backups go on with its settings. */
    if (rv == 0 && !machine_has(RECOVERY_FILE)) (void)!schedule_init(cli);
    service->settings_hash = settings_hash();
    if (rv == 0) {
        struct continuous_writer *writer = mem_zero(sizeof(*writer));
        uint64_t since_ms = service->working_since_ms = env_now_ms(cli->link->env);
        task_start(task_create(&cli->link->scheduler), watch, service);
        writer->head = service->head;
        rv = continuous_open(cli->link, &survey, service->every_ms, writer);
        service->head = rv != 0 ? writer->head : (struct repository_head){0};
        writer->head = (struct repository_head){0};
        service->working_since_ms = 0;
        if (rv != 0) note_failure(service, rv, since_ms);
        if (rv == 0) rv = serve(service, writer);
        continuous_close(writer);
        free(writer);
    }
    survey_free(&survey);
    cli_disconnect(cli);
    return rv;
}

static int run(struct cli *cli)
{
    const struct continuous_options *options = cli->options;
    struct service service = {
        .cli = cli, .every_ms = options->every_s * 1000, .retry_ms = RETRY_MS_MIN};
    if (!machine_has(RECOVERY_FILE) && !machine_has("backup.env"))
        return cli_fail(EXIT_USAGE, "this machine has no repository: run `parley backup init`");
    const struct cli given = *cli;
    int rv = machine_require_own(cli, "run this command on one of that cluster's machines");
    if (rv != 0) return rv;
    output_note(
        "parley: started; while another machine writes to the repository, this one stands by\n");
    while (rv != EXIT_USAGE) {
        *cli = given; /* The nodes may have changed, or a restore may have replaced the cluster. */
        const uint64_t hash = settings_hash();
        rv = connect_and_serve(&service);
        if (rv == 0 || rv == EXIT_USAGE) continue;
        /* Without nodes, no request reaches the repository, and the backup must resume promptly. */
        if (rv == EXIT_NO_NODE) service.retry_ms = RETRY_MS_MIN;
        /* After a move, the cluster holds no lease until a service writes to the new place. */
        for (uint64_t ms = 0; ms < service.retry_ms && settings_hash() == hash; ms += RETRY_MS_MIN)
            uv_sleep(RETRY_MS_MIN);
        service.retry_ms =
            2 * service.retry_ms < RETRY_MS_MAX ? 2 * service.retry_ms : RETRY_MS_MAX;
    }
    return rv;
}

const struct command COMMAND_BACKUP_CONTINUOUS = {
    .name = "backup continuous",
    .summary = "Keep the repository up to date, until stopped",
    .details =
        "The command uses the repository of `parley backup init`. It stores the latest changes "
        "every few seconds, and makes a backup every hour. Once a day, it verifies the newest "
        "backup, restores it in a drill, and deletes those that have expired. Run it on every "
        "machine, as "
        "parley-backup-continuous.service does. If they share a repository, one writes, and "
        "another takes over when it fails.",
    .example = "parley backup continuous",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(continuous_options, OPTIONS),
    .run = run,
};
