/* chatd/metrics.c -- see metrics.h. Calls worker and the operators' port. */
#include "chatd/metrics.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/search/lookers.h"
#include "log/base/bytes.h"
#include "raft/program/ops.h"

enum { STUCK_MS = 5000 }; /* A worker publishes every second. */

struct metrics {
    struct env *env;
    struct report *report;
    struct worker *const *workers;
    unsigned workers_count;
    const struct cert_watch *tls, *cluster;
};

/* One row per metric: where it lies in struct worker_stats. */
struct row {
    const char *name, *type, *help;
    size_t offset;
};

#define ROW(name, type, field, help)                                    \
    {                                                                   \
        "chatd_" name, type, help, offsetof(struct worker_stats, field) \
    }
static const struct row ROWS[] = {
    ROW("sessions", "gauge", sessions, "Open WebSockets."),
    ROW("rooms", "gauge", rooms, "Chats followed for somebody here."),
    ROW("people", "gauge", people, "Users here or watched from here."),
    ROW("hellos_total", "counter", hellos, "Connections that said who they are."),
    ROW("refusals_total", "counter", refusals, "Requests and tokens refused."),
    ROW("put_off_total", "counter", put_off, "Less important news put off or left out under load."),
    ROW("limited_total", "counter", limited,
        "Requests refused for the rate of a user, chat or address."),
    ROW("throttled_total", "counter", throttled,
        "Times that a request waited for its user's work budget or share of a pool."),
    ROW("evicted_total", "counter", evicted, "Connections closed to stay within `memory`."),
    ROW("frames_total", "counter", frames, "Frames received."),
    ROW("sends_total", "counter", sends, "Messages sent by clients."),
    ROW("pushes_total", "counter", pushes, "Pushes to clients."),
    ROW("lagged_total", "counter", lagged, "Followings ended because a client read too slowly."),
    ROW("s3_failures_total", "counter", s3_failures, "Requests to the S3 store that failed."),
    ROW("accepted_total", "counter", transport.accepted, "Sockets accepted."),
    ROW("refused_total", "counter", transport.refused, "Sockets and handshakes refused."),
    ROW("connection_failures_total", "counter", transport.failed,
        "Connections that failed their TLS handshake, or were refused before any request."),
    ROW("stalled_total", "counter", transport.stalled, "Sockets killed for taking no byte."),
    ROW("silent_total", "counter", transport.silent, "Connections closed for being silent."),
    ROW("writes_total", "counter", transport.writes, "Writes to sockets."),
};

static void sums_write(const struct worker_stats stats[], unsigned count, struct buf *text)
{
    for (size_t i = 0; i < ARRAY_COUNT(ROWS); i++) {
        uint64_t sum = 0;
        for (unsigned w = 0; w < count; w++) {
            uint64_t value;
            memcpy(&value, (const char *)&stats[w] + ROWS[i].offset, sizeof(value));
            sum += value;
        }
        ops_metric(text, ROWS[i].name, ROWS[i].type, ROWS[i].help);
        ops_value(text, ROWS[i].name, NULL, sum);
    }
}

static void work_write(const struct worker_stats stats[], unsigned count, struct buf *text)
{
    char line[64];
    uint64_t work_ns = 0;
    for (unsigned w = 0; w < count; w++)
        work_ns += stats[w].work_ns;
    ops_metric(text, "chatd_work_seconds_total", "counter", "Estimated CPU time charged to users.");
    int len =
        snprintf(line, sizeof(line), "chatd_work_seconds_total %.6f\n", (double)work_ns / 1e9);
    buf_put(text, line, (size_t)len);
}

/* How often something was refused, by the code and the name that clients get. */
static void refusals_write(const struct worker_stats stats[], unsigned count, const char *name,
                           const char *help, size_t offset, struct buf *text)
{
    ops_metric(text, name, "counter", help);
    for (int kind = 0; kind < FAULT_KINDS; kind++) {
        char labels[64];
        uint64_t sum = 0;
        for (unsigned w = 0; w < count; w++) {
            const uint64_t *of = (const uint64_t *)(const void *)((const char *)&stats[w] + offset);
            sum += of[kind];
        }
        snprintf(labels, sizeof(labels), "code=\"%d\",t=\"%s\"", fault_code((enum fault_kind)kind),
                 fault_name((enum fault_kind)kind));
        ops_value(text, name, labels, sum);
    }
}

