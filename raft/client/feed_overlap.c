/* raft/client/feed_overlap.c -- see feed_overlap.h. */
#include "raft/client/feed_overlap.h"

#include "log/base/pack.h"

enum { SEQ_AT = 8, TIME_AT = 16, ENTRY_BYTES = 24, LIST_BYTES = OVERLAP_STREAMS_MAX * ENTRY_BYTES };

/* Returns the list's length if the hash is not in it. */
static size_t offset_of(const struct buf *list, uint64_t hash)
{
    size_t at = 0;
    while (at < list->len && get_u64(list->data + at) != hash)
        at += ENTRY_BYTES;
    return at;
}

static struct overlap_end end_at(const struct buf *list, size_t at)
{
    return (struct overlap_end){get_u64(list->data + at + SEQ_AT),
                                (int64_t)get_u64(list->data + at + TIME_AT)};
}

struct overlap_end overlap_find(const struct buf *list, struct slice stream)
{
    size_t at = offset_of(list, hash64(stream));
    return at < list->len ? end_at(list, at) : (struct overlap_end){0};
}

void overlap_note(struct buf *list, struct slice stream, struct overlap_end end)
{
    uint64_t hash = hash64(stream);
    size_t at = offset_of(list, hash);
    if (at == LIST_BYTES) return;
    if (at == list->len) put_u64(buf_grow(list, ENTRY_BYTES), hash);
    put_u64(list->data + at + SEQ_AT, end.seq);
    put_u64(list->data + at + TIME_AT, (uint64_t)end.time_ms);
}

void overlap_prune(struct buf *list, int64_t from_ms)
{
    size_t kept = 0;
    for (size_t at = 0; at < list->len; at += ENTRY_BYTES) {
        if (end_at(list, at).time_ms < from_ms) continue;
        memmove(list->data + kept, list->data + at, ENTRY_BYTES);
        kept += ENTRY_BYTES;
    }
    list->len = kept;
}

void overlap_load(struct buf *list, struct slice bytes)
{
    list->len = 0;
    if (bytes.len % ENTRY_BYTES == 0 && bytes.len <= LIST_BYTES)
        buf_put(list, bytes.data, bytes.len);
}
