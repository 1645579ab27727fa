/* tests/log/bytes_test.c -- the text helpers at their boundaries. */
#include <criterion/criterion.h>

#include "log/base/bytes.h"

static const struct slice NONE = {NULL, 0};

Test(bytes, a_prefix_is_never_compared_beyond_the_slice)
{
    struct slice rest = NONE;
    cr_expect(!slice_starts((struct slice){"abc", 2}, "abc"));
    cr_expect(slice_starts(NONE, "") && !slice_starts(NONE, "a"));
    cr_expect(slice_starts_nocase(slice_str("Image/png"), "image/"));
    cr_expect(!slice_is_nocase(slice_str("Hosts"), "host"));
    cr_expect(slice_after(slice_str("u/ann"), "u/", &rest) && slice_is(rest, "ann"));
}

Test(bytes, splitting_yields_empty_items_and_the_rest)
{
    struct slice list = slice_str("a,,bc");
    cr_expect(slice_is(slice_split(&list, ','), "a"));
    cr_expect(slice_is(slice_split(&list, ','), ""));
    cr_expect(slice_is(slice_split(&list, ','), "bc"));
    cr_expect(list.len == 0 && slice_split(&list, ',').len == 0);
}

Test(bytes, strict_numbers_reject_signs_and_overflow)
{
    static const char *const BAD[] = {"", "-1", "+1", " 1", "1x", "9223372036854775808"};
    uint64_t number = 7;
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect(!slice_number(slice_str(BAD[i]), &number) && number == 7, "%s", BAD[i]);
    cr_expect(slice_number(slice_str("09223372036854775807"), &number) && number == INT64_MAX);
    cr_expect_eq(slice_integer((struct slice){"-1234", 3}), -12);
    cr_expect_eq(slice_integer(NONE), 0);
}

Test(bytes, hex_is_written_in_lowercase_and_read_in_either_case)
{
    char text[4];
    uint8_t bytes[2];
    cr_assert(hex_decode(slice_str("0aF9"), bytes, 2));
    cr_expect(slice_is(hex_encode(bytes, 2, text), "0af9"));
    cr_expect(!hex_decode(slice_str("0aF"), bytes, 2) && !hex_decode(slice_str("0aFg"), bytes, 2));
}

Test(bytes, formatted_text_of_any_length_is_appended_whole)
{
    for (int width = 1; width < 300; width++) {
        struct buf out = {0};
        buf_percent(&out, (struct slice){"a.\0 \xff", 5}, ".");
        buf_printf(&out, "%*d", width, 7);
        cr_assert(slice_starts(buf_bytes(&out), "a.%00%20%FF"));
        cr_assert(out.len == 11 + (size_t)width && out.data[out.len - 1] == '7');
        buf_free(&out);
    }
}
