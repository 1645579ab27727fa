/* admin/data/erase.h -- `parley user erase`, as the files that take part in it see it.
 *
 *     deactivated -> each chat (erase_chat.c) -> reports -> files -> their own streams
 *
 * Each step finds out what is left to do, so another run goes on where one ended; and the name,
 * by which an operator finds them, goes last.
 * Thread: runs the link's loop. Errors: 0, or an ERR_*. */
#ifndef ADMIN_DATA_ERASE_H_
#define ADMIN_DATA_ERASE_H_

#include "admin/cli/progress.h"

struct erasure {
    struct cli_link *link;
    struct slice user;
    struct progress progress;
    uint64_t chats_count; /* That were read. */
    uint64_t messages_count, reactions_count, files_count;
    uint64_t pins_left; /* That the cluster's level does not allow to delete. */
};

/* All of it. link and user are set. */
MUST_CHECK int erase_all(struct erasure *erasure);

/* They leave it, if it is a group. Their messages are deleted, and the copies that others forwarded
 * there; so are their calls, reactions and pins. erasure: the struct. */
MUST_CHECK int erase_chat(void *erasure, struct slice chat);

/* Whether the member `key` of an object, as JSON text, is the user. */
bool erase_names(const struct erasure *erasure, struct slice object, const char *key);

#endif /* ADMIN_DATA_ERASE_H_ */
