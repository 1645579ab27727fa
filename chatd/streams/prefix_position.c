/* chatd/streams/prefix_position.c -- see prefix_position.h. */
#include "chatd/streams/prefix_position.h"

#include "chatd/proto/base64.h"
#include "chatd/streams/history.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/store/feed.h"
#include "log/stream/row.h"

enum {
    FORMAT_VERSION = 1,
    PATH_BYTES_MAX = sizeof(APP_STREAM) + NAMESPACE_BYTES_MAX + APP_NAME_BYTES_MAX
};
/* CURSOR_SAME_STREAM keeps a position small after a restore has split a partition in mid-pass. */
enum { CURSOR_EXCLUDED, CURSOR_BETWEEN_PASSES, CURSOR_IN_PASS, CURSOR_SAME_STREAM };

static struct prefix_position *position_create(struct task *task, uint64_t cluster,
                                               unsigned parts_count)
{
    struct prefix_position *position =
        task_alloc(task, sizeof(*position) + parts_count * sizeof(position->cursors[0]));
    position->cluster = cluster;
    position->parts_count = parts_count;
    return position;
}

struct prefix_position *prefix_position_start(struct task *task, bool included)
{
    struct prefix_position *position =
        position_create(task, client_cluster(task->client), client_partitions(task->client));
    for (unsigned i = 0; i < position->parts_count; i++)
        position->cursors[i].included = included;
    return position;
}

bool prefix_cursor_covers(const struct prefix_cursor *a, const struct prefix_cursor *b)
{
    if (a->done >= (b->to != 0 ? b->to : b->done)) return true;
    if (a->done != b->done || a->to != b->to) return false;
    int order = feed_stream_order(a->stream, b->stream);
    return order != 0 ? order > 0 : a->seq >= b->seq;
}

/* ---- bytes ---- */

void prefix_position_encode(const struct prefix_position *position, struct buf *out)
{
    struct slice stream = {0};
    buf_u8(out, FORMAT_VERSION);
    buf_u64(out, position->cluster);
    buf_varint(out, position->parts_count);
    buf_varint(out, position->next);
    for (unsigned i = 0; i < position->parts_count; i++) {
        const struct prefix_cursor *cursor = &position->cursors[i];
        uint8_t kind = slice_equal(cursor->stream, stream) ? CURSOR_SAME_STREAM : CURSOR_IN_PASS;
        if (cursor->to == 0) kind = CURSOR_BETWEEN_PASSES;
        buf_u8(out, cursor->included ? kind : CURSOR_EXCLUDED);
        if (!cursor->included) continue;
        buf_varint(out, cursor->done);
        buf_varint(out, cursor->seen);
        if (cursor->to == 0) continue;
        buf_varint(out, cursor->to);
        buf_varint(out, cursor->seq);
        if (kind == CURSOR_IN_PASS) buf_slice(out, stream = cursor->stream);
    }
}

struct prefix_position *prefix_position_decode(struct task *task, struct reader *r)
{
    struct slice stream = {0};
    if (read_u8(r) != FORMAT_VERSION) return NULL;
    uint64_t cluster = read_u64(r);
    unsigned count = (unsigned)read_bounded(r, PARTITIONS_MAX);
    if (count == 0) return NULL;
    struct prefix_position *position = position_create(task, cluster, count);
    position->next = (part_t)read_bounded(r, count - 1);
    for (struct prefix_cursor *cursor = position->cursors; count-- > 0; cursor++) {
        uint64_t kind = read_bounded(r, CURSOR_SAME_STREAM);
        if (kind == CURSOR_EXCLUDED) continue;
        cursor->included = true;
        cursor->done = read_bounded(r, INT64_MAX);
        cursor->seen = read_bounded(r, INT64_MAX);
        if (kind == CURSOR_BETWEEN_PASSES) continue;
        cursor->to = read_bounded(r, INT64_MAX);
        cursor->seq = read_bounded(r, INT64_MAX);
        if (kind == CURSOR_IN_PASS) stream = read_slice(r, PATH_BYTES_MAX);
        cursor->stream = stream;
        if (stream.len == 0 || cursor->to <= cursor->done) return NULL;
    }
    return r->failed ? NULL : position;
}

void prefix_step_encode(part_t part, index_t to, index_t seen, struct buf *out)
{
    buf_varint(out, part);
    buf_varint(out, to);
    buf_varint(out, seen);
}

