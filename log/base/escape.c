/* log/base/escape.c -- see escape.h. */
#include "log/base/escape.h"

#include <stdio.h>

enum { REPLACEMENT = 0xfffd };

/* Decode one UTF-8 character into *point. Returns its length in bytes, or 0 if it is invalid. */
static size_t decode(const uint8_t *at, size_t left, uint32_t *point)
{
    static const uint32_t SMALLEST[] = {[2] = 0x80, [3] = 0x800, [4] = 0x10000};
    *point = at[0];
    if (at[0] < 0x80) return 1;
    size_t bytes = at[0] >= 0xf0 ? 4 : at[0] >= 0xe0 ? 3 : 2;
    if (at[0] < 0xc0 || at[0] > 0xf4 || bytes > left) return 0;
    *point &= 0x7fU >> bytes;
    for (size_t i = 1; i < bytes; i++) {
        if ((at[i] & 0xc0) != 0x80) return 0;
        *point = *point << 6 | (at[i] & 0x3fU);
    }
    bool surrogate = *point >= 0xd800 && *point <= 0xdfff;
    return *point < SMALLEST[bytes] || *point > 0x10ffff || surrogate ? 0 : bytes;
}

/* Whether the code point is in Unicode category Cc, Zl or Zp, or has the property Bidi_Control. */
static bool is_control(uint32_t point)
{
    return point < 0x20 || (point >= 0x7f && point <= 0x9f) || point == 0x61c || point == 0x200e ||
           point == 0x200f || (point >= 0x2028 && point <= 0x202e) ||
           (point >= 0x2066 && point <= 0x2069);
}

static void escape(struct slice text, bool json, struct buf *out)
{
    const uint8_t *at = text.data;
    for (size_t i = 0; i < text.len;) {
        char escaped[sizeof("\\u10ffff")];
        uint32_t point;
        size_t bytes = decode(at + i, text.len - i, &point);
        if (json && at[i] < 0x20) {
            /* In valid JSON, a byte below 0x20 can only be white space between tokens. */
            buf_u8(out, ' ');
        } else if (bytes == 0 || is_control(point)) {
            snprintf(escaped, sizeof(escaped), "\\u%04x",
                     bytes == 0 ? REPLACEMENT : point & 0xffff);
            buf_put(out, escaped, strlen(escaped));
        } else {
            buf_put(out, at + i, bytes);
        }
        i += bytes == 0 ? 1 : bytes;
    }
}

void escape_text(struct slice text, struct buf *out)
{
    escape(text, false, out);
}

void escape_json(struct slice json, struct buf *out)
{
    escape(json, true, out);
}
