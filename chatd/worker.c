/* chatd/worker.c -- see worker.h. Calls session, call, person, room and direct.
 *
 * Stopping: no new connections; the open ones are closed at a rate that ends in STOP_MS; then what
 * is left is killed, rooms and people end, the client of the log store ends its requests, and the
 * loop runs out of handles. Who is signing in gets an answer first: that takes longer than STOP_MS
 * only when a server that was asked does, or the cluster. */
#include "chatd/worker.h"

#include <stdlib.h>

#include "chatd/accounts/email.h"
#include "chatd/live/direct.h"
#include "chatd/live/participant.h"
#include "chatd/live/stream.h"
#include "chatd/net/outgoing.h"
#include "chatd/net/transport_csp.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/env/lockstep.h"
#include "log/env/timer_grid.h"
#include "raft/client/assignment.h"
#include "raft/client/choice.h"
#include "raft/client/isolation.h"
#include "raft/client/restored.h"
#include "raft/tls/tls.h"

#define RESTORING "`parley restore` has not finished: if it was interrupted, run it again"
#define UPGRADING "the upgrade is unfinished: run `parley cluster upgrade`"
#define DRILL "`nodes` leads to a restore drill, which only `chatd --drill` may serve"
/* keepalived gives up the floating address when it sees the first word (floating.py). */
#define ISOLATED "isolated: most nodes and the leaders of most partitions are unreachable from here"
#define SUPERSEDED \
    "the cluster was superseded by a recovery: check `nodes`, and restart this front-end"

enum {
    TICK_MS = 1000,
    READY_GRACE_MS = 2000, /* Longer than an election, which no other front-end is spared either. */
    FOUND_MS = 5000,       /* A cluster that is there is found by then. */
    SAY_AGAIN_MS = 60 * 1000,
    STOP_MS = 5000,
    STOP_POLL_MS = 50,
    HANDOVER_MS = 1500, /* A batch of notifications takes at most a second. */
    DRAIN_PER_SECOND_MIN = 100,
};

/* ---- HTTP ---- */

/* A load balancer drops a front-end that is not ready, so this is false only where another one may
 * do better. */
static bool worker_ready(const struct worker *worker)
{
    if (worker->stop.announced || worker->stop.under_way) return false;
    if (client_is_superseded(worker->client) || client_is_isolated(worker->client)) return false;
    return client_is_serving(worker->client) ||
           env_now_ms(worker->env) < worker->told.ready_until_ms;
}

static void worker_request(void *arg, struct request *request, const struct asked *asked)
{
    struct worker *worker = arg;
    const char *path = request_path(request);
    if (starts_with(path, "/v1/") || starts_with(path, "/hooks/"))
        worker->request(worker, request, asked);
    else if (strcmp(path, "/healthz") == 0)
        request_reply(request, 200, "text/plain", slice_str("ok\n"));
    else if (strcmp(path, "/readyz") != 0)
        request_reply(request, 404, "text/plain", slice_str("not found\n"));
    else if (worker_ready(worker))
        request_reply(request, 200, "text/plain", slice_str("ready\n"));
    else if (client_is_superseded(worker->client))
        request_reply(request, 503, "text/plain", slice_str(SUPERSEDED "\n"));
    else if (client_refused_drill(worker->client))
        request_reply(request, 503, "text/plain", slice_str(DRILL "\n"));
    else if (client_restore_pending(worker->client))
        request_reply(request, 503, "text/plain", slice_str(RESTORING "\n"));
    else if (client_upgrade_pending(worker->client))
        request_reply(request, 503, "text/plain", slice_str(UPGRADING "\n"));
    else if (client_is_isolated(worker->client))
        request_reply(request, 503, "text/plain", slice_str(ISOLATED "\n"));
    else
        request_reply(request, 503, "text/plain", slice_str(WORKER_UNREADY));
}

static void origin_refused(void *arg, struct slice origin)
{
    enum { ORIGIN_BYTES_MAX = 200 };
    struct worker *worker = arg;
    if (env_now_ms(worker->env) < worker->told.origin_quiet_until_ms) return;
    worker->told.origin_quiet_until_ms = env_now_ms(worker->env) + SAY_AGAIN_MS;
    diag_warn(&worker->diag, "chatd",
              "refused a page whose address is not in the `origin` setting origin=\"%.*s\"",
              origin.len < ORIGIN_BYTES_MAX ? (int)origin.len : ORIGIN_BYTES_MAX,
              (const char *)origin.data);
}

