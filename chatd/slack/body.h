/* chatd/slack/body.h -- converts between Markdown with escapes and the body of a message.
 *
 * A body has no escapes in its "text". Its "literal" field lists the ranges in which signs are
 * plain text (chatd/PROTOCOL.md, "Formatting"). chatd/web/markdown/body.js does the same in the
 * browser. Borrows: every argument until return. Thread: any; no state. Tests: slack_test. */
#ifndef CHATD_SLACK_BODY_H_
#define CHATD_SLACK_BODY_H_

#include <jansson.h>

#include "log/base/codec.h"

/* Write the fields "text" and "literal" into the JSON object that is open in `out`. If the ranges
 * could make the body too large to send, or a "](" is escaped, the escapes stay in the text. */
void body_write_text(struct buf *out, struct slice markdown);

/* Append `text`, which is the text of `body` or its start, with an escape before each literal sign.
 * `body` may be NULL or any JSON value. */
void body_markdown(const json_t *body, struct slice text, struct buf *out);

/* Like body_markdown, but also insert MARKDOWN_BOUNDARY at the body's "boundaries". */
void body_source(const json_t *body, struct slice text, struct buf *out);

#endif /* CHATD_SLACK_BODY_H_ */
