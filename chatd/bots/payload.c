/* chatd/bots/payload.c -- see payload.h.
 *
 *     find the JSON in the form -> convert it to UTF-8 -> repair its syntax -> parse it */
#include "chatd/bots/payload.h"

#include "chatd/proto/charset.h"
#include "chatd/slack/chars.h"

enum {
    DEPTH_MAX = 32,
    /* The most JSON values to parse: far more than fit into a message, and about 5 MB of memory. */
    VALUES_MAX = 30000,
};

#define REPLACEMENT "\xef\xbf\xbd"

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

/* Repair and parse a JSON object in UTF-8. If `in_form` is set, other form fields may follow it. */
static json_t *parse_object(struct slice text, bool in_form, bool *incomplete)
{
    struct buf json = {0};
    json_t *tree = NULL;
    text = trimmed(text);
    *incomplete = false;
    if (byte_at(text, 0) != '{') return NULL;
    size_t end = repair(text, &json, incomplete);
    if (end == text.len || (in_form && end < text.len)) tree = load(&json);
    buf_free(&json);
    return tree;
}

/* ---- forms ---- */

/* Parse the JSON object at the start of a form field. Convert it first, because in charsets such
 * as Shift_JIS, the byte of a backslash can be part of another character. */
static json_t *parse_field(struct slice value, struct charset charset, bool *incomplete)
{
    struct buf text = {0};
    (void)charset_decode(value, charset, &text);
    json_t *tree = parse_object(buf_bytes(&text), true, incomplete);
    buf_free(&text);
    return tree;
}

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
static json_t *parse_form(struct slice body, struct charset charset, bool *incomplete)
{
    struct buf decoded = {0};
    if (!slice_starts_nocase(body, "%7B"))
        while (body.len > 0 && !slice_after(body, "payload=", &body))
            (void)slice_split(&body, '&');
    if (body.len == 0) return NULL;
    form_decode(body, &decoded);
    json_t *tree = parse_field(buf_bytes(&decoded), charset, incomplete);
    buf_free(&decoded);
    return tree != NULL ? tree : parse_field(body, charset, incomplete);
}

/* Return the text after the first occurrence of `needle`, or an empty slice if it is not found. */
static struct slice after(struct slice text, const char *needle)
{
    const char *found = memmem(text.data, text.len, needle, strlen(needle));
    return slice_from(text, found == NULL
                                ? text.len
                                : (size_t)(found - (const char *)text.data) + strlen(needle));
}

/* Parse the part named `payload`. Its own headers may declare a charset. */
static json_t *parse_multipart(struct slice body, struct charset charset, bool *incomplete)
{
    while (body.len > 0) {
        struct slice part = after(body, "\r\n\r\n");
        struct slice headers = slice_range(body, 0, body.len - part.len);
        if (after(headers, " name=\"payload\"").len > 0 || after(headers, " name=payload").len > 0)
            return parse_field(part, charset_declared(part, headers, charset), incomplete);
        body = after(part, "\r\n--");
    }
    return NULL;
}

json_t *payload_parse(struct slice body, struct slice type, bool *incomplete)
{
    struct charset charset = charset_of_payload(body, type);
    struct buf utf8 = {0};
    (void)charset_decode(body, charset, &utf8);
    struct slice text = trimmed(buf_bytes(&utf8));
    /* A form is split as bytes, because its charset also applies to its % escapes. */
    (void)slice_after(body, UTF8_BOM, &body);
    struct slice form = charset.wide ? text : trimmed(body);
    if (charset.wide) charset = CHARSET_UTF8;
    json_t *tree = byte_at(text, 0) == '{'    ? parse_object(text, false, incomplete)
                   : slice_starts(text, "--") ? parse_multipart(form, charset, incomplete)
                                              : parse_form(form, charset, incomplete);
    buf_free(&utf8);
    return tree;
}

void payload_explain(struct slice body, struct slice type, struct buf *out)
{
    struct charset charset = charset_of_payload(body, type);
    bool has_nul = body.len > 0 && memchr(body.data, '\0', body.len) != NULL;
    struct buf text = {0};
    bool is_valid = charset_decode(body, charset, &text);
    buf_free(&text);
    buf_str(out, "invalid_payload");
    if (has_nul || !is_valid)
        buf_printf(out,
                   ": the body is not JSON when read as %s; send UTF-8, or declare the body's "
                   "real charset in Content-Type",
                   charset.name);
    buf_u8(out, '\0');
}
