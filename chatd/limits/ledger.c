/* chatd/limits/ledger.c -- see ledger.h. Calls nothing.
 *
 * The mutex guards only the table: the counters of an open entry are atomic. */
#include "chatd/limits/ledger.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <uthash.h>

#include "log/env/env_uv.h"

/* Entries checked for eviction per insertion. It is more than one so that the table can shrink. */
enum { SWEEP_COUNT = 2 };

struct ledger_entry {
    UT_hash_handle hh;
    atomic_uint refs, connections;
    _Atomic uint64_t full_us, remembered;
    char key[];
};

struct ledger {
    uv_mutex_t mutex;
    struct ledger_entry *entries;
};

struct ledger *ledger_create(void)
{
    struct ledger *ledger = mem_zero(sizeof(*ledger));
    CHECK(uv_mutex_init(&ledger->mutex) == 0);
    return ledger;
}

void ledger_destroy(struct ledger *ledger)
{
    struct ledger_entry *entry, *next;
    if (ledger == NULL) return;
    HASH_ITER(hh, ledger->entries, entry, next)
    {
        CHECK(entry->refs == 0);
        HASH_DEL(ledger->entries, entry);
        free(entry);
    }
    uv_mutex_destroy(&ledger->mutex);
    free(ledger);
}

/* Examine the oldest SWEEP_COUNT entries. Free those that are unreferenced and fully refilled, and
 * move the others to the back. */
static void sweep(struct ledger *ledger, uint64_t now_us)
{
    for (int i = 0; i < SWEEP_COUNT && ledger->entries != NULL; i++) {
        struct ledger_entry *entry = ledger->entries;
        unsigned len = entry->hh.keylen;
        HASH_DEL(ledger->entries, entry);
        if (entry->refs > 0 || entry->full_us > now_us)
            HASH_ADD_KEYPTR(hh, ledger->entries, entry->key, len, entry);
        else
            free(entry);
    }
}

struct ledger_entry *ledger_open(struct ledger *ledger, struct slice key, uint64_t now_us)
{
    struct ledger_entry *entry;
    uv_mutex_lock(&ledger->mutex);
    HASH_FIND(hh, ledger->entries, key.data, key.len, entry);
    if (entry == NULL) {
        sweep(ledger, now_us);
        entry = mem_zero(sizeof(*entry) + key.len);
        memcpy(entry->key, key.data, key.len);
        HASH_ADD_KEYPTR(hh, ledger->entries, entry->key, key.len, entry);
    }
    entry->refs++;
    uv_mutex_unlock(&ledger->mutex);
    return entry;
}

void ledger_close(struct ledger_entry *entry)
{
    unsigned before = entry->refs--;
    CHECK(before > 0);
}

void ledger_charge(struct ledger_entry *entry, int64_t refill_us, uint64_t now_us)
{
    uint64_t old_us = entry->full_us, new_us;
    do {
        int64_t sum_us = (int64_t)(old_us > now_us ? old_us : now_us) + refill_us;
        new_us = sum_us > 0 ? (uint64_t)sum_us : 0;
    } while (!atomic_compare_exchange_weak(&entry->full_us, &old_us, new_us));
}

uint64_t ledger_take(struct ledger_entry *entry, uint64_t refill_us, uint64_t capacity_us,
                     uint64_t now_us)
{
    uint64_t old_us = entry->full_us, new_us;
    do {
        new_us = (old_us > now_us ? old_us : now_us) + refill_us;
        if (new_us > now_us + capacity_us) return new_us - now_us - capacity_us;
    } while (!atomic_compare_exchange_weak(&entry->full_us, &old_us, new_us));
    return 0;
}

uint64_t ledger_spent_us(const struct ledger_entry *entry, uint64_t now_us)
{
    uint64_t full_us = entry->full_us;
    return full_us > now_us ? full_us - now_us : 0;
}

void ledger_remember(struct ledger *ledger, struct slice key, uint64_t number, uint64_t keep_us,
                     uint64_t now_us)
{
    struct ledger_entry *entry = ledger_open(ledger, key, now_us);
    entry->full_us = now_us + keep_us;
    entry->remembered = number;
    ledger_close(entry);
}

uint64_t ledger_recall(struct ledger *ledger, struct slice key, uint64_t now_us)
{
    struct ledger_entry *entry = ledger_open(ledger, key, now_us);
    uint64_t number = atomic_exchange(&entry->remembered, 0);
    bool kept = entry->full_us > now_us;
    ledger_close(entry);
    return kept ? number : 0;
}

bool ledger_connect(struct ledger_entry *entry, uint64_t max)
{
    unsigned count = entry->connections;
    do {
        if (count >= max) return false;
    } while (!atomic_compare_exchange_weak(&entry->connections, &count, count + 1));
    return true;
}

void ledger_disconnect(struct ledger_entry *entry)
{
    unsigned before = entry->connections--;
    CHECK(before > 0);
}
