/* tests/chatd/bots/slack_fuzz.c -- fuzzes the webhook payload parsers, which must not crash and
 * must produce valid message text. The first input byte selects whether the remaining bytes are the
 * `text` field or the whole body, and the declared charset. */
#include "chatd/bots/github.h"
#include "chatd/bots/slack.h"
#include "chatd/bots/slack_form.h"
#include "chatd/files/form_part.h"
#include "chatd/proto/out.h"
#include "chatd/slack/convert.h"
#include "log/base/bytes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

/* Test truncation with a low limit, because fuzzer inputs are too short to reach the real one. */
static void check_truncation(struct slice text)
{
    struct slack_options options = {.bytes_max = 101};
    struct buf out = {0};
    json_t *message = json_pack("{s:s%}", "text", text.data, utf8_valid_bytes(text));
    slack_convert(&options, message, &out);
    CHECK(out.len <= options.bytes_max);
    CHECK(utf8_valid_bytes(buf_bytes(&out)) == out.len);
    json_decref(message);
    buf_free(&out);
}

/* What is stored comes back. */
static void check_form(const struct slack_message *message)
{
    json_t *body = json_pack("{s:s%, s:O*, s:[]}", "text", message->text.data, message->text.len,
                             "actions", message->controls.actions, "literal");
    CHECK(slack_form_store(body, message->form, true));
    json_t *loaded = slack_form_load(body);
    CHECK(json_equal(loaded, message->form));
    json_decref(loaded);
    json_decref(body);
}

/* An upload's form gives the same result in whatever pieces it arrives. */
static bool take_form(struct slice body, size_t size, size_t piece_bytes, struct buf *file)
{
    struct form_part part = {.left = size};
    bool valid = true;
    for (size_t at = 0; valid && at < body.len; at += piece_bytes) {
        bool last = body.len - at <= piece_bytes;
        struct slice piece = slice_range(body, at, last ? body.len : at + piece_bytes);
        valid = form_part_take(&part, &piece, last);
        if (valid) buf_append(file, piece);
    }
    buf_free(&part.around);
    return valid;
}

static void check_upload(struct slice body, size_t size)
{
    struct buf whole = {0}, pieced = {0};
    bool valid = take_form(body, size, body.len, &whole);
    CHECK(valid == take_form(body, size, 1 + size % 7, &pieced));
    CHECK(!valid || (whole.len == size && slice_equal(buf_bytes(&whole), buf_bytes(&pieced))));
    buf_free(&whole);
    buf_free(&pieced);
}

/* Read `input` as a GitHub payload, and then as each text that strangers can write in one. */
static void check_github(uint8_t selector, struct slice input)
{
    static const struct {
        const char *name, *before, *after;
    } EVENTS[] = {
        {"push",
         "{\"ref\":\"refs/heads/a\",\"commits\":[{\"url\":\"https://a.test\",\"message\":", "}]}"},
        {"pull_request", "{\"action\":\"opened\",\"pull_request\":{\"title\":", "}}"},
        {"issues",
         "{\"action\":\"closed\",\"issue\":{\"html_url\":\"https://a.test\",\"title\":", "}}"},
        {"release", "{\"action\":\"published\",\"release\":{\"html_url\":", "}}"},
        {"workflow_run",
         "{\"action\":\"completed\",\"workflow_run\":{\"conclusion\":\"failure\",\"head_branch\":",
         "}}"},
    };
    size_t k = selector % ARRAY_COUNT(EVENTS);
    struct slice name = slice_str(EVENTS[k].name);
    struct buf body = {0}, out = {0};
    (void)!github_read(name, input, slice_str(""), &out);
    CHECK(utf8_valid_bytes(buf_bytes(&out)) == out.len);
    out.len = 0;
    buf_str(&body, EVENTS[k].before);
    out_string(&body, input);
    buf_str(&body, EVENTS[k].after);
    CHECK(github_read(name, buf_bytes(&body), slice_str(""), &out) == 0);
    CHECK(out.len <= SLACK_TEXT_BYTES_MAX);
    CHECK(utf8_valid_bytes(buf_bytes(&out)) == out.len);
    /* The text adds no line: only a push has a second one, for its commit. */
    CHECK(memchr(out.data, '\n', out.len) == (k == 0 ? memrchr(out.data, '\n', out.len) : NULL));
    buf_free(&body);
    buf_free(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    static const char *const TYPES[] = {"",
                                        "charset=windows-1251",
                                        "charset=Shift_JIS",
                                        "charset=utf-16",
                                        "charset=iso-2022-jp",
                                        "charset=unknown"};
    struct slack_message message;
    struct buf body = {0};
    if (bytes == 0) return 0;
    const struct slice rest = {data + 1, bytes - 1};
    if (data[0] & 1) {
        out_object(&body);
        out_key_string(&body, "text", rest);
        out_object_end(&body);
    } else {
        buf_put(&body, rest.data, rest.len);
    }
    struct slice type = slice_str(TYPES[data[0] / 2 % ARRAY_COUNT(TYPES)]);
    if (slack_read_with(buf_bytes(&body), type,
                        &(struct slack_reader){
                            .clickable = bytes & 1, .markdown = bytes & 2, .keeps_form = true},
                        &message) == 0) {
        CHECK(message.text.len > 0 && message.text.len <= SLACK_TEXT_BYTES_MAX);
        CHECK(message.name.len <= SLACK_NAME_BYTES_MAX);
        CHECK(utf8_valid_bytes(buf_bytes(&message.text)) == message.text.len);
        CHECK(utf8_valid_bytes(buf_bytes(&message.name)) == message.name.len);
        check_form(&message);
        slack_free(&message);
    }
    buf_free(&body);
    if (data[0] & 1) check_truncation(rest);
    if (rest.len > 0) check_upload(rest, data[0] % 16);
    check_github(data[0] / 2, rest);
    return 0;
}
