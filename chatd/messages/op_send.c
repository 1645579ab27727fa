/* chatd/messages/op_send.c -- send: one event, one transaction, one outcome for ever.
 *
 * The transaction checks at the commit point that the sender is a member and appends the event; a
 * message raises the sender's own marks to it. What becomes of it: send_done.c. Edits, deletions,
 * reactions and pins are about a message, which is looked up first (send_look.c). The sends of one
 * chat go, and are answered, in the order they came in (chatd/live/sends.h). */
#include <stdlib.h>

#include "chatd/live/block.h"
#include "chatd/messages/attach.h"
#include "chatd/messages/forward.h"
#include "chatd/messages/send.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "log/base/level.h"

enum { SEND_KEY_BYTES_MAX = 128 };

static void send_free(struct send *send)
{
    call_end(&send->call);
    buf_free(&send->again.query.rows);
    buf_free(&send->reply);
    buf_free(&send->payload);
    followers_free(&send->look.followers);
    attached_free(send->look.files);
    free(send);
}

static void send_tell(struct sending *sending)
{
    struct send *send = CONTAINER_OF(sending, struct send, sending);
    if (send->call.session != NULL && send->reply.len > 0)
        session_say(send->call.session, &send->reply);
    send_free(send);
}

/* The last one never holds, the others do: no chat has this attribute, nor one that is not there.
 */
static unsigned refused_checks(enum send_refused refused, struct txn_check checks[SEND_REFUSED_END])
{
    struct slice key = slice_str(CHAT_REFUSED);
    for (unsigned i = 0; i < refused; i++)
        checks[i] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = key};
    checks[refused] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = key};
    return refused + 1;
}

/* Append the checks of what the sender's role allows, or in a direct chat that nobody has blocked
 * the other, at a place of their own. What takes something back is always allowed. */
static unsigned send_rights(struct send *send, struct slice key, struct txn_check checks[],
                            unsigned count)
{
    if (send->kind == EVENT_NONE || send->kind == EVENT_DEL) return count;
    if (!send_is_direct(send) && client_level(send->call.worker->client) < LEVEL_DIFFERS)
        return count;
    send->may.at = send_about(send) != 0 ? ABOUT_CHECKS : SEND_CHECKS;
    while (count < send->may.at)
        checks[count++] = checks[SEND_CHECK_MEMBER];
    if (send_is_direct(send)) {
        checks[count] = BLOCK_CHECK;
        return count + 1;
    }
    send->may.count =
        right_checks(send->may.right, send->look.facts.role, send->look.quiet, key, checks + count);
    return count + send->may.count;
}

static bool has_thread_reads(const struct send *send)
{
    return send->thread != 0 && client_level(send->call.worker->client) >= LEVEL_THREAD_READS;
}

/* The record's tags, by priority: its files, the users it names, a reply's mention tags for those,
 * and the thread's other followers. Followers who do not fit get a `told` event (send_said.c).
 * memory: for the mention tags. */
static unsigned send_tags(struct send *send, struct slice tags[RECORD_TAGS_MAX],
                          char memory[RECORD_TAGS_MAX / 2][CHAT_KEY_BYTES])
{
    const struct slice *users = send->mentions.tags;
    unsigned count = attached_tags(send, tags), told = 0;
    CHECK(count + send->look.named_count <= RECORD_TAGS_MAX);
    while (told < send->look.named_count)
        tags[count++] = users[told++];
    for (unsigned i = 0; i < told && count < RECORD_TAGS_MAX && has_thread_reads(send); i++)
        tags[count++] = reply_mention_tag(memory[i], users[i]);
    while (told < send->mentions.count && count < RECORD_TAGS_MAX)
        tags[count++] = users[told++];
    send->end.told_count = told;
    return count;
}

