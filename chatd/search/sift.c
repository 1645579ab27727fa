/* chatd/search/sift.c -- see sift.h. */
#include "chatd/search/sift.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/proto/out.h"

/* ---- the line that was typed ---- */

/* Phones write quotes in pairs, and Japanese keyboards blanks of their own. How many bytes the one
 * at text has; 0: it is none. */
static size_t one_of(struct slice text, const char *const signs[])
{
    for (size_t i = 0; signs[i] != NULL; i++) {
        size_t len = strlen(signs[i]);
        if (text.len >= len && memcmp(text.data, signs[i], len) == 0) return len;
    }
    return 0;
}
static size_t quote_at(struct slice text)
{
    static const char *const SIGNS[] = {"\"",     "\u201c", "\u201d", "\u201e",
                                        "\u00ab", "\u00bb", NULL};
    return one_of(text, SIGNS);
}
static size_t blank_at(struct slice text)
{
    static const char *const SIGNS[] = {" ", "\t", "\n", "\r", "\u00a0", "\u3000", NULL};
    return one_of(text, SIGNS);
}

static void skip(struct slice *text, size_t bytes)
{
    *text = (struct slice){(const char *)text->data + bytes, text->len - bytes};
}

/* What stands at the front of *text: in quotes, or up to a blank. *text goes on behind it. */
static struct slice piece_take(struct slice *text, bool *quoted)
{
    size_t quote = quote_at(*text), sign = 0;
    *quoted = quote > 0;
    skip(text, quote);
    struct slice piece = {text->data, 0};
    while (text->len > 0) {
        sign = quote > 0 ? quote_at(*text) : blank_at(*text);
        if (sign > 0) break;
        skip(text, 1);
        piece.len++;
    }
    if (text->len > 0) skip(text, sign);
    return piece;
}

static int phrase_add(struct sift *sift, struct slice piece, bool without, bool begins)
{
    struct sift_phrase phrase = {.first = (uint8_t)sift->terms_count, .without = without};
    struct word_reader terms = terms_of(piece);
    struct word term;
    while (word_next(&terms, &term)) {
        if (sift->terms_count == SIFT_TERMS_MAX) return ERR_TOO_BIG;
        sift->terms[sift->terms_count++] = term;
        phrase.count++;
    }
    if (phrase.count == 0) return 0; /* Nothing but punctuation. */
    if (sift->phrases_count == SIFT_PHRASES_MAX) return ERR_TOO_BIG;
    phrase.begins = begins && !sift->terms[sift->terms_count - 1].single;
    sift->phrases[sift->phrases_count++] = phrase;
    return 0;
}

/* ---- operators ---- */

/* Days from 1970 to the first of a month, in the calendar of today; month may be above 12. */
static int64_t days_to(int64_t year, int64_t month)
{
    year += (month - 1) / 12;
    month = (month - 1) % 12 + 1;
    int64_t y = month <= 2 ? year - 1 : year, m = month <= 2 ? month + 9 : month - 3;
    return 365 * y + y / 4 - y / 100 + y / 400 + (153 * m + 2) / 5 - 719468;
}

/* 2026, 2026-03, 2026-3-17 or 17.3.2026: when it begins and ends. False: it is none of these. */
static bool period_parse(struct slice text, int zone_min, int64_t *from_ms, int64_t *to_ms)
{
    char copy[12] = "", rest = 0;
    int year = 0, month = 0, day = 0;
    if (text.len > 10) return false;
    memcpy(copy, text.data, text.len);
    bool dotted = strchr(copy, '.') != NULL;
    int count = dotted ? sscanf(copy, "%2d.%2d.%4d%c", &day, &month, &year, &rest)
                       : sscanf(copy, "%4d-%2d-%2d%c", &year, &month, &day, &rest);
    if (strspn(copy, dotted ? "0123456789." : "0123456789-") != text.len) return false;
    if (count < 1 || count > 3 || year < 1970 || (count == 1 && text.len != 4)) return false;
    if (count == 2 && text.len > 7) return false;
    if ((count > 1 && (month < 1 || month > 12)) || (count > 2 && (day < 1 || day > 31)))
        return false;
    int64_t from = days_to(year, count > 1 ? month : 1) + (count > 2 ? day - 1 : 0);
    int64_t to = count == 1   ? days_to(year + 1, 1)
                 : count == 2 ? days_to(year, month + 1)
                              : from + 1;
    if (count > 2 && from >= days_to(year, month + 1)) return false; /* 30 February. */
    *from_ms = (from * 1440 - zone_min) * 60000;
    *to_ms = (to * 1440 - zone_min) * 60000;
    return true;
}

