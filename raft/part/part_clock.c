/* raft/part/part_clock.c -- timestamps for a partition's entries.
 *
 * An entry's time is the median of the voters' clocks, and never decreases. If all clocks jumped
 * far ahead, even briefly, later entries would be stuck at that future time. To limit the damage,
 * elapsed time is measured independently (env_passed_ms). If the clocks run ahead of elapsed time
 * by more than normal drift, timestamps follow them only gradually. They do not follow clocks that
 * the node doubts at all (raft/node/node_clock.c). */
#include <stdlib.h>

#include "raft/part/part_impl.h"

enum {
    CATCH_UP_RATE = 60, /* Timestamps initially catch up at this multiple of real time. */
    ERROR_MS = 1000,    /* Tolerated difference between the clocks and elapsed time. */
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

/* Get the median of the voters' last reported clocks, which resists a single wrong clock. Returns
 * false if no clock is known. */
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

/* The last entry's time plus the time elapsed since. */
static int64_t expected_time(const struct clock *clock, uint64_t now_ms)
{
    return clock->last_ms + (int64_t)(now_ms - clock->seen_ms);
}

/* Whether expected_time can be used. A backdated entry is no starting point. */
static bool has_expectation(const struct part *part)
{
    const struct backdated *period = &part->config.times->backdated;
    int64_t last_ms = part->clock.last_ms;
    return part->clock.known && (last_ms < period->from_ms || last_ms > period->until_ms);
}

/* Return how far the clocks may differ from the expected time, passed_ms after the last entry. */
static int64_t error_max(uint64_t passed_ms)
{
    return ERROR_MS + (int64_t)passed_ms / 1000; /* Allow 0.1% for clock drift. */
}

/* Use an applied entry's timestamp as the new starting point for expected_time. Skip the entry if
 * it is older than both the expected time and the voters' clocks, as happens while a node catches
 * up. */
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

/* Return the upper limit for a new entry's timestamp. If the voters' clocks jump ahead, the limit
 * follows gradually. It advances at CATCH_UP_RATE times real time, and the rate doubles every
 * second. So it covers a minute in 1 second, 8 hours in 9 seconds, and a year in 19. */
static int64_t time_max(struct part *part, int64_t clocks_ms)
{
    struct clock *clock = &part->clock;
    /* With no recent entry to measure elapsed time from, as after a restart, accept the clocks. */
    if (!has_expectation(part)) return clocks_ms;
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
    if (ahead_s > 20) ahead_s = 20; /* Cap the rate at two years per second. */
    return expected_ms + (int64_t)(passed_ms * CATCH_UP_RATE << ahead_s);
}

/* Return the timestamp that follows last_ms if the clocks say clocks_ms. */
static int64_t time_after(struct part *part, int64_t last_ms, int64_t clocks_ms)
{
    struct time_limits *times = part->config.times;
    bool too_late = clocks_ms > times->believed_max_ms;
    int64_t time_ms =
        too_late || clocks_ms < times->believed_min_ms ? times->fallback_ms : clocks_ms;
    int64_t max_ms = time_max(part, time_ms);
    if (time_ms > max_ms) time_ms = max_ms;
    if (time_ms < last_ms) time_ms = last_ms;
    if (too_late) backdated_merge(&times->backdated, (struct backdated){time_ms, clocks_ms});
    return time_ms;
}

int64_t clock_next(struct part *part)
{
    int64_t time_ms = store_facts(part->store)->time_ms, clocks_ms;
    if (clocks_median(part, &clocks_ms)) time_ms = time_after(part, time_ms, clocks_ms);
    clock_note(part, time_ms);
    return time_ms;
}

int64_t clock_now(const struct part *part)
{
    int64_t time_ms = store_facts(part->store)->time_ms, now_ms = time_ms;
    if (has_expectation(part))
        now_ms = expected_time(&part->clock, env_passed_ms(part->env));
    else
        (void)clocks_median(part, &now_ms);
    return now_ms > time_ms ? now_ms : time_ms;
}
