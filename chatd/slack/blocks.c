/* chatd/slack/blocks.c -- converts Slack's Block Kit blocks, and the elements in them.
 *
 * Parley has no interactive buttons or menus, so their labels are shown in brackets, which
 * preserves content such as the options of a poll. Images become links. */
#include <stdio.h>

#include "chatd/slack/convert_impl.h"

/* Return the text of a value that is either a Block Kit text object or a plain JSON string. */
static struct slice text_of(const json_t *text)
{
    return json_is_object(text) ? json_member_slice(text, "text") : json_slice(text);
}

static struct slice member_text(const json_t *object, const char *key)
{
    return text_of(json_object_get(object, key));
}

void value_put(struct converter *c, const json_t *value, unsigned syntax)
{
    char number[32];
    if (has_type(value, "mrkdwn")) syntax = TEXT_MRKDWN;
    if (json_is_true(json_object_get(value, "verbatim"))) syntax &= ~(unsigned)TEXT_NAMES;
    if (has_type(value, "raw_text") || has_type(value, "raw_number")) syntax = 0;
    if (has_type(value, "plain_text"))
        syntax = json_is_false(json_object_get(value, "emoji")) ? TEXT_ENTITIES : TEXT_PLAIN;
    if (json_is_object(value) && text_of(value).len == 0) value = json_object_get(value, "value");

    if (json_is_integer(value)) {
        snprintf(number, sizeof(number), "%" JSON_INTEGER_FORMAT, json_integer_value(value));
        doc_str(&c->doc, number);
    } else if (json_is_real(value)) {
        snprintf(number, sizeof(number), "%.16g", json_number_value(value));
        doc_str(&c->doc, number);
    } else if (json_is_boolean(value)) {
        doc_str(&c->doc, json_is_true(value) ? "true" : "false");
    } else {
        text_put(c, text_of(value), syntax, 0);
    }
}

/* ---- elements ---- */

static void put_image(struct converter *c, const json_t *image)
{
    struct slice url = either(json_member_slice(image, "image_url"),
                              json_member_slice(json_object_get(image, "slack_file"), "url"));
    text_link(c, has_scheme(url) ? url : slice_str(""), json_member_slice(image, "alt_text"),
              TEXT_PLAIN);
}

/* Append a button or a menu option. */
static void put_choice(struct converter *c, const json_t *choice, unsigned syntax)
{
    const json_t *description = json_object_get(choice, "description");
    struct slice url = json_member_slice(choice, "url");
    if (url.len > 0)
        text_link(c, url, either(member_text(choice, "text"), member_text(choice, "name")), syntax);
    else if (json_object_get(choice, "text") != NULL)
        value_put(c, json_object_get(choice, "text"), syntax);
    else
        /* Mattermost's buttons have their label in `name`. */
        text_put(c, member_text(choice, "name"), syntax, 0);
    if (text_of(description).len == 0) return;
    doc_str(&c->doc, " \u2013 ");
    value_put(c, description, syntax);
}

static void put_options(struct converter *c, const json_t *menu, size_t from)
{
    size_t i;
    const json_t *option;
    json_array_foreach(json_object_get(menu, "options"), i, option)
    {
        doc_separator(&c->doc, from, " / ");
        put_choice(c, option, TEXT_PLAIN);
    }
}

static void put_control(struct converter *c, const json_t *control)
{
    static const char *const VALUES[] = {"placeholder", "initial_date", "initial_time",
                                         "initial_value"};
    size_t i;
    const json_t *group;
    if (json_member_slice(control, "url").len > 0) {
        put_choice(c, control, TEXT_PLAIN);
        return;
    }
    doc_str(&c->doc, "[");
    size_t from = c->doc.text.len;
    put_choice(c, control, TEXT_PLAIN);
    for (i = 0; i < ARRAY_COUNT(VALUES); i++) {
        if (member_text(control, VALUES[i]).len == 0) continue;
        doc_separator(&c->doc, from, " / ");
        value_put(c, json_object_get(control, VALUES[i]), TEXT_PLAIN);
    }
    put_options(c, control, from);
    json_array_foreach(json_object_get(control, "option_groups"), i, group)
        put_options(c, group, from);
    if (c->doc.text.len == from) doc_str(&c->doc, "\u2026");
    doc_str(&c->doc, "]");
}

static void put_element(struct converter *c, const json_t *element)
{
    if (!json_is_object(element) || has_type(element, "mrkdwn") || has_type(element, "plain_text"))
        value_put(c, element, TEXT_MRKDWN);
    else if (has_type(element, "image"))
        put_image(c, element);
    else if (has_type(element, "rich_text"))
        rich_text_put(c, element);
    else
        put_control(c, element);
}

void elements_put(struct converter *c, const json_t *elements, const char *separator)
{
    size_t i, from = c->doc.text.len;
    const json_t *element;
    json_array_foreach(elements, i, element)
    {
        doc_separator(&c->doc, from, separator);
        put_element(c, element);
    }
}

/* ---- blocks ---- */

static void put_title(struct converter *c, const json_t *title, struct slice url)
{
    size_t from = c->doc.text.len;
    if (url.len > 0)
        text_link(c, url, text_of(title), TEXT_PLAIN);
    else
        value_put(c, title, TEXT_PLAIN);
    doc_restyle(&c->doc, from, c->doc.text.len, DOC_BOLD);
    doc_newline(&c->doc);
}

/* Append a generic block. Most block types are only containers, with text and elements under the
 * keys in PARTS, and nested blocks under the keys in CHILDREN. */
