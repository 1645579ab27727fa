/* chatd/keys/fan_out.h -- support for `keys.*` requests that address many users: parsing the list,
 * checking access to each user, and processing several users concurrently.
 *
 * The caller may address any user who is visible to them (chatd/live/visibility.h) or shares an
 * encrypted chat with them. If a user has blocked the caller, keys.query still works, but
 * keys.claim and keys.send work only if the two share an encrypted group.
 * Thread: the worker's. Bounds: the operation must declare POOL_KEYS, which limits how many
 * coroutine stacks one user can occupy. */
#ifndef CHATD_KEYS_FAN_OUT_H_
#define CHATD_KEYS_FAN_OUT_H_

#include "chatd/keys/request.h"

enum { FAN_OUT_USERS_MAX = 256 }; /* Enough for all members of an encrypted group. */

struct target {
    struct rpc *rpc;
    struct slice user;
    const struct value *value; /* The value that the request maps this user's id to. */
    bool visible;
    bool done;
    struct buf *answer; /* The JSON result for this user, or empty to omit the user. */
};

struct fan_out {
    struct target *targets;
    size_t count;
};

/* Parse the request field `field`, an object keyed by user id, into one target per user. */
MUST_CHECK int fan_out_open(struct rpc *rpc, const char *field, struct fan_out *out);
/* Call `work` for each target, on concurrent tasks whose memory is freed after each call. Stops
 * early at the first error, or when the results fill a response. */
MUST_CHECK int fan_out_run(struct rpc *rpc, const struct fan_out *fan_out,
                           int (*work)(struct task *task, void *target));
/* Write the targets' results to the response as the object `field`. Users whose results did not fit
 * are listed in "rest". */
MUST_CHECK int fan_out_reply(struct rpc *rpc, const struct fan_out *fan_out, const char *field);

enum purpose { PURPOSE_QUERY, PURPOSE_CLAIM, PURPOSE_SEND };
enum reachability {
    REACH_REFUSED,
    REACH_GONE, /* The user is erased or, except with PURPOSE_SEND, deactivated. */
    REACH_OPEN,
};
MUST_CHECK int target_reach(struct task *task, const struct target *target, enum purpose purpose,
                            enum reachability *reach);

#endif /* CHATD_KEYS_FAN_OUT_H_ */
