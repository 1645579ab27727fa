/* admin/import/sources/from_mattermost.c -- read Mattermost's bulk export.
 *
 * The export is one JSON Lines file. Each line is {"type": T, T: {...}}: the version, teams,
 * channels, users, then posts with their replies. Attachments are under data/. A user's key is the
 * username, a channel's is team/name, and a direct chat's is its sorted member list. */
#include <inttypes.h>
#include <stdlib.h>

#include "admin/import/owners.h"
#include "admin/import/source.h"
#include "admin/import/sources/markup.h"
#include "admin/import/values.h"
#include "chatd/proto/json.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    KEY_BYTES = 1024,       /* Ample, because Mattermost's names have at most 64 characters. */
    DIRECT_MEMBERS_MAX = 8, /* Mattermost's limit. */
};

struct mattermost {
    struct archive *archive;
    struct stage *stage;
    const char *path;
    bool versioned;
    json_t *teams; /* Maps the name of each team read so far to its "title", and whether it is
                      "open". */
};

static int fail(const struct mattermost *from, const char *why)
{
    return archive_fail(from->archive, from->path, why);
}

/* Return the timestamp object[key] in milliseconds, or 0 if it is missing or invalid. */
static int64_t time_of(const json_t *object, const char *key)
{
    double ms = json_number_value(json_object_get(object, key));
    return ms > 0 && ms < 1e15 ? (int64_t)ms : 0;
}

static bool has_text(const json_t *object, const char *key)
{
    return json_member_text(object, key)[0] != '\0';
}

static bool is_listed(struct mattermost *from, const char *chat)
{
    return stage_row(from->stage,
                     stage_query(from->stage, "SELECT 1 FROM chats WHERE key = ?", "s", chat));
}

/* Report a record as skipped, and return 0 so that reading continues. */
static int skip(struct mattermost *from, enum staged_type type, const char *reason,
                const char *detail)
{
    stage_skip(from->stage, type, reason, detail);
    return 0;
}

/* ---- teams, channels, people ---- */

static int import_team(struct mattermost *from, json_t *team)
{
    json_object_set_new(from->teams, json_member_text(team, "name"),
                        json_pack("{s:s, s:O*}", "title", json_member_text(team, "display_name"),
                                  "open", json_object_get(team, "allow_open_invite")));
    return skip(from, STAGED_OTHER, "teams (but not their channels)",
                json_member_text(team, "display_name"));
}

static const char *channel_key(char out[KEY_BYTES], const char *team, const char *channel)
{
    snprintf(out, KEY_BYTES, "%s/%s", team, channel);
    return out;
}

/* Stage a channel. If the export has several teams, the title is prefixed with the team's name, and
 * the public channels of an invitation-only team become private. */
static int import_channel(struct mattermost *from, json_t *channel)
{
    char key[KEY_BYTES], title[KEY_BYTES];
    const json_t *team = json_object_get(from->teams, json_member_text(channel, "team"));
    const char *name = has_text(channel, "display_name") ? "display_name" : "name";
    if (!has_text(channel, "name"))
        return skip(from, STAGED_CHAT, SKIP_NAMELESS_CHATS, json_member_text(channel, name));
    bool several = json_object_size(from->teams) > 1;
    snprintf(title, sizeof(title), "%s%s%s", several ? json_member_text(team, "title") : "",
             several ? ": " : "", json_member_text(channel, name));
    enum staged_kind kind =
        strcmp(json_member_text(channel, "type"), "O") == 0 ? STAGED_OPEN : STAGED_PRIVATE;
    if (kind == STAGED_OPEN && several && !json_is_true(json_object_get(team, "open")))
        kind = source_limited_channel(from->archive, title);
    stage_chat(
        from->stage,
        channel_key(key, json_member_text(channel, "team"), json_member_text(channel, "name")),
        kind, title, time_of(channel, "deleted_at") > 0);
    stage_topic(from->stage, key, json_member_text(channel, "header"),
                json_member_text(channel, "purpose"));
    return 0;
}

/* Mattermost mutes a chat by marking it as unread only for mentions. */
static void import_preferences(struct mattermost *from, const char *chat, const char *username,
                               const json_t *member)
{
    static const char *const RULES[][2] = {
        {"all", "all"}, {"mention", "mentions"}, {"none", "nothing"}};
    const json_t *notify = json_object_get(member, "notify_props");
    const char *rule = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(RULES); i++)
        if (json_is_text(json_object_get(notify, "desktop"), RULES[i][0])) rule = RULES[i][1];
    stage_preferences(from->stage, chat, username,
                      json_is_true(json_object_get(member, "favorite")),
                      json_is_text(json_object_get(notify, "mark_unread"), "mention"), rule);
}

