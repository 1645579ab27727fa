/* chatd/slack/document.c -- see document.h. */
#include "chatd/slack/document.h"

enum { QUOTE_DEPTH_MAX = 4 }; /* The deepest quote nesting that the web client renders. */

void doc_free(struct document *doc)
{
    buf_free(&doc->text);
    buf_free(&doc->flags);
}

void doc_append(struct document *doc, struct slice bytes, unsigned flags)
{
    size_t from = doc->text.len;
    if (bytes.len == 0) return;
    buf_append(&doc->text, bytes);
    (void)buf_grow(&doc->flags, bytes.len * sizeof(uint16_t));
    for (uint16_t *at = doc_flags(doc) + from, *end = at + bytes.len; at < end; at++)
        *at = (uint16_t)flags;
}

static bool at_line_start(const struct document *doc)
{
    return doc->text.len == 0 || doc->text.data[doc->text.len - 1] == '\n';
}

static void put_prefix(struct document *doc, unsigned flags)
{
    if (!at_line_start(doc)) return;
    for (unsigned i = 0; i < doc->quote_depth && i < QUOTE_DEPTH_MAX; i++)
        doc_append(doc, slice_str("> "), DOC_PREFIX | DOC_RAW | (flags & DOC_FENCED));
}

/* Return the length of the invisible character at offset `i`, or 0 if there is none. This includes
 * the renderer's escapes and boundaries, with which plain text could otherwise become markup. */
static size_t invisible_bytes(struct slice text, size_t i, unsigned flags)
{
    unsigned char c = (unsigned char)byte_at(text, i);
    if (c < ' ' || c == 0x7f) return c != '\t';
    bool special = c == 0xe2 && (slice_starts(slice_from(text, i), MARKDOWN_ESCAPE) ||
                                 slice_starts(slice_from(text, i), MARKDOWN_BOUNDARY));
    return special && !(flags & DOC_RAW) ? strlen(MARKDOWN_ESCAPE) : 0;
}

void doc_text(struct document *doc, struct slice text, unsigned flags)
{
    for (size_t i = 0, end; i < text.len; i = end + invisible_bytes(text, end, flags)) {
        if (doc_is_full(doc)) {
            doc->truncated = true;
            return;
        }
        for (end = i; end < text.len && invisible_bytes(text, end, flags) == 0;)
            end++;
        bool breaks = byte_at(text, end) == '\n' && (end > i || doc->text.len > 0);
        if (end > i || breaks) put_prefix(doc, flags);
        doc_append(doc, slice_range(text, i, end), flags);
        if (breaks && doc->one_line) doc_append(doc, slice_str(" "), flags);
        if (breaks && !doc->one_line) doc_append(doc, slice_str("\n"), flags & DOC_FENCED);
    }
}

void doc_newline(struct document *doc)
{
    bool spaced = doc->one_line && class_before(buf_bytes(&doc->text), doc->text.len) == CHAR_SPACE;
    if (!at_line_start(doc) && !spaced && !doc_is_full(doc)) doc_str(doc, "\n");
}

void doc_blank_line(struct document *doc)
{
    doc_newline(doc);
    if (doc->text.len > 1 && doc->text.data[doc->text.len - 2] != '\n') doc_str(doc, "\n");
}

void doc_separator(struct document *doc, size_t from, const char *separator)
{
    if (doc->text.len > from && !at_line_start(doc)) doc_str(doc, separator);
}

/* Return `text` trimmed, with its line breaks replaced by spaces. The result is stored in
 * `scratch`. */
static struct slice one_line(struct slice text, struct document *scratch)
{
    scratch->one_line = true;
    doc_text(scratch, text, 0);
    return trimmed(buf_bytes(&scratch->text));
}

static void put_link(struct document *doc, struct slice url, struct slice label, unsigned flags)
{
    bool labeled = label.len > 0 && !slice_equal(url, label);
    bool huge = labeled && doc_url_is_huge(doc, url.len);
    bool too_long = huge && (!is_linkable(url) || doc->huge_bytes + url.len > doc->bytes_max);
    bool inline_data = slice_starts_nocase(url, "data:") || slice_starts_nocase(url, "javascript:");
    if (labeled && (url.len == 0 || too_long || inline_data)) {
        doc->truncated |= too_long;
        doc_text(doc, label, flags);
    } else if (is_linkable(url) && !doc_is_full(doc)) {
        put_prefix(doc, 0);
        size_t first = doc->text.len;
        doc_append(doc, labeled ? label : url, flags | DOC_LABEL);
        if (labeled) doc_append(doc, url, flags | DOC_URL);
        doc_flags(doc)[first] |= DOC_LINK;
        if (huge) doc->huge_bytes += url.len;
    } else if (labeled) {
        doc_text(doc, label, flags);
        doc_text(doc, slice_str(" ("), flags);
        doc_text(doc, url, flags);
        doc_text(doc, slice_str(")"), flags);
    } else {
        doc_text(doc, url, flags);
    }
}

void doc_link(struct document *doc, struct slice url, struct slice label, unsigned flags)
{
    struct document url_line = {0}, label_line = {0};
    put_link(doc, one_line(url, &url_line), one_line(label, &label_line),
             flags & ~(unsigned)DOC_RAW);
    doc_free(&url_line);
    doc_free(&label_line);
}

static void put_fence(struct document *doc, unsigned flags)
{
    put_prefix(doc, flags);
    doc_append(doc, slice_str("```\n"), flags);
}

void doc_code_block(struct document *doc, struct slice code)
{
    const unsigned flags = DOC_RAW | DOC_FENCED;
    if (doc->one_line || doc_is_full(doc)) {
        doc_text(doc, code, DOC_CODE);
        return;
    }
    doc_newline(doc);
    put_fence(doc, flags);
    while (code.len > 0) {
        struct slice line = slice_split(&code, '\n');
        /* Escape a line that starts with a fence, because it would end the code block. */
        if (slice_starts(trimmed(line), "```")) doc_text(doc, slice_str(MARKDOWN_ESCAPE), flags);
        doc_text(doc, line, flags);
        doc_text(doc, slice_str("\n"), flags);
    }
    if (!at_line_start(doc)) doc_append(doc, slice_str("\n"), flags);
    put_fence(doc, DOC_RAW);
}

void doc_restyle(struct document *doc, size_t from, size_t to, unsigned flags)
{
    for (size_t i = from; i < to && i < doc->text.len; i++)
        if (doc->text.data[i] != '\n' && !(doc_flags(doc)[i] & DOC_RAW))
            doc_flags(doc)[i] |= (uint16_t)flags;
}

unsigned doc_plain(const struct document *doc, struct buf *out)
{
    const uint16_t *flags = doc_flags(doc);
    unsigned common = doc->text.len > 0 ? DOC_STYLES | DOC_CODE : 0;
    for (size_t i = 0; i < doc->text.len; i++) {
        bool in_url = flags[i] & DOC_URL;
        if (flags[i] & DOC_HIDDEN) continue;
        if (in_url && !(flags[i - 1] & DOC_URL)) buf_str(out, " (");
        buf_u8(out, doc->text.data[i]);
        if (in_url && (i + 1 == doc->text.len || !(flags[i + 1] & DOC_URL))) buf_str(out, ")");
        common &= flags[i];
    }
    return common;
}
