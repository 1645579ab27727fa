/* chatd/proto/value.c -- see value.h.
 *
 * The parser reads a NUL-terminated copy of the text. No grammar rule accepts NUL, so none needs a
 * bounds check. Strings are unescaped in place, which never makes them longer. */
#include "chatd/proto/value.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>

#include "chatd/proto/limits.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    VALUES_INITIAL = 20, /* The initial capacity, enough for a typical request. */
    /* To find duplicate keys, the parser compares all pairs if an object has at most this many
     * keys. For a larger object, it sorts the keys. */
    KEYS_PAIRWISE_MAX = 16,
    SURROGATE_HIGH = 0xd800,
    SURROGATE_LOW = 0xdc00,
    SURROGATE_END = 0xe000,
};

struct parser {
    const char *text; /* The original input. */
    char *copy, *at, *end;
    struct buf *all;
    size_t open[JSON_DEPTH_MAX]; /* Indexes of the objects and arrays that are still open. */
    unsigned depth, depth_max;
};

static void skip_space(struct parser *parser)
{
    while (*parser->at == ' ' || *parser->at == '\t' || *parser->at == '\n' || *parser->at == '\r')
        parser->at++;
}

static bool skip_char(struct parser *parser, char c)
{
    if (*parser->at != c) return false;
    parser->at++;
    return true;
}

/* ---- strings ---- */

/* Read the four hex digits of a \uXXXX escape. */
static bool read_hex(struct parser *parser, uint32_t *out)
{
    *out = 0;
    for (int i = 0; i < 4; i++, parser->at++) {
        unsigned char c = (unsigned char)*parser->at;
        if (!isxdigit(c)) return false;
        *out = *out << 4 | (c <= '9' ? c - (unsigned)'0' : (c | 0x20u) - 'a' + 10);
    }
    return true;
}

/* Read the code point after \u, which may be a surrogate pair. */
static bool read_point(struct parser *parser, uint32_t *out)
{
    uint32_t low;
    if (!read_hex(parser, out)) return false;
    if (*out < SURROGATE_HIGH || *out >= SURROGATE_END) return true;
    if (*out >= SURROGATE_LOW || !skip_char(parser, '\\') || !skip_char(parser, 'u')) return false;
    if (!read_hex(parser, &low) || low < SURROGATE_LOW || low >= SURROGATE_END) return false;
    *out = 0x10000 + ((*out - SURROGATE_HIGH) << 10) + (low - SURROGATE_LOW);
    return true;
}

/* Write a code point as UTF-8, and return the end of the output. */
static char *put_point(char *to, uint32_t point)
{
    static const uint8_t LEADS[] = {0x00, 0xc0, 0xe0, 0xf0};
    unsigned more = (unsigned)((point >= 0x80) + (point >= 0x800) + (point >= 0x10000));
    *to++ = (char)(LEADS[more] | point >> (6 * more));
    while (more-- > 0)
        *to++ = (char)(0x80 | (point >> (6 * more) & 0x3f));
    return to;
}

/* Decode the escape after a backslash into `to`. Returns the output's end, or NULL if invalid. */
static char *read_escape(struct parser *parser, char *to)
{
    static const char NAMES[] = "\"\\/bfnrt", DECODED[] = "\"\\/\b\f\n\r\t";
    uint32_t point;
    if (skip_char(parser, 'u')) return read_point(parser, &point) ? put_point(to, point) : NULL;
    const char *name = memchr(NAMES, *parser->at, sizeof(NAMES) - 1);
    if (name == NULL) return NULL;
    parser->at++;
    *to = DECODED[name - NAMES];
    return to + 1;
}

/* Skip unescaped characters. Returns false if they are not valid UTF-8. */
static bool skip_plain(struct parser *parser)
{
    parser->at += ascii_plain_bytes((struct slice){parser->at, (size_t)(parser->end - parser->at)});
    struct slice rest = {parser->at, 0};
    for (; (uint8_t)*parser->at >= ' ' && *parser->at != '"' && *parser->at != '\\'; parser->at++)
        rest.len++;
    return rest.len == 0 || utf8_valid_bytes(rest) == rest.len;
}

