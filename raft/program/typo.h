/* raft/program/typo.h -- how close a typed word is to a known one, for "did you mean".
 *
 * Thread: any; no state. Errors: none. */
#ifndef RAFT_PROGRAM_TYPO_H_
#define RAFT_PROGRAM_TYPO_H_

#include "log/base/codec.h"

enum { TYPO_UNRELATED = 100 }; /* Greater than any sum of the distances of a few related words. */

/* Returns 0 if the words are equal, a small number if typed looks like a misspelling or an
 * abbreviation of known (lower is closer), and otherwise TYPO_UNRELATED. */
unsigned typo_distance(struct slice typed, struct slice known);

#endif /* RAFT_PROGRAM_TYPO_H_ */
