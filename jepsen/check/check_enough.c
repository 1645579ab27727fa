/* jepsen/check/check_enough.c -- enough: a run that broke nothing, or in which little happened,
 * proves nothing. What it lacked is said, and no guarantee is called violated. */
#include "jepsen/check/finding.h"

static void lacks(struct verdict *v, const char *what, uint64_t had, uint64_t asked)
{
    judged(v, CHECK_ENOUGH, 1);
    if (had < asked)
        found(v, CHECK_ENOUGH, 0, -1, NULL, 0, "%lu %s; a conclusive run needs at least %lu", had,
              what, asked);
}

/* Each kind of operation that was tried worked at least once. */
static void kinds(struct verdict *v)
{
    static const char *const names[OP_F_COUNT] = {[OP_SEND] = "sends",
                                                  [OP_HIST] = "reads",
                                                  [OP_FOLLOW] = "subscriptions",
                                                  [OP_MARK] = "cursor updates",
                                                  [OP_MARKS] = "cursor reads",
                                                  [OP_ADD] = "member additions",
                                                  [OP_KICK] = "member removals",
                                                  [OP_SET] = "value writes",
                                                  [OP_GET] = "value reads",
                                                  [OP_ERASE] = "erasures",
                                                  [OP_MEMBERS] = "member list reads",
                                                  [OP_UPLOAD] = "key uploads",
                                                  [OP_CLAIM] = "one-time key claims",
                                                  [OP_ENQUEUE] = "to-device messages",
                                                  [OP_RECEIVE] = "key queue reads",
                                                  [OP_ROSTER] = "roster reads",
                                                  [OP_CHANGE_ROSTER] = "roster changes",
                                                  [OP_SEND_ENCRYPTED] = "encrypted sends",
                                                  [OP_CONSUME] = "reads by a shared consumer",
                                                  [OP_COMMIT] = "commits by a shared consumer"};
    uint64_t tried[OP_F_COUNT] = {0}, worked[OP_F_COUNT] = {0};
    for (size_t i = 0; i < v->history->ops_count; i++) {
        const struct op *op = &v->history->ops[i];
        tried[op->f]++;
        worked[op->f] += op->outcome == OP_OK;
    }
    for (int f = 0; f < OP_F_COUNT; f++)
        if (tried[f] > 0) lacks(v, names[f], worked[f], 1);
}

void check_enough(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    const struct limits *limits = &verdict->limits;
    uint64_t sends = 0, unknown = 0, faults = 0, subscribed = 0;
    int64_t first = INT64_MAX, last = 0;
    for (size_t i = 0; i < h->ops_count; i++) {
        const struct op *op = &h->ops[i];
        subscribed += op->f == OP_FOLLOW && op->outcome == OP_OK;
        if (op->f != OP_SEND) continue;
        sends += op->outcome == OP_OK;
        unknown += op->outcome == OP_INFO || op->outcome == OP_OPEN;
        if (op->invoked_ns < first) first = op->invoked_ns;
        if (op->done_ns > last) last = op->done_ns;
    }
    for (size_t i = 0; i < h->faults_count; i++)
        faults += h->faults[i].begins;
    kinds(verdict);
    lacks(verdict, "acknowledged sends", sends, limits->sends);
    lacks(verdict, "faults", faults, limits->faults);
    lacks(verdict, "indeterminate sends", unknown, limits->faults == 0 ? 0 : limits->unknown);
    lacks(verdict, "retries that found an unacknowledged send already stored", verdict->retries,
          limits->faults == 0 ? 0 : limits->retries);
    lacks(verdict, "seconds of load with a reachable majority, too few to check progress",
          verdict->seconds, limits->seconds);
    judged(verdict, CHECK_ENOUGH, 1);
    if (verdict->unread > 0)
        found(verdict, CHECK_ENOUGH, 0, -1, NULL, 0,
              "%lu logs were not read after the run, so they could not be checked for lost writes",
              verdict->unread);
    lacks(verdict, "subscribers that stayed until the end", verdict->followed, subscribed > 0);
    uint64_t seconds = last > first ? (uint64_t)(last - first) / 1000000000 : 0;
    lacks(verdict, "acknowledged sends per second", seconds == 0 ? sends : sends / seconds,
          limits->rate);
}