void send_go(struct sending *sending)
{
    struct send *send = CONTAINER_OF(sending, struct send, sending);
    char member[CHAT_KEY_BYTES], recv[CHAT_KEY_BYTES], read[CHAT_KEY_BYTES];
    struct slice user = {send->producer, send->user_len};
    struct slice key = KEY_IN(member, CHAT_MEMBER, user);
    struct txn_check checks[SEND_REFUSED_END] = {{.kind = TXN_IF_PRESENT, .key = key}};
    unsigned checks_count = 1, head = send_about(send) != 0 ? ABOUT_HEAD : SEND_CHECK_HEAD;
    if (send_about(send) != 0) {
        about_checks(send->kind, send_about(send), &send->look.facts, key, checks);
        checks_count = ABOUT_CHECKS;
    }
    if (send->head_given) {
        checks[head] = (struct txn_check){.kind = TXN_IF_LAST, .number = send->if_head};
        checks_count = head + 1;
    }
    checks_count = send->may.refused != 0 ? refused_checks(send->may.refused, checks)
                                          : send_rights(send, key, checks, checks_count);
    struct txn_advance advances[] = {
        {.key = KEY_IN(recv, CHAT_DELIVERED, user), .flags = TXN_ADVANCE_WRITTEN},
        {.key = KEY_IN(read, CHAT_READ, user), .flags = TXN_ADVANCE_WRITTEN},
    };
    /* A call that begins counts as unread, like a message; how it ended does not. */
    bool call = send->kind == EVENT_CALL, deletion = send->kind == EVENT_DEL;
    bool message = send->kind == EVENT_MSG || (call && send->re == 0);
    struct slice tags[RECORD_TAGS_MAX];
    char tag_memory[RECORD_TAGS_MAX / 2][CHAT_KEY_BYTES];
    struct txn_record record = {.kind = (uint16_t)send->kind,
                                .flags = message            ? RECORD_COUNTED
                                         : deletion || call ? 0
                                                            : RECORD_DEPENDENT,
                                .ref = send->re,
                                .payload = buf_bytes(&send->payload),
                                .tags = tags,
                                .tags_count = send_tags(send, tags, tag_memory)};
    if (send->thread != 0) {
        record.flags = RECORD_LISTED; /* The chat's count of messages leaves threads out. */
        record.ref = send->thread;
    }
    struct txn txn = {.stream = send_chat(send),
                      .producer = {send->producer, send->producer_len},
                      .n = send->n,
                      .checks = checks,
                      .checks_count = checks_count,
                      .erases = &send->re,
                      .erases_count = deletion};
    struct txn_set alls = {.key = slice_str(CHAT_MENTIONS_ALL)};
    struct txn_set erased = {.key = slice_str(CHAT_REACTIONS_ERASED)};
    txn.sets = deletion ? &erased : &alls;
    txn.sets_count = send->mentions.all || send->look.unreacts;
    if (send->kind == EVENT_NONE || send->look.forwards || send->may.refused == SEND_NO_FILE)
        txn.flags = TXN_ANY_CONTENT;
    if (send->kind != EVENT_NONE) {
        txn.advances = advances;
        txn.advances_count = message && send->thread == 0 ? ARRAY_COUNT(advances) : 0;
        txn.records = &record;
        txn.records_count = 1;
    }
    send->end.proposed_us = env_now_us(send->call.worker->env);
    send->request = (struct client_txn){.txn = &txn, .done = send_done};
    client_txn(send->call.worker->client, &send->request);
}

void send_ready(struct send *send)
{
    struct seat *seat = send_seat(send);
    sends_ready(seat == NULL ? NULL : &seat->sends, &send->sending);
}

static void send_direct_ready(struct direct_waiter *waiter, int err)
{
    struct send *send = CONTAINER_OF(waiter, struct send, direct);
    if (err == 0) {
        send_ready(send);
        return;
    }
    /* The message itself was not sent: whatever became of the chat, nothing happened to n. */
    struct fault fault = err == ERR_PERM ? send_block_fault(send)
                                         : fault_from_err(err == ERR_UNKNOWN ? ERR_NO_LEADER : err);
    send_refuse(send, &fault, false);
}

/* payload is taken over, mentions are copied. */
static struct send *send_make(struct session *session, const struct buf *payload,
                              const struct mentions *mentions)
{
    size_t bytes = 0;
    for (unsigned i = 0; i < mentions->count; i++)
        bytes += mentions->tags[i].len;
    struct send *send = mem_alloc(sizeof(*send) + bytes);
    memset(send, 0, sizeof(*send));
    send->payload = *payload;
    send->mentions = *mentions;
    send->look.named_count = mentions->count;
    char *at = send->memory;
    for (unsigned i = 0; i < mentions->count; i++) {
        memcpy(at, mentions->tags[i].data, mentions->tags[i].len);
        send->mentions.tags[i].data = at;
        at += mentions->tags[i].len;
    }
    send->user_len = session->who.user_len;
    send->producer_len = (uint8_t)session_producer(session, send->producer).len;
    return send;
}

/* A direct chat exists for its two users alone. */
static bool direct_allowed(struct session *session, struct slice chat)
{
    struct slice a, b, user = session_user(session);
    if (chat_parse(chat, &a, &b) != CHAT_DIRECT) return true;
    return slice_equal(a, user) || slice_equal(b, user);
}

