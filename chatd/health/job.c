/* chatd/health/job.c -- see job.h. */
#include "chatd/health/job.h"

#include <stdlib.h>

#include "chatd/health/accounts.h"
#include "chatd/health/announce.h"
#include "chatd/health/front_end.h"
#include "chatd/health/namespaces.h"
#include "chatd/health/upgrade.h"
#include "chatd/s3/failures.h"
#include "log/base/bytes.h"
#include "raft/s3/operations.h"

enum {
    PUBLISH_MS = 5000,
    SEARCHING_MS = 500, /* The interval until the worker has found the cluster. */
    FIRST_CHECK_MS = 30 * 1000,
    CHECK_MS = 60 * 1000,
    /* A change must persist this long (three checks) before it is announced, so that restarting a
     * node does not trigger an announcement. */
    SETTLE_MS = 110 * 1000,
    /* A new organization has this long to make its first backup. */
    FIRST_BACKUP_MS = 24 * 3600 * 1000,
};
_Static_assert(CONDITIONS_COUNT <= 64, "each condition has a bit in the worker's statistics");

struct health_job {
    struct worker *worker;
    struct env_timer timer;
    uint64_t check_ms; /* When the next check is due. */
    bool checking;
    struct front_end self;
    uint64_t s3_failures; /* The count at the last check. */
    bool probes_bucket;
    uint64_t unsteady_ms; /* The start of this job, or the last check that found an outage. */
    /* Maps each problem whose state differs from announcer.settled to when that began. Owned. */
    json_t *changing;
    struct account_scan accounts;
    bool scans_accounts, lacks_ldap;
    struct announcer announcer;
    struct buf metrics; /* Guarded by worker->told.mutex. */
    struct lag_monitor lag;
    json_t *scanning; /* The namespaces of the running lag scan, or NULL. Owned. */
    bool measures;    /* This front-end measures the lag. */
};

static bool is_quiet(const struct health_job *job)
{
    return job->worker->front->config->no_health_messages;
}

/* Return the front-ends that send health messages, or all of them if none does. */
static const json_t *announcers_among(struct task *task, const json_t *front_ends)
{
    json_t *found = db_json(task, json_array());
    for (size_t i = 0; i < json_array_size(front_ends); i++)
        if (!health_flag(json_array_get(front_ends, i), "quiet"))
            json_array_append(found, json_array_get(front_ends, i));
    return json_array_size(found) > 0 ? found : front_ends;
}

/* Return whether this front-end should make the announcements. Front-ends that can send email are
 * preferred, and the lowest id breaks ties. */
static bool should_announce(const struct health_job *job, const json_t *front_ends)
{
    bool mails = job->worker->front->config->mail.server != NULL;
    for (size_t i = 0; i < json_array_size(front_ends); i++) {
        const json_t *other = json_array_get(front_ends, i);
        bool other_mails = json_is_true(json_object_get(other, "mail"));
        if (other_mails == mails ? health_number(other, "id") < job->self.id : other_mails)
            return false;
    }
    return true;
}

/* Return whether this front-end has the lowest id. */
static bool is_first(const struct health_job *job, const json_t *front_ends)
{
    for (size_t i = 0; i < json_array_size(front_ends); i++) {
        const json_t *other = json_array_get(front_ends, i);
        if (health_number(other, "id") < job->self.id) return false;
    }
    return true;
}

static void scan_lag(struct task *task, void *arg)
{
    struct health_job *job = arg;
    lag_monitor_run(task, &job->lag, job->scanning, job->measures);
    json_decref(job->scanning);
    job->scanning = NULL;
}

/* The lag scan gets its own task, so that a slow one cannot delay the other conditions. */
static void watch_namespaces(struct health_job *job, const struct health_facts *facts)
{
    uv_mutex_lock(&job->worker->told.mutex);
    job->metrics.len = 0;
    health_namespaces_metrics(facts->namespaces, &job->metrics);
    uv_mutex_unlock(&job->worker->told.mutex);
    if (job->scanning != NULL || facts->namespaces == NULL || facts->front_ends == NULL ||
        job->worker->scheduler.stopped)
        return;
    job->scanning = json_incref(facts->namespaces);
    job->measures = is_first(job, facts->front_ends);
    task_start(task_create(&job->worker->scheduler), scan_lag, job);
}

static void scan_accounts(struct task *task, void *arg)
{
    struct health_job *job = arg;
    account_scan_run(task, job->worker, &job->accounts, job->lacks_ldap);
    job->scans_accounts = false;
}

