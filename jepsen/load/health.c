/* jepsen/load/health.c -- see health.h. A probe sends no new request while one is pending. */
#include "jepsen/load/health.h"

#include <stdio.h>
#include <stdlib.h>

#include "jepsen/check/status_probe.h"

enum { ROUND_MS = 1000, HTTP_ROUNDS_MAX = 2, HTTP_BYTES_MAX = 1024 * 1024 };

struct http_probe {
    struct health_probes *probes;
    struct env_address address;
    name_t front;          /* The front-end's name, or 0 for the Prometheus probe. */
    struct env_conn *conn; /* NULL while no request is pending. */
    unsigned rounds;       /* How many rounds this request has been open. */
    struct buf answer;
};

struct health_probes {
    struct load *load;
    struct env_timer round;
    struct status_probe status;
    unsigned nodes_count, http_count;
    struct http_probe http[LOAD_FRONTS_MAX + 1];
    bool closing;
};

static void record(struct health_probes *probes, const char *source, name_t node, const char *why)
{
    struct history *history = probes->load->history;
    if (probes->closing) return;
    history_health(history, &(struct health){.time_ns = load_now_ns(probes->load),
                                             .source = history_word(history, source),
                                             .node = node,
                                             .good = why == NULL,
                                             .text = why == NULL ? 0 : history_word(history, why)});
}

static void status_done(struct status_probe *status, const char *why)
{
    record(CONTAINER_OF(status, struct health_probes, status), HEALTH_STATUS, 0, why);
}

/* Copy the name of the first paging alert to `out`. Returns NULL if there is none. */
static const char *alert_paging(const char *answer, char out[64])
{
    const char *body = strstr(answer, "\r\n\r\n"), *found = NULL;
    json_t *tree = body == NULL ? NULL : json_loads(body, 0, NULL), *alert;
    size_t i;
    json_array_foreach(json_object_get(json_object_get(tree, "data"), "alerts"), i, alert)
    {
        const char *name, *severity;
        if (json_unpack(alert, "{s:{s:s, s:s}}", "labels", "alertname", &name, "severity",
                        &severity) != 0 ||
            strcmp(severity, "page") != 0 || found != NULL)
            continue;
        snprintf(out, 64, "%s", name);
        found = out;
    }
    json_decref(tree);
    return found;
}

static void http_opened(struct env_conn *conn, void *arg)
{
    struct http_probe *probe = arg;
    char text[192];
    int len = snprintf(text, sizeof(text), "GET %s\r\nHost: %s\r\nConnection: close\r\n\r\n",
                       probe->front != 0 ? "/readyz HTTP/1.1" : "/api/v1/alerts HTTP/1.0",
                       probe->address.host);
    buf_put(env_conn_out(probe->probes->load->env, conn), text, (size_t)len);
}

static void http_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct http_probe *probe = arg;
    (void)conn;
    if (probe->answer.len < HTTP_BYTES_MAX) buf_put(&probe->answer, bytes.data, bytes.len);
}

static void http_closed(struct env_conn *conn, void *arg, int err)
{
    struct http_probe *probe = arg;
    char name[64];
    (void)conn;
    (void)err;
    buf_u8(&probe->answer, '\0');
    const char *answer = (const char *)probe->answer.data, *code = strchr(answer, ' ');
    bool ok = code != NULL && strncmp(code, " 200", 4) == 0;
    if (probe->front != 0)
        record(probe->probes, HEALTH_READYZ, probe->front,
               ok             ? NULL
               : code == NULL ? "no answer"
                              : "not ready");
    else if (ok)
        record(probe->probes, HEALTH_ALERTS, 0, alert_paging(answer, name));
    buf_free(&probe->answer);
    probe->conn = NULL;
}

static void http_turn(struct http_probe *probe)
{
    static const struct env_conn_ops OPS = {
        .opened = http_opened, .received = http_received, .closed = http_closed};
    struct env *env = probe->probes->load->env;
    if (probe->conn != NULL) {
        if (++probe->rounds >= HTTP_ROUNDS_MAX) env_conn_close(env, probe->conn);
    } else if (!probe->probes->closing) {
        probe->rounds = 0;
        probe->conn = env_connect(env, &probe->address, &OPS, probe);
    }
}

static void round_fired(struct env_timer *timer)
{
    struct health_probes *probes = CONTAINER_OF(timer, struct health_probes, round);
    if (!probes->closing && !status_probe_busy(&probes->status))
        status_probe_ask(&probes->status, probes->load->client, (1u << probes->nodes_count) - 1,
                         status_done);
    bool busy = status_probe_busy(&probes->status);
    for (unsigned i = 0; i < probes->http_count; i++) {
        http_turn(&probes->http[i]);
        busy |= probes->http[i].conn != NULL;
    }
    if (busy || !probes->closing) {
        env_timer_start(probes->load->env, timer, ROUND_MS);
        return;
    }
    probes->load->devices_open--;
    free(probes);
}

struct health_probes *health_open(struct load *load, unsigned nodes_count,
                                  const struct env_address *prometheus)
{
    struct health_probes *probes = mem_zero(sizeof(*probes));
    probes->load = load;
    probes->nodes_count = nodes_count;
    for (unsigned i = 0; i < load->fronts_count; i++)
        probes->http[probes->http_count++] = (struct http_probe){
            .probes = probes, .address = load->fronts[i], .front = load->front_names[i]};
    if (prometheus != NULL)
        probes->http[probes->http_count++] =
            (struct http_probe){.probes = probes, .address = *prometheus};
    load->devices_open++;
    env_timer_init(&probes->round, round_fired);
    env_timer_start(load->env, &probes->round, 0);
    return probes;
}

void health_close(struct health_probes *probes)
{
    probes->closing = true;
}
