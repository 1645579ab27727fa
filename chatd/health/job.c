/* chatd/health/job.c -- see job.h. */
#include "chatd/health/job.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/health/announce.h"
#include "chatd/health/namespaces.h"
#include "chatd/net/https.h"
#include "chatd/proto/json.h"
#include "log/base/level.h"
#include "raft/tls/tls_keys.h"

enum {
    PUBLISH_MS = 5000,
    FIRST_CHECK_MS = 30 * 1000,
    CHECK_MS = 60 * 1000,
    /* A change must persist this long (three checks) before it is announced, so that restarting a
     * node does not trigger an announcement. */
    SETTLE_MS = 110 * 1000,
    QUIET_MS = 24 * 3600 * 1000,
};
_Static_assert(CONDITIONS_COUNT <= 8 * sizeof(condition_set), "each condition has a bit");

struct health_job {
    struct worker *worker;
    struct env_timer timer;
    uint64_t check_ms; /* When the next check is due. */
    bool checking;
    int64_t id;      /* The random key under which this front-end publishes its status. */
    char *published; /* The status JSON that was last published. Owned. */
    bool announces;  /* This front-end makes the announcements. */
    condition_set settled;
    /* When each condition began to differ from its bit in `settled`, or 0 if it does not differ. */
    uint64_t differs_ms[CONDITIONS_COUNT];
    struct announcer announcer;
    struct buf metrics; /* Guarded by worker->told.mutex. */
    struct lag_monitor lag;
    json_t *scanning; /* The namespaces of the running lag scan, or NULL. Owned. */
    bool measures;    /* This front-end measures the lag. */
};

static void publish(struct health_job *job)
{
    const struct front *front = job->worker->front;
    char host[HOST_NAME_MAX + 1] = "";
    int64_t from_ms = 0, until_ms = 0;
    (void)gethostname(host, HOST_NAME_MAX);
    (void)https_validity(front->https, &from_ms, &until_ms);
    json_t *facts =
        json_pack("{s:o*, s:I, s:b, s:I, s:I, s:I, s:i}", "name",
                  json_sprintf("%s:%u", host, (unsigned)front->config->listen.port), "id",
                  (json_int_t)job->id, "mail", front->config->mail.server != NULL,
                  "cluster_until_ms", (json_int_t)tls_keys_until_ms(front->keys), "tls_from_ms",
                  (json_int_t)from_ms, "tls_until_ms", (json_int_t)until_ms, "level", LEVEL_MAX);
    char *text = json_dumps(facts, JSON_COMPACT);
    json_decref(facts);
    CHECK(text != NULL);
    if (job->published == NULL || strcmp(text, job->published) != 0)
        client_claim(job->worker->client, slice_str(HEALTH_STREAM),
                     (struct slice){&job->id, sizeof(job->id)}, slice_str(text));
    free(job->published);
    job->published = text;
}

/* Return whether this front-end should make the announcements. Front-ends that can send email are
 * preferred, and the lowest id breaks ties. */
static bool should_announce(const struct health_job *job, const json_t *front_ends)
{
    bool mails = job->worker->front->config->mail.server != NULL;
    for (size_t i = 0; i < json_array_size(front_ends); i++) {
        const json_t *other = json_array_get(front_ends, i);
        bool other_mails = json_is_true(json_object_get(other, "mail"));
        if (other_mails == mails ? health_number(other, "id") < job->id : other_mails) return false;
    }
    return true;
}

/* Return whether this front-end has the lowest id of those that can measure consumer lag. */
static bool should_measure(const struct health_job *job, const json_t *front_ends)
{
    for (size_t i = 0; i < json_array_size(front_ends); i++) {
        const json_t *other = json_array_get(front_ends, i);
        if (health_number(other, "level") >= LEVEL_APPLICATIONS &&
            health_number(other, "id") < job->id)
            return false;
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
    job->measures = should_measure(job, facts->front_ends);
    task_start(task_create(&job->worker->scheduler), scan_lag, job);
}

static void add_finding(void *set, enum condition_id id, unsigned node, const char *text)
{
    (void)node;
    (void)text;
    *(condition_set *)set |= (condition_set)1 << id;
}

/* Debounce the conditions in `found` into job->settled. If `complete` is false, some facts could
 * not be read, so a condition that is missing from `found` is not treated as resolved. */
static void debounce(struct health_job *job, condition_set found, bool complete)
{
    uint64_t now_ms = env_now_ms(job->worker->env);
    condition_set differing = found ^ job->settled;
    if (!complete) differing &= found;
    for (unsigned id = 0; id < CONDITIONS_COUNT; id++) {
        condition_set bit = (condition_set)1 << id;
        bool quiet = (found & bit) && (CONDITIONS[id].flags & CONDITION_QUIET);
        if (!(differing & bit) || job->differs_ms[id] == 0)
            job->differs_ms[id] = differing & bit ? now_ms : 0;
        else if (now_ms - job->differs_ms[id] >= (quiet ? QUIET_MS : SETTLE_MS)) {
            job->settled ^= bit;
            job->differs_ms[id] = 0;
        }
    }
}

static void check(struct task *task, void *arg)
{
    struct health_job *job = arg;
    struct announcer *announcer = &job->announcer;
    const struct health_facts *facts = health_read(task);
    condition_set found = 0;
    conditions_check(facts, add_finding, &found);
    job->worker->stats.health.conditions = found;
    watch_namespaces(job, facts);

    bool first = !announcer->loaded;
    bool loaded = facts->reports != NULL && announcer_load(task, announcer) == 0;
    if (facts->front_ends != NULL) job->announces = should_announce(job, facts->front_ends);
    if (loaded && (first || !job->announces)) job->settled = announcer->posted;
    if (job->announces && announcer->loaded) {
        debounce(job, found,
                 loaded && facts->namespaces != NULL && !(found >> CONDITION_NODE_DOWN & 1));
        announcer_update(task, announcer, facts, job->settled);
    }
    job->checking = false;
}

static void tick(struct env_timer *timer)
{
    struct health_job *job = CONTAINER_OF(timer, struct health_job, timer);
    uint64_t now_ms = env_now_ms(job->worker->env);
    env_timer_start(job->worker->env, timer, PUBLISH_MS);
    publish(job);
    if (job->checking || now_ms < job->check_ms) return;
    job->check_ms = now_ms + CHECK_MS - PUBLISH_MS / 2;
    job->checking = true;
    task_start(task_create(&job->worker->scheduler), check, job);
}

static void *job_begin(struct worker *worker)
{
    struct health_job *job = mem_zero(sizeof(*job));
    job->worker = job->announcer.worker = worker;
    job->id = (int64_t)(env_random(worker->env) >> 1);
    job->check_ms = env_now_ms(worker->env) + FIRST_CHECK_MS;
    env_timer_init(&job->timer, tick);
    env_timer_start(worker->env, &job->timer, 0);
    return job;
}

static void job_stop(void *state)
{
    struct health_job *job = state;
    env_timer_stop(job->worker->env, &job->timer);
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
    free(job->published);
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
