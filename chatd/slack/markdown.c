/* chatd/slack/markdown.c -- see markdown.h.
 *
 * The writer copies as much text as fits, drops the styles that Markdown cannot express, and finds
 * bare URLs. It then adds the markup, and escapes the plain text. */
#include "chatd/slack/markdown.h"

#include "chatd/slack/escape.h"

/* The style delimiters in nesting order, outermost first. Entry k is for the style 1 << k. */
static const char *const DELIMITERS[] = {"**", "_", "~~"};

/* Return the next offset after `from` at which any flag in `mask` changes, or the end of the
 * text. */
static size_t run_end(const struct document *doc, size_t from, unsigned mask)
{
    const uint16_t *flags = doc_flags(doc);
    size_t end = from;
    while (end < doc->text.len && ((flags[end] ^ flags[from]) & mask) == 0)
        end++;
    return end;
}

/* ---- styles ---- */

/* Return whether byte i must be trimmed from the edge of a styled span. Delimiters must not be
 * padded with spaces, and a backslash would escape the delimiter after it. */
static bool is_padding(const struct document *doc, size_t i)
{
    struct slice text = buf_bytes(&doc->text);
    return !(doc_flags(doc)[i] & (DOC_CODE | DOC_LABEL | DOC_URL)) &&
           (class_before(text, i + 1) == CHAR_SPACE || class_at(text, i) == CHAR_SPACE ||
            byte_at(text, i) == '\\');
}

/* Return whether delimiters would work around [from, to). The renderer ignores a delimiter inside a
 * word, or next to an escape or another delimiter. */
static bool can_delimit(struct slice text, size_t from, size_t to)
{
    return class_before(text, from) != CHAR_WORD && class_at(text, to) != CHAR_WORD &&
           !is_one_of(byte_at(text, from - 1), "*_~\\") && !is_one_of(byte_at(text, to), "*_~`") &&
           !slice_starts(slice_from(text, to), "](");
}

static void fit_style(struct document *doc, unsigned style)
{
    uint16_t *flags = doc_flags(doc);
    for (size_t start = 0, end; start < doc->text.len; start = end) {
        end = run_end(doc, start, 2 * style - 1);
        if (!(flags[start] & style)) continue;
        size_t from = start, to = end;
        while (from < to && is_padding(doc, from) && doc->text.data[from] != '\\')
            from++;
        while (to > from && is_padding(doc, to - 1))
            to--;
        bool fits = can_delimit(buf_bytes(&doc->text), from, to);
        for (size_t i = start; i < end; i++)
            if (!fits || i < from || i >= to) flags[i] &= (uint16_t)~style;
    }
}

/* Close the styles that end here, and open those that start. */
static void put_delimiters(struct document *out, unsigned before, unsigned after)
{
    unsigned changed = (before ^ after) & DOC_STYLES;
    if (changed == 0) return;
    size_t outermost = (size_t)__builtin_ctz(changed);
    for (size_t k = ARRAY_COUNT(DELIMITERS); k-- > outermost;)
        if (before & 1u << k) doc_append(out, slice_str(DELIMITERS[k]), ESCAPE_INERT);
    for (size_t k = outermost; k < ARRAY_COUNT(DELIMITERS); k++)
        if (after & 1u << k) doc_append(out, slice_str(DELIMITERS[k]), DOC_RAW | DOC_OPENER);
}

/* ---- code and links ---- */

