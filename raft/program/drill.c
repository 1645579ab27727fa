/* raft/program/drill.c -- see drill.h. */
#include "raft/program/drill.h"

/* New clusters have odd ids, and other restored clusters have even ids with the top bit set. */
static const uint64_t MARK = 0x0d11000000000000, MARK_MASK = 0xffff000000000001;

static _Atomic bool active;

uint64_t drill_cluster_id(uint64_t random)
{
    return (random & ~MARK_MASK) | MARK;
}

bool drill_is_cluster(uint64_t cluster)
{
    return (cluster & MARK_MASK) == MARK;
}

void drill_enter(void)
{
    active = true;
}

bool drill_is_active(void)
{
    return active;
}
