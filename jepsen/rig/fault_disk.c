/* jepsen/rig/fault_disk.c -- faults of disks: no power, no room, no haste, no luck. */
#include <poll.h>
#include <signal.h>

#include "jepsen/rig/fault_impl.h"
#include "jepsen/rig/rig_impl.h"

enum {
    ROOM_BYTES_MAX =
        32 * 1024 * 1024,    /* Left on a full disk: nothing, or half a file of the log. */
    EIO_WAIT_MS = 10000,     /* An idle node syncs when a heartbeat writes something. */
    APART_MS = 1500,         /* An election, and a second of writes. */
    APART_SETTLE_MS = 10000, /* Other faults may keep them from it. */
};

/* The nodes of the victim's group that are neither hit nor paused with it. */
static procs_t rest_of(const struct rig *rig, const struct fault_hit *hit)
{
    return rig_group(rig, (unsigned)__builtin_ctz(hit->set)) & ~hit->set & ~hit->other;
}

/* "apart": a minority stands still first, so that the others alone keep what is acknowledged. Then
 * one of those loses its power and the rest of them stand still: it and the minority go on, and
 * have what was acknowledged only if it was on that one disk. */
int fault_power(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    unsigned percent = splitmix_below(&hit->chance, 2) == 0 ? 0 : 50, nodes = rig_nodes(rig);
    fault_pick(rig, fault, hit);
    if (strcmp(fault->how, "apart") == 0) {
        unsigned one = (unsigned)__builtin_ctz(hit->set);
        procs_t group = rig_group(rig, one);
        for (unsigned i = 1; __builtin_popcount(hit->other) < __builtin_popcount(group) / 2; i++)
            hit->other |= group & (procs_t)1 << (one + i) % nodes;
        rig_pause(rig, hit->other, true);
        (void)poll(NULL, 0, APART_MS);
    }
    rig_power_cut(rig, hit->set, percent, splitmix_next(&hit->chance));
    if (hit->other != 0) rig_pause(rig, rest_of(rig, hit), true);
    return 0;
}

void fault_power_back(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    char why[RIG_WHY_BYTES];
    (void)fault;
    procs_t lost = rig_power_back(rig, hit->set);
    rig_start(rig, hit->set & ~lost, why);
    if (hit->other != 0) {
        rig_pause(rig, hit->other, false);
        if (lost == 0) (void)rig_settled(rig, hit->set | hit->other, APART_SETTLE_MS);
        rig_pause(rig, rest_of(rig, hit), false);
    }
    for (unsigned i = 0; i < rig_nodes(rig); i++) /* Seldom: e2fsck repairs nearly all. */
        if (lost >> i & 1) rig_replace(rig, i, why);
}

/* A node that runs learns of it with its next file of the log, minutes later: it starts anew. */
int fault_full(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    char why[RIG_WHY_BYTES];
    fault_pick(rig, fault, hit);
    rig_mark(rig, hit->set, RIG_ILL_FULL, true);
    rig_stop(rig, hit->set, SIGKILL);
    rig_fill(rig, hit->set, splitmix_below(&hit->chance, 2) * ROOM_BYTES_MAX);
    rig_start(rig, hit->set, why);
    return 0;
}

void fault_full_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    (void)fault;
    rig_free(rig, hit->set);
    rig_mark(rig, hit->set, RIG_ILL_FULL, false);
}

static void delay_set(struct rig *rig, procs_t set, uint32_t delay_us)
{
    for (unsigned i = 0; i < rig_nodes(rig); i++)
        if (set >> i & 1)
            __atomic_store_n(&rig->procs[i].shim->sync_delay_us, delay_us, __ATOMIC_RELAXED);
    rig_mark(rig, set, RIG_ILL_DISK, delay_us > 0);
}

int fault_slowdisk(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    static const uint32_t delays_us[] = {20000, 200000, 2000000}; /* A disk that ails, or stalls. */
    fault_pick(rig, fault, hit);
    delay_set(rig, hit->set, delays_us[splitmix_below(&hit->chance, ARRAY_COUNT(delays_us))]);
    return 0;
}

void fault_slowdisk_end(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    (void)fault;
    delay_set(rig, hit->set, 0);
}

/* After a failed sync of the log nobody knows what is on the disk: a node that goes on would guess.
 * A checkpoint whose sync fails is another thing: it is thrown away, and made anew. */
int fault_eio(struct rig *rig, const struct blow *fault, struct fault_hit *hit)
{
    fault_pick(rig, fault, hit);
    unsigned who = (unsigned)__builtin_ctz(hit->set);
    uint32_t *fail = &rig->procs[who].shim->syncs_fail;
    rig_forgive(rig, hit->set, true);
    __atomic_store_n(fail, 1, __ATOMIC_RELAXED);
    if (rig_ends(rig, who, EIO_WAIT_MS)) {
        __atomic_store_n(fail, 0, __ATOMIC_RELAXED); /* It starts on a disk that works. */
        return 0;
    }
    rig_forgive(rig, hit->set, false);
    if (__atomic_exchange_n(fail, 0, __ATOMIC_RELAXED) != 0)
        return ERR_BUSY; /* It wrote nothing to its log. */
    pthread_mutex_lock(&rig->mutex);
    rig_note(rig, who, "kept running after an fdatasync of its log failed");
    pthread_mutex_unlock(&rig->mutex);
    return 0;
}
