/* chatd/bots/slack.c -- see slack.h. */
#include "chatd/bots/slack.h"

#include <stdio.h>

#include "chatd/bots/payload.h"
#include "chatd/db/user_groups.h"
#include "chatd/proto/charset.h"
#include "chatd/proto/ids.h"
#include "chatd/proto/json.h"
#include "chatd/slack/convert.h"

/* The most users that a message may mention. The `ment` field of `send` holds 64 entries, and two
 * are reserved for @all and @here. */
enum { USERS_MAX = 62 };

struct resolver {
    slack_name_fn name_of; /* May be NULL. */
    void *arg;
    bool markdown;
    size_t bytes_max;
    json_t *names; /* Display names by user id; JSON null if unknown. */
    json_t *mentions;
    json_t *groups; /* The mentions that may refer to user groups, formatted for `ment`. */
};

static void add_mention(struct resolver *resolver, const char *id)
{
    if (resolver->mentions == NULL) resolver->mentions = json_array();
    if (!json_contains(resolver->mentions, id))
        json_array_append_new(resolver->mentions, json_string(id));
}

/* Add a possible user group mention. Any plain @name might be a group's handle. Adding it is
 * harmless, because `send` ignores unknown handles. Explicit group mentions go to the front of the
 * list, so that plain names are dropped first at the limit. */
static void add_group(struct resolver *resolver, const struct slack_mention *mention)
{
    char entry[sizeof(MENTION_GROUP) + USER_GROUP_HANDLE_BYTES_MAX];
    bool typed = mention->kind == SLACK_USERNAME;
    size_t len = strlen(mention->id);
    if (!user_group_mentionable(slice_str(mention->id)) ||
        strchr("._-", mention->id[len - 1]) != NULL)
        return;
    snprintf(entry, sizeof(entry), MENTION_GROUP "%s", mention->id);
    if (json_contains(resolver->groups, entry)) return;
    json_array_insert_new(resolver->groups, typed ? json_array_size(resolver->groups) : 0,
                          json_string(entry));
    json_array_remove(resolver->groups, MENTIONED_GROUPS_MAX);
}

static bool resolve(void *arg, const struct slack_mention *mention, struct buf *name)
{
    struct resolver *resolver = arg;
    const char *id = mention->id;
    if (mention->kind == SLACK_BROADCAST && mention->notifies)
        add_mention(resolver, strcmp(id, "here") == 0 ? "@online" : MENTION_ALL);
    if ((mention->kind == SLACK_GROUP || mention->kind == SLACK_USERNAME) && mention->notifies)
        add_group(resolver, mention);
    if (mention->kind != SLACK_USER || !id_valid(slice_str(id))) return false;

    if (json_object_get(resolver->names, id) == NULL) {
        if (json_object_size(resolver->names) == USERS_MAX) return false;
        struct buf found = {0};
        bool known =
            resolver->name_of != NULL && resolver->name_of(resolver->arg, slice_str(id), &found);
        json_object_set_new(resolver->names, id,
                            known && found.len > 0
                                ? json_stringn_nocheck((const char *)found.data, found.len)
                                : json_null());
        buf_free(&found);
    }
    if (mention->notifies) add_mention(resolver, id);
    const char *known = json_member_text(resolver->names, id);
    if (known[0] != '\0') buf_printf(name, "@%s", known);
    return known[0] != '\0';
}

static struct slack_message convert(const json_t *tree, bool incomplete, struct resolver *resolver)
{
    const json_t *link_names = json_object_get(tree, "link_names");
    bool typed_names_off = json_is_false(link_names) ||
                           (json_is_number(link_names) && json_number_value(link_names) == 0);
    struct slack_options options = {.resolve = resolve,
                                    .arg = resolver,
                                    .bare_mentions = !typed_names_off,
                                    .incomplete = incomplete,
                                    .markdown = resolver->markdown,
                                    .bytes_max = resolver->bytes_max ?: SLACK_TEXT_BYTES_MAX};
    struct slack_message message = {
        .all = json_is_text(json_object_get(tree, "response_type"), "in_channel")};
    resolver->names = json_object();
    resolver->groups = json_array();
    slack_convert(&options, tree, &message.text);
    slack_name(json_member_slice(tree, "username"), SLACK_NAME_BYTES_MAX, &message.name);
    for (size_t i = 0; i < json_array_size(resolver->groups); i++)
        if (json_array_size(resolver->mentions) < RECORD_TAGS_MAX)
            add_mention(resolver, json_string_value(json_array_get(resolver->groups, i)));
    json_decref(resolver->groups);
    message.mentions = resolver->mentions;
    json_decref(resolver->names);
    return message;
}

