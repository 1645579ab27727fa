/* chatd/limits/quotas.h -- limits on how much data one user may create.
 *
 * A daily quota is a token bucket that holds a day's worth and refills steadily. Each front-end
 * counts separately, in memory. Thread: the worker's. */
#ifndef CHATD_LIMITS_QUOTAS_H_
#define CHATD_LIMITS_QUOTAS_H_

#include "chatd/proto/error.h"

struct worker;

/* X(name, the setting's name without "limit-"). ARCHIVES and FACTOR_CHANGES are not configurable;
 * they keep a user from flooding the audit log. */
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

/* Each of these functions deducts from one of the user's daily quotas. If the quota is used up, it
 * returns false and sets *fault. */
MUST_CHECK bool quota_group(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_webhook(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_archive(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_factor_change(struct worker *worker, struct slice user, struct fault *fault);
MUST_CHECK bool quota_bytes(struct worker *worker, struct slice user, size_t bytes,
                            struct fault *fault);
/* Count `user` adding `other` to a group. This quota is per pair of users. */
MUST_CHECK bool quota_add(struct worker *worker, struct slice user, struct slice other,
                          struct fault *fault);

#endif /* CHATD_LIMITS_QUOTAS_H_ */
