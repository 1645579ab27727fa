/* chatd/messages/hist_fold.c -- hist with `fold`: messages as they are now; and with `th`: a
 * thread.
 *
 * Reads follow each other: the events, some at a time until there are as many as asked for; what
 * refers to them; and of that the records that matter. A page costs EVENTS_PASSED_MAX events to
 * each side at most, and what chatd/messages/fold.h allows: where that is not enough it has fewer
 * messages, and tells where to go on. */
#include <stdlib.h>

#include "chatd/messages/fold.h"
#include "chatd/messages/hist_fold.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

enum {
    EVENTS_PASSED_MAX = 4000,
    READ_EVENTS_MAX = 1000,
    READ_BYTES = 256 * 1024,
    PAGE_BYTES = 192 * 1024, /* Of events: what is about them comes on top. */
    REFS_MAX = 4096,
    REFS_BYTES = 256 * 1024,
    RECORDS_BYTES = 768 * 1024, /* Edits, reactions and pins. */
};

/* A page of a chat goes by seqs, one of a thread by places in it: 1, 2, 3 ... */
struct span {
    uint64_t low, high;   /* What lies between was read: these are the next ones to both sides. */
    uint64_t bottom, top; /* All there is for this user. */
};

struct folding {
    struct reading reading;
    struct queued queued;
    struct fold fold;
    struct hist_asked asked; /* Its chat is the reading's. */
    int64_t at_ms;           /* As asked, until the first read told the seq. */

    bool downwards; /* The present read. */
    unsigned goal;  /* So many events, then it turns round or ends. */
    struct span span;
    seq_t first; /* The first event that the user may see. */
    unsigned passed;
    size_t bytes;
    uint64_t replies; /* Of the thread. */
};

static void folding_begin(struct queued *queued);

static void folding_drop(struct queued *queued)
{
    struct folding *f = CONTAINER_OF(queued, struct folding, queued);
    fold_free(&f->fold);
    reading_close(&f->reading);
}

/* Whether a read went well, and the session is there; otherwise the request has ended. */
static bool goes_on(struct folding *f, int err)
{
    struct session *session = f->reading.call.session;
    if (err == 0 && reading_seat(&f->reading) != NULL) return true;
    fold_free(&f->fold);
    reading_err(&f->reading, err != 0 ? err : ERR_CANCELED);
    if (session != NULL) queue_next(session);
    return false;
}

/* The next read. That the user is still a member is checked by each. */
static void ask(struct folding *f, const struct store_query *query,
                void (*done)(struct client_query *request, int err))
{
    struct client_query *request = &f->reading.request;
    buf_free(&request->query.rows);
    request->query = *query;
    request->query.stream = reading_chat(&f->reading);
    request->query.checks = &f->reading.check;
    request->query.checks_count = 1;
    request->done = done;
    client_query(f->reading.call.worker->client, request);
}

static struct folding *folding_of(struct client_query *request)
{
    return CONTAINER_OF(request, struct folding, reading.request);
}

/* ---- the answer ---- */

/* What was left out of the page is for the next one. */
static void span_cut(struct folding *f, const struct fold_told *told)
{
    unsigned left_out = f->fold.count - told->count;
    if (left_out == 0) return;
    if (f->asked.thread != 0 && f->fold.back)
        f->span.low += left_out - (f->span.low == 0); /* The message itself has no place. */
    else if (f->asked.thread != 0)
        f->span.high -= left_out;
    else if (f->fold.back)
        f->span.low = told->first - 1;
    else
        f->span.high = told->last + 1;
}

static void page_answer(struct folding *f, const struct buf *events)
{
    const struct span *span = &f->span;
    struct buf ok = {0};
    bool before = span->low >= span->bottom, after = span->high <= span->top;
    out_object(&ok);
    out_key(&ok, "ev");
    out_array(&ok);
    if (events->len > 0) out_raw(&ok, buf_bytes(events));
    out_array_end(&ok);
    out_key_uint(&ok, "next", span->high);
    if (before) out_key_uint(&ok, "prev", span->low);
    if (f->asked.thread != 0) out_key_uint(&ok, "count", f->replies);
    out_key_uint(&ok, "first", f->first);
    out_key_uint(&ok, "head", f->fold.head);
    out_key_bool(&ok, "more", f->asked.back ? before : after);
    out_object_end(&ok);
    struct session *session = f->reading.call.session;
    call_ok(&f->reading.call, &ok);
    folding_drop(&f->queued);
    queue_next(session);
}

