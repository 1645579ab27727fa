/* chatd/proto/segment.h -- where words start and end in normalized text (normalize.h), for search,
 * the directory and keywords.
 *
 * chatd/js/base/words.js has the same rules, and both must pass tests/lib/words.json.
 * Thread: any. Format: a change to char_kind needs a new INDEX_FORMAT (chatd/search/index_store.c).
 */
#ifndef CHATD_PROTO_SEGMENT_H_
#define CHATD_PROTO_SEGMENT_H_

#include "log/base/bytes.h"

enum char_kind {
    CHAR_KIND_SEPARATOR,
    CHAR_KIND_LETTER,   /* A letter, digit or combining mark. */
    CHAR_KIND_UNSPACED, /* A letter of a script that has no spaces between words. */
    CHAR_KIND_SYMBOL,   /* An emoji, for example. */
};

/* Private: the slow path of char_kind. */
enum char_kind char_kind_beyond_ascii(uint32_t c);
/* Classify a character. NORMALIZE_END counts as a separator. */
static inline enum char_kind char_kind(uint32_t c)
{
    if (c >= 0x80) return char_kind_beyond_ascii(c);
    return is_alnum((char)c) ? CHAR_KIND_LETTER : CHAR_KIND_SEPARATOR;
}

/* The kind of boundary at a position in a text. */
enum boundary {
    BOUNDARY_NONE,     /* Inside a word, or inside a multibyte character. */
    BOUNDARY_COMPOUND, /* Inside a word of a script that is written without spaces. */
    /* A word boundary without a space, as in Chinese or next to a Korean syllable. */
    BOUNDARY_UNMARKED,
    BOUNDARY_CLEAR, /* At least one of the adjacent characters is not a letter. */
};

/* Append one `enum boundary` for each byte of `text`, which must be valid UTF-8, and one for its
 * end. If `dictionary` is false, consecutive letters of a script without spaces count as one
 * word. */
void segment(struct slice text, bool dictionary, struct buf *boundaries);

#endif /* CHATD_PROTO_SEGMENT_H_ */
