/* raft/wire/identity.h -- who a node is: the file `identity` of its folder, with the cluster's map.
 *
 * A folder without it belongs to no cluster: its node serves nothing and votes never. Forming a
 * cluster, or taking a lost node's place, writes it twice: first as forming, then, once every
 * partition's first record is durable, as formed; a folder that is formed and has lost its log is
 * refused, for it may have voted.
 *
 * The map says where each node is and which incarnation of it counts: one folder's life. A node
 * whose disk was lost comes back as the next one (raft/client/client.h, client_replace), so that no
 * replica that may have forgotten votes under its old name.
 *
 * A map may gain and lose nodes (client_resize). A
 * node that is to go is marked as leaving, and stays in the map until no partition has it as a
 * member. `retired` is the highest incarnation of all nodes that are gone, and a node that is added
 * begins above it: a raft id is never used twice, also when a number is.
 *
 * The map can list each partition's replicas (raft/wire/placement.h).
 * `replicas` and `drained` are what the operator wants, for whoever plans the next change. So
 * are `group`, `lead` and `round_trip_ms`.
 *
 * With more than REPLICAS_MAX nodes, a map must list the replicas.
 *
 * Owns:   nothing. Thread: the loop's, before or beside other work; calls block.
 * Errors: ERR_CORRUPT, ERR_FOREIGN, ERR_VERSION, ERR_IO: why says what is wrong in one line.
 * Format: "parley-identity N", a line of JSON, and the XXH3-64 of that line in hex. N is the level
 *         of the cluster: a build that does not know it refuses the folder. A map is the JSON
 *         without the last three fields:
 *         {"cluster": "16 hex digits", "level": 1, "version": 1, "partitions": 16,
 *          "nodes": [{"node": 1, "client": "HOST:PORT", "peer": "HOST:PORT", "incarnation": 1,
 *                     "folder": "16 hex digits", "leaving": true, "drained": true,
 *                     "group": 1}, ...],
 *          "retired": 1, "lead": ["eu", "us"], "round_trip_ms": 80, "replicas": 3,
 *          "placed": ["1 2 4.17", a row for each partition], "revoked": {"node 3": MS},
 *          "node": 1, "incarnation": 1, "formed": true}
 *         A map that has formed is for members alone: it tells them where the others are now.
 *         level, version and incarnation are 1 when they are left out; folder is required from the
 *         second incarnation on; leaving and what follows it appear only when they are set.
 *         version is written as text ("7"), and also read as a number. During an unfinished
 *         upgrade, the file has identity_level_needed as N and as "level", and the map's level as
 *         "upgrade_from". Unknown fields of a map are kept, up to IDENTITY_OTHERS_BYTES. */
#ifndef RAFT_WIRE_IDENTITY_H_
#define RAFT_WIRE_IDENTITY_H_

#include "log/base/limits.h"
#include "log/env/env.h"
#include "raft/wire/denylist.h"
#include "raft/wire/placement.h"

enum {
    IDENTITY_MAP_BYTES_MAX = 128 * 1024,
    IDENTITY_GROUP_MAX = 255,
    IDENTITY_LEAD_ZONES_MAX = REPLICAS_MAX,
    IDENTITY_ROUND_TRIP_MS_MAX = 2000,
    IDENTITY_NODE_MAX = 255,
    IDENTITY_OTHERS_BYTES = 512, /* Fields that a later build added to the map, or to a node. */
};