static void answer_ready(struct room_waiter *waiter, int err)
{
    struct folding *f = CONTAINER_OF(waiter, struct folding, reading.waiter);
    if (!goes_on(f, err)) return;
    struct session *session = f->reading.call.session;
    if (conn_blocked(session->conn)) {
        queue_again(session, &f->queued);
        return;
    }
    struct buf events = {0};
    struct fold_told told = fold_write(&f->fold, reading_chat(&f->reading),
                                       reading_user(&f->reading), f->asked.fold, &events);
    if (f->asked.around != 0 && told.last < f->asked.around && told.count < f->fold.count &&
        f->asked.limit > 1) {
        f->asked.limit /= 2; /* What stands before that event took all the room. */
        folding_begin(&f->queued);
    } else {
        span_cut(f, &told);
        page_answer(f, &events);
    }
    buf_free(&events);
}

/* ---- what is about the messages ---- */

static void records_done(struct client_query *request, int err)
{
    struct folding *f = folding_of(request);
    if (!goes_on(f, err)) return;
    fold_records(&f->fold, &request->query.rows, request->query.rows_count, request->query.more,
                 &f->reading.call.worker->rooms.reactions, reading_chat(&f->reading));
    answer_ready(&f->reading.waiter, 0);
}

static void refs_done(struct client_query *request, int err)
{
    struct folding *f = folding_of(request);
    if (!goes_on(f, err)) return;
    f->fold.erased = reading_seat(&f->reading)->room->reactions_erased;
    fold_refs(&f->fold, buf_bytes(&request->query.rows), request->query.more,
              &f->reading.call.worker->rooms.reactions, reading_chat(&f->reading));
    struct store_query query = {.kind = STORE_PICKED,
                                .picks = fold_picks(&f->fold),
                                .limit_count = QUERY_PICKS_MAX,
                                .limit_bytes = RECORDS_BYTES};
    if (query.picks.len > 0)
        ask(f, &query, records_done);
    else
        answer_ready(&f->reading.waiter, 0);
}

static void page_read(struct folding *f)
{
    struct store_query query = {.kind = STORE_ABOUT,
                                .picks = fold_seqs(&f->fold),
                                .limit_count = REFS_MAX,
                                .limit_bytes = REFS_BYTES};
    if (f->asked.fold && query.picks.len > 0)
        ask(f, &query, refs_done);
    else
        answer_ready(&f->reading.waiter, 0);
}

/* ---- the events of a chat ---- */

static void events_done(struct client_query *request, int err);

/* First some more than are missing, for there are reactions between messages. Where that was not
 * enough there may be very many. */
static void events_read(struct folding *f)
{
    static const uint8_t changes[] = {EVENT_EDIT, 0,         EVENT_DEL, 0,          EVENT_REACT,
                                      0,          EVENT_PIN, 0,         EVENT_TOLD, 0};
    unsigned count = f->passed == 0 ? 2 * f->goal + 16 : READ_EVENTS_MAX;
    struct store_query query = {.kind = STORE_RECORDS,
                                .from = f->downwards ? f->span.low : f->span.high,
                                .backwards = f->downwards,
                                .prefix = {changes, sizeof(changes)},
                                .limit_count = count,
                                .limit_bytes = READ_BYTES};
    if (f->at_ms > 0) {
        query.kind = STORE_RECORDS_AT;
        query.from = (uint64_t)f->at_ms;
        query.prefix.len = 0;
    }
    f->passed += count;
    ask(f, &query, events_done);
}

/* Not those about a message, nor what is said in its thread: the message tells of both. If the user
 * cannot read that message, as it was before they joined or is no longer kept, nothing else does.
 */
static bool event_wanted(const struct record_view *record, seq_t first)
{
    bool told = (record->flags & RECORD_LISTED) != 0 && record->ref >= first;
    return !event_changes(record->kind) && !told && event_name(record->kind) != NULL;
}

