/* chatd/proto/normalize.c -- see normalize.h.
 *
 * Text is normalized one cluster (a character and its combining marks) at a time, so that each
 * output character can be traced to its input bytes for highlighting. A cluster is decomposed and
 * folded, its marks are put in canonical order, and it is then recomposed. Recomposing restores
 * Korean syllables, and kana with voicing marks. */
#include "chatd/proto/normalize.h"

#include <stdlib.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>
#include <unistring/version.h>

#include "log/base/bytes.h"

enum {
    BREVE = 0x306,
    CYRILLIC_I = 0x438,
};

unsigned normalize_tables_version(void)
{
    return (unsigned)_libunistring_version;
}

bool char_in(uint32_t c, const uint32_t ranges[][2], size_t count)
{
    for (size_t i = 0; i < count && c >= ranges[i][0]; i++)
        if (c <= ranges[i][1]) return true;
    return false;
}

size_t char_encode(uint32_t c, char out[4])
{
    int bytes = u8_uctomb((uint8_t *)out, c, 4);
    CHECK(bytes > 0);
    return (size_t)bytes;
}

/* Read the code point at text[at], and return its length. */
static size_t decode(struct slice text, size_t at, uint32_t *c)
{
    const uint8_t *from = (const uint8_t *)text.data + at;
    *c = *from;
    int bytes = *from < 0x80 ? 1 : u8_mbtoucr(c, from, text.len - at);
    if (bytes < 0) *c = ' ';
    return bytes < 0 ? 1 : (size_t)bytes;
}

/* ---- normalizing one code point ---- */

static bool is_invisible(uint32_t c)
{
    return c == NORMALIZE_HIDDEN || uc_is_property_default_ignorable_code_point(c);
}

/* Whether search ignores `c`: accents, Hebrew points, Arabic vowels, the tatweel and skin tones.
 * Indic vowels are marks too, but are kept because they are essential for reading. */
static bool is_optional(uint32_t c)
{
    static const uint32_t RANGES[][2] = {
        {0x0300, 0x036F}, {0x0591, 0x05BD},  {0x05BF, 0x05BF}, {0x05C1, 0x05C2}, {0x05C4, 0x05C5},
        {0x05C7, 0x05C7}, {0x0610, 0x061A},  {0x0640, 0x0640}, {0x064B, 0x065F}, {0x0670, 0x0670},
        {0x06D6, 0x06DC}, {0x06DF, 0x06E8},  {0x06EA, 0x06ED}, {0x1AB0, 0x1AFF}, {0x1DC0, 0x1DFF},
        {0xFE20, 0xFE2F}, {0x1F3FB, 0x1F3FF}};
    return char_in(c, RANGES, ARRAY_COUNT(RANGES));
}

static uint32_t ascii_digit(uint32_t c)
{
    int value = uc_decimal_value(c);
    return value < 0 ? c : '0' + (uint32_t)value;
}

static void append(struct normalize_cluster *cluster, uint32_t c)
{
    if (cluster->count < NORMALIZE_CLUSTER_MAX) cluster->chars[cluster->count++] = c;
}

/* Append the folded form of `c`, which must already be fully decomposed. */
static void append_folded(struct normalize_cluster *cluster, uint32_t c)
{
    /* Each row is a character followed by its one or two replacements. The rows are sorted. */
    static const uint16_t REPLACED[][3] = {
        {0x00DF, 's', 's'}, {0x00E6, 'a', 'e'}, {0x00F0, 'd'},  {0x00F8, 'o'},
        {0x00FE, 't', 'h'}, {0x0111, 'd'},      {0x0127, 'h'},  {0x0142, 'l'},
        {0x0153, 'o', 'e'}, {0x0167, 't'},      {0x02BB, '\''}, /* Unicode counts these apostrophes
                                                                   as letters. */
        {0x02BC, '\''},     {0x0629, 0x0647}, /* Teh marbuta is often typed as heh. */
        {0x0649, 0x064A},                     /* Alef maksura is often typed as yeh. */
        {0x0671, 0x0627},                     /* Alef wasla. */
        {0x06A9, 0x0643},                     /* The Persian kaf. */
        {0x06C1, 0x0647},   {0x06C3, 0x0647}, /* The Urdu heh and teh marbuta. */
        {0x06CC, 0x064A},                     /* The Persian yeh. */
        {0x06D5, 0x0647}};                    /* The base letter of the Persian heh with yeh. */
    if (is_invisible(c) || (is_optional(c) && c != BREVE)) return;
    /* Convert to uppercase first, so that the final sigma and the dotless i fold to their usual
     * forms. */
    c = uc_tolower(uc_toupper(c));
    for (size_t i = 0; i < ARRAY_COUNT(REPLACED) && REPLACED[i][0] <= c; i++) {
        if (REPLACED[i][0] != c) continue;
        append(cluster, REPLACED[i][1]);
        if (REPLACED[i][2] != 0) append(cluster, REPLACED[i][2]);
        return;
    }
    append(cluster, ascii_digit(c));
}

