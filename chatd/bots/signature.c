/* chatd/bots/signature.c -- see signature.h. */
#include "chatd/bots/signature.h"

#include <stdio.h>

#include "log/base/bytes.h"

void sign_request(struct signed_headers *headers, const char *id, int64_t now_ms, struct slice key,
                  struct slice body)
{
    static const char TYPE[] = "Content-Type: application/json";
    char signature[SECRET_SIGNATURE_BYTES + 1];
    long long now_s = now_ms / 1000;
    struct buf text = {0};
    CHECK(strlen(id) <= SIGNED_ID_BYTES_MAX);
    buf_printf(&text, "%s.%lld.", id, now_s);
    buf_append(&text, body);
    secret_sign(key, buf_bytes(&text), signature);
    buf_free(&text);
    snprintf(headers->id, sizeof(headers->id), "webhook-id: %s", id);
    snprintf(headers->time, sizeof(headers->time), "webhook-timestamp: %lld", now_s);
    snprintf(headers->signature, sizeof(headers->signature), "webhook-signature: %s", signature);
    const char *const lines[] = {TYPE, headers->id, headers->time, headers->signature, NULL};
    memcpy(headers->lines, lines, sizeof(lines));
}

void slack_key_make(char out[SLACK_KEY_BYTES + 1])
{
    char random[SECRET_BYTES + 1];
    secret_make(random);
    /* Slack's keys consist of hex digits. The HMAC only converts the secret to that format. */
    secret_hmac(slice_str(random), slice_str(""), out);
}

struct slice slack_verification_token(struct slice key, char out[SECRET_HASH_BYTES + 1])
{
    secret_hash(key, out);
    return slice_str(out);
}

void sign_slack_request(struct signed_headers *headers, const char *type, int64_t now_ms,
                        struct slice key, struct slice body)
{
    char signature[SECRET_HMAC_BYTES + 1];
    long long now_s = now_ms / 1000;
    struct buf text = {0};
    buf_printf(&text, "v0:%lld:", now_s);
    buf_append(&text, body);
    secret_hmac(key, buf_bytes(&text), signature);
    buf_free(&text);
    snprintf(headers->time, sizeof(headers->time), "X-Slack-Request-Timestamp: %lld", now_s);
    snprintf(headers->signature, sizeof(headers->signature), "X-Slack-Signature: v0=%s", signature);
    const char *const lines[] = {type, headers->time, headers->signature, NULL, NULL, NULL};
    memcpy(headers->lines, lines, sizeof(lines));
}

void mark_slack_retry(struct signed_headers *headers, unsigned number, int status)
{
    snprintf(headers->retry, sizeof(headers->retry), "X-Slack-Retry-Num: %u", number);
    headers->lines[3] = headers->retry;
    headers->lines[4] =
        status > 0 ? "X-Slack-Retry-Reason: http_error" : "X-Slack-Retry-Reason: connection_failed";
}
