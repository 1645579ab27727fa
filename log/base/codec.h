/* log/base/codec.h -- bytes out and bytes in: a growing buffer and a bounded reader.
 *
 * Every decoder of network or disk bytes reads through struct reader, which cannot step out of
 * its bytes: the first read that would sets failed, and all later reads give zeroes.
 * Format: integers little endian; varint is LEB128, at most 10 bytes, shortest form only.
 * What takes less than a call is defined here.
 * Thread: any, one at a time. */
#ifndef LOG_BASE_CODEC_H_
#define LOG_BASE_CODEC_H_

#include <endian.h>

#include "log/base/base.h"

enum { VARINT_BYTES_MAX = 10 };

/* Integers at fixed places, for headers that are filled in afterwards. */
static inline void put_u16(uint8_t *at, uint16_t value)
{
    value = htole16(value);
    memcpy(at, &value, sizeof(value));
}
static inline void put_u32(uint8_t *at, uint32_t value)
{
    value = htole32(value);
    memcpy(at, &value, sizeof(value));
}
static inline void put_u64(uint8_t *at, uint64_t value)
{
    value = htole64(value);
    memcpy(at, &value, sizeof(value));
}
static inline uint16_t get_u16(const uint8_t *at)
{
    uint16_t value;
    memcpy(&value, at, sizeof(value));
    return le16toh(value);
}
static inline uint32_t get_u32(const uint8_t *at)
{
    uint32_t value;
    memcpy(&value, at, sizeof(value));
    return le32toh(value);
}
static inline uint64_t get_u64(const uint8_t *at)
{
    uint64_t value;
    memcpy(&value, at, sizeof(value));
    return le64toh(value);
}

/* Bytes being written. All zeroes is an empty buffer; buf_free ends it. */
struct buf {
    uint8_t *data;   /* Owned; NULL while nothing was reserved. */
    size_t len;      /* Bytes written. */
    size_t capacity; /* Bytes reserved. */
};

void buf_free(struct buf *b);               /* Leaves an empty buffer. */
void buf_widen(struct buf *b, size_t more); /* For buf_reserve, which found too little room. */
/* Room for more bytes beyond len. */
static inline void buf_reserve(struct buf *b, size_t more)
{
    if (more > b->capacity - b->len) buf_widen(b, more);
}
/* Adds bytes, uninitialised; where they are. */
static inline uint8_t *buf_grow(struct buf *b, size_t bytes)
{
    buf_reserve(b, bytes);
    uint8_t *at = b->data + b->len;
    b->len += bytes;
    return at;
}
static inline void buf_u8(struct buf *b, uint8_t value)
{
    *buf_grow(b, 1) = value;
}
static inline void buf_u16(struct buf *b, uint16_t value)
{
    put_u16(buf_grow(b, 2), value);
}
static inline void buf_u32(struct buf *b, uint32_t value)
{
    put_u32(buf_grow(b, 4), value);
}
static inline void buf_u64(struct buf *b, uint64_t value)
{
    put_u64(buf_grow(b, 8), value);
}
void buf_put(struct buf *b, const void *data, size_t bytes); /* data copied. */
/* The bytes take the place of what there is, in no more memory than they need: for what stays. */
void buf_keep(struct buf *b, struct slice bytes);
void buf_varint(struct buf *b, uint64_t value);
void buf_slice(struct buf *b, struct slice s); /* varint length, then the bytes (copied). */
static inline struct slice buf_bytes(const struct buf *b)
{
    return (struct slice){b->data, b->len};
}

/* Bytes being read. */
struct reader {
    const uint8_t *at; /* Borrowed from whom the reader was made for. */
    const uint8_t *end;
    bool failed;
};

extern const uint8_t READER_NOTHING[]; /* Where a reader of no bytes stands. */
static inline struct reader reader_of(struct slice s)
{
    const uint8_t *at = s.data == NULL ? READER_NOTHING : s.data; /* NULL + 0 is undefined. */
    return (struct reader){at, at + s.len, false};
}
static inline size_t reader_left(const struct reader *r)
{
    return (size_t)(r->end - r->at);
}
/* Where the next bytes are, or NULL after failing the reader. */
static inline const uint8_t *reader_take(struct reader *r, size_t bytes)
{
    if (r->failed || reader_left(r) < bytes) {
        r->failed = true;
        return NULL;
    }
    const uint8_t *at = r->at;
    r->at += bytes;
    return at;
}
static inline uint8_t read_u8(struct reader *r)
{
    const uint8_t *at = reader_take(r, 1);
    return at == NULL ? 0 : *at;
}
static inline uint16_t read_u16(struct reader *r)
{
    const uint8_t *at = reader_take(r, 2);
    return at == NULL ? 0 : get_u16(at);
}
static inline uint32_t read_u32(struct reader *r)
{
    const uint8_t *at = reader_take(r, 4);
    return at == NULL ? 0 : get_u32(at);
}
static inline uint64_t read_u64(struct reader *r)
{
    const uint8_t *at = reader_take(r, 8);
    return at == NULL ? 0 : get_u64(at);
}
uint64_t read_varint_long(struct reader *r); /* Any varint; read_varint is faster. */
static inline uint64_t read_varint(struct reader *r)
{
    /* Most have one byte, and reading rows is mostly reading varints. */
    if (!r->failed && r->at != r->end && *r->at < 0x80) return *r->at++;
    return read_varint_long(r);
}
/* A varint of at most max; a larger one fails the reader and gives 0. */
static inline uint64_t read_bounded(struct reader *r, uint64_t max)
{
    uint64_t value = read_varint(r);
    if (value <= max) return value;
    r->failed = true;
    return 0;
}
/* Borrowed from the reader's bytes. */
static inline struct slice read_bytes(struct reader *r, size_t bytes)
{
    const uint8_t *at = reader_take(r, bytes);
    return at == NULL ? (struct slice){NULL, 0} : (struct slice){at, bytes};
}
/* As buf_slice wrote it; borrowed. */
static inline struct slice read_slice(struct reader *r, size_t bytes_max)
{
    size_t bytes = (size_t)read_bounded(r, bytes_max);
    return read_bytes(r, bytes);
}
/* True when nothing failed and nothing is left. */
static inline bool reader_done(const struct reader *r)
{
    return !r->failed && r->at == r->end;
}

#endif /* LOG_BASE_CODEC_H_ */
