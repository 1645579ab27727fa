/* chatd/notify/service.h -- the servers that notices go to, each with its own queue. They take
 * turns, so that one that is slow or down delays its own notices alone.
 *
 * A service is a provider at one host. It is there while a notice is for it.
 * Thread: the worker's. Bounds: SERVICE_ASKED_MAX requests to each; the others wait in its queue.
 */
#ifndef CHATD_NOTIFY_SERVICE_H_
#define CHATD_NOTIFY_SERVICE_H_

#include "chatd/notify/notices_stats.h"
#include "log/base/base.h"

enum {
    SERVICE_ASKED_MAX = 64,   /* Twice what is under way to a host: its connection is never idle. */
    SERVICE_SILENT_MS = 1000, /* Without an answer for so long, it counts as down. */
};

struct service;
struct services {
    struct service *by_name;
    struct service *ring; /* Those that have something to ask, and may. */
};

/* A notice's place at its service; embedded in it. Private. */
struct service_place {
    struct service *service;
    struct service_place *prev, *next;
};

/* url: tells the host; empty where the provider has but one. */
void service_join(struct services *all, struct service_place *place, enum notice_way way,
                  const char *url);
void service_leave(struct services *all, struct service_place *place); /* It is in no queue. */

/* It waits for its turn. */
void service_queue(struct services *all, struct service_place *place, uint64_t now_ms);
/* Whose turn it is; it counts as asked until service_ended. NULL: nobody's. */
struct service_place *service_next(struct services *all);
/* answered: false when the server could not be reached, or said nothing in time. */
void service_ended(struct services *all, struct service_place *place, bool answered,
                   uint64_t now_ms);
/* Instead of service_ended: it had its turn, and made no request after all. */
void service_unasked(struct services *all, struct service_place *place);
/* Take it out of its queue, unasked. */
void service_cancel(struct services *all, struct service_place *place);

/* Whether its last request had no answer, or it has been silent while it was asked. */
bool service_down(const struct service_place *place, uint64_t now_ms);

#endif /* CHATD_NOTIFY_SERVICE_H_ */
