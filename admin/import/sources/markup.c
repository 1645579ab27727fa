/* admin/import/sources/markup.c -- see markup.h. */
#include "admin/import/sources/markup.h"

#include "admin/import/links.h"
#include "chatd/db/chat_codec.h"
#include "chatd/slack/chars.h"
#include "chatd/slack/convert.h"
#include "chatd/slack/document.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

struct resolver {
    struct stage *stage;
    json_t *mentions, *channels;
};

/* Append "#title" for a public channel. Returns false for a private channel, because messages must
 * not reveal its name. It gets a link all the same, under the name that the message has for it. */
static bool put_channel(struct resolver *resolver, const char *key, struct buf *name)
{
    struct stage *stage = resolver->stage;
    json_array_append_new(resolver->channels, json_string(key));
    sqlite3_stmt *row = stage_query(stage, "SELECT title FROM chats WHERE key = ? AND kind = ?",
                                    "si", key, (int64_t)STAGED_OPEN);
    if (!stage_row(stage, row)) return false;
    buf_printf(name, "#%s", stage_text(row, 0));
    return true;
}

static bool resolve(void *arg, const struct slack_mention *mention, struct buf *name)
{
    struct resolver *resolver = arg;
    size_t count = json_array_size(resolver->mentions);
    bool found = mention->kind == SLACK_BROADCAST;
    if (found) {
        buf_str(name, MENTION_ALL);
        json_array_append_new(resolver->mentions, json_string(MENTION_ALL));
    } else if (mention->kind == SLACK_CHANNEL) {
        found = put_channel(resolver, mention->id, name);
    } else if (mention->kind != SLACK_GROUP) {
        found = stage_mention(resolver->stage, mention->id, name, resolver->mentions);
    }
    if (!mention->notifies) json_array_remove(resolver->mentions, count);
    return found;
}

void markup_slack(struct stage *stage, json_t *message, struct buf *out,
                  const struct staged_message *staged)
{
    struct resolver resolver = {stage, staged->mentions, staged->channels};
    slack_convert(&(struct slack_options){.resolve = resolve, .arg = &resolver}, message, out);
}

/* Append Mattermost's ~name as a reference to a channel of the team that the chat `here` is in. A
 * direct chat has no team, so the name must be unique. Returns false if there is no such channel.
 */
static bool put_named_channel(struct resolver *resolver, const char *here, struct slice name,
                              struct buf *out)
{
    sqlite3_stmt *row = stage_query(
        resolver->stage,
        "SELECT key FROM chats WHERE key = substr(?1, 1, instr(?1, '/')) || ?2 UNION ALL"
        " SELECT min(key) FROM chats WHERE NOT instr(?1, '/') AND key GLOB '*/' || ?2"
        " HAVING count(*) = 1",
        "sb", here, name);
    if (name.len == 0 || !stage_row(resolver->stage, row)) return false;
    struct buf title = {0};
    struct document plain = {0};
    if (!put_channel(resolver, stage_text(row, 0), &title))
        buf_printf(&title, "#%.*s", (int)name.len, (const char *)name.data);
    doc_text(&plain, buf_bytes(&title), 0);
    md_document(out, &plain);
    buf_free(&title);
    return true;
}

void markup_mattermost_channels(struct stage *stage, const char *chat, struct slice text,
                                json_t *channels, struct buf *out)
{
    struct resolver resolver = {.stage = stage, .channels = channels};
    size_t copied = 0;
    bool has_tilde = text.len > 0 && memchr(text.data, '~', text.len) != NULL;
    for (size_t at = 0, end; has_tilde && at<text.len; at = end> at ? end : at + 1) {
        end = links_skip_code(text, at);
        char before = byte_at(text, at - 1);
        if (byte_at(text, at) != '~' || is_alnum(before) || is_one_of(before, "~/\\")) continue;
        for (end++; is_alnum(byte_at(text, end)) || is_one_of(byte_at(text, end), "-_");)
            end++;
        buf_append(out, slice_range(text, copied, at));
        copied = put_named_channel(&resolver, chat, slice_range(text, at + 1, end), out) ? end : at;
    }
    if (copied < text.len) buf_append(out, slice_from(text, copied));
}

void markup_mattermost(struct stage *stage, json_t *post, struct buf *out,
                       const struct staged_message *staged)
{
    struct resolver resolver = {stage, staged->mentions, staged->channels};
    struct slack_options options = {.resolve = resolve, .arg = &resolver, .bare_mentions = true};
    struct buf converted = {0};
    mattermost_convert(&options, post, &converted);
    markup_mattermost_channels(stage, staged->chat, buf_bytes(&converted), staged->channels, out);
    buf_free(&converted);
}
