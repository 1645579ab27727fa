/* chatd/chat/edit_privacy.h -- keeps text that was edited out from readers who came later.
 *
 * Only a message's author, and users who have been members since it was sent, get its earlier
 * versions. For other readers, the message has the body of its latest edit, and its earlier edits
 * have no body. The rule ignores when the edit was made, because a group can start to share its
 * history at any time. Stored records and their hash chain do not change.
 *
 * Thread: the worker's. Tests: edit_privacy_test, model_test. */
#ifndef CHATD_CHAT_EDIT_PRIVACY_H_
#define CHATD_CHAT_EDIT_PRIVACY_H_

#include "chatd/chat/edited_body.h"
#include "chatd/chat/room.h"

struct viewer {
    struct slice user; /* Borrowed. */
    seq_t joined;      /* UINT64_MAX if the user is not a member. */
};
struct viewer viewer_of(struct room *room, struct slice user);
/* Whether the record is a message or an edit that the viewer may read only while it is current. */
bool viewer_came_later(struct viewer viewer, const struct record_view *record);
/* Whether a cached event has been replaced by an edit, and so must not go to the user as it is. */
bool event_is_edited_out(struct room *room, struct slice user, const struct room_event *event);

/* Reading the latest edits takes two queries. The first is for the sorted seqs in `messages`, and
 * has the stream and the checks of `like`. */
struct store_query query_edit_seqs(const struct store_query *like, struct slice messages);
/* The second is made from the result of the first, and borrows `picks`, which it overwrites. If
 * `picks` is then empty, no message was edited. */
struct store_query query_edits(const struct store_query *seqs, struct buf *picks,
                               uint32_t limit_bytes);

struct edit_filter;
/* `filter` is valid only during the call. `err` is the error of a query. */
typedef void edit_filter_done(void *arg, struct edit_filter *filter, int err);
/* Read the edits that are needed to show a page of records. The page is shortened, as at a limit,
 * if they are too large. It is borrowed until `done` runs. Returns false, and never calls `done`,
 * if the user may have the page as it is. */
bool edit_filter_load(struct room *room, struct slice user, struct store_query *page,
                      edit_filter_done *done, void *arg);
/* Change a record of that page into what the user may see. Its payload is valid until the next
 * call. `filter` may be NULL. */
void edit_filter_apply(struct edit_filter *filter, struct record_view *record);

#endif /* CHATD_CHAT_EDIT_PRIVACY_H_ */
