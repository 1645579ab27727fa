/* admin/import/sources/from_slack.c -- read a Slack export.
 *
 * The export has users.json, a list file for each kind of chat, and a folder per chat with one
 * message file per day. It contains the URLs of attachments, but not their contents. Attachments
 * that have been downloaded are found by their Slack file id, which must be a folder name or
 * the start of the file name.
 *
 * An Enterprise Grid export has org_users.json and the shared chats at the top, and a folder
 * teams/NAME with the same layout for each workspace. */
#include <fnmatch.h>
#include <stdlib.h>

#include "admin/import/owners.h"
#include "admin/import/source.h"
#include "admin/import/sources/slack_messages.h"
#include "admin/import/values.h"
#include "chatd/proto/json.h"
#include "chatd/slack/convert.h"
#include "log/base/bytes.h"

#define DAY "[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9].json"
#define DAYS "*/" DAY
#define TEAMS "teams/"
/* The comments on a canvas or list are in a folder FC:<file id>:<title>. Unpacking it on Windows
 * replaces the colons. */
#define FILE_COMMENTS "FC[:_]F*/" DAY

static const char *const USERS[] = {"users.json", "org_users.json"};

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
    /* The folders that have lists: "" for the top, and then "teams/NAME/" for each workspace. */
    json_t *folders;
    const char *folder;      /* The one that is being read. */
    const struct list *list; /* The list that is being read. */
};

/* ---- people and chats ---- */

/* Stage the URL of a user's photo in one size, and return its path or NULL. A user who has not
 * uploaded a photo has the URLs of a default image. */
static const char *read_photo(struct slack *slack, const json_t *user, const char *url,
                              char path[IMAGE_PATH_BYTES])
{
    const json_t *profile = json_object_get(user, "profile");
    bool uploaded = json_member_text(profile, "image_original")[0] != '\0';
    if (!(is_true(profile, "is_custom_image") || uploaded) || url[0] == '\0') return NULL;
    return stage_image(slack->stage, url, json_member_text(user, "id"), path);
}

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
    if (slack->folder[0] != '\0' &&
        stage_row(slack->stage,
                  stage_query(slack->stage, "SELECT 1 FROM people WHERE key = ?", "s", key)))
        return 0;
    char paths[2][IMAGE_PATH_BYTES];
    const char *photo = read_photo(slack, user,
                                   first_of(json_member_text(profile, "image_192"),
                                            json_member_text(profile, "image_original")),
                                   paths[0]);
    const char *small_photo =
        read_photo(slack, user, json_member_text(profile, "image_72"), paths[1]);
    stage_person(slack->stage, &(struct staged_person){.key = key,
                                                       .name = name,
                                                       .username = username,
                                                       .mail = json_member_text(profile, "email"),
                                                       .bot = bot,
                                                       .guest = guest || external,
                                                       .gone = is_true(user, "deleted") || external,
                                                       .listed = !external,
                                                       .photo = photo ?: small_photo,
                                                       .small_photo = small_photo});
    stage_time(slack->stage,
               (int64_t)(uint32_t)json_integer_value(json_object_get(user, "updated")) * 1000);
    if (bot) stage_name(slack->stage, json_member_text(profile, "bot_id"), name);
    if (is_true(user, "is_admin")) stage_left_out(slack->stage, SKIP_ADMINS, name);
    fields_count(&slack->archive->fields, slack->stage, "user", user);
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

/* Stage a chat. If the export has several workspaces, a title starts with the workspace's name, and
 * public channels become private, because Slack showed them only to some workspaces. */
static void add_chat(struct slack *slack, const json_t *chat, const char *name)
{
    struct buf title = {0};
    enum staged_kind kind = slack->list->kind;
    bool several = json_array_size(slack->folders) > 2;
    if (several && name[0] != '\0' && slack->folder[0] != '\0') {
        const char *workspace = slack->folder + strlen(TEAMS);
        buf_printf(&title, "%.*s: ", (int)strlen(workspace) - 1, workspace);
    }
    buf_put(&title, name, strlen(name) + 1);
    if (kind == STAGED_OPEN && is_true(chat, "is_private")) kind = STAGED_PRIVATE;
    if (kind == STAGED_OPEN && several)
        kind = source_limited_channel(slack->archive, (const char *)title.data);
    stage_chat(slack->stage, json_member_text(chat, "id"), kind, (const char *)title.data,
               is_true(chat, "is_archived"));
    buf_free(&title);
}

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

