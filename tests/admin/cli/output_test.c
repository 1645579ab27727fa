/* tests/admin/cli/output_test.c -- what a command prints as text and as JSON. */
#include <criterion/criterion.h>
#include <criterion/redirect.h>

#include "admin/cli/output.h"
#include "admin/cli/size_text.h"

TestSuite(output, .init = cr_redirect_stdout, .timeout = 10);

/* Print a sample table. One name contains a tab, which is also the cell separator, because users
 * can put anything in their names. */
static void print_users(void)
{
    static const char *const NAMES[] = {"Zo\u00eb", "a\tb"};
    struct output_table table = {0};
    output_row(&table, NULL, "name\tchats\tstate");
    for (int i = 0; i < 2; i++)
        output_row(&table, json_pack("{s:s}", "name", NAMES[i]), "%s\t%d\t%s", NAMES[i], i,
                   i == 0 ? "guest" : "");
    output_table_print(&table);
    output_text("2 users\n");
    fflush(stdout);
}

Test(output, a_table_aligns_and_escapes_its_cells)
{
    print_users();
    cr_assert_stdout_eq_str(
        "name      chats  state\nZo\u00eb       0      guest\na\\u0009b  1\n2 users\n");
}

Test(output, json_replaces_all_text)
{
    output_use_json(true);
    print_users();
    cr_assert_stdout_eq_str("[{\"name\":\"Zo\u00eb\"},{\"name\":\"a\\tb\"}]\n");
}

Test(output, json_takes_invalid_text_and_rounds_numbers)
{
    output_use_json(true);
    output_json(json_pack("[o, o, o]", json_of_text(slice_str("a\xff")), json_of_real(0.104, 2),
                          json_of_real(7.6, 0)));
    fflush(stdout);
    cr_assert_stdout_eq_str("[\"a\ufffd\",0.1,8]\n");
}

Test(output, a_size_is_shown_in_the_unit_that_fits)
{
    cr_expect_str_eq(SIZE_TEXT(0), "0 B");
    cr_expect_str_eq(SIZE_TEXT(999), "999 B");
    cr_expect_str_eq(SIZE_TEXT(4120), "4.1 kB");
    cr_expect_str_eq(SIZE_TEXT(999999), "1.0 MB");
    cr_expect_str_eq(SIZE_TEXT(3120400000), "3.1 GB");
    cr_expect_str_eq(SIZE_TEXT(UINT64_MAX), "18.4 EB");
}
