/* chatd/proto/words.c -- see words.h. */
#include "chatd/proto/words.h"

#include "chatd/proto/normalize.h"
#include "chatd/proto/segment.h"
#include "log/base/bytes.h"

struct word {
    size_t len;
    char text[WORD_BYTES_MAX];
};

enum char_class {
    CHAR_SEPARATOR,
    CHAR_IGNORED, /* Skipped without ending the word, like a combining accent. */
    CHAR_LETTER,
    CHAR_SINGLE, /* A character that is a whole word, as in Chinese. */
};

/* Decode the next code point and its length. An invalid byte counts as a space. */
static uint32_t peek(struct slice text, size_t *bytes)
{
    const uint8_t *from = text.data;
    size_t len = from[0] < 0xE0 ? 2 : from[0] < 0xF0 ? 3 : 4;
    *bytes = 1;
    if (from[0] < 0x80) return from[0];
    if (from[0] < 0xC2 || from[0] >= 0xF5 || text.len < len) return ' ';
    uint32_t c = from[0] & (0x7FU >> len);
    for (size_t i = 1; i < len; i++) {
        if ((from[i] & 0xC0) != 0x80) return ' ';
        c = c << 6 | (from[i] & 0x3F);
    }
    *bytes = len;
    return c;
}

/* ---- basic word splitting (words_of) ----
 *
 * These rules use fixed ranges instead of a locale or a Unicode library, because all front-ends
 * must produce the same words, whatever is installed on their machines. */

/* The letters from U+00C0 to U+017F without their accents. */
static const char LATIN[] =
    "aaaaaaaceeeeiiiidnooooo ouuuuytsaaaaaaaceeeeiiiidnooooo ouuuuyty"
    "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiiiiijjkkklllllll"
    "lllnnnnnnnnnoooooooorrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs";

/* Fold a Greek letter: lowercase it, remove its accent, and map the final sigma to sigma. */
static uint32_t greek(uint32_t c)
{
    static const struct {
        uint16_t letter, plain;
    } LETTERS[] = {{0x386, 0x3B1}, {0x388, 0x3B5}, {0x389, 0x3B7}, {0x38A, 0x3B9}, {0x38C, 0x3BF},
                   {0x38E, 0x3C5}, {0x38F, 0x3C9}, {0x3AC, 0x3B1}, {0x3AD, 0x3B5}, {0x3AE, 0x3B7},
                   {0x3AF, 0x3B9}, {0x3C2, 0x3C3}, {0x3CC, 0x3BF}, {0x3CD, 0x3C5}, {0x3CE, 0x3C9}};
    for (size_t i = 0; i < ARRAY_COUNT(LETTERS); i++)
        if (LETTERS[i].letter == c) return LETTERS[i].plain;
    return c >= 0x391 && c <= 0x3A9 ? c + 0x20 : c; /* Capitals. */
}

/* Return `c` in lowercase and without its accent, or a space if it is a separator. */
static uint32_t plain_letter(uint32_t c)
{
    /* Punctuation, symbols and emoji. */
    static const uint32_t SEPARATORS[][2] = {
        {0x2000, 0x2BFF}, {0x3000, 0x303F}, {0xFE00, 0xFE6F}, {0xFF00, 0xFF0F},  {0xFF1A, 0xFF20},
        {0xFF3B, 0xFF40}, {0xFF5B, 0xFF65}, {0xFFF0, 0xFFFF}, {0x1F000, 0x1FFFF}};
    if (c >= 'A' && c <= 'Z') return c + 'a' - 'A';
    if (c < 0x80) return is_alnum((char)c) ? c : ' ';
    if ((c >= 0xD800 && c <= 0xDFFF) || c > 0x10FFFF) return ' '; /* Invalid code points. */
    if (c < 0x180) return c < 0xC0 ? ' ' : (uint32_t)LATIN[c - 0xC0];
    if (c >= 0x370 && c <= 0x3FF) return greek(c);
    if (c == 0x401 || c == 0x451) return 0x435;    /* Russian yo is often written as e. */
    if (c >= 0x400 && c <= 0x40F) return c + 0x50; /* Cyrillic capitals. */
    if (c >= 0x410 && c <= 0x42F) return c + 0x20;
    return char_in(c, SEPARATORS, ARRAY_COUNT(SEPARATORS)) ? ' ' : c;
}

/* Classify c, and write its searchable form to *folded. */
static enum char_class fold(uint32_t c, struct word *folded)
{
    /* Japanese syllables and Chinese characters. */
    static const uint32_t SINGLES[][2] = {
        {0x3040, 0x30FF}, {0x3400, 0x9FFF}, {0xF900, 0xFAFF}, {0x20000, 0x3FFFF}};
    if (c >= 0x300 && c <= 0x36F) return CHAR_IGNORED; /* Combining accents. */
    uint32_t letter = plain_letter(c);
    if (letter == ' ') return CHAR_SEPARATOR;
    folded->len = char_encode(letter, folded->text);
    /* Fold sharp s to ss, which is how it is written in capitals and in Switzerland. */
    if (c == 0xDF) folded->text[folded->len++] = 's';
    return char_in(c, SINGLES, ARRAY_COUNT(SINGLES)) ? CHAR_SINGLE : CHAR_LETTER;
}

