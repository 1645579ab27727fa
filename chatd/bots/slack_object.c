/* chatd/bots/slack_object.c -- see slack_object.h. */
#include "chatd/bots/slack_object.h"

#include "chatd/bots/slack_form.h"
#include "chatd/slack/body.h"
#include "chatd/slack/document.h"
#include "chatd/slack/emoji.h"

/* The most mentions to convert per message; the rest stay as typed. This bounds the request's size,
 * because a mention can be 33 times as long in Slack's format as in ours. */
enum { MENTIONS_MAX = 100 };

struct slice slack_ts(struct task *task, int64_t time_ms, seq_t seq)
{
    return task_format(task, "%010lld.%06llu", (long long)(time_ms / 1000),
                       (unsigned long long)seq);
}

seq_t slack_ts_seq(struct slice ts)
{
    uint64_t seconds, seq;
    bool valid = slice_number(slice_split(&ts, '.'), &seconds) && slice_number(ts, &seq);
    return valid ? seq : 0;
}

/* An imported message has its original time. */
struct slice slack_event_ts(struct task *task, const json_t *event)
{
    json_int_t original_ms = slack_integer(event, "at");
    return slack_ts(task, original_ms != 0 ? original_ms : slack_integer(event, "ts"),
                    (seq_t)slack_integer(event, "s"));
}

json_t *slack_event_of(const struct slack_view *view, const struct record_view *record)
{
    struct buf *text = task_buf(view->task);
    bool known = event_write_for(text, view->chat, record, view->bot);
    return known ? slack_parse(view->task, buf_bytes(text)) : NULL;
}

int slack_read_event(const struct slack_view *view, seq_t seq, json_t **out)
{
    struct store_query query = query_records(view->chat, seq, 1);
    struct record_view record;
    query.limit_bytes = PAYLOAD_BYTES_MAX;
    int err = seq < view->visible ? ERR_RESET : db_query(view->task, &query);
    struct slice rows = buf_bytes(&query.rows);
    *out = err == 0 && next_record(&rows, &record) ? slack_event_of(view, &record) : NULL;
    if (*out == NULL) *out = slack_own(view->task, json_pack("{s:I}", "s", (json_int_t)seq));
    return err == ERR_RESET || err == ERR_COLD_LOST ? 0 : err;
}

json_t *slack_current_body(const json_t *event)
{
    const json_t *edit = json_object_get(event, "e");
    return json_object_get(edit != NULL ? edit : event, "b");
}

/* Events from before version 0.6 have no `mentions`. */
json_t *slack_mentioned(const json_t *event)
{
    json_t *list = json_object_get(json_object_get(event, "e"), "mentions"), *ids = json_array();
    if (list == NULL) list = json_object_get(event, "mentions");
    if (json_array_extend(ids, list) == 0) return ids;
    (void)json_array_extend(ids, json_object_get(event, "ment"));
    (void)json_array_extend(ids, json_object_get(event, "ment_users"));
    (void)json_array_extend(ids, json_object_get(json_object_get(event, "b"), "mentions"));
    return ids;
}

/* ---- text ---- */

/* A name by which a user can be @-mentioned: their id or their display name. */
struct alias {
    struct slice user, text; /* `text` is NUL-terminated. */
};
struct aliases {
    struct alias all[2 * RECORD_TAGS_MAX];
    unsigned count;
};

static int read_aliases(struct task *task, const json_t *users, struct aliases *out)
{
    for (size_t i = 0; i < json_array_size(users) && i < RECORD_TAGS_MAX; i++) {
        struct slice user = json_slice(json_array_get(users, i));
        struct item_view name;
        if (!id_valid(user)) continue;
        int err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_NAME), &name);
        if (err != 0) return err;
        out->all[out->count++] = (struct alias){user, user};
        if (name.value.len > 0)
            out->all[out->count++] = (struct alias){user, task_copy(task, name.value)};
    }
    return 0;
}

/* Return the longest alias that `text` starts with as a whole word, or NULL. */
static const struct alias *find_alias(const struct aliases *aliases, struct slice text)
{
    const struct alias *best = NULL;
    for (const struct alias *alias = aliases->all; alias < aliases->all + aliases->count; alias++) {
        size_t len = alias->text.len;
        if (len > text.len || (best != NULL && len <= best->text.len)) continue;
        bool whole = len == text.len || !is_alnum(((const char *)text.data)[len]);
        if (whole && slice_is_nocase(slice_range(text, 0, len), alias->text.data)) best = alias;
    }
    return best;
}

/* Convert text to Slack's format. Escaping &, < and > keeps users from forging mentions. */
static void write_text(struct slice text, const struct aliases *aliases, struct buf *out)
{
    unsigned mentions_count = 0;
    bool in_url = false;
    for (size_t at = 0; at < text.len; at++) {
        char c = ((const char *)text.data)[at];
        in_url = in_url ? c != ' ' && c != '\n' : slice_starts(slice_from(text, at), "://");
        const struct alias *alias = c == '@' && mentions_count < MENTIONS_MAX
                                        ? find_alias(aliases, slice_from(text, at + 1))
                                        : NULL;
        size_t emoji_bytes = in_url ? 0 : emoji_to_name(slice_from(text, at), out);
        if (emoji_bytes > 0) {
            at += emoji_bytes - 1;
        } else if (alias != NULL) {
            buf_printf(out, "<@%.*s>", (int)alias->user.len, (const char *)alias->user.data);
            at += alias->text.len;
            mentions_count++;
        } else if (slice_starts(slice_from(text, at), MARKDOWN_ESCAPE "@")) {
            buf_u8(out, '@');
            at += strlen(MARKDOWN_ESCAPE);
        } else if (slice_starts(slice_from(text, at), MARKDOWN_ESCAPE)) {
            /* Drop the escape character, because it would break the app's pattern matching. */
            at += strlen(MARKDOWN_ESCAPE) - 1;
        } else if (c == '&' || c == '<' || c == '>') {
            buf_str(out, c == '&' ? "&amp;" : c == '<' ? "&lt;" : "&gt;");
        } else {
            buf_u8(out, (uint8_t)c);
        }
    }
}

