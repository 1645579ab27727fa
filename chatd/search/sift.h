/* chatd/search/sift.h -- the query parser.
 *
 *     picnic "next week" lake OR river -rain pic* from:anna -in:random before:2026-03 has:image
 *
 * A query is a list of clauses, and a message must satisfy all of them. A clause is one condition,
 * or several that are joined by OR. A condition is a phrase or a filter, and a minus negates it.
 * The terms of a word such as example.com form a phrase, as if they were in quotes. Anything else
 * is searched for as text: an unclosed quote, an unknown filter, an OR at either end.
 * chatd/search/match.h evaluates the result.
 * Owns:   nothing: a struct sift is a value. Thread: any. Tests: query_test, query_fuzz.
 * Errors: ERR_TOO_BIG: the query exceeds one of the limits below. */
#ifndef CHATD_SEARCH_SIFT_H_
#define CHATD_SEARCH_SIFT_H_

#include "chatd/search/terms.h"

enum {
    SIFT_QUERY_BYTES_MAX = 1024,
    SIFT_TERMS_MAX = 255, /* In all phrases. A Thai sentence has a term for each letter. */
    SIFT_PHRASES_MAX = 32,
    SIFT_NAMES_MAX = 8,        /* Of from: and in: together. */
    SIFT_CONDITIONS_MAX = 64,  /* A set of conditions is a uint64_t with a bit for each. */
    SIFT_NAME_BYTES_MAX = 255, /* Longer ones are cut. */
};

enum { SIFT_LINK = 1, SIFT_FILE = 2, SIFT_IMAGE = 4 }; /* What a message may have. */
extern const char *const SIFT_CONTENTS[3];             /* The names of those bits. */

enum sift_kind { SIFT_PHRASE, SIFT_FROM, SIFT_IN, SIFT_HAS, SIFT_TIME, SIFT_KINDS };

/* Terms that follow each other. */
struct sift_phrase {
    uint8_t first, count; /* In sift->terms. */
    bool begins;          /* The last term also matches longer words that start with it. */
};

/* The times from_ms <= ts < to_ms. */
struct sift_period {
    int64_t from_ms, to_ms;
};

/* The value of from: or in:, as typed. */
struct sift_name {
    uint8_t condition; /* Its position in sift->conditions. */
    uint8_t len;
    char text[SIFT_NAME_BYTES_MAX];
};

struct sift_condition {
    enum sift_kind kind;
    union {
        struct sift_phrase phrase;
        unsigned has; /* One of SIFT_LINK, ... */
        struct sift_period period;
    };
};

struct sift {
    struct term terms[SIFT_TERMS_MAX];
    struct sift_name names[SIFT_NAMES_MAX];
    struct sift_condition conditions[SIFT_CONDITIONS_MAX];
    uint64_t clauses[SIFT_CONDITIONS_MAX]; /* Each is a set of conditions. */
    unsigned terms_count, names_count, conditions_count, clauses_count;
    uint64_t negated, of_kind[SIFT_KINDS]; /* Sets of conditions. */
    /* These hold for every match. The caller may narrow them further. */
    unsigned has;           /* SIFT_LINK, ... */
    int64_t from_ms, to_ms; /* from_ms <= ts < to_ms */
};

/* zone_min: how many minutes the user's clock is ahead of UTC, for interpreting dates. */
MUST_CHECK int sift_parse(struct slice query, int zone_min, struct sift *out);
/* The query that the value of in: stands for: a title must have all its words, the last of which
 * may be incomplete. */
MUST_CHECK int sift_parse_title(const struct sift_name *name, struct sift *out);

/* The phrases that are not negated. */
static inline uint64_t sift_wanted(const struct sift *sift)
{
    return sift->of_kind[SIFT_PHRASE] & ~sift->negated;
}
static inline bool sift_has_words(const struct sift *sift)
{
    return sift_wanted(sift) != 0;
}

#endif /* CHATD_SEARCH_SIFT_H_ */
