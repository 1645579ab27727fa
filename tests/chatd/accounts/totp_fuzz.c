/* tests/chatd/accounts/totp_fuzz.c -- fuzzes TOTP secrets, codes and stored states. No input may
 * cause a crash or be accepted twice, and every state must survive a round trip. */
#include "chatd/accounts/totp.h"

enum { NOW_MS = 59 * 1000 }; /* The seed corpus contains RFC 6238's test code for this time. */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct slice input = {data, bytes};
    struct totp totp, again;
    struct buf value = {0};
    if (!totp_init(&totp, input) && totp_decode(input, &totp) != 0)
        CHECK(totp_init(&totp, slice_str("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")));
    (void)totp_verify(&totp, input, NOW_MS);
    CHECK(totp_verify(&totp, input, NOW_MS) != TOTP_ACCEPTED);
    (void)totp_verify(&totp, slice_str("000000"), NOW_MS);
    CHECK(totp_wait_ms(&totp, NOW_MS) <= TOTP_WAIT_MAX_MS);
    totp_encode(&totp, &value);
    CHECK(totp_decode(buf_bytes(&value), &again) == 0);
    CHECK(again.used_step == totp.used_step && again.recovery_count == totp.recovery_count);
    buf_free(&value);
    return 0;
}
