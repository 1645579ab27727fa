/* chatd/proto/normalize.h -- Unicode normalization for search: texts that look the same to a reader
 * become the same characters. Messages, file names, names, titles and queries all pass through it.
 *
 * It is NFKC with case folding, and in addition:
 * - Invisible characters, accents, Hebrew points, Arabic vowels and the tatweel are removed.
 * - The digits of all scripts become ASCII digits.
 * - Variants of a letter on different keyboards are merged, such as the Arabic and Persian kaf.
 * - Letters with a stroke and ligatures become what people type for them: "o" for ø, "ss" for ß.
 *
 * Thread: any. Errors: none; a byte that is not UTF-8 reads as a space. Tests: query_test.
 * Format: the search index stores the results, so a change needs a new INDEX_FORMAT
 *         (chatd/search/index_store.c). chatd/js/base/words.js does the same for the web client,
 *         and both must pass tests/lib/words.json. */
#ifndef CHATD_PROTO_NORMALIZE_H_
#define CHATD_PROTO_NORMALIZE_H_

#include "log/base/codec.h"

#define NORMALIZE_END UINT32_MAX /* Returned instead of a character at the end of a text. */

enum {
    /* The ASCII DEL character, which normalization skips. Overwrite a byte with it to hide that
     * byte without changing offsets. */
    NORMALIZE_HIDDEN = 0x7F,
    /* The most code points in a `struct normalize_cluster`. One input code point expands to at most
     * 20. */
    NORMALIZE_CLUSTER_MAX = 48,
};

/* A character and the combining marks that follow it. */
struct normalize_cluster {
    unsigned count;
    uint32_t chars[NORMALIZE_CLUSTER_MAX];
};

/* An iterator over normalized text. Set `text`, which is borrowed, and zero the rest. */
struct normalizer {
    struct slice text;
    size_t at, end; /* Read-only: the range of `text` that the latest character came from. */
    unsigned next;  /* The fields from here on are private. */
    struct normalize_cluster cluster;
};

/* Return the next character of the normalized text, or NORMALIZE_END. */
uint32_t normalize_next(struct normalizer *normalizer);

/* Append the whole normalized text. */
void normalize(struct slice text, struct buf *out);

/* Like normalize, but collapse and trim whitespace. If `accents` is not NULL, it gets one byte per
 * byte of `out`: a hash of the accents removed from that character, or 0 if it had none. */
void normalize_phrase(struct slice text, struct buf *out, struct buf *accents);

/* Append the text in NFKC and lowercase, with its accents. Bytes that are not UTF-8 become U+FFFD.
 */
void normalize_case(struct slice text, struct buf *out);

/* Whether the text has only letters and digits, and after the first also combining marks and the
 * ASCII characters of `joiners`. Invisible letters and marks do not count. */
bool normalize_is_word(struct slice text, const char *joiners);

/* Remove and return the first visible character of *text, or return NORMALIZE_END. For the query
 * parser's sake, Unicode spaces, double quotes, digits and full-width forms are converted to ASCII.
 * Case is kept. */
uint32_t normalize_syntax_take(struct slice *text);

/* The version of libunistring's Unicode tables. Normalized text can differ between versions. */
unsigned normalize_tables_version(void);

/* Whether `c` is in one of `ranges`, which are inclusive and in ascending order. */
bool char_in(uint32_t c, const uint32_t ranges[][2], size_t count);

/* Write `c` as UTF-8, and return the number of bytes written. */
size_t char_encode(uint32_t c, char out[4]);

#endif /* CHATD_PROTO_NORMALIZE_H_ */
