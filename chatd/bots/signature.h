/* chatd/bots/signature.h -- the head of a request that is signed, as Standard Webhooks have it: its
 * receiver knows who sent it, when, and whether it is a double. Thread: any; no state. */
#ifndef CHATD_BOTS_SIGNATURE_H_
#define CHATD_BOTS_SIGNATURE_H_

#include "chatd/proto/secret.h"

enum { SIGNED_ID_BYTES_MAX = 64 };

struct signed_head {
    const char *lines[5]; /* As outgoing_request wants them; they point into the rest. */
    char id[16 + SIGNED_ID_BYTES_MAX], time[48], signature[32 + SECRET_SIGNATURE_BYTES];
};
/* key: of secret_key_make. head stays where it is. */
void signed_fill(struct signed_head *head, const char *id, int64_t now_ms, struct slice key,
                 struct slice body);

#endif /* CHATD_BOTS_SIGNATURE_H_ */
