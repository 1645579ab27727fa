/* admin/backup/continuous/schedule.c -- see schedule.h. */
#include "admin/backup/continuous/schedule.h"

#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/backup/continuous/spawn.h"
#include "admin/backup/scheduled.h"
#include "admin/cli/installed.h"
#include "admin/cluster/conditions.h"
#include "chatd/health/records.h"

enum {
    VERIFY_AT_MS = (3 * 60 + 30) * 60 * 1000, /* A daily verification starts at 03:30 UTC. */
    /* The first retry comes after this fraction of a job's interval. */
    RETRY_DIVISOR = 24,
    DOUBLINGS_MAX = 12,
    /* While nothing can be stored without a backup, the first retry comes after this many segments.
     */
    URGENT_RETRY_ROUNDS = 2,
    DRILL_PAUSE_MS = 12 * 3600 * 1000, /* More frequent verifications get no drill of their own. */
    DRILL_PORT_MIN = 17300,            /* Above the nodes' ports of an operator's drill. */
    DRILL_PORTS = 400,
    INIT_POLL_MS = 100,
};

struct round {
    struct schedule *schedule;
    const struct cli *cli;
    const struct continuous_writer *writer;
    struct task *task;
};

static bool has_passed(const struct round *round, uint64_t since_ms, int64_t ms)
{
    return since_ms == 0 || env_now_ms(round->task->env) - since_ms >= (uint64_t)ms;
}

static bool may_start(const struct round *round, enum schedule_kind kind, int64_t every_ms)
{
    const struct schedule_job *job = &round->schedule->jobs[kind];
    unsigned doublings = MIN(MAX(job->runs_count, 1) - 1, DOUBLINGS_MAX);
    /* Repeating a successful backup is useless while the cluster's disks are full, so only the
     * first repeat is urgent, unless the backup has lost files. */
    bool is_urgent = kind == JOB_BACKUP && round->writer->capture.needs_backup &&
                     (job->succeeded_ms != job->started_ms || job->runs_count == 1 ||
                      round->writer->backup_is_lost);
    int64_t first_ms = is_urgent ? URGENT_RETRY_ROUNDS * (int64_t)round->writer->every_ms
                                 : every_ms / RETRY_DIVISOR;
    int64_t pause_ms = MIN(first_ms << doublings, every_ms);
    return job->pid == 0 && (job->runs_count == 0 || has_passed(round, job->started_ms, pause_ms));
}

static void start(const struct round *round, enum schedule_kind kind,
                  const struct spawn_request *request)
{
    struct schedule_job *job = &round->schedule->jobs[kind];
    job->started_ms = env_now_ms(round->task->env);
    job->runs_count++;
    job->pid = spawn_backup_command(round->cli, request);
}

/* ---- the jobs ---- */

static void start_backup(const struct round *round)
{
    struct schedule_job *job = &round->schedule->jobs[JOB_BACKUP];
    int64_t every_ms = scheduled_every_ms(round->task, SCHEDULED_BACKUP);
    /* While its disks are full, the cluster cannot record a backup, so that is not repeated. */
    bool is_due = imaxabs(env_wall_ms(round->task->env) - round->writer->backup_ms) >= every_ms &&
                  has_passed(round, job->succeeded_ms, every_ms);
    /* Extra backups count as retries, so a writer that never catches up causes only a few. */
    bool has_helped = round->writer->is_writing || has_passed(round, job->started_ms, every_ms);
    if ((job->succeeded_ms == job->started_ms && has_helped) ||
        round->schedule->repository != round->writer->repository)
        job->runs_count = 0;
    round->schedule->repository = round->writer->repository;
    if (!(is_due || round->writer->capture.needs_backup || round->schedule->must_repair) ||
        round->schedule->jobs[JOB_FORGET].pid != 0 || !may_start(round, JOB_BACKUP, every_ms))
        return;
    round->schedule->must_repair = false;
    start(round, JOB_BACKUP, &(struct spawn_request){.words = {"backup"}});
}

/* While segments are being stored, nothing can have been revoked without a new one, and naming
 * their subfolder saves most requests to a bucket. */
