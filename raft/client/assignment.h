/* raft/client/assignment.h -- divides background work among the running clients (the members).
 *
 * The members exchange heartbeats as signals on one stream, so nothing is written to disk. Each
 * member then computes the owner of each job independently, by rendezvous hashing. When a member
 * joins or leaves, only its own share of the work moves. A member that dies is dropped within 2.5
 * seconds.
 *
 * Members can briefly disagree, so an assignment is only advisory. Work that must not be done twice
 * still needs a lease or a conditional write.
 *
 * Borrows: the client. Thread: the client's. Tests: grid_assignment_test.
 * Bounds: at most ASSIGNMENT_MEMBERS_MAX members get work. Any others wait for a free slot, and
 * send no heartbeats.
 * Format: a heartbeat is `id` (u64), `round`, `changes_count` and `skills` (varints), and `leaving`
 * (u8). Readers ignore any trailing bytes. */
#ifndef RAFT_CLIENT_ASSIGNMENT_H_
#define RAFT_CLIENT_ASSIGNMENT_H_

#include "raft/client/client.h"
#include "raft/program/list.h"

enum {
    ASSIGNMENT_MEMBERS_MAX = 64,
    /* After taking over from a stuck primary, a standby waits this long before it offers the work
     * back. */
    ASSIGNMENT_STANDBY_HOLD_MS = 60000,
};

/* The owner id of a released lease. Every member id starts with the same 24 bits as this value.
 * That distinguishes members from other clients, which hold leases under fully random ids. */
#define ASSIGNMENT_NOBODY UINT64_C(0xa551600000000000)

enum assignment_role {
    ASSIGNED_PRIMARY, /* This member does the work. */
    ASSIGNED_STANDBY, /* This member takes over if the primary is alive but stuck. */
    ASSIGNED_NONE,
};

struct assignment;

/* Join the group whose heartbeats use `stream`, which is borrowed. Until it hears from other
 * members, the new member is the primary for all work. */
struct assignment *assignment_open(struct client *client, struct slice stream);
/* Announce this member's capabilities, as a bitmap whose meaning the caller defines. */
void assignment_set_skills(struct assignment *assignment, uint32_t skills);
/* Give up all work, before a planned stop. */
void assignment_leave(struct assignment *assignment);
/* Call this after removing all watches and closing all feeds, and before client_destroy. */
void assignment_close(struct assignment *assignment);

/* Return this member's role for the job that `key` identifies. Members that have more of the
 * capability bits in `wanted` are preferred (see assignment_set_skills). */
enum assignment_role assignment_role(const struct assignment *assignment, struct slice key,
                                     uint32_t wanted);
/* Return this member's id, for use as the owner of a lease. */
uint64_t assignment_self(const struct assignment *assignment);
static inline bool assignment_is_member_id(uint64_t id)
{
    return id >> 40 == ASSIGNMENT_NOBODY >> 40;
}
/* Whether a lease with this owner is free: it was released, or its owner's heartbeats stopped. */
bool assignment_gone(const struct assignment *assignment, uint64_t owner);

/* A subscription to changes, embedded by the caller. To cancel it, call
 * list_remove(&watch->link). */
struct assignment_watch {
    /* Called when the result of assignment_role or assignment_gone may have changed. The callback
     * must not remove any watch. */
    void (*changed)(struct assignment_watch *watch);
    struct list link;
};
void assignment_watch(struct assignment *assignment, struct assignment_watch *watch);

/* Like client_feed_open, but the feed runs only while it is assigned to this member. Only the
 * feed's primary and standby make requests. When the assignment changes, the feed's lease is handed
 * over without repeating a batch. If the lease holder dies, another member takes over without
 * waiting for the lease to expire. For `wanted`, see assignment_role. */
struct client_feed *assignment_feed_open(struct assignment *assignment, struct slice name,
                                         part_t part, uint32_t wanted,
                                         const struct feed_handlers *handlers, void *arg);
/* Return how many feed leases this member holds. Only feeds from assignment_feed_open count. */
unsigned assignment_feeds_held(const struct assignment *assignment);

/* ---- for client_feed.c ---- */
struct client *assignment_client(const struct assignment *assignment);
/* Return a counter that increases whenever another member's view of the membership changes. An
 * increase may mean that the other member briefly considered us dead, and took over our leases. */
uint64_t assignment_generation(const struct assignment *assignment);
void assignment_count_feed(struct assignment *assignment, bool held);

#endif /* RAFT_CLIENT_ASSIGNMENT_H_ */