/* Slack also accepts these arrays as JSON strings, because a form cannot hold an array. */
static void parse_quoted_lists(json_t *tree, bool *incomplete)
{
    static const char *const FIELDS[] = {"blocks", "attachments"};
    for (size_t i = 0; i < ARRAY_COUNT(FIELDS); i++) {
        struct slice text = json_member_slice(tree, FIELDS[i]);
        if (text.len == 0) continue;
        struct buf wrapped = {0};
        bool cut = false;
        buf_append(&wrapped, slice_str("{\"list\":"));
        buf_append(&wrapped, text);
        buf_u8(&wrapped, '}');
        json_t *parsed = payload_parse(buf_bytes(&wrapped), slice_str(""), &cut);
        json_t *list = json_object_get(parsed, "list");
        if (json_is_array(list)) json_object_set(tree, FIELDS[i], list);
        *incomplete |= cut;
        json_decref(parsed);
        buf_free(&wrapped);
    }
}

/* `markdown_text` is short for one Markdown block. */
static void expand_markdown_text(json_t *tree)
{
    json_t *text = json_object_get(tree, "markdown_text");
    if (json_string_length(text) > 0 && json_object_get(tree, "blocks") == NULL &&
        json_member_slice(tree, "text").len == 0)
        json_object_set_new(tree, "blocks",
                            json_pack("[{s:s,s:O}]", "type", "markdown", "text", text));
}

static bool is_set(const json_t *flag)
{
    return json_is_true(flag) || json_is_text(flag, "true");
}

int slack_read_with(struct slice body, struct slice type, const struct slack_reader *reader,
                    struct slack_message *out)
{
    struct slack_controls controls = {0};
    bool incomplete = false;
    json_t *tree = payload_parse(body, type, &incomplete);
    if (tree == NULL) return ERR_CORRUPT;
    parse_quoted_lists(tree, &incomplete);
    expand_markdown_text(tree);
    if (reader->clickable) controls_extract(tree, &controls);
    struct slack_message message = convert(tree, incomplete,
                                           &(struct resolver){.name_of = reader->name_of,
                                                              .arg = reader->arg,
                                                              .markdown = reader->markdown,
                                                              .bytes_max = reader->bytes_max});
    controls_place(&controls, &message.text);
    message.controls = controls;
    const json_t *replace = json_object_get(tree, "replace_original");
    message.replaces =
        replace != NULL ? is_set(replace) : json_object_get(tree, "response_type") == NULL;
    out->deletes = message.deletes = is_set(json_object_get(tree, "delete_original"));
    json_decref(tree);
    if (message.text.len == 0) {
        slack_free(&message);
        return ERR_NOT_FOUND;
    }
    *out = message;
    return 0;
}

int slack_read(struct slice body, struct slice type, struct slack_message *out)
{
    return slack_read_with(body, type, &(struct slack_reader){0}, out);
}

void slack_plain(struct slice body, struct slice type, bool markdown, struct slack_message *out)
{
    struct buf utf8 = {0};
    (void)charset_decode(body, charset_declared(body, type, CHARSET_UTF8), &utf8);
    if (markdown) {
        *out = (struct slack_message){.all = false};
        markdown_convert(buf_bytes(&utf8), SLACK_TEXT_BYTES_MAX, &out->text);
    } else {
        json_t *tree = json_pack("{s:s%}", "text", utf8.len > 0 ? (char *)utf8.data : "", utf8.len);
        *out = convert(tree, false, &(struct resolver){0});
        json_decref(tree);
    }
    buf_free(&utf8);
}

void slack_free(void *data)
{
    struct slack_message *message = data;
    buf_free(&message->text);
    buf_free(&message->name);
    controls_free(&message->controls);
    json_decref(message->mentions);
    message->mentions = NULL;
}
