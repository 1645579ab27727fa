/* chatd/bots/apps/slack_api_chat.c -- the methods chat.* and reactions.*; see slack_api.h. */
#include <stdlib.h>

#include "chatd/bots/app_reply.h"
#include "chatd/bots/apps/slack_api.h"
#include "chatd/bots/slack_form.h"
#include "chatd/slack/emoji.h"

enum { UPDATE_ATTEMPTS_MAX = 3 };

static bool begin_reply(struct api_call *call, struct app_reply *reply)
{
    *reply = (struct app_reply){.rpc = call->rpc, .bot = call->bot, .mentions = true};
    if (api_text(call, "markdown_text").len > 0 &&
        (api_text(call, "text").len > 0 || json_object_get(call->args, "blocks") != NULL))
        return api_fail(call, "markdown_text_conflict", NULL);
    return api_find_chat(call, api_text(call, "channel"), &reply->chat);
}

/* Versions up to 0.4 post the labels of such a message, so it is not refused. */
static void warn_unless_clickable(struct api_call *call, const struct app_reply *reply)
{
    static const char FIELD[] = "\"action_id\"";
    if (reply->server.url.len > 0) return;
    struct slice form = slack_dump(call->task, reply->message->form);
    if (memmem(form.data, form.len, FIELD, strlen(FIELD)) != NULL)
        api_warn(call, "actions_not_set_up",
                 "buttons and menus are shown as text until an operator runs `parley bot actions`");
}

/* `content` is changed. The method decides where the message goes, and not the app's arguments. */
static bool read_content(struct api_call *call, struct app_reply *reply, json_t *content,
                         bool is_private)
{
    static const char *const LISTS[] = {"blocks", "attachments"};
    for (size_t i = 0; i < ARRAY_COUNT(LISTS); i++)
        if (json_member_slice(content, LISTS[i]).len > 0) /* slack_unquote could not parse it. */
            api_warn(call, "argument_ignored",
                     task_format(call->task, "%s is not a JSON array", LISTS[i]).data);
    int err = app_reply_read_tree(reply, content, call->incomplete);
    if (err == ERR_NOT_FOUND) return api_fail(call, "no_text", NULL);
    if (err != 0) return api_unavailable(call);
    reply->message->all = !is_private;
    reply->message->replaces = reply->original != 0;
    reply->message->deletes = false;
    warn_unless_clickable(call, reply);
    struct app_refusal refusal = app_reply_check(reply);
    if (refusal.error != NULL) return api_fail(call, refusal.error, refusal.message);
    if (reply->message->form == NULL)
        api_warn(
            call, "blocks_not_kept",
            "the message is too large to keep its blocks, attachments and metadata for updates");
    return true;
}

/* The message is stored, so an error in reading its details must not fail the call. */
static bool describe(struct api_call *call, const struct app_reply *reply, const json_t *event)
{
    const struct slack_view view = {call->task, reply->chat, call->bot, call->visible, call->site};
    json_t *message;
    (void)!slack_object(&view, event, &message);
    slack_set(call->result, "channel", reply->chat);
    json_object_set(call->result, "ts", json_object_get(message, "ts"));
    json_object_set(call->result, "message", message);
    return true;
}

static bool post_message(struct api_call *call)
{
    struct app_reply reply;
    if (!begin_reply(call, &reply) || !api_find_thread(call, reply.chat, &reply.thread) ||
        !read_content(call, &reply, call->args, false))
        return false;
    reply.broadcast = api_flag(call, "reply_broadcast");
    struct reply sent = app_reply_deliver(&reply);
    /* Give the same error for a user who is hidden from the bot as for an unknown user. */
    if (sent.status == 403 && id_valid(api_text(call, "channel")) &&
        chat_parse(reply.chat, NULL, NULL) == CHAT_DIRECT)
        return api_fail(call, "channel_not_found", NULL);
    json_t *event = api_accept(
        call, sent,
        sent.status == 422 && reply.thread != 0 ? "invalid_thread_ts" : "restricted_action");
    if (event == NULL) return false;
    slack_set(event, "u", call->bot);
    json_object_set(event, "b", reply.body);
    json_object_set_new(event, "th", json_integer((json_int_t)reply.thread));
    return describe(call, &reply, event);
}

static json_t *find_target(struct api_call *call, struct slice chat, const char *argument)
{
    json_t *event = api_find_message(call, chat, api_text(call, argument), "message_not_found");
    if (!slack_flag(event, "x")) return event;
    (void)api_fail(call, "message_not_found", NULL);
    return NULL;
}

static bool update_once(struct api_call *call, struct app_reply *reply)
{
    json_t *event = find_target(call, reply->chat, "ts");
    if (event == NULL) return false;
    if (!slice_equal(json_member_slice(event, "u"), call->bot))
        return api_fail(call, "cant_update_message", NULL);
    const json_t *earlier_edit = json_object_get(event, "e");
    reply->original = (seq_t)slack_integer(event, "s");
    reply->if_version = (seq_t)slack_integer(earlier_edit != NULL ? earlier_edit : event, "s");
    json_t *content = slack_own(call->task, json_deep_copy(call->args));
    slack_form_inherit(content, slack_current_body(event));
    if (!read_content(call, reply, content, false)) return false;
    struct reply sent = app_reply_deliver(reply);
    if (sent.status == 409 &&
        json_is_text(json_object_get(slack_parse(call->task, sent.body), "t"), "EDITED")) {
        call->last_status = 409;
        return api_fail(call, "message_not_found", NULL);
    }
    json_t *edit = api_accept(call, sent, "cant_update_message");
    call->last_status = 0;
    if (edit == NULL) return false;
    json_object_set(edit, "b", reply->body);
    json_object_set(event, "e", edit);
    (void)describe(call, reply, event);
    const json_t *message = json_object_get(call->result, "message");
    if (call->post_only) /* The result has parts of the earlier message. */
        json_object_del(call->result, "message");
    else
        json_object_set(call->result, "text", json_object_get(message, "text"));
    return true;
}

