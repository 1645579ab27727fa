/* log/store/apply_keys.c -- deduplicates transactions that have several idempotency keys.
 *
 * Each key gets the row that number 1 of a producer with keep_digest would get. So a retry is
 * recognized whether it comes by itself or among other keys. log/FORMAT.md has the rules. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/apply_impl.h"

static uint64_t digest_of(const struct txn_record *records, unsigned count)
{
    return txn_content_hash(&(struct txn){.records = records, .records_count = count});
}

/* Count the leading keys that neither have a row nor occur earlier in the transaction. */
static unsigned count_unused(struct change *c)
{
    const struct txn_key *keys = c->txn->keys.all;
    size_t slots_count = 2 * (size_t)c->txn->keys.count;
    struct slice *seen = mem_zero(slots_count * sizeof(*seen));
    struct row row;
    unsigned i = 0;
    for (; i < c->txn->keys.count && !producer_load(c, keys[i].producer, &row); i++) {
        size_t slot = hash64(keys[i].producer) % slots_count;
        while (seen[slot].len != 0 && !slice_equal(seen[slot], keys[i].producer))
            slot = (slot + 1) % slots_count;
        if (seen[slot].len != 0) break;
        seen[slot] = keys[i].producer;
    }
    free(seen);
    return i;
}

/* Report the leading keys as duplicates, as far as they wrote the same records consecutively. */
static void report_duplicates(struct change *c)
{
    const struct txn_record *records = c->txn->records;
    struct outcome duplicate = {.duplicate = true, .details = true};
    for (unsigned i = 0; i < c->txn->keys.count; i++) {
        const struct txn_key *key = &c->txn->keys.all[i];
        struct row row;
        struct producer_row producer;
        if (!producer_load(c, key->producer, &row)) return;
        CHECK(producer_row_get(row.value, &producer));
        const struct producer_outcome *then = producer_row_find(&producer, 1);
        if (then == NULL || !producer.hashed || then->first == 0) return;
        if (then->last - then->first + 1 != key->records_count) return;
        if (then->content != digest_of(records, key->records_count)) return;
        if (i > 0 && then->first != duplicate.last + 1) return;
        if (i == 0) duplicate.first = then->first;
        duplicate.last = then->last;
        duplicate.version = then->version;
        c->outcome = duplicate;
        records += key->records_count;
    }
}

bool apply_keys_admit(struct change *c)
{
    unsigned unused_count = count_unused(c);
    if (unused_count == c->txn->keys.count) return true;
    c->outcome.status = ERR_EXISTS;
    c->outcome.failed = (uint16_t)unused_count;
    report_duplicates(c);
    return false;
}

void apply_keys_store(struct change *c)
{
    for (unsigned i = 0, at = 0; i < c->txn->keys.count; i++) {
        const struct txn_key *key = &c->txn->keys.all[i];
        struct row_key row_key;
        struct producer_outcome outcome = {
            .content = digest_of(c->txn->records + at, key->records_count),
            .first = c->outcome.first + at,
            .last = c->outcome.first + at + key->records_count - 1,
            .version = c->outcome.version,
        };
        CHECK(producer_row_add(value_begin(c), (struct slice){NULL, 0}, &outcome, true));
        row_key_make(&row_key, c->txn->stream, ROW_PRODUCER, key->producer);
        put(c, &row_key);
        at += key->records_count;
    }
}
