/* raft/wire/window.h -- limits how many bytes of a bulk transfer may be in flight.
 *
 * A high-latency link needs a large window, but on a low-bandwidth link the same window only builds
 * a queue in which other requests wait. So the window follows the delay, as in FAST TCP and LEDBAT:
 * it grows while response times stay close to the fastest seen, and shrinks when they rise.
 *
 * The window starts at size 0. Callers therefore send a small fixed amount unconditionally, which
 * is enough within a data center, and call window_has_room before sending more.
 *
 * If one transfer has built up a queue, a second would mistake the queuing delay for the base
 * latency, and both windows would keep growing. To prevent that, all windows reset together, at
 * multiples of WINDOW_PERIOD_MS on the wall clock. Wrong clocks affect only speed.
 *
 * Owns: nothing. A zeroed struct is an empty window. Thread: the event loop's. Tests:
 * window_test. */
#ifndef RAFT_WIRE_WINDOW_H_
#define RAFT_WIRE_WINDOW_H_

#include "log/env/env.h"

enum {
    WINDOW_BYTES_MAX = 5 * 1024 * 1024, /* Stays below a connection's limit of 8 MiB. */
    WINDOW_PERIOD_MS = 30000,
    /* The usual `slack_percent`. A transfer may lengthen the round trip by this percentage. */
    WINDOW_SLACK_PERCENT = 25,
};

/* Callers may read the fields, but not change them. */
struct window {
    size_t in_flight_bytes;
    size_t size_bytes;
    size_t peak_bytes; /* The highest in_flight_bytes in this period. */
    uint64_t base_us;  /* The response time without queuing, or 0 if unknown. */
    bool base_stale;   /* base_us was measured in an earlier period. */
    bool settled;      /* A response was late in this period, so the window grows more slowly. */
    int64_t period;
};

/* A request in flight. All fields are private. A zeroed ticket stands for no request. */
struct window_ticket {
    uint64_t sent_us;
    uint32_t bytes;
    bool alone; /* Nothing else was in flight when the request was sent. */
};

bool window_has_room(struct window *window, struct env *env, size_t bytes);
/* Record a request that sends or fetches `bytes` bytes, even if the window is full. */
struct window_ticket window_send(struct window *window, struct env *env, size_t bytes);
/* Adjust the window when a request succeeds. Call this immediately, and before window_release. */
void window_measure(struct window *window, struct env *env, const struct window_ticket *ticket,
                    unsigned slack_percent);
/* Stop counting a request as in flight. This zeroes the ticket, so a second call does nothing. */
void window_release(struct window *window, struct window_ticket *ticket);

#endif /* RAFT_WIRE_WINDOW_H_ */