static void quotas_write(const struct worker_stats stats[], unsigned count, struct buf *text)
{
    static const char *const LABELS[QUOTA_KINDS] = {
#define X(name, setting) "limit=\"" setting "\"",
        QUOTA_TABLE(X)
#undef X
    };
    ops_metric(text, "chatd_quota_refusals_total", "counter",
               "Requests refused, by limit (LIMITS.md).");
    for (int kind = 0; kind < QUOTA_KINDS; kind++) {
        uint64_t sum = 0;
        for (unsigned w = 0; w < count; w++)
            sum += stats[w].quotas[kind];
        ops_value(text, "chatd_quota_refusals_total", LABELS[kind], sum);
    }
}

static void notices_write(const struct worker_stats stats[], unsigned count, struct buf *text)
{
    static const char *const REASONS[NOTICE_ENDS] = {[NOTICE_GONE] = "gone",
                                                     [NOTICE_REQUEST] = "request",
                                                     [NOTICE_CREDENTIALS] = "credentials",
                                                     [NOTICE_EXPIRED] = "expired",
                                                     [NOTICE_RATE] = "rate",
                                                     [NOTICE_SERVER] = "server",
                                                     [NOTICE_UNREACHABLE] = "unreachable"};
    struct notices_way_stats sums[NOTICE_WAYS] = {0};
    char ways[NOTICE_WAYS][32], labels[160];
    for (int way = 0; way < NOTICE_WAYS; way++) {
        snprintf(ways[way], sizeof(ways[way]), "provider=\"%s\"", NOTICE_WAY_NAMES[way]);
        for (unsigned w = 0; w < count; w++) {
            sums[way].dropped += stats[w].notices.ways[way].dropped;
            for (int end = 0; end < NOTICE_ENDS; end++)
                sums[way].ends[end] += stats[w].notices.ways[way].ends[end];
        }
    }
    ops_metric(text, "chatd_notices_sent_total", "counter", "Notices that providers took.");
    for (int way = 0; way < NOTICE_WAYS; way++)
        ops_value(text, "chatd_notices_sent_total", ways[way], sums[way].ends[NOTICE_SENT]);
    ops_metric(text, "chatd_notices_refused_total", "counter",
               "Tries that failed, by why (NOTICES.md).");
    for (int way = 0; way < NOTICE_WAYS; way++)
        for (int end = NOTICE_SENT + 1; end < NOTICE_ENDS; end++) {
            snprintf(labels, sizeof(labels), "%s,reason=\"%s\"", ways[way], REASONS[end]);
            ops_value(text, "chatd_notices_refused_total", labels, sums[way].ends[end]);
        }
    ops_metric(text, "chatd_notices_dropped_total", "counter", "Notices given up, or never tried.");
    for (int way = 0; way < NOTICE_WAYS; way++)
        ops_value(text, "chatd_notices_dropped_total", ways[way], sums[way].dropped);
}

static void times_write(const struct worker_stats stats[], unsigned count, struct buf *text)
{
    struct histogram requests = {.sum_us = 0}, events = requests, notices = requests;
    for (unsigned w = 0; w < count; w++) {
        histogram_merge(&requests, &stats[w].requests);
        histogram_merge(&events, &stats[w].events);
        histogram_merge(&notices, &stats[w].notices.delays);
    }
    ops_histogram(text, "chatd_request_seconds",
                  "From a request to its answer; without those answered at once.", &requests);
    ops_histogram(text, "chatd_event_seconds",
                  "From an event's commit until it was handed to the connections here.", &events);
    ops_histogram(text, "chatd_notice_seconds",
                  "From a message until a push provider took the notice of it.", &notices);
}

