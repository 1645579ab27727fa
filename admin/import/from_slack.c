/* admin/import/from_slack.c -- read a Slack export.
 *
 * The export has users.json, a list file for each kind of chat, and a folder per chat with one
 * message file per day. It contains the URLs of attachments, but not their contents. Attachments
 * that were downloaded separately are found by their Slack file id, which must be a folder name or
 * the start of the file name. */
#include <stdlib.h>

#include "admin/import/owners.h"
#include "admin/import/slack_messages.h"
#include "admin/import/source.h"
#include "admin/import/values.h"
#include "chatd/proto/json.h"
#include "chatd/slack/convert.h"
#include "log/base/bytes.h"

#define DAYS "*/[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9].json"

/* The files that list chats, and the JSON member that names each chat's folder. */
static const struct list {
    const char *path, *folder;
    enum staged_kind kind;
    bool titled;
} LISTS[] = {{"channels.json", "name", STAGED_OPEN, true},
             {"groups.json", "name", STAGED_PRIVATE, true},
             {"mpims.json", "name", STAGED_PRIVATE, false},
             {"dms.json", "id", STAGED_DIRECT, false}};

struct slack {
    struct archive *archive;
    struct stage *stage;
    const struct list *list; /* The list that is being read. */
};

/* ---- people and chats ---- */

/* Stage a user. External (Slack Connect) users are deactivated, so that they cannot log in. */
static int read_user(void *arg, json_t *user)
{
    struct slack *slack = arg;
    const json_t *profile = json_object_get(user, "profile");
    const char *key = json_member_text(user, "id"), *username = json_member_text(user, "name");
    const char *name = first_of(
        first_of(json_member_text(profile, "real_name"), json_member_text(user, "real_name")),
        username);
    bool bot = is_true(user, "is_bot");
    bool external = is_true(user, "is_stranger") || is_true(user, "is_external");
    bool guest = is_true(user, "is_restricted") || is_true(user, "is_ultra_restricted");
    if (key[0] == '\0') {
        stage_skip(slack->stage, STAGED_USER, SKIP_NAMELESS_USERS, name);
        return 0;
    }
    stage_person(slack->stage,
                 &(struct staged_person){.key = key,
                                         .name = name,
                                         .username = username,
                                         .mail = json_member_text(profile, "email"),
                                         .bot = bot,
                                         .guest = guest || external,
                                         .gone = is_true(user, "deleted") || external});
    if (bot) stage_name(slack->stage, json_member_text(profile, "bot_id"), name);
    if (is_true(user, "is_admin")) stage_left_out(slack->stage, SKIP_ADMINS, name);
    if (!bot && json_member_text(profile, "image_original")[0] != '\0')
        stage_left_out(slack->stage, SKIP_PHOTOS, name);
    return 0;
}

static bool is_named(const struct slack *slack, const json_t *chat)
{
    return json_member_text(chat, "id")[0] != '\0' &&
           json_member_text(chat, slack->list->folder)[0] != '\0';
}

/* Stage a channel's topic and purpose, converting both from Slack's mrkdwn. */
static void read_topic(struct slack *slack, const char *key, const json_t *chat)
{
    static const char *const NAMES[] = {"topic", "purpose"};
    struct buf texts[2] = {{0}};
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        json_t *message =
            json_pack("{s:s}", "text", json_member_text(json_object_get(chat, NAMES[i]), "value"));
        slack_convert(&(struct slack_options){0}, message, &texts[i]);
        buf_u8(&texts[i], 0);
        json_decref(message);
    }
    stage_topic(slack->stage, key, (const char *)texts[0].data, (const char *)texts[1].data);
    buf_free(&texts[0]);
    buf_free(&texts[1]);
}

