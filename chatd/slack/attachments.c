/* chatd/slack/attachments.c -- converts a message's attachments. An attachment is extra content
 * from a Slack app, a message that the sender shared, or a link preview.
 *
 * The sender did not write shared messages or link previews, so they become quotes, and their
 * mentions notify nobody. */
#include "chatd/slack/convert_impl.h"

static const char DOT[] = " \u00b7 ";

static bool is_shared(const json_t *attachment)
{
    return json_is_true(json_object_get(attachment, "is_share")) ||
           json_is_true(json_object_get(attachment, "is_msg_unfurl"));
}

/* Whether an attachment is a link preview. Any one of these fields is enough, because older Slack
 * exports lack some of them. */
static bool is_preview(const json_t *attachment)
{
    static const char *const FIELDS[] = {"original_url", "from_url", "app_unfurl_url",
                                         "service_name"};
    for (size_t i = 0; i < ARRAY_COUNT(FIELDS); i++)
        if (json_member_slice(attachment, FIELDS[i]).len > 0) return true;
    return false;
}

/* Slack shows an alert's severity as a colored bar. Return a dot emoji of a similar color, or
 * "". */
static const char *dot_of(struct slice color)
{
    static const char RED[] = "\U0001f534 ", YELLOW[] = "\U0001f7e1 ", GREEN[] = "\U0001f7e2 ";
    uint8_t rgb[3];
    if (slice_is(color, "danger")) return RED;
    if (slice_is(color, "warning")) return YELLOW;
    if (slice_is(color, "good")) return GREEN;
    (void)slice_after(color, "#", &color);
    if (!hex_decode(color, rgb, sizeof(rgb))) return "";
    int r = rgb[0], g = rgb[1], b = rgb[2];
    if (r > 2 * b && g > 2 * b && 2 * g > r) return YELLOW;
    if (r > 2 * g && r > 2 * b) return RED;
    return g > r && g > b ? GREEN : "";
}

static void put_bold(struct converter *c, struct slice url, struct slice text)
{
    size_t from = c->doc.text.len;
    text_link(c, url, text, TEXT_UNSTYLED);
    doc_restyle(&c->doc, from, c->doc.text.len, DOC_BOLD);
}

/* Append the author, and for a shared message also its channel. */
static void put_author(struct converter *c, const json_t *attachment)
{
    struct slice name = json_member_slice(attachment, "author_name");
    struct slice subname = json_member_slice(attachment, "author_subname");
    struct slice id = json_member_slice(attachment, "author_id");
    struct slice service = json_member_slice(attachment, "service_name");
    struct slice channel = json_member_slice(attachment, "channel_name");
    size_t from = c->doc.text.len;
    if (!is_shared(attachment)) text_put(c, service, TEXT_PLAIN, 0);
    if (either(name, either(subname, id)).len > 0) doc_separator(&c->doc, from, DOT);
    if (either(name, subname).len > 0)
        put_bold(c, json_member_slice(attachment, "author_link"), either(name, subname));
    else if (id.len > 0)
        mention_put(c, SLACK_USER, id, slice_str(""), DOC_BOLD);
    if (name.len > 0 && subname.len > 0 && !slice_equal(name, subname)) {
        doc_str(&c->doc, " ");
        text_put(c, subname, TEXT_PLAIN, 0);
    }
    if (channel.len > 0) {
        doc_separator(&c->doc, from, DOT);
        mention_put(c, SLACK_CHANNEL, json_member_slice(attachment, "channel_id"), channel, 0);
    }
}

static void put_fields(struct converter *c, const json_t *fields)
{
    size_t i;
    const json_t *field;
    json_array_foreach(fields, i, field)
    {
        const json_t *value = json_object_get(field, "value");
        struct slice title = trimmed(json_member_slice(field, "title"));
        doc_newline(&c->doc);
        put_bold(c, slice_str(""), title);
        if (title.len > 0) doc_str(&c->doc, byte_at(title, title.len - 1) == ':' ? " " : ": ");
        /* Start a multiline value on a new line, because lists and code blocks are recognized only
         * there. */
        if (strchr(json_slice(value).data, '\n') != NULL) doc_newline(&c->doc);
        value_put(c, value, c->syntax);
    }
}

/* Append an attachment's body. A shared message has both `text` and blocks. Prefer the blocks,
 * because only they contain polls and tables. */
