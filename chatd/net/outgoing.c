/* chatd/net/outgoing.c -- see outgoing.h. Calls outgoing_transfer.c.
 *
 * Each host has a queue. A host is ready if it has queued requests and is below its concurrency
 * limit. The ready hosts form a ring, and are served round-robin.
 *
 * Transfers run in a job on a separate thread. The job ends whenever a request finishes, and the
 * event loop resubmits it if other requests are in flight.
 * Invariant: a host is in the ring if and only if host_ready is true. */
#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "chatd/net/outgoing_impl.h"
#include "raft/http/url.h"

struct host {
    UT_hash_handle hh; /* In outgoing->hosts, keyed by `name`. */
    struct transfer *waiting;
    unsigned open_count, in_flight_count;
    bool in_ring;
    struct host *prev, *next; /* Links in outgoing->ring. */
    char name[URL_HOST_BYTES];
};

struct outgoing {
    struct env *env;
    struct env_lane *lane;
    struct env_work work;
    bool working; /* `work` has been submitted to the thread. */
    bool stopped;
    struct transfer_pool *pool;
    struct host *hosts, *ring;
    unsigned open_count, in_flight_count;
};

static bool host_ready(const struct host *host)
{
    return host->waiting != NULL && host->in_flight_count < OUTGOING_HOST_IN_FLIGHT_MAX;
}

static void update_ring(struct outgoing *outgoing, struct host *host)
{
    if (host->in_ring == host_ready(host)) return;
    host->in_ring = !host->in_ring;
    if (host->in_ring)
        DL_APPEND(outgoing->ring, host);
    else
        DL_DELETE(outgoing->ring, host);
}

static void begin(struct outgoing *outgoing)
{
    while (outgoing->ring != NULL && outgoing->in_flight_count < OUTGOING_IN_FLIGHT_MAX) {
        struct host *host = outgoing->ring;
        struct transfer *transfer = host->waiting;
        DL_DELETE(host->waiting, transfer);
        DL_DELETE(outgoing->ring, host);
        host->in_ring = false;
        host->in_flight_count++;
        outgoing->in_flight_count++;
        update_ring(outgoing, host);
        transfer_pool_add(outgoing->pool, transfer);
    }
    if (outgoing->working || outgoing->in_flight_count == 0) return;
    outgoing->working = true;
    env_work_submit(outgoing->env, outgoing->lane, &outgoing->work);
}

/* Hand the finished request back to its owner. */
static void finish_request(struct outgoing *outgoing, struct transfer *transfer)
{
    struct outgoing_request *request = transfer->request;
    struct host *host = transfer->host;
    outgoing->open_count--;
    if (--host->open_count == 0) {
        HASH_DEL(outgoing->hosts, host);
        free(host);
    } else {
        update_ring(outgoing, host);
    }
    free(transfer);
    request->done(request);
}

static void collect_finished(struct outgoing *outgoing)
{
    struct transfer *ended = transfer_pool_collect(outgoing->pool), *transfer, *after;
    DL_FOREACH_SAFE(ended, transfer, after)
    {
        DL_DELETE(ended, transfer);
        outgoing->in_flight_count--;
        transfer->host->in_flight_count--;
        finish_request(outgoing, transfer);
    }
}

static void work_run(struct env_work *work)
{
    transfer_pool_run(CONTAINER_OF(work, struct outgoing, work)->pool);
}

static void work_done(struct env_work *work)
{
    struct outgoing *outgoing = CONTAINER_OF(work, struct outgoing, work);
    collect_finished(outgoing);
    outgoing->working = false;
    begin(outgoing);
}

static void clear_results(struct outgoing_request *request)
{
    request->status = -1;
    request->answer = (struct buf){0};
    request->why[0] = request->type[0] = '\0';
}

int outgoing_submit(struct outgoing *outgoing, struct outgoing_request *request)
{
    char name[URL_HOST_BYTES];
    struct host *host;
    if (outgoing == NULL || outgoing->stopped) return ERR_CANCELED;
    if (!url_host(request->url, "http", name)) return ERR_INVAL;
    if (request->body.len > (request->bytes_max > 0 ? request->bytes_max : OUTGOING_BYTES_MAX))
        return ERR_TOO_BIG;
    HASH_FIND_STR(outgoing->hosts, name, host);
    if (outgoing->open_count == OUTGOING_MAX ||
        (host != NULL && host->open_count == OUTGOING_HOST_MAX))
        return ERR_BUSY;
    if (host == NULL) {
        host = mem_zero(sizeof(*host));
        memcpy(host->name, name, sizeof(name));
        HASH_ADD_STR(outgoing->hosts, name, host);
    }
    struct transfer *transfer = mem_zero(sizeof(*transfer));
    transfer->request = request;
    transfer->host = host;
    clear_results(request);
    outgoing->open_count++;
    host->open_count++;
    DL_APPEND(host->waiting, transfer);
    update_ring(outgoing, host);
    if (outgoing->lane == NULL) outgoing->lane = env_lane_create(outgoing->env, "outgoing");
    begin(outgoing);
    return 0;
}

struct outgoing *outgoing_create(struct env *env)
{
    struct outgoing *outgoing = mem_zero(sizeof(*outgoing));
    outgoing->env = env;
    outgoing->pool = transfer_pool_create();
    outgoing->work = (struct env_work){.work = work_run, .done = work_done};
    return outgoing;
}

void outgoing_destroy(struct outgoing *outgoing)
{
    struct host *host, *next_host;
    struct transfer *waiting = NULL, *transfer, *after;
    if (outgoing == NULL) return;
    outgoing->stopped = true;
    transfer_pool_stop(outgoing->pool);
    if (outgoing->lane != NULL) env_lane_destroy(outgoing->env, outgoing->lane);
    collect_finished(outgoing);
    HASH_ITER(hh, outgoing->hosts, host, next_host)
    {
        DL_CONCAT(waiting, host->waiting);
        host->waiting = NULL;
        update_ring(outgoing, host);
    }
    DL_FOREACH_SAFE(waiting, transfer, after)
    {
        snprintf(transfer->request->why, OUTGOING_WHY_BYTES, "%s", OUTGOING_SHUTDOWN);
        finish_request(outgoing, transfer);
    }
    transfer_pool_destroy(outgoing->pool);
    free(outgoing);
}

static void fetched(struct outgoing_request *request)
{
    task_wake(request->task, 0);
}

int outgoing_fetch(struct task *task, struct outgoing *outgoing, struct outgoing_request *request)
{
    request->done = fetched;
    request->task = task;
    int err = outgoing_submit(outgoing, request);
    if (err != 0) return err;
    (void)task_wait(task);
    *task_buf(task) = request->answer;
    return 0;
}

void outgoing_perform(struct outgoing_request *request)
{
    char host[URL_HOST_BYTES];
    clear_results(request);
    if (!url_host(request->url, "http", host)) {
        snprintf(request->why, sizeof(request->why), "the URL is not a valid HTTP or HTTPS URL");
        return;
    }
    struct transfer transfer = {.request = request};
    struct transfer_pool *pool = transfer_pool_create();
    transfer_pool_add(pool, &transfer);
    transfer_pool_run(pool);
    CHECK(transfer_pool_collect(pool) == &transfer);
    transfer_pool_destroy(pool);
}
