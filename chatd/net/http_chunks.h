/* chatd/net/http_chunks.h -- decodes a chunked request body (RFC 9112, section 7.1).
 *
 * It is strict, so that a proxy in front of us cannot see the body end at a different byte: every
 * line ends with CRLF, and a size has nothing but hex digits. Extensions and trailers are skipped.
 * Thread: any. Bounds: it keeps no input. Tests: transport_api_test, http_chunks_fuzz. */
#ifndef CHATD_NET_HTTP_CHUNKS_H_
#define CHATD_NET_HTTP_CHUNKS_H_

#include "log/base/codec.h"

enum { CHUNKS_SKIPPED_BYTES_MAX = 16 * 1024 }; /* All extensions and trailers of one body. */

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

/* All zeroes at the start of a body. Only state is public. */
struct http_chunks {
    enum chunks_state state;
    bool after_cr;
    unsigned digits_count;
    unsigned skipped_bytes;
    uint64_t left_bytes; /* Bytes left in the current chunk. */
};

/* Decode the next len bytes in place: their data is moved to the front, and *data_bytes is its
 * length. Returns how many bytes were used, which is less than len only if the state is now
 * CHUNKS_DONE or CHUNKS_MALFORMED. */
size_t http_chunks_decode(struct http_chunks *chunks, uint8_t *bytes, size_t len,
                          size_t *data_bytes);

#endif /* CHATD_NET_HTTP_CHUNKS_H_ */
