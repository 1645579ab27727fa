/* chatd/bots/slack_event.c -- see slack_event.h. */
#include "chatd/bots/slack_event.h"

#include "chatd/bots/signature.h"
#include "chatd/slack/emoji.h"

static bool is_kind(const json_t *event, const char *kind)
{
    return json_is_text(json_object_get(event, "k"), kind);
}

bool slack_mentions_bot(const json_t *event, struct slice bot)
{
    if (!is_kind(event, "msg")) return false;
    json_t *users = slack_mentioned(event);
    /* A message does not list the members of large groups. */
    bool found = slack_flag(event, "mentioned") && json_object_get(event, "ment_groups") != NULL;
    for (size_t i = 0; i < json_array_size(users); i++)
        found |= slice_equal(json_slice(json_array_get(users, i)), bot);
    json_decref(users);
    return found;
}

static int describe_message(const struct slack_delivery *delivery, const json_t *event,
                            json_t *inner)
{
    json_t *message;
    int err = slack_object(&delivery->view, event, &message);
    if (json_object_get(message, "files") != NULL)
        slack_set(inner, "subtype", slice_str("file_share"));
    if (slack_flag(event, "broadcast")) slack_set(inner, "subtype", slice_str("thread_broadcast"));
    (void)json_object_update(inner, message);
    if (delivery->mention) slack_set(inner, "type", slice_str("app_mention"));
    return err;
}

static void describe_reaction(const struct slack_view *view, const json_t *event,
                              const json_t *target, json_t *inner)
{
    const json_t *body = json_object_get(event, "b");
    struct buf *name = task_buf(view->task);
    emoji_reaction_name(json_member_slice(body, "e"), name);
    bool removed = json_is_false(json_object_get(body, "on"));
    slack_set(inner, "type", slice_str(removed ? "reaction_removed" : "reaction_added"));
    slack_set(inner, "reaction", buf_bytes(name));
    json_object_set(inner, "user", json_object_get(event, "u"));
    json_object_set(inner, "item_user", json_object_get(target, "u"));
    json_object_set_new(
        inner, "item",
        json_pack("{s:s, s:o, s:o}", "type", "message", "channel", slack_string(view->chat), "ts",
                  slack_string(slack_event_ts(view->task, target))));
}

/* Describe an edit, a deletion or a reaction. */
static int describe_change(const struct slack_view *view, const json_t *event, json_t *inner)
{
    json_t *target, *message;
    int err = slack_read_event(view, (seq_t)slack_integer(event, "re"), &target);
    if (err != 0) return err;
    if (!is_kind(target, "msg")) return ERR_NOT_FOUND;
    if (is_kind(event, "react")) {
        describe_reaction(view, event, target, inner);
        return 0;
    }
    slack_set(inner, "type", slice_str("message"));
    slack_set(inner, "ts", slack_event_ts(view->task, event));
    json_object_set(inner, "hidden", json_true());
    if (is_kind(event, "del")) {
        slack_set(inner, "subtype", slice_str("message_deleted"));
        slack_set(inner, "deleted_ts", slack_event_ts(view->task, target));
        return 0;
    }
    if (json_object_get(target, "b") == NULL) return ERR_NOT_FOUND;
    json_object_set_new(target, "e", json_deep_copy(event));
    err = slack_object(view, target, &message);
    slack_set(inner, "subtype", slice_str("message_changed"));
    json_object_set(inner, "message", message);
    return err;
}

static int describe_join(const struct slack_delivery *delivery, const json_t *event, json_t *inner)
{
    struct slice by = json_member_slice(event, "u");
    bool is_public = strcmp(delivery->channel_type, "channel") == 0;
    slack_set(inner, "type", slice_str("member_joined_channel"));
    slack_set(inner, "user", delivery->joiner);
    slack_set(inner, "team", slice_str(SLACK_TEAM));
    slack_set(inner, "channel_type", slice_str(is_public ? "C" : "G"));
    if (!slice_equal(by, delivery->joiner) && !slice_is(by, "operator"))
        slack_set(inner, "inviter", by);
    return 0;
}

static int describe(const struct slack_delivery *delivery, const json_t *event, json_t *inner)
{
    if (delivery->joiner.len > 0) return describe_join(delivery, event, inner);
    slack_set(inner, "channel_type", slice_str(delivery->channel_type));
    bool is_erased = json_object_get(event, "b") == NULL && !is_kind(event, "del");
    if (is_erased || slack_flag(event, "encrypted") ||
        slice_equal(json_member_slice(event, "u"), delivery->view.bot))
        return ERR_NOT_FOUND;
    if (is_kind(event, "msg")) return describe_message(delivery, event, inner);
    if (is_kind(event, "edit") || is_kind(event, "del") || is_kind(event, "react"))
        return describe_change(&delivery->view, event, inner);
    return ERR_NOT_FOUND;
}

int slack_payload(const struct slack_delivery *delivery, const json_t *event, json_t **out)
{
    const struct slack_view *view = &delivery->view;
    char token[SECRET_HASH_BYTES + 1];
    json_t *inner = slack_own(view->task, json_object());
    int err = describe(delivery, event, inner);
    if (err != 0) return err;
    slack_set(inner, "channel", view->chat);
    slack_set(inner, "event_ts", slack_event_ts(view->task, event));
    json_t *authorization =
        json_pack("{s:s, s:o, s:b, s:b}", "team_id", SLACK_TEAM, "user_id", slack_string(view->bot),
                  "is_bot", true, "is_enterprise_install", false);
    *out = slack_own(
        view->task,
        json_pack("{s:s, s:s, s:I, s:O, s:[o], s:b}", "type", "event_callback", "team_id",
                  SLACK_TEAM, "event_time", slack_integer(event, "ts") / 1000, "event", inner,
                  "authorizations", authorization, "is_ext_shared_channel", false));
    slack_set(*out, "token", slack_verification_token(delivery->key, token));
    slack_set(*out, "api_app_id", view->bot);
    slack_set(*out, "event_id",
              task_format(view->task, "%s%s", delivery->id, delivery->mention ? "-m" : ""));
    return 0;
}

/* ---- outgoing webhooks ---- */

static struct slack_view view_of(struct task *task, const struct slack_event *event)
{
    return (struct slack_view){task, event->chat, event->bot, .visible = event->visible};
}

int slack_event_write(struct task *task, const struct slack_event *event, struct buf *out)
{
    const struct slack_delivery delivery = {view_of(task, event), event->key, event->id, "channel",
                                            .mention = event->mention};
    json_t *payload;
    if (event->record->kind == EVENT_REACT || (event->record->flags & RECORD_ERASED))
        return ERR_NOT_FOUND;
    int err = slack_payload(&delivery, slack_event_of(&delivery.view, event->record), &payload);
    if (err == 0) out_tree(out, payload);
    return err;
}

bool slack_event_mentions(struct task *task, const struct slack_event *event)
{
    const struct slack_view view = view_of(task, event);
    return slack_mentions_bot(slack_event_of(&view, event->record), event->bot);
}
