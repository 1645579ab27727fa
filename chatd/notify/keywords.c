/* chatd/notify/keywords.c -- see keywords.h. */
#include "chatd/notify/keywords.h"

#include "chatd/proto/normalize.h"
#include "chatd/proto/value.h"

void keywords_load(struct buf *keywords, struct slice json)
{
    struct values values;
    struct buf normalized = {0};
    const struct value *list = json.len > 0 ? values_read(json, 1, &values) : NULL;
    buf_free(keywords);
    if (list == NULL) return;
    for (const struct value *word = NULL; (word = value_next(list, word)) != NULL;) {
        normalized.len = 0;
        normalize(value_string(word), &normalized);
        if (normalized.len > 0) buf_slice(keywords, buf_bytes(&normalized));
    }
    buf_free(&normalized);
    values_free(&values);
}

static bool contains(struct slice text, struct slice word)
{
    const uint8_t *at = text.data, *end = at + text.len;
    for (; (at = memmem(at, (size_t)(end - at), word.data, word.len)) != NULL; at++)
        if (!char_splits_word(text, at) && !char_splits_word(text, at + word.len)) return true;
    return false;
}

bool keywords_match(struct slice keywords, struct slice text)
{
    for (struct reader r = reader_of(keywords); text.len > 0 && reader_left(&r) > 0;)
        if (contains(text, read_slice(&r, keywords.len))) return true;
    return false;
}
