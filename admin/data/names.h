/* admin/data/names.h -- a cache of user names for exports and lists.
 *
 * Owns: the cached names. Borrows: `link`.
 * Thread: lookups block, running the event loop of `link`.
 * Errors: the first error is stored in names->err. */
#ifndef ADMIN_DATA_NAMES_H_
#define ADMIN_DATA_NAMES_H_

#include "admin/cli/cli.h"

struct names {
    struct cli_link *link;
    struct named *by_id; /* A uthash table. Initialize it to NULL. */
    int err;
};

/* The user's name, or their id if they have none. Valid until names_end. */
struct slice names_of(struct names *names, struct slice user);
/* Add the names of erased users that the chat's legal hold keeps. Returns 0 or an ERR_*. */
MUST_CHECK int names_add_held(struct names *names, struct slice chat);
/* Store the chat's title in `title`. For a direct chat, this is the two users' names, and for an
 * untitled group, it is the group's id. Returns 0 or an ERR_*. */
MUST_CHECK int names_of_chat(struct names *names, struct slice chat, struct buf *title);
/* Free the cache. Unless `out` is NULL, first append one line of JSON to it per cached user. */
void names_end(struct names *names, struct buf *out);

#endif /* ADMIN_DATA_NAMES_H_ */