static void watch_accounts(struct health_job *job, const struct health_facts *facts,
                           const json_t *announcers)
{
    if (job->scans_accounts || facts->front_ends == NULL || job->worker->stop.under_way) return;
    job->lacks_ldap = health_lacks_ldap(facts);
    job->scans_accounts =
        (!is_quiet(job) || announcers == facts->front_ends) && is_first(job, announcers);
    if (job->scans_accounts)
        task_start(task_create(&job->worker->scheduler), scan_accounts, job);
    else
        job->accounts = (struct account_scan){0};
}

static void probe_bucket(struct task *task, void *arg)
{
    struct health_job *job = arg;
    struct s3_session *session = s3_session(task, &job->worker->jobs.s3);
    const struct slice key = slice_str("parley-health-check");
    if (session->bucket->origin == NULL ||
        (s3_put(session, key, key, false) == 0 && s3_purge(session, key, &(bool){0}) == 0))
        job->self.bucket_fails = false;
    job->probes_bucket = false;
}

/* A minute without failures may only mean that nobody has tried, so the bucket is then tested. */
static void watch_bucket(struct health_job *job)
{
    uint64_t before = job->s3_failures;
    job->s3_failures = s3_failures_total();
    if (job->s3_failures != before) {
        job->self.bucket_fails = true;
    } else if (job->self.bucket_fails && !job->probes_bucket && !job->worker->stop.under_way) {
        job->probes_bucket = true;
        task_start(task_create(&job->worker->scheduler), probe_bucket, job);
    }
}

/* ---- deciding what to announce ---- */

struct found {
    struct task *task;
    json_t *problems;    /* See announce.h. */
    uint64_t conditions; /* A bit for each enum condition_id. */
};

static void add_finding(void *arg, const struct finding *finding)
{
    struct found *found = arg;
    found->conditions |= UINT64_C(1) << finding->id;
    json_object_set_new(found->problems, announcer_key(found->task, finding),
                        json_integer(finding->id));
}

/* Whether the first user was created recently, or that cannot be determined. */
static bool is_new_organization(struct task *task, const struct health_facts *facts)
{
    struct stream_head head;
    return db_head(task, slice_str(DIRECTORY_PEOPLE), &head) != 0 || head.version == 0 ||
           llabs(health_clock_ms(facts) - head.time_ms) < FIRST_BACKUP_MS;
}

/* Whether a problem that was not found may still exist. */
static bool may_be_hidden(const struct found *found, const char *key, enum condition_id id)
{
    const struct condition *condition = &CONDITIONS[id];
    bool needs_nodes = condition->of_node != NULL || (condition->flags & CONDITION_ALL_NODES);
    if (needs_nodes && id != CONDITION_NODE_DOWN && (found->conditions >> CONDITION_NODE_DOWN & 1))
        return true;
    /* A key without a subject stands for any subject. It was stored by version 0.4, or comes from
     * the last line of a shortened list. */
    if (strcmp(key, condition->name) == 0) return found->conditions >> id & 1;
    return json_object_get(found->problems, condition->name) != NULL;
}

/* Move the changes that have lasted long enough into announcer.settled. If `complete` is false,
 * some facts could not be read, so a problem that was not found is not treated as resolved. */
static void debounce(struct health_job *job, const struct found *found, bool complete,
                     uint64_t now_ms)
{
    json_t *settled = job->announcer.settled, *all = db_json(found->task, json_copy(settled)), *id;
    const json_t *before = db_json(found->task, job->changing);
    const char *key;
    /* Jobs cannot report during an outage, so they get time to catch up after one. */
    if (!complete || (found->conditions >> CONDITION_SENDS_FAILING & 1)) job->unsteady_ms = now_ms;
    bool steady = now_ms - job->unsteady_ms >= SETTLE_MS;
    job->changing = json_object();
    json_object_update(all, found->problems);
    json_object_foreach(all, key, id)
    {
        const struct condition *condition = &CONDITIONS[json_integer_value(id)];
        bool holds = json_object_get(found->problems, key) != NULL;
        if (holds == (json_object_get(settled, key) != NULL)) continue;
        if (!holds &&
            (!complete || may_be_hidden(found, key, (enum condition_id)json_integer_value(id))))
            continue;
        /* Another front-end's announcement can reverse the direction of a change. */
        const char *change = task_format(found->task, "%c%s", holds ? '+' : '-', key).data;
        const json_t *since = json_object_get(before, change);
        uint64_t since_ms = since != NULL ? (uint64_t)json_integer_value(since) : now_ms;
        if (now_ms - since_ms < SETTLE_MS &&
            !(holds && steady && (condition->flags & CONDITION_PROMPT)))
            json_object_set_new(job->changing, change, json_integer((json_int_t)since_ms));
        else if (holds)
            json_object_set(settled, key, id);
        else
            json_object_del(settled, key);
    }
}

