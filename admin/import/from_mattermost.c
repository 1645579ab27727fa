/* admin/import/from_mattermost.c -- Mattermost's bulk export.
 *
 * One file of JSON Lines, each {"type": T, T: {...}}: the version, teams, channels, users, then
 * posts with their answers. Files lie under data/. A person's key is their user name, a channel's
 * is team/name, and a direct chat's is its members in order. */
#include <inttypes.h>
#include <stdlib.h>

#include "admin/import/markup.h"
#include "admin/import/source.h"
#include "admin/import/values.h"
#include "chatd/proto/json.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    KEY_BYTES = 1024,       /* Names have 64 letters at most, */
    DIRECT_MEMBERS_MAX = 8, /* and a direct chat so many members. */
};

struct mattermost {
    struct archive *archive;
    struct stage *stage;
    const char *path;
    bool versioned;
    json_t *teams; /* By name. */
};

static int fail(const struct mattermost *from, const char *why)
{
    return archive_fail(from->archive, from->path, why);
}

static bool is_deleted(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key)) > 0;
}

/* ---- teams, channels, people ---- */

static int team_take(struct mattermost *from, json_t *team)
{
    json_object_set(from->teams, json_member_text(team, "name"), team);
    return 0;
}

static const char *channel_key(char out[KEY_BYTES], const char *team, const char *channel)
{
    snprintf(out, KEY_BYTES, "%s/%s", team, channel);
    return out;
}

/* Of several teams the title tells whose it is, and what was open within a closed team is private.
 */
static int channel_take(struct mattermost *from, json_t *channel)
{
    char key[KEY_BYTES], title[KEY_BYTES];
    const json_t *team = json_object_get(from->teams, json_member_text(channel, "team"));
    bool several = json_object_size(from->teams) > 1;
    bool open = strcmp(json_member_text(channel, "type"), "O") == 0 &&
                (!several || json_is_true(json_object_get(team, "allow_open_invite")));
    snprintf(title, sizeof(title), "%s%s%s", several ? json_member_text(team, "display_name") : "",
             several ? ": " : "", json_member_text(channel, "display_name"));
    stage_chat(
        from->stage,
        channel_key(key, json_member_text(channel, "team"), json_member_text(channel, "name")),
        open ? STAGED_OPEN : STAGED_PRIVATE, title, is_deleted(channel, "deleted_at"));
    return 0;
}

static int user_take(struct mattermost *from, json_t *user)
{
    char name[KEY_BYTES], key[KEY_BYTES];
    const char *username = json_member_text(user, "username");
    size_t i, k;
    const json_t *team, *channel;
    if (username[0] == '\0') return fail(from, "a user has no username");
    snprintf(name, sizeof(name), "%s %s", json_member_text(user, "first_name"),
             json_member_text(user, "last_name"));
    bool guest = strstr(json_member_text(user, "roles"), "system_guest") != NULL;
    stage_person(from->stage, &(struct staged_person){.key = username,
                                                      .name = name,
                                                      .mail = json_member_text(user, "email"),
                                                      .guest = guest,
                                                      .gone = is_deleted(user, "delete_at")});
    json_array_foreach(json_object_get(user, "teams"), i, team)
    {
        json_array_foreach(json_object_get(team, "channels"), k, channel) stage_member(
            from->stage,
            channel_key(key, json_member_text(team, "name"), json_member_text(channel, "name")),
            username, strstr(json_member_text(channel, "roles"), "channel_admin") != NULL);
    }
    return 0;
}

/* It may have been told as a user before. */
static int bot_take(struct mattermost *from, json_t *bot)
{
    const char *key = json_member_text(bot, "username");
    stage_do(from->stage, "DELETE FROM people WHERE key = ?", "s", key);
    stage_person(from->stage,
                 &(struct staged_person){
                     .key = key, .name = json_member_text(bot, "display_name"), .bot = true});
    return 0;
}