/* Decompose `c` recursively, and append the folded parts. Unicode nests at most four levels
 * deep. */
static void expand(struct normalize_cluster *cluster, uint32_t c)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int tag = 0, count = uc_decomposition(c, &tag, parts);
    if (count <= 0) {
        append_folded(cluster, c);
        return;
    }
    /* Put spaces around a symbol that expands to text, such as the trademark sign, so that it does
     * not merge with an adjacent word. */
    bool apart =
        tag == UC_DECOMP_FRACTION || uc_is_general_category_withtable(c, UC_CATEGORY_MASK_So);
    if (apart) append(cluster, ' ');
    for (int i = 0; i < count; i++)
        expand(cluster, parts[i]);
    if (apart) append(cluster, ' ');
}

/* ---- normalizing one character with its combining marks ---- */

static uint32_t ascii_lower(uint32_t c)
{
    return c >= 'A' && c <= 'Z' ? c + 'a' - 'A' : c;
}

/* Whether `c` continues a cluster: it is a mark, or a Korean vowel or final consonant. */
static bool continues_cluster(uint32_t c)
{
    return (c >= 0x1161 && c <= 0x11C2) || uc_is_general_category_withtable(c, UC_CATEGORY_MASK_M);
}

/* Read the next character and its combining marks into normalizer->cluster. */
static void cluster_read(struct normalizer *normalizer)
{
    struct normalize_cluster *cluster = &normalizer->cluster, more;
    while (normalizer->end < normalizer->text.len) {
        uint32_t c;
        size_t bytes = decode(normalizer->text, normalizer->end, &c);
        if (cluster->count == 0) normalizer->at = normalizer->end;
        if (c < NORMALIZE_HIDDEN) { /* The fast path for ASCII. */
            if (cluster->count > 0) return;
            append(cluster, ascii_lower(c));
        } else {
            more.count = 0;
            expand(&more, c);
            if (cluster->count > 0 && more.count > 0 && !continues_cluster(more.chars[0])) return;
            if (cluster->count + more.count > NORMALIZE_CLUSTER_MAX) return;
            for (unsigned i = 0; i < more.count; i++)
                append(cluster, more.chars[i]);
        }
        normalizer->end += bytes;
    }
}

static void cluster_sort(struct normalize_cluster *cluster)
{
    for (unsigned i = 1; i < cluster->count; i++) {
        uint32_t c = cluster->chars[i];
        int class = uc_combining_class(c);
        unsigned at = i;
        for (; at > 0 && class != 0 && uc_combining_class(cluster->chars[at - 1]) > class; at--)
            cluster->chars[at] = cluster->chars[at - 1];
        cluster->chars[at] = c;
    }
}

/* Recompose the cluster. Drop breves, except in the Russian short i, which is a separate letter. */
static void cluster_compose(struct normalize_cluster *cluster)
{
    unsigned count = 0;
    for (unsigned i = 0; i < cluster->count; i++) {
        uint32_t c = cluster->chars[i], last = count > 0 ? cluster->chars[count - 1] : 0;
        if (c == BREVE && last != CYRILLIC_I) continue;
        uint32_t composed = count > 0 ? uc_composition(last, c) : 0;
        if (composed != 0) count--;
        cluster->chars[count++] = composed != 0 ? composed : c;
    }
    cluster->count = count;
}

/* ---- normalizing a whole text ---- */

/* Whether the next cluster is a single ASCII character, which is the common case. */
static bool at_ascii(const struct normalizer *normalizer)
{
    const uint8_t *bytes = (const uint8_t *)normalizer->text.data + normalizer->end;
    bool last = normalizer->end + 1 == normalizer->text.len;
    return bytes[0] < NORMALIZE_HIDDEN && (last || bytes[1] < NORMALIZE_HIDDEN);
}

