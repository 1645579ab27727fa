/* chatd/net/compress.h -- DEFLATE for WebSocket messages (RFC 7692) and HTTP responses (gzip).
 *
 * Every message is compressed and decompressed on its own. Connections therefore need no
 * compression state, and all recipients share one compressed frame. A frame's size also reveals
 * nothing about other messages.
 *
 * Within a message, the compressed size does reveal whether one part repeats another. An attacker
 * who controls one part and sees the size on the network can use that to guess the rest (the CRIME
 * and BREACH attacks). The code that builds a message must therefore choose an `enum compression`
 * that is safe for it.
 * Owns:   zlib's state, about 370 KiB, allocated on first use. Thread: one at a time.
 * Tests:  compress_test, compress_fuzz. */
#ifndef CHATD_NET_COMPRESS_H_
#define CHATD_NET_COMPRESS_H_

#include "log/base/base.h"
#include "log/base/codec.h"

enum compression {
    COMPRESS_NONE, /* The default. Required if the message contains a credential. */
    COMPRESS_ALL,  /* For a message that contains text from at most one chat. */
    /* For a message with events from several chats. Bodies (`b`), titles and the fields after them
     * stay uncompressed, so their content has no effect on how the rest compresses. */
    COMPRESS_EXCEPT_BODIES,
};

enum { COMPRESS_BYTES_MIN = 1024 }; /* A shorter message fits into one packet anyway. */

struct z_stream_s;

/* Zero-initialize before use. The fields are private. */
struct compressor {
    struct z_stream_s *deflater, *inflater;
    uint8_t *inflated;
};
void compressor_free(struct compressor *c);

/* Compress JSON text into `out`, which must be empty and which the caller frees. compress_message
 * produces a WebSocket payload, and compress_gzip a gzip body. Both return false if compression is
 * impossible or saves nothing; the caller then sends the original text. */
MUST_CHECK bool compress_message(struct compressor *c, struct slice json, enum compression how,
                                 struct buf *out);
MUST_CHECK bool compress_gzip(struct compressor *c, struct slice json, enum compression how,
                              struct buf *out);

/* Decompress the payload of a client's message. *text is valid until the next call. Stops and
 * returns ERR_TOO_BIG once the text exceeds CLIENT_FRAME_BYTES_MAX. Returns ERR_CORRUPT if the
 * payload is not complete DEFLATE data, or refers to an earlier message. */
MUST_CHECK int decompress_message(struct compressor *c, struct slice payload, struct slice *text);

#endif /* CHATD_NET_COMPRESS_H_ */
