/* chatd/limits/quotas.h -- limits on how much one user may add to what is stored.
 *
 * A daily quota is a token bucket that holds a day's worth and refills steadily. Each front-end
 * counts separately, in memory. Thread: the worker's. */
#ifndef CHATD_LIMITS_QUOTAS_H_
#define CHATD_LIMITS_QUOTAS_H_

#include "chatd/proto/error.h"

struct worker;

/* X(name, the setting without "limit-"). The last two are fixed, and protect the audit log. */
#define QUOTA_TABLE(X)            \
    X(CONNECTIONS, "connections") \
    X(MEMBERS, "members")         \
    X(BOTS, "bots")               \
    X(BLOCKS, "blocks")           \
    X(GROUPS, "groups")           \
    X(ADDS, "adds")               \
    X(WEBHOOKS, "webhooks")       \
    X(BYTES, "message-bytes")     \
    X(ARCHIVES, "archives")       \
    X(FACTOR_CHANGES, "factor-changes")

enum quota_kind {
#define X(name, setting) QUOTA_##name,
    QUOTA_TABLE(X)
#undef X
        QUOTA_KINDS
};

/* Each takes from a daily quota of user. False: it is used up, and *fault says so. */
MUST_CHECK bool quota_group(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_webhook(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_archive(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_factor_change(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_bytes(struct worker *worker, struct slice user, size_t bytes,
                            struct fault *fault);
/* user adds other to a group. */
MUST_CHECK bool quota_add(struct worker *worker, struct slice user, struct slice other,
                          struct fault *fault);

#endif /* CHATD_LIMITS_QUOTAS_H_ */
