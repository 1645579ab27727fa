/* log/base/bytes.h -- small operations on text in slices, C strings and buffers.
 *
 * Borrows: every argument until return. A returned slice points into the argument it came from.
 * Thread:  any; no state. "Ignoring case" applies to ASCII letters only. */
#ifndef LOG_BASE_BYTES_H_
#define LOG_BASE_BYTES_H_

#include <strings.h>

#include "log/base/codec.h"

/* ---- comparing ---- */

static inline bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static inline bool slice_is(struct slice s, const char *text)
{
    return slice_equal(s, slice_str(text));
}

static inline bool slice_starts(struct slice s, const char *prefix)
{
    size_t len = strlen(prefix);
    return len == 0 || (s.len >= len && memcmp(s.data, prefix, len) == 0);
}

static inline bool slice_starts_nocase(struct slice s, const char *prefix)
{
    size_t len = strlen(prefix);
    return len == 0 || (s.len >= len && strncasecmp(s.data, prefix, len) == 0);
}

static inline bool slice_is_nocase(struct slice s, const char *text)
{
    return s.len == strlen(text) && slice_starts_nocase(s, text);
}

/* Whether s equals one of list[0 .. count). */
bool slice_in(struct slice s, const struct slice list[], size_t count);

/* ---- cutting ---- */

/* The bytes [from, to) of s, which must exist. */
static inline struct slice slice_range(struct slice s, size_t from, size_t to)
{
    return (struct slice){from == 0 ? s.data : (const char *)s.data + from, to - from};
}

static inline struct slice slice_from(struct slice s, size_t from)
{
    return slice_range(s, from, s.len);
}

/* If s starts with prefix, store what follows it in *rest and return true. */
static inline bool slice_after(struct slice s, const char *prefix, struct slice *rest)
{
    if (!slice_starts(s, prefix)) return false;
    *rest = slice_from(s, strlen(prefix));
    return true;
}

/* Remove the bytes up to the first separator from *s, and return them. The separator is removed
 * too. Without one, all of *s is returned. */
struct slice slice_split(struct slice *s, char separator);

/* ---- numbers ---- */

static inline bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static inline bool is_alnum(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c);
}

/* The decimal integer that s starts with, as strtoll reads it, or 0 if there is none. */
int64_t slice_integer(struct slice s);
/* Strict: false unless s is one or more decimal digits with a value up to INT64_MAX. */
MUST_CHECK bool slice_number(struct slice s, uint64_t *out);

/* The value of a hexadecimal digit of either case, or -1. */
int hex_digit(char c);
/* Write two lowercase digits for each byte to out, without a terminator, and return them. */
struct slice hex_encode(const void *data, size_t bytes, char *out);
/* False unless text is exactly two digits for each of the bytes; out may then have changed. */
MUST_CHECK bool hex_decode(struct slice text, uint8_t *out, size_t bytes);

/* ---- appending to a buffer; none of these adds a terminator ---- */

static inline void buf_append(struct buf *b, struct slice s)
{
    buf_put(b, s.data, s.len);
}

static inline void buf_str(struct buf *b, const char *text)
{
    buf_put(b, text, strlen(text));
}

/* As printf. No argument may point into b. */
void buf_printf(struct buf *b, const char *format, ...) PRINTF_LIKE(2, 3);
/* Two lowercase digits for each byte. */
void buf_hex(struct buf *b, const void *data, size_t bytes);
/* Percent-encode every byte except ASCII letters, digits and the characters of keep. */
void buf_percent(struct buf *b, struct slice text, const char *keep);

#endif /* LOG_BASE_BYTES_H_ */