static void put_code(struct document *out, struct slice code)
{
    size_t longest = 0, run = 0;
    for (size_t i = 0; i < code.len; i++) {
        run = byte_at(code, i) == '`' ? run + 1 : 0;
        if (run > longest) longest = run;
    }
    /* If a code span starts and ends with a space, the renderer strips one from each end. Add
     * padding to preserve them. A span of only spaces needs no padding. */
    bool spaced =
        byte_at(code, 0) == ' ' && byte_at(code, code.len - 1) == ' ' && trimmed(code).len > 0;
    struct slice padding = slice_str(longest > 0 || spaced ? " " : "");
    for (size_t i = 0; i <= longest; i++)
        doc_append(out, slice_str("`"), ESCAPE_INERT);
    doc_append(out, padding, ESCAPE_INERT);
    doc_append(out, code, ESCAPE_INERT);
    doc_append(out, padding, ESCAPE_INERT);
    for (size_t i = 0; i <= longest; i++)
        doc_append(out, slice_str("`"), ESCAPE_INERT);
}

/* Mark the URLs in plain text as links, so that nothing in them is escaped. */
static void find_urls(struct document *doc)
{
    uint16_t *flags = doc_flags(doc);
    for (size_t start = 0, end; start < doc->text.len; start = end) {
        end = run_end(doc, start, ~0u);
        if (flags[start] & ~DOC_STYLES) continue;
        for (size_t i = start; i < end; i++) {
            size_t bytes =
                bare_url_bytes(slice_range(buf_bytes(&doc->text), start, end), i - start);
            if (bytes == 0) continue;
            doc_restyle(doc, i, i + bytes, DOC_LABEL);
            flags[i] |= DOC_LINK;
            i += bytes - 1;
        }
    }
}

/* Whether the renderer would find exactly this URL if it were written without brackets. */
static bool can_be_bare(const struct document *doc, size_t from, size_t to)
{
    struct slice text = buf_bytes(&doc->text);
    if (bare_url_bytes(slice_range(text, from, to), 0) != to - from) return false;
    if (class_before(text, from) == CHAR_WORD) return false;
    if (from > 0 && (doc_flags(doc)[from - 1] & (DOC_LABEL | DOC_URL))) return false;
    bool has_parenthesis = memchr(doc->text.data + from, '(', to - from) != NULL;
    for (size_t i = to; i < text.len; i++) {
        char c = byte_at(text, i);
        if (doc_flags(doc)[i] & (DOC_CODE | DOC_LABEL)) return false;
        if (class_at(text, i) == CHAR_SPACE || is_one_of(c, "<>\"")) return true;
        if (!is_one_of(c, ".,;:!?'") && (c != ')' || has_parenthesis)) return false;
    }
    return true;
}

/* Whether the brackets in a link's label can stay unescaped. They must be balanced, and the label
 * must not contain a URL, because the renderer could take a bracket as part of that URL. */
static bool has_safe_brackets(struct slice label)
{
    size_t depth = 0;
    for (size_t i = 0; i < label.len; i++) {
        char c = byte_at(label, i);
        if (c == '[') depth++;
        if (c == ']' && (depth-- == 0 || byte_at(label, i + 1) == '(')) return false;
        if (slice_starts(slice_from(label, i), "://")) return false;
        if (slice_starts_nocase(slice_from(label, i), "www.")) return false;
    }
    return depth == 0;
}

static void put_label(struct document *out, struct slice label, unsigned styles)
{
    bool safe = has_safe_brackets(label);
    for (size_t i = 0; i < label.len; i++) {
        bool escaped = !safe && is_one_of(byte_at(label, i), "[]");
        doc_append(out, slice_range(label, i, i + 1), styles | (escaped ? DOC_ESCAPED : 0));
    }
}

/* Whether `text` starts with an HTML entity such as &copy;, which the renderer would decode in a
 * link's URL. */
static bool is_entity(struct slice text)
{
    size_t i = 1;
    if (byte_at(text, 0) != '&') return false;
    while (is_alnum(byte_at(text, i)) || byte_at(text, i) == '#')
        i++;
    return byte_at(text, i) == ';';
}

