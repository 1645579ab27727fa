/* raft/node/offline.h -- reads a node's data directory while its logd is stopped.
 *
 * Owns: the directory's lock, which keeps logd from starting until offline_close, and an in-memory
 * copy of the WAL entries that are newer than each partition's manifest.
 * Thread: any; calls block. Only offline_retire changes the directory.
 *
 * Errors: ERR_LOCKED (logd is running), ERR_NOT_FOUND, ERR_CORRUPT, ERR_VERSION, ERR_IO. `why`
 * receives one line that names the file and the problem. */
#ifndef RAFT_NODE_OFFLINE_H_
#define RAFT_NODE_OFFLINE_H_

#include "log/store/inspect.h"
#include "log/wal/wal.h"
#include "raft/node/overwritten.h"
#include "raft/wire/identity.h"

struct offline {
    struct env *env;
    char dir[1024];
    struct env_file *lock;
    struct data_keys keys;
    struct identity identity;
    struct wal_look wal;
    bool salvaged; /* The WAL is damaged and was read only up to the damage. `wal` is then empty. */
    struct offline_log *logs; /* Private: each partition's entries after its manifest. */
};

/* Read the identity and the whole write-ahead log. `dir` must be absolute. `keys` is copied and may
 * be NULL. Returns ERR_DATA_KEY if a file's key is missing. After an error there is nothing to
 * close.
 *
 * A damaged log is read up to the damage. The call then succeeds and sets out->salvaged, and the
 * caller must report the message in `why`. */
MUST_CHECK int offline_open(struct env *env, const char *dir, const struct data_keys *keys,
                            struct offline *out, char *why, size_t why_bytes);
/* Inspect a partition. `part` must be below identity.parts_count. For `verify`, see store_inspect.
 */
MUST_CHECK int offline_part(struct offline *offline, unsigned part, bool verify,
                            struct store_inspect *out, char *why, size_t why_bytes);
/* Visit the rows that a partition's manifest covers; see store_inspect_rows. */
MUST_CHECK int offline_rows(struct offline *offline, unsigned part, struct slice only,
                            const struct store_rows *rows, char *why, size_t why_bytes);
/* Visit the transactions that are newer than the manifest, in order. The last ones may be
 * uncommitted. `txn` is valid only during the callback. If the callback returns false, the walk
 * stops with ERR_CANCELED. */
MUST_CHECK int offline_txns(struct offline *offline, unsigned part,
                            bool (*each)(void *arg, index_t index, int64_t time_ms,
                                         const struct txn *txn),
                            void *arg, char *why, size_t why_bytes);
/* Like offline_txns, but visit the transactions of a single entry. */
MUST_CHECK int offline_entry_txns(struct slice entry, index_t index,
                                  bool (*each)(void *arg, index_t index, int64_t time_ms,
                                               const struct txn *txn),
                                  void *arg);
void offline_close(struct offline *offline);

/* ---- for disaster recovery ---- */

/* Visit the raw entries after the manifest. `data` is valid only during the callback, and is empty
 * for an entry without transactions. An error from the callback ends the walk and is returned. */
MUST_CHECK int offline_entries(struct offline *offline, unsigned part,
                               int (*each)(void *arg, index_t index, term_t term,
                                           struct slice data),
                               void *arg);

/* The last entry of a replica, committed or not. */
struct offline_end {
    index_t index; /* 0 if the directory has no replica of the partition. */
    term_t term;
    int64_t time_ms; /* The time of the last write, or 0 if there was none. */
};
/* Find a replica's last entry. A replica that stopped and discarded its log is reported as
 * ERR_CORRUPT, because its rows may be wrong. */
MUST_CHECK int offline_end(struct offline *offline, unsigned part, struct offline_end *out,
                           char *why, size_t why_bytes);

/* Set members[N] for each node N in a stored Raft configuration. Returns the number of members, or
 * 0 if the configuration is empty or invalid. */
unsigned offline_members(struct slice configuration, bool members[IDENTITY_NODE_MAX + 1]);

/* Mark the data directory as replaced, so that logd refuses to start on it. It can still be
 * read. */
MUST_CHECK int offline_retire(struct offline *offline);

#endif /* RAFT_NODE_OFFLINE_H_ */
