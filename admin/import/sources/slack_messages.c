/* admin/import/sources/slack_messages.c -- see slack_messages.h.
 *
 * Each message is staged with its Slack timestamp, `ts`, as its key. */
#include "admin/import/sources/slack_messages.h"

#include <stdlib.h>

#include "admin/import/owners.h"
#include "admin/import/source.h"
#include "admin/import/sources/markup.h"
#include "chatd/proto/json.h"
#include "chatd/slack/emoji.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

enum { TS_BYTES_MAX = 32 };

static bool has_subtype(const json_t *message, const char *subtype)
{
    return json_is_text(json_object_get(message, "subtype"), subtype);
}

/* Convert a Slack timestamp such as "1700000000.123456" to milliseconds. Returns 0 if it is
 * invalid. */
static int64_t time_of(const char *ts)
{
    char *end;
    int64_t ms = strspn(ts, "0123456789") > 12 ? 0 : strtoll(ts, &end, 10);
    if (ms <= 0 || ts[0] < '0' || (*end != '.' && *end != '\0')) return 0;
    if (*end == '.') end++;
    for (int i = 0; i < 3; i++)
        ms = 10 * ms + (*end >= '0' && *end <= '9' ? *end++ - '0' : 0);
    return strlen(ts) > TS_BYTES_MAX ? 0 : ms;
}

/* ---- files ---- */

static bool is_external(const json_t *file)
{
    return is_true(file, "is_external") || json_is_text(json_object_get(file, "mode"), "external");
}

/* Append a link to an external file (Google Drive, Dropbox and so on). Never link to Slack's own
 * files, because their URLs contain an access token. */
static bool link_external(const json_t *file, const char *name, struct buf *text)
{
    const char *url =
        first_of(json_member_text(file, "external_url"), json_member_text(file, "url_private"));
    if (!is_external(file) || url[0] == '\0' || strstr(url, "t=xox") != NULL) return false;
    md_newline(text);
    md_link(text, slice_str(url), slice_str(first_of(json_member_text(file, "title"), name)));
    return true;
}

/* The id becomes the name of the downloaded file, so it must have Slack's form. */
static void read_download(struct stage *stage, const json_t *file, const char *path,
                          const char *person)
{
    const char *id = path + strlen(SLACK_FILE_BY_ID);
    const char *url = first_of(json_member_text(file, "url_private_download"),
                               json_member_text(file, "url_private"));
    if (url[0] == '\0' || is_external(file) || id[0] != 'F' ||
        id[strspn(id, SLACK_ID_CHARACTERS)] != '\0')
        return;
    bool canvas = starts_with(json_member_text(file, "mimetype"), "application/vnd.slack-");
    stage_download(stage, &(struct staged_download){
                              canvas ? DOWNLOAD_CANVAS : DOWNLOAD_FILE, path, url,
                              json_integer_value(json_object_get(file, "size")), person});
}

static void read_file(struct archive *archive, const json_t *file,
                      const struct staged_message *staged, struct buf *text)
{
    char path[64];
    const char *name = first_of(json_member_text(file, "name"), json_member_text(file, "id"));
    if (json_is_text(json_object_get(file, "mode"), "tombstone")) {
        stage_skip(archive->stage, STAGED_FILE, "files that were deleted in Slack", name);
        md_newline(text);
        buf_str(text, "(This file was deleted.)");
        return;
    }
    snprintf(path, sizeof(path), SLACK_FILE_BY_ID "%s", json_member_text(file, "id"));
    if (link_external(file, name, text) && !archive_has(archive, path)) return;
    if (name[0] == '\0') {
        stage_skip(archive->stage, STAGED_FILE, "files without a name", "");
        return;
    }
    read_download(archive->stage, file, path, staged->person);
    json_array_append_new(
        staged->files,
        json_pack("{s:s, s:s, s:s, s:O*, s:O*}", "path", path, "name", name, "mime",
                  json_member_text(file, "mimetype"), "w", json_object_get(file, "original_w"), "h",
                  json_object_get(file, "original_h")));
}

static void read_file_list(struct archive *archive, const json_t *list,
                           const struct staged_message *staged, struct buf *text)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        read_file(archive, json_array_get(list, i), staged, text);
}

