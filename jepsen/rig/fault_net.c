/* jepsen/rig/fault_net.c -- faults of the network: partitions, loss, delay.
 *
 * Partitions are among nodes. Some of them also keep who is cut off from front-ends and clients; in
 * some those reach everybody; and in half of them one front-end is cut off, too: it hears from
 * nobody but a deposed leader, which must then serve nothing stale. */
#include "jepsen/rig/fault_impl.h"
#include "jepsen/rig/rig_impl.h"

/* Cut what goes from one set to another. */
static void cut(struct rig *rig, procs_t from, procs_t to)
{
    for (unsigned a = 0; a <= rig_procs(rig); a++)
        for (unsigned b = 0; b <= rig_procs(rig); b++)
            if ((from >> a & 1) && (to >> b & 1) && a != b)
                net_set(rig->net, a, b, (struct net_link){.cut = true});
}

static void cut_both(struct rig *rig, procs_t a, procs_t b)
{
    cut(rig, a, b);
    cut(rig, b, a);
}

/* Each node hears its two neighbours alone: with five each sees a majority, and no two the same. */
static void cut_ring(struct rig *rig)
{
    unsigned nodes = rig_nodes(rig);
    for (unsigned a = 0; a < nodes; a++)
        for (unsigned b = 0; b < nodes; b++)
            if (b != a && b != (a + 1) % nodes && a != (b + 1) % nodes)
                cut(rig, (procs_t)1 << a, (procs_t)1 << b);
}

/* Two halves that do not see each other, and one node that sees both. */
static void cut_bridge(struct rig *rig, struct fault_hit *hit)
{
    unsigned nodes = rig_nodes(rig), bridge = (unsigned)splitmix_below(&hit->chance, nodes);
    procs_t half = 0;
    for (unsigned i = 1; i <= nodes / 2; i++)
        half |= (procs_t)1 << (bridge + i) % nodes;
    hit->set = (procs_t)1 << bridge;
    cut_both(rig, half, rig_all_nodes(rig) & ~half & ~hit->set);
}

int fault_partition(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    procs_t nodes = rig_all_nodes(rig), others = nodes;
    uint64_t where = splitmix_below(&hit->chance, 4), front = splitmix_next(&hit->chance);
    if (where == 0) others = ((procs_t)2 << rig_procs(rig)) - 1; /* With clients. */
    const char *how = fault->how;
    if (strcmp(how, "ring") == 0 && rig_nodes(rig) > 3) {
        hit->set = nodes;
        cut_ring(rig);
        return 0;
    }
    if (strcmp(how, "bridge") == 0 || strcmp(how, "ring") == 0) { /* Three in a ring see all. */
        cut_bridge(rig, hit);
        return 0;
    }
    if (strcmp(how, "one") == 0)
        hit->set = (procs_t)1 << splitmix_below(&hit->chance, rig_nodes(rig));
    else if (strcmp(how, "halves") == 0)
        hit->set = nodes & ~fault_majority(rig, hit);
    else
        hit->set = (procs_t)1 << fault_leader(rig, hit);
    if (where > 1 && rig_fronts(rig) > 1) {
        others |= rig_all_fronts(rig);
        hit->set |= (procs_t)1 << (rig_nodes(rig) + front % rig_fronts(rig));
    }
    if (strcmp(how, "in") != 0) cut(rig, hit->set, others & ~hit->set);
    if (strcmp(how, "out") != 0) cut(rig, others & ~hit->set, hit->set);
    return 0;
}

/* The node that leads most drops what comes to its client port, or to its peer port. With "front",
 * only one front-end cannot reach its client port. */
int fault_firewall(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    unsigned node = fault_leader(rig, hit);
    bool peers = strcmp(fault->how, "peers") == 0, one = strcmp(fault->how, "front") == 0;
    uint16_t port = rig_port(rig, node, peers ? RIG_PORT_PEER : RIG_PORT_CLIENT).port;
    hit->set = (procs_t)1 << node;
    for (unsigned from = 0; from <= rig_procs(rig); from++)
        if (from != node && (!one || from == rig_nodes(rig)))
            net_set(rig->net, from, node, (struct net_link){.blocked_port = port});
    return 0;
}

/* All links of a set, both ways, those to front-ends and clients included. */
static void spoil(struct rig *rig, procs_t set, struct net_link link)
{
    for (unsigned a = 0; a <= rig_procs(rig); a++)
        for (unsigned b = 0; b <= rig_procs(rig); b++)
            if (a != b && ((set >> a & 1) || (set >> b & 1))) net_set(rig->net, a, b, link);
}

int fault_lossy(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    bool all = strcmp(fault->how, "all") == 0;
    spoil(rig, hit->set, (struct net_link){.loss_permille = all ? 50 : 200, .jitter_us = 5000});
    return 0;
}

/* Rounds take up to 100 ms of the election timeout's 300, or for one node more than that. */
int fault_slow(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    bool all = strcmp(fault->how, "all") == 0;
    spoil(rig, hit->set,
          all ? (struct net_link){.delay_us = 10000, .jitter_us = 40000}
              : (struct net_link){.delay_us = 100000, .jitter_us = 100000});
    return 0;
}

void fault_net_heal(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    (void)fault;
    (void)hit;
    net_heal(rig->net);
}
