/* tests/chatd/net/http_chunks_fuzz.c -- decodes the input as a chunked HTTP body. Splitting the
 * input into pieces must not change the decoded data or the body's end offset. A simple line-based
 * parser must get the same result. */
#include <stdlib.h>

#include "chatd/net/http_chunks.h"
#include "log/base/bytes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

/* Decode `text` in pieces of `step` bytes. Returns the offset at which the body ends, or 0 if the
 * body is incomplete or malformed. */
static size_t decode(struct slice text, size_t step, struct buf *out)
{
    struct http_chunks chunks = {0};
    size_t at = 0;
    while (at < text.len && chunks.state != CHUNKS_DONE && chunks.state != CHUNKS_MALFORMED) {
        size_t len = text.len - at < step ? text.len - at : step, data_bytes;
        uint8_t *piece = mem_copy((const uint8_t *)text.data + at, len);
        size_t used = http_chunks_decode(&chunks, piece, len, &data_bytes);
        CHECK(used > 0 && used <= len && data_bytes <= used);
        buf_put(out, piece, data_bytes);
        at += used;
        free(piece);
    }
    return chunks.state == CHUNKS_DONE ? at : 0;
}

/* Take the next line, and check that it ends in CRLF and has no other CR or LF. A lenient proxy
 * would end the line at a bare CR or LF, and so disagree with our decoder. */
static struct slice next_line(struct slice *text)
{
    struct slice line = slice_split(text, '\n');
    CHECK(line.len > 0);
    line.len--;
    CHECK(memchr(line.data, '\r', line.len + 1) == (const char *)line.data + line.len);
    return line;
}

static void check_by_lines(struct slice text, struct slice data)
{
    for (uint64_t size = 1; size > 0;) {
        char *line = mem_string(next_line(&text));
        CHECK(hex_digit(line[0]) >= 0);
        size = strtoull(line, NULL, 16);
        free(line);
        CHECK(size <= text.len && size <= data.len);
        if (size == 0) break;
        CHECK(memcmp(text.data, data.data, size) == 0);
        text = slice_from(text, size);
        data = slice_from(data, size);
        CHECK(next_line(&text).len == 0);
    }
    while (next_line(&text).len > 0)
        continue;
    CHECK(text.len == 0 && data.len == 0);
}

/* The first input byte sets the size of the pieces in which the rest is decoded. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    if (bytes < 2) return 0;
    struct slice text = {data + 1, bytes - 1};
    struct buf whole = {0}, pieces = {0};
    size_t end = decode(text, text.len, &whole);
    CHECK(decode(text, (size_t)data[0] + 1, &pieces) == end);
    CHECK(slice_equal(buf_bytes(&whole), buf_bytes(&pieces)));
    if (end > 0) check_by_lines((struct slice){text.data, end}, buf_bytes(&whole));
    buf_free(&whole);
    buf_free(&pieces);
    return 0;
}