static void start_revocations(const struct round *round)
{
    struct schedule *schedule = round->schedule;
    const struct continuous_writer *writer = round->writer;
    int64_t every_ms = scheduled_every_ms(round->task, SCHEDULED_REVOCATIONS);
    struct spawn_request request = {.words = {"backup", "revocations"}, .quiet = true};
    uint32_t id = writer->is_writing ? writer->progress.id : 0;
    if (writer->backup_ms == 0 || schedule->jobs[JOB_REVOCATIONS].pid != 0 ||
        !has_passed(round, schedule->jobs[JOB_REVOCATIONS].started_ms, every_ms))
        return;
    if (writer->is_writing && (id == 0 || id == schedule->recorded_id)) {
        if (!has_passed(round, schedule->idle_reported_ms, every_ms)) return;
        schedule->idle_reported_ms = env_now_ms(round->task->env);
        scheduled_record_run(round->task, SCHEDULED_REVOCATIONS);
        return;
    }
    if (writer->is_writing) {
        const char *key = scheduled_key(round->task);
        request.words[2] = writer->capture.folder.path;
        request.words[3] = key[0] != '\0' ? "--key" : NULL;
        request.words[4] = key;
    }
    schedule->started_id = id;
    start(round, JOB_REVOCATIONS, &request);
}

static void start_verification(const struct round *round)
{
    struct schedule *schedule = round->schedule;
    int64_t every_ms = scheduled_every_ms(round->task, SCHEDULED_VERIFY), last_ms;
    int64_t now_ms = env_wall_ms(round->task->env);
    /* The last verification's deletion comes first, or slow jobs could put it off forever. */
    if (schedule->must_forget && schedule->jobs[JOB_FORGET].runs_count == 0) return;
    if (round->writer->backup_ms == 0 || schedule->jobs[JOB_FORGET].pid != 0 ||
        schedule->jobs[JOB_DRILL].pid != 0 || !may_start(round, JOB_VERIFY, every_ms) ||
        backup_check_read(round->task, round->writer->repository, BACKUP_VERIFIED, &last_ms) != 0)
        return;
    if (last_ms == 0) {
        (void)!backup_check_write(round->task, round->writer->repository, BACKUP_VERIFIED, now_ms);
    } else if ((now_ms - VERIFY_AT_MS) / every_ms != (last_ms - VERIFY_AT_MS) / every_ms) {
        schedule->must_forget = false; /* It depends on the new result. */
        start(round, JOB_VERIFY, &(struct spawn_request){.words = {"backup", "verify"}});
    }
}

static bool has_daemons(struct task *task)
{
    char bin[CLI_PATH_BYTES];
    return installed_bin(bin) && access(task_format(task, "%s/logd", bin).data, X_OK) == 0 &&
           access(task_format(task, "%s/chatd", bin).data, X_OK) == 0;
}

/* The folder and the ports depend on the repository, so a drill replaces an interrupted one. */
static void start_drill(const struct round *round)
{
    struct task *task = round->task;
    uint64_t id = round->writer->repository;
    int64_t last_ms;
    if (!has_daemons(task) ||
        !has_passed(round, round->schedule->jobs[JOB_DRILL].started_ms, DRILL_PAUSE_MS) ||
        backup_check_read(task, id, BACKUP_RESTORED, &last_ms) != 0 ||
        imaxabs(env_wall_ms(task->env) - last_ms) < DRILL_PAUSE_MS)
        return;
    start(
        round, JOB_DRILL,
        &(struct spawn_request){
            .words = {"restore", "--drill", "--dry-run",
                      task_format(task, "--dir=%s/parley-drill-%016" PRIx64, folder_temporary(), id)
                          .data,
                      task_format(task, "--port=%" PRIu64, DRILL_PORT_MIN + id % DRILL_PORTS).data},
            .offline = true});
}

bool schedule_init(const struct cli *cli)
{
    int status = -1;
    pid_t pid = spawn_backup_command(cli, &(struct spawn_request){.words = {"backup", "init"}});
    while (pid != 0 && waitpid(pid, &status, WNOHANG) == 0)
        cli_sleep(cli->link, INIT_POLL_MS);
    return status == 0;
}

