/* raft/serve/rights.c -- see rights.h. */
#include "raft/serve/rights.h"

#include "raft/client/restored.h"

enum {
    /* Nodes have operator rights, because they could change any data through replication anyway. */
    ADMIN_ROLES = 1 << CERT_OPERATOR | 1 << CERT_NODE,
    DATA_ROLES = ADMIN_ROLES | 1 << CERT_FRONT_END,
    VIEW_ROLES = DATA_ROLES | 1 << CERT_VIEWER,
};

/* The roles that may make each request. `map` applies to the streams that hold the cluster map, the
 * restore state and the encrypted settings, which a joining machine reads as a viewer. It also
 * applies to reads of the health reports, because `parley status` needs them. `any` applies to all
 * other requests. */
static const struct right {
    uint8_t any, map;
} RIGHTS[WIRE_KINDS_END] = {
    [WIRE_PROBE] = {.any = VIEW_ROLES},
    [WIRE_STATUS] = {.any = VIEW_ROLES},
    [WIRE_FORM] = {.any = ADMIN_ROLES},
    /* WIRE_ROWS is restricted because it exposes all data, including hashes of secrets. */
    [WIRE_ROWS] = {.any = ADMIN_ROLES},
    [WIRE_CUT] = {.any = ADMIN_ROLES},
    [WIRE_SEED] = {.any = ADMIN_ROLES},
    [WIRE_TXN] = {.any = DATA_ROLES, .map = ADMIN_ROLES},
    [WIRE_QUERY] = {.any = DATA_ROLES, .map = VIEW_ROLES},
    [WIRE_TAIL_OPEN] = {.any = DATA_ROLES, .map = VIEW_ROLES},
    [WIRE_TAIL_CLOSE] = {.any = VIEW_ROLES},
    [WIRE_HEADS] = {.any = DATA_ROLES},
    [WIRE_CHANGED] = {.any = DATA_ROLES},
    [WIRE_SIGNAL] = {.any = DATA_ROLES},
    [WIRE_CLAIMS] = {.any = DATA_ROLES},
};

bool rights_allow(enum cert_role role, enum wire_kind kind, struct slice stream)
{
    const struct right *right = &RIGHTS[kind];
    bool map = slice_equal(stream, slice_str("sys/cluster")) ||
               slice_equal(stream, slice_str("sys/config")) ||
               slice_equal(stream, slice_str(RESTORE_STREAM));
    bool reads = kind == WIRE_QUERY || kind == WIRE_TAIL_OPEN;
    map |= reads && slice_equal(stream, slice_str("sys/health"));
    return ((map ? right->map : right->any) >> role & 1) != 0;
}

/* Listing the pieces of cold history needs the same rights as a backup, because the list contains
 * encryption keys. A client could save those keys, and later read erased records from the
 * bucket. */
bool rights_allow_query(enum cert_role role, enum store_query_kind kind)
{
    return kind != STORE_PIECES || (ADMIN_ROLES >> role & 1) != 0;
}
