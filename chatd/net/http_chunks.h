/* chatd/net/http_chunks.h -- decodes a chunked request body (RFC 9112, section 7.1).
 *
 * The parser is strict, so that it cannot disagree with a reverse proxy about where the body ends
 * (request smuggling). Every line must end with CRLF, and a chunk size may contain only hex digits.
 * Extensions and trailers are skipped.
 * Thread: any. Bounds: no input is buffered. Tests: transport_api_test, http_chunks_fuzz. */
#ifndef CHATD_NET_HTTP_CHUNKS_H_
#define CHATD_NET_HTTP_CHUNKS_H_

#include "log/base/codec.h"

/* The limit on the total size of one body's chunk extensions and trailers. */
enum { CHUNKS_SKIPPED_BYTES_MAX = 16 * 1024 };

enum chunks_state {
    CHUNKS_SIZE,
    CHUNKS_SPACE, /* Between a size and its extension. */
    CHUNKS_EXTENSION,
    CHUNKS_DATA,
    CHUNKS_DATA_END,
    CHUNKS_TRAILERS, /* At the start of a line after the last chunk. */
    CHUNKS_TRAILER,
    CHUNKS_DONE,
    CHUNKS_MALFORMED,
};

/* Zero-initialize this for each body. Only `state` is public. */
struct http_chunks {
    enum chunks_state state;
    bool after_cr;
    unsigned digits_count;
    unsigned skipped_bytes;
    uint64_t left_bytes; /* Bytes left in the current chunk. */
};

/* Decode the next `len` bytes of input in place. The chunk data is moved to the start of `bytes`,
 * and *data_bytes is set to its length. Returns the number of input bytes consumed, which is less
 * than `len` only if the state is now CHUNKS_DONE or CHUNKS_MALFORMED. */
size_t http_chunks_decode(struct http_chunks *chunks, uint8_t *bytes, size_t len,
                          size_t *data_bytes);

#endif /* CHATD_NET_HTTP_CHUNKS_H_ */
