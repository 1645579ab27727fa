/* tests/jepsen/check_search_test.c -- the sweep agrees with an exhaustive search.
 *
 * A history is linearizable if its operations can be put into one order that agrees with real time
 * and in which each answer is what the log would have given. The search tries all orders (Wing and
 * Gong, "Testing and verifying concurrent objects", 1993); jepsen/check/sweep.h gets there without,
 * since it knows the final log. On small random histories, most of them spoilt somewhere, both must
 * come to the same.
 *
 * PARLEY_SEARCH_RUNS: how many histories, if not RUNS. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "jepsen/check/check.h"
#include "jepsen/sim/splitmix.h"

enum { RUNS = 25000, OPS_MAX = 7, KEYS = 4, TIMES = 24, LOG_MAX = OPS_MAX, FINE = 8 };

struct small_log {
    uint8_t keys[LOG_MAX + 1]; /* From 1 on: by seq. */
    uint8_t length;
};

/* What one operation asked and was told. */
struct small {
    /* TRY: send, but only to a log of `length`; its key is tried once. SEE: a record is pushed. */
    enum { SEND, TRY, READ, SEE } f;
    uint8_t key;     /* SEND, TRY, SEE */
    uint8_t length;  /* TRY */
    uint8_t outcome; /* enum op_outcome */
    int8_t begins, ends;
    uint8_t seq;          /* SEND, TRY, SEE: as answered. */
    struct small_log log; /* READ: as answered. */
};
struct world {
    struct small ops[OPS_MAX];
    unsigned count;
    struct small_log log; /* As found at the end. */
};

static struct splitmix chance;
static unsigned pick(unsigned below)
{
    return (unsigned)(splitmix_below(&chance, below));
}

/* ---- the log, as it should be ---- */

static unsigned log_find(const struct small_log *log, uint8_t key)
{
    for (unsigned seq = 1; seq <= log->length; seq++)
        if (log->keys[seq] == key) return seq;
    return 0;
}

static unsigned log_send(struct small_log *log, uint8_t key)
{
    unsigned seq = log_find(log, key);
    if (seq != 0) return seq;
    log->keys[++log->length] = key;
    return log->length;
}

static bool log_equal(const struct small_log *a, const struct small_log *b)
{
    return a->length == b->length && memcmp(a->keys + 1, b->keys + 1, a->length) == 0;
}

/* ---- random histories ---- */

/* What the log answers, and what becomes of it. */
static void op_happen(struct small *op, struct small_log *log)
{
    switch (op->f) {
        case READ:
            op->log = *log;
            break;
        case SEND:
            op->seq = (uint8_t)log_send(log, op->key);
            break;
        case TRY:
            if (log->length != op->length && op->outcome == OP_OK) op->outcome = OP_FAIL;
            if (log->length == op->length) op->seq = (uint8_t)log_send(log, op->key);
            break;
        default:
            op->seq = log->length;
            op->key = log->keys[log->length];
    }
}

static void op_random(struct small *op, unsigned i)
{
    static const uint8_t fs[] = {SEND, SEND, SEND, TRY, READ, SEE};
    op->f = fs[pick(ARRAY_COUNT(fs))];
    op->key = (uint8_t)(op->f == TRY ? KEYS + 1 + i : 1 + pick(KEYS));
    op->length = (uint8_t)pick(4);
    op->begins = (int8_t)pick(TIMES);
    op->ends = (int8_t)(op->begins + (op->f == SEE ? 0 : (int)pick(8)));
    op->outcome = OP_OK;
    if (op->f <= TRY && pick(3) == 0) op->outcome = OP_INFO;
    if (op->f == SEND && pick(6) == 0) op->outcome = OP_FAIL;
}

/* Operations with random times and true answers, as of a random moment within each. */
static void world_make(struct world *w)
{
    unsigned at[OPS_MAX];
    memset(w, 0, sizeof(*w));
    w->count = 1 + pick(OPS_MAX);
    for (unsigned i = 0; i < w->count; i++) {
        struct small *op = &w->ops[i];
        op_random(op, i);
        unsigned most = op->outcome == OP_INFO ? TIMES : (unsigned)(op->ends - op->begins);
        at[i] = FINE * ((unsigned)op->begins + pick(most + 1)) + pick(FINE);
    }
    for (unsigned now = 0; now < FINE * 3 * TIMES; now++)
        for (unsigned i = 0; i < w->count; i++) {
            struct small *op = &w->ops[i];
            if (at[i] != now || op->outcome == OP_FAIL) continue;
            if (op->outcome == OP_OK || pick(2) == 0) op_happen(op, &w->log);
        }
}

static void log_spoil(struct small_log *log)
{
    unsigned a = 1 + pick(LOG_MAX), b = 1 + pick(LOG_MAX);
    uint8_t key = log->keys[a];
    if (pick(2) == 0 && log->length > 0) {
        log->length--;
    } else if (a <= log->length && b <= log->length) {
        log->keys[a] = log->keys[b];
        log->keys[b] = key;
    }
}

/* One answer becomes another. It may still be right. */
static void world_spoil(struct world *w)
{
    struct small *op = &w->ops[pick(w->count)];
    switch (pick(4)) {
        case 0:
            log_spoil(&w->log);
            break;
        case 1:
            op->ends = op->begins;
            break;
        case 2:
            if (op->f <= TRY) op->outcome = op->outcome == OP_FAIL ? OP_INFO : OP_FAIL;
            break;
        default:
            if (op->f == READ)
                log_spoil(&op->log);
            else if (op->f == TRY)
                op->length = (uint8_t)pick(4);
            else
                op->seq = (uint8_t)(1 + pick(LOG_MAX));
    }
}

