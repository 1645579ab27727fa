/* jepsen/rig/rig.h -- a cluster of real processes on this machine that can be hurt on purpose.
 *
 * Processes have one number each: the logd of node 1 is 0, that of node 2 is 1 ...; front-ends
 * follow. What happens to them is told by jepsen/rig/fault.h; here are the hands.
 *
 * Owns:   all that it starts, and it leaves nothing behind: its processes are killed by the kernel
 *         when the one that made them ends, however it ends.
 * Thread: create and destroy on one; the others on any, while two threads never start or kill the
 *         same process at once. All of them may block, some for seconds: off a loop that must turn.
 * Errors: 0, or ERR_* with one line for people in why.
 * Folder: dir holds n<i>/ (data of node i), n<i>.log, f<j>.log, tools.log and secret. If
 *         n<i>.ini or f<j>.ini is added, that process reads it from its next start on. */
#ifndef JEPSEN_RIG_RIG_H_
#define JEPSEN_RIG_RIG_H_

#include <sys/types.h>

#include "log/base/codec.h"
#include "log/base/limits.h"
#include "log/env/env.h"

enum {
    RIG_NODES_MAX = 9,
    RIG_FRONTS_MAX = 8,
    RIG_PROCS_MAX = RIG_NODES_MAX + RIG_FRONTS_MAX,
    RIG_WHY_BYTES = 512,
    RIG_LIST_BYTES = RIG_NODES_MAX * 32,
};

struct rig; /* Opaque. Made by rig_create, freed by rig_destroy. */

typedef uint32_t procs_t; /* A set of processes: bit i is process i. */

enum rig_net {
    RIG_NET_NONE,  /* Plain loopback. */
    RIG_NET_PROXY, /* Loopback, with every connection in the harness's hands. */
    RIG_NET_TAP,   /* Each process on a machine of its own, as far as the network goes; root. */
};
enum rig_disk {
    RIG_DISK_DIR,  /* Plain folders. */
    RIG_DISK_FUSE, /* Each node on a disk of its own that can lose power; root. */
};

/* What a rig can do beside stopping processes, so that a fault may ask for it. */
enum {
    RIG_CAN_LINKS = 1,    /* Cut and slow the network between any two. */
    RIG_CAN_POWER = 2,    /* Lose what was not synced; fill a disk. */
    RIG_CAN_FRONTS = 4,   /* There are front-ends. */
    RIG_CAN_MAJORITY = 8, /* Three nodes or more: one may fail. */
};

struct rig_config {
    const char *programs; /* The folder of logd, chatd and parley; NULL: this program's own. */
    const char *dir;      /* Absolute. Made when absent; what an earlier rig left there is removed,
                             anything else is refused. */
    unsigned nodes;       /* 1, 3, 5, 7 or 9 logd. */
    unsigned fronts;      /* 0 .. RIG_FRONTS_MAX chatd. */
    enum rig_net net;     /* See rig_choose. */
    enum rig_disk disk;
    uint64_t seed;  /* Of what chance decides in networks and disks. */
    bool data_keys; /* The nodes encrypt their files, with the rig's secret as the key. */
};

/* Set config->net and disk by name (as in the enums); NULL: the best that this machine and
 * user have. ERR_INVAL: not known, or not possible here; why says what is missing. */
MUST_CHECK int rig_choose(struct rig_config *config, const char *net, const char *disk,
                          char why[RIG_WHY_BYTES]);
/* RIG_CAN_* of a rig with this config. */
unsigned rig_can(const struct rig_config *config);

/* Start a cluster and form it. Success: every partition has a leader, every front-end listens. All
 * of config is copied. The calling thread, and all that it starts from now on, are where the
 * clients are: with RIG_NET_TAP that is a network of their own, and threads that run already are
 * outside. */
MUST_CHECK int rig_create(const struct rig_config *config, struct rig **out,
                          char why[RIG_WHY_BYTES]);
/* Kill what runs and let go of everything; the folder stays, with logs and data. */
void rig_destroy(struct rig *rig);

unsigned rig_nodes(const struct rig *rig);
unsigned rig_fronts(const struct rig *rig);
unsigned rig_procs(const struct rig *rig);      /* Nodes and front-ends. */
struct net *rig_network(const struct rig *rig); /* Borrowed; see jepsen/rig/net.h. */
procs_t rig_all_nodes(const struct rig *rig);
procs_t rig_all_fronts(const struct rig *rig);
/* The nodes that hold the same partitions as this one, itself included. Up to seven nodes, that is
 * all of them. */
procs_t rig_group(const struct rig *rig, unsigned node);
/* "n1" for the first node, "f1" for the first front-end; lives as long as the rig. */
const char *rig_name(const struct rig *rig, unsigned who);
/* Where clients reach it: raft/client/client.h those of nodes, WebSockets at /ws those of
 * front-ends. */
