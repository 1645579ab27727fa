/* chatd/bots/slack_form.h -- an app's message as the app wrote it: its text, blocks, attachments
 * and metadata. Updates, results and payloads start from this form.
 *
 * A body's `text` and `actions` are derived from the form, for clients, search and notifications.
 * The form is compressed with them as the dictionary, so the content takes up space only once.
 * Format: log/FORMAT.md, "Slack apps". Thread: any; no state. Tests: slack_test, slack_fuzz. */
#ifndef CHATD_BOTS_SLACK_FORM_H_
#define CHATD_BOTS_SLACK_FORM_H_

#include <jansson.h>

#include "log/base/codec.h"

enum {
    LEVEL_SLACK_APPS = 15, /* Compressed forms, and apps that get the events of all their chats. */
    SLACK_FORM_BYTES_MAX = 128 * 1024, /* As JSON. */
};

/* Return the form in a request's arguments. The caller owns it, and it shares their values. */
json_t *slack_form_of(const json_t *request);
/* Add the form to the body, unless the body's text says it all. Returns false if it is too large.
 */
MUST_CHECK bool slack_form_store(json_t *body, json_t *form, bool compress);
/* Return the form in the body, which the caller owns, or NULL if there is no valid one. */
json_t *slack_form_load(const json_t *body);
/* Add to the arguments of chat.update what Slack keeps of the message with this body. */
void slack_form_inherit(json_t *request, const json_t *body);

#endif /* CHATD_BOTS_SLACK_FORM_H_ */
