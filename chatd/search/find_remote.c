/* chatd/search/find_remote.c -- see find_remote.h. Calls outgoing, visit and the log client.
 *
 * Both sides read the key for each request: so there is nothing to keep or to renew. The first one
 * that asks makes it. */
#include "chatd/search/find_remote.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/live/visit.h"
#include "chatd/worker.h"

#define PATH "/v1/index"

enum {
    FIELDS_BYTES_MAX = 16 * 1024, /* Those that find knows take 8 KiB at most. */
    ASK_MS = 4000,                /* A search takes a second at most; clients wait for 10. */
    FRESH_MS = 5 * 60 * 1000,     /* Clocks may differ so much. */
    QUIET_MS = 60 * 1000,
    KEY_TRIES = 3,
};

static void key_ask(struct client *client, struct client_query *query,
                    void (*done)(struct client_query *query, int err))
{
    buf_free(&query->query.rows);
    *query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                             .stream = slice_str(INDEX_STREAM),
                                             .prefix = slice_str(INDEX_KEY),
                                             .limit_count = 1,
                                             .limit_bytes = VALUE_BYTES_MAX},
                                   .done = done};
    client_query(client, query);
}

/* Borrowed from query; empty: there is none. */
static struct slice key_of(const struct client_query *query)
{
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    item_decode(&rows, &item);
    return rows.failed ? slice_str("") : item.value;
}

/* ---- the one that asks ---- */

struct remote {
    struct call call;
    struct queued queued;
    struct client_query key;
    struct client_txn txn;
    struct outgoing_request request;
    struct buf plain, sealed;
    unsigned key_tries, asked_count;
    unsigned index; /* Of the settings' addresses. */
    char url[sizeof(((struct env_address *)NULL)->host) + 32];
};

static void remote_drop(struct queued *queued)
{
    struct remote *remote = CONTAINER_OF(queued, struct remote, queued);
    call_end(&remote->call);
    buf_free(&remote->key.query.rows);
    buf_free(&remote->request.answer);
    buf_free(&remote->plain);
    buf_free(&remote->sealed);
    free(remote);
}

/* Answers by fault, or else by ok. */
static void remote_end(struct remote *remote, const struct fault *fault, struct buf *ok)
{
    struct session *session = remote->call.session;
    if (fault != NULL)
        call_fault(&remote->call, fault);
    else
        call_ok(&remote->call, ok);
    remote_drop(&remote->queued);
    if (session != NULL) queue_next(session);
}

static struct fault fault_read(struct slice text)
{
    struct fault fault = {.kind = FAULT_BUG};
    json_t *err = json_loadb(text.data, text.len, 0, NULL);
    const char *name = json_string_value(json_object_get(err, "t"));
    const char *msg = json_string_value(json_object_get(err, "msg"));
    for (enum fault_kind kind = 0; kind < FAULT_KINDS && name != NULL && msg != NULL; kind++)
        if (strcmp(fault_name(kind), name) == 0) (void)fault_set(&fault, kind, "%s", msg);
    fault.after_ms = (uint32_t)json_integer_value(json_object_get(err, "after_ms"));
    json_decref(err);
    return fault;
}

/* With 409 the other one tells why. */
static void complain(struct remote *remote)
{
    struct worker *worker = remote->call.worker;
    const struct outgoing_request *request = &remote->request;
    struct slice why =
        request->status == 409 ? buf_bytes(&request->answer) : slice_str(request->why);
    if (env_now_ms(worker->env) < worker->jobs.index_quiet_ms) return;
    worker->jobs.index_quiet_ms = env_now_ms(worker->env) + QUIET_MS;
    diag_warn(&worker->diag, "search", "an index does not answer at=%s status=%d reason=\"%.*s\"",
              remote->url, request->status, why.len < 200 ? (int)why.len : 200,
              (const char *)why.data);
}

static void ask_next(struct remote *remote);

static void answered(struct outgoing_request *request)
{
    struct remote *remote = CONTAINER_OF(request, struct remote, request);
    struct worker *worker = remote->call.worker;
    struct buf text = {0}, ok = {0};
    if (request->status != 200 || !secret_open(key_of(&remote->key), buf_bytes(&remote->sealed),
                                               buf_bytes(&request->answer), &text)) {
        complain(remote);
        worker->jobs.index_next = remote->index + 1;
        ask_next(remote);
        return;
    }
    struct reader r = reader_of(buf_bytes(&text));
    bool good = read_u16(&r) == 200;
    struct slice body = read_bytes(&r, reader_left(&r));
    struct fault fault = good ? (struct fault){0} : fault_read(body);
    if (good) buf_put(&ok, body.data, body.len);
    buf_free(&text);
    remote_end(remote, good ? NULL : &fault, &ok);
}

/* Who answered last is asked first. */
static void ask_next(struct remote *remote)
{
    struct worker *worker = remote->call.worker;
    const struct front *front = worker->front;
    const struct front_index *index = &front->config->index;
    struct fault fault = {0};
    if (remote->asked_count++ < index->others_count) {
        remote->index = worker->jobs.index_next %= index->others_count;
        const struct env_address *at = &index->others[remote->index];
        bool six = strchr(at->host, ':') != NULL;
        snprintf(remote->url, sizeof(remote->url), "http%s://%s%s%s:%u" PATH,
                 front->https != NULL ? "s" : "", six ? "[" : "", at->host, six ? "]" : "",
                 at->port);
        buf_free(&remote->request.answer);
        remote->request = (struct outgoing_request){.reach = &REACH_ALL,
                                                    .url = remote->url,
                                                    .body = buf_bytes(&remote->sealed),
                                                    .limit_ms = ASK_MS,
                                                    .bytes_max = SERVER_FRAME_BYTES_MAX,
                                                    .sealed = true,
                                                    .done = answered};
        if (outgoing_ask(worker->jobs.outgoing, &remote->request) == 0) return;
    }
    (void)fault_set(&fault, FAULT_NOLEADER, "no server with a search index answers, try again");
    fault.after_ms = FAULT_AFTER_MS;
    remote_end(remote, &fault, NULL);
}

