/* chatd/bots/slack_form.c -- see slack_form.h. */
#include "chatd/bots/slack_form.h"

#define ZLIB_CONST
#include <zlib.h>

#include "chatd/bots/payload.h"
#include "chatd/bots/slack_json.h"
#include "chatd/proto/base64.h"
#include "chatd/slack/body.h"

static json_t *list_in(const json_t *object, const char *key)
{
    json_t *list = json_object_get(object, key);
    return json_array_size(list) > 0 ? list : NULL;
}

json_t *slack_form_of(const json_t *request)
{
    json_t *metadata = json_object_get(request, "metadata");
    const json_t *mrkdwn = json_object_get(request, "mrkdwn");
    return json_pack("{s:s, s:O*, s:O*, s:O*, s:O*}", "text", json_member_text(request, "text"),
                     "blocks", list_in(request, "blocks"), "attachments",
                     list_in(request, "attachments"), "metadata",
                     json_object_size(metadata) > 0 ? metadata : NULL, "mrkdwn",
                     json_is_false(mrkdwn) ? mrkdwn : NULL);
}

static void write_dictionary(const json_t *body, struct buf *out)
{
    out_tree(out, json_object_get(body, "actions"));
    out_tree(out, json_object_get(body, "text"));
}

static json_t *compressed(const json_t *body, struct slice form)
{
    struct buf dictionary = {0}, bytes = {0}, text = {0};
    z_stream stream = {.next_in = form.data, .avail_in = (uInt)form.len};
    write_dictionary(body, &dictionary);
    CHECK(deflateInit(&stream, Z_DEFAULT_COMPRESSION) == Z_OK);
    CHECK(deflateSetDictionary(&stream, dictionary.data, (uInt)dictionary.len) == Z_OK);
    stream.avail_out = (uInt)deflateBound(&stream, form.len);
    stream.next_out = buf_grow(&bytes, stream.avail_out);
    CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
    base64_encode_bulk((struct slice){bytes.data, stream.total_out}, &text);
    (void)deflateEnd(&stream);
    json_t *string = slack_string(buf_bytes(&text));
    buf_free(&dictionary);
    buf_free(&bytes);
    buf_free(&text);
    return string;
}

bool slack_form_store(json_t *body, json_t *form, bool compress)
{
    struct buf text = {0};
    bool is_plain = json_object_size(form) == 1 && json_object_get(body, "literal") == NULL &&
                    json_equal(json_object_get(form, "text"), json_object_get(body, "text"));
    if (form == NULL || is_plain) return true;
    out_tree(&text, form);
    bool fits = text.len <= SLACK_FORM_BYTES_MAX;
    if (fits)
        json_object_set_new(body, "slack",
                            compress ? compressed(body, buf_bytes(&text)) : json_incref(form));
    buf_free(&text);
    return fits;
}

static json_t *decompressed(const json_t *body, struct slice bytes)
{
    struct buf dictionary = {0}, text = {0};
    z_stream stream = {.next_in = bytes.data,
                       .avail_in = (uInt)bytes.len,
                       .next_out = buf_grow(&text, SLACK_FORM_BYTES_MAX),
                       .avail_out = SLACK_FORM_BYTES_MAX};
    write_dictionary(body, &dictionary);
    CHECK(inflateInit(&stream) == Z_OK);
    bool is_whole = inflate(&stream, Z_NO_FLUSH) == Z_NEED_DICT &&
                    inflateSetDictionary(&stream, dictionary.data, (uInt)dictionary.len) == Z_OK &&
                    inflate(&stream, Z_FINISH) == Z_STREAM_END;
    bool incomplete; /* A bot can store anything with `send`, so the limits for requests apply. */
    struct slice json = {text.data, stream.total_out};
    json_t *form =
        is_whole ? payload_parse(json, slice_str("application/json"), &incomplete) : NULL;
    (void)inflateEnd(&stream);
    buf_free(&dictionary);
    buf_free(&text);
    return form;
}

json_t *slack_form_load(const json_t *body)
{
    json_t *stored = json_object_get(body, "slack");
    struct buf bytes = {0};
    if (json_is_string(stored) && base64_decode_bulk(json_slice(stored), &bytes))
        stored = decompressed(body, buf_bytes(&bytes));
    else
        json_incref(stored);
    json_t *form = json_is_object(stored) ? slack_form_of(stored) : NULL;
    json_decref(stored);
    buf_free(&bytes);
    return form;
}

/* A message without a form keeps its look as a Markdown block. */
static json_t *form_of_text(const json_t *body)
{
    struct buf markdown = {0};
    body_markdown(body, json_member_slice(body, "text"), &markdown);
    json_t *form =
        json_pack("{s:s, s:[{s:s, s:o}]}", "text", json_member_text(body, "text"), "blocks", "type",
                  "markdown", "text", slack_string(buf_bytes(&markdown)));
    buf_free(&markdown);
    return form;
}

/* Slack keeps whatever the request omits, except that a new text removes the blocks. */
void slack_form_inherit(json_t *request, const json_t *body)
{
    json_t *earlier = slack_form_load(body);
    if (earlier == NULL) earlier = form_of_text(body);
    bool has_markdown = json_member_slice(request, "markdown_text").len > 0;
    if (json_member_slice(request, "text").len == 0) json_object_del(request, "text");
    if (has_markdown || json_object_get(request, "text") != NULL) {
        json_object_del(earlier, "text");
        json_object_del(earlier, "blocks");
        json_object_del(earlier, "mrkdwn");
    }
    json_object_set(earlier, "username", json_object_get(body, "as"));
    (void)json_object_update_missing(request, earlier);
    json_decref(earlier);
}
