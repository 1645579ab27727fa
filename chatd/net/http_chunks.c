/* chatd/net/http_chunks.c -- see http_chunks.h. */
#include "chatd/net/http_chunks.h"

#include "log/base/bytes.h"

enum { SIZE_DIGITS_MAX = 16 }; /* 16 hex digits fill 64 bits. */

/* Handle the CRLF that ends a line, and return the next state. */
static enum chunks_state line_ended(struct http_chunks *chunks)
{
    switch (chunks->state) {
        case CHUNKS_SIZE:
        case CHUNKS_SPACE:
        case CHUNKS_EXTENSION:
            if (chunks->digits_count == 0) return CHUNKS_MALFORMED;
            chunks->digits_count = 0;
            return chunks->left_bytes > 0 ? CHUNKS_DATA : CHUNKS_TRAILERS;
        case CHUNKS_DATA_END:
            return CHUNKS_SIZE;
        case CHUNKS_TRAILER:
            return CHUNKS_TRAILERS;
        default:
            return CHUNKS_DONE;
    }
}

/* Handle one byte within a line, and return the next state. */
static enum chunks_state parse_line_byte(struct http_chunks *chunks, uint8_t byte)
{
    int digit = hex_digit((char)byte);
    if (chunks->state == CHUNKS_SIZE && digit >= 0) {
        chunks->left_bytes = chunks->left_bytes << 4 | (uint64_t)digit;
        return ++chunks->digits_count <= SIZE_DIGITS_MAX ? CHUNKS_SIZE : CHUNKS_MALFORMED;
    }
    if (++chunks->skipped_bytes > CHUNKS_SKIPPED_BYTES_MAX || (byte < ' ' && byte != '\t'))
        return CHUNKS_MALFORMED;
    switch (chunks->state) {
        case CHUNKS_SIZE:
        case CHUNKS_SPACE:
            if (byte == ' ' || byte == '\t') return CHUNKS_SPACE;
            return byte == ';' ? CHUNKS_EXTENSION : CHUNKS_MALFORMED;
        case CHUNKS_EXTENSION:
            return CHUNKS_EXTENSION;
        case CHUNKS_DATA_END:
            return CHUNKS_MALFORMED;
        default:
            return CHUNKS_TRAILER;
    }
}

static void read_framing(struct http_chunks *chunks, uint8_t byte)
{
    if (chunks->after_cr)
        chunks->state = byte == '\n' ? line_ended(chunks) : CHUNKS_MALFORMED;
    else if (byte != '\r')
        chunks->state = parse_line_byte(chunks, byte);
    chunks->after_cr = byte == '\r';
}

size_t http_chunks_decode(struct http_chunks *chunks, uint8_t *bytes, size_t len,
                          size_t *data_bytes)
{
    size_t used = 0;
    *data_bytes = 0;
    while (used < len && chunks->state != CHUNKS_DONE && chunks->state != CHUNKS_MALFORMED) {
        if (chunks->state != CHUNKS_DATA) {
            read_framing(chunks, bytes[used++]);
            continue;
        }
        size_t part = len - used < chunks->left_bytes ? len - used : (size_t)chunks->left_bytes;
        memmove(bytes + *data_bytes, bytes + used, part);
        *data_bytes += part;
        used += part;
        chunks->left_bytes -= part;
        if (chunks->left_bytes == 0) chunks->state = CHUNKS_DATA_END;
    }
    return used;
}
