/* raft/node/node_clock.c -- maintains the trusted time, by which records expire (trusted_time.h).
 *
 * The time is saved in the file `peers`, so it survives a restart. Nodes also send it to each
 * other. After downtime, this lets a node confirm that time really passed, and that its clock did
 * not just jump.
 *
 * A node without a saved time trusts its own clock until it hears from a peer. However, it pauses
 * expiry in a restored cluster, because the backup's retention policies may be out of date. It also
 * pauses expiry when it joins an existing cluster, because it could save a wrong time and spread it
 * to the other nodes. */
#include "log/base/level.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/node/node_impl.h"

enum { STEP_MS = 1000, SHARE_MS = 10 * 1000 };

static int64_t read_clocks(const struct node *node)
{
    return node->local.parts_count > 0 ? part_clocks_ms(node->local.parts[0])
                                       : env_wall_ms(node->env);
}

int64_t node_clock_now(void *node)
{
    return read_clocks(node);
}

void node_clock_tell(struct node *node, uint64_t to)
{
    uint8_t time[8];
    if (node->member.links == NULL || to == 0) return;
    put_u64(time, (uint64_t)node->member.clock.trusted.ms);
    (void)links_send(node->member.links, to, LINK_MESSAGES, NODE_ITEM_TIME,
                     (struct slice){time, sizeof(time)});
}

int node_clock_receive(struct node *node, struct slice bytes)
{
    if (bytes.len < 8) return ERR_CORRUPT;
    int64_t peer_ms = (int64_t)get_u64(bytes.data), clocks_ms = read_clocks(node);
    if (peer_ms > clocks_ms) peer_ms = clocks_ms;
    if (peer_ms == 0) return 0;
    if (peer_ms > node->member.clock.trusted.ms || node->member.clock.guessed)
        node->member.clock.trusted.ms = peer_ms;
    node->member.clock.guessed = false;
    return 0;
}

static void share(struct node *node)
{
    seen_save_time(node->past.seen, node->member.clock.trusted);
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
    bool saved = seen_time(node->past.seen, &clock->trusted) && !MUTANT(clock_forgotten);
    clock->guessed = !saved && !identity_is_restored(node->identity.cluster);
    if (clock->guessed && !has_joined(&node->identity))
        clock->trusted = (struct trusted_time){.ms = read_clocks(node)};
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
    clock->expiry_ms = clock->trusted.ms < clocks_ms ? clock->trusted.ms : clocks_ms;
    clock->held_ms = clock->trusted.ms == 0 ? 0 : (uint64_t)(clocks_ms - clock->expiry_ms);
    if (clock->shared_ms != 0 && now_ms - clock->shared_ms < SHARE_MS) return;
    clock->shared_ms = now_ms;
    share(node);
}
