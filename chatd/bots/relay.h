/* chatd/bots/relay.h -- outgoing webhooks: what happens in a group is posted to an address.
 *
 * Each is a bot of the group, so members see who reads there, and taking it out ends it. Its
 * events go one by one in their order, each until a 2xx answers it: at least once, with an id that
 * tells doubles. Of all front-ends the one that holds its lease does so; the others take over when
 * that runs out.
 * Format:  attributes of the stream "hooks": "o/<bot>" (struct relay_to), "w/<bot>" how far it is:
 *          u64 who has the lease, u64 until when, varint the last event that was taken, u64 since
 *          when nothing is; times in milliseconds.
 *          Requests are those of Standard Webhooks: webhook-id, -timestamp, -signature.
 * Thread:  the worker's. Bounds: RELAYS_MAX; RELAY_GIVE_UP_MS for one event.
 * Tests:   hooks_test */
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

struct relay_to {
    struct slice chat, url, secret; /* secret: of secret_sign. */
    seq_t from;                     /* Events behind it. */
};
void relay_encode(const struct relay_to *to, struct buf *out);
/* Borrows from value. ERR_CORRUPT. */
MUST_CHECK int relay_decode(struct slice value, struct relay_to *out);

extern const struct job RELAY_JOB; /* chatd/worker.h */

#endif /* CHATD_BOTS_RELAY_H_ */