/* Find a file in the archive and store its actual path in `found`. `listed_path` is the path in the
 * export, which may or may not be relative to data/. */
static void file_find(struct mattermost *from, const char *listed_path, struct buf *found)
{
    buf_str(found, "data/");
    archive_path(listed_path, found);
    if (archive_has(from->archive, (const char *)found->data)) return;
    found->len = 0;
    archive_path(listed_path, found);
}

static void import_memberships(struct mattermost *from, const char *username, const json_t *team)
{
    char key[KEY_BYTES];
    size_t i;
    const json_t *channel;
    json_array_foreach(json_object_get(team, "channels"), i, channel)
    {
        bool admin = strstr(json_member_text(channel, "roles"), "channel_admin") != NULL;
        (void)channel_key(key, json_member_text(team, "name"), json_member_text(channel, "name"));
        stage_member(from->stage, key, username, admin);
        import_preferences(from, key, username, channel);
        if (!is_listed(from, key))
            stage_left_out(from->stage, "memberships of channels that the archive does not list",
                           key);
    }
}

static int import_user(struct mattermost *from, json_t *user)
{
    char name[KEY_BYTES];
    const char *username = json_member_text(user, "username");
    const char *roles = json_member_text(user, "roles");
    const json_t *teams = json_object_get(user, "teams");
    if (username[0] == '\0')
        return skip(from, STAGED_USER, SKIP_NAMELESS_USERS, json_member_text(user, "email"));
    snprintf(name, sizeof(name), "%s %s", json_member_text(user, "first_name"),
             json_member_text(user, "last_name"));
    struct buf photo = {0};
    if (has_text(user, "profile_image"))
        file_find(from, json_member_text(user, "profile_image"), &photo);
    stage_person(from->stage,
                 &(struct staged_person){.key = username,
                                         .name = name,
                                         .username = username,
                                         .mail = json_member_text(user, "email"),
                                         .guest = strstr(roles, "system_guest") != NULL,
                                         .gone = time_of(user, "delete_at") > 0,
                                         .listed = true,
                                         .photo = (const char *)photo.data});
    buf_free(&photo);
    stage_time(from->stage, time_of(user, "delete_at"));
    for (size_t i = 0; i < json_array_size(teams); i++)
        import_memberships(from, username, json_array_get(teams, i));
    if (strstr(roles, "system_admin") != NULL) stage_left_out(from->stage, SKIP_ADMINS, username);
    return 0;
}

/* Stage a bot. If the export also listed the bot as a user, that row is replaced. */
static int import_bot(struct mattermost *from, json_t *bot)
{
    const char *key = json_member_text(bot, "username");
    if (key[0] == '\0')
        return skip(from, STAGED_USER, SKIP_NAMELESS_USERS, json_member_text(bot, "display_name"));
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

/* Stage a direct chat. `members` lists usernames, or objects with a username. Returns false if the
 * list is empty or too long, or a member has no name. */
static bool direct_stage(struct mattermost *from, const json_t *members, char key[KEY_BYTES])
{
    const char *names[DIRECT_MEMBERS_MAX];
    size_t count = json_array_size(members), len = 0;
    if (count == 0 || count > DIRECT_MEMBERS_MAX) return false;
    for (size_t i = 0; i < count; i++) {
        const json_t *member = json_array_get(members, i);
        names[i] = json_is_string(member) ? json_string_value(member)
                                          : json_member_text(member, "username");
        if (names[i][0] == '\0') return false;
    }
    qsort(names, count, sizeof(names[0]), name_order);
    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp(names[i], names[i - 1]) != 0)
            len += (size_t)snprintf(key + len, KEY_BYTES - len, " %.100s", names[i]);
    stage_chat(from->stage, key, count <= 2 ? STAGED_DIRECT : STAGED_PRIVATE, "", false);
    for (size_t i = 0; i < count; i++)
        stage_member(from->stage, key, names[i], false);
    return true;
}

static int import_direct(struct mattermost *from, json_t *channel)
{
    char key[KEY_BYTES];
    const json_t *members = json_object_get(channel, "participants");
    if (json_array_size(members) == 0) members = json_object_get(channel, "members");
    if (!direct_stage(from, members, key))
        return skip(from, STAGED_CHAT, "direct chats without members, or with more than 8", "");
    size_t i;
    const json_t *member;
    json_array_foreach(members, i, member)
        import_preferences(from, key, json_member_text(member, "username"), member);
    json_array_foreach(json_object_get(channel, "favorited_by"), i, member)
        stage_preferences(from->stage, key, json_slice(member).data, true, false, NULL);
    if (has_text(channel, "header")) stage_left_out(from->stage, "headers of direct messages", key);
    return 0;
}

/* ---- posts ---- */

