/* chatd/groups/repair.h -- what a front-end left half done, because it died, is finished.
 *
 * Who joins, leaves or is removed is decided in the chat's stream; the lists of those people follow
 * (chatd/db/lists.h), and so does the directory of open groups. Whom a user has blocked is
 * decided in their own list; the direct chat of the two follows (chatd/live/block.h). The files
 * of a message that was deleted go when no other has them (chatd/files/dropped.h). A feed of all
 * that happens gives every such event to one worker of the cluster, which writes what is missing:
 * so it always ends, whoever died in between. Owns:   its feeds. Borrows: env and client, which end
 * after finish_stop. Thread: the loop's. Errors: what fails is tried until it is done. Bounds: 8
 * events of a partition at a time. */
#ifndef CHATD_GROUPS_REPAIR_H_
#define CHATD_GROUPS_REPAIR_H_

#include "raft/client/client.h"

struct finish;

struct finish *finish_create(struct env *env, struct client *client);
/* Before client_destroy: nothing new is begun. */
void finish_stop(struct finish *finish);
/* When the client is gone. NULL is fine. */
void finish_destroy(struct finish *finish);

#endif /* CHATD_GROUPS_REPAIR_H_ */
