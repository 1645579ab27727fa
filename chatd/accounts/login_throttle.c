/* chatd/accounts/login_throttle.c -- see login_throttle.h. */
#include "chatd/accounts/login_throttle.h"

#include "chatd/accounts/account.h"
#include "chatd/db/conflicts.h"
#include "log/base/pack.h"

enum {
    CONTENDED_MS = 1000, /* How long the client must wait after too many conflicts. */
};

/* Each counter is a token bucket. As in rates.c, it is stored as the time at which the bucket will
 * be full again. */
uint32_t throttle_add_attempt(struct slice counts, uint64_t who, int64_t now_ms, struct buf *out)
{
    int64_t most_ms =
        now_ms + (int64_t)(who == 0 ? BURST_SHARED : BURST_PER_BROWSER) * GUESS_INTERVAL_MS;
    int64_t full_ms = now_ms;
    struct reader r = reader_of(counts);
    struct buf others = {0};
    unsigned kept = 1;
    while (reader_left(&r) > 0) {
        uint64_t other = read_u64(&r);
        int64_t other_ms = (int64_t)read_u64(&r);
        if (r.failed || other_ms <= now_ms) continue;
        if (other == who) {
            full_ms = other_ms;
        } else if (kept++ < GUESS_COUNTERS_MAX) {
            buf_u64(&others, other);
            buf_u64(&others, (uint64_t)other_ms);
        }
    }
    full_ms += GUESS_INTERVAL_MS;
    if (full_ms <= most_ms) {
        buf_u64(out, who);
        buf_u64(out, (uint64_t)full_ms);
        buf_put(out, others.data, others.len);
    }
    buf_free(&others);
    if (full_ms <= most_ms) return 0;
    /* Cap the wait, because another front-end's clock may be ahead. */
    return full_ms - most_ms < GUESS_INTERVAL_MS ? (uint32_t)(full_ms - most_ms)
                                                 : GUESS_INTERVAL_MS;
}

int throttle_count(struct task *task, struct login_guess *guess)
{
    struct db_txn *account =
        guess->entry.len > 0 ? db_txn(task, guess->entry) : account_txn(task, guess->user);
    uint64_t who = guess->browser.len == 0 ? 0 : hash64(guess->browser) | 1;
    db_if_absent(account, slice_str(USER_OFF));
    if (guess->login.len > 0) db_if_present(account, guess->login);
    struct conflicts conflicts = conflicts_begin(task);
    for (int paused = 0; paused == 0; paused = conflicts_pause(&conflicts)) {
        struct slice rows;
        /* The prefix USER_PASSWORD matches both the password hash and USER_TRIES. */
        int err = account_read(account, USER_PASSWORD, 2, &rows);
        if (err != 0 && (err != ERR_NOT_FOUND || guess->entry.len == 0)) return err;
        struct item_view counts = find_item(rows, slice_str(USER_TRIES));
        struct buf *value = task_buf(task);
        guess->after_ms = throttle_add_attempt(counts.value, who, env_wall_ms(task->env), value);
        if (guess->after_ms > 0) return ERR_BUSY;

        struct db_txn *txn = db_txn(task, account->txn.stream);
        db_if_version(txn, slice_str(USER_TRIES), counts.version);
        db_set(txn, slice_str(USER_TRIES), buf_bytes(value));
        err = db_commit(txn);
        if (err == 0) guess->hash = find_item(rows, slice_str(USER_PASSWORD)).value;
        if (txn->outcome.status == 0) return err;
    }
    guess->after_ms = CONTENDED_MS;
    return ERR_BUSY;
}
