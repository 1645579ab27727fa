/* log/store/steps.h -- the steps of a transaction, numbered: what is judged, then what is done.
 *
 * apply.c takes them one by one and may pause between two; fetch.c names the rows that each of them
 * reads. So both walk the same list. The steps that judge are in the order in which struct outcome
 * counts the part that failed.
 * Thread: any. */
#ifndef LOG_STORE_STEPS_H_
#define LOG_STORE_STEPS_H_

#include "log/stream/txn.h"

enum step_kind {
    STEP_BEGIN, /* The stream's head, the producer's number. */
    STEP_JUDGE_CHECK,
    STEP_JUDGE_ADVANCE,
    STEP_JUDGE_ERASE,
    STEP_JUDGE_RECORD,
    STEP_SET, /* From here on the stream changes. */
    STEP_ADVANCE,
    STEP_ERASE,
    STEP_RECORD, /* Packed records need no validation, and are all written in one step. */
    STEP_END,    /* The head and the producer's row are written, the outcome is complete. */
    STEP_KINDS
};
struct step {
    enum step_kind kind;
    unsigned i; /* Which of its kind, from 0. */
};

/* Step `number` of a transaction, from 0; the last one is STEP_END. */
static inline struct step step_of(const struct txn *txn, unsigned number)
{
    const unsigned counts[STEP_KINDS] = {
        1,
        txn->checks_count,
        txn->advances_count,
        txn->erases_count,
        txn->packed ? 0 : txn->records_count,
        txn->sets_count,
        txn->advances_count,
        txn->erases_count,
        txn->packed ? txn->records_count > 0 : txn->records_count,
        1,
    };
    unsigned kind = STEP_BEGIN;
    while (number >= counts[kind]) {
        number -= counts[kind++];
        CHECK(kind < STEP_KINDS);
    }
    return (struct step){(enum step_kind)kind, number};
}

/* A step of an entry: of which transaction, and which one. */
struct place {
    unsigned txn, step;
};

static inline bool place_before(struct place a, struct place b)
{
    return a.txn < b.txn || (a.txn == b.txn && a.step < b.step);
}

#endif /* LOG_STORE_STEPS_H_ */
