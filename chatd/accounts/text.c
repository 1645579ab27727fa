/* chatd/accounts/text.c -- see text.h. Uses libunistring. */
#include "chatd/accounts/text.h"

#include <stdlib.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>
#include <uniwidth.h>

#include "log/base/bytes.h"

static bool is_invisible(ucs4_t letter)
{
    return uc_is_property_white_space(letter) ||
           uc_is_property_default_ignorable_code_point(letter);
}

struct slice text_trim(struct slice text)
{
    if (text.len == 0) return text;
    const uint8_t *from = text.data, *to = from + text.len;
    ucs4_t letter;
    while (from < to) {
        int bytes = u8_mbtouc(&letter, from, (size_t)(to - from));
        if (!is_invisible(letter)) break;
        from += bytes;
    }
    while (from < to) {
        const uint8_t *last = u8_prev(&letter, to, from);
        if (last == NULL || !is_invisible(letter)) break;
        to = last;
    }
    return (struct slice){from, (size_t)(to - from)};
}

struct slice text_trim_name(struct slice text)
{
    enum { BLACK_FLAG = 0x1F3F4, TAG_FIRST = 0xE0020, TAG_LAST = 0xE007F };
    struct slice name = text_trim(text);
    if (name.len == 0) return name;
    const uint8_t *from = name.data, *end = (const uint8_t *)text.data + text.len;
    ucs4_t base, next;
    if (u8_prev(&base, from + name.len, from) == NULL || base < 0x80) return name;
    for (bool tag = true; tag && from + name.len < end;) {
        int bytes = u8_mbtouc(&next, from + name.len, (size_t)(end - from) - name.len);
        tag = base == BLACK_FLAG && next >= TAG_FIRST && next <= TAG_LAST;
        if (tag || uc_is_property_variation_selector(next)) name.len += (size_t)bytes;
    }
    return name;
}

static void append_and_free(uint8_t *result, size_t bytes, struct buf *out)
{
    /* The input is already validated as UTF-8, so NULL can only mean out of memory. */
    CHECK(result != NULL);
    buf_put(out, result, bytes);
    free(result);
}

void text_nfkc(struct slice text, struct buf *out)
{
    size_t bytes = 0;
    if (text.len == 0) return;
    uint8_t *result = u8_normalize(UNINORM_NFKC, text.data, text.len, NULL, &bytes);
    append_and_free(result, bytes, out);
}

void text_fold(struct slice text, struct buf *out)
{
    size_t bytes = 0;
    if (text.len == 0) return;
    uint8_t *result = u8_casefold(text.data, text.len, NULL, UNINORM_NFKC, NULL, &bytes);
    append_and_free(result, bytes, out);
}

void text_replace_controls(struct slice text, struct buf *out)
{
    static const char REPLACEMENT[] = "\xef\xbf\xbd";
    const uint8_t *at = text.data;
    for (size_t left = text.len; left > 0;) {
        ucs4_t letter;
        int bytes = u8_mbtouc(&letter, at, left); /* Invalid UTF-8 decodes as U+FFFD. */
        bool is_control = uc_is_cntrl(letter) || uc_is_property_bidi_control(letter);
        if (is_control || letter == 0xfffd)
            buf_str(out, REPLACEMENT);
        else
            buf_put(out, at, (size_t)bytes);
        at += bytes;
        left -= (size_t)bytes;
    }
}

/* Approximates the "highly restrictive" level of UTS 39, which browsers apply to host names. */
bool text_one_alphabet(struct slice text)
{
    static const char *const MIXABLE_SCRIPTS[] = {"Common",   "Inherited", "Han",   "Hiragana",
                                                  "Katakana", "Bopomofo",  "Hangul"};
    const uc_script_t *found = NULL;
    const uint8_t *at = text.data;
    for (size_t left = text.len; left > 0;) {
        ucs4_t letter;
        int bytes = u8_mbtouc(&letter, at, left);
        const uc_script_t *script = uc_script(letter);
        bool any = script == NULL;
        for (size_t i = 0; i < ARRAY_COUNT(MIXABLE_SCRIPTS) && !any; i++)
            any = strcmp(script->name, MIXABLE_SCRIPTS[i]) == 0;
        if (!any && found != NULL && script != found) return false;
        if (!any) found = script;
        at += bytes;
        left -= (size_t)bytes;
    }
    return true;
}

size_t text_letters(struct slice text)
{
    return u8_mbsnlen(text.data, text.len);
}

size_t text_width(struct slice text)
{
    return (size_t)u8_width(text.data, text.len, "UTF-8");
}

bool text_is_word(struct slice text)
{
    bool after_letter = false;
    for (size_t at = 0; at < text.len;) {
        ucs4_t c;
        at += (size_t)u8_mbtouc(&c, (const uint8_t *)text.data + at, text.len - at);
        bool letter = uc_is_general_category_withtable(c, UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_N);
        bool mark = uc_is_general_category_withtable(c, UC_CATEGORY_MASK_M);
        if (uc_is_property_default_ignorable_code_point(c)) return false;
        if (!letter && !(after_letter && (mark || c == '-' || c == '_' || c == '.'))) return false;
        after_letter = letter || mark;
    }
    return after_letter;
}