static void put_destination(struct document *out, struct slice url)
{
    struct buf text = {0};
    buf_str(&text, is_linkable(url) ? "](" : "](https://");
    for (size_t i = 0; i < url.len; i++) {
        char c = byte_at(url, i);
        if (is_one_of(c, " ()<>\\\"\t`"))
            buf_printf(&text, "%%%02X", c);
        else if (is_entity(slice_from(url, i)))
            buf_str(&text, "&amp;");
        else
            buf_u8(&text, (uint8_t)c);
    }
    buf_str(&text, ")");
    doc_append(out, buf_bytes(&text), ESCAPE_INERT);
    buf_free(&text);
}

/* Write the link that starts at offset `from` in `doc`, and return the offset of its end. */
static size_t put_link(struct document *out, const struct document *doc, size_t from)
{
    const uint16_t *flags = doc_flags(doc);
    struct slice text = buf_bytes(&doc->text);
    size_t middle = from + 1;
    while (middle < text.len && (flags[middle] & (DOC_LINK | DOC_LABEL)) == DOC_LABEL)
        middle++;
    bool has_url = middle < text.len && (flags[middle] & DOC_URL);
    size_t end = has_url ? run_end(doc, middle, DOC_URL) : middle;
    struct slice label = slice_range(text, from, middle);

    if (!has_url && !(flags[from] & DOC_CODE) && can_be_bare(doc, from, end)) {
        doc_append(out, label, ESCAPE_INERT);
        return end;
    }
    doc_append(out, slice_str("["), ESCAPE_INERT);
    if (flags[from] & DOC_CODE)
        put_code(out, label);
    else
        put_label(out, label, flags[from] & DOC_STYLES);
    put_destination(out, has_url ? slice_range(text, middle, end) : label);
    return end;
}

/* ---- the whole document ---- */

static void add_markup(const struct document *doc, struct document *out)
{
    unsigned before = 0;
    for (size_t i = 0, end; i < doc->text.len; i = end) {
        unsigned flags = doc_flags(doc)[i];
        put_delimiters(out, before, flags);
        before = flags;
        end = flags & DOC_LINK ? put_link(out, doc, i) : run_end(doc, i, ~0u);
        struct slice text = slice_range(buf_bytes(&doc->text), i, end);
        if (flags & DOC_LINK) continue;
        if ((flags & (DOC_CODE | DOC_RAW)) == DOC_CODE)
            put_code(out, text);
        else
            doc_append(out, text, flags);
    }
    put_delimiters(out, before, 0);
}

static void remove_hidden(struct document *doc)
{
    uint16_t *flags = doc_flags(doc);
    size_t kept = 0;
    for (size_t i = 0; i < doc->text.len; i++) {
        if (flags[i] & DOC_HIDDEN) continue;
        doc->text.data[kept] = doc->text.data[i];
        flags[kept++] = flags[i];
    }
    doc->text.len = kept;
    doc->flags.len = kept * sizeof(*flags);
}

/* Write the first `bytes` bytes of the document's text to `out` as Markdown. */
static void put_start(struct buf *out, const struct document *doc, size_t bytes)
{
    struct document start = {0}, marked = {0};
    while (bytes > 0 &&
           (doc->text.data[bytes - 1] <= ' ' || doc_flags(doc)[bytes - 1] & DOC_PREFIX))
        bytes--;
    if (bytes == 0) return;
    buf_put(&start.text, doc->text.data, bytes);
    buf_put(&start.flags, doc->flags.data, bytes * sizeof(uint16_t));
    for (size_t k = 0; k < ARRAY_COUNT(DELIMITERS); k++)
        fit_style(&start, 1u << k);
    find_urls(&start);
    add_markup(&start, &marked);
    escape_write(&marked, out);

    if (doc_flags(doc)[bytes - 1] & DOC_FENCED) {
        const uint8_t *newline = memrchr(doc->text.data, '\n', bytes);
        size_t line = newline == NULL ? 0 : (size_t)(newline + 1 - doc->text.data);
        buf_u8(out, '\n');
        for (size_t i = line; doc_flags(doc)[i] & DOC_PREFIX; i++)
            buf_u8(out, doc->text.data[i]);
        buf_str(out, "```");
    }
    doc_free(&start);
    doc_free(&marked);
}

