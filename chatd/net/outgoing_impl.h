/* chatd/net/outgoing_impl.h -- the interface between the scheduler on the event loop (outgoing.c)
 * and the transfer thread (outgoing_transfer.c).
 *
 * Thread: the transfer thread owns a request from transfer_pool_add until transfer_pool_collect
 * returns it. */
#ifndef CHATD_NET_OUTGOING_IMPL_H_
#define CHATD_NET_OUTGOING_IMPL_H_

#include "chatd/net/outgoing.h"

/* The error message of a canceled request. */
#define OUTGOING_SHUTDOWN "this front-end is shutting down"

/* How a request reaches its server. */
enum route {
    ROUTE_DIRECT,
    ROUTE_LOOKUP, /* The address is being resolved and checked, before the route is chosen. */
    ROUTE_PROXY,
};

/* A queued or running request. */
struct transfer {
    struct outgoing_request *request;
    struct host *host;          /* Used by outgoing.c. */
    void *curl;                 /* The transfer thread owns this and the following fields. */
    struct curl_slist *headers; /* Owned. */
    bool refused;               /* The egress rules rejected an address. */
    enum route route;
    /* An allowed IP address from the DNS lookup (IPv6 in brackets), or "". */
    char address[INET6_ADDRSTRLEN + 2];
    struct curl_slist *connect_to; /* Owned. */
    long spent_ms;                 /* Time spent on the DNS lookup. */
    struct transfer *prev, *next;  /* Links in the current owner's list. */
};

struct transfer_pool;
struct transfer_pool *transfer_pool_create(void);
void transfer_pool_destroy(struct transfer_pool *pool); /* No request may be in flight. */
/* Start a request. Call this on the event loop. */
void transfer_pool_add(struct transfer_pool *pool, struct transfer *transfer);
/* Block until a request finishes, none is in flight, or transfer_pool_stop is called. */
void transfer_pool_run(struct transfer_pool *pool);
/* Make transfer_pool_run return. This is permanent. */
void transfer_pool_stop(struct transfer_pool *pool);
/* Return the finished requests as a utlist, or all requests after transfer_pool_stop. Call this on
 * the event loop while transfer_pool_run is not running. */
struct transfer *transfer_pool_collect(struct transfer_pool *pool);

#endif /* CHATD_NET_OUTGOING_IMPL_H_ */