struct identity {
    uint64_t cluster; /* Drawn by who makes the cluster; odd, or even when it began as a backup. */
    uint64_t version; /* Of the map, from 1; the larger one is the newer one. */
    unsigned level;   /* Which formats may be written (log/base/level.h); it never falls. */
    unsigned parts_count;
    struct identity_node {
        uint8_t number; /* 1 .. IDENTITY_NODE_MAX, each once, rising. */
        struct env_address client, peer;
        uint32_t incarnation; /* From 1. */
        uint64_t folder;      /* Which empty folder it was given to: what its logd drew; or 0. */
        bool leaving;         /* It is being removed. */
        bool drained;         /* It is to have no replica. */
        uint8_t group;        /* Its node group, 1 .. IDENTITY_GROUP_MAX; 0: none. */
        char others[IDENTITY_OTHERS_BYTES]; /* As below, of the node. */
    } nodes[NODES_MAX];
    unsigned nodes_count;
    uint32_t retired; /* The highest incarnation of the nodes that were removed; 0: none was. */
    /* The zones in which leaders should be, in order of preference. Each is listed once. */
    char lead_zones[IDENTITY_LEAD_ZONES_MAX][ZONE_BYTES];
    unsigned lead_zones_count;
    unsigned round_trip_ms;  /* A lower bound for the measured round trip between nodes; 0: none. */
    unsigned replicas_count; /* That each partition is to have; 0: one on every node. */
    struct placement placement;         /* Its rows are there in every map that was parsed. */
    struct denylist revoked;            /* The certificates that the nodes refuse. */
    char others[IDENTITY_OTHERS_BYTES]; /* A JSON object of the fields not known here; or "". */
    uint8_t node;                       /* Which of them this is. */
    uint32_t incarnation;               /* Of this folder, from 1. */
    bool formed;
    unsigned upgrade_to; /* From identity_load: the file's level if it has `upgrade_from`, or 0. */
};

static inline bool identity_is_restored(uint64_t cluster)
{
    return cluster % 2 == 0;
}

/* The level that a node must support to join this cluster. During an unfinished upgrade it is
 * LEVEL_MAX, because older releases would go by the map's level, and misread the data. */
unsigned identity_level_needed(const struct identity *map);

/* Raft ids: a node in one of its lives. */
static inline uint64_t identity_raft_id(uint32_t incarnation, uint8_t node)
{
    return (uint64_t)incarnation * 256 + node;
}
static inline uint8_t identity_node_of(uint64_t raft_id)
{
    return (uint8_t)(raft_id & 0xff);
}

static inline uint64_t identity_id_of(const struct identity_node *node)
{
    return identity_raft_id(node->incarnation, node->number);
}
/* The node of that number; NULL: the map has none. Borrowed from map. */
struct identity_node *identity_find(const struct identity *map, uint8_t number);
/* Whether map can be a later version of old: no raft id comes back, and the level does not fall. */
bool identity_follows(const struct identity *map, const struct identity *old);
/* The number of the node that leads a partition while all are well (raft/node/balance.h). */
uint8_t identity_home(const struct identity *map, unsigned part);
/* The raft id of that node's replica of a partition; 0: it has none. */
uint64_t identity_replica_id(const struct identity *map, unsigned part, uint8_t number);

/* Whether the map has the node that it belongs to where that node serves clients and peers. One
 * that listens on all addresses of its machine is wherever its port is. */
bool identity_is_at(const struct identity *identity, const struct env_address *client,
                    const struct env_address *peer);

/* Parse a map, of at most IDENTITY_MAP_BYTES_MAX bytes from anywhere; node and incarnation are
 * left 0. ERR_INVAL; ERR_VERSION: of a level that this build does not know. */
MUST_CHECK int identity_parse_map(struct slice json, struct identity *out, char *why,
                                  size_t why_bytes);

/* Append the map alone, as JSON. */
void identity_put_map(const struct identity *identity, struct buf *out);

/* Read the folder dir, made when absent. ERR_NOT_FOUND: it is empty. ERR_FOREIGN: it holds
 * something, but no identity, or that of another node than `node` (0: any). */
MUST_CHECK int identity_load(struct env *env, const char *dir, uint8_t node, struct identity *out,
                             char *why, size_t why_bytes);
/* Write it durably, in place of what was there. ERR_IO, ERR_NO_SPACE. */
MUST_CHECK int identity_save(struct env *env, const char *dir, const struct identity *identity);

/* "HOST:PORT", or "[HOST]:PORT" when HOST has colons, into out. */
enum { IDENTITY_ADDRESS_BYTES = 80 };
void identity_address_text(const struct env_address *address, char out[IDENTITY_ADDRESS_BYTES]);

#endif /* RAFT_WIRE_IDENTITY_H_ */
