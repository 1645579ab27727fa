/* admin/data/names.h -- what the people are called whom an export or a list names, each asked for
 * once.
 *
 * Owns: their names. Borrows: the link. Thread: runs the link's loop.
 * Errors: the first one stays in names->err. */
#ifndef ADMIN_DATA_NAMES_H_
#define ADMIN_DATA_NAMES_H_

#include "admin/cli/cli.h"

struct names {
    struct cli_link *link;
    struct named *by_id; /* NULL at first. */
    int err;
};

/* Their name, or their id where they have none; borrowed until names_end. */
struct slice names_of(struct names *names, struct slice user);
/* What a chat is called, in place of what title holds: a direct one after its two users, a group
 * without a title by its id. 0, or an ERR_*. */
MUST_CHECK int names_of_chat(struct names *names, struct slice chat, struct buf *title);
/* Append a line of JSON for each who was asked for, unless out is NULL, and forget them. */
void names_end(struct names *names, struct buf *out);

#endif /* ADMIN_DATA_NAMES_H_ */
