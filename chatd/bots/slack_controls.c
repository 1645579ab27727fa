/* chatd/bots/slack_controls.c -- see slack_controls.h. */
#include "chatd/bots/slack_controls.h"

#include <stdio.h>

#include "chatd/bots/slack_json.h"
#include "chatd/proto/json.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/convert.h"

enum { LABEL_BYTES_MAX = 1200, ID_PART_BYTES_MAX = 255 };

struct extraction {
    struct slack_controls *controls;
    unsigned ids_count, lines_count;
    struct buf original; /* The form as JSON, before any id was added. */
};

static bool is_type(const json_t *object, const char *type)
{
    return json_is_text(json_object_get(object, "type"), type);
}

static void note_unsupported(struct slack_controls *controls, const char *name)
{
    if (controls->unsupported[0] != '\0') return;
    size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz_");
    snprintf(controls->unsupported, sizeof(controls->unsupported), "%.*s",
             len > 0 ? (int)len : INT32_MAX, len > 0 ? name : "unknown");
}

/* The text of a Block Kit text object, with its emoji and entities decoded. */
static json_t *label_of(const json_t *text, const char *otherwise)
{
    struct buf label = {0};
    slack_name(json_member_slice(text, "text"), LABEL_BYTES_MAX, &label);
    json_t *string = label.len > 0 ? json_stringn_nocheck((const char *)label.data, label.len)
                                   : json_string(otherwise);
    buf_free(&label);
    return string;
}

static json_t *choice_of(struct slack_controls *controls, const json_t *from, const char *label_key)
{
    controls->too_large |= json_member_slice(from, "value").len > ACTION_VALUE_BYTES_MAX;
    return json_pack("{s:o, s:s}", "label", label_of(json_object_get(from, label_key), "\u2026"),
                     "value", json_member_text(from, "value"));
}

static void add_options(struct slack_controls *controls, const json_t *menu, json_t *options)
{
    size_t i;
    const json_t *option;
    json_array_foreach(json_object_get(menu, "options"), i, option)
    {
        if (json_object_get(option, "url") != NULL) note_unsupported(controls, "option_url");
        json_array_append_new(options, choice_of(controls, option, "text"));
    }
}

/* Like Slack, make up an id if the app gave none. An update may still have earlier such ids. */
static const char *ensure_id(struct extraction *x, json_t *object, const char *key)
{
    while (json_member_slice(object, key).len == 0) {
        char id[32];
        size_t len = (size_t)snprintf(id, sizeof(id), "_id\":\"auto%u\"", ++x->ids_count);
        x->controls->too_large |= x->ids_count > 4 * ACTIONS_MAX;
        if (x->controls->too_large || memmem(x->original.data, x->original.len, id, len) == NULL)
            json_object_set_new(object, key, json_sprintf("auto%u", x->ids_count));
    }
    x->controls->too_large |= json_member_slice(object, key).len > ID_PART_BYTES_MAX;
    return json_member_text(object, key);
}

/* Add the element to the actions if it is a control that Parley has. */
static bool take_control(struct extraction *x, json_t *block, json_t *element)
{
    struct slack_controls *controls = x->controls;
    bool is_menu = is_type(element, "static_select") || is_type(element, "overflow");
    bool is_link = is_type(element, "button") && json_member_slice(element, "url").len > 0;
    if (!json_is_object(element) || is_link || is_type(element, "image")) return false;
    if (!is_menu && !is_type(element, "button")) {
        note_unsupported(controls, json_member_text(element, "type"));
        return false;
    }
    size_t i, count = json_array_size(controls->actions);
    controls->too_large |= count == ACTIONS_MAX;
    if (controls->too_large) return false;
    const char *block_id = ensure_id(x, block, "block_id");
    const char *action_id = ensure_id(x, element, "action_id");
    json_t *action = choice_of(controls, element, is_menu ? "placeholder" : "text");
    json_object_set_new(action, "id", json_sprintf("%s/%s", block_id, action_id));
    if (is_type(element, "static_select"))
        json_object_set_new(
            action, "selected",
            json_string(json_member_text(json_object_get(element, "initial_option"), "value")));
    json_object_set_new(action, "line", json_integer(x->lines_count)); /* Until controls_place. */
    json_object_set(action, "style", json_object_get(element, "style"));
    const json_t *group, *confirm = json_object_get(element, "confirm");
    if (json_is_object(confirm))
        json_object_set_new(action, "confirm", label_of(json_object_get(confirm, "text"), "?"));
    if (is_menu) {
        json_t *options = json_array();
        add_options(controls, element, options);
        json_array_foreach(json_object_get(element, "option_groups"), i, group)
            add_options(controls, group, options);
        json_object_set_new(action, "options", options);
    }
    json_array_append_new(controls->actions, action);
    return true;
}

/* A block that shows the marker, and the labels of the actions from index `from` on. */
static json_t *label_block(const struct slack_controls *controls, size_t from)
{
    struct buf line = {0};
    buf_str(&line, controls->marker);
    for (size_t i = from; i < json_array_size(controls->actions); i++) {
        const json_t *action = json_array_get(controls->actions, i);
        const json_t *options = json_object_get(action, "options");
        buf_printf(&line, " [%s", json_member_text(action, "label"));
        for (size_t k = 0; k < json_array_size(options); k++)
            buf_printf(&line, " / %s", json_member_text(json_array_get(options, k), "label"));
        buf_u8(&line, ']');
    }
    json_t *block = json_pack("{s:s, s:{s:s, s:s%}}", "type", "section", "text", "type",
                              "plain_text", "text", line.data, line.len);
    buf_free(&line);
    return block;
}

