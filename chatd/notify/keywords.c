/* chatd/notify/keywords.c -- see keywords.h. */
#include "chatd/notify/keywords.h"

#include "chatd/proto/normalize.h"
#include "chatd/proto/segment.h"
#include "chatd/proto/value.h"

void keyword_text_free(struct keyword_text *text)
{
    buf_free(&text->raw);
    buf_free(&text->normalized);
    buf_free(&text->accents);
    buf_free(&text->boundaries);
}

/* Each keyword is stored as two slices: its normalized text, and its accent codes from
 * normalize_phrase, without trailing zeroes. */
void keywords_load(struct buf *keywords, struct slice json)
{
    struct values values;
    struct buf normalized = {0}, accents = {0};
    const struct value *list = json.len > 0 ? values_read(json, 1, &values) : NULL;
    buf_free(keywords);
    if (list == NULL) return;
    for (const struct value *word = NULL; (word = value_next(list, word)) != NULL;) {
        normalized.len = accents.len = 0;
        normalize_phrase(value_string(word), &normalized, &accents);
        if (normalized.len == 0) continue;
        while (accents.len > 0 && accents.data[accents.len - 1] == 0)
            accents.len--;
        buf_slice(keywords, buf_bytes(&normalized));
        buf_slice(keywords, buf_bytes(&accents));
    }
    buf_free(&accents);
    buf_free(&normalized);
    values_free(&values);
}

static bool accents_agree(struct slice wanted, const uint8_t *found)
{
    const uint8_t *accents = wanted.data;
    for (size_t i = 0; i < wanted.len; i++)
        if (accents[i] != 0 && found[i] != 0 && accents[i] != found[i]) return false;
    return true;
}

/* Whether a match starts and ends at word boundaries. In scripts without spaces, such as Chinese,
 * any position counts as a boundary, because a dictionary could split words wrongly and lose a
 * notification. */
static bool is_whole(struct keyword_text *text, size_t at, size_t len)
{
    if (text->boundaries.len == 0) segment(buf_bytes(&text->normalized), false, &text->boundaries);
    const uint8_t *from = text->boundaries.data + at;
    return from[0] != BOUNDARY_NONE && from[len] != BOUNDARY_NONE;
}

static bool contains(struct keyword_text *text, struct slice word, struct slice accents)
{
    const uint8_t *start = text->normalized.data, *at = start, *end = start + text->normalized.len;
    for (; (at = memmem(at, (size_t)(end - at), word.data, word.len)) != NULL; at++)
        if (is_whole(text, (size_t)(at - start), word.len) &&
            accents_agree(accents, text->accents.data + (at - start)))
            return true;
    return false;
}

bool keywords_match(struct slice keywords, struct keyword_text *text)
{
    if (keywords.len > 0 && text->raw.len > 0) {
        normalize_phrase(buf_bytes(&text->raw), &text->normalized, &text->accents);
        buf_free(&text->raw);
    }
    for (struct reader r = reader_of(keywords); text->normalized.len > 0 && reader_left(&r) > 0;) {
        struct slice word = read_slice(&r, keywords.len);
        if (contains(text, word, read_slice(&r, keywords.len))) return true;
    }
    return false;
}
