/* jepsen/check/check_shared.c -- checks the consumers of one stream that instances share.
 *
 * - A page skips nothing: some instance has tried to commit the record before it.
 * - A page repeats nothing whose commit was acknowledged before the page was requested.
 * - Commits are fenced: once a later request has received records of the stream, the earlier page's
 *   lease is superseded. Only a retry of an earlier commit may still succeed. */
#include "jepsen/check/finding.h"
#include "jepsen/check/sweep.h"

struct sharing {
    struct verdict *verdict;
    const struct book *book;
    name_t consumer;
    uint64_t attempted;     /* The highest position of any commit so far. */
    struct sweep committed; /* The highest acknowledged position. */
    struct sweep delivered; /* The latest start time of a request that has received records. */
    struct map pages;       /* Maps a page to the time of its arrival, plus 1. */
    struct map timely;      /* Maps a page to its highest commit from before it was superseded. */
};

static bool is_own(const struct sharing *s, const struct op *op, enum op_f f)
{
    return op->f == f && op->shared.consumer == s->consumer;
}

/* Whether a commit of `seq` or more began before operation `i` ended. */
static bool was_attempted(const struct sharing *s, size_t i, uint64_t seq)
{
    int64_t until_ns = book_op(s->book, i)->done_ns;
    bool attempted = s->attempted >= seq;
    while (!attempted && ++i < s->book->ops_count && book_op(s->book, i)->invoked_ns <= until_ns) {
        const struct op *op = book_op(s->book, i);
        attempted = is_own(s, op, OP_COMMIT) && op->shared.last >= seq;
    }
    return attempted;
}

static void check_page(struct sharing *s, size_t i)
{
    const struct op *op = book_op(s->book, i);
    const char *name = history_text(s->book->h, s->consumer);
    if (op->outcome != OP_OK || op->shared.first == 0) return;
    uint64_t committed = sweep_floor(&s->committed, op->invoked_ns);
    struct witness both[2] = {witness_op(s->book->h, op), s->committed.witness};
    judged(s->verdict, CHECK_SHARED, 1);
    if (!was_attempted(s, i, op->shared.first - 1))
        found(s->verdict, CHECK_SHARED, op->log, op->done_ns, both, 1,
              "consumer %s skipped record %lu", name, op->shared.first - 1);
    if (op->shared.first <= committed)
        found(s->verdict, CHECK_SHARED, op->log, op->done_ns, both, 2,
              "consumer %s got record %lu after committing it", name, op->shared.first);
    map_put(&s->pages, op->shared.page, (uint64_t)op->done_ns + 1);
    sweep_done(&s->delivered, op->done_ns, (uint64_t)op->invoked_ns, both[0]);
}

static void check_commit(struct sharing *s, const struct op *op)
{
    uint64_t arrived = map_get(&s->pages, op->shared.page), last = op->shared.last;
    bool superseded = arrived != 0 && sweep_floor(&s->delivered, op->invoked_ns) >= arrived;
    bool is_retry = map_get(&s->timely, op->shared.page) >= last;
    struct witness both[2] = {witness_op(s->book->h, op), s->delivered.witness};
    judged(s->verdict, CHECK_SHARED, 1);
    if (last > s->attempted) s->attempted = last;
    if (!superseded && !is_retry) map_put(&s->timely, op->shared.page, last);
    if (op->outcome != OP_OK) return;
    sweep_done(&s->committed, op->done_ns, last, both[0]);
    if (superseded && !is_retry)
        found(s->verdict, CHECK_SHARED, op->log, op->done_ns, both, 2,
              "consumer %s committed record %lu under a superseded lease",
              history_text(s->book->h, s->consumer), last);
}

static void check_consumer(struct verdict *verdict, const struct book *book, name_t consumer)
{
    struct sharing s = {.verdict = verdict, .book = book, .consumer = consumer};
    for (size_t i = 0; i < book->ops_count; i++) {
        if (is_own(&s, book_op(book, i), OP_CONSUME)) check_page(&s, i);
        if (is_own(&s, book_op(book, i), OP_COMMIT)) check_commit(&s, book_op(book, i));
    }
    sweep_free(&s.committed);
    sweep_free(&s.delivered);
    map_free(&s.pages);
    map_free(&s.timely);
}

void check_shared(struct verdict *verdict, const struct book *book)
{
    struct map checked = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_CONSUME || map_get(&checked, op->shared.consumer) != 0) continue;
        map_put(&checked, op->shared.consumer, 1);
        check_consumer(verdict, book, op->shared.consumer);
    }
    map_free(&checked);
}
