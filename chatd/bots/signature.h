/* chatd/bots/signature.h -- builds the headers of a signed request, in either the Standard Webhooks
 * format or Slack's format.
 *
 * The signature lets the receiver verify who sent the request and when. The length of the signing
 * key selects the format.
 * Thread: any; no state. */
#ifndef CHATD_BOTS_SIGNATURE_H_
#define CHATD_BOTS_SIGNATURE_H_

#include "chatd/proto/secret.h"

enum {
    SIGNED_ID_BYTES_MAX = 64,
    SLACK_KEY_BYTES = SECRET_HMAC_BYTES,
    /* In Slack's format, escaping can turn one byte of a message into six. */
    SLACK_REQUEST_BYTES_MAX = 8 * BODY_BYTES_MAX,
};
_Static_assert((int)SLACK_KEY_BYTES > (int)SECRET_KEY_BYTES, "the length selects the format");

struct signed_headers {
    /* The header lines for a struct outgoing_request. They point into this struct, so do not move
     * it. */
    const char *lines[6];
    char id[16 + SIGNED_ID_BYTES_MAX], time[64], signature[96], retry[32];
};
/* Sign a request in the Standard Webhooks format. `key` comes from secret_key_make. */
void sign_request(struct signed_headers *headers, const char *id, int64_t now_ms, struct slice key,
                  struct slice body);

/* Write a new signing secret for Slack's format, as a C string. */
void slack_key_make(char out[SLACK_KEY_BYTES + 1]);
static inline bool is_slack_key(struct slice key)
{
    return key.len == SLACK_KEY_BYTES;
}
/* Derive the verification token, which older Slack apps check instead of the signature. The token
 * is sent with every request, and does not reveal the key. The result points into `out`. */
struct slice slack_verification_token(struct slice key, char out[SECRET_HASH_BYTES + 1]);
/* Sign a request in Slack's format. `type` is the complete Content-Type header line, and must be in
 * static storage. */
void sign_slack_request(struct signed_headers *headers, const char *type, int64_t now_ms,
                        struct slice key, struct slice body);
/* Add the headers that mark the request as a retry. `status` is the HTTP status of the previous
 * attempt, or -1 if there was no response. */
void mark_slack_retry(struct signed_headers *headers, unsigned number, int status);

#endif /* CHATD_BOTS_SIGNATURE_H_ */
