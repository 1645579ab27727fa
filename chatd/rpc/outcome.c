/* chatd/rpc/outcome.c -- see outcome.h. */
#include "chatd/rpc/outcome.h"

#include "chatd/proto/secret.h"
#include "chatd/rpc/rpc_impl.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    /* A caller's requests share a shard, so their claims return in the order of the requests. */
    SHARDS = 16,
    CLAIM_TRIES = 3,
    CLOCK_SLACK_MS = 1000, /* How far the cluster time of two nodes may differ. */
    CLAIMED_AFTER_MS = 200,
    SWEEP_EVERY = 128, /* On average, one in this many requests forgets the old outcomes. */
};

enum { STORED_CLAIM, STORED_RESPONSE };

/* Where a request's outcome is stored, and the claim that this attempt puts there. */
struct attempt {
    struct slice stream, key, claim;
};

void outcome_hash_id(const struct session *session, struct slice id, uint8_t out[SHA_BYTES])
{
    struct sha *sha = &session->worker->visits.sha;
    sha_begin(sha);
    sha_add(sha, session_user(session));
    sha_add(sha, (struct slice){"", 1});
    sha_add(sha, id);
    sha_end(sha, out);
}

static uint64_t request_digest(const struct rpc_impl *impl)
{
    return hash64_pair(slice_str(impl->rpc.op->name), impl->op.args->text);
}

/* ---- responses ---- */

/* `fault` is NULL after a success. */
static struct slice seal(struct rpc_impl *impl, struct slice key, const struct fault *fault)
{
    struct buf *plain = task_secret_buf(impl->rpc.task), *sealed = task_buf(impl->rpc.task);
    buf_u64(plain, request_digest(impl));
    buf_slice(plain, buf_bytes(fault == NULL ? &impl->reply : &impl->refusal));
    if (fault != NULL) {
        buf_varint(plain, fault->kind);
        buf_varint(plain, (uint64_t)fault->until_ms);
        buf_slice(plain, slice_str(fault_text(fault)));
    }
    buf_u8(sealed, STORED_RESPONSE);
    secret_seal(impl->op.request_id, key, buf_bytes(plain), sealed);
    return buf_bytes(sealed);
}

static int replay(struct rpc_impl *impl, struct slice key, struct slice sealed)
{
    struct rpc *rpc = &impl->rpc;
    struct buf *plain = task_secret_buf(rpc->task);
    if (!secret_open(impl->op.request_id, key, sealed, plain)) return ERR_CORRUPT;
    struct reader r = reader_of(buf_bytes(plain));
    if (read_u64(&r) != request_digest(impl))
        return rpc_fail(rpc, FAULT_REUSED, "this id was already used for a different request");
    struct slice members = read_slice(&r, VALUE_BYTES_MAX);
    buf_keep(reader_left(&r) == 0 ? rpc->reply : rpc->refusal, members);
    if (reader_left(&r) == 0) return 0;
    enum fault_kind kind = (enum fault_kind)read_bounded(&r, FAULT_KINDS - 1);
    int64_t until_ms = (int64_t)read_varint(&r);
    struct slice text = read_slice(&r, FAULT_MSG_BYTES);
    if (!reader_done(&r)) return ERR_CORRUPT;
    int err = rpc_fail(rpc, kind, "%.*s", (int)text.len, (const char *)text.data);
    impl->fault.until_ms = until_ms;
    return err;
}

/* ---- claims ---- */

static struct attempt attempt_of(struct rpc *rpc)
{
    struct task *task = rpc->task;
    const uint8_t *id = task->request.id.data;
    struct buf *claim = task_buf(task);
    buf_u8(claim, STORED_CLAIM);
    buf_u64(claim, (uint64_t)task->request.expires_ms);
    buf_u64(claim, env_random(task->env));
    return (struct attempt){
        .stream = task_format(task, REQUESTS_STREAM "%u", (unsigned)(hash64(rpc->user) % SHARDS)),
        .key = task_format(task, REQUEST_OUTCOME "%016llx%016llx", (unsigned long long)get_u64(id),
                           (unsigned long long)get_u64(id + 8)),
        .claim = buf_bytes(claim)};
}

