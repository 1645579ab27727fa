/* raft/part/scheduler.c -- see scheduler.h.
 *
 * Invariant: while a partition waits, something is pending that wakes its rotation: the refill of
 * the budget, or the release of a ticket. */
#include "raft/part/scheduler.h"

#include "log/base/mutant.h"
#include "raft/wire/background.h"

enum {
    THROTTLE_HOLD_MS = 2000, /* The throttle stays on for this long after an interactive write. */
    /* The window grows while commits are faster than this, or nearly as fast as the fastest. */
    FAST_COMMIT_US = 2000,
    /* See floor_bytes. The minimum takes a node about a millisecond to process. */
    FLOOR_BYTES_MIN = 24 * 1024,
    FLOOR_BYTES_MAX = 256 * 1024,
    FLOOR_BYTES_PER_US = 8,
};

/* ---- the turn budget ---- */

bool turn_budget_exhausted(const struct turn_budget *budget)
{
    return env_timer_started(&budget->refill);
}

static bool budget_has_room(struct rotation *rotation)
{
    return !turn_budget_exhausted(CONTAINER_OF(rotation, struct turn_budget, rotation));
}

void turn_budget_spend(struct turn_budget *budget, uint64_t work, uint64_t limit)
{
    struct env *env = budget->rotation.env;
    uint64_t now_us = env_now_us(env);
    if (budget->turn_us != now_us || MUTANT(turn_unbounded)) budget->spent = 0;
    budget->turn_us = now_us;
    budget->spent += work;
    if (budget->spent >= limit) env_timer_start(env, &budget->refill, 0);
}

static void budget_refill(struct env_timer *timer)
{
    struct turn_budget *budget = CONTAINER_OF(timer, struct turn_budget, refill);
    budget->spent = 0;
    rotation_wake(&budget->rotation);
}

static void budget_init(struct turn_budget *budget, struct env *env)
{
    rotation_init(&budget->rotation, env, budget_has_room);
    env_timer_init(&budget->refill, budget_refill);
}

static void budget_close(struct turn_budget *budget)
{
    if (turn_budget_exhausted(budget)) env_timer_stop(budget->rotation.env, &budget->refill);
}

/* ---- the throttle ---- */

void throttle_observe(struct throttle *throttle, const struct txn *txn)
{
    if (is_interactive_write(txn) && !MUTANT(throttle_off))
        throttle->until_ms = env_now_ms(throttle->rotation.env) + THROTTLE_HOLD_MS;
}

bool throttle_is_on(const struct throttle *throttle)
{
    return env_now_ms(throttle->rotation.env) < throttle->until_ms;
}

/* With less than this in flight, another entry may follow even if the window is closed. It grows
 * with the time of the fastest commit, because the jitter of slow disks keeps the window closed. */
static size_t floor_bytes(const struct throttle *throttle)
{
    uint64_t bytes = throttle->window.base_us * FLOOR_BYTES_PER_US;
    if (bytes > FLOOR_BYTES_MAX) return FLOOR_BYTES_MAX;
    return bytes > FLOOR_BYTES_MIN ? bytes : FLOOR_BYTES_MIN;
}

static bool throttle_has_room(struct rotation *rotation)
{
    struct throttle *throttle = CONTAINER_OF(rotation, struct throttle, rotation);
    struct window *window = &throttle->window;
    if (!throttle_is_on(throttle) || window->in_flight_bytes == 0) return true;
    bool fits = window_has_room(window, rotation->env, FLOOR_BYTES_MIN);
    /* Once per period, one entry goes by itself, to learn whether commits have become slower. */
    return !window->base_stale && (fits || window->in_flight_bytes < floor_bytes(throttle));
}

size_t throttle_entry_bytes(const struct throttle *throttle)
{
    if (!throttle_is_on(throttle)) return ENTRY_BYTES_MAX;
    size_t bytes = throttle->window.size_bytes / 2;
    return bytes > floor_bytes(throttle) ? bytes : floor_bytes(throttle);
}

struct window_ticket throttle_send(struct throttle *throttle, size_t bytes)
{
    if (!throttle_is_on(throttle)) return (struct window_ticket){0};
    return window_send(&throttle->window, throttle->rotation.env, bytes);
}

void throttle_measure(struct throttle *throttle, const struct window_ticket *ticket)
{
    if (ticket->bytes == 0) return;
    uint64_t base_us = throttle->window.base_us;
    uint64_t fast_percent = base_us == 0 ? 0 : 100 * (uint64_t)FAST_COMMIT_US / base_us;
    unsigned slack_percent = WINDOW_SLACK_PERCENT;
    if (fast_percent > 100 + slack_percent) slack_percent = (unsigned)fast_percent - 100;
    window_measure(&throttle->window, throttle->rotation.env, ticket, slack_percent);
}

void throttle_release(struct throttle *throttle, struct window_ticket *ticket)
{
    window_release(&throttle->window, ticket);
    rotation_wake(&throttle->rotation);
}

/* ---- setup ---- */

void part_scheduler_init(struct part_scheduler *scheduler, struct env *env)
{
    *scheduler = (struct part_scheduler){0};
    budget_init(&scheduler->short_queues, env);
    budget_init(&scheduler->long_queues, env);
    rotation_init(&scheduler->throttle.rotation, env, throttle_has_room);
}

void part_scheduler_close(struct part_scheduler *scheduler)
{
    budget_close(&scheduler->short_queues);
    budget_close(&scheduler->long_queues);
}
