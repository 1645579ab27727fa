/* raft/node/node_clock.c -- maintains the trusted time, by which records expire (trusted_time.h).
 *
 * The time is saved in the file `peers`, so it survives a restart. Nodes also send it to each
 * other. After downtime, this lets a node confirm that time really passed, and that its clock did
 * not just jump.
 *
 * A node without a saved time trusts its own clock until it hears from a peer. However, it pauses
 * expiry in a restored cluster, because the backup's retention policies may be out of date. It also
 * pauses expiry when it joins an existing cluster, because it could save a wrong time and spread it
 * to the other nodes.
 *
 * The trusted time also decides whether new entries get the clocks' time. Timestamps never
 * decrease, so a single entry from a clock that is a year ahead would date a year of messages. */
#include <sys/param.h>

#include "log/base/level.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/node/node_impl.h"

enum {
    STEP_MS = 1000,
    SHARE_MS = 10 * 1000,
    DAY_MS = 24 * 3600 * 1000,
    /* Clocks that are further behind the trusted time are doubted, or an idle partition would date
     * new records so early that they expire at once. A smaller lag is tolerated, because a wrong
     * clock may have advanced the trusted time. */
    BEHIND_MS_MAX = TRUSTED_SLOW_PHASE_MS,
    /* Clocks that are further ahead are doubted. This is more than the downtime of a holiday, and
     * less than the error of a wrong month. */
    AHEAD_MS_MAX = 21 * DAY_MS,
};

static int64_t read_clocks(const struct node *node)
{
    return node->local.parts_count > 0 ? part_clocks_ms(node->local.parts[0])
                                       : env_wall_ms(node->env);
}

int64_t node_clock_now(void *node)
{
    return read_clocks(node);
}

static int64_t newest_entry_ms(const struct node *node)
{
    int64_t newest_ms = 0;
    for (unsigned i = 0; node->member.parts != NULL && i < node->identity.parts_count; i++)
        if (node->member.parts[i] != NULL)
            newest_ms = MAX(newest_ms, store_facts(part_store(node->member.parts[i]))->time_ms);
    return newest_ms;
}

/* A long downtime looks like a clock that is far ahead. So such a clock is believed once NTP has
 * confirmed it, or once the operator has had the slow phase of the trusted time to correct it. */
static void set_believed_range(struct node *node, int64_t clocks_ms)
{
    const struct trusted_time *trusted = &node->member.clock.trusted;
    struct time_limits *times = &node->member.clock.times;
    bool (*confirms)(int64_t) = node->config.ntp_confirms;
    int64_t newest_ms = newest_entry_ms(node);
    times->believed_min_ms = trusted->ms - BEHIND_MS_MAX;
    times->believed_max_ms = MAX(trusted->ms, newest_ms) + AHEAD_MS_MAX;
    if (trusted->ms == 0 || trusted->behind_ms >= TRUSTED_SLOW_PHASE_MS ||
        node->config.trust_clock ||
        (clocks_ms > times->believed_max_ms && confirms != NULL && confirms(clocks_ms)))
        times->believed_max_ms = INT64_MAX;
    times->fallback_ms = trusted->ms;
    if (clocks_ms > trusted->ms) {
        /* The trusted time runs at double speed now, but timestamps must not. Earlier entries stay
         * out of the backdated period, so that their records expire on time. */
        int64_t min_ms =
            newest_ms > times->backdated.until_ms ? newest_ms + 1 : times->backdated.from_ms;
        times->fallback_ms = MAX(trusted->ms - (int64_t)trusted->behind_ms, min_ms);
    }
    /* If the doubt was justified, nothing was written later than the corrected clocks say. */
    if (clocks_ms >= times->believed_min_ms && times->backdated.until_ms > clocks_ms)
        times->backdated.until_ms = MAX(clocks_ms, times->backdated.from_ms);
}

