/* jepsen/year/waits.h -- measures send latencies in the workload's chats, one interval at a time.
 *
 * Latency runs from a message's first attempt to its acknowledgment, including any retries and
 * reconnects. `longest_gap_ns` is the longest gap between two acknowledgments in the same chat.
 * Thread: the env's loop. Memory: 8 bytes per message in the current interval. */
#ifndef JEPSEN_YEAR_WAITS_H_
#define JEPSEN_YEAR_WAITS_H_

#include "jepsen/load/rooms.h"

struct waits; /* Opaque. Made by waits_open, freed by waits_close. */

struct waited {
    size_t count; /* The number of acknowledged messages. */
    int64_t p99_ns, longest_gap_ns;
};

/* Start the first interval. The chats must exist. `load` is borrowed until waits_close. */
struct waits *waits_open(struct load *load, const struct rooms *rooms);
void waits_close(struct waits *waits);

/* Whether every chat has acknowledged a message that was first sent after this time. */
bool waits_served(const struct waits *waits, int64_t after_ns);
/* Return how many messages the chat with index `room` has acknowledged in all intervals. */
uint64_t waits_count(const struct waits *waits, unsigned room);
/* Return the statistics of the current interval, and start the next interval. */
struct waited waits_take(struct waits *waits);

#endif /* JEPSEN_YEAR_WAITS_H_ */
