/* chatd/slack/escape.c -- see escape.h. The rules mirror those in chatd/web/markdown. */
#include "chatd/slack/escape.h"

enum { LIST_INDENT_MAX = 6 }; /* Allows three list levels; the renderer mangles deeper lists. */
enum { ITEM_INDENT = 2 };     /* A line with this indent belongs to the item above it. */

static const char DELIMITERS[] = "*_~"; /* DELIMITERS[k] is the markup for the style flag 1 << k. */

static bool is_plain(const struct document *doc, size_t i)
{
    return !(doc_flags(doc)[i] & DOC_RAW);
}

/* ---- escaping inline markup ---- */

/* Escape a run of delimiter characters in plain text if it could be parsed as markup. `closable`
 * says whether a closing delimiter appears later in the text. Returns the updated `closable`, which
 * the caller passes on as it scans backward. */
static bool escape_run(struct document *doc, size_t from, size_t to, unsigned style, bool closable)
{
    struct slice text = buf_bytes(&doc->text);
    char c = byte_at(text, from);
    enum char_class before = class_before(text, from), after = class_at(text, to);
    bool single = to - from == 1;
    bool active = byte_at(text, from - 1) != '\\' && (c == '*' || single == (c == '_'));
    bool splits = c == '*' && !single; /* Bold can start and end inside a word. */
    bool opens = active && (splits || before != CHAR_WORD) && after != CHAR_SPACE;
    bool closes = active && before != CHAR_SPACE && (splits || after != CHAR_WORD);
    bool touches = byte_at(text, from - 1) == c || byte_at(text, to) == c;
    bool styled = doc_flags(doc)[from] & style;
    bool escaped = touches || (styled ? opens || closes : opens && closable);
    if (escaped) doc_restyle(doc, from, to, DOC_ESCAPED);
    return closable || (closes && !escaped);
}

static void escape_delimiters(struct document *doc, size_t k)
{
    struct slice text = buf_bytes(&doc->text);
    bool closable = false;
    for (size_t to = text.len, from; to > 0; to = from) {
        from = to - 1;
        if (byte_at(text, from) != DELIMITERS[k]) continue;
        unsigned flags = doc_flags(doc)[from];
        while (from > 0 && byte_at(text, from - 1) == DELIMITERS[k] &&
               is_plain(doc, from - 1) == is_plain(doc, to - 1))
            from--;
        if (!(flags & DOC_RAW))
            closable = escape_run(doc, from, to, 1u << k, closable);
        else if (!(flags & (DOC_CODE | DOC_FENCED)))
            closable |= !(flags & DOC_OPENER) || class_before(text, from) != CHAR_SPACE;
    }
}

/* Escape all backticks, unless there is only one, which cannot form a code span. */
static void escape_backticks(struct document *doc)
{
    const uint8_t *first = memchr(doc->text.data, '`', doc->text.len);
    if (first == memrchr(doc->text.data, '`', doc->text.len)) return;
    for (size_t i = 0; i < doc->text.len; i++)
        if (doc->text.data[i] == '`') doc_restyle(doc, i, i + 1, DOC_ESCAPED);
}

/* Escape text that would parse as a link. [a](b) is a link only if b is a URL or empty, so a[0](x)
 * needs no escape. */
static void escape_links(struct document *doc)
{
    struct slice text = buf_bytes(&doc->text), rest;
    for (size_t i = 0; i < text.len; i++)
        if (byte_at(text, i) == ']' && slice_after(slice_from(text, i), "](", &rest) &&
            (!is_alnum(byte_at(rest, 0)) || has_scheme(rest)))
            doc_restyle(doc, i, i + 1, DOC_ESCAPED);
}

/* ---- escaping markup at the start of a line ---- */

/* Return the offset after the bullet or item number at i, or i if there is none. */
static size_t marker_end(struct slice text, size_t i)
{
    size_t end = i;
    while (is_digit(byte_at(text, end)))
        end++;
    if (end > i) return is_one_of(byte_at(text, end), ".)") ? end + 1 : i;
    if (slice_starts(slice_from(text, i), "\u2022")) return i + strlen("\u2022");
    return is_one_of(byte_at(text, i), "-*+") ? i + 1 : i;
}

/* Return the marker of the list item at i ('1' for a number), or 0 if no item starts there. */
static char item_marker(struct slice text, size_t i)
{
    size_t end = marker_end(text, i);
    char first = byte_at(text, i);
    if (end == i || byte_at(text, end) != ' ') return 0;
    return is_digit(first) && first != '0' ? '1' : first;
}

static bool is_renderable(char marker)
{
    return marker != '+' && marker != '0'; /* See list_accepts. */
}

/* Whether the line at i starts a list item, which may be empty. */
static bool starts_item(struct slice text, size_t i)
{
    size_t end = marker_end(text, i);
    return end > i && class_at(text, end) == CHAR_SPACE;
}

