/* chatd/slack/body.c -- see body.h. */
#include "chatd/slack/body.h"

#include "chatd/proto/out.h"
#include "chatd/slack/document.h"

enum { FIELDS_BYTES_MAX = 24000 }; /* Leaves room for the other fields in a body of 32 KiB. */

struct range {
    uint64_t from, to;
};

static void write_ranges(struct buf *out, const struct buf *ranges)
{
    out_key(out, "literal");
    out_array(out);
    for (size_t at = 0; at < ranges->len; at += sizeof(struct range)) {
        struct range range;
        memcpy(&range, ranges->data + at, sizeof(range));
        out_array(out);
        out_uint(out, range.from);
        out_uint(out, range.to);
        out_array_end(out);
    }
    out_array_end(out);
}

/* In a code block, the escape of a fence comes before its indentation. */
static struct slice unindented(struct slice text)
{
    while (is_one_of(byte_at(text, 0), " \t"))
        text = slice_from(text, 1);
    return text;
}

/* Append the text without its escapes to `text`, and a struct range for each run of escaped signs
 * to `ranges`. */
static void split(struct slice markdown, struct buf *text, struct buf *ranges)
{
    struct range range = {0};
    bool in_range = false; /* The last sign was escaped too. */
    bool escaped = false;
    uint64_t position = 0;
    for (struct slice rest; markdown.len > 0; markdown = slice_from(markdown, 1)) {
        if (slice_after(markdown, MARKDOWN_ESCAPE, &rest) && starts_with_sign(unindented(rest))) {
            markdown = rest;
            escaped = true;
        }
        if (escaped && starts_with_sign(markdown)) {
            escaped = false;
            if (in_range)
                ranges->len -= sizeof(range);
            else
                range.from = position;
            range.to = position + 1;
            buf_put(ranges, &range, sizeof(range));
            in_range = true;
        } else if (starts_with_sign(markdown)) {
            in_range = false;
        }
        position += !is_continuation(byte_at(markdown, 0));
        buf_put(text, markdown.data, 1);
    }
}

/* A client that ignores "literal" would show such text as a link with a label, which hides
 * where it leads. */
static bool has_escaped_link(struct slice markdown)
{
    for (; markdown.len > 0; markdown = slice_from(markdown, 1))
        if (slice_starts(markdown, MARKDOWN_ESCAPE "](")) return true;
    return false;
}

void body_write_text(struct buf *out, struct slice markdown)
{
    struct buf text = {0}, ranges = {0};
    size_t start = out->len;
    if (!has_escaped_link(markdown)) split(markdown, &text, &ranges);
    if (ranges.len > 0) {
        out_key_string(out, "text", buf_bytes(&text));
        write_ranges(out, &ranges);
    }
    if (ranges.len == 0 || out->len - start > FIELDS_BYTES_MAX) {
        out->len = start;
        out_key_string(out, "text", markdown);
    }
    buf_free(&text);
    buf_free(&ranges);
}

/* Return one end of the range at index `i`, or 0 if that is not an integer. */
static json_int_t range_end(const json_t *ranges, size_t i, size_t end)
{
    return json_integer_value(json_array_get(json_array_get(ranges, i), end));
}

/* `boundaries` has a flag for each position up to text.len, or is NULL. */
static void put_markdown(const json_t *body, struct slice text, const uint8_t *boundaries,
                         struct buf *out)
{
    const json_t *ranges = json_object_get(body, "literal");
    size_t i = 0, count = json_array_size(ranges);
    for (json_int_t position = 0; text.len > 0; text = slice_from(text, 1)) {
        bool starts_char = !is_continuation(byte_at(text, 0));
        if (starts_char && boundaries != NULL && boundaries[position])
            buf_str(out, MARKDOWN_BOUNDARY);
        while (i < count && range_end(ranges, i, 1) <= position)
            i++;
        if (i < count && range_end(ranges, i, 0) <= position && starts_with_sign(text))
            buf_str(out, MARKDOWN_ESCAPE);
        position += starts_char;
        buf_put(out, text.data, 1);
    }
}

void body_markdown(const json_t *body, struct slice text, struct buf *out)
{
    put_markdown(body, text, NULL, out);
}

void body_source(const json_t *body, struct slice text, struct buf *out)
{
    const json_t *positions = json_object_get(body, "boundaries");
    struct buf flags = {0};
    memset(buf_grow(&flags, text.len + 1), 0, text.len + 1);
    for (size_t i = 0; i < json_array_size(positions); i++) {
        json_int_t position = json_integer_value(json_array_get(positions, i));
        if (position > 0 && (size_t)position < text.len) flags.data[position] = 1;
    }
    put_markdown(body, text, flags.data, out);
    buf_free(&flags);
}
