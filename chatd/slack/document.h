/* chatd/slack/document.h -- the intermediate representation between Slack's formats and Markdown.
 *
 * A document is UTF-8 text with a set of flags for each byte. The parsers append to it, and
 * markdown.h writes it out, so the parsers need not know Markdown's syntax or escaping rules.
 * Borrows: every argument until return. Thread: any, one at a time. */
#ifndef CHATD_SLACK_DOCUMENT_H_
#define CHATD_SLACK_DOCUMENT_H_

#include "chatd/slack/chars.h"

/* The escape character of Parley's Markdown is the invisible word joiner. The web client's renderer
 * drops it, and treats the next character as literal text. */
#define MARKDOWN_ESCAPE "\u2060"
/* An invisible separator. A mark next to it works inside a word. */
#define MARKDOWN_BOUNDARY "\u2063"

enum {
    DOC_BOLD = 1 << 0,
    DOC_ITALIC = 1 << 1,
    DOC_STRIKE = 1 << 2,
    DOC_STYLES = DOC_BOLD | DOC_ITALIC | DOC_STRIKE,
    DOC_CODE = 1 << 3,
    DOC_RAW = 1 << 4,    /* Text that is already Markdown, and is written unchanged. */
    DOC_FENCED = 1 << 5, /* In a code block, including the opening fence but not the closing one. */
    DOC_PREFIX = 1 << 6, /* The "> " at the start of a quoted line. */
    /* Omitted from the output, like the asterisks of Slack's *bold* once the style has been
     * applied. */
    DOC_HIDDEN = 1 << 7,

    /* A link is stored as its label (DOC_LABEL), followed by its URL (DOC_URL) if the two
     * differ. */
    DOC_LINK = 1 << 8, /* Marks the first byte of a link's label. */
    DOC_LABEL = 1 << 9,
    DOC_URL = 1 << 10,

    /* Only markdown.c and escape.c use the remaining flags. */
    DOC_OPENER = 1 << 11, /* A delimiter that opens a style. */
    DOC_ESCAPED = 1 << 12,
};

/* A zeroed struct is an empty document with no size limit. */
struct document {
    struct buf text;
    struct buf flags; /* One uint16_t for each byte of text. */
    size_t bytes_max; /* Markdown size limit, or 0. Text far beyond it is not stored. */
    /* The total size of the URLs for which doc_url_is_huge is true. At most `bytes_max`. */
    size_t huge_bytes;
    unsigned quote_depth; /* The quote nesting depth for new lines. */
    bool one_line;        /* Line breaks become spaces, as in a table cell. */
    bool truncated;       /* Something was left out because of bytes_max. */
};

/* Free a document. Do not call this after md_document, which frees the document itself. */
void doc_free(struct document *doc);

static inline uint16_t *doc_flags(const struct document *doc)
{
    return (uint16_t *)(void *)doc->flags.data;
}

/* Whether the document is so far over its size limit that further text is dropped. */
static inline bool doc_is_full(const struct document *doc)
{
    return doc->bytes_max > 0 && doc->text.len > 2 * doc->bytes_max;
}

/* Whether a URL is longer than a quarter of the size limit. Truncation drops such URLs first, to
 * leave room for the text after them. */
static inline bool doc_url_is_huge(const struct document *doc, size_t bytes)
{
    return doc->bytes_max > 0 && bytes > doc->bytes_max / 4;
}

/* Append `bytes` unchanged, ignoring the size limit. */
void doc_append(struct document *doc, struct slice bytes, unsigned flags);

/* Append text without its control characters. */
void doc_text(struct document *doc, struct slice text, unsigned flags);
static inline void doc_str(struct document *doc, const char *text)
{
    doc_text(doc, slice_str(text), 0);
}

/* Start a new line, unless the current one is empty. */
void doc_newline(struct document *doc);
/* Like doc_newline, but leave an empty line before the new one. */
void doc_blank_line(struct document *doc);
/* Append `separator` before a list item, unless the list is still empty. `from` is the offset at
 * which the list starts. */
void doc_separator(struct document *doc, size_t from, const char *separator);

/* Append a link. `url` or `label` may be empty. A URL that the renderer would not link is shown as
 * text. */
void doc_link(struct document *doc, struct slice url, struct slice label, unsigned flags);
void doc_code_block(struct document *doc, struct slice code);

/* Add `flags` to the bytes in [from, to), except for line breaks and raw Markdown. */
void doc_restyle(struct document *doc, size_t from, size_t to, unsigned flags);

/* Append the text to `out` without formatting, with each URL in parentheses after its label.
 * Returns the flags among DOC_STYLES and DOC_CODE that apply to the entire text. */
unsigned doc_plain(const struct document *doc, struct buf *out);

#endif /* CHATD_SLACK_DOCUMENT_H_ */
