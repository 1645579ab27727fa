/* chatd/messages/op_send.c -- send: validate the request and apply the rate limits.
 *
 * A send is one event, one transaction and one outcome that never changes. send.h lists the steps
 * that follow, and permissions.c says who may send what. */
#include "chatd/chat/reactions.h"
#include "chatd/messages/send_prepare.h"
#include "chatd/proto/actions.h"
#include "chatd/proto/poll.h"
#include "log/base/level.h"

enum {
    SEND_KEY_BYTES_MAX = 128,
    ENCRYPTED_BODY_BYTES_MAX = 48 * 1024, /* The largest plain body, encrypted and in base64. */
};

static const char *const KIND_NAMES[] = {"msg", "void", "edit", "del", "react", "pin", "call"};
static const enum event_kind KINDS[] = {EVENT_MSG,   EVENT_NONE, EVENT_EDIT, EVENT_DEL,
                                        EVENT_REACT, EVENT_PIN,  EVENT_CALL};

/* The seq is 0 if `fwd` is not given. */
static struct chat_pos read_original(struct args *args)
{
    const struct value *fwd = arg_value(args, "fwd");
    if (fwd == NULL) return (struct chat_pos){0};
    struct slice chat = value_string(value_member(fwd, "c"));
    int64_t seq = value_integer(value_member(fwd, "s"));
    if (seq <= 0 || chat_parse(chat, NULL, NULL) == CHAT_INVALID)
        args_refuse(args, "fwd", "must identify a message by its chat c and its seq s");
    else if (arg_given(args, "b") || arg_given(args, "media"))
        args_refuse(args, "fwd", "cannot be combined with b or media");
    else if (arg_given(args, "roster"))
        args_refuse(args, "fwd", "cannot be combined with roster: send an encrypted copy");
    return args_failed(args) ? (struct chat_pos){0} : (struct chat_pos){chat, (uint64_t)seq};
}

/* The body of a reaction is {"e":"...","on":true}, and that of a pin has only `on`, if anything. */
static void check_toggle(enum event_kind kind, bool encrypted, const struct op *op,
                         struct args *args)
{
    const struct value *body = value_member(op->args, "b"), *on = value_member(body, "on");
    struct slice emoji = value_string(value_member(body, "e"));
    size_t bytes_max = encrypted ? ENCRYPTED_REACTION_BYTES_MAX : REACTION_BYTES_MAX;
    if (kind == EVENT_REACT && (emoji.len == 0 || emoji.len > bytes_max))
        args_refuse(args, "b.e",
                    encrypted ? "must be an encrypted emoji of 1 to 96 bytes"
                              : "must be an emoji of 1 to 64 bytes");
    if (on != NULL && !value_is_bool(on)) args_refuse(args, "b.on", "must be true or false");
}