static const struct transport_handlers HANDLERS = {
    .opened = session_opened,
    .frame = session_frame,
    .unblocked = session_unblocked,
    .closed = session_closed,
    .request = worker_request,
    .position = stream_position,
    .origin_refused = origin_refused,
};

/* ---- numbers ---- */

/* Logs missing leaders for as long as they are missing. Before the map is known, worker_found
 * says more. */
static void say_unled(struct worker *worker, uint64_t now_ms)
{
    unsigned partitions = client_partitions(worker->client);
    unsigned led = client_leaders_known(worker->client);
    if (led == partitions || worker->stop.under_way) worker->told.unled_ms = now_ms + FOUND_MS;
    if (worker->jobs.list == NULL || now_ms < worker->told.unled_ms) return;
    worker->told.unled_ms = now_ms + SAY_AGAIN_MS;
    if (client_is_superseded(worker->client))
        diag_error(&worker->diag, "chatd", SUPERSEDED);
    else if (client_restore_pending(worker->client))
        diag_warn(&worker->diag, "chatd", RESTORING);
    else if (client_upgrade_pending(worker->client))
        diag_warn(&worker->diag, "chatd", UPGRADING);
    else
        diag_warn(&worker->diag, "chatd", "no leader known partitions=%u of=%u%s", partitions - led,
                  partitions,
                  led > 0 ? ""
                          : ": if the nodes have moved, update `nodes`. After a restore or a "
                            "recovery, restart this front-end");
}

static void set_page_policy(struct transport *transport, const struct front_config *config)
{
    transport_frames(transport, (const char *const *)config->frames, config->frames_count);
    transport_csp_allow(transport, (const char *const *)config->alts, config->alts_count,
                        config->files.bucket.origin);
}

static void announce_skills(struct worker *worker)
{
    const struct front_config *config = worker->front->config;
    assignment_set_skills(worker->jobs.assignment,
                          SKILL_TIMERS | SKILL_SERIES |
                              (config->apps.apns.server != NULL ? SKILL_APNS : 0) |
                              (config->apps.fcm.server != NULL ? SKILL_FCM : 0) |
                              (config->ldap.urls_count > 0 ? SKILL_LDAP : 0) |
                              (config->oidc.issuer != NULL ? SKILL_OIDC : 0) |
                              (config->mail.server != NULL ? SKILL_MAIL : 0));
}

static unsigned feeds_held(const struct worker *worker)
{
    return worker->jobs.assignment == NULL ? 0 : assignment_feeds_held(worker->jobs.assignment);
}

static void warn_of_limit(struct worker *worker, const struct worker_stats *stats)
{
    struct worker_told *told = &worker->told;
    if (stats->transport.over_limit == told->stats.transport.over_limit ||
        stats->tick_ms < told->limit_quiet_until_ms)
        return;
    told->limit_quiet_until_ms = stats->tick_ms + SAY_AGAIN_MS;
    diag_warn(&worker->diag, "chatd",
              "refusing new connections: raise the limit on open files or `memory`, or add a "
              "front-end max_connections=%u",
              worker->front->conns_max);
}

static void worker_tick(struct env_timer *timer)
{
    struct worker *worker = CONTAINER_OF(timer, struct worker, told.tick);
    struct worker_stats stats = worker->stats;
    stats.rooms = HASH_COUNT(worker->rooms.by_chat);
    stats.people = HASH_COUNT(worker->people);
    stats.events = worker->rooms.events;
    stats.feeds = feeds_held(worker);
    stats.dropped[DROPPED_SIGNAL] = client_signals_dropped(worker->client);
    stats.s3_failures = worker->jobs.s3.failures;
    stats.transport = transport_stats(worker->transport);
    stats.tick_ms = env_now_ms(worker->env);
    warn_of_limit(worker, &stats);
    if (client_is_serving(worker->client))
        worker->told.ready_until_ms = stats.tick_ms + READY_GRACE_MS;
    stats.health.ready = worker_ready(worker);
    stats.health.reachable =
        (stats.health.ready || worker->stop.announced) &&
        client_leaders_known(worker->client) == client_partitions(worker->client);
    uv_mutex_lock(&worker->told.mutex);
    worker->told.stats = stats;
    uv_mutex_unlock(&worker->told.mutex);
    env_timer_start_aligned(worker->env, &worker->told.tick, TICK_MS, LOAD_SAMPLE_MS);
    say_unled(worker, stats.tick_ms);
    const struct front *front = worker->front;
    if (front == worker->thread.origins_of) return;
    worker->thread.origins_of = front;
    for (struct session *session = worker->sessions; session != NULL; session = session->next)
        access_require_key(session);
    transport_origins(worker->transport, (const char *const *)front->config->origins,
                      front->config->origins_count);
    set_page_policy(worker->transport, front->config);
    transport_compression(worker->transport, !front->config->no_compression);
    if (worker->jobs.assignment != NULL) announce_skills(worker);
    worker->diag.level = front->config->logging.level;
    worker->jobs.s3.bucket = &front->config->files.bucket;
    worker->jobs.s3.quiet_ms = 0; /* Who has mended a setting is told if it is still wrong. */
}

