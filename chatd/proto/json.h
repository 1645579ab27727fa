/* chatd/proto/json.h -- a lenient parser for other programs' JSON, and string accessors for jansson
 * trees.
 *
 * Every accessor accepts NULL and values of another type, and treats them as "not a string".
 * Borrows: results point into the tree. Thread: any; no state. */
#ifndef CHATD_PROTO_JSON_H_
#define CHATD_PROTO_JSON_H_

#include <jansson.h>

#include "log/base/bytes.h"

/* Like json_loadb, but accepts some valid JSON that jansson rejects. Unpaired surrogates and \u0000
 * are replaced with U+FFFD, which modifies `text`. If an integer is too large, all numbers are
 * parsed as reals. `error` must not be NULL. */
json_t *json_load_lenient(struct buf *text, size_t flags, json_error_t *error);

/* Return the NUL-terminated text of a JSON string, or an empty slice if `value` is not a string. */
static inline struct slice json_slice(const json_t *value)
{
    return (struct slice){json_is_string(value) ? json_string_value(value) : "",
                          json_string_length(value)};
}

static inline struct slice json_member_slice(const json_t *object, const char *key)
{
    return json_slice(json_object_get(object, key));
}

static inline const char *json_member_text(const json_t *object, const char *key)
{
    return json_member_slice(object, key).data;
}

static inline bool json_is_text(const json_t *value, const char *text)
{
    return json_is_string(value) && slice_is(json_slice(value), text);
}

/* Whether the value is an array that contains this string. */
static inline bool json_contains(const json_t *array, const char *text)
{
    for (size_t i = 0; i < json_array_size(array); i++)
        if (json_is_text(json_array_get(array, i), text)) return true;
    return false;
}

#endif /* CHATD_PROTO_JSON_H_ */
