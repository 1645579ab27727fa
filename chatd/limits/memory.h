/* chatd/limits/memory.h -- how a front-end stays within its `memory` setting.
 *
 * The memory is divided among password hashing, the search index and the workers. Each worker
 * reserves part of its share for cached events and file transfers. The rest is for connections:
 * their buffers, and the cached state of their chats and watched users. When connection memory runs
 * out, the worker closes connections of the user who holds the most. If no single user holds much,
 * it refuses new connections instead.
 * Thread: the worker's, except for memory_plan, which any thread may call. */
#ifndef CHATD_LIMITS_MEMORY_H_
#define CHATD_LIMITS_MEMORY_H_

#include "log/env/env.h"

struct front_config;
struct worker;

struct memory_plan {
    unsigned hashes; /* The maximum number of concurrent password hashes in the process. */
    size_t index_bytes;
    size_t files;         /* The maximum number of file descriptors that the process needs. */
    size_t session_bytes; /* The estimated size of an idle connection. */
    /* The remaining fields are limits per worker. */
    size_t events_bytes, connections_bytes;
    unsigned transfers, user_transfers;
};
/* Divide the configured `memory` limit among its uses. */
struct memory_plan memory_plan(const struct front_config *config);

/* Per-worker state. Only memory.c writes it, except where noted. */
struct memory {
    struct memory_plan plan;
    /* The memory that requests hold. request_queue.c, call.c and chat_order.c write this field. */
    size_t requests_bytes;
    unsigned cold_calls; /* Requests that may wait for cold history. live/call.c writes it. */
    struct env_timer check;
    size_t buffered_bytes; /* What the transport held after the last check. */
    bool full; /* New connections are refused: memory is full, and no single user is responsible. */
    uint64_t quiet_ms; /* Warnings are suppressed until this time. */
};

void memory_open(struct worker *worker);  /* Compute the limits, and start enforcing them. */
void memory_close(struct worker *worker); /* Stop the periodic memory check. */
/* Call this after queuing a response. If the queues grow fast, it brings the next check forward. */
void memory_note_response(struct worker *worker);

#endif /* CHATD_LIMITS_MEMORY_H_ */
