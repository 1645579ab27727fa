/* chatd/bots/slack.h -- reads the body of an incoming webhook's request, or of a command's
 * response.
 *
 * Both have Slack's format. payload.h finds the JSON, and chatd/slack/convert.h converts it.
 * Thread: any; no state. Bounds: a text or name that is too long is truncated, not rejected.
 * Tests:  slack_test, slack_fuzz. */
#ifndef CHATD_BOTS_SLACK_H_
#define CHATD_BOTS_SLACK_H_

#include <jansson.h>

#include "chatd/bots/slack_controls.h"

enum {
    SLACK_TEXT_BYTES_MAX = 16000, /* Fits a 32 KiB body even if JSON escaping doubles it. */
    SLACK_NAME_BYTES_MAX = 64,
    SLACK_READ_NS = 60, /* The CPU time charged to the caller's budget for parsing one byte. */
};

struct slack_message {
    struct buf text;
    struct buf name; /* The sender's name from the `username` field. May be empty. */
    /* Entries for the `ment` of `send`, or NULL. The first come from markup such as <!channel>, and
     * the second from plain text such as @channel, which a stranger may have written. */
    json_t *mentions, *typed_mentions;
    bool links_names;       /* `link_names` is set. */
    bool all;               /* `response_type` is "in_channel": show the response to everyone. */
    bool replaces, deletes; /* `replace_original` and `delete_original` are set. */
    bool is_bare;           /* It has neither `replace_original` nor `response_type`. */
    json_t *form;           /* The text, blocks, attachments and metadata (slack_form.h). */
    struct slack_controls controls;
};

/* Parse a message. `type` is its Content-Type, and may be empty. Returns ERR_CORRUPT if the body is
 * not in Slack's format, and ERR_NOT_FOUND if it has no text. After an error there is nothing to
 * free. */
MUST_CHECK int slack_read(struct slice body, struct slice type, struct slack_message *out);

/* Append the name of a user or a channel and return true, or return false if there is none. */
typedef bool (*slack_name_fn)(void *arg, struct slice id, struct buf *name);
struct slack_reader {
    /* Optional: replaces <@id> and <#id> with a name. It is called once for each valid id, up to 62
     * ids, and may suspend the task. */
    slack_name_fn name_of;
    void *arg;
    bool clickable;  /* Buttons and menus become the message's `controls`, not only labels. */
    bool keeps_form; /* Set the message's `form`. */
    bool markdown;   /* `text` and the attachments are Markdown instead of mrkdwn. */
    size_t
        bytes_max; /* Where to truncate a text without controls, or 0 for SLACK_TEXT_BYTES_MAX. */
};
/* Like slack_read. After ERR_NOT_FOUND, out->deletes is still set. */
MUST_CHECK int slack_read_with(struct slice body, struct slice type,
                               const struct slack_reader *reader, struct slack_message *out);

/* Like slack_read_with, for the result of payload_parse. This changes `tree`. */
MUST_CHECK int slack_read_tree(json_t *tree, bool incomplete, const struct slack_reader *reader,
                               struct slack_message *out);
/* Parse the members of `tree` that are JSON in a string, because a form has only strings. */
void slack_unquote(json_t *tree, bool *incomplete);

/* Write the `ment` field of `send`, unless it would be empty. Markup always notifies, and plain
 * text only if `with_typed` is set. */
void slack_write_mentions(const struct slack_message *message, bool with_typed, struct buf *out);

/* Convert a body that is plain text. It is parsed as Parley's Markdown if `markdown` is set, and as
 * Slack's mrkdwn otherwise. The resulting message may be empty. */
void slack_plain(struct slice body, struct slice type, bool markdown, struct slack_message *out);

void slack_free(void *message); /* Frees what a struct slack_message holds. */

#endif /* CHATD_BOTS_SLACK_H_ */
