/* chatd/moderation/op_report.c -- the `report` operation, with which a member reports a message to
 * the administrators.
 *
 * The server copies the message from the chat itself, so that the reporter cannot falsify it. The
 * copy remains if the message is deleted. Each report is a record in REPORTS_STREAM, whose payload
 * is the JSON that the `reports` operation returns (op_reports.c). */
#include "chatd/messages/fetch.h"
#include "chatd/messages/media.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"

/* Levels of trimming that make a report fit in one record. Each includes the previous levels. */
enum cut { CUT_NOTHING, CUT_EDITED_BODY, CUT_MEDIA_DETAILS, CUT_CIPHERTEXT, CUTS };
/* The default retention: 90 days, and enough bytes for 4,000 reports of the maximum size. */
#define REPORTS_KEEP_MS "7776000000"
#define REPORTS_KEEP_BYTES "268435456"

static void drop_body(struct task *task, struct record_view *record)
{
    struct buf *bodiless = task_buf(task);
    buf_str(bodiless, "{}");
    buf_append(bodiless, slice_from(record->payload, scan_value(record->payload)));
    record->payload = buf_bytes(bodiless);
}

static bool is_encrypted(const struct message_fetch *fetched)
{
    return event_encrypted(fetched->edit.seq != 0 ? &fetched->edit : &fetched->message);
}

/* Write the message and its latest edit as JSON, in the format of a `hist` response with `fold`. */
static void write_message(struct task *task, const struct message_fetch *fetched, enum cut cut,
                          struct buf *out)
{
    struct record_view message = fetched->message, edit = fetched->edit;
    struct slice media;
    if (cut >= CUT_EDITED_BODY && edit.seq != 0) drop_body(task, &message);
    if (cut >= CUT_CIPHERTEXT && is_encrypted(fetched))
        drop_body(task, edit.seq != 0 ? &edit : &message);
    if (cut >= CUT_MEDIA_DETAILS && event_beside(&message, "media", &media)) {
        struct buf *brief = task_buf(task);
        media_rewrite(message.payload, media, &(struct media_edit){.brief = true}, brief);
        message.payload = buf_bytes(brief);
    }
    (void)event_write(out, fetched->chat, &message, false);
    if (edit.seq == 0) return;
    out->len--;
    edit_write(out, &edit);
    out_object_end(out);
}

static struct slice report_payload(struct rpc *rpc, const struct message_fetch *fetched,
                                   struct slice title)
{
    struct buf *out = task_buf(rpc->task);
    struct slice why = arg_text(rpc->args, "why");
    for (enum cut cut = CUT_NOTHING; cut < CUTS; cut++) {
        out->len = 0;
        out_object(out);
        out_key_string(out, "by", rpc->user);
        out_key_string(out, "c", fetched->chat);
        out_key_uint(out, "s", fetched->seq);
        out_key_string(out, "u", event_user(&fetched->message));
        if (title.len > 0 && cut < CUT_MEDIA_DETAILS) out_key_string(out, "title", title);
        if (why.len > 0) out_key_string(out, "why", why);
        /* The reporter's copy of the text is needed only if the message is encrypted. */
        if (arg_given(rpc->args, "text") && is_encrypted(fetched))
            out_key_string(out, "unverified_text", arg_text(rpc->args, "text"));
        out_key(out, "ev");
        write_message(rpc->task, fetched, cut, out);
        out_object_end(out);
        if (out->len <= PAYLOAD_BYTES_MAX) break;
    }
    return buf_bytes(out);
}

static int commit(struct rpc *rpc, struct db_txn *txn)
{
    int err = db_commit(txn);
    /* A rejection counts as success: it means that the stream or the report already exists. */
    if (err == 0 || txn->outcome.status != 0) return 0;
    struct fault fault = fault_from_err(err);
    if (txn->after_ms > 0) fault.after_ms = txn->after_ms;
    return rpc_refuse(rpc, fault);
}

static int op_report(struct rpc *rpc)
{
    struct message_fetch fetched = {.call = rpc->call,
                                    .chat = arg_text(rpc->args, "c"),
                                    .user = rpc->user,
                                    .seq = (seq_t)arg_number(rpc->args, "s"),
                                    .field = "s",
                                    .any_kind = true};
    struct fault fault = {0};
    if (!rate_report(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    int err = rpc_enter_chat(rpc, fetched.chat);
    if (err != 0) return err;
    if (!message_fetch(rpc->task, &fetched, &fault)) return rpc_refuse(rpc, fault);

    struct item_view title;
    err = db_get(rpc->task, fetched.chat, slice_str(CHAT_TITLE), &title);
    if (err != 0) return err;

    /* If this is the first report, create the stream with the default retention. */
    struct db_txn *create = db_txn(rpc->task, slice_str(REPORTS_STREAM));
    db_check(create, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    db_set(create, slice_str(KEEP_MS), slice_str(REPORTS_KEEP_MS));
    db_set(create, slice_str(KEEP_BYTES), slice_str(REPORTS_KEEP_BYTES));
    err = commit(rpc, create);
    if (err != 0) return err;

    /* Make the log store drop a repeated report as a duplicate. To do so, derive the producer name
     * from the user and the message, and always use transaction number 1. */
    char producer[PRODUCER_BYTES_MAX];
    struct slice name =
        task_format(rpc->task, "%.*s %llu", (int)fetched.chat.len, (const char *)fetched.chat.data,
                    (unsigned long long)fetched.seq);
    struct db_txn *txn = db_txn(rpc->task, slice_str(REPORTS_STREAM));
    txn->txn.producer = producer_keyed(producer, rpc->user, name);
    txn->txn.n = 1;
    txn->txn.flags = TXN_ANY_CONTENT;
    db_append(txn, (struct txn_record){.kind = REPORT_MADE,
                                       .payload = report_payload(rpc, &fetched, title.value)});
    return commit(rpc, txn);
}

const struct op_row REPORT_OPS[] = {
    {.name = "report",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_report,
     .allow = ALLOW_MEMBERS,
     .does =
         "Reports a message to the administrators of the organization, who get a copy of its "
         "current content and the group's title. Reporting the same message again changes nothing.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED(
             "s", SEQ,
             "the event to report: a message, or a call, reaction, pin or edit that a member sent",
             .min = 1),
         OPTIONAL("why", STRING, "the reason for the report", .max = 1000),
         OPTIONAL("text", STRING,
                  "the decrypted text of an encrypted message; ignored for other messages",
                  .max = BODY_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"s\":1,\"why\":\"spam\"}",
     .answer = "{}"},
    {0},
};
