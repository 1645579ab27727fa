/* admin/cold/reader.c -- see reader.h. */
#include "admin/cold/reader.h"

#include <assert.h>
#include <stdlib.h>

#include "log/base/bytes.h"

enum {
    BATCH_PIECES = 65536,
    /* Read across a gap of up to this size between two pieces, which is faster than making another
     * request. */
    GAP_BYTES_MAX = 256 * 1024,
};
static_assert((long)COLD_PIECE_BYTES_MAX <= (long)S3_RANGE_BYTES, "a piece fits into a request");

struct entry {
    struct piece_view view;
    /* The offset of the stream's name in reader->streams. A pointer would not work, because that
     * buffer may be reallocated as the batch grows. */
    size_t stream_at;
    enum piece_state state;
};

static int name_order(const struct cold_name *a, const struct cold_name *b)
{
    if (a->cluster != b->cluster) return a->cluster < b->cluster ? -1 : 1;
    return memcmp(a->random, b->random, sizeof(a->random));
}

static int location_order(const void *a, const void *b)
{
    const struct cold_piece *x = &(*(struct entry *const *)a)->view.piece;
    const struct cold_piece *y = &(*(struct entry *const *)b)->view.piece;
    int order = name_order(&x->object, &y->object);
    return order != 0 ? order : (x->offset > y->offset) - (x->offset < y->offset);
}

/* Return how many entries from the start of `sorted` can be fetched with one range request. Sets
 * `*end` to the offset at which that range ends. */
static size_t neighbors_count(struct entry *const sorted[], size_t count, uint64_t *end)
{
    const struct cold_piece *first = &sorted[0]->view.piece;
    size_t taken = 1;
    *end = (uint64_t)first->offset + first->bytes;
    for (; taken < count; taken++) {
        const struct cold_piece *piece = &sorted[taken]->view.piece;
        uint64_t piece_end = (uint64_t)piece->offset + piece->bytes;
        if (name_order(&piece->object, &first->object) != 0 ||
            piece->offset > *end + GAP_BYTES_MAX || piece_end - first->offset > S3_RANGE_BYTES)
            break;
        if (piece_end > *end) *end = piece_end;
    }
    return taken;
}

/* Decrypt one piece from reader->range, which holds the object's bytes starting at `offset`. */
static enum piece_state open_piece(struct piece_reader *reader, const struct piece_view *view,
                                   uint64_t offset)
{
    size_t at = (size_t)(view->piece.offset - offset);
    if (at + view->piece.bytes > reader->range.len) return PIECE_DAMAGED;
    struct slice sealed = {reader->range.data + at, view->piece.bytes};
    reader->plain.len = 0;
    if (cold_piece_open(view->stream, &view->piece, sealed, &reader->plain) != 0)
        return PIECE_DAMAGED;
    if (reader->records != NULL) reader->records(reader->arg, view, buf_bytes(&reader->plain));
    return PIECE_INTACT;
}

static int read_sorted(struct piece_reader *reader, struct entry *const sorted[], size_t count)
{
    for (size_t at = 0; at < count;) {
        const struct cold_piece *first = &sorted[at]->view.piece;
        uint64_t end;
        size_t next = at + neighbors_count(sorted + at, count - at, &end);
        char key[COLD_NAME_TEXT_BYTES];
        cold_name_text(&first->object, key);
        int err =
            objects_read(reader->objects, key, first->offset, end - first->offset, &reader->range);
        if (err != 0 && err != ERR_NOT_FOUND) return err;
        for (; at < next; at++)
            sorted[at]->state =
                err != 0 ? PIECE_MISSING : open_piece(reader, &sorted[at]->view, first->offset);
    }
    return 0;
}

int piece_reader_flush(struct piece_reader *reader)
{
    struct entry *entries = (void *)reader->batch.data;
    size_t count = reader->batch.len / sizeof(*entries);
    if (count == 0) return 0;
    struct entry **sorted = mem_alloc(count * sizeof(struct entry *));
    for (size_t i = 0; i < count; i++) {
        entries[i].view.stream.data = reader->streams.data + entries[i].stream_at;
        sorted[i] = &entries[i];
    }
    qsort(sorted, count, sizeof(struct entry *), location_order);
    int err = read_sorted(reader, sorted, count);
    free(sorted);
    for (size_t i = 0; i < count && err == 0 && reader->done != NULL; i++)
        reader->done(reader->arg, &entries[i].view, entries[i].state);
    reader->batch.len = reader->streams.len = 0;
    return err;
}

int piece_reader_add(struct piece_reader *reader, const struct piece_view *view)
{
    struct entry entry = {.view = *view, .stream_at = reader->streams.len};
    buf_append(&reader->streams, view->stream);
    buf_put(&reader->batch, &entry, sizeof(entry));
    return reader->batch.len < BATCH_PIECES * sizeof(entry) ? 0 : piece_reader_flush(reader);
}

void piece_reader_close(struct piece_reader *reader)
{
    buf_free(&reader->batch);
    buf_free(&reader->streams);
    buf_free(&reader->range);
    buf_free(&reader->plain);
}