/* Collect a message's files, including those of shared messages, which are in `attachments`. */
static void read_files(struct archive *archive, const json_t *message,
                       const struct staged_message *staged, struct buf *text)
{
    const json_t *list = json_object_get(message, "files");
    const json_t *attachments = json_object_get(message, "attachments");
    if (has_subtype(message, "file_share") && !json_is_array(list)) /* The pre-2018 format. */
        read_file(archive, json_object_get(message, "file"), staged, text);
    read_file_list(archive, list, staged, text);
    for (size_t i = 0; i < json_array_size(attachments); i++)
        read_file_list(archive, json_object_get(json_array_get(attachments, i), "files"), staged,
                       text);
}

/* ---- authors ---- */

/* Stage a message's author, and return the author's key. Webhooks and external users may be missing
 * from users.json, so take their details from the message. */
static const char *read_author(struct stage *stage, const json_t *message)
{
    const char *user = json_member_text(message, "user");
    if (user[0] == '\0') user = json_member_text(json_object_get(message, "comment"), "user");
    const char *key = first_of(user, first_of(json_member_text(message, "bot_id"), SLACKBOT));
    const json_t *profile = json_object_get(message, "user_profile");
    const char *name = first_of(
        first_of(json_member_text(profile, "real_name"), json_member_text(profile, "name")),
        json_member_text(json_object_get(message, "bot_profile"), "name"));
    const char *username = json_member_text(message, "username");
    stage_person(stage, &(struct staged_person){
                            .key = key, .name = "", .bot = user[0] == '\0', .gone = true});
    stage_name(stage, key, first_of(name, username[0] == '<' ? "" : username));
    return key;
}

/* Take a bot's name from a system message such as "added an integration to this channel:
 * <https://example.slack.com/services/B0AB|name>". */
