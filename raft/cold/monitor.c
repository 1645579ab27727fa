/* raft/cold/monitor.c -- see monitor.h.
 *
 * The bucket counts as failing if the most recently completed read failed. A probe reads the object
 * from the failed request again. If there is no such object, the probe requests a nonexistent one,
 * since a "not found" response also shows that the bucket works. */
#include "raft/cold/monitor.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/cold/object.h"
#include "log/env/job.h"

enum {
    PROBE_FAILING_MS = 2000,
    PROBE_LOST_MS = 5000,
    /* The probe interval for a healthy bucket, to detect expired credentials before users do. */
    PROBE_HEALTHY_MS = 10 * 60 * 1000,
    /* How long a failed request stays in the health report if no bucket is configured. */
    NO_BUCKET_MS = 3 * 60 * 1000,
    LOST_MAX = 64,
    /* Forget a lost piece this long after it was last reported, since it may have been trimmed. */
    LOST_MS = 24 * 3600 * 1000,
};

/* Request results, recorded by the worker threads. */
struct outcomes {
    char error[COLD_WHY_BYTES];
    struct cold_name failed_object;
    bool wants_probe;
    uint64_t requests_count, failures_count;
};

struct lost_piece {
    uint8_t stream[STREAM_NAME_BYTES_MAX];
    size_t stream_len;
    struct cold_piece piece;
    uint64_t reported_ms;
};

struct cold_monitor {
    struct cold_bucket wrapper, *bucket;
    struct env *env;
    struct diag *diag;
    pthread_mutex_t mutex;
    struct outcomes outcomes; /* Guarded by mutex. */
    struct cold_health health;
    struct lost_piece lost[LOST_MAX];
    unsigned lost_next; /* The index of the lost piece to probe next. */
    struct job_list probe;
    _Atomic bool stopped;
    bool probe_due;
    uint64_t probed_ms, failed_ms;
};

/* ---- the bucket wrapper, which runs on worker threads ---- */

static bool is_canceled(const struct cold_request *request)
{
    return request->canceled != NULL && *request->canceled;
}

static void explain(const struct cold_monitor *monitor, const struct cold_request *request, int err)
{
    if (err != 0 && request->why[0] == '\0')
        snprintf(request->why, COLD_WHY_BYTES, "%s",
                 monitor->bucket == NULL ? COLD_NO_BUCKET : err_text(err));
}

static int read_and_record(struct cold_monitor *monitor, const struct cold_request *request,
                           uint64_t offset, size_t bytes, struct buf *out)
{
    struct cold_bucket *bucket = monitor->bucket;
    request->why[0] = '\0';
    int err = bucket == NULL ? ERR_COLD : bucket->get(bucket, request, offset, bytes, out);
    explain(monitor, request, err);
    pthread_mutex_lock(&monitor->mutex);
    struct outcomes *outcomes = &monitor->outcomes;
    if (err == 0 || err == ERR_NOT_FOUND) {
        outcomes->error[0] = '\0';
    } else if (is_canceled(request)) {
        /* The caller may have canceled because the bucket hangs, so probe the bucket soon. */
        outcomes->wants_probe = true;
    } else {
        snprintf(outcomes->error, sizeof(outcomes->error), "%s", request->why);
        outcomes->failed_object = request->object;
    }
    pthread_mutex_unlock(&monitor->mutex);
    return err;
}

static void count_request(struct cold_monitor *monitor, int err)
{
    pthread_mutex_lock(&monitor->mutex);
    monitor->outcomes.requests_count++;
    monitor->outcomes.failures_count += err != 0;
    monitor->outcomes.wants_probe |= err != 0;
    pthread_mutex_unlock(&monitor->mutex);
}

static int wrapper_get(struct cold_bucket *wrapper, const struct cold_request *request,
                       uint64_t offset, size_t bytes, struct buf *out)
{
    struct cold_monitor *monitor = CONTAINER_OF(wrapper, struct cold_monitor, wrapper);
    char why[COLD_WHY_BYTES];
    struct cold_request own = *request;
    if (own.why == NULL) own.why = why;
    int err = read_and_record(monitor, &own, offset, bytes, out);
    count_request(monitor, err);
    return err;
}

static int wrapper_put(struct cold_bucket *wrapper, const struct cold_request *request,
                       struct slice bytes)
{
    struct cold_monitor *monitor = CONTAINER_OF(wrapper, struct cold_monitor, wrapper);
    struct cold_bucket *bucket = monitor->bucket;
    request->why[0] = '\0';
    int err = bucket == NULL ? ERR_COLD : bucket->put(bucket, request, bytes);
    explain(monitor, request, err);
    count_request(monitor, err);
    return err;
}

