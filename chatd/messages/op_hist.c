/* chatd/messages/op_hist.c -- hist: events of a chat, as they were.
 *
 * Answers are large, so a connection has them one after the other (chatd/live/queue.h). A page
 * that arrives while the connection is blocked is thrown away, and read again when it is not. */
#include <stdlib.h>

#include "chatd/messages/hist_fold.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

enum {
    HIST_EVENTS_MAX = 500,
    HIST_EVENTS_DEFAULT = 50,
    HIST_BYTES = 256 * 1024, /* With its text around them: half of what waits for a socket. */
};

struct hist {
    struct reading reading;
    struct queued queued;
    bool back;
    seq_t from;
    seq_t around;  /* 0: none in particular. */
    seq_t visible; /* The first event that the user may see, as of the last read. */
};

static void hist_loaded(struct room_waiter *waiter, int err);

struct hist_rows {
    struct record_view *records;
    size_t count;
};

static struct hist_rows hist_decode(const struct store_query *query)
{
    struct hist_rows rows = {mem_alloc(query->rows_count * sizeof(struct record_view)), 0};
    struct reader r = reader_of(buf_bytes(&query->rows));
    while (reader_left(&r) > 0 && rows.count < query->rows_count) {
        record_decode(&r, &rows.records[rows.count]);
        if (r.failed) break;
        rows.count++;
    }
    return rows;
}

static void hist_begin(struct queued *queued)
{
    reading_wait(&CONTAINER_OF(queued, struct hist, queued)->reading, hist_loaded);
}

static void hist_drop(struct queued *queued)
{
    reading_close(&CONTAINER_OF(queued, struct hist, queued)->reading);
}

static void hist_err(struct hist *hist, int err)
{
    struct session *session = hist->reading.call.session;
    reading_err(&hist->reading, err);
    if (session != NULL) queue_next(session);
}

/* A page by time may lie before all that they may see, and one around an event may be full before
 * it comes to that: then it is read again, each time nearer. */
static bool hist_nearer(struct hist *hist, const struct hist_rows *rows)
{
    struct store_query *query = &hist->reading.request.query;
    if (rows->count == 0 || hist->back) return false;
    seq_t last = rows->records[rows->count - 1].seq, from = 0;
    if (last < hist->visible)
        from = hist->visible;
    else if (last < hist->around && query->more)
        from = hist->around - rows->count / 2;
    if (from == 0) return false;
    buf_free(&query->rows);
    query->kind = STORE_RECORDS;
    query->from = from;
    hist_loaded(&hist->reading.waiter, 0);
    return true;
}

