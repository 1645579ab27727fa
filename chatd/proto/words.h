/* chatd/proto/words.h -- splits text into words to search by, without case, accents or punctuation.
 *
 * "The Café, Zürich" becomes the, cafe, zurich. In scripts that put nothing between words, such as
 * Chinese, each character is a word.
 * There is one splitter and two sets of rules for it, because both results are stored: the rules
 * of the directory (words_of) and those of the message index (search/terms.h).
 * Thread: any. Errors: none; invalid UTF-8 separates words. Tests: words_test. */
#ifndef CHATD_PROTO_WORDS_H_
#define CHATD_PROTO_WORDS_H_

#include "log/base/codec.h"

/* ---- the splitter ---- */

enum { WORD_CAPACITY = 40 }; /* Bytes; no rules keep more of a word. */

struct word {
    uint32_t at, end; /* The bytes of the text that it stands for. */
    bool single;      /* It is one character of the class CHAR_SINGLE. */
    uint8_t len;
    char text[WORD_CAPACITY];
};

enum char_class {
    CHAR_SEPARATOR,
    CHAR_IGNORED, /* An accent, for example: the word continues after it. */
    CHAR_LETTER,
    CHAR_SINGLE, /* A word by itself. */
};

struct word_rules {
    /* Classify a code point beyond ASCII, and word_append what it is searched by to folded. */
    enum char_class (*fold)(uint32_t c, struct word *folded);
    size_t bytes_max; /* Longer words are cut at a character. */
};

/* Borrows the text and the rules until the last word was read. */
struct word_reader {
    const struct word_rules *rules;
    struct slice text;
    size_t at;
};

/* False if no word is left; out is then untouched. */
bool word_next(struct word_reader *reader, struct word *out);

/* For rules: append a code point as UTF-8, if it fits. */
void word_append(struct word *word, uint32_t c);

/* For rules: whether c is in one of these inclusive ranges. */
bool char_in(uint32_t c, const uint32_t ranges[][2], size_t count);

/* ---- names and titles in the directory ---- */

enum {
    WORDS_MAX = 16, /* Later words of a text are left out. */
    WORD_BYTES_MAX = 32,
};

struct words {
    struct buf text; /* The words, separated by single spaces. */
    unsigned count;
    struct slice at[WORDS_MAX]; /* They point into text. */
};

/* These words are keys in the log store, so their rules can never change. The caller frees *out
 * with words_free, which leaves it empty. */
void words_of(struct slice text, struct words *out);
void words_free(struct words *words);

/* Whether one of the words starts with part; *first is the first that does. */
bool words_begin(const struct words *words, struct slice part, unsigned *first);

#endif /* CHATD_PROTO_WORDS_H_ */