/* Repeat a page's steps up to one of its records. */
static bool steps_apply(struct prefix_position *position, struct reader *steps, struct slice stream,
                        seq_t seq)
{
    while (reader_left(steps) > 0) {
        position->next = (part_t)read_bounded(steps, position->parts_count - 1);
        struct prefix_cursor *cursor = &position->cursors[position->next];
        index_t to = read_bounded(steps, INT64_MAX), seen = read_bounded(steps, INT64_MAX);
        if (steps->failed) break;
        if (position->next == partition_of(stream, position->parts_count)) {
            *cursor = (struct prefix_cursor){true, cursor->done, seen, to, stream, seq};
            return to > cursor->done;
        }
        *cursor = (struct prefix_cursor){.included = true, .done = to, .seen = seen};
    }
    return false;
}

/* ---- text ---- */

static uint32_t checksum(struct app_stream prefix, struct slice bytes)
{
    char path[STREAM_NAME_BYTES_MAX];
    return (uint32_t)(hash64(app_stream_path(prefix, path)) ^ hash64(bytes));
}

struct slice prefix_position_text(struct task *task, struct app_stream prefix, struct slice encoded)
{
    struct buf *bytes = task_buf(task), *text = task_buf(task);
    buf_append(bytes, encoded);
    buf_u32(bytes, checksum(prefix, encoded));
    base64_encode(BASE64_URL, buf_bytes(bytes), text);
    return buf_bytes(text);
}

struct prefix_position *prefix_position_parse(struct task *task, struct app_stream prefix,
                                              struct slice text)
{
    struct buf *bytes = task_buf(task);
    /* The final tilde shows that the stream's name has not been cut short. */
    bool terminated = text.len > 0 && ((const char *)text.data)[text.len - 1] == '~';
    text.len -= terminated;
    if (!base64_decode(BASE64_URL, slice_split(&text, '~'), bytes) || bytes->len < sizeof(uint32_t))
        return NULL;
    bytes->len -= sizeof(uint32_t);
    if (get_u32(bytes->data + bytes->len) != checksum(prefix, buf_bytes(bytes))) return NULL;
    struct reader r = reader_of(buf_bytes(bytes));
    struct prefix_position *position = prefix_position_decode(task, &r);
    if (position == NULL) return NULL;
    if (!terminated) return text.len == 0 && reader_done(&r) ? position : NULL;
    seq_t seq;
    if (!slice_number(slice_split(&text, '~'), &seq) || !app_name_valid(text) ||
        !slice_begins(text, prefix.name))
        return NULL;
    struct slice stream = app_stream_path((struct app_stream){prefix.namespace, text},
                                          task_alloc(task, STREAM_NAME_BYTES_MAX));
    return steps_apply(position, &r, stream, seq) ? position : NULL;
}

/* ---- restores ---- */

static void cursor_limit(struct prefix_cursor *cursor, index_t end)
{
    if (cursor->seen > end) cursor->seen = end;
    if (cursor->done > end) cursor->done = end;
    if (cursor->to > end) cursor->to = cursor->done < end ? end : 0;
}

int prefix_position_adopt(struct task *task, struct prefix_position **position, bool stored)
{
    const struct prefix_position *old = *position;
    if (old->cluster == client_cluster(task->client))
        return old->parts_count == client_partitions(task->client) ? 0 : ERR_INVAL;
    struct history_ends *ends = task_alloc(task, sizeof(*ends));
    ends->cluster = old->cluster;
    int err = history_ends_read(task, ends);
    if (err != 0) return err;
    bool related = ends->parts_count == old->parts_count && (stored || !ends->rolled_back);
    for (unsigned i = 0; i < old->parts_count; i++) {
        if (!related) ends->indexes[i] = 0;
        if (!stored && old->cursors[i].seen > ends->indexes[i]) err = ERR_VERSION;
    }
    /* Without a shared history, even a reader that has seen nothing would start over. */
    if (!related && !stored) err = ERR_VERSION;
    struct prefix_position *adopted = *position = prefix_position_start(task, false);
    for (unsigned i = 0; i < adopted->parts_count; i++) {
        adopted->cursors[i] = old->cursors[i % old->parts_count];
        cursor_limit(&adopted->cursors[i], ends->indexes[i % old->parts_count]);
    }
    return err;
}