static void put_layout(struct converter *c, const json_t *block)
{
    static const char *const PARTS[] = {"subtitle",    "label",   "text",    "body",
                                        "description", "details", "output",  "fields",
                                        "subtext",     "element", "sources", "hero_image",
                                        "accessory",   "actions", "hint"};
    static const char *const CHILDREN[] = {"elements", "child_blocks", "blocks", "tasks"};
    put_title(c, json_object_get(block, "title"), slice_str(""));
    for (size_t i = 0; i < ARRAY_COUNT(PARTS); i++) {
        const json_t *part = json_object_get(block, PARTS[i]);
        if (part == NULL) continue;
        doc_newline(&c->doc);
        if (json_is_array(part))
            elements_put(c, part, strcmp(PARTS[i], "fields") == 0 ? "\n" : " \u00b7 ");
        else
            put_element(c, part);
    }
    for (size_t i = 0; i < ARRAY_COUNT(CHILDREN); i++)
        blocks_put(c, json_object_get(block, CHILDREN[i]));
}

static void put_header(struct converter *c, const json_t *block)
{
    put_title(c, json_object_get(block, "text"), slice_str(""));
}

static void put_divider(struct converter *c, const json_t *block)
{
    (void)block;
    doc_blank_line(&c->doc);
}

static void put_context(struct converter *c, const json_t *block)
{
    elements_put(c, json_object_get(block, "elements"), " ");
}

static void put_actions(struct converter *c, const json_t *block)
{
    elements_put(c, json_object_get(block, "elements"), " \u00b7 ");
}

static void put_markdown(struct converter *c, const json_t *block)
{
    text_put(c, member_text(block, "text"), TEXT_MARKDOWN, 0);
}

static void put_image_block(struct converter *c, const json_t *block)
{
    if (!slice_equal(member_text(block, "title"), json_member_slice(block, "alt_text")))
        value_put(c, json_object_get(block, "title"), TEXT_PLAIN);
    doc_newline(&c->doc);
    put_image(c, block);
}

static void put_video(struct converter *c, const json_t *block)
{
    static const char *const LINES[] = {"description", "author_name", "provider_name"};
    struct slice url = json_member_slice(block, "video_url");
    put_title(c, json_object_get(block, "title"), json_member_slice(block, "title_url"));
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++) {
        value_put(c, json_object_get(block, LINES[i]), TEXT_PLAIN);
        doc_newline(&c->doc);
    }
    text_link(c, url, json_member_slice(block, "alt_text"), TEXT_PLAIN);
}

/* Append a file or call block. When an app sends one, it has only an id. In a Slack export, it also
 * has the name and URL. */
static void put_external(struct converter *c, const json_t *block)
{
    const json_t *file = json_object_get(block, "file");
    const json_t *call = json_object_get(json_object_get(block, "call"), "v1");
    struct slice url =
        either(json_member_slice(file, "external_url"),
               either(json_member_slice(file, "permalink"), json_member_slice(call, "join_url")));
    struct slice name =
        either(json_member_slice(file, "title"),
               either(json_member_slice(file, "name"), json_member_slice(call, "name")));
    if (url.len == 0) c->needs_fallback = true;
    text_link(c, url, either(name, json_member_slice(block, "external_id")), TEXT_PLAIN);
}

/* Append a table as one line of text per row. A code block would keep the columns aligned, but
 * would lose the links in the cells. */
static void put_table(struct converter *c, const json_t *block)
{
    size_t i, k;
    const json_t *row, *cell;
    value_put(c, json_object_get(block, "caption"), TEXT_PLAIN);
    json_array_foreach(json_object_get(block, "rows"), i, row)
    {
        doc_newline(&c->doc);
        c->doc.one_line = true;
        json_array_foreach(row, k, cell)
        {
            if (k > 0) doc_str(&c->doc, " | ");
            size_t from = c->doc.text.len;
            if (has_type(cell, "rich_text"))
                rich_text_put(c, cell);
            else if (json_object_get(cell, "element") != NULL)
                put_element(c, json_object_get(cell, "element"));
            else
                value_put(c, cell, 0);
            if (i == 0) doc_restyle(&c->doc, from, c->doc.text.len, DOC_BOLD);
        }
        c->doc.one_line = false;
    }
}

static const struct {
    const char *type;
    void (*put)(struct converter *c, const json_t *block);
} BLOCKS[] = {
    {"rich_text", rich_text_put}, {"section", put_layout},    {"header", put_header},
    {"divider", put_divider},     {"context", put_context},   {"actions", put_actions},
    {"markdown", put_markdown},   {"image", put_image_block}, {"video", put_video},
    {"file", put_external},       {"call", put_external},     {"table", put_table},
    {"data_table", put_table},    {"input", put_layout},      {"context_actions", put_actions},
    {"alert", put_layout},        {"card", put_layout},       {"carousel", put_layout},
    {"container", put_layout},    {"plan", put_layout},       {"task_card", put_layout},
};

static void put_block(struct converter *c, const json_t *block)
{
    for (size_t i = 0; i < ARRAY_COUNT(BLOCKS); i++) {
        if (!has_type(block, BLOCKS[i].type)) continue;
        BLOCKS[i].put(c, block);
        return;
    }
    c->needs_fallback = true;
    put_layout(c, block);
}

void blocks_put(struct converter *c, const json_t *blocks)
{
    size_t i;
    const json_t *block;
    if (json_array_size(blocks) > 0 && c->nesting >= NESTING_MAX) {
        c->needs_fallback = true;
        return;
    }
    c->nesting++;
    json_array_foreach(blocks, i, block)
    {
        doc_newline(&c->doc);
        put_block(c, block);
    }
    c->nesting--;
}
