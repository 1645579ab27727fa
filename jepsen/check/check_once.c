/* jepsen/check/check_once.c -- once, whole: what a producer numbered, and what it sent together.
 *
 * That nothing is doubled is proved by who had no answer, sent again, and was told that it is done;
 * so these are counted. Who repeats what was acknowledged proves little. */
#include <stdlib.h>

#include "jepsen/check/finding.h"

/* ---- a key stands once ---- */

static void keys(struct verdict *v, const struct book *book)
{
    for (size_t i = 0; i < book->facts_count; i++) {
        const struct fact *fact = &book->facts[i];
        uint64_t first = book_seq(book, fact->entry.key);
        const struct op *op = book_first(book, fact->entry.key);
        if (fact->entry.key == 0 || first == fact->seq) continue;
        /* What was told beside what was found is the matter of check_records.c. */
        if (fact->known == SEEN && book_fact(book, first)->known != SEEN) continue;
        struct witness witness = op == NULL ? (struct witness){0} : witness_op(book->h, op);
        found(v, CHECK_ONCE, book->log, op == NULL ? -1 : op->invoked_ns, &witness, op != NULL,
              "duplicate write: key %lu is stored as both record %lu and record %lu",
              fact->entry.key, first, fact->seq);
    }
    judged(v, CHECK_ONCE, book->facts_count);
}

/* ---- a producer's records stand in the order of their numbers ---- */

struct numbered {
    name_t producer;
    uint32_t op; /* In h->ops: the first attempt. */
    uint64_t n, seq;
};

static int by_number(const void *a, const void *b)
{
    const struct numbered *x = a, *y = b;
    if (x->producer != y->producer) return x->producer < y->producer ? -1 : 1;
    if (x->n != y->n) return x->n < y->n ? -1 : 1;
    return x->seq < y->seq ? -1 : x->seq > y->seq;
}

/* What stands in the log, by the first attempt to send it. */
static size_t numbers(const struct book *book, struct numbered *list)
{
    size_t count = 0;
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_SEND || op->send.producer == 0 || op->send.n == 0) continue;
        uint64_t key = op->send.entries[0].key, seq = book_seq(book, key);
        if (seq == 0 || book_first(book, key) != op) continue;
        list[count++] = (struct numbered){op->send.producer, book->ops[i], op->send.n, seq};
    }
    return count;
}

static void producers(struct verdict *v, const struct book *book)
{
    struct numbered *list = mem_alloc(book->ops_count * sizeof(*list));
    size_t count = numbers(book, list);
    if (count > 0) qsort(list, count, sizeof(*list), by_number);
    for (size_t i = 1; i < count; i++) {
        const struct numbered *a = &list[i - 1], *b = &list[i];
        struct witness both[2] = {{false, a->op}, {false, b->op}};
        if (a->producer != b->producer || (a->n < b->n && a->seq < b->seq)) continue;
        const char *producer = history_text(book->h, a->producer);
        int64_t at = book->h->ops[b->op].invoked_ns;
        if (a->n == b->n)
            found(v, CHECK_ONCE, book->log, at, both, 2,
                  "send number %lu of %s is stored as record %lu, and with different content as "
                  "record %lu",
                  a->n, producer, a->seq, b->seq);
        else
            found(v, CHECK_ONCE, book->log, at, both, 2,
                  "reordered writes: send number %lu of %s is record %lu, but number %lu is record "
                  "%lu",
                  a->n, producer, a->seq, b->n, b->seq);
    }
    free(list);
}

/* Each message counts once: who sends it again later knows that it is done. */
static void retries(struct verdict *v, const struct book *book)
{
    struct map answered = {0}; /* Keys whose first attempt was not. */
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_SEND || op->outcome != OP_OK) continue;
        uint64_t key = op->send.entries[0].key;
        if (book_first(book, key)->outcome == OP_OK || map_get(&answered, key) != 0) continue;
        map_put(&answered, key, 1);
        v->retries += op->send.dup;
    }
    map_free(&answered);
}

/* ---- sent together ---- */

/* Fills inside: length -> place of the send that such a length would cut in two, + 1. */
static void together(struct verdict *v, const struct book *book, const struct op *op,
                     struct map *inside)
{
    const struct op_send *send = &op->send;
    uint64_t first = 0;
    uint32_t there = 0;
    bool apart = false;
    for (uint32_t k = 0; k < send->entries_count; k++) {
        uint64_t seq = book_seq(book, send->entries[k].key);
        if (seq == 0) continue;
        if (there++ == 0) first = seq - k;
        if (seq != first + k) apart = true;
    }
    judged(v, CHECK_WHOLE, 1);
    if (there == 0) return;
    for (uint32_t k = 0; k + 1 < send->entries_count; k++)
        map_put(inside, first + k, (uint64_t)(op - book->h->ops) + 1);
    if ((there == send->entries_count && !apart) || !book_covers(book, first, op->invoked_ns))
        return;
    found(v, CHECK_WHOLE, book->log, op->invoked_ns, (struct witness[]){witness_op(book->h, op)}, 1,
          "a batch of %u records, starting with key %lu, was not atomic: %s", send->entries_count,
          send->entries[0].key,
          apart ? "its records are not consecutive" : "only some of its records are in the log");
}

static void whole(struct verdict *v, const struct book *book)
{
    struct map inside = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f == OP_SEND && op->outcome != OP_FAIL && op->send.entries_count > 1)
            together(v, book, op, &inside);
    }
    for (size_t i = 0; inside.count > 0 && i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_HIST || op->outcome != OP_OK || op->hist.head == UNSAID) continue;
        uint64_t cut = map_get(&inside, op->hist.head);
        struct witness both[2] = {witness_op(book->h, op), {false, (uint32_t)(cut - 1)}};
        if (cut != 0)
            found(v, CHECK_WHOLE, book->log, op->done_ns, both, 2,
                  "fractured read: a read saw %lu records, which includes only part of a batch",
                  op->hist.head);
    }
    map_free(&inside);
}

void check_once(struct verdict *verdict, const struct book *book)
{
    keys(verdict, book);
    producers(verdict, book);
    retries(verdict, book);
    whole(verdict, book);
}