struct worker_stats worker_published(struct worker *worker)
{
    uv_mutex_lock(&worker->told.mutex);
    struct worker_stats stats = worker->told.stats;
    uv_mutex_unlock(&worker->told.mutex);
    return stats;
}

/* ---- stopping ---- */

static void client_closed(void *arg)
{
    struct worker *worker = arg;
    worker->client = NULL;
    scheduler_close(&worker->scheduler);
    directs_destroy(worker);
    for (unsigned i = 0; i < worker->jobs.count; i++)
        worker->jobs.list[i]->end(worker->jobs.states[i]);
    rates_destroy(worker);
    env_timer_stop(worker->env, &worker->told.tick);
    email_close(worker);
    load_close(worker);
    CHECK(worker->budgets.by_key == NULL);
    env_uv_stop(worker->uv);
}

static void worker_end(struct worker *worker)
{
    memory_close(worker);
    budgets_stop(worker);
    participant_stop(&worker->rooms);
    rooms_stop(&worker->rooms);
    people_destroy(worker);
    for (unsigned i = 0; i < worker->jobs.count; i++)
        worker->jobs.list[i]->stop(worker->jobs.states[i]);
    if (worker->jobs.assignment != NULL) assignment_close(worker->jobs.assignment);
    worker->jobs.assignment = NULL;
    outgoing_destroy(worker->signins.outgoing);
    outgoing_destroy(worker->jobs.outgoing);
    worker->jobs.outgoing = worker->jobs.s3.outgoing = NULL;
    org_close(worker);
    scheduler_stop(&worker->scheduler);
    client_destroy(worker->client, client_closed, worker);
}

static void stop_poll(struct env_timer *timer)
{
    struct worker *worker = CONTAINER_OF(timer, struct worker, stop.timer);
    const struct worker_signins *signins = &worker->signins;
    bool late = env_now_ms(worker->env) >= worker->stop.at_ms;
    bool busy = signins->open + signins->hashing + signins->mailing + worker->stop.searching > 0 ||
                signins->ldap.running > 0 || signins->ldap.syncing || signins->renewing;
    worker->stop.late = late;
    bool handing_over = feeds_held(worker) > 0 && client_is_serving(worker->client) &&
                        env_now_ms(worker->env) < worker->stop.handover_ms;
    bool connected = worker->sessions != NULL || transport_conns(worker->transport) > 0;
    if ((connected && !late) || busy || handing_over) {
        env_timer_start(worker->env, timer, STOP_POLL_MS);
        return;
    }
    http_sessions_close(worker);
    transport_close(worker->transport); /* Ends what is left before it returns. */
    CHECK(worker->sessions == NULL);
    worker_end(worker);
}

/* {"drain":...}: come back elsewhere, at a moment of your own within the time we take. */
static void say_drain(struct worker *worker)
{
    struct buf out = {0};
    out_object(&out);
    out_key(&out, "drain");
    out_object(&out);
    out_key_uint(&out, "after_ms", 0);
    out_key_uint(&out, "spread_ms", STOP_MS / 2);
    out_object_end(&out);
    out_object_end(&out);
    for (struct session *s = worker->sessions; s != NULL; s = s->next)
        session_say(s, &out);
    buf_free(&out);
}

