/* raft/node/node_local.c -- the partitions and peers that a node works with.
 *
 * In a cluster of up to seven nodes without node groups, a node works with all partitions and all
 * peers. Any other cluster is called sparse. There, a node opens a partition only if it holds a
 * replica. This keeps the node's work and memory from growing with the cluster. Nodes that share a
 * partition are called partners.
 *
 * When the cluster map gives this node a replica, a worker thread creates the directory, and the
 * partition opens with the term and vote from the WAL. When the map takes the replica away, its
 * data is deleted (raft/part/part_move.c). Once the last file is gone, the partition becomes
 * dormant, and gets no ticks or messages. It stays in memory until the node restarts, because
 * clients may still refer to it.
 *
 * If the directory cannot be created, the node retries. After a crash, the next start opens the
 * partitions that the map lists.
 *
 * Invariant: a partition that is not open has no data, but has a vote in the WAL. */
#include <stdio.h>
#include <stdlib.h>

#include "raft/node/node_impl.h"
#include "raft/node/status.h"

enum { PATH_BYTES = 4096, AGAIN_MS = 1000 };

static bool is_sparse(const struct identity *map)
{
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].group != 0) return true;
    return map->nodes_count > LEGACY_NODES_MAX;
}

void local_follow_map(struct node *node)
{
    const struct identity *map = &node->identity;
    struct node_local *local = &node->local;
    bool sparse = is_sparse(map);
    local->wanted = (struct part_set){0};
    memset(local->is_partner, !sparse, sizeof(local->is_partner));
    for (unsigned p = 0; p < map->parts_count; p++) {
        const struct replicas *row = &map->placement.parts[p];
        if (sparse && replicas_find(row, map->node) == NULL) continue;
        part_set_add(&local->wanted, p);
        for (unsigned i = 0; i < row->count; i++)
            local->is_partner[row->at[i].node] = true;
    }
    local->partners_count = 0;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        uint8_t number = map->nodes[i].number;
        if (number != map->node && local->is_partner[number])
            local->partners[local->partners_count++] = number;
    }
}

static bool is_needed(const struct node *node, const struct part *part)
{
    return part_set_has(&node->local.wanted, part_number(part)) || !part_dormant(part);
}

void local_list_parts(struct node *node)
{
    struct node_local *local = &node->local;
    unsigned dormant_count = 0;
    local->active = (struct part_set){0};
    local->parts_count = 0;
    for (unsigned p = 0; node->member.parts != NULL && p < node->identity.parts_count; p++) {
        struct part *part = node->member.parts[p];
        if (part == NULL) continue;
        if (!is_needed(node, part)) {
            dormant_count++;
            continue;
        }
        part_set_add(&local->active, p);
        local->parts[local->parts_count++] = part;
        part_press(part, node->disk.pressed);
    }
    node->budget.unused_count = dormant_count;
}

bool node_part_active(const struct node *node, part_t part)
{
    return part_set_has(&node->local.active, part);
}

struct part *local_part(const struct node *node, part_t part)
{
    return node_part_active(node, part) ? node->member.parts[part] : NULL;
}

/* ---- opening partitions ---- */

static struct store_config store_config_of(struct node *node, unsigned part, char dir[PATH_BYTES])
{
    snprintf(dir, PATH_BYTES, "%s/part-%03u", node->dir, part);
    return (struct store_config){.dir = dir,
                                 .part = (part_t)part,
                                 .owner = node->identity.cluster,
                                 .budget = &node->budget,
                                 .bucket = monitor_bucket(node->member.monitor),
                                 .keys = &node->keys};
}

static int open_store(struct node *node, const struct store_config *store, struct part **out,
                      char *why, size_t why_bytes)
{
    const struct part_set *wanted = &node->local.wanted;
    unsigned count = 0;
    for (unsigned p = part_set_next(wanted, 0); p < PARTITIONS_MAX;
         p = part_set_next(wanted, p + 1))
        count++;
    struct part_config config = {
        .store = *store,
        .self = place_self(node, store->part),
        .election_ms = NODE_ELECTION_MS,
        .heartbeat_ms = NODE_HEARTBEAT_MS,
        .log_bytes = node->config.memory_bytes / NODE_LOGS_SHARE / (count > 0 ? count : 1),
        .unwritten_bytes = node->config.memory_bytes / NODE_UNWRITTEN_SHARE,
        .times = &node->member.clock.times,
        .level = &node->identity.level,
        .diag = node->diag,
        .election_log = &node->election_log,
        .bulk_window = &node->local.bulk_window,
        .scheduler = &node->member.scheduler,
        .host = node_part_host(node)};
    return part_open(node->env, &config, out, why, why_bytes);
}