/* Take one event into the page, or pass it. False: the page has what it wants. */
static bool event_take(struct folding *f, const struct record_view *record)
{
    struct span *span = &f->span;
    if (!f->downwards && record->seq > span->top) return false; /* For the next page. */
    if (f->downwards)
        span->low = record->seq - 1;
    else
        span->high = record->seq + 1;
    if (record->seq < span->bottom || record->seq > span->top) return true;
    if (!event_wanted(record, span->bottom)) return true;
    fold_add(&f->fold, record);
    f->bytes += record->payload.len;
    return f->fold.count < f->goal &&
           f->bytes < PAGE_BYTES / (f->downwards && f->asked.around ? 2 : 1);
}

/* The first read tells where the chat ends: the page is of this moment. */
static void span_begin(struct folding *f, const struct stream_head *head)
{
    struct span *span = &f->span;
    f->fold.head = head->last;
    span->top = f->asked.to != 0 && f->asked.to < head->last ? f->asked.to : head->last;
    if (f->downwards && (span->low == 0 || span->low > span->top)) {
        span->low = span->top;
        span->high = span->top + 1;
    }
}

static void events_ready(struct room_waiter *waiter, int err)
{
    struct folding *f = CONTAINER_OF(waiter, struct folding, reading.waiter);
    struct store_query *query = &f->reading.request.query;
    struct span *span = &f->span;
    struct record_view record;
    bool room = true;
    if (!goes_on(f, err)) return;
    if (f->fold.head == 0) span_begin(f, &query->head);
    f->first = room_first_visible(reading_seat(&f->reading)->room, reading_user(&f->reading));
    if (f->first < query->head.first) f->first = query->head.first;
    span->bottom = f->first;
    struct reader r = fold_page(&f->fold, &query->rows);
    if (f->at_ms > 0) { /* Nothing is of that time yet: behind the last event. */
        span->high = query->head.last + 1;
        span->low = query->head.last;
    }
    while (reader_left(&r) > 0 && room) {
        record_decode(&r, &record);
        if (r.failed) break;
        if (f->at_ms > 0) {
            span->low = record.seq - 1;
            span->high = record.seq;
        }
        f->at_ms = 0;
        room = event_take(f, &record);
    }
    f->at_ms = 0;
    if (room && f->downwards && query->number < span->low) span->low = query->number;
    if (room && !f->downwards && query->number > span->high) span->high = query->number;
    if (span->high < span->bottom) span->high = span->bottom;
    unsigned pages = f->fold.pages_count * (f->asked.around != 0 && f->downwards ? 2 : 1);
    bool over = f->downwards ? span->low < span->bottom : span->high > span->top;
    if (room && !over && f->passed < EVENTS_PASSED_MAX && pages < FOLD_PAGES_MAX) {
        events_read(f);
    } else if (f->asked.around != 0 && f->downwards && span->high <= span->top &&
               f->fold.count < f->asked.limit) {
        f->downwards = false;
        f->goal = f->asked.limit;
        f->passed = 0;
        events_read(f);
    } else {
        page_read(f);
    }
}

/* What the user may see is known once the room is as new as the read. */
static void events_done(struct client_query *request, int err)
{
    struct folding *f = folding_of(request);
    if (err == ERR_RESET) { /* Retention took them. */
        if (!f->downwards) f->span.high = request->query.head.first;
        err = 0;
    }
    if (!goes_on(f, err)) return;
    f->reading.waiter.ready = events_ready;
    room_when_changed(reading_seat(&f->reading)->room, request->query.head.version,
                      &f->reading.waiter);
}

/* ---- a thread ---- */

static void thread_read(struct folding *f);

/* The reads of the thread's messages are done. */
static void thread_ready(struct room_waiter *waiter, int err)
{
    struct folding *f = CONTAINER_OF(waiter, struct folding, reading.waiter);
    struct store_query *query = &f->reading.request.query;
    struct record_view record;
    if (!goes_on(f, err)) return;
    f->first = room_first_visible(reading_seat(&f->reading)->room, reading_user(&f->reading));
    if (f->first < query->head.first) f->first = query->head.first;
    f->fold.head = query->head.last;
    struct reader r = fold_page(&f->fold, &query->rows);
    while (reader_left(&r) > 0) {
        record_decode(&r, &record);
        if (r.failed) break;
        if (record.seq >= f->first) fold_add(&f->fold, &record);
    }
    page_read(f);
}

