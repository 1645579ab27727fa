/* chatd/limits/quotas.c -- see quotas.h. Calls ledger.c. */
#include "chatd/limits/quotas.h"

#include "chatd/limits/ledger.h"
#include "chatd/worker.h"

static const uint64_t DAY_US = 24ULL * 3600 * 1000000;

enum { DAILY_ARCHIVES = 200, DAILY_FACTOR_CHANGES = 50 };

struct daily {
    enum quota_kind kind;
    uint64_t per_day;
    struct slice user, other; /* `other` is empty unless the quota is per pair of users. */
};

/* Deduct `amount` from a daily quota. Returns 0 on success, or else the milliseconds until enough
 * of the quota has refilled. */
static uint32_t take(struct worker *worker, struct daily quota, uint64_t amount)
{
    /* The first byte is a control character, so this key cannot collide with a user id. */
    char key[2 + 2 * ID_BYTES_MAX] = {(char)quota.kind};
    if (quota.per_day == 0 || worker->front->ledger == NULL) return 0;
    CHECK(quota.user.len <= ID_BYTES_MAX && quota.other.len <= ID_BYTES_MAX);
    memcpy(key + 1, quota.user.data, quota.user.len);
    if (quota.other.len > 0) memcpy(key + 2 + quota.user.len, quota.other.data, quota.other.len);
    uint64_t now_us = env_now_us(worker->env);
    struct ledger_entry *entry = ledger_open(
        worker->front->ledger, (struct slice){key, 2 + quota.user.len + quota.other.len}, now_us);
    uint64_t wait_us = ledger_take(entry, amount * DAY_US / quota.per_day, DAY_US, now_us);
    ledger_close(entry);
    if (wait_us == 0) return 0;
    worker->stats.quotas[quota.kind]++;
    return (uint32_t)((wait_us < DAY_US ? wait_us : DAY_US) / 1000 + 1);
}

bool quota_group(struct worker *worker, struct slice user, struct fault *fault)
{
    uint64_t max = worker->front->config->limits.daily_groups;
    if (take(worker, (struct daily){.kind = QUOTA_GROUPS, .per_day = max, .user = user}, 1) == 0)
        return true;
    return fault_set(fault, FAULT_QUOTA,
                     "a user can create at most %llu group%s per day: try again later",
                     (unsigned long long)max, max == 1 ? "" : "s") == 0;
}

bool quota_webhook(struct worker *worker, struct slice user, struct fault *fault)
{
    uint64_t max = worker->front->config->limits.daily_webhooks;
    if (take(worker, (struct daily){.kind = QUOTA_WEBHOOKS, .per_day = max, .user = user}, 1) == 0)
        return true;
    return fault_set(fault, FAULT_QUOTA,
                     "a user can create at most %llu webhook%s per day: try again later",
                     (unsigned long long)max, max == 1 ? "" : "s") == 0;
}

bool quota_archive(struct worker *worker, struct slice user, struct fault *fault)
{
    struct daily quota = {.kind = QUOTA_ARCHIVES, .per_day = DAILY_ARCHIVES, .user = user};
    if (take(worker, quota, 1) == 0) return true;
    return fault_set(fault, FAULT_QUOTA,
                     "you can archive, unarchive or undelete groups at most %d times per day: try "
                     "again later",
                     DAILY_ARCHIVES) == 0;
}

bool quota_factor_change(struct worker *worker, struct slice user, struct fault *fault)
{
    struct daily quota = {
        .kind = QUOTA_FACTOR_CHANGES, .per_day = DAILY_FACTOR_CHANGES, .user = user};
    if (take(worker, quota, 1) == 0) return true;
    return fault_set(fault, FAULT_QUOTA,
                     "you can change your second factor at most %d times per day: try again later",
                     DAILY_FACTOR_CHANGES) == 0;
}

bool quota_add(struct worker *worker, struct slice user, struct slice other, struct fault *fault)
{
    uint64_t max = worker->front->config->limits.daily_adds;
    if (take(worker, (struct daily){QUOTA_ADDS, max, user, other}, 1) == 0) return true;
    return fault_set(fault, FAULT_QUOTA,
                     "you can add %.*s to at most %llu group%s per day: try again later",
                     (int)other.len, (const char *)other.data, (unsigned long long)max,
                     max == 1 ? "" : "s") == 0;
}

/* Unlike the other quotas, this one fails with the retryable FAULT_RATE, so that clients resend the
 * message later instead of dropping it. */
bool quota_bytes(struct worker *worker, struct slice user, size_t bytes, struct fault *fault)
{
    uint64_t max = worker->front->config->limits.daily_bytes;
    uint32_t after_ms =
        take(worker, (struct daily){.kind = QUOTA_BYTES, .per_day = max, .user = user}, bytes);
    if (after_ms == 0) return true;
    (void)fault_set(fault, FAULT_RATE, "a user can write at most %llu byte%s of messages per day",
                    (unsigned long long)max, max == 1 ? "" : "s");
    fault->after_ms = after_ms;
    return false;
}
