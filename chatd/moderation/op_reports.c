/* chatd/moderation/op_reports.c -- reports, report.close and audit: administrators of the
 * organisation look through what members reported, and through what administrators and operators
 * did.
 *
 * Both are streams whose records take the place of earlier ones, which are erased then. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/schema.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum {
    REPORTS_MAX = 100,
    REPORTS_DEFAULT = 20,
    PAGE_BYTES = 256 * 1024,
};

/* A stream that is told in pages, and what the list is called in the answer. */
struct told {
    const char *stream, *name;
};

struct reports {
    struct admin_call asked;
    const struct told *told;
    struct client_query query;
    struct client_txn txn;
    seq_t seq; /* `before` or `id`. */
    uint32_t limit;
};

static void reports_end(struct reports *reports, int err, struct buf *ok)
{
    audit_end(reports->asked.audit, err, NULL, NULL);
    if (err == 0)
        call_ok(&reports->asked.call, ok);
    else
        call_err(&reports->asked.call, err);
    buf_free(&reports->query.query.rows);
    free(reports);
}

/* ---- reports and audit ---- */

/* A report that was closed is told by who closed it; an act that has ended, by its end. */
static unsigned record_tell(const struct record_view *record, struct buf *ok)
{
    const char *text = record->payload.data;
    struct slice event;
    if (record->payload.len <= 2) return 0;
    out_object(ok);
    out_key_uint(ok, "id", record->seq);
    out_key_uint(ok, "ts", (uint64_t)record->time_ms);
    size_t at = ok->len + 1; /* Behind the comma. */
    out_raw(ok, (struct slice){text + 1, record->payload.len - 2});
    if (scan_member(record->payload, "ev", &event)) /* It is the last member. */
        edited_origin_rename(ok, at + (size_t)((const char *)event.data - text - 1));
    out_object_end(ok);
    return 1;
}

static void page_read(struct client_query *query, int err)
{
    struct reports *reports = CONTAINER_OF(query, struct reports, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    seq_t before = 0;
    unsigned count = 0;
    struct buf ok = {0};
    if (err != 0 && err != ERR_NO_STREAM && err != ERR_RESET) {
        reports_end(reports, err, NULL);
        return;
    }
    out_object(&ok);
    out_key(&ok, reports->told->name);
    out_array(&ok);
    while (reader_left(&r) > 0 && count < reports->limit) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed) break;
        count += record_tell(&record, &ok);
        before = record.seq;
    }
    out_array_end(&ok);
    bool more = before > 1 && (query->query.more || reader_left(&r) > 0);
    if (more) out_key_uint(&ok, "before", before);
    out_key_bool(&ok, "more", more);
    out_object_end(&ok);
    reports_end(reports, 0, &ok);
}

static void page_ask(struct admin_call *asked)
{
    struct reports *reports = CONTAINER_OF(asked, struct reports, asked);
    reports->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                     .stream = slice_str(reports->told->stream),
                                                     .backwards = true,
                                                     .from = reports->seq,
                                                     .limit_count = 2 * reports->limit,
                                                     .limit_bytes = PAGE_BYTES},
                                           .done = page_read};
    client_query(asked->call.worker->client, &reports->query);
}

static void page_begin(struct session *session, struct op *op, struct args *args, enum right right,
                       const struct told *told)
{
    struct reports *reports = mem_zero(sizeof(*reports));
    reports->told = told;
    int64_t before = arg_int_or(args, "before", 2, INT_MAX_53 - 1, 1);
    reports->seq = (seq_t)before - 1; /* 0: from the last. */
    reports->limit = (uint32_t)arg_int_or(args, "limit", 1, REPORTS_MAX, REPORTS_DEFAULT);
    admin_call_begin(&reports->asked, session, op, args, right, page_ask);
}

static void op_reports(struct session *session, struct op *op, struct args *args)
{
    static const struct told REPORTS = {REPORTS_STREAM, "reports"};
    page_begin(session, op, args, RIGHT_REPORTS, &REPORTS);
}

static void op_audit(struct session *session, struct op *op, struct args *args)
{
    static const struct told ACTS = {AUDIT_STREAM, "acts"};
    page_begin(session, op, args, RIGHT_AUDIT, &ACTS);
}

/* ---- report.close ---- */

static void close_gone(struct reports *reports)
{
    struct fault fault;
    (void)fault_set(&fault, FAULT_GONE, "no report has this id, or it is closed");
    call_fault(&reports->asked.call, &fault);
    audit_end(reports->asked.audit, ERR_REJECTED, NULL, NULL);
    buf_free(&reports->query.query.rows);
    free(reports);
}

static void close_written(struct client_txn *txn, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct reports *reports = CONTAINER_OF(txn, struct reports, txn);
    struct buf ok = {0};
    (void)after_ms;
    if (err == 0 && outcome->status != 0) { /* Another one was faster. */
        close_gone(reports);
        return;
    }
    out_object(&ok);
    out_object_end(&ok);
    reports_end(reports, err, &ok);
    buf_free(&ok);
}