/* ---- lost pieces ---- */

static bool same_place(const struct cold_piece *a, const struct cold_piece *b)
{
    return a->offset == b->offset && memcmp(&a->object, &b->object, sizeof(a->object)) == 0;
}

/* Return the piece's index in the lost list, or lost_count if it is not listed. */
static unsigned lost_find(const struct cold_monitor *monitor, const struct cold_piece *piece)
{
    unsigned i = 0;
    while (i < monitor->health.lost_count && !same_place(&monitor->lost[i].piece, piece))
        i++;
    return i;
}

static void lost_remove(struct cold_monitor *monitor, unsigned i)
{
    if (i < monitor->health.lost_count)
        monitor->lost[i] = monitor->lost[--monitor->health.lost_count];
    monitor->health.lost_object = monitor->lost[0].piece.object;
}

static void wrapper_lost(struct cold_bucket *wrapper, struct slice stream,
                         const struct cold_piece *piece)
{
    struct cold_monitor *monitor = CONTAINER_OF(wrapper, struct cold_monitor, wrapper);
    unsigned i = lost_find(monitor, piece);
    if (i == LOST_MAX) return;
    struct lost_piece *lost = &monitor->lost[i];
    *lost = (struct lost_piece){
        .stream_len = stream.len, .piece = *piece, .reported_ms = env_now_ms(monitor->env)};
    memcpy(lost->stream, stream.data, stream.len);
    monitor->health.lost_object = monitor->lost[0].piece.object;
    if (i < monitor->health.lost_count) return;
    char name[COLD_NAME_TEXT_BYTES];
    cold_name_text(&piece->object, name);
    if (monitor->health.lost_count++ == 0)
        diag_error(monitor->diag, "cold", "an object is missing or damaged object=%s", name);
}

/* ---- probes ---- */

struct probe {
    struct job job;
    struct cold_monitor *monitor;
    /* The piece to read. If it has no stream name, the probe reads only the object's first byte. */
    struct lost_piece target;
    struct buf sealed, records;
    bool scrubbing; /* Started by monitor_check. */
    bool recovered, lost;
};

static void probe_run(struct job *job)
{
    struct probe *probe = CONTAINER_OF(job, struct probe, job);
    const struct cold_piece *piece = &probe->target.piece;
    struct slice stream = {probe->target.stream, probe->target.stream_len};
    char why[COLD_WHY_BYTES];
    struct cold_request request = {.object = piece->object,
                                   .timeout_ms = COLD_DEADLINE_MS,
                                   .canceled = &probe->monitor->stopped,
                                   .why = why};
    int err =
        read_and_record(probe->monitor, &request, piece->offset, piece->bytes, &probe->sealed);
    probe->recovered =
        err == 0 && stream.len > 0 &&
        cold_piece_open(stream, piece, buf_bytes(&probe->sealed), &probe->records) == 0;
    probe->lost = stream.len > 0 && !probe->recovered && (err == 0 || err == ERR_NOT_FOUND);
}

static void probe_done(struct job *job)
{
    struct probe *probe = CONTAINER_OF(job, struct probe, job);
    struct cold_monitor *monitor = probe->monitor;
    const struct lost_piece *target = &probe->target;
    unsigned place = lost_find(monitor, &target->piece);
    if (!probe->scrubbing) monitor->probed_ms = env_now_ms(monitor->env);
    if (probe->lost && probe->scrubbing)
        wrapper_lost(&monitor->wrapper, (struct slice){target->stream, target->stream_len},
                     &target->piece);
    if (!probe->recovered || place == monitor->health.lost_count) return;
    lost_remove(monitor, place);
    monitor->probe_due = monitor->health.lost_count > 0;
}

static void probe_release(struct job *job)
{
    struct probe *probe = CONTAINER_OF(job, struct probe, job);
    buf_free(&probe->sealed);
    buf_free(&probe->records);
}

static const struct job_kind PROBE = {probe_run, probe_done, probe_release, ENV_CLASS_REMOTE};

bool monitor_can_check(const struct cold_monitor *monitor)
{
    return monitor->probe.first == NULL && !monitor->stopped && monitor->health.error[0] == '\0';
}

