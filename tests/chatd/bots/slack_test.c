/* tests/chatd/bots/slack_test.c -- webhook payloads written for Slack keep their meaning.
 *
 * The messages imitate those of real tools. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/incoming.h"
#include "chatd/bots/slack.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"

TestSuite(slack);

static void expect(const char *body, const char *name, const char *text)
{
    struct slack_message message;
    cr_assert_eq(slack_read(slice_str(body), slice_str(""), &message), 0, "%s", body);
    char *read = mem_string(buf_bytes(&message.text)), *who = mem_string(buf_bytes(&message.name));
    cr_expect_str_eq(read, text);
    cr_expect_str_eq(who, name);
    free(read);
    free(who);
    slack_free(&message);
}

/* Convert `text`, and expect the result to equal `read`. `text` must be JSON-escaped. */
static void expect_text(const char *text, const char *read)
{
    char body[1024];
    snprintf(body, sizeof(body), "{\"text\":\"%s\"}", text);
    expect(body, "", read);
}

Test(slack, markup_and_links_are_converted_to_markdown)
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

/* Slack's mention syntax and HTML tags become plain text, not mentions or markup. */
Test(slack, mention_syntax_and_html_become_plain_text)
{
    expect_text("<!channel> <!here|here> <@U1> <@U1|zoe> <#C1|ops> <!subteam^S1|@sre>",
                "@channel @here @U1 @zoe #ops @sre");
    expect_text("<!date^1392734382^{date}|yesterday>", "yesterday");
    expect_text("<script>alert('x')</script> <b>", "<script>alert('x')</script> <b>");
    expect_text("<javascript:alert(1)|click>", "click");
    expect_text("a\\u0007b", "ab");
}

Test(slack, alerts_become_a_title_fields_and_links)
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

/* Blocks replace the fallback text. */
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

Test(slack, a_form_is_read_from_its_payload_field)
{
    expect("payload=%7B%22text%22%3A%22Build+%2B1%22%2C%22username%22%3A%22Jenkins%22%7D",
           "Jenkins", "Build +1");
    expect("channel=x&payload={\"attachments\":[{\"fallback\":\"ok\",\"color\":\"%2336a64f\"}]}",
           "", "\U0001f7e2 ok");
}

Test(slack, malformed_and_empty_payloads_have_different_errors)
{
    static const char *const BROKEN[] = {
        "", "{", "{\"text\":\"a\"b\"}", "[]", "payload=%zz", "payload=7", "<x/>", "text=hi"};
    static const char *const EMPTY[] = {"{}", "{\"text\":\" \\n\"}",
                                        "{\"text\":7,\"blocks\":{},\"attachments\":[1,{}]}"};
    struct slack_message message;
    for (size_t i = 0; i < ARRAY_COUNT(BROKEN); i++)
        cr_expect_eq(slack_read(slice_str(BROKEN[i]), slice_str(""), &message), ERR_CORRUPT, "%s",
                     BROKEN[i]);
    for (size_t i = 0; i < ARRAY_COUNT(EMPTY); i++)
        cr_expect_eq(slack_read(slice_str(EMPTY[i]), slice_str(""), &message), ERR_NOT_FOUND, "%s",
                     EMPTY[i]);
}

/* Each input is 60 KiB of one repeated pattern, such as a delimiter that is never closed. */
Test(slack, a_long_text_is_truncated_in_linear_time, .timeout = 60)
{
    static const char *const PATTERNS[] = {" *a", "<", "`", "```", "~a ", "\xc3\xa9"};
    for (size_t i = 0; i < ARRAY_COUNT(PATTERNS); i++) {
        struct slack_message message;
        struct buf body = {0};
        buf_put(&body, "{\"text\":\"", 9);
        while (body.len < 60 * 1024)
            buf_put(&body, PATTERNS[i], strlen(PATTERNS[i]));
        buf_put(&body, "\"}", 2);
        cr_assert_eq(slack_read(buf_bytes(&body), slice_str(""), &message), 0);
        cr_expect_leq(message.text.len, SLACK_TEXT_BYTES_MAX);
        slack_free(&message);
        buf_free(&body);
    }
}

/* ---- malformed and oversized payloads ---- */

