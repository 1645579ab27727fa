/* chatd/bots/slack.c -- see slack.h.
 *
 * The parts of a message are written one below the other, each as it comes: mrkdwn, which is
 * Slack's, or plain text. Both escape & < and >. */
#include "chatd/bots/slack.h"

#include <jansson.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/net/http_head.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

/* A new line, unless one begins here. */
static void put_line(struct buf *out)
{
    if (out->len > 0 && out->data[out->len - 1] != '\n') buf_u8(out, '\n');
}

static char at(struct slice text, size_t i)
{
    return i < text.len ? ((const char *)text.data)[i] : '\0';
}

/* Where c comes first; text.len: nowhere. */
static size_t find(struct slice text, char c)
{
    const char *found = text.len == 0 ? NULL : memchr(text.data, c, text.len);
    return found == NULL ? text.len : (size_t)(found - (const char *)text.data);
}

/* ---- characters ---- */

/* The one at i, unescaped; how many bytes it took. What nobody sees is left out. */
static size_t put_char(struct buf *out, struct slice text, size_t i)
{
    static const struct {
        const char *name;
        char c;
    } ESCAPED[] = {{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}};
    unsigned char c = (unsigned char)at(text, i);
    for (size_t k = 0; c == '&' && k < ARRAY_COUNT(ESCAPED); k++) {
        if (!slice_starts(slice_from(text, i), ESCAPED[k].name)) continue;
        buf_u8(out, (uint8_t)ESCAPED[k].c);
        return strlen(ESCAPED[k].name);
    }
    if ((c >= ' ' && c != 0x7f) || c == '\n' || c == '\t') buf_u8(out, c);
    return 1;
}

static void put_plain(struct buf *out, struct slice text)
{
    for (size_t i = 0; i < text.len;)
        i += put_char(out, text, i);
}

/* In one line. */
static void put_name(struct buf *out, struct slice text)
{
    size_t from = out->len;
    put_plain(out, text);
    for (size_t i = from; i < out->len; i++)
        if (out->data[i] < ' ') out->data[i] = ' ';
}

/* ---- links ---- */

/* What would end the address is written as a number. */
static void put_address(struct buf *out, struct slice url)
{
    static const char ENDS[] = " ()<>\\\"\t\n";
    struct buf plain = {0};
    put_plain(&plain, url);
    for (size_t i = 0; i < plain.len; i++) {
        uint8_t c = plain.data[i];
        if (strchr(ENDS, c) == NULL)
            buf_u8(out, c);
        else
            buf_printf(out, "%%%02X", c);
    }
    buf_free(&plain);
}

static bool is_address(struct slice url)
{
    static const char *const SCHEMES[] = {"https://", "http://", "mailto:"};
    for (size_t i = 0; i < ARRAY_COUNT(SCHEMES); i++) {
        size_t len = strlen(SCHEMES[i]);
        if (url.len > len && strncasecmp(url.data, SCHEMES[i], len) == 0) return true;
    }
    return false;
}

/* Whether a label may stand between [ and ]. */
static bool is_label(struct slice label)
{
    int depth = 0;
    for (size_t i = 0; i < label.len && depth >= 0; i++)
        depth += at(label, i) == '[' ? 1 : at(label, i) == ']' ? -1 : 0;
    return depth == 0 && memchr(label.data, '`', label.len) == NULL;
}

static void put_link(struct buf *out, struct slice url, struct slice label)
{
    if (label.len == 0 || slice_equal(url, label)) {
        put_plain(out, url);
        return;
    }
    bool linked = is_address(url), bracketed = linked && is_label(label);
    buf_str(out, bracketed ? "[" : "");
    put_name(out, label);
    if (!linked) return;
    buf_str(out, bracketed ? "](" : " (");
    put_address(out, url);
    buf_str(out, ")");
}

/* What stands between < and >: an address, or @ # ! and an id; then perhaps | and what it is
 * called. Anything else was not escaped as it should be: it stays. */