/* Append to `out` a copy of the block without its controls, and then a block with their labels. */
static void split_block(struct extraction *x, json_t *block, json_t *out)
{
    json_t *element, *copy = json_copy(block);
    size_t i, before = json_array_size(x->controls->actions);
    if (is_type(block, "input") || is_type(block, "context_actions") ||
        json_object_get(block, "actions") != NULL)
        note_unsupported(x->controls, json_member_text(block, "type"));
    if (take_control(x, block, json_object_get(block, "accessory")))
        json_object_del(copy, "accessory");
    if (is_type(block, "actions")) {
        json_t *rest = json_array();
        json_array_foreach(json_object_get(block, "elements"), i, element)
        {
            if (!take_control(x, block, element)) json_array_append(rest, element);
        }
        json_object_set_new(copy, "elements", rest);
    }
    json_array_append_new(out, copy);
    if (json_array_size(x->controls->actions) == before) return;
    json_array_append_new(out, label_block(x->controls, before));
    x->lines_count++;
}

/* `original` keeps the app's blocks, and `copy` gets those to convert. */
static void split_blocks(struct extraction *x, json_t *original, json_t *copy)
{
    size_t i;
    json_t *block, *blocks = json_array();
    json_array_foreach(json_object_get(original, "blocks"), i, block) split_block(x, block, blocks);
    json_object_set_new(copy, "blocks", blocks);
}

void controls_extract(json_t *form, json_t *message, struct slack_controls *controls)
{
    struct extraction x = {.controls = controls};
    char secret[SECRET_BYTES + 1], hash[SECRET_HASH_BYTES + 1];
    size_t i;
    json_t *attachment, *attachments = json_array();
    secret_make(secret);
    secret_hash(slice_str(secret), hash);
    snprintf(controls->marker, sizeof(controls->marker), "x%.15s", hash);
    controls->actions = json_array();
    out_tree(&x.original, form);
    split_blocks(&x, form, message);
    json_array_foreach(json_object_get(form, "attachments"), i, attachment)
    {
        json_t *copy = json_copy(attachment);
        const json_t *legacy = json_object_get(attachment, "actions");
        for (size_t k = 0; k < json_array_size(legacy); k++)
            if (json_object_get(json_array_get(legacy, k), "url") == NULL)
                note_unsupported(controls, "legacy_attachment_actions");
        if (json_object_get(attachment, "blocks") != NULL) split_blocks(&x, attachment, copy);
        json_array_append_new(attachments, copy);
    }
    json_object_set_new(message, "attachments", attachments);
    buf_free(&x.original);
    if (json_array_size(controls->actions) == 0) controls_free(controls);
}

void controls_place(struct slack_controls *controls, struct buf *text)
{
    size_t count = json_array_size(controls->actions), placed = 0, kept = 0;
    size_t marker_bytes = strlen(controls->marker);
    json_int_t line = 0, markers_count = 0;
    if (count == 0) return;
    for (size_t at = 0; at < text->len; at++) {
        if (!slice_starts(slice_from(buf_bytes(text), at), controls->marker)) {
            line += text->data[at] == '\n';
            text->data[kept++] = text->data[at];
            continue;
        }
        at += marker_bytes; /* The loop then skips the space after the marker. */
        for (; placed < count; placed++) {
            json_t *number = json_object_get(json_array_get(controls->actions, placed), "line");
            if (json_integer_value(number) != markers_count) break;
            json_integer_set(number, line);
        }
        markers_count++;
    }
    text->len = kept;
    controls->too_large |= placed < count;
}

static json_t *copy_if_named(const json_t *block, json_t *element, struct slice id)
{
    struct slice rest;
    if (!slice_after(id, json_member_text(block, "block_id"), &rest) ||
        !slice_after(rest, "/", &rest) || rest.len == 0 ||
        !slice_equal(rest, json_member_slice(element, "action_id")))
        return NULL;
    json_t *copy = json_copy(element);
    json_object_set(copy, "block_id", json_object_get(block, "block_id"));
    return copy;
}

static json_t *find_in_blocks(const json_t *parent, struct slice id)
{
    const json_t *blocks = json_object_get(parent, "blocks");
    json_t *found = NULL;
    for (size_t i = 0; found == NULL && i < json_array_size(blocks); i++) {
        const json_t *block = json_array_get(blocks, i);
        const json_t *elements = json_object_get(block, "elements");
        found = copy_if_named(block, json_object_get(block, "accessory"), id);
        for (size_t k = 0; found == NULL && k < json_array_size(elements); k++)
            found = copy_if_named(block, json_array_get(elements, k), id);
    }
    return found;
}

json_t *controls_find(const json_t *form, struct slice id)
{
    const json_t *attachments = json_object_get(form, "attachments");
    json_t *found = find_in_blocks(form, id);
    for (size_t i = 0; found == NULL && i < json_array_size(attachments); i++)
        found = find_in_blocks(json_array_get(attachments, i), id);
    return found;
}

void controls_free(struct slack_controls *controls)
{
    json_decref(controls->actions);
    controls->actions = NULL;
}
