/* chatd/search/terms.c -- see terms.h.
 *
 * A letter counts as what Unicode says that it is made of, without the marks; what that leaves
 * apart (ø, ß, ł) stands in a list. The vowels of Indic scripts are marks, too: only those marks
 * are dropped that a reader can do without. */
#include "chatd/search/terms.h"

#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>

#include "log/base/bytes.h"

/* Thai, Lao, Tibetan, Burmese, Khmer; Japanese syllables, Chinese characters. */
static bool without_blanks(uint32_t c)
{
    static const uint32_t RANGES[][2] = {{0x0E00, 0x0FFF}, {0x1000, 0x109F},  {0x1780, 0x17FF},
                                         {0x3040, 0x30FF}, {0x3400, 0x4DBF},  {0x4E00, 0x9FFF},
                                         {0xF900, 0xFAFF}, {0x20000, 0x3FFFF}};
    return c >= 0x0E00 && char_in(c, RANGES, ARRAY_COUNT(RANGES));
}

/* Accents, Hebrew points, Arabic vowels and the line that stretches words; joiners, and what
 * chooses the look of a character. */
static bool dropped(uint32_t c)
{
    static const uint32_t RANGES[][2] = {
        {0x00AD, 0x00AD}, {0x0300, 0x036F}, {0x0591, 0x05BD}, {0x05BF, 0x05BF},
        {0x05C1, 0x05C2}, {0x05C4, 0x05C5}, {0x0610, 0x061A}, {0x0640, 0x0640},
        {0x064B, 0x065F}, {0x0670, 0x0670}, {0x06D6, 0x06DC}, {0x200B, 0x200F},
        {0x2060, 0x2064}, {0xFE00, 0xFE0F}, {0xFEFF, 0xFEFF}, {0x1F3FB, 0x1F3FF}};
    return char_in(c, RANGES, ARRAY_COUNT(RANGES));
}

/* Letters that are not made of others, and what people type for them. NULL: none of these. */
static const char *plain(uint32_t c)
{
    static const struct {
        uint32_t letter;
        const char *text;
    } LETTERS[] = {{0xDF, "ss"}, {0xE6, "ae"},  {0xF0, "d"},  {0xF8, "o"},
                   {0xFE, "th"}, {0x111, "d"},  {0x127, "h"}, {0x131, "i"},
                   {0x142, "l"}, {0x153, "oe"}, {0x167, "t"}, {0x3C2, "\xCF\x83"}};
    for (size_t i = 0; i < ARRAY_COUNT(LETTERS); i++)
        if (LETTERS[i].letter == c) return LETTERS[i].text;
    return NULL;
}

static void put_letter(struct word *out, uint32_t c, unsigned depth)
{
    ucs4_t made_of[UC_DECOMPOSITION_MAX_LENGTH];
    int tag = 0, count = 0;
    if (dropped(c)) return;
    c = uc_tolower(c);
    const char *text = plain(c);
    if (text != NULL) {
        while (*text != '\0')
            out->text[out->len++] = *text++;
        return;
    }
    /* The Russian short i is a letter of its own; Korean syllables are words' parts as they are. */
    bool whole = c < 0x80 || c == 0x439 || (c >= 0xAC00 && c <= 0xD7A3) ||
                 (without_blanks(c) && (c < 0xF900 || c > 0xFAFF));
    if (!whole && depth > 0) count = uc_decomposition(c, &tag, made_of);
    /* ASCII punctuation is left out, such as the periods of the sign for "a.m.". */
    if (count <= 0 && (c >= 0x80 || is_alnum((char)c))) word_append(out, c);
    for (int i = 0; i < count && out->len < WORD_CAPACITY / 2; i++)
        put_letter(out, made_of[i], depth - 1);
}

static enum char_class fold(uint32_t c, struct word *folded)
{
    enum { MADE_OF_DEPTH = 4 }; /* Letters with two accents; Unicode has no deeper ones. */
    static const uint32_t LETTERS = UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_N;
    if (dropped(c)) return CHAR_IGNORED;
    bool letter = uc_is_general_category_withtable(c, LETTERS);
    if (!letter && !uc_is_general_category_withtable(c, UC_CATEGORY_MASK_So)) return CHAR_SEPARATOR;
    put_letter(folded, c, MADE_OF_DEPTH);
    if (folded->len == 0) return CHAR_IGNORED;
    return letter && !without_blanks(c) ? CHAR_LETTER : CHAR_SINGLE;
}

struct word_reader terms_of(struct slice text)
{
    static const struct word_rules RULES = {fold, WORD_CAPACITY};
    return (struct word_reader){&RULES, text, 0};
}

void terms_write(struct slice text, struct buf *out)
{
    struct word_reader terms = terms_of(text);
    struct word term, before = {.single = false};
    while (word_next(&terms, &term)) {
        buf_put(out, term.text, term.len);
        buf_u8(out, ' ');
        if (term.single && before.single) {
            buf_put(out, before.text, before.len);
            buf_put(out, term.text, term.len);
            buf_u8(out, ' ');
        }
        before = term;
    }
}