static void put_reference(struct buf *out, struct slice inner)
{
    size_t bar = find(inner, '|');
    struct slice target = slice_range(inner, 0, bar), label = {"", 0};
    if (bar < inner.len) label = slice_range(inner, bar + 1, inner.len);
    char kind = at(target, 0);
    if (kind == '\0' || strchr("@#!", kind) == NULL) {
        bool stays = label.len == 0 && !is_address(target);
        buf_str(out, stays ? "<" : "");
        put_link(out, target, label);
        buf_str(out, stays ? ">" : "");
        return;
    }
    target = slice_range(target, 1, find(target, '^'));
    if (label.len == 0) label = target;
    if (!slice_equal(target, slice_str("date")) && strchr("@#", at(label, 0)) == NULL)
        buf_str(out, kind == '#' ? "#" : "@");
    put_name(out, label);
}

/* ---- mrkdwn ---- */

/* Signs that begin and end something. */
static const struct {
    const char *begin, *end;
    const char *ours; /* What both are here; NULL: it is written as a whole. */
} SIGNS[] = {
    {"```", "```", NULL}, {"`", "`", NULL}, {"<", ">", NULL}, {"*", "*", "**"}, {"~", "~", "~~"}};
enum { FENCE, CODE, REFERENCE, SIGNS_COUNT = ARRAY_COUNT(SIGNS) };

struct mrkdwn {
    struct buf *out;
    struct slice text;
    size_t ends[SIGNS_COUNT];   /* Of the mark that is open; 0: none is. */
    size_t barren[SIGNS_COUNT]; /* No end comes before: so each text is searched once. */
};

static bool is_word(char c)
{
    return (c & 0x80) != 0 || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
}

/* Marks stand around words, not within them. */
static bool may_begin(struct slice text, size_t i)
{
    return (i == 0 || !is_word(at(text, i - 1))) && strchr(" \n", at(text, i + 1)) == NULL;
}

static bool may_end(struct slice text, size_t from, size_t i)
{
    return i > from && at(text, i - 1) != ' ' && !is_word(at(text, i + 1));
}

/* Where it ends what sign k begins at i; 0: it begins nothing. Only code has several lines. */
static size_t end_of(struct mrkdwn *m, size_t k, size_t i)
{
    const char *end = SIGNS[k].end;
    size_t from = i + strlen(SIGNS[k].begin), at_end = from;
    if (i < m->barren[k] || (SIGNS[k].ours != NULL && !may_begin(m->text, i))) return 0;
    for (; at_end < m->text.len && (k == FENCE || at(m->text, at_end) != '\n'); at_end++)
        if (at_end <= m->text.len && slice_starts(slice_from(m->text, at_end), end) &&
            at_end > from && (SIGNS[k].ours == NULL || may_end(m->text, from, at_end)))
            return at_end;
    m->barren[k] = at_end;
    return 0;
}

/* Code stands in lines of its own here. */
static void put_code(struct buf *out, struct slice code)
{
    put_line(out);
    buf_str(out, "```\n");
    put_plain(out, at(code, 0) == '\n' ? slice_range(code, 1, code.len) : code);
    put_line(out);
    buf_str(out, "```\n");
}

/* Write what sign k begins at i, or ends; where it goes on. i: neither. */
static size_t put_sign(struct mrkdwn *m, size_t k, size_t i)
{
    bool closes = m->ends[k] == i && i > 0, open = m->ends[k] > i;
    size_t end = closes || open ? 0 : end_of(m, k, i), behind = end + strlen(SIGNS[k].end);
    struct slice inner = slice_range(m->text, i + strlen(SIGNS[k].begin), end);
    if (end == 0 && !closes) return i;
    if (SIGNS[k].ours != NULL) {
        buf_str(m->out, SIGNS[k].ours);
        m->ends[k] = end;
        return i + 1;
    }
    if (k == FENCE) put_code(m->out, inner);
    if (k == CODE) put_plain(m->out, slice_range(m->text, i, behind));
    if (k == REFERENCE) put_reference(m->out, inner);
    return k == FENCE && at(m->text, behind) == '\n' ? behind + 1 : behind;
}

