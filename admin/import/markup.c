/* admin/import/markup.c -- see markup.h. Slack's marks, links and attachments are those of
 * webhooks: chatd/bots/slack.h reads them. */
#include "admin/import/markup.h"

#include <ctype.h>
#include <stdlib.h>

#include "chatd/bots/slack.h"
#include "chatd/db/chat_codec.h"
#include "chatd/proto/json.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"

struct markup {
    struct stage *stage;
    json_t *mentions;
    struct buf *out;
};

/* Appends what stands at text for us, and returns how many bytes that took; 0: it stays. */
typedef size_t (*markup_rule)(struct markup *markup, const char *text);

static size_t put_all(struct markup *markup, size_t taken)
{
    buf_str(markup->out, MENTION_ALL);
    json_array_append_new(markup->mentions, json_string(MENTION_ALL));
    return taken;
}

/* How long the code is that begins here; 0: none does. */
static size_t code_bytes(const char *text)
{
    if (text[0] != '`') return 0;
    bool fenced = starts_with(text, "```");
    const char *end = fenced ? strstr(text + 3, "```") : strpbrk(text + 1, "`\n");
    return end == NULL || *end != '`' ? 0 : (size_t)(end - text) + (fenced ? 3 : 1);
}

/* Names of emoji and of people do not begin within a word: 10:100:1, alice@example.org. */
static void rewrite(struct markup *markup, const char *text, markup_rule rule)
{
    for (const char *at = text; *at != '\0';) {
        size_t taken = 0, code = code_bytes(at);
        bool in_word = at > text && (isalnum((unsigned char)at[-1]) || at[-1] == '/');
        if (code == 0 && !in_word) taken = emoji_put(at, markup->out);
        if (code == 0 && taken == 0 && (!in_word || *at == '<')) taken = rule(markup, at);
        if (taken == 0) {
            taken = code > 0 ? code : 1;
            buf_put(markup->out, at, taken);
        }
        at += taken;
    }
}

/* Append, in a line of its own, what a webhook would say with this one member. value is taken. */
static void put_slack(const char *key, json_t *value, struct buf *out)
{
    struct slack_message message;
    json_t *object = json_pack("{s:o*}", key, value);
    char *body = json_dumps(object, JSON_COMPACT);
    if (body != NULL && slack_read(slice_str(body), &message) == 0) {
        if (out->len > 0) buf_u8(out, '\n');
        buf_put(out, message.text.data, message.text.len);
        buf_free(&message.text);
        buf_free(&message.name);
    }
    free(body);
    json_decref(object);
}

/* But for previews of links, which Slack made itself. */
static void put_attachments(const json_t *attachments, struct buf *out)
{
    size_t i;
    json_t *one;
    json_array_foreach(attachments, i, one)
    {
        if (json_object_get(one, "original_url") == NULL ||
            json_is_true(json_object_get(one, "is_share")))
            put_slack("attachments", json_pack("[O]", one), out);
    }
}

/* ---- Slack ---- */

static bool put_channel(struct markup *markup, const char *key)
{
    sqlite3_stmt *row =
        stage_ask(markup->stage, "SELECT title FROM chats WHERE key = ? AND kind = ?", "si", key,
                  (int64_t)STAGED_OPEN);
    if (!stage_row(markup->stage, row)) return false;
    buf_u8(markup->out, '#');
    buf_put(markup->out, stage_text(row, 0), strlen(stage_text(row, 0)));
    return true;
}

/* <@U1>, <#C1> and <!channel>, each perhaps with |label. An address stays whole. */
static size_t slack_rule(struct markup *markup, const char *text)
{
    if (text[0] != '<') return 0;
    size_t taken = strcspn(text + 1, "<>\n") + 2;
    if (text[taken - 1] != '>' || taken < 4) return 0;
    char *key = mem_string((struct slice){text + 2, strcspn(text + 2, "|>")});
    bool all =
        strcmp(key, "channel") == 0 || strcmp(key, "everyone") == 0 || strcmp(key, "here") == 0;
    bool done = text[1] == '@'   ? stage_mention(markup->stage, key, markup->out, markup->mentions)
                : text[1] == '#' ? put_channel(markup, key)
                                 : text[1] == '!' && all && put_all(markup, taken) > 0;
    if (!done) buf_put(markup->out, text, taken);
    free(key);
    return taken;
}

void markup_slack(struct stage *stage, json_t *message, struct buf *out, json_t *mentions)
{
    struct buf named = {0};
    struct markup markup = {.stage = stage, .mentions = mentions, .out = &named};
    rewrite(&markup, json_member_text(message, "text"), slack_rule);
    for (struct reader r = reader_of(buf_bytes(&named)); reader_left(&r) > 0;) {
        struct slice piece = read_bytes(&r, stage_piece((struct slice){r.at, reader_left(&r)}));
        put_slack("text", json_stringn(piece.data, piece.len), out);
    }
    buf_free(&named);
    if (out->len == 0) put_slack("blocks", json_incref(json_object_get(message, "blocks")), out);
    put_attachments(json_object_get(message, "attachments"), out);
}

/* ---- Mattermost ---- */

/* @alice; a full stop behind it may be the sentence's. */
static size_t mattermost_rule(struct markup *markup, const char *text)
{
    char name[ID_BYTES_MAX + 1];
    size_t len = 0;
    if (text[0] != '@') return 0;
    for (; len < ID_BYTES_MAX && text[len + 1] != '\0' &&
           (isalnum((unsigned char)text[len + 1]) || strchr("._-", text[len + 1]) != NULL);
         len++)
        name[len] = (char)tolower((unsigned char)text[len + 1]);
    for (; len > 0; len--) {
        name[len] = '\0';
        if (strcmp(name, "channel") == 0 || strcmp(name, "all") == 0 || strcmp(name, "here") == 0)
            return put_all(markup, len + 1);
        if (stage_mention(markup->stage, name, markup->out, markup->mentions)) return len + 1;
        if (isalnum((unsigned char)name[len - 1])) break;
    }
    return 0;
}

void markup_mattermost(struct stage *stage, json_t *post, struct buf *out, json_t *mentions)
{
    struct markup markup = {.stage = stage, .mentions = mentions, .out = out};
    rewrite(&markup, json_member_text(post, "message"), mattermost_rule);
    put_attachments(json_object_get(json_object_get(post, "props"), "attachments"), out);
}
