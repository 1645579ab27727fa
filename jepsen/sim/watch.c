/* jepsen/sim/watch.c -- see watch.h. Rings forget what is far behind: replicas are never so far
 * apart that they still could meet there. */
#include "jepsen/sim/watch.h"

#include <stdio.h>
#include <stdlib.h>

enum { TERMS = 256, INDEXES = 8192, PAGE_BYTES = 4096, SMALL_FILES_BYTES = 64 * PAGE_BYTES };

struct watch {
    struct grid *grid;
    unsigned leaders_count;
    uint64_t raft_ids[GRID_NODES_MAX];
    unsigned disks[GRID_NODES_MAX]; /* As grid_node.disks_count. */
    struct watched {
        struct {
            term_t term;
            unsigned node; /* From 1. */
        } leaders[TERMS];  /* By term. */
        struct {
            index_t index;
            uint64_t history;
            unsigned node;
        } applied[INDEXES]; /* By index. */
        term_t durable[GRID_NODES_MAX];
    } parts[]; /* Only the pages that are written take memory. */
};

struct watch *watch_create(struct grid *grid)
{
    struct watch *watch = mem_zero(sizeof(*watch) + grid->parts_count * sizeof(watch->parts[0]));
    watch->grid = grid;
    return watch;
}

static bool leader_differs(struct watch *watch, struct watched *w, struct part *part, unsigned node,
                           char *out, size_t bytes)
{
    term_t term = part_term(part);
    if (part_role(part) != PART_LEADER) return false;
    unsigned *led_by = &w->leaders[term % TERMS].node;
    if (w->leaders[term % TERMS].term != term) {
        w->leaders[term % TERMS].term = term;
        *led_by = node;
        watch->leaders_count++;
    }
    if (*led_by == node) return false;
    snprintf(out, bytes, "two leaders: n%u and n%u both lead partition %u in term %llu", *led_by,
             node, (unsigned)part_number(part), (unsigned long long)term);
    return true;
}

static bool term_went_back(struct watched *w, struct part *part, unsigned node, char *out,
                           size_t bytes)
{
    term_t term;
    if (!part_vouch(part, &term)) return false;
    term_t *durable = &w->durable[node - 1];
    if (term >= *durable) {
        *durable = term;
        return false;
    }
    snprintf(out, bytes, "n%u lost its term: partition %u is at term %llu, but was at %llu", node,
             (unsigned)part_number(part), (unsigned long long)term, (unsigned long long)*durable);
    return true;
}

static bool history_differs(struct watched *w, struct part *part, unsigned node, char *out,
                            size_t bytes)
{
    const struct store_facts *facts = store_facts(part_store(part));
    size_t at = facts->index % INDEXES;
    if (w->applied[at].index < facts->index) {
        w->applied[at].index = facts->index;
        w->applied[at].history = facts->history;
        w->applied[at].node = node;
    }
    if (w->applied[at].index != facts->index) return false;
    if (w->applied[at].history == facts->history) return false;
    snprintf(out, bytes,
             "replicas diverged: n%u and n%u applied different histories up to index %llu of "
             "partition %u",
             w->applied[at].node, node, (unsigned long long)facts->index,
             (unsigned)part_number(part));
    return true;
}

/* What a manifest stands for is committed; its group must know, or may wait for it in vain. */
static bool raft_lags(struct part *part, unsigned node, char *out, size_t bytes)
{
    struct part_stats stats;
    part_stats(part, &stats);
    index_t index = store_manifest(part_store(part))->index;
    if (part_gate(part) == NULL || stats.commit >= index) return false;
    snprintf(out, bytes,
             "n%u stores rows up to index %llu of partition %u, but its commit index is %llu", node,
             (unsigned long long)index, (unsigned)part_number(part),
             (unsigned long long)stats.commit);
    return true;
}

static bool has_stopped(struct part *part, unsigned node, char *out, size_t bytes)
{
    struct part_stats stats;
    part_stats(part, &stats);
    if (stats.stopped == 0) return false;
    snprintf(out, bytes, "n%u stopped serving partition %u: %s", node, (unsigned)part_number(part),
             err_text(stats.stopped));
    return true;
}

