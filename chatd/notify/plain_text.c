/* chatd/notify/plain_text.c -- see plain_text.h. If it is unclear whether a character is markup, it
 * is kept. */
#include "chatd/notify/plain_text.h"

#include "chatd/slack/document.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

enum { DEPTH_MAX = 8 }; /* Markup that is nested deeper than this is left in the text. */

/* Return the character at offset `at`, or a space if that is past the end of the line. */
static char char_at(struct slice line, size_t at)
{
    return at < line.len ? ((const char *)line.data)[at] : ' ';
}

static bool is_escaped(struct slice line, size_t at)
{
    size_t len = strlen(MARKDOWN_ESCAPE);
    return at >= len && slice_starts(slice_from(line, at - len), MARKDOWN_ESCAPE);
}

/* Return the character at offset `at`, or a space if it is a part of a boundary. */
static char outside_at(struct slice line, size_t at)
{
    for (size_t back = 0; back < strlen(MARKDOWN_BOUNDARY) && back <= at; back++)
        if (at < line.len && slice_starts(slice_from(line, at - back), MARKDOWN_BOUNDARY))
            return ' ';
    return char_at(line, at);
}

static size_t find(struct slice line, size_t at, char c)
{
    while (at < line.len && char_at(line, at) != c)
        at++;
    return at;
}

static size_t run_length(struct slice line, size_t at)
{
    size_t end = at;
    while (end < line.len && char_at(line, end) == char_at(line, at))
        end++;
    return end - at;
}

/* Whether `delimiter` can open or close a span, given the adjacent characters inside and outside
 * the span. This keeps 2*3*4 and snake_case_name from being read as markup. */
static bool can_delimit(char delimiter, char inside, char outside)
{
    bool in_word = is_alnum(outside) || (delimiter == '_' && (uint8_t)outside >= 0x80);
    return delimiter == '`' || (inside != ' ' && inside != '\\' && !in_word);
}

/* A run of `len` delimiters, such as **, starts at offset `at`. Return the offset of the matching
 * closing run, or 0 if there is none. */
static size_t find_closer(struct slice line, size_t at, size_t len)
{
    char c = char_at(line, at), before = at > 0 ? outside_at(line, at - 1) : ' ';
    /* Leave text such as ~/src and __init__ unchanged. */
    if ((c == '~' && len != 2) || (c == '_' && len > 1)) return 0;
    if (!can_delimit(c, char_at(line, at + len), before)) return 0;
    for (at += len; (at = find(line, at, c)) < line.len; at += run_length(line, at))
        if (run_length(line, at) == len && (c == '`' || !is_escaped(line, at)) &&
            can_delimit(c, char_at(line, at - 1), outside_at(line, at + len)))
            return at;
    return 0;
}

/* A span of a line. Its text is the range [from, to), and its closing markup ends at `end`. */
struct piece {
    size_t from, to, end;
    bool nested; /* The text may contain more markup. */
    bool label;  /* The text is a link's label, and the URL follows in parentheses. */
};

static struct piece piece_at(struct slice line, size_t at)
{
    struct slice rest = slice_from(line, at);
    char c = char_at(line, at);
    size_t end = at + 1;
    if (c == '\\' && is_one_of(char_at(line, end), "*_~")) {
        end += run_length(line, end);
    } else if (slice_starts(rest, MARKDOWN_ESCAPE)) {
        at += strlen(MARKDOWN_ESCAPE);
        end = at < line.len ? at + 1 : at;
    } else if (slice_starts(rest, "'*'") || slice_starts(rest, "\"*\"") ||
               slice_starts(rest, "(*)") || slice_starts(rest, ".*,") ||
               slice_starts(rest, "/*/")) {
        end = at + 3;
    } else if (c == '[') {
        size_t to = find(line, at, ']');
        while (to < line.len && is_escaped(line, to))
            to = find(line, to + 1, ']');
        if (slice_starts(slice_from(line, to), "](http"))
            return (struct piece){
                .from = at + 1, .to = to, .end = to + 1, .nested = true, .label = true};
    } else if (c == '*' || c == '_' || c == '~' || c == '`') {
        size_t len = run_length(line, at), to = find_closer(line, at, len);
        if (to != 0)
            return (struct piece){.from = at + len, .to = to, .end = to + len, .nested = c != '`'};
        end = at + len;
    } else if (slice_starts(rest, "https://") || slice_starts(rest, "http://")) {
        end = find(line, at, ' ');
    }
    return (struct piece){.from = at, .to = end, .end = end};
}

