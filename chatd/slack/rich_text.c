/* chatd/slack/rich_text.c -- the rich_text block, which Slack's own message editor produces.
 *
 * Its strings are literal: they have no entities, delimiters or emoji names. */
#include <stdio.h>
#include <stdlib.h>
#include <unistr.h>

#include "chatd/slack/convert_impl.h"
#include "chatd/slack/emoji.h"

enum { INDENT_MAX = 3 }; /* The deepest list indent that the web client renders. */

static unsigned flags_of(const json_t *element)
{
    static const char *const STYLES[] = {"bold", "italic", "strike", "code"};
    const json_t *style = json_object_get(element, "style");
    unsigned flags = 0;
    for (size_t k = 0; style != NULL && k < ARRAY_COUNT(STYLES); k++)
        if (json_is_true(json_object_get(style, STYLES[k]))) flags |= 1u << k;
    return flags;
}

/* Append hex code points such as "1f469-200d-1f4bb" as UTF-8. Returns false if `hex` is
 * malformed. */
static bool put_code_points(const char *hex, struct buf *out)
{
    for (char *end;; hex = end + 1) {
        uint8_t bytes[4];
        unsigned long value = strtoul(hex, &end, 16);
        int len = end == hex || value > 0x10ffff ? 0 : u8_uctomb(bytes, (ucs4_t)value, 4);
        if (len <= 0) return false;
        buf_put(out, bytes, (size_t)len);
        if (*end != '-') return *end == '\0';
    }
}

/* Append an emoji element. Prefer its code points, which are exact even with two skin tones. Fall
 * back to its name, which is all that older messages have. */
static void put_emoji(struct converter *c, const json_t *element, unsigned flags)
{
    struct buf text = {0};
    const char *emoji = NULL;
    double tone = json_number_value(json_object_get(element, "skin_tone"));
    if (!put_code_points(json_member_text(element, "unicode"), &text) ||
        (tone >= 2 && memmem(text.data, text.len, "\xf0\x9f\x8f", 3) == NULL)) {
        text.len = 0;
        buf_printf(&text, ":%s:", json_member_text(element, "name"));
        if (tone >= 2 && tone <= 6) buf_printf(&text, ":skin-tone-%d:", (int)tone);
        (void)emoji_find(buf_bytes(&text), &emoji);
    }
    doc_text(&c->doc, emoji != NULL ? slice_str(emoji) : buf_bytes(&text), flags);
    buf_free(&text);
}

static void put_date(struct converter *c, const json_t *element, unsigned flags)
{
    struct buf formatted = {0};
    double seconds = json_number_value(json_object_get(element, "timestamp"));
    date_format(seconds > 0 && seconds < 1e12 ? (int64_t)seconds : 0,
                json_member_slice(element, "format"), &formatted);
    doc_link(&c->doc, json_member_slice(element, "url"),
             either(json_member_slice(element, "fallback"), buf_bytes(&formatted)), flags);
    buf_free(&formatted);
}

static bool put_mention(struct converter *c, const json_t *element, unsigned flags)
{
    static const struct {
        const char *type, *id;
        enum slack_mention_kind kind;
    } MENTIONS[] = {{"user", "user_id", SLACK_USER},
                    {"channel", "channel_id", SLACK_CHANNEL},
                    {"usergroup", "usergroup_id", SLACK_GROUP},
                    {"broadcast", "range", SLACK_BROADCAST},
                    {"team", "team_id", SLACK_GROUP}};
    for (size_t i = 0; i < ARRAY_COUNT(MENTIONS); i++) {
        if (!has_type(element, MENTIONS[i].type)) continue;
        struct slice id = json_member_slice(element, MENTIONS[i].id);
        mention_put(c, MENTIONS[i].kind, id, mention_label(c, id), flags);
        return true;
    }
    return false;
}

/* Append any element that has a text or a URL: a link, a color, or a reference to a file, canvas or
 * message. */
static void put_link(struct converter *c, const json_t *element, unsigned flags, bool in_code)
{
    struct slice url = json_member_slice(element, "url");
    struct slice text =
        either(json_member_slice(element, "text"), json_member_slice(element, "value"));
    if (url.len == 0 && text.len == 0) c->needs_fallback = true;
    if (url.len == 0 || (is_autolink(url, text) && (in_code || (flags & DOC_CODE))))
        doc_text(&c->doc, text, flags);
    else
        doc_link(&c->doc, url, text, flags);
}

static void put_inline(struct converter *c, const json_t *section, bool in_code)
{
    size_t i;
    const json_t *element;
    json_array_foreach(json_object_get(section, "elements"), i, element)
    {
        unsigned flags = flags_of(element);
        if (has_type(element, "text"))
            text_put(c, json_member_slice(element, "text"), 0, flags);
        else if (has_type(element, "emoji"))
            put_emoji(c, element, flags);
        else if (has_type(element, "date"))
            put_date(c, element, flags);
        else if (!put_mention(c, element, flags))
            put_link(c, element, flags, in_code);
    }
}

static void put_preformatted(struct converter *c, const json_t *section)
{
    struct document outer = c->doc;
    struct buf code = {0};
    c->doc = (struct document){0};
    put_inline(c, section, true);
    (void)doc_plain(&c->doc, &code);
    doc_free(&c->doc);
    c->doc = outer;
    doc_code_block(&c->doc, buf_bytes(&code));
    buf_free(&code);
}

/* Slack stores a nested list as a sequence of lists, each with its indent and its first number. */
static void put_list(struct converter *c, const json_t *list)
{
    bool ordered = json_is_text(json_object_get(list, "style"), "ordered");
    double indent = json_number_value(json_object_get(list, "indent"));
    double offset = json_number_value(json_object_get(list, "offset"));
    size_t i, first = offset > 0 && offset < 1e6 ? (size_t)offset + 1 : 1;
    const json_t *item;
    json_array_foreach(json_object_get(list, "elements"), i, item)
    {
        char marker[32];
        doc_newline(&c->doc);
        for (int level = 0; level < indent && level < INDENT_MAX; level++)
            doc_str(&c->doc, "  ");
        snprintf(marker, sizeof(marker), "%zu. ", first + i);
        doc_str(&c->doc, ordered ? marker : "\u2022 ");
        put_inline(c, item, false);
    }
}

void rich_text_put(struct converter *c, const json_t *block)
{
    size_t i;
    const json_t *part, *previous = NULL;
    json_array_foreach(json_object_get(block, "elements"), i, part)
    {
        bool list = has_type(part, "rich_text_list"), quote = has_type(part, "rich_text_quote");
        unsigned quoted = quote || json_number_value(json_object_get(part, "border")) > 0;
        bool new_list =
            list && has_type(previous, "rich_text_list") &&
            json_number_value(json_object_get(part, "indent")) == 0 &&
            json_number_value(json_object_get(previous, "indent")) == 0 &&
            !json_equal(json_object_get(part, "style"), json_object_get(previous, "style"));
        doc_newline(&c->doc);
        c->doc.quote_depth += quoted;
        if (new_list) doc_blank_line(&c->doc);
        if (list)
            put_list(c, part);
        else if (has_type(part, "rich_text_preformatted"))
            put_preformatted(c, part);
        else
            put_inline(c, part, false);
        c->doc.quote_depth -= quoted;
        if (!json_is_array(json_object_get(part, "elements"))) c->needs_fallback = true;
        previous = part;
    }
}