static int name_add(struct sift *sift, struct slice value, bool chat)
{
    if (value.len > 0 && *(const char *)value.data == '@') skip(&value, 1);
    if (sift->names_count == SIFT_NAMES_MAX) return ERR_TOO_BIG;
    struct sift_name *name = &sift->names[sift->names_count++];
    *name = (struct sift_name){.chat = chat};
    name->len = (uint8_t)(value.len < sizeof(name->text) ? value.len : sizeof(name->text));
    memcpy(name->text, value.data, name->len);
    return 0;
}

/* Which operator text begins with; *text goes on behind its colon. */
enum operator{ OPERATOR_NONE, FROM, IN, BEFORE, AFTER, ON, HAS };
static enum operator operator_take(struct slice *text)
{
    static const char *const NAMES[] = {"from:", "in:", "before:", "after:", "on:", "has:"};
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        size_t len = strlen(NAMES[i]);
        if (text->len <= len || memcmp(text->data, NAMES[i], len) != 0) continue;
        struct slice value = *text;
        skip(&value, len);
        if (blank_at(value) > 0) continue;
        *text = value;
        return (enum operator)(i + 1);
    }
    return OPERATOR_NONE;
}

/* False: value is none for this operator, so all is text. */
static bool operator_apply(struct sift *sift, enum operator operator, struct slice value,
                           int zone_min, int *err)
{
    int64_t from_ms = 0, to_ms = 0;
    if (operator== FROM || operator== IN) {
        if (value.len > 0) *err = name_add(sift, value, operator== IN);
        return value.len > 0;
    }
    if (operator== HAS) {
        bool link = slice_equal(value, slice_str("link"));
        if (!link && !slice_equal(value, slice_str("file"))) return false;
        sift->has |= link ? SIFT_LINK : SIFT_FILE;
        return true;
    }
    if (!period_parse(value, zone_min, &from_ms, &to_ms)) return false;
    if (operator== BEFORE) to_ms = from_ms, from_ms = INT64_MIN;
    if (operator== AFTER) from_ms = to_ms, to_ms = INT64_MAX;
    if (from_ms > sift->from_ms) sift->from_ms = from_ms;
    if (to_ms < sift->to_ms) sift->to_ms = to_ms;
    return true;
}

int sift_parse(struct slice query, int zone_min, struct sift *out)
{
    *out = (struct sift){.from_ms = INT64_MIN, .to_ms = INT64_MAX};
    int err = 0;
    while (query.len > 0 && err == 0) {
        size_t blank = blank_at(query);
        if (blank > 0) {
            skip(&query, blank);
            continue;
        }
        bool quoted;
        struct slice rest = query;
        enum operator operator= operator_take(&rest);
        if (operator!= OPERATOR_NONE &&
            operator_apply(out, operator, piece_take(&rest, &quoted), zone_min, &err)) {
            query = rest;
            continue;
        }
        bool without = *(const char *)query.data == '-' && query.len > 1;
        if (without) skip(&query, 1);
        struct slice piece = piece_take(&query, &quoted);
        bool begins = !quoted && piece.len > 0 && ((const char *)piece.data)[piece.len - 1] == '*';
        err = phrase_add(out, piece, without, begins);
    }
    return err;
}

bool sift_has_words(const struct sift *sift)
{
    for (unsigned i = 0; i < sift->phrases_count; i++)
        if (!sift->phrases[i].without) return true;
    return false;
}

/* ---- messages ---- */

/* The terms of a text as far as a phrase looks back. */
struct past {
    struct word terms[SIFT_TERMS_MAX];
    unsigned count; /* Of all that were read. */
};

