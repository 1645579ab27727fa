/* chatd/search/find_remote.c -- see find_remote.h.
 *
 * Both front-ends read the shared encryption key from the cluster for each request, so there is no
 * cache to refresh. The key is created on first use. */
#include "chatd/search/find_remote.h"

#include <jansson.h>
#include <stdlib.h>

#include "log/base/bytes.h"

#define PATH "/v1/index"

enum {
    REQUEST_MS = 4000,                 /* A search takes a second at most; clients wait for 10. */
    CLOCK_SKEW_MS_MAX = 5 * 60 * 1000, /* The allowed clock skew. */
    QUIET_MS = 60 * 1000,              /* The minimum time between warnings. */
    KEY_ATTEMPTS_MAX = 3,
};

/* ---- the front-end without an index ---- */

static int get_or_create_key(struct task *task, struct slice *key)
{
    for (unsigned attempt = 0;; attempt++) {
        struct item_view item;
        int err = db_get(task, slice_str(INDEX_STREAM), slice_str(INDEX_KEY), &item);
        *key = item.value;
        if (err != 0 || key->len > 0) return err;
        if (attempt == KEY_ATTEMPTS_MAX) return ERR_BUSY;

        char secret[SECRET_BYTES + 1];
        secret_make(secret);
        struct db_txn *txn = db_txn(task, slice_str(INDEX_STREAM));
        db_if_absent(txn, slice_str(INDEX_KEY));
        db_set(txn, slice_str(INDEX_KEY), slice_str(secret));
        err = db_commit(txn);
        /* ERR_REJECTED means that another front-end created the key first. */
        if (err != 0 && err != ERR_REJECTED) return err;
    }
}

static struct fault read_fault(struct slice text)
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

/* Pass on the other front-end's answer or refusal. */
static int relay(struct rpc *rpc, struct slice answer)
{
    struct reader r = reader_of(answer);
    bool ok = read_u16(&r) == 200;
    struct slice body = read_bytes(&r, reader_left(&r));
    if (!ok || body.len < 2) return rpc_refuse(rpc, read_fault(body));
    /* Strip the JSON object's braces. */
    buf_append(rpc->reply, slice_range(body, 1, body.len - 1));
    return 0;
}

/* Log a failed request, at most once per QUIET_MS. A 409 response has the reason in its body. */
static void warn(struct worker *worker, const struct outgoing_request *request)
{
    struct slice why =
        request->status == 409 ? buf_bytes(&request->answer) : slice_str(request->why);
    if (env_now_ms(worker->env) < worker->jobs.index_quiet_ms) return;
    worker->jobs.index_quiet_ms = env_now_ms(worker->env) + QUIET_MS;
    diag_warn(&worker->diag, "search", "remote index query failed at=%s status=%d reason=\"%.*s\"",
              request->url, request->status, why.len < 200 ? (int)why.len : 200,
              (const char *)why.data);
}

static const char *url_of(struct rpc *rpc, const struct env_address *at)
{
    bool tls = rpc->worker->front->https != NULL, ipv6 = strchr(at->host, ':') != NULL;
    return task_format(rpc->task, "http%s://%s%s%s:%u" PATH, tls ? "s" : "", ipv6 ? "[" : "",
                       at->host, ipv6 ? "]" : "", at->port)
        .data;
}

int find_remote(struct rpc *rpc)
{
    struct worker *worker = rpc->worker;
    const struct front_index *index = &worker->front->config->index;
    struct buf *plain = task_buf(rpc->task), *sealed = task_buf(rpc->task);
    struct slice key;
    int err = get_or_create_key(rpc->task, &key);
    if (err != 0) return err;
    buf_u64(plain, (uint64_t)env_wall_ms(worker->env));
    buf_slice(plain, rpc->user);
    buf_append(plain, args_json(rpc->args));
    secret_seal(key, slice_str(""), buf_bytes(plain), sealed);

    /* The front-end that answered last is tried first. */
    for (unsigned tried = 0; tried < index->others_count; tried++) {
        unsigned other = worker->jobs.index_next %= index->others_count;
        struct outgoing_request request = {.reach = &EGRESS_ALL,
                                           .url = url_of(rpc, &index->others[other]),
                                           .body = buf_bytes(sealed),
                                           .limit_ms = REQUEST_MS,
                                           .bytes_max = SERVER_FRAME_BYTES_MAX,
                                           .sealed = true};
        if (outgoing_fetch(rpc->task, worker->jobs.outgoing, &request) != 0) break;
        struct buf *answer = task_buf(rpc->task);
        if (request.status == 200 &&
            secret_open(key, buf_bytes(sealed), buf_bytes(&request.answer), answer))
            return relay(rpc, buf_bytes(answer));
        warn(worker, &request);
        worker->jobs.index_next = other + 1;
    }
    return rpc_fail(rpc, FAULT_NOLEADER, "no server with a search index is responding: try again");
}

/* ---- the front-end with an index ----
 *
 * This is not a regular route (chatd/rpc/rpc.h), because routes are rate-limited by client address,
 * and here one address searches for many users. Each search counts against its user's limit
 * instead. */

struct serving {
    struct worker *worker;
    struct request *request;
    struct client_query key;
    struct internal_request internal;
    struct buf sealed;
};

/* Returns the shared key from the query's result, or an empty slice if no key exists yet. */
static struct slice key_of(const struct client_query *query)
{
    return find_item(buf_bytes(&query->query.rows), slice_str(INDEX_KEY)).value;
}

static void serving_end(struct serving *serving, int status, struct slice body)
{
    request_reply(serving->request, status, "application/octet-stream", body);
    buf_free(&serving->key.query.rows);
    buf_free(&serving->sealed);
    free(serving);
}

static void found(struct internal_request *internal, const struct reply *reply)
{
    struct serving *serving = CONTAINER_OF(internal, struct serving, internal);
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
    serving->internal.done = found;
    if (err != 0 && err != ERR_NO_STREAM)
        serving_end(serving, 503, slice_str(""));
    else if (!ours || r.failed)
        serving_end(serving, 403, slice_str(""));
    else if (serving->worker->front->index == NULL)
        serving_end(serving, 409, slice_str("that front-end has no index = FOLDER setting"));
    else if (age_ms > CLOCK_SKEW_MS_MAX || age_ms < -CLOCK_SKEW_MS_MAX)
        serving_end(serving, 409, slice_str("the clocks of the two front-ends differ by minutes"));
    else
        internal_request_run(serving->worker, &serving->internal, user, "find",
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
    serving->key = (struct client_query){
        .query = query_attributes(slice_str(INDEX_STREAM), slice_str(INDEX_KEY), 1), .done = serve};
    client_query(worker->client, &serving->key);
    return true;
}
