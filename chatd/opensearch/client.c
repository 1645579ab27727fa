/* chatd/opensearch/client.c -- see client.h. */
#include "chatd/opensearch/client.h"

#include <stdio.h>

#include "chatd/proto/base64.h"

enum { TIMEOUT_MS = 30000 };

static void make_printable(char *text)
{
    for (; *text != '\0'; text++)
        if (*text < ' ' || *text > '~' || *text == '"') *text = ' ';
}

/* Map a failure to an error code and a description. The first matching row wins. OpenSearch also
 * reports blocked writes as 403 or 429, so the *_block_exception rows must come before those
 * statuses. */
static int classify(int status, const char *type, const char **cause)
{
    static const struct {
        const char *type;
        int status, err;
        const char *cause;
    } CAUSES[] = {
        {"index_not_found_exception", 0, ERR_NOT_FOUND, "has lost the index"},
        {"index_closed_exception", 0, ERR_IO, "has closed the index; open it"},
        {NULL, 503, ERR_IO, "is unavailable; check its cluster health"},
        {"cluster_block_exception", 0, ERR_IO,
         "is read-only; free up disk space, or remove the block"},
        {"index_create_block_exception", 0, ERR_IO, "is read-only; free up disk space"},
        {NULL, 401, ERR_IO, "rejected the login; check opensearch-login"},
        {NULL, 403, ERR_IO, "denied the request; check the user's permissions"},
        {NULL, 413, ERR_TOO_BIG, "limits the size of requests; allow at least 1 MB"},
        {NULL, 429, ERR_BUSY, "is overloaded"},
        {NULL, 502, ERR_IO, "is unreachable behind its proxy"},
        {NULL, 504, ERR_IO, "did not answer in time"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CAUSES); i++) {
        *cause = CAUSES[i].cause;
        if (CAUSES[i].type != NULL ? strcmp(CAUSES[i].type, type) == 0 : CAUSES[i].status == status)
            return CAUSES[i].err;
    }
    *cause = type[0] != '\0' ? "reported an error" : "sent an unexpected response";
    return ERR_IO;
}

/* `safe` means that the request had no text of a message or a query. */
static int describe(int status, const json_t *error, bool safe, char text[OPENSEARCH_ERROR_BYTES])
{
    const char *type = json_member_text(error, "type"), *cause;
    int err = classify(status, type, &cause);
    /* Otherwise, include the reason only for these error types. Others may quote a document or a
     * query, which must stay out of the log. */
    safe = (safe && type[0] != '\0') || strstr(type, "block_exception") != NULL ||
           strcmp(type, "security_exception") == 0 || strcmp(type, "validation_exception") == 0 ||
           strcmp(type, "circuit_breaking_exception") == 0;
    snprintf(text, OPENSEARCH_ERROR_BYTES, "OpenSearch %s (status %d%s%.80s%s%.300s)", cause,
             status, type[0] != '\0' ? ", " : "", type, safe ? ": " : "",
             safe ? json_member_text(error, "reason") : "");
    make_printable(text);
    return err;
}

int opensearch_error(int status, const json_t *error, char text[OPENSEARCH_ERROR_BYTES])
{
    return describe(status, error, false, text);
}

static void free_json(void *tree)
{
    json_decref(tree);
}

static json_t *parse(struct task *task, struct slice text)
{
    json_t *tree = json_loadb(text.data, text.len, JSON_ALLOW_NUL, NULL);
    task_defer(task, free_json, tree);
    return tree;
}

static const char *authorization(struct task *task, const char *login)
{
    if (login == NULL) return NULL;
    struct buf *header = task_secret_buf(task);
    buf_str(header, "Authorization: Basic ");
    base64_encode(BASE64, slice_str(login), header);
    buf_u8(header, 0);
    return (const char *)header->data;
}

static int send_to(const struct opensearch *client, struct task *task, unsigned server,
                   uint32_t limit_ms, struct opensearch_request *request)
{
    const struct opensearch_settings *settings = client->servers->settings;
    const char *base = settings->urls[server % settings->urls_count];
    const char *headers[] = {"Content-Type: application/json", authorization(task, settings->login),
                             NULL};
    struct slice url = task_format(task, "%s%s%.*s", base, base[strlen(base) - 1] == '/' ? "" : "/",
                                   (int)request->path.len, (const char *)request->path.data);
    struct outgoing_request http = {.reach = &EGRESS_ALL,
                                    .url = url.data,
                                    .method = request->method,
                                    .headers = headers,
                                    .body = request->body,
                                    .limit_ms = limit_ms,
                                    .bytes_max = request->body.len + OPENSEARCH_RESPONSE_BYTES_MAX,
                                    .ca_file = settings->ca};
    int err = outgoing_fetch(task, *client->outgoing, &http);
    request->status = err != 0 ? 0 : http.status;
    request->response = buf_bytes(&http.answer);
    if (task->scheduler->stopped) err = ERR_CANCELED;
    if (err == 0 && http.answer.len == http.bytes_max) err = ERR_TOO_BIG;
    if (err != 0) {
        snprintf(client->error, OPENSEARCH_ERROR_BYTES, "a request to OpenSearch failed: %s",
                 err_text(err));
        return err;
    }
    if (http.status / 100 == 2) return 0;
    if (http.status > 0)
        return describe(http.status, json_object_get(parse(task, request->response), "error"),
                        strstr(url.data, "/_bulk") == NULL && strstr(url.data, "/_search") == NULL,
                        client->error);
    snprintf(client->error, OPENSEARCH_ERROR_BYTES, "OpenSearch %s (%.200s: %s)",
             strstr(http.why, "timed out") != NULL ? "did not answer in time" : "is unreachable",
             base, http.why);
    make_printable(client->error);
    return ERR_IO;
}

int opensearch_send(const struct opensearch *client, struct task *task,
                    struct opensearch_request *request)
{
    struct opensearch_servers *servers = client->servers;
    uint64_t now_ms = env_now_ms(task->env);
    uint64_t end_ms = now_ms + (request->limit_ms != 0 ? request->limit_ms : TIMEOUT_MS);
    for (size_t left = request->read_only ? servers->settings->urls_count : 1;;) {
        unsigned server = servers->current;
        int err = send_to(client, task, server, (uint32_t)(end_ms - now_ms), request);
        if (request->status != -1 && request->status < 502) return err;
        /* Fail over with compare-and-swap, so that concurrent failures advance by only one node. */
        (void)atomic_compare_exchange_strong(&servers->current, &server, server + 1);
        now_ms = env_now_ms(task->env);
        if (--left == 0 || now_ms >= end_ms) return err;
    }
}

int opensearch_call(const struct opensearch *client, struct task *task,
                    struct opensearch_request request, json_t **out)
{
    int err = opensearch_send(client, task, &request);
    if (err != 0) return err;
    json_t *tree = parse(task, request.response);
    if (out != NULL) *out = tree;
    return json_is_object(tree) ? 0 : opensearch_error(request.status, NULL, client->error);
}
