/* jepsen/sim/net.h -- the network between simulated nodes: connections that delay, stall, break.
 *
 * Bytes of one connection arrive in order, each chunk after its link's delay, now and then in two
 * pieces. A cut link holds what is under way, as TCP does with packets that are lost, and lets it
 * go some time after healing; a connect over it ends with ERR_TIMEOUT, as does one to a machine
 * without power. A lost chunk resets its connection on both sides. Connecting to a machine whose
 * process is dead, or to a port nobody listens on, ends with ERR_CONNECT.
 * A link is one way: from one node to another. Thread: one. Units: virtual us. */
#ifndef JEPSEN_SIM_NET_H_
#define JEPSEN_SIM_NET_H_

#include "jepsen/sim/world.h"

enum { NET_BYTES_PER_MS = 1000 * 1000, NET_REGIONS = 4 };

struct net_link {
    uint64_t delay_us;     /* Each chunk takes this long at least. */
    uint64_t jitter_us;    /* And up to this longer. */
    uint32_t loss_ppm;     /* Of a million chunks so many are lost, each with its connection. */
    uint32_t bytes_per_ms; /* Speed; 0: without limit. */
    bool cut;              /* Nothing passes. */
    uint16_t blocked_port; /* Connections to this port pass nothing, either way. 0: none. */
};

/* The link as it is set now; a new link has 50 us, 50 us of jitter, no loss, NET_BYTES_PER_MS. */
struct net_link net_link(struct sim_node *from, struct sim_node *to);
void net_link_set(struct sim_node *from, struct sim_node *to, struct net_link link);

/* What separates two regions. It adds to the settings of each link between them, so faults that
 * change or heal links leave it as it is. */
struct net_distance {
    uint64_t round_trip_us;
    /* Chunks in a million that TCP has to retransmit. Such a chunk arrives a round trip and 200 ms
     * late, and holds up those that follow it. */
    uint32_t late_ppm;
};

/* Nodes start in region 0, and all distances at zero. A distance applies in both directions. */
void net_region_set(struct sim_node *node, unsigned region);
unsigned net_region(const struct sim_node *node);
void net_distance_set(struct world *world, unsigned a, unsigned b, struct net_distance distance);
/* The most that any distance adds to a chunk, also if it is late; 0: there are no distances. */
uint64_t net_travel_us_max(const struct world *world);

/* The look-up of every name that this node connects to takes so long from now on. */
void net_lookup_slow(struct sim_node *node, uint64_t lookup_us);

void net_cut(struct sim_node *from, struct sim_node *to);                  /* One way. */
void net_block(struct sim_node *from, struct sim_node *to, uint16_t port); /* 0: unblock. */
void net_isolate(struct sim_node *node); /* Both ways, to all others. */
void net_heal(struct world *world);      /* All cuts and losses end. */

#endif /* JEPSEN_SIM_NET_H_ */