static void hist_answer(struct room_waiter *waiter, int err)
{
    struct hist *hist = CONTAINER_OF(waiter, struct hist, reading.waiter);
    struct reading *reading = &hist->reading;
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        hist_err(hist, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (conn_blocked(seat->session->conn)) {
        buf_free(&reading->request.query.rows);
        queue_again(seat->session, &hist->queued);
        return;
    }
    const struct store_query *query = &reading->request.query;
    struct hist_rows rows = hist_decode(query);
    hist->visible = room_first_visible(seat->room, reading_user(reading));
    if (hist_nearer(hist, &rows)) {
        free(rows.records);
        return;
    }
    seq_t first = query->head.first > hist->visible ? query->head.first : hist->visible;
    seq_t next = 0, low = 0;
    bool more = query->more;
    struct buf ok = {0};
    out_object(&ok);
    out_key(&ok, "ev");
    out_array(&ok);
    for (size_t i = 0; i < rows.count; i++) {
        struct record_view *record = &rows.records[hist->back ? rows.count - 1 - i : i];
        if (record->seq < first) continue; /* From before they joined. */
        if (room_hides(seat->room, reading_user(reading), record->kind, record->ref))
            record->flags |= RECORD_ERASED;
        bool own = slice_equal(event_user(record), reading_user(reading));
        (void)event_write(&ok, reading_chat(reading), record, own);
        if (low == 0) low = record->seq;
        next = record->seq + 1;
    }
    out_array_end(&ok);
    if (next == 0 && query->kind == STORE_RECORDS_AT)
        next = query->head.last + 1; /* Nothing is of that time yet. */
    else if (next == 0)
        next = hist->from > first ? hist->from : first;
    if (hist->back) more = low > first;
    out_key_uint(&ok, "next", next);
    out_key_uint(&ok, "first", first);
    out_key_uint(&ok, "head", query->head.last);
    out_key_bool(&ok, "more", more);
    if (rows.count > 0) {
        char h[CHAIN_TEXT_BYTES];
        chain_text(rows.records[hist->back ? 0 : rows.count - 1].chain, h);
        out_key_string(&ok, "h", (struct slice){h, sizeof(h)});
    }
    out_object_end(&ok);
    free(rows.records);
    struct session *session = reading->call.session;
    call_ok(&reading->call, &ok);
    reading_close(reading);
    queue_next(session);
}

/* Asked for from where retention took the events: going forward it begins with the first there is,
 * and backwards there is nothing. True: the read was sent again. */
static bool hist_trimmed(struct hist *hist)
{
    struct store_query *query = &hist->reading.request.query;
    if (hist->back) return false;
    query->from = query->head.first;
    buf_free(&query->rows);
    hist_loaded(&hist->reading.waiter, 0);
    return true;
}

/* As in open: what they may see is known once the room is as new as the read. */
static void hist_done(struct client_query *request, int err)
{
    struct hist *hist = CONTAINER_OF(request, struct hist, reading.request);
    struct reading *reading = &hist->reading;
    struct seat *seat = reading_seat(reading);
    if (err == ERR_RESET && hist_trimmed(hist)) return;
    if (err == ERR_RESET) err = 0;
    if (err != 0 || seat == NULL) {
        hist_err(hist, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->waiter.ready = hist_answer;
    room_when_changed(seat->room, request->query.head.version, &reading->waiter);
}

seq_t hist_first_to_read(struct room *room, struct slice user)
{
    return room_role(room, user) == ROLE_NONE ? 1 : room_first_visible(room, user);
}

static void hist_loaded(struct room_waiter *waiter, int err)
{
    struct hist *hist = CONTAINER_OF(waiter, struct hist, reading.waiter);
    struct reading *reading = &hist->reading;
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        hist_err(hist, err != 0 ? err : ERR_CANCELED);
        return;
    }
    struct store_query *query = &reading->request.query;
    hist->visible = hist_first_to_read(seat->room, reading_user(reading));
    if (query->kind == STORE_RECORDS && !hist->back && query->from < hist->visible)
        query->from = hist->visible;
    query->stream = reading_chat(reading);
    query->checks = &reading->check;
    query->checks_count = 1;
    query->limit_bytes = HIST_BYTES;
    reading->request.done = hist_done;
    client_query(reading->call.worker->client, &reading->request);
}

static void hist_plain(struct session *session, struct op *op, struct args *args,
                       const struct hist_asked *asked)
{
    struct hist *hist = mem_zero(sizeof(*hist));
    if (!reading_begin(&hist->reading, session, op, args, asked->chat)) return;
    seq_t from = asked->from;
    if (asked->around > 0)
        from = asked->around > asked->limit / 2 ? asked->around - asked->limit / 2 : 1;
    if (from == 0 && !asked->back) from = 1;
    hist->around = asked->around;
    hist->back = asked->back;
    hist->from = from;
    hist->queued = (struct queued){.begin = hist_begin, .drop = hist_drop};
    hist->reading.request.query = (struct store_query){
        .kind = asked->at_ms > 0 ? STORE_RECORDS_AT : STORE_RECORDS,
        .from = asked->at_ms > 0 ? (uint64_t)asked->at_ms : from,
        .to = asked->to,
        .backwards = asked->back,
        .limit_count = asked->limit,
    };
    queue_add(session, &hist->queued);
}

static void op_hist(struct session *session, struct op *op, struct args *args)
{
    struct hist_asked asked = {
        .chat = arg_chat(args, "c", ARG_REQUIRED),
        .from = (seq_t)arg_int_or(args, "from", 0, INT_MAX_53 - 1, 0),
        .to = (seq_t)arg_int_or(args, "to", 0, INT_MAX_53 - 1, 0),
        .limit = (unsigned)arg_int_or(args, "limit", 1, HIST_EVENTS_MAX, HIST_EVENTS_DEFAULT),
        .around = (seq_t)arg_int_or(args, "around", 1, INT_MAX_53 - 1, 0),
        .at_ms = arg_int_or(args, "at", 1, INT_MAX_53 - 1, 0),
        .back = arg_bool(args, "back", ARG_OPTIONAL),
        .fold = arg_bool(args, "fold", ARG_OPTIONAL),
        .thread = (seq_t)arg_int_or(args, "th", 1, INT_MAX_53 - 1, 0),
    };
    if (asked.around > 0 || asked.at_ms > 0) asked.back = false;
    if (asked.thread > 0 && (asked.around > 0 || asked.at_ms > 0 || asked.to > 0))
        args_refuse(args, "th", "goes with from, limit and back alone");
    if (asked.fold || asked.thread > 0)
        hist_fold(session, op, args, &asked);
    else
        hist_plain(session, op, args, &asked);
}

const struct op_row HIST_OPS[] = {
    {.name = "hist",
     .start = op_hist,
     .allow = ALLOW_MEMBERS,
     .does = "Reads a page of a chat's events, always in the order of `s`; with `fold` its "
             "messages as they are now, see Messages.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the chat"),
                OPTIONAL("from", SEQ, "the first event wanted; with `back` the last one"),
                OPTIONAL("to", SEQ, "the last event wanted"),
                OPTIONAL("limit", INT, "events in the answer; default 50, and fewer of large ones",
                         .max = 500),
                OPTIONAL("back", BOOL, "`true`: the last events up to `from`, or of all"),
                OPTIONAL("around", SEQ, "this event, with some before and after it"),
                OPTIONAL("at", TIME, "begin with the first event of this time or later"),
                OPTIONAL("fold", BOOL,
                         "`true`: without events that change messages, but what they came to"),
                OPTIONAL("th", SEQ,
                         "the thread of this message, after the message itself. `from` and `next` "
                         "count what was said there: 1, 2, 3 ...")),
     .answers = FIELDS(
         ALWAYS("ev", "event[]", "the events"),
         ALWAYS("next", "seq", "`from` of the next page, going forward"),
         ALWAYS("first", "seq", "the first event that the user can read"),
         ALWAYS("head", "seq", "the chat's last event"),
         ALWAYS("more", "bool",
                "whether there are more; with `back` before these: go on `from` the first one's "
                "`s` - 1"),
         MAYBE("prev", "seq",
               "with `fold` or `th`: `from` of the page before, with `back`, if there is one"),
         MAYBE("count", "int", "with `th`: how much was said in the thread"),
         MAYBE("h", "string", "hash of the chat up to the last of these events")),
     .example = "{\"c\":\"<CHAT>\",\"from\":1,\"limit\":50}",
     .answer = "{\"ev\":[{\"c\":\"d/alice/"
               "bob\",\"s\":1,\"ts\":1790000000123,\"u\":\"alice\",\"n\":1,\"d\":\"phone\","
               "\n           "
               "\"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"hello\"}}],\"next\":2,\"first\":1,\"head\":"
               "1,\"more\":false,\"h\":\"9c41d6a01b2c3d4e\"}"},
    {0},
};