/* This creates a send even if args have failed, because its refusal must keep its place. */
static struct send *read_send(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_text(args, "c"), key = arg_text(args, "key");
    uint64_t n = key.len > 0 ? 1 : (uint64_t)arg_number(args, "n");
    if (key.len > 0 && arg_given(args, "n")) args_refuse(args, "key", "cannot be combined with n");
    enum event_kind kind = KINDS[arg_choice(args, "k")];
    seq_t re = (seq_t)arg_number(args, "re"), thread = (seq_t)arg_number(args, "th");
    struct chat_pos original = read_original(args);
    if (original.seq != 0 && session->access.post_only)
        args_refuse(args, "fwd", "needs a token that may read messages");
    bool needs_body =
        (kind == EVENT_MSG && original.seq == 0) || kind == EVENT_EDIT || kind == EVENT_REACT;
    uint64_t roster = kind_is_encryptable(kind) ? (uint64_t)arg_number(args, "roster") : 0;
    struct slice body = slice_str("");
    if (needs_body || arg_given(args, "b"))
        body =
            arg_object_within(args, "b", roster != 0 ? ENCRYPTED_BODY_BYTES_MAX : BODY_BYTES_MAX);
    int64_t if_head = arg_number(args, "if_head");
    if (kind != EVENT_MSG && kind != EVENT_NONE) {
        if (thread != 0) args_refuse(args, "th", "is allowed only for messages");
        if (original.seq != 0) args_refuse(args, "fwd", "is allowed only for messages");
        if (re == 0 && kind != EVENT_CALL) args_refuse(args, "re", "must be the seq of a message");
    }
    if (kind != EVENT_EDIT && kind != EVENT_NONE && arg_given(args, "if_version"))
        args_refuse(args, "if_version", "is allowed only for edits");
    /* `broadcast` is ignored without `th`. */
    bool broadcast = kind != EVENT_NONE && arg_flag(args, "broadcast") && arg_given(args, "th");
    if (kind == EVENT_REACT || kind == EVENT_PIN) check_toggle(kind, roster != 0, op, args);
    if ((kind == EVENT_MSG || kind == EVENT_EDIT) && id_is_bot(session_user(session)))
        actions_validate(args);
    if (kind == EVENT_MSG || kind == EVENT_EDIT) poll_validate(args);

    struct mentions mentions = {0};
    struct buf payload = {0};
    if (kind != EVENT_NONE && kind != EVENT_DEL) buf_put(&payload, body.data, body.len);
    if (roster != 0) out_key_bool(&payload, EVENT_ENCRYPTED_FIELD, true);
    bool stores_list = client_level(session->worker->client) >= LEVEL_REDACT;
    if ((kind == EVENT_MSG || (kind == EVENT_EDIT && stores_list)) && !args_failed(args))
        mentions = metadata_read(op, args, kind == EVENT_EDIT, &payload);
    mentions_drop(&mentions, session_user(session));     /* A user's own messages never count. */
    if (thread != 0 && !broadcast) mentions.all = false; /* Its followers are notified instead. */
    bool scheduled = kind == EVENT_MSG && arg_flag(args, "scheduled");
    if (scheduled) out_key_bool(&payload, "scheduled", true);
    if (kind == EVENT_PIN) mentions_add(&mentions, slice_str(PIN_TAG));
    if (thread != 0 && re != 0 && re != thread) out_key_uint(&payload, "to", re);

    struct send *send = send_create(session, op->id, &payload, &mentions);
    send->chat_len = (uint8_t)KEY_IN(send->chat, "", chat).len;
    send->kind = kind;
    send->list.wanted = stores_list && (kind == EVENT_EDIT || mentions.in_body ||
                                        mentions.in_ment || original.seq != 0);
    send->commit.keep_unread =
        arg_given(args, "keep_unread") ? arg_flag(args, "keep_unread") : !scheduled;
    send->commit.scheduled = scheduled;
    send->reply.broadcast = broadcast;
    const struct value *b = value_member(op->args, "b");
    send->sender.reaction.is_bare = value_count(b) == 1u + (value_member(b, "on") != NULL);
    send->n = n;
    send->if_head = if_head;
    send->if_version = kind == EVENT_EDIT ? (seq_t)arg_number(args, "if_version") : 0;
    send->commit.roster = roster;
    send->re = kind == EVENT_NONE ? 0 : re;
    send->thread = kind == EVENT_NONE ? 0 : thread;
    if (key.len > 0) {
        send->producer_len =
            (uint8_t)producer_keyed(send->producer, session_user(session), key).len;
        send->commit.key_attempts = 1;
    }
    if (kind == EVENT_MSG && original.seq != 0) {
        send->original.seq = original.seq;
        send->original.chat_len = (uint8_t)KEY_IN(send->original.chat, "", original.chat).len;
    }
    return send;
}

/* A direct chat exists only for its two users. */
static bool may_address(struct slice user, struct slice chat)
{
    struct slice a, b;
    return chat_parse(chat, &a, &b) != CHAT_DIRECT || slice_equal(a, user) || slice_equal(b, user);
}

/* Queue the send behind the device's earlier ones. If it is refused, return NULL and set *fault. */
static struct seat *admit(struct send *send, const struct args *args, struct fault *fault)
{
    struct session *session = send->call.session;
    struct slice chat = send_chat(send);
    *fault = args_failed(args) ? args->fault : (struct fault){.kind = FAULT_NOCHAT};
    /* An invalid request takes no new seat, but it is answered in order if there is one. */
    if (args_failed(args) ? send_seat(send) == NULL : !may_address(send_user(send), chat))
        return NULL;
    struct seat *seat = call_seat(&send->call, chat);
    if (seat == NULL) {
        (void)fault_set(fault, FAULT_QUOTA,
                        "this connection has reached its limit of %d chats in use", SEATS_MAX);
        return NULL;
    }
    sends_add(&seat->sends, &send->sending);
    if (args_failed(args)) return NULL;
    fault->kind = FAULT_RATE;
    bool admitted = seat->sends.count <= SESSION_INFLIGHT_MAX && rate_request(session, fault) &&
                    (seat_member(seat) == NULL || rate_message(session->worker, chat, fault)) &&
                    rate_bytes(session, send->payload.len, fault);
    return admitted ? seat : NULL;
}

static void op_send(struct session *session, struct op *op, struct args *args)
{
    struct fault fault;
    struct send *send = read_send(session, op, args);
    struct seat *seat = admit(send, args, &fault);
    if (seat == NULL) {
        send_refuse(send, &fault, false);
        return;
    }
    session->worker->stats.sends++;
    send_prepare(send, seat);
}

