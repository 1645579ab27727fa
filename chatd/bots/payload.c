/* chatd/bots/payload.c -- see payload.h.
 *
 *     find the JSON in the form -> convert it to UTF-8 -> repair its syntax -> parse it */
#include "chatd/bots/payload.h"

#include <iconv.h>

#include "chatd/proto/out.h"
#include "chatd/slack/chars.h"

enum {
    DEPTH_MAX = 32,
    /* The most JSON values to parse: far more than fit into a message, and about 5 MB of memory. */
    VALUES_MAX = 30000,
};

#define REPLACEMENT "\xef\xbf\xbd"

/* ---- encodings ---- */

/* Convert the longest valid prefix of `text` with `decoder`, and append it to `out`. Returns true
 * if all of `text` was valid. */
static bool recode(iconv_t decoder, struct slice text, struct buf *out)
{
    char *in = (char *)(uintptr_t)text.data;
    size_t room = 3 * text.len;
    char *to = (char *)buf_grow(out, room);
    if (decoder != (iconv_t)-1) (void)iconv(decoder, &in, &text.len, &to, &room);
    out->len -= room;
    return text.len == 0;
}

void payload_text(struct slice text, struct buf *out)
{
    size_t valid = utf8_valid_bytes(text);
    iconv_t decoder = valid == text.len ? (iconv_t)-1 : iconv_open("UTF-8", "WINDOWS-1252");
    for (; valid < text.len; valid = utf8_valid_bytes(text)) {
        size_t end = valid + 1;
        buf_put(out, text.data, valid);
        /* These bytes start UTF-8 emoji and symbols. If continuation bytes follow, assume that a
         * tool such as `head -c` truncated the character. Otherwise the byte is a Latin-1
         * letter. */
        if (is_one_of(byte_at(text, valid), "\xf0\xe2\xed"))
            while (end < valid + 3 && is_continuation(byte_at(text, end)))
                end++;
        if (end > valid + 1 || !recode(decoder, slice_range(text, valid, end), out))
            buf_str(out, REPLACEMENT);
        text = slice_from(text, end);
    }
    buf_append(out, text);
    if (decoder != (iconv_t)-1) iconv_close(decoder);
}

/* Strip a byte order mark, and convert UTF-16, which Windows PowerShell writes, to UTF-8. */
static struct slice without_byte_order_mark(struct slice body, struct buf *scratch)
{
    (void)slice_after(body, "\xef\xbb\xbf", &body);
    if (!slice_starts(body, "\xff\xfe") && !slice_starts(body, "\xfe\xff")) return body;
    iconv_t decoder = iconv_open("UTF-8", "UTF-16");
    (void)recode(decoder, body, scratch);
    if (decoder != (iconv_t)-1) iconv_close(decoder);
    return buf_bytes(scratch);
}

/* ---- JSON ---- */

/* Return the value of the \uXXXX escape at offset `i`, or -1 if there is none. */
static int code_unit(struct slice text, size_t i)
{
    uint8_t bytes[2];
    if (i + 6 > text.len || !slice_starts(slice_from(text, i), "\\u")) return -1;
    return hex_decode(slice_range(text, i + 2, i + 6), bytes, 2) ? bytes[0] << 8 | bytes[1] : -1;
}

/* Copy the escape sequence at offset `i` as valid JSON, and return the number of bytes consumed. A
 * backslash that does not start a valid escape is treated as a literal backslash. */
static size_t repair_escape(struct slice text, size_t i, char quote, struct buf *out)
{
    int unit = code_unit(text, i);
    char next = byte_at(text, i + 1);
    bool pair = (unit & 0xfc00) == 0xd800 && (code_unit(text, i + 6) & 0xfc00) == 0xdc00;
    size_t bytes = pair ? 12 : unit >= 0 ? 6 : is_one_of(next, "\"\\/bfnrt") ? 2 : 0;
    if (bytes == 0) {
        buf_str(out, next == quote ? "'" : "\\\\");
        return next == quote ? 2 : 1;
    }
    if (!pair && (unit & 0xf800) == 0xd800)
        buf_str(out, REPLACEMENT);
    else if (unit != 0)
        buf_append(out, slice_range(text, i, i + bytes));
    return bytes;
}

/* Copy the quoted string at offset `i` as valid JSON, and return the offset just past it. */
static size_t repair_string(struct slice text, size_t i, struct buf *out)
{
    char quote = byte_at(text, i++);
    buf_u8(out, '"');
    while (i < text.len && byte_at(text, i) != quote) {
        uint8_t c = (uint8_t)byte_at(text, i);
        if (c == '"' || (c < ' ' && c != 0)) {
            buf_str(out, "\\u00");
            buf_hex(out, &c, 1);
        } else if (c != '\\' && c != 0) {
            buf_u8(out, c);
        }
        i += c == '\\' ? repair_escape(text, i, quote, out) : 1;
    }
    if (i < text.len) buf_u8(out, '"');
    return i + 1;
}