static void put_mrkdwn(struct buf *out, struct slice text)
{
    struct mrkdwn m = {.out = out, .text = text};
    for (size_t i = 0; i < text.len;) {
        size_t next = i;
        for (size_t k = 0; k < SIGNS_COUNT && next == i; k++)
            if (slice_starts(slice_from(text, i), SIGNS[k].begin)) next = put_sign(&m, k, i);
        i = next > i ? next : i + put_char(out, text, i);
    }
}

/* ---- the parts of a message ---- */

/* {type, text}, or the text alone. */
static void put_text(struct buf *out, const json_t *text)
{
    if (json_is_string(text))
        put_mrkdwn(out, json_slice(text));
    else if (slice_equal(json_member_slice(text, "type"), slice_str("plain_text")))
        put_plain(out, json_member_slice(text, "text"));
    else
        put_mrkdwn(out, json_member_slice(text, "text"));
}

/* In bold, and a link if there is an address. */
static void put_title(struct buf *out, struct slice title, struct slice url)
{
    if (title.len == 0) return;
    buf_str(out, "**");
    if (url.len > 0)
        put_link(out, url, title);
    else
        put_name(out, title);
    buf_str(out, "**");
}

/* One that leads somewhere; others mean nothing here. first: in a line of its own. */
static void put_button(struct buf *out, const json_t *button, bool first)
{
    const json_t *text = json_object_get(button, "text");
    struct slice url = json_member_slice(button, "url");
    if (!is_address(url)) return;
    if (first)
        put_line(out);
    else
        buf_str(out, " \u00b7 ");
    put_link(
        out, url,
        json_is_object(text) ? json_member_slice(text, "text") : json_member_slice(button, "text"));
}

static void put_buttons(struct buf *out, const json_t *buttons)
{
    size_t i, from = out->len;
    const json_t *button;
    json_array_foreach(buttons, i, button) put_button(out, button, out->len == from);
}

static void put_texts(struct buf *out, const json_t *texts, const char *between)
{
    size_t i, from = out->len;
    const json_t *text;
    json_array_foreach(texts, i, text)
    {
        if (out->len > from) buf_str(out, between);
        put_text(out, text);
    }
}

static void put_block(struct buf *out, const json_t *block)
{
    struct slice type = json_member_slice(block, "type");
    put_line(out);
    if (slice_equal(type, slice_str("header"))) {
        put_title(out, json_member_slice(json_object_get(block, "text"), "text"),
                  (struct slice){"", 0});
    } else if (slice_equal(type, slice_str("section"))) {
        put_text(out, json_object_get(block, "text"));
        put_line(out);
        put_texts(out, json_object_get(block, "fields"), "\n");
        put_button(out, json_object_get(block, "accessory"), true);
    } else if (slice_equal(type, slice_str("context"))) {
        put_texts(out, json_object_get(block, "elements"), " ");
    } else if (slice_equal(type, slice_str("actions"))) {
        put_buttons(out, json_object_get(block, "elements"));
    }
}

static void put_blocks(struct buf *out, const json_t *blocks)
{
    size_t i;
    const json_t *block;
    json_array_foreach(blocks, i, block) put_block(out, block);
}

/* A bar beside an attachment says how bad it is. */
static const char *dot_of(struct slice color)
{
    static const char RED[] = "\U0001f534 ", YELLOW[] = "\U0001f7e1 ", GREEN[] = "\U0001f7e2 ";
    char digits[7];
    if (slice_equal(color, slice_str("danger"))) return RED;
    if (slice_equal(color, slice_str("warning"))) return YELLOW;
    if (slice_equal(color, slice_str("good"))) return GREEN;
    if (color.len != 7 || at(color, 0) != '#') return "";
    memcpy(digits, (const char *)color.data + 1, 6);
    digits[6] = '\0';
    unsigned long rgb = strtoul(digits, NULL, 16), r = rgb >> 16, g = rgb >> 8 & 255, b = rgb & 255;
    if (r > 2 * b && g > 2 * b && 2 * g > r) return YELLOW;
    if (r > 2 * g && r > 2 * b) return RED;
    return g > r && g > b ? GREEN : "";
}

