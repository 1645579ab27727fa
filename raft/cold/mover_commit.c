/* raft/cold/mover_commit.c -- uploads a round's object and commits it; see mover_impl.h.
 *
 * An upload is never retried, because two attempts could race and overwrite a verified object. The
 * two verification steps, reading the object back and asking the peers, are retried for a while.
 * Giving up on them leaves an unused object in the bucket. */
#include "log/base/mutant.h"
#include "log/stream/row.h"
#include "raft/cold/mover_impl.h"

enum {
    READBACK_BYTES = 4 * 1024 * 1024,
    TIMEOUT_MS = 10 * 1000,
    /* The lowest expected transfer rate, from which a bucket request's timeout is computed. */
    BYTES_PER_MS_MIN = 200,
    HOLD_MS_MAX = 10 * 60 * 1000, /* How long to keep trying to verify an uploaded object. */
    RETRY_MS = 2000,
    ANSWER_POLL_MS = 10,
    BATCH_BYTES = 256 * 1024,
    BATCH_PAUSE_MS_MAX = 100,
};

/* ---- transactions ---- */

static void batch_propose(struct mover *mover);

/* Handle a batch's results, and then pause to give other writes a turn. The pause lasts as long as
 * the batch took, up to BATCH_PAUSE_MS_MAX. */
static void batch_done(struct mover *mover)
{
    struct commit *commit = &mover->commit;
    uint64_t pause_ms = (env_now_us(mover->config.env) - commit->batch_us) / 1000;
    if (commit->batch[0].err == 0) mover->round.pass->failed = false;
    for (unsigned i = 0; i < commit->batch_count; i++) {
        const struct proposal *proposal = &commit->batch[i];
        if (proposal->err == ERR_NO_SPACE) round_report(mover, "cannot commit: the disks are full");
        if (proposal->err == ERR_BUSY || proposal->err == ERR_NO_SPACE) {
            commit->offset = proposal->offset;
            pause_ms = BATCH_PAUSE_MS_MAX;
            break;
        }
        if (proposal->err != 0) round_skip(mover, mover->round.due_ms);
    }
    round_pause(mover, pause_ms < BATCH_PAUSE_MS_MAX ? pause_ms : BATCH_PAUSE_MS_MAX,
                batch_propose);
}

static void proposal_done(struct part_txn *txn, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct proposal *proposal = CONTAINER_OF(txn, struct proposal, txn);
    struct mover *mover = proposal->mover;
    (void)after_ms;
    proposal->err = err != 0 ? err : outcome->status;
    if (proposal->err == 0) *proposal->counter += proposal->bytes;
    if (--mover->commit.open_count == 0 && !round_interrupted(mover)) batch_done(mover);
}

static void batch_propose(struct mover *mover)
{
    struct commit *commit = &mover->commit;
    struct slice txns = buf_bytes(&mover->round.txns);
    size_t end = commit->offset + BATCH_BYTES < txns.len ? commit->offset + BATCH_BYTES : txns.len;
    if (commit->offset == txns.len) {
        round_succeed(mover);
        return;
    }
    commit->batch_us = env_now_us(mover->config.env);
    for (commit->batch_count = 0; commit->batch_count < BATCH_TXNS_MAX && commit->offset < end;) {
        struct reader r = reader_of(slice_from(txns, commit->offset));
        struct proposal *proposal = &commit->batch[commit->batch_count++];
        *proposal = (struct proposal){.mover = mover, .offset = commit->offset};
        proposal->txn =
            (struct part_txn){.txn = read_slice(&r, TXN_BYTES_MAX), .done = proposal_done};
        proposal->bytes = read_varint(&r);
        proposal->counter =
            read_u8(&r) == TXN_COLD_RECALL ? &mover->recalled_bytes : &mover->moved_bytes;
        CHECK(!r.failed);
        commit->offset = txns.len - reader_left(&r);
        commit->open_count++;
        part_txn(mover->round.partition->part, &proposal->txn);
    }
}

/* ---- uploading and verifying the object ---- */

static void retry_or_fail(struct mover *mover, void (*step)(struct mover *mover))
{
    if (env_now_ms(mover->config.env) < mover->commit.uploaded_ms + HOLD_MS_MAX)
        round_pause(mover, RETRY_MS, step);
    else
        round_fail(mover, BACKOFF_ORPHAN_MS_MAX);
}

static void agreement_ask(struct mover *mover);

static void agreement_check(struct mover *mover)
{
    struct buf why = {0};
    if (peers_agree(mover, &why)) {
        mover->round.pass->failed = false;
        batch_propose(mover);
    } else if (env_now_ms(mover->config.env) < mover->commit.asked_ms + RETRY_MS) {
        round_pause(mover, ANSWER_POLL_MS, agreement_check);
    } else {
        round_report(mover, "most nodes must use the same cold-bucket as this one, but%.*s",
                     (int)why.len, (const char *)why.data);
        retry_or_fail(mover, agreement_ask);
    }
    buf_free(&why);
}