Test(slack, json_that_a_script_pasted_together_is_repaired)
{
    static const char *const CASES[][2] = {
        {"{\"text\":\"a\r\n\tb\"}", "a\n\tb"},
        {"{\"text\":\"caf\xe9 \x80\"}", "caf\ufffd \ufffd"},
        {"{\"text\":\"\xc3\xa9 \xf0\x9f\x91\"}", "\u00e9 \ufffd"},
        {"{\"text\":\"\\ud83d\\udc4d \\ud83d \\udc4d\\u0000\"}", "\U0001f44d \ufffd \ufffd"},
        {"{\"text\":\"C:\\Users\\u1\"}", "C:\\Users\\u1"},
        {"\xef\xbb\xbf{'text': 'it\\'s \"a\"', 'id': 123456789012345678901, 'x': [1, ],}\r\n",
         "it's \"a\""},
        {"payload={\"text\":\"95% & 1+1\"}&channel=x", "95% & 1+1"},
        {"payload={\"text\":\"http://a.example/%22\"}", "http://a.example/%22"},
        {"%7B%22text%22%3A%22a%20b%22%7D", "a b"},
        {"payload=%7B%22text%22%3A+%22a+b%22%7D&username=not encoded", "a b"},
        {"--x\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n{\"text\":\"a\"}\r\n--x--",
         "a"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++)
        expect(CASES[i][0], "", CASES[i][1]);
}

Test(slack, a_body_is_read_in_its_declared_charset)
{
    static const char *const CASES[][3] = {
        {"{'text':'\xe4\xe0'}", "application/json;\tCHARSET = \"Windows-1251\"", "\u0434\u0430"},
        {"{'text':'\xe4\xe0'}", "application/json; charset=", "\ufffd\ufffd"},
        {"{'text':'\x8c\x63\\n\xb9\xe6'}", "application/json; charset=cp949", "\ub620\n\ubc29"},
        {"{'text':'\x83\x5c\x83'}", "application/json; charset=Shift_JIS", "\u30bd\ufffd"},
        {"\xef\xbb\xbfpayload={'text':'%C3%A9'}", "text/plain; charset=latin1", "\u00e9"},
        {"--x\r\nContent-Type: text/plain; charset=koi8-r\r\n\r\nops\r\n"
         "--x\r\nContent-Disposition: form-data; name=payload\r\n\r\n{'text':'\xe4'}\r\n--x--",
         "multipart/form-data; charset=windows-1251; boundary=x", "\u0434"},
    };
    static const uint16_t FORM[] = u"\ufeffpayload={'text':'\u0422'}";
    struct slack_message message;
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        cr_assert_eq(slack_read(slice_str(CASES[i][0]), slice_str(CASES[i][1]), &message), 0, "%zu",
                     i);
        cr_expect(slice_is(buf_bytes(&message.text), CASES[i][2]), "%zu", i);
        slack_free(&message);
    }
    cr_assert_eq(slack_read((struct slice){FORM, sizeof(FORM) - 2}, slice_str(""), &message), 0);
    cr_expect(slice_is(buf_bytes(&message.text), "\u0422"));
    slack_free(&message);
}

Test(slack, numbers_keep_their_digits_and_only_numbers_are_times)
{
    expect("{'attachments':[{'fields':[{'value':1234567890123456789},{'value':0.1}]}]}", "",
           "1234567890123456789\n0.1");
    expect("{'attachments':[{'text':'a','ts':'2024-01-01T00:00:00Z'}]}", "",
           "a\n2024-01-01T00:00:00Z");
}

Test(slack, a_long_name_is_shortened_between_emoji)
{
#define SIXTY "12345678901234567890123456789012345678901234567890123456789-"
    expect("{'text':'a','username':'" SIXTY ":wave::skin-tone-2:'}", SIXTY, "a");
    expect("{'text':'a','username':' CI\n:ship: '}", "CI \U0001f6a2", "a");
}

Test(slack, too_many_attachments_do_not_displace_the_text)
{
    struct buf body = {0};
    buf_str(&body, "{'attachments':[");
    for (int i = 0; i < 21000; i++)
        buf_str(&body, "[],");
    buf_put(&body, "],'text':'a'}", 14);
    expect((const char *)body.data, "", "a\n\u2026 (message truncated)");
    buf_free(&body);
}

/* Links to saved queries in Kibana and Grafana have thousands of bytes. */
Test(slack, long_urls_are_dropped_only_if_the_message_does_not_fit)
{
    struct buf body = {0}, text = {0};
    buf_printf(&body, "{'text':'<https://a.example/%09000d|a> b'}%c", 0, 0);
    buf_printf(&text, "[a](https://a.example/%09000d) b%c", 0, 0);
    expect((const char *)body.data, "", (const char *)text.data);
    body.len = text.len = 0;
    buf_str(&body, "{'text':'");
    for (int i = 0; i < 5; i++)
        buf_printf(&body, "<https://a.example/%09000d|a> ", 0);
    buf_printf(&body, "<https://b.example|b> %015000d'}%c", 0, 0);
    buf_printf(&text, "a a a a a [b](https://b.example) %015000d\n\u2026 (message truncated)%c", 0,
               0);
    expect((const char *)body.data, "", (const char *)text.data);
    body.len = text.len = 0;
    buf_printf(&body, "{'text':'<https://a.example/%09000d|a> %09000d'}%c", 0, 0, 0);
    buf_printf(&text, "a %09000d\n\u2026 (message truncated)%c", 0, 0);
    expect((const char *)body.data, "", (const char *)text.data);
    buf_free(&body);
    buf_free(&text);
}

