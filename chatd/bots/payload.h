/* chatd/bots/payload.h -- extracts the JSON object from the body of a webhook request.
 *
 * Shell scripts often produce invalid JSON, because they paste text into a template. Their alerts
 * must still get through, so the parser repairs unambiguous syntax errors.
 * Format: JSON, or a URL-encoded or multipart form with JSON in its field `payload`. The JSON may
 *         have single quotes, trailing commas, and raw line breaks, stray backslashes or half an
 *         emoji in its strings. It is in the declared charset, or in UTF-8 if that is missing or
 *         unknown. Invalid bytes become U+FFFD.
 * Bounds: values beyond a fixed number or depth are dropped, which bounds the memory of
 *         the tree and the parser's stack.
 * Thread: any; no state. Tests: slack_test, slack_fuzz. */
#ifndef CHATD_BOTS_PAYLOAD_H_
#define CHATD_BOTS_PAYLOAD_H_

#include <jansson.h>

#include "log/base/codec.h"

/* Return the body's JSON object, which the caller owns, or NULL if there is none. `type` is the
 * body's Content-Type, and may be empty. *incomplete is set if part of the object was dropped. */
json_t *payload_parse(struct slice body, struct slice type, bool *incomplete);

/* Append the error for a body that payload_parse refused, as a C string. This is Slack's
 * "invalid_payload", followed by advice if the charset is the likely cause. */
void payload_explain(struct slice body, struct slice type, struct buf *out);

#endif /* CHATD_BOTS_PAYLOAD_H_ */
