/* jepsen/check/check_replicas.c -- leader, hash: what nodes said of their replicas, over all nodes
 * and all time. And works: none is out of service in the end. */
#include <stdio.h>
#include <string.h>

#include "jepsen/check/finding.h"

#define NOTED_NS INT64_C(5000000000)

/* Which report was the first to say something, for those that contradict it. */
static const struct replica *first_of(struct map *map, uint64_t key, const struct history *h,
                                      size_t i)
{
    uint64_t first = map_get(map, key);
    if (first == 0) map_put(map, key, i + 1);
    return first == 0 ? NULL : &h->replicas[first - 1];
}

static void leader(struct verdict *v, struct map *leaders, size_t i)
{
    const struct replica *r = &v->history->replicas[i];
    if (r->leader == 0) return;
    const struct replica *first = first_of(leaders, map_pair(r->part, r->term), v->history, i);
    judged(v, CHECK_LEADER, 1);
    if (first != NULL && first->leader != r->leader)
        found(v, CHECK_LEADER, 0, r->time_ns, NULL, 0,
              "two leaders in term %lu of partition %u: %lu (reported by %s) and %lu (reported by "
              "%s)",
              r->term, r->part, first->leader, history_text(v->history, first->node), r->leader,
              history_text(v->history, r->node));
}

/* Whether the node's files were damaged on purpose, and it was not replaced yet. The fault is noted
 * when the node runs again. */
static bool is_damaged(const struct history *h, const struct replica *r)
{
    char who[64];
    bool is = false;
    snprintf(who, sizeof(who), "\"%s\"", history_text(h, r->node));
    for (size_t i = 0; i < h->faults_count; i++) {
        const struct fault *fault = &h->faults[i];
        if (strcmp(history_text(h, fault->name), "corrupt") != 0) continue;
        if (fault->target == 0 || strstr(history_text(h, fault->target), who) == NULL) continue;
        if (fault->time_ns <= r->time_ns + (fault->begins ? NOTED_NS : 0)) is = fault->begins;
    }
    return is;
}

/* A log whose end is missing cannot be told from one whose last write was cut short: there a node
 * may forget a term, and a majority that has its disks makes up for it. */
static void term(struct verdict *v, struct map *terms, size_t i)
{
    const struct replica *r = &v->history->replicas[i];
    uint64_t key = map_pair(map_pair(r->node, r->incarnation), r->part);
    uint64_t before = map_get(terms, key);
    if (r->term == 0) return;
    if (r->term < before && !is_damaged(v->history, r))
        found(v, CHECK_LEADER, 0, r->time_ns, NULL, 0,
              "%s went back from term %lu to term %lu in partition %u",
              history_text(v->history, r->node), before, r->term, r->part);
    if (r->term > before) map_put(terms, key, r->term);
}

static void hash(struct verdict *v, struct map *hashes, size_t i)
{
    const struct replica *r = &v->history->replicas[i];
    if (r->hash == 0 || r->index == 0) return;
    const struct replica *first = first_of(hashes, map_pair(r->part, r->index), v->history, i);
    judged(v, CHECK_HASH, first != NULL);
    if (first != NULL && first->hash != r->hash)
        found(v, CHECK_HASH, 0, r->time_ns, NULL, 0,
              "replicas diverged: partition %u at index %lu has history hash %016lx on %s but "
              "%016lx on %s",
              r->part, r->index, first->hash, history_text(v->history, first->node), r->hash,
              history_text(v->history, r->node));
}

/* Damage is a fault, and its end is another replica in the place of the damaged one. */
static void stopped(struct verdict *v, struct map *lasts, size_t i)
{
    const struct replica *r = &v->history->replicas[i];
    uint64_t key = map_pair(r->node, r->part);
    if (map_get(lasts, key) != 0) return;
    map_put(lasts, key, i + 1);
    if (r->stopped)
        found(v, CHECK_WORKS, 0, r->time_ns, NULL, 0,
              "%s stopped serving partition %u and was never replaced",
              history_text(v->history, r->node), r->part);
}

void check_replicas(struct verdict *verdict)
{
    struct map leaders = {0}, terms = {0}, hashes = {0}, lasts = {0};
    for (size_t i = 0; i < verdict->history->replicas_count; i++) {
        leader(verdict, &leaders, i);
        term(verdict, &terms, i);
        hash(verdict, &hashes, i);
    }
    for (size_t i = verdict->history->replicas_count; i > 0; i--)
        stopped(verdict, &lasts, i - 1);
    map_free(&leaders);
    map_free(&terms);
    map_free(&hashes);
    map_free(&lasts);
}
