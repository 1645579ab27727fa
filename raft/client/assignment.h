/* raft/client/assignment.h -- divides background work among the clients that are running.
 *
 * The members send each other heartbeats, as signals on one stream, so nothing is written to disk.
 * Each member then computes by itself who has a piece of work (rendezvous hashing). When a member
 * joins or leaves, only its share moves. A member that dies is dropped within 2.5 seconds.
 *
 * Members can disagree for a moment, so an assignment is only advice. Work that must not be done
 * twice still needs a lease or a conditional write.
 *
 * Borrows: the client. Thread: the client's. Tests: grid_assignment_test.
 * Bounds:  ASSIGNMENT_MEMBERS_MAX members get work. Further ones stay silent until there is room.
 * Format:  a heartbeat is u64 id, varints round, changes and skills, and u8 leaving. Readers
 *          ignore the rest. */
#ifndef RAFT_CLIENT_ASSIGNMENT_H_
#define RAFT_CLIENT_ASSIGNMENT_H_

#include "raft/client/client.h"
#include "raft/program/list.h"

enum {
    ASSIGNMENT_MEMBERS_MAX = 64,
    /* A standby that took over from a stuck primary offers the work back after this long. */
    ASSIGNMENT_STANDBY_HOLD_MS = 60000,
};

/* The owner of a lease that was released. Every member's id starts with the same 24 bits, which
 * distinguishes it from the random ids of clients that send no heartbeats. */
#define ASSIGNMENT_NOBODY UINT64_C(0xa551600000000000)

enum assignment_role {
    ASSIGNED_PRIMARY, /* This member does the work. */
    ASSIGNED_STANDBY, /* It takes over if the primary is alive but leaves the work undone. */
    ASSIGNED_NONE,
};

struct assignment;

/* Join the members of stream, which is borrowed. Until it hears of others, a member is the primary
 * of everything. */
struct assignment *assignment_open(struct client *client, struct slice stream);
/* Announce what this member is equipped for, as bits that the caller defines. */
void assignment_set_skills(struct assignment *assignment, uint32_t skills);
/* Give up all work, before a planned stop. */
void assignment_leave(struct assignment *assignment);
/* Before client_destroy, and after all watches are removed and all feeds are closed. */
void assignment_close(struct assignment *assignment);

/* This member's role for the work that key names. Members that have more of the wanted skills are
 * preferred. */
enum assignment_role assignment_role(const struct assignment *assignment, struct slice key,
                                     uint32_t wanted);
uint64_t assignment_self(const struct assignment *assignment); /* An id for leases. */
static inline bool assignment_is_member_id(uint64_t id)
{
    return id >> 40 == ASSIGNMENT_NOBODY >> 40;
}
/* Whether a lease with this owner is free: it was released, or its owner's heartbeats stopped. */
bool assignment_gone(const struct assignment *assignment, uint64_t owner);

/* Embedded by the caller, who ends it with list_remove(&watch->link). */
struct assignment_watch {
    /* Roles, or the results of assignment_gone, may have changed. It must not remove a watch. */
    void (*changed)(struct assignment_watch *watch);
    struct list link;
};
void assignment_watch(struct assignment *assignment, struct assignment_watch *watch);

/* Like client_feed_open, but the feed works only while it is assigned to this member, and makes no
 * requests while another member is its standby. A lease moves without repeating a batch when the
 * assignment changes, and at once when its holder is gone. wanted: as for assignment_role. */
struct client_feed *assignment_feed_open(struct assignment *assignment, struct slice name,
                                         part_t part, uint32_t wanted,
                                         const struct feed_handlers *handlers, void *arg);
/* The number of those feeds whose lease this member holds. */
unsigned assignment_feeds_held(const struct assignment *assignment);

/* ---- for client_feed.c ---- */
struct client *assignment_client(const struct assignment *assignment);
/* It grows when another member reports that members came or went. That member may have dropped this
 * one for a while, and taken its leases. */
uint64_t assignment_generation(const struct assignment *assignment);
void assignment_count_feed(struct assignment *assignment, bool held);

#endif /* RAFT_CLIENT_ASSIGNMENT_H_ */
