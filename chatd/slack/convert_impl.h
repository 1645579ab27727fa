/* chatd/slack/convert_impl.h -- private declarations shared by the converter's parsers. See
 * convert.h. */
#ifndef CHATD_SLACK_CONVERT_IMPL_H_
#define CHATD_SLACK_CONVERT_IMPL_H_

#include "chatd/proto/json.h"
#include "chatd/slack/convert.h"
#include "chatd/slack/document.h"

/* The syntax features that are recognized in a string. */
enum {
    TEXT_ENTITIES = 1 << 0,   /* &amp; &lt; &gt; */
    TEXT_EMOJI = 1 << 1,      /* :name: */
    TEXT_REFERENCES = 1 << 2, /* <url|label>, <@U1>, <!date...> */
    TEXT_NAMES = 1 << 3,      /* @alice, if `bare_mentions` is set. */
    TEXT_STYLES = 1 << 4,     /* *bold*, _italic_, ~strike~, `code` */
    TEXT_STRUCTURE = 1 << 5,  /* Quotes, code blocks and [label](url). */
    TEXT_RAW = 1 << 6,        /* All other text is already Markdown, and is not escaped. */

    TEXT_PLAIN = TEXT_ENTITIES | TEXT_EMOJI,
    TEXT_UNSTYLED = TEXT_PLAIN | TEXT_REFERENCES,
    TEXT_MRKDWN = TEXT_UNSTYLED | TEXT_NAMES | TEXT_STYLES | TEXT_STRUCTURE,
    TEXT_MARKDOWN = TEXT_EMOJI | TEXT_REFERENCES | TEXT_NAMES | TEXT_RAW,
};

enum { NESTING_MAX = 8 }; /* The maximum depth of blocks and attachments. Slack needs 4. */

struct converter {
    const struct slack_options *options;
    struct document doc;
    unsigned syntax;       /* The syntax of attachment text: TEXT_MRKDWN or TEXT_MARKDOWN. */
    struct slice fallback; /* The message's `text`. */
    json_t *labels; /* The labels of the mentions in `fallback`, by id. NULL until first used. */
    unsigned nesting;
    bool quoting; /* Inside a shared message or a link preview. */
    /* Show the fallback text too, because a block or element was not understood. */
    bool needs_fallback;
};

static inline bool has_type(const json_t *object, const char *type)
{
    return json_is_text(json_object_get(object, "type"), type);
}

static inline struct slice either(struct slice first, struct slice second)
{
    return first.len > 0 ? first : second;
}

/* ---- references.c ---- */

/* Look up a mention with the caller's resolver. On failure, return false and leave `name` as is. */
bool mention_resolve(struct converter *c, enum slack_mention_kind kind, struct slice id, bool typed,
                     struct buf *name);
/* Append a mention. `label`, which may be empty, is shown if the resolver finds no name. */
void mention_put(struct converter *c, enum slack_mention_kind kind, struct slice id,
                 struct slice label, unsigned flags);
/* Find a mention's label in the message's fallback text, as in <#C1|ops> or <!subteam^S1|@sre>.
 * Rich text itself contains only ids. */
struct slice mention_label(struct converter *c, struct slice id);
bool is_broadcast(struct slice id);
/* Append a <!date> format string, with its {tokens} replaced by the time in UTC. */
void date_format(int64_t seconds, struct slice format, struct buf *out);

/* ---- text.c ---- */

/* Append a string in the given syntax. `flags` apply to all of its text. */
void text_put(struct converter *c, struct slice text, unsigned syntax, unsigned flags);
/* Append the string to `out` as plain text. Returns the flags that all of its text shares. */
unsigned text_flatten(struct converter *c, struct slice text, unsigned syntax, struct buf *out);
/* Append a link whose label has the given syntax. Without a URL, only the label is appended. */
void text_link(struct converter *c, struct slice url, struct slice label, unsigned syntax);

/* ---- rich_text.c, blocks.c, attachments.c ---- */

void rich_text_put(struct converter *c, const json_t *block);
void blocks_put(struct converter *c, const json_t *blocks);
/* Append a row of buttons, menus or images. */
void elements_put(struct converter *c, const json_t *elements, const char *separator);
/* Append a text object, a string, or any other scalar. A string has the given syntax. */
void value_put(struct converter *c, const json_t *value, unsigned syntax);
void attachments_put(struct converter *c, const json_t *attachments);

#endif /* CHATD_SLACK_CONVERT_IMPL_H_ */
