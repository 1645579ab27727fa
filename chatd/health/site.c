/* chatd/health/site.c -- see site.h. */
#include "chatd/health/site.h"

#include <fnmatch.h>

#include "chatd/health/records.h"
#include "chatd/net/outgoing.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"

enum {
    EVERY_MS = 30 * 1000,
    TIMEOUT_MS = 4000,
    /* A failure is repeated at each tick this often before it counts, so that a failover or the
     * start of this front-end raises no alarm. */
    FAILURES_MAX = 3,
};

/* The manual's sample settings name these domains, which belong to nobody (RFC 2606). */
static bool is_example(const char *origin)
{
    return fnmatch("*.example", origin, 0) == 0 || fnmatch("*.example.org", origin, 0) == 0;
}

/* Returns why the request failed, or "". */
static const char *fetch(struct task *task, struct worker *worker, const char *origin)
{
    const struct egress reach = EGRESS_ALL;
    struct outgoing_request request = {.reach = &reach,
                                       .url = task_format(task, "%s/v1/connection", origin).data,
                                       .limit_ms = TIMEOUT_MS,
                                       .own_connection = true};
    int err = outgoing_fetch(task, worker->jobs.outgoing, &request);
    if (err != 0) return err_text(err);
    if (request.status < 0) return task_copy(task, slice_str(request.why)).data;
    if (request.status != 200) return task_format(task, "status %d", request.status).data;
    const json_t *seen =
        db_json(task, json_loadb((const char *)request.answer.data, request.answer.len, 0, NULL));
    return json_object_get(seen, "forwarded_for") != NULL ? "" : "another server responds";
}

static void record_success(struct task *task, const char *origin)
{
    const json_t *trials = records_read(task, HEALTH_STREAM, RECORD_TRIAL);
    json_t *trial = db_json(task, json_pack("{s:s, s:I}", "origin", origin, "cluster",
                                            (json_int_t)client_cluster(task->client)));
    if (trials != NULL && !json_equal(trial, json_object_get(trials, TRIAL_SITE)))
        (void)!record_write(task, RECORD_TRIAL, TRIAL_SITE, trial);
}

static void run(struct task *task, void *arg)
{
    struct site_probe *probe = arg;
    const char *origin = task_copy(task, slice_str(probe->worker->front->config->origins[0])).data;
    const char *error = fetch(task, probe->worker, origin);
    probe->failures_count = error[0] == '\0' ? 0 : probe->failures_count + 1;
    if (probe->failures_count == 0 || probe->failures_count >= FAILURES_MAX) {
        json_decref(probe->result);
        probe->result = json_pack("{s:s, s:s%}", "origin", origin, "error", error,
                                  utf8_valid_bytes(slice_str(error)));
        probe->due_ms = env_now_ms(task->env) + EVERY_MS;
    }
    if (probe->failures_count == 0) record_success(task, origin);
    probe->running = false;
}

void site_probe_tick(struct site_probe *probe, struct worker *worker)
{
    const struct front_config *config = worker->front->config;
    if (probe->running || worker->stop.under_way || worker->jobs.assignment == NULL ||
        drill_is_active())
        return;
    if (config->origins_count == 0 || !starts_with(config->origins[0], "https://") ||
        is_example(config->origins[0])) {
        json_decref(probe->result);
        *probe = (struct site_probe){0};
    } else if (env_now_ms(worker->env) >= probe->due_ms) {
        probe->worker = worker;
        probe->running = true;
        task_start(task_create(&worker->scheduler), run, probe);
    }
}