/* Take the first word from *text, or return false if none is left. A long word is truncated at a
 * character boundary. */
static bool word_next(struct slice *text, struct word *out)
{
    bool cut = false;
    out->len = 0;
    while (text->len > 0) {
        struct word folded;
        size_t bytes;
        enum char_class class = fold(peek(*text, &bytes), &folded);
        if (out->len > 0 && (class == CHAR_SEPARATOR || class == CHAR_SINGLE)) break;
        if (class == CHAR_LETTER || class == CHAR_SINGLE) {
            cut |= out->len + folded.len > WORD_BYTES_MAX;
            if (!cut) memcpy(out->text + out->len, folded.text, folded.len);
            if (!cut) out->len += folded.len;
        }
        *text = slice_from(*text, bytes);
        if (class == CHAR_SINGLE) break;
    }
    return out->len > 0;
}

void words_of(struct slice text, struct words *out)
{
    struct word word;
    *out = (struct words){.count = 0};
    /* The buffer must not move, because out->at points into it, so reserve all the space now. The
     * worst case is the whole input plus a space between each pair of words. */
    buf_reserve(&out->text, 2 * text.len + 1);
    while (out->count < WORDS_MAX && word_next(&text, &word)) {
        if (out->count > 0) buf_u8(&out->text, ' ');
        out->at[out->count++] = (struct slice){out->text.data + out->text.len, word.len};
        buf_put(&out->text, word.text, word.len);
    }
}

/* ---- normalized words ---- */

/* Normalize `text`, and append it to `letters` with each non-letter replaced by a space. Append
 * symbols such as emoji to `symbols`. Map each symbol to a private use code point, so that words_of
 * treats it as a letter. */
static void split_symbols(struct slice text, struct buf *letters, struct buf *symbols)
{
    enum { PRIVATE_FIRST = 0xF0000, PRIVATE_COUNT = 0x20000 };
    struct normalizer normalizer = {.text = text};
    char bytes[4];
    for (uint32_t c; (c = normalize_next(&normalizer)) != NORMALIZE_END;) {
        enum char_kind kind = char_kind(c);
        bool letter = kind == CHAR_KIND_LETTER || kind == CHAR_KIND_UNSPACED;
        buf_put(letters, bytes, char_encode(letter ? c : ' ', bytes));
        if (kind != CHAR_KIND_SYMBOL) continue;
        buf_u8(symbols, ' ');
        buf_put(symbols, bytes, char_encode(PRIVATE_FIRST + c % PRIVATE_COUNT, bytes));
    }
}

void words_normalized(struct slice text, struct words *out)
{
    struct buf letters = {0}, symbols = {0};
    split_symbols(text, &letters, &symbols);
    words_of(buf_bytes(&letters), out);
    if (out->count == 0) {
        words_free(out);
        words_of(buf_bytes(&symbols), out);
    }
    buf_free(&symbols);
    buf_free(&letters);
}

/* Append the words that start in the middle of a sequence of letters, as in Thai or Korean.
 * words_of alone would not find them. */
static void add_inner_words(struct slice letters, struct buf *out)
{
    struct buf boundaries = {0};
    enum char_class before = CHAR_SEPARATOR, class;
    for (size_t at = 0, bytes; at < letters.len; at += bytes, before = class) {
        struct slice rest = slice_from(letters, at);
        struct word word;
        class = fold(peek(rest, &bytes), &word);
        if (before != CHAR_LETTER || class != CHAR_LETTER) continue;
        if (boundaries.data == NULL) segment(letters, true, &boundaries);
        if (boundaries.data[at] != BOUNDARY_UNMARKED || !word_next(&rest, &word)) continue;
        buf_u8(out, ' ');
        buf_put(out, word.text, word.len);
    }
    buf_free(&boundaries);
}

static bool is_plain_ascii(struct slice text)
{
    for (size_t i = 0; i < text.len; i++)
        if (((const uint8_t *)text.data)[i] >= NORMALIZE_HIDDEN) return false;
    return true;
}

void words_indexed(struct slice text, struct words *out)
{
    struct buf letters = {0}, others = {0};
    if (is_plain_ascii(text)) {
        words_of(text, out);
        return;
    }
    split_symbols(text, &letters, &others);
    add_inner_words(buf_bytes(&letters), &others);
    buf_append(&letters, buf_bytes(&others));
    words_of(buf_bytes(&letters), out);
    buf_free(&others);
    buf_free(&letters);
}

void words_free(struct words *words)
{
    buf_free(&words->text);
    words->count = 0;
}

bool words_find_prefix(const struct words *words, struct slice part, unsigned *first)
{
    for (unsigned i = 0; i < words->count; i++) {
        if (words->at[i].len < part.len || memcmp(words->at[i].data, part.data, part.len) != 0)
            continue;
        *first = i;
        return true;
    }
    return false;
}

bool words_match(struct slice text, const struct words *wanted)
{
    struct words basic, normalized;
    unsigned first;
    bool all = true;
    words_of(text, &basic);
    words_indexed(text, &normalized);
    for (unsigned i = 0; i < wanted->count && all; i++)
        all = words_find_prefix(&basic, wanted->at[i], &first) ||
              words_find_prefix(&normalized, wanted->at[i], &first);
    words_free(&normalized);
    words_free(&basic);
    return all;
}
