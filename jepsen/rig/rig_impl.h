/* jepsen/rig/rig_impl.h -- what the files rig*.c share; nobody else includes it.
 *
 * rig.c: the cluster as a whole. rig_proc.c: one of its processes. rig_power.c: its disks.
 * rig_copy.c: copies of its folders.
 * rig_look.c: what it says. */
#ifndef JEPSEN_RIG_RIG_IMPL_H_
#define JEPSEN_RIG_RIG_IMPL_H_

#include <pthread.h>

#include "jepsen/rig/disk.h"
#include "jepsen/rig/net.h"
#include "jepsen/rig/proc.h"
#include "jepsen/rig/rig.h"
#include "jepsen/rig/shim.h"

enum {
    RIG_PATH_BYTES = 512,
    RIG_DIR_BYTES_MAX = 256,
    RIG_SECRET_BYTES = 32,
    RIG_PORT_CLIENT = 1, /* Offsets of the ports; front-ends have no peers. */
    RIG_PORT_PEER = 2,
    RIG_PORT_OPS = 3,
    RIG_PORT_COPY = 4, /* What a copy adds to the others. */
};

/* Why a process that runs is of no use yet; each set and cleared by one thing alone. */
enum {
    RIG_ILL_PAUSED = 1,
    RIG_ILL_DISK = 2,
    RIG_ILL_FULL = 4,
    RIG_ILL_LOST = 8,
    RIG_ILL_STARTING = 16
};

struct rig_proc {
    char name[12];
    struct shim_page *shim; /* Shared with it; lives as long as the rig. */
    struct disk *disk;      /* Of a node, with RIG_DISK_FUSE. */
    /* Guarded by the rig's mutex: */
    struct proc proc;
    bool forgiven;     /* Its end is no trouble. */
    bool lost;         /* Its disk cannot be used: it must not start. */
    unsigned ill;      /* RIG_ILL_*. */
    bool restarts;     /* It may be gone for a moment, at any time: one after the other. */
    long log_scanned;  /* Bytes of its log that were looked through. */
    unsigned log_told; /* Troubles in it, to stop at some number. */
};

struct rig {
    char programs[RIG_DIR_BYTES_MAX], dir[RIG_DIR_BYTES_MAX];
    unsigned nodes, fronts;
    procs_t groups[RIG_NODES_MAX]; /* For each node, if there are more than seven. */
    char secret[2 * RIG_SECRET_BYTES + 1];
    bool data_keys;
    struct keeper *keeper;
    struct net *net;
    bool proxied;       /* RIG_NET_PROXY: shims lead connections to it. */
    uint16_t port_base; /* Of all processes: each has an address of its own. */

    struct rig_proc procs[RIG_PROCS_MAX];
    struct proc copy;       /* Owned by the thread that starts and ends it. */
    struct proc prometheus; /* Owned by the thread that made the rig. */
    pthread_mutex_t mutex;  /* Guards what follows. */
    struct buf notes;       /* The lines of rig_troubles. */
    unsigned notes_count;
};

/* HOST:PORT of a process; offset: one of RIG_PORT_*. */
struct env_address rig_port(const struct rig *rig, unsigned who, unsigned offset);
/* DIR/NAME ENDING, for the process: "n1" and ".log". */
void rig_path(const struct rig *rig, unsigned who, const char *ending, char out[RIG_PATH_BYTES]);
/* Run a program of ours to its end, with its output in tools.log: its exit code or -1. */
int rig_tool(struct rig *rig, const char *name, const char *const args[], int ms);

/* Remove all in a folder, but not itself; false: errno tells why. */
bool rig_empty(const char *path);
/* A disk for each node, mounted at its folder. */
MUST_CHECK int rig_disks_make(struct rig *rig, char why[RIG_WHY_BYTES]);

/* Take down a trouble of the process. With the mutex held. */
PRINTF_LIKE(3, 4) void rig_note(struct rig *rig, unsigned who, const char *format, ...);
/* Look through what its log says since the last time; what a forgiven process says of its end is no
 * trouble. With the mutex held. */
void rig_log_scan(struct rig *rig, unsigned who);
void rig_mark(struct rig *rig, procs_t set, unsigned ill, bool is); /* RIG_ILL_*. */

/* These are restarted one after the other from now on, or no longer: one may always be missing. */
void rig_restarts(struct rig *rig, procs_t set, bool is);

/* Start logd of a node in another folder, with this added to its ports. */
MUST_CHECK int rig_logd_start(struct rig *rig, unsigned who, const char *folder, unsigned ports,
                              struct proc *out);
/* Have the cluster take a node back that has nothing, or says that it has forgotten. */
MUST_CHECK int rig_take_back(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES]);

/* The process ended, now or within ms. False: it runs, or did not run to begin with. */
bool rig_ends(struct rig *rig, unsigned who, int ms);

/* The last line that is not empty, for why something failed. */
void rig_last_line(const char *path, char out[RIG_WHY_BYTES / 2]);

/* Asks the nodes of a new cluster which partitions they hold, and fills in `groups`. */
MUST_CHECK int rig_groups_find(struct rig *rig, char why[RIG_WHY_BYTES]);

#endif /* JEPSEN_RIG_RIG_IMPL_H_ */
