/* log/store/apply_packed.c -- writes the records of a packed transaction (log/stream/packed.h). */
#include "log/base/mutant.h"
#include "log/store/apply_impl.h"
#include "log/stream/packed.h"

enum { BYTES_PER_WORK = 1024 }; /* Hashing and copying this much takes as long as reading a row. */

/* An earlier transaction may have asked for one of these records, and cached that it is absent. */
static void forget_absence(struct change *c, seq_t first, seq_t end)
{
    struct row_key key;
    if (!rowcache_has_records(c->store->rows) || MUTANT(packed_absent_kept)) return;
    for (seq_t seq = first; seq < end; seq++) {
        row_key_record(&key, c->txn->stream, seq);
        rowcache_forget(c->store->rows, row_key_bytes(&key));
    }
}

void apply_packed(struct change *c)
{
    const struct txn *txn = c->txn;
    struct record_view last = {.seq = c->head.last,
                               .ordinal = c->head.ordinal,
                               .time_ms = c->time_ms,
                               .producer = txn->producer,
                               .n = txn->n};
    packed_chain_step(c->head.chain, content_hash(c));
    memcpy(last.chain, c->head.chain, sizeof(last.chain));
    for (unsigned i = 0, count; i < txn->records_count; i += count) {
        struct row_key key;
        struct buf *value = value_begin(c);
        count = packed_row_put(value, &last, txn->records + i, txn->records_count - i);
        row_key_record(&key, txn->stream, last.seq);
        put(c, &key);
        forget_absence(c, c->head.last + 1, last.seq);
        c->work += value->len / BYTES_PER_WORK + count / 8;
        c->head.last = last.seq;
    }
    c->head.ordinal = last.ordinal;
    c->changed = true;
}
