/* log/base/bytes.h -- small operations on text in slices, C strings and buffers.
 *
 * The *_nocase functions ignore the case of ASCII letters only.
 *
 * Borrows: every argument until return. A returned slice points into the argument it came from.
 * Thread: any; no state. */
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

/* Whether `s` equals one of the `count` slices in `list`. */
bool slice_in(struct slice s, const struct slice list[], size_t count);

/* ---- substrings ---- */

/* Return the bytes [from, to) of `s`. The range must be within `s`. */
static inline struct slice slice_range(struct slice s, size_t from, size_t to)
{
    return (struct slice){from == 0 ? s.data : (const char *)s.data + from, to - from};
}

static inline struct slice slice_from(struct slice s, size_t from)
{
    return slice_range(s, from, s.len);
}

/* If `s` starts with `prefix`, store the remainder in *rest and return true. */
static inline bool slice_after(struct slice s, const char *prefix, struct slice *rest)
{
    if (!slice_starts(s, prefix)) return false;
    *rest = slice_from(s, strlen(prefix));
    return true;
}

/* Return the part of *s before the first separator, and advance *s past that separator. If there is
 * no separator, return all of *s and leave it empty. */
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

/* Parse a decimal integer at the start of `s`, as strtoll does. Returns 0 if there is none. */
int64_t slice_integer(struct slice s);
/* Parse `s` strictly. Returns false unless it consists of one or more decimal digits, with a value
 * of at most INT64_MAX. */
MUST_CHECK bool slice_number(struct slice s, uint64_t *out);

/* The value of a hexadecimal digit of either case, or -1. */
int hex_digit(char c);
/* Write `data` to `out` as lowercase hex, without a terminator, and return the written text. */
struct slice hex_encode(const void *data, size_t bytes, char *out);
/* Decode hex into `out`. Returns false unless `text` is exactly 2 * `bytes` hex digits. On failure,
 * `out` may be partly overwritten. */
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

/* Append formatted text. No argument may point into `b`. */
void buf_printf(struct buf *b, const char *format, ...) PRINTF_LIKE(2, 3);
/* Append `data` as lowercase hex. */
void buf_hex(struct buf *b, const void *data, size_t bytes);
/* Append `text`, percent-encoding all but ASCII letters, digits and the characters in `keep`. */
void buf_percent(struct buf *b, struct slice text, const char *keep);

#endif /* LOG_BASE_BYTES_H_ */