struct env_address rig_address(const struct rig *rig, unsigned who);
/* HOST:PORT,... of the nodes of a set, for the `parley` command. */
void rig_node_list(const struct rig *rig, procs_t set, char out[RIG_LIST_BYTES]);
/* What tokens are signed with (HS256, no key id); lives as long as the rig. */
const char *rig_secret(const struct rig *rig);
/* Run `parley check`, and put its last line into `out`. Returns ERR_IO unless it succeeds. */
MUST_CHECK int rig_check_copies(struct rig *rig, char out[RIG_WHY_BYTES / 2]);
/* Run `parley namespace create`. out gets the token or, after ERR_IO, the error message. */
MUST_CHECK int rig_create_namespace(struct rig *rig, char out[RIG_WHY_BYTES / 2]);

/* ---- processes ---- */
/* Start those of the set that do not run, all at once, and wait until each listens. ERR_IO: one
 * ended or cannot be started; ERR_TIMEOUT. That is a trouble too, and the others start all the
 * same. */
int rig_start(struct rig *rig, procs_t set, char why[RIG_WHY_BYTES]);
/* Send SIGKILL or SIGTERM to all of the set and wait until they are gone. One that does not end
 * within a bound is killed, and counts as a trouble. */
void rig_stop(struct rig *rig, procs_t set, int signal);
void rig_pause(struct rig *rig, procs_t set, bool pause); /* SIGSTOP or SIGCONT. */
/* Those that run, paused or not. */
procs_t rig_up(struct rig *rig);
/* Until they listen again, or this is taken back, their end is no trouble, whatever the exit code.
 */
void rig_forgive(struct rig *rig, procs_t set, bool forgive);

/* ---- disks, with RIG_DISK_FUSE ---- */
/* The power of these nodes goes, all at once: nothing they say or write arrives any more, and of
 * what they had not synced each sector survives with percent's chance. */
void rig_power_cut(struct rig *rig, procs_t set, unsigned percent, uint64_t seed);
/* It is back: disks are checked and mounted. Start the nodes afterwards, but for those returned:
 * their disks cannot be repaired, and they do not start before rig_replace. */
procs_t rig_power_back(struct rig *rig, procs_t set);
/* Fill these disks but for some bytes; free them again. */
void rig_fill(struct rig *rig, procs_t set, uint64_t but_bytes);
void rig_free(struct rig *rig, procs_t set);

/* ---- a node that lost its disk ---- */
/* Empty the disk of a node that is not running. */
MUST_CHECK int rig_disk_empty(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);
/* Empty the disk of a node that does not run, start it and have the cluster take it back
 * (`parley cluster replace`). Until it votes in every partition it counts as not well. An error is
 * a trouble too: the cluster had a majority, or has one soon. */
int rig_replace(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);

/* ---- the folder of a node, copied ---- */
/* Keep what the folder of a node that does not run holds now, in place of what was kept before. */
MUST_CHECK int rig_folder_keep(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);
/* Put that back into the folder of the node, which does not run; start it, and have the cluster
 * take it back as rig_replace does, but with the folder as it is. */
int rig_folder_restore(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);
/* Start the node once more, in what was kept and at other ports; end that. One at a time. */
MUST_CHECK int rig_copy_start(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);
void rig_copy_stop(struct rig *rig);

/* ---- what the cluster says of itself ---- */
/* A majority of every group is well (runs, is not paused), each of them connected to each, and to a
 * front-end that the clients reach, if there are any: they should be served. */
bool rig_majority(struct rig *rig);
/* Wait until those nodes lead every partition that they hold, and have all applied what any of them
 * knew to be committed by then. False: not within ms. */
bool rig_settled(struct rig *rig, procs_t set, int ms);
/* How many partitions each node leads as it believes; 0 for one that does not answer. */
void rig_leads(struct rig *rig, unsigned leads[RIG_NODES_MAX]);
/* Returns how many entries of parts the node leads, or 0 if it does not answer. */
unsigned rig_leads_among(struct rig *rig, unsigned node, const part_t *parts, unsigned count);
/* Start Prometheus with the alerts in this file, sped up; it ends with the rig. *at: its address.
 * ERR_INVAL: the file cannot be read. */
MUST_CHECK int rig_alerts_start(struct rig *rig, const char *rules_path, struct env_address *at,
                                char why[RIG_WHY_BYTES]);
/* Append one line for each thing that must not happen, whatever the faults: a process that ended
 * by itself or with the wrong exit code, a failed CHECK or a sanitizer's report in a log. Returns
 * how many there are since the start. */
unsigned rig_troubles(struct rig *rig, struct buf *lines);

#endif /* JEPSEN_RIG_RIG_H_ */
