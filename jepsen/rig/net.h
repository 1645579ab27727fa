/* jepsen/rig/net.h -- the network between the processes of a rig and its clients: links that can be
 * cut, slowed and made to lose, each way by itself.
 *
 * Places: process i is place i; the harness's own clients are the place after the last process.
 * Owns:   threads and namespaces; the kernel removes them when this process ends.
 * Thread: create and destroy on one; it and all that it starts afterwards (threads, processes) are
 *         at the clients' place meanwhile. The others: any. */
#ifndef JEPSEN_RIG_NET_H_
#define JEPSEN_RIG_NET_H_

#include "jepsen/rig/rig.h"

enum { NET_PLACES_MAX = RIG_PROCS_MAX + 1 };

struct net; /* Opaque. Made by net_create, freed by net_destroy. */

/* What happens to that which goes one way between two places. All zeroes: nothing. */
struct net_link {
    bool cut;                     /* All is lost. */
    uint32_t delay_us, jitter_us; /* Each packet takes delay and up to jitter more. */
    uint16_t blocked_port;        /* What goes to this port is lost. 0: none. */
    uint32_t loss_permille;       /* Packets lost, by chance. */
};

struct net_config {
    enum rig_net kind;
    unsigned places;   /* Processes, and one for the clients. */
    uint64_t seed;     /* Of what chance decides. */
    uint16_t ports[2]; /* Where processes listen for each other and for clients. */
};
/* config: copied. why: what is missing. */
MUST_CHECK int net_create(const struct net_config *config, struct net **out,
                          char why[RIG_WHY_BYTES]);
void net_destroy(struct net *net);

/* Places are PREFIX.1, PREFIX.2 ... */
const char *net_prefix(const struct net *net);
/* The address under which one place reaches another; processes are led there by themselves. */
void net_address(const struct net *net, unsigned from, unsigned to, char out[64]);
/* The namespace to run a process in; -1: the one of who asks. */
int net_namespace(const struct net *net, unsigned place);
/* A TCP socket made at that place: it reaches the process there whatever the links do. */
int net_socket(const struct net *net, unsigned place);

void net_set(struct net *net, unsigned from, unsigned to, struct net_link link);
struct net_link net_get(struct net *net, unsigned from, unsigned to); /* cut: or unplugged. */
void net_heal(struct net *net); /* All links as they were at first; places stay unplugged. */
/* Whatever the links say, an unplugged place sends and hears nothing, as a machine without power.
 */
void net_plug(struct net *net, unsigned place, bool plugged);

#endif /* JEPSEN_RIG_NET_H_ */