static void agreement_ask(struct mover *mover)
{
    mover->commit.asked_ms = env_now_ms(mover->config.env);
    peers_ask(mover);
    agreement_check(mover);
}

static struct cold_request request_for(struct mover *mover, size_t bytes)
{
    return (struct cold_request){.object = mover->round.object.name,
                                 .timeout_ms = TIMEOUT_MS + bytes / BYTES_PER_MS_MIN,
                                 .canceled = &mover->round.canceled,
                                 .why = mover->commit.why};
}

/* Read back the next range of the uploaded object, on a worker thread. Sets commit->err to
 * ERR_CORRUPT if the bytes differ from those uploaded. */
static void readback(struct mover *mover)
{
    struct commit *commit = &mover->commit;
    struct cold_bucket *bucket = monitor_bucket(mover->config.monitor);
    struct slice want = slice_from(buf_bytes(&mover->round.object.bytes), commit->verified_bytes);
    if (want.len > READBACK_BYTES) want.len = READBACK_BYTES;
    struct cold_request request = request_for(mover, want.len);
    commit->readback.len = 0;
    commit->err =
        bucket->get(bucket, &request, commit->verified_bytes, want.len, &commit->readback);
    if (commit->err == 0 && !slice_equal(buf_bytes(&commit->readback), want))
        commit->err = ERR_CORRUPT;
    if (commit->err == 0) commit->verified_bytes += want.len;
}

static void readback_begin(struct mover *mover);

static void readback_done(struct mover *mover)
{
    struct commit *commit = &mover->commit;
    if (commit->err == ERR_CORRUPT || commit->err == ERR_NOT_FOUND) {
        round_report(mover, "the bucket %s an object that was just uploaded",
                     commit->err == ERR_CORRUPT ? "returned different bytes for" : "does not have");
        round_fail(mover, BACKOFF_ORPHAN_MS_MAX);
    } else if (commit->err != 0) {
        round_report(mover, "cannot read back an object: %s", commit->why);
        retry_or_fail(mover, readback_begin);
    } else {
        readback_begin(mover);
    }
}

static void readback_begin(struct mover *mover)
{
    if (mover->commit.verified_bytes < mover->round.object.bytes.len && !MUTANT(cold_unverified))
        round_work(mover, readback, readback_done);
    else
        agreement_ask(mover);
}

/* Runs on a worker thread. */
static void upload(struct mover *mover)
{
    struct cold_bucket *bucket = monitor_bucket(mover->config.monitor);
    struct cold_request request = request_for(mover, mover->round.object.bytes.len);
    mover->commit.err = bucket->put(bucket, &request, buf_bytes(&mover->round.object.bytes));
}

static void upload_done(struct mover *mover)
{
    struct commit *commit = &mover->commit;
    if (commit->err != 0) {
        round_report(mover, "cannot upload: %s", commit->why);
        round_fail(mover, BACKOFF_MS_MAX);
        return;
    }
    commit->uploaded_ms = env_now_ms(mover->config.env);
    readback_begin(mover);
}

/* Give the object its final name, and write the name into the transaction of each piece. */
static void object_finish(struct round *round)
{
    struct buf encoded = {0};
    cold_object_finish(&round->object);
    for (struct reader r = reader_of(buf_bytes(&round->txns)); reader_left(&r) > 0;) {
        struct slice bytes = read_slice(&r, TXN_BYTES_MAX);
        struct txn txn;
        struct cold_piece piece;
        (void)read_varint(&r);
        if (read_u8(&r) != TXN_COLD_PIECE) continue;
        CHECK(txn_decode(bytes, &txn) == 0);
        struct reader row = reader_of(txn.cold);
        cold_piece_decode(&row, &piece);
        piece.object = round->object.name;
        encoded.len = 0;
        cold_piece_encode(&piece, &encoded);
        CHECK(encoded.len == txn.cold.len);
        /* txn.cold points into round->txns, so this updates the transaction in place. */
        memcpy((void *)txn.cold.data, encoded.data, encoded.len);
        txn_free(&txn);
    }
    buf_free(&encoded);
}

void commit_begin(struct mover *mover)
{
    mover->commit = (struct commit){0};
    memset(mover->peers.answers, 0, sizeof(mover->peers.answers));
    if (mover->round.object.bytes.len > 0) {
        object_finish(&mover->round);
        round_work(mover, upload, upload_done);
    } else {
        batch_propose(mover);
    }
}
