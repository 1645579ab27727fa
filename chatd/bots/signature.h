/* chatd/bots/signature.h -- the headers of a request that is signed as Standard Webhooks specifies.
 *
 * The receiver can verify who sent it and when, and detect duplicates. Thread: any; no state. */
#ifndef CHATD_BOTS_SIGNATURE_H_
#define CHATD_BOTS_SIGNATURE_H_

#include "chatd/proto/secret.h"

enum { SIGNED_ID_BYTES_MAX = 64 };

struct signed_headers {
    const char
        *lines[5]; /* For outgoing_request. They point into this struct, so do not move it. */
    char id[16 + SIGNED_ID_BYTES_MAX], time[48], signature[32 + SECRET_SIGNATURE_BYTES];
};
/* key: from secret_key_make. */
void sign_request(struct signed_headers *headers, const char *id, int64_t now_ms, struct slice key,
                  struct slice body);

#endif /* CHATD_BOTS_SIGNATURE_H_ */