/* Copy the first JSON object in `text`, repairing its syntax. Returns the offset just past it. */
static size_t repair(struct slice text, struct buf *out, bool *incomplete)
{
    size_t i = 0, depth = 0, values = 0;
    /* While an array or object is being truncated, these hold its depth and its new end offset in
     * `out`. */
    size_t dropped_depth = 0, dropped_at = 0;
    do {
        char c = byte_at(text, i);
        if (c == '"' || c == '\'') {
            i = repair_string(text, i, out);
            continue;
        }
        bool opens = c == '{' || c == '[', closes = c == '}' || c == ']';
        if (closes && depth-- == dropped_depth) {
            out->len = dropped_at;
            dropped_depth = 0;
        }
        if (closes && out->data[out->len - 1] == ',') out->len--;
        if (!is_one_of(c, " \t\r\n") || is_alnum((char)out->data[out->len - 1]))
            buf_u8(out, (uint8_t)c);
        depth += opens;
        /* Truncate only nested containers, because the top-level `text` field may come last. */
        if ((opens || c == ',') && (++values > VALUES_MAX || depth > DEPTH_MAX) && depth > 1 &&
            dropped_depth == 0) {
            dropped_depth = depth;
            dropped_at = out->len;
            *incomplete = true;
        }
        i++;
    } while (depth > 0 && i < text.len);
    return dropped_depth == 0 ? i : SIZE_MAX;
}

/* Parse the JSON. Jansson rejects integers beyond 64 bits, so on overflow, retry with integers read
 * as doubles. Always reading doubles would round long ids. */
static json_t *load(const struct buf *json)
{
    json_error_t error;
    json_t *tree = json_loadb((const char *)json->data, json->len, 0, &error);
    if (tree != NULL || json_error_code(&error) != json_error_numeric_overflow) return tree;
    return json_loadb((const char *)json->data, json->len, JSON_DECODE_INT_AS_REAL, NULL);
}

/* Repair and parse a JSON object. If `in_form` is set, other form fields may follow the object. */
static json_t *parse_object(struct slice text, bool in_form, bool *incomplete)
{
    struct buf utf8 = {0}, json = {0};
    json_t *tree = NULL;
    text = trimmed(text);
    *incomplete = false;
    if (byte_at(text, 0) != '{') return NULL;
    payload_text(text, &utf8);
    size_t end = repair(buf_bytes(&utf8), &json, incomplete);
    if (end == utf8.len || (in_form && end < utf8.len)) tree = load(&json);
    buf_free(&utf8);
    buf_free(&json);
    return tree;
}

/* ---- forms ---- */

/* Decode a form value. The value may not be URL-encoded at all, because `curl -d` does no encoding.
 * So keep any % that does not start an escape, and turn + into a space only if the value looks
 * encoded.
 *
 * A value without raw spaces looks encoded. But `value` also includes the later form fields, which
 * may contain spaces, so a leading % or + counts too. */
static void form_decode(struct slice value, struct buf *out)
{
    bool encoded = is_one_of(byte_at(value, 0), "%+") || memchr(value.data, ' ', value.len) == NULL;
    for (size_t i = 0; i < value.len; i++) {
        uint8_t c = (uint8_t)byte_at(value, i), decoded;
        bool escape = c == '%' && i + 3 <= value.len &&
                      hex_decode(slice_range(value, i + 1, i + 3), &decoded, 1);
        buf_u8(out, escape ? decoded : c == '+' && encoded ? ' ' : c);
        if (escape) i += 2;
    }
}

/* Parse the form's `payload` field. Its value extends to the end of the JSON object, not to the
 * next &, because the object may contain an unencoded &. */
static json_t *parse_form(struct slice body, bool *incomplete)
{
    struct buf decoded = {0};
    if (!slice_starts_nocase(body, "%7B"))
        while (body.len > 0 && !slice_after(body, "payload=", &body))
            (void)slice_split(&body, '&');
    if (body.len == 0) return NULL;
    form_decode(body, &decoded);
    json_t *tree = parse_object(buf_bytes(&decoded), true, incomplete);
    buf_free(&decoded);
    return tree != NULL ? tree : parse_object(body, true, incomplete);
}

/* Return the text after the first occurrence of `needle`, or an empty slice if it is not found. */
static struct slice after(struct slice text, const char *needle)
{
    const char *found = memmem(text.data, text.len, needle, strlen(needle));
    return slice_from(text, found == NULL
                                ? text.len
                                : (size_t)(found - (const char *)text.data) + strlen(needle));
}

static json_t *parse_multipart(struct slice body, bool *incomplete)
{
    struct buf scratch = {0};
    struct slice part = after(body, " name=\"payload\"");
    if (part.len == 0) part = after(body, " name=payload");
    part = without_byte_order_mark(after(part, "\r\n\r\n"), &scratch);
    json_t *tree = parse_object(part, true, incomplete);
    buf_free(&scratch);
    return tree;
}

json_t *payload_parse(struct slice body, bool *incomplete)
{
    struct buf scratch = {0};
    body = trimmed(without_byte_order_mark(body, &scratch));
    json_t *tree = byte_at(body, 0) == '{'    ? parse_object(body, false, incomplete)
                   : slice_starts(body, "--") ? parse_multipart(body, incomplete)
                                              : parse_form(body, incomplete);
    buf_free(&scratch);
    return tree;
}