void node_clock_tell(struct node *node, uint64_t to)
{
    uint8_t time[24];
    if (node->member.links == NULL || to == 0) return;
    put_u64(time, (uint64_t)node->member.clock.trusted.ms);
    put_u64(time + 8, (uint64_t)node->member.clock.times.backdated.from_ms);
    put_u64(time + 16, (uint64_t)node->member.clock.times.backdated.until_ms);
    (void)links_send(node->member.links, to, LINK_MESSAGES, NODE_ITEM_TIME,
                     (struct slice){time, sizeof(time)});
}

int node_clock_receive(struct node *node, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    int64_t peer_ms = (int64_t)read_u64(&r), clocks_ms = read_clocks(node);
    if (r.failed) return ERR_CORRUPT;
    struct backdated period = {.from_ms = (int64_t)read_u64(&r)};
    period.until_ms = (int64_t)read_u64(&r);
    if (!r.failed) backdated_merge(&node->member.clock.times.backdated, period); /* Since 0.6. */
    if (peer_ms > clocks_ms) peer_ms = clocks_ms;
    if (peer_ms == 0) return 0;
    if (peer_ms > node->member.clock.trusted.ms || node->member.clock.guessed)
        node->member.clock.trusted.ms = peer_ms;
    node->member.clock.guessed = false;
    set_believed_range(node, clocks_ms);
    return 0;
}

static void share(struct node *node)
{
    struct node_clock *clock = &node->member.clock;
    seen_save_time(node->past.seen, clock->trusted, clock->times.backdated);
    clock->shared = clock->times.backdated;
    for (unsigned i = 0; node->member.links != NULL && i < node->local.partners_count; i++)
        node_clock_tell(node, links_peer_id(node->member.links, node->local.partners[i]));
}

/* Return whether this node joined an existing cluster. Call this only if the node has no saved
 * time. Returns false for a new cluster. Also returns false if the cluster may have just been
 * upgraded from a version without trusted time. */
static bool has_joined(const struct identity *identity)
{
    if (identity->incarnation > 1) return true;
    return identity->version > 1 && (!identity->formed || identity->level >= LEVEL_TRUSTED_TIME);
}

void node_clock_open(struct node *node)
{
    struct node_clock *clock = &node->member.clock;
    *clock = (struct node_clock){.passed_ms = env_passed_ms(node->env)};
    bool saved = seen_time(node->past.seen, &clock->trusted, &clock->times.backdated) &&
                 !MUTANT(clock_forgotten);
    clock->guessed = !saved && !identity_is_restored(node->identity.cluster);
    if (clock->guessed && !has_joined(&node->identity))
        clock->trusted = (struct trusted_time){.ms = read_clocks(node)};
    set_believed_range(node, read_clocks(node));
}

void node_clock_tick(struct node *node)
{
    struct node_clock *clock = &node->member.clock;
    uint64_t now_ms = env_passed_ms(node->env);
    if (clock->shared_ms != 0 && now_ms - clock->passed_ms < STEP_MS) return;
    int64_t clocks_ms = read_clocks(node);
    if (node->config.trust_clock) clock->trusted = (struct trusted_time){.ms = clocks_ms};
    trusted_time_advance(&clock->trusted, clocks_ms, now_ms - clock->passed_ms);
    clock->passed_ms = now_ms;
    clock->times.expiry_ms = MIN(clock->trusted.ms, clocks_ms);
    clock->held_ms = clock->trusted.ms == 0 ? 0 : (uint64_t)(clocks_ms - clock->times.expiry_ms);
    set_believed_range(node, clocks_ms);
    struct backdated period = clock->times.backdated;
    bool urgent = clock->shared_ms == 0 || period.from_ms != clock->shared.from_ms ||
                  period.until_ms > clock->shared.until_ms + DAY_MS;
    if (!urgent && now_ms - clock->shared_ms < SHARE_MS) return;
    clock->shared_ms = now_ms;
    share(node);
}
