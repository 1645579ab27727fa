/* chatd/proto/json.c -- see json.h. */
#include "chatd/proto/json.h"

/* Whether a surrogate escape (\uD800 to \uDFFF) starts at offset `i`, and its second hex digit is
 * one of `digits`. */
static bool is_surrogate(const struct buf *text, size_t i, const char *digits)
{
    const char *at = (const char *)text->data + i;
    return i + 6 <= text->len && memcmp(at, "\\u", 2) == 0 && (at[2] | 32) == 'd' &&
           strchr(digits, at[3] | 32) != NULL;
}

static void repair(struct buf *text)
{
    for (size_t i = 0; i < text->len; i++) {
        if (text->data[i] != '\\') continue;
        if (is_surrogate(text, i, "89ab") && is_surrogate(text, i + 6, "cdef"))
            i += 6;
        else if (is_surrogate(text, i, "89abcdef") ||
                 (i + 6 <= text->len && memcmp(text->data + i, "\\u0000", 6) == 0))
            memcpy(text->data + i + 2, "fffd", 4);
        i++;
    }
}

json_t *json_load_lenient(struct buf *text, size_t flags, json_error_t *error)
{
    repair(text);
    json_t *tree = json_loadb((const char *)text->data, text->len, flags, error);
    if (tree != NULL || json_error_code(error) != json_error_numeric_overflow) return tree;
    return json_loadb((const char *)text->data, text->len, flags | JSON_DECODE_INT_AS_REAL, error);
}
