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
