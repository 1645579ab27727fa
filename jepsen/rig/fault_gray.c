/* jepsen/rig/fault_gray.c -- gray failures: a leader dies while the other nodes are slow.
 *
 * These faults only create the conditions. jepsen/check/check_works.c checks that writes still meet
 * the liveness guarantee. */
#include <poll.h>
#include <signal.h>

#include "jepsen/rig/fault_impl.h"
#include "jepsen/rig/rig_impl.h"

enum {
    QUICK_SYNC_US = 250 * 1000,
    SLOW_SYNC_US = 2000 * 1000,
    SLOW_TURN_US = 100 * 1000,
    /* The longest delay between slowing the nodes down and killing the leader. The delay is random,
     * so the nodes may or may not have noticed the slowness by then. */
    HEAD_START_MS_MAX = 2000,
};

static void slowness_set(struct rig *rig, uint32_t sync_us, uint32_t turn_us)
{
    for (unsigned i = 0; i < rig_nodes(rig); i++) {
        __atomic_store_n(&rig->procs[i].shim->sync_delay_us, sync_us, __ATOMIC_RELAXED);
        __atomic_store_n(&rig->procs[i].shim->turn_delay_us, turn_us, __ATOMIC_RELAXED);
    }
    /* Mark the disks as faulty only if syncs take SLOW_SYNC_US. With shorter delays, the cluster
     * must still acknowledge a write every second. */
    rig_mark(rig, rig_all_nodes(rig), RIG_ILL_DISK, sync_us == SLOW_SYNC_US);
}

int fault_gray(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    if (!rig_settled(rig, rig_all_nodes(rig), 10000)) return ERR_BUSY;
    hit->set = (procs_t)1 << fault_leader(rig, hit);
    if (strcmp(fault->how, "cpu") == 0)
        slowness_set(rig, 0, SLOW_TURN_US);
    else
        slowness_set(rig, strcmp(fault->how, "disks") == 0 ? SLOW_SYNC_US : QUICK_SYNC_US, 0);
    (void)poll(NULL, 0, (int)splitmix_below(&hit->chance, HEAD_START_MS_MAX));
    rig_stop(rig, hit->set, SIGKILL);
    return 0;
}

/* End the fault. The "replace" variant replaces the killed node first, so that the membership of
 * every partition changes while the disks are still slow. */
void fault_gray_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    bool replaces = strcmp(fault->how, "replace") == 0;
    if (replaces) fault_take_back(rig, fault, hit);
    slowness_set(rig, 0, 0);
    if (!replaces) fault_start(rig, fault, hit);
}
