/* chatd/files/form_part.c -- see form_part.h. */
#include "chatd/files/form_part.h"

#include "log/base/bytes.h"

enum { BEFORE_BYTES_MAX = 8192, AFTER_BYTES_MAX = 1024 };

/* Returns the offset just after `text`, or 0 if it is not there. */
static size_t end_of(struct slice bytes, size_t from, const char *text)
{
    const char *start = bytes.data;
    const char *found =
        from < bytes.len ? memmem(start + from, bytes.len - from, text, strlen(text)) : NULL;
    return found == NULL ? 0 : (size_t)(found - start) + strlen(text);
}

/* The file is the first part that has a file name. */
static void skip_headers(struct form_part *part, struct slice *bytes)
{
    size_t before = part->around.len, room = BEFORE_BYTES_MAX - before;
    buf_append(&part->around, slice_range(*bytes, 0, bytes->len < room ? bytes->len : room));
    size_t name = end_of(buf_bytes(&part->around), 0, "; filename");
    size_t start = name == 0 ? 0 : end_of(buf_bytes(&part->around), name, "\r\n\r\n");
    part->has_begun = start != 0;
    *bytes = slice_from(*bytes, part->has_begun ? start - before : bytes->len);
    if (part->has_begun) part->around.len = 0;
}

bool form_part_take(struct form_part *part, struct slice *bytes, bool last)
{
    if (!part->has_begun) skip_headers(part, bytes);
    if (!part->has_begun) return !last && part->around.len < BEFORE_BYTES_MAX;
    size_t own = bytes->len < part->left ? bytes->len : (size_t)part->left;
    if (part->around.len + bytes->len - own > AFTER_BYTES_MAX) return false;
    buf_append(&part->around, slice_from(*bytes, own));
    bytes->len = own;
    part->left -= own;
    return !last || slice_starts(buf_bytes(&part->around), "\r\n--");
}
