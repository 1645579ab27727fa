/* chatd/proto/poll.c -- see poll.h. */
#include "chatd/proto/poll.h"

#include "chatd/proto/json.h"
#include "chatd/proto/scan.h"

enum { OPTIONS_MIN = 2, OPTIONS_MAX = 10 };

static bool is_option(struct slice line, unsigned number)
{
    const char digit[] = {(char)('0' + number), '\0'};
    if (number == OPTIONS_MAX) return slice_starts(line, "\U0001F51F ");
    return number < OPTIONS_MAX && slice_starts(line, digit) &&
           slice_starts(slice_from(line, 1), "\uFE0F\u20E3 ");
}

unsigned poll_options_count(struct slice text)
{
    bool valid = text.len > 0 && ((const char *)text.data)[text.len - 1] != '\n';
    unsigned count = 0;
    for ((void)slice_split(&text, '\n'); valid && text.len > 0;)
        valid = is_option(slice_split(&text, '\n'), ++count);
    return valid && count >= OPTIONS_MIN ? count : 0;
}

/* Return the text of a well-formed poll, which the caller releases, or NULL. */
static json_t *load_text(struct slice body)
{
    struct slice flag, value;
    if (!scan_member(body, "poll", &flag) || !slice_is(flag, "true") ||
        !scan_member(body, "text", &value))
        return NULL;
    struct buf copy = {0};
    buf_append(&copy, value);
    json_t *text = json_load_lenient(&copy, JSON_DECODE_ANY, &(json_error_t){0});
    buf_free(&copy);
    if (poll_options_count(json_slice(text)) > 0) return text;
    json_decref(text);
    return NULL;
}

unsigned poll_body_options_count(struct slice body)
{
    json_t *text = load_text(body);
    unsigned count = poll_options_count(json_slice(text));
    json_decref(text);
    return count;
}

/* Return the lines after the question. */
static struct slice options_of(const json_t *text)
{
    struct slice lines = json_slice(text);
    (void)slice_split(&lines, '\n');
    return lines;
}

const char *poll_edit_problem(struct slice before, struct slice after)
{
    json_t *old = load_text(before), *new = load_text(after);
    const char *why = old == NULL
                          ? "an edit cannot turn a message into a poll"
                          : "a poll's options cannot be changed: delete it and send another";
    if (slice_equal(options_of(old), options_of(new))) why = NULL;
    json_decref(old);
    json_decref(new);
    return why;
}

void poll_validate(struct args *args)
{
    const struct value *body = value_member(args->object, "b");
    if (value_is(value_member(body, "poll"), VALUE_TRUE) &&
        poll_options_count(value_string(value_member(body, "text"))) == 0)
        args_refuse(args, "b.text",
                    "of a poll must be a question and 2 to 10 more lines, each of which starts "
                    "with the next keycap emoji and a space");
}
