/* chatd/search/terms.c -- see terms.h.
 *
 * A letter counts as what Unicode says that it is made of, without the marks; what that leaves
 * apart (ø, ß, ł) stands in a list. The vowels of Indic scripts are marks, too: only those marks
 * are dropped that a reader can do without. */
#include "chatd/search/terms.h"

#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>

struct range {
    uint32_t first, last;
};

static bool within(uint32_t c, const struct range ranges[], size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (c >= ranges[i].first && c <= ranges[i].last) return true;
    return false;
}

/* Thai, Lao, Tibetan, Burmese, Khmer; Japanese syllables, Chinese characters. */
static bool without_blanks(uint32_t c)
{
    static const struct range RANGES[] = {{0x0E00, 0x0FFF}, {0x1000, 0x109F},  {0x1780, 0x17FF},
                                          {0x3040, 0x30FF}, {0x3400, 0x4DBF},  {0x4E00, 0x9FFF},
                                          {0xF900, 0xFAFF}, {0x20000, 0x3FFFF}};
    return c >= 0x0E00 && within(c, RANGES, ARRAY_COUNT(RANGES));
}

/* Accents, Hebrew points, Arabic vowels and the line that stretches words; joiners, and what
 * chooses the look of a character. */
static bool dropped(uint32_t c)
{
    static const struct range RANGES[] = {
        {0x00AD, 0x00AD}, {0x0300, 0x036F}, {0x0591, 0x05BD}, {0x05BF, 0x05BF},
        {0x05C1, 0x05C2}, {0x05C4, 0x05C5}, {0x0610, 0x061A}, {0x0640, 0x0640},
        {0x064B, 0x065F}, {0x0670, 0x0670}, {0x06D6, 0x06DC}, {0x200B, 0x200F},
        {0x2060, 0x2064}, {0xFE00, 0xFE0F}, {0xFEFF, 0xFEFF}, {0x1F3FB, 0x1F3FF}};
    return within(c, RANGES, ARRAY_COUNT(RANGES));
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

/* What a character comes to. */
enum part { PART_GAP, PART_NOTHING, PART_LETTER, PART_SINGLE };
struct folded {
    enum part part;
    uint8_t len;
    char text[TERM_BYTES_MAX];
};

static void put_char(struct folded *out, uint32_t c)
{
    if (c < 0x80 && (c < '0' || c > '9') && (c < 'a' || c > 'z'))
        return; /* The points of a sign for a.m. */
    size_t bytes = c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    static const uint8_t LEADS[] = {0, 0x00, 0xC0, 0xE0, 0xF0};
    if (out->len + bytes > sizeof(out->text)) return;
    for (size_t i = bytes; i-- > 1; c >>= 6)
        out->text[out->len + i] = (char)(0x80 | (c & 0x3F));
    out->text[out->len] = (char)(LEADS[bytes] | c);
    out->len = (uint8_t)(out->len + bytes);
}

static void put_letter(struct folded *out, uint32_t c, unsigned depth)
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
    if (count <= 0) put_char(out, c);
    for (int i = 0; i < count && out->len < TERM_BYTES_MAX / 2; i++)
        put_letter(out, made_of[i], depth - 1);
}

static enum part part_of(uint32_t c)
{
    static const uint32_t LETTERS = UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_N;
    if (dropped(c)) return PART_NOTHING;
    if (uc_is_general_category_withtable(c, LETTERS))
        return without_blanks(c) ? PART_SINGLE : PART_LETTER;
    return uc_is_general_category_withtable(c, UC_CATEGORY_MASK_So) ? PART_SINGLE : PART_GAP;
}

static void fold(uint32_t c, struct folded *out)
{
    enum { MADE_OF_DEPTH = 4 }; /* Letters with two accents; Unicode has no deeper ones. */
    out->len = 0;
    if (c < 0x80) {
        bool upper = c >= 'A' && c <= 'Z';
        bool good = upper || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
        out->part = good ? PART_LETTER : PART_GAP;
        out->text[0] = (char)(upper ? c + 'a' - 'A' : c);
        out->len = good;
        return;
    }
    out->part = part_of(c);
    if (out->part == PART_LETTER || out->part == PART_SINGLE) put_letter(out, c, MADE_OF_DEPTH);
    if (out->part != PART_GAP && out->len == 0) out->part = PART_NOTHING;
}

/* The code point at `at` and how many bytes it has; a byte that begins none is a gap. */
static uint32_t char_at(struct slice text, size_t at, size_t *bytes)
{
    const uint8_t *from = (const uint8_t *)text.data + at;
    *bytes = from[0] < 0xE0 ? 2 : from[0] < 0xF0 ? 3 : 4;
    uint32_t c = from[0] & (0x7FU >> *bytes);
    bool good = from[0] >= 0xC2 && from[0] < 0xF5 && text.len - at >= *bytes;
    for (size_t i = 1; i < *bytes && good; i++) {
        good = (from[i] & 0xC0) == 0x80;
        c = c << 6 | (from[i] & 0x3F);
    }
    if (from[0] < 0x80 || !good) *bytes = 1;
    return from[0] < 0x80 ? from[0] : good ? c : ' ';
}

bool terms_next(struct terms *terms, struct term *out)
{
    struct folded folded;
    bool begun = false, cut = false;
    while (terms->at < terms->text.len) {
        size_t bytes;
        fold(char_at(terms->text, terms->at, &bytes), &folded);
        if (begun && (folded.part == PART_GAP || folded.part == PART_SINGLE)) break;
        if (folded.part == PART_LETTER || folded.part == PART_SINGLE) {
            if (!begun) {
                out->at = (uint32_t)terms->at;
                out->len = 0;
                out->single = folded.part == PART_SINGLE;
            }
            begun = true;
            cut |= out->len + folded.len > TERM_BYTES_MAX;
            if (!cut) memcpy(out->text + out->len, folded.text, folded.len);
            if (!cut) out->len = (uint8_t)(out->len + folded.len);
        }
        terms->at += bytes;
        if (begun) out->end = (uint32_t)terms->at;
        if (folded.part == PART_SINGLE) break;
    }
    return begun;
}

void terms_write(struct slice text, struct buf *out)
{
    struct terms terms = terms_of(text);
    struct term term, before = {.single = false};
    while (terms_next(&terms, &term)) {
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
