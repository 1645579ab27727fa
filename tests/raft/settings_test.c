/* tests/raft/settings_test.c -- a settings file means the same however it was saved, or is refused
 * with the line that is wrong. */
#include "raft/program/settings.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/codec.h"
#include "tests/lib/mentions.h"

TestSuite(settings, .timeout = 20);

static char said[SETTINGS_WHY_BYTES];

static int print_setting(void *arg, const struct setting *s, char fault[SETTINGS_FAULT_BYTES])
{
    char line[16];
    struct buf *out = arg;
    (void)fault;
    const char *parts[] = {line, s->section, ".", s->name, "=", s->value, " "};
    snprintf(line, sizeof(line), "%u:", s->line);
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        buf_put(out, parts[i], strlen(parts[i]));
    return 0;
}

/* What text means: "LINE:SECTION.NAME=VALUE ..."; the caller frees it. */
static char *meaning(struct slice text)
{
    struct buf out = {0};
    said[0] = '\0';
    if (settings_parse("it.ini", text, print_setting, &out, said) == 0) buf_u8(&out, '\0');
    char *copy = mem_string(said[0] == '\0' ? slice_str((char *)out.data) : slice_str(said));
    buf_free(&out);
    return copy;
}

#define EXPECT(text, means)                        \
    do {                                           \
        char *got_ = meaning(slice_str(text));     \
        cr_expect_str_eq(got_, means, "%s", text); \
        free(got_);                                \
    } while (0)

Test(settings, comments_quotes_and_spaces_are_no_part_of_a_value)
{
    EXPECT("# top\n[a]\nx = 1\n\n;y = 2\n", "3:a.x=1 ");
    EXPECT("[a] # it\n x=/d # data\ny = /e ; data\nz =# none\n", "2:a.x=/d 3:a.y=/e 4:a.z= ");
    EXPECT("[a]\nx = https://h/#top\ny = a;b\n", "2:a.x=https://h/#top 3:a.y=a;b ");
    EXPECT("[a]\nx = \"corp\"\ny = 'a # b' # c\n", "2:a.x=corp 3:a.y=a # b ");
    EXPECT("[a]\nx = \"Chat, Inc.\" <a@b> # c\n", "2:a.x=\"Chat, Inc.\" <a@b> ");
    EXPECT("[a]\n\tx\t=\t1\t\ny:2\nz\xc2\xa0=\xc2\xa0 3\n", "2:a.x=1 3:a.y=2 4:a.z=3 ");
}

Test(settings, a_whole_file_may_be_indented)
{
    EXPECT("    [a]\n    x = 1\n    y = 2\n", "2:a.x=1 3:a.y=2 ");
}

Test(settings, a_value_goes_on_in_the_next_line)
{
    EXPECT("[a]\nx = h:1,\n    i:2, # second\n\n# third\n    [::1]:3\ny = 1\n",
           "2:a.x=h:1,\ni:2,\n[::1]:3 7:a.y=1 ");
    EXPECT("[a]\nx = h:1, \\\ni:2\ny = 1", "2:a.x=h:1,\ni:2 4:a.y=1 ");
    EXPECT("[a]\nx =\n  HS256::/k\n  https://h\n", "2:a.x=HS256::/k\nhttps://h ");
}

/* Method: the same file with the line ends of each system, with and without a byte order mark. */
Test(settings, every_system_saves_the_same_file)
{
    static const char *const ENDS[] = {"\n", "\r\n", "\r"};
    for (size_t i = 0; i < ARRAY_COUNT(ENDS) * 2; i++) {
        char text[128];
        const char *end = ENDS[i % 3], *mark = i < 3 ? "" : "\xef\xbb\xbf";
        snprintf(text, sizeof(text), "%s[a]%sx = \xc3\xa4%s%sy = 2%s", mark, end, end, end, end);
        char *got = meaning(slice_str(text));
        cr_expect_str_eq(got, "2:a.x=\xc3\xa4 4:a.y=2 ", "%zu: %s", i, got);
        free(got);
    }
}

Test(settings, a_line_may_be_as_long_as_anybody_types)
{
    enum { BYTES = 100000 };
    char *text = mem_alloc(BYTES + 32);
    int at = snprintf(text, 32, "[a]\nx = ");
    memset(text + at, 'v', BYTES);
    snprintf(text + at + BYTES, 16, "\ny = 1\n");
    char *got = meaning(slice_str(text));
    cr_expect_eq(strlen(got), BYTES + strlen("2:a.x= 3:a.y=1 "));
    free(got);
    free(text);
}

static void expect_error(struct slice text, const char *names)
{
    char *got = meaning(text);
    cr_expect(mentions(got, names), "%s", got);
    free(got);
}

Test(settings, another_encoding_is_refused_with_the_command_that_converts_it)
{
    expect_error((struct slice){"\xff\xfe[\0a\0]\0", 8}, "it.ini:1: *is UTF-16*iconv -f UTF-16 ");
    expect_error((struct slice){"\xfe\xff\0[\0a\0]", 8}, "it.ini:1: *is UTF-16*iconv -f UTF-16 ");
    expect_error((struct slice){"[\0a\0]\0", 6}, "it.ini:1: *UTF-8*iconv -f UTF-16LE");
    expect_error(slice_str("[a]\nx = 1\n# caf\xe9\n"), "it.ini:3: *not valid UTF-8*iconv");
}

Test(settings, what_is_wrong_is_told_with_its_line)
{
    expect_error(slice_str("[a]\nx\n"), "it.ini:2: *`name = value`");
    expect_error(slice_str("[a\nx = 1\n"), "it.ini:1: *[name]");
    expect_error(slice_str("[a]\n\nx = \"1\n"), "it.ini:3: *quote* \"1");
    expect_error(slice_str("[a]\nx = \"1\" 2\n"), "it.ini:2: *comment* 2");
    expect_error(slice_str("[a]\nx = \u201c1\u201d\n"), "it.ini:2: *typographic* \u201c1\u201d");
    expect_error(slice_str("[a]\r\nx = 1\x01\r\n"), "it.ini:2: *0x01");
    expect_error((struct slice){"[a]\nx = \0", 9}, "it.ini:1: *0x00");
}
