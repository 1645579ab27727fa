/* tests/chatd/net/compress_fuzz.c -- decompresses the input as if a client had sent it, and checks
 * that the input survives a compression round trip. All inputs share one compressor, as connections
 * do in the server. */
#include "chatd/net/compress.h"
#include "chatd/proto/limits.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static struct compressor compressor;

static void round_trip(struct slice text, enum compression how)
{
    struct buf payload = {0};
    struct slice again;
    if (compress_message(&compressor, text, how, &payload)) {
        CHECK(payload.len < text.len);
        CHECK(decompress_message(&compressor, buf_bytes(&payload), &again) == 0);
        CHECK(slice_equal(again, text));
    }
    buf_free(&payload);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct slice text;
    struct buf repeated = {0};
    if (bytes == 0 || bytes > CLIENT_FRAME_BYTES_MAX / 4) return 0;
    int err = decompress_message(&compressor, (struct slice){data, bytes}, &text);
    CHECK(err == 0 ? text.len <= CLIENT_FRAME_BYTES_MAX : err == ERR_CORRUPT || err == ERR_TOO_BIG);
    /* Repeat the input, so that deflate finds back-references that cross message bodies. */
    for (int i = 0; i < 4; i++)
        buf_put(&repeated, data, bytes);
    round_trip(buf_bytes(&repeated), COMPRESS_ALL);
    round_trip(buf_bytes(&repeated), COMPRESS_EXCEPT_BODIES);
    buf_free(&repeated);
    return 0;
}
