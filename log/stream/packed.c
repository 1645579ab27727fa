/* log/stream/packed.c -- see packed.h. */
#include "log/stream/packed.h"

#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "log/stream/piece.h"

enum {
    CHECKSUM_BYTES = 8,
    RECORD_FRONT_BYTES_MAX = 6, /* Two varints of 17 bits: the kind with a flag, and the length. */
};

void packed_chain_step(uint8_t chain[SHA_BYTES], uint64_t content)
{
    put_u64(chain, hash64_seed((struct slice){chain, SHA_BYTES}, content));
    memset(chain + CHECKSUM_BYTES, 0, SHA_BYTES - CHECKSUM_BYTES);
}

/* ---- the header: what the records share, and the seq and ordinal before the first one ---- */

static void header_put(struct buf *out, const struct record_view *before)
{
    buf_u8(out, PACKED_ROW_TAG);
    buf_varint(out, before->seq);
    buf_varint(out, before->ordinal);
    buf_u64(out, (uint64_t)before->time_ms);
    buf_slice(out, before->producer);
    buf_varint(out, before->n);
    buf_u64(out, get_u64(before->chain));
}

static void header_get(struct row_records *records, struct slice value)
{
    struct reader *r = &records->rest;
    struct record_view *before = &records->record;
    *r = reader_of(value);
    (void)read_u8(r);
    *before = (struct record_view){.seq = read_bounded(r, INT64_MAX), .tags = {"", 1}};
    before->ordinal = read_bounded(r, INT64_MAX);
    before->time_ms = (int64_t)read_u64(r);
    before->producer = read_slice(r, PRODUCER_BYTES_MAX);
    before->n = read_varint(r);
    put_u64(before->chain, read_u64(r));
}

/* ---- writing ---- */

unsigned packed_row_put(struct buf *out, struct record_view *last, const struct txn_record *records,
                        unsigned count)
{
    size_t end = out->len + PACKED_ROW_BYTES - RECORD_FRONT_BYTES_MAX;
    /* A row stays within one cold piece, so that it moves to the bucket as a whole. */
    seq_t until = cold_piece_last(last->seq + 1);
    unsigned i = 0;
    CHECK(count > 0);
    header_put(out, last);
    do {
        bool counted = (records[i].flags & RECORD_COUNTED) != 0;
        buf_varint(out, (uint64_t)records[i].kind << 1 | counted);
        buf_slice(out, records[i].payload);
        last->seq++;
        last->ordinal += counted;
    } while (++i < count && last->seq < until && out->len + records[i].payload.len <= end);
    return i;
}

void packed_row_trim(struct row *row, seq_t first, uint8_t room[PACKED_ROW_BYTES])
{
    struct row_records records;
    struct buf value = {0};
    if (!packed_is(row->value) || MUTANT(packed_trim_kept)) return;
    if (!row_records_open(&records, row->value, first - 1)) return;
    header_put(&value, &records.record);
    buf_put(&value, records.rest.at, reader_left(&records.rest));
    /* A valid row always fits: its header grows by at most the two bytes of an empty record. */
    if (value.len <= PACKED_ROW_BYTES)
        row->value = (struct slice){memcpy(room, value.data, value.len), value.len};
    buf_free(&value);
}

/* ---- reading ---- */

seq_t row_first_seq(const struct row *row)
{
    if (!packed_is(row->value)) return row_key_seq(row->key);
    struct reader r = reader_of(row->value);
    (void)read_u8(&r);
    return read_bounded(&r, INT64_MAX) + 1;
}

bool row_covers(const struct row *row, struct slice key)
{
    const uint8_t *bytes = key.data;
    if (slice_equal(row->key, key)) return true;
    if (bytes[1 + bytes[0]] != ROW_RECORD || !packed_is(row->value)) return false;
    if (!slice_begins(row->key, (struct slice){bytes, (size_t)bytes[0] + 2})) return false;
    seq_t seq = row_key_seq(key);
    return row_first_seq(row) <= seq && seq <= row_key_seq(row->key);
}

bool row_records_next(struct row_records *records)
{
    struct record_view *record = &records->record;
    if (reader_left(&records->rest) == 0) return false;
    COST(1);
    uint64_t front = read_bounded(&records->rest, (uint64_t)UINT16_MAX << 1 | 1);
    record->payload = read_slice(&records->rest, PAYLOAD_BYTES_MAX);
    record->kind = (uint16_t)(front >> 1);
    record->flags = RECORD_PACKED | (front & 1 ? RECORD_COUNTED : 0);
    record->ordinal += front & 1;
    record->seq++;
    return !records->rest.failed;
}

bool row_records_open(struct row_records *records, struct slice value, seq_t seq)
{
    if (!packed_is(value)) {
        records->rest = reader_of((struct slice){NULL, 0});
        return record_row_get(seq, value, &records->record);
    }
    header_get(records, value);
    while (records->record.seq < seq && row_records_next(records))
        if (records->record.seq == seq) return true;
    return false;
}
