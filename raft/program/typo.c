/* raft/program/typo.c -- see typo.h. */
#include "raft/program/typo.h"

#include <ctype.h>

enum {
    WORD_BYTES_MAX = 32,
    /* Words up to this length may have only one typo, since two edits would match unrelated
     * words. */
    SHORT_WORD_BYTES = 5,
    ABBREVIATION_BYTES_MIN = 3,
};

static unsigned smaller(unsigned a, unsigned b)
{
    return a < b ? a : b;
}

/* Return the edit distance from `a` to `b`, counting insertions, deletions, substitutions and swaps
 * of adjacent characters. */
static unsigned edits(const char *a, size_t a_len, const char *b, size_t b_len)
{
    /* cost[i][j] is the distance between the first i bytes of `a` and the first j bytes of `b`. */
    unsigned cost[WORD_BYTES_MAX + 1][WORD_BYTES_MAX + 1];
    for (size_t i = 0; i <= a_len; i++) {
        for (size_t j = 0; j <= b_len; j++) {
            unsigned best = (unsigned)(i + j);
            if (i > 0 && j > 0)
                best = smaller(smaller(cost[i - 1][j], cost[i][j - 1]) + 1,
                               cost[i - 1][j - 1] + (a[i - 1] != b[j - 1]));
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                best = smaller(best, cost[i - 2][j - 2] + 1);
            cost[i][j] = best;
        }
    }
    return cost[a_len][b_len];
}

unsigned typo_distance(struct slice typed, struct slice known)
{
    char lower[WORD_BYTES_MAX] = "";
    if (slice_equal(typed, known)) return 0;
    if (typed.len > WORD_BYTES_MAX || known.len > WORD_BYTES_MAX) return TYPO_UNRELATED;
    for (size_t i = 0; i < typed.len; i++)
        lower[i] = (char)tolower(((const unsigned char *)typed.data)[i]);
    unsigned count = edits(lower, typed.len, known.data, known.len);
    if (count <= 1) return 1;
    if (typed.len >= ABBREVIATION_BYTES_MIN && typed.len < known.len &&
        memcmp(lower, known.data, typed.len) == 0)
        return 2;
    return count == 2 && typed.len > SHORT_WORD_BYTES ? 3 : TYPO_UNRELATED;
}
