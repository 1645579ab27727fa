/* chatd/slack/convert.c -- see convert.h. */
#include "chatd/slack/convert_impl.h"
#include "chatd/slack/markdown.h"

static struct converter converter_of(const struct slack_options *options, unsigned syntax)
{
    return (struct converter){.options = options,
                              .syntax = syntax,
                              .doc = {.bytes_max = options->bytes_max,
                                      .truncated = options->incomplete && options->bytes_max > 0}};
}

static void finish(struct converter *c, struct buf *out)
{
    md_document(out, &c->doc);
    json_decref(c->labels);
}

/* Like Slack, prefer the message's `blocks`. Its `text` is only a fallback for clients that cannot
 * show them. */
void slack_convert(const struct slack_options *options, const json_t *message, struct buf *out)
{
    struct converter c = converter_of(options, options->markdown ? TEXT_MARKDOWN : TEXT_MRKDWN);
    bool styled = !json_is_false(json_object_get(message, "mrkdwn"));
    c.fallback = json_member_slice(message, "text");
    blocks_put(&c, json_object_get(message, "blocks"));
    if (c.needs_fallback || trimmed(buf_bytes(&c.doc.text)).len == 0) {
        doc_newline(&c.doc);
        text_put(&c, c.fallback, styled ? c.syntax : TEXT_UNSTYLED | TEXT_NAMES, 0);
    }
    attachments_put(&c, json_object_get(message, "attachments"));
    finish(&c, out);
}

void mattermost_convert(const struct slack_options *options, const json_t *post, struct buf *out)
{
    struct converter c = converter_of(options, TEXT_MARKDOWN);
    text_put(&c, json_member_slice(post, "message"), TEXT_EMOJI | TEXT_NAMES | TEXT_RAW, 0);
    attachments_put(&c, json_object_get(json_object_get(post, "props"), "attachments"));
    finish(&c, out);
}

void markdown_convert(struct slice text, size_t bytes_max, struct buf *out)
{
    const struct slack_options options = {.bytes_max = bytes_max};
    struct converter c = converter_of(&options, TEXT_MARKDOWN);
    text_put(&c, text, TEXT_ENTITIES | TEXT_RAW, 0);
    finish(&c, out);
}

void slack_name(struct slice name, size_t bytes_max, struct buf *out)
{
    struct converter c = {.options = &(struct slack_options){0}, .doc.one_line = true};
    text_put(&c, name, TEXT_PLAIN, 0);
    name = trimmed(buf_bytes(&c.doc.text));
    buf_append(out, slice_range(name, 0, whole_graphemes(name, bytes_max)));
    doc_free(&c.doc);
}