static int read_chat(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    const char *key = json_member_text(chat, "id"), *creator = json_member_text(chat, "creator");
    const char *title = slack->list->titled ? json_member_text(chat, "name") : "";
    size_t i;
    json_t *member;
    if (!is_named(slack, chat)) {
        stage_skip(slack->stage, STAGED_CHAT, SKIP_NAMELESS_CHATS, first_of(title, key));
        return 0;
    }
    add_chat(slack, chat, title);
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
    json_decref(pins_of(chat)); /* They count as used, because read_days stages them. */
    fields_count(&slack->archive->fields, slack->stage, "chat", chat);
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
            size_t len = strspn(part, SLACK_ID_CHARACTERS);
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

/* Stage the messages in a chat's daily files, and remove those files from the `entries` table. Any
 * daily files left at the end belong to no chat, and are listed in the report. */
static int read_days(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    struct buf listed = {0}, folder = {0};
    int rv = 0;
    if (!is_named(slack, chat)) return 0;
    struct slack_chat days = {slack->archive, json_member_text(chat, "id"), pins_of(chat)};
    int64_t file = slack->stage->file, line = slack->stage->line;
    buf_printf(&listed, "%s%s%c", slack->folder, json_member_text(chat, slack->list->folder), 0);
    archive_path((const char *)listed.data, &folder);
    /* Subfolders are left alone, or a channel named "teams" would get every workspace's files. */
    while (rv == 0) {
        sqlite3_stmt *row =
            stage_query(slack->stage,
                        "SELECT path FROM entries WHERE path > ?1 || '/'"
                        " AND path < ?1 || '0' AND substr(path, length(?1) + 2) GLOB '" DAY
                        "'"
                        " ORDER BY path",
                        "s", (const char *)folder.data);
        if (!stage_row(slack->stage, row)) break;
        char *day = mem_string(sql_text(row, 0));
        rv = values_each(slack->archive, day, slack_message_read, &days);
        stage_do(slack->stage, "DELETE FROM entries WHERE path = ?", "s", day);
        free(day);
    }
    slack->stage->file = file;
    slack->stage->line = line;
    for (void *pin = json_object_iter(days.pins); pin; pin = json_object_iter_next(days.pins, pin))
        stage_skip(slack->stage, STAGED_PIN, "pins of files, or of messages that are not imported",
                   json_object_iter_key(pin));
    json_decref(days.pins);
    buf_free(&listed);
    buf_free(&folder);
    return rv;
}

/* ---- unsupported content ---- */

struct extra {
    struct archive *archive;
    const char *path;
    bool comments; /* The file matches FILE_COMMENTS. */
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
    const char *reason =
        extra->comments ? "comments on files" : "records in other files of the export";
    for (size_t i = 0; i < ARRAY_COUNT(REASONS); i++)
        if (strstr(extra->path, REASONS[i][0]) != NULL) reason = REASONS[i][1];
    stage_skip(extra->archive->stage, STAGED_OTHER, reason,
               first_of(json_member_text(record, "title"), extra->path));
    return 0;
}

static int skip_stray(void *arg, json_t *record)
{
    const struct extra *extra = arg;
    if (json_member_text(record, "ts")[0] == '\0') return 0;
    extra->archive->strays++;
    stage_skip(extra->archive->stage, STAGED_MESSAGE,
               "messages in files that belong to no listed chat", extra->path);
    return 0;
}

/* Return the path relative to the folder of its workspace, if it has one. */
static const char *within_workspace(const struct slack *slack, const char *path)
{
    for (size_t i = 1; i < json_array_size(slack->folders); i++) {
        const char *folder = json_string_value(json_array_get(slack->folders, i));
        if (starts_with(path, folder)) return path + strlen(folder);
    }
    return path;
}

static bool is_list(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(LISTS); i++)
        if (strcmp(name, LISTS[i].path) == 0) return true;
    return strcmp(name, USERS[0]) == 0 || strcmp(name, USERS[1]) == 0;
}

/* Report a file that was not read. It may be a daily file that was renamed or moved, so count the
 * messages in it. Damage is ignored in files whose content Parley does not support. */
