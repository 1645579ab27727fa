/* chatd/slack/escape.h -- escapes plain text that the Markdown renderer would mistake for markup.
 *
 * The escape character is invisible, but it is still present in the text that bots and
 * notifications get. A character is therefore escaped only where it could act as markup: `rm *.log`
 * and `snake_case` are unchanged.
 * Thread: any; no state. */
#ifndef CHATD_SLACK_ESCAPE_H_
#define CHATD_SLACK_ESCAPE_H_

#include "chatd/slack/document.h"

/* Flags for bytes that have no effect on escaping. Use them for markup, code or a URL that can
 * never close a delimiter in the surrounding plain text. */
enum { ESCAPE_INERT = DOC_RAW | DOC_CODE };

/* Append `doc` to `out`, escaping its plain text as needed. All markup must already be in `doc`,
 * flagged DOC_RAW. This modifies the flags of `doc`. */
void escape_write(struct document *doc, struct buf *out);

#endif /* CHATD_SLACK_ESCAPE_H_ */
