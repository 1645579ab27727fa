/* chatd/db/message_ref.h -- references to messages, with sorting and pagination for lists that span
 * chats, such as saved messages.
 *
 * Borrows: the chat's id. Thread: any; no state. */
#ifndef CHATD_DB_MESSAGE_REF_H_
#define CHATD_DB_MESSAGE_REF_H_

#include "chatd/db/db.h"

enum { MESSAGE_CURSOR_BYTES_MAX = 20 + CHAT_BYTES_MAX + 21 };

struct message_ref {
    struct slice chat;
    seq_t seq;
    seq_t thread;    /* The root of the message's thread, or 0. */
    int64_t time_ms; /* The list's sort key. */
};

/* A qsort comparator for struct message_ref that puts the newest first. */
int message_ref_order(const void *a, const void *b);
/* Return whether `ref` sorts after `cursor`. A zeroed cursor stands for the start of the list. */
bool message_ref_is_after(const struct message_ref *ref, const struct message_ref *cursor);

/* Return the cursor for the page after `ref`, as <time>/<chat>/<seq>, in the task's memory. */
struct slice message_cursor_write(struct task *task, const struct message_ref *ref);
/* Parse a cursor. Empty text stands for the start of the list. Returns false if `text` is
 * malformed. */
MUST_CHECK bool message_cursor_read(struct task *task, struct slice text, struct message_ref *out);

/* Encode the value of a SAVED_MESSAGE attribute: varint time, varint thread. Readers ignore any
 * further bytes. */
void saved_encode(const struct message_ref *ref, struct buf *out);
/* Decode a SAVED_MESSAGE attribute. `key` excludes the prefix, and out->chat points into it.
 * Returns false if the attribute is corrupt. */
MUST_CHECK bool saved_decode(struct slice key, struct slice value, struct message_ref *out);
/* Append `ref` as a JSON `bookmark` object (see REFERENCE.md). */
void saved_write(const struct message_ref *ref, struct buf *out);

#endif /* CHATD_DB_MESSAGE_REF_H_ */
