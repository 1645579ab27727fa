/* raft/program/typo.h -- how close a typed word is to a known one, for "did you mean".
 *
 * Thread: any; no state. Errors: none. */
#ifndef RAFT_PROGRAM_TYPO_H_
#define RAFT_PROGRAM_TYPO_H_

#include "log/base/codec.h"

/* The distance between unrelated words. Callers add up the distances of several similar words, so
 * this value is larger than any such sum. */
enum { TYPO_UNRELATED = 100 };

/* Return 0 if the words are equal, a small number if `typed` looks like a misspelling or an
 * abbreviation of `known` (lower is closer), and otherwise TYPO_UNRELATED. */
unsigned typo_distance(struct slice typed, struct slice known);

#endif /* RAFT_PROGRAM_TYPO_H_ */
