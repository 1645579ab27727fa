/* chatd/slack/convert.h -- converts a Slack or Mattermost message to our Markdown.
 *
 * Incoming webhooks, slash command replies and `parley import` all use it. It keeps every word,
 * link, author and emoji that Slack shows. If it does not understand a block, it adds the
 * message's fallback `text`.
 *
 *     convert.c -> attachments.c -> blocks.c -> rich_text.c -> text.c -> references.c
 *
 * Each of these parsers calls only those to its right. They fill a document (document.h), and
 * markdown.h writes it out.
 *
 * Borrows: every argument until return. Thread: any; no state.
 * Errors:  none. A value of the wrong JSON type is treated as absent.
 * Bounds:  time and memory are linear in the input.
 * Tests:   slack_test, slack_property_test, slack_fuzz. */
#ifndef CHATD_SLACK_CONVERT_H_
#define CHATD_SLACK_CONVERT_H_

#include <jansson.h>

#include "log/base/codec.h"

enum slack_mention_kind {
    SLACK_USER,      /* <@U1> */
    SLACK_USERNAME,  /* @alice, without angle brackets; the id is in lowercase. */
    SLACK_CHANNEL,   /* <#C1> */
    SLACK_GROUP,     /* <!subteam^S1> */
    SLACK_BROADCAST, /* @channel, @here, @everyone or @all. The id omits the @. */
};

struct slack_mention {
    enum slack_mention_kind kind;
    const char *id;
    bool typed;    /* It is plain text, such as @channel, and not markup. */
    bool notifies; /* False inside a shared message or a link preview. */
};

struct slack_options {
    /* An optional callback that appends a mention's display name, with its @ or #, to `name`. If it
     * returns false, the label from the message is shown instead, or else the id. */
    bool (*resolve)(void *arg, const struct slack_mention *mention, struct buf *name);
    void *arg;
    bool bare_mentions; /* Also treat a plain @name as a mention, like Slack's `link_names`. */
    bool markdown;      /* For slack_convert: strings are Markdown, as in Mattermost, not mrkdwn. */
    bool incomplete;    /* Mark the result as truncated, because the caller dropped part of it. */
    /* Longer results are truncated (markdown.h). Must be over 100, or 0 for no limit. */
    size_t bytes_max;
};

/* Append the `text`, `blocks` and `attachments` of a Slack message. */
void slack_convert(const struct slack_options *options, const json_t *message, struct buf *out);

/* Append the `message` and `props.attachments` of a Mattermost post. They are Markdown already, so
 * only their mentions and emoji names change. */
void mattermost_convert(const struct slack_options *options, const json_t *post, struct buf *out);

/* Append text that is already in Parley's Markdown. This only decodes Slack's entities, such as
 * &amp;, and removes terminal escape codes. */
void markdown_convert(struct slice text, size_t bytes_max, struct buf *out);

/* Append a display name as plain text on one line, shortened to bytes_max. */
void slack_name(struct slice name, size_t bytes_max, struct buf *out);

#endif /* CHATD_SLACK_CONVERT_H_ */