/* ---- the search ---- */

/* Refusals tell something too: a log that is not as long as was asked. */
static bool is_answered(const struct small *op)
{
    return op->outcome == OP_OK || (op->f == TRY && op->outcome == OP_FAIL);
}

static bool may_be_next(const struct world *w, unsigned left, unsigned i)
{
    for (unsigned k = 0; k < w->count; k++)
        if ((left >> k & 1) != 0 && is_answered(&w->ops[k]) && w->ops[k].ends < w->ops[i].begins)
            return false;
    return true;
}

/* Whether the answer can be that of a log, which becomes what it is afterwards. */
static bool answer_fits(const struct small *op, struct small_log *log)
{
    if (op->f == READ) return log_equal(log, &op->log);
    if (op->f == SEE) return log->length >= op->seq && log->keys[op->seq] == op->key;
    if (op->f == TRY && op->outcome == OP_FAIL) return log->length != op->length;
    if (op->f == TRY && log->length != op->length) return false;
    return log_send(log, op->key) == op->seq || op->outcome != OP_OK;
}

/* Whether the operations that are left can follow on a log. Those of unknown outcome may never
 * happen, and end after everything. */
static bool search(const struct world *w, unsigned left, const struct small_log *log)
{
    bool done = true;
    for (unsigned i = 0; i < w->count; i++)
        if ((left >> i & 1) != 0 && is_answered(&w->ops[i])) done = false;
    if (done && log_equal(log, &w->log)) return true;
    for (unsigned i = 0; i < w->count; i++) {
        const struct small *op = &w->ops[i];
        struct small_log next = *log;
        if ((left >> i & 1) == 0 || (op->f == SEND && op->outcome == OP_FAIL)) continue;
        if (!may_be_next(w, left, i) || !answer_fits(op, &next)) continue;
        if (search(w, left & ~(1u << i), &next)) return true;
    }
    return false;
}

/* ---- the sweep ---- */

static void log_entries(const struct small_log *log, struct entry *entries)
{
    for (unsigned i = 0; i < log->length; i++)
        entries[i] = (struct entry){log->keys[i + 1], 100u + log->keys[i + 1], 0, 0};
}

static void record_read(struct history *h, struct op op, const struct small *small)
{
    struct entry entries[LOG_MAX];
    op.f = OP_HIST;
    op.hist.from = 1;
    history_invoke(h, &op);
    log_entries(&small->log, entries);
    op.outcome = OP_OK;
    op.hist.entries = entries;
    op.hist.entries_count = small->log.length;
    op.hist.first = small->log.length > 0;
    op.hist.head = small->log.length;
    history_done(h, &op);
}

static void record_send(struct history *h, struct op op, const struct small *small)
{
    struct entry entry = {small->key, 100u + small->key, 0, 0};
    op.f = OP_SEND;
    op.send = (struct op_send){.entries = &entry, .entries_count = 1, .if_last = UNSAID};
    if (small->f == TRY) op.send.if_last = small->length;
    if (small->f == TRY && small->outcome == OP_FAIL) op.why = WHY_MISMATCH;
    history_invoke(h, &op);
    op.outcome = small->outcome;
    op.send.seq = small->seq;
    history_done(h, &op);
}

static void record(struct history *h, name_t log, const struct small *small)
{
    struct op op = {.log = log, .invoked_ns = small->begins, .done_ns = small->ends};
    if (small->f == READ)
        record_read(h, op, small);
    else if (small->f != SEE)
        record_send(h, op, small);
    else if (small->seq > 0)
        history_push(h, &(struct push){.time_ns = small->begins,
                                       .log = log,
                                       .seq = small->seq,
                                       .entry = {small->key, 100u + small->key, 0, 0}});
}

static bool sweep(const struct world *w, bool tell)
{
    struct history *h;
    struct entry entries[LOG_MAX];
    cr_assert_eq(history_create(NULL, &h), 0);
    name_t log = history_word(h, "log");
    for (unsigned i = 0; i < w->count; i++)
        record(h, log, &w->ops[i]);
    log_entries(&w->log, entries);
    history_final(h,
                  &(struct final){3 * TIMES, log, 0, 0, 1, w->log.length, entries, w->log.length});
    struct verdict *verdict = check_history(h);
    bool held = true;
    for (int i = 0; i < CHECK_COUNT; i++)
        if (i != CHECK_ENOUGH && verdict->checks[i].found > 0) held = false;
    if (tell) verdict_print(verdict, stderr);
    verdict_free(verdict);
    cr_assert_eq(history_close(h), 0);
    return held;
}

TestSuite(check_search, .timeout = 3000);

Test(check_search, the_sweep_finds_what_an_exhaustive_search_finds)
{
    const char *text = getenv("PARLEY_SEARCH_RUNS");
    unsigned long runs = text == NULL ? RUNS : strtoul(text, NULL, 10), linearizable = 0;
    for (unsigned long run = 1; run <= runs; run++) {
        struct world w;
        chance = (struct splitmix){run};
        world_make(&w);
        unsigned spoilt = pick(4);
        for (unsigned i = 0; i < spoilt; i++)
            world_spoil(&w);
        bool fine = search(&w, (1u << w.count) - 1, &(struct small_log){0});
        linearizable += fine;
        cr_expect(fine || spoilt > 0, "run %lu: a true history is not linearizable", run);
        if (sweep(&w, false) == fine) continue;
        (void)sweep(&w, true);
        cr_assert_fail("run %lu: the search says %s", run, fine ? "linearizable" : "not");
    }
    cr_expect(linearizable > runs / 4 && linearizable < runs * 3 / 4, "%lu of %lu are linearizable",
              linearizable, runs);
}
