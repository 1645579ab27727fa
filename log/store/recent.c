/* log/store/recent.c -- see recent.h. Names gather in young; when that is full it becomes old, and
 * what was in old is forgotten. */
#include "log/store/recent.h"

#include "log/base/limits.h"

enum {
    HALF_BYTES = 32 * 1024, /* A thousand names. */
    STORES_WHOLE = 16,      /* Where there are more stores, all have together as much as these. */
    NOTE_BYTES_MAX = 16 + STREAM_NAME_BYTES_MAX,
};

void recent_reset(struct recent *recent, index_t index)
{
    buf_free(&recent->old);
    buf_free(&recent->young);
    *recent = (struct recent){.old_floor = index, .young_floor = index};
}

/* A stream in use is often the one that changed before, too. */
static bool is_last(const struct recent *recent, struct slice stream)
{
    if (recent->young.len == 0) return false;
    struct reader r = reader_of(buf_bytes(&recent->young));
    (void)read_bytes(&r, recent->last_at + sizeof(uint64_t));
    return slice_equal(read_slice(&r, STREAM_NAME_BYTES_MAX), stream);
}

void recent_note(struct recent *recent, struct slice stream, index_t index, unsigned stores_count)
{
    size_t half_bytes = HALF_BYTES;
    if (stores_count > STORES_WHOLE) half_bytes = half_bytes * STORES_WHOLE / stores_count;
    if (is_last(recent, stream)) {
        put_u64(recent->young.data + recent->last_at, index);
        return;
    }
    if (recent->young.len >= half_bytes) {
        struct buf forgotten = recent->old;
        recent->old = recent->young;
        recent->old_floor = recent->young_floor;
        recent->young = forgotten;
        recent->young.len = 0;
        recent->young_floor = get_u64(recent->old.data + recent->last_at);
    }
    if (recent->young.data == NULL) buf_reserve(&recent->young, half_bytes + NOTE_BYTES_MAX);
    recent->last_at = recent->young.len;
    buf_u64(&recent->young, index);
    buf_slice(&recent->young, stream);
}

bool recent_knows(const struct recent *recent, index_t since)
{
    return since >= recent->old_floor;
}

void recent_open(const struct recent *recent, index_t since, struct recent_walk *walk)
{
    struct slice old = buf_bytes(&recent->old);
    if (since >= recent->young_floor) old.len = 0;
    walk->readers[0] = reader_of(old);
    walk->readers[1] = reader_of(buf_bytes(&recent->young));
    walk->since = since;
}

bool recent_next(struct recent_walk *walk, struct slice *stream)
{
    for (unsigned i = 0; i < ARRAY_COUNT(walk->readers); i++) {
        while (reader_left(&walk->readers[i]) > 0) {
            index_t index = read_u64(&walk->readers[i]);
            *stream = read_slice(&walk->readers[i], STREAM_NAME_BYTES_MAX);
            if (index > walk->since) return true;
        }
    }
    return false;
}
