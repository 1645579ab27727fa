/* chatd/bots/apps/slack_api_names.c -- finds the chats and messages that a Slack app names; see
 * slack_api.h. */
#include "chatd/bots/apps/channel_names.h"
#include "chatd/bots/apps/slack_api.h"

enum { NAME_BYTES_MAX = 1024 }; /* Longer than any group's title. */

int api_check_user(struct task *task, struct slice user)
{
    static const char *const PREFIXES[] = {USER_PROFILE, USER_ACCESS, USER_GROUPS};
    for (size_t i = 0; i < ARRAY_COUNT(PREFIXES); i++) {
        struct store_query query =
            query_attributes(db_name(task, USER_STREAM, user), slice_str(PREFIXES[i]), 1);
        int err = db_query(task, &query);
        if (err == ERR_NO_STREAM) break;
        if (err != 0 || query.rows_count > 0) return err;
    }
    return ERR_NOT_FOUND;
}

/* User ids take precedence over titles, because anyone can name a group after a user. */
bool api_find_chat(struct api_call *call, struct slice name, struct slice *chat)
{
    *chat = name;
    if (chat_parse(name, NULL, NULL) != CHAT_INVALID) return true;
    int err = id_valid(name) ? api_check_user(call->task, name) : ERR_NOT_FOUND;
    if (err == 0) *chat = chat_direct(call->bot, name, task_alloc(call->task, CHAT_BYTES_MAX));
    if (err == ERR_NOT_FOUND && name.len <= NAME_BYTES_MAX)
        err = channel_name_resolve(call->task, call->bot, name, chat);
    if (err == ERR_NOT_FOUND) return api_fail(call, "channel_not_found", NULL);
    if (err == ERR_PERM)
        return api_fail(
            call, "channel_not_found",
            "the channel that the bot knows by this name is archived, or no longer has the bot; "
            "the bot's owner can change that under Admin > Integrations, or an operator with "
            "`parley bot bind`");
    if (err == ERR_EXISTS) return api_fail(call, "ambiguous_channel", NULL);
    if (err == ERR_TOO_BIG) return api_fail(call, "too_many_channels", NULL);
    return err == 0 || api_unavailable(call);
}

/* A `ts` includes the message's time, so that one from Slack or from another chat does not select
 * an unrelated message. */
json_t *api_find_message(struct api_call *call, struct slice chat, struct slice ts,
                         const char *missing)
{
    json_int_t seq = (json_int_t)slack_ts_seq(ts);
    json_t *event = NULL;
    call->last_status = 422;
    if (seq > 0) {
        const json_t *page =
            api_ask(call, "hist",
                    json_pack("{s:o, s:I, s:I, s:b, s:b}", "c", slack_string(chat), "from", seq,
                              "to", seq, "fold", true, "replies", true),
                    missing);
        if (page == NULL) return NULL;
        call->visible = (seq_t)slack_integer(page, "first");
        event = json_array_get(json_object_get(page, "ev"), 0);
        call->last_status = slack_integer(event, "s") == seq ? 422 : 410;
    }
    if (json_is_text(json_object_get(event, "k"), "msg") &&
        slice_equal(ts, slack_event_ts(call->task, event)))
        return event;
    (void)api_fail(call, missing, NULL);
    return NULL;
}

bool api_find_thread(struct api_call *call, struct slice chat, seq_t *root)
{
    struct slice ts = api_text(call, "thread_ts");
    *root = slack_ts_seq(ts);
    if (ts.len == 0) return true;
    const json_t *message = api_find_message(call, chat, ts, "invalid_thread_ts");
    if (slack_integer(message, "th") != 0) *root = (seq_t)slack_integer(message, "th");
    if (message == NULL) call->visible = *root + 1;
    /* A thread outlives an expired root, so `send` decides then. */
    return message != NULL || call->last_status == 410;
}
