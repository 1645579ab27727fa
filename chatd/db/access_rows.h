/* chatd/db/access_rows.h -- reads and prunes a user's access rows: the attributes that record
 * devices, browser sessions and revocations, under USER_ACCESS (chatd/db/schema.h).
 *
 * Thread: the client's loop. */
#ifndef CHATD_DB_ACCESS_ROWS_H_
#define CHATD_DB_ACCESS_ROWS_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"
#include "chatd/db/user_codec.h"

enum {
    ACCESS_DEVICES_MAX = 50, /* The most devices to remember per user. */
    ACCESS_BROWSERS_MAX = 50,
    ACCESS_REFUSED_MAX = 100,  /* The most signed-out browsers to remember. */
    ACCESS_DROPPED_MAX = 1000, /* The most removed devices to remember; see USER_FLOOR. */
    /* The per-transaction limit on pruned rows, and on signed-out browsers. */
    ACCESS_PRUNE_MAX = 80,
};

/* Read all of a user's access rows, using as many pages as needed, because a truncated result could
 * miss a revocation. The caller sets `stream`, `checks` (both copied), `deadline_ms` and `done`,
 * and frees query.rows. query.head comes from the first page. */
void access_rows_read(struct client *client, struct client_query *query);
/* Like access_rows_read, but suspends the task until the rows arrive. `head` may be NULL. Returns
 * ERR_NO_STREAM if the user has never logged in. */
MUST_CHECK int access_rows_get(struct task *task, struct slice stream, struct slice *rows,
                               struct stream_head *head);

/* Find the row <prefix><name>. *out points into `rows`. Returns false if there is no such row. */
bool access_row_find(struct slice rows, const char *prefix, struct slice name,
                     struct item_view *out);
int64_t access_row_ms(const struct item_view *item); /* Returns the value's leading timestamp. */

/* Make room for `more` new rows under `prefix`. Fills `sets` with deletions of the oldest rows, so
 * that the total stays within `max`, and returns the number of deletions. The keys point into
 * `rows`. The revoked token of a removed device is never pruned this way. */
unsigned access_prune(struct slice rows, const char *prefix, unsigned more, unsigned max,
                      struct txn_set sets[ACCESS_PRUNE_MAX]);

#endif /* CHATD_DB_ACCESS_ROWS_H_ */