int local_open_parts(struct node *node, char *why, size_t why_bytes)
{
    struct part_set present;
    int err = folder_list_parts(node->env, node->dir, &present, why, why_bytes);
    node->member.parts = mem_zero(node->identity.parts_count * sizeof(*node->member.parts));
    for (unsigned p = 0; p < node->identity.parts_count && err == 0; p++) {
        char dir[PATH_BYTES];
        if (!part_set_has(&node->local.wanted, p) && !part_set_has(&present, p)) continue;
        struct store_config store = store_config_of(node, p, dir);
        err = open_store(node, &store, &node->member.parts[p], why, why_bytes);
    }
    return err;
}

void local_close_dormant(struct node *node)
{
    for (unsigned p = 0; p < node->identity.parts_count; p++) {
        struct part *part = node->member.parts[p];
        if (part == NULL || is_needed(node, part)) continue;
        node->member.parts[p] = NULL;
        part_close(part);
    }
    local_list_parts(node);
}

struct opening {
    struct job job;
    struct node *node; /* The worker thread reads only node->env. */
    struct store_config store;
    char dir[PATH_BYTES];
    struct buf manifest;
    int err;
};

static void opening_run(struct job *job) /* Runs on a worker thread. */
{
    struct opening *opening = CONTAINER_OF(job, struct opening, job);
    opening->err = store_prepare(opening->node->env, &opening->store, &opening->manifest);
}

/* Start a newly created replica. The result is the same as if the node had restarted with the
 * current cluster map. */
static void part_join(struct node *node, struct part *part)
{
    struct wal_record vote = wal_last_vote(node->member.wal, part_number(part));
    CHECK(vote.term != 0);
    CHECK(part_replayed(part, &vote, wal_durable(node->member.wal)) == 0);
    CHECK(part_start(part, node->member.wal, NULL, 0) == 0);
    node->member.parts[part_number(part)] = part;
    local_list_parts(node);
    serve_add_part(node->serve, part);
    mover_add_part(node->member.mover, part);
    diag_info(node->diag, "part", "replica created part=%u", (unsigned)part_number(part));
}

static void opening_begin(struct node *node);

static void opening_done(struct job *job)
{
    struct opening *opening = CONTAINER_OF(job, struct opening, job);
    struct node *node = opening->node;
    char why[2 * PATH_BYTES];
    struct part *part = NULL;
    if (node->state != NODE_RUNNING) return;
    snprintf(why, sizeof(why), "%s: %s", opening->dir, err_text(opening->err));
    opening->store.prepared = buf_bytes(&opening->manifest);
    if (opening->err != 0 || open_store(node, &opening->store, &part, why, sizeof(why)) != 0) {
        node->local.again_ms = env_now_ms(node->env) + AGAIN_MS;
        diag_error(node->diag, "node", "cannot create a replica, retrying: %s", why);
        return;
    }
    part_join(node, part);
    opening_begin(node);
}

static void opening_release(struct job *job)
{
    buf_free(&CONTAINER_OF(job, struct opening, job)->manifest);
}

/* Start creating the next missing partition. The order is round-robin, so that one damaged
 * directory does not hold up the others. */
static void opening_begin(struct node *node)
{
    static const struct job_kind kind = {opening_run, opening_done, opening_release,
                                         ENV_CLASS_LONG};
    struct node_local *local = &node->local;
    unsigned p = part_set_next(&local->wanted, local->next_part);
    while (p < PARTITIONS_MAX && node->member.parts[p] != NULL)
        p = part_set_next(&local->wanted, p + 1);
    local->next_part = p < PARTITIONS_MAX ? p + 1 : 0;
    if (p == PARTITIONS_MAX) return;
    struct opening *opening = mem_zero(sizeof(*opening));
    opening->node = node;
    opening->store = store_config_of(node, p, opening->dir);
    job_start(node->env, &local->opening, &kind, &opening->job);
}

void local_tick(struct node *node)
{
    struct node_local *local = &node->local;
    bool changed = false;
    for (unsigned i = 0; i < local->parts_count; i++)
        changed |= !is_needed(node, local->parts[i]);
    if (changed) local_list_parts(node);
    if (node->state == NODE_RUNNING && local->opening.first == NULL &&
        env_now_ms(node->env) >= local->again_ms)
        opening_begin(node);
}

void local_close(struct node *node)
{
    jobs_close(node->env, &node->local.opening);
    node->local.active = (struct part_set){0};
    node->local.parts_count = 0;
    node->budget.unused_count = 0;
}

void local_abandon(struct node *node)
{
    jobs_abandon(&node->local.opening);
}
