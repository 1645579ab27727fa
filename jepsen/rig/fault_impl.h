/* jepsen/rig/fault_impl.h -- what the faults share: whom one hits, and what it tells of itself.
 *
 * fault.c: the table. fault_proc.c: faults of processes. fault_net.c: of the network.
 * fault_disk.c: of disks. fault_lost.c: lost and damaged disks. fault_past.c: old folders and
 * copies. fault_clock.c: of clocks. fault_gray.c: a crash among slow nodes. */
#ifndef JEPSEN_RIG_FAULT_IMPL_H_
#define JEPSEN_RIG_FAULT_IMPL_H_

#include "jepsen/rig/fault.h"
#include "jepsen/sim/splitmix.h"

/* A fault that lasts. */
struct fault_hit {
    struct splitmix chance; /* From the fault's seed. */
    procs_t set;            /* Whom it hits; told in the history. */
    procs_t other;          /* Who suffers with them. */
};

/* Fill in hit->set by fault->how: one, leader (the node that leads most), majority, all. */
void fault_pick(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
unsigned fault_leader(struct rig *rig, struct fault_hit *hit);
procs_t fault_majority(struct rig *rig, struct fault_hit *hit);

/* One kind each, as told in fault.c's table. */
int fault_kill(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_start(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_pause(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_resume(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_front(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_front_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_roll(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_roll_on(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_partition(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_firewall(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_lossy(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_slow(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_net_heal(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_power(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_power_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_full(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_full_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_slowdisk(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_slowdisk_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_gray(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_gray_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_eio(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_clock(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_clock_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_replace(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_corrupt(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_past(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_past_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
int fault_copy(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_copy_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
void fault_take_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit);

#endif /* JEPSEN_RIG_FAULT_IMPL_H_ */
