/* jepsen/check/availability.c -- the share of sends that were acknowledged within a second.
 *
 * Each message counts once, however often it was retried. Its latency starts with the first
 * attempt, and ends when any attempt gets a response. A message that was permanently rejected
 * within the second is not counted, because a rejection is not a failure of the cluster. Neither
 * is an append of the streams workload, whose clients pause before each retry. */
#include "jepsen/check/finding.h"

#define SECOND 1000000000

void availability_measure(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    /* Maps a message key to the time of its first send, plus 1 because 0 means absent. */
    struct map first_ns = {0};
    struct map answered = {0};
    for (size_t i = 0; i < h->ops_count; i++) {
        const struct op *op = &h->ops[i];
        bool from_application = op->user == 0 && op->node != 0;
        if (op->f != OP_SEND || from_application) continue;
        uint64_t key = map_pair(op->log, op->send.entries[0].key);
        if (map_get(&first_ns, key) == 0) {
            map_put(&first_ns, key, (uint64_t)op->invoked_ns + 1);
            verdict->sends++;
        }
        bool prompt = op->done_ns - (int64_t)(map_get(&first_ns, key) - 1) <= SECOND;
        if (!send_answered(op) || !prompt || map_get(&answered, key) != 0) continue;
        map_put(&answered, key, 1);
        if (op->outcome == OP_OK)
            verdict->sends_prompt++;
        else
            verdict->sends--;
    }
    map_free(&first_ns);
    map_free(&answered);
}

double verdict_availability(const struct verdict *verdict)
{
    /* Round down, so that 100% means that every send was acknowledged in time. */
    uint64_t per_100k = verdict->sends == 0 ? 0 : verdict->sends_prompt * 100000 / verdict->sends;
    return (double)per_100k / 1000;
}
