/* jepsen/check/check_records.c -- dense, time, same, kept, honest: what was told of single records
 * is held against the log as it was found after the run. */
#include "jepsen/check/finding.h"

/* Who was first told something else of a record, for a contradiction between two that were told. */
static unsigned teller(const struct book *book, const struct fact *fact, struct witness *witness)
{
    if (fact->known != SEEN) return 0;
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        uint64_t first = op->f == OP_SEND ? op->send.seq : op->f == OP_HIST ? op->hist.first : 0;
        uint32_t count = op->f == OP_SEND ? op->send.entries_count : op->hist.entries_count;
        if (op->outcome != OP_OK || first == 0 || fact->seq - first >= count) continue;
        *witness = witness_op(book->h, op);
        return 1;
    }
    for (size_t i = 0; i < book->pushes_count; i++) {
        const struct push *push = book_push(book, i);
        if (push->what != PUSH_RECORD || push->seq != fact->seq) continue;
        *witness = witness_push(book->h, push);
        return 1;
    }
    return 0;
}

/* ---- dense: the readings after the run ---- */

static void final_check(struct verdict *v, const struct book *book, const struct final *final)
{
    const char *node = final->node == 0 ? "the cluster" : history_text(book->h, final->node);
    for (uint32_t k = 0; k < final->entries_count; k++) {
        uint64_t seq = final->first + k;
        const struct fact *fact = book_fact(book, seq);
        bool erased = final->entries[k].hash == 0;
        if (fact == NULL) continue;
        if (!entry_agrees(&fact->entry, &final->entries[k]))
            found(v, CHECK_DENSE, book->log, final->time_ns, NULL, 0,
                  "record %lu has key %lu on %s, but key %lu elsewhere", seq, final->entries[k].key,
                  node, fact->entry.key);
        else if ((fact->entry.hash == 0) != erased)
            found(v, CHECK_DENSE, book->log, final->time_ns, NULL, 0,
                  "record %lu %s erased on %s, but %s elsewhere", seq, erased ? "is" : "is not",
                  node, erased ? "is not" : "is");
    }
    judged(v, CHECK_DENSE, final->entries_count);
}

static void dense(struct verdict *v, const struct book *book)
{
    for (size_t i = 0; i < book->finals_count; i++) {
        const struct final *final = &book->h->finals[book->finals[i]];
        if (final->why == WHY_NONE) final_check(v, book, final);
    }
    if (!book->complete) return;
    for (uint64_t seq = book->first; seq <= book->head; seq++) {
        const struct fact *fact = book_fact(book, seq);
        if (fact != NULL && fact->known == FOUND) continue;
        found(v, CHECK_DENSE, book->log, book->read_ns, NULL, 0,
              "gap: record %lu is missing from a log with records %lu to %lu", seq, book->first,
              book->head);
        break; /* One hole is told; it may be a million records wide. */
    }
}

/* ---- time: clocks jump, time stamps do not ---- */

static void times(struct verdict *v, const struct book *book)
{
    uint64_t before = 0, last = 0; /* Of the records that have one, the latest, and its seq. */
    for (uint64_t seq = book->first; book->complete && seq <= book->head; seq++) {
        const struct fact *fact = book_fact(book, seq);
        if (fact == NULL) return; /* A hole: see above. */
        uint64_t now = fact->entry.time_ms;
        if (now == 0) continue;
        judged(v, CHECK_TIME, last != 0);
        if (now < before)
            found(v, CHECK_TIME, book->log, book->read_ns, NULL, 0,
                  "time went backward: record %lu has timestamp %lu ms, but the earlier record %lu "
                  "has %lu ms",
                  seq, now, last, before);
        before = now;
        last = seq;
    }
}

/* ---- same: every record that somebody was shown ---- */

struct showing {
    struct verdict *verdict;
    const struct book *book;
    struct map told; /* Seqs that a contradiction was told of: many may have seen it. */
};

static void shown(struct showing *s, uint64_t seq, const struct entry *entry, int64_t time_ns,
                  struct witness who)
{
    const struct fact *fact = book_fact(s->book, seq);
    struct witness both[2] = {who};
    bool beyond = fact == NULL || (fact->known != FOUND && book_covers(s->book, seq, time_ns));
    if (!beyond && entry_agrees(&fact->entry, entry)) return;
    if (map_get(&s->told, seq) != 0) {
        found_again(s->verdict, CHECK_SAME);
        return;
    }
    map_put(&s->told, seq, 1);
    if (beyond)
        found(s->verdict, CHECK_SAME, s->book->log, time_ns, both, 1,
              "a client saw record %lu (key %lu), but the log ends at %lu", seq, entry->key,
              s->book->head);
    else
        found(s->verdict, CHECK_SAME, s->book->log, time_ns, both,
              1 + teller(s->book, fact, &both[1]),
              "a client saw record %lu with key %lu hash %u, but the log has key %lu hash %u", seq,
              entry->key, entry->hash, fact->entry.key, fact->entry.hash);
}

