/* jepsen/sim/liveness.c -- see liveness.h. The phases run in the order of `enum phase`. */
#include "jepsen/sim/liveness.h"

#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"
#include "log/base/pack.h"
#include "raft/node/balance.h"

enum {
    MS = 1000,
    SECOND_US = 1000 * MS,
    CHANCE_LIVENESS = 0x11,
    /* Writes must succeed within 5 s if syncs take at most 250 ms, and within 30 s otherwise. */
    QUICK_SYNC_US = 250 * MS,
    QUICK_BOUND_US = 5 * SECOND_US,
    BOUND_US = 30 * SECOND_US,
    /* A membership change's timeout, as a multiple of the write timeout. */
    RESIZE_BOUNDS = 20,
    CATCH_UP_US = 15 * SECOND_US, /* The longest wait for the restarted node to catch up. */
    /* How many writes each partition must accept after the crash. The second write shows that the
     * new leader is stable. */
    PROBES_AFTER_CRASH = 2,
    PROBE_PAUSE_US = 50 * MS, /* The delay between write attempts. */
    /* The crashed node stays down for at least this long, so that the new leaders are ready to
     * transfer leadership back when it restarts. */
    DOWN_US = 4 * SECOND_US,
    /* Attribute updates per entry when building a backlog. One event loop iteration applies about a
     * dozen such entries. */
    BACKLOG_SETS = 200,
    /* The target of a leadership transfer may have at most this many unapplied entries. */
    UNAPPLIED_MAX = 128,
};

enum phase { PHASE_SLOW, PHASE_CRASHED, PHASE_RESTARTED, PHASE_OVER };

/* A client that keeps writing to one partition. */
struct probe {
    char stream[16];
    uint64_t since_us;       /* When the write timeout started. */
    uint64_t next_us;        /* The earliest time of the next attempt. */
    struct attempt *attempt; /* The current attempt, or NULL. */
    bool builds_backlog;     /* The probe writes nonstop, with entries that are slow to apply. */
    unsigned acks_count;     /* Writes acknowledged since the crash. */
};

struct attempt {
    struct client_txn req;
    struct liveness *liveness;
    struct probe *probe;
};

struct liveness {
    struct grid *grid;
    struct faults *faults;
    struct trace *trace;
    struct splitmix chance;
    enum phase phase;
    uint64_t phase_us; /* In PHASE_SLOW, when the crash is due. Otherwise, when the phase began. */
    uint64_t sync_us, bound_us;
    bool all_slow;       /* Every disk is slow. */
    uint64_t slowest_us; /* The longest time that a probe took. */
    int victim;          /* The node that crashed, or -1. */
    struct probe probes[PARTITIONS_MAX];
    unsigned attempts_count;
    char violation[256];
};

static uint64_t now_us(const struct liveness *l)
{
    return world_now_us(l->grid->world);
}

/* ---- probes ---- */

static void attempt_done(struct client_txn *req, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    struct attempt *attempt = CONTAINER_OF(req, struct attempt, req);
    struct liveness *l = attempt->liveness;
    struct probe *probe = attempt->probe;
    bool counts = probe->attempt == attempt;
    (void)after_ms;
    free(attempt);
    if (!counts) return;
    probe->attempt = NULL;
    probe->next_us = now_us(l) + (probe->builds_backlog && err == 0 ? 0 : PROBE_PAUSE_US);
    if (err != 0 || outcome->status != 0) return;
    if (now_us(l) - probe->since_us > l->slowest_us) l->slowest_us = now_us(l) - probe->since_us;
    probe->since_us = now_us(l);
    probe->acks_count++;
}

static void probe_step(struct liveness *l, part_t part)
{
    struct probe *probe = &l->probes[part];
    if (now_us(l) - probe->since_us > l->bound_us)
        snprintf(
            l->violation, sizeof(l->violation),
            "partition %u accepted no write for %u s, with a majority up and syncs of up to %u ms",
            (unsigned)part, (unsigned)(l->bound_us / SECOND_US), (unsigned)(l->sync_us / MS));
    if (probe->attempt != NULL || now_us(l) < probe->next_us) return;
    /* Give the write a producer and a sequence number, as a chat message has, so that the client
     * can safely resend it to a new leader. */
    char producer[16];
    snprintf(producer, sizeof(producer), "probe%u", l->attempts_count++);
    struct txn_set sets[BACKLOG_SETS];
    unsigned sets_count = probe->builds_backlog ? BACKLOG_SETS : 1;
    for (unsigned i = 0; i < sets_count; i++)
        sets[i] = (struct txn_set){.key = slice_str("probe"), .value = slice_str("1")};
    struct txn txn = {.stream = slice_str(probe->stream),
                      .producer = slice_str(producer),
                      .n = 1,
                      .sets = sets,
                      .sets_count = sets_count};
    probe->attempt = mem_alloc(sizeof(*probe->attempt));
    *probe->attempt =
        (struct attempt){.req = {.txn = &txn, .done = attempt_done}, .liveness = l, .probe = probe};
    client_txn(l->grid->client, &probe->attempt->req);
}

