/* chatd/slack/chars.c -- see chars.h. */
#include "chatd/slack/chars.h"

#include <stdlib.h>
#include <unictype.h>
#include <unigbrk.h>
#include <unistr.h>

enum { SCHEME_BYTES_MAX = 32 };

enum char_class class_at(struct slice text, size_t i)
{
    char first = byte_at(text, i);
    ucs4_t c;
    if (is_alnum(first)) return CHAR_WORD;
    if ((first & 0x80) == 0) return first <= ' ' ? CHAR_SPACE : CHAR_PUNCTUATION;
    u8_mbtouc(&c, (const uint8_t *)text.data + i, text.len - i);
    if (uc_is_general_category_withtable(c, UC_CATEGORY_MASK_Zs)) return CHAR_SPACE;
    bool punctuation = uc_is_general_category_withtable(c, UC_CATEGORY_MASK_P | UC_CATEGORY_MASK_S);
    return punctuation ? CHAR_PUNCTUATION : CHAR_WORD;
}

enum char_class class_before(struct slice text, size_t i)
{
    if (i == 0) return CHAR_SPACE;
    size_t start = i - 1;
    while (start > 0 && i - start < 4 && is_continuation(byte_at(text, start)))
        start--;
    return class_at(text, start);
}

static size_t web_prefix_bytes(struct slice text)
{
    static const char *const PREFIXES[] = {"https://", "http://", "www."};
    for (size_t i = 0; i < ARRAY_COUNT(PREFIXES); i++)
        if (slice_starts_nocase(text, PREFIXES[i])) return strlen(PREFIXES[i]);
    return 0;
}

static bool ends_url(struct slice text, size_t i)
{
    char c = byte_at(text, i);
    if ((c & 0x80) != 0) return !is_continuation(c) && class_at(text, i) != CHAR_WORD;
    return c <= ' ' || is_one_of(c, "<>\"`\\") || (c == ']' && byte_at(text, i + 1) == '(');
}

size_t bare_url_bytes(struct slice text, size_t i)
{
    static const char OPENERS[] = "([{", CLOSERS[] = ")]}";
    if (!is_one_of(byte_at(text, i), "hHwW") || is_alnum(byte_at(text, i - 1))) return 0;
    size_t host = i + web_prefix_bytes(slice_from(text, i)), end = host;
    if (host == i || byte_at(text, host) == '/') return 0;

    ptrdiff_t unmatched[3] = {0}; /* For each kind of bracket, closers minus openers. */
    for (; !ends_url(text, end); end++)
        for (size_t k = 0; k < ARRAY_COUNT(unmatched); k++)
            unmatched[k] += (byte_at(text, end) == CLOSERS[k]) - (byte_at(text, end) == OPENERS[k]);
    for (; end > host; end--) {
        char last = byte_at(text, end - 1);
        const char *closer = strchr(CLOSERS, last);
        if (closer != NULL ? unmatched[closer - CLOSERS]-- <= 0 : !is_one_of(last, ".,;:!?'*_~"))
            return end - i;
    }
    return 0;
}

bool is_linkable(struct slice url)
{
    static const char *const SCHEMES[] = {"https://", "http://", "mailto:"};
    for (size_t i = 0; i < ARRAY_COUNT(SCHEMES); i++)
        if (url.len > strlen(SCHEMES[i]) && slice_starts_nocase(url, SCHEMES[i])) return true;
    return false;
}

bool has_scheme(struct slice text)
{
    size_t i = 0;
    while (i < SCHEME_BYTES_MAX &&
           (is_alnum(byte_at(text, i)) || is_one_of(byte_at(text, i), "+-.")))
        i++;
    return i > 1 && is_alnum(byte_at(text, 0)) && !is_digit(byte_at(text, 0)) &&
           byte_at(text, i) == ':' && class_at(text, i + 1) != CHAR_SPACE;
}

bool is_autolink(struct slice url, struct slice label)
{
    if (label.len == 0) return false;
    if (slice_equal(url, label)) return true;
    (void)slice_split(&url, ':');
    (void)slice_after(url, "//", &url);
    return slice_equal(url, label);
}

struct slice trimmed(struct slice text)
{
    size_t from = 0;
    while (text.len > 0 && is_one_of(byte_at(text, text.len - 1), " \t\r\n"))
        text.len--;
    while (is_one_of(byte_at(text, from), " \t\r\n"))
        from++;
    return slice_from(text, from);
}

size_t whole_graphemes(struct slice text, size_t bytes_max)
{
    if (text.len <= bytes_max) return text.len;
    size_t seen = bytes_max + 1, end = bytes_max;
    while (is_continuation(byte_at(text, seen)))
        seen++;
    char *breaks = mem_alloc(seen);
    u8_grapheme_breaks(text.data, seen, breaks);
    while (end > 0 && !breaks[end])
        end--;
    free(breaks);
    return end;
}
