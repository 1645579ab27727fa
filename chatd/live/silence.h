/* chatd/live/silence.h -- silenced (muted) users, who cannot write to others until a given time.
 *
 * That time is an attribute of the user's stream (USER_SILENCE in chatd/db/schema.h). Each
 * front-end reads it when the user connects, and follows the stream for changes. The restriction
 * ends automatically.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_SILENCE_H_
#define CHATD_LIVE_SILENCE_H_

#include "chatd/proto/error.h"

struct item_view;
struct person;
struct session;

/* Per-user state. Only silence.c writes it. */
struct silence {
    uint64_t version; /* The version of the USER_SILENCE attribute, or 0 if it is not set. */
    int64_t until_ms;
};

/* Update *silence from a changed attribute of the user's stream. Stale versions and keys other than
 * USER_SILENCE are ignored. */
void silence_item(struct silence *silence, const struct item_view *item);

/* If the user is currently silenced, remove their devices from all calls. */
void silence_enforce(struct person *person);

/* Whether the session's user may write. If not, *fault says when the silence ends. */
MUST_CHECK bool silence_allows_write(const struct session *session, struct fault *fault);

#endif /* CHATD_LIVE_SILENCE_H_ */
