/* chatd/streams/app_stream.h -- operations on an application's streams, for chatd and the CLI.
 *
 * A stream that was never written reads as empty. The caller must validate all names. Results are
 * allocated in the task's memory.
 * Errors: those of chatd/db/db.h, and ERR_PERM if the namespace has been removed.
 * Format: log/FORMAT.md, chapter "Application streams". Tests: streams_test. */
#ifndef CHATD_STREAMS_APP_STREAM_H_
#define CHATD_STREAMS_APP_STREAM_H_

#include "chatd/streams/namespace.h"

enum {
    /* The limit for stream, consumer and producer names, and for idempotency keys. */
    APP_NAME_BYTES_MAX = 128,
    APP_RECORD_BYTES_MAX = 32 * 1024, /* Small enough to fit in one request as base64. */
    APP_BATCH_MAX = 1000,             /* Records in one append or read. */
    APP_CONSUMERS_MAX = 256,          /* Consumers per stream. */
};

/* The rule for the names of streams, consumers and producers. */
#define APP_NAME_RULE \
    "must be 1 to 128 letters, digits or . _ - : / @, starting with a letter or digit"
bool app_name_valid(struct slice name);

/* Identifies an application's stream. */
struct app_stream {
    struct slice namespace, name;
};
/* Write the stream's full name in the log store to `out`, and return it as a slice. */
struct slice app_stream_path(struct app_stream stream, char out[STREAM_NAME_BYTES_MAX]);

/* Add the stream to its namespace's catalog if it is missing. Call this before any write. */
MUST_CHECK int app_stream_create(struct task *task, struct app_stream stream);

struct app_deleted {
    uint64_t version; /* 0 if the stream was never deleted. */
    seq_t last;       /* The stream's last seq and ordinal at its latest deletion. */
    uint64_t ordinal;
};
struct store_query app_deleted_query(struct task *task, struct app_stream stream);
/* Decode the result of app_deleted_query or app_info_query. */
struct app_deleted app_deleted_of(const struct store_query *query);

/* ---- appending ---- */

enum { APP_KEY_PRODUCER_BYTES = SECRET_HASH_BYTES + 2 };
/* Write the name of the producer that stands for an idempotency key to `out`, and return it. */
struct slice app_key_producer(struct slice key, char out[APP_KEY_PRODUCER_BYTES]);

struct app_append {
    struct app_stream stream;
    struct txn_record *records; /* The caller sets only each record's payload. */
    unsigned records_count;
    struct slice key;      /* An idempotency key, or empty. */
    struct slice producer; /* A producer name, used with the append number `n` instead of `key`. */
    uint64_t n;
    bool conditional; /* Append only if the stream's last seq is `expect`. */
    seq_t expect;     /* The caller replaces 0 with app_deleted.last, to accept a deleted stream. */
    struct txn_check checks[2]; /* The fields from here on are private. */
    char path[STREAM_NAME_BYTES_MAX], key_producer[APP_KEY_PRODUCER_BYTES];
};
/* The values of outcome.failed when the transaction is rejected. */
enum { APP_FAILED_REMOVED, APP_FAILED_EXPECT };
/* Build the append's transaction, for client_txn or `struct db_txn`. The result borrows from
 * `append`. */
struct txn app_append_txn(struct app_append *append);
/* If `outcome` only repeats an earlier rejection of the same idempotency key, advance txn->n and
 * return true. The caller must then send `txn` again.
 *
 * This keeps a key usable after a rejection. The store treats each key as a producer, and even a
 * rejected append uses up the producer's sequence number (txn->n). */
bool app_append_needs_retry(struct txn *txn, const struct outcome *outcome);

/* ---- consumers and retention ---- */

struct app_consumer {
    struct slice name;
    seq_t seq;    /* The last record that the consumer has processed. */
    uint64_t lag; /* The number of retained records after `seq`. */
};
struct app_info {
    seq_t first, last;
    int64_t time_ms;                /* When the last record was appended, or 0. */
    uint64_t max_age_ms, max_bytes; /* The retention limits, or 0 for no limit. */
    struct app_consumer *consumers;
    size_t consumers_count;
};
MUST_CHECK int app_stream_info(struct task *task, struct app_stream stream, struct app_info *out);
/* The two steps of app_stream_info, for callers that read many streams at once. app_info_of also
 * accepts a query that failed with ERR_NO_STREAM. */
struct store_query app_info_query(struct task *task, struct app_stream stream);
struct app_info app_info_of(struct task *task, const struct store_query *query);
/* Return the number of retained records after `seq`. */
uint64_t app_lag(const struct app_info *info, seq_t seq);

struct app_retention {
    /* 0 removes a limit, and a negative value leaves it unchanged. */
    int64_t max_age_ms, max_bytes;
    seq_t trim; /* If not 0, delete the records before this seq now. */
};
/* Change a stream's retention limits, or trim it. Returns ERR_INVAL if trim > last seq + 1. */
MUST_CHECK int app_stream_retain(struct task *task, struct app_stream stream,
                                 struct app_retention retention);

/* ---- listing ---- */

struct app_list {
    /* Optional: list only names that start with `prefix` and sort after `after`. */
    struct slice prefix, after;
    uint32_t limit;
    struct app_listed {
        struct slice name;
        seq_t first, last;
        uint64_t bytes; /* The stream's size when it was last measured (usage.h). */
        bool stale;     /* The records have changed since `bytes` was measured. */
    } * streams;        /* The results, sorted bytewise. `count` and `more` are outputs too. */
    size_t count;
    bool more;
};
MUST_CHECK int app_stream_list(struct task *task, struct slice namespace, struct app_list *list);

#endif /* CHATD_STREAMS_APP_STREAM_H_ */
