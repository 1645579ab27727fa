/* tests/chatd/proto/position_test.c -- the inbox cursor, and its two formats. */
#include "chatd/proto/position.h"

#include <criterion/criterion.h>

#include "log/base/limits.h"

static struct position position; /* Each test runs in its own process. */
static struct buf text;

static void tear_down(void)
{
    position_free(&position);
    buf_free(&text);
}
TestSuite(position, .fini = tear_down, .timeout = 60);

/* Serialize `position`, and return the cursor without its JSON quotes. */
static const char *written(void)
{
    text.len = 0;
    position_write(&position, &text);
    text.data[text.len - 1] = '\0';
    return (const char *)text.data + 1;
}

static int read_text(const char *cursor)
{
    return position_read(slice_str(cursor), &position);
}

Test(position, only_partitions_with_chats_take_space)
{
    position.listed = 5;
    position_set(&position, 1023, 0xabc);
    position_set(&position, 2, 0x14);
    position_set(&position, 3, 9);
    cr_expect_str_eq(written(), "3.5.2-14.9.3ff-abc");
    cr_assert_eq(read_text("3.6.2-15.9.3ff-abd"), 0);
    cr_expect_eq(position.listed, 6);
    cr_expect_eq(position.parts_count, 3);
    cr_expect_eq(position_of(&position, 2), 0x15);
    cr_expect_eq(position_of(&position, 3), 9);
    cr_expect_eq(position_of(&position, 4), 0);
    cr_expect_eq(position_of(&position, 1023), 0xabd);
}

Test(position, a_cursor_of_format_2_is_read)
{
    cr_assert_eq(read_text("2.5.0.0.14.9"), 0);
    cr_expect_eq(position_of(&position, 2), 0x14);
    cr_expect_str_eq(written(), "3.5.2-14.9");
    cr_assert_eq(read_text("2.5.14.9"), 0);
    cr_expect_str_eq(written(), "3.5.14.9", "there is no gap");
}

Test(position, another_format_means_that_nothing_is_known)
{
    cr_assert_eq(read_text("2.5.14"), 0);
    cr_assert_eq(read_text("4.whatever"), 0);
    cr_expect_str_eq(written(), "3.0");
}

Test(position, a_malformed_cursor_changes_nothing)
{
    static const char *const BAD[] = {
        "soup",      "2.",        "2.5.",        "2.5..1",      "2.5.2-14",
        "3.5.2-",    "3.5.-1",    "3.5.400-1",   "3.5.3ff-1.1", "3.5.4-1.2-1",
        "3.5.1-2-3", "3.5.1.0-1", "3.5.10001-1", "3.5-1",       "2.5.10000000000000000"};
    cr_assert_eq(read_text("2.5.14"), 0);
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect_eq(read_text(BAD[i]), ERR_INVAL, "%s", BAD[i]);
    cr_expect_str_eq(written(), "3.5.14");
}

/* A cursor must be able to hold every partition. If a partition were left out, its changes would be
 * reported again on every request. */
Test(position, the_longest_cursors_fit)
{
    for (unsigned step = 1; step <= 2; step++) {
        position_free(&position);
        position.listed = UINT64_MAX;
        for (unsigned part = step - 1; part < PARTITIONS_MAX; part += step)
            position_set(&position, (part_t)part, UINT64_MAX - part);
        cr_assert_eq(read_text(written()), 0);
        cr_expect_eq(position.parts_count, PARTITIONS_MAX / step);
        cr_expect_eq(position_of(&position, PARTITIONS_MAX - 1), UINT64_MAX - (PARTITIONS_MAX - 1));
    }
}
