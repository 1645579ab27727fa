/* chatd/bots/slack_controls.h -- turns the buttons and menus in a Slack message's blocks into the
 * `actions` of a message body (chatd/PROTOCOL.md, "Buttons and menus").
 *
 *     controls_extract -> slack_convert -> controls_place
 *
 * Each block's controls become one line of labels in the text, which older clients, search and
 * exports show. A random marker identifies those lines in the converted text.
 * Thread: any; no state. Tests: slack_test, slack_fuzz, web_bolt_test. */
#ifndef CHATD_BOTS_SLACK_CONTROLS_H_
#define CHATD_BOTS_SLACK_CONTROLS_H_

#include <jansson.h>

#include "chatd/proto/actions.h"
#include "log/base/codec.h"

struct slack_controls {
    json_t *actions;      /* NULL if there are none. */
    char unsupported[64]; /* The first kind of control that Parley lacks, or empty. */
    char marker[17];
    bool too_large; /* There are too many controls, or some were cut off with the text. */
};

/* Give `message` the blocks and attachments of `form`, with lines of labels in place of the
 * controls. The controls in `form` get ids if they lack them. `controls` must be zeroed. */
void controls_extract(json_t *form, json_t *message, struct slack_controls *controls);
/* Remove the markers from the converted text, and set each action's `line`. */
void controls_place(struct slack_controls *controls, struct buf *text);
/* Return a copy of the element of `form` that became the action with this id, with its block's
 * `block_id` added, or NULL. */
json_t *controls_find(const json_t *form, struct slice id);
void controls_free(struct slack_controls *controls);

#endif /* CHATD_BOTS_SLACK_CONTROLS_H_ */
