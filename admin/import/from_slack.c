/* admin/import/from_slack.c -- Slack's export.
 *
 * users.json and a list for each kind of chat; a folder for each chat, with a list of messages for
 * each day. A message's key is its `ts`. Slack puts addresses of files there, not the files: those
 * that somebody fetched are found by their id, as a folder's name or the beginning of their own. */
#include <stdlib.h>

#include "admin/import/markup.h"
#include "admin/import/source.h"
#include "admin/import/values.h"
#include "chatd/proto/json.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"

#define DAYS "*/[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9].json"
#define FILE_BY_ID "/file/" /* And its id: one more path of it in `entries`. */

/* What lists chats, and the member that names a chat's folder. */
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
    const struct list *list; /* That is being read, */
    const char *chat, *day;  /* and whose messages of which file. */
};

static const char *first_of(const char *one, const char *other)
{
    return one[0] != '\0' ? one : other;
}

static bool is_true(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

/* ---- people and chats ---- */

static int user_take(void *arg, json_t *user)
{
    struct slack *slack = arg;
    const json_t *profile = json_object_get(user, "profile");
    const char *name =
        first_of(json_member_text(profile, "real_name"), json_member_text(user, "real_name"));
    bool guest = is_true(user, "is_restricted") || is_true(user, "is_ultra_restricted");
    stage_person(slack->stage,
                 &(struct staged_person){.key = json_member_text(user, "id"),
                                         .name = first_of(name, json_member_text(user, "name")),
                                         .mail = json_member_text(profile, "email"),
                                         .bot = is_true(user, "is_bot"),
                                         .guest = guest,
                                         .gone = is_true(user, "deleted")});
    return 0;
}

static int chat_take(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    const char *key = json_member_text(chat, "id"), *creator = json_member_text(chat, "creator");
    enum staged_kind kind = slack->list->kind;
    size_t i;
    json_t *member;
    if (key[0] == '\0' || json_member_text(chat, slack->list->folder)[0] == '\0')
        return archive_fail(slack->archive, slack->list->path, "a chat has no id or no name");
    if (kind == STAGED_OPEN && is_true(chat, "is_private")) kind = STAGED_PRIVATE;
    stage_chat(slack->stage, key, kind, slack->list->titled ? json_member_text(chat, "name") : "",
               is_true(chat, "is_archived"));
    json_array_foreach(json_object_get(chat, "members"), i, member)
    {
        const char *person = json_string_value(member);
        if (person != NULL) stage_member(slack->stage, key, person, strcmp(person, creator) == 0);
    }
    return 0;
}

/* ---- files ---- */

static void files_by_id(struct stage *stage)
{
    sqlite3_stmt *row = stage_ask(
        stage, "SELECT path FROM entries WHERE path NOT GLOB '/*' AND path NOT GLOB '" DAYS "'",
        "");
    while (stage_row(stage, row)) {
        for (const char *part = stage_text(row, 0); part != NULL;) {
            size_t len = strspn(part, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");
            if (part[0] == 'F' && strchr("/-_.", part[len]) != NULL)
                stage_do(stage,
                         "INSERT OR IGNORE INTO entries(path, place, disk)"
                         " SELECT '" FILE_BY_ID "' || ?, place, disk FROM entries WHERE path = ?",
                         "bs", (struct slice){part, len}, stage_text(row, 0));
            part = strchr(part, '/');
            if (part != NULL) part++;
        }
    }
}

static int file_take(struct slack *slack, const json_t *file, json_t *files)
{
    char path[64];
    const char *name = first_of(json_member_text(file, "name"), json_member_text(file, "id"));
    if (name[0] == '\0' || strcmp(json_member_text(file, "mode"), "tombstone") == 0) return 0;
    snprintf(path, sizeof(path), FILE_BY_ID "%s", json_member_text(file, "id"));
    if (!archive_has(slack->archive, path)) stage_left_out(slack->stage, LEFT_FILES, name);
    json_array_append_new(files, json_pack("{s:s, s:s, s:s, s:O*, s:O*}", "path", path, "name",
                                           name, "mime", json_member_text(file, "mimetype"), "w",
                                           json_object_get(file, "original_w"), "h",
                                           json_object_get(file, "original_h")));
    return archive_measure(slack->archive, path);
}

static int files_take(struct slack *slack, const json_t *message, json_t *files)
{
    const json_t *list = json_object_get(message, "files");
    bool shared = strcmp(json_member_text(message, "subtype"), "file_share") == 0; /* Until 2018. */
    int rv = shared && list == NULL ? file_take(slack, json_object_get(message, "file"), files) : 0;
    for (size_t i = 0; i < json_array_size(list) && rv == 0; i++)
        rv = file_take(slack, json_array_get(list, i), files);
    return rv;
}

/* ---- messages ---- */

/* What Slack wrote about a chat, and its records of edits: the message has the latest text. */
static bool is_notice(const char *subtype)
{
    static const char *const BEGIN[] = {"channel_",   "group_",  "message_",     "bot_add",
                                        "bot_remove", "pinned_", "unpinned_item"};
    for (size_t i = 0; i < ARRAY_COUNT(BEGIN); i++)
        if (starts_with(subtype, BEGIN[i])) return true;
    return false;
}

/* Seconds, a point and six digits. 0: it is no such thing. */
static int64_t time_of(const char *ts)
{
    char *end;
    int64_t ms = strspn(ts, "0123456789") > 12 ? 0 : strtoll(ts, &end, 10);
    if (ms <= 0 || ts[0] < '0' || (*end != '.' && *end != '\0')) return 0;
    if (*end == '.') end++;
    for (int i = 0; i < 3; i++)
        ms = 10 * ms + (*end >= '0' && *end <= '9' ? *end++ - '0' : 0);
    return ms;
}

/* Webhooks, and people of other companies, are described by their messages alone. */
static const char *author_take(struct slack *slack, const json_t *message)
{
    const char *user = json_member_text(message, "user");
    if (user[0] == '\0') user = json_member_text(json_object_get(message, "comment"), "user");
    const char *key = first_of(user, first_of(json_member_text(message, "bot_id"), "USLACKBOT"));
    const char *name =
        first_of(json_member_text(json_object_get(message, "user_profile"), "real_name"),
                 json_member_text(json_object_get(message, "bot_profile"), "name"));
    stage_person(slack->stage, &(struct staged_person){
                                   .key = key,
                                   .name = first_of(name, json_member_text(message, "username")),
                                   .bot = user[0] == '\0',
                                   .gone = true});
    return key;
}

static void changes_take(struct slack *slack, const json_t *message,
                         const struct staged_message *staged)
{
    size_t i, k;
    const json_t *reaction, *user;
    json_array_foreach(json_object_get(message, "reactions"), i, reaction)
    {
        char *emoji = emoji_reaction(json_member_text(reaction, "name"));
        json_array_foreach(json_object_get(reaction, "users"), k, user)
        {
            if (json_is_string(user))
                stage_reaction(slack->stage, staged, json_string_value(user), emoji);
        }
        free(emoji);
    }
    if (json_array_size(json_object_get(message, "pinned_to")) > 0)
        stage_pin(slack->stage, staged,
                  first_of(json_member_text(json_object_get(message, "pinned_info"), "pinned_by"),
                           staged->person));
}

static int message_take(void *arg, json_t *message)
{
    struct slack *slack = arg;
    struct buf text = {0};
    const char *ts = json_member_text(message, "ts"),
               *root = json_member_text(message, "thread_ts");
    if (is_notice(json_member_text(message, "subtype"))) {
        stage_left_out(slack->stage, LEFT_NOTICES, "");
        return 0;
    }
    if (time_of(ts) == 0)
        return archive_fail(slack->archive, slack->day, "a message has no timestamp (ts)");
    struct staged_message staged = {.chat = slack->chat,
                                    .key = ts,
                                    .person = author_take(slack, message),
                                    .root = root[0] == '\0' || strcmp(root, ts) == 0 ? NULL : root,
                                    .at_ms = time_of(ts),
                                    .as = json_member_text(message, "username"),
                                    .mentions = json_array(),
                                    .files = json_array()};
    markup_slack(slack->stage, message, &text, staged.mentions);
    staged.text = buf_bytes(&text);
    int rv = files_take(slack, message, staged.files);
    if (rv == 0 && stage_message(slack->stage, &staged)) changes_take(slack, message, &staged);
    json_decref(staged.mentions);
    json_decref(staged.files);
    buf_free(&text);
    return rv;
}

/* The days that were read are taken out of `entries`: what stays belongs to no chat. */
static int days_take(void *arg, json_t *chat)
{
    struct slack *slack = arg;
    struct buf folder = {0};
    int rv = 0;
    slack->chat = json_member_text(chat, "id");
    archive_path(json_member_text(chat, slack->list->folder), &folder);
    while (rv == 0) {
        sqlite3_stmt *row =
            stage_ask(slack->stage,
                      "SELECT path FROM entries WHERE path > ?1 || '/'"
                      " AND path < ?1 || '0' AND path GLOB '" DAYS "' ORDER BY path",
                      "s", (const char *)folder.data);
        if (!stage_row(slack->stage, row)) break;
        char *day = mem_string(sql_text(row, 0));
        slack->day = day;
        rv = values_each(slack->archive, day, message_take, slack);
        stage_do(slack->stage, "DELETE FROM entries WHERE path = ?", "s", day);
        free(day);
    }
    buf_free(&folder);
    return rv;
}

/* ---- the whole ---- */

static const char *users_of(struct archive *archive)
{
    return archive_has(archive, "users.json") ? "users.json" : "org_users.json";
}

static bool slack_knows(struct archive *archive)
{
    bool listed = false;
    for (size_t i = 0; i < ARRAY_COUNT(LISTS); i++)
        listed |= archive_has(archive, LISTS[i].path);
    return listed && archive_has(archive, users_of(archive));
}

static int lists_each(struct slack *slack, int (*each)(void *arg, json_t *chat))
{
    int rv = 0;
    for (size_t i = 0; i < ARRAY_COUNT(LISTS) && rv == 0; i++) {
        slack->list = &LISTS[i];
        if (archive_has(slack->archive, LISTS[i].path))
            rv = values_each(slack->archive, LISTS[i].path, each, slack);
    }
    return rv;
}

static int slack_all(struct archive *archive)
{
    struct slack slack = {.archive = archive, .stage = archive->stage};
    files_by_id(slack.stage);
    stage_person(slack.stage,
                 &(struct staged_person){.key = "USLACKBOT", .name = "Slackbot", .bot = true});
    int rv = values_each(archive, users_of(archive), user_take, &slack);
    if (rv == 0) rv = lists_each(&slack, chat_take);
    if (rv == 0) rv = lists_each(&slack, days_take);
    sqlite3_stmt *day =
        stage_ask(slack.stage, "SELECT path FROM entries WHERE path GLOB '" DAYS "'", "");
    while (stage_row(slack.stage, day)) {
        stage_place(slack.stage, stage_text(day, 0), 0);
        stage_skip(slack.stage, STAGED_OTHER, "days of chats that the archive does not list",
                   stage_text(day, 0));
    }
    return rv;
}

const struct source SOURCE_SLACK = {.name = "Slack", .knows = slack_knows, .read = slack_all};