/* A deadline that is too far away shows that the clocks have been set back. */
static bool has_expired(struct task *task, struct reader *claim)
{
    int64_t left_ms = (int64_t)read_u64(claim) - client_time_ms(task->client);
    return left_ms < -CLOCK_SLACK_MS || left_ms > 2 * (int64_t)REQUEST_DEADLINE_MS_MAX;
}

/* Claim the request, unless another attempt has. *stored is then what that attempt has stored. */
static int claim(struct task *task, const struct attempt *attempt, struct slice *stored)
{
    struct item_view item = {0};
    for (unsigned tries = 0; tries < CLAIM_TRIES; tries++) {
        struct db_txn *txn = db_txn(task, attempt->stream);
        db_if_version(txn, attempt->key, item.version);
        db_set(txn, attempt->key, attempt->claim);
        int err = db_commit(txn);
        if (err != ERR_REJECTED && err != ERR_UNKNOWN) return err;
        if (db_get(task, attempt->stream, attempt->key, &item) != 0) break;
        if (slice_equal(item.value, attempt->claim)) return 0;
        struct reader r = reader_of(item.value);
        if (item.version == 0 || (read_u8(&r) == STORED_CLAIM && has_expired(task, &r))) continue;
        *stored = item.value;
        return 0;
    }
    return ERR_NO_LEADER;
}

/* Replace the claim with the response, or give it up if a retry should run the handler again. The
 * response need not wait for this, because no other attempt starts while the claim is there. */
static void settle(struct rpc_impl *impl, const struct attempt *attempt, int err)
{
    struct task *task = impl->rpc.task;
    struct fault fault = err != 0 ? rpc_fault(&impl->rpc, err) : (struct fault){0};
    bool final = err == 0 || !fault_retry(fault.kind);
    if (!final && task->request.in_doubt) return; /* That write may arrive until the deadline. */
    struct slice response = {0};
    if (final) response = seal(impl, attempt->key, err != 0 ? &fault : NULL);
    struct db_txn *txn = db_txn(task, attempt->stream);
    db_if_equals(txn, attempt->key, attempt->claim);
    db_set_or_drop(txn, attempt->key, response.len <= VALUE_BYTES_MAX ? response : slice_str(""));
    db_commit_later(txn);
}

/* Forget what was stored before the last sweep, if that is old enough. */
static void sweep(struct task *task, struct slice stream)
{
    struct item_view last;
    if (db_get(task, stream, slice_str(REQUESTS_SWEEP), &last) != 0) return;
    int64_t now_ms = client_time_ms(task->client);
    int64_t age_ms = now_ms - (last.value.len == 8 ? (int64_t)get_u64(last.value.data) : 0);
    if (age_ms >= -REQUEST_KEEP_MS && age_ms < REQUEST_KEEP_MS) return;
    struct db_txn *txn = db_txn(task, stream);
    db_if_version(txn, slice_str(REQUESTS_SWEEP), last.version);
    db_set(txn, slice_str(REQUESTS_SWEEP), db_time(task, now_ms));
    txn->txn.forget = age_ms > 0 ? last.version : 0;
    db_commit_later(txn);
}

int outcome_run(struct rpc *rpc, int (*run)(struct rpc *rpc))
{
    struct task *task = rpc->task;
    if (task->request.id.len == 0) return run(rpc);
    struct attempt attempt = attempt_of(rpc);
    struct slice stored = {0};
    int err = claim(task, &attempt, &stored);
    if (err != 0) return err;
    if (stored.len > 0 && *(const uint8_t *)stored.data == STORED_RESPONSE)
        return replay(rpc_impl(rpc), attempt.key, slice_from(stored, 1));
    if (stored.len > 0)
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_UNKNOWN,
                                              .after_ms = CLAIMED_AFTER_MS,
                                              .msg = "an earlier attempt of this request may "
                                                     "still be running: send it again"});
    task->request.in_doubt = false;
    err = run(rpc);
    settle(rpc_impl(rpc), &attempt, err);
    if (env_random_below(task->env, SWEEP_EVERY) == 0) sweep(task, attempt.stream);
    return err;
}
