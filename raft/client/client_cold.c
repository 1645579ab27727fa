/* raft/client/client_cold.c -- limits the queries that have to read cold history from the bucket.
 *
 * Every query is first sent with `no_wait`, so that the node responds quickly instead of waiting
 * for the bucket. If the query needs the bucket, it is sent again without that flag. Together,
 * these slow queries may use only half of CLIENT_INFLIGHT_BYTES_MAX. Further slow queries wait in a
 * queue here, so a hung bucket does not delay other requests. */
#include "raft/client/client_impl.h"

enum { COLD_INFLIGHT_BYTES_MAX = CLIENT_INFLIGHT_BYTES_MAX / 2 };

static void admit_waiting(struct client *client)
{
    struct cold_calls *cold = &client->calls.cold;
    for (struct call *call; (call = cold->waiting.first) != NULL;) {
        if (cold->admitted_bytes + call->cost > COLD_INFLIGHT_BYTES_MAX) return;
        cold->admitted_bytes += call->cost;
        call->answers.cold = COLD_ADMITTED;
        route_again(call);
    }
}

bool cold_call_retry(struct call *call)
{
    if (call->answers.cold != COLD_UNTRIED) return false;
    wire_query_allow_wait(&call->body);
    call->answers.cold = COLD_WAITING;
    call_wait(call, &call->client->calls.cold.waiting);
    share_leave(call);
    admit_waiting(call->client);
    return true;
}

void cold_call_finished(struct call *call, int err)
{
    struct cold_calls *cold = &call->client->calls.cold;
    if (call->answers.cold != COLD_ADMITTED) return;
    cold->admitted_bytes -= call->cost;
    /* If the bucket is unavailable, fail the queued queries too, since they would only fail
     * later. */
    while (err == ERR_COLD && cold->waiting.first != NULL)
        call_end_later(cold->waiting.first, ERR_COLD, 0);
    if (!call->client->closing) admit_waiting(call->client);
}
