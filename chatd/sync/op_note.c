/* chatd/sync/op_note.c -- `note`, which sends typing indicators and call signaling without storing
 * them.
 *
 * A note without `to` goes to the connections that follow the chat. For a note with `to`, a query
 * first confirms that the sender and the recipient are members. The note then goes to the
 * recipient's devices, even if they do not follow the chat (chatd/live/note.h).
 *
 * A connection's notes in a chat are delivered in order, so that no ICE candidate overtakes its
 * WebRTC offer. An offer must refer to an existing call event, so a phone rings only for calls that
 * are recorded in the chat. */
#include <stdlib.h>

#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

/* The size limit on the body (`b`) of a note that goes to all of a chat's followers. */
enum { FOLLOWERS_BYTES_MAX = CLIENT_SIGNAL_BYTES_MAX / 2 };

static const char *const KINDS[] = {"typing", "offer", "answer", "ice", "busy", "end", "command"};
enum { KIND_TYPING, KIND_OFFER, KIND_COMMAND = 6 };

static const struct permission WRITERS = ALLOW_WRITERS, MEMBERS = ALLOW_MEMBERS;

static void note_ok(struct call *call)
{
    struct buf ok = {0};
    out_object(&ok);
    out_object_end(&ok);
    call_ok(call, &ok);
}

/* ---- notes to one member ---- */

struct direct_note {
    struct reading reading;
    struct sending sending;
    struct txn_check checks[2]; /* The sender and the recipient must be members. */
    char to[ID_BYTES_MAX], to_key[CHAT_KEY_BYTES];
    uint8_t to_len;
    bool is_offer; /* The note is a call offer, which makes the recipient's devices ring. */
    bool is_reply; /* The note is a bot's private reply. */
    bool listed;   /* The chat is in the sender's chat list; see person_shares. */
    bool refused;
    struct fault fault;
    struct buf packed;
};

/* Whether `query` found a call event at the seq that the offer refers to. */
static bool is_call(const struct store_query *query)
{
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct record_view record;
    if (query->rows_count == 0) return false;
    record_decode(&r, &record);
    return !r.failed && record.seq == query->from && record.kind == EVENT_CALL;
}

/* Send the note, or its error, once the connection's earlier notes are done. Send it even if the
 * connection has closed, because a client may disconnect right after its final "end" note. */
static void direct_note_deliver(struct sending *sending)
{
    struct direct_note *direct = CONTAINER_OF(sending, struct direct_note, sending);
    struct reading *reading = &direct->reading;
    if (!direct->refused) {
        note_post(reading->call.worker, (struct slice){direct->to, direct->to_len},
                  buf_bytes(&direct->packed));
        note_ok(&reading->call);
    } else if (reading->call.id.given) {
        call_fault(&reading->call, &direct->fault);
    }
    buf_free(&direct->packed);
    reading_close(reading);
}

static void direct_note_checked(struct client_query *request, int err)
{
    struct direct_note *direct = CONTAINER_OF(request, struct direct_note, reading.request);
    struct seat *seat = reading_seat(&direct->reading);
    if (err == 0 && request->query.head.last == 0 && !direct->listed) err = ERR_NO_STREAM;
    direct->refused = err != 0;
    if (err == ERR_REJECTED && request->query.failed == 1)
        (void)fault_set(&direct->fault, FAULT_FIELD, "to.u must be a member of the chat");
    else if (err == ERR_REJECTED || err == ERR_NO_STREAM)
        direct->fault.kind = FAULT_NOCHAT;
    else if (err != 0 && err != ERR_RESET)
        direct->fault = fault_from_err(err);
    else if (err != 0 || (direct->is_offer && !is_call(&request->query))) {
        direct->refused = true;
        (void)fault_set(&direct->fault, FAULT_FIELD,
                        "re must be the seq of the event that started the call");
    }
    sends_decided(seat == NULL ? NULL : &seat->notes, &direct->sending);
}

