/* chatd/streams/record_json.c -- see record_json.h. */
#include "chatd/streams/record_json.h"

#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"

/* Whether a payload can be returned as text. It must be UTF-8 without control characters other than
 * tabs and line breaks, because JSON needs six bytes to escape most of them. */
static bool is_text(struct slice payload)
{
    const uint8_t *bytes = payload.data;
    for (size_t i = 0; i < payload.len; i++)
        if (bytes[i] < ' ' && bytes[i] != '\t' && bytes[i] != '\r' && bytes[i] != '\n')
            return false;
    return utf8_valid_bytes(payload) == payload.len;
}

void app_record_members(struct buf *out, const struct record_view *record, bool base64)
{
    out_key_uint(out, "seq", record->seq);
    out_key_uint(out, "ts", (uint64_t)record->time_ms);
    if (!base64 && is_text(record->payload)) {
        out_key_string(out, "data", record->payload);
    } else {
        out_key(out, "base64");
        buf_u8(out, '"');
        base64_encode_bulk(record->payload, out);
        buf_u8(out, '"');
    }
}

void app_row_members(struct buf *out, const struct feed_row *row, bool base64)
{
    out_key_string(out, "stream", row->stream);
    app_record_members(
        out,
        &(struct record_view){.seq = row->seq, .time_ms = row->time_ms, .payload = row->payload},
        base64);
}