/* Whether the line at i has only a marker, such as the + of a blank line in a diff, and is followed
 * by indented text but by no other item. The renderer would make that a list of one item. */
static bool is_lone_marker(const struct document *doc, size_t i)
{
    struct slice text = buf_bytes(&doc->text);
    if (!starts_item(text, i)) return false;
    bool plus = byte_at(text, i) == '+';
    for (i = marker_end(text, i); byte_at(text, i) == ' ';)
        i++;
    if (byte_at(text, i) != '\n') return false;
    bool has_text = false;
    for (size_t column = 0; i < text.len; i++) {
        char c = byte_at(text, i);
        if (doc_flags(doc)[i] & DOC_PREFIX) continue;
        bool blank = is_one_of(c, " \n");
        if (!blank && column < ITEM_INDENT) break;
        has_text |= !blank;
        column = c == '\n' ? 0 : column + 1;
    }
    if (plus && byte_at(text, i) == '+') return has_text; /* The diff continues. */
    return has_text && (!starts_item(text, i) || !is_renderable(item_marker(text, i)));
}

/* The state of the Markdown list, if any, that the preceding lines belong to. */
struct list {
    bool open;
    size_t indent;                     /* The indent of the last item. */
    char markers[LIST_INDENT_MAX + 1]; /* The item marker at each indent. */
};

/* Add an item to the list. Return false instead if the renderer would lose information in one of
 * these ways:
 * - It gives all items of a list the same marker.
 * - It cannot show an item numbered 0.
 * - It turns the + of a diff into a bullet. */
static bool list_accepts(struct list *list, char marker, size_t indent)
{
    if (!is_renderable(marker) || indent > LIST_INDENT_MAX) return false;
    if (list->open && indent <= list->indent + 1 && list->markers[indent] != marker) return false;
    if (!list->open) memset(list->markers, 0, sizeof(list->markers));
    memset(list->markers + indent, 0, sizeof(list->markers) - indent);
    list->markers[indent] = marker;
    list->indent = indent;
    return true;
}

static bool starts_quote(struct slice text, size_t i)
{
    size_t end = i;
    while (byte_at(text, end) == '>')
        end++;
    return end > i && class_at(text, end) == CHAR_SPACE;
}

static bool starts_heading(struct slice text, size_t i)
{
    size_t end = i;
    while (byte_at(text, end) == '#')
        end++;
    return end > i && byte_at(text, end) == ' ';
}

/* Whether the line at `i` looks like |---|--:|, which would turn the lines around it into a
 * table. */
static bool starts_table_ruler(struct slice text, size_t i)
{
    bool border = false, dash = false;
    for (; i < text.len && byte_at(text, i) != '\n'; i++) {
        if (!is_one_of(byte_at(text, i), "|-: ")) return false;
        border |= byte_at(text, i) == '|';
        dash |= byte_at(text, i) == '-';
    }
    return border && dash;
}

static void escape_line_starts(struct document *doc)
{
    struct slice text = buf_bytes(&doc->text);
    struct list list = {0};
    size_t previous_prefix = 0;
    bool after_item = false; /* The last line without an indent was a list item. */
    for (size_t line = 0, i = 0; line < text.len; line = ++i) {
        while (i < text.len && (doc_flags(doc)[i] & DOC_PREFIX))
            i++;
        size_t prefix = i - line;
        while (byte_at(text, i) == ' ')
            i++;
        bool plain = i < text.len && is_plain(doc, i);
        char marker = plain ? item_marker(text, i) : 0;
        if (prefix != previous_prefix) list.open = after_item = false;
        bool outer = i - line - prefix < ITEM_INDENT && i < text.len && byte_at(text, i) != '\n';
        bool lone = plain && outer && !after_item && is_lone_marker(doc, i);
        list.open = marker != 0 && !lone && list_accepts(&list, marker, i - line - prefix);
        bool quote = plain && starts_quote(text, i);
        bool block = plain && (starts_heading(text, i) || starts_table_ruler(text, i));
        if (quote || block || lone || (marker != 0 && !list.open)) doc_flags(doc)[i] |= DOC_ESCAPED;
        if (outer) after_item = starts_item(text, i) && !(doc_flags(doc)[i] & DOC_ESCAPED);
        previous_prefix = prefix;
        while (i < text.len && byte_at(text, i) != '\n')
            i++;
    }
}

void escape_write(struct document *doc, struct buf *out)
{
    for (size_t k = 0; DELIMITERS[k] != '\0'; k++)
        if (memchr(doc->text.data, DELIMITERS[k], doc->text.len) != NULL) escape_delimiters(doc, k);
    escape_backticks(doc);
    escape_links(doc);
    escape_line_starts(doc);
    for (size_t i = 0; i < doc->text.len; i++) {
        if (doc_flags(doc)[i] & DOC_ESCAPED) buf_str(out, MARKDOWN_ESCAPE);
        buf_u8(out, doc->text.data[i]);
    }
}
