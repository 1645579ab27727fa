/* log/store/recent.c -- see recent.h. Names gather in young; when that is full it becomes old, and
 * what was in old is forgotten. */
#include "log/store/recent.h"

#include "log/base/limits.h"

enum {
    HALF_BYTES = 32 * 1024, /* A thousand names. */
    STORES_WHOLE = 16,      /* Where there are more stores, all have together as much as these. */
    TRAILER_BYTES = 1 + sizeof(index_t),
    NOTE_BYTES_MAX = STREAM_NAME_BYTES_MAX + TRAILER_BYTES,
};
_Static_assert(STREAM_NAME_BYTES_MAX <= UINT8_MAX, "a name's length is one byte");

struct note {
    struct slice stream;
    index_t index;
};

void recent_reset(struct recent *recent, index_t index)
{
    buf_free(&recent->old);
    buf_free(&recent->young);
    *recent = (struct recent){.old_floor = index, .young_floor = index};
}

static struct note last_note(struct slice notes)
{
    CHECK(notes.len > TRAILER_BYTES);
    const uint8_t *trailer = (const uint8_t *)notes.data + notes.len - TRAILER_BYTES;
    return (struct note){{trailer - trailer[0], trailer[0]}, get_u64(trailer + 1)};
}

void recent_note(struct recent *recent, struct slice stream, index_t index, unsigned stores_count)
{
    size_t half_bytes = HALF_BYTES;
    if (stores_count > STORES_WHOLE) half_bytes = half_bytes * STORES_WHOLE / stores_count;
    /* A busy stream is often the one that changed last. */
    if (recent->young.len > 0 && slice_equal(last_note(buf_bytes(&recent->young)).stream, stream)) {
        put_u64(recent->young.data + recent->young.len - sizeof(index), index);
        return;
    }
    if (recent->young.len >= half_bytes) {
        struct buf forgotten = recent->old;
        recent->old = recent->young;
        recent->old_floor = recent->young_floor;
        recent->young = forgotten;
        recent->young.len = 0;
        recent->young_floor = last_note(buf_bytes(&recent->old)).index;
    }
    if (recent->young.data == NULL) buf_reserve(&recent->young, half_bytes + NOTE_BYTES_MAX);
    buf_put(&recent->young, stream.data, stream.len);
    buf_u8(&recent->young, (uint8_t)stream.len);
    buf_u64(&recent->young, index);
}

bool recent_knows(const struct recent *recent, index_t since)
{
    return since >= recent->old_floor;
}

void recent_open(const struct recent *recent, index_t since, struct recent_walk *walk)
{
    *walk = (struct recent_walk){buf_bytes(&recent->young), buf_bytes(&recent->old), since};
}

bool recent_next(struct recent_walk *walk, struct slice *stream)
{
    struct slice *notes = walk->notes.len > 0 ? &walk->notes : &walk->older;
    if (notes->len == 0) return false;
    struct note note = last_note(*notes);
    if (note.index <= walk->since) return false;
    notes->len -= note.stream.len + TRAILER_BYTES;
    *stream = note.stream;
    return true;
}
