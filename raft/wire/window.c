/* raft/wire/window.c -- see window.h. */
#include "raft/wire/window.h"

static void period_check(struct window *window, struct env *env)
{
    int64_t period = env_wall_ms(env) / WINDOW_PERIOD_MS;
    if (period == window->period) return;
    window->period = period;
    window->size_bytes = window->peak_bytes = 0;
    window->base_stale = true;
    window->settled = false;
}

bool window_has_room(struct window *window, struct env *env, size_t bytes)
{
    period_check(window, env);
    return window->in_flight_bytes + bytes <= window->size_bytes;
}

struct window_ticket window_send(struct window *window, struct env *env, size_t bytes)
{
    CHECK(bytes <= UINT32_MAX);
    struct window_ticket ticket = {env_now_us(env), (uint32_t)bytes, window->in_flight_bytes == 0};
    period_check(window, env);
    window->in_flight_bytes += bytes;
    if (window->peak_bytes < window->in_flight_bytes) window->peak_bytes = window->in_flight_bytes;
    return ticket;
}

/* Update the base latency. Any request can lower it. A request can raise it only if the value is
 * from an earlier period and no other request was in flight. */
static void base_update(struct window *window, const struct window_ticket *ticket, uint64_t took_us)
{
    bool replaces = window->base_us == 0 || (window->base_stale && ticket->alone);
    if (replaces) window->base_stale = false;
    if (replaces || took_us < window->base_us) window->base_us = took_us;
}

/* Each response adjusts the window a little. Over one round trip, these adjustments multiply its
 * size by target_us / took_us.
 *
 * As in TCP's slow start, the window grows twice as fast at first. This phase ends when a response
 * takes longer than target_us. The window never more than doubles in one round trip. */
void window_measure(struct window *window, struct env *env, const struct window_ticket *ticket,
                    unsigned slack_percent)
{
    period_check(window, env);
    /* After a periodic reset, ignore responses until a new request has been sent. The older
     * requests were delayed by the previous period's queue. */
    if (ticket->bytes == 0 || window->peak_bytes == 0) return;
    uint64_t took_us = env_now_us(env) - ticket->sent_us + 1;
    base_update(window, ticket, took_us);
    uint64_t target_us = window->base_us + window->base_us * slack_percent / 100;
    size_t size = window->size_bytes;
    if (took_us > target_us) {
        size_t less = ticket->bytes * (took_us - target_us) / took_us;
        window->settled = true;
        window->size_bytes = less < size ? size - less : 0;
        return;
    }
    if (size < window->in_flight_bytes) size = window->in_flight_bytes;
    size_t more = (window->settled ? 1u : 2u) * (target_us - took_us) * ticket->bytes / took_us;
    size += more < ticket->bytes ? more : ticket->bytes;
    /* Limit the window to twice its peak use, because unused capacity has not been tested. */
    size_t limit = 2 * window->peak_bytes;
    if (limit > WINDOW_BYTES_MAX) limit = WINDOW_BYTES_MAX;
    window->size_bytes = size < limit ? size : limit;
}

void window_release(struct window *window, struct window_ticket *ticket)
{
    CHECK(window->in_flight_bytes >= ticket->bytes);
    window->in_flight_bytes -= ticket->bytes;
    *ticket = (struct window_ticket){0};
}
