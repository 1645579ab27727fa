/* chatd/moderation/op_report.c -- report: a member shows a message to the administrators of the
 * organisation.
 *
 * The message is read here (chatd/messages/quote.h), so nobody is accused of what they did not
 * write, and its copy stays when it is deleted. Each report is a record of REPORTS_STREAM, with
 * what `reports` tells of it as its payload (chatd/moderation/op_reports.c). */
#include <stdio.h>

#include "chatd/db/schema.h"
#include "chatd/messages/media.h"
#include "chatd/messages/quote.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "chatd/worker.h"
#include "raft/part/keep.h"

enum { WHY_BYTES_MAX = 1000 };
/* What a report leaves out so that it fits into one record; each includes the one before. */
enum cut { CUT_NOTHING, CUT_EDITED_BODY, CUT_MEDIA_DETAILS, CUTS };
/* What is kept unless an operator says otherwise: 90 days, and 4,000 of the largest ones. */
#define REPORTS_KEEP_MS "7776000000"
#define REPORTS_KEEP_BYTES "268435456"

struct report {
    struct quote quote;
    struct client_txn txn;
    uint16_t why_len;
    char why[WHY_BYTES_MAX];
};

static void report_end(struct report *report, const struct fault *fault)
{
    struct call *call = &report->quote.reading.call;
    struct buf ok = {0};
    if (fault == NULL) {
        out_object(&ok);
        out_object_end(&ok);
        call_ok(call, &ok);
    } else {
        call_fault(call, fault);
    }
    quote_close(&report->quote);
}

/* As `hist` with `fold` tells it. */
static void message_write(const struct quote *quote, enum cut cut, struct buf *out)
{
    struct record_view message = quote->message;
    struct buf payload = {0}, brief = {0};
    struct slice media;
    if (cut >= CUT_EDITED_BODY && quote->edit.seq != 0) {
        size_t body = scan_value(message.payload);
        buf_put(&payload, "{}", 2);
        buf_put(&payload, (const char *)message.payload.data + body, message.payload.len - body);
        message.payload = buf_bytes(&payload);
    }
    if (cut >= CUT_MEDIA_DETAILS && event_beside(&message, "media", &media)) {
        media_rewrite(message.payload, media, &(struct media_edit){.brief = true}, &brief);
        message.payload = buf_bytes(&brief);
    }
    (void)event_write(out, reading_chat(&quote->reading), &message, false);
    if (quote->edit.seq != 0) {
        out->len--;
        edit_write(out, &quote->edit);
        out_object_end(out);
    }
    buf_free(&payload);
    buf_free(&brief);
}

static void report_write(const struct report *report, enum cut cut, struct buf *out)
{
    const struct quote *quote = &report->quote;
    out_object(out);
    out_key_string(out, "by", reading_user(&quote->reading));
    out_key_string(out, "c", reading_chat(&quote->reading));
    out_key_uint(out, "s", quote->seq);
    out_key_string(out, "u", event_user(&quote->message));
    if (report->why_len > 0)
        out_key_string(out, "why", (struct slice){report->why, report->why_len});
    out_key(out, "ev");
    message_write(quote, cut, out);
    out_object_end(out);
}

static void report_written(struct client_txn *txn, int err, const struct outcome *outcome,
                           uint32_t after_ms)
{
    struct report *report = CONTAINER_OF(txn, struct report, txn);
    struct fault fault = {0};
    (void)outcome;
    if (err != 0) fault = fault_from_err(err);
    if (after_ms > 0) fault.after_ms = after_ms;
    report_end(report, err == 0 ? NULL : &fault);
}

/* The stream is there. A user's reports of one message are one: they are number 1 of a producer
 * that has the message in its name. */
static void report_append(struct client_txn *txn, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct report *report = CONTAINER_OF(txn, struct report, txn);
    const struct reading *reading = &report->quote.reading;
    char producer[PRODUCER_BYTES_MAX], name[CHAT_BYTES_MAX + 24];
    struct buf payload = {0};
    if (err != 0) {
        report_written(txn, err, outcome, after_ms);
        return;
    }
    snprintf(name, sizeof(name), "%.*s %llu", reading->chat_len, reading->chat,
             (unsigned long long)report->quote.seq);
    for (enum cut cut = CUT_NOTHING; cut < CUTS; cut++) {
        payload.len = 0;
        report_write(report, cut, &payload);
        if (payload.len <= PAYLOAD_BYTES_MAX) break;
    }
    struct txn_record record = {.kind = REPORT_MADE, .payload = buf_bytes(&payload)};
    struct txn write = {
        .stream = slice_str(REPORTS_STREAM),
        .producer = producer_keyed(producer, reading_user(reading), slice_str(name)),
        .n = 1,
        .flags = TXN_ANY_CONTENT,
        .records = &record,
        .records_count = 1};
    report->txn = (struct client_txn){.txn = &write, .done = report_written};
    client_txn(reading->call.worker->client, &report->txn);
    buf_free(&payload);
}

/* The first report of all says how long they are kept. */
static void report_quoted(struct quote *quote, const struct fault *refusal)
{
    struct report *report = CONTAINER_OF(quote, struct report, quote);
    if (refusal != NULL) {
        report_end(report, refusal);
        return;
    }
    struct txn_check check = {.kind = TXN_IF_STREAM_ABSENT};
    struct txn_set sets[] = {
        {.key = slice_str(KEEP_MS), .value = slice_str(REPORTS_KEEP_MS)},
        {.key = slice_str(KEEP_BYTES), .value = slice_str(REPORTS_KEEP_BYTES)},
    };
    struct txn txn = {.stream = slice_str(REPORTS_STREAM),
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = ARRAY_COUNT(sets)};
    report->txn = (struct client_txn){.txn = &txn, .done = report_append};
    client_txn(quote->reading.call.worker->client, &report->txn);
}

static void op_report(struct session *session, struct op *op, struct args *args)
{
    struct report *report = mem_zero(sizeof(*report));
    struct quote *quote = &report->quote;
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    quote->seq = (seq_t)arg_int(args, "s", 1, INT_MAX_53 - 1);
    struct slice why = arg_string(args, "why", ARG_OPTIONAL, WHY_BYTES_MAX);
    if (!args_failed(args) && !rate_report(session, &args->fault)) args->failed = true;
    if (!reading_begin(&quote->reading, session, op, args, chat)) return;
    report->why_len = (uint16_t)why.len;
    if (why.len > 0) memcpy(report->why, why.data, why.len);
    quote->field = "s";
    quote->any_kind = true;
    quote->told = report_quoted;
    quote_ask(quote);
}

const struct op_row REPORT_OPS[] = {
    {.name = "report",
     .start = op_report,
     .allow = ALLOW_MEMBERS,
     .does = "Shows a message to the administrators of the organisation, as it is now. Once more "
             "for the same message changes nothing.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED("s", SEQ, "the message, or a call, reaction, pin or edit that a member sent"),
         OPTIONAL("why", STRING, "what is wrong with it", .max = 1000)),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"s\":1,\"why\":\"spam\"}",
     .answer = "{}"},
    {0},
};
