/* chatd/bots/slack_event.h -- converts a chat's events to payloads of Slack's Events API.
 *
 * A message becomes `message`, and also `app_mention` if it mentions the bot. An edit becomes
 * `message_changed`, and a deletion `message_deleted`.
 * Errors: those of db.h. Thread: the worker's. Tests: slack_event_test, web_bolt_test. */
#ifndef CHATD_BOTS_SLACK_EVENT_H_
#define CHATD_BOTS_SLACK_EVENT_H_

#include "chatd/bots/slack_object.h"

struct slack_delivery {
    struct slack_view view;
    struct slice key;
    const char *id;           /* It stays the same across retries. */
    const char *channel_type; /* channel, group, im or mpim. */
    bool mention;             /* Make an `app_mention` event instead of a `message` event. */
    struct slice joiner;      /* For a `join`: the user whose `member_joined_channel` to make. */
};
/* Set *out to the payload for an `event` of the API reference, in the task's memory. Returns
 * ERR_NOT_FOUND if Slack has no such event, or it is the bot's own message or change. */
MUST_CHECK int slack_payload(const struct slack_delivery *delivery, const json_t *event,
                             json_t **out);
/* Whether the event is a message that mentions the bot by name or in a user group. */
bool slack_mentions_bot(const json_t *event, struct slice bot);

/* The same two functions for the record that an outgoing webhook has read. A webhook gets only
 * messages and their changes. */
struct slack_event {
    struct slice chat, bot, key;
    seq_t visible; /* The first event that the bot may read. */
    const char *id;
    bool mention;
    const struct record_view *record;
};
MUST_CHECK int slack_event_write(struct task *task, const struct slack_event *event,
                                 struct buf *out);
bool slack_event_mentions(struct task *task, const struct slack_event *event);

#endif /* CHATD_BOTS_SLACK_EVENT_H_ */
