/* chatd/limits/ledger.h -- per-user counters that all workers of a front-end share.
 *
 * Sharing them gives a user one budget, even with connections on several workers. Each entry holds
 * a connection count and a token bucket. The bucket is stored as the time at which it will be full
 * again, so amounts are expressed in microseconds of refill time.
 * Thread: any. Bounds: an entry is freed soon after it is closed and its bucket has refilled. */
#ifndef CHATD_LIMITS_LEDGER_H_
#define CHATD_LIMITS_LEDGER_H_

#include "log/base/base.h"

struct ledger;
struct ledger_entry;

struct ledger *ledger_create(void);
void ledger_destroy(struct ledger *ledger); /* All entries must be closed. Accepts NULL. */

/* Find or create the entry for `key`, which is copied. The entry is valid until ledger_close. */
struct ledger_entry *ledger_open(struct ledger *ledger, struct slice key, uint64_t now_us);
void ledger_close(struct ledger_entry *entry);

/* Take refill_us out of the bucket, even if that overdraws it. A negative amount is a refund. */
void ledger_charge(struct ledger_entry *entry, int64_t refill_us, uint64_t now_us);
/* Take refill_us out of a bucket that holds capacity_us, and return 0. If too little is left, take
 * nothing and return the number of microseconds to wait. */
uint64_t ledger_take(struct ledger_entry *entry, uint64_t refill_us, uint64_t capacity_us,
                     uint64_t now_us);
/* The time until the bucket is full again. */
uint64_t ledger_spent_us(const struct ledger_entry *entry, uint64_t now_us);

/* Keep a number for keep_us, for the next caller of ledger_recall with this key. */
void ledger_remember(struct ledger *ledger, struct slice key, uint64_t number, uint64_t keep_us,
                     uint64_t now_us);
/* Return that number and forget it, or return 0 if there is none. */
uint64_t ledger_recall(struct ledger *ledger, struct slice key, uint64_t now_us);

/* Count one more connection, or return false if the count has already reached `max`. */
MUST_CHECK bool ledger_connect(struct ledger_entry *entry, uint64_t max);
void ledger_disconnect(struct ledger_entry *entry);

#endif /* CHATD_LIMITS_LEDGER_H_ */
