/* tests/chatd/slack/convert_test.c -- converting Slack and Mattermost messages to Markdown.
 *
 * The JSON here uses single quotes for readability. property.test.mjs checks the rendered
 * result. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/slack/convert.h"
#include "chatd/slack/document.h"

#define ESCAPE MARKDOWN_ESCAPE

TestSuite(convert, .timeout = 300);

static bool resolve(void *arg, const struct slack_mention *mention, struct buf *name)
{
    (void)arg;
    if (strcmp(mention->id, "U2") == 0 || strcmp(mention->id, "bob") == 0) buf_str(name, "@Bob B");
    if (strcmp(mention->id, "C1") == 0) buf_str(name, "#general");
    return name->len > 0;
}

/* Expect the JSON in `message` to convert to `markdown`. The input is treated as a Mattermost post
 * if it has a "message" field, and otherwise as a Slack message. */
static void expect(const char *message, const char *markdown)
{
    struct buf out = {0};
    char *text = mem_string(slice_str(message));
    for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    json_t *tree = json_loads(text, 0, NULL);
    cr_assert_not_null(tree, "%s", text);
    if (json_object_get(tree, "message") == NULL)
        slack_convert(&(struct slack_options){.resolve = resolve}, tree, &out);
    else
        mattermost_convert(&(struct slack_options){.resolve = resolve, .bare_mentions = true}, tree,
                           &out);
    buf_u8(&out, 0);
    cr_expect_str_eq((char *)out.data, markdown);
    json_decref(tree);
    buf_free(&out);
    free(text);
}

/* Expect `text` to convert to `markdown`, or to stay unchanged if `markdown` is NULL. */
static void expect_text(const char *text, const char *markdown)
{
    char message[512];
    snprintf(message, sizeof(message), "{'text':'%s'}", text);
    expect(message, markdown != NULL ? markdown : text);
}

Test(convert, text_that_only_resembles_markup_is_unchanged)
{
    expect_text("free < 10% | load > 8", NULL);
    expect_text("rm *.log *.tmp; snake_case_name; __init__; ~/a ~/b; a[0](x); it`s", NULL);
    expect_text("count(*), sum(*)", "count(" ESCAPE "*), sum(*)");
    expect_text("10:100:1 std::thread::id <std::vector> <!-- a --> @channel", NULL);
    expect_text(">= 5 https://a.example/_b_/:100:?c=1&d", NULL);
}

Test(convert, links_keep_their_label_and_their_url)
{
    expect_text("<https://a.example | the *build* >", "[the build](https://a.example)");
    expect_text("<https://a.example|*build*>", "**[build](https://a.example)**");
    expect_text("<https://a.example>s", "[https://a.example](https://a.example)s");
    expect_text("<smb://nas/a|share> <tel:5551234|555-1234>", "share (smb://nas/a) 555-1234");
    expect_text("<!date^1500000000^on {date_short} at {time}>", "on 2017-07-14 at 02:40 UTC");
    expect_text("<!date^1^{date}^https://a.example|then>", "[then](https://a.example)");
}

Test(convert, code_shows_what_was_typed)
{
    expect_text("`ping <http://db1|db1>` `:wave: <@U2> &lt;`", "`ping db1` `:wave: @Bob B <`");
    expect_text("`<https://a.example/docs|docs>`", "`docs (https://a.example/docs)`");
    expect_text("```curl <https://a.example> <mailto:a@b.example|a@b.example>```",
                "```\ncurl https://a.example a@b.example\n```");
    expect_text("&gt; ```a\\nb```\\n&gt;&gt;&gt; c\\nd", "> ```\n> a\n> b\n> ```\n> c\n> d");
}

Test(convert, emoji_keep_their_skin_tones)
{
    expect_text(":ours::warning: :female-technologist::skin-tone-5: :handshake::skin-tone-2-3:",
                ":ours:\u26a0\ufe0f \U0001f469\U0001f3fe\u200d\U0001f4bb "
                "\U0001faf1\U0001f3fb\u200d\U0001faf2\U0001f3fc");
}

Test(convert, terminal_colors_are_removed_and_mrkdwn_can_be_turned_off)
{
    expect_text("\\u001b[1;31m*FAIL*\\u001b[0m\\u001b(B 1%\\r2%", "**FAIL** 1%\n2%");
    expect("{'mrkdwn':false,'text':'*a* <https://b.example|c>'}",
           ESCAPE "*a* [c](https://b.example)");
}

Test(convert, markdown_from_tools_for_mattermost_keeps_its_meaning)
{
    expect_text("**a** ~~b~~ [c [1]](https://d.example/e)", NULL);
    expect_text("[`1a2b3c`](https://d.example) [f<T>](https://d.example)", NULL);
    expect_text("[a](<https://d.example/b c>)", "[a](https://d.example/b%20c)");
    expect_text("[ `a](https://d.example)`", NULL);
}