static void index_write(struct lookers *index, struct buf *text)
{
    if (index == NULL) return;
    ops_metric(text, "chatd_index_whole", "gauge",
               "1 while the search index has what happened up to a moment ago.");
    ops_value(text, "chatd_index_whole", NULL, index->whole);
    ops_metric(text, "chatd_index_bytes_total", "counter", "Bytes of events taken into it.");
    ops_value(text, "chatd_index_bytes_total", NULL, index->bytes);
    ops_metric(text, "chatd_index_failures_total", "counter",
               "Attempts to open or write the search index that failed.");
    ops_value(text, "chatd_index_failures_total", NULL, index->failures);
}

/* A worker whose loop stands still, from 1; 0: none does. */
static unsigned worker_stuck(const struct metrics *metrics)
{
    uint64_t now_ms = env_now_ms(metrics->env);
    for (unsigned w = 0; w < metrics->workers_count; w++)
        if (worker_published(metrics->workers[w]).tick_ms + STUCK_MS < now_ms) return w + 1;
    return 0;
}

static bool metrics_lives(void *arg)
{
    return worker_stuck(arg) == 0;
}

static void metrics_report(void *arg, struct report_texts *texts)
{
    static const char unready[] = WORKER_UNREADY;
    const struct metrics *metrics = arg;
    struct worker_stats stats[CONFIG_WORKERS_MAX];
    unsigned stuck = worker_stuck(metrics);
    bool ready = true, reachable = true;
    char words[64];
    for (unsigned w = 0; w < metrics->workers_count; w++) {
        stats[w] = worker_published(metrics->workers[w]);
        ready = ready && stats[w].ready;
        reachable = reachable && stats[w].reachable;
    }
    sums_write(stats, metrics->workers_count, &texts->metrics);
    work_write(stats, metrics->workers_count, &texts->metrics);
    refusals_write(stats, metrics->workers_count, "chatd_errors_total",
                   "Requests refused, by why (PROTOCOL.md).", offsetof(struct worker_stats, faults),
                   &texts->metrics);
    refusals_write(stats, metrics->workers_count, "chatd_logins_refused_total",
                   "Log-ins refused, by why.", offsetof(struct worker_stats, logins_refused),
                   &texts->metrics);
    quotas_write(stats, metrics->workers_count, &texts->metrics);
    notices_write(stats, metrics->workers_count, &texts->metrics);
    times_write(stats, metrics->workers_count, &texts->metrics);
    const struct front *front = metrics->workers[0]->front;
    if (front != NULL) index_write(front->index, &texts->metrics);
    ops_metric(&texts->metrics, "chatd_log_store_reachable", "gauge",
               "1 while every partition has a leader that is known here.");
    ops_value(&texts->metrics, "chatd_log_store_reachable", NULL, reachable);
    cert_watch_metric(metrics->tls, "chatd_tls_certificate_seconds", &texts->metrics);
    cert_watch_metric(metrics->cluster, "chatd_cluster_certificate_seconds", &texts->metrics);
    if (!ready) buf_str(&texts->unready, unready);
    if (stuck == 0) return;
    int len = snprintf(words, sizeof(words), "the loop of worker %u stands still\n", stuck);
    buf_put(&texts->stuck, words, (size_t)len);
}

int metrics_create(struct env *env, const struct env_address *address,
                   struct worker *const workers[], unsigned workers_count,
                   const struct cert_watch *tls, const struct cert_watch *cluster,
                   struct metrics **out)
{
    struct metrics *metrics = mem_zero(sizeof(*metrics));
    metrics->env = env;
    metrics->workers = workers;
    metrics->workers_count = workers_count;
    metrics->tls = tls;
    metrics->cluster = cluster;
    const struct report_handlers handlers = {metrics_report, metrics_lives, metrics};
    int err = report_create(env, address, &handlers, &metrics->report);
    if (err != 0) {
        free(metrics);
        return err;
    }
    *out = metrics;
    return 0;
}

void metrics_destroy(struct metrics *metrics)
{
    if (metrics == NULL) return;
    report_destroy(metrics->report);
    free(metrics);
}
