/* jepsen/sim/fault/fault_impl.h -- the state that jepsen/sim/faults.c shares with this folder.
 *
 * Each file here implements one family of faults, and exports a table of their actions. To add a
 * fault, name it in plan.h and give it a row in one of those tables. */
#ifndef JEPSEN_SIM_FAULT_FAULT_IMPL_H_
#define JEPSEN_SIM_FAULT_FAULT_IMPL_H_

#include "jepsen/sim/faults.h"
#include "raft/node/seen.h"
#include "raft/part/part.h"

enum { INJECTED_MAX = GRID_NODES_MAX + 16 };

/* Indexes into faults->cuts for the link endpoints that are not nodes. */
enum { ALL_CLIENTS = GRID_NODES_MAX, LAST_CLIENT, ENDS };

struct active_fault {
    struct faults *faults;
    const struct fault_planned *plan;
    uint32_t id;
    unsigned leader; /* For FAULT_deaf, the isolated leader, or GRID_NODES_MAX if there is none. */
    struct sim_node *client; /* For FAULT_client, the killed client, or NULL. */
    bool alone;              /* For FAULT_scarce, whether the cluster was healthy at the start. */
    bool took_effect;        /* The fault took effect, so its `end` function must clean up. */
    struct disk *was;        /* For FAULT_past, the saved copy of the disk (owned). */
    struct data_keys keys;   /* For FAULT_past, the node's keys when the disk was copied. */
    struct seen_place place; /* For FAULT_past, an upper bound on the copy's WAL position. */
    unsigned resizes_count;  /* For FAULT_past, how many resizes preceded the copy. */
    /* For FAULT_past, whether all other nodes have seen the WAL advance since the copy. */
    bool known;
    bool on;
};

struct faults {
    struct grid *grid;
    struct trace *trace;
    struct history *history;
    struct sim_keys *keys;
    bool over;
    bool moves_groups; /* The run must add one whole node group and remove one. */
    unsigned on_count;
    bool deaf; /* A FAULT_deaf is active. */
    unsigned begun_count;
    unsigned held[GRID_NODES_MAX]; /* The number of faults that keep the node down. */
    /* A sync failure is pending, or has occurred since the process started. */
    bool eio[GRID_NODES_MAX];
    bool damaged[GRID_NODES_MAX]; /* The node is damaged, and not yet replaced. */
    /* The node runs on an old copy of its disk, and has not detected that yet. */
    bool past[GRID_NODES_MAX];
    unsigned full[GRID_NODES_MAX];   /* The number of faults that fill the node's disk. */
    bool copying, swapped;           /* A FAULT_copy or FAULT_swap is active. */
    uint8_t cuts[ENDS][ENDS];        /* The number of faults that cut each directed link. */
    uint64_t led_us[PARTITIONS_MAX]; /* When each partition was last seen with a leader. */
    const char *wrong; /* A description of the violation, or NULL. See faults_wrong. */
    struct active_fault all[PLAN_MAX + INJECTED_MAX];
    struct fault_planned injected[INJECTED_MAX];
    unsigned injected_count;
    unsigned count;
};

struct fault_action {
    void (*begin)(struct active_fault *f); /* NULL if another table implements this fault. */
    void (*end)(struct active_fault *f);   /* NULL if the fault ends by itself. */
};
extern const struct fault_action fault_process_actions[FAULT_KINDS];
extern const struct fault_action fault_network_actions[FAULT_KINDS];
extern const struct fault_action fault_clock_actions[FAULT_KINDS];
extern const struct fault_action fault_disk_actions[FAULT_KINDS];
extern const struct fault_action fault_data_actions[FAULT_KINDS];
extern const struct fault_action fault_membership_actions[FAULT_KINDS];

/* ---- faults.c ---- */
/* Return the node's simulated machine. */
struct sim_node *fault_sim(const struct faults *faults, unsigned node);
void fault_note(struct faults *faults, const char *who, const char *what); /* Adds to the trace. */

/* ---- process.c ---- */
/* Call this before killing a node. If the node has a pending I/O error, its memory is leaked on
 * purpose, because freeing it could abort. */
void fault_skip_free(struct faults *faults, unsigned node);
/* Crash the node, unless it is already down. */
void fault_crash(struct active_fault *f, unsigned node, enum sim_crash how);
/* Return the index of the machine after the last client. */
unsigned fault_clients_end(const struct faults *faults);
struct sim_node *fault_client(const struct active_fault *f); /* The client that a fault targets. */

/* ---- disk.c ---- */
/* Set the capacity of the node's disk according to faults->full. */
void fault_set_capacity(struct faults *faults, unsigned node);

/* ---- data.c ---- */
/* Return whether the node's data is damaged, outdated or being replaced. */
bool fault_is_lost(const struct faults *faults, unsigned node);
/* Return all nodes for which fault_is_lost is true. */
nodes_t fault_lost_nodes(const struct faults *faults);
/* Return whether a majority would remain if this node lost its data. */
bool fault_may_lose(const struct faults *faults, unsigned node);
/* Reset the node's fault state. Call this before wiping its disk. */
void fault_forget_disk(struct faults *faults, unsigned node);
/* Replace the node's disk with an empty one. */
void fault_replace(struct faults *faults, unsigned node);
/* Replace the node if it reports that it runs on an old copy of its disk. Call this regularly. */
void fault_check_old_copy(struct faults *faults, unsigned node);

/* ---- membership.c ---- */
/* Return whether a membership change is in progress. */
bool fault_is_resizing(const struct faults *faults);

#endif /* JEPSEN_SIM_FAULT_FAULT_IMPL_H_ */
