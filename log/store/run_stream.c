/* log/store/run_stream.c -- see run_stream.h. */
#include "log/store/run_stream.h"

#include "log/base/limits.h"

static int footer_take(struct run_stream *stream, struct slice frame)
{
    struct run_place place = {stream->id, stream->offset, RUN_BLOCK_FOOTER};
    struct buf content = {0};
    int err = run_frame_get(frame, place, RUN_FOOTER_BYTES_MAX, &content);
    if (err == 0) err = run_footer_get(buf_bytes(&content), &stream->footer);
    stream->footer.top = (struct slice){NULL, 0};
    stream->footer_at = stream->offset;
    buf_free(&content);
    return err;
}

/* Pass a frame's rows to stream->each. Skip a frame that does not decode as rows. Its checksum has
 * been verified, so it must hold another kind of block. */
static int rows_visit(const struct run_stream *stream, struct slice frame)
{
    struct run_place place = {stream->id, stream->offset, RUN_BLOCK_ROWS};
    struct rows_reader rows;
    struct buf content = {0};
    bool has_rows = run_frame_get(frame, place, RUN_FOOTER_BYTES_MAX, &content) == 0;
    rows_open(&rows, buf_bytes(&content));
    for (struct row row; has_rows && rows_next(&rows, &row);)
        stream->each(stream->arg, &row);
    buf_free(&content);
    return has_rows && rows.r.failed ? ERR_CORRUPT : 0;
}

/* Validate the next header, frame or tail. *checked is its size, or 0 if more input is needed. */
static int part_check(struct run_stream *stream, struct slice at, size_t *checked)
{
    const uint64_t tail = stream->bytes - RUN_TAIL_BYTES;
    struct run_link link;
    size_t bytes = 0;
    *checked = 0;
    if (stream->offset == 0) {
        if (at.len < RUN_HEAD_BYTES) return 0;
        *checked = RUN_HEAD_BYTES;
        return run_head_get(at.data, &stream->id);
    }
    if (stream->offset == tail) {
        if (at.len < RUN_TAIL_BYTES) return 0;
        *checked = RUN_TAIL_BYTES;
        stream->ended = true;
        int err = run_tail_get(at.data, stream->id, &link);
        return err == 0 && link.offset != stream->footer_at ? ERR_CORRUPT : err;
    }
    if (at.len < RUN_FRAME_BYTES) return 0;
    int err = run_frame_size(at, RUN_FOOTER_BYTES_MAX, &bytes);
    if (err != 0 || bytes > tail - stream->offset) return ERR_CORRUPT;
    if (at.len < bytes) return 0;
    struct slice frame = {at.data, bytes};
    if (!run_frame_whole(frame, stream->id, stream->offset)) return ERR_CORRUPT;
    *checked = bytes;
    if (stream->offset + bytes == tail) return footer_take(stream, frame);
    return stream->each != NULL ? rows_visit(stream, frame) : 0;
}

int run_stream_put(struct run_stream *stream, struct slice bytes)
{
    struct buf *pending = &stream->pending;
    size_t at = 0, checked = 0;
    if (stream->bytes < RUN_HEAD_BYTES + RUN_TAIL_BYTES) return ERR_CORRUPT;
    if (bytes.len > stream->bytes - stream->offset - pending->len) return ERR_CORRUPT;
    buf_put(pending, bytes.data, bytes.len);
    do {
        int err =
            part_check(stream, (struct slice){pending->data + at, pending->len - at}, &checked);
        if (err != 0) return err;
        at += checked;
        stream->offset += checked;
    } while (checked > 0 && !stream->ended);
    if (at > 0) memmove(pending->data, pending->data + at, pending->len - at);
    pending->len -= at;
    return 0;
}

int run_stream_end(const struct run_stream *stream, struct run_footer *footer)
{
    if (!stream->ended || stream->footer_at == 0) return ERR_CORRUPT;
    *footer = stream->footer;
    return 0;
}

void run_stream_free(struct run_stream *stream)
{
    buf_free(&stream->pending);
}
