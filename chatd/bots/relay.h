/* chatd/bots/relay.h -- outgoing webhooks, which post the events of a group to a URL.
 *
 * Each webhook is a bot in the group, so members can see that it reads their messages. Removing the
 * bot deletes the webhook. Events are posted one at a time and in order, and each is retried until
 * the server responds with 2xx, however long that takes. Only 410 ends the webhook. Delivery is at
 * least once, with an id that identifies duplicates (chatd/bots/signature.h). Only the front-end
 * that holds the webhook's lease delivers events, and raft/client/assignment.h decides which
 * front-end should take the lease.
 *
 * Format: HOOKS_TARGET is a struct relay_target. HOOKS_PROGRESS has the lease's holder (u64), its
 *         expiry (u64), the last delivered event (varint), when deliveries began to fail (u64), and
 *         from version 0.6 the HTTP status of the last failure (varint).
 * Thread: the worker's.
 * Bounds: RELAYS_MAX webhooks, each with at most one task. The undelivered events stay in the
 *         group's log, so a webhook that is behind costs only its position.
 * Tests:  hooks_test, web_bolt_test. */
#ifndef CHATD_BOTS_RELAY_H_
#define CHATD_BOTS_RELAY_H_

#include <jansson.h>

#include "chatd/db/schema.h"
#include "log/base/codec.h"

struct job;
struct task;

enum {
    RELAYS_MAX = 200,
    RELAY_URL_BYTES_MAX = 1000,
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

/* Whether `user` can be the webhook's owner without learning more from its server than from the
 * group. A webhook is suspended while its owner cannot. */
MUST_CHECK int relay_may_own(struct task *task, const struct relay_target *to, struct slice user,
                             bool *may);

struct relay_progress {
    uint64_t holder;
    int64_t until_ms;
    seq_t done;
    int64_t failing_ms; /* When deliveries began to fail, or 0. */
    unsigned status;    /* The HTTP status of the last failure, or 0 if there was no response. */
};
void relay_progress_encode(const struct relay_progress *progress, struct buf *out);
MUST_CHECK int relay_progress_decode(struct slice value, struct relay_progress *out);

/* Find the webhooks whose deliveries have been failing for at least `for_ms`. *out is in the task's
 * memory, and maps each webhook's id to {bot, since_ms, status}. It also has the failing Slack apps
 * (apps/app_status.h). */
MUST_CHECK int relays_failing(struct task *task, int64_t for_ms, json_t **out);

extern const struct job RELAY_JOB; /* The background job that delivers events (chatd/worker.h). */

#endif /* CHATD_BOTS_RELAY_H_ */