static void import_file(struct mattermost *from, const char *listed_path, json_t *files)
{
    struct buf found = {0};
    const char *slash = strrchr(listed_path, '/');
    if (listed_path[0] == '\0') {
        stage_skip(from->stage, STAGED_FILE, "files without a name", "");
        return;
    }
    file_find(from, listed_path, &found);
    const char *path = (const char *)found.data;
    json_array_append_new(files, json_pack("{s:s, s:s}", "path", path, "name",
                                           slash == NULL ? listed_path : slash + 1));
    buf_free(&found);
}

static void import_changes(struct mattermost *from, const json_t *post,
                           const struct staged_message *staged)
{
    size_t i;
    const json_t *reaction;
    json_array_foreach(json_object_get(post, "reactions"), i, reaction)
    {
        const char *name = json_member_text(reaction, "emoji_name");
        char *emoji = emoji_reaction(name);
        if (name[0] != '\0' && has_text(reaction, "user"))
            stage_reaction(from->stage, staged, json_member_text(reaction, "user"), emoji);
        else
            stage_skip(from->stage, STAGED_REACTION, SKIP_REACTIONS, name);
        free(emoji);
    }
    if (json_is_true(json_object_get(post, "is_pinned")))
        stage_pin(from->stage, staged, json_member_text(post, "user"));
    if (json_array_size(json_object_get(post, "flagged_by")) > 0)
        stage_left_out(from->stage, "marks for saved messages", "");
    if (json_array_size(json_object_get(post, "thread_followers")) > 0)
        stage_left_out(from->stage, "thread subscriptions", "");
}

/* Return the key of a post's author. Mattermost attributes a webhook's posts to the user who
 * created the webhook. We attribute them to a bot instead, one per display name. The bot's key
 * contains a space so that it cannot collide with a username. */
static const char *import_author(struct mattermost *from, const json_t *post, char key[KEY_BYTES])
{
    const json_t *props = json_object_get(post, "props");
    const json_t *hooked = json_object_get(props, "from_webhook");
    const char *user = json_member_text(post, "user");
    if (!json_is_true(hooked) && !json_is_text(hooked, "true")) return user;
    if (stage_row(
            from->stage,
            stage_query(from->stage, "SELECT 1 FROM people WHERE key = ? AND bot", "s", user)))
        return user;
    const char *name = json_member_text(props, "override_username");
    if (name[0] == '\0') name = json_member_text(props, "webhook_display_name");
    if (name[0] == '\0') name = "Webhook";
    snprintf(key, KEY_BYTES, "webhook %s", name);
    stage_person(from->stage, &(struct staged_person){.key = key, .name = name, .bot = true});
    return key;
}

/* Returns why the post is not imported, or NULL. System messages with replies are kept. */
static const char *reason_to_skip(const json_t *post)
{
    if (starts_with(json_member_text(post, "type"), "system_") &&
        json_array_size(json_object_get(post, "replies")) == 0)
        return SKIP_SYSTEM_MESSAGES;
    if (time_of(post, "create_at") == 0) return SKIP_UNDATED;
    return has_text(post, "user") ? NULL : "messages without an author";
}

static void import_departure(struct mattermost *from, const json_t *post, const char *chat)
{
    const char *type = json_member_text(post, "type"), *user = "";
    if (starts_with(type, "system_leave_")) user = json_member_text(post, "user");
    if (starts_with(type, "system_remove_from_"))
        user = json_member_text(json_object_get(post, "props"), "removedUsername");
    if (user[0] != '\0') owners_note_departure(from->stage, chat, user, time_of(post, "create_at"));
}

/* Stage a post. Posts have no ids, so `key` is built from the time, author and content hash. */
static void import_message(struct mattermost *from, json_t *post, const char *chat,
                           const char *root, char key[KEY_BYTES])
{
    struct buf text = {0};
    const json_t *files = json_object_get(post, "attachments");
    const char *reason = reason_to_skip(post);
    char author[KEY_BYTES];
    snprintf(key, KEY_BYTES, "%" PRId64 " %s %" PRIx64, time_of(post, "create_at"),
             json_member_text(post, "user"),
             hash64_pair(slice_str(json_member_text(post, "message")),
                         slice_str(json_member_text(json_array_get(files, 0), "path"))));
    import_departure(from, post, chat);
    stage_time(from->stage, time_of(post, "create_at"));
    stage_time(from->stage, time_of(post, "edit_at"));
    if (reason != NULL) {
        stage_skip(from->stage, STAGED_MESSAGE, reason, json_member_text(post, "type"));
        return;
    }
    struct staged_message staged = {
        .chat = chat,
        .key = key,
        .person = import_author(from, post, author),
        .root = root,
        .at_ms = time_of(post, "create_at"),
        .edited_ms = time_of(post, "edit_at"),
        .as = json_member_text(json_object_get(post, "props"), "override_username"),
        .mentions = json_array(),
        .channels = json_array(),
        .files = json_array()};
    markup_mattermost(from->stage, post, &text, &staged);
    if (text.len == 0 && json_array_size(files) == 0 &&
        json_array_size(json_object_get(post, "replies")) > 0)
        buf_str(&text, EMPTY_ROOT);
    staged.text = buf_bytes(&text);
    for (size_t i = 0; i < json_array_size(files); i++)
        import_file(from, json_member_text(json_array_get(files, i), "path"), staged.files);
    if (stage_message(from->stage, &staged)) import_changes(from, post, &staged);
    json_decref(staged.mentions);
    json_decref(staged.channels);
    json_decref(staged.files);
    buf_free(&text);
}