/* What it was about, without the message. */
static void closed_write(const struct reports *reports, struct slice report, struct buf *out)
{
    static const char *const ABOUT[] = {"c", "s", "u"};
    struct slice value;
    const struct session *session = reports->asked.call.session;
    out_object(out);
    out_key_string(out, "by", session_user(session));
    for (size_t i = 0; i < ARRAY_COUNT(ABOUT); i++)
        if (scan_member(report, ABOUT[i], &value)) out_key_raw(out, ABOUT[i], value);
    out_key_uint(out, "closes", reports->seq);
    out_object_end(out);
}

static void close_read(struct client_query *query, int err)
{
    struct reports *reports = CONTAINER_OF(query, struct reports, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct record_view record = {0};
    struct buf payload = {0};
    if (err == 0 && reader_left(&r) > 0) record_decode(&r, &record);
    if (reports->asked.call.session == NULL) err = ERR_CANCELED;
    if (err != 0 && err != ERR_NO_STREAM && err != ERR_RESET) {
        reports_end(reports, err, NULL);
        return;
    }
    if (record.seq != reports->seq || record.kind != REPORT_MADE ||
        (record.flags & RECORD_ERASED) != 0) {
        close_gone(reports);
        return;
    }
    closed_write(reports, record.payload, &payload);
    struct txn_check check = {.kind = TXN_IF_NOT_ERASED, .number = reports->seq};
    struct txn_record closed = {
        .kind = REPORT_CLOSED, .ref = reports->seq, .payload = buf_bytes(&payload)};
    struct txn txn = {.stream = slice_str(REPORTS_STREAM),
                      .checks = &check,
                      .checks_count = 1,
                      .erases = &reports->seq,
                      .erases_count = 1,
                      .records = &closed,
                      .records_count = 1};
    reports->txn = (struct client_txn){.txn = &txn, .done = close_written};
    client_txn(reports->asked.call.worker->client, &reports->txn);
    buf_free(&payload);
}

static void close_ask(struct admin_call *asked)
{
    struct reports *reports = CONTAINER_OF(asked, struct reports, asked);
    reports->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                     .stream = slice_str(REPORTS_STREAM),
                                                     .from = reports->seq,
                                                     .limit_count = 1,
                                                     .limit_bytes = PAYLOAD_BYTES_MAX},
                                           .done = close_read};
    client_query(asked->call.worker->client, &reports->query);
}

static void op_report_close(struct session *session, struct op *op, struct args *args)
{
    struct reports *reports = mem_zero(sizeof(*reports));
    char on[32];
    reports->seq = (seq_t)arg_int(args, "id", 1, INT_MAX_53 - 1);
    snprintf(on, sizeof(on), "report %llu", (unsigned long long)reports->seq);
    reports->asked.audit = admin_act(session, RIGHT_REPORT_CLOSE, slice_str(on), "");
    admin_call_begin(&reports->asked, session, op, args, RIGHT_REPORT_CLOSE, close_ask);
}

const struct op_row REPORTS_OPS[] = {
    {.name = "reports",
     .start = op_reports,
     .flags = OP_ORG_ADMIN,
     .does = "Lists what was reported, the latest first; for administrators of the organisation.",
     .fields =
         FIELDS(OPTIONAL("before", INT, "`before` of the last page"),
                OPTIONAL("limit", INT, "reports in the answer; default 20, fewer of large ones",
                         .max = 100)),
     .answers = FIELDS(ALWAYS("reports", "report[]", "a page of reports"),
                       MAYBE("before", "int", "for the next page, if there are more"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"limit\":20}",
     .answer = "{\"reports\":[{\"id\":1,\"ts\":1790000000456,\"by\":\"alice\",\"c\":\"d/alice/"
               "bob\",\"s\":1,"
               "\n           "
               "\"u\":\"bob\",\"why\":\"spam\",\"ev\":{\"c\":\"d/alice/"
               "bob\",\"s\":1,\"ts\":1790000000123,"
               "\n           "
               "\"u\":\"bob\",\"n\":1,\"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"Buy!\"}}}],\"more\":"
               "false}"},

    {.name = "report.close",
     .start = op_report_close,
     .flags = OP_ORG_ADMIN,
     .does = "Erases the copy of a message that was reported; `reports` tells who did it. For "
             "administrators of the organisation. 409 `GONE`: it is closed, or there is none.",
     .fields = FIELDS(REQUIRED("id", INT, "the report")),
     .answers = NO_FIELDS,
     .example = "{\"id\":1}",
     .answer = "{}"},

    {.name = "audit",
     .start = op_audit,
     .flags = OP_ORG_ADMIN,
     .does = "Lists what administrators and operators did, the latest first; for administrators of "
             "the organisation.",
     .fields = FIELDS(OPTIONAL("before", INT, "`before` of the last page"),
                      OPTIONAL("limit", INT, "acts in the answer; default 20", .max = 100)),
     .answers =
         FIELDS(ALWAYS("acts", "act[]", "a page of acts; it may be short, and others follow"),
                MAYBE("before", "int", "for the next page, if there are more"),
                ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"limit\":20}",
     .answer = "{\"acts\":[{\"id\":2,\"ts\":1790000000456,\"by\":\"alice\",\"from\":\"192.0.2.7\","
               "\n           \"what\":\"user.silence\",\"on\":\"mallory\",\"how\":\"no "
               "longer\",\"end\":\"done\"}],"
               "\n           \"more\":false}"},
    {0},
};
