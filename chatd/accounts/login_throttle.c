/* chatd/accounts/login_throttle.c -- see tries.h. Calls the log client. */
#include "chatd/accounts/login_throttle.h"

#include "chatd/db/user_codec.h"
#include "log/base/pack.h"

enum {
    ATTEMPTS_MAX = 10, /* Each fails only when another try was counted in that moment. */
    CROWD_MS = 1000,   /* Then there were too many at once. */
};

/* ---- the counts ---- */

/* As in rates.c, a count is the moment at which there is room for all again. */
uint32_t tries_add(struct slice counts, uint64_t who, int64_t now_ms, struct buf *out)
{
    int64_t most_ms = now_ms + (int64_t)(who == 0 ? TRIES_ALL : TRIES_OWN) * TRIES_PAUSE_MS;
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
        } else if (kept++ < TRIES_KEPT) {
            buf_u64(&others, other);
            buf_u64(&others, (uint64_t)other_ms);
        }
    }
    full_ms += TRIES_PAUSE_MS;
    if (full_ms <= most_ms) {
        buf_u64(out, who);
        buf_u64(out, (uint64_t)full_ms);
        buf_put(out, others.data, others.len);
    }
    buf_free(&others);
    if (full_ms <= most_ms) return 0;
    /* Another front-end's clock may be ahead. */
    return full_ms - most_ms < TRIES_PAUSE_MS ? (uint32_t)(full_ms - most_ms) : TRIES_PAUSE_MS;
}

/* ---- counting ---- */

static void ask(struct tries *tries);

static void tries_end(struct tries *tries, int err, struct slice hash, uint32_t after_ms)
{
    struct buf rows = tries->query.query.rows;
    tries->query.query.rows = (struct buf){0};
    tries->done(tries, err, hash, after_ms);
    buf_free(&rows);
}

/* The hash; *counts: the attribute, whose version is 0 when it is not there. */
static struct slice rows_read(const struct tries *tries, struct item_view *counts)
{
    struct reader r = reader_of(buf_bytes(&tries->query.query.rows));
    struct slice hash = {NULL, 0};
    struct item_view item;
    *counts = (struct item_view){.version = 0};
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str(USER_PASSWORD))) hash = item.value;
        if (slice_equal(item.key, slice_str(USER_TRIES))) *counts = item;
    }
    return hash;
}

static void counted(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct tries *tries = CONTAINER_OF(txn, struct tries, txn);
    struct item_view counts;
    bool crowded = err == 0 && outcome->status != 0;
    (void)after_ms;
    if (crowded && tries->attempts_count < ATTEMPTS_MAX)
        ask(tries);
    else if (crowded)
        tries_end(tries, ERR_BUSY, (struct slice){NULL, 0}, CROWD_MS);
    else
        tries_end(tries, err, rows_read(tries, &counts), 0);
}

static void count_one(struct tries *tries)
{
    const struct slice none = {NULL, 0};
    struct item_view counts;
    struct buf value = {0};
    (void)rows_read(tries, &counts);
    uint32_t wait_ms = tries_add(counts.value, tries->who, env_wall_ms(tries->env), &value);
    if (wait_ms > 0) {
        tries_end(tries, ERR_BUSY, none, wait_ms);
        return;
    }
    struct txn_check check = {
        .kind = TXN_IF_VERSION, .key = slice_str(USER_TRIES), .number = counts.version};
    struct txn_set set = {.key = check.key, .value = buf_bytes(&value)};
    struct txn txn = {.stream = {tries->stream, tries->stream_len},
                      .checks = &check,
                      .checks_count = 1,
                      .sets = &set,
                      .sets_count = 1};
    tries->txn = (struct client_txn){.txn = &txn, .done = counted};
    client_txn(tries->client, &tries->txn);
    buf_free(&value);
}

static void known(struct client_query *query, int err)
{
    struct tries *tries = CONTAINER_OF(query, struct tries, query);
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = ERR_NOT_FOUND;
    if (err == 0)
        count_one(tries);
    else
        tries_end(tries, err, (struct slice){NULL, 0}, 0);
}

static void ask(struct tries *tries)
{
    buf_free(&tries->query.query.rows);
    tries->attempts_count++;
    tries->query =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = {tries->stream, tries->stream_len},
                                        .prefix = slice_str(USER_PASSWORD),
                                        .checks = tries->checks,
                                        .checks_count = tries->checks[1].key.len > 0 ? 2 : 1,
                                        .limit_count = 8,
                                        .limit_bytes = VALUE_BYTES_MAX},
                              .done = known};
    client_query(tries->client, &tries->query);
}

void tries_count(struct tries *tries, struct client *client, struct env *env, struct slice user,
                 struct slice login, struct slice browser)
{
    tries->client = client;
    tries->env = env;
    tries->stream_len = (uint8_t)user_stream(tries->stream, user).len;
    memcpy(tries->login, login.data == NULL ? "" : login.data, login.len);
    tries->checks[0] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    tries->checks[1] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = {tries->login, login.len}};
    tries->who = browser.len == 0 ? 0 : hash64(browser) | 1;
    tries->attempts_count = 0;
    tries->query.query.rows = (struct buf){0};
    ask(tries);
}
