/* raft/program/ops.c -- see ops.h. */
#include "raft/program/ops.h"

#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>

#include "raft/program/start.h"

struct ops {
    struct MHD_Daemon *daemon;
    struct ops_handlers handlers;
};

static enum MHD_Result reply(struct MHD_Connection *connection, unsigned status, const char *type,
                             struct buf *text)
{
    struct MHD_Response *response =
        MHD_create_response_from_buffer(text->len, text->data, MHD_RESPMEM_MUST_COPY);
    buf_free(text);
    if (response == NULL) return MHD_NO;
    enum MHD_Result rv = MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, type);
    if (rv == MHD_YES) rv = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return rv;
}

static int not_found(void *arg, struct buf *text)
{
    static const char routes[] = "not found: use /metrics, /healthz or /readyz\n";
    (void)arg;
    buf_put(text, routes, strlen(routes));
    return ERR_NOT_FOUND;
}

static enum MHD_Result request(void *arg, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_bytes, void **state)
{
    const struct ops_handlers *handlers = &((struct ops *)arg)->handlers;
    struct buf text = {0};
    (void)version;
    (void)upload;
    (void)upload_bytes;
    (void)state;
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
        static const char methods[] = "method not allowed: use GET or HEAD\n";
        buf_put(&text, methods, strlen(methods));
        return reply(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "text/plain", &text);
    }
    int (*answer)(void *, struct buf *) = not_found;
    if (strcmp(url, "/metrics") == 0) answer = handlers->metrics;
    if (strcmp(url, "/healthz") == 0) answer = handlers->alive;
    if (strcmp(url, "/readyz") == 0) answer = handlers->ready;
    int err = answer(handlers->arg, &text);
    if (text.len == 0) buf_put(&text, "ok\n", 3);
    return reply(
        connection,
        err == 0               ? MHD_HTTP_OK
        : err == ERR_NOT_FOUND ? MHD_HTTP_NOT_FOUND
                               : MHD_HTTP_SERVICE_UNAVAILABLE,
        err == 0 && answer == handlers->metrics ? "text/plain; version=0.0.4" : "text/plain",
        &text);
}

int ops_create(const struct env_address *address, const struct ops_handlers *handlers,
               struct ops **out)
{
    int fd, err = start_listen(address, &fd);
    if (err != 0) return err;
    struct ops *ops = mem_zero(sizeof(*ops));
    ops->handlers = *handlers;
    ops->daemon =
        MHD_start_daemon(MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_POLL, 0, NULL, NULL, request,
                         ops, MHD_OPTION_LISTEN_SOCKET, fd, /* It closes fd. */
                         MHD_OPTION_CONNECTION_LIMIT, (unsigned)OPS_CONNECTIONS_MAX,
                         MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)OPS_SECONDS, MHD_OPTION_END);
    if (ops->daemon == NULL) {
        free(ops);
        return ERR_IO;
    }
    *out = ops;
    return 0;
}

void ops_destroy(struct ops *ops)
{
    if (ops == NULL) return;
    MHD_stop_daemon(ops->daemon);
    free(ops);
}

static void put_text(struct buf *text, const char *line)
{
    buf_put(text, line, strlen(line));
}

void ops_metric(struct buf *text, const char *name, const char *type, const char *help)
{
    put_text(text, "# HELP ");
    put_text(text, name);
    put_text(text, " ");
    put_text(text, help);
    put_text(text, "\n# TYPE ");
    put_text(text, name);
    put_text(text, " ");
    put_text(text, type);
    put_text(text, "\n");
}

void ops_value(struct buf *text, const char *name, const char *labels, uint64_t value)
{
    char number[32];
    put_text(text, name);
    if (labels != NULL) {
        put_text(text, "{");
        put_text(text, labels);
        put_text(text, "}");
    }
    snprintf(number, sizeof(number), " %llu\n", (unsigned long long)value);
    put_text(text, number);
}

void ops_histogram(struct buf *text, const char *name, const char *help,
                   const struct histogram *histogram)
{
    uint64_t count = 0;
    char line[160];
    ops_metric(text, name, "histogram", help);
    for (unsigned i = 0; i < HISTOGRAM_BUCKETS; i++) {
        char end[16] = "+Inf";
        if (i < HISTOGRAM_BUCKETS - 1)
            snprintf(end, sizeof(end), "%.6g", (double)(HISTOGRAM_FIRST_US << i) / 1e6);
        count += histogram->counts[i];
        snprintf(line, sizeof(line), "%s_bucket{le=\"%s\"} %llu\n", name, end,
                 (unsigned long long)count);
        put_text(text, line);
    }
    snprintf(line, sizeof(line), "%s_sum %.6f\n%s_count %llu\n", name,
             (double)histogram->sum_us / 1e6, name, (unsigned long long)count);
    put_text(text, line);
}
