/* chatd/messages/forward.c -- see forward.h. */
#include "chatd/messages/forward.h"

#include <stdio.h>

#include "chatd/messages/fetch.h"
#include "chatd/proto/scan.h"

/* Write the `fwd` field, which gives the original's author and time. If the original is itself a
 * forward, copy its `fwd` field. An edited forward is an exception: the user who edited it counts
 * as its author. */
static void write_origin(struct send *send, const struct message_fetch *original)
{
    const struct record_view *message = &original->message;
    struct buf *out = &send->payload;
    struct slice origin = {"", 0};
    if (event_beside(message, "fwd", &origin) && original->edit.seq == 0) {
        out_key_raw(out, "fwd", origin);
        return;
    }
    snprintf(send->original.unedited_origin, sizeof(send->original.unedited_origin), "%.*s",
             (int)origin.len, (const char *)origin.data);
    out_key(out, "fwd");
    out_object(out);
    out_key_string(out, "u", event_user(message));
    out_key_uint(out, "ts", (uint64_t)event_written_ms(message));
    out_object_end(out);
}

/* Copy the original's content into the payload, followed by the sender's own metadata. */
static void write_payload(struct send *send, const struct message_fetch *original)
{
    struct buf *payload = &send->payload, metadata = *payload;
    struct slice body = event_body(original->edit.seq != 0 ? &original->edit : &original->message);
    struct slice media;
    *payload = (struct buf){0};
    buf_put(payload, body.data, scan_value(body));
    if (event_beside(&original->message, "media", &media)) out_key_raw(payload, "media", media);
    write_origin(send, original);
    if (metadata.len > 0) out_raw(payload, buf_bytes(&metadata));
    buf_free(&metadata);
}

int forward_copy(struct task *task, struct send *send, struct fault *fault)
{
    struct call call; /* Keeps the original message's chat loaded during the read. */
    struct message_fetch original = {.call = &call,
                                     .chat = {send->original.chat, send->original.chat_len},
                                     .user = send_user(send),
                                     .seq = send->original.seq,
                                     .field = "fwd.s"};
    bool found = false;
    call_begin(&call, send->call.session, (struct op_id){0});
    if (call_seat(&call, original.chat) != NULL)
        found = message_fetch(task, &original, fault);
    else
        (void)fault_set(fault, FAULT_QUOTA,
                        "this connection has reached its limit of %d chats in use", SEATS_MAX);
    call_end(&call);

    if (!found) {
        if (fault->kind == FAULT_GONE) send->refused = SEND_NO_ORIGINAL;
        if (fault->kind == FAULT_NOCHAT) send->refused = SEND_NOT_READ;
        return send->refused != 0 ? 0 : -1;
    }
    /* Encrypted content cannot be forwarded. Check the edit as well as the chat, because encryption
     * may have been turned on, and the message edited, after `chat_encrypted` was read. */
    if (original.chat_encrypted || (original.edit.seq != 0 && event_encrypted(&original.edit))) {
        send->refused = SEND_ENCRYPTED_ORIGINAL;
        return 0;
    }
    write_payload(send, &original);
    struct session *session = send->call.session;
    size_t bytes = send->payload.len;
    return rate_copy(session, bytes, fault) && rate_bytes(session, bytes, fault) ? 0 : -1;
}

bool forward_matches(const struct send *send, const struct record_view *record)
{
    struct record_view own = send_record(send);
    struct slice stored, origin;
    if (record->flags & RECORD_ERASED) return true;
    if (!event_beside(record, "fwd", &stored)) return false;
    return !event_beside(&own, "fwd", &origin) || slice_equal(stored, origin) ||
           slice_equal(stored, slice_str(send->original.unedited_origin));
}
