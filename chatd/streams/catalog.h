/* chatd/streams/catalog.h -- the list of a namespace's streams, and the space that each one uses.
 *
 * A stream is added to the catalog before its first write, so a crash in between leaves only an
 * entry for an empty stream.
 * Errors: those of chatd/db/db.h, and ERR_PERM if the namespace has been removed.
 * Format: log/FORMAT.md, chapter "Application streams". */
#ifndef CHATD_STREAMS_CATALOG_H_
#define CHATD_STREAMS_CATALOG_H_

#include "chatd/db/db.h"
#include "raft/part/keep.h"

enum {
    CATALOG_BATCH_MAX = 240, /* Streams in one read or write of the catalog. */
    CATALOG_TRIES = 16,      /* Attempts at a conditional write before failing with ERR_BUSY. */
    CATALOG_SPANS_MAX = 16,
    CATALOG_DELETIONS_MIN = 256, /* Fewer deletions are not worth rewriting the catalog. */
};

/* The latest measurement of a stream's size. All zeroes if the stream was never measured. */
struct catalog_entry {
    /* The space charged for the stream itself, its producers and its consumers. */
    uint64_t overhead_bytes;
    /* The number of idempotency keys and producers whose first append was rejected. */
    uint64_t rejected_count;
    seq_t first;
    unsigned spans_count;
    struct catalog_span {
        /* The span's last record. Each span starts after the previous one, or at `first`. */
        seq_t last;
        uint64_t bytes;
    } spans[CATALOG_SPANS_MAX];
};
/* Decode a stored entry. Returns all zeroes if `value` is invalid. */
struct catalog_entry catalog_entry_decode(struct slice value);
void catalog_entry_encode(const struct catalog_entry *entry, struct buf *out);
uint64_t catalog_entry_bytes(const struct catalog_entry *entry);
seq_t catalog_entry_next(const struct catalog_entry *entry); /* The first seq not measured yet. */

/* A set of distinct streams in one namespace. Allocate it with catalog_batch, because it is too
 * large for a task's stack. */
struct catalog_batch {
    struct slice namespace;
    size_t count;
    struct slice names[CATALOG_BATCH_MAX];
    /* Set by catalog_read. The version is 0 for a stream that is not in the catalog. */
    struct item_view entries[CATALOG_BATCH_MAX];
    /* The namespace's total usage, and that attribute's version. Set by catalog_read. */
    uint64_t used_bytes, used_version;
};
struct catalog_batch *catalog_batch(struct task *task, struct slice namespace);
MUST_CHECK int catalog_read(struct task *task, struct catalog_batch *batch);
/* Add the batch's streams that are missing from the catalog. Call catalog_read first. */
MUST_CHECK int catalog_add(struct task *task, struct catalog_batch *batch);

/* Note that `count` streams were deleted. Each leaves tombstones, which every scan of the catalog
 * has to skip. Once they outnumber the other attributes, this rewrites the catalog without them. */
MUST_CHECK int catalog_count_deletions(struct task *task, struct slice namespace, size_t count);

/* A transaction on a catalog or an application's stream. Its first check fails if the namespace
 * has been removed, and app_txn_commit then returns ERR_PERM. */
struct db_txn *app_txn(struct task *task, struct slice stream);
MUST_CHECK int app_txn_commit(struct db_txn *txn);

/* Add an attribute's key to `picks`, the list of keys that a STORE_ITEMS query reads. */
void pick_attribute(struct buf *picks, struct slice key);
/* Format a number as an attribute value, in the task's memory. keep_number parses such values. */
struct slice decimal_value(struct task *task, uint64_t number);

#endif /* CHATD_STREAMS_CATALOG_H_ */
