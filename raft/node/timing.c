/* raft/node/timing.c -- see timing.h. */
#include "raft/node/timing.h"

#include "log/base/mutant.h"
#include "raft/node/node_impl.h"

enum {
    PING_MS = 250,
    LOG_MS = 10 * 1000, /* Minimum interval between election timeout log lines. */
    /* Limits on the bytes written per tick, the lateness of ticks, and the round-trip time to
     * peers. A node slows its tick (timing_calm) only while it is below all three. */
    CALM_BYTES = 128 * 1024,
    CALM_LAG_MS = 20,
    CALM_TRIP_MS = 10,
};

static uint64_t larger(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static uint32_t at_most(uint64_t ms, uint32_t ms_max)
{
    return ms < ms_max ? (uint32_t)ms : ms_max;
}

static void samples_add(struct timing_samples *samples, uint64_t ms)
{
    samples->ms[samples->next] = at_most(ms, TIMING_ELECTION_MS_MAX);
    samples->next = (samples->next + 1) % TIMING_SAMPLES;
}

/* Return the median: the largest value that more than half of the samples equal or exceed. */
static uint32_t samples_median(const struct timing_samples *samples)
{
    uint32_t median = 0;
    for (unsigned i = 0; i < TIMING_SAMPLES; i++) {
        unsigned reach_count = 0;
        if (samples->ms[i] <= median) continue;
        for (unsigned k = 0; k < TIMING_SAMPLES; k++)
            reach_count += samples->ms[k] >= samples->ms[i];
        if (2 * reach_count > TIMING_SAMPLES) median = samples->ms[i];
    }
    return median;
}

/* ---- peers ---- */

/* Ping a peer if a ping is due. Only one ping is outstanding at a time, so a peer that pauses adds
 * only one long sample. */
static void peer_ping(struct node *node, struct timing_peer *peer, uint8_t number)
{
    struct links *links = node->member.links;
    uint64_t now_ms = env_now_ms(node->env), id = links_peer_id(links, number);
    if (peer->id != id) *peer = (struct timing_peer){.id = id, .answered = true};
    if (id == 0 || now_ms - peer->ping_ms < (peer->answered ? PING_MS : LINK_SILENT_MS)) return;
    uint8_t ping[8];
    put_u64(ping, now_ms);
    peer->ping_ms = now_ms;
    peer->answered = false;
    (void)links_send(links, id, LINK_MESSAGES, NODE_ITEM_PING, (struct slice){ping, sizeof(ping)});
}

int timing_ping_received(struct node *node, uint64_t from, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    uint8_t pong[8 + 4];
    put_u64(pong, read_u64(&r));
    put_u32(pong + 8, node->timing.sync_ms);
    if (r.failed) return ERR_CORRUPT;
    (void)links_send(node->member.links, from, LINK_MESSAGES, NODE_ITEM_PONG,
                     (struct slice){pong, sizeof(pong)});
    return 0;
}

int timing_pong_received(struct node *node, uint64_t from, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    uint64_t ping_ms = read_u64(&r);
    uint32_t sync_ms = read_u32(&r);
    if (r.failed) return ERR_CORRUPT;
    for (unsigned i = 0; i < node->local.partners_count; i++) {
        struct timing_peer *peer = &node->timing.peers[i];
        if (peer->id != from || peer->answered || peer->ping_ms != ping_ms) continue;
        peer->answered = true;
        peer->sync_ms = at_most(sync_ms, TIMING_SYNC_MS_MAX);
        samples_add(&peer->round_trips, env_now_ms(node->env) - ping_ms);
    }
    return 0;
}

/* ---- this node's disk and state flags ---- */

/* Update sync_ms, the slowest recent sync time. The latest sync is included regardless of its age,
 * because being idle does not make a disk faster. */
static void syncs_measure(struct timing *timing, const struct wal_stats *stats, uint64_t now_ms)
{
    if (now_ms - timing->window_ms >= TIMING_WINDOW_MS) {
        timing->window_ms = now_ms;
        timing->peaks_us[1] = timing->peaks_us[0];
        timing->peaks_us[0] = 0;
    }
    /* Include the sync that was in progress at the last tick. sync_us_last would miss that sync if
     * faster ones followed it. */
    if (stats->batches_count != timing->batches_count)
        timing->peaks_us[0] =
            larger(timing->peaks_us[0], larger(timing->stall_us, stats->sync_us_last));
    timing->batches_count = stats->batches_count;
    timing->stall_us = stats->stall_us;
    uint64_t peak_us = larger(timing->peaks_us[0], timing->peaks_us[1]);
    timing->sync_ms = at_most(larger(peak_us, stats->sync_us_last) / 1000, TIMING_SYNC_MS_MAX);
}

/* Compute this node's LINK_STATE_* flags. A disk that is known to be slow gets a longer timeout
 * before it counts as stalled. */
static uint8_t flags_find(const struct node *node)
{
    const struct timing *timing = &node->timing;
    bool slow = timing->sync_ms > NODE_STALL_MS && !MUTANT(slow_disk_stalled);
    uint64_t stall_ms = slow ? 2 * TIMING_SYNC_MS_MAX : NODE_STALL_MS;
    uint8_t flags = slow ? LINK_STATE_SLOW : 0;
    if (timing->stall_us > stall_ms * 1000) flags |= LINK_STATE_STALLED;
    for (unsigned i = 0; i < node->local.parts_count; i++)
        if (part_is_behind(node->local.parts[i])) flags |= LINK_STATE_BEHIND;
    return flags;
}

static void flags_set(struct node *node, uint8_t flags)
{
    uint8_t changed = node->timing.flags ^ flags;
    node->timing.flags = flags;
    if (changed & LINK_STATE_STALLED)
        diag_warn(
            node->diag, "node",
            flags & LINK_STATE_STALLED ? "disk is not responding" : "disk is responding again");
    if (changed & LINK_STATE_SLOW)
        diag_warn(node->diag, "node", "disk is %s sync_ms=%u",
                  flags & LINK_STATE_SLOW ? "slow" : "fast again", (unsigned)node->timing.sync_ms);
    if (node->member.links != NULL) links_set_flags(node->member.links, node_flags(node));
}

void timing_entries_received(struct node *node, const struct part *part)
{
    if (part_is_behind(part)) flags_set(node, node->timing.flags | LINK_STATE_BEHIND);
}

uint8_t timing_flags(const struct timing *timing)
{
    return timing->flags;
}

/* ---- timeouts ---- */

static void round_trip_set(struct node *node)
{
    uint64_t ms = 0;
    for (unsigned i = 0; i < node->local.partners_count; i++)
        ms = larger(ms, samples_median(&node->timing.peers[i].round_trips));
    node->timing.measured_ms = (uint32_t)ms;
    node->timing.round_trip_ms = (uint32_t)larger(ms, node->identity.round_trip_ms);
}

uint32_t timing_measured_ms(const struct timing *timing)
{
    return timing->measured_ms;
}

static void election_timeout_set(struct node *node, uint64_t now_ms)
{
    struct timing *timing = &node->timing;
    /* A late tick delays heartbeats just as the network does. */
    uint64_t trip_ms = larger(timing->round_trip_ms, samples_median(&timing->lags));
    /* Round down to whole ticks, so that the timeout does not change with every sample. */
    uint64_t ms = TIMING_ROUND_TRIPS * trip_ms / NODE_HEARTBEAT_MS * (uint64_t)NODE_HEARTBEAT_MS;
    timing->election_ms = at_most(larger(ms, NODE_ELECTION_MS), TIMING_ELECTION_MS_MAX);
    if (timing->election_ms == larger(timing->logged_election_ms, NODE_ELECTION_MS)) return;
    if (timing->logged_ms != 0 && now_ms - timing->logged_ms < LOG_MS) return;
    timing->logged_ms = now_ms;
    timing->logged_election_ms = timing->election_ms;
    diag_info(node->diag, "election", "timeout changed timeout_ms=%u round_trip_ms=%u",
              timing->election_ms, (unsigned)trip_ms);
}

static void parts_inform(struct node *node)
{
    const struct timing *timing = &node->timing;
    struct gate_timing measured = {
        .election_ms = timing->election_ms,
        .own_sync_ms = timing->sync_ms,
        .round_trip_ms = timing->round_trip_ms,
        .reluctant = (timing->flags & (LINK_STATE_STALLED | LINK_STATE_SLOW)) != 0};
    for (unsigned i = 0; i < node->local.partners_count; i++)
        measured.peer_sync_ms = (unsigned)larger(measured.peer_sync_ms, timing->peers[i].sync_ms);
    if (MUTANT(timeouts_fixed)) measured = (struct gate_timing){.election_ms = NODE_ELECTION_MS};
    for (unsigned i = 0; i < node->local.parts_count; i++) {
        measured.turn = balance_turn(&node->identity, part_number(node->local.parts[i]));
        part_set_timing(node->local.parts[i], &measured);
    }
}

void timing_tick(struct node *node)
{
    struct timing *timing = &node->timing;
    struct wal_stats stats;
    uint64_t now_ms = env_now_ms(node->env);
    uint64_t due_ms = timing->tick_ms + (timing->calm ? NODE_CALM_TICK_MS : NODE_HEARTBEAT_MS);
    samples_add(&timing->lags, now_ms > due_ms ? now_ms - due_ms : 0);
    timing->tick_ms = now_ms;
    for (unsigned i = 0; node->member.links != NULL && i < node->local.partners_count; i++)
        peer_ping(node, &timing->peers[i], node->local.partners[i]);
    wal_stats(node->member.wal, &stats);
    syncs_measure(timing, &stats, now_ms);
    timing->busy = stats.bytes - timing->wal_bytes >= CALM_BYTES;
    timing->wal_bytes = stats.bytes;
    flags_set(node, flags_find(node));
    round_trip_set(node);
    election_timeout_set(node, now_ms);
    parts_inform(node);
}

void timing_written(struct node *node)
{
    struct timing *timing = &node->timing;
    struct wal_stats stats;
    if (!timing->calm || node->state != NODE_RUNNING) return;
    wal_stats(node->member.wal, &stats);
    if (stats.bytes - timing->wal_bytes < CALM_BYTES) return;
    uint64_t passed_ms = env_now_ms(node->env) - timing->tick_ms;
    if (passed_ms > NODE_HEARTBEAT_MS) passed_ms = NODE_HEARTBEAT_MS;
    timing->calm = false;
    /* Adjust tick_ms, so that the rescheduled tick is not measured as late. */
    timing->tick_ms = env_now_ms(node->env) - passed_ms;
    env_timer_start(node->env, &node->tick, NODE_HEARTBEAT_MS - passed_ms);
}

bool timing_calm(struct node *node)
{
    struct timing *timing = &node->timing;
    bool calm = node->state == NODE_RUNNING && !timing->busy && node_flags(node) == 0 &&
                timing->round_trip_ms < CALM_TRIP_MS && node_disk_calm(node);
    for (unsigned i = 0; calm && i < TIMING_SAMPLES; i++)
        calm = timing->lags.ms[i] < CALM_LAG_MS;
    for (unsigned i = 0; calm && i < node->local.partners_count; i++)
        calm = timing->peers[i].id != 0;
    for (unsigned i = 0; calm && i < node->local.parts_count; i++)
        calm = part_is_calm(node->local.parts[i], NODE_CALM_TICK_MS);
    timing->calm = calm;
    return calm;
}
