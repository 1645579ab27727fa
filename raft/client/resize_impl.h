/* raft/client/resize_impl.h -- the next step of client_resize, decided from a roll call.
 *
 * Thread: any; it asks nobody. */
#ifndef RAFT_CLIENT_RESIZE_IMPL_H_
#define RAFT_CLIENT_RESIZE_IMPL_H_

#include "raft/client/resize.h"
#include "raft/client/roll.h"

struct resize_step {
    enum { RESIZE_WAIT, RESIZE_PUT_MAP, RESIZE_GIVE_MAP } act;
    unsigned to; /* RESIZE_GIVE_MAP: a place in req->at. */
    char why[ROLL_WHY_BYTES];
};

/* ---- resize.c ---- */

/* The first req->count answers of roll are those from req->at, when nodes are added. roll->map is
 * the map to put or to give afterwards. Sets req's answers; errors as client_resize has them. */
MUST_CHECK int resize_decide(struct roll *roll, struct client_resize *req,
                             struct resize_step *step);
/* Put the words into step->why; gives err back. */
PRINTF_LIKE(3, 4) int resize_refuse(struct resize_step *step, int err, const char *format, ...);

/* ---- resize_add.c ---- */

/* Put the nodes at req->at into roll->map, and their numbers into req. *fresh: one of the numbers
 * was not there. step->act: RESIZE_PUT_MAP when the map differs now, or RESIZE_GIVE_MAP when one of
 * them lacks it. */
MUST_CHECK int newcomers_admit(struct roll *roll, struct client_resize *req,
                               struct resize_step *step, bool *fresh);

#endif /* RAFT_CLIENT_RESIZE_IMPL_H_ */
