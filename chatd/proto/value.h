/* chatd/proto/value.h -- a single-pass validating JSON parser.
 *
 * It is strict (RFC 8259): valid UTF-8, no lone surrogates, no duplicate keys, no \u0000 in a key,
 * integers within 64 bits, other numbers within a double. It parses every request, and usually
 * needs two allocations; jansson needs two or three per value.
 * Owns: the values and their strings. Borrows: the text. Both last until values_free.
 * Thread: any, one at a time. Bounds: a copy of the text, and one struct value per 2 input bytes.
 * Tests: value_test and chat_frame_fuzz compare it with jansson. */
#ifndef CHATD_PROTO_VALUE_H_
#define CHATD_PROTO_VALUE_H_

#include "log/base/codec.h"

enum value_kind {
    VALUE_NULL,
    VALUE_FALSE,
    VALUE_TRUE,
    VALUE_INTEGER,
    VALUE_REAL, /* A number with a fraction or an exponent. Only its source text is available. */
    VALUE_STRING,
    VALUE_ARRAY,
    VALUE_OBJECT,
};

/* Values are stored in document order, so children follow their parent. */
struct value {
    enum value_kind kind;
    uint32_t span;     /* Private: the number of values in this subtree. */
    const char *key;   /* The unescaped key of an object member, or NULL. */
    struct slice text; /* The value's exact source text. */
    union {            /* Private: see the functions below. */
        struct slice string;
        int64_t integer;
        size_t count;
    } as;
};

/* A parsed document. A zeroed struct is empty. The fields are private. */
struct values {
    struct buf all;
    char *strings;
    size_t strings_bytes;
};

/* Parse an object or array that is nested at most `depth_max` deep, and return the root. The caller
 * frees *out with values_free. Returns NULL, with nothing to free, for any other input, including
 * JSON that breaks the rules at the top of this file. */
MUST_CHECK const struct value *values_read(struct slice text, unsigned depth_max,
                                           struct values *out);
void values_free(struct values *values);
/* Zero the strings, in case they hold secrets. Call this before values_free. */
void values_wipe(struct values *values);
size_t values_bytes(const struct values *values); /* Memory usage. */

/* The accessors below accept NULL or a value of the wrong kind, and return NULL, 0, false or "". */

static inline bool value_is(const struct value *value, enum value_kind kind)
{
    return value != NULL && value->kind == kind;
}

static inline bool value_is_bool(const struct value *value)
{
    return value_is(value, VALUE_TRUE) || value_is(value, VALUE_FALSE);
}

/* Whether the value is present and not null. */
static inline bool value_given(const struct value *value)
{
    return value != NULL && value->kind != VALUE_NULL;
}

static inline int64_t value_integer(const struct value *value)
{
    return value_is(value, VALUE_INTEGER) ? value->as.integer : 0;
}

/* The unescaped string. It is NUL-terminated, but may also contain NUL bytes. */
static inline struct slice value_string(const struct value *value)
{
    return value_is(value, VALUE_STRING) ? value->as.string : (struct slice){"", 0};
}

/* The number of array items or object members. */
static inline size_t value_count(const struct value *value)
{
    return value_is(value, VALUE_ARRAY) || value_is(value, VALUE_OBJECT) ? value->as.count : 0;
}

/* Return the child after `item`, or the first child if `item` is NULL. Returns NULL at the end. */
static inline const struct value *value_next(const struct value *value, const struct value *item)
{
    if (value == NULL) return NULL;
    const struct value *next = item == NULL ? value + 1 : item + item->span;
    return next < value + value->span ? next : NULL;
}

/* Return the member of `object` named `key`, or NULL. */
const struct value *value_member(const struct value *object, const char *key);

#endif /* CHATD_PROTO_VALUE_H_ */