/* ---- direct chats ---- */

static int name_order(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* members: names, or objects with a username. */
static int direct_stage(struct mattermost *from, const json_t *members, char key[KEY_BYTES])
{
    const char *names[DIRECT_MEMBERS_MAX];
    size_t count = json_array_size(members), len = 0;
    if (count == 0 || count > DIRECT_MEMBERS_MAX)
        return fail(from, "a direct chat has no members, or more than 8");
    for (size_t i = 0; i < count; i++) {
        const json_t *member = json_array_get(members, i);
        names[i] = json_is_string(member) ? json_string_value(member)
                                          : json_member_text(member, "username");
    }
    qsort(names, count, sizeof(names[0]), name_order);
    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp(names[i], names[i - 1]) != 0)
            len += (size_t)snprintf(key + len, KEY_BYTES - len, " %.100s", names[i]);
    stage_chat(from->stage, key, count <= 2 ? STAGED_DIRECT : STAGED_PRIVATE, "", false);
    for (size_t i = 0; i < count; i++)
        stage_member(from->stage, key, names[i], false);
    return 0;
}

static int direct_take(struct mattermost *from, json_t *channel)
{
    char key[KEY_BYTES];
    const json_t *members = json_object_get(channel, "participants");
    return direct_stage(
        from, json_array_size(members) > 0 ? members : json_object_get(channel, "members"), key);
}

/* ---- posts ---- */

static int file_take(struct mattermost *from, const char *said, json_t *files)
{
    static const char DATA[] = "data/";
    struct buf text = {0};
    const char *slash = strrchr(said, '/');
    buf_str(&text, DATA);
    archive_path(said, &text);
    const char *path = (const char *)text.data;
    if (!archive_has(from->archive, path)) path += strlen(DATA);
    if (!archive_has(from->archive, path)) stage_left_out(from->stage, LEFT_FILES, said);
    json_array_append_new(
        files, json_pack("{s:s, s:s}", "path", path, "name", slash == NULL ? said : slash + 1));
    int rv = archive_measure(from->archive, path);
    buf_free(&text);
    return rv;
}

static void changes_take(struct mattermost *from, const json_t *post,
                         const struct staged_message *staged)
{
    size_t i;
    const json_t *reaction;
    json_array_foreach(json_object_get(post, "reactions"), i, reaction)
    {
        char *emoji = emoji_reaction(json_member_text(reaction, "emoji_name"));
        stage_reaction(from->stage, staged, json_member_text(reaction, "user"), emoji);
        free(emoji);
    }
    if (json_is_true(json_object_get(post, "is_pinned")))
        stage_pin(from->stage, staged, staged->person);
}

/* Posts have no ids: key gets one made of when who said what. */
static int message_take(struct mattermost *from, json_t *post, const char *chat, const char *root,
                        char key[KEY_BYTES])
{
    struct buf text = {0};
    const json_t *files = json_object_get(post, "attachments");
    struct staged_message staged = {
        .chat = chat,
        .key = key,
        .person = json_member_text(post, "user"),
        .root = root,
        .at_ms = json_integer_value(json_object_get(post, "create_at")),
        .as = json_member_text(json_object_get(post, "props"), "override_username")};
    snprintf(key, KEY_BYTES, "%" PRId64 " %s %" PRIx64, staged.at_ms, staged.person,
             hash64_pair(slice_str(json_member_text(post, "message")),
                         slice_str(json_member_text(json_array_get(files, 0), "path"))));
    if (staged.at_ms <= 0 || staged.person[0] == '\0')
        return fail(from, "a post has no user or no timestamp (create_at)");
    if (starts_with(json_member_text(post, "type"), "system_")) {
        stage_left_out(from->stage, LEFT_NOTICES, "");
        return 0;
    }
    int rv = 0;
    staged.mentions = json_array();
    staged.files = json_array();
    markup_mattermost(from->stage, post, &text, staged.mentions);
    staged.text = buf_bytes(&text);
    for (size_t i = 0; i < json_array_size(files) && rv == 0; i++)
        rv = file_take(from, json_member_text(json_array_get(files, i), "path"), staged.files);
    if (rv == 0 && stage_message(from->stage, &staged)) changes_take(from, post, &staged);
    json_decref(staged.mentions);
    json_decref(staged.files);
    buf_free(&text);
    return rv;
}

