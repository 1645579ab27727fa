/* chatd/net/outgoing.c -- see outgoing.h. Calls outgoing_transfer.c.
 *
 * Each host has a queue. Hosts that have queued requests and are below their concurrency limit are
 * served round-robin from a ring. The job on the transfer thread ends whenever a request finishes,
 * and is resubmitted as long as other requests are in flight.
 * Invariant: a host is in the ring if and only if host_ready is true. */
#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "chatd/net/outgoing_impl.h"
#include "raft/http/url.h"

struct host {
    UT_hash_handle hh; /* In outgoing->hosts, keyed by `name`. */
    struct errand *waiting;
    unsigned open_count, under_way_count;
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
    struct asker *asker;
    struct host *hosts, *ring;
    unsigned open_count, under_way_count;
};

static bool host_ready(const struct host *host)
{
    return host->waiting != NULL && host->under_way_count < OUTGOING_HOST_IN_FLIGHT_MAX;
}

static void host_place(struct outgoing *outgoing, struct host *host)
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
    while (outgoing->ring != NULL && outgoing->under_way_count < OUTGOING_IN_FLIGHT_MAX) {
        struct host *host = outgoing->ring;
        struct errand *errand = host->waiting;
        DL_DELETE(host->waiting, errand);
        DL_DELETE(outgoing->ring, host);
        host->in_ring = false;
        host->under_way_count++;
        outgoing->under_way_count++;
        host_place(outgoing, host);
        asker_begin(outgoing->asker, errand);
    }
    if (outgoing->working || outgoing->under_way_count == 0) return;
    outgoing->working = true;
    env_work_submit(outgoing->env, outgoing->lane, &outgoing->work);
}

/* Hand the finished request back to its owner. */
static void errand_done(struct outgoing *outgoing, struct errand *errand)
{
    struct outgoing_request *request = errand->request;
    struct host *host = errand->host;
    outgoing->open_count--;
    if (--host->open_count == 0) {
        HASH_DEL(outgoing->hosts, host);
        free(host);
    } else {
        host_place(outgoing, host);
    }
    free(errand);
    request->done(request);
}

static void take_ended(struct outgoing *outgoing)
{
    struct errand *ended = asker_ended(outgoing->asker), *errand, *after;
    DL_FOREACH_SAFE(ended, errand, after)
    {
        DL_DELETE(ended, errand);
        outgoing->under_way_count--;
        errand->host->under_way_count--;
        errand_done(outgoing, errand);
    }
}

static void work_run(struct env_work *work)
{
    asker_run(CONTAINER_OF(work, struct outgoing, work)->asker);
}

static void work_done(struct env_work *work)
{
    struct outgoing *outgoing = CONTAINER_OF(work, struct outgoing, work);
    take_ended(outgoing);
    outgoing->working = false;
    begin(outgoing);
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
    struct errand *errand = mem_zero(sizeof(*errand));
    errand->request = request;
    errand->host = host;
    request->status = -1;
    request->answer = (struct buf){0};
    request->why[0] = request->type[0] = '\0';
    outgoing->open_count++;
    host->open_count++;
    DL_APPEND(host->waiting, errand);
    host_place(outgoing, host);
    if (outgoing->lane == NULL) outgoing->lane = env_lane_create(outgoing->env, "outgoing");
    begin(outgoing);
    return 0;
}

struct outgoing *outgoing_create(struct env *env)
{
    struct outgoing *outgoing = mem_zero(sizeof(*outgoing));
    outgoing->env = env;
    outgoing->asker = asker_create();
    outgoing->work = (struct env_work){.work = work_run, .done = work_done};
    return outgoing;
}

void outgoing_destroy(struct outgoing *outgoing)
{
    struct host *host, *next_host;
    struct errand *waiting = NULL, *errand, *after;
    if (outgoing == NULL) return;
    outgoing->stopped = true;
    asker_stop(outgoing->asker);
    if (outgoing->lane != NULL) env_lane_destroy(outgoing->env, outgoing->lane);
    take_ended(outgoing);
    HASH_ITER(hh, outgoing->hosts, host, next_host)
    {
        DL_CONCAT(waiting, host->waiting);
        host->waiting = NULL;
        host_place(outgoing, host);
    }
    DL_FOREACH_SAFE(waiting, errand, after)
    {
        snprintf(errand->request->why, OUTGOING_WHY_BYTES, "%s", OUTGOING_STOPS);
        errand_done(outgoing, errand);
    }
    asker_destroy(outgoing->asker);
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
