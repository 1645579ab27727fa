/* chatd/doctor/stun.h -- the STUN messages that create and delete a TURN allocation.
 *
 * Thread: any; no state. Format: RFC 8489 and RFC 8656, with long-term credentials.
 * Tests:  doctor_test, against coturn; stun_fuzz. */
#ifndef CHATD_DOCTOR_STUN_H_
#define CHATD_DOCTOR_STUN_H_

#include <sys/socket.h>

#include "log/base/codec.h"

enum { STUN_HEADER_BYTES = 20, STUN_ID_BYTES = 12 };

/* All slices are borrowed. */
struct stun_request {
    bool release; /* Delete the allocation instead of creating it. */
    uint8_t id[STUN_ID_BYTES];
    struct slice username, password;
    /* Copied from the server's 401 response. If `nonce` is empty, no credentials are sent. */
    struct slice realm, nonce;
};
/* Encode the request into `out`, which must be empty. */
void stun_write(const struct stun_request *request, struct buf *out);

/* Return the body length from a header of STUN_HEADER_BYTES, or -1 if it is not a STUN header. */
int stun_body_bytes(const uint8_t *header);

/* The slices point into the message. */
struct stun_response {
    int error; /* The STUN error code, such as 401, or 0 on success. */
    struct slice reason, realm, nonce;
    struct sockaddr_storage relayed; /* The allocated address; ss_family is 0 if absent. */
};
/* Parse a response. Returns false if it is malformed, or its transaction id is not `id`. */
MUST_CHECK bool stun_read(struct slice message, const uint8_t id[STUN_ID_BYTES],
                          struct stun_response *out);

#endif /* CHATD_DOCTOR_STUN_H_ */
