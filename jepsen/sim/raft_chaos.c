/* jepsen/sim/raft_chaos.c -- the schedule of faults, and what must hold after the last of them. */
#include "jepsen/sim/raft_chaos.h"

#include <inttypes.h>
#include <stdio.h>

enum {
    MS = 1000,
    LEADER_MS_MAX = 15000, /* After healing there is a leader within this time, */
    AGREE_MS_MAX = 20000,  /* and all members have applied the same within this. */
    CHANGE_MS_MAX = 40000, /* A promotion that hangs is given up after libraft's 10 rounds. */
    SLOW_MS = 70,          /* Two questions and answers take almost as long as a candidate waits. */
    DEPOSED_MS = 600,      /* Who leads no more knows it. */
    STREAM_MS = 1000,
    STREAM_GAP_US = 50, /* Less than any round trip. */
};

struct chaos {
    struct world *world;
    struct cluster *cluster;
    const struct chaos_options *options;
    uint64_t down_until_us[CLUSTER_NODES_MAX];
    uint64_t gap_us;     /* Between two looks at the clients. */
    bool restless;       /* Leaders fall all the time. */
    bool large;          /* New leaders get entries that each fill a piece of a message (F18). */
    unsigned voters_max; /* With members. */
    term_t seen_term;    /* Of the newest leader that `upheaval` waited for, */
    unsigned leader;     /* who that is, */
    unsigned rival;      /* Who stands for election against it. */
    index_t commit;      /* and what it knew to be committed when it began to fall. */
};

static uint64_t below(struct chaos *x, uint64_t limit)
{
    return world_random(x->world) % limit;
}

static size_t entry_bytes(struct chaos *x)
{
    uint64_t dice = below(x, 1000);
    if (dice == 0) return 100 * 1000 + below(x, 200 * 1000); /* Larger than a piece (F18). */
    return 16 + below(x, dice < 50 ? 20 * 1000 : 300);
}

/* Clients talk to everyone who believes to lead, deposed leaders included. */
static void clients(struct chaos *x)
{
    for (unsigned i = 0; i < x->options->nodes; i++) {
        struct gate *gate = cluster_gate(x->cluster, i);
        if (gate == NULL || !gate_ready(gate)) continue;
        /* A partition bounds what it has in flight; so do we. */
        bool room = gate_last_index(gate) < gate_commit(gate) + 40;
        for (uint64_t k = below(x, 4); room && k > 0; k--) {
            if (cluster_propose(x->cluster, i, entry_bytes(x)) != 0) break;
        }
        if (below(x, 2) == 0) cluster_read(x->cluster, i);
    }
}

/* Let time pass under load; false once something is violated. */
static bool pass_time(struct chaos *x, uint64_t us, bool load)
{
    uint64_t end = world_now_us(x->world) + us;
    while (world_now_us(x->world) < end) {
        if (load) clients(x);
        world_run_for(x->world, x->gap_us);
        cluster_check(x->cluster);
        if (cluster_violation(x->cluster) != NULL) return false;
    }
    return true;
}

static void crash_one(struct chaos *x)
{
    unsigned up = 0;
    for (unsigned i = 0; i < x->options->nodes; i++)
        up += cluster_up(x->cluster, i);
    unsigned n = (unsigned)below(x, x->options->nodes);
    if (!cluster_up(x->cluster, n) || up <= 1) return;
    cluster_crash(x->cluster, n, below(x, 2) == 0 ? SIM_KILL : SIM_POWER);
    x->down_until_us[n] = world_now_us(x->world) + below(x, 3000) * MS;
}

/* The lights go out: all nodes at once. */
static void crash_all(struct chaos *x)
{
    for (unsigned i = 0; i < x->options->nodes; i++) {
        if (!cluster_up(x->cluster, i)) continue;
        cluster_crash(x->cluster, i, SIM_POWER);
        x->down_until_us[i] = world_now_us(x->world) + below(x, 500) * MS;
    }
}

