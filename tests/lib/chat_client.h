/* tests/lib/chat_client.h -- sends and parses chat protocol frames over a WebSocket from ws.h.
 *
 * Most tests use tests/chatd/lib/people.h, which builds on this and waits for each response.
 * Thread: any, one at a time per connection. */
#ifndef TESTS_LIB_CHAT_CLIENT_H_
#define TESTS_LIB_CHAT_CLIENT_H_

#include <jansson.h>

#include "tests/lib/ws.h"

/* Send one text frame. */
void chat_send(struct ws *ws, const char *format, ...) PRINTF_LIKE(2, 3);
/* Send hello with request id `i`. `fields` is either empty, or a comma followed by extra JSON
 * members. */
void chat_hello(struct ws *ws, json_int_t i, const char *token, const char *device,
                const char *fields);
/* Return an array of the objects in a text frame; the caller decrefs it. Invalid JSON aborts. */
json_t *chat_objects(struct slice text);
/* Read the next frame, and return an array of its objects. For a ping, sends a pong and returns an
 * empty array. Returns NULL if the server closed the connection or sent nothing. */
json_t *chat_receive(struct ws *ws);

#endif /* TESTS_LIB_CHAT_CLIENT_H_ */
