/* log/stream/entry.c -- see entry.h.
 *
 * Happy path: transactions gather as slices; closing packs them once. Opening unpacks into memory
 * of the view, bounded by ENTRY_BYTES_MAX, and then hands out slices of it.
 * Invariant: what was packed is smaller than what was not, so every entry that fits unpacked
 * fits. */
#include "log/stream/entry.h"

#include <stdlib.h>

#include "log/base/pack.h"

enum {
    ENTRY_FLAG_LZ4 = 1,
    ENTRY_HEAD_BYTES = 10 + SALT_BYTES,         /* Version, flags, time, seed. */
    ENTRY_COUNT_BYTES = 2,                      /* The varint of ENTRY_TXNS_MAX. */
    ENTRY_SLICE_BYTES = 3,                      /* The varint of TXN_BYTES_MAX. */
    ENTRY_ROOM_BYTES = 64,                      /* What is left for the packed form's own length. */
    ARRAYS_PER_BYTE = sizeof(struct txn_check), /* At most: a check may be a single byte. */
    SAMPLE_BYTES = 4096,                        /* Enough for LZ4 to find the repeats in text. */
};
_Static_assert(ENTRY_TXNS_MAX < 1 << 14, "the count is a varint of two bytes at most");
_Static_assert(TXN_BYTES_MAX < 1 << 21, "a length is a varint of three bytes at most");

bool entry_fits(const struct entry *entry, size_t txn_bytes)
{
    size_t body_bytes = entry->count == 0 ? ENTRY_COUNT_BYTES : entry->txns.len;
    size_t bytes = ENTRY_HEAD_BYTES + ENTRY_ROOM_BYTES + body_bytes + ENTRY_SLICE_BYTES + txn_bytes;
    return entry->count < ENTRY_TXNS_MAX && bytes <= ENTRY_BYTES_MAX;
}

void entry_add(struct entry *entry, struct slice txn)
{
    CHECK(entry_fits(entry, txn.len));
    buf_reserve(&entry->txns, ENTRY_COUNT_BYTES + VARINT_BYTES_MAX + txn.len);
    if (entry->count == 0) entry->txns.len = ENTRY_COUNT_BYTES; /* body_of fills them in. */
    buf_slice(&entry->txns, txn);
    entry->count++;
}

/* The entry's content: writes the count, a varint of 1 or 2 bytes, in front of the transactions. */
static struct slice body_of(struct entry *entry)
{
    uint8_t *at = entry->txns.data;
    if (entry->count == 0) return (struct slice){"", 1};
    if (entry->count < 0x80) {
        at[1] = (uint8_t)entry->count;
        return (struct slice){at + 1, entry->txns.len - 1};
    }
    at[0] = (uint8_t)(entry->count | 0x80);
    at[1] = (uint8_t)(entry->count >> 7);
    return buf_bytes(&entry->txns);
}

/* Judge a large body by a sample. Encrypted or compressed records shrink only by their headers,
 * which is not worth compressing them here and decompressing them on every replica. The space after
 * the end of `scratch` is overwritten. */
static bool is_worth_compressing(struct slice body, struct buf *scratch)
{
    if (body.len <= ENTRY_PACK_BYTES_MIN) return false;
    if (body.len < 4 * (size_t)SAMPLE_BYTES) return true;
    struct slice sample = {(const uint8_t *)body.data + body.len / 2, SAMPLE_BYTES};
    size_t bytes = lz4_pack(sample, scratch);
    scratch->len -= bytes;
    return bytes < SAMPLE_BYTES - SAMPLE_BYTES / 8;
}

/* Append the packed body; false, and out as it was, when that saves nothing. */
static bool body_pack(struct slice body, struct buf *out)
{
    size_t len_before = out->len;
    buf_varint(out, body.len);
    (void)lz4_pack(body, out);
    bool smaller = out->len - len_before < body.len;
    if (!smaller) out->len = len_before;
    return smaller;
}

void entry_close(struct entry *entry, int64_t time_ms, struct buf *out)
{
    size_t start = out->len;
    struct slice body = body_of(entry);
    buf_reserve(out, ENTRY_HEAD_BYTES + body.len);
    buf_u8(out, !entry->seeded ? 1 : entry->indexes_trims ? 3 : 2);
    buf_u8(out, 0);
    buf_u64(out, (uint64_t)time_ms);
    if (entry->seeded) buf_put(out, entry->seed, sizeof(entry->seed));
    if (is_worth_compressing(body, out) && body_pack(body, out))
        out->data[start + 1] = ENTRY_FLAG_LZ4;
    else
        buf_put(out, body.data, body.len);
    CHECK(out->len - start <= ENTRY_BYTES_MAX);
    entry->txns.len = 0;
    entry->count = 0;
    entry->seeded = entry->indexes_trims = false;
}

