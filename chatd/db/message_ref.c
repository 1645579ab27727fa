/* chatd/db/message_ref.c -- see message_ref.h. */
#include "chatd/db/message_ref.h"

#include <stdlib.h>

#include "chatd/db/followed.h"
#include "chatd/proto/out.h"

int message_ref_order(const void *a, const void *b)
{
    const struct message_ref *x = a, *y = b;
    if (x->time_ms != y->time_ms) return x->time_ms > y->time_ms ? -1 : 1;
    int order = slice_compare(x->chat, y->chat);
    if (order != 0) return order;
    return x->seq > y->seq ? -1 : x->seq < y->seq;
}

bool message_ref_is_after(const struct message_ref *ref, const struct message_ref *cursor)
{
    return cursor->seq == 0 || message_ref_order(cursor, ref) < 0;
}

/* Parse <chat>/<seq>. The keys of followed threads have the same format, so reuse their parser. */
static bool read_key(struct slice key, struct message_ref *out)
{
    struct followed named;
    if (!followed_key_read(key, &named)) return false;
    *out = (struct message_ref){.chat = named.chat, .seq = named.thread};
    return true;
}

struct slice message_cursor_write(struct task *task, const struct message_ref *ref)
{
    return task_format(task, "%lld/%.*s/%llu", (long long)ref->time_ms, (int)ref->chat.len,
                       (const char *)ref->chat.data, (unsigned long long)ref->seq);
}

bool message_cursor_read(struct task *task, struct slice text, struct message_ref *out)
{
    char *end;
    *out = (struct message_ref){0};
    if (text.len == 0) return true;
    long long time_ms = strtoll(task_copy(task, text).data, &end, 10);
    if (time_ms <= 0 || *end != '/' || !read_key(slice_str(end + 1), out)) return false;
    out->time_ms = time_ms;
    return true;
}

void saved_encode(const struct message_ref *ref, struct buf *out)
{
    buf_varint(out, (uint64_t)ref->time_ms);
    buf_varint(out, ref->thread);
}

bool saved_decode(struct slice key, struct slice value, struct message_ref *out)
{
    struct reader r = reader_of(value);
    if (!read_key(key, out)) return false;
    out->time_ms = (int64_t)read_bounded(&r, INT64_MAX);
    out->thread = read_varint(&r);
    return !r.failed;
}

void saved_write(const struct message_ref *ref, struct buf *out)
{
    out_object(out);
    out_key_string(out, "c", ref->chat);
    out_key_uint(out, "s", ref->seq);
    if (ref->thread != 0) out_key_uint(out, "th", ref->thread);
    out_key_uint(out, "ts", (uint64_t)ref->time_ms);
    out_object_end(out);
}