/* Check the sender's role in the cached chat state. A sender who is missing from the cache may have
 * just joined. If ordinary members may write in this chat, let such a sender through, and leave the
 * membership check to the query. */
static void direct_note_loaded(struct room_waiter *waiter, int err)
{
    struct direct_note *direct = CONTAINER_OF(waiter, struct direct_note, reading.waiter);
    struct reading *reading = &direct->reading;
    struct seat *seat = reading_seat(reading);
    struct slice user = reading_user(reading);
    if (err != 0 || seat == NULL) {
        direct_note_checked(&reading->request, err != 0 ? err : ERR_CANCELED);
        return;
    }
    bool newcomer =
        room_role(seat->room, user) == ROLE_NONE && !seat->room->about.rules.admins_write;
    direct->refused = !newcomer && !permission_held(direct->is_reply ? &MEMBERS : &WRITERS,
                                                    seat->room, user, &direct->fault);
    if (!direct->refused && direct->is_reply && seat->room->about.roster.since != 0) {
        direct->refused = true;
        (void)fault_set(&direct->fault, FAULT_ENCRYPTED,
                        "private replies do not work in an encrypted chat");
    }
    if (direct->refused)
        sends_decided(&seat->notes, &direct->sending);
    else
        client_query(reading->call.worker->client, &reading->request);
}

/* The send queue requires a `go` callback, but direct_note_deliver does all the work. */
static void direct_note_noop(struct sending *sending)
{
    (void)sending;
}

static void send_to_member(struct session *session, struct op *op, struct args *args,
                           const struct note *note, struct slice to, bool is_offer)
{
    struct direct_note *direct = mem_zero(sizeof(*direct));
    struct reading *reading = &direct->reading;
    uint32_t wait_ms = args_failed(args) ? 0 : note_spend(session, note->body.len);
    if (wait_ms > 0) {
        (void)fault_set(&args->fault, FAULT_RATE, "too many notes: try again shortly");
        args->fault.after_ms = wait_ms;
        args->failed = true;
    }
    if (!reading_begin(reading, session, op, args, note->chat)) return;
    memcpy(direct->to, to.data, to.len);
    direct->to_len = (uint8_t)to.len;
    note_pack(note, &direct->packed);
    direct->is_offer = is_offer;
    direct->is_reply = slice_equal(note->kind, slice_str(KINDS[KIND_COMMAND]));
    direct->checks[0] = reading->check;
    direct->checks[1] =
        (struct txn_check){.kind = TXN_IF_PRESENT, .key = KEY_IN(direct->to_key, CHAT_MEMBER, to)};
    direct->sending.go = direct_note_noop;
    direct->sending.tell = direct_note_deliver;
    sends_add(&reading_seat(reading)->notes, &direct->sending);
    reading->request =
        (struct client_query){.query = {.kind = is_offer ? STORE_RECORDS : STORE_HEAD,
                                        .stream = reading_chat(reading),
                                        .from = note->re,
                                        .checks = direct->checks,
                                        .checks_count = 2,
                                        .limit_count = 1,
                                        .limit_bytes = PAYLOAD_BYTES_MAX},
                              .done = direct_note_checked};
    direct->listed = person_shares(session->person, note->chat, 0);
    reading_wait(reading, direct_note_loaded);
}

/* ---- notes to all of the chat's followers ---- */

struct typing {
    struct reading reading;
    struct buf signal;
};

static void typing_loaded(struct room_waiter *waiter, int err)
{
    struct typing *typing = CONTAINER_OF(waiter, struct typing, reading.waiter);
    struct reading *reading = &typing->reading;
    struct seat *seat = reading_seat(reading);
    struct slice chat = reading_chat(reading);
    struct fault fault = err == 0 ? (struct fault){.kind = FAULT_NOCHAT} : fault_from_err(err);
    bool allowed = err == 0 && seat != NULL &&
                   person_shares(seat->session->person, chat, seat->room->head.last) &&
                   permission_held(&WRITERS, seat->room, reading_user(reading), &fault);
    if (allowed && follow_typing(seat)) {
        client_signal(reading->call.worker->client, chat, buf_bytes(&typing->signal));
        audience_charge(seat->room, typing->signal.len);
    }
    if (allowed)
        note_ok(&reading->call);
    else if (reading->call.id.given)
        call_fault(&reading->call, &fault);
    buf_free(&typing->signal);
    reading_close(reading);
}