void send_begin(struct send *send, struct seat *seat)
{
    bool direct = send_is_direct(send);
    if (send_about(send) != 0 || (!direct && send->kind != EVENT_NONE))
        send_look(send, seat->room);
    else if (!direct ||
             direct_ensure(send->call.worker, send_user(send), send_chat(send), &send->direct))
        send_ready(send);
}

static void op_send(struct session *session, struct op *op, struct args *args)
{
    static const char *const KINDS[] = {"msg", "void", "edit", "del", "react", "pin", "call"};
    static const enum event_kind EVENTS[] = {EVENT_MSG,   EVENT_NONE, EVENT_EDIT, EVENT_DEL,
                                             EVENT_REACT, EVENT_PIN,  EVENT_CALL};
    static const enum right RIGHTS_OF[] = {
        [EVENT_NONE] = RIGHT_VOID, [EVENT_MSG] = RIGHT_WRITE,   [EVENT_EDIT] = RIGHT_EDIT,
        [EVENT_DEL] = RIGHT_ERASE, [EVENT_REACT] = RIGHT_REACT, [EVENT_PIN] = RIGHT_PIN,
        [EVENT_CALL] = RIGHT_CALL};
    struct mentions mentions = {0};
    struct buf payload = {0};
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice key = arg_string(args, "key", ARG_OPTIONAL, SEND_KEY_BYTES_MAX);
    int64_t n = key.len > 0 ? 1 : arg_int(args, "n", 1, INT_MAX_53 - 1);
    if (key.len > 0 && arg_given(args, "n")) args_refuse(args, "key", "stands in place of n");
    enum event_kind kind = EVENTS[arg_word(args, "k", ARG_REQUIRED, KINDS, ARRAY_COUNT(KINDS))];
    int64_t re = arg_int_or(args, "re", 1, INT_MAX_53 - 1, 0);
    int64_t thread = arg_int_or(args, "th", 1, INT_MAX_53 - 1, 0);
    struct chat_pos original = forward_arg(op, args);
    bool bodied =
        (kind == EVENT_MSG && original.seq == 0) || kind == EVENT_EDIT || kind == EVENT_REACT;
    struct slice body = arg_raw(args, "b", bodied ? ARG_REQUIRED : ARG_OPTIONAL, BODY_BYTES_MAX);
    int64_t if_head = arg_int_or(args, "if_head", 0, INT_MAX_53 - 1, -1);
    if (thread != 0 && kind != EVENT_MSG && kind != EVENT_NONE)
        args_refuse(args, "th", "is for messages alone");
    if (original.seq != 0 && kind != EVENT_MSG && kind != EVENT_NONE)
        args_refuse(args, "fwd", "is for messages alone");
    if (re == 0 && kind != EVENT_MSG && kind != EVENT_NONE && kind != EVENT_CALL)
        args_refuse(args, "re", "must be the seq of a message");
    about_body(kind, op, args);
    if (kind != EVENT_NONE && kind != EVENT_DEL) buf_put(&payload, body.data, body.len);
    if (kind == EVENT_MSG && !args_failed(args)) mentions = beside_read(op, args, &payload);
    mentions_drop(&mentions, session_user(session)); /* One's own messages never count. */
    if (thread != 0) mentions.all = false;           /* Those who follow it are told. */
    if (mentions.all) {
        mentions.count = 0;
        mentions_add(&mentions, slice_str(MENTION_ALL));
    }
    if (kind == EVENT_PIN) mentions_add(&mentions, slice_str(PIN_TAG));
    if (thread != 0 && re != 0 && re != thread) out_key_uint(&payload, "to", (uint64_t)re);
    struct send *send = send_make(session, &payload, &mentions);
    call_begin(&send->call, session, op->id);
    if (key.len > 0) {
        send->producer_len =
            (uint8_t)producer_keyed(send->producer, session_user(session), key).len;
        send->key_tries = 1;
    }
    send->kind = kind;
    send->may.right = RIGHTS_OF[kind];
    send->n = (uint64_t)n;
    send->head_given = if_head >= 0;
    send->if_head = if_head >= 0 ? (seq_t)if_head : 0;
    send->re = kind == EVENT_NONE ? 0 : (seq_t)re;
    send->thread = kind == EVENT_NONE ? 0 : (seq_t)thread;
    send->direct.ready = send_direct_ready;
    send->sending.go = send_go;
    send->sending.tell = send_tell;

    if (chat.len > 0) memcpy(send->chat, chat.data, chat.len);
    send->chat_len = (uint8_t)chat.len;
    struct seat *seat = NULL;
    if (args_failed(args) && send_seat(send) != NULL) seat = call_seat(&send->call, chat);
    struct fault fault = args->fault;
    if (seat != NULL) sends_add(&seat->sends, &send->sending);
    if (args_failed(args)) goto refuse;
    fault = (struct fault){.kind = FAULT_NOCHAT};
    if (!direct_allowed(session, chat)) goto refuse;
    seat = call_seat(&send->call, chat);
    if (seat == NULL) goto no_seat;
    fault = (struct fault){.kind = FAULT_RATE};
    sends_add(&seat->sends, &send->sending);
    if (seat->sends.count > SESSION_INFLIGHT_MAX) goto refuse;
    if (!rate_request(session, &fault) ||
        (seat_member(seat) != NULL && !rate_message(session->worker, chat, &fault)) ||
        !rate_bytes(session, send->payload.len, &fault))
        goto refuse;
    session->worker->stats.sends++;
    send->look.forwards = kind == EVENT_MSG && original.seq != 0;
    if (kind != EVENT_NONE && kind != EVENT_DEL && !silence_over(session, &fault)) {
        send->may.refused = SEND_SILENCED;
        send->may.silent_ms = fault.until_ms;
        send_ready(send); /* No chat is made for it, and nobody asked. */
    } else if (send->look.forwards) {
        if (!forward_begin(send, original)) goto no_seat;
    } else {
        attach_begin(send, seat);
    }
    return;
no_seat:
    (void)fault_set(&fault, FAULT_QUOTA, "%d chats are in use on this connection", SEATS_MAX);
refuse:
    send_refuse(send, &fault, false);
}

