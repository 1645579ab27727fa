/* raft/client/feed_overlap.c -- see feed_overlap.h. */
#include "raft/client/feed_overlap.h"

#include <stdlib.h>

#include "log/base/pack.h"

enum {
    SEQ_AT = 8,
    TIME_AT = 16,
    ENTRY_BYTES = 24,
    LIST_BYTES = OVERLAP_STREAMS_MAX * ENTRY_BYTES,
    SAVED_BYTES = OVERLAP_SAVED_MAX * ENTRY_BYTES,
};

/* Binary search for `hash`. Sets *at to the byte offset of its entry, or of the insertion point. */
static bool search(const struct buf *list, uint64_t hash, size_t *at)
{
    size_t low = 0, high = list->len / ENTRY_BYTES;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (get_u64(list->data + middle * ENTRY_BYTES) < hash)
            low = middle + 1;
        else
            high = middle;
    }
    *at = low * ENTRY_BYTES;
    return *at < list->len && get_u64(list->data + *at) == hash;
}

static struct overlap_end end_at(const struct buf *list, size_t at)
{
    return (struct overlap_end){get_u64(list->data + at + SEQ_AT),
                                (int64_t)get_u64(list->data + at + TIME_AT)};
}

struct overlap_end overlap_find(const struct buf *list, struct slice stream)
{
    size_t at;
    return search(list, hash64(stream), &at) ? end_at(list, at) : (struct overlap_end){0};
}

void overlap_note(struct buf *list, struct slice stream, struct overlap_end end)
{
    uint64_t hash = hash64(stream);
    size_t at;
    if (!search(list, hash, &at)) {
        if (list->len == LIST_BYTES) return;
        size_t after_bytes = list->len - at;
        (void)buf_grow(list, ENTRY_BYTES);
        memmove(list->data + at + ENTRY_BYTES, list->data + at, after_bytes);
        put_u64(list->data + at, hash);
    }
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

void overlap_save(const struct buf *list, struct buf *out)
{
    buf_put(out, list->data, list->len < SAVED_BYTES ? list->len : SAVED_BYTES);
}

static int compare_hashes(const void *a, const void *b)
{
    return (get_u64(a) > get_u64(b)) - (get_u64(a) < get_u64(b));
}

/* The saved entries may be in any order, so sort them for binary search. */
void overlap_load(struct buf *list, struct slice bytes)
{
    list->len = 0;
    if (bytes.len == 0 || bytes.len % ENTRY_BYTES != 0 || bytes.len > SAVED_BYTES) return;
    buf_put(list, bytes.data, bytes.len);
    qsort(list->data, list->len / ENTRY_BYTES, ENTRY_BYTES, compare_hashes);
}
