/* chatd/notify/plain_text.h -- strips the Markdown from a message, for use in email.
 *
 * Lists, quotes and tables stay as they were typed, and a link keeps its URL. Thread: any. */
#ifndef CHATD_NOTIFY_PLAIN_TEXT_H_
#define CHATD_NOTIFY_PLAIN_TEXT_H_

#include "log/base/codec.h"

/* Append `markdown` to `out` as plain text. This can take quadratic time, so pass at most
 * NEWS_TEXT_BYTES_MAX bytes. */
void plain_text(struct slice markdown, struct buf *out);

#endif /* CHATD_NOTIFY_PLAIN_TEXT_H_ */
