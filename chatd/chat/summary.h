/* chatd/chat/summary.h -- loads only the parts of a group that are needed to show it in inboxes.
 *
 * A summary holds the group's title, settings and other metadata. It also holds the attributes and
 * cursors of the group's subscribers on this worker. Queries read these parts by key, and a
 * subscription to the group's stream delivers later changes. A query's result is applied once the
 * subscription has caught up with the result's version. If the subscription changed an attribute in
 * the meantime, the result may be stale, so that part is read again.
 *
 * Only room.c calls these functions. Thread: the worker's. Bounds: one query at a time per chat. */
#ifndef CHATD_CHAT_SUMMARY_H_
#define CHATD_CHAT_SUMMARY_H_

#include "chatd/chat/room.h"

/* Create a summary. The callback `answered` runs after each query. If it reports an error, the
 * caller must destroy the summary. */
struct summary *summary_create(struct room *room, void (*answered)(struct room *room, int err));
void summary_destroy(struct summary *summary); /* Call this before members_free. */

void summary_want(struct summary *summary, struct slice user);
/* Start a query for the parts that are still missing. The subscription to the group's stream must
 * already be open. */
void summary_read(struct summary *summary);
/* Report an item that the subscription delivered. A running query may return an older copy of the
 * item, which must not be applied. */
void summary_changed(struct summary *summary, const struct item_view *item);
/* Call `apply` for each item of the completed query. Does nothing until the subscription has caught
 * up with the query's version. */
void summary_apply(struct summary *summary,
                   void (*apply)(struct room *room, const struct item_view *item));
/* Return whether concurrent changes keep invalidating the query results, as happens during an
 * import. */
bool summary_is_starved(const struct summary *summary);
bool summary_has_description(const struct summary *summary);

#endif /* CHATD_CHAT_SUMMARY_H_ */
