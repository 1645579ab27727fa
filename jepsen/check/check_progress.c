/* jepsen/check/check_progress.c -- progress: clients that can reach a majority get on.
 *
 * A second counts when the load ran through all of it and a majority could be reached; after one
 * came back there is a while for elections (limits.recover_s). In nearly all that count something
 * must be acknowledged. Of too few of them (limits.seconds) nothing is said; check_enough.c tells.
 * A second during all of which the clients themselves stood still says nothing about the cluster.
 */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/check/finding.h"

#define SECOND 1000000000
enum {
    IDLE_PERCENT_MORE = 10, /* With each step of patience: 16 were seen beside 20 busy processes. */
    IDLE_PERCENT_MAX = 50,  /* Whatever the patience. */
    BLAMED_MAX = 3,         /* Kinds of faults that are named. */
};

/* What is known of each second. */
enum { TRIED = 1, SERVED = 2, CUT_OFF = 4 };
struct seconds {
    uint8_t *flags;
    size_t count;
};

static bool is_idle(uint8_t flags)
{
    return flags == TRIED;
}

static void flag(struct seconds *s, int64_t from_ns, int64_t to_ns, uint8_t what)
{
    for (size_t i = (size_t)(from_ns / SECOND); i < s->count && (int64_t)i * SECOND <= to_ns; i++)
        s->flags[i] |= what;
}

static void sends(struct seconds *s, const struct history *h)
{
    int64_t first = INT64_MAX, last = 0;
    for (size_t i = 0; i < h->ops_count; i++) {
        const struct op *op = &h->ops[i];
        if (op->f != OP_SEND) continue;
        if (op->invoked_ns < first) first = op->invoked_ns;
        if (op->invoked_ns > last) last = op->invoked_ns;
        if (op->outcome == OP_OK) flag(s, op->done_ns, op->done_ns, SERVED);
    }
    if (last - first >= 2 * SECOND) flag(s, first + SECOND, last - SECOND, TRIED);
}

static void cuts(struct seconds *s, const struct verdict *v)
{
    const struct history *h = v->history;
    int64_t grace = (int64_t)(v->limits.recover_s * v->limits.patience) * SECOND;
    for (size_t i = 0; i < h->faults_count; i++) {
        int64_t to = i + 1 < h->faults_count ? h->faults[i + 1].time_ns : h->end_ns;
        if (!h->faults[i].reachable) flag(s, h->faults[i].time_ns, to + grace, CUT_OFF);
    }
}

static void stalls(struct seconds *s, const struct history *h)
{
    for (size_t i = 0; i < h->clients.stalls_count; i++) {
        uint64_t from_ns = (uint64_t)h->clients.stalls[i].time_ns;
        uint64_t end = (from_ns + h->clients.stalls[i].for_ns) / SECOND;
        for (uint64_t second = from_ns / SECOND + 1; second < end && second < s->count; second++)
            s->flags[second] |= CUT_OFF;
    }
}

/* ---- what was on when nothing was served ---- */

struct blame {
    name_t name;
    uint64_t seconds;
    size_t next; /* The first second that was not looked at for this one. */
};

static int by_seconds(const void *a, const void *b)
{
    const struct blame *x = a, *y = b;
    return x->seconds > y->seconds ? -1 : x->seconds < y->seconds;
}

static void blame_fault(struct blame *blame, const struct seconds *s, const struct history *h,
                        size_t i)
{
    size_t k = i + 1, second = (size_t)(h->faults[i].time_ns / SECOND);
    while (k < h->faults_count && h->faults[k].id != h->faults[i].id)
        k++;
    int64_t end = (k < h->faults_count ? h->faults[k].time_ns : h->end_ns) + SECOND;
    if (second < blame->next) second = blame->next;
    for (; second < s->count && (int64_t)second * SECOND <= end; second++)
        blame->seconds += is_idle(s->flags[second]);
    blame->next = second;
}

/* " (while roll 24, slow 5)" */
static void blame_text(const struct seconds *s, const struct history *h, char *out, size_t room)
{
    struct blame *blames = mem_zero((h->faults_count + 1) * sizeof(*blames));
    size_t count = 0, used = 0;
    for (size_t i = 0, k; i < h->faults_count; i++) {
        if (!h->faults[i].begins) continue;
        for (k = 0; k < count && blames[k].name != h->faults[i].name; k++)
            continue;
        if (k == count) blames[count++].name = h->faults[i].name;
        blame_fault(&blames[k], s, h, i);
    }
    if (count > 0) qsort(blames, count, sizeof(*blames), by_seconds);
    out[0] = '\0';
    for (size_t i = 0; i < count && i < BLAMED_MAX && blames[i].seconds > 0 && used < room; i++)
        used += (size_t)snprintf(out + used, room - used, "%s%.32s %lu",
                                 i == 0 ? "; seconds by active fault: " : ", ",
                                 history_text(h, blames[i].name), blames[i].seconds);
    free(blames);
}

/* Of the seconds that count, in percent: without progress, at most. */
static uint64_t idle_max(const struct limits *limits)
{
    uint64_t most = 100 - limits->progress_percent + IDLE_PERCENT_MORE * (limits->patience - 1);
    return most < IDLE_PERCENT_MAX ? most : IDLE_PERCENT_MAX;
}

void check_progress(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    size_t count = (size_t)(h->end_ns / SECOND) + 1;
    struct seconds s = {mem_zero(count), count};
    uint64_t asked = 0, idle = 0, most = idle_max(&verdict->limits);
    int64_t first = -1;
    char blame[160];
    sends(&s, h);
    cuts(&s, verdict);
    stalls(&s, h);
    for (size_t i = 0; i < count; i++) {
        asked += (s.flags[i] & (TRIED | CUT_OFF)) == TRIED;
        if (is_idle(s.flags[i]) && idle++ == 0) first = (int64_t)i * SECOND;
    }
    verdict->seconds = asked;
    bool enough = verdict->limits.seconds > 0 && asked >= verdict->limits.seconds;
    if (enough) judged(verdict, CHECK_PROGRESS, asked);
    if (enough && idle * 100 > most * asked) {
        blame_text(&s, h, blame, sizeof(blame));
        found(verdict, CHECK_PROGRESS, 0, first, NULL, 0,
              "nothing was acknowledged in %lu of %lu seconds in which clients could reach a "
              "majority (limit: %lu%%)%s",
              idle, asked, most, blame);
    }
    free(s.flags);
}
