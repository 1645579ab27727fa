/* jepsen/year/waits.h -- how long those who talk in the rooms wait, in one span of time after the
 * other.
 *
 * A message waits from its first attempt to its acknowledgement, through refusals and lost
 * connections. A silence is the time between two acknowledgements in one room.
 * Thread: the env's loop. Memory: 8 bytes for each message of the present span. */
#ifndef JEPSEN_YEAR_WAITS_H_
#define JEPSEN_YEAR_WAITS_H_

#include "jepsen/load/rooms.h"

struct waits; /* Opaque. Made by waits_open, freed by waits_close. */

struct waited {
    size_t count; /* Messages that were acknowledged. */
    int64_t p99_ns, silence_ns;
};

/* rooms: are made. The first span begins. load: borrowed until waits_close. */
struct waits *waits_open(struct load *load, const struct rooms *rooms);
void waits_close(struct waits *waits);

/* Each room has acknowledged a message that was first said after this time. */
bool waits_served(const struct waits *waits, int64_t after_ns);
uint64_t waits_count(const struct waits *waits,
                     unsigned room);           /* Acknowledged since the first span. */
struct waited waits_take(struct waits *waits); /* The span ends, and the next begins. */

#endif /* JEPSEN_YEAR_WAITS_H_ */
