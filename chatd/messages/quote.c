/* chatd/messages/quote.c -- see quote.h. */
#include "chatd/messages/quote.h"

#include "chatd/messages/permissions.h"
#include "chatd/worker.h"

enum { REFS_BYTES = 64 * 1024 }; /* Of ERASE_DEPENDENTS_MAX edits, reactions and pins. */

void quote_close(struct quote *quote)
{
    for (size_t i = 0; i < ARRAY_COUNT(quote->rows); i++)
        buf_free(&quote->rows[i]);
    reading_close(&quote->reading);
}

static void refuse(struct quote *quote, enum fault_kind kind, const char *why)
{
    struct fault fault;
    (void)fault_set(&fault, kind, "%s %s", quote->field, why);
    quote->told(quote, &fault);
}

/* Whether a read went well, and the session is there; otherwise that was told. */
static bool goes_on(struct quote *quote, int err)
{
    struct fault fault = {.kind = FAULT_NOCHAT};
    if (err == 0 && reading_seat(&quote->reading) != NULL) return true;
    if (err == 0) err = ERR_CANCELED;
    if (err != ERR_REJECTED && err != ERR_NO_STREAM) fault = fault_from_err(err);
    quote->told(quote, &fault);
    return false;
}

static void ask(struct quote *quote, struct store_query query,
                void (*done)(struct client_query *request, int err))
{
    struct client_query *request = &quote->reading.request;
    buf_free(&request->query.rows);
    query.stream = reading_chat(&quote->reading);
    query.checks = &quote->reading.check;
    query.checks_count = 1;
    *request = (struct client_query){.query = query, .done = done};
    client_query(quote->reading.call.worker->client, request);
}

static struct quote *quote_of(struct client_query *request)
{
    return CONTAINER_OF(request, struct quote, reading.request);
}

/* The first row, which stays in rows; all zeroes when there is none. */
static struct record_view take_record(struct client_query *request, struct buf *rows)
{
    struct record_view record = {0};
    *rows = request->query.rows;
    request->query.rows = (struct buf){0};
    struct reader r = reader_of(buf_bytes(rows));
    if (reader_left(&r) > 0) record_decode(&r, &record);
    return r.failed ? (struct record_view){0} : record;
}

static void edit_read(struct client_query *request, int err)
{
    struct quote *quote = quote_of(request);
    if (!goes_on(quote, err)) return;
    quote->edit = take_record(request, &quote->rows[1]);
    if (quote->edit.flags & RECORD_ERASED) /* With its message, since that was read. */
        refuse(quote, FAULT_GONE, "is the seq of a deleted message");
    else
        quote->told(quote, NULL);
}

static void refs_read(struct client_query *request, int err)
{
    struct quote *quote = quote_of(request);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    seq_t edit = 0;
    if (!goes_on(quote, err)) return;
    while (reader_left(&r) > 0) {
        struct ref_view ref;
        ref_decode(&r, &ref);
        if (r.failed) break;
        if (ref.count == 0 && ref.kind == EVENT_EDIT) edit = ref.seq;
    }
    struct buf picks = {0};
    buf_u64(&picks, edit);
    if (edit == 0)
        quote->told(quote, NULL);
    else
        ask(quote,
            (struct store_query){.kind = STORE_PICKED,
                                 .picks = buf_bytes(&picks),
                                 .limit_count = 1,
                                 .limit_bytes = PAYLOAD_BYTES_MAX},
            edit_read);
    buf_free(&picks);
}

/* What the user may read is known now. */
static void message_known(struct room_waiter *waiter, int err)
{
    struct quote *quote = CONTAINER_OF(waiter, struct quote, reading.waiter);
    const struct record_view *message = &quote->message;
    struct slice user = reading_user(&quote->reading);
    struct buf picks = {0};
    if (!goes_on(quote, err)) return;
    struct room *room = reading_seat(&quote->reading)->room;
    bool other = quote->any_kind && message->kind != EVENT_MSG && event_posted(message);
    if (quote->seq < room_first_visible(room, user) ||
        (other && room_hides(room, user, message->kind, message->ref))) {
        refuse(quote, FAULT_NOCHAT, "is the seq of an event that you cannot read");
    } else if (message->seq == 0) { /* Retention took it. */
        refuse(quote, FAULT_GONE, "is the seq of an event that is no longer kept");
    } else if (message->kind != EVENT_MSG && !other) {
        refuse(quote, FAULT_FIELD, "must be the seq of a message");
    } else if (message->flags & RECORD_ERASED) {
        refuse(quote, FAULT_GONE, "is the seq of a deleted message");
    } else if (other) {
        quote->told(quote, NULL);
    } else {
        buf_u64(&picks, quote->seq);
        ask(quote,
            (struct store_query){.kind = STORE_ABOUT,
                                 .picks = buf_bytes(&picks),
                                 .limit_count = ERASE_DEPENDENTS_MAX + 1,
                                 .limit_bytes = REFS_BYTES},
            refs_read);
        buf_free(&picks);
    }
}

static void message_read(struct client_query *request, int err)
{
    struct quote *quote = quote_of(request);
    if (err == ERR_RESET) err = 0;
    if (!goes_on(quote, err)) return;
    if (quote->seq > request->query.head.last) {
        refuse(quote, FAULT_FIELD, "must be the seq of a message");
        return;
    }
    quote->message = take_record(request, &quote->rows[0]);
    quote->reading.waiter.ready = message_known;
    room_when_changed(reading_seat(&quote->reading)->room, request->query.head.version,
                      &quote->reading.waiter);
}

void quote_ask(struct quote *quote)
{
    ask(quote,
        (struct store_query){.kind = STORE_RECORDS,
                             .from = quote->seq,
                             .to = quote->seq,
                             .limit_count = 1,
                             .limit_bytes = PAYLOAD_BYTES_MAX},
        message_read);
}
