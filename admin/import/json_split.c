/* admin/import/json_split.c -- see json_split.h.
 *
 * The end of each object is found by tracking brackets and quotes, and jansson then parses the
 * object. If the brackets or quotes of a damaged file are unbalanced, the indentation is used to
 * find the start of the next object. */
#include "admin/import/json_split.h"

#include "chatd/proto/json.h"
#include "log/base/bytes.h"

/* Rounded-up estimates of the memory that jansson allocates. During parsing, an object's text is in
 * memory three times. */
enum { OBJECT_BYTES = 256, MEMBER_BYTES = 112, ITEM_BYTES = 64, TEXT_COPIES = 3, JUNK_BYTES = 8 };

static int report(struct json_split *split, uint64_t line, const char *why)
{
    split->text.len = 0;
    split->depth = 0;
    return split->each(split->arg, line, NULL, why);
}

/* ---- inside an object ---- */

static int object_end(struct json_split *split)
{
    json_error_t error;
    if (split->memory > JSON_SPLIT_MEMORY_MAX)
        return report(split, split->text_line, "the object is too large");
    json_t *object = json_load_lenient(&split->text, 0, &error);
    if (object == NULL)
        return report(split, split->text_line + (uint64_t)(error.line > 1 ? error.line - 1 : 0),
                      error.text);
    split->text.len = 0;
    int rv = split->each(split->arg, split->text_line, object, NULL);
    json_decref(object);
    return rv;
}

static int take_inside(struct json_split *split, uint8_t c)
{
    split->memory += TEXT_COPIES;
    if (split->memory <= JSON_SPLIT_MEMORY_MAX) buf_u8(&split->text, c);
    if (split->quoted) {
        /* A newline ends an unclosed string, because JSON strings cannot span lines. */
        split->quoted = c != '\n' && (c != '"' || split->escaped);
        split->escaped = split->quoted && c == '\\' && !split->escaped;
        return 0;
    }
    if (c > ' ') split->previous = c;
    split->quoted = c == '"';
    if (c == ':' || c == ',') split->memory += c == ':' ? MEMBER_BYTES : ITEM_BYTES;
    if (c == '{' || c == '[') {
        split->memory += OBJECT_BYTES;
        split->arrays = split->arrays << 1 | (c == '[');
        split->depth++;
    } else if (c == '}' || c == ']') {
        /* The bitmask holds only 64 nesting levels. Treat the levels that were shifted out as
         * arrays. */
        split->arrays = split->arrays >> 1 | 1ULL << 63;
        if (--split->depth == 0) return object_end(split);
    }
    return 0;
}

/* Whether a { at this position starts the next top-level object, even though the current object is
 * not closed. The { must begin its line, and be indented no further than the current object. If the
 * file is one array, indentation is not enough, because valid JSON can have any layout. The { then
 * counts only if JSON's syntax does not allow it here. */
static bool begins_next(const struct json_split *split)
{
    if (split->past_indent || split->indent > split->text_indent) return false;
    return !split->is_array || (split->previous != ':' && (split->arrays & 1) == 0);
}

/* ---- between objects ---- */

static int junk_end(struct json_split *split)
{
    struct slice junk = buf_bytes(&split->text);
    if (junk.len == 0 || (split->is_array && slice_is(junk, "\"\""))) {
        split->text.len = 0; /* Slack writes an empty list as [""]. */
        return 0;
    }
    bool wide =
        !split->any_object && (split->text.data[0] >= 0xfe || memchr(junk.data, 0, junk.len));
    const char *why = split->is_array ? JSON_SPLIT_NOT_OBJECT : "expected a JSON object";
    return report(split, split->text_line, wide ? "the file is UTF-16; save it as UTF-8" : why);
}

/* Handle a character between objects. Unexpected text (junk) is reported as one error per line, or
 * per item if the file is an array. A file that does not start as JSON is treated as a single piece
 * of junk, so that it is reported only once. */
static int take_between(struct json_split *split, uint8_t c)
{
    bool first = !split->begun, in_array = split->is_array && !split->array_closed;
    if (c == '\n' && split->any_object) return junk_end(split);
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t') return 0;
    if (first && (c == 0xef || c == 0xbb || c == 0xbf)) return 0; /* The byte order mark. */
    split->begun = true;
    if (first && c == '[') {
        split->is_array = true;
        return 0;
    }
    if (split->is_array && (c == ']' || (in_array && c == ','))) {
        split->array_closed = c == ']';
        return junk_end(split);
    }
    if (split->text.len == 0) split->text_line = split->newlines + 1;
    if (c != '{' || split->text.len > 0) {
        if (split->text.len < JUNK_BYTES) buf_u8(&split->text, c);
        return 0;
    }
    split->any_object = true;
    split->array_closed = split->quoted = split->escaped = false;
    split->text_indent = split->indent;
    split->memory = 0;
    return take_inside(split, c);
}

int json_split_feed(struct json_split *split, struct slice bytes)
{
    int rv = 0;
    for (size_t i = 0; i < bytes.len && rv == 0; i++) {
        uint8_t c = ((const uint8_t *)bytes.data)[i];
        if (c == '{' && split->depth > 0 && begins_next(split))
            rv = report(split, split->text_line, "the object is incomplete");
        if (rv == 0) rv = split->depth > 0 ? take_inside(split, c) : take_between(split, c);
        split->past_indent = c != '\n' && (split->past_indent || c > ' ');
        split->indent = c == '\n' ? 0 : split->indent + !split->past_indent;
        split->newlines += c == '\n';
    }
    return rv;
}

int json_split_end(struct json_split *split)
{
    if (split->depth > 0) return report(split, split->text_line, JSON_SPLIT_TRUNCATED);
    if (!split->any_object && !split->is_array && slice_is(buf_bytes(&split->text), "null"))
        return 0;
    int rv = junk_end(split);
    bool whole = split->is_array ? split->array_closed : split->begun;
    return rv != 0 || whole ? rv : report(split, split->newlines + 1, JSON_SPLIT_TRUNCATED);
}

void json_split_close(struct json_split *split)
{
    buf_free(&split->text);
}
