/* chatd/live/stream.h -- event streams: sessions over HTTP that only hear.
 *
 * One begins with a hello in its request, and follows the chats of its pos. With what it is sent
 * goes how far it is in each of them; a client that comes back says the last of that, and goes on
 * behind it, at any front-end. Thread: the worker's. */
#ifndef CHATD_LIVE_STREAM_H_
#define CHATD_LIVE_STREAM_H_

#include "chatd/live/visit.h"

struct session;

/* Answer request with a stream. fields: those of hello but for who asks, JSON text. last: what the
 * client heard before of the same fields; data NULL: nothing. */
void stream_ask(struct worker *worker, struct request *request, const struct visitor *visitor,
                struct slice fields, struct slice last);
/* As the transport's handler wants it. */
void stream_position(void *session, struct buf *out);

#endif /* CHATD_LIVE_STREAM_H_ */
