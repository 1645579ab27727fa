/* chatd/slack/markdown.h -- writes a document in the Markdown that the web client renders.
 *
 * chatd/web/markdown/markdown.js defines that dialect. Plain text that the renderer would mistake
 * for markup is escaped. A style that cannot be written safely, such as italics inside a word, is
 * dropped, and its text is kept.
 * Borrows: every argument until return. Thread: any; no state. Tests: slack_property_test. */
#ifndef CHATD_SLACK_MARKDOWN_H_
#define CHATD_SLACK_MARKDOWN_H_

#include "log/base/codec.h"

struct document;

/* The line that is appended to a truncated message. */
#define MARKDOWN_TRUNCATED "\u2026 (message truncated)"

/* Append `doc` as Markdown, without trailing whitespace, and free `doc`. Output longer than
 * doc->bytes_max is cut at the end of a line or word, outside links, and ends with
 * MARKDOWN_TRUNCATED. */
void md_document(struct buf *out, struct document *doc);

/* Helpers for adding to converted text. md_newline starts a new line unless the current one is
 * empty. md_link appends a link, whose label may be empty. */
void md_newline(struct buf *out);
void md_link(struct buf *out, struct slice url, struct slice label);

/* Append a message's text without its escape characters, for places that do not render Markdown.
 * Otherwise, a shell command that a user copies from there would contain invisible characters. */
void markdown_unescape(struct slice text, struct buf *out);

#endif /* CHATD_SLACK_MARKDOWN_H_ */