static void check(struct task *task, void *arg)
{
    struct health_job *job = arg;
    struct announcer *announcer = &job->announcer;
    struct found found = {.task = task, .problems = db_json(task, json_object())};
    uint64_t start_ms = env_now_ms(task->env);
    task->deadline_ms = HEALTH_READ_MS;
    struct health_facts *facts = health_read(task);
    facts->front_end = job->self.name;
    conditions_check(facts, add_finding, &found);
    job->worker->stats.health.conditions = found.conditions;
    watch_namespaces(job, facts);
    const json_t *announcers = announcers_among(task, facts->front_ends);
    watch_accounts(job, facts, announcers);
    watch_bucket(job);

    bool loaded = announcer_load(task, announcer, facts) && facts->front_ends != NULL;
    const char *backup_old = CONDITIONS[CONDITION_BACKUP_OLD].name;
    if (facts->reports != NULL && facts->verified_ms == 0 &&
        json_object_get(announcer->settled, backup_old) == NULL && is_new_organization(task, facts))
        json_object_del(found.problems, backup_old);
    debounce(job, &found, loaded && health_is_complete(facts), start_ms);
    task->deadline_ms = 0; /* Writes to a slow disk need the default timeout. */
    if (!is_quiet(job))
        announcer_update(task, announcer, facts,
                         !loaded                            ? ANNOUNCER_CUT_OFF
                         : should_announce(job, announcers) ? ANNOUNCER_ACTIVE
                                                            : ANNOUNCER_STANDBY);
    int err = upgrade_watch(task, facts, is_first(job, facts->front_ends));
    if (err != 0)
        diag_warn(&job->worker->diag, "health", "cannot continue the upgrade: %s", err_text(err));
    if (facts->reports != NULL && job->worker->jobs.assignment != NULL)
        front_end_register(task, &job->self, facts);
    job->checking = false;
}

static void tick(struct env_timer *timer)
{
    struct health_job *job = CONTAINER_OF(timer, struct health_job, timer);
    uint64_t now_ms = env_now_ms(job->worker->env);
    env_timer_start(job->worker->env, timer,
                    job->worker->jobs.assignment != NULL ? PUBLISH_MS : SEARCHING_MS);
    front_end_publish(&job->self);
    site_probe_tick(&job->self.site, job->worker);
    if (job->checking || now_ms < job->check_ms) return;
    job->check_ms = now_ms + CHECK_MS - PUBLISH_MS / 2;
    job->checking = true;
    task_start(task_create(&job->worker->scheduler), check, job);
}

static void *job_begin(struct worker *worker)
{
    struct health_job *job = mem_zero(sizeof(*job));
    job->worker = worker;
    front_end_open(&job->self, worker);
    announcer_open(&job->announcer, worker);
    job->unsteady_ms = env_now_ms(worker->env);
    job->check_ms = env_now_ms(worker->env) + FIRST_CHECK_MS;
    env_timer_init(&job->timer, tick);
    env_timer_start(worker->env, &job->timer, 0);
    return job;
}

static void job_stop(void *state)
{
    struct health_job *job = state;
    env_timer_stop(job->worker->env, &job->timer);
    front_end_stop(&job->self);
}

/* Return where the worker keeps this job's state, or NULL if it does not run the job. */
static void **state_of(struct worker *worker)
{
    for (unsigned i = 0; i < worker->jobs.count; i++)
        if (worker->jobs.list[i] == &HEALTH_JOB) return &worker->jobs.states[i];
    return NULL;
}

static void job_end(void *state)
{
    struct health_job *job = state;
    void **shared = state_of(job->worker);
    CHECK(shared != NULL);
    uv_mutex_lock(&job->worker->told.mutex);
    *shared = NULL; /* Another thread may still call health_job_metrics. */
    uv_mutex_unlock(&job->worker->told.mutex);
    lag_monitor_close(&job->lag);
    buf_free(&job->metrics);
    announcer_close(&job->announcer);
    json_decref(job->changing);
    json_decref(job->self.site.result);
    free(job);
}

void health_job_metrics(struct worker *worker, struct buf *text)
{
    uv_mutex_lock(&worker->told.mutex);
    void **shared = state_of(worker);
    const struct health_job *job = shared != NULL ? *shared : NULL;
    if (job != NULL) buf_append(text, buf_bytes(&job->metrics));
    uv_mutex_unlock(&worker->told.mutex);
}

const struct job HEALTH_JOB = {job_begin, job_stop, job_end};