static void say_org_change(struct worker *worker, const char *field, struct slice value)
{
    struct buf out = {0};
    out_object(&out);
    out_key_string(&out, field, value);
    out_object_end(&out);
    for (struct session *session = worker->sessions; session != NULL; session = session->next)
        if (session->open && !session->visits && session->who.tenant == NULL)
            session_say(session, &out);
    buf_free(&out);
}

static void stop_asked(uv_async_t *async)
{
    struct worker *worker = CONTAINER_OF(async, struct worker, stop.asked);
    if (worker->stop.under_way) return;
    worker->stop.under_way = true;
    say_drain(worker);
    http_sessions_stop(worker);
    worker->stop.at_ms = env_now_ms(worker->env) + STOP_MS;
    worker->stop.handover_ms = env_now_ms(worker->env) + HANDOVER_MS;
    if (worker->jobs.assignment != NULL) assignment_leave(worker->jobs.assignment);
    unsigned rate = transport_conns(worker->transport) * 1000 / (STOP_MS / 2);
    transport_drain(worker->transport, rate < DRAIN_PER_SECOND_MIN ? DRAIN_PER_SECOND_MIN : rate);
    env_timer_start(worker->env, &worker->stop.timer, STOP_POLL_MS);
}

/* ---- life ---- */

static void jobs_begin(struct worker *worker, unsigned count)
{
    CHECK(count <= JOBS_MAX);
    for (unsigned i = worker->jobs.count; i < count; i++)
        worker->jobs.states[i] = worker->jobs.list[i]->begin(worker);
    uv_mutex_lock(&worker->told.mutex); /* Another thread may be serving metrics already. */
    worker->jobs.count = count;
    uv_mutex_unlock(&worker->told.mutex);
}

struct pending_jobs {
    struct worker *worker;
    unsigned count;
};

/* Until the cluster is found, say why it is not. Jobs begin only then, so that they can rely on its
 * level, epoch and partitions. The exception is the first job, which reports outages. */
static void worker_found(void *arg, int err)
{
    struct pending_jobs *pending = arg;
    struct worker *worker = pending->worker;
    if (err == 0 && !worker->stop.under_way) {
        worker->jobs.assignment = assignment_open(worker->client, slice_str(JOBS_STREAM));
        announce_skills(worker);
        jobs_begin(worker, pending->count);
    }
    if (err == 0 || err == ERR_CANCELED || worker->stop.under_way) {
        free(pending);
        return;
    }
    const struct front_config *config = worker->front->config;
    diag_warn(&worker->diag, "chatd",
              "cannot reach any node of the cluster node=%s:%u reason=\"%s\"",
              config->nodes[0].host, config->nodes[0].port,
              client_is_superseded(worker->client)   ? SUPERSEDED
              : client_refused_drill(worker->client) ? DRILL
                                                     : err_text(err));
    jobs_begin(worker, 1);
    client_when_ready(worker->client, SAY_AGAIN_MS, worker_found, pending);
}

static void jobs_await_cluster(struct worker *worker, const struct job *const jobs[],
                               unsigned count)
{
    struct pending_jobs *pending = mem_alloc(sizeof(*pending));
    *pending = (struct pending_jobs){worker, count};
    worker->jobs.list = jobs;
    client_when_ready(worker->client, FOUND_MS, worker_found, pending);
}

/* A stack takes two memory mappings, and Linux gives a process 65,530 by default. */
static unsigned stacks_max(const struct front_config *config)
{
    enum { WORKER_STACKS_MAX = 4096, PROCESS_STACKS_MAX = 16384 };
    uint64_t share = PROCESS_STACKS_MAX / (config->workers_count > 0 ? config->workers_count : 1);
    return share < WORKER_STACKS_MAX ? (unsigned)share : WORKER_STACKS_MAX;
}

int worker_create(const struct front *front,
                  void (*line)(struct session *session, struct slice line),
                  worker_request_cb request, const struct job *const jobs[], unsigned jobs_count,
                  struct worker **out)
{
    const struct front_config *config = front->config;
    struct worker *worker = mem_zero(sizeof(*worker));
    worker->line = line;
    worker->request = request;
    worker->front = worker->thread.origins_of = front;
    CHECK(uv_loop_init(&worker->thread.loop) == 0);
    CHECK(uv_mutex_init(&worker->told.mutex) == 0);
    sha_init(&worker->visits.sha);
    int err = env_uv_create(&worker->thread.loop, &worker->uv);
    if (err != 0) goto free_worker;
    if (front->lockstep != NULL) lockstep_add(front->lockstep, worker->uv);
    worker->env = env_uv_env(worker->uv);
    logging_open(&config->logging, worker->env, &worker->diag);