static void put_content(struct converter *c, const json_t *attachment)
{
    const json_t *shared = json_array_get(json_object_get(attachment, "message_blocks"), 0);
    size_t from = c->doc.text.len;
    blocks_put(c, json_object_get(json_object_get(shared, "message"), "blocks"));
    if (c->doc.text.len == from || c->needs_fallback)
        value_put(c, json_object_get(attachment, "text"), c->syntax);
    c->needs_fallback = false;
    put_fields(c, json_object_get(attachment, "fields"));
    blocks_put(c, json_object_get(attachment, "blocks"));
    attachments_put(c, json_object_get(attachment, "attachments"));
}

static void put_links(struct converter *c, const json_t *attachment)
{
    struct slice image = json_member_slice(attachment, "image_url");
    struct slice thumbnail = json_member_slice(attachment, "thumb_url");
    bool wants_thumbnail = !c->quoting && !slice_equal(thumbnail, image);
    const struct slice images[] = {image, wants_thumbnail ? thumbnail : slice_str("")};
    for (size_t i = 0; i < ARRAY_COUNT(images); i++) {
        if (images[i].len == 0 || slice_starts_nocase(images[i], "data:")) continue;
        doc_newline(&c->doc);
        text_link(c, images[i], slice_str(""), 0);
    }
    if (json_array_size(json_object_get(attachment, "actions")) > 0) doc_newline(&c->doc);
    elements_put(c, json_object_get(attachment, "actions"), DOT);
}

/* Format an attachment's timestamp. A value that is not a number is shown unchanged. */
static void format_time(const json_t *ts, struct buf *out)
{
    struct slice text = trimmed(json_slice(ts)), fraction = text;
    uint64_t whole = 0;
    if (text.len > 0 && !slice_number(slice_split(&fraction, '.'), &whole)) {
        buf_append(out, text);
        return;
    }
    double seconds = json_is_number(ts) ? json_number_value(ts) : (double)whole;
    if (seconds > 1e11) seconds /= 1000; /* Some tools send milliseconds. */
    if (seconds >= 1 && seconds < 1e11) date_format((int64_t)seconds, slice_str(""), out);
}

/* Append the footer, the time, and the link to a shared message. */
static void put_footer(struct converter *c, const json_t *attachment)
{
    struct slice url = json_member_slice(attachment, "from_url");
    struct buf time = {0};
    format_time(json_object_get(attachment, "ts"), &time);
    if (!is_shared(attachment)) url.len = 0;

    doc_newline(&c->doc);
    size_t from = c->doc.text.len;
    text_put(c, json_member_slice(attachment, "footer"), c->syntax, 0);
    if (time.len + url.len > 0) doc_separator(&c->doc, from, DOT);
    text_link(c, url, buf_bytes(&time), 0);
    buf_free(&time);
}

static void put_attachment(struct converter *c, const json_t *attachment)
{
    struct document *doc = &c->doc;
    size_t start = doc->text.len;
    doc_str(doc, c->quoting ? "" : dot_of(json_member_slice(attachment, "color")));
    size_t from = doc->text.len;
    put_author(c, attachment);
    doc_separator(doc, from, "\n");
    size_t body = doc->text.len;
    put_bold(c, json_member_slice(attachment, "title_link"),
             json_member_slice(attachment, "title"));
    doc_separator(doc, from, "\n");
    put_content(c, attachment);
    if (doc->text.len == body || c->needs_fallback) {
        doc_separator(doc, from, "\n");
        text_put(c, json_member_slice(attachment, "fallback"), TEXT_UNSTYLED, 0);
    }
    put_links(c, attachment);
    if (doc->text.len == from) doc_restyle(doc, start, from, DOC_HIDDEN);
    put_footer(c, attachment);
}

void attachments_put(struct converter *c, const json_t *attachments)
{
    size_t i;
    const json_t *attachment;
    bool quoting = c->quoting, after_quote = false;
    if (c->nesting >= NESTING_MAX) return;
    c->nesting++;
    json_array_foreach(attachments, i, attachment)
    {
        unsigned quoted = is_shared(attachment) || is_preview(attachment);
        doc_newline(&c->doc);
        if (quoted && after_quote) doc_blank_line(&c->doc);
        c->doc.quote_depth += quoted;
        c->quoting = quoting || quoted;
        c->needs_fallback = false;
        text_put(c, json_member_slice(attachment, "pretext"), c->syntax, 0);
        doc_newline(&c->doc);
        put_attachment(c, attachment);
        c->doc.quote_depth -= quoted;
        after_quote = quoted;
    }
    c->quoting = quoting;
    c->nesting--;
}