/* What waits for a disk that stands still: its budget, the message that went beyond it, and what
 * becomes of elections. */
static bool disk_queue_grows(const struct watch *watch, unsigned i, char *out, size_t bytes)
{
    struct node_view view;
    if (watch->grid->nodes[i].node == NULL) return false;
    node_view(watch->grid->nodes[i].node, &view);
    if (view.wal == NULL) return false;
    size_t most = view.config->memory_bytes / NODE_UNWRITTEN_SHARE + GATE_CHUNK_BYTES;
    if (wal_pending_bytes(view.wal) <= most) return false;
    snprintf(out, bytes, "n%u buffers %zu bytes of unwritten data (limit: %zu)", i + 1,
             wal_pending_bytes(view.wal), most);
    return true;
}

/* A node with another name, after it lost its disk, begins anew; so does one with an old disk. */
static void incarnation_note(struct watch *watch, unsigned i)
{
    struct node_view view;
    const struct grid_node *node = &watch->grid->nodes[i];
    if (node->node == NULL) return;
    node_view(node->node, &view);
    if (view.raft_id == 0) return;
    if (view.raft_id == watch->raft_ids[i] && node->disks_count == watch->disks[i]) return;
    watch->raft_ids[i] = view.raft_id;
    watch->disks[i] = node->disks_count;
    for (part_t p = 0; p < watch->grid->parts_count; p++)
        watch->parts[p].durable[i] = 0;
}

bool watch_sees(struct watch *watch, bool (*damaged)(void *arg, unsigned node), void *arg,
                char *out, size_t bytes)
{
    for (unsigned i = 0; i < watch->grid->nodes_count; i++) {
        incarnation_note(watch, i);
        if (disk_queue_grows(watch, i, out, bytes)) return true;
        struct node_view view = {0};
        if (watch->grid->nodes[i].node != NULL) node_view(watch->grid->nodes[i].node, &view);
        for (part_t p = 0; p < watch->grid->parts_count && view.identity != NULL; p++) {
            struct watched *w = &watch->parts[p];
            struct part *part = view.parts[p];
            if (part == NULL) continue;
            if (leader_differs(watch, w, part, i + 1, out, bytes)) return true;
            if (term_went_back(w, part, i + 1, out, bytes)) return true;
            if (history_differs(w, part, i + 1, out, bytes)) return true;
            if (!damaged(arg, i) && has_stopped(part, i + 1, out, bytes)) return true;
            if (!damaged(arg, i) && raft_lags(part, i + 1, out, bytes)) return true;
        }
    }
    return false;
}

bool watch_sees_calm(const struct watch *watch, char *out, size_t bytes)
{
    for (unsigned i = 0; i < watch->grid->nodes_count; i++) {
        struct node_view view;
        if (watch->grid->nodes[i].spare) continue;
        node_view(watch->grid->nodes[i].node, &view);
        /* Live files, those made ahead and about to be deleted; a page or two of each file. */
        uint64_t most = (NODE_WAL_FILES_MAX + 3) * view.config->wal_file_bytes + SMALL_FILES_BYTES;
        for (part_t p = 0; p < watch->grid->parts_count; p++) {
            struct store_stats stats;
            if (view.parts[p] == NULL) continue;
            store_stats(part_store(view.parts[p]), &stats);
            most += stats.runs_bytes + stats.runs_count * PAGE_BYTES;
        }
        struct disk *disk = sim_node_disk(watch->grid->nodes[i].sim);
        if (disk_sync_failed(disk, "/data/wal")) {
            snprintf(out, bytes, "n%u kept running after a sync of its write-ahead log failed",
                     i + 1);
            return true;
        }
        uint64_t used = disk_used(disk);
        if (used <= most) continue;
        snprintf(out, bytes, "n%u uses %llu bytes of disk space (limit: %llu)", i + 1,
                 (unsigned long long)used, (unsigned long long)most);
        return true;
    }
    return false;
}

unsigned watch_leaders(const struct watch *watch)
{
    return watch->leaders_count;
}

void watch_free(struct watch *watch)
{
    free(watch);
}