const struct op_row SEND_OPS[] = {
    {.name = "send",
     .guards = GUARD_OWN_MUTE,
     .audit_when = "an administrator deleting another user's message",
     .start = op_send,
     .flags = OP_OWN_RATE | OP_POSTS | OP_ORDERED,
     .does = "Sends a message, or changes the message `re` with `edit`, `del`, `react` or `pin`. "
             "`ok` means that a majority of the replicas have it on disk. The first message to "
             "`d/<a>/<b>` creates that chat.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED("n", INT, "this device's next send number in this chat: 1, 2, 3 ...", .min = 1,
                  .on_demand = true),
         OPTIONAL("key", STRING,
                  "an idempotency key: any text that identifies the message. Programs that keep no "
                  "counter can send this instead of `n`. If a user sends the same `key` to a chat "
                  "more than once, even from different devices, only one message is stored",
                  .max = SEND_KEY_BYTES_MAX),
         REQUIRED("k", CHOICE,
                  "`msg`, `edit`, `del`, `react`, `pin`, `call` or `void`. The kind `void` stores "
                  "no event; it only uses up the send number",
                  CHOICES(KIND_NAMES)),
         REQUIRED("b", OBJECT,
                  "the body, delivered byte for byte. For `msg` and `edit` it is the text, in any "
                  "form; the users in `b.mentions` of a `msg`, at most 64, get a mention in their "
                  "inbox. For `react` it is `{\"e\":\"\u2764\",\"on\":true}` and for `pin` "
                  "`{\"on\":true}`, where false undoes it. Optional for `pin`, `call`, `del` and "
                  "`void`",
                  .max = BODY_BYTES_MAX, .on_demand = true),
         OPTIONAL("re", SEQ,
                  "the message that this event changes or replies to. A `del` event may also refer "
                  "to a call, reaction, pin or edit",
                  .min = 1),
         OPTIONAL("th", SEQ,
                  "the root message of the thread to reply in; the root must not itself be a reply "
                  "in a thread",
                  .min = 1),
         OPTIONAL(
             "broadcast", BOOL,
             "with `th`: [also send the reply to the channel](PROTOCOL.md#also-send-to-channel)"),
         OPTIONAL("ment", CUSTOM("string[]"),
                  "the users that a `msg` mentions; each mention is counted in the mentioned "
                  "user's inbox. `@all` and `@here` mention everybody, and `@online` the members "
                  "who are connected; see [Mentions](PROTOCOL.md#mentions). In a thread, they "
                  "need `broadcast`. In groups of over 100 members, only owners, admins and bots "
                  "may use "
                  "them. "
                  "`@group:HANDLE` mentions a user group. In an `edit`, it replaces the message's "
                  "`ment`",
                  .max = RECORD_TAGS_MAX),
         OPTIONAL("media", CUSTOM("object[]"),
                  "the attachments of a `msg`, as at most 16 KiB of JSON in total. Refer to an "
                  "uploaded file by its `id`; see [Files](PROTOCOL.md#files)",
                  .max = MEDIA_MAX),
         OPTIONAL("fwd", CUSTOM("object"),
                  "instead of `b` and `media`: forward the text and media of a message that the "
                  "user can read, `{\"c\":\"<CHAT>\",\"s\":1}`"),
         OPTIONAL("scheduled", BOOL,
                  "`true` for a scheduled `msg`: sending it does not mark the chat "
                  "or thread as read"),
         OPTIONAL("keep_unread", BOOL,
                  "`false` also [marks the earlier messages as "
                  "read](PROTOCOL.md#reading-part-of-a-chat); by default, only this one is"),
         OPTIONAL("if_head", SEQ, "send only if the chat's last event still has this seq",
                  .absent = -1),
         OPTIONAL("if_version", SEQ,
                  "for `edit`: fail with 409 `EDITED` unless this is the seq of the message's "
                  "latest edit, or of the message itself if it has no edit",
                  .min = 1),
         OPTIONAL("roster", INT,
                  "required for `msg`, `edit` and `react` in an [encrypted chat](ENCRYPTION.md): "
                  "the `roster` from `chat.members`. If the members or their devices have changed "
                  "since, the send fails with 409 `DEVS`. With it, `b` may have 49152 bytes",
                  .min = 1)),
     .answers = FIELDS(
         MAYBE("s", "seq", "the seq of the new event; missing for `void`"),
         MAYBE("o", "int",
               "the number of messages in the chat up to this event (the event's `o` field); "
               "missing if the event is no longer retained, or is in cold history"),
         MAYBE("ts", "time", "when the event was stored; missing if `o` is"),
         MAYBE("h", "string", "a hash of the chat's history up to the event; missing if `o` is"),
         MAYBE("dup", "bool",
               "`true` if this request is a duplicate; the response then describes the original "
               "send")),
     .example = "{\"c\":\"<CHAT>\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"hello\"}}",
     .answer = "{\"s\":1,\"o\":1,\"ts\":1790000000123,\"h\":\"9c41d6a01b2c3d4e\"}"},
    {0},
};
