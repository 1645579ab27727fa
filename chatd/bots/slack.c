/* chatd/bots/slack.c -- see slack.h. */
#include "chatd/bots/slack.h"

#include <stdio.h>

#include "chatd/bots/payload.h"
#include "chatd/bots/slack_form.h"
#include "chatd/bots/slack_json.h"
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
    json_t *names; /* Display names by id; JSON null if unknown. */
    json_t *mentions, *typed_mentions;
};

static void add_mention(struct resolver *resolver, const struct slack_mention *mention,
                        const char *entry)
{
    json_t *list = mention->typed ? resolver->typed_mentions : resolver->mentions;
    /* User groups may take only the entries that users and broadcasts cannot need. */
    bool has_room = !starts_with(entry, MENTION_GROUP) || json_array_size(list) < USERS_MAX;
    if (mention->notifies && has_room && !json_contains(list, entry))
        json_array_append_new(list, json_string(entry));
}

/* Any plain @name might be a group's handle. Adding it is harmless, because `send` ignores unknown
 * handles. */
static void add_group(struct resolver *resolver, const struct slack_mention *mention)
{
    char entry[sizeof(MENTION_GROUP) + USER_GROUP_HANDLE_BYTES_MAX];
    size_t len = strlen(mention->id);
    if (!user_group_mentionable(slice_str(mention->id)) ||
        strchr("._-", mention->id[len - 1]) != NULL)
        return;
    snprintf(entry, sizeof(entry), MENTION_GROUP "%s", mention->id);
    add_mention(resolver, mention, entry);
}

/* Returns an empty string if the name is unknown, and NULL if there are too many ids. */
static const char *look_up(struct resolver *resolver, const char *id)
{
    if (json_object_get(resolver->names, id) == NULL) {
        if (json_object_size(resolver->names) == USERS_MAX) return NULL;
        struct buf found = {0};
        bool known =
            resolver->name_of != NULL && resolver->name_of(resolver->arg, slice_str(id), &found);
        json_object_set_new(resolver->names, id,
                            known && found.len > 0
                                ? json_stringn_nocheck((const char *)found.data, found.len)
                                : json_null());
        buf_free(&found);
    }
    return json_member_text(resolver->names, id);
}

static bool resolve(void *arg, const struct slack_mention *mention, struct buf *name)
{
    struct resolver *resolver = arg;
    const char *id = mention->id;
    if (mention->kind == SLACK_BROADCAST)
        add_mention(resolver, mention, strcmp(id, "here") == 0 ? "@online" : MENTION_ALL);
    if (mention->kind == SLACK_GROUP || mention->kind == SLACK_USERNAME)
        add_group(resolver, mention);
    bool is_user = mention->kind == SLACK_USER && id_valid(slice_str(id));
    bool is_channel =
        mention->kind == SLACK_CHANNEL && chat_parse(slice_str(id), NULL, NULL) == CHAT_GROUP;
    const char *known = is_user || is_channel ? look_up(resolver, id) : NULL;
    if (known == NULL) return false;
    if (is_user) add_mention(resolver, mention, id);
    if (known[0] != '\0') buf_printf(name, "%c%s", is_user ? '@' : '#', known);
    return known[0] != '\0';
}

/* Append the entries of `from` that are user groups, or else those that are not. */
static void merge_mentions(json_t *list, const json_t *from, bool groups, size_t count_max)
{
    for (size_t i = 0; i < json_array_size(from) && json_array_size(list) < count_max; i++) {
        json_t *entry = json_array_get(from, i);
        if (slice_starts(json_slice(entry), MENTION_GROUP) == groups &&
            !json_contains(list, json_string_value(entry)))
            json_array_append(list, entry);
    }
}

void slack_write_mentions(const struct slack_message *message, bool with_typed, struct buf *out)
{
    const json_t *typed = with_typed ? message->typed_mentions : NULL;
    json_t *list = json_array();
    merge_mentions(list, message->mentions, false, RECORD_TAGS_MAX);
    merge_mentions(list, typed, false, RECORD_TAGS_MAX);
    size_t count_max = json_array_size(list) + MENTIONED_GROUPS_MAX;
    if (count_max > RECORD_TAGS_MAX) count_max = RECORD_TAGS_MAX;
    merge_mentions(list, message->mentions, true, count_max);
    merge_mentions(list, typed, true, count_max);
    if (json_array_size(list) > 0) out_key_tree(out, "ment", list);
    json_decref(list);
}

static bool is_set(const json_t *flag)
{
    return json_is_true(flag) || json_is_text(flag, "true") || json_number_value(flag) != 0;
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
    const json_t *type = json_object_get(tree, "response_type");
    const json_t *replace = json_object_get(tree, "replace_original");
    struct slack_message message = {.mentions = resolver->mentions = json_array(),
                                    .typed_mentions = resolver->typed_mentions = json_array(),
                                    .links_names = is_set(link_names),
                                    .all = json_is_text(type, "in_channel"),
                                    .replaces = is_set(replace),
                                    .deletes = is_set(json_object_get(tree, "delete_original")),
                                    .is_bare = type == NULL && replace == NULL};
    resolver->names = json_object();
    slack_convert(&options, tree, &message.text);
    slack_name(json_member_slice(tree, "username"), SLACK_NAME_BYTES_MAX, &message.name);
    json_decref(resolver->names);
    return message;
}

void slack_unquote(json_t *tree, bool *incomplete)
{
    static const char *const FIELDS[] = {"blocks", "attachments", "metadata", "files"};
    for (size_t i = 0; i < ARRAY_COUNT(FIELDS); i++) {
        struct slice text = json_member_slice(tree, FIELDS[i]);
        if (text.len == 0) continue;
        struct buf wrapped = {0};
        bool cut = false;
        buf_append(&wrapped, slice_str("{\"value\":"));
        buf_append(&wrapped, text);
        buf_u8(&wrapped, '}');
        json_t *parsed = payload_parse(buf_bytes(&wrapped), slice_str(""), &cut);
        json_t *value = json_object_get(parsed, "value");
        if (json_is_array(value) || json_is_object(value)) json_object_set(tree, FIELDS[i], value);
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

int slack_read_tree(json_t *tree, bool incomplete, const struct slack_reader *reader,
                    struct slack_message *out)
{
    struct slack_controls controls = {0};
    slack_unquote(tree, &incomplete);
    expand_markdown_text(tree);
    json_t *form = slack_form_of(tree);
    if (reader->clickable) controls_extract(form, tree, &controls);
    struct slack_message message =
        convert(tree, incomplete,
                &(struct resolver){.name_of = reader->name_of,
                                   .arg = reader->arg,
                                   .markdown = reader->markdown,
                                   .bytes_max = controls.actions == NULL ? reader->bytes_max : 0});
    controls_place(&controls, &message.text);
    message.controls = controls;
    /* A webhook's request may wait for long, so it must not keep a large tree. */
    message.form = reader->keeps_form ? json_incref(form) : NULL;
    json_decref(form);
    out->deletes = message.deletes;
    if (message.text.len == 0) {
        slack_free(&message);
        return ERR_NOT_FOUND;
    }
    *out = message;
    return 0;
}

int slack_read_with(struct slice body, struct slice type, const struct slack_reader *reader,
                    struct slack_message *out)
{
    bool incomplete = false;
    json_t *tree = payload_parse(body, type, &incomplete);
    int err = tree == NULL ? ERR_CORRUPT : slack_read_tree(tree, incomplete, reader, out);
    json_decref(tree);
    return err;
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
    json_decref(message->typed_mentions);
    json_decref(message->form);
    message->mentions = message->typed_mentions = message->form = NULL;
}
