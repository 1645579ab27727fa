/* chatd/notify/service.c -- see service.h.
 *
 * Invariant: a service is in services->ring exactly when its queue is not empty and it has fewer
 * than SERVICE_IN_FLIGHT_MAX requests in flight. */
#include "chatd/notify/service.h"

#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "raft/http/url.h"

struct service {
    UT_hash_handle hh;
    struct service *prev, *next; /* Links in services->ring. */
    bool in_ring;
    struct service_link *queue;
    unsigned uses, in_flight_count;
    bool unanswered;
    /* When a request to the service last ended, or the service stopped being idle. */
    uint64_t last_activity_ms;
    char name[1 + URL_HOST_BYTES]; /* A digit for the provider, followed by the host name. */
};

static void update_ring(struct services *all, struct service *service)
{
    bool ready = service->queue != NULL && service->in_flight_count < SERVICE_IN_FLIGHT_MAX;
    if (service->in_ring == ready) return;
    service->in_ring = ready;
    if (ready)
        DL_APPEND(all->ring, service);
    else
        DL_DELETE(all->ring, service);
}

static bool service_idle(const struct service *service)
{
    return service->queue == NULL && service->in_flight_count == 0;
}

void service_join(struct services *all, struct service_link *place, enum notification_channel way,
                  const char *url)
{
    char name[1 + URL_HOST_BYTES] = {(char)('0' + way)};
    if (!url_host(url, "http", name + 1)) name[1] = '\0';
    HASH_FIND_STR(all->by_name, name, place->service);
    if (place->service == NULL) {
        place->service = mem_zero(sizeof(*place->service));
        memcpy(place->service->name, name, sizeof(name));
        HASH_ADD_STR(all->by_name, name, place->service);
    }
    place->service->uses++;
}

void service_leave(struct services *all, struct service_link *place)
{
    if (--place->service->uses > 0) return;
    CHECK(service_idle(place->service));
    HASH_DEL(all->by_name, place->service);
    free(place->service);
}

void service_queue(struct services *all, struct service_link *place, uint64_t now_ms)
{
    if (service_idle(place->service)) place->service->last_activity_ms = now_ms;
    DL_APPEND(place->service->queue, place);
    update_ring(all, place->service);
}

void service_cancel(struct services *all, struct service_link *place)
{
    DL_DELETE(place->service->queue, place);
    update_ring(all, place->service);
}

struct service_link *service_next(struct services *all)
{
    struct service *service = all->ring;
    if (service == NULL) return NULL;
    struct service_link *place = service->queue;
    DL_DELETE(all->ring, service);
    service->in_ring = false;
    service->in_flight_count++;
    /* Dequeue the delivery. If the service can start another request, this also puts it back at the
     * end of the ring. */
    service_cancel(all, place);
    return place;
}

void service_release_slot(struct services *all, struct service_link *place)
{
    place->service->in_flight_count--;
    update_ring(all, place->service);
}

void service_ended(struct services *all, struct service_link *place, bool answered, uint64_t now_ms)
{
    place->service->unanswered = !answered;
    place->service->last_activity_ms = now_ms;
    service_release_slot(all, place);
}

bool service_down(const struct service_link *place, uint64_t now_ms)
{
    const struct service *service = place->service;
    return service->unanswered ||
           (!service_idle(service) && now_ms - service->last_activity_ms >= SERVICE_SILENT_MS);
}
