/* admin/import/original_times.c -- see original_times.h. */
#include "admin/import/original_times.h"

#include "log/base/limits.h"

enum { HOUR_MS = 3600 * 1000 };

void original_times_add(struct buf *all, size_t old_bytes, struct keep_time piece)
{
    struct keep_time before = {0};
    if (all->len > 0) memcpy(&before, all->data + all->len - sizeof(before), sizeof(before));
    if (piece.time_ms < before.time_ms) piece.time_ms = before.time_ms;
    if (all->len > old_bytes && piece.time_ms / HOUR_MS == before.time_ms / HOUR_MS)
        all->len -= sizeof(before);
    buf_put(all, &piece, sizeof(piece));
}

/* Encode `all` into `out`, keeping only the last entry in each interval of `width_ms`. */
static void pieces_encode(const struct buf *all, uint64_t width_ms, struct buf *out)
{
    const struct keep_time *pieces = (const void *)all->data;
    size_t count = all->len / sizeof(*pieces);
    struct keep_time before = {0};
    out->len = 0;
    for (size_t i = 0; i < count; i++)
        if (i + 1 == count || pieces[i].time_ms / width_ms != pieces[i + 1].time_ms / width_ms)
            keep_time_put(out, &before, pieces[i]);
}

void original_times_encode(const struct buf *all, struct buf *out)
{
    pieces_encode(all, 1, out);
    for (uint64_t width_ms = HOUR_MS; out->len > VALUE_BYTES_MAX; width_ms *= 2)
        pieces_encode(all, width_ms, out);
}
