/* chatd/proto/position.c -- see position.h. */
#include "chatd/proto/position.h"

#include <stdlib.h>

#include "chatd/proto/out.h"
#include "log/base/limits.h"

enum { INDEX_BYTES_MAX = 17 }; /* A point and 64 bits in hex. */
_Static_assert(
    2 + INDEX_BYTES_MAX * (1 + (int)PARTITIONS_MAX) < (int)POSITION_BYTES_MAX,
    "a cursor must hold every partition's index, or changes would be reported repeatedly");

index_t position_of(const struct position *position, part_t part)
{
    return part < position->parts_count ? position->indexes[part] : 0;
}

void position_set(struct position *position, part_t part, index_t index)
{
    CHECK(part < PARTITIONS_MAX);
    if (part >= position->parts_count) {
        unsigned count = part + 1u;
        position->indexes = mem_resize(position->indexes, count * sizeof(position->indexes[0]));
        while (position->parts_count < count)
            position->indexes[position->parts_count++] = 0;
    }
    position->indexes[part] = index;
}

void position_copy(struct position *to, const struct position *from)
{
    position_free(to);
    to->listed = from->listed;
    for (unsigned i = from->parts_count; i > 0; i--)
        position_set(to, (part_t)(i - 1), from->indexes[i - 1]);
}

void position_free(struct position *position)
{
    free(position->indexes);
    *position = (struct position){0};
}

void position_write(const struct position *position, struct buf *out)
{
    char text[POSITION_BYTES_MAX], digits[NUMBER_BYTES_MAX];
    size_t len = 1;
    text[0] = '2';
    for (unsigned i = 0; i <= position->parts_count; i++) {
        uint64_t value = i == 0 ? position->listed : position->indexes[i - 1];
        struct slice number = number_text(value, 16, digits);
        text[len++] = '.';
        memcpy(text + len, number.data, number.len);
        len += number.len;
    }
    out_string(out, (struct slice){text, len});
}

int position_read(struct slice text, struct position *out)
{
    char copy[POSITION_BYTES_MAX + 1];
    struct position position = {0};
    if (text.len < 2 || text.len > POSITION_BYTES_MAX) return ERR_INVAL;
    memcpy(copy, text.data, text.len);
    copy[text.len] = '\0';
    if (copy[0] < '1' || copy[0] > '9' || copy[1] != '.') return ERR_INVAL;
    if (copy[0] == '2') {
        char *at = copy + 1, *end;
        for (unsigned i = 0; *at == '.' && i <= PARTITIONS_MAX; i++, at = end) {
            uint64_t number = strtoull(at + 1, &end, 16);
            if (end == at + 1) break;
            if (i == 0)
                position.listed = number;
            else
                position_set(&position, (part_t)(i - 1), number);
        }
        if (*at != '\0') {
            position_free(&position);
            return ERR_INVAL;
        }
    }
    position_free(out);
    *out = position;
    return 0;
}