void monitor_check(struct cold_monitor *monitor, struct slice stream,
                   const struct cold_piece *piece)
{
    CHECK(monitor_can_check(monitor));
    struct probe *probe = mem_zero(sizeof(*probe));
    probe->monitor = monitor;
    probe->scrubbing = true;
    probe->target = (struct lost_piece){.stream_len = stream.len, .piece = *piece};
    memcpy(probe->target.stream, stream.data, stream.len);
    job_start(monitor->env, &monitor->probe, &PROBE, &probe->job);
}

static void probe_tick(struct cold_monitor *monitor, const struct outcomes *seen)
{
    unsigned lost_count = monitor->health.lost_count;
    bool failing = seen->error[0] != '\0';
    uint64_t pause_ms = failing || seen->wants_probe ? PROBE_FAILING_MS
                        : lost_count > 0             ? PROBE_LOST_MS
                                                     : PROBE_HEALTHY_MS;
    if (monitor->probe.first != NULL || monitor->stopped) return;
    if (!monitor->probe_due && env_now_ms(monitor->env) < monitor->probed_ms + pause_ms) return;
    monitor->probe_due = false;
    pthread_mutex_lock(&monitor->mutex);
    monitor->outcomes.wants_probe = false;
    pthread_mutex_unlock(&monitor->mutex);

    struct probe *probe = mem_zero(sizeof(*probe));
    probe->monitor = monitor;
    probe->target.piece.bytes = 1;
    if (failing)
        probe->target.piece.object = seen->failed_object;
    else if (lost_count > 0)
        probe->target = monitor->lost[monitor->lost_next++ % lost_count];
    job_start(monitor->env, &monitor->probe, &PROBE, &probe->job);
}

/* ---- periodic work ---- */

static void health_update(struct cold_monitor *monitor, const struct outcomes *seen)
{
    struct cold_health *health = &monitor->health;
    uint64_t now_ms = env_now_ms(monitor->env);
    if (seen->failures_count != health->failures_count) monitor->failed_ms = now_ms;
    bool expired = monitor->bucket == NULL && now_ms > monitor->failed_ms + NO_BUCKET_MS;
    bool failing = seen->error[0] != '\0' && !expired, was_failing = health->error[0] != '\0';
    if (failing && !was_failing) {
        health->failing_since_ms = now_ms;
        diag_warn(monitor->diag, "cold", "cannot read from the bucket reason=\"%s\"", seen->error);
    }
    if (was_failing && !failing && !expired)
        diag_info(monitor->diag, "cold", "the bucket is available again");
    snprintf(health->error, sizeof(health->error), "%s", failing ? seen->error : "");
    health->requests_count = seen->requests_count;
    health->failures_count = seen->failures_count;
    for (unsigned i = health->lost_count; i-- > 0;)
        if (now_ms > monitor->lost[i].reported_ms + LOST_MS) lost_remove(monitor, i);
}

void monitor_tick(struct cold_monitor *monitor)
{
    pthread_mutex_lock(&monitor->mutex);
    struct outcomes seen = monitor->outcomes;
    pthread_mutex_unlock(&monitor->mutex);
    health_update(monitor, &seen);
    if (monitor->bucket != NULL) probe_tick(monitor, &seen);
}

struct cold_monitor *monitor_create(struct env *env, struct diag *diag, struct cold_bucket *bucket)
{
    struct cold_monitor *monitor = mem_zero(sizeof(*monitor));
    monitor->wrapper =
        (struct cold_bucket){.put = wrapper_put, .get = wrapper_get, .lost = wrapper_lost};
    monitor->bucket = bucket;
    monitor->env = env;
    monitor->diag = diag;
    monitor->probe_due = true;
    CHECK(pthread_mutex_init(&monitor->mutex, NULL) == 0);
    return monitor;
}

void monitor_stop(struct cold_monitor *monitor)
{
    monitor->stopped = true;
}

void monitor_abandon(struct cold_monitor *monitor)
{
    jobs_abandon(&monitor->probe);
}

void monitor_destroy(struct cold_monitor *monitor)
{
    monitor_stop(monitor);
    jobs_close(monitor->env, &monitor->probe);
    CHECK(pthread_mutex_destroy(&monitor->mutex) == 0);
    free(monitor);
}

struct cold_bucket *monitor_bucket(struct cold_monitor *monitor)
{
    return &monitor->wrapper;
}

bool monitor_has_bucket(const struct cold_monitor *monitor)
{
    return monitor->bucket != NULL;
}

const struct cold_health *monitor_health(const struct cold_monitor *monitor)
{
    return &monitor->health;
}
