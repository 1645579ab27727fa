/* chatd/bots/slack_object.h -- describes a chat's message as a message object of Slack's API.
 *
 * Format: Slack identifies a message by its `ts`. Here that is <seconds>.<seq>.
 * Errors: those of db.h. All results are in the task's memory. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_SLACK_OBJECT_H_
#define CHATD_BOTS_SLACK_OBJECT_H_

#include "chatd/bots/slack_json.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

#define SLACK_TEAM "parley" /* The workspace id and name that are reported to Slack apps. */

/* A chat as a bot sees it. */
struct slack_view {
    struct task *task;
    struct slice chat, bot;
    seq_t visible;     /* The first event that the bot may read. */
    struct slice site; /* The cluster's URL, for links to files. May be empty. */
};

/* Return the record as an `event` of the API reference, or NULL if its kind is unknown. */
json_t *slack_event_of(const struct slack_view *view, const struct record_view *record);
/* Read an event. If it is hidden, expired or lost, succeed with one that has only `s`. An error
 * would block an app's later events forever. */
MUST_CHECK int slack_read_event(const struct slack_view *view, seq_t seq, json_t **out);
/* Describe the message `event`. If it has an `e`, as with `fold`, that edit gives the content. */
MUST_CHECK int slack_object(const struct slack_view *view, const json_t *event, json_t **out);
/* The body that the event has now. */
json_t *slack_current_body(const json_t *event);
/* Return the ids that the message or edit mentions. The caller owns the array. */
json_t *slack_mentioned(const json_t *event);

struct slice slack_ts(struct task *task, int64_t time_ms, seq_t seq);
struct slice slack_event_ts(struct task *task, const json_t *event);
seq_t slack_ts_seq(struct slice ts); /* Returns the seq in a Slack `ts`, or 0 if it is malformed. */

#endif /* CHATD_BOTS_SLACK_OBJECT_H_ */
