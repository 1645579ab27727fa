/* jepsen/sim/load_retry.c -- requests that are retried, copied and late: each takes effect once.
 *
 * The caller has a stream of its own. Each request appends one record, and makes the stream forget
 * its producers, as a deletion does. So the records tell how often a request took effect. */
#include "jepsen/sim/load_impl.h"
#include "log/base/level.h"

enum { DEADLINE_MS = 1500, COPIES_BACK_MAX = 3 };
#define LONG_AGO_MS 1 /* A deadline that has passed, whatever happens to the clocks. */

static void retry_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct asker *asker = CONTAINER_OF(req, struct asker, txn);
    struct retrier *r = &asker->load->retrier;
    (void)after_ms;
    asker_rest(asker);
    if (err != 0) return;
    if (req->expires_ms == LONG_AGO_MS || outcome->status != 0) {
        load_say_wrong(asker->load, "request %llu %s", (unsigned long long)r->sent,
                       outcome->status != 0 ? "failed" : "took effect after its deadline");
        return;
    }
    /* Outcomes expire by the clocks, which may have jumped. */
    bool kept = !outcome->duplicate && outcome->time_ms < r->since_ms + REQUEST_KEEP_MS;
    if (kept && (r->sent <= r->answered || outcome->first != r->last + 1))
        load_say_wrong(asker->load, "request %llu took effect twice", (unsigned long long)r->sent);
    if (!outcome->duplicate && !kept) { /* Begin again, with outcomes that are all fresh. */
        r->since_ms = outcome->time_ms;
        r->oldest = r->answered + 1;
    }
    if (r->sent > r->answered) r->answered = r->sent;
    if (outcome->last > r->last) r->last = outcome->last;
}

/* Send the request that has no answer yet, or a late copy of one that has. */
void retry_ask(struct asker *asker)
{
    struct retrier *r = &asker->load->retrier;
    struct client *client = asker->client->client;
    uint64_t back = 1 + splitmix_below(&asker->chance, COPIES_BACK_MAX);
    bool copy = r->begun == r->answered && r->oldest + back <= r->answered &&
                splitmix_below(&asker->chance, 3) == 0;
    if (client_level(client) < LEVEL_REQUESTS) {
        asker_rest(asker);
        return;
    }
    r->sent = copy ? r->answered + 1 - back : r->answered + 1;
    if (!copy) r->begun = r->sent;
    uint8_t request[REQUEST_BYTES] = {0};
    put_u64(request, r->sent);
    struct txn_record record = {.payload = slice_str("paid")};
    struct txn txn = {.stream = slice_str("r/retries"),
                      .records = &record,
                      .records_count = 1,
                      .forget_producers = INT64_MAX,
                      .request = {request, sizeof(request)}};
    bool late = splitmix_below(&asker->chance, 8) == 0;
    asker->txn =
        (struct client_txn){.txn = &txn,
                            .deadline_ms = DEADLINE_MS,
                            .expires_ms = late ? LONG_AGO_MS : client_time_ms(client) + DEADLINE_MS,
                            .done = retry_done};
    client_txn(client, &asker->txn);
}
