/* jepsen/sim/retention.c -- see retention.h. */
#include "jepsen/sim/retention.h"

#include "raft/part/keep.h"

#define KEPT_STREAM "retention/kept"
#define BRIEF_STREAM "retention/brief"

enum { DEADLINE_MS = 20000, WAIT_US = 2 * DEADLINE_MS * 1000 };

struct request {
    struct client_txn txn;
    struct client_query query;
    int err;
    bool done;
};

static bool is_done(void *arg)
{
    return ((const struct request *)arg)->done;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct request *request = CONTAINER_OF(txn, struct request, txn);
    (void)after_ms;
    request->err = err != 0 ? err : outcome->status;
    request->done = true;
}

static void query_done(struct client_query *query, int err)
{
    struct request *request = CONTAINER_OF(query, struct request, query);
    request->err = err;
    request->done = true;
}

static void write_record(struct grid *grid, const char *stream, const char *keep_ms)
{
    struct txn_record record = {.payload = slice_str("today")};
    struct txn_set policy = {.key = slice_str(KEEP_MS), .value = slice_str(keep_ms)};
    struct txn txn = {.stream = slice_str(stream),
                      .producer = slice_str("retention"),
                      .n = 1,
                      .records = &record,
                      .records_count = 1,
                      .sets = &policy,
                      .sets_count = 1};
    struct request request = {.txn = {.txn = &txn, .deadline_ms = DEADLINE_MS, .done = txn_done}};
    client_txn(grid->client, &request.txn);
    CHECK(world_run_until(grid->world, is_done, &request, WAIT_US));
    CHECK(request.err == 0);
}

static int read_expired(struct grid *grid, const char *stream, bool *expired)
{
    struct request request = {.query = {.query = {.kind = STORE_HEAD, .stream = slice_str(stream)},
                                        .deadline_ms = DEADLINE_MS,
                                        .done = query_done}};
    client_query(grid->client, &request.query);
    CHECK(world_run_until(grid->world, is_done, &request, WAIT_US));
    *expired = request.query.query.head.first > 1;
    buf_free(&request.query.query.rows);
    return request.err;
}

void retention_begin(struct grid *grid)
{
    write_record(grid, KEPT_STREAM, "2592000000");
    write_record(grid, BRIEF_STREAM, "1");
}

const char *retention_check(struct grid *grid, bool *active)
{
    bool expired;
    if (read_expired(grid, BRIEF_STREAM, active) != 0 ||
        read_expired(grid, KEPT_STREAM, &expired) != 0)
        return "a stream with a retention policy cannot be read";
    return expired ? "a record from today expired early, under a policy of 30 days" : NULL;
}
