/* raft/node/seen.h -- how far each node's log was seen: a node that comes back with less has
 * forgotten.
 *
 * A folder can be put back from a backup, or from a snapshot of its machine. Its node then lacks
 * votes that it gave and entries that it acknowledged; if it voted, acknowledged writes could be
 * lost. So it is told apart from one that was only down, by its place: the last durable batch of
 * its write-ahead log, and a number drawn at each start.
 *
 * A node says its place before every promise that rests on it, in the same frame or an earlier one
 * (raft/node/links.h). The others remember the highest place of each node, tell one another, and
 * keep it in the file `peers`. A node that starts says which batch it will write next. That is
 * above every place it ever told; if it is not, the node has forgotten, and whoever knows refuses
 * it. After a start a node sends and takes nothing until all others have answered; when some do
 * not, until a majority (of all nodes, or of the voters) has, itself included, and LINK_MEET_MS
 * have passed. Once refused, its folder takes part no more: `parley cluster replace` gives the node
 * an empty one.
 *
 * In a large cluster, places are exchanged only among nodes that share a partition. These are the
 * nodes that could form a majority with it, and the only ones that count as voters here.
 *
 * Why that is enough. Say an entry was acknowledged by a majority, node N among them, and N is put
 * back without it. That is one lost disk. If a majority of nodes that forgot nothing is up and
 * connected, one of them has the entry. It heard N's place with N's acknowledgement, or within
 * SEEN_TELL_MS from N or another node. N meets it, or one that it told, and is refused. The same
 * holds for several nodes that were put back: what they remember of each other is no later than
 * the truth, so they accuse nobody wrongly, and any node that remembers more refuses them all.
 *
 * That fails if all nodes that saw N go on are down when it comes back. So the file also records
 * its own identity (env_file_identity). A folder that was copied notices the difference, and waits
 * for all voters instead of a majority; the operator can end the wait by deleting the file. A
 * snapshot of a whole disk keeps the identity. Then N votes, and the node that finds out later
 * saves what it has to overwrite (raft/node/overwritten.h). A folder from a time when its node was
 * the only voter waits for nobody: it serves until another node reaches it, and clients that know a
 * later map leave it alone (raft/client/client_conn.c).
 *
 * What was heard is on disk within SEEN_SAVE_MS. If all that know N's place die in that time, N's
 * folder may be put back from no earlier than that without being noticed.
 *
 * When all nodes are put back from one backup, each may remember more of another than there is now:
 * delete the file `peers` in every folder before the first start.
 *
 * Owns:   the file `peers` of the node's folder. Borrows: env, diag.
 * Thread: the loop's; it writes on a lane. seen_open, _condemn and _pardon block.
 * Format: log/FORMAT.md, version 1. */
#ifndef RAFT_NODE_SEEN_H_
#define RAFT_NODE_SEEN_H_

#include "log/base/limits.h"
#include "log/env/diag.h"
#include "log/env/env.h"
#include "raft/node/trusted_time.h"
#include "raft/part/backdated.h"

struct seen; /* Opaque. Made by seen_open, ended by seen_close. */

enum {
    SEEN_TELL_MS = 500,  /* Places that changed are told to the others this often. */
    SEEN_SAVE_MS = 1000, /* Between two writes of the file. */
};

struct seen_place {
    uint64_t id;    /* Raft id of the node. */
    uint64_t start; /* Which start of it told this. */
    batch_t batch;  /* Durable up to here. */
};

/* Read dir/peers, or begin with nothing; a damaged file counts as none, with a line in the log.
 * dir: copied. ERR_IO and the like: *out is untouched. */
MUST_CHECK int seen_open(struct env *env, const char *dir, struct diag *diag, struct seen **out);
void seen_close(struct seen *seen); /* Waits for a write under way. */
void seen_tick(struct seen *seen);  /* Writes what changed, when it is time. */

/* Take a place that its node told itself (direct), or another one passed on. */
void seen_note(struct seen *seen, const struct seen_place *place, bool direct);
void seen_forget(struct seen *seen, uint64_t id); /* Its node was removed from the cluster. */
/* Whether a start of raft id `id` that will write batch `next` has forgotten something; then *last
 * is the place that proves it. */
MUST_CHECK bool seen_beyond(const struct seen *seen, uint64_t id, uint64_t start, batch_t next,
                            struct seen_place *last);
/* All places, at most NODES_MAX; how many. */
unsigned seen_places(const struct seen *seen, struct seen_place out[NODES_MAX]);
/* Grows whenever a place changes. */
uint64_t seen_version(const struct seen *seen);

/* The file also keeps the node's trusted time. False: it has none. */
MUST_CHECK bool seen_time(const struct seen *seen, struct trusted_time *out,
                          struct backdated *backdated);
/* A later tick writes them. */
void seen_save_time(struct seen *seen, struct trusted_time time, struct backdated backdated);

/* Whether this folder was copied since its node last took part. */
bool seen_is_copy(const struct seen *seen);
void seen_stamp(struct seen *seen); /* The node takes part: this folder is the original now. */

/* This folder itself is of the past: another node saw it at `batch`. Written before it returns,
 * so that no later start takes part. ERR_IO, ERR_NO_SPACE: it is known until this process ends. */
MUST_CHECK int seen_condemn(struct seen *seen, batch_t batch);
batch_t seen_condemned(const struct seen *seen); /* That batch; 0: it is not. */
/* The folder was emptied: it may begin anew. Errors as above. */
MUST_CHECK int seen_pardon(struct seen *seen);

/* Whether this node's cluster is superseded (raft/node/node_fence.c). */
struct seen_fence {
    uint64_t successor; /* The new cluster's id, or 0. */
    bool reinstated;    /* An operator has allowed this node to serve again. */
};
struct seen_fence seen_fence(const struct seen *seen);
/* Blocks until the value is durable. Errors are as for seen_condemn. */
MUST_CHECK int seen_set_fence(struct seen *seen, struct seen_fence fence);

#endif /* RAFT_NODE_SEEN_H_ */
