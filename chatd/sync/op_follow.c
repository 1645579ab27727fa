/* chatd/sync/op_follow.c -- open, close and mark: reading along in a chat. */
#include <stdlib.h>

#include "chatd/chat/receipts.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/rpc/rpc.h"
#include "chatd/sync/op_follow.h"
#include "chatd/worker.h"

static void out_marks(struct buf *out, struct room *room, struct slice viewer, seq_t thread)
{
    out_key(out, "marks");
    out_array(out);
    if (room->members_count <= ROOM_MARKS_MEMBERS_MAX) {
        for (struct room_member *m = room->members.first; m != NULL; m = m->next) {
            if (!m->member) continue;
            out_object(out);
            room_mark_write(room, m, viewer, thread, out);
            out_object_end(out);
        }
    }
    out_array_end(out);
}

static void out_mine(struct buf *out, const struct room *room, const struct room_member *me)
{
    out_key(out, "mine");
    out_object(out);
    out_key_uint(out, "recv", me == NULL ? 0 : me->recv);
    out_key_uint(out, "read", me == NULL ? 0 : me->read);
    if (me != NULL) room_kept_write(room, me, (struct slice){me->user, me->user_len}, out);
    out_object_end(out);
}

/* ---- open ---- */

struct opening {
    struct reading reading;
    char producer[PRODUCER_BYTES_MAX];
    uint8_t producer_len;
    bool from_now; /* From the chat's head on. */
    seq_t from, wrote, thread;
    uint8_t what; /* Of enum follow_what. */
    bool resumed; /* By hello's pos: there is no request to answer. */
};

/* A resumed chat has no request to answer: it is closed instead. */
static void open_err(struct opening *opening, int err)
{
    struct reading *reading = &opening->reading;
    struct seat *seat = reading_seat(reading);
    if (!opening->resumed || seat == NULL) {
        reading_err(reading, err);
        return;
    }
    follow_refuse(seat, opening->from,
                  err == ERR_REJECTED || err == ERR_NO_STREAM ? "gone" : "lag");
    reading_close(reading);
}

/* The reply comes before its events. */
static void open_answer(struct room_waiter *waiter, int err)
{
    struct opening *opening = CONTAINER_OF(waiter, struct opening, reading.waiter);
    struct reading *reading = &opening->reading;
    struct client_query *request = &reading->request;
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        open_err(opening, err != 0 ? err : ERR_CANCELED);
        return;
    }
    struct room *room = seat->room;
    if (room_role(room, reading_user(reading)) == ROLE_NONE) {
        open_err(opening, ERR_REJECTED); /* Removed since the read. */
        return;
    }
    const struct stream_head *head = &request->query.head;
    struct room_member *me = room_member_find(room, reading_user(reading));
    seq_t visible = room_first_visible(room, reading_user(reading));
    seq_t position = opening->from_now ? head->last : opening->from;
    if (position + 1 < visible) position = visible - 1;
    if (position > head->last) position = head->last;
    sends_used(&seat->sends, request->query.number);

    struct buf ok = {0};
    out_object(&ok);
    out_key_uint(&ok, "head", head->last);
    out_key_uint(&ok, "first", head->first > visible ? head->first : visible);
    out_key_uint(&ok, "n", request->query.number);
    if (room->about.roster.since != 0) out_key_uint(&ok, "encrypted", room->about.roster.since);
    if (seat->session->who.lean) {
        follow_own_messages(seat, opening->wrote);
        seq_t wrote = seat->following.wrote;
        out_key_uint(&ok, "wrote", wrote < head->last ? wrote : head->last);
    }
    out_marks(&ok, room, reading_user(reading), opening->thread);
    out_mine(&ok, room, me);
    out_object_end(&ok);
    reading->call.compression = COMPRESS_ALL;
    call_ok(&reading->call, &ok);
    follow_begin(seat, position, opening->what, opening->thread);
    if (opening->resumed && (!seat->session->who.lean || seat->following.wrote > 0))
        follow_marks(seat);
    reading_close(reading);
}

/* The room's tail may be behind this read: wait for it, so that a new member is known. */
static void open_producer_done(struct client_query *request, int err)
{
    struct opening *opening = CONTAINER_OF(request, struct opening, reading.request);
    struct seat *seat = reading_seat(&opening->reading);
    if (err != 0 || seat == NULL) {
        open_err(opening, err != 0 ? err : ERR_CANCELED);
        return;
    }
    opening->reading.waiter.ready = open_answer;
    room_when_changed(seat->room, request->query.head.version, &opening->reading.waiter);
}

