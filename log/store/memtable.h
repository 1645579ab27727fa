/* log/store/memtable.h -- the rows changed since a checkpoint, sorted, in memory; one per key, the
 * newest.
 *
 * A skip list in key order, and beside it a hash table, since most looks are for one key. Frozen,
 * it changes no more, so that workers walk it while the loop fills the next one.
 *
 * Owns:   copies of all keys and values, in chunks freed with the table.
 * Thread: the loop's while it grows; any once frozen. References are counted on the loop. */
#ifndef LOG_STORE_MEMTABLE_H_
#define LOG_STORE_MEMTABLE_H_

#include "log/store/hashed_key.h"
#include "log/store/store.h"
#include "log/stream/row.h"

struct memtable; /* Opaque. Made by memtable_create, gone with its last reference. */
struct memtable_node;

struct memtable *memtable_create(struct store_budget *budget); /* One reference; budget borrowed. */
void memtable_ref(struct memtable *table);
void memtable_unref(struct memtable *table);

/* Put a row (copied) in the place of an older one with its key. True when the key is new here.
 * before: NULL, or a key that may well be the next smaller one in the table: it saves a search.
 * A stream's next record needs no such hint. */
bool memtable_put(struct memtable *table, const struct row *row, const struct row_key *before);
/* The row of key, borrowed until the next put or the table's end; false when there is none. For a
 * packed record, this is the row that contains it (log/stream/packed.h). */
bool memtable_get(const struct memtable *table, struct slice key, struct row *out);
/* The same for a caller that searches several tables. */
bool memtable_get_hashed(const struct memtable *table, const struct hashed_key *key,
                         struct row *out);

/* A key will be looked for or put soon: have the processor fetch its slot. A little later, and
 * before the next put, it can fetch the row, and later yet its value. None changes anything.
 * A record key without a seq stands for the stream's last record. */
struct memtable_expected {
    const struct memtable_shelf *shelf; /* Private, as the rest. */
    uint32_t hash;
    const struct memtable_node *node;
};
struct memtable_expected memtable_expect(const struct memtable *table, struct slice key);
void memtable_expect_row(struct memtable_expected *expected);
void memtable_expect_value(const struct memtable_expected *expected);

/* Return a frozen copy of the rows that were written after entry `since`, or NULL if that is more
 * work than copying rows_max small rows. The table then tracks its changes, so that a call with the
 * same or a later `since` visits only the rows that changed. */
struct memtable *memtable_copy_since(struct memtable *table, index_t since, size_t rows_max);

void memtable_freeze(struct memtable *table); /* No put follows. */
size_t memtable_bytes(const struct memtable *table);
size_t memtable_rows(const struct memtable *table);

/* A place in key order; valid while nothing is put. */
struct memtable_iter {
    const struct memtable_node *node; /* Private: NULL at the end. */
};
/* Go to the first row whose key is at least key. */
void memtable_seek(const struct memtable *table, struct slice key, struct memtable_iter *iter);
bool memtable_row(const struct memtable_iter *iter, struct row *out); /* False at the end. */
void memtable_step(struct memtable_iter *iter);                       /* Not at the end. */
/* memtable_get for consecutive records of a stream, which searches only once. Start with a zeroed
 * `iter`, and pass it again with each key. */
bool memtable_get_next(const struct memtable *table, struct slice key, struct memtable_iter *iter,
                       struct row *out);

#endif /* LOG_STORE_MEMTABLE_H_ */
