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
    struct buf name;  /* The sender's name from the `username` field. May be empty. */
    json_t *mentions; /* The `ment` array for `send`, used if mentions are allowed. May be NULL. */
    bool all;         /* `response_type` is "in_channel": show the response to everyone. */
    /* A response to a click replaces the clicked message, or deletes it. As in Slack, it replaces
     * the message unless it says otherwise. */
    bool replaces, deletes;
    struct slack_controls controls;
};

/* Parse a message. `type` is its Content-Type, and may be empty. Returns ERR_CORRUPT if the body is
 * not in Slack's format, and ERR_NOT_FOUND if it has no text. After an error there is nothing to
 * free. */
MUST_CHECK int slack_read(struct slice body, struct slice type, struct slack_message *out);

/* Append a user's display name and return true, or return false if there is none. */
typedef bool (*slack_name_fn)(void *arg, struct slice user, struct buf *name);
struct slack_reader {
    /* Optional: replaces <@id> with the user's name. It is called once for each valid id, up to 62
     * ids, and may suspend the task. */
    slack_name_fn name_of;
    void *arg;
    bool clickable;   /* Buttons and menus become the message's `controls`, not only labels. */
    bool markdown;    /* `text` and the attachments are Markdown instead of mrkdwn. */
    size_t bytes_max; /* Where to truncate the text, or 0 for SLACK_TEXT_BYTES_MAX. */
};
/* Like slack_read. After ERR_NOT_FOUND, out->deletes is still set. */
MUST_CHECK int slack_read_with(struct slice body, struct slice type,
                               const struct slack_reader *reader, struct slack_message *out);

/* Convert a body that is plain text. It is parsed as Parley's Markdown if `markdown` is set, and as
 * Slack's mrkdwn otherwise. The resulting message may be empty. */
void slack_plain(struct slice body, struct slice type, bool markdown, struct slack_message *out);

void slack_free(void *message); /* Frees what a struct slack_message holds. */

#endif /* CHATD_BOTS_SLACK_H_ */