void schedule_start(struct schedule *schedule, const struct cli *cli,
                    const struct continuous_writer *writer)
{
    const struct round round = {schedule, cli, writer, cli->link->task};
    if (!writer->is_informed) return;
    start_backup(&round);
    start_verification(&round);
    start_revocations(&round);
}

/* ---- ending ---- */

enum job_outcome { NO_NEWS, SUCCEEDED, FAILED };

static enum job_outcome collect(struct schedule_job *job)
{
    job->status = -1;
    if (job->pid == 0 || waitpid(job->pid, &job->status, WNOHANG) == 0) return NO_NEWS;
    job->pid = 0;
    if (job->status == 0) job->succeeded_ms = job->started_ms;
    return job->status == 0 ? SUCCEEDED : FAILED;
}

/* Like collect, but also tell the cluster that the job is on schedule, even if it has failed. */
static enum job_outcome collect_scheduled(const struct round *round, enum schedule_kind kind,
                                          enum scheduled_job job)
{
    enum job_outcome outcome = collect(&round->schedule->jobs[kind]);
    if (outcome != NO_NEWS) scheduled_record_run(round->task, job);
    return outcome;
}

static void end_verification(const struct round *round)
{
    struct schedule *schedule = round->schedule;
    schedule->must_forget = round->writer->has_rules;
    schedule->jobs[JOB_FORGET].runs_count = 0;
    /* If the cluster cannot record this, the pause between runs still applies. */
    if (backup_check_write(round->task, round->writer->repository, BACKUP_VERIFIED,
                           env_wall_ms(round->task->env)) == 0)
        schedule->jobs[JOB_VERIFY].runs_count = 0;
    start_drill(round);
}

static void end_drill(const struct round *round)
{
    const char *name = "backup-drill";
    int status = round->schedule->jobs[JOB_DRILL].status;
    if (status == 0) {
        (void)!backup_check_write(round->task, round->writer->repository, BACKUP_RESTORED,
                                  env_wall_ms(round->task->env));
        (void)!record_write(round->task, RECORD_JOB, name, NULL);
    } else if (!WIFEXITED(status) || WEXITSTATUS(status) != EXIT_USAGE) {
        (void)!conditions_record_run(
            round->task, name,
            &(struct job_run){JOB_EVERY_S_MAX, "Run `parley restore --drill` to see why",
                              .failure = "the newest backup could not be restored"});
    }
}

void schedule_poll(struct schedule *schedule, const struct cli *cli,
                   struct continuous_writer *writer)
{
    const struct round round = {schedule, cli, writer, cli->link->task};
    struct schedule_job *jobs = schedule->jobs;
    enum job_outcome revocations =
        collect_scheduled(&round, JOB_REVOCATIONS, SCHEDULED_REVOCATIONS);
    if (revocations == SUCCEEDED) schedule->recorded_id = schedule->started_id;
    /* The job may have found that another cluster has taken over the repository. */
    if (collect(&jobs[JOB_BACKUP]) == FAILED || revocations == FAILED) continuous_recheck(writer);
    if (collect(&jobs[JOB_FORGET]) == SUCCEEDED) schedule->must_forget = false;
    enum job_outcome verification = collect_scheduled(&round, JOB_VERIFY, SCHEDULED_VERIFY);
    if (verification == SUCCEEDED) end_verification(&round);
    schedule->must_repair |= verification == FAILED;
    if (collect(&jobs[JOB_DRILL]) != NO_NEWS) end_drill(&round);
    /* `forget` would skip the folder that a backup is writing to, and delete what a drill reads. */
    if (schedule->must_forget && jobs[JOB_BACKUP].pid == 0 && jobs[JOB_DRILL].pid == 0 &&
        may_start(&round, JOB_FORGET, scheduled_every_ms(round.task, SCHEDULED_VERIFY)))
        start(&round, JOB_FORGET, &(struct spawn_request){.words = {"backup", "forget", "--yes"}});
}

bool schedule_is_busy(const struct schedule *schedule)
{
    const struct schedule_job *jobs = schedule->jobs;
    return jobs[JOB_BACKUP].pid != 0 || jobs[JOB_VERIFY].pid != 0 || jobs[JOB_DRILL].pid != 0 ||
           jobs[JOB_FORGET].pid != 0;
}