static void put_fields(struct buf *out, const json_t *fields)
{
    size_t i;
    const json_t *field;
    json_array_foreach(fields, i, field)
    {
        const json_t *value = json_object_get(field, "value");
        char *number = json_is_number(value) ? json_dumps(value, JSON_ENCODE_ANY) : NULL;
        put_line(out);
        put_title(out, json_member_slice(field, "title"), (struct slice){"", 0});
        buf_str(out, json_member_slice(field, "title").len > 0 ? ": " : "");
        put_mrkdwn(out, number != NULL ? slice_str(number) : json_member_slice(field, "value"));
        free(number);
    }
}

static void put_attachment(struct buf *out, const json_t *attachment)
{
    put_line(out);
    put_mrkdwn(out, json_member_slice(attachment, "pretext"));
    put_line(out);
    size_t from = out->len;
    buf_str(out, dot_of(json_member_slice(attachment, "color")));
    size_t dotted = out->len;
    put_title(out, json_member_slice(attachment, "title"),
              json_member_slice(attachment, "title_link"));
    if (out->len > dotted) put_line(out);
    put_mrkdwn(out, json_member_slice(attachment, "text"));
    put_fields(out, json_object_get(attachment, "fields"));
    put_blocks(out, json_object_get(attachment, "blocks"));
    put_buttons(out, json_object_get(attachment, "actions"));
    if (out->len == dotted) put_plain(out, json_member_slice(attachment, "fallback"));
    if (out->len == dotted) out->len = from;
}

/* ---- the whole ---- */

static void cut(struct buf *text)
{
    static const char MORE[] = " \u2026";
    if (text->len > SLACK_TEXT_BYTES_MAX) {
        text->len = SLACK_TEXT_BYTES_MAX - strlen(MORE);
        text->len = utf8_valid_bytes(buf_bytes(text));
        buf_str(text, MORE);
    }
    while (text->len > 0 && text->data[text->len - 1] <= ' ')
        text->len--;
}

static json_t *payload_of(struct slice body)
{
    struct buf name = {0}, value = {0};
    json_t *tree = NULL;
    size_t i = 0;
    while (i < body.len && at(body, i) != '\0' && strchr(" \t\r\n", at(body, i)) != NULL)
        i++;
    if (at(body, i) == '{') return json_loadb(body.data, body.len, 0, NULL);
    while (tree == NULL && http_query_next(&body, &name, &value)) {
        if (slice_equal(buf_bytes(&name), slice_str("payload")))
            tree = json_loadb((const char *)value.data, value.len, 0, NULL);
        name.len = value.len = 0;
    }
    buf_free(&name);
    buf_free(&value);
    return tree;
}

int slack_read(struct slice body, struct slack_message *out)
{
    json_t *tree = payload_of(body);
    struct slack_message message = {.text = {0}};
    size_t i;
    const json_t *attachment;
    if (!json_is_object(tree)) {
        json_decref(tree);
        return ERR_CORRUPT;
    }
    put_blocks(&message.text, json_object_get(tree, "blocks")); /* Their text stands for them. */
    if (message.text.len == 0) put_mrkdwn(&message.text, json_member_slice(tree, "text"));
    json_array_foreach(json_object_get(tree, "attachments"), i, attachment)
        put_attachment(&message.text, attachment);
    cut(&message.text);
    put_name(&message.name, json_member_slice(tree, "username"));
    if (message.name.len > SLACK_NAME_BYTES_MAX) {
        message.name.len = SLACK_NAME_BYTES_MAX;
        message.name.len = utf8_valid_bytes(buf_bytes(&message.name));
    }
    message.all = slice_equal(json_member_slice(tree, "response_type"), slice_str("in_channel"));
    json_decref(tree);
    if (message.text.len > 0) {
        *out = message;
        return 0;
    }
    buf_free(&message.text);
    buf_free(&message.name);
    return ERR_NOT_FOUND;
}

void slack_plain(struct slice text, struct slack_message *out)
{
    *out = (struct slack_message){.text = {0}};
    text.len = utf8_valid_bytes(text);
    for (size_t i = 0; i < text.len;)
        i += put_char(&out->text, text, i);
    cut(&out->text);
}

void slack_free(void *data)
{
    struct slack_message *message = data;
    buf_free(&message->text);
    buf_free(&message->name);
}
