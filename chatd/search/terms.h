/* chatd/search/terms.h -- text as terms to search by: without case, accents and punctuation, in any
 * script.
 *
 * "The Café, Zürich" is the, cafe, zurich. Scripts that put nothing between words (Chinese,
 * Japanese, Thai ...) have a term for each character; so do symbols such as emoji.
 * Borrows: the text, until the last term was read. Thread: any.
 * Errors:  none; bad UTF-8 parts terms.
 * Format:  the index on disk holds what terms_write made: whoever changes it raises SHELF_FORM
 *          (chatd/search/shelf.c). */
#ifndef CHATD_SEARCH_TERMS_H_
#define CHATD_SEARCH_TERMS_H_

#include "log/base/codec.h"

enum { TERM_BYTES_MAX = 40 }; /* Longer ones are cut, at a character. */

struct term {
    uint32_t at, end; /* The bytes of the text that it stands for. */
    bool single;      /* One character of a script without blanks, or a symbol. */
    uint8_t len;
    char text[TERM_BYTES_MAX];
};

/* A text being read. */
struct terms {
    struct slice text;
    size_t at;
};
static inline struct terms terms_of(struct slice text)
{
    return (struct terms){text, 0};
}
/* False: there is none left; out is untouched then. */
bool terms_next(struct terms *terms, struct term *out);

/* Append the terms of text, a space behind each; of single ones that follow each other the pairs,
 * too. */
void terms_write(struct slice text, struct buf *out);

#endif /* CHATD_SEARCH_TERMS_H_ */