static int add_text(struct task *task, const json_t *event, json_t *message)
{
    struct aliases *aliases = task_alloc(task, sizeof(*aliases));
    struct buf *markdown = task_buf(task), *text = task_buf(task);
    const json_t *body = slack_current_body(event);
    int err = read_aliases(task, slack_own(task, slack_mentioned(event)), aliases);
    body_markdown(body, json_member_slice(body, "text"), markdown);
    write_text(buf_bytes(markdown), aliases, text);
    slack_set(message, "text", buf_bytes(text));
    return err;
}

/* ---- the other fields ---- */

static void add_files(const struct slack_view *view, const json_t *media, json_t *message)
{
    json_t *files = json_array();
    for (size_t i = 0; i < json_array_size(media); i++) {
        const json_t *file = json_array_get(media, i);
        const char *id = json_member_text(file, "id"), *name = json_member_text(file, "name");
        if (id[0] == '\0') continue;
        struct buf *url = task_buf(view->task);
        buf_append(url, view->site);
        buf_printf(url, "/v1/files/%s?c=", id);
        buf_percent(url, view->chat, "-._");
        json_t *one = json_pack("{s:s, s:s, s:s, s:s, s:I}", "id", id, "name", name, "title", name,
                                "mimetype", json_member_text(file, "mime"), "size",
                                slack_integer(file, "size"));
        if (view->site.len > 0) slack_set(one, "url_private", buf_bytes(url));
        json_object_set(one, "url_private_download", json_object_get(one, "url_private"));
        json_array_append_new(files, one);
    }
    if (json_array_size(files) > 0) json_object_set(message, "files", files);
    json_decref(files);
}

/* A page has only the number of users, so `users` lists at most the bot itself. */
static void add_reactions(const struct slack_view *view, const json_t *folded, json_t *message)
{
    json_t *reactions = json_array();
    for (size_t i = 0; i < json_array_size(folded); i++) {
        const json_t *one = json_array_get(folded, i);
        struct buf *name = task_buf(view->task);
        emoji_reaction_name(json_slice(json_array_get(one, 0)), name);
        json_t *own = json_is_true(json_array_get(one, 2)) ? slack_string(view->bot) : NULL;
        json_array_append_new(reactions,
                              json_pack("{s:o, s:O, s:[o*]}", "name", slack_string(buf_bytes(name)),
                                        "count", json_array_get(one, 1), "users", own));
    }
    if (json_array_size(reactions) > 0) json_object_set(message, "reactions", reactions);
    json_decref(reactions);
}

static int add_thread(const struct slack_view *view, const json_t *event, json_t *message)
{
    const json_t *summary = json_object_get(event, "t");
    seq_t seq = (seq_t)slack_integer(event, "th");
    json_t *root;
    if (json_integer_value(json_array_get(summary, 0)) > 0) {
        json_object_set(message, "thread_ts", json_object_get(message, "ts"));
        json_object_set(message, "reply_count", json_array_get(summary, 0));
        slack_set(message, "latest_reply",
                  slack_ts(view->task, json_integer_value(json_array_get(summary, 1)),
                           (seq_t)json_integer_value(json_array_get(summary, 2))));
    }
    if (seq == 0) return 0;
    int err = slack_read_event(view, seq, &root);
    slack_set(message, "thread_ts", slack_event_ts(view->task, root));
    json_object_set(message, "parent_user_id", json_object_get(root, "u"));
    return err;
}

int slack_object(const struct slack_view *view, const json_t *event, json_t **out)
{
    struct task *task = view->task;
    const json_t *edit = json_object_get(event, "e"), *body = slack_current_body(event);
    json_t *user = json_object_get(event, "u");
    json_t *message = *out = slack_own(
        task, json_pack("{s:s, s:O, s:s}", "type", "message", "user", user, "team", SLACK_TEAM));
    slack_set(message, "ts", slack_event_ts(task, event));
    if (id_is_bot(json_slice(user))) { /* Apps check these fields to avoid endless reply loops. */
        slack_set(message, "subtype", slice_str("bot_message"));
        json_object_set(message, "bot_id", user);
        json_object_set(message, "app_id", user);
        json_object_set(message, "username", json_object_get(body, "as"));
        (void)json_object_update(message, slack_own(task, slack_form_load(body)));
    }
    if (edit != NULL)
        json_object_set_new(
            message, "edited",
            json_pack("{s:O, s:o}", "user", user, "ts", slack_string(slack_event_ts(task, edit))));
    add_files(view, json_object_get(event, "media"), message);
    add_reactions(view, json_object_get(event, "r"), message);
    int err = json_object_get(message, "text") == NULL ? add_text(task, event, message) : 0;
    return err != 0 ? err : add_thread(view, event, message);
}
