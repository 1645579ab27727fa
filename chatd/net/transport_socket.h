/* chatd/net/transport_socket.h -- WebSockets for Slack's Socket Mode, which have their own
 * handlers.
 *
 * They connect to /ws as well, so that a reverse proxy needs no further rule, but have a ticket in
 * the query, and no subprotocol. Thread: the transport's. Tests: web_slack_apps_test. */
#ifndef CHATD_NET_TRANSPORT_SOCKET_H_
#define CHATD_NET_TRANSPORT_SOCKET_H_

#include "chatd/net/transport.h"

/* Slack's libraries use a URL whose query starts with this: a socket's, or that of an upload. */
#define SLACK_QUERY "slack="

/* These work like the transport_handlers of the same names. `ticket` is the rest of the query, and
 * is borrowed until return. */
struct socket_handlers {
    void *(*opened)(void *arg, struct conn *conn, struct slice ticket);
    void (*frame)(void *user, struct slice text);
    void (*closed)(void *user);
    void (*pong)(void *user, struct slice payload);
    void (*draining)(void *user); /* transport_drain closes the connection after this returns. */
};
/* Send a ping of at most 125 bytes. Its pong shows that the peer has read the earlier frames. */
void conn_ping(struct conn *conn, struct slice payload);
/* Accept such sockets from now on. `handlers` is borrowed. */
void transport_sockets(struct transport *t, const struct socket_handlers *handlers);

#endif /* CHATD_NET_TRANSPORT_SOCKET_H_ */