static void partition(struct chaos *x)
{
    unsigned nodes = x->options->nodes;
    uint64_t side = below(x, UINT64_C(1) << nodes);
    for (unsigned p = 0; p < nodes; p++) {
        for (unsigned q = 0; q < nodes; q++) {
            if (p == q) continue;
            bool apart = (side >> p & 1) != (side >> q & 1);
            bool cut = apart || below(x, 12) == 0;
            enum cluster_cut how = below(x, 2) == 0 ? CLUSTER_CUT : CLUSTER_UNPLUGGED;
            cluster_cut(x->cluster, p, q, cut ? how : CLUSTER_WHOLE);
        }
    }
}

static void transfer(struct chaos *x)
{
    int leader = cluster_leader(x->cluster);
    if (leader < 0) return;
    /* Refused while another one is under way, or nobody is there to take it. */
    int rv = gate_transfer(cluster_gate(x->cluster, (unsigned)leader), 0);
    CHECK(rv == 0 || rv == ERR_BUSY || rv == ERR_NOT_FOUND);
}

/* One change at `leader`, if it leads: a step towards a vote for `id`, or away from it. Two voters
 * remain. Of the last two, the one that shall lose its vote may be alone with the entry that says
 * so when the leader's power fails: the leader needs its vote and has the shorter log, and libraft
 * lets nobody stand for election whom his own configuration gives no vote. The product takes votes
 * only from nodes that lost their disk (raft/part/part_members.c). */
static void change_member(struct chaos *x, unsigned leader, uint64_t id, bool up)
{
    struct gate *gate = cluster_gate(x->cluster, leader); /* Ready or not (rule 14). */
    if (gate == NULL || gate_state(gate) != GATE_LEADER || id == 257 + leader) return;
    struct gate_member members[GATE_MEMBERS_MAX];
    size_t count = gate_members(gate, members), voters = 0;
    int role = -1, rv;
    for (size_t i = 0; i < count; i++) {
        voters += members[i].role == GATE_VOTER;
        if (members[i].id == id) role = (int)members[i].role;
    }
    if (up ? role == GATE_VOTER || (role == GATE_STANDBY && voters >= x->voters_max)
           : role < 0 || (role == GATE_VOTER && voters <= 2))
        return;
    if (up && role < 0)
        rv = gate_member_add(gate, id);
    else if (up)
        rv = gate_member_assign(gate, id, role == GATE_SPARE ? GATE_STANDBY : GATE_VOTER);
    else if (role == GATE_VOTER && below(x, 3) != 0)
        rv = gate_member_assign(gate, id, below(x, 2) == 0 ? GATE_STANDBY : GATE_SPARE);
    else
        rv = gate_member_remove(gate, id);
    CHECK(rv == 0 || rv == ERR_BUSY);
}

static void change_members(struct chaos *x, unsigned leader, bool up)
{
    change_member(x, leader, 257 + below(x, x->options->nodes), up);
}

/* Falling leaders take votes away and have no time to give any: all that may vote shall again. */
static void gather_votes(struct chaos *x)
{
    for (unsigned k = 0; k < 4 * x->options->nodes; k++) {
        int leader = cluster_await_leader(x->cluster, 1000 * MS);
        if (leader < 0 || !pass_time(x, below(x, 50 * MS), false)) return;
        change_member(x, (unsigned)leader, 257 + k % x->options->nodes, true);
    }
}

/* A node or its disk stands still for a while. */
static void stop_for_a_while(struct chaos *x, unsigned n)
{
    if (!cluster_up(x->cluster, n)) return;
    struct sim_node *node = cluster_node(x->cluster, n);
    uint64_t us = below(x, 3000) * MS;
    if (below(x, 2) == 0) {
        sim_node_pause(node, us);
    } else {
        disk_stall(sim_node_disk(node), us);
    }
}

/* ---- leaders that fall young ---- */

/* The node that leads the highest term, ready or not; its term. */
static term_t newest_term(const struct chaos *x, unsigned *who)
{
    term_t term = 0;
    for (unsigned i = 0; i < x->options->nodes; i++) {
        struct gate *gate = cluster_gate(x->cluster, i);
        if (gate == NULL || gate_state(gate) != GATE_LEADER || gate_term(gate) <= term) continue;
        term = gate_term(gate);
        *who = i;
    }
    return term;
}

