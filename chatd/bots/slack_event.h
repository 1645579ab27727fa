/* chatd/bots/slack_event.h -- converts a group's events to requests of Slack's Events API.
 *
 * A message becomes `message`, and also `app_mention` if it mentions the bot. An edit becomes
 * `message_changed`, and a deletion `message_deleted`. Other events are not sent.
 * Format: Slack identifies a message by its `ts`. Here that is <seconds>.<seq>.
 * Thread: the worker's. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_SLACK_EVENT_H_
#define CHATD_BOTS_SLACK_EVENT_H_

#include <jansson.h>

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

#define SLACK_TEAM "parley" /* The workspace id and name that are reported to Slack apps. */

struct slack_event {
    struct slice chat, bot, key;
    seq_t visible;  /* The first event that the bot may read. */
    const char *id; /* The delivery id, which stays the same across retries. */
    bool mention;   /* Write an `app_mention` event instead of a `message` event. */
    const struct record_view *record;
};
/* Append the body of the request. Returns ERR_NOT_FOUND if the record should not be sent, or an
 * error of db.h. */
MUST_CHECK int slack_event_write(struct task *task, const struct slack_event *event,
                                 struct buf *out);
/* Whether the record is a message that mentions the bot by name or in a user group. */
bool slack_event_mentions(const struct record_view *record, struct slice bot);

/* Read the record at `seq`. If it is expired or lost, succeed with only out->seq set. An error
 * would block a webhook's later events forever. */
MUST_CHECK int slack_read_record(struct task *task, struct slice chat, seq_t seq,
                                 struct record_view *out);
/* Parse the first JSON value in `text`, or return NULL. The task frees the result. */
json_t *slack_parse(struct task *task, struct slice text);

/* Format a message's Slack `ts`. The result is in the task's memory. */
struct slice slack_ts(struct task *task, int64_t time_ms, seq_t seq);
seq_t slack_ts_seq(struct slice ts); /* Returns the seq in a Slack `ts`, or 0 if it is malformed. */

#endif /* CHATD_BOTS_SLACK_EVENT_H_ */
