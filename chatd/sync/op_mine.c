/* chatd/sync/op_mine.c -- chat.mine, which sets a user's own preferences for a chat: mute, pin,
 * hide, mark as unread, sidebar section and notification rule.
 *
 * The preferences are one attribute in the user's stream, which is updated by compare-and-swap. */
#include "chatd/chat/chat_prefs.h"
#include "chatd/db/conflicts.h"
#include "chatd/rpc/rpc.h"

/* Copy the preferences that the request specifies from `want` to `prefs`. */
static void merge(const struct args *args, const struct chat_prefs *want, struct chat_prefs *prefs)
{
    if (arg_given(args, "mute")) {
        prefs->muted = want->muted;
        prefs->until_ms = want->until_ms;
    }
    if (arg_given(args, "pin")) prefs->pinned = want->pinned;
    if (arg_given(args, "hide")) {
        prefs->hidden = want->hidden;
        prefs->ordinal = want->ordinal;
        prefs->seq = want->seq;
    }
    if (arg_given(args, "unseen")) {
        prefs->unseen = want->unseen;
        prefs->read = want->read;
        prefs->unread_from = want->unread_from;
    }
    if (arg_given(args, "section")) prefs->section = want->section;
    if (arg_given(args, "rule")) prefs->rule = want->rule;
}

/* Merge and store the preferences. Returns ERR_REJECTED if another device changed them first. */
static int store(struct rpc *rpc, struct slice key, const struct chat_prefs *want)
{
    struct item_view item;
    struct chat_prefs prefs;
    struct buf *value = task_buf(rpc->task);
    int err = db_get(rpc->task, rpc->user_stream, key, &item);
    if (err != 0) return err;
    if (item.version == 0 || chat_prefs_decode(item.value, &prefs) != 0)
        prefs = (struct chat_prefs){0};
    merge(rpc->args, want, &prefs);
    if (prefs.muted || prefs.pinned || prefs.hidden || prefs.unseen ||
        prefs.rule != CHAT_NOTIFY_DEFAULT || prefs.section != 0)
        chat_prefs_encode(&prefs, value);
    if (slice_equal(buf_bytes(value), item.value)) return 0;

    struct db_txn *txn = db_txn(rpc->task, rpc->user_stream);
    db_if_version(txn, key, item.version);
    db_set_or_drop(txn, key, buf_bytes(value));
    return db_decide(txn);
}

static int read_fields(struct rpc *rpc, struct chat_prefs *want)
{
    struct args *args = rpc->args;
    const struct value *mute = arg_value(args, "mute");
    *want = (struct chat_prefs){.muted = mute != NULL && !value_is(mute, VALUE_FALSE),
                                .until_ms = value_integer(mute),
                                .pinned = arg_flag(args, "pin"),
                                .hidden = arg_flag(args, "hide"),
                                .unseen = arg_flag(args, "unseen"),
                                .unread_from = (seq_t)arg_number(args, "unread_from"),
                                .section = (uint32_t)arg_number(args, "section"),
                                .rule = (enum chat_notify_rule)arg_choice(args, "rule")};
    if (mute != NULL && !value_is_bool(mute) &&
        (want->until_ms <= 0 || want->until_ms >= INT_MAX_53))
        return rpc_bad_field(rpc, "mute", "must be true, false, or the time when the mute expires");
    if (want->unread_from != 0 && !want->unseen)
        return rpc_bad_field(rpc, "unread_from", "is allowed only if unseen is true");
    for (const struct field *field = rpc->op->fields; field->name != NULL; field++)
        if (field->presence == ARG_OPTIONAL && arg_given(args, field->name)) return 0;
    return rpc_bad_field(rpc, "mute", "or rule, pin, hide or unseen must be given");
}

static bool pin_fits(const struct person *person, struct slice chat)
{
    return person == NULL || person->prefs_cache.pins_count < PINNED_CHATS_MAX ||
           chat_prefs_find(&person->prefs_cache, chat).pinned;
}

static int op_chat_mine(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c");
    struct store_query query = {.kind = STORE_HEAD, .stream = chat};
    struct chat_prefs want;
    struct room *room;
    int err = read_fields(rpc, &want);
    if (err == 0) err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_read_chat(rpc, &query);
    if (err == 0) err = rpc_await_room(rpc, query.head.version, &room);
    if (err == 0) err = rpc_permit(rpc, &room);
    if (err != 0) return err;
    if (want.pinned && !pin_fits(rpc_session(rpc)->person, chat))
        return rpc_fail(rpc, FAULT_QUOTA, "you have reached the limit of %d pinned chats",
                        PINNED_CHATS_MAX);
    if (want.unread_from > query.head.last)
        return rpc_bad_field(rpc, "unread_from", "must not be greater than the chat's head");
    /* Record the chat's current head, so that a newer message unhides the chat. */
    if (want.hidden) {
        want.ordinal = query.head.ordinal;
        want.seq = query.head.last;
    }
    if (want.unseen) want.read = room_member_find(room, rpc->user)->read;

    err = RETRY_CONFLICTS(rpc->task, store(rpc, KEY(USER_CHAT_PREFS, chat), &want));
    if (err != 0) return err;
    if (rpc_session(rpc) == NULL) return 0;
    inbox_cursor_write(rpc_session(rpc), rpc->reply);
    return 0;
}

const struct op_row MINE_OPS[] = {
    {.name = "chat.mine",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_chat_mine,
     .allow = ALLOW_MEMBERS,
     .does = "Sets the user's own preferences for a chat. They apply on all the user's devices, "
             "and each device gets an `inbox` push. Fields that are not given keep their values. "
             "Leaving the chat clears all these preferences.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         OPTIONAL(
             "mute", CUSTOM("bool or time"),
             "`true` to mute the chat indefinitely, or the time at which the mute should expire. A "
             "muted chat causes no sounds or notifications, except for mentions of the user"),
         OPTIONAL(
             "rule", CHOICE,
             "which messages in this chat cause notifications: `all`, `mentions` or `nothing`. "
             "This overrides the user's general rule, which is set with `push.set`. The value "
             "`default` removes the override. A muted chat stays muted, whatever the rule",
             .choices = CHAT_NOTIFY_RULE_NAMES, .choices_count = CHAT_NOTIFY_RULES),
         OPTIONAL("pin", BOOL,
                  "keep the chat at the top of the list. A user can pin up to 100 chats. All "
                  "pinned chats are on the first page of `inbox`"),
         OPTIONAL("hide", BOOL,
                  "hide the chat until it has a new message, or an unread reply in a thread "
                  "that the user follows"),
         OPTIONAL("unseen", BOOL,
                  "mark the chat as unread until the user's read position next advances"),
         OPTIONAL("unread_from", SEQ, "with `unseen`: the first message to show as unread",
                  .min = 1),
         OPTIONAL("section", INT,
                  "the `id` of the chat's sidebar section (see `me.prefs`), or 0 for none",
                  .max = SECTION_ID_MAX)),
     .answers = FIELDS(ALWAYS("iv", "string", "the last `iv` that `inbox` returned")),
     .example = "{\"c\":\"<CHAT>\",\"mute\":true}",
     .answer = "{\"iv\":\"3.7\"}"},
    {0},
};