static bool read_string(struct parser *parser, struct slice *out)
{
    if (!skip_char(parser, '"')) return false;
    char *first = parser->at, *to = first;
    do {
        const char *plain = parser->at;
        if (!skip_plain(parser)) return false;
        if (to != plain) memmove(to, plain, (size_t)(parser->at - plain));
        to += parser->at - plain;
        if (skip_char(parser, '"')) {
            *to = '\0';
            *out = (struct slice){first, (size_t)(to - first)};
            return true;
        }
    } while (skip_char(parser, '\\') && (to = read_escape(parser, to)) != NULL);
    return false;
}

/* ---- numbers and literals ---- */

/* Skip digits. Returns false if there are none. */
static bool skip_digits(struct parser *parser)
{
    const char *first = parser->at;
    while (is_digit(*parser->at))
        parser->at++;
    return parser->at > first;
}

/* Parse an integer, or return false on overflow. The digits are accumulated as a negative number,
 * so that INT64_MIN can be represented. */
static bool integer_of(const char *text, int64_t *out)
{
    bool negative = *text == '-';
    int64_t sum = 0;
    for (text += negative; is_digit(*text); text++)
        if (__builtin_mul_overflow(sum, 10, &sum) || __builtin_sub_overflow(sum, *text - '0', &sum))
            return false;
    if (!negative && sum == INT64_MIN) return false;
    *out = negative ? sum : -sum;
    return true;
}

static bool read_number(struct parser *parser, struct value *value)
{
    const char *first = parser->at;
    (void)skip_char(parser, '-');
    if (skip_char(parser, '0') ? is_digit(*parser->at) : !skip_digits(parser)) return false;
    const char *whole_end = parser->at;
    if (skip_char(parser, '.') && !skip_digits(parser)) return false;
    if (skip_char(parser, 'e') || skip_char(parser, 'E')) {
        if (!skip_char(parser, '+')) (void)skip_char(parser, '-');
        if (!skip_digits(parser)) return false;
    }
    value->kind = parser->at == whole_end ? VALUE_INTEGER : VALUE_REAL;
    if (value->kind == VALUE_INTEGER) return integer_of(first, &value->as.integer);
    return !isinf(strtod(first, NULL));
}

static bool read_word(struct parser *parser, const char *word, enum value_kind kind,
                      struct value *value)
{
    value->kind = kind;
    while (*word != '\0' && skip_char(parser, *word))
        word++;
    return *word == '\0';
}

/* ---- objects and arrays ---- */

static struct value *value_at(const struct parser *parser, size_t place)
{
    return (struct value *)(void *)parser->all->data + place;
}

static size_t values_count(const struct parser *parser)
{
    return parser->all->len / sizeof(struct value);
}

static bool key_is(const struct value *member, const char *key)
{
    return member->key[0] == key[0] && strcmp(member->key, key) == 0;
}

const struct value *value_member(const struct value *object, const char *key)
{
    const struct value *member = NULL;
    if (!value_is(object, VALUE_OBJECT)) return NULL;
    while ((member = value_next(object, member)) != NULL && !key_is(member, key))
        continue;
    return member;
}