/* Reset the probes, and ignore any attempts that are still in flight. */
static void probes_restart(struct liveness *l)
{
    for (part_t p = 0; p < l->grid->parts_count; p++) {
        struct probe *probe = &l->probes[p];
        probe->since_us = now_us(l);
        probe->attempt = NULL;
        probe->acks_count = 0;
    }
}

static bool probes_succeeded(const struct liveness *l)
{
    for (part_t p = 0; p < l->grid->parts_count; p++)
        if (l->probes[p].acks_count < PROBES_AFTER_CRASH) return false;
    return true;
}

/* ---- faults ---- */

/* Slow down either all disks, or each disk with 50% probability. */
static void disks_slow_down(struct liveness *l)
{
    uint64_t any_us =
        FAULT_SYNC_US_MIN + splitmix_below(&l->chance, FAULT_SYNC_US_MAX - FAULT_SYNC_US_MIN + 1);
    const uint64_t ranges[][2] = {{QUICK_SYNC_US, QUICK_SYNC_US},
                                  {FAULT_SYNC_US_MAX, FAULT_SYNC_US_MAX},
                                  {any_us, any_us},
                                  {FAULT_SYNC_US_MIN, any_us}};
    const uint64_t *range = ranges[splitmix_below(&l->chance, ARRAY_COUNT(ranges))];
    uint64_t nodes = splitmix_below(&l->chance, 2) == 0 ? UINT64_MAX : splitmix_next(&l->chance);
    l->sync_us = range[1];
    l->all_slow = nodes == UINT64_MAX;
    if (l->sync_us > QUICK_SYNC_US) l->bound_us = BOUND_US;
    for (unsigned i = 0; i < l->grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        sim_node_slow_syncs(l->grid->nodes[i].sim, range[0], range[1]);
        trace_put(l->trace, now_us(l), l->grid->nodes[i].name, "syncs in %u to %u ms",
                  (unsigned)(range[0] / MS), (unsigned)(range[1] / MS));
    }
}

static void cpu_slow_down(struct liveness *l, unsigned node)
{
    uint64_t turn_us = splitmix_below(&l->chance, FAULT_TURN_US_MAX + 1);
    l->bound_us = BOUND_US;
    sim_node_slow_turns(l->grid->nodes[node].sim, turn_us);
    trace_put(l->trace, now_us(l), l->grid->nodes[node].name,
              "takes %u ms per event loop iteration", (unsigned)(turn_us / MS));
}

static void resize_begin(struct liveness *l)
{
    static const enum fault_kind kinds[] = {FAULT_add, FAULT_remove, FAULT_place};
    uint64_t first = splitmix_below(&l->chance, ARRAY_COUNT(kinds));
    for (unsigned i = 0; i < ARRAY_COUNT(kinds) && !l->grid->resizing.on; i++)
        faults_inject(l->faults, kinds[(first + i) % ARRAY_COUNT(kinds)], 0,
                      splitmix_next(&l->chance));
}

static void crash(struct liveness *l)
{
    enum fault_kind how = splitmix_below(&l->chance, 2) == 0 ? FAULT_kill : FAULT_power;
    part_t part = (part_t)splitmix_below(&l->chance, l->grid->parts_count);
    l->victim = grid_tolerated_failures(l->grid) > 0 ? grid_leader(l->grid, part) : -1;
    if (l->victim < 0) return;
    faults_inject(l->faults, how, (unsigned)l->victim, 0);
    probes_restart(l);
    l->probes[part].builds_backlog = l->sync_us == 0;
}

/* ---- the restarted node ---- */

/* Return whether the restarted node has applied its logs. Report a violation if leadership is
 * transferred to the node before then. */
static bool victim_caught_up(struct liveness *l)
{
    bool caught_up = true;
    for (part_t p = 0; p < l->grid->parts_count && l->victim >= 0; p++) {
        int leader = grid_leader(l->grid, p);
        struct part *part = grid_part(l->grid, (unsigned)l->victim, p);
        bool holds = grid_holds(l->grid, (unsigned)l->victim, p);
        if ((holds && part == NULL) || leader < 0) caught_up = false;
        if (part == NULL || leader < 0 || !holds) continue;
        struct part *leading = grid_part(l->grid, (unsigned)leader, p);
        if (part_applied(part) + UNAPPLIED_MAX >= part_applied(leading)) continue;
        caught_up = false;
        bool holds_log = part_gate(part) != NULL &&
                         gate_last_index(part_gate(part)) > part_applied(part) + UNAPPLIED_MAX;
        if (holds_log && gate_transfer_target(part_gate(leading)) == part_self(part))
            snprintf(l->violation, sizeof(l->violation),
                     "leadership of partition %u is transferred to n%d, which has applied only "
                     "%llu of %llu entries",
                     (unsigned)p, l->victim + 1, (unsigned long long)part_applied(part),
                     (unsigned long long)part_applied(leading));
    }
    return caught_up;
}

