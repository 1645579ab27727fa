/* raft/node/install.h -- how the rows of a snapshot come from a leader's disk to a replica's.
 *
 * The replica that needs them asks over the bulk link, chunk by chunk, so that it sets the pace;
 * the other side makes a delta of its store, from the replica's manifest on, and answers from it. A
 * connection that breaks loses nothing: the next request names the delta and the offset. `parley
 * backup` asks in the same way, as a client.
 *
 * Owns:   the deltas it lends, the installs it gathers. Borrows: env, stores, links (host.send).
 * Thread: the loop's; files are read on workers.
 * Errors: whatever fails ends with done(install NULL): the leader will say it again. A fetch that
 * is given up tells the other side, which deletes its delta. Bounds: INSTALL_FETCHES_MAX whole
 * partitions at a time, the others wait, for each takes as much room on the other side again. As
 * many more that are brought up to date: a snapshot grows old while its rows come, and the next one
 * must not wait until all others are copied. Each fetch has one chunk in flight, or more if its
 * source's window allows (raft/wire/window.h). All fetches together take at most
 * INSTALL_BYTES_PER_S, and at most INSTALL_LENDS_MAX deltas are lent. */
#ifndef RAFT_NODE_INSTALL_H_
#define RAFT_NODE_INSTALL_H_

#include "log/env/diag.h"
#include "log/store/store.h"
#include "raft/wire/cut.h"
#include "raft/wire/links_msg.h"

struct install; /* Opaque. Made by install_create, freed by install_close or install_abandon. */

enum {
    INSTALL_FETCHES_MAX = 2,                /* One is made while the other is sent. */
    INSTALL_BYTES_PER_S = 64 * 1024 * 1024, /* Leaves the disk and the net to the others. */
    INSTALL_LENDS_MAX = 64,
    INSTALL_LEND_MS = 30000,   /* A delta that was not asked for meanwhile is deleted. */
    INSTALL_STAGED_MS = 30000, /* Repaired rows wait so long for this replica to get as far. */
    INSTALL_AGAIN_MS = 2000,   /* A request without an answer is said again. */
};

struct install_host {
    /* Send to the install of raft id `to`; may drop it. bytes: borrowed until return. */
    void (*send)(void *arg, uint64_t to, enum install_item kind, struct slice bytes);
    /* The store of a partition, NULL when it may not be asked. */
    struct store *(*store)(void *arg, part_t part);
    /* Bytes that files may take and leave enough on the disk for everything else. */
    uint64_t (*room)(void *arg);
    /* Rows of a partition that were asked for are damaged here. */
    void (*damaged)(void *arg, part_t part);
    /* What install_fetch asked for; install is the receiver's, index is what it stands for. NULL:
     * could not be had. */
    void (*done)(void *arg, part_t part, struct store_install *install, index_t index);
    /* The rows that replace a damaged run are of a later state than ours: the partition takes that
     * state, when it cannot go on by itself. True: install is taken. */
    bool (*take)(void *arg, part_t part, struct store_install *install, index_t index);
    /* A checkpoint is due: rows that another node asks for are in no run yet, or rows that came are
     * newer than our manifest. */
    void (*checkpoint)(void *arg, part_t part);
    void *arg;
    const bool *disk_low; /* Writes fail for lack of space. Borrowed; may be NULL. */

    const struct store_budget *budget; /* Limits the memory of pins. Borrowed. */
};

struct install *install_create(struct env *env, unsigned parts_count, struct diag *diag,
                               const struct install_host *host);
/* Bring part's rows from raft id `from`, up to `index` at least. Called again while it runs: with
 * another source or a later index. done follows once for the last call, on a later turn. */
void install_fetch(struct install *install, part_t part, uint64_t from, index_t index);
/* Have the rows of part's damaged run anew, from raft id `from`, and put them in its place; the
 * partition goes on meanwhile. index: when it cannot, the entry that waits for them: then the rows
 * come with the state in which it is applied (host.take); otherwise 0. Does nothing while rows come
 * for another reason, or when no run is damaged. What fails is to be asked for again, from somebody
 * else perhaps. */
void install_repair(struct install *install, part_t part, uint64_t from, index_t index);
void install_cancel(struct install *install, part_t part); /* No done follows. */
/* Release the pins of program `whom`, and make these instead. ERR_BUSY: there are too many. */
MUST_CHECK int install_pin(struct install *install, uint64_t whom, const struct cut_message *pins);
/* From the links; malformed: ERR_CORRUPT. bytes: borrowed until return. */
MUST_CHECK int install_receive(struct install *install, uint64_t from, uint8_t kind,
                               struct slice bytes);
void install_tick(struct install *install); /* Every 50 ms: rate, repeats, lends. */
/* Everything is given back; frees it once its work is done, then closed(arg), on a later turn. */
void install_close(struct install *install, void (*closed)(void *arg), void *arg);
void install_abandon(struct install *install); /* For the simulator's crash. */

#endif /* RAFT_NODE_INSTALL_H_ */
