/* chatd/chat/edited_body.c -- see edited_body.h. */
#include "chatd/chat/edited_body.h"

#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

void message_replace_body(struct record_view *message, const struct record_view *edit,
                          struct buf *payload)
{
    static const char ORIGIN_KEY[] = ",\"fwd\":";
    if (event_encrypted(message)) return;
    struct slice body = event_encrypted(edit) ? slice_str("{\"text\":\"\"}") : event_body(edit);
    struct slice old = event_body(message), origin;
    body.len = scan_value(body);
    old.len = scan_value(old);
    const char *start = message->payload.data, *rest = (const char *)old.data + old.len;
    payload->len = 0;
    buf_put(payload, start, (size_t)((const char *)old.data - start));
    buf_append(payload, body);
    /* The author of a forwarded text did not write the edit. */
    if (event_beside(message, "fwd", &origin)) {
        buf_put(payload, rest, (size_t)((const char *)origin.data - rest) - strlen(ORIGIN_KEY));
        rest = (const char *)origin.data + origin.len;
    }
    buf_append(payload, slice_from(message->payload, (size_t)(rest - start)));
    message->payload = buf_bytes(payload);
}