const struct op_row SEND_OPS[] = {
    {.name = "send",
     .start = op_send,
     .flags = OP_OWN_RATE,
     .does = "Sends a message, or changes one: `edit`, `del`, `react` and `pin` name it in `re`. "
             "`ok` means that it is on disk at a majority. The first message to `d/<a>/<b>` "
             "creates that chat.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED("n", INT, "this device's next number in this chat: 1, 2, 3 ..."),
         OPTIONAL(
             "key", STRING,
             "in place of `n`, for programs that keep no numbers: any text that names the message. "
             "A user's messages of one `key` in a chat are one, whichever device sends them",
             .max = 128),
         REQUIRED("k", STRING,
                  "`msg`, `edit`, `del`, `react`, `pin`, `call`, or `void`: store nothing, but use "
                  "the number up"),
         REQUIRED("b", OBJECT,
                  "delivered byte for byte. Of `msg` and `edit` the text, as the client likes it; "
                  "`b.mentions` of a `msg`, an array of at most 64 users, counts in their inbox. "
                  "Of `react` `{\"e\":\"\u2764\",\"on\":true}`, of `pin` `{\"on\":true}`, false "
                  "takes it back. Not needed for `pin`, `call`, `del` and `void`",
                  .max = BODY_BYTES_MAX),
         OPTIONAL("re", SEQ,
                  "the message that it is about, or answers; `del` also takes a call, reaction, "
                  "pin or edit"),
         OPTIONAL("th", SEQ, "say it in the thread of this message, which is in no thread itself"),
         OPTIONAL(
             "ment", CUSTOM("string[]"),
             "users whom a `msg` mentions: counts in their inbox. `@all` and `@here` are "
             "everybody; in groups of over 100 members owners and admins may, and not in threads",
             .max = 64),
         OPTIONAL(
             "media", CUSTOM("object[]"),
             "what a `msg` shows beside its text, 16 KiB in all; files by their `id`, see Files",
             .max = 10),
         OPTIONAL("fwd", OBJECT,
                  "in place of `b` and `media`: a message that the user can read, "
                  "`{\"c\":\"<CHAT>\",\"s\":1}`, whose text and media this one gets"),
         OPTIONAL("if_head", SEQ, "send only if this is the chat's last event")),
     .answers =
         FIELDS(MAYBE("s", "seq", "its event; missing for `void`"),
                MAYBE("o", "int", "`o` of the event; missing when the event is no longer kept"),
                MAYBE("ts", "time", "`ts` of the event; missing as `o` is"),
                MAYBE("h", "string", "hash of the chat up to the event; missing as `o` is"),
                MAYBE("dup", "bool", "`true`: sent before, and this was the outcome")),
     .example = "{\"c\":\"<CHAT>\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"hello\"}}",
     .answer = "{\"s\":1,\"o\":1,\"ts\":1790000000123,\"h\":\"9c41d6a01b2c3d4e\"}"},
    {0},
};
