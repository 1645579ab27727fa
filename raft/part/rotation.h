/* raft/part/rotation.h -- lets a node's partitions take turns at a shared resource.
 *
 * A member that finds the resource exhausted, or others waiting for it, joins the end of a queue.
 * When there is room again, the members are resumed in order, so none of them starves.
 *
 * Owns: nothing. Borrows: the waiting members. Thread: the loop's. */
#ifndef RAFT_PART_ROTATION_H_
#define RAFT_PART_ROTATION_H_

#include "log/env/env.h"

struct rotation_member {
    /* Set by the owner. Runs when the member's next rotation_admit will succeed. */
    void (*resume)(struct rotation_member *member);
    struct rotation *rotation;           /* Private: where it waits, or NULL. */
    struct rotation_member *next, *prev; /* Private. */
};

struct rotation {
    struct env *env; /* Read-only. The other fields are private. */
    bool (*has_room)(struct rotation *rotation);
    struct rotation_member *first, *last;
    struct rotation_member *resumed; /* It may pass the queue once. */
    struct env_task task;
};

void rotation_init(struct rotation *rotation, struct env *env,
                   bool (*has_room)(struct rotation *rotation));
/* Return whether the member may use the resource now. If not, it waits and is resumed later. */
MUST_CHECK bool rotation_admit(struct rotation *rotation, struct rotation_member *member);
/* Report that there may be room again. Members are resumed at the end of this turn of the loop. */
void rotation_wake(struct rotation *rotation);
/* Stop waiting, if the member is. A rotation without waiting members needs no cleanup. */
void rotation_leave(struct rotation_member *member);

#endif /* RAFT_PART_ROTATION_H_ */
