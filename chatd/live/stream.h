/* chatd/live/stream.h -- server-sent event streams: receive-only sessions over HTTP.
 *
 * The HTTP request carries the arguments of `hello`, and the stream follows the chats in its "pos"
 * field. Event ids encode the position in each chat, so a client can resume at any front-end from
 * its last id.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_STREAM_H_
#define CHATD_LIVE_STREAM_H_

#include "chatd/live/http_session.h"

struct session;

/* Answer `request` with an event stream. `fields` holds the arguments of hello as JSON, without
 * credentials. `last` is the Last-Event-ID of an earlier stream with the same fields, or a NULL
 * slice. */
void event_stream_start(struct worker *worker, struct request *request,
                        const struct http_caller *visitor, struct slice fields, struct slice last);
/* Transport callback: append the stream's current event id to `out`. */
void stream_position(void *session, struct buf *out);

#endif /* CHATD_LIVE_STREAM_H_ */
