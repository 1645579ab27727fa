/* chatd/search/terms.h -- the words that messages are indexed and searched by, in any script.
 *
 * These are rules for the splitter of proto/words.h. Thai, Chinese, Japanese and similar scripts
 * have a term for each character, and so do symbols such as emoji.
 * Thread: any. Format: the index on disk holds the output of terms_write, so any change to it needs
 * a new SHELF_FORM (chatd/search/shelf.c). */
#ifndef CHATD_SEARCH_TERMS_H_
#define CHATD_SEARCH_TERMS_H_

#include "chatd/proto/words.h"

/* A reader for word_next. It borrows the text. */
struct word_reader terms_of(struct slice text);

/* Append the terms of text, each followed by a space. Adjacent single characters are also appended
 * as pairs. */
void terms_write(struct slice text, struct buf *out);

#endif /* CHATD_SEARCH_TERMS_H_ */
