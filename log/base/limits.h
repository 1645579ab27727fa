/* log/base/limits.h -- the limits of the log store, each with its unit and its reason.
 *
 * A value that comes from outside is compared with these before anything is allocated. */
#ifndef LOG_BASE_LIMITS_H_
#define LOG_BASE_LIMITS_H_

enum {
    /* One byte holds the length in every key. */
    STREAM_NAME_BYTES_MAX = 255,
    KEY_BYTES_MAX = 255,      /* Attribute and cursor keys, likewise. */
    TAG_BYTES_MAX = 64,       /* A tag names a user; user ids are at most 64 bytes. */
    PRODUCER_BYTES_MAX = 129, /* <user>/<device>, 64 bytes each and the slash. */

    VALUE_BYTES_MAX = 16 * 1024,   /* One attribute's value. */
    PAYLOAD_BYTES_MAX = 64 * 1024, /* One record's payload: a chat body is at most 32 KiB. */
    TXN_BYTES_MAX = 256 * 1024,    /* One encoded transaction. */
    TXN_PARTS_MAX = 2048,          /* Checks + sets + advances + erases + records of one
                                              transaction: 500 users added, each with a check, a set
                                       and two cursors. */
    RECORD_TAGS_MAX = 64,          /* Tags that one record keeps by name. */
    ENTRY_BYTES_MAX = 1024 * 1024, /* One raft entry, a batch of transactions. */
    ENTRY_TXNS_MAX = 4096,         /* Transactions in one raft entry. */
    ENTRY_ROWS_MAX = 16 * 1024,    /* Rows that the transactions of an entry touch, unless it is one
                                      alone: others behind them wait for some ms, not for long. */
    TAG_SEQS_MAX = 99,             /* Last seqs kept per tag: mention counts show "99+". */
    REQUEST_KEEP_MS = 600 * 1000,  /* How long the outcome of a request is kept. */
    PRODUCER_OUTCOMES_MAX = 32,    /* Outcomes kept per producer: what it may pipeline. */
    SALT_BYTES = 16,               /* Of a record, and of the seed that it is from: no one guesses
                                      128 bits. */
    ERASE_DEPENDENTS_MAX = 1000,   /* Records erased along with the one they are about. */
    DEPENDENTS_MAX = 32 * 1024,    /* The same with txn.dependents_max. Erasing them holds all
                                      their rows in memory, at about 300 bytes each. */
    HEAD_BYTES_MAX = 256,          /* One encoded head row. */

    PARTITIONS_DEFAULT = 16,
    PARTITIONS_MAX = 1024,
    NODES_MAX = 64,   /* In a cluster. A set of nodes fits into 64 bits. */
    REPLICAS_MAX = 7, /* Per partition. Larger raft groups gain nothing and cost every write. */
    /* While a partition moves, it has both its old and its new replicas. */
    REPLICAS_MOVING_MAX = 2 * REPLICAS_MAX,
    LEGACY_NODES_MAX = 7, /* In a larger cluster, a node works closely with only some others. */

    WAL_FILE_BYTES = 64 * 1024 * 1024,     /* One write-ahead log file, allocated ahead. */
    WAL_SMALL_BYTES = 4 * 1024 * 1024,     /* One made of the last room on a full disk: the largest
                                              batch fits, and what votes take in days. */
    WAL_BATCH_BYTES_MAX = 8 * 1024 * 1024, /* One write: bounds what recovery has to hold. */
    WAL_LIVE_BYTES_MAX = 128 * 1024 * 1024,

    RUN_ROWS_BYTES = 16 * 1024,      /* Target of an unpacked block of rows: to read one of
                                        them, all are unpacked. */
    RUN_INDEX_BYTES = 32 * 1024,     /* Of an index block: fewer of them are to be searched. */
    RUN_ROWS_BYTES_MAX = 256 * 1024, /* One block of rows: the last may be a large record. */
    RUN_FOOTER_BYTES_MAX = 4 * 1024 * 1024, /* Its index of index blocks: 60 bytes for some MiB. */
    RUNS_MAX = 4096,                        /* Named by one manifest. */
    RUN_FILES_MAX = 256, /* Kept open by all stores of a node: a quarter of what a process may have
                            at least. */
    STORE_CONFIGURATION_BYTES_MAX = 64 * 1024, /* A raft configuration, as the gate writes it. */
    STORE_TABLES_MAX = 8, /* Memtables of one store in memory; then checkpoints wait for reads. */

    FRAME_BYTES_MAX = 4 * 1024 * 1024, /* One frame on any link. */
};

#endif /* LOG_BASE_LIMITS_H_ */
