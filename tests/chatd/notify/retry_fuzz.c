/* tests/chatd/notify/retry_fuzz.c -- decodes the input as a notification that was saved for retry,
 * and checks that it survives encoding and decoding again. */
#include "chatd/notify/retries.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct retry retry, again;
    struct buf value = {0};
    if (retry_decode((struct slice){data, bytes}, &retry) != 0) return 0;
    retry_encode(&retry, &value);
    CHECK(retry_decode(buf_bytes(&value), &again) == 0);
    CHECK(slice_equal(again.chat, retry.chat) && again.seq == retry.seq);
    CHECK(again.due_ms == retry.due_ms && again.due_ms >= 0);
    CHECK(again.from == retry.from && again.until == retry.until);
    buf_free(&value);
    return 0;
}
