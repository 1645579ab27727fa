/* chatd/proto/position.c -- see position.h. */
#include "chatd/proto/position.h"

#include <stdlib.h>

#include "chatd/proto/out.h"
#include "log/base/limits.h"

/* A point and 64 bits in hex. Naming a partition takes less than the index that was skipped. */
enum { INDEX_BYTES_MAX = 17 };
_Static_assert(
    2 + INDEX_BYTES_MAX * (1 + (int)PARTITIONS_MAX) < (int)POSITION_BYTES_MAX,
    "a cursor must hold every partition's index, or changes would be reported repeatedly");

/* The place of the first entry that is not below part. */
static unsigned place_of(const struct position *position, part_t part)
{
    unsigned low = 0, high = position->parts_count;
    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (position->parts[middle].part < part)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

index_t position_of(const struct position *position, part_t part)
{
    unsigned at = place_of(position, part);
    if (at == position->parts_count || position->parts[at].part != part) return 0;
    return position->parts[at].index;
}

void position_set(struct position *position, part_t part, index_t index)
{
    CHECK(part < PARTITIONS_MAX);
    unsigned at = place_of(position, part), count = position->parts_count;
    if (at == count || position->parts[at].part != part) {
        struct position_part *parts = mem_resize(position->parts, (count + 1) * sizeof(*parts));
        memmove(parts + at + 1, parts + at, (count - at) * sizeof(*parts));
        position->parts = parts;
        position->parts_count++;
    }
    position->parts[at] = (struct position_part){part, index};
}

void position_copy(struct position *to, const struct position *from)
{
    size_t bytes = from->parts_count * sizeof(from->parts[0]);
    position_free(to);
    *to = *from;
    to->parts = bytes == 0 ? NULL : memcpy(mem_alloc(bytes), from->parts, bytes);
}

void position_free(struct position *position)
{
    free(position->parts);
    *position = (struct position){0};
}

/* ---- text ---- */

static void put_number(struct buf *out, char before, uint64_t value)
{
    char digits[NUMBER_BYTES_MAX];
    struct slice number = number_text(value, 16, digits);
    buf_u8(out, (uint8_t)before);
    buf_put(out, number.data, number.len);
}

void position_write(const struct position *position, struct buf *out)
{
    unsigned next = 0;
    out_raw(out, slice_str("\"3"));
    put_number(out, '.', position->listed);
    for (unsigned i = 0; i < position->parts_count; i++) {
        const struct position_part *one = &position->parts[i];
        if (next < one->part) put_number(out, '.', one->part);
        put_number(out, next < one->part ? '-' : '.', one->index);
        next = one->part + 1U;
    }
    buf_u8(out, '"');
}

/* Take the character `before` and a number of at most 64 bits from the front of *text. */
static bool take_number(struct slice *text, char before, uint64_t *out)
{
    const char *at = text->data;
    size_t len = 1;
    if (text->len == 0 || at[0] != before) return false;
    for (*out = 0; len < text->len && len < INDEX_BYTES_MAX; len++) {
        bool digit = at[len] >= '0' && at[len] <= '9';
        if (!digit && (at[len] < 'a' || at[len] > 'f')) break;
        *out = *out << 4 | (uint64_t)(digit ? at[len] - '0' : at[len] - 'a' + 10);
    }
    if (len > 1) *text = (struct slice){at + len, text->len - len};
    return len > 1;
}

/* Partitions must ascend, so that no text makes position_set move entries. */
static bool take_numbers(struct slice text, bool may_skip, struct position *out)
{
    if (!take_number(&text, '.', &out->listed)) return false;
    for (uint64_t part = 0, index, named; text.len > 0; part++) {
        if (!take_number(&text, '.', &index)) return false;
        named = index;
        if (may_skip && named >= part && take_number(&text, '-', &index)) part = named;
        if (part >= PARTITIONS_MAX) return false;
        if (index != 0) position_set(out, (part_t)part, index);
    }
    return true;
}

int position_read(struct slice text, struct position *out)
{
    const char *at = text.data;
    struct position position = {0};
    if (text.len < 2 || text.len > POSITION_BYTES_MAX) return ERR_INVAL;
    if (at[0] < '1' || at[0] > '9' || at[1] != '.') return ERR_INVAL;
    if ((at[0] == '2' || at[0] == '3') &&
        !take_numbers((struct slice){at + 1, text.len - 1}, at[0] == '3', &position)) {
        position_free(&position);
        return ERR_INVAL;
    }
    position_free(out);
    *out = position;
    return 0;
}