static void send_to_followers(struct session *session, struct op *op, struct args *args,
                              const struct note *note)
{
    struct typing *typing = mem_zero(sizeof(*typing));
    if (!reading_begin(&typing->reading, session, op, args, note->chat)) return;
    note_encode(&typing->signal, note->user, note->device, note->kind, note->body);
    reading_wait(&typing->reading, typing_loaded);
}

/* ---- the operation ---- */

static struct slice id_in(const struct value *object, const char *name)
{
    const struct value *value = value_member(object, name);
    struct slice id = value_string(value);
    return id_valid(id) ? id : (struct slice){"", 0};
}

static void op_note(struct session *session, struct op *op, struct args *args)
{
    struct note note = {.user = session_user(session), .device = session_device(session)};
    note.chat = arg_text(args, "c");
    size_t kind = arg_choice(args, "k");
    const struct value *to = value_member(op->args, "to");
    bool given = arg_given(args, "to");
    struct slice user = id_in(to, "u");
    if (!given && kind != KIND_TYPING) args_refuse(args, "to", "is missing");
    (void)arg_text(args, "to");
    const struct value *device = value_member(to, "dev");
    note.to = id_in(to, "dev");
    if (given && (user.len == 0 || (note.to.len == 0 && value_given(device))))
        args_refuse(args, "to",
                    "must name a member in u, and may name one of their devices in dev");
    if (kind == KIND_COMMAND && !id_is_bot(note.user))
        args_refuse(args, "k", "can be `command` only for a bot");
    note.kind = slice_str(KINDS[kind]);
    note.re = (seq_t)arg_number(args, "re");
    if (kind == KIND_OFFER && note.re == 0)
        args_refuse(args, "re",
                    "must be the seq of the event that started the call: send that event first");
    note.body = given ? arg_object_within(args, "b", NOTE_BODY_BYTES_MAX) : arg_text(args, "b");
    if (given)
        send_to_member(session, op, args, &note, user, kind == KIND_OFFER);
    else
        send_to_followers(session, op, args, &note);
}

const struct op_row NOTE_OPS[] = {
    {.name = "note",
     .start = op_note,
     .allow = ALLOW_WRITERS,
     .flags = OP_SPEAKS,
     .does = "Sends other members a signal that is not stored: a typing indicator, or signaling "
             "for a [call](PROTOCOL.md#calls). If `to` names a member, the note goes to that "
             "member's devices, even to devices that do not follow the chat. Otherwise the note "
             "goes to everyone who follows the chat. The server forwards at most one such "
             "broadcast note from each device every 3 s.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED(
             "k", CHOICE,
             "`typing`; with `to` also `offer`, `answer`, `ice`, `busy`, `end`, and from a bot "
             "`command`, which shows `b.text` as a [private reply](PROTOCOL.md#buttons-and-menus)",
             CHOICES(KINDS)),
         OPTIONAL("re", SEQ,
                  "the event that started the call; send that event before the note. Required for "
                  "an `offer`, and optional for other kinds",
                  .min = 1),
         OPTIONAL("b", OBJECT, "any payload; at most 32768 bytes if `to` is given",
                  .max = FOLLOWERS_BYTES_MAX),
         OPTIONAL("to", OBJECT,
                  "`{\"u\":USER}` for all of a member's devices, or `{\"u\":USER,\"dev\":DEVICE}` "
                  "for one of them",
                  .max = BODY_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"k\":\"typing\"}",
     .answer = "{}"},
    {0},
};