/* The time of a record that the reader may see, as it was found; 0: not known. */
static uint64_t time_shown(const struct book *book, name_t user, uint64_t seq)
{
    const struct fact *fact = book_fact(book, seq);
    if (fact == NULL || fact->known != FOUND) return 0;
    return book->open || book_member(book, user, seq) != MEMBER_NO ? fact->entry.time_ms : 0;
}

/* A page by time begins with the first record that is late enough. */
static void page_since(struct verdict *v, const struct book *book, const struct op *op)
{
    const struct op_hist *hist = &op->hist;
    struct witness who = witness_op(book->h, op);
    uint64_t before = hist->head == UNSAID ? 0 : hist->head;
    uint64_t first_ms = 0;
    if (hist->entries_count > 0) {
        before = hist->first - 1;
        first_ms = hist->entries[0].time_ms;
    }
    if (first_ms != 0 && first_ms < hist->since_ms)
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read of records since %lu ms began with record %lu, whose timestamp is %lu ms",
              hist->since_ms, hist->first, first_ms);
    if (time_shown(book, op->user, before) >= hist->since_ms)
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read of records since %lu ms omitted record %lu", hist->since_ms, before);
}

/* The reader may see the record: it is there, and they did not leave since. */
static bool may_see(const struct book *book, const struct op *op, uint64_t seq)
{
    if (seq < book->first || op->hist.head == UNSAID || seq > op->hist.head) return false;
    return op->user == 0 || book->open ||
           (book_member(book, op->user, seq) == MEMBER_YES &&
            book_member_from(book, op->user, false, seq) > op->hist.head);
}

/* A page has the record that it is to be around, or to end with, and none behind the last one that
 * was wanted. */
static void page_bounds(struct verdict *v, const struct book *book, const struct op *op)
{
    const struct op_hist *hist = &op->hist;
    uint64_t end = hist->first + hist->entries_count, must = hist->around;
    struct witness who = witness_op(book->h, op);
    if (hist->back) must = hist->to != 0 && hist->to < hist->head ? hist->to : hist->head;
    if (must != 0 && may_see(book, op, must) && (must < hist->first || must >= end))
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read %s record %lu omitted that record", hist->back ? "backward from" : "around",
              must);
    if (hist->to != 0 && end > hist->to + 1)
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read up to record %lu returned record %lu", hist->to, end - 1);
}

/* A page has no hole at its beginning, and does not go beyond what the log was said to hold. */
static void page(struct verdict *v, const struct book *book, const struct op *op)
{
    const struct op_hist *hist = &op->hist;
    uint64_t last = hist->first + hist->entries_count - 1;
    struct witness who = witness_op(book->h, op);
    if (hist->since_ms != 0) page_since(v, book, op);
    page_bounds(v, book, op);
    if (hist->entries_count == 0) {
        bool wanted = hist->from != 0 && (hist->to == 0 || hist->from <= hist->to);
        if (wanted && hist->head != UNSAID && hist->from <= hist->head)
            found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
                  "a read from record %lu returned nothing, but the log had %lu records",
                  hist->from, hist->head);
        return;
    }
    if (hist->from != 0 && !book_may_begin(book, op->user, hist->from, hist->first))
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read from record %lu began with record %lu", hist->from, hist->first);
    if (hist->head != UNSAID && last > hist->head)
        found(v, CHECK_SAME, book->log, op->done_ns, &who, 1,
              "a read returned record %lu, but reported a log length of %lu", last, hist->head);
}

static void same(struct verdict *v, const struct book *book)
{
    struct showing s = {v, book, {0}};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_HIST || op->outcome != OP_OK) continue;
        judged(v, CHECK_SAME, op->hist.entries_count);
        page(v, book, op);
        for (uint32_t k = 0; k < op->hist.entries_count; k++)
            shown(&s, op->hist.first + k, &op->hist.entries[k], op->done_ns,
                  witness_op(book->h, op));
    }
    for (size_t i = 0; i < book->pushes_count; i++) {
        const struct push *push = book_push(book, i);
        if (push->what != PUSH_RECORD) continue;
        judged(v, CHECK_SAME, 1);
        shown(&s, push->seq, &push->entry, push->time_ns, witness_push(book->h, push));
    }
    map_free(&s.told);
}

/* ---- same: what was erased is shown to nobody who asks later ---- */

/* done: seq -> place in h->ops of the erasure that was acknowledged, + 1. shown: who was shown it,
 * if it was in answer to an operation. */
