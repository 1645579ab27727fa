/* tests/log/cold_rig.c -- see cold_rig.h. */
#include "tests/log/cold_rig.h"

#include "log/cold/bucket.h"

static void txn_add(struct buf *txns, struct slice stream, enum txn_cold_kind kind,
                    struct slice bytes)
{
    struct buf txn = {0};
    CHECK(txn_encode(&(struct txn){.stream = stream, .cold_kind = kind, .cold = bytes}, &txn) == 0);
    buf_slice(txns, buf_bytes(&txn));
    buf_free(&txn);
}

struct stream_head cold_rig_head(struct rig *rig, struct slice stream)
{
    struct store_query query = {.kind = STORE_HEAD, .stream = stream};
    return rig_query(rig, &query) == 0 ? query.head : (struct stream_head){0};
}

unsigned cold_rig_upload(struct rig *rig, struct slice stream, seq_t from, unsigned count,
                         struct buf *txns)
{
    struct stream_head head = cold_rig_head(rig, stream);
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = stream,
                                .from = cold_read_from(&head, from),
                                .to = cold_movable(&head),
                                .limit_count = count * COLD_PIECE_RECORDS,
                                .limit_bytes = UINT32_MAX};
    struct cold_object object;
    struct cold_piece piece;
    struct buf bytes = {0};
    unsigned added = 0;
    if (query.to == 0 || rig_query(rig, &query) != 0) query.rows.len = 0;
    struct reader records = reader_of(buf_bytes(&query.rows));
    cold_object_init(&object, rig->env, rig->owner);
    for (; added < count && cold_object_add(&object, stream, &records, &piece) == 0; added++) {
        bytes.len = 0;
        cold_piece_encode(&piece, &bytes);
        txn_add(txns, stream, TXN_COLD_PIECE, buf_bytes(&bytes));
    }
    struct cold_request request = {.object = object.name, .timeout_ms = 60000};
    if (added > 0) CHECK(rig->bucket->put(rig->bucket, &request, buf_bytes(&object.bytes)) == 0);
    cold_object_close(&object);
    buf_free(&query.rows);
    buf_free(&bytes);
    return added;
}

unsigned cold_rig_move(struct rig *rig, struct slice stream, unsigned count, struct buf *txns)
{
    struct stream_head head = cold_rig_head(rig, stream);
    return head.version == 0 ? 0 : cold_rig_upload(rig, stream, cold_first_hot(&head), count, txns);
}

unsigned cold_rig_rewrite(struct rig *rig, struct slice stream, struct buf *txns)
{
    struct store_query query = {.kind = STORE_PIECES,
                                .stream = stream,
                                .to = 1,
                                .limit_count = 1000,
                                .limit_bytes = UINT32_MAX};
    struct cold_piece piece;
    unsigned count = 0;
    if (rig_query(rig, &query) != 0) return 0;
    for (struct reader r = reader_of(buf_bytes(&query.rows)); reader_left(&r) > 0;) {
        cold_piece_decode(&r, &piece);
        CHECK(!r.failed && piece.due_ms != 0 && query.head.cold_due != 0);
        count += cold_rig_upload(rig, stream, piece.last, 1, txns);
    }
    buf_free(&query.rows);
    return count;
}

unsigned cold_rig_recall(struct rig *rig, struct slice stream, unsigned count, struct buf *txns)
{
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = stream,
                                .from = cold_rig_head(rig, stream).cold,
                                .backwards = true,
                                .limit_count = count,
                                .limit_bytes = UINT32_MAX};
    unsigned added = 0;
    if (query.from == 0 || rig_query(rig, &query) != 0) query.rows.len = 0;
    for (struct reader r = reader_of(buf_bytes(&query.rows)); reader_left(&r) > 0; added++)
        txn_add(txns, stream, TXN_COLD_RECALL, cold_recall_next(&r));
    buf_free(&query.rows);
    return added;
}

unsigned cold_rig_apply(struct rig *rig, struct slice txns, int64_t time_ms)
{
    unsigned rejected = 0;
    for (struct reader r = reader_of(txns); reader_left(&r) > 0;) {
        struct txn txn;
        CHECK(txn_decode(read_slice(&r, TXN_BYTES_MAX), &txn) == 0);
        int status = rig_txn(rig, &txn, time_ms).status;
        CHECK(status == 0 || status == ERR_REJECTED);
        rejected += status != 0;
        txn_free(&txn);
    }
    return rejected;
}