static void key_read(struct client_query *query, int err);

/* It may be another one's. */
static void key_made(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct remote *remote = CONTAINER_OF(txn, struct remote, txn);
    (void)outcome, (void)after_ms;
    if (err != 0)
        key_read(&remote->key, err);
    else
        key_ask(remote->call.worker->client, &remote->key, key_read);
}

static void key_make(struct remote *remote)
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(INDEX_KEY)};
    const struct txn_set set = {.key = slice_str(INDEX_KEY), .value = slice_str(secret)};
    const struct txn txn = {.stream = slice_str(INDEX_STREAM),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    remote->txn = (struct client_txn){.txn = &txn, .done = key_made};
    client_txn(remote->call.worker->client, &remote->txn);
}

static void key_read(struct client_query *query, int err)
{
    struct remote *remote = CONTAINER_OF(query, struct remote, key);
    if (err == 0 && key_of(query).len == 0) err = ERR_NO_STREAM;
    if (err == ERR_NO_STREAM && remote->key_tries++ < KEY_TRIES) {
        key_make(remote);
    } else if (err != 0) {
        struct fault fault = fault_from_err(err == ERR_NO_STREAM ? ERR_BUSY : err);
        remote_end(remote, &fault, NULL);
    } else {
        secret_seal(key_of(query), slice_str(""), buf_bytes(&remote->plain), &remote->sealed);
        ask_next(remote);
    }
}

static void remote_begin(struct queued *queued)
{
    struct remote *remote = CONTAINER_OF(queued, struct remote, queued);
    key_ask(remote->call.worker->client, &remote->key, key_read);
}

void find_remote(struct session *session, const struct op *op)
{
    if (op->args->text.len > FIELDS_BYTES_MAX) {
        session_refuse(session, op->id, &(struct fault){.kind = FAULT_BIG},
                       (struct slice){NULL, 0});
        return;
    }
    struct remote *remote = mem_zero(sizeof(*remote));
    call_begin(&remote->call, session, op->id);
    buf_u64(&remote->plain, (uint64_t)env_wall_ms(session->worker->env));
    buf_slice(&remote->plain, session_user(session));
    buf_put(&remote->plain, op->args->text.data, op->args->text.len);
    remote->queued = (struct queued){.begin = remote_begin, .drop = remote_drop};
    queue_add(session, &remote->queued);
}

/* ---- the one that has an index ---- */

struct serving {
    struct worker *worker;
    struct request *request;
    struct client_query key;
    struct errand errand;
    struct buf sealed;
};

static void serving_end(struct serving *serving, int status, struct slice body)
{
    request_reply(serving->request, status, "application/octet-stream", body);
    buf_free(&serving->key.query.rows);
    buf_free(&serving->sealed);
    free(serving);
}

static void found(struct errand *errand, const struct reply *reply)
{
    struct serving *serving = CONTAINER_OF(errand, struct serving, errand);
    struct buf plain = {0}, sealed = {0};
    buf_u16(&plain, (uint16_t)reply->status);
    buf_put(&plain, reply->body.data, reply->body.len);
    secret_seal(key_of(&serving->key), buf_bytes(&serving->sealed), buf_bytes(&plain), &sealed);
    serving_end(serving, 200, buf_bytes(&sealed));
    buf_free(&plain);
    buf_free(&sealed);
}

static void serve(struct client_query *query, int err)
{
    struct serving *serving = CONTAINER_OF(query, struct serving, key);
    struct buf plain = {0};
    bool ours = err == 0 && key_of(query).len > 0 &&
                secret_open(key_of(query), slice_str(""), buf_bytes(&serving->sealed), &plain);
    struct reader r = reader_of(buf_bytes(&plain));
    int64_t age_ms = env_wall_ms(serving->worker->env) - (int64_t)read_u64(&r);
    struct slice user = read_slice(&r, ID_BYTES_MAX);
    serving->errand.done = found;
    if (err != 0 && err != ERR_NO_STREAM)
        serving_end(serving, 503, slice_str(""));
    else if (!ours || r.failed)
        serving_end(serving, 403, slice_str(""));
    else if (serving->worker->front->index == NULL)
        serving_end(serving, 409, slice_str("it has no index = FOLDER"));
    else if (age_ms > FRESH_MS || age_ms < -FRESH_MS)
        serving_end(serving, 409, slice_str("the two clocks differ by minutes"));
    else
        visit_errand(serving->worker, &serving->errand, user, "find",
                     read_bytes(&r, reader_left(&r)));
    buf_free(&plain);
}

bool find_serve(struct worker *worker, struct request *request, const struct asked *asked)
{
    if (!asked->post || strcmp(request_path(request), PATH) != 0) return false;
    struct serving *serving = mem_zero(sizeof(*serving));
    serving->worker = worker;
    serving->request = request;
    buf_put(&serving->sealed, asked->body.data, asked->body.len);
    key_ask(worker->client, &serving->key, serve);
    return true;
}
