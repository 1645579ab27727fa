/* chatd/search/match.h -- evaluates a parsed query (chatd/search/sift.h) for a message, and finds
 * the places to highlight.
 *
 * The caller collects the set of conditions that a message meets, ignoring negation, and passes it
 * to sift_allows. Thread: any. Tests: query_test, query_fuzz. */
#ifndef CHATD_SEARCH_MATCH_H_
#define CHATD_SEARCH_MATCH_H_

#include "chatd/search/sift.h"

enum {
    SIFT_MARKS_MAX = 16,
    SIFT_EXCERPT_BYTES = 320, /* The approximate size of a message's excerpt. */
};

/* The bytes of a text that match a phrase. */
struct sift_mark {
    uint32_t at, end;
};
struct sift_found {
    struct sift_mark marks[SIFT_MARKS_MAX]; /* The first ones, in order and without overlaps. */
    unsigned marks_count;
    unsigned times; /* How many matches there are in all. */
};

/* Whether a message can match, if only the conditions in `known` have been tested. This lets the
 * caller rule out a whole chat, or a message without reading its text. */
bool sift_allows(const struct sift *sift, uint64_t known, uint64_t met);

/* Return the conditions of the kinds SIFT_HAS and SIFT_TIME that a message meets. */
uint64_t sift_properties(const struct sift *sift, unsigned has, int64_t time_ms);
/* Return the phrases that text has. *found gets the places of those that are not negated. */
uint64_t sift_text(const struct sift *sift, struct slice text, struct sift_found *found);

/* Append an excerpt as a JSON array of strings: text, marked text, text, marked text, text ... */
void sift_excerpt(struct slice text, const struct sift_found *found, struct buf *out);

#endif /* CHATD_SEARCH_MATCH_H_ */
