/* log/base/codec.c -- see codec.h. */
#include "log/base/codec.h"

#include <stdlib.h>

enum { BUF_BYTES_FIRST = 256 };

const uint8_t READER_NOTHING[1];

void buf_free(struct buf *b)
{
    free(b->data);
    *b = (struct buf){0};
}

void buf_widen(struct buf *b, size_t more)
{
    size_t need = b->len + more;
    CHECK(need >= b->len);
    size_t capacity = b->capacity;
    /* What comes at once, as a block does, mostly is all. */
    if (capacity == 0) capacity = need > BUF_BYTES_FIRST ? need : BUF_BYTES_FIRST;
    while (capacity < need)
        capacity += capacity / 2 + 1;
    b->data = mem_resize(b->data, capacity);
    b->capacity = capacity;
}

void buf_put(struct buf *b, const void *data, size_t bytes)
{
    if (bytes == 0) return;
    COST(COST_OF_BYTES(bytes));
    memcpy(buf_grow(b, bytes), data, bytes);
}

void buf_keep(struct buf *b, struct slice bytes)
{
    buf_free(b);
    if (bytes.len == 0) return;
    b->data = mem_copy(bytes.data, bytes.len);
    b->len = b->capacity = bytes.len;
}

__attribute__((noinline)) static void buf_varint_long(struct buf *b, uint64_t value)
{
    buf_reserve(b, VARINT_BYTES_MAX);
    uint8_t *data = b->data;
    size_t len = b->len;
    for (; value >= 0x80; value >>= 7)
        data[len++] = (uint8_t)(value | 0x80);
    data[len] = (uint8_t)value;
    b->len = len + 1;
}

/* Most varints have one byte, and that path saves no registers. */
void buf_varint(struct buf *b, uint64_t value)
{
    if (value < 0x80 && b->len < b->capacity)
        b->data[b->len++] = (uint8_t)value;
    else
        buf_varint_long(b, value);
}

void buf_slice(struct buf *b, struct slice s)
{
    buf_varint(b, s.len);
    buf_put(b, s.data, s.len);
}

uint64_t read_varint_long(struct reader *r)
{
    uint64_t value = 0;
    const uint8_t *at = r->at;
    if (r->failed) return 0;
    for (unsigned shift = 0; shift < 64 && at != r->end; shift += 7) {
        uint8_t byte = *at++;
        value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte & 0x80) continue;
        bool longer_than_needed = byte == 0 && shift > 0;
        bool overflows = shift == 63 && byte > 1;
        if (longer_than_needed || overflows) break;
        r->at = at;
        return value;
    }
    r->at = at;
    r->failed = true;
    return 0;
}
