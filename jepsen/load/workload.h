/* jepsen/load/workload.h -- what clients do during a run: one row each.
 *
 * begin -> they ask and are told -> stop -> settled -> end. Rooms (jepsen/load/rooms.h) are there
 * for every workload that reads what others write.
 * Thread: the env's loop; stop, settled and end from outside its callbacks. */
#ifndef JEPSEN_LOAD_WORKLOAD_H_
#define JEPSEN_LOAD_WORKLOAD_H_

#include "jepsen/load/rooms.h"

struct workload {
    const char *name, *help;
    bool talks; /* Wants people to talk in rooms. */
    /* NULL: that talk is all there is to it, and the others are NULL, too. The result is given to
     * them. rooms: lives longer; NULL unless somebody talks. */
    void *(*begin)(struct load *load, struct rooms *rooms);
    void (*stop)(void *work);    /* Nothing new is written. */
    bool (*settled)(void *work); /* Everything has its outcome; who follows has everything. Asked
                                    again and again, once nobody writes any more. */
    void (*end)(void *work);
};

/* The rows, each at the end of its file. */
extern const struct workload WORKLOAD_DIRECT, WORKLOAD_FOLLOW, WORKLOAD_HIST, WORKLOAD_INBOX,
    WORKLOAD_KEYS, WORKLOAD_MARK, WORKLOAD_MEMBER, WORKLOAD_PRESENCE, WORKLOAD_RETRY,
    WORKLOAD_SETTINGS, WORKLOAD_STREAMS, WORKLOAD_TXN;

enum { WORKLOADS = 13 };
extern const struct workload *const WORKLOAD_TABLE[WORKLOADS];

#endif /* JEPSEN_LOAD_WORKLOAD_H_ */
