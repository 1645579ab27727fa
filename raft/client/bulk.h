/* raft/client/bulk.h -- flow control for reading and writing bulk streams (log/base/bulk.h).
 *
 * Files share their connection with messages. For each connection, the client keeps one window
 * (raft/wire/window.h) for reads of bulk streams and one for writes. It holds back no request by
 * itself: a caller sends its first few requests at once, and asks here before it sends more.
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
