/* admin/import/markup.c -- see markup.h. */
#include "admin/import/markup.h"

#include "chatd/db/chat_codec.h"
#include "chatd/slack/convert.h"
#include "log/base/bytes.h"

struct resolver {
    struct stage *stage;
    json_t *mentions;
};

/* Append "#title" for a public channel. Returns false for a private channel, because messages must
 * not reveal its name. */
static bool put_channel(struct stage *stage, const char *key, struct buf *name)
{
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
        found = put_channel(resolver->stage, mention->id, name);
    } else if (mention->kind != SLACK_GROUP) {
        found = stage_mention(resolver->stage, mention->id, name, resolver->mentions);
    }
    if (!mention->notifies) json_array_remove(resolver->mentions, count);
    return found;
}

void markup_slack(struct stage *stage, json_t *message, struct buf *out, json_t *mentions)
{
    struct resolver resolver = {stage, mentions};
    slack_convert(&(struct slack_options){.resolve = resolve, .arg = &resolver}, message, out);
}

void markup_mattermost(struct stage *stage, json_t *post, struct buf *out, json_t *mentions)
{
    struct resolver resolver = {stage, mentions};
    struct slack_options options = {.resolve = resolve, .arg = &resolver, .bare_mentions = true};
    mattermost_convert(&options, post, out);
}
