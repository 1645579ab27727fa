/* chatd/notify/service.h -- a queue of deliveries for each push service. The queues are served
 * round-robin, so a service that is slow or down delays only its own notifications.
 *
 * A service is one host of a provider. Its state exists as long as a delivery uses it.
 * Thread: the worker's. Bounds: SERVICE_IN_FLIGHT_MAX concurrent requests per service. */
#ifndef CHATD_NOTIFY_SERVICE_H_
#define CHATD_NOTIFY_SERVICE_H_

#include "chatd/notify/notices_stats.h"
#include "log/base/base.h"

enum {
    /* Concurrent requests per service: twice OUTGOING_HOST_IN_FLIGHT_MAX, so the connection is
     * never idle. */
    SERVICE_IN_FLIGHT_MAX = 64,
    SERVICE_SILENT_MS = 1000, /* A service that is silent for this long counts as down. */
};

struct service;
struct services {
    struct service *by_name;
    struct service *ring; /* Services that have queued deliveries and may start a request. */
};

/* Links a delivery to its service and into that service's queue. The fields are private. */
struct service_link {
    struct service *service;
    struct service_link *prev, *next;
};

/* Attach a delivery to the service at the host of `url`. Pass "" for a provider with one host. */
void service_join(struct services *all, struct service_link *place, enum notification_channel way,
                  const char *url);
/* Detach a delivery from its service. The delivery must not be queued. */
void service_leave(struct services *all, struct service_link *place);

/* Add the delivery to its service's queue. */
void service_queue(struct services *all, struct service_link *place, uint64_t now_ms);
/* Dequeue the next delivery, or return NULL. It counts as in flight until service_ended. */
struct service_link *service_next(struct services *all);
/* Report a finished request. `answered` is false if the server was unreachable or timed out. */
void service_ended(struct services *all, struct service_link *place, bool answered,
                   uint64_t now_ms);
/* Call this instead of service_ended if no request was sent. */
void service_release_slot(struct services *all, struct service_link *place);
/* Remove the delivery from the queue. */
void service_cancel(struct services *all, struct service_link *place);

/* Whether the service is down: its last request got no response, or it has been silent for
 * SERVICE_SILENT_MS with requests pending. */
bool service_down(const struct service_link *place, uint64_t now_ms);

#endif /* CHATD_NOTIFY_SERVICE_H_ */
