/* jepsen/rig/fault.c -- see fault.h: the table, and how kinds are chosen from it. */
#include "jepsen/rig/fault.h"

#include <assert.h>
#include <stdio.h>

#include "jepsen/rig/fault_impl.h"

static const struct fault_kind kinds[] = {
    {"kill", "nodes are killed (SIGKILL) and restarted", "one leader majority all", FAULT_PROCS, 0,
     300, 5000, NULL, fault_kill, fault_start},
    {"pause", "nodes are paused (SIGSTOP) and later resumed", "one leader majority", FAULT_PROCS, 0,
     100, 4000, NULL, fault_pause, fault_resume},
    {"roll", "graceful rolling restart of all nodes (SIGTERM)", "all", FAULT_PROCS, 0, 0, 0, NULL,
     fault_roll, fault_roll_on},
    {"transfer", "the node that leads the most partitions hands them over and restarts", "leader",
     FAULT_PROCS, 0, 0, 0, NULL, fault_roll, fault_roll_on},
    {"partition", "the network is partitioned, in one or both directions",
     "halves one leader ring bridge in out", FAULT_LINKS, RIG_CAN_LINKS | RIG_CAN_MAJORITY, 500,
     6000, NULL, fault_partition, fault_net_heal},
    {"firewall", "a leader's client port or peer port is blocked; writes must resume within 5 s",
     "clients front peers", FAULT_LINKS, RIG_CAN_LINKS | RIG_CAN_MAJORITY, 6000, 9000, NULL,
     fault_firewall, fault_net_heal},
    {"lossy", "links lose packets", "one all", FAULT_LINKS, RIG_CAN_LINKS, 1000, 6000, NULL,
     fault_lossy, fault_net_heal},
    {"slow", "links have high, variable latency", "one all", FAULT_LINKS, RIG_CAN_LINKS, 1000, 6000,
     NULL, fault_slow, fault_net_heal},
    {"power", "power fails: unsynced data is lost, sector by sector", "one leader all apart",
     FAULT_PROCS, RIG_CAN_POWER, 100, 4000, "all", fault_power, fault_power_back},
    {"eio", "syncs fail: the node must stop at the first failed log sync, and is restarted",
     "one leader", FAULT_PROCS, 0, 200, 3000, NULL, fault_eio, fault_start},
    {"replace", "a node loses its disk and rejoins with an empty one", "one leader", FAULT_PROCS,
     RIG_CAN_MAJORITY, 0, 2000, NULL, fault_replace, fault_take_back},
    {"corrupt", "one node's files get bit flips or are truncated; it is replaced afterward",
     "flip truncate", FAULT_PROCS, RIG_CAN_MAJORITY, 1000, 4000, NULL, fault_corrupt,
     fault_take_back},
    {"past", "a node is restored from a copy that is a few seconds old, then replaced",
     "one leader", FAULT_PROCS, RIG_CAN_MAJORITY, 2000, 6000, NULL, fault_past, fault_past_back},
    {"copy", "a copy of a running node is started at another address", "one leader", FAULT_PROCS, 0,
     2000, 6000, NULL, fault_copy, fault_copy_end},
    {"full", "nodes start with full disks; space is freed later", "one majority", FAULT_PROCS,
     RIG_CAN_POWER, 1000, 6000, NULL, fault_full, fault_full_end},
    {"slowdisk", "every fdatasync is slow", "one leader", FAULT_DISKS, 0, 1000, 5000, NULL,
     fault_slowdisk, fault_slowdisk_end},
    {"clock", "clocks jump, drift, or jump back and forth", "jump drift strobe", FAULT_CLOCKS, 0,
     1000, 6000, NULL, fault_clock, fault_clock_end},
    {"front", "front-ends are killed, stopped gracefully, paused, or cut off from their clients",
     "one all polite pause cut", FAULT_FRONTS, RIG_CAN_FRONTS | RIG_CAN_LINKS, 300, 4000, NULL,
     fault_front, fault_front_back},
    {"slowkill", "only if named: all syncs take 250 ms, and a leader is killed", "leader",
     FAULT_PROCS, RIG_CAN_MAJORITY, 8000, 10000, NULL, fault_gray, fault_gray_end},
    {"crawl", "only if named: a leader is killed amid syncs of 2 s or slow CPUs, or is replaced",
     "disks cpu replace", FAULT_PROCS, RIG_CAN_MAJORITY, 35000, 40000, NULL, fault_gray,
     fault_gray_end},
};

/* Gray failures last long, and their bounds hold only while nothing else goes wrong. */
static bool fault_by_name_only(const struct fault_kind *kind)
{
    return kind->begin == fault_gray;
}

const struct fault_kind *fault_kinds(size_t *count)
{
    static_assert(ARRAY_COUNT(kinds) <= FAULT_KINDS_MAX, "a set of kinds is 32 bits");
    *count = ARRAY_COUNT(kinds);
    return kinds;
}

/* What is missing, for people. */
static const char *lack_text(unsigned lacks)
{
    if (lacks & RIG_CAN_FRONTS) return "front-ends";
    if (lacks & RIG_CAN_MAJORITY) return "three nodes";
    return lacks & RIG_CAN_LINKS ? "a virtual network that can be partitioned"
                                 : "root, FUSE and mkfs.ext4";
}

static int choose_one(struct slice name, unsigned can, uint32_t *chosen, char why[RIG_WHY_BYTES])
{
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (!slice_equal(name, slice_str(kinds[i].name))) continue;
        unsigned lacks = kinds[i].needs & ~can;
        *chosen |= (uint32_t)1 << i;
        if (lacks == 0) return 0;
        snprintf(why, RIG_WHY_BYTES, "%s needs %s", kinds[i].name, lack_text(lacks));
        return ERR_INVAL;
    }
    int len = snprintf(why, RIG_WHY_BYTES, "unknown fault %.*s; choose from all",
                       name.len > 40 ? 40 : (int)name.len, (const char *)name.data);
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++)
        len += snprintf(why + len, RIG_WHY_BYTES - (size_t)len, ", %s", kinds[i].name);
    return ERR_INVAL;
}

static uint32_t choose_all(unsigned can, char why[RIG_WHY_BYTES])
{
    uint32_t chosen = 0;
    int len = 0;
    why[0] = '\0';
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        unsigned lacks = kinds[i].needs & ~can;
        if (fault_by_name_only(&kinds[i])) continue;
        if (lacks == 0)
            chosen |= (uint32_t)1 << i;
        else
            len += snprintf(why + len, RIG_WHY_BYTES - (size_t)len, "%s%s needs %s",
                            len == 0 ? "skipped: " : ", ", kinds[i].name, lack_text(lacks));
    }
    return chosen;
}

int fault_choose(const char *names, unsigned can, uint32_t *chosen, char why[RIG_WHY_BYTES])
{
    uint32_t found = 0;
    int err = 0;
    if (strcmp(names, "all") == 0) {
        *chosen = choose_all(can, why);
        return 0;
    }
    for (const char *at = names; err == 0 && *at != '\0'; at += *at == ',') {
        size_t bytes = strcspn(at, ",");
        err = choose_one((struct slice){at, bytes}, can, &found, why);
        at += bytes;
    }
    if (err != 0) return err;
    why[0] = '\0';
    *chosen = found;
    return 0;
}
