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

/* Ends of links, besides the nodes. */
enum { ALL_CLIENTS = GRID_NODES_MAX, LAST_CLIENT, ENDS };

struct act {
    struct faults *faults;
    const struct fault_planned *plan;
    uint32_t id;
    unsigned leader;         /* FAULT_deaf: who led; GRID_NODES_MAX: nobody is. */
    struct sim_node *client; /* FAULT_client: who died; NULL: nobody did. */
    bool alone;              /* FAULT_scarce: all was well when it began. */
    bool harmed;             /* FAULT_damage: it did damage. FAULT_copy, _swap: it began. */
    struct disk *was;        /* FAULT_past: what the disk held then; owned. */
    struct data_keys keys;   /* And its key file. */
    struct seen_place place; /* And how far its log was, at most. */
    unsigned resizes_count;  /* How often nodes had been added or removed by then. */
    bool known;              /* All others saw it go on from there. */
    bool on;
};

struct faults {
    struct grid *grid;
    struct trace *trace;
    struct history *history;
    struct sim_keys *keys;
    bool over;
    bool moves_groups; /* A node group is to be added, and one removed. */
    unsigned on_count;
    bool deaf; /* Some leader is. */
    unsigned begun_count;
    unsigned held[GRID_NODES_MAX];   /* Faults that want the node to be down. */
    bool eio[GRID_NODES_MAX];        /* A sync fails soon, or did since the process started. */
    bool damaged[GRID_NODES_MAX];    /* Not replaced yet. */
    bool past[GRID_NODES_MAX];       /* Its disk was put back, and it was not found out yet. */
    unsigned full[GRID_NODES_MAX];   /* Faults that fill its disk. */
    bool copying, swapped;           /* One such fault is on. */
    uint8_t cuts[ENDS][ENDS];        /* How many faults cut the way from one to another. */
    uint64_t led_us[PARTITIONS_MAX]; /* When last each partition was seen to have a leader. */
    const char *wrong;               /* faults_wrong. */
    struct act all[PLAN_MAX + INJECTED_MAX];
    struct fault_planned injected[INJECTED_MAX];
    unsigned injected_count;
    unsigned count;
};

struct fault_action {
    void (*begin)(struct act *f); /* NULL: the fault belongs to another table. */
    void (*end)(struct act *f);   /* NULL: it ends by itself. */
};
extern const struct fault_action fault_process_actions[FAULT_KINDS];
extern const struct fault_action fault_network_actions[FAULT_KINDS];
extern const struct fault_action fault_clock_actions[FAULT_KINDS];
extern const struct fault_action fault_disk_actions[FAULT_KINDS];
extern const struct fault_action fault_data_actions[FAULT_KINDS];
extern const struct fault_action fault_membership_actions[FAULT_KINDS];

/* ---- faults.c ---- */
struct sim_node *fault_sim(const struct faults *faults, unsigned node); /* Returns its machine. */
void fault_note(struct faults *faults, const char *who, const char *what); /* Adds to the trace. */

/* ---- process.c ---- */
void fault_leave_heap(struct faults *faults, unsigned node); /* Call it before a node dies. */
void fault_crash(struct act *f, unsigned node,
                 enum sim_crash how);                    /* Does nothing if it is down. */
unsigned fault_clients_end(const struct faults *faults); /* The machine after the last client. */
struct sim_node *fault_client(const struct act *f);      /* The client that a fault targets. */

/* ---- disk.c ---- */
void fault_set_capacity(struct faults *faults, unsigned node); /* Makes its disk match `full`. */

/* ---- data.c ---- */
bool fault_is_lost(const struct faults *faults, unsigned node);  /* Its data cannot be relied on. */
nodes_t fault_lost_nodes(const struct faults *faults);           /* All such nodes. */
bool fault_may_lose(const struct faults *faults, unsigned node); /* A majority would be left. */
void fault_forget_disk(struct faults *faults, unsigned node); /* Call it before wiping the disk. */
void fault_replace(struct faults *faults, unsigned node);     /* Gives it an empty disk. */
void fault_check_old_copy(struct faults *faults, unsigned node); /* Call it regularly. */

/* ---- membership.c ---- */
bool fault_is_resizing(const struct faults *faults); /* A membership change is under way. */

#endif /* JEPSEN_SIM_FAULT_FAULT_IMPL_H_ */
