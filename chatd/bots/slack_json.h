/* chatd/bots/slack_json.h -- JSON trees whose memory belongs to a task.
 *
 * Thread: the task's. These functions never wait. */
#ifndef CHATD_BOTS_SLACK_JSON_H_
#define CHATD_BOTS_SLACK_JSON_H_

#include "chatd/proto/json.h"
#include "chatd/task/task.h"

/* Make the task free `tree`, which may be NULL, and return it. */
json_t *slack_own(struct task *task, json_t *tree);
/* Parse the first JSON value in `text`, or return NULL. The task frees the result. */
json_t *slack_parse(struct task *task, struct slice text);
/* Return the tree as compact text, in the task's memory. */
struct slice slack_dump(struct task *task, const json_t *tree);
/* Append the tree as compact text, or as a member of the object that is open in `out`. */
void out_tree(struct buf *out, const json_t *tree);
void out_key_tree(struct buf *out, const char *key, const json_t *tree);

/* A new JSON string with `text`, which must be UTF-8. */
static inline json_t *slack_string(struct slice text)
{
    return json_stringn_nocheck(text.len > 0 ? text.data : "", text.len);
}

static inline void slack_set(json_t *object, const char *key, struct slice text)
{
    json_object_set_new(object, key, slack_string(text));
}

/* The member as an integer, or 0. */
static inline json_int_t slack_integer(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static inline bool slack_flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

#endif /* CHATD_BOTS_SLACK_JSON_H_ */
