/* chatd/net/compress.c -- see compress.h. Calls zlib. */
#include "chatd/net/compress.h"

#include <stdlib.h>
#define ZLIB_CONST
#include <zlib.h>

#include "chatd/proto/limits.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum {
    LEVEL = 3,               /* The best of zlib's fast levels. */
    MEMORY_LEVEL = 8,        /* zlib's default. */
    FLUSH_BYTES_MAX = 16,    /* A flush may add this many bytes beyond deflateBound. */
    AT_BLOCK_BOUNDARY = 128, /* A flag that inflate sets in z_stream.data_type. */
};

/* A flush ends with an empty stored (uncompressed) block. These are its LEN and NLEN fields. */
static const uint8_t FLUSH_TAIL[4] = {0x00, 0x00, 0xff, 0xff};

void compressor_free(struct compressor *c)
{
    if (c->deflater != NULL) (void)deflateEnd(c->deflater);
    if (c->inflater != NULL) (void)inflateEnd(c->inflater);
    free(c->deflater);
    free(c->inflater);
    free(c->inflated);
    *c = (struct compressor){0};
}

/* ---- compressing ---- */

/* Compress `text`, which must not be empty, append it to `out`, and flush. */
static void put_compressed(z_stream *z, struct slice text, struct buf *out)
{
    uInt capacity = (uInt)deflateBound(z, text.len) + FLUSH_BYTES_MAX;
    buf_reserve(out, capacity);
    z->next_in = text.data;
    z->avail_in = (uInt)text.len;
    z->next_out = out->data + out->len;
    z->avail_out = capacity;
    CHECK(deflate(z, Z_SYNC_FLUSH) == Z_OK);
    CHECK(z->avail_out > 0);
    out->len += capacity - z->avail_out;
}

/* Append `text` uncompressed, by putting it into the empty stored block that ended the last flush.
 * zlib never sees the text. Its window gets the same number of zero bytes instead, so that later
 * back-references have the right distances. The zeroes can never be matched, because JSON contains
 * no zero bytes. */
static void put_stored(z_stream *z, struct slice text, struct buf *out)
{
    static const uint8_t zeroes[1024];
    out->len -= sizeof(FLUSH_TAIL);
    CHECK(memcmp(out->data + out->len, FLUSH_TAIL, sizeof(FLUSH_TAIL)) == 0);
    buf_u16(out, (uint16_t)text.len);
    buf_u16(out, (uint16_t)~text.len);
    buf_append(out, text);
    for (size_t left = text.len, bytes; left > 0; left -= bytes) {
        bytes = left < sizeof(zeroes) ? left : sizeof(zeroes);
        CHECK(deflateSetDictionary(z, zeroes, (uInt)bytes) == Z_OK);
    }
}

/* `text` starts with the value of a body or title. Return the number of bytes up to the closing
 * brace of the enclosing object. This count includes any later fields, such as the names of
 * attached files. Returns 0 if there is no closing brace. */
static size_t body_bytes(struct slice text)
{
    const char *chars = text.data;
    for (size_t at = 0;; at++) {
        size_t bytes = scan_value(slice_from(text, at));
        at += bytes;
        if (bytes == 0 || at == text.len) return 0;
        if (chars[at] != ',' && chars[at] != ':') return chars[at] == '}' ? at : 0;
    }
}

/* Return the offset of the next `b` or `title` value, or 0 if there is none. A plain text search is
 * safe, because quotes inside a JSON string are escaped. */
static size_t body_offset(struct slice json)
{
    static const char *const KEYS[] = {",\"b\":", ",\"title\":"};
    const char *chars = json.data;
    for (size_t at = 0; at < json.len; at++)
        for (size_t i = 0; chars[at] == ',' && i < ARRAY_COUNT(KEYS); i++)
            if (slice_starts(slice_from(json, at), KEYS[i])) return at + strlen(KEYS[i]);
    return 0;
}

/* Append *json to `out`, up to the end of its last message body. The bodies are left uncompressed,
 * and the text around them is compressed. Advance *json past the appended text. Returns false if
 * the text is not JSON, or if a body is too large for a stored block. */
