/* admin/backup/chain_pieces.c -- see chain_pieces.h. Files are read newest first, so only the first
 * version seen of each row counts. */
#include "admin/backup/chain_pieces.h"

#include <stdlib.h>
#include <uthash.h>

struct range {
    seq_t first, last; /* A range of consecutive pieces, each identified by its last seq. */
};

struct chain_stream {
    UT_hash_handle hh;
    struct buf name;
    struct stream_head head;
    bool has_head;
    struct buf seen; /* The pieces seen so far, as an array of `struct range`. */
};

static struct chain_stream *stream_find(struct chain_pieces *pieces, struct slice name, bool make)
{
    struct chain_stream *stream;
    HASH_FIND(hh, pieces->streams, name.data, name.len, stream);
    if (stream != NULL || !make) return stream;
    stream = mem_zero(sizeof(*stream));
    /* Until the stream's head row is read, use a placeholder head that treats every piece as in
     * use. Any piece read before then comes from a newer file than the head. It was rewritten after
     * the head last changed, so it is indeed in use. */
    stream->head = (struct stream_head){.first = 1, .cold = UINT64_MAX};
    buf_keep(&stream->name, name);
    HASH_ADD_KEYPTR(hh, pieces->streams, stream->name.data, name.len, stream);
    return stream;
}

/* Mark the piece that ends at seq `last` as seen. Returns false if it was seen before. */
static bool mark_seen(struct chain_stream *stream, seq_t last)
{
    struct range *ranges = (void *)stream->seen.data, range = {last, last};
    size_t count = stream->seen.len / sizeof(range);
    for (size_t i = 0; i < count; i++)
        if (last >= ranges[i].first && last <= ranges[i].last) return false;
    if (count > 0 && ranges[count - 1].last + COLD_PIECE_RECORDS == last)
        ranges[count - 1].last = last;
    else
        buf_put(&stream->seen, &range, sizeof(range));
    return true;
}

static int take_head(struct chain_pieces *pieces, struct slice name, const struct row *row)
{
    struct stream_head head;
    if (!head_row_get(row->value, &head)) return ERR_CORRUPT;
    struct chain_stream *stream = stream_find(pieces, name, head.cold_ever);
    if (stream == NULL || stream->has_head) return 0;
    stream->head = head;
    stream->has_head = true;
    return 0;
}

static int take_piece(struct chain_pieces *pieces, struct slice name, const struct row *row)
{
    struct chain_stream *stream = stream_find(pieces, name, true);
    struct cold_piece piece;
    seq_t last = row_key_piece_last(row->key);
    if (last == 0) return ERR_CORRUPT;
    if (!mark_seen(stream, last) || !cold_piece_live(&stream->head, last)) return 0;
    if (!cold_piece_get(row->value, &piece)) return ERR_CORRUPT;
    struct piece_view view = piece_view_of(name, &stream->head, &piece);
    return view.first > view.last ? 0 : pieces->each(pieces->arg, &view);
}

void chain_pieces_row(void *arg, const struct row *row)
{
    struct chain_pieces *pieces = arg;
    struct slice name, rest;
    enum row_class class;
    if (pieces->err != 0 || !row_key_split(row->key, &name, &class, &rest)) return;
    if (class == ROW_HEAD) pieces->err = take_head(pieces, name, row);
    if (class == ROW_PIECE) pieces->err = take_piece(pieces, name, row);
}

void chain_pieces_reset(struct chain_pieces *pieces)
{
    struct chain_stream *stream = pieces->streams, *next;
    HASH_CLEAR(hh, pieces->streams);
    for (; stream != NULL; stream = next) {
        next = stream->hh.next;
        buf_free(&stream->name);
        buf_free(&stream->seen);
        free(stream);
    }
}
