/* chatd/bots/apps/socket_mode.h -- Slack's Socket Mode: an app opens a WebSocket, and gets its
 * events, commands and clicks over it.
 *
 *     any front-end                  the stream hooks/socket/<bot>           the app's front-end
 *     socket_fetch --> envelope as signals, to the newest session --> WebSocket --> app
 *                  <-- acknowledgment as signals <-------------------------------------'
 *
 * Nothing is stored, except for the ticket in a connection's URL, which works once.
 * Thread: the worker's. Bounds: the bot's `limit-connections`. Tests: web_slack_apps_test. */
#ifndef CHATD_BOTS_APPS_SOCKET_MODE_H_
#define CHATD_BOTS_APPS_SOCKET_MODE_H_

#include "chatd/net/outgoing.h"
#include "chatd/net/transport_socket.h"

/* For an envelope or an HTTP request. It fits SLACK_FORM_BYTES_MAX with percent-encoding. */
enum { SOCKET_MESSAGE_BYTES_MAX = 512 * 1024 };

/* The transport's callbacks, whose argument is the worker. */
extern const struct socket_handlers SOCKET_MODE_HANDLERS;

/* Create a ticket for the bot's token with the hash `mark`, and set *path to the path and query at
 * which to connect. The connection lasts only as long as that token. Errors: those of db.h. */
MUST_CHECK int socket_ticket(struct task *task, struct slice bot, const char *mark,
                             struct slice *path);
/* Send request->body, which is an envelope without its id, and wait for the acknowledgment. The
 * results and errors are those of outgoing_fetch. */
MUST_CHECK int socket_fetch(struct task *task, struct slice bot, struct outgoing_request *request);
/* Whether the app has a connection, or gets one within a second. */
bool socket_is_connected(struct task *task, struct slice bot);

#endif /* CHATD_BOTS_APPS_SOCKET_MODE_H_ */
