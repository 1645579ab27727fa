/* chatd/bots/signature.c -- see signature.h. */
#include "chatd/bots/signature.h"

#include <stdio.h>

#include "log/base/codec.h"

/* The signature is over id, time and body, with points between them. */
void signed_fill(struct signed_head *head, const char *id, int64_t now_ms, struct slice key,
                 struct slice body)
{
    static const char TYPE[] = "Content-Type: application/json";
    char begin[SIGNED_ID_BYTES_MAX + 32], signature[SECRET_SIGNATURE_BYTES + 1];
    long long now_s = now_ms / 1000;
    struct buf text = {0};
    CHECK(strlen(id) <= SIGNED_ID_BYTES_MAX);
    buf_put(&text, begin, (size_t)snprintf(begin, sizeof(begin), "%s.%lld.", id, now_s));
    buf_put(&text, body.data, body.len);
    secret_sign(key, buf_bytes(&text), signature);
    buf_free(&text);
    snprintf(head->id, sizeof(head->id), "webhook-id: %s", id);
    snprintf(head->time, sizeof(head->time), "webhook-timestamp: %lld", now_s);
    snprintf(head->signature, sizeof(head->signature), "webhook-signature: %s", signature);
    const char *const lines[] = {TYPE, head->id, head->time, head->signature, NULL};
    memcpy(head->lines, lines, sizeof(lines));
}
