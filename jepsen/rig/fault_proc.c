/* jepsen/rig/fault_proc.c -- faults of processes: killed, paused, restarted one after another. */
#include <signal.h>

#include "jepsen/rig/fault_impl.h"
#include "jepsen/rig/rig_impl.h"

enum { SETTLE_MS = 30000 };

unsigned fault_leader(struct rig *rig, struct fault_hit *hit)
{
    unsigned leads[RIG_NODES_MAX], nodes = rig_nodes(rig);
    unsigned best = (unsigned)splitmix_below(&hit->chance, nodes); /* Also when nobody leads. */
    rig_leads(rig, leads);
    for (unsigned i = 0; i < nodes; i++)
        if (leads[i] > leads[best]) best = i;
    return best;
}

/* A random majority of the leader's group; without the leader they would hardly notice. */
procs_t fault_majority(struct rig *rig, struct fault_hit *hit)
{
    unsigned leader = fault_leader(rig, hit);
    procs_t set = (procs_t)1 << leader, group = rig_group(rig, leader);
    while (2 * __builtin_popcount(set) <= __builtin_popcount(group))
        set |= group & (procs_t)1 << splitmix_below(&hit->chance, rig_nodes(rig));
    return set;
}

void fault_pick(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    if (strcmp(fault->how, "leader") == 0)
        hit->set = (procs_t)1 << fault_leader(rig, hit);
    else if (strcmp(fault->how, "majority") == 0)
        hit->set = fault_majority(rig, hit);
    else if (strcmp(fault->how, "all") == 0)
        hit->set = rig_all_nodes(rig);
    else
        hit->set = (procs_t)1 << splitmix_below(&hit->chance, rig_nodes(rig));
}

int fault_kill(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    rig_stop(rig, hit->set, SIGKILL);
    return 0;
}

void fault_start(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    char why[RIG_WHY_BYTES];
    (void)fault;
    rig_forgive(rig, hit->set, false);
    rig_start(rig, hit->set, why);
}

int fault_pause(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    rig_pause(rig, hit->set, true);
    return 0;
}

void fault_resume(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    (void)fault;
    rig_pause(rig, hit->set, false);
}

/* Between a front-end and all clients; its links to nodes stay. */
static void front_cut(struct rig *rig, unsigned who, bool cut)
{
    unsigned clients = rig_procs(rig);
    net_set(rig->net, who, clients, (struct net_link){.cut = cut});
    net_set(rig->net, clients, who, (struct net_link){.cut = cut});
}

int fault_front(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    unsigned one = rig_nodes(rig) + (unsigned)splitmix_below(&hit->chance, rig_fronts(rig));
    const char *how = fault->how;
    hit->set = strcmp(how, "all") == 0 ? rig_all_fronts(rig) : (procs_t)1 << one;
    if (strcmp(how, "pause") == 0)
        rig_pause(rig, hit->set, true);
    else if (strcmp(how, "cut") == 0)
        front_cut(rig, one, true);
    else
        rig_stop(rig, hit->set, strcmp(how, "polite") == 0 ? SIGTERM : SIGKILL);
    return 0;
}

void fault_front_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    char why[RIG_WHY_BYTES];
    if (strcmp(fault->how, "pause") == 0)
        rig_pause(rig, hit->set, false);
    else if (strcmp(fault->how, "cut") == 0)
        front_cut(rig, (unsigned)__builtin_ctz(hit->set), false);
    else
        rig_start(rig, hit->set, why);
}

/* Nodes stopped politely, each after the one before it is back and has caught up, as an operator
 * does who looks at `parley status`: each hands its leaderships over, and nobody waits. */
int fault_roll(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    rig_restarts(rig, hit->set, true);
    return 0;
}

void fault_roll_on(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    char why[RIG_WHY_BYTES];
    (void)fault;
    for (unsigned i = 0; i < rig_nodes(rig); i++) {
        if (!(hit->set >> i & 1)) continue;
        (void)rig_settled(rig, rig_all_nodes(rig), SETTLE_MS); /* Not if other faults last. */
        rig_stop(rig, (procs_t)1 << i, SIGTERM);
        rig_start(rig, (procs_t)1 << i, why);
    }
    (void)rig_settled(rig, rig_all_nodes(rig), SETTLE_MS);
    rig_restarts(rig, hit->set, false);
}