void entry_inherit(struct entry *empty, struct entry *closed)
{
    CHECK(empty->count == 0);
    CHECK(closed->count == 0);
    buf_free(&empty->txns);
    empty->txns = closed->txns;
    closed->txns = (struct buf){0};
}

void entry_free(struct entry *entry)
{
    buf_free(&entry->txns);
    entry->count = 0;
}

int entry_open(struct slice bytes, struct entry_view *out)
{
    struct reader r = reader_of(bytes);
    uint8_t version = read_u8(&r);
    uint8_t flags = read_u8(&r);
    struct entry_view view = {
        .time_ms = (int64_t)read_u64(&r), .seeded = version > 1, .indexes_trims = version > 2};
    if (r.failed || bytes.len > ENTRY_BYTES_MAX) return ERR_CORRUPT;
    if (version == 0 || version > ENTRY_VERSION) return ERR_VERSION;
    if (view.seeded) {
        struct slice seed = read_bytes(&r, sizeof(view.seed));
        if (r.failed) return ERR_CORRUPT;
        memcpy(view.seed, seed.data, sizeof(view.seed));
    }
    if (flags & ~ENTRY_FLAG_LZ4) return ERR_CORRUPT;

    struct buf body = {0};
    if (flags & ENTRY_FLAG_LZ4) {
        size_t body_bytes = (size_t)read_bounded(&r, ENTRY_BYTES_MAX);
        struct slice packed = read_bytes(&r, reader_left(&r));
        int err = r.failed ? ERR_CORRUPT : lz4_unpack(packed, body_bytes, &body);
        if (err != 0) {
            buf_free(&body);
            return ERR_CORRUPT;
        }
        r = reader_of(buf_bytes(&body));
    }
    view.count = (unsigned)read_bounded(&r, ENTRY_TXNS_MAX);
    if (r.failed) {
        buf_free(&body);
        return ERR_CORRUPT;
    }
    view.txns = r;
    view.memory = body.data;
    *out = view;
    return 0;
}

bool entry_next(struct entry_view *view, struct slice *txn)
{
    if (view->count == 0) {
        if (reader_left(&view->txns) != 0) view->txns.failed = true;
        return false;
    }
    struct slice bytes = read_slice(&view->txns, TXN_BYTES_MAX);
    if (view->txns.failed) return false;
    view->count--;
    *txn = bytes;
    return true;
}

void entry_view_free(struct entry_view *view)
{
    free(view->memory);
    *view = (struct entry_view){0};
}

/* The arrays of the transactions lie behind them, in the same block, as far as they fit. */
int entry_decode(struct slice bytes, struct entry_txns *out)
{
    struct entry_txns txns = {0};
    struct slice next;
    int err = entry_open(bytes, &txns.view);
    if (err != 0) return err;
    size_t count = txns.view.count, block_bytes = count * (sizeof(txns.all[0]) + TXN_ROOM_BYTES);
    txns.all = mem_alloc(block_bytes);
    txns.memory_bytes = block_bytes + reader_left(&txns.view.txns);
    struct txn_room room = {txns.all + count, count * TXN_ROOM_BYTES};
    while (entry_next(&txns.view, &next)) {
        err = txn_decode_in(next, &room, &txns.all[txns.count].txn);
        if (err != 0) break;
        if (txns.all[txns.count].txn.memory != NULL)
            txns.memory_bytes += ARRAYS_PER_BYTE * next.len;
        txns.all[txns.count++].bytes = next;
    }
    if (err != 0 || txns.view.txns.failed) {
        entry_txns_free(&txns);
        return ERR_CORRUPT;
    }
    *out = txns;
    return 0;
}

void entry_txns_free(struct entry_txns *txns)
{
    for (unsigned i = 0; i < txns->count; i++)
        if (txns->all[i].txn.memory != NULL) txn_free(&txns->all[i].txn);
    free(txns->all);
    entry_view_free(&txns->view);
    *txns = (struct entry_txns){0};
}