static void unerased(struct verdict *v, const struct book *book, const struct map *done,
                     uint64_t first, const struct entry *entries, uint32_t count, int64_t from_ns,
                     const struct op *shown)
{
    for (uint32_t k = 0; k < count && done->count > 0; k++) {
        uint64_t place = map_get(done, first + k);
        if (place == 0 || entries[k].hash == 0) continue;
        const struct op *erasure = &book->h->ops[place - 1];
        struct witness both[2] = {witness_op(book->h, erasure)};
        if (shown != NULL) both[1] = witness_op(book->h, shown);
        if (from_ns > erasure->done_ns)
            found(v, CHECK_SAME, book->log, from_ns, both, 1 + (shown != NULL),
                  "a client saw record %lu after it was erased", first + k);
    }
}

static void erasures(struct verdict *v, const struct book *book)
{
    struct map done = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->outcome != OP_OK) continue;
        if (op->f == OP_ERASE && map_get(&done, op->erase.seq) == 0)
            map_put(&done, op->erase.seq, (uint64_t)book->ops[i] + 1);
        if (op->f == OP_HIST)
            unerased(v, book, &done, op->hist.first, op->hist.entries, op->hist.entries_count,
                     op->invoked_ns, op);
    }
    judged(v, CHECK_SAME, done.count);
    for (size_t i = 0; i < book->finals_count; i++) {
        const struct final *final = &book->h->finals[book->finals[i]];
        unerased(v, book, &done, final->first, final->entries, final->entries_count, final->time_ns,
                 NULL);
    }
    map_free(&done);
}

/* ---- kept and honest: every send that was answered ---- */

static void acknowledged(struct verdict *v, const struct book *book, const struct op *op,
                         uint32_t k)
{
    const struct entry *entry = &op->send.entries[k];
    uint64_t seq = book_seq(book, entry->key), told = op->send.seq + k;
    struct witness both[2] = {witness_op(book->h, op)};
    judged(v, CHECK_KEPT, book->complete);
    const struct fact *fact = book_fact(book, told);
    if (seq != 0 && seq != told)
        found(v, CHECK_KEPT, book->log, op->done_ns, both, 1,
              "key %lu was acknowledged as record %lu, but is stored as record %lu", entry->key,
              told, seq);
    else if (fact != NULL && !entry_agrees(&fact->entry, entry))
        found(v, CHECK_KEPT, book->log, op->done_ns, both, 1 + teller(book, fact, &both[1]),
              "key %lu was acknowledged as record %lu, but that record has key %lu", entry->key,
              told, fact->entry.key);
    else if ((fact == NULL || fact->known != FOUND) && book_covers(book, told, op->done_ns))
        found(v, CHECK_KEPT, book->log, op->done_ns, both, 1,
              "lost write: key %lu was acknowledged as record %lu, but is not in the log (%lu to "
              "%lu)",
              entry->key, told, book->first, book->head);
}

/* The refusal is the outcome of its number, which gets no other. */
static bool uses_number(const struct op *op)
{
    return op->send.n != 0 && (op->why == WHY_DENIED || op->why == WHY_MISMATCH ||
                               op->why == WHY_REUSED || op->why == WHY_OTHER);
}

/* Refused, for sure and for ever: only another attempt can have put it there, and none if the
 * number was used up. done: key -> place in h->ops of who was told first that it is there, + 1. */
static void refused(struct verdict *v, const struct book *book, const struct op *op,
                    const struct map *done)
{
    const struct entry *entry = &op->send.entries[0];
    uint64_t seq = book_seq(book, entry->key), told = map_get(done, entry->key);
    struct witness both[2] = {witness_op(book->h, op), {false, (uint32_t)(told - 1)}};
    judged(v, CHECK_HONEST, 1);
    if (seq != 0 && (uses_number(op) || book_first(book, entry->key) == NULL))
        found(v, CHECK_HONEST, book->log, op->done_ns, both, 1 + (told != 0),
              "the send of key %lu definitely failed, but it is stored as record %lu", entry->key,
              seq);
    else if (told != 0 && op->why == WHY_GAP && book->h->ops[told - 1].done_ns < op->invoked_ns)
        found(v, CHECK_HONEST, book->log, op->done_ns, both, 2,
              "send number %lu was rejected as a gap, but had already been acknowledged",
              op->send.n);
}

static void answered(struct verdict *v, const struct book *book)
{
    struct map done = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_SEND) continue;
        /* A duplicate too old for details says no more than that the number was used. */
        bool kept = op->outcome == OP_OK && op->send.seq != 0;
        for (uint32_t k = 0; kept && k < op->send.entries_count; k++)
            acknowledged(v, book, op, k);
        if (op->outcome == OP_OK && map_get(&done, op->send.entries[0].key) == 0)
            map_put(&done, op->send.entries[0].key, (uint64_t)book->ops[i] + 1);
        if (op->outcome == OP_FAIL) refused(v, book, op, &done);
    }
    map_free(&done);
}

void check_records(struct verdict *verdict, const struct book *book)
{
    dense(verdict, book);
    times(verdict, book);
    same(verdict, book);
    erasures(verdict, book);
    answered(verdict, book);
}