static const struct word *past_at(const struct past *past, unsigned back)
{
    return &past->terms[(past->count - 1 - back) % SIFT_TERMS_MAX];
}

/* Whether the phrase ends with the latest term. */
static bool phrase_ends(const struct sift *sift, const struct sift_phrase *phrase,
                        const struct past *past)
{
    if (past->count < phrase->count) return false;
    for (unsigned back = 0; back < phrase->count; back++) {
        const struct word *term = past_at(past, back);
        const struct word *wanted = &sift->terms[phrase->first + phrase->count - 1U - back];
        bool longer = back == 0 && phrase->begins && term->len > wanted->len;
        if ((term->len != wanted->len && !longer) ||
            memcmp(term->text, wanted->text, wanted->len) != 0)
            return false;
    }
    return true;
}

/* In order; what overlaps becomes one. */
static void mark_add(struct sift_found *found, struct sift_mark mark)
{
    found->times++;
    while (found->marks_count > 0 && found->marks[found->marks_count - 1].end > mark.at) {
        const struct sift_mark *last = &found->marks[--found->marks_count];
        if (last->at < mark.at) mark.at = last->at;
        if (last->end > mark.end) mark.end = last->end;
    }
    if (found->marks_count < SIFT_MARKS_MAX) found->marks[found->marks_count++] = mark;
}

bool sift_text(const struct sift *sift, struct slice text, struct sift_found *found)
{
    struct past past;
    struct word_reader terms = terms_of(text);
    uint32_t seen = 0, all = 0;
    _Static_assert(SIFT_PHRASES_MAX <= 32, "a bit for each phrase");
    past.count = 0;
    *found = (struct sift_found){.marks_count = 0};
    for (unsigned i = 0; i < sift->phrases_count; i++)
        if (!sift->phrases[i].without) all |= 1U << i;
    while (sift->phrases_count > 0 && word_next(&terms, &past.terms[past.count % SIFT_TERMS_MAX])) {
        past.count++;
        for (unsigned i = 0; i < sift->phrases_count; i++) {
            const struct sift_phrase *phrase = &sift->phrases[i];
            if (!phrase_ends(sift, phrase, &past)) continue;
            if (phrase->without) return false;
            seen |= 1U << i;
            mark_add(found, (struct sift_mark){past_at(&past, phrase->count - 1U)->at,
                                               past_at(&past, 0)->end});
        }
    }
    return seen == all;
}

/* The first character that begins at `at` or later, and behind a blank if there is one soon. */
static size_t cut_at(struct slice text, size_t at)
{
    const char *bytes = text.data;
    for (size_t i = at; i < text.len && i < at + 16; i++)
        if (bytes[i] == ' ') return i + 1;
    while (at < text.len && ((uint8_t)bytes[at] & 0xC0) == 0x80)
        at++;
    return at;
}

void sift_excerpt(struct slice text, const struct sift_found *found, struct buf *out)
{
    enum { BEFORE_BYTES = 80 };
    const char *bytes = text.data;
    size_t from = 0, to = text.len;
    if (found->marks_count > 0 && found->marks[0].at > BEFORE_BYTES)
        from = cut_at(text, found->marks[0].at - BEFORE_BYTES);
    if (from > (found->marks_count > 0 ? found->marks[0].at : 0)) from = found->marks[0].at;
    if (to - from > SIFT_EXCERPT_BYTES) to = cut_at(text, from + SIFT_EXCERPT_BYTES);
    struct buf part = {0};
    size_t at = from;
    if (from > 0) buf_put(&part, "\u2026", 3);
    out_array(out);
    for (unsigned i = 0; i < found->marks_count && found->marks[i].end <= to; i++) {
        buf_put(&part, bytes + at, found->marks[i].at - at);
        out_string(out, buf_bytes(&part));
        at = found->marks[i].end;
        out_string(out, (struct slice){bytes + found->marks[i].at, at - found->marks[i].at});
        part.len = 0;
    }
    if (at < to) buf_put(&part, bytes + at, to - at);
    if (to < text.len) buf_put(&part, "\u2026", 3);
    out_string(out, buf_bytes(&part));
    out_array_end(out);
    buf_free(&part);
}
