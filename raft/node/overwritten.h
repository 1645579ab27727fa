/* raft/node/overwritten.h -- saves overwritten log entries that may have been acknowledged.
 *
 * Normally, Raft overwrites only uncommitted entries. That guarantee fails if a node loses
 * acknowledged entries and then votes (raft/node/seen.h). When this node learns of such a vote, it
 * saves its dropped entries to the file `overwritten`. It reports possible data loss until the
 * operator removes the file. The node may learn of the vote only after dropping the entries, so
 * dropped entries always stay in memory for a while.
 *
 * Owns:   the file. Borrows: `env`, `diag`.
 * Thread: the event loop's, with writes on a worker. overwritten_open and overwritten_read block.
 * Errors: a failed write is logged once and retried.
 * Bounds: entries beyond the limits below are not saved. A full file is logged once.
 * Format: log/FORMAT.md, version 1. */
#ifndef RAFT_NODE_OVERWRITTEN_H_
#define RAFT_NODE_OVERWRITTEN_H_

#include "log/crypt/data_keys.h"
#include "log/env/diag.h"
#include "log/env/env.h"

#define OVERWRITTEN_FILE "overwritten"

enum {
    OVERWRITTEN_BYTES_MAX = 64 * 1024 * 1024, /* Limit for the file plus pending entries. */
    /* Dropped entries stay in memory even while no loss is suspected. These constants limit their
     * total size and their age. */
    OVERWRITTEN_SPARE_BYTES_MAX = 8 * 1024 * 1024,
    OVERWRITTEN_SPARE_MS = 10 * 60 * 1000,
    OVERWRITTEN_CHECK_MS = 2000, /* How often to check that the file exists. */
};

struct overwritten; /* Opaque. */

struct overwritten_entry {
    part_t part;
    index_t index;
    term_t term;
    struct slice data; /* The encoded entry; see log/stream/entry.h. */
};

/* Load the state from `dir`, the node's data directory. The path is copied. For `keys`,
 * see struct wal_config. */
struct overwritten *overwritten_open(struct env *env, const char *dir, const struct data_keys *keys,
                                     struct diag *diag);
void overwritten_close(struct overwritten *overwritten); /* Waits for a write under way. */
/* Abandon pending work after env is destroyed. Call overwritten_close afterward. */
void overwritten_abandon(struct overwritten *overwritten);
void overwritten_tick(struct overwritten *overwritten);
/* Add the file's size to `usage`, including any replacement file that is being written. */
void overwritten_key_usage(const struct overwritten *overwritten, struct key_usage *usage);

/* Record a copy of an entry that is being dropped from the log. */
void overwritten_add(struct overwritten *overwritten, const struct overwritten_entry *entry);
/* Report that `node` took part in the cluster although it had lost some of its log. */
void overwritten_suspect(struct overwritten *overwritten, uint8_t node);
/* Like overwritten_suspect, but for a report from a peer. The report takes effect only if this node
 * drops entries at about the same time. */
void overwritten_warn(struct overwritten *overwritten, uint8_t node);
/* Return whether acknowledged writes may be lost. *entries_count receives the number of entries in
 * the file. */
bool overwritten_reports(const struct overwritten *overwritten, uint64_t *entries_count);

/* Call `each` for every entry in the file at `path`. The entry is valid only during the call. A
 * nonzero result from `each` ends the walk and is returned. Returns ERR_CORRUPT if the file has the
 * wrong type or is damaged. The entries before the damage are still visited. Returns ERR_DATA_KEY
 * if the file's key is not in `keys`, which may be NULL. */
MUST_CHECK int overwritten_read(struct env *env, const char *path, const struct data_keys *keys,
                                int (*each)(void *arg, const struct overwritten_entry *entry),
                                void *arg);

#endif /* RAFT_NODE_OVERWRITTEN_H_ */