static void expect_mentions(const struct slack_message *message, bool with_typed, const char *list)
{
    struct buf field = {0};
    slack_write_mentions(message, with_typed, &field);
    buf_u8(&field, '\0');
    cr_expect_str_eq((char *)field.data + strlen("\"ment\":"), list);
    buf_free(&field);
}

static bool name_of(void *calls, struct slice user, struct buf *name)
{
    ++*(int *)calls;
    if (slice_is(user, "alice")) buf_str(name, "Alice A");
    return name->len > 0;
}

Test(slack, mentions_are_collected_once_and_not_from_code_or_quotes)
{
    struct slack_message message;
    int calls = 0;
    cr_assert_eq(
        slack_read_with(slice_str("{'text':'<@alice> <@alice> <@bob> @here `@all` a@all',"
                                  "'attachments':[{'is_share':true,'text':'<!channel>'}]}"),
                        slice_str(""), &(struct slack_reader){.name_of = name_of, .arg = &calls},
                        &message),
        0);
    expect_mentions(&message, false, "[\"alice\",\"bob\"]");
    expect_mentions(&message, true, "[\"alice\",\"bob\",\"@online\"]");
    cr_expect(slice_starts(buf_bytes(&message.text), "@Alice A @Alice A @bob @here"));
    cr_expect_eq(calls, 2);
    slack_free(&message);
}

/* Return the body that a webhook sends for `markdown`, after checking that it can be read back. */
static json_t *sent_body(struct slice markdown)
{
    struct buf fields = {0}, read = {0};
    hook_send_fields(&fields, slice_str("g/a"), "key", markdown, slice_str(""));
    cr_expect_lt(fields.len, 32 << 10);
    json_t *tree = json_loadb((const char *)fields.data, fields.len, 0, NULL);
    json_t *body = json_incref(json_object_get(tree, "b"));
    body_markdown(body, slice_str(json_string_value(json_object_get(body, "text"))), &read);
    cr_expect(slice_equal(buf_bytes(&read), markdown));
    json_decref(tree);
    buf_free(&fields);
    buf_free(&read);
    return body;
}

Test(slack, a_message_has_no_escapes_in_its_text)
{
    json_t *body = sent_body(slice_str("\u00e9 \u2060*a\u2060* **b** \u2060\u2022"));
    json_t *expected = json_pack("{s:s, s:[[i,i],[i,i]]}", "text", "\u00e9 *a* **b** \u2022",
                                 "literal", 2, 5, 12, 13);
    cr_expect(json_equal(body, expected));
    json_decref(body);
    json_decref(expected);
}

/* Clients before version 0.5 ignore "literal", and would hide the URL behind the label. */
Test(slack, text_that_looks_like_a_labeled_link_keeps_its_escapes)
{
    static const char *const CASES[] = {"\u2060[Reset\u2060](https://a.test)",
                                        "[Reset\u2060](https://a.test)"};
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        json_t *body = sent_body(slice_str(CASES[i]));
        cr_expect_str_eq(json_string_value(json_object_get(body, "text")), CASES[i]);
        json_decref(body);
    }
}

Test(slack, an_indented_fence_in_code_has_no_escape_in_its_text)
{
    struct buf fields = {0};
    hook_send_fields(&fields, slice_str("g/a"), "key", slice_str("```\n\u2060 \t```\n```"),
                     slice_str(""));
    json_t *tree = json_loadb((const char *)fields.data, fields.len, 0, NULL);
    json_t *expected = json_pack("{s:s, s:[[i,i]]}", "text", "```\n \t```\n```", "literal", 6, 7);
    cr_expect(json_equal(json_object_get(tree, "b"), expected));
    json_decref(tree);
    json_decref(expected);
    buf_free(&fields);
}

Test(slack, the_longest_text_fits_into_a_body_whatever_it_escapes)
{
    struct buf markdown = {0};
    while (markdown.len < SLACK_TEXT_BYTES_MAX)
        buf_str(&markdown, "\u2060*1");
    json_decref(sent_body(buf_bytes(&markdown)));
    buf_free(&markdown);
}

/* Senders turn off automatic mentions for untrusted text, such as the title of an issue. */
Test(slack, a_sender_can_keep_typed_names_from_being_mentions)
{
    static const char *const BODIES[] = {
        "{'link_names':false,'text':'@channel <!here>'}",
        "{'text':'\u2060@channel <!here> \u2060@all'}",
        "{'link_names':0,'text':'<!here>','attachments':[{'text':'@all'}]}",
        "{'blocks':[{'text':{'type':'mrkdwn','verbatim':true,'text':'@everyone <!here>'}}]}"};
    for (size_t i = 0; i < ARRAY_COUNT(BODIES); i++) {
        struct slack_message message;
        cr_assert_eq(slack_read(slice_str(BODIES[i]), slice_str(""), &message), 0);
        expect_mentions(&message, true, "[\"@online\"]");
        slack_free(&message);
    }
}
