/* tests/chatd/streams/requests.h -- sends stream operations, and checks their responses.
 *
 * Each test program includes it once. */
#ifndef TESTS_CHATD_STREAMS_REQUESTS_H_
#define TESTS_CHATD_STREAMS_REQUESTS_H_

#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>

#include "tests/chatd/lib/people.h"

static json_t *reply, *result; /* The last response, and its `ok` or `err` object. */
static int last_id = 1;

/* Format a string, replacing single quotes with double quotes. The result is valid until the next
 * call. */
PRINTF_LIKE(1, 2) static inline const char *json(const char *format, ...)
{
    static char text[CLIENT_FRAME_BYTES_MAX];
    va_list list;
    va_start(list, format);
    vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    for (char *at = text; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    return text;
}

/* Send stream.<op> without waiting, and return the request's id. */
#define SEND(who, op, ...) send_fields(who, op, json(__VA_ARGS__))
static inline int send_fields(struct talker *who, const char *op, const char *fields)
{
    say(who, "{\"i\":%d,\"stream.%s\":{%s}}", ++last_id, op, fields);
    return last_id;
}

/* Compare two JSON values, ignoring object members of `got` that are not in `wanted`. */
static inline bool matches(json_t *got, json_t *wanted)
{
    const char *key;
    json_t *value;
    bool same = got != NULL && json_array_size(got) == json_array_size(wanted);
    if (!json_is_object(wanted) && !json_is_array(wanted)) return json_equal(got, wanted);
    json_object_foreach(wanted, key, value) same &= matches(json_object_get(got, key), value);
    for (size_t i = 0; i < json_array_size(wanted); i++)
        same &= matches(json_array_get(got, i), json_array_get(wanted, i));
    return same;
}

/* Wait for the response to request `id`, or for the next response if `id` is 0, and check that it
 * contains `members`. Expects an error response if `members` includes `t`, and success
 * otherwise. */
static inline void receive(struct talker *who, int id, const char *members)
{
    json_t *wanted = json_loads(json("{%s}", members), 0, NULL);
    json_decref(reply);
    reply = id == 0 ? hear(who, "i") : answer(who, id);
    result = json_object_get(reply, json_object_get(wanted, "t") != NULL ? "err" : "ok");
    if (!matches(result, wanted))
        cr_assert_fail("wanted %s, got %.600s", members, json_dumps(reply, 0));
    json_decref(wanted);
}

#define ASK(who, op, fields, members) receive(who, SEND(who, op, "%s", fields), members)

static inline json_int_t number(const char *key)
{
    return json_integer_value(json_object_get(result, key));
}

#endif /* TESTS_CHATD_STREAMS_REQUESTS_H_ */
