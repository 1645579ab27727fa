/* chatd/proto/poll.c -- see poll.h. */
#include "chatd/proto/poll.h"

#include "log/base/bytes.h"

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

void poll_validate(struct args *args)
{
    const struct value *body = value_member(args->object, "b");
    if (value_is(value_member(body, "poll"), VALUE_TRUE) &&
        poll_options_count(value_string(value_member(body, "text"))) == 0)
        args_refuse(args, "b.text",
                    "of a poll must be a question and 2 to 10 more lines, each of which starts "
                    "with the next keycap emoji and a space");
}
