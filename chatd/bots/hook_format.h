/* chatd/bots/hook_format.h -- the formats of incoming webhooks, and how one is stored.
 *
 * Format: USER_HOOK has the slices hash and group. Unless the format is Slack's, the format (u8)
 *         and the signing secret (a slice) follow. Version 0.5 would ignore those two.
 * Thread: any; no state. Tests: webhook_test. */
#ifndef CHATD_BOTS_HOOK_FORMAT_H_
#define CHATD_BOTS_HOOK_FORMAT_H_

#include "log/base/codec.h"

/* These values are stored. */
enum hook_format { HOOK_SLACK, HOOK_MARKDOWN, HOOK_GITHUB, HOOK_FORMATS };
extern const char *const HOOK_FORMAT_NAMES[HOOK_FORMATS];

enum { LEVEL_HOOK_FORMATS = 15 };
#define WHY_NO_HOOK_FORMATS "this format is not available until the cluster's upgrade is finished"
#define WHY_NO_GITHUB_MENTIONS "a webhook in GitHub's format never mentions anyone"

struct stored_hook {
    struct slice hash; /* The hash of the secret in the URL. */
    struct slice chat;
    enum hook_format format;
    struct slice secret; /* GitHub signs its requests with it. Empty for the other formats. */
};

void stored_hook_encode(const struct stored_hook *hook, struct buf *out);
/* Decode USER_HOOK. *out points into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int stored_hook_decode(struct slice value, struct stored_hook *out);

#endif /* CHATD_BOTS_HOOK_FORMAT_H_ */
