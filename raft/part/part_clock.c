/* raft/part/part_clock.c -- the time that a partition's entries carry.
 *
 * An entry's time is the median of the voters' clocks, and never less than the entry's before it.
 * Should all clocks be wrong for a second, later entries would carry that time until it comes. So
 * the time that passed since the last entry is measured without them (env_passed_ms), and when
 * they are ahead of it by more than their drift, the entries' time follows them slowly. */
#include <stdlib.h>

#include "raft/part/part_impl.h"

enum {
    CATCH_UP_PACE = 60, /* Seconds a second, at first, when the clocks are ahead. */
    ERROR_MS = 1000,    /* Clocks that differ by less from the time that passed are right. */
    BEHIND_MS_MAX = 3 * 24 * 3600 * 1000, /* A wrong clock may move the trusted time this far. */
};

void clock_begin(struct part *part, index_t last_found)
{
    part->clock.last_found = last_found;
}

static int compare_times(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return x < y ? -1 : x > y;
}

/* The median of the voters' clocks as last heard: one that is wrong moves it no further than to
 * its neighbour. False: none was heard of. */
static bool clocks_median(const struct part *part, int64_t *median)
{
    int64_t times[GATE_MEMBERS_MAX];
    unsigned count = 0, voters_count;
    const uint64_t *voters = lead_voters(part, &voters_count);
    for (unsigned i = 0; i < voters_count; i++) {
        uint8_t flags;
        if (part->host.heard(part->host.arg, voters[i], &times[count], &flags)) count++;
    }
    if (count == 0) return false;
    qsort(times, count, sizeof times[0], compare_times);
    *median = times[(count - 1) / 2];
    return true;
}

int64_t part_clocks_ms(const struct part *part)
{
    int64_t clocks_ms;
    return clocks_median(part, &clocks_ms) ? clocks_ms : env_wall_ms(part->env);
}

static void clock_note(struct part *part, int64_t time_ms)
{
    struct clock *clock = &part->clock;
    if (clock->known && time_ms <= clock->last_ms) return;
    clock->known = true;
    clock->last_ms = time_ms;
    clock->seen_ms = env_passed_ms(part->env);
}

/* The last entry's time and what passed since. */
static int64_t expected_time(const struct clock *clock, uint64_t now_ms)
{
    return clock->last_ms + (int64_t)(now_ms - clock->seen_ms);
}

/* How far the clocks may be from the time that passed since the last entry. */
static int64_t error_max(uint64_t passed_ms)
{
    return ERROR_MS + (int64_t)passed_ms / 1000; /* Clocks drift. */
}

/* A node that was away gets old entries. One that is behind both the expected time and the clocks
 * does not tell what time it is. */
void clock_applied(struct part *part, index_t index)
{
    const struct clock *clock = &part->clock;
    int64_t time_ms = store_facts(part->store)->time_ms, clocks_ms;
    uint64_t now_ms = env_passed_ms(part->env);
    if (index <= clock->last_found) return;
    bool fresh = clock->known &&
                 time_ms >= expected_time(clock, now_ms) - error_max(now_ms - clock->seen_ms);
    if (!fresh) fresh = clocks_median(part, &clocks_ms) && time_ms >= clocks_ms - error_max(0);
    if (fresh) clock_note(part, time_ms);
}

/* The latest time that an entry may carry now. While the clocks are ahead it moves at
 * CATCH_UP_PACE, doubled with each second that they stay there: one second moves it by a minute,
 * and it has caught up nine seconds after a night was missing, or 19 after a year was. */
static int64_t time_max(struct part *part, int64_t clocks_ms)
{
    struct clock *clock = &part->clock;
    if (!clock->known) return clocks_ms; /* Nothing tells how long this node was down. */
    uint64_t now_ms = env_passed_ms(part->env), passed_ms = now_ms - clock->seen_ms;
    int64_t expected_ms = expected_time(clock, now_ms);
    bool was_ahead = clock->ahead;
    clock->ahead = clocks_ms > expected_ms + error_max(passed_ms);
    if (!clock->ahead) return clocks_ms;
    if (!was_ahead) {
        clock->ahead_ms = now_ms;
        return expected_ms;
    }
    uint64_t ahead_s = (now_ms - clock->ahead_ms) / 1000;
    if (ahead_s > 20) ahead_s = 20; /* By then a second moves it by two years. */
    return expected_ms + (int64_t)(passed_ms * CATCH_UP_PACE << ahead_s);
}

int64_t clock_next(struct part *part)
{
    int64_t time_ms = store_facts(part->store)->time_ms, clocks_ms;
    if (clocks_median(part, &clocks_ms)) {
        /* Otherwise, an idle partition would date new records so early that they expire at once. */
        if (clocks_ms < *part->config.trusted_ms - BEHIND_MS_MAX)
            clocks_ms = *part->config.trusted_ms;
        int64_t max_ms = time_max(part, clocks_ms);
        if (clocks_ms > max_ms) clocks_ms = max_ms;
        if (clocks_ms > time_ms) time_ms = clocks_ms;
    }
    clock_note(part, time_ms);
    return time_ms;
}

int64_t clock_now(const struct part *part)
{
    int64_t time_ms = store_facts(part->store)->time_ms, now_ms = time_ms;
    if (part->clock.known)
        now_ms = expected_time(&part->clock, env_passed_ms(part->env));
    else
        (void)clocks_median(part, &now_ms);
    return now_ms > time_ms ? now_ms : time_ms;
}
