/* chatd/proto/value.h -- JSON text, checked and taken apart in one pass.
 *
 * Strict (RFC 8259): valid UTF-8, no lone surrogates, no key twice in an object, no \u0000 in a
 * key, integers within 64 bits, other numbers within a double. Every request goes through here, so
 * the usual one costs two allocations; jansson takes two or three for each value.
 * Owns:   the values and their strings, until values_free. Borrows: the text, as long.
 * Thread: any, one at a time. Bounds: a copy of the text, and a struct value for 2 bytes at most.
 * Tests:  value_test, chat_frame_fuzz: both compare it with jansson. */
#ifndef CHATD_PROTO_VALUE_H_
#define CHATD_PROTO_VALUE_H_

#include "log/base/codec.h"

enum value_kind {
    VALUE_NULL,
    VALUE_FALSE,
    VALUE_TRUE,
    VALUE_INTEGER,
    VALUE_REAL, /* With a fraction or an exponent: it has its text alone. */
    VALUE_STRING,
    VALUE_ARRAY,
    VALUE_OBJECT,
};

/* Values lie in the order of the text: what one holds follows it. */
struct value {
    enum value_kind kind;
    uint32_t span;     /* Private: itself and all within it. */
    const char *key;   /* In an object, without escapes; else NULL. */
    struct slice text; /* As it was sent, byte for byte. */
    union {            /* Private: see the functions below. */
        struct slice string;
        int64_t integer;
        size_t count;
    } as;
};

/* All of one text. All zeroes is none. */
struct values {
    struct buf all; /* Private. */
    char *strings;  /* Private, as the next. */
    size_t strings_bytes;
};

/* The object or array that text is, with at most depth_max of them within each other; the caller
 * ends it by values_free. NULL: text is none, or breaks a rule above; nothing is to be freed. */
MUST_CHECK const struct value *values_read(struct slice text, unsigned depth_max,
                                           struct values *out);
void values_free(struct values *values);
void values_wipe(struct values *values);          /* Overwrite the strings, before values_free. */
size_t values_bytes(const struct values *values); /* The memory that they take. */

/* All of the following take NULL, and a value of another kind: they give NULL, 0, false, "". */

static inline bool value_is(const struct value *value, enum value_kind kind)
{
    return value != NULL && value->kind == kind;
}

static inline bool value_is_bool(const struct value *value)
{
    return value_is(value, VALUE_TRUE) || value_is(value, VALUE_FALSE);
}

/* It is there, and not null. */
static inline bool value_given(const struct value *value)
{
    return value != NULL && value->kind != VALUE_NULL;
}

static inline int64_t value_integer(const struct value *value)
{
    return value_is(value, VALUE_INTEGER) ? value->as.integer : 0;
}

/* Without escapes. A zero byte follows it; it may hold some, too. */
static inline struct slice value_string(const struct value *value)
{
    return value_is(value, VALUE_STRING) ? value->as.string : (struct slice){"", 0};
}

/* How many items an array has, or members an object. */
static inline size_t value_count(const struct value *value)
{
    return value_is(value, VALUE_ARRAY) || value_is(value, VALUE_OBJECT) ? value->as.count : 0;
}

/* Of those, the one after item; item NULL: the first one. NULL behind the last. */
static inline const struct value *value_next(const struct value *value, const struct value *item)
{
    if (value == NULL) return NULL;
    const struct value *next = item == NULL ? value + 1 : item + item->span;
    return next < value + value->span ? next : NULL;
}

/* The member of an object that has this key. */
const struct value *value_member(const struct value *object, const char *key);

#endif /* CHATD_PROTO_VALUE_H_ */
