/* raft/client/bulk.h -- flow control for reading and writing bulk streams (log/base/bulk.h).
 *
 * File transfers share their connection with chat messages, and must not delay them. So for each
 * connection, the client keeps one flow control window (raft/wire/window.h) for bulk reads and one
 * for bulk writes. The client does not enforce these windows. A caller sends its first few requests
 * immediately, and checks client_bulk_has_room before it sends more.
 *
 * Thread: the loop's. */
#ifndef RAFT_CLIENT_BULK_H_
#define RAFT_CLIENT_BULK_H_

#include "raft/client/client.h"

enum client_bulk_direction { CLIENT_BULK_READ, CLIENT_BULK_WRITE, CLIENT_BULK_DIRECTIONS };

/* Whether one more request of this size can go to the stream's leader without building a queue. */
bool client_bulk_has_room(struct client *client, struct slice stream,
                          enum client_bulk_direction direction, size_t bytes);

#endif /* RAFT_CLIENT_BULK_H_ */
