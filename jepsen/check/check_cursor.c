/* jepsen/check/check_cursor.c -- cursor: a value that only grows, and only to where it was put.
 *
 * A cursor is the largest of all values it was raised to. What an operation was told orders it by
 * real time as in jepsen/check/sweep.h, with the value in the place of the length. And each value
 * that was told has a cause: an attempt to raise to it, a message of the user's own (which raises
 * their marks to it), or their joining; the earliest one must have begun before the value was told,
 * and before any larger one was known. Causes are not told apart by cursor, since one mark may
 * raise another ("read" raises "recv"). */
#include <stdlib.h>

#include "jepsen/check/finding.h"
#include "jepsen/check/sweep.h"

/* The operations of one user on a log that concern cursors, by time. */
struct owner {
    struct verdict *verdict;
    const struct book *book;
    const struct op **ops;
    size_t ops_count;
    struct map causes; /* Value -> place in ops of the earliest attempt, + 1. */
    uint64_t *floors;  /* Beside ops: where the cursor was known to be when each began. */
};

static bool is_mark(const struct op *op)
{
    return op->f == OP_MARK || op->f == OP_MARKS;
}

/* The value an operation may raise its user's cursors to; 0: none. */
static uint64_t raises(const struct book *book, const struct op *op)
{
    if (op->outcome == OP_FAIL) return 0;
    if (op->f == OP_MARK) return op->mark.value;
    if (op->f != OP_SEND) return 0;
    uint64_t seq = book_seq(book, op->send.entries[0].key);
    return seq == 0 ? 0 : seq + op->send.entries_count - 1;
}

static void causes(struct owner *o)
{
    for (size_t i = 0; i < o->ops_count; i++) {
        uint64_t value = raises(o->book, o->ops[i]);
        if (value != 0 && map_get(&o->causes, value) == 0) map_put(&o->causes, value, i + 1);
    }
}

/* Whether something put the cursor at the value that op was told: it began before op ended, and
 * before anything larger was known. */
static bool caused(const struct owner *o, const struct op *op, uint64_t value)
{
    uint64_t cause = map_get(&o->causes, value);
    /* When they joined, and where messages without an outcome stand, only the whole log tells. */
    if (value == 0 || !o->book->complete) return true;
    if (cause != 0 && o->ops[cause - 1]->invoked_ns <= op->done_ns && o->floors[cause - 1] <= value)
        return true;
    return op->user != 0 && book_member(o->book, op->user, value) == MEMBER_YES &&
           book_member(o->book, op->user, value - 1) == MEMBER_NO;
}

/* What an operation says of the cursor when it happened: between least and most. False: nothing. */
static bool says(const struct owner *o, const struct op *op, name_t cursor, uint64_t *least,
                 uint64_t *most)
{
    if (op->outcome != OP_OK) return false;
    *most = UINT64_MAX;
    if (op->f == OP_SEND) {
        *least = raises(o->book, op);
        return *least != 0;
    }
    if (op->mark.cursor != cursor) return false;
    if (op->mark.result != UNSAID)
        *least = *most = op->mark.result;
    else if (op->f == OP_MARK)
        *least = op->mark.value;
    else
        return false;
    return true;
}

/* All of it fits into one order of growing values. */
static void ordered(struct owner *o, name_t cursor)
{
    struct sweep sweep = {0};
    const struct history *h = o->book->h;
    for (size_t i = 0; i < o->ops_count; i++) {
        const struct op *op = o->ops[i];
        uint64_t least, most, floor = o->floors[i] = sweep_floor(&sweep, op->invoked_ns);
        struct witness both[2] = {witness_op(h, op), sweep.witness};
        if (!says(o, op, cursor, &least, &most)) continue;
        judged(o->verdict, CHECK_CURSOR, 1);
        if (op->f == OP_MARK && op->mark.value > most)
            found(o->verdict, CHECK_CURSOR, o->book->log, op->done_ns, both, 1,
                  "cursor %s was advanced to %lu, but the response says %lu",
                  history_text(h, cursor), op->mark.value, most);
        else if (floor > most)
            found(o->verdict, CHECK_CURSOR, o->book->log, op->done_ns, both, 2,
                  "cursor %s moved backward: it was %lu after it had reached %lu",
                  history_text(h, cursor), most, floor);
        else
            sweep_done(&sweep, op->done_ns, least > floor ? least : floor, both[0]);
    }
    sweep_free(&sweep);
}

static void cursor_check(struct owner *o, name_t cursor)
{
    ordered(o, cursor);
    for (size_t i = 0; i < o->ops_count; i++) {
        const struct op *op = o->ops[i];
        uint64_t least, most;
        struct witness witness = witness_op(o->book->h, op);
        if (!says(o, op, cursor, &least, &most) || most == UINT64_MAX || caused(o, op, most))
            continue;
        found(o->verdict, CHECK_CURSOR, o->book->log, op->done_ns, &witness, 1,
              "cursor %s was at %lu, a position that no client set",
              history_text(o->book->h, cursor), most);
    }
}

static void owner_check(struct owner *o)
{
    struct map cursors = {0}; /* Those that were looked at. */
    o->floors = mem_alloc(o->ops_count * sizeof(*o->floors));
    causes(o);
    for (size_t i = 0; i < o->ops_count; i++) {
        if (!is_mark(o->ops[i]) || map_get(&cursors, o->ops[i]->mark.cursor) != 0) continue;
        map_put(&cursors, o->ops[i]->mark.cursor, 1);
        cursor_check(o, o->ops[i]->mark.cursor);
    }
    map_free(&cursors);
    map_free(&o->causes);
    free(o->floors);
}

static int by_user(const void *a, const void *b)
{
    const struct op *x = *(const struct op *const *)a, *y = *(const struct op *const *)b;
    if (x->user != y->user) return x->user < y->user ? -1 : 1;
    if (x->invoked_ns != y->invoked_ns) return x->invoked_ns < y->invoked_ns ? -1 : 1;
    return x < y ? -1 : 1;
}

void check_cursor(struct verdict *verdict, const struct book *book)
{
    size_t count = 0, marks = 0;
    const struct op **ops = mem_alloc(book->ops_count * sizeof(*ops));
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        marks += is_mark(op);
        /* In the log store itself nobody's cursors go with what they send. */
        if (is_mark(op) || (op->f == OP_SEND && op->user != 0)) ops[count++] = op;
    }
    if (marks > 0) qsort(ops, count, sizeof(*ops), by_user);
    for (size_t i = 0, next; marks > 0 && i < count; i = next) {
        for (next = i + 1; next < count && ops[next]->user == ops[i]->user; next++)
            continue;
        struct owner owner = {verdict, book, ops + i, next - i, {0}, NULL};
        owner_check(&owner);
    }
    free(ops);
}
