/* chatd/slack/document.h -- formatted text on its way from Slack's formats to Markdown.
 *
 * A document is UTF-8 text with a set of flags for each byte. The parsers append to it, and
 * markdown.h writes it out. So no parser needs to know what Markdown would make of its text.
 * Borrows: every argument until return. Thread: any, one at a time. */
#ifndef CHATD_SLACK_DOCUMENT_H_
#define CHATD_SLACK_DOCUMENT_H_

#include "chatd/slack/chars.h"

/* The renderer drops a word joiner, and takes the character after it literally. */
#define MARKDOWN_ESCAPE "\u2060"

enum {
    DOC_BOLD = 1 << 0,
    DOC_ITALIC = 1 << 1,
    DOC_STRIKE = 1 << 2,
    DOC_STYLES = DOC_BOLD | DOC_ITALIC | DOC_STRIKE,
    DOC_CODE = 1 << 3,
    DOC_RAW = 1 << 4,    /* It is Markdown already, and is written as it is. */
    DOC_FENCED = 1 << 5, /* In a code block, including the opening fence but not the closing one. */
    DOC_PREFIX = 1 << 6, /* The "> " at the start of a quoted line. */
    DOC_HIDDEN = 1 << 7, /* A delimiter of mrkdwn that has become a style. */

    /* A link is its label, followed by its URL unless the two are the same. */
    DOC_LINK = 1 << 8, /* The first byte of the label. */
    DOC_LABEL = 1 << 9,
    DOC_URL = 1 << 10,

    /* Only markdown.c and escape.c use these. */
    DOC_OPENER = 1 << 11, /* A delimiter that opens a style. */
    DOC_ESCAPED = 1 << 12,
};

/* All zeroes is an empty document without a limit. */
struct document {
    struct buf text;
    struct buf flags;     /* One uint16_t for each byte of text. */
    size_t bytes_max;     /* Markdown size limit, or 0. Text far beyond it is not stored. */
    size_t huge_bytes;    /* The size of the huge URLs in text. At most bytes_max. */
    unsigned quote_depth; /* The depth of the lines that start from now on. */
    bool one_line;        /* Line breaks become spaces, as in a table cell. */
    bool truncated;       /* Something was left out because of bytes_max. */
};

/* Only for a document that md_document has not written. */
void doc_free(struct document *doc);

static inline uint16_t *doc_flags(const struct document *doc)
{
    return (uint16_t *)(void *)doc->flags.data;
}

/* Whether further text is dropped. */
static inline bool doc_is_full(const struct document *doc)
{
    return doc->bytes_max > 0 && doc->text.len > 2 * doc->bytes_max;
}

/* Such a URL must not push the text after it out of the message, so it is dropped first. */
static inline bool doc_url_is_huge(const struct document *doc, size_t bytes)
{
    return doc->bytes_max > 0 && bytes > doc->bytes_max / 4;
}

/* Append bytes exactly as they are, whatever the limit. */
void doc_append(struct document *doc, struct slice bytes, unsigned flags);

/* Append text without its control characters. */
void doc_text(struct document *doc, struct slice text, unsigned flags);
static inline void doc_str(struct document *doc, const char *text)
{
    doc_text(doc, slice_str(text), 0);
}

/* Start a new line, unless the current one is empty. */
void doc_newline(struct document *doc);
/* The same, and leave an empty line before it. */
void doc_blank_line(struct document *doc);
/* Append the separator if the document has grown beyond `from` bytes. */
void doc_separator(struct document *doc, size_t from, const char *separator);

/* Either part may be empty. A URL that the renderer would not link is shown as text. */
void doc_link(struct document *doc, struct slice url, struct slice label, unsigned flags);
void doc_code_block(struct document *doc, struct slice code);

/* Add flags to the text in [from, to). Line breaks and raw Markdown take none. */
void doc_restyle(struct document *doc, size_t from, size_t to, unsigned flags);

/* Append the text without formatting to out, with each URL in parentheses after its label. Returns
 * the styles, and DOC_CODE, that all of the text has. */
unsigned doc_plain(const struct document *doc, struct buf *out);

#endif /* CHATD_SLACK_DOCUMENT_H_ */
