/* chatd/db/message_ref.h -- a message in a list that spans chats, the order of such a list, and the
 * cursor with which it is paged.
 *
 * Borrows: the chat's id. Thread: any; no state. */
#ifndef CHATD_DB_MESSAGE_REF_H_
#define CHATD_DB_MESSAGE_REF_H_

#include "chatd/db/db.h"

enum { MESSAGE_CURSOR_BYTES_MAX = 20 + CHAT_BYTES_MAX + 21 };

struct message_ref {
    struct slice chat;
    seq_t seq;
    seq_t thread;    /* The root of its thread, or 0. */
    int64_t time_ms; /* What the list is sorted by. */
};

/* Compare two of them for qsort: the latest comes first. */
int message_ref_order(const void *a, const void *b);
/* Whether ref belongs to a page that begins after the cursor. A zeroed cursor is the start. */
bool message_ref_is_after(const struct message_ref *ref, const struct message_ref *cursor);

/* The cursor of the page after ref: <time>/<chat>/<seq>, in the task's memory. */
struct slice message_cursor_write(struct task *task, const struct message_ref *ref);
/* Empty text is the start of the list. False: the text is not a cursor. */
MUST_CHECK bool message_cursor_read(struct task *task, struct slice text, struct message_ref *out);

/* The value of a SAVED_MESSAGE attribute: varint time, varint thread. Readers ignore the rest. */
void saved_encode(const struct message_ref *ref, struct buf *out);
/* key: without the prefix; borrowed. False: it is damaged. */
MUST_CHECK bool saved_decode(struct slice key, struct slice value, struct message_ref *out);
/* Append the object `bookmark` of REFERENCE.md. */
void saved_write(const struct message_ref *ref, struct buf *out);

#endif /* CHATD_DB_MESSAGE_REF_H_ */
