/* chatd/bots/relay.h -- outgoing webhooks, which post the events of a group to a URL.
 *
 * Each webhook is a bot in the group, so members can see that it reads their messages. Removing the
 * bot deletes the webhook. Events are posted one at a time and in order, and each is retried until
 * the server responds with 2xx. Delivery is at least once, with an id that identifies duplicates
 * (chatd/bots/signature.h). Only the front-end that holds the webhook's lease delivers events, and
 * raft/client/assignment.h decides which front-end should take the lease.
 * Format: HOOKS_TARGET is a struct relay_target. HOOKS_PROGRESS has the lease's holder (u64), its
 *         expiry (u64), the last delivered event (varint), and when deliveries began to fail (u64).
 * Thread: the worker's.
 * Bounds: RELAYS_MAX webhooks, each with at most one task. A webhook is deleted after failing for
 *         RELAY_GIVE_UP_MS.
 * Tests:  hooks_test, web_bolt_test. */
#ifndef CHATD_BOTS_RELAY_H_
#define CHATD_BOTS_RELAY_H_

#include "chatd/db/schema.h"
#include "log/base/codec.h"

struct job;

enum {
    RELAYS_MAX = 200,
    RELAY_URL_BYTES_MAX = 1000,
    RELAY_GIVE_UP_MS = 24 * 3600 * 1000,
};

struct relay_target {
    struct slice chat, url;
    /* The key that signs the requests. Its type also selects the request format: ours or Slack's
     * (signature.h). */
    struct slice secret;
    seq_t from; /* Only events after this seq are posted. */
    /* The webhook's bot. It is stored only for Slack's format, because a Slack app's bot can have
     * one webhook per group. In our format, the bot has the same id as the webhook. */
    struct slice bot;
};
void relay_encode(const struct relay_target *to, struct buf *out);
/* Decode a stored webhook. *out points into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int relay_decode(struct slice value, struct relay_target *out);

extern const struct job RELAY_JOB; /* The background job that delivers events (chatd/worker.h). */

#endif /* CHATD_BOTS_RELAY_H_ */