static bool put_bodies(z_stream *z, struct slice *json, struct buf *out)
{
    if (memchr(json->data, 0, json->len) != NULL) return false;
    for (size_t from; (from = body_offset(*json)) != 0;) {
        size_t bytes = body_bytes(slice_from(*json, from));
        if (bytes == 0 || bytes > UINT16_MAX) return false;
        put_compressed(z, slice_range(*json, 0, from), out);
        put_stored(z, slice_range(*json, from, from + bytes), out);
        *json = slice_from(*json, from + bytes);
    }
    return true;
}

static bool put_json(struct compressor *c, struct slice json, enum compression how, struct buf *out)
{
    CHECK(how != COMPRESS_NONE);
    if (json.len == 0) return false;
    if (c->deflater == NULL) {
        c->deflater = mem_zero(sizeof(*c->deflater));
        CHECK(deflateInit2(c->deflater, LEVEL, Z_DEFLATED, -MAX_WBITS, MEMORY_LEVEL,
                           Z_DEFAULT_STRATEGY) == Z_OK);
    }
    CHECK(deflateReset(c->deflater) == Z_OK);
    if (how == COMPRESS_EXCEPT_BODIES && !put_bodies(c->deflater, &json, out)) return false;
    put_compressed(c->deflater, json, out);
    return true;
}

bool compress_message(struct compressor *c, struct slice json, enum compression how,
                      struct buf *out)
{
    if (!put_json(c, json, how, out)) return false;
    out->len -= sizeof(FLUSH_TAIL); /* RFC 7692, section 7.2.1. */
    return out->len < json.len;
}

/* Write the gzip header and trailer (RFC 1952) by hand. zlib would get the checksum and length
 * wrong, because it never sees the text that put_stored appends. */
bool compress_gzip(struct compressor *c, struct slice json, enum compression how, struct buf *out)
{
    static const uint8_t HEADER[] = {0x1f, 0x8b, Z_DEFLATED, 0, 0, 0, 0, 0, 0, 0xff};
    static const uint8_t FINAL_BLOCK[] = {0x03, 0x00};
    buf_put(out, HEADER, sizeof(HEADER));
    if (!put_json(c, json, how, out)) return false;
    buf_put(out, FINAL_BLOCK, sizeof(FINAL_BLOCK));
    buf_u32(out, (uint32_t)crc32_z(0, json.data, json.len));
    buf_u32(out, (uint32_t)json.len);
    return out->len < json.len;
}

/* ---- decompressing ---- */

static int inflate_all(z_stream *z, struct slice bytes)
{
    z->next_in = bytes.data;
    z->avail_in = (uInt)bytes.len;
    return inflate(z, Z_SYNC_FLUSH);
}

int decompress_message(struct compressor *c, struct slice payload, struct slice *text)
{
    if (c->inflater == NULL) {
        c->inflater = mem_zero(sizeof(*c->inflater));
        c->inflated = mem_alloc(CLIENT_FRAME_BYTES_MAX + 1);
        CHECK(inflateInit2(c->inflater, -MAX_WBITS) == Z_OK);
    }
    z_stream *z = c->inflater;
    /* Clear the history, because the previous message may have been another user's. */
    CHECK(inflateReset(z) == Z_OK);
    z->next_out = c->inflated;
    z->avail_out = CLIENT_FRAME_BYTES_MAX + 1;
    int rv = inflate_all(z, payload);
    /* Only one byte, the start of an empty block, may follow a final block (RFC 7692, section
     * 7.2.3.4). */
    bool complete = rv == Z_STREAM_END && z->avail_in <= 1;
    if (rv == Z_OK && z->avail_out > 0) {
        rv = inflate_all(z, (struct slice){FLUSH_TAIL, sizeof(FLUSH_TAIL)});
        complete = rv == Z_STREAM_END || (rv == Z_OK && (z->data_type & AT_BLOCK_BOUNDARY));
    }
    if (z->avail_out == 0) return ERR_TOO_BIG;
    if (!complete) return ERR_CORRUPT;
    *text = (struct slice){c->inflated, z->total_out};
    return 0;
}