    struct transport_config transport = {
        .host = config->listen.host,
        .port = config->listen.port,
        .origins = (const char *const *)config->origins,
        .origins_count = config->origins_count,
        .proxies = (const char *const *)config->proxies,
        .proxies_count = config->proxies_count,
        .plain_for_all = config->plain_for_all,
        .files = front->files,
        .https = front->https,
        .group = front->group,
        .limits = transport_limits_default(),
    };
    if (config->idle_timeout_s != 0)
        transport.limits.idle_ms = (unsigned)config->idle_timeout_s * 1000;
    transport.limits.conns_max = front->conns_max;
    err = transport_create(&worker->thread.loop, &transport, &HANDLERS, worker, &worker->transport);
    if (err != 0) goto destroy_env;
    set_page_policy(worker->transport, config);
    transport_compression(worker->transport, !config->no_compression);
    struct client_config nodes = {config->nodes, config->nodes_count};
    worker->thread.tls = tls_create(worker->uv, front->keys, &worker->diag);
    err = client_create(tls_env(worker->thread.tls, worker->uv), &nodes, &worker->client);
    if (err != 0) goto destroy_transport;
    budgets_open(worker);
    client_set_meter(worker->client, &worker->budgets.meter);
    client_await_restore(worker->client);
    worker->scheduler = (struct scheduler){.env = worker->env,
                                           .client = worker->client,
                                           .meter = &worker->budgets.meter,
                                           .stacks_max = stacks_max(config)};
    worker->jobs.outgoing = outgoing_create(worker->env);
    worker->jobs.s3 = (struct s3){.env = worker->env,
                                  .outgoing = worker->jobs.outgoing,
                                  .diag = &worker->diag,
                                  .bucket = &config->files.bucket};
    worker->rooms = (struct rooms){.env = worker->env,
                                   .client = worker->client,
                                   .calls = &SESSION_ROOM_CALLS,
                                   .budgets = &worker->budgets};
    if (jobs != NULL) jobs_await_cluster(worker, jobs, jobs_count);
    CHECK(uv_async_init(&worker->thread.loop, &worker->stop.asked, stop_asked) == 0);
    env_timer_init(&worker->told.tick, worker_tick);
    env_timer_init(&worker->stop.timer, stop_poll);
    worker->told.stats.tick_ms = env_now_ms(worker->env); /* It has yet to begin. */
    env_timer_start(worker->env, &worker->told.tick, 0);
    load_open(worker);
    memory_open(worker);
    org_open(worker, say_org_change);
    *out = worker;
    return 0;

destroy_transport:
    transport_close(worker->transport);
destroy_env:
    env_uv_destroy(worker->uv);
    tls_destroy(worker->thread.tls);
    uv_run(&worker->thread.loop, UV_RUN_DEFAULT);
    if (worker->transport != NULL) transport_destroy(worker->transport);
free_worker:
    sha_close(&worker->visits.sha);
    uv_mutex_destroy(&worker->told.mutex);
    CHECK(uv_loop_close(&worker->thread.loop) == 0);
    free(worker);
    return err;
}

static void worker_main(void *arg)
{
    struct worker *worker = arg;
    env_uv_run(worker->uv);
    uv_close((uv_handle_t *)&worker->stop.asked, NULL);
    env_uv_destroy(worker->uv);
    tls_destroy(worker->thread.tls);
    uv_run(&worker->thread.loop, UV_RUN_DEFAULT);
    transport_destroy(worker->transport);
}

void worker_start(struct worker *worker)
{
    CHECK(uv_thread_create(&worker->thread.id, worker_main, worker) == 0);
}

void worker_ask_stop(struct worker *worker)
{
    CHECK(uv_async_send(&worker->stop.asked) == 0);
}

void worker_renew(struct worker *worker, const struct front *front)
{
    worker->front = front;
}

void worker_join(struct worker *worker)
{
    CHECK(uv_thread_join(&worker->thread.id) == 0);
}

void worker_destroy(struct worker *worker)
{
    sha_close(&worker->visits.sha);
    uv_mutex_destroy(&worker->told.mutex);
    CHECK(uv_loop_close(&worker->thread.loop) == 0);
    free(worker);
}