static int import_thread(struct mattermost *from, json_t *post, const char *chat)
{
    char root[KEY_BYTES], key[KEY_BYTES];
    const json_t *replies = json_object_get(post, "replies");
    import_message(from, post, chat, NULL, root);
    for (size_t i = 0; i < json_array_size(replies); i++)
        import_message(from, json_array_get(replies, i), chat, root, key);
    return 0;
}

static int thread_skip(struct mattermost *from, const json_t *post, const char *reason,
                       const char *detail)
{
    for (size_t i = 0; i <= json_array_size(json_object_get(post, "replies")); i++) {
        stage_skip(from->stage, STAGED_MESSAGE, reason, detail);
        from->archive->strays++;
    }
    return 0;
}

static int import_post(struct mattermost *from, json_t *post)
{
    char chat[KEY_BYTES];
    (void)channel_key(chat, json_member_text(post, "team"), json_member_text(post, "channel"));
    if (is_listed(from, chat)) return import_thread(from, post, chat);
    return thread_skip(from, post, "posts in channels that the archive does not list", chat);
}

static int import_direct_post(struct mattermost *from, json_t *post)
{
    char chat[KEY_BYTES];
    if (direct_stage(from, json_object_get(post, "channel_members"), chat))
        return import_thread(from, post, chat);
    return thread_skip(from, post, "posts in direct chats without members, or with more than 8",
                       json_member_text(post, "user"));
}

static int import_emoji(struct mattermost *from, json_t *emoji)
{
    struct buf found = {0};
    const char *name = json_member_text(emoji, "name");
    if (!has_text(emoji, "image")) return skip(from, STAGED_OTHER, SKIP_EMOJI, name);
    file_find(from, json_member_text(emoji, "image"), &found);
    stage_emoji(from->stage, name, (const char *)found.data);
    buf_free(&found);
    return 0;
}

/* ---- the whole export ---- */

static int import_line(void *arg, json_t *line)
{
    static const struct {
        const char *type;
        int (*take)(struct mattermost *from, json_t *object);
    } TYPES[] = {{"team", import_team},   {"channel", import_channel},
                 {"user", import_user},   {"bot", import_bot},
                 {"emoji", import_emoji}, {"direct_channel", import_direct},
                 {"post", import_post},   {"direct_post", import_direct_post}};
    struct mattermost *from = arg;
    const char *type = json_member_text(line, "type");
    if (!from->versioned) {
        const char *created = json_member_text(json_object_get(line, "info"), "created");
        sqlite3_stmt *seconds = stage_query(from->stage, "SELECT strftime('%s', ?)", "s", created);
        stage_time(from->stage, stage_number(from->stage, seconds) * 1000);
        from->versioned = json_integer_value(json_object_get(line, "version")) == 1;
        return from->versioned
                   ? 0
                   : fail(from, "not a Mattermost export, which must start with version 1");
    }
    for (size_t i = 0; i < ARRAY_COUNT(TYPES); i++) {
        if (strcmp(type, TYPES[i].type) != 0) continue;
        json_t *record = json_object_get(line, type);
        int rv = TYPES[i].take(from, record);
        fields_count(&from->archive->fields, from->stage, type, record);
        return rv;
    }
    const char *name = json_member_text(json_object_get(line, type), "name");
    if (strcmp(type, "role") == 0 || strcmp(type, "scheme") == 0)
        return skip(from, STAGED_OTHER, "roles and permission schemes", name);
    return skip(from, STAGED_OTHER, "lines of an unknown type", type);
}

static int mattermost_all(struct archive *archive)
{
    const char *path = archive->lines;
    struct mattermost from = {
        .archive = archive, .stage = archive->stage, .path = path, .teams = json_object()};
    int rv = values_each(archive, path, import_line, &from);
    if (rv == 0 && !from.versioned)
        rv = fail(&from, "not a Mattermost export, which must be JSON Lines in UTF-8, not UTF-16");
    json_decref(from.teams);
    return rv;
}

const struct source SOURCE_MATTERMOST = {.name = "Mattermost", .read = mattermost_all};
