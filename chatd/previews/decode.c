/* chatd/previews/decode.c -- see decode.h. Calls zlib. */
#include "chatd/previews/decode.h"

#define ZLIB_CONST
#include <zlib.h>

#include "log/base/bytes.h"

struct slice decode_compressed(struct slice body, size_t bytes_max, struct buf *storage)
{
    enum { GZIP_OR_ZLIB = 32 };
    if (!slice_starts(body, "\x1f\x8b") && !slice_starts(body, "\x78")) return body;
    z_stream stream = {.next_in = body.data,
                       .avail_in = (uInt)body.len,
                       .next_out = buf_grow(storage, bytes_max),
                       .avail_out = (uInt)bytes_max};
    CHECK(inflateInit2(&stream, MAX_WBITS + GZIP_OR_ZLIB) == Z_OK);
    /* Ignore errors, because the page may be truncated and only its start is needed. */
    (void)inflate(&stream, Z_SYNC_FLUSH);
    storage->len = stream.total_out;
    (void)inflateEnd(&stream);
    return storage->len > 0 ? buf_bytes(storage) : body;
}
