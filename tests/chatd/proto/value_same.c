/* tests/chatd/proto/value_same.c -- see value_same.h. */
#include "tests/chatd/proto/value_same.h"

#include <jansson.h>

#include "chatd/proto/limits.h"
#include "chatd/proto/scan.h"
#include "chatd/proto/value.h"

static bool text_means(struct slice text, const json_t *json)
{
    json_t *again = json_loadb(text.data, text.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    bool same = json_equal(again, json) == 1 && scan_value(text) == text.len;
    json_decref(again);
    return same;
}

static bool same(const struct value *value, json_t *json);

static bool members_same(const struct value *object, json_t *json)
{
    const struct value *member = NULL;
    const char *key;
    json_t *item;
    json_object_foreach(json, key, item)
    {
        member = value_next(object, member);
        if (value_member(object, key) != member || !same(member, item)) return false;
    }
    return value_next(object, member) == NULL && value_count(object) == json_object_size(json);
}

static bool items_same(const struct value *array, const json_t *json)
{
    const struct value *item = NULL;
    for (size_t i = 0; i < json_array_size(json); i++) {
        item = value_next(array, item);
        if (!same(item, json_array_get(json, i))) return false;
    }
    return value_next(array, item) == NULL && value_count(array) == json_array_size(json);
}

static bool same(const struct value *value, json_t *json)
{
    static const enum value_kind KINDS[] = {
        [JSON_OBJECT] = VALUE_OBJECT,   [JSON_ARRAY] = VALUE_ARRAY, [JSON_STRING] = VALUE_STRING,
        [JSON_INTEGER] = VALUE_INTEGER, [JSON_REAL] = VALUE_REAL,   [JSON_TRUE] = VALUE_TRUE,
        [JSON_FALSE] = VALUE_FALSE,     [JSON_NULL] = VALUE_NULL};
    if (!value_is(value, KINDS[json_typeof(json)]) || !text_means(value->text, json)) return false;
    if (json_is_object(json)) return members_same(value, json);
    if (json_is_array(json)) return items_same(value, json);
    if (!json_is_string(json)) return value_integer(value) == json_integer_value(json);
    struct slice string = value_string(value);
    return string.len == json_string_length(json) &&
           memcmp(string.data, json_string_value(json), string.len + 1) == 0;
}

/* Reject NUL bytes and deep nesting before calling jansson, which ignores a NUL after a number or
 * literal and has a higher depth limit. */
enum comparison value_same(struct slice text)
{
    struct values values;
    json_t *json = NULL;
    if (text.len > 0 && memchr(text.data, '\0', text.len) == NULL &&
        scan_depth(text) <= JSON_DEPTH_MAX)
        json = json_loadb(text.data, text.len, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
    const struct value *value = values_read(text, JSON_DEPTH_MAX, &values);
    enum comparison comparison = THEY_DIFFER;
    if (json == NULL && value == NULL) comparison = BOTH_REFUSE;
    if (json != NULL && same(value, json)) comparison = BOTH_READ;
    if (value != NULL) values_free(&values);
    json_decref(json);
    return comparison;
}
