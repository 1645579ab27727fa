/* raft/serve/rights.c -- see rights.h. */
#include "raft/serve/rights.h"

#include "raft/client/restored.h"

enum {
    /* Nodes have operator rights, because they could change any data through replication anyway. */
    COMMAND = 1 << CERT_OPERATOR | 1 << CERT_NODE,
    WORK = COMMAND | 1 << CERT_FRONT_END,
    LOOK = WORK | 1 << CERT_VIEWER,
};

/* The roles allowed for each request. `map` applies to the cluster map, the restore state and reads
 * of the health reports, which `parley status` needs. `any` applies to everything else. */
static const struct right {
    uint8_t any, map;
} RIGHTS[WIRE_KINDS_END] = {
    [WIRE_PROBE] = {.any = LOOK},
    [WIRE_STATUS] = {.any = LOOK},
    [WIRE_FORM] = {.any = COMMAND},
    /* WIRE_ROWS is restricted because it exposes all data, including hashes of secrets. */
    [WIRE_ROWS] = {.any = COMMAND},
    [WIRE_SEED] = {.any = COMMAND},
    [WIRE_TXN] = {.any = WORK, .map = COMMAND},
    [WIRE_QUERY] = {.any = WORK, .map = LOOK},
    [WIRE_TAIL_OPEN] = {.any = WORK, .map = LOOK},
    [WIRE_TAIL_CLOSE] = {.any = LOOK},
    [WIRE_HEADS] = {.any = WORK},
    [WIRE_CHANGED] = {.any = WORK},
    [WIRE_SIGNAL] = {.any = WORK},
    [WIRE_CLAIMS] = {.any = WORK},
};

bool rights_allow(enum cert_role role, enum wire_kind kind, struct slice stream)
{
    const struct right *right = &RIGHTS[kind];
    bool map = slice_equal(stream, slice_str("sys/cluster")) ||
               slice_equal(stream, slice_str(RESTORE_STREAM));
    bool reads = kind == WIRE_QUERY || kind == WIRE_TAIL_OPEN;
    map |= reads && slice_equal(stream, slice_str("sys/health"));
    return ((map ? right->map : right->any) >> role & 1) != 0;
}

/* Listing the pieces of cold history needs the same rights as a backup. The pieces contain
 * encryption keys, with which a client could still read records from the bucket after they are
 * erased. */
bool rights_allow_query(enum cert_role role, enum store_query_kind kind)
{
    return kind != STORE_PIECES || (COMMAND >> role & 1) != 0;
}
