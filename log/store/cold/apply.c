/* log/store/cold/apply.c -- applies the transactions that move records to the bucket, recall them
 * from it, or erase cold records.
 *
 * All replicas must get the same result, so this code never reads the bucket. It also ignores the
 * leftover rows of cold records and obsolete pieces, because replicas drop those rows at different
 * times. */
#include "log/base/mutant.h"
#include "log/store/apply_impl.h"

/* ---- loading and storing piece rows ---- */

/* Load the row of the piece that contains cold record `seq`. */
static void piece_load(struct change *c, seq_t seq, struct cold_piece *out)
{
    struct row_key key;
    struct row row;
    row_key_piece(&key, c->txn->stream, seq);
    CHECK(get(c, &key, &row) && cold_piece_get(row.value, out));
}

/* Write the piece's row. The piece becomes due for a rewrite if its key can still decrypt an erased
 * payload. It also becomes due if any of its records were recalled from the bucket, because erasing
 * a recalled record does not update this row. */
static void piece_store(struct change *c, struct cold_piece *piece)
{
    struct row_key key;
    if ((piece->erased & ~piece->wiped) != 0 || piece->last > c->head.cold) {
        if (piece->due_ms == 0) piece->due_ms = c->time_ms > 0 ? c->time_ms : 1;
        c->head.cold_due = c->index;
    }
    cold_piece_encode(piece, value_begin(c));
    if (piece->packed != 0) buf_u64(&c->store->applier.value, piece->packed);
    row_key_piece(&key, c->txn->stream, piece->last);
    put(c, &key);
}

struct record_view cold_placeholder(struct change *c, seq_t seq)
{
    struct cold_piece piece;
    piece_load(c, seq, &piece);
    uint8_t packed = piece.packed & cold_bit(seq) ? RECORD_PACKED : 0;
    return (struct record_view){.seq = seq,
                                .flags = cold_flags(&piece, seq) | packed,
                                .ordinal = cold_ordinal(&piece, seq)};
}

void cold_erase(struct change *c, seq_t seq, uint64_t bits)
{
    struct cold_piece piece;
    piece_load(c, seq, &piece);
    if ((bits & ~piece.erased) == 0) return;
    piece.erased |= bits;
    piece_store(c, &piece);
}

/* ---- moving records to the bucket and back ---- */

/* Return whether an uploaded piece is consistent with the stream's current state. In particular,
 * the piece must contain every payload that has not been erased. This function also updates
 * piece->erased, because more records may have been erased during the upload. */
static bool piece_fits(struct change *c, struct cold_piece *piece)
{
    struct record_view record = {0};
    struct cold_piece old = {0};
    seq_t first = cold_piece_first(piece->last);
    if (piece->last < c->head.first || piece->last > cold_movable(&c->head)) return false;
    if (first > cold_first_hot(&c->head)) return false;
    if (first + piece->omitted > cold_read_from(&c->head, first)) return false;
    if (cold_piece_live(&c->head, piece->last)) piece_load(c, first, &old);
    piece->erased = piece->packed = 0;
    for (seq_t seq = first; seq <= piece->last; seq++) {
        bool kept = record_load(c, seq, &record);
        uint8_t differs = record.flags ^ cold_flags(piece, seq);
        if (kept && (differs & (RECORD_COUNTED | RECORD_DEPENDENT)) != 0) return false;
        if (kept && (record.flags & RECORD_PACKED)) piece->packed |= cold_bit(seq);
        if (!kept || (record.flags & RECORD_ERASED)) piece->erased |= cold_bit(seq);
    }
    if (MUTANT(cold_erase_lost)) piece->erased = piece->wiped | old.erased;
    return record.ordinal == piece->ordinal && (piece->wiped & ~piece->erased) == 0 &&
           (old.wiped & ~piece->wiped) == 0;
}

static bool piece_set(struct change *c)
{
    struct cold_piece piece;
    CHECK(cold_piece_get(c->txn->cold, &piece)); /* txn_decode has validated the piece. */
    if (!piece_fits(c, &piece)) return false;
    if (piece.last > c->head.cold) {
        dead_note(c->store, c->index, piece.last + 1 - cold_first_hot(&c->head));
        c->head.cold = piece.last;
    }
    c->head.cold_ever = true;
    piece.due_ms = 0;
    piece_store(c, &piece);
    return true;
}

/* Return whether a recall transaction is valid. It must list consecutive records in descending
 * order, starting with the stream's newest cold record. A record may lack its payload only if the
 * piece's row marks the record as erased. */
static bool recall_fits(struct change *c, struct cold_piece *piece)
{
    struct reader r = reader_of(c->txn->cold);
    struct record_view record;
    for (seq_t seq = c->head.cold; reader_left(&r) > 0; seq--) {
        record_decode(&r, &record);
        if (record.seq != seq) return false;
        if (seq == c->head.cold) piece_load(c, seq, piece);
        if ((record.flags & RECORD_ERASED) && (piece->erased & cold_bit(seq)) == 0) return false;
    }
    return true;
}

/* Apply a recall. Each record's row is written again, because compaction may have dropped it while
 * the record was cold. */
static bool recall_do(struct change *c)
{
    struct reader r = reader_of(c->txn->cold);
    struct cold_piece piece = {0};
    if (!recall_fits(c, &piece)) return false;
    while (reader_left(&r) > 0 && c->head.cold >= c->head.first) {
        struct record_view record;
        struct row_key key;
        uint8_t digest[SHA_BYTES];
        record_decode(&r, &record);
        c->work += record.payload.len / 256;
        if (piece.erased & cold_bit(record.seq))
            record_row_erase(&c->store->applier.sha, &record, digest);
        record_row_put(value_begin(c), &record);
        row_key_record(&key, c->txn->stream, record.seq);
        put(c, &key);
        c->head.cold--;
    }
    if (c->head.cold < c->head.first) c->head.cold = 0;
    c->head.cold_due = c->index;
    if (cold_piece_live(&c->head, piece.last)) piece_store(c, &piece);
    return true;
}

bool cold_apply(struct change *c)
{
    return c->txn->cold_kind == TXN_COLD_PIECE ? piece_set(c) : recall_do(c);
}
