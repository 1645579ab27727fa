/* chatd/slack/escape.h -- keeps the renderer from taking plain text for markup.
 *
 * The escape is invisible, but it is in the text that bots and notifications get. So a character
 * is escaped only where it could have an effect: `rm *.log` and `snake_case` stay as they are.
 * Thread: any; no state. */
#ifndef CHATD_SLACK_ESCAPE_H_
#define CHATD_SLACK_ESCAPE_H_

#include "chatd/slack/document.h"

/* Markup, code or a URL, which cannot pair up with a character of the plain text. */
enum { ESCAPE_INERT = DOC_RAW | DOC_CODE };

/* Append a document that has all its markup, flagged DOC_RAW, and escape the rest as needed. This
 * changes its flags. */
void escape_write(struct document *doc, struct buf *out);

#endif /* CHATD_SLACK_ESCAPE_H_ */