/* After a concurrent update, the merge starts again. */
static bool update_message(struct api_call *call)
{
    struct app_reply reply;
    if (api_flag(call, "reply_broadcast")) return api_fail(call, "cant_broadcast_message", NULL);
    if (!begin_reply(call, &reply)) return false;
    for (unsigned i = 0; i < UPDATE_ATTEMPTS_MAX; i++) {
        if (update_once(call, &reply)) return true;
        if (call->last_status != 409) return false;
    }
    return api_unavailable(call);
}

static bool delete_message(struct api_call *call)
{
    struct app_reply reply;
    const json_t *event = begin_reply(call, &reply) ? find_target(call, reply.chat, "ts") : NULL;
    if (event == NULL) return false;
    reply.original = (seq_t)slack_integer(event, "s");
    reply.message = &(struct slack_message){.deletes = true};
    struct reply sent = app_reply_deliver(&reply);
    slack_set(call->result, "channel", reply.chat);
    slack_set(call->result, "ts", api_text(call, "ts"));
    return api_accept(call, sent, sent.status == 409 ? "message_not_found" : "cant_delete_message");
}

static bool post_ephemeral(struct api_call *call)
{
    struct app_reply reply;
    if (!begin_reply(call, &reply) || !api_find_thread(call, reply.chat, &reply.thread))
        return false;
    reply.user = api_text(call, "user");
    if (!read_content(call, &reply, call->args, true)) return false;
    struct reply sent = app_reply_deliver(&reply);
    struct slice ts = slack_ts(call->task, env_wall_ms(call->task->env), 0);
    slack_set(call->result, "message_ts", ts);
    slack_set(call->result, "ts", ts);
    slack_set(call->result, "channel", reply.chat);
    return api_accept(call, sent, sent.status == 422 ? "user_not_in_channel" : "restricted_action");
}

static bool get_permalink(struct api_call *call)
{
    struct slice chat;
    if (!api_find_chat(call, api_text(call, "channel"), &chat)) return false;
    const json_t *event = find_target(call, chat, "message_ts");
    if (event == NULL) return false;
    struct buf *url = task_buf(call->task);
    buf_append(url, call->site);
    buf_str(url, "/#chat=");
    buf_percent(url, chat, "-._");
    buf_printf(url, "&s=%lld", (long long)slack_integer(event, "s"));
    slack_set(call->result, "channel", chat);
    slack_set(call->result, "permalink", buf_bytes(url));
    return true;
}

static bool has_reacted(const json_t *event, struct slice emoji)
{
    const json_t *reactions = json_object_get(event, "r");
    for (size_t i = 0; i < json_array_size(reactions); i++) {
        const json_t *one = json_array_get(reactions, i);
        if (slice_equal(json_slice(json_array_get(one, 0)), emoji))
            return json_is_true(json_array_get(one, 2));
    }
    return false;
}

static bool react(struct api_call *call, bool on)
{
    enum { LISTED_MAX = 20 }; /* A page lists only that many of a message's reactions. */
    struct slice chat, name = api_text(call, "name");
    char key[SECRET_BYTES + 1];
    if (!api_find_chat(call, api_text(call, "channel"), &chat)) return false;
    const json_t *event = find_target(call, chat, "timestamp");
    if (event == NULL) return false;
    char *found = emoji_reaction(task_copy(call->task, name).data);
    struct slice emoji = task_copy(call->task, slice_str(found));
    free(found);
    if (name.len == 0 || slice_starts(emoji, "::")) return api_fail(call, "invalid_name", NULL);
    bool has = has_reacted(event, emoji);
    if (on && has) return api_fail(call, "already_reacted", NULL);
    if (!on && !has && json_array_size(json_object_get(event, "r")) < LISTED_MAX)
        return api_fail(call, "no_reaction", NULL);
    secret_make(key);
    return api_ask(call, "send",
                   json_pack("{s:o, s:s, s:s, s:I, s:{s:o, s:b}}", "c", slack_string(chat), "key",
                             key, "k", "react", "re", slack_integer(event, "s"), "b", "e",
                             slack_string(emoji), "on", on),
                   "restricted_action");
}

static bool add_reaction(struct api_call *call)
{
    return react(call, true);
}

static bool remove_reaction(struct api_call *call)
{
    return react(call, false);
}

#define CONTENT " channel text blocks attachments markdown_text mrkdwn link_names as_user "

const struct api_method API_CHAT_METHODS[] = {
    {"chat.postMessage", post_message, CONTENT "metadata username thread_ts reply_broadcast ",
     true},
    {"chat.update", update_message, CONTENT "metadata username ts reply_broadcast ", true},
    {"chat.delete", delete_message, " channel ts as_user ", true},
    {"chat.postEphemeral", post_ephemeral, CONTENT "user thread_ts ", true},
    {"chat.getPermalink", get_permalink, " channel message_ts ", false},
    {"reactions.add", add_reaction, " channel timestamp name ", false},
    {"reactions.remove", remove_reaction, " channel timestamp name ", false},
    {0},
};