static void put_inline(struct slice line, unsigned depth, struct buf *out)
{
    for (struct piece piece = {0}; piece.end < line.len;) {
        piece = piece_at(line, piece.end);
        struct slice text = slice_range(line, piece.from, piece.to);
        if (piece.nested && depth < DEPTH_MAX)
            put_inline(text, depth + 1, out);
        else
            markdown_unescape(text, out);
        if (piece.label) buf_u8(out, ' ');
    }
}

/* Whether the word after an opening code fence names a common language, and so can be dropped. Any
 * other word is kept, because it may be code. */
static bool is_language(struct slice word)
{
    static const char *const COMMON[] = {
        "bash",   "c",          "cpp",   "css",  "diff",   "go",         "html",
        "java",   "javascript", "js",    "json", "py",     "python",     "rust",
        "sh",     "sql",        "text",  "ts",   "yaml",   "yml",        "console",
        "csharp", "dockerfile", "ini",   "jsx",  "kotlin", "php",        "powershell",
        "ruby",   "shell",      "swift", "toml", "tsx",    "typescript", "xml"};
    for (size_t i = 0; i < ARRAY_COUNT(COMMON); i++)
        if (word.len == strlen(COMMON[i]) && slice_starts_nocase(word, COMMON[i])) return true;
    return false;
}

/* Return the offset of the first code fence in `line`, or line.len if there is none. `code` is true
 * inside a code block. */
static size_t find_fence(struct slice line, bool code)
{
    for (size_t at = 0, len; (at = find(line, at, '`')) < line.len; at += len) {
        len = 1;
        if (is_escaped(line, at)) continue;
        len = run_length(line, at);
        size_t closer = code ? 0 : find_closer(line, at, len);
        bool in_sentence = !code && at > 0 && at + len < line.len && char_at(line, at + len) == ' ';
        if (closer != 0)
            at = closer;
        else if (len >= 3 && !in_sentence)
            return at;
    }
    return line.len;
}

static void put_text(struct slice line, bool code, struct buf *out)
{
    size_t level = char_at(line, 0) == '#' ? run_length(line, 0) : 0;
    bool heading = level > 0 && slice_starts(slice_from(line, level), " ");
    if (code)
        markdown_unescape(line, out);
    else
        put_inline(heading ? slice_from(line, level + 1) : line, 0, out);
}

/* Remove the boundaries from what follows offset `start`. */
static void drop_boundaries(struct buf *out, size_t start)
{
    size_t end = start;
    for (size_t at = start; at < out->len;)
        if (slice_starts(slice_from(buf_bytes(out), at), MARKDOWN_BOUNDARY))
            at += strlen(MARKDOWN_BOUNDARY);
        else
            out->data[end++] = out->data[at++];
    out->len = end;
}

void plain_text(struct slice markdown, struct buf *out)
{
    size_t start = out->len;
    for (bool code = false; markdown.len > 0;) {
        struct slice line = slice_split(&markdown, '\n');
        size_t line_start = out->len;
        bool blank = line.len == 0;
        if (out->len > start) buf_u8(out, '\n');
        size_t text_start = out->len;
        for (size_t at; (at = find_fence(line, code)) < line.len; code = !code) {
            put_text(slice_range(line, 0, at), code, out);
            line = slice_from(line, at + run_length(line, at));
            if (!code && is_language(line)) line.len = 0;
        }
        put_text(line, code, out);
        /* Drop a line that contained only a code fence. */
        if (!blank && out->len == text_start) out->len = line_start;
    }
    drop_boundaries(out, start);
}