static bool is_succeeded(void *arg)
{
    unsigned who;
    const struct chaos *x = arg;
    return newest_term(x, &who) > x->seen_term;
}

/* Who is down comes back, or half of them; a majority at least. */
static void bring_back(struct chaos *x)
{
    unsigned up = 0, nodes = x->options->nodes;
    for (unsigned i = 0; i < nodes; i++)
        up += cluster_up(x->cluster, i);
    for (unsigned k = 0, first = (unsigned)below(x, nodes); k < nodes; k++) {
        unsigned i = (first + k) % nodes;
        if (cluster_up(x->cluster, i) || (up > nodes / 2 && below(x, 2) == 0)) continue;
        cluster_start(x->cluster, i);
        up++;
    }
    world_run_for(x->world, 1);
}

static bool has_committed(void *arg)
{
    const struct chaos *x = arg;
    const struct gate *gate = cluster_gate(x->cluster, x->leader);
    return gate == NULL || gate_commit(gate) > x->commit;
}

static bool is_contested(void *arg)
{
    const struct chaos *x = arg;
    for (unsigned i = 0; i < x->options->nodes; i++) {
        const struct gate *gate = cluster_gate(x->cluster, i);
        if (gate != NULL && gate_state(gate) == GATE_CANDIDATE) return true;
    }
    return false;
}

/* The power sags: disks stop before their machines do. */
static void sag(struct chaos *x)
{
    for (unsigned i = 0; i < x->options->nodes; i++)
        if (cluster_up(x->cluster, i))
            disk_stall(sim_node_disk(cluster_node(x->cluster, i)), below(x, 1000) * MS);
}

/* Nobody hears a leader until others stand for election; then it hands over. */
static void fall_silent(struct chaos *x)
{
    for (unsigned i = 0; i < x->options->nodes; i++)
        if (i != x->leader) cluster_cut(x->cluster, x->leader, i, CLUSTER_CUT);
    (void)world_run_until(x->world, is_contested, x, 600 * MS);
    cluster_isolate(x->cluster, x->leader, CLUSTER_WHOLE);
    transfer(x);
    (void)world_run_until(x->world, is_succeeded, x, 600 * MS);
}

/* A leader reaches nobody, one or some, takes writes and changes, and is gone before they are
 * everywhere: at any time, or at the worst, when it just learned that something is committed. */
static void fall(struct chaos *x)
{
    unsigned leader = x->leader, friend = (unsigned)below(x, x->options->nodes);
    uint64_t reach = below(x, 4); /* 0: friend, 1: nobody, else some. */
    enum cluster_cut how = below(x, 2) == 0 ? CLUSTER_CUT : CLUSTER_UNPLUGGED;
    if (below(x, 2) == 0) cluster_slow_disk(x->cluster, leader, below(x, 100) * MS);
    if (below(x, 4) == 0)
        disk_stall(sim_node_disk(cluster_node(x->cluster, leader)), below(x, 100) * MS);
    for (unsigned i = 0; i < x->options->nodes; i++)
        if (i != leader && (reach == 0 ? i != friend : reach == 1 || below(x, 2) == 0))
            cluster_part(x->cluster, i, leader, how);
    for (uint64_t k = below(x, below(x, 4) == 0 ? 40 : 4); k > 0; k--) {
        size_t bytes = x->large ? GATE_CHUNK_BYTES + below(x, 10000) : 16;
        if (cluster_propose(x->cluster, leader, bytes) != 0) break;
    }
    for (unsigned k = 0; x->options->members && k < 3; k++)
        change_members(x, leader, below(x, 4) == 0);
    x->commit = gate_commit(cluster_gate(x->cluster, leader));
    if (below(x, 2) == 0)
        (void)world_run_until(x->world, has_committed, x, 150 * MS);
    else
        (void)pass_time(x, below(x, 1 + below(x, 150 * MS)), false);
    if (below(x, 4) == 0 || !cluster_up(x->cluster, leader)) return;
    cluster_crash(x->cluster, leader, below(x, 2) == 0 ? SIM_KILL : SIM_POWER);
}