static int thread_take(struct mattermost *from, json_t *post, const char *chat)
{
    char root[KEY_BYTES], key[KEY_BYTES];
    const json_t *replies = json_object_get(post, "replies");
    int rv = message_take(from, post, chat, NULL, root);
    for (size_t i = 0; i < json_array_size(replies) && rv == 0; i++)
        rv = message_take(from, json_array_get(replies, i), chat, root, key);
    return rv;
}

static int post_take(struct mattermost *from, json_t *post)
{
    char chat[KEY_BYTES];
    (void)channel_key(chat, json_member_text(post, "team"), json_member_text(post, "channel"));
    if (stage_row(from->stage,
                  stage_ask(from->stage, "SELECT 1 FROM chats WHERE key = ?", "s", chat)))
        return thread_take(from, post, chat);
    stage_left_out(from->stage, "posts in channels that the archive does not list", chat);
    return 0;
}

static int direct_post_take(struct mattermost *from, json_t *post)
{
    char chat[KEY_BYTES];
    int rv = direct_stage(from, json_object_get(post, "channel_members"), chat);
    return rv == 0 ? thread_take(from, post, chat) : rv;
}

/* ---- the whole ---- */

static int line_take(void *arg, json_t *line)
{
    static const struct {
        const char *type;
        int (*take)(struct mattermost *from, json_t *object);
    } TYPES[] = {{"team", team_take},
                 {"channel", channel_take},
                 {"user", user_take},
                 {"bot", bot_take},
                 {"direct_channel", direct_take},
                 {"post", post_take},
                 {"direct_post", direct_post_take}};
    struct mattermost *from = arg;
    const char *type = json_member_text(line, "type");
    if (!from->versioned) {
        from->versioned = json_integer_value(json_object_get(line, "version")) == 1;
        return from->versioned
                   ? 0
                   : fail(from, "not a Mattermost export, which must start with version 1");
    }
    for (size_t i = 0; i < ARRAY_COUNT(TYPES); i++)
        if (strcmp(type, TYPES[i].type) == 0)
            return TYPES[i].take(from, json_object_get(line, type));
    if (strcmp(type, "emoji") == 0)
        stage_left_out(from->stage, "pictures of custom emoji",
                       json_member_text(json_object_get(line, type), "name"));
    return 0;
}

/* The one file of JSON at the top, or of several the one that Mattermost's zip has. NULL: none. */
static sqlite3_stmt *lines_find(struct stage *stage)
{
    sqlite3_stmt *row = stage_ask(
        stage,
        "WITH top AS (SELECT path FROM entries WHERE path NOT GLOB '*/*' AND path GLOB '*.json*')"
        " SELECT path FROM top WHERE path = 'import.jsonl' OR (SELECT count(*) FROM top) = 1",
        "");
    return stage_row(stage, row) ? row : NULL;
}

static bool mattermost_knows(struct archive *archive)
{
    return lines_find(archive->stage) != NULL;
}

static int mattermost_all(struct archive *archive)
{
    char *path = mem_string(sql_text(lines_find(archive->stage), 0));
    struct mattermost from = {
        .archive = archive, .stage = archive->stage, .path = path, .teams = json_object()};
    int rv = values_each(archive, path, line_take, &from);
    json_decref(from.teams);
    free(path);
    return rv;
}

const struct source SOURCE_MATTERMOST = {
    .name = "Mattermost", .knows = mattermost_knows, .read = mattermost_all};
