/* chatd/messages/op_pins.c -- pins: the messages that are pinned in a chat.
 *
 * Each pin, and each that takes one back, has the tag PIN_TAG, and the log store knows the last
 * TAG_SEQS_MAX of them. Of each message the latest counts. What is erased with a message says
 * nothing any more. */
#include "chatd/chat/reactions.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

struct pins {
    struct reading reading;
    struct queued queued; /* Bodies may be long: one after the other. */
};

static struct pins *pins_of(struct client_query *request)
{
    return CONTAINER_OF(request, struct pins, reading.request);
}

static void pins_drop(struct queued *queued)
{
    reading_close(&CONTAINER_OF(queued, struct pins, queued)->reading);
}

/* Whether a read went well, and the session is there; otherwise the request has ended. */
static bool goes_on(struct pins *pins, int err)
{
    struct session *session = pins->reading.call.session;
    if (err == 0 && reading_seat(&pins->reading) != NULL) return true;
    reading_err(&pins->reading, err != 0 ? err : ERR_CANCELED);
    if (session != NULL) queue_next(session);
    return false;
}

/* The latest first; those of messages that the user may not read are left out. */
static void pins_write(const struct record_view records[], unsigned count, seq_t first,
                       struct buf *ok)
{
    for (unsigned i = count; i-- > 0;) {
        const struct record_view *pin = &records[i];
        bool last = true;
        for (unsigned later = i + 1; later < count && last; later++)
            last = records[later].ref != pin->ref;
        if (!last || pin->ref < first || (pin->flags & RECORD_ERASED) != 0 ||
            !reaction_on(event_body(pin)))
            continue;
        out_object(ok);
        out_key_uint(ok, "s", pin->ref);
        out_key_uint(ok, "ts", (uint64_t)pin->time_ms);
        out_key_string(ok, "u", event_user(pin));
        out_object_end(ok);
    }
}

static void pins_ready(struct room_waiter *waiter, int err)
{
    struct pins *pins = CONTAINER_OF(waiter, struct pins, reading.waiter);
    struct reading *reading = &pins->reading;
    struct record_view records[TAG_SEQS_MAX];
    unsigned count = 0;
    struct buf ok = {0};
    if (!goes_on(pins, err)) return;
    struct session *session = reading->call.session;
    seq_t first = room_first_visible(reading_seat(reading)->room, reading_user(reading));
    struct reader r = reader_of(buf_bytes(&reading->request.query.rows));
    while (reader_left(&r) > 0 && count < TAG_SEQS_MAX) {
        record_decode(&r, &records[count]);
        if (r.failed) break;
        count++;
    }
    out_object(&ok);
    out_key(&ok, "pins");
    out_array(&ok);
    pins_write(records, count, first, &ok);
    out_array_end(&ok);
    out_object_end(&ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
    queue_next(session);
}

static void records_read(struct client_query *request, int err)
{
    struct pins *pins = pins_of(request);
    if (!goes_on(pins, err)) return;
    pins->reading.waiter.ready = pins_ready;
    room_when_changed(reading_seat(&pins->reading)->room, request->query.head.version,
                      &pins->reading.waiter);
}

static void tag_read(struct client_query *request, int err)
{
    struct pins *pins = pins_of(request);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct buf picks = {0};
    if (!goes_on(pins, err)) return;
    while (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed) break;
        buf_u64(&picks, item.seq);
    }
    if (picks.len == 0) {
        pins_ready(&pins->reading.waiter, 0);
        return;
    }
    buf_free(&request->query.rows);
    *request = (struct client_query){.query = {.kind = STORE_PICKED,
                                               .stream = reading_chat(&pins->reading),
                                               .checks = &pins->reading.check,
                                               .checks_count = 1,
                                               .picks = buf_bytes(&picks),
                                               .limit_count = TAG_SEQS_MAX,
                                               .limit_bytes = FRAME_BYTES_MAX - PAYLOAD_BYTES_MAX},
                                     .done = records_read};
    client_query(pins->reading.call.worker->client, request);
    buf_free(&picks);
}

static void pins_begin(struct queued *queued)
{
    struct pins *pins = CONTAINER_OF(queued, struct pins, queued);
    struct reading *reading = &pins->reading;
    reading->request = (struct client_query){.query = {.kind = STORE_TAG,
                                                       .stream = reading_chat(reading),
                                                       .prefix = slice_str(PIN_TAG),
                                                       .checks = &reading->check,
                                                       .checks_count = 1,
                                                       .limit_count = TAG_SEQS_MAX,
                                                       .limit_bytes = BODY_BYTES_MAX},
                                             .done = tag_read};
    client_query(reading->call.worker->client, &reading->request);
}

static void op_pins(struct session *session, struct op *op, struct args *args)
{
    struct pins *pins = mem_zero(sizeof(*pins));
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    if (!reading_begin(&pins->reading, session, op, args, chat)) return;
    pins->queued = (struct queued){.begin = pins_begin, .drop = pins_drop};
    queue_add(session, &pins->queued);
}

const struct op_row PINS_OPS[] = {
    {.name = "pins",
     .start = op_pins,
     .allow = ALLOW_MEMBERS,
     .does = "Lists the messages that are pinned in a chat, the latest first: what the last 99 "
             "pins come to.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat")),
     .answers = FIELDS(ALWAYS("pins", "pinned[]", "them")),
     .example = "{\"c\":\"<CHAT>\"}",
     .answer = "{\"pins\":[{\"s\":1,\"ts\":1790000000000,\"u\":\"alice\"}]}"},
    {0},
};