/* ---- phase transitions ---- */

static void phase_move(struct liveness *l, enum phase phase)
{
    l->phase = phase;
    l->phase_us = now_us(l);
}

/* Wait for the restarted node and any membership change, and then restore normal speed. If all
 * disks are slow, they stay slow until the change finishes. If only some are, the change may finish
 * later, because a slow node may never catch up with a fast leader under load. */
static void recovery_step(struct liveness *l)
{
    bool resizing = l->grid->resizing.on;
    uint64_t waited_us = now_us(l) - l->phase_us;
    if ((!victim_caught_up(l) || resizing) && waited_us < CATCH_UP_US) return;
    for (unsigned i = 0; i < l->grid->nodes_count; i++)
        sim_node_slow_turns(l->grid->nodes[i].sim, 0);
    if (resizing && l->all_slow) {
        if (waited_us > RESIZE_BOUNDS * l->bound_us)
            snprintf(l->violation, sizeof(l->violation),
                     "the membership change is unfinished after %u s, with syncs of up to %u ms",
                     (unsigned)(waited_us / SECOND_US), (unsigned)(l->sync_us / MS));
        return;
    }
    for (unsigned i = 0; i < l->grid->nodes_count; i++)
        sim_node_slow_syncs(l->grid->nodes[i].sim, 0, 0);
    trace_put(l->trace, now_us(l), "",
              "gray failures end: sync_ms=%u slowest_write_ms=%u bound_s=%u",
              (unsigned)(l->sync_us / MS), (unsigned)(l->slowest_us / MS),
              (unsigned)(l->bound_us / SECOND_US));
    phase_move(l, PHASE_OVER);
}

bool liveness_step(struct liveness *l)
{
    if (l->phase == PHASE_OVER) return true;
    for (part_t p = 0; p < l->grid->parts_count; p++)
        probe_step(l, p);
    if (l->phase == PHASE_SLOW && now_us(l) >= l->phase_us) {
        crash(l);
        phase_move(l, PHASE_CRASHED);
    } else if (l->phase == PHASE_CRASHED) {
        if (!probes_succeeded(l) || now_us(l) - l->phase_us < DOWN_US) return false;
        /* Applying entries takes no virtual time, so slow down the node's CPU to keep it behind for
         * a while after its restart. */
        if (l->victim >= 0 && l->sync_us == 0) cpu_slow_down(l, (unsigned)l->victim);
        for (part_t p = 0; p < l->grid->parts_count; p++)
            l->probes[p].builds_backlog = false;
        faults_end(l->faults);
        faults_inject(l->faults, FAULT_gray, 0, 0);
        phase_move(l, PHASE_RESTARTED);
    } else if (l->phase == PHASE_RESTARTED) {
        recovery_step(l);
    }
    return l->phase == PHASE_OVER;
}

struct liveness *liveness_begin(struct grid *grid, struct faults *faults, struct trace *trace,
                                uint64_t seed, bool resizes)
{
    struct liveness *l = mem_alloc(sizeof(*l));
    *l = (struct liveness){.grid = grid,
                           .faults = faults,
                           .trace = trace,
                           .chance = splitmix_stream(seed, CHANCE_LIVENESS, 0),
                           .bound_us = QUICK_BOUND_US};
    for (unsigned n = 0, named = 0; named < grid->parts_count; n++) {
        char *stream = l->probes[named].stream;
        snprintf(stream, sizeof(l->probes[0].stream), "probe%u", n);
        if (partition_of(slice_str(stream), grid->parts_count) == named) named++;
    }
    probes_restart(l);
    faults_inject(faults, FAULT_gray, 0, 0);
    /* Half of the runs have slow disks, a quarter have a slow CPU, and a quarter have both. */
    uint64_t kind = splitmix_below(&l->chance, 4);
    if (kind != 0) disks_slow_down(l);
    if (kind <= 1) cpu_slow_down(l, (unsigned)splitmix_below(&l->chance, grid->nodes_count));
    if (resizes) resize_begin(l);
    /* Crash at a random time, before or after the nodes notice the slow syncs. */
    l->phase_us = now_us(l) + splitmix_below(&l->chance, SECOND_US + 5 * l->sync_us);
    /* Delay the crash, so that the leader balancer's cooldown is over when the node restarts. */
    if (l->sync_us == 0) l->phase_us += BALANCE_AGAIN_MS * MS - DOWN_US;
    return l;
}

const char *liveness_violation(const struct liveness *l)
{
    return l->violation[0] != '\0' ? l->violation : NULL;
}

void liveness_free(struct liveness *l)
{
    free(l);
}