static void open_loaded(struct room_waiter *waiter, int err)
{
    struct opening *opening = CONTAINER_OF(waiter, struct opening, reading.waiter);
    struct reading *reading = &opening->reading;
    if (err != 0 || reading_seat(reading) == NULL) {
        open_err(opening, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->request = (struct client_query){
        .query = {.kind = STORE_PRODUCER,
                  .stream = reading_chat(reading),
                  .prefix = {opening->producer, opening->producer_len},
                  .checks = &reading->check,
                  .checks_count = 1,
                  .limit_count = 1},
        .done = open_producer_done,
    };
    client_query(reading->call.worker->client, &reading->request);
}

static void open_begin(struct opening *opening, struct session *session)
{
    opening->producer_len = (uint8_t)session_producer(session, opening->producer).len;
    reading_wait(&opening->reading, open_loaded);
}

static void op_open(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_text(args, "c");
    int64_t from = arg_number(args, "from");
    uint32_t what = arg_choices(args, "what");
    if (!args_failed(args) && session->following_count >= SESSION_FOLLOW_MAX) {
        (void)fault_set(&args->fault, FAULT_QUOTA,
                        "this connection has reached its limit of %d followed chats",
                        SESSION_FOLLOW_MAX);
        args->failed = true;
    }
    struct opening *opening = mem_zero(sizeof(*opening));
    opening->from_now = from < 0;
    opening->from = from < 0 ? 0 : (seq_t)from;
    opening->what = (uint8_t)what;
    opening->wrote = (seq_t)arg_number(args, "wrote");
    opening->thread = (seq_t)arg_number(args, "th");
    if (reading_begin(&opening->reading, session, op, args, chat)) open_begin(opening, session);
}

void open_resume(struct session *session, struct slice chat, seq_t from)
{
    struct opening *opening = mem_zero(sizeof(*opening));
    opening->resumed = true;
    opening->from = from;
    opening->what = FOLLOW_EV | FOLLOW_MARK | FOLLOW_NOTE;
    reading_init(&opening->reading, session, (struct op_id){0}, chat);
    if (call_seat(&opening->reading.call, chat) == NULL)
        reading_close(&opening->reading);
    else
        open_begin(opening, session);
}

static int op_close(struct rpc *rpc)
{
    struct seat *seat = seat_find(rpc_session(rpc), arg_text(rpc->args, "c"));
    if (seat == NULL) return 0;
    follow_end(seat, "");
    if (seat->inbox.implied) inbox_dirty(seat); /* The client may have ignored the last events. */
    return 0;
}

/* ---- mark ---- */

/* Clients that are not lean may send one request at a time, so only their delivery receipts wait
 * for a batch, and only in groups above this size. */
enum { UNBATCHED_MEMBERS_MAX = 32 };

struct marking {
    struct reading reading;
    struct client_txn txn;
    struct receipt receipt;
    /* CHAT_PRIVATE_READ follows the user's preference, in the transaction that moves the mark. */
    bool sets_privacy, receipts_off;
    uint8_t read_shown[sizeof(seq_t)];
};

static void mark_stored(struct receipt *receipt, int err)
{
    struct reading *reading = &CONTAINER_OF(receipt, struct marking, receipt)->reading;
    if (err == 0) {
        struct buf ok = {0};
        out_object(&ok);
        out_object_end(&ok);
        call_ok(&reading->call, &ok);
    } else if (reading->call.id.given) {
        call_err(&reading->call, err);
    }
    reading_close(reading);
}

static void mark_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct marking *marking = CONTAINER_OF(request, struct marking, txn);
    struct reading *reading = &marking->reading;
    struct fault fault = {.kind = FAULT_NOCHAT};
    (void)after_ms;
    if (err != 0 || outcome->status == 0) {
        mark_stored(&marking->receipt, err);
        return;
    }
    if (outcome->status == ERR_REJECTED && outcome->failed > 0)
        (void)fault_set(&fault, FAULT_FIELD,
                        "recv and read must not be greater than the chat's head");
    if (reading->call.id.given) call_fault(&reading->call, &fault);
    reading_close(reading);
}

/* A mark that may be refused gets a transaction of its own, whose outcome says why. */
static bool mark_join_batch(struct marking *marking)
{
    struct receipt *receipt = &marking->receipt;
    struct seat *seat = reading_seat(&marking->reading);
    const struct room_member *me = seat != NULL && seat_is_known(seat) ? seat_member(seat) : NULL;
    if (me == NULL || marking->sets_privacy) return false;
    if (receipt->recv > seat->room->head.last || receipt->read > seat->room->head.last)
        return false;
    bool crowded = receipt->read == 0 && seat->room->members_count > UNBATCHED_MEMBERS_MAX;
    if (!seat->session->who.lean && !crowded) return false;
    if (receipt->recv <= me->recv && receipt->read <= me->read)
        mark_stored(receipt, 0);
    else
        receipts_add(seat->room, receipt);
    return true;
}

static void mark_go(struct marking *marking)
{
    const struct reading *reading = &marking->reading;
    marking->receipt.user = reading_user(reading);
    marking->receipt.done = mark_stored;
    if (mark_join_batch(marking)) return;
    struct receipt_keys keys;
    struct txn_advance advances[RECEIPT_ADVANCES_MAX];
    unsigned count = receipt_advances(&marking->receipt, &keys, advances);
    struct txn_set privacy = {
        .key = KEY(CHAT_PRIVATE_READ, reading_user(reading)),
        .value = {marking->read_shown, marking->receipts_off ? sizeof(seq_t) : 0},
        .flags = marking->receipts_off ? 0 : TXN_SET_DROP};
    struct txn txn = {.stream = reading_chat(reading),
                      .checks = &reading->check,
                      .checks_count = 1,
                      .sets = &privacy,
                      .sets_count = marking->sets_privacy,
                      .advances = advances,
                      .advances_count = count};
    marking->txn = (struct client_txn){.txn = &txn, .done = mark_done};
    client_txn(reading->call.worker->client, &marking->txn);
}

static void mark_ordinal_ask(struct marking *marking, seq_t from);

/* The ordinal of the event that was read, when it is not one of the latest. Retention took it: that
 * before the first there is. */
static void mark_ordinal_done(struct client_query *request, int err)
{
    struct marking *marking = CONTAINER_OF(request, struct marking, reading.request);
    const struct stream_head *head = &request->query.head;
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct record_view record;
    if (err == ERR_RESET) {
        mark_ordinal_ask(marking, head->first);
        return;
    }
    if (err == ERR_COLD && request->query.hot_only &&
        call_allow_cold(&marking->reading.call) == 0) {
        mark_ordinal_ask(marking, request->query.from);
        return;
    }
    if (err != 0) {
        reading_err(&marking->reading, err);
        return;
    }
    record_decode(&r, &record);
    bool trimmed = marking->receipt.read < head->first;
    if (!r.failed && (trimmed || record.seq == marking->receipt.read))
        marking->receipt.read_ordinal =
            record.ordinal - (trimmed && (record.flags & RECORD_COUNTED));
    else if (trimmed)
        marking->receipt.read_ordinal = head->ordinal;
    mark_go(marking); /* Above the head: refused there. */
}

static void mark_ordinal_ask(struct marking *marking, seq_t from)
{
    struct reading *reading = &marking->reading;
    buf_free(&reading->request.query.rows);
    reading->request = (struct client_query){
        .query = {.kind = STORE_RECORDS,
                  .stream = reading_chat(reading),
                  .from = from,
                  .hot_only = !reading->call.cold,
                  .checks = &reading->check,
                  .checks_count = 1,
                  .limit_count = 1,
                  .limit_bytes = PAYLOAD_BYTES_MAX},
        .done = mark_ordinal_done,
    };
    client_query(reading->call.worker->client, &reading->request);
}

static void mark_prepare(struct marking *marking, struct seat *seat, bool receipts_off)
{
    const struct room_member *me = seat_member(seat);
    bool is_private = me != NULL && me->reads_privately;
    /* What was read was received. But a lean client does not report every delivery, so a `recv`
     * that moved now would give a private read away. */
    if (marking->receipt.recv < marking->receipt.read && !(receipts_off && seat->session->who.lean))
        marking->receipt.recv = marking->receipt.read;
    marking->receipts_off = receipts_off;
    marking->sets_privacy = marking->receipt.read > 0 && receipts_off != is_private;
    put_u64(marking->read_shown, me != NULL ? me->read : 0);
    struct room_event *event = room_event_find(seat->room, marking->receipt.read);
    if (event != NULL || marking->receipt.read == 0) {
        marking->receipt.read_ordinal = event == NULL ? 0 : event->ordinal;
        mark_go(marking);
        return;
    }
    mark_ordinal_ask(marking, marking->receipt.read);
}

static void mark_loaded(struct room_waiter *waiter, int err);

static void mark_receipts_read(struct client_query *request, int err)
{
    struct marking *marking = CONTAINER_OF(request, struct marking, reading.request);
    struct seat *seat = reading_seat(&marking->reading);
    struct item_view off = find_item(buf_bytes(&request->query.rows), slice_str(USER_RECEIPTS));
    if ((err != 0 && err != ERR_NO_STREAM) || seat == NULL)
        reading_err(&marking->reading, err != 0 ? err : ERR_CANCELED);
    else if (!seat_is_known(seat)) /* The room has begun to load its members. */
        reading_wait(&marking->reading, mark_loaded);
    else
        mark_prepare(marking, seat, off.version != 0);
}

/* Just after hello, and over HTTP, the user's preference may not be known yet. */
static void mark_loaded(struct room_waiter *waiter, int err)
{
    struct marking *marking = CONTAINER_OF(waiter, struct marking, reading.waiter);
    struct reading *reading = &marking->reading;
    struct seat *seat = reading_seat(reading);
    char stream[USER_STREAM_BYTES];
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    struct client *client = reading->call.worker->client;
    const struct person *person = seat->session->person;
    if (person->loaded || marking->receipt.read == 0) {
        mark_prepare(marking, seat, person->privacy.receipts_off);
        return;
    }
    buf_free(&reading->request.query.rows);
    reading->request =
        (struct client_query){.query = query_attributes(user_stream(stream, reading_user(reading)),
                                                        slice_str(USER_RECEIPTS), 1),
                              .done = mark_receipts_read};
    client_query(client, &reading->request);
}

static void op_mark(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_text(args, "c");
    int64_t recv = arg_number(args, "recv");
    int64_t read = arg_number(args, "read");
    if (!args_failed(args) && recv == 0 && read == 0)
        args_refuse(args, "recv", "or read must be given, as a seq of the chat");
    struct marking *marking = mem_zero(sizeof(*marking));
    marking->reading.summary = true;
    marking->receipt.read = (seq_t)read;
    marking->receipt.recv = (seq_t)recv;
    if (reading_begin(&marking->reading, session, op, args, chat))
        reading_wait(&marking->reading, mark_loaded);
}

static const char *const WHAT[] = {"ev", "mark", "note"}; /* As enum follow_what. */

const struct op_row FOLLOW_OPS[] = {
    {.name = "open",
     .guards = GUARD_READ_ONLY,
     .start = op_open,
     .allow = ALLOW_MEMBERS,
     .flags = OP_WEBSOCKET,
     .does = "Follows (subscribes to) a chat. After the response, the server pushes the chat's "
             "events, read receipts and notes.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"),
                      OPTIONAL("from", INT,
                               "the last event that the client already has, or 0 if it has none. "
                               "The default is -1, which requests only new events",
                               .min = -1, .absent = -1),
                      OPTIONAL("what", CHOICES,
                               "which pushes to send: any of `ev`, `mark` and `note`; default: all",
                               CHOICES(WHAT), .absent = FOLLOW_EV | FOLLOW_MARK | FOLLOW_NOTE),
                      OPTIONAL("wrote", SEQ,
                               "on a [lean connection](PROTOCOL.md#lean-connections): also push "
                               "the receipts of the events up to this one"),
                      OPTIONAL("th", SEQ,
                               "until the next `open`, marks include each member's read position "
                               "in the thread with this root")),
     .answers = FIELDS(
         ALWAYS("head", "seq", "the chat's last event"),
         ALWAYS("first", "seq", "the first event that the user can read"),
         ALWAYS("n", "int",
                "the last send number (the `n` of `send`) that this device used in the chat"),
         ALWAYS(
             "marks", "mark[]",
             "each member's delivery and read positions; empty in chats of more than 256 members"),
         ALWAYS("mine", "mark", "the user's own positions"),
         MAYBE("wrote", "seq",
               "on a lean connection: receipts are pushed for the events up to this one, and for "
               "the user's messages after `head`"),
         MAYBE("encrypted", "seq", "the `encrypt` event, if the chat is end-to-end encrypted")),
     .example = "{\"c\":\"<CHAT>\",\"from\":0}",
     .answer = "{\"head\":1,\"first\":1,\"n\":1,\"marks\":[{\"u\":\"alice\",\"recv\":1,\"read\":1}]"
               ",\"mine\":{\"recv\":1,\"read\":1}}"},

    {.name = "close",
     .guards = GUARD_READ_ONLY,
     .run = op_close,
     .flags = OP_WEBSOCKET | OP_INSTANT,
     .does = "Stops following a chat.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat")),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\"}",
     .answer = "{}"},

    {.name = "mark",
     .guards = GUARD_ALLOW_MUTED,
     .start = op_mark,
     .allow = ALLOW_MEMBERS,
     .does =
         "Reports how far the user has received and read a chat. These positions never move back.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the chat"),
                OPTIONAL("recv", SEQ,
                         "the last event that the user has received; give `recv`, `read` or both"),
                OPTIONAL("read", SEQ,
                         "the last event that the user has read; this marks the event as received "
                         "too, except on a lean connection while read receipts are off")),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"read\":1}",
     .answer = "{}"},
    {0},
};
