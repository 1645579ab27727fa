/* chatd/search/sift.h -- what somebody who searches wants, from the line they typed; and whether a
 * message has it.
 *
 *     picnic "next week" -rain pic* from:anna in:"team lunch" before:2026-03 has:link
 *
 * Every word must be there, and so must what stands in quotes, word after word; what has a minus
 * must not. Whatever is none of these is text: a quote without its end, an operator that is not
 * known. Words that a piece of text is made of (example.com, Chinese characters) belong together
 * like those in quotes.
 * Owns:   nothing: a struct sift is a value. Thread: any.
 * Errors: ERR_TOO_BIG: more words than SIFT_TERMS_MAX, phrases than SIFT_PHRASES_MAX or names than
 *         SIFT_NAMES_MAX. */
#ifndef CHATD_SEARCH_SIFT_H_
#define CHATD_SEARCH_SIFT_H_

#include "chatd/proto/limits.h"
#include "chatd/search/terms.h"

enum {
    SIFT_QUERY_BYTES_MAX = 1024,
    SIFT_TERMS_MAX = 64, /* In all phrases. */
    SIFT_PHRASES_MAX = 32,
    SIFT_NAMES_MAX = 8, /* Of from: and in: together. */
    SIFT_MARKS_MAX = 16,
    SIFT_EXCERPT_BYTES = 320, /* Of a message, about. */
};

/* Terms that follow each other. */
struct sift_phrase {
    uint8_t first, count; /* In sift->terms. */
    bool begins;          /* A word that begins with the last one will do. */
    bool without;
};
/* The value of from: or in:, as typed. */
struct sift_name {
    bool chat; /* in: */
    uint8_t len;
    char text[ID_BYTES_MAX];
};
enum { SIFT_LINK = 1, SIFT_FILE = 2 }; /* What a message may have. */

struct sift {
    struct word terms[SIFT_TERMS_MAX];
    struct sift_phrase phrases[SIFT_PHRASES_MAX];
    struct sift_name names[SIFT_NAMES_MAX];
    unsigned terms_count, phrases_count, names_count;
    unsigned has;           /* SIFT_LINK ... */
    int64_t from_ms, to_ms; /* Of messages: from_ms <= ts < to_ms. */
};

/* zone_min: how many minutes the clock of whoever asks is ahead of UTC, for days and months. */
MUST_CHECK int sift_parse(struct slice query, int zone_min, struct sift *out);
/* Whether some phrase must be there. */
bool sift_has_words(const struct sift *sift);

/* Where a message has what was asked for: bytes. */
struct sift_mark {
    uint32_t at, end;
};
struct sift_found {
    struct sift_mark marks[SIFT_MARKS_MAX]; /* The first ones, in order and apart. */
    unsigned marks_count;
    unsigned times; /* How often, in all. */
};
/* Whether text has all phrases that it must and none that it must not. */
bool sift_text(const struct sift *sift, struct slice text, struct sift_found *found);
/* Append the place as a JSON array of strings: text, marked text, text, marked text, text ... */
void sift_excerpt(struct slice text, const struct sift_found *found, struct buf *out);

#endif /* CHATD_SEARCH_SIFT_H_ */