/* One leader after the other falls, most of them soon after their election: logs that end
 * differently meet, as in Figure 8 of the Raft paper. Or the lights go out just then, and all that
 * the disks did not take since the last one fell is lost. */
static void upheaval(struct chaos *x)
{
    if (x->options->members) gather_votes(x);
    for (uint64_t k = 2 + below(x, 6); k > 0 && cluster_violation(x->cluster) == NULL; k--) {
        bool sags = below(x, 8) == 0;
        if (sags) sag(x);
        (void)world_run_until(x->world, is_succeeded, x, 1500 * MS);
        if (sags) crash_all(x);
        term_t term = newest_term(x, &x->leader);
        if (term > 0) {
            x->seen_term = term;
            uint64_t dice = below(x, 6);
            if (dice < 2) (void)pass_time(x, below(x, 100 * MS), true); /* It settles. */
            if (dice == 0) fall_silent(x);
            if (dice != 0) fall(x);
        }
        for (unsigned i = 0; i < x->options->nodes; i++)
            if (below(x, 2) == 0) cluster_isolate(x->cluster, i, CLUSTER_WHOLE);
        bring_back(x);
    }
}

/* A connection works one way only, for long; then it breaks, and what was under way is lost: a
 * leader learns late how far its follower is (F9). */
static void half_open(struct chaos *x)
{
    unsigned from = (unsigned)below(x, x->options->nodes);
    unsigned to = (unsigned)below(x, x->options->nodes);
    cluster_cut(x->cluster, from, to, CLUSTER_CUT);
    (void)pass_time(x, below(x, 2000 * MS), true);
    cluster_part(x->cluster, from, to, CLUSTER_CUT);
    (void)pass_time(x, below(x, 100 * MS), true);
    cluster_part(x->cluster, from, to, CLUSTER_WHOLE);
}

static void restart_some(struct chaos *x, bool all)
{
    for (unsigned i = 0; i < x->options->nodes; i++) {
        if (cluster_up(x->cluster, i)) continue;
        if (all || (world_now_us(x->world) >= x->down_until_us[i] && below(x, 2) == 0)) {
            cluster_start(x->cluster, i);
        }
    }
    world_run_for(x->world, 1);
}

/* Somebody was promised enough votes for an election, and asks for them now. */
static bool is_standing(void *arg)
{
    struct chaos *x = arg;
    for (unsigned i = 0; i < x->options->nodes; i++) {
        const struct gate *gate = cluster_gate(x->cluster, i);
        if (gate == NULL || gate_state(gate) != GATE_CANDIDATE) continue;
        if (gate_term(gate) <= x->seen_term) continue;
        x->rival = i;
        return true;
    }
    return false;
}

/* A candidate was promised the votes of some who are about to die; a leader that it did not reach
 * has the longer log (F21). Returns the first of a bare majority that has both. */
static unsigned promise(struct chaos *x)
{
    unsigned nodes = x->options->nodes;
    restart_some(x, true);
    int leader = cluster_await_leader(x->cluster, LEADER_MS_MAX * MS);
    if (leader < 0) return 0;
    x->leader = (unsigned)leader;
    x->seen_term = gate_term(cluster_gate(x->cluster, x->leader));
    cluster_isolate(x->cluster, x->leader, CLUSTER_CUT);
    (void)!cluster_propose(x->cluster, x->leader, 16);
    bool stands = world_run_until(x->world, is_standing, x, 1500 * MS);
    cluster_isolate(x->cluster, x->leader, CLUSTER_WHOLE);
    if (!stands) return 0;
    cluster_slow_links(x->cluster, SLOW_MS * MS);
    return (x->rival + nodes - x->leader) % nodes <= nodes / 2 ? x->leader : x->rival;
}