uint32_t normalize_next(struct normalizer *normalizer)
{
    struct normalize_cluster *cluster = &normalizer->cluster;
    while (normalizer->next == cluster->count) {
        if (normalizer->end == normalizer->text.len) return NORMALIZE_END;
        if (at_ascii(normalizer)) {
            normalizer->at = normalizer->end++;
            return ascii_lower(((const uint8_t *)normalizer->text.data)[normalizer->at]);
        }
        normalizer->next = cluster->count = 0;
        cluster_read(normalizer);
        cluster_sort(cluster);
        cluster_compose(cluster);
    }
    return cluster->chars[normalizer->next++];
}

void normalize(struct slice text, struct buf *out)
{
    struct normalizer normalizer = {.text = text};
    char bytes[4];
    for (uint32_t c; (c = normalize_next(&normalizer)) != NORMALIZE_END;)
        buf_put(out, bytes, char_encode(c, bytes));
}

void normalize_case(struct slice text, struct buf *out)
{
    size_t len = 0;
    /* Normalize first too, because some characters have a case only afterward. */
    uint8_t *normal = u8_normalize(UNINORM_NFKC, text.data, text.len, NULL, &len);
    CHECK(normal != NULL);
    uint8_t *lower = u8_tolower(normal, len, NULL, UNINORM_NFKC, NULL, &len);
    CHECK(lower != NULL);
    buf_append(out, (struct slice){lower, len});
    free(lower);
    free(normal);
}

bool normalize_is_word(struct slice text, const char *joiners)
{
    for (size_t at = 0; at < text.len;) {
        ucs4_t c;
        uint32_t allowed = UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_N;
        if (at > 0) allowed |= UC_CATEGORY_MASK_M;
        int bytes = u8_mbtouc(&c, (const uint8_t *)text.data + at, text.len - at);
        bool joins = at > 0 && c > 0 && c < 0x80 && strchr(joiners, (int)c) != NULL;
        if (!joins && !uc_is_general_category_withtable(c, allowed)) return false;
        if (uc_is_property_default_ignorable_code_point(c)) return false;
        at += (size_t)bytes;
    }
    return true;
}

/* Compute a checksum of the accents of `c`, ignoring their order. Each combination of Vietnamese
 * accents has a different checksum. */
static unsigned accents_sum(uint32_t c)
{
    ucs4_t parts[UC_DECOMPOSITION_MAX_LENGTH];
    int count = uc_canonical_decomposition(c, parts);
    unsigned sum = 0;
    for (int i = 0; i < count; i++)
        sum += accents_sum(parts[i]);
    return count <= 0 && c >= 0x300 && c <= 0x36F ? (c - 0x2FF) * (c - 0x2FF) : sum;
}

static uint8_t accents_hash(const struct normalizer *normalizer)
{
    unsigned sum = 0;
    uint32_t c;
    for (size_t at = normalizer->at; at < normalizer->end; sum += c < 0x80 ? 0 : accents_sum(c))
        at += decode(normalizer->text, at, &c);
    return (uint8_t)(sum == 0 ? 0 : 1 + sum % UINT8_MAX);
}

void normalize_phrase(struct slice text, struct buf *out, struct buf *accents)
{
    struct normalizer normalizer = {.text = text};
    size_t start = out->len;
    bool gap = false;
    char bytes[4];
    for (uint32_t c; (c = normalize_next(&normalizer)) != NORMALIZE_END;) {
        if (uc_is_property_white_space(c)) {
            gap = out->len > start;
            continue;
        }
        if (gap) buf_u8(out, ' ');
        gap = false;
        if (c == 0x2018 || c == 0x2019) c = '\''; /* Phones type curly apostrophes. */
        buf_put(out, bytes, char_encode(c, bytes));
        if (accents == NULL) continue;
        for (uint8_t hash = accents_hash(&normalizer); accents->len < out->len;)
            buf_u8(accents, hash);
    }
}

uint32_t normalize_syntax_take(struct slice *text)
{
    static const uint32_t QUOTES[][2] = {{0xAB, 0xAB}, {0xBB, 0xBB}, {0x201C, 0x201F}};
    uint32_t c = NORMALIZE_HIDDEN;
    while (is_invisible(c)) {
        if (text->len == 0) return NORMALIZE_END;
        *text = slice_from(*text, decode(*text, 0, &c));
    }
    if (c >= 0xFF01 && c <= 0xFF5E) return c - 0xFF01 + '!';
    if (uc_is_property_white_space(c)) return ' ';
    return char_in(c, QUOTES, ARRAY_COUNT(QUOTES)) ? '"' : ascii_digit(c);
}
