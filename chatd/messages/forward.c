/* chatd/messages/forward.c -- see forward.h. */
#include "chatd/messages/forward.h"

#include <stdio.h>

#include "chatd/messages/attach.h"
#include "chatd/messages/quote.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"

struct forward {
    struct quote quote;
    struct send *send;
};

struct chat_pos forward_arg(const struct op *op, struct args *args)
{
    const struct value *fwd = value_member(op->args, "fwd"), *chat = value_member(fwd, "c");
    struct chat_pos original = {.chat = value_string(chat)};
    int64_t seq = value_integer(value_member(fwd, "s"));
    if (!arg_given(args, "fwd")) return original;
    if (seq <= 0 || chat_parse(original.chat, NULL, NULL) == CHAT_INVALID)
        args_refuse(args, "fwd", "must name a message by its chat c and its seq s");
    else if (arg_given(args, "b") || arg_given(args, "media"))
        args_refuse(args, "fwd", "stands in place of b and media");
    original.seq = (uint64_t)seq;
    return original;
}

/* Whose it is, and when it was written. A copy that was forwarded itself passes that on, unless it
 * has been edited: then its text is the editor's. */
static void origin_write(const struct quote *quote, struct send *send)
{
    const struct record_view *message = &quote->message;
    struct buf *out = &send->payload;
    struct slice origin = {"", 0};
    if (event_beside(message, "fwd", &origin) && quote->edit.seq == 0) {
        out_key_raw(out, "fwd", origin);
        return;
    }
    snprintf(send->look.unedited_origin, sizeof(send->look.unedited_origin), "%.*s",
             (int)origin.len, (const char *)origin.data);
    out_key(out, "fwd");
    out_object(out);
    out_key_string(out, "u", event_user(message));
    out_key_uint(out, "ts", (uint64_t)event_written_ms(message));
    out_object_end(out);
}

/* What the sender said beside it goes on behind it. */
static void text_write(const struct quote *quote, struct send *send)
{
    struct buf *payload = &send->payload;
    const struct record_view *text = quote->edit.seq != 0 ? &quote->edit : &quote->message;
    struct slice body = event_body(text), media;
    struct buf beside = *payload;
    *payload = (struct buf){0};
    buf_put(payload, body.data, scan_value(body));
    if (event_beside(&quote->message, "media", &media)) out_key_raw(payload, "media", media);
    origin_write(quote, send);
    if (beside.len > 0) out_raw(payload, buf_bytes(&beside));
    buf_free(&beside);
}

/* That the original is gone, or not the sender's to read, is refused at the commit point: a number
 * that was used before keeps its outcome. */
static void forwarded(struct send *send, const struct fault *refusal)
{
    struct seat *seat = send_seat(send);
    struct fault fault = {0};
    if (refusal != NULL && refusal->kind == FAULT_GONE) {
        send->may.refused = SEND_NO_ORIGINAL;
        send_ready(send);
    } else if (refusal != NULL && refusal->kind == FAULT_NOCHAT) {
        send->may.refused = SEND_NOT_READ;
        send_ready(send);
    } else if (refusal != NULL || seat == NULL) {
        fault = refusal != NULL ? *refusal : fault_from_err(ERR_CANCELED);
        send_refuse(send, &fault, false);
    } else if (!rate_copy(send->call.session, send->payload.len, &fault) ||
               !rate_bytes(send->call.session, send->payload.len, &fault)) {
        send_refuse(send, &fault, false);
    } else {
        attach_begin(send, seat);
    }
}

static void original_told(struct quote *quote, const struct fault *refusal)
{
    struct forward *forward = CONTAINER_OF(quote, struct forward, quote);
    struct send *send = forward->send;
    struct fault fault = {0};
    if (refusal != NULL)
        fault = *refusal;
    else
        text_write(quote, send);
    bool there = refusal == NULL;
    quote_close(quote);
    forwarded(send, there ? NULL : &fault);
}

bool forward_begin(struct send *send, struct chat_pos original)
{
    struct forward *forward = mem_zero(sizeof(*forward));
    struct quote *quote = &forward->quote;
    forward->send = send;
    quote->seq = original.seq;
    quote->field = "fwd.s";
    quote->told = original_told;
    reading_init(&quote->reading, send->call.session, (struct op_id){0}, original.chat);
    if (call_seat(&quote->reading.call, original.chat) == NULL) {
        quote_close(quote);
        return false;
    }
    quote_ask(quote);
    return true;
}

bool forward_is(const struct send *send, const struct record_view *record)
{
    struct record_view mine = {.producer = send_producer(send),
                               .payload = buf_bytes(&send->payload)};
    struct slice there, here;
    if (record->flags & RECORD_ERASED) return true;
    if (!event_beside(record, "fwd", &there)) return false;
    return !event_beside(&mine, "fwd", &here) || slice_equal(there, here) ||
           slice_equal(there, slice_str(send->look.unedited_origin));
}
