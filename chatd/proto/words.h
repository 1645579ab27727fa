/* chatd/proto/words.h -- splits user names and chat titles into words, for the directory's index.
 *
 * "The Café, Zürich" becomes "the", "cafe" and "zurich". In scripts that are written without
 * spaces, such as Chinese, each character is a word.
 * Thread: any. Errors: none; invalid UTF-8 separates words. Tests: words_test. */
#ifndef CHATD_PROTO_WORDS_H_
#define CHATD_PROTO_WORDS_H_

#include "log/base/codec.h"

enum {
    WORDS_MAX = 16, /* Any further words in a text are ignored. */
    WORD_BYTES_MAX = 32,
};

struct words {
    struct buf text; /* The words, separated by single spaces. */
    unsigned count;
    struct slice at[WORDS_MAX]; /* The individual words, which point into `text`. */
};

/* Split `text` into "basic" words, removing case and accents from only the most common letters.
 * These words are stored as keys in the log store, so the rules can never change. The caller frees
 * *out with words_free, which leaves it empty. */
void words_of(struct slice text, struct words *out);
/* Split a search query into words, by the rules of normalize.h and segment.h. Symbols such as emoji
 * count as words only if the query contains no other words. */
void words_normalized(struct slice text, struct words *out);
/* Compute the words to index for a name or title. These are its normalized words, its symbols, and
 * any words inside unspaced text, such as the given name in a Korean full name. The results are
 * also valid basic words: words_of leaves them unchanged. */
void words_indexed(struct slice text, struct words *out);
void words_free(struct words *words);

/* Whether any word starts with `part`. If so, *first is set to the index of the first such word. */
bool words_find_prefix(const struct words *words, struct slice part, unsigned *first);

/* Whether every word in `wanted` is a prefix of some word of `text`. This function tries splitting
 * `text` with both words_of and words_indexed. */
bool words_match(struct slice text, const struct words *wanted);

#endif /* CHATD_PROTO_WORDS_H_ */