static int skip_file(struct slack *slack, const char *path)
{
    const char *name = within_workspace(slack, path);
    struct extra extra = {slack->archive, path, fnmatch(FILE_COMMENTS, name, 0) == 0};
    if (is_list(name)) return 0;
    uint64_t damaged = slack->archive->damaged;
    bool day = !extra.comments && fnmatch(DAYS, path, 0) == 0;
    bool json = fnmatch("*.[jJ][sS][oO][nN]", path, 0) == 0;
    bool unsupported = extra.comments || fnmatch("[a-z]*.json", name, FNM_PATHNAME) == 0 ||
                       fnmatch("*/canvas_in_the_conversation.json", path, 0) == 0;
    stage_place(slack->stage, path, 0);
    if (!unsupported)
        stage_skip(slack->stage, STAGED_OTHER,
                   day    ? "days of chats that the archive does not list"
                   : json ? "JSON files that are not named after a day"
                          : "files that are neither JSON nor named after a Slack file id",
                   path);
    if (!json) return 0;
    int rv = values_each(slack->archive, path, unsupported ? skip_extra : skip_stray, &extra);
    if (!day) slack->archive->damaged = damaged;
    return rv;
}

/* Report every file that is left, except for hidden files and attachments. */
static int skip_unread_files(struct slack *slack)
{
    int rv = 0;
    sqlite3_stmt *row =
        stage_query(slack->stage,
                    "SELECT path FROM entries WHERE path NOT GLOB '/*' AND '/' || path NOT GLOB"
                    " '*/.*' AND '/' || path NOT GLOB '" SLACK_ATTACHMENTS "'",
                    "");
    while (rv == 0 && stage_row(slack->stage, row))
        rv = skip_file(slack, stage_text(row, 0));
    return rv;
}

/* ---- the whole export ---- */

static json_t *find_folders(struct stage *stage)
{
    json_t *folders = json_pack("[s]", "");
    sqlite3_stmt *row = stage_query(
        stage,
        "SELECT DISTINCT rtrim(path, replace(path, '/', '')) AS folder FROM entries"
        " WHERE path GLOB '" TEAMS
        "*/*' AND path NOT GLOB '*/*/*/*' AND substr(path,"
        "  length(folder) + 1) IN ('channels.json', 'groups.json', 'mpims.json', 'dms.json')",
        "");
    while (stage_row(stage, row))
        json_array_append_new(folders, json_string(stage_text(row, 0)));
    return folders;
}

/* Call `each` for the records of the file `name` in every folder that has one. */
static int read_list(struct slack *slack, const char *name, int (*each)(void *arg, json_t *record))
{
    struct buf path = {0};
    int rv = 0;
    for (size_t i = 0; i < json_array_size(slack->folders) && rv == 0; i++, path.len = 0) {
        slack->folder = json_string_value(json_array_get(slack->folders, i));
        buf_printf(&path, "%s%s%c", slack->folder, name, 0);
        const char *text = (const char *)path.data;
        if (archive_has(slack->archive, text))
            rv = values_require(slack->archive, text, each, slack, each != read_days);
    }
    buf_free(&path);
    return rv;
}

static int lists_each(struct slack *slack, int (*each)(void *arg, json_t *chat))
{
    int rv = 0;
    for (size_t i = 0; i < ARRAY_COUNT(LISTS) && rv == 0; i++) {
        slack->list = &LISTS[i];
        rv = read_list(slack, LISTS[i].path, each);
    }
    return rv;
}

/* Slack does not list Slackbot as a user, so it is staged in advance. Keep it only if it occurs. */
static void drop_unused_slackbot(struct stage *stage)
{
    sqlite3_stmt *statement = stage_query(
        stage,
        "DELETE FROM people WHERE key = ?1 AND NOT EXISTS (SELECT 1 FROM members WHERE person = ?1)"
        " AND NOT EXISTS (SELECT 1 FROM events WHERE person = ?1 OR instr(mentions, ?1))",
        "s", SLACKBOT);
    (void)stage_row_with_progress(stage, statement, "counting the users");
}

static int read_export(struct archive *archive)
{
    struct slack slack = {
        .archive = archive, .stage = archive->stage, .folders = find_folders(archive->stage)};
    files_by_id(slack.stage);
    stage_person(slack.stage,
                 &(struct staged_person){.key = SLACKBOT, .name = "Slackbot", .bot = true});
    int rv = 0;
    /* A user's first record counts. In a Grid export, that must be the organization's. */
    bool grid = json_array_size(slack.folders) > 1;
    for (size_t i = 0; i < ARRAY_COUNT(USERS) && rv == 0; i++)
        rv = read_list(&slack, USERS[grid ? 1 - i : i], read_user);
    if (rv == 0) rv = lists_each(&slack, read_chat);
    if (rv == 0) rv = lists_each(&slack, read_days);
    if (rv == 0) rv = skip_unread_files(&slack);
    drop_unused_slackbot(slack.stage);
    json_decref(slack.folders);
    return rv;
}

const struct source SOURCE_SLACK = {
    .name = "Slack", .unique_keys = true, .is_slack = true, .read = read_export};
