/* chatd/bots/slack.h -- what tools write for Slack's incoming webhooks, as a message of ours.
 *
 * Text, attachments and blocks become one text, with its links, marks and colours (as a coloured
 * dot): what people read in chatd/web/markdown/markdown.js. Whom it mentions is text, and tells
 * nobody. Format: a JSON object, or a form with that in its field `payload`. What a tool calls
 * itself there
 *         (`username`) is the name.
 * Thread: any; no state. Bounds: longer texts are cut behind SLACK_TEXT_BYTES_MAX.
 * Tests:  slack_test, slack_fuzz. */
#ifndef CHATD_BOTS_SLACK_H_
#define CHATD_BOTS_SLACK_H_

#include "log/base/codec.h"

enum {
    SLACK_TEXT_BYTES_MAX = 16000, /* Each may take two in a body of 32 KiB. */
    SLACK_NAME_BYTES_MAX = 64,
};

struct slack_message {
    struct buf text, name; /* name may be empty. */
    bool all;              /* An answer to a command is for everybody: `response_type`. */
};

/* ERR_CORRUPT: it is not of that format. ERR_NOT_FOUND: there is nothing to read in it. Nothing is
 * to be freed then. */
MUST_CHECK int slack_read(struct slice body, struct slack_message *out);

/* Text that is of no format, as a message; likewise. It may be empty. */
void slack_plain(struct slice text, struct slack_message *out);

void slack_free(void *message); /* Frees what a struct slack_message holds. */

#endif /* CHATD_BOTS_SLACK_H_ */
