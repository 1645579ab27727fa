/* chatd/proto/segment.c -- see segment.h. ICU's dictionaries find the words in scripts that are
 * written without spaces. ICU is not used for other scripts, because it treats "outage's" and
 * "db.prod" as single words. */
#include "chatd/proto/segment.h"

#include <unicode/ubrk.h>
#include <unictype.h>
#include <unistr.h>

#include "chatd/proto/normalize.h"

enum char_kind char_kind_beyond_ascii(uint32_t c)
{
    static const uint32_t LETTERS = UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_N;
    /* Thai, Lao, Tibetan, Burmese, Khmer, Japanese and Chinese. */
    static const uint32_t UNSPACED[][2] = {{0x0E00, 0x109F},  {0x1780, 0x17FF}, {0x3040, 0x30FF},
                                           {0x3400, 0x4DBF},  {0x4E00, 0x9FFF}, {0xF900, 0xFAFF},
                                           {0x20000, 0x3FFFF}};
    if (c == NORMALIZE_END) return CHAR_KIND_SEPARATOR;
    if (uc_is_general_category_withtable(c, LETTERS))
        return char_in(c, UNSPACED, ARRAY_COUNT(UNSPACED)) ? CHAR_KIND_UNSPACED : CHAR_KIND_LETTER;
    return uc_is_general_category_withtable(c, UC_CATEGORY_MASK_So) ? CHAR_KIND_SYMBOL
                                                                    : CHAR_KIND_SEPARATOR;
}

static bool is_letter(enum char_kind kind)
{
    return kind == CHAR_KIND_LETTER || kind == CHAR_KIND_UNSPACED;
}

/* Whether `c` is a Korean syllable. Any syllable may start a word, because Korean attaches
 * particles to words, and given names to family names, without a space. */
static bool is_korean(uint32_t c)
{
    return c >= 0xAC00 && c <= 0xD7A3;
}

static enum boundary boundary_between(uint32_t before, uint32_t after)
{
    enum char_kind left = char_kind(before), right = char_kind(after);
    if (!is_letter(left) || !is_letter(right)) return BOUNDARY_CLEAR;
    if (uc_is_general_category_withtable(after, UC_CATEGORY_MASK_M)) return BOUNDARY_NONE;
    if (left != right || is_korean(before) || is_korean(after)) return BOUNDARY_UNMARKED;
    return left == CHAR_KIND_UNSPACED ? BOUNDARY_COMPOUND : BOUNDARY_NONE;
}

static void split_unspaced(struct slice text, uint8_t *boundaries)
{
    UErrorCode code = U_ZERO_ERROR;
    UText *source = utext_openUTF8(NULL, text.data, (int64_t)text.len, &code);
    UBreakIterator *words = ubrk_open(UBRK_WORD, "en", NULL, 0, &code);
    CHECK(U_SUCCESS(code));
    ubrk_setUText(words, source, &code);
    for (int32_t at; (at = ubrk_next(words)) != UBRK_DONE;)
        if (boundaries[at] == BOUNDARY_COMPOUND) boundaries[at] = BOUNDARY_UNMARKED;
    ubrk_close(words);
    utext_close(source);
}

void segment(struct slice text, bool dictionary, struct buf *boundaries)
{
    size_t start = boundaries->len;
    bool unspaced = false;
    ucs4_t before = ' ', c;
    for (size_t at = 0; at < text.len; before = c) {
        at += (size_t)u8_mbtouc(&c, (const uint8_t *)text.data + at, text.len - at);
        enum boundary boundary = boundary_between(before, c);
        unspaced |= boundary == BOUNDARY_COMPOUND;
        buf_u8(boundaries, (uint8_t)boundary);
        while (boundaries->len < start + at)
            buf_u8(boundaries, BOUNDARY_NONE);
    }
    buf_u8(boundaries, BOUNDARY_CLEAR);
    if (unspaced && dictionary) split_unspaced(text, boundaries->data + start);
}