static int read_chat(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    const char *key = json_member_text(chat, "id"), *creator = json_member_text(chat, "creator");
    const char *title = slack->list->titled ? json_member_text(chat, "name") : "";
    enum staged_kind kind = slack->list->kind;
    size_t i;
    json_t *member;
    if (!is_named(slack, chat)) {
        stage_skip(slack->stage, STAGED_CHAT, SKIP_NAMELESS_CHATS, first_of(title, key));
        return 0;
    }
    if (kind == STAGED_OPEN && is_true(chat, "is_private")) kind = STAGED_PRIVATE;
    stage_chat(slack->stage, key, kind, title, is_true(chat, "is_archived"));
    owners_note_creator(slack->stage, key, creator);
    json_array_foreach(json_object_get(chat, "members"), i, member)
    {
        const char *person = json_string_value(member);
        if (person != NULL && person[0] != '\0')
            stage_member(slack->stage, key, person, strcmp(person, creator) == 0);
        else
            stage_skip(slack->stage, STAGED_MEMBER, "members without an id", first_of(title, key));
    }
    if (title[0] != '\0') read_topic(slack, key, chat);
    return 0;
}

/* ---- files ---- */

static void files_by_id(struct stage *stage)
{
    sqlite3_stmt *row = stage_query(
        stage, "SELECT path FROM entries WHERE path NOT GLOB '/*' AND path NOT GLOB '" DAYS "'",
        "");
    while (stage_row(stage, row)) {
        for (const char *part = stage_text(row, 0); part != NULL;) {
            size_t len = strspn(part, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");
            if (part[0] == 'F' && strchr("/-_.", part[len]) != NULL)
                stage_do(stage,
                         "INSERT OR IGNORE INTO entries(path, place, disk)"
                         " SELECT '" SLACK_FILE_BY_ID
                         "' || ?, place, disk FROM entries WHERE path = ?",
                         "bs", (struct slice){part, len}, stage_text(row, 0));
            part = strchr(part, '/');
            if (part != NULL) part++;
        }
    }
}

/* ---- messages ---- */

/* Collect a chat's pins from its entry in channels.json or another list file. Older exports record
 * pins nowhere else. The caller releases the result. */
static json_t *pins_of(const json_t *chat)
{
    json_t *pins = json_object(), *pin;
    size_t i;
    json_array_foreach(json_object_get(chat, "pins"), i, pin) json_object_set_new(
        pins, json_member_text(pin, "id"), json_string(json_member_text(pin, "user")));
    return pins;
}

/* Stage the messages in a chat's daily files, and remove those files from the `entries` table. Any
 * daily files left at the end belong to no chat, and are listed in the report. */
static int read_days(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    struct buf folder = {0};
    int rv = 0;
    if (!is_named(slack, chat)) return 0;
    struct slack_chat days = {slack->archive, json_member_text(chat, "id"), pins_of(chat)};
    uint64_t line = (uint64_t)slack->stage->line;
    archive_find(slack->archive, json_member_text(chat, slack->list->folder), &folder);
    while (rv == 0) {
        sqlite3_stmt *row =
            stage_query(slack->stage,
                        "SELECT path FROM entries WHERE path > ?1 || '/'"
                        " AND path < ?1 || '0' AND path GLOB '" DAYS "' ORDER BY path",
                        "s", (const char *)folder.data);
        if (!stage_row(slack->stage, row)) break;
        char *day = mem_string(sql_text(row, 0));
        rv = values_each(slack->archive, day, slack_message_read, &days);
        stage_do(slack->stage, "DELETE FROM entries WHERE path = ?", "s", day);
        free(day);
    }
    stage_place(slack->stage, slack->list->path, line);
    for (void *pin = json_object_iter(days.pins); pin; pin = json_object_iter_next(days.pins, pin))
        stage_skip(slack->stage, STAGED_PIN, "pins of files, or of messages that are not imported",
                   json_object_iter_key(pin));
    json_decref(days.pins);
    buf_free(&folder);
    return rv;
}

/* ---- unsupported content ---- */

struct extra {
    struct stage *stage;
    const char *path;
};

static int skip_extra(void *arg, json_t *record)
{
    static const char *const REASONS[][2] = {{"canvases.json", "canvases"},
                                             {"/canvas_in_the_conversation.json", "canvases"},
                                             {"lists.json", "Slack lists"},
                                             {"file_conversations.json", "comments on files"},
                                             {"huddle_transcripts.json", "huddle transcripts"},
                                             {"integration_logs.json", "app activity logs"}};
    const struct extra *extra = arg;
    const char *reason = "records in other files of the export";
    for (size_t i = 0; i < ARRAY_COUNT(REASONS); i++)
        if (strstr(extra->path, REASONS[i][0]) != NULL) reason = REASONS[i][1];
    stage_skip(extra->stage, STAGED_OTHER, reason,
               first_of(json_member_text(record, "title"), extra->path));
    return 0;
}

/* Report unsupported content. Damage in these files is ignored, because they are not imported. */
static int skip_extras(struct slack *slack)
{
    uint64_t damaged = slack->archive->damaged;
    int rv = 0;
    sqlite3_stmt *row = stage_query(
        slack->stage,
        "SELECT path FROM entries WHERE path GLOB '*/canvas_in_the_conversation.json'"
        " OR (path GLOB '[a-z]*.json' AND path NOT GLOB '*/*' AND path NOT IN ('users.json',"
        "  'org_users.json', 'channels.json', 'groups.json', 'mpims.json', 'dms.json'))",
        "");
    while (rv == 0 && stage_row(slack->stage, row))
        rv = values_each(slack->archive, stage_text(row, 0), skip_extra,
                         &(struct extra){slack->stage, stage_text(row, 0)});
    slack->archive->damaged = damaged;
    return rv;
}

/* ---- the whole export ---- */

static int lists_each(struct slack *slack, int (*each)(void *arg, json_t *chat))
{
    int rv = 0;
    for (size_t i = 0; i < ARRAY_COUNT(LISTS) && rv == 0; i++) {
        slack->list = &LISTS[i];
        if (archive_has(slack->archive, LISTS[i].path))
            rv = values_require(slack->archive, LISTS[i].path, each, slack, each == read_chat);
    }
    return rv;
}

/* Report JSON files that were not read, because they may be daily message files that were renamed.
 * Skip attachments, which have a Slack file id in their path. */
static void report_unread_files(struct stage *stage)
{
    sqlite3_stmt *row =
        stage_query(stage,
                    "SELECT path, path GLOB '" DAYS "' FROM entries WHERE path GLOB '" DAYS
                    "'"
                    " OR (path GLOB '[^/]*/*.json' AND '/' || path NOT GLOB '*/F[0-9A-Z][0-9A-Z]*'"
                    "  AND path NOT GLOB '*/canvas_in_the_conversation.json')",
                    "");
    while (stage_row(stage, row)) {
        stage_place(stage, stage_text(row, 0), 0);
        stage_skip(stage, STAGED_OTHER,
                   sqlite3_column_int(row, 1) ? "days of chats that the archive does not list"
                                              : "JSON files that are not named after a day",
                   stage_text(row, 0));
    }
}

static int read_export(struct archive *archive)
{
    static const char *const USERS[] = {"users.json", "org_users.json"};
    struct slack slack = {.archive = archive, .stage = archive->stage};
    files_by_id(slack.stage);
    stage_person(slack.stage,
                 &(struct staged_person){.key = "USLACKBOT", .name = "Slackbot", .bot = true});
    int rv = 0;
    for (size_t i = 0; i < ARRAY_COUNT(USERS) && rv == 0; i++)
        if (archive_has(archive, USERS[i]))
            rv = values_require(archive, USERS[i], read_user, &slack, true);
    if (rv == 0) rv = lists_each(&slack, read_chat);
    if (rv == 0) rv = lists_each(&slack, read_days);
    if (rv == 0) rv = skip_extras(&slack);
    report_unread_files(slack.stage);
    return rv;
}

const struct source SOURCE_SLACK = {.name = "Slack", .unique_keys = true, .read = read_export};