/* A bare majority is up, whoever they are: it must find a leader (F12, F21). */
static const char *majority_leads(struct chaos *x)
{
    unsigned nodes = x->options->nodes;
    cluster_heal(x->cluster);
    unsigned first = below(x, 4) == 0 ? promise(x) : (unsigned)below(x, nodes);
    for (unsigned k = 0; k < nodes; k++) {
        unsigned i = (first + k) % nodes;
        if (k > nodes / 2) {
            if (cluster_up(x->cluster, i)) cluster_crash(x->cluster, i, SIM_KILL);
        } else if (!cluster_up(x->cluster, i)) {
            cluster_start(x->cluster, i);
        }
    }
    world_run_for(x->world, DEPOSED_MS * MS);
    int leader = cluster_await_leader(x->cluster, LEADER_MS_MAX * MS);
    cluster_slow_links(x->cluster, 0);
    return leader >= 0 ? NULL : "a majority is connected but elects no leader";
}

static void fault(struct chaos *x)
{
    uint64_t dice = below(x, 100);
    unsigned n = (unsigned)below(x, x->options->nodes);
    if (x->restless) {
        upheaval(x);
    } else if (dice < 26) {
        crash_one(x);
    } else if (dice < 28) {
        crash_all(x);
    } else if (dice < 46) {
        partition(x);
    } else if (dice < 54) {
        upheaval(x);
    } else if (dice < 60) {
        half_open(x);
    } else if (dice < 68) {
        cluster_heal(x->cluster);
    } else if (dice < 82) {
        transfer(x);
    } else if (dice < 91) {
        stop_for_a_while(x, n);
    } else {
        cluster_slow_disk(x->cluster, n, below(x, 2) == 0 ? 0 : below(x, 60) * MS);
    }
}

static bool is_quiet(void *arg)
{
    struct chaos *x = arg;
    int leader = cluster_leader(x->cluster);
    return leader >= 0 && !gate_changing(cluster_gate(x->cluster, (unsigned)leader));
}

/* Everyone who gets the log has applied all of it, and the same. */
static bool agrees(void *arg)
{
    struct chaos *x = arg;
    int leader = cluster_leader(x->cluster);
    if (leader < 0) return false;
    unsigned l = (unsigned)leader;
    struct gate *gate = cluster_gate(x->cluster, l);
    struct gate_member members[GATE_MEMBERS_MAX];
    size_t count = gate_members(gate, members);
    if (cluster_applied(x->cluster, l) < gate_last_index(gate)) return false;
    for (size_t i = 0; i < count; i++) {
        if (members[i].role == GATE_SPARE) continue;
        unsigned n = (unsigned)(members[i].id - 257);
        if (cluster_applied(x->cluster, n) != cluster_applied(x->cluster, l)) return false;
        if (cluster_chain(x->cluster, n) != cluster_chain(x->cluster, l)) return false;
    }
    return cluster_applied(x->cluster, l) >= cluster_acked_index(x->cluster);
}

/* Clients that never wait for an answer get theirs all the same (F5). */
static bool stream_commits(struct chaos *x)
{
    int leader = cluster_await_leader(x->cluster, LEADER_MS_MAX * MS);
    if (leader < 0) return false;
    struct gate *gate = cluster_gate(x->cluster, (unsigned)leader);
    index_t first = gate_last_index(gate) + 1;
    for (uint64_t us = 0; us < STREAM_MS * MS && gate_commit(gate) < first; us += STREAM_GAP_US) {
        if (cluster_propose(x->cluster, (unsigned)leader, 16) != 0) return true; /* Deposed. */
        world_run_for(x->world, STREAM_GAP_US);
    }
    return gate_commit(gate) >= first;
}