static void thread_records(struct client_query *request, int err)
{
    struct folding *f = folding_of(request);
    if (!goes_on(f, err)) return;
    if (request->query.more) { /* So many are too long: fewer. */
        f->asked.limit = request->query.rows_count < f->asked.limit ? request->query.rows_count
                                                                    : (f->asked.limit + 1) / 2;
        thread_read(f);
        return;
    }
    f->reading.waiter.ready = thread_ready;
    room_when_changed(reading_seat(&f->reading)->room, request->query.head.version,
                      &f->reading.waiter);
}

/* The message comes before its first answer. */
static void thread_listed(struct client_query *request, int err)
{
    struct folding *f = folding_of(request);
    const struct store_query *query = &request->query;
    struct span *span = &f->span;
    struct buf picks = {0};
    if (!goes_on(f, err)) return;
    seq_t *seqs = mem_alloc((query->rows_count + 1) * sizeof(*seqs));
    struct reader r = reader_of(buf_bytes(&query->rows));
    unsigned count = 0;
    while (count < query->rows_count) {
        struct item_view item;
        item_decode(&r, &item);
        seqs[count++] = item.seq;
    }
    f->replies = span->top = query->number;
    span->bottom = 1;
    uint64_t from = f->asked.from;
    if (f->asked.back) {
        span->high = (from != 0 && from < span->top ? from : span->top) + 1;
        span->low = span->high - 1 - count;
    } else {
        span->low = from == 0 ? 0 : from - 1;
        span->high = span->low + 1 + count;
    }
    if (span->low == 0) buf_u64(&picks, f->asked.thread);
    for (unsigned i = 0; i < count; i++)
        buf_u64(&picks, seqs[f->asked.back ? count - 1 - i : i]);
    free(seqs);
    ask(f,
        &(struct store_query){.kind = STORE_PICKED,
                              .picks = buf_bytes(&picks),
                              .limit_count = QUERY_PICKS_MAX,
                              .limit_bytes = PAGE_BYTES},
        thread_records);
    buf_free(&picks);
}

static void thread_read(struct folding *f)
{
    ask(f,
        &(struct store_query){.kind = STORE_LISTED,
                              .from = f->asked.from,
                              .to = f->asked.thread,
                              .backwards = f->asked.back,
                              .limit_count = f->asked.limit,
                              .limit_bytes = READ_BYTES},
        thread_listed);
}

/* ---- the request ---- */

static void room_ready(struct room_waiter *waiter, int err)
{
    struct folding *f = CONTAINER_OF(waiter, struct folding, reading.waiter);
    const struct hist_asked *asked = &f->asked;
    if (!goes_on(f, err)) return;
    seq_t visible = hist_first_to_read(reading_seat(&f->reading)->room, reading_user(&f->reading));
    if (asked->thread != 0) {
        thread_read(f);
        return;
    }
    f->downwards = asked->back || asked->around != 0;
    f->goal = asked->around != 0 ? asked->limit / 2 + 1 : asked->limit;
    f->at_ms = asked->at_ms;
    if (f->downwards) {
        f->span.low = asked->around != 0 ? asked->around : asked->from;
        f->span.high = f->span.low + 1;
    } else {
        f->span.high = asked->from > visible ? asked->from : visible;
        f->span.low = f->span.high - 1;
    }
    events_read(f);
}

/* From the beginning, also when it began before. */
static void folding_begin(struct queued *queued)
{
    struct folding *f = CONTAINER_OF(queued, struct folding, queued);
    fold_free(&f->fold);
    f->fold = (struct fold){.back = f->asked.back};
    f->span = (struct span){0};
    f->passed = 0;
    f->bytes = 0;
    reading_wait(&f->reading, room_ready);
}

void hist_fold(struct session *session, struct op *op, struct args *args,
               const struct hist_asked *asked)
{
    struct folding *f = mem_zero(sizeof(*f));
    if (!reading_begin(&f->reading, session, op, args, asked->chat)) return;
    f->asked = *asked;
    f->asked.chat = (struct slice){NULL, 0};
    f->queued = (struct queued){.begin = folding_begin, .drop = folding_drop};
    queue_add(session, &f->queued);
}