static int key_order(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool many_keys_differ(const struct value *object)
{
    const char **keys = mem_alloc(object->as.count * sizeof(keys[0]));
    size_t count = 0, i = 1;
    for (const struct value *member = NULL; (member = value_next(object, member)) != NULL;)
        keys[count++] = member->key;
    qsort(keys, count, sizeof(keys[0]), key_order);
    while (i < count && strcmp(keys[i - 1], keys[i]) != 0)
        i++;
    free(keys);
    return i == count;
}

static bool keys_differ(const struct value *object)
{
    if (object->as.count > KEYS_PAIRWISE_MAX) return many_keys_differ(object);
    for (const struct value *a = NULL; (a = value_next(object, a)) != NULL;)
        for (const struct value *b = a; (b = value_next(object, b)) != NULL;)
            if (key_is(b, a->key)) return false;
    return true;
}

static bool nest_begin(struct parser *parser, enum value_kind kind, struct value *value)
{
    if (parser->depth == parser->depth_max) return false;
    parser->at++;
    parser->open[parser->depth++] = values_count(parser) - 1;
    value->kind = kind;
    return true;
}

static const char *source_position(const struct parser *parser)
{
    return parser->text + (parser->at - parser->copy);
}

static void text_end(const struct parser *parser, struct value *value)
{
    value->text.len = (size_t)(source_position(parser) - (const char *)value->text.data);
}

/* Finish the innermost object or array, after its closing bracket. */
static bool nest_end(struct parser *parser)
{
    size_t place = parser->open[--parser->depth];
    struct value *nest = value_at(parser, place);
    nest->span = (uint32_t)(values_count(parser) - place);
    text_end(parser, nest);
    return nest->kind == VALUE_ARRAY || keys_differ(nest);
}

/* Read a scalar, or the opening bracket of an object or array. */
static bool read_value(struct parser *parser, const char *key)
{
    struct value *value = (struct value *)(void *)buf_grow(parser->all, sizeof(*value));
    bool valid;
    *value = (struct value){.span = 1, .key = key, .text.data = source_position(parser)};
    switch (*parser->at) {
        case '{':
            return nest_begin(parser, VALUE_OBJECT, value);
        case '[':
            return nest_begin(parser, VALUE_ARRAY, value);
        case '"':
            value->kind = VALUE_STRING;
            valid = read_string(parser, &value->as.string);
            break;
        case 'n':
            valid = read_word(parser, "null", VALUE_NULL, value);
            break;
        case 'f':
            valid = read_word(parser, "false", VALUE_FALSE, value);
            break;
        case 't':
            valid = read_word(parser, "true", VALUE_TRUE, value);
            break;
        default:
            valid = read_number(parser, value);
    }
    text_end(parser, value);
    return valid;
}

/* Read a key, its colon, and the whitespace around the colon. */
static bool read_key(struct parser *parser, const char **out)
{
    struct slice key;
    if (!read_string(parser, &key) || strlen(key.data) != key.len) return false;
    *out = key.data;
    skip_space(parser);
    if (!skip_char(parser, ':')) return false;
    skip_space(parser);
    return true;
}

/* Read the next value of the innermost object or array, or its closing bracket. */
static bool read_next(struct parser *parser)
{
    struct value *nest = value_at(parser, parser->open[parser->depth - 1]);
    bool object = nest->kind == VALUE_OBJECT;
    const char *key = NULL;
    if (skip_char(parser, object ? '}' : ']')) return nest_end(parser);
    if (nest->as.count++ > 0 && !skip_char(parser, ',')) return false;
    skip_space(parser);
    return (!object || read_key(parser, &key)) && read_value(parser, key);
}

const struct value *values_read(struct slice text, unsigned depth_max, struct values *out)
{
    CHECK(depth_max <= JSON_DEPTH_MAX);
    CHECK(text.len <= UINT32_MAX);
    if (text.len == 0) return NULL;
    struct values values = {.strings = mem_alloc(text.len + 1), .strings_bytes = text.len};
    memcpy(values.strings, text.data, text.len);
    values.strings[text.len] = '\0';
    buf_reserve(&values.all, VALUES_INITIAL * sizeof(struct value));
    struct parser parser = {.text = text.data,
                            .copy = values.strings,
                            .at = values.strings,
                            .end = values.strings + text.len,
                            .all = &values.all,
                            .depth_max = depth_max};
    skip_space(&parser);
    bool valid = read_value(&parser, NULL) && parser.depth > 0;
    for (skip_space(&parser); valid && parser.depth > 0; skip_space(&parser))
        valid = read_next(&parser);
    if (!valid || parser.at != parser.end) {
        values_free(&values);
        return NULL;
    }
    *out = values;
    return (const struct value *)(const void *)out->all.data;
}

void values_wipe(struct values *values)
{
    if (values->strings != NULL) explicit_bzero(values->strings, values->strings_bytes);
}

size_t values_bytes(const struct values *values)
{
    return values->all.capacity + values->strings_bytes;
}

void values_free(struct values *values)
{
    buf_free(&values->all);
    free(values->strings);
    values->strings = NULL;
}