static void read_integration(struct stage *stage, const json_t *message)
{
    static const char *const ENTITIES[][2] = {{"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}};
    const char *at =
        strstr(first_of(json_member_text(message, "bot_link"), json_member_text(message, "text")),
               "/services/");
    if (at == NULL) return;
    at += strlen("/services/");
    char *key = mem_string((struct slice){at, strcspn(at, "|>")});
    struct buf name = {0};
    at += strlen(key);
    for (at += *at == '|'; *at != '\0' && *at != '>';) {
        size_t i = 0;
        while (i < ARRAY_COUNT(ENTITIES) && !starts_with(at, ENTITIES[i][0]))
            i++;
        buf_put(&name, i < ARRAY_COUNT(ENTITIES) ? ENTITIES[i][1] : at, 1);
        at += i < ARRAY_COUNT(ENTITIES) ? strlen(ENTITIES[i][0]) : 1;
    }
    buf_u8(&name, '\0');
    stage_name(stage, first_of(json_member_text(message, "bot_id"), key), (const char *)name.data);
    buf_free(&name);
    free(key);
}

/* ---- reactions and pins ---- */

/* Return a message's reactions. Until 2018, Slack stored reactions to a file or a comment in the
 * nested "file" or "comment" object. */
static const json_t *reactions_of(const json_t *message)
{
    const json_t *reactions = json_object_get(message, "reactions");
    const char *owner = has_subtype(message, "file_share") ? "file" : "comment";
    return reactions != NULL ? reactions
                             : json_object_get(json_object_get(message, owner), "reactions");
}

static void read_reaction(struct stage *stage, const json_t *reaction,
                          const struct staged_message *staged)
{
    const char *name = json_member_text(reaction, "name");
    const json_t *users = json_object_get(reaction, "users"), *user;
    char *emoji = emoji_reaction(name);
    size_t i;
    json_array_foreach(users, i, user)
    {
        if (json_string_length(user) > 0 && name[0] != '\0')
            stage_reaction(stage, staged, json_string_value(user), emoji);
        else
            stage_skip(stage, STAGED_REACTION, SKIP_REACTIONS, name);
    }
    if (json_number_value(json_object_get(reaction, "count")) > (double)json_array_size(users))
        stage_left_out(stage, "reactions for which Slack lists only some of the users", name);
    free(emoji);
}

static void read_reactions_and_pin(struct slack_chat *chat, const json_t *message,
                                   const struct staged_message *staged)
{
    const json_t *reactions = reactions_of(message);
    for (size_t i = 0; i < json_array_size(reactions); i++)
        read_reaction(chat->archive->stage, json_array_get(reactions, i), staged);
    if (json_array_size(json_object_get(message, "pinned_to")) == 0 &&
        json_object_get(chat->pins, staged->key) == NULL)
        return;
    const char *by = json_member_text(json_object_get(message, "pinned_info"), "pinned_by");
    stage_pin(chat->archive->stage, staged,
              first_of(by, first_of(json_member_text(chat->pins, staged->key), staged->person)));
    (void)json_object_del(chat->pins, staged->key);
}

/* ---- messages ---- */

static bool has_replies(const json_t *message)
{
    return json_number_value(json_object_get(message, "reply_count")) > 0 ||
           json_array_size(json_object_get(message, "replies")) > 0 ||
           json_equal(json_object_get(message, "thread_ts"), json_object_get(message, "ts"));
}

/* Whether the subtype is one of Slack's system messages. */
static bool is_system_message(const char *subtype)
{
    static const char *const BEGIN[] = {"channel_",   "group_",  "bot_add",
                                        "bot_remove", "pinned_", "unpinned_item"};
    for (size_t i = 0; i < ARRAY_COUNT(BEGIN); i++)
        if (starts_with(subtype, BEGIN[i])) return true;
    return false;
}

/* Returns why the entry is not imported, or NULL. System messages with replies are kept. */
static const char *reason_to_skip(const json_t *message)
{
    const char *subtype = json_member_text(message, "subtype");
    if (starts_with(subtype, "message_")) return "earlier versions of edited and deleted messages";
    if (is_system_message(subtype) && !has_replies(message)) return SKIP_SYSTEM_MESSAGES;
    return time_of(json_member_text(message, "ts")) == 0 ? SKIP_UNDATED : NULL;
}

static bool is_broadcast(const json_t *message)
{
    return has_subtype(message, "thread_broadcast") || is_true(message, "reply_broadcast") ||
           is_true(message, "is_thread_broadcast");
}

static void message_stage(struct slack_chat *chat, json_t *message)
{
    struct stage *stage = chat->archive->stage;
    struct buf text = {0};
    const char *ts = json_member_text(message, "ts");
    const char *root = json_member_text(message, "thread_ts");
    const char *edited = json_member_text(json_object_get(message, "edited"), "ts");
    /* Slack records the end of a huddle as an edit, which should not be imported as one. */
    bool huddle = has_subtype(message, "huddle_thread");
    struct staged_message staged = {.chat = chat->key,
                                    .key = ts,
                                    .person = read_author(stage, message),
                                    .root = root[0] == '\0' || strcmp(root, ts) == 0 ? NULL : root,
                                    .root_at_ms = time_of(root),
                                    .broadcast = is_broadcast(message),
                                    .at_ms = time_of(ts),
                                    .edited_ms = huddle ? 0 : time_of(edited),
                                    .as = json_member_text(message, "username"),
                                    .mentions = json_array(),
                                    .channels = json_array(),
                                    .files = json_array()};
    markup_slack(stage, message, &text, &staged);
    read_files(chat->archive, message, &staged, &text);
    if (text.len == 0 && huddle) buf_str(&text, "A huddle started.");
    if (text.len == 0 && json_array_size(staged.files) == 0 && has_replies(message))
        buf_str(&text, EMPTY_ROOT);
    staged.text = buf_bytes(&text);
    if (stage_message(stage, &staged)) {
        read_reactions_and_pin(chat, message, &staged);
        fields_count(&chat->archive->fields, stage, "message", message);
    }
    stage_time(stage, staged.edited_ms);
    json_decref(staged.mentions);
    json_decref(staged.channels);
    json_decref(staged.files);
    buf_free(&text);
}

int slack_message_read(void *arg, json_t *message)
{
    struct slack_chat *chat = arg;
    struct stage *stage = chat->archive->stage;
    const char *subtype = json_member_text(message, "subtype"), *reason = reason_to_skip(message);
    if (starts_with(subtype, "bot_") && !has_subtype(message, "bot_message"))
        read_integration(stage, message);
    if (has_subtype(message, "channel_leave") || has_subtype(message, "group_leave"))
        owners_note_departure(stage, chat->key, json_member_text(message, "user"),
                              time_of(json_member_text(message, "ts")));
    stage_time(stage, time_of(json_member_text(message, "ts")));
    if (reason == NULL)
        message_stage(chat, message);
    else
        stage_skip(stage, STAGED_MESSAGE, reason, subtype);
    return 0;
}