Test(convert, rich_text_has_styles_lists_quotes_and_code)
{
    expect(
        "{'text':'<!subteam^S1|@sre>','blocks':[{'type':'rich_text','elements':["
        "{'type':'rich_text_section','elements':[{'type':'text','text':'a ','style':{'bold':"
        "true}},{'type':'user','user_id':'U2'},{'type':'text','text':' '},{'type':'usergroup',"
        "'usergroup_id':'S1'},{'type':'emoji','name':'wave','skin_tone':3},{'type':'emoji',"
        "'name':'new_one','unicode':'1f44d'},{'type':'color','value':'#F405B3'}]},"
        "{'type':'rich_text_list','style':'ordered','offset':2,'elements':[{'elements':["
        "{'type':'broadcast','range':'here'}]}]},"
        "{'type':'rich_text_list','style':'bullet','indent':1,'elements':[{'elements':["
        "{'type':'channel','channel_id':'C1'}]}]},"
        "{'type':'rich_text_quote','elements':[{'type':'text','text':'b\\nc'}]},"
        "{'type':'rich_text_preformatted','elements':[{'type':'link','url':'http://db1',"
        "'text':'db1'}]}]}]}",
        "**a** @Bob B @sre\U0001f44b\U0001f3fc\U0001f44d#F405B3\n3. @here\n  \u2022 #general\n"
        "> b\n> c\n```\ndb1\n```");
}

Test(convert, polls_tables_and_images_are_shown)
{
    expect(
        "{'text':'A poll','blocks':[{'type':'section','text':{'type':'mrkdwn','text':"
        "':one: Pizza `1`\\n<@U2>'},'accessory':{'type':'button','text':{'text':'Vote'}}},"
        "{'type':'actions','elements':[{'type':'radio_buttons','options':[{'text':{'text':'Yes'}"
        "},{'text':{'text':'No'}}]}]},"
        "{'type':'table','rows':[[{'type':'raw_text','text':'Host'},{'type':'raw_text','text':"
        "'Load'}],[{'type':'raw_text','text':'db\\n1'},{'type':'raw_number','value':0.5}]]},"
        "{'type':'image','image_url':'https://a.example/b.png','alt_text':'graph'}]}",
        "1\ufe0f\u20e3 Pizza `1`\n@Bob B\n[Vote]\n[Yes / No]\n**Host** | **Load**\ndb 1 | 0.5\n"
        "[graph](https://a.example/b.png)");
}

Test(convert, what_is_not_understood_falls_back_to_the_text)
{
    expect("{'text':'c','blocks':[{'type':'header','text':'a'},{'type':'new','text':'b'}]}",
           "**a**\nb\nc");
    expect("{'text':'a','blocks':[{'type':'divider'}]}", "a");
    expect("{'attachments':[{'fallback':'a','blocks':[{'type':'new'}]}]}", "a");
}

Test(convert, an_attachment_shows_all_its_fields)
{
    expect(
        "{'attachments':[{'pretext':'<#C1>','color':'2eb886','author_name':'CI','title':':x: a',"
        "'text':'<@U2>','fields':[{'title':'Up','value':false}],'footer':'v1','ts':1500000000,"
        "'image_url':'https://a.example/b.png','fallback':'unused'}]}",
        "#general\n\U0001f7e2 **CI**\n**\u274c a**\n@Bob B\n**Up**: false\n"
        "https://a.example/b.png\nv1 \u00b7 2017-07-14 02:40 UTC");
}

Test(convert, shared_messages_and_link_previews_are_not_the_senders_words)
{
    expect(
        "{'text':'See','attachments':[{'is_share':true,'author_name':'Bob','channel_name':'ops',"
        "'text':'a\\nb','ts':'1500000000.1','from_url':'https://a.example/p1'},"
        "{'from_url':'https://b.example','service_name':'B','title':'c','title_link':"
        "'https://b.example','text':'d'}]}",
        "See\n> **Bob** \u00b7 #ops\n> a\n> b\n> [2017-07-14 02:40 UTC](https://a.example/p1)\n\n"
        "> B\n> **[c](https://b.example)**\n> d");
}

Test(convert, mattermost_text_stays_as_it_is)
{
    expect(
        "{'message':'# *a* &amp; <@U2> @Bob. `@bob :x:` :x:\\n+ b','props':{'attachments':["
        "{'text':'*c* <https://d.example|e>','actions':[{'name':'Go'}]}]}}",
        "# *a* &amp; <@U2> @Bob B. `@bob :x:` \u274c\n+ b\n*c* [e](https://d.example)\n[Go]");
}

static double seconds_for(const char *piece, size_t bytes)
{
    struct buf text = {0}, out = {0};
    while (text.len < bytes)
        buf_str(&text, piece);
    json_t *message = json_pack("{s:s%}", "text", text.data, text.len);
    clock_t start = clock();
    slack_convert(&(struct slack_options){.bare_mentions = true}, message, &out);
    double seconds = (double)(clock() - start) / CLOCKS_PER_SEC;
    json_decref(message);
    buf_free(&text);
    buf_free(&out);
    return seconds;
}

/* Each input repeats a pattern that opens markup without closing it, or that makes the converter
 * look ahead. An input 32 times as large takes 32 times as long if conversion is linear, and 1,024
 * times as long if it is quadratic. The soak test converts 1 MiB of each pattern. */
Test(convert, time_is_linear_on_hostile_input)
{
    static const char *const PIECES[] = {
        " *a",    "_a ",           "<",      "<a:b|",       "<@a|",
        "`",      "`` `",          "[",      "[[]",         "[a](http://b",
        ":a",     "@a.",           "www.(",  "&a",          "\033]",
        "\033[1", "[a](<http://b", "1",      "](",          "*_~a~_* ",
        ">\n",    "- a\n",         "\u200d", "<http://a>.", "http://a,",
    };
    size_t bytes = getenv("PARLEY_SOAK") != NULL ? 1024 * 1024 : 32 * 1024;
    for (size_t i = 0; i < ARRAY_COUNT(PIECES); i++)
        cr_expect_lt(seconds_for(PIECES[i], bytes), 200 * seconds_for(PIECES[i], bytes / 32) + 0.05,
                     "%s", PIECES[i]);
}
