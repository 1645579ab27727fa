/* chatd/client/ws_client.h -- a WebSocket to a front-end, from the client's side: text frames both
 * ways (RFC 6455).
 *
 * Owns:   its connection. Thread: the env's loop.
 * Errors: closed(err) is the last callback; a server that breaks the protocol is closed
 *         (ERR_CORRUPT), and so is one of which nothing was heard for WS_SILENT_MS (ERR_TIMEOUT):
 *         a living one says something every 25 s. Bounds: WS_MESSAGE_BYTES_MAX of one message.
 * Tests:  ws_client_test. */
#ifndef CHATD_CLIENT_WS_CLIENT_H_
#define CHATD_CLIENT_WS_CLIENT_H_

#include "log/env/env.h"

enum {
    WS_MESSAGE_BYTES_MAX = 2 * 1024 * 1024,
    WS_SILENT_MS = 60 * 1000,
    WS_KEEPALIVE_MS = 4000, /* As in chatd/js/connection/wire.js. */
};

struct ws_client;

struct ws_client_handlers {
    void (*opened)(void *arg);
    void (*text)(void *arg, struct slice text);   /* Borrowed until return. */
    void (*closed)(void *arg, int err, int code); /* ws is gone. code: of the close frame, or 0. */
};

struct ws_client *ws_client_open(struct env *env, const struct env_address *address,
                                 const struct ws_client_handlers *handlers, void *arg);
void ws_client_send(struct ws_client *ws, struct slice text); /* Copied. */
void ws_client_hold(struct ws_client *ws, bool hold);         /* As env_conn_hold, once opened. */
void ws_client_close(struct ws_client *ws);                   /* closed follows. */
/* From now on, send `{}` after every WS_KEEPALIVE_MS without traffic. Call it once opened. */
void ws_client_keep_alive(struct ws_client *ws);

#endif /* CHATD_CLIENT_WS_CLIENT_H_ */