static const char *final_check(struct chaos *x)
{
    for (unsigned i = 0; i < x->options->nodes; i++)
        cluster_slow_disk(x->cluster, i, 0);
    const char *bad = x->options->members ? NULL : majority_leads(x);
    if (bad != NULL) return bad;
    cluster_heal(x->cluster);
    restart_some(x, true);
    if (cluster_await_leader(x->cluster, LEADER_MS_MAX * MS) < 0) {
        return "no leader after healing";
    }
    if (!world_run_until(x->world, is_quiet, x, CHANGE_MS_MAX * MS)) {
        return "a membership change never finishes after healing";
    }
    for (unsigned i = 0; i < 20 && cluster_violation(x->cluster) == NULL; i++) {
        int leader = cluster_await_leader(x->cluster, LEADER_MS_MAX * MS);
        if (leader < 0) return "no stable leader after healing";
        if (cluster_propose(x->cluster, (unsigned)leader, 100) == 0) break;
        (void)pass_time(x, 100 * MS, false);
    }
    if (!world_run_until(x->world, agrees, x, AGREE_MS_MAX * MS)) {
        return "members do not agree after healing";
    }
    if (!stream_commits(x)) return "a steady stream of writes is not committed";
    return NULL;
}

static const char *run(struct chaos *x)
{
    struct chaos_options const *o = x->options;
    unsigned steps = x->restless ? (o->steps + 3) / 4 : o->steps; /* They take that much longer. */
    restart_some(x, true);
    for (unsigned step = 0; step < steps; step++) {
        if (!pass_time(x, below(x, x->restless ? 50 : 1000) * MS, true)) break;
        if (o->members) {
            for (uint64_t k = below(x, 12); k > 0; k--)
                change_members(x, (unsigned)below(x, x->options->nodes), below(x, 2) == 0);
        }
        fault(x);
        restart_some(x, false);
    }
    const char *bad = cluster_violation(x->cluster);
    if (bad == NULL) bad = final_check(x);
    if (cluster_violation(x->cluster) != NULL) bad = cluster_violation(x->cluster);
    return bad;
}

void chaos_run(uint64_t seed, const struct chaos_options *options, struct chaos_result *out)
{
    struct chaos x = {.options = options, .world = world_create(seed)};
    x.gap_us = 1 * MS + below(&x, 20 * MS);
    x.restless = below(&x, 2) == 0;
    x.large = below(&x, x.restless ? 2 : 8) == 0;
    x.voters_max = below(&x, 2) == 0 ? 1 + (unsigned)below(&x, options->nodes) : options->nodes - 1;
    unsigned voters = 1 + (unsigned)below(&x, x.voters_max);
    uint64_t delay_us_max = below(&x, 4) == 0 ? 30 * MS : 3 * MS;
    uint64_t jitter_us_max = below(&x, 4) == 0 ? 60 * MS : 3 * MS;
    bool brief = below(&x, 4) == 0; /* Logs are short: who fell has more than its successors. */
    struct cluster_config config = {
        .nodes = options->nodes,
        .voters = options->members ? voters : options->nodes,
        .rules = options->rules,
        .log_bytes = brief ? 1000 : 4000 + below(&x, 60000),
        .checkpoint_entries = brief ? 8 : 20 + (unsigned)below(&x, 200),
        .delay_us = 100 + below(&x, delay_us_max),
        .jitter_us = below(&x, jitter_us_max),
        .loss_ppm = below(&x, 3) == 0 ? (uint32_t)below(&x, 20000) : 0,
        .install_fail_percent = (unsigned)below(&x, 30),
        .install_cut_percent = below(&x, 2) == 0 ? (unsigned)below(&x, 60) : 0,
        .uneven = below(&x, 2) == 0,
        .lies_ppm = below(&x, 8) == 0 ? (uint32_t)below(&x, 1000) : 0,
    };
    /* Entries that are seconds behind votes, in some runs. Not drawn: other seeds stay as they
     * were. */
    if (seed % 4 == 2) config.clog_us = (1 + seed % 5) * 150 * MS;
    x.cluster = cluster_create(x.world, &config);
    const char *bad = run(&x);
    *out = (struct chaos_result){.counts = cluster_counts(x.cluster), .hash = world_hash(x.world)};
    if (bad != NULL) {
        (void)snprintf(out->violation, sizeof(out->violation), "%s", bad);
        if (options->verbose) cluster_print(x.cluster);
    }
    cluster_destroy(x.cluster);
    world_destroy(x.world);
}
