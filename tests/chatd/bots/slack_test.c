/* tests/chatd/bots/slack_test.c -- what tools write for Slack is read here as they mean it.
 *
 * The messages are built as those tools build theirs. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/slack.h"

TestSuite(slack);

static void expect(const char *body, const char *name, const char *text)
{
    struct slack_message message;
    cr_assert_eq(slack_read(slice_str(body), &message), 0, "%s", body);
    char *read = mem_string(buf_bytes(&message.text)), *who = mem_string(buf_bytes(&message.name));
    cr_expect_str_eq(read, text);
    cr_expect_str_eq(who, name);
    free(read);
    free(who);
    slack_free(&message);
}

/* text: as JSON has it. */
static void expect_text(const char *text, const char *read)
{
    char body[1024];
    snprintf(body, sizeof(body), "{\"text\":\"%s\"}", text);
    expect(body, "", read);
}

Test(slack, marks_and_links_are_those_of_our_messages)
{
    expect_text("*Build* 7 is _green_, ~red~ and `*a*`",
                "**Build** 7 is _green_, ~~red~~ and `*a*`");
    expect_text("2*3*4 and * or *a b * c", "2*3*4 and * or *a b * c");
    expect_text("*one* two*three *four*", "**one** two*three **four**");
    expect_text("```a *b*\\nc``` d", "```\na *b*\nc\n```\n d");
    expect_text("see <https://ci.example/7?a=1&amp;b=(2)|build [7]>",
                "see [build [7]](https://ci.example/7?a=1&b=%282%29)");
    expect_text("<https://ci.example/7> <mailto:a@b.example|a@b.example>",
                "https://ci.example/7 [a@b.example](mailto:a@b.example)");
    expect_text("<https://ci.example|a]b>", "[a\u2060]b](https://ci.example)");
    expect_text("a &lt; b &amp;&amp; c &gt; d", "a < b && c > d");
}

/* It tells nobody, and is no markup of ours. */
Test(slack, what_looks_like_more_is_text)
{
    expect_text("<!channel> <!here|here> <@U1> <@U1|zoe> <#C1|ops> <!subteam^S1|@sre>",
                "@channel @here @U1 @zoe #ops @sre");
    expect_text("<!date^1392734382^{date}|yesterday>", "yesterday");
    expect_text("<script>alert('x')</script> <b>", "<script>alert('x')</script> <b>");
    expect_text("<javascript:alert(1)|click>", "click");
    expect_text("a\\u0007b", "ab");
}

Test(slack, alerts_are_read_as_a_title_and_what_is_known)
{
    expect(
        "{\"channel\":\"#ops\",\"username\":\"Alertmanager\",\"attachments\":[{"
        "\"title\":\"[FIRING:1] DiskFull (db1 "
        "critical)\",\"title_link\":\"http://am.example/#/alerts\","
        "\"text\":\"\",\"fallback\":\"[FIRING:1] DiskFull | "
        "http://am.example\",\"callback_id\":\"\","
        "\"fields\":[{\"title\":\"Severity\",\"value\":\"critical\",\"short\":true},"
        "{\"title\":\"Used\",\"value\":97}],"
        "\"actions\":[{\"type\":\"button\",\"text\":\"Runbook\",\"url\":\"https://w.example/d\"},"
        "{\"type\":\"button\",\"text\":\"Silence\",\"url\":\"https://w.example/s\"}],"
        "\"footer\":\"\",\"color\":\"danger\",\"mrkdwn_in\":[\"fallback\",\"pretext\",\"text\"]}]}",
        "Alertmanager",
        "\U0001f534 **[[FIRING:1] DiskFull (db1 critical)](http://am.example/#/alerts)**\n"
        "**Severity**: critical\n**Used**: 97\n"
        "[Runbook](https://w.example/d) \u00b7 [Silence](https://w.example/s)");
}

/* Blocks take the place of the text that is for devices without them. */
Test(slack, blocks_are_read_from_top_to_bottom)
{
    expect(
        "{\"text\":\"for devices without blocks\",\"blocks\":["
        "{\"type\":\"header\",\"text\":{\"type\":\"plain_text\",\"text\":\"Deploy *web*\"}},"
        "{\"type\":\"section\",\"text\":{\"type\":\"mrkdwn\",\"text\":\"*Done* by zoe\"},"
        "\"fields\":[{\"type\":\"mrkdwn\",\"text\":\"*From*\\n1.1\"},{\"type\":\"plain_text\","
        "\"text\":\"2 < 3\"}],"
        "\"accessory\":{\"type\":\"button\",\"text\":{\"type\":\"plain_text\",\"text\":\"Open\"},"
        "\"url\":\"https://d.example\"}},"
        "{\"type\":\"divider\"},"
        "{\"type\":\"context\",\"elements\":[{\"type\":\"image\",\"image_url\":\"x\"},{\"type\":"
        "\"mrkdwn\",\"text\":\"in 3 s\"}]},"
        "{\"type\":\"actions\",\"elements\":[{\"type\":\"button\",\"text\":{\"type\":\"plain_"
        "text\",\"text\":\"Undo\"},\"value\":\"1\"}]}]}",
        "",
        "**Deploy \u2060*web\u2060***\n**Done** by zoe\n**From**\n1.1\n2 < 3\n"
        "[Open](https://d.example)\n\nin 3 s\n[Undo]");
}

Test(slack, a_form_has_it_in_its_field)
{
    expect("payload=%7B%22text%22%3A%22Build+%2B1%22%2C%22username%22%3A%22Jenkins%22%7D",
           "Jenkins", "Build +1");
    expect("channel=x&payload={\"attachments\":[{\"fallback\":\"ok\",\"color\":\"%2336a64f\"}]}",
           "", "\U0001f7e2 ok");
}

Test(slack, what_is_broken_or_empty_is_told_apart)
{
    static const char *const BROKEN[] = {
        "", "{", "{\"text\":\"a\"b\"}", "[]", "payload=%zz", "payload=7", "<x/>", "text=hi"};
    static const char *const EMPTY[] = {"{}", "{\"text\":\" \\n\"}",
                                        "{\"text\":7,\"blocks\":{},\"attachments\":[1,{}]}"};
    struct slack_message message;
    for (size_t i = 0; i < ARRAY_COUNT(BROKEN); i++)
        cr_expect_eq(slack_read(slice_str(BROKEN[i]), &message), ERR_CORRUPT, "%s", BROKEN[i]);
    for (size_t i = 0; i < ARRAY_COUNT(EMPTY); i++)
        cr_expect_eq(slack_read(slice_str(EMPTY[i]), &message), ERR_NOT_FOUND, "%s", EMPTY[i]);
}

/* 60 KiB of signs that begin something, and nothing that ends it. */
Test(slack, a_long_text_is_cut_and_read_once, .timeout = 60)
{
    static const char *const SIGNS[] = {" *a", "<", "`", "```", "~a ", "\xc3\xa9"};
    for (size_t i = 0; i < ARRAY_COUNT(SIGNS); i++) {
        struct slack_message message;
        struct buf body = {0};
        buf_put(&body, "{\"text\":\"", 9);
        while (body.len < 60 * 1024)
            buf_put(&body, SIGNS[i], strlen(SIGNS[i]));
        buf_put(&body, "\"}", 2);
        cr_assert_eq(slack_read(buf_bytes(&body), &message), 0);
        cr_expect_leq(message.text.len, SLACK_TEXT_BYTES_MAX);
        slack_free(&message);
        buf_free(&body);
    }
}
