/* chatd/db/db.h -- reading and writing the log store from a task, for chatd and for parley.
 *
 * Every function that returns an int suspends the task until the cluster responds. Results live in
 * the task's memory. chatd/db/schema.h names the streams and keys.
 * Errors: those of raft/client/client.h, and ERR_CANCELED once the scheduler has stopped.
 * Thread: the loop's. Tests: db_test. */
#ifndef CHATD_DB_DB_H_
#define CHATD_DB_DB_H_

#include "chatd/db/rows.h"
#include "chatd/db/schema.h"
#include "chatd/task/task.h"
#include "raft/client/client.h"

enum { DB_PARALLEL_MAX = 64 }; /* The most requests that one task has in flight. */

/* Join `prefix` and `name` into a stream name or key in the task's memory. Unlike the result of
 * KEY, it outlives the enclosing block, so it is safe to use in a transaction. */
struct slice db_name(struct task *task, const char *prefix, struct slice name);
/* Encode a time in its 8-byte storage format, in the task's memory. */
struct slice db_time(struct task *task, int64_t time_ms);

/* ---- reading ---- */

/* Run a query, and fill in its results. Returns ERR_NO_STREAM if the stream does not exist, and
 * ERR_REJECTED if one of the query's checks failed. */
MUST_CHECK int db_query(struct task *task, struct store_query *query);
/* Run several queries in parallel. errs[i] receives the result of queries[i]. */
void db_query_all(struct task *task, struct store_query queries[], int errs[], size_t count);

/* db_head, db_get and db_list treat a missing stream as empty. */
MUST_CHECK int db_head(struct task *task, struct slice stream, struct stream_head *head);
/* Read one attribute. If it is absent, *item is zeroed, so test for item->version == 0. */
MUST_CHECK int db_get(struct task *task, struct slice stream, struct slice key,
                      struct item_view *item);
/* Read one page of the attributes whose keys start with `prefix`. Decode *rows with next_item or
 * find_item. */
MUST_CHECK int db_list(struct task *task, struct slice stream, struct slice prefix, uint32_t limit,
                       struct slice *rows);

/* A paged scan of attributes, cursors or records. Only one page is in memory at a time. Pages may
 * be read at different times. A missing stream counts as empty.
 *
 *     struct db_scan *scan = db_scan(task, query_attributes(stream, prefix, 1000));
 *     for (struct item_view item; db_next_item(scan, &item);) ...
 *     if (scan->err != 0) return scan->err; */
struct db_scan {
    int err;
    struct store_query query; /* Holds the results of the latest page. */
    struct task *task;        /* Fields from here on are private. */
    struct slice rows;
    char after[KEY_BYTES_MAX];
};
struct db_scan *db_scan(struct task *task, struct store_query query);
/* Get the next row, and wait for the next page if needed. The row is valid until the next call. */
bool db_next_item(struct db_scan *scan, struct item_view *item);
bool db_next_record(struct db_scan *scan, struct record_view *record);

/* ---- writing ---- */

/* A builder for a transaction on one stream (log/stream/txn.h). It borrows all slices until the
 * commit. */
struct db_txn {
    /* The caller may set its `producer`, `n`, `flags`, `trim` and `forget` fields. */
    struct txn txn;
    struct outcome outcome; /* The result, which is set by the commit. */
    uint32_t after_ms;      /* After ERR_BUSY, how long to wait before retrying, or 0. */
    /* Set this if the transaction is the point at which the task's request takes effect. If an
     * earlier attempt has committed it, it then succeeds with that outcome, and writes nothing. So
     * it must not store a new secret or name that the response returns. What the task writes
     * afterwards counts as finishing that change, and has no deadline. */
    bool decisive;
    /* The task, whose memory must stay valid until the commit. The fields below are private. */
    struct task *task;
    struct buf checks, sets, advances, erases, records;
};
struct db_txn *db_txn(struct task *task, struct slice stream);
/* Start a transaction with the checks, writes and records of `txn`. */
struct db_txn *db_txn_copy(const struct db_txn *txn);

/* Add a condition that must hold at the commit point. */
void db_check(struct db_txn *txn, struct txn_check check);
void db_if_present(struct db_txn *txn, struct slice key);
void db_if_absent(struct db_txn *txn, struct slice key);
void db_if_equals(struct db_txn *txn, struct slice key, struct slice value);
/* A `version` of 0 requires the key to be absent. */
void db_if_version(struct db_txn *txn, struct slice key, uint64_t version);

/* Add a write to the transaction. */
void db_put(struct db_txn *txn, struct txn_set set);
void db_set(struct db_txn *txn, struct slice key, struct slice value);
void db_drop(struct db_txn *txn, struct slice key);
/* Drops the key if `value` is empty. */
void db_set_or_drop(struct db_txn *txn, struct slice key, struct slice value);
void db_advance(struct db_txn *txn, struct txn_advance advance);
void db_erase(struct db_txn *txn, seq_t seq);
void db_append(struct db_txn *txn, struct txn_record record);

/* Commit the transaction. Returns the log client's error, or else txn->outcome.status. ERR_REJECTED
 * means that a check failed, and txn->outcome.failed is the index of that check. After the
 * deadline of the task's request, it fails with ERR_BUSY. */
MUST_CHECK int db_commit(struct db_txn *txn);
/* Set `decisive`, and commit. */
MUST_CHECK int db_decide(struct db_txn *txn);
/* Set *nothing to whether the transaction's checks hold, and it only sets what is already stored.
 */
MUST_CHECK int db_changes_nothing(const struct db_txn *txn, bool *nothing);
/* Commit without waiting for the result. */
void db_commit_later(struct db_txn *txn);
/* Commit several transactions of one task in parallel, and return the first error. Unless `errs` is
 * NULL, errs[i] receives the result of txns[i]. */
int db_commit_all(struct db_txn *const txns[], int errs[], size_t count);

#endif /* CHATD_DB_DB_H_ */
