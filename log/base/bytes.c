/* log/base/bytes.c -- see bytes.h. */
#include "log/base/bytes.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* Most output of buf_printf fits in a buffer of this size, and needs only one vsnprintf call. */
enum { PRINTF_GUESS_BYTES = 128 };

bool slice_in(struct slice s, const struct slice list[], size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (slice_equal(list[i], s)) return true;
    return false;
}

struct slice slice_split(struct slice *s, char separator)
{
    const char *found = s->len == 0 ? NULL : memchr(s->data, separator, s->len);
    size_t len = found == NULL ? s->len : (size_t)(found - (const char *)s->data);
    struct slice first = {s->data, len};
    *s = slice_from(*s, len + (found != NULL));
    return first;
}

int64_t slice_integer(struct slice s)
{
    char digits[24] = ""; /* A longer number would overflow anyway. */
    if (s.len > 0) memcpy(digits, s.data, s.len < sizeof(digits) ? s.len : sizeof(digits) - 1);
    return strtoll(digits, NULL, 10);
}

bool slice_number(struct slice s, uint64_t *out)
{
    const char *text = s.data;
    int64_t number = 0;
    if (s.len == 0) return false;
    for (size_t i = 0; i < s.len; i++)
        if (!is_digit(text[i]) || __builtin_mul_overflow(number, 10, &number) ||
            __builtin_add_overflow(number, text[i] - '0', &number))
            return false;
    *out = (uint64_t)number;
    return true;
}

int hex_digit(char c)
{
    if (is_digit(c)) return c - '0';
    if (c >= 'a' && c <= 'f') return c - 'a' + 10;
    return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

struct slice hex_encode(const void *data, size_t bytes, char *out)
{
    static const char DIGITS[] = "0123456789abcdef";
    const uint8_t *from = data;
    for (size_t i = 0; i < bytes; i++) {
        out[2 * i] = DIGITS[from[i] >> 4];
        out[2 * i + 1] = DIGITS[from[i] & 15];
    }
    return (struct slice){out, 2 * bytes};
}

bool hex_decode(struct slice text, uint8_t *out, size_t bytes)
{
    const char *digits = text.data;
    if (text.len != 2 * bytes) return false;
    for (size_t i = 0; i < bytes; i++) {
        int high = hex_digit(digits[2 * i]), low = hex_digit(digits[2 * i + 1]);
        if (high < 0 || low < 0) return false;
        out[i] = (uint8_t)(high << 4 | low);
    }
    return true;
}

void buf_printf(struct buf *b, const char *format, ...)
{
    char guess[PRINTF_GUESS_BYTES];
    va_list list;
    va_start(list, format);
    int len = vsnprintf(guess, sizeof(guess), format, list);
    va_end(list);
    CHECK(len >= 0);
    if ((size_t)len < sizeof(guess)) {
        buf_put(b, guess, (size_t)len);
        return;
    }
    buf_reserve(b, (size_t)len + 1); /* vsnprintf writes a terminator. */
    va_start(list, format);
    vsnprintf((char *)buf_grow(b, (size_t)len), (size_t)len + 1, format, list);
    va_end(list);
}

void buf_hex(struct buf *b, const void *data, size_t bytes)
{
    if (bytes > 0) hex_encode(data, bytes, (char *)buf_grow(b, 2 * bytes));
}

void buf_percent(struct buf *b, struct slice text, const char *keep)
{
    for (size_t i = 0; i < text.len; i++) {
        char c = ((const char *)text.data)[i];
        if (is_alnum(c) || (c != '\0' && strchr(keep, c) != NULL))
            buf_u8(b, (uint8_t)c);
        else
            buf_printf(b, "%%%02X", (unsigned char)c);
    }
}
