/* tests/chatd/doctor/stun_fuzz.c -- parses the input as a TURN server's response, and builds the
 * next request from the result. */
#include "chatd/doctor/stun.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct stun_request request = {.username = slice_str("user"), .password = slice_str("secret")};
    struct stun_response response;
    struct buf message = {0}, next = {0};
    if (bytes > UINT16_MAX) return 0;
    CHECK(!stun_read((struct slice){data, bytes}, request.id, &response) ||
          bytes >= STUN_HEADER_BYTES);

    /* Parse the input again, this time as the attributes after a valid header. Try both a success
     * header and an error header. */
    stun_write(&request, &message);
    message.len = STUN_HEADER_BYTES;
    buf_put(&message, data, bytes);
    message.data[0] = 0x01;
    message.data[2] = (uint8_t)(bytes >> 8);
    message.data[3] = (uint8_t)bytes;
    for (int error = 0; error < 2; error++, next.len = 0) {
        message.data[1] = error ? 0x13 : 0x03;
        if (!stun_read(buf_bytes(&message), request.id, &response)) continue;
        CHECK((response.error != 0) == error);
        request.realm = response.realm;
        request.nonce = response.nonce;
        stun_write(&request, &next);
        CHECK(stun_body_bytes(next.data) == (int)(next.len - STUN_HEADER_BYTES));
    }
    buf_free(&message);
    buf_free(&next);
    return 0;
}
