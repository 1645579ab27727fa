/* chatd/bots/apps/slack_api.h -- one call of Slack's Web API: POST /hooks/api/<method>.
 *
 * slack_api.c authenticates the bot and sends the response. The methods are in slack_api_*.c. They
 * read and write through the bot's own operations, so they have exactly its permissions. The
 * functions that return a bool or a pointer have set the call's error if that is false or NULL.
 * Thread: the worker's. Tests: web_bolt_test, web_approvals_test, web_slack_apps_test. */
#ifndef CHATD_BOTS_APPS_SLACK_API_H_
#define CHATD_BOTS_APPS_SLACK_API_H_

#include "chatd/bots/slack_object.h"
#include "chatd/rpc/rpc.h"

/* Everything is in the task's memory. */
struct api_call {
    struct rpc *rpc;
    struct task *task;
    struct slice bot;
    struct slice site; /* The URL at which the app has reached this server. */
    const char *mark;  /* The hash of its token. */
    bool post_only;    /* That token may not read. */
    json_t *args;
    bool incomplete; /* `args` was too large, and lacks some of the request. */
    json_t *result;  /* The members of a successful response. */
    int last_status; /* The status of the latest api_ask. */
    seq_t visible;   /* The first event that the bot may read, after api_find_message. */

    json_t *metadata; /* The fields from here on are private. */
    const char *error;
    int status;
    uint32_t retry_ms;
};

struct api_method {
    const char *name;
    bool (*run)(struct api_call *call);
    const char *arguments; /* Those that it implements, each between spaces. */
    bool posts;            /* A token that is limited to posting may call it. */
};
/* Each table ends with a zeroed row. */
extern const struct api_method API_CHAT_METHODS[], API_CONVERSATION_METHODS[], API_FILE_METHODS[],
    API_USER_METHODS[];

/* These return false. `error` is Slack's code, and `detail` an optional explanation. */
bool api_fail(struct api_call *call, const char *error, const char *detail);
bool api_unavailable(struct api_call *call);
/* Fail with status 429, and tell the app when to retry. */
bool api_rate_limited(struct api_call *call, uint32_t retry_ms);
void api_warn(struct api_call *call, const char *code, const char *detail);
/* Set the cursor of the next page. An empty one says that there is none. */
void api_set_cursor(struct api_call *call, struct slice cursor);

/* Arguments come as strings in a form, and may have other types in JSON. */
struct slice api_text(const struct api_call *call, const char *name);
bool api_flag(const struct api_call *call, const char *name);
json_int_t api_number(const struct api_call *call, const char *name, json_int_t absent,
                      json_int_t max);

/* Return the body of a successful reply. `refused` is the error for a refusal that Slack has no
 * general code for. */
json_t *api_accept(struct api_call *call, struct reply reply, const char *refused);
/* Run an operation as the bot, and pass its reply to api_accept. This takes over `fields`. */
json_t *api_ask(struct api_call *call, const char *op, json_t *fields, const char *refused);

/* ---- slack_api_names.c ---- */

/* Returns ERR_NOT_FOUND unless the user has a profile, a device or a group. The existence of the
 * user's stream is not enough, because a direct message to a mistyped id creates that stream. */
MUST_CHECK int api_check_user(struct task *task, struct slice user);
/* Set *chat to the chat that `name` means: a chat id, a user id, or a channel's name. */
MUST_CHECK bool api_find_chat(struct api_call *call, struct slice name, struct slice *chat);
/* Return the message that `ts` names, as `hist` returns it with `fold`. call->last_status is 410 if
 * the error is only that no event with its seq can be read. */
json_t *api_find_message(struct api_call *call, struct slice chat, struct slice ts,
                         const char *missing);
/* Set *root to the thread that the argument `thread_ts` names, or to 0 if there is none. */
MUST_CHECK bool api_find_thread(struct api_call *call, struct slice chat, seq_t *root);

#endif /* CHATD_BOTS_APPS_SLACK_API_H_ */