/* Return the offset, at most `bytes_max`, at which to truncate the text. To avoid splitting a line,
 * word or link, cut up to bytes_max / 4 bytes earlier. If a link's label must be split, it becomes
 * plain text. */
static size_t find_cut(struct document *doc, size_t bytes_max)
{
    uint16_t *flags = doc_flags(doc);
    size_t least = bytes_max - bytes_max / 4;
    if (doc->text.len <= bytes_max) return doc->text.len;
    for (const char *separator = "\n "; *separator != '\0'; separator++)
        for (size_t i = bytes_max; i > least; i--)
            if (doc->text.data[i] == (uint8_t)*separator && !(flags[i] & (DOC_LABEL | DOC_URL)))
                return i;

    size_t cut = whole_graphemes(buf_bytes(&doc->text), bytes_max), link = cut;
    while ((flags[link] & (DOC_LABEL | DOC_URL)) && !(flags[link] & DOC_LINK))
        link--;
    if (link > least) return link;
    for (size_t i = link; i < cut; i++) {
        if (flags[i] & DOC_URL) return link;
        flags[i] &= (uint16_t) ~(DOC_LINK | DOC_LABEL);
    }
    return cut;
}

/* Remove oversized URLs, and keep their labels as plain text. */
static void remove_huge_urls(struct document *doc)
{
    uint16_t *flags = doc_flags(doc);
    for (size_t i = 0, link = 0, end; i < doc->text.len; i = end) {
        if (flags[i] & DOC_LINK) link = i;
        end = flags[i] & DOC_URL ? run_end(doc, i, DOC_URL) : i + 1;
        if (!doc_url_is_huge(doc, end - i)) continue;
        doc_restyle(doc, i, end, DOC_HIDDEN);
        for (; link < i; link++)
            flags[link] &= (uint16_t) ~(DOC_LINK | DOC_LABEL);
    }
    remove_hidden(doc);
}

/* Append as much of the document as fits. The size of the markup is not known in advance, so each
 * round shortens the text in proportion to the excess, and by at least 2%. */
static void put_truncated(struct buf *out, struct document *doc)
{
    size_t from = out->len, capacity = doc->bytes_max - strlen("\n" MARKDOWN_TRUNCATED);
    for (size_t bytes = capacity;; bytes = bytes * (capacity - capacity / 50) / (out->len - from)) {
        out->len = from;
        bytes = find_cut(doc, bytes);
        put_start(out, doc, bytes);
        if (out->len - from <= capacity) break;
    }
    buf_str(out, out->len > from ? "\n" MARKDOWN_TRUNCATED : MARKDOWN_TRUNCATED);
}

void md_document(struct buf *out, struct document *doc)
{
    size_t from = out->len, bytes_max = doc->bytes_max > 0 ? doc->bytes_max : SIZE_MAX;
    remove_hidden(doc);
    bool fits = !doc->truncated && trimmed(buf_bytes(&doc->text)).len <= bytes_max;
    if (fits) put_start(out, doc, doc->text.len);
    if (!fits || out->len - from > bytes_max) {
        out->len = from;
        remove_huge_urls(doc);
        put_truncated(out, doc);
    }
    doc_free(doc);
}

void md_newline(struct buf *out)
{
    if (out->len > 0 && out->data[out->len - 1] != '\n') buf_u8(out, '\n');
}

void md_link(struct buf *out, struct slice url, struct slice label)
{
    struct document doc = {0};
    doc_link(&doc, url, label, 0);
    md_document(out, &doc);
}

void markdown_unescape(struct slice text, struct buf *out)
{
    for (struct slice rest; text.len > 0; text = slice_from(text, 1)) {
        if (slice_after(text, MARKDOWN_ESCAPE, &rest) && starts_with_sign(rest)) text = rest;
        buf_put(out, text.data, 1);
    }
}
