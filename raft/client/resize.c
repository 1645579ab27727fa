/* raft/client/resize.c -- see resize.h and resize_impl.h.
 *
 * The polled status may be stale by the time the new map is written. That is safe, because each
 * partition's leader checks for itself that a membership change keeps its majority. At worst, the
 * change has to wait. */
#include <stdarg.h>
#include <stdio.h>

#include "log/base/level.h"
#include "raft/client/layout.h"
#include "raft/client/regions.h"
#include "raft/client/resize_impl.h"

/* Bytes left free in the encoded cluster map for later changes, such as longer addresses. */
enum { MAP_SPARE_BYTES = 1024 };

int resize_refuse(struct resize_step *step, int err, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(step->why, sizeof(step->why), format, args);
    va_end(args);
    return err;
}

static bool is_usable(const struct identity_node *node)
{
    return !node->leaving && !node->drained;
}

/* ---- the requested change ---- */

/* Set or clear the `leaving` or `drained` flag of the nodes in `req`. Sets *fresh if a flag
 * changed. */
static int nodes_mark(struct identity *map, const struct client_resize *req,
                      struct resize_step *step, bool *fresh)
{
    for (unsigned i = 0; i < req->count; i++) {
        struct identity_node *node = identity_find(map, req->numbers[i]);
        /* The node has already been removed. */
        if (node == NULL && req->kind == RESIZE_REMOVE && !req->dry) continue;
        if (node == NULL)
            return resize_refuse(step, ERR_NOT_FOUND, "the cluster has no node %u",
                                 (unsigned)req->numbers[i]);
        bool *mark = req->kind == RESIZE_REMOVE ? &node->leaving : &node->drained;
        if (*mark != (req->kind != RESIZE_UNDRAIN)) *fresh = true;
        *mark = req->kind != RESIZE_UNDRAIN;
    }
    return 0;
}

static bool replicas_are_leaving(const struct identity *map)
{
    for (unsigned p = 0; p < map->parts_count; p++)
        if (replicas_any_leaving(&map->placement.parts[p])) return true;
    return false;
}

struct resize_regions resize_regions_of(const struct identity *map)
{
    struct resize_regions regions = {.lead_zones_count = map->lead_zones_count,
                                     .round_trip_ms = map->round_trip_ms};
    for (unsigned i = 0; i < map->lead_zones_count; i++)
        memcpy(regions.lead_zones[i], map->lead_zones[i], strlen(map->lead_zones[i]));
    return regions;
}

/* Record the region settings in the map. */
static void regions_note(struct identity *map, const struct resize_regions *regions, bool *fresh)
{
    *fresh = map->round_trip_ms != regions->round_trip_ms ||
             map->lead_zones_count != regions->lead_zones_count;
    for (unsigned i = 0; i < regions->lead_zones_count; i++)
        *fresh |= strcmp(map->lead_zones[i], regions->lead_zones[i]) != 0;
    memcpy(map->lead_zones, regions->lead_zones, sizeof(map->lead_zones));
    map->lead_zones_count = regions->lead_zones_count;
    map->round_trip_ms = regions->round_trip_ms;
}

/* Apply the request to polled->map. Sets *fresh unless this change has already been started. */
static int request_apply(struct status_poll *polled, struct client_resize *req,
                         struct resize_step *step, bool *fresh)
{
    struct identity *map = &polled->map;
    for (unsigned i = 0; i < map->nodes_count && req->kind != RESIZE_REMOVE; i++) {
        unsigned number = map->nodes[i].number;
        if (map->nodes[i].leaving)
            return resize_refuse(
                step, ERR_EXISTS,
                "node %u is being removed: finish that first with `parley cluster remove %u`",
                number, number);
    }
    switch (req->kind) {
        case RESIZE_ADD:
            return new_nodes_admit(polled, req, step, fresh);
        case RESIZE_REPLICAS:
            *fresh = map->replicas_count != req->replicas_count;
            map->replicas_count = req->replicas_count;
            return 0;
        case RESIZE_REGIONS:
            regions_note(map, &req->regions, fresh);
            return 0;
        case RESIZE_BALANCE:
            *fresh = !req->begun && !replicas_are_leaving(map);
            return 0;
        default:
            return nodes_mark(map, req, step, fresh);
    }
}

/* ---- preconditions ---- */

static bool is_new(const struct client_resize *req, const struct identity_node *node)
{
    return req->kind == RESIZE_ADD && memchr(req->numbers, node->number, req->count) != NULL;
}

static int counts_check(const struct identity *map, const struct client_resize *req,
                        struct resize_step *step)
{
    unsigned usable_count = 0, wanted_count = map->replicas_count > 3 ? map->replicas_count : 3;
    for (unsigned i = 0; i < map->nodes_count; i++)
        usable_count += is_usable(&map->nodes[i]);
    if (req->nodes_count == 0) return resize_refuse(step, ERR_INVAL, "no node would be left");
    if (req->nodes_count == 2)
        return resize_refuse(
            step, ERR_INVAL,
            "the cluster would have 2 nodes and could not survive losing either: "
            "go from 1 to 3 nodes, or from 3 to 1, in one command, or replace the node");
    if (req->kind == RESIZE_REPLICAS && usable_count < map->replicas_count)
        return resize_refuse(step, ERR_INVAL,
                             "%u replicas need that many undrained nodes, but the cluster has %u",
                             map->replicas_count, usable_count);
    if (req->kind == RESIZE_REPLICAS && map->replicas_count == 0 && map->nodes_count > REPLICAS_MAX)
        return resize_refuse(step, ERR_INVAL,
                             "with more than %u nodes, each partition has 3 or 5 replicas",
                             (unsigned)REPLICAS_MAX);
    if (req->kind != RESIZE_DRAIN) wanted_count = 3;
    if (usable_count < req->nodes_count && usable_count < wanted_count)
        return resize_refuse(
            step, ERR_INVAL,
            "the cluster needs %u undrained nodes, but would have %u: undrain or add a node first",
            wanted_count, usable_count);
    return 0;
}

/* Returns ERR_BUSY unless all usable nodes are healthy and every partition has a leader. */
static int others_healthy(const struct status_poll *polled, const struct client_resize *req,
                          struct resize_step *step)
{
    for (unsigned i = 0; i < polled->map.nodes_count; i++) {
        const struct identity_node *node = &polled->map.nodes[i];
        if (!is_usable(node) || (!req->begun && is_new(req, node))) continue;
        if (status_poll_unhealthy(polled, node, step->why)) return ERR_BUSY;
    }
    for (unsigned p = 0; p < polled->map.parts_count; p++)
        if (status_poll_leader(polled, p) == NULL)
            return resize_refuse(step, ERR_BUSY, "partition %u has no leader", p);
    return 0;
}

/* Allow only one change at a time: return ERR_BUSY if a replica from an earlier change is not yet a
 * voter. Removals are exempt, because a node may fail during a change and have to be removed. */
static int others_vote(const struct status_poll *polled, const struct client_resize *req,
                       struct resize_step *step)
{
    for (unsigned i = 0; i < polled->map.nodes_count && req->kind != RESIZE_REMOVE; i++) {
        const struct identity_node *node = &polled->map.nodes[i];
        for (unsigned p = 0; p < polled->map.parts_count && is_usable(node); p++)
            if (replicas_stay(&polled->map.placement.parts[p], node->number) &&
                !status_poll_votes(polled, node, p))
                return resize_refuse(step, ERR_BUSY, "node %u is not yet a voter in partition %u",
                                     (unsigned)node->number, p);
    }
    return 0;
}

/* ---- the plan ---- */

static const json_t *status_of(const struct status_poll *polled, const struct client_resize *req,
                               const struct identity_node *node)
{
    if (!is_new(req, node)) return status_poll_member(polled, node);
    return polled
        ->response[(const uint8_t *)memchr(req->numbers, node->number, req->count) - req->numbers];
}

/* Estimate a partition's size and request rate. Each replica's rate is averaged over its node's
 * whole uptime, so the rate of a recently added replica is too low. Therefore use the highest
 * rate. */
static struct spread_part part_weigh(const struct status_poll *polled, unsigned p)
{
    const json_t *store = json_object_get(status_poll_leader(polled, p), "store");
    struct spread_part part = {
        status_poll_number(store, "runs_bytes") + status_poll_number(store, "dirty_bytes"), 0};
    const struct replicas *row = &polled->map.placement.parts[p];
    for (unsigned i = 0; i < row->count; i++) {
        const json_t *response =
                         status_poll_member(polled, identity_find(&polled->map, row->at[i].node)),
                     *replica = status_poll_replica(response, p);
        uint64_t count = status_poll_number(replica, "txns") + status_poll_number(replica, "reads");
        uint64_t per_s = count / (status_poll_number(response, "uptime_ms") / 1000 + 1);
        if (per_s > part.per_s) part.per_s = per_s;
    }
    return part;
}

static void spread_read(const struct status_poll *polled, const struct client_resize *req,
                        struct spread *spread)
{
    const struct identity *map = &polled->map;
    const char *zones[NODES_MAX];
    for (unsigned i = 0; i < map->nodes_count; i++)
        zones[i] =
            json_string_value(json_object_get(status_of(polled, req, &map->nodes[i]), "zone"));
    layout_read(map, zones, spread);
    for (unsigned p = 0; p < map->parts_count; p++)
        spread->parts[p] = part_weigh(polled, p);
}

/* Check that each node has space for its new replicas. Departing replicas are deleted only
 * afterward, so their space does not count as free. */
static int free_space_check(const struct status_poll *polled, const struct client_resize *req,
                            struct resize_step *step)
{
    const struct resize_plan *plan = &req->plan;
    for (unsigned i = 0; i < polled->map.nodes_count; i++) {
        const struct identity_node *node = &polled->map.nodes[i];
        const json_t *free_bytes = json_object_get(status_of(polled, req, node), "disk_free_bytes");
        uint64_t bytes = 0;
        for (unsigned p = 0; p < polled->map.parts_count; p++)
            if (replicas_find(&plan->from.parts[p], node->number) == NULL &&
                replicas_stay(&plan->to.parts[p], node->number))
                bytes += plan->spread.parts[p].bytes;
        if (json_is_integer(free_bytes) && bytes > (uint64_t)json_integer_value(free_bytes))
            return resize_refuse(step, ERR_NO_SPACE,
                                 "node %u would receive %llu MiB, but has only %llu MiB free",
                                 (unsigned)node->number, (unsigned long long)(bytes >> 20) + 1,
                                 (unsigned long long)json_integer_value(free_bytes) >> 20);
    }
    return 0;
}

/* Check that the encoded map is within the size limit. If `grows` is set, MAP_SPARE_BYTES must
 * remain free. Also check that the map parses. A plan from an earlier call can make it invalid, by
 * naming a node that no longer responds at its address. */
static int map_check(const struct identity *map, bool grows, struct resize_step *step)
{
    struct identity next = *map;
    struct buf text = {0};
    next.version++;
    identity_put_map(&next, &text);
    bool fits = text.len + (grows ? MAP_SPARE_BYTES : 0) <= IDENTITY_MAP_BYTES_MAX;
    int err = identity_parse_map(buf_bytes(&text), &next, step->why, sizeof(step->why));
    buf_free(&text);
    if (fits) return err;
    return resize_refuse(
        step, ERR_INVAL,
        "the cluster map would be too large: run `parley cluster replicas 3` first");
}

/* Return whether this request undrains a node while another node is down. Such a request is
 * allowed, so that the undrained node can stand in for the failed node. But no replicas move until
 * the failed node is drained or removed. */
static bool undrains_only(const struct status_poll *polled, const struct client_resize *req)
{
    bool down = false;
    for (unsigned i = 0; i < polled->map.nodes_count && req->kind == RESIZE_UNDRAIN; i++) {
        const struct identity_node *node = &polled->map.nodes[i];
        if (!is_usable(node) || status_poll_member(polled, node) != NULL) continue;
        if (memchr(req->numbers, node->number, req->count) != NULL) return false;
        down = true;
    }
    return down;
}

static void leaders_plan(const struct identity *map, struct resize_plan *plan)
{
    plan->to = plan->from;
    plan->to.listed = true;
    (void)regions_order(map, &plan->spread, &plan->from, &plan->to);
}

static int change_begin(struct status_poll *polled, struct client_resize *req,
                        struct resize_step *step)
{
    struct identity *map = &polled->map;
    struct resize_plan *plan = &req->plan;
    if (undrains_only(polled, req)) {
        spread_read(polled, req, &plan->spread);
        plan->from = plan->to = map->placement;
        plan->version = 0;
        step->act = RESIZE_PUT_MAP;
        return 0;
    }
    int err = counts_check(map, req, step);
    if (err == 0) err = others_healthy(polled, req, step);
    if (err == 0) err = others_vote(polled, req, step);
    if (err != 0) return err;
    if (map->version + 1 >= REPLICA_VACANT)
        return resize_refuse(step, ERR_INVAL, "the cluster map has been changed too many times");
    if (plan->version != map->version) {
        spread_read(polled, req, &plan->spread);
        plan->from = map->placement;
        bool differs = true;
        if (req->kind == RESIZE_REGIONS)
            leaders_plan(map, plan);
        else
            err = layout_plan(map, &plan->spread, (uint32_t)map->version + 1, &plan->to, &differs,
                              step->why);
        if (err != 0) return err;
        req->over = !differs && req->kind == RESIZE_BALANCE;
        if (req->over) return 0;
        plan->version = map->version;
    }
    layout_write(map, &plan->spread, &plan->to);
    step->act = RESIZE_PUT_MAP;
    err = free_space_check(polled, req, step);
    return err != 0 ? err : map_check(map, req->replicas_count != 3, step);
}

/* ---- progress ---- */

/* Return whether a partition's replicas are where the map says. Ignore an unwanted replica that has
 * stopped after an error, because it stays on its node until that node is restarted or replaced. */
static bool is_in_place(const struct status_poll *polled, unsigned p)
{
    const struct replicas *row = &polled->map.placement.parts[p];
    for (unsigned i = 0; i < polled->map.nodes_count; i++) {
        const struct identity_node *node = &polled->map.nodes[i];
        const json_t *replica = status_poll_replica(status_poll_member(polled, node), p);
        bool holds =
            status_poll_number(replica, "id") + status_poll_number(replica, "applied") != 0 &&
            !json_is_string(json_object_get(replica, "stopped"));
        if (replicas_find(row, node->number) != NULL ? !status_poll_votes(polled, node, p)
                                                     : holds && !node->leaving)
            return false;
    }
    return !replicas_any_leaving(row);
}

/* Revoke the certificates of the leaving nodes: all that have been issued so far, and the one in
 * use even if its issuer's clock was ahead. */
static void revoke_leaving(struct status_poll *polled, int64_t now_ms)
{
    struct identity *map = &polled->map;
    for (const struct identity_node *node = map->nodes; node < map->nodes + map->nodes_count;
         node++) {
        char number[4];
        if (!node->leaving) continue;
        int64_t cutoff_ms =
            (int64_t)status_poll_number(status_poll_member(polled, node), "cert_from_ms");
        if (cutoff_ms < now_ms - CERT_BACKDATE_MS || cutoff_ms > now_ms)
            cutoff_ms = now_ms - CERT_BACKDATE_MS;
        snprintf(number, sizeof(number), "%u", node->number);
        CHECK(denylist_add(&map->revoked, denylist_entry_for(CERT_NODE, number, cutoff_ms), 0));
    }
}

static void revocation_plan(const struct status_poll *polled, struct client_resize *req)
{
    const struct identity *map = &polled->map;
    unsigned leaving_count = map->nodes_count - req->nodes_count;
    if (leaving_count == 0) return; /* Keep the result of the step that removed them. */
    for (unsigned i = 0; i < polled->count; i++)
        req->has_certificates |= status_poll_number(polled->response[i], "cert_until_ms") != 0;
    req->revokes = req->has_certificates && map->level >= DENYLIST_LEVEL &&
                   map->revoked.count + leaving_count <= DENYLIST_MAX;
}

/* Remove leaving nodes from the map. Returns false if there were none. */
static bool map_retire(struct identity *map)
{
    unsigned kept = 0, count = map->nodes_count;
    for (unsigned i = 0; i < count; i++) {
        const struct identity_node node = map->nodes[i];
        if (!node.leaving)
            map->nodes[kept++] = node;
        else if (node.incarnation > map->retired)
            map->retired = node.incarnation;
    }
    map->nodes_count = kept;
    return kept < count;
}

static void change_watch(struct status_poll *polled, struct client_resize *req,
                         struct resize_step *step)
{
    /* A caller that resumes a change has no plan, so fill one in from the map. */
    if (req->plan.spread.parts_count == 0) {
        spread_read(polled, req, &req->plan.spread);
        req->plan.from = req->plan.to = polled->map.placement;
    }
    for (unsigned p = 0; p < polled->map.parts_count; p++)
        req->done_count += is_in_place(polled, p);
    bool healthy = others_healthy(polled, req, step) == 0;
    if (req->done_count < polled->map.parts_count || (!healthy && req->kind == RESIZE_REMOVE))
        return;
    if (req->revokes) revoke_leaving(polled, req->now_ms);
    if (map_retire(&polled->map))
        step->act = RESIZE_PUT_MAP;
    else
        req->over = true;
}

/* At the level of an unfinished upgrade, an older node could reject the changed map. */
static int versions_check(const struct status_poll *polled, struct resize_step *step)
{
    const struct identity *map = &polled->map;
    for (unsigned i = 0; level_is_unfinished(map->level) && i < map->nodes_count; i++) {
        const json_t *member = status_poll_member(polled, &map->nodes[i]);
        if (member != NULL && status_poll_number(member, "level_max") < identity_level_needed(map))
            return resize_refuse(step, ERR_LEVEL, "node %u has an older version: upgrade first",
                                 (unsigned)map->nodes[i].number);
    }
    return 0;
}

int resize_decide(struct status_poll *polled, struct client_resize *req, struct resize_step *step)
{
    bool fresh = false;
    CHECK(req->count <= NODES_MAX);
    *step = (struct resize_step){.act = RESIZE_WAIT};
    req->partitions_count = polled->map.parts_count;
    req->done_count = req->nodes_count = 0;
    req->over = false;
    int err = versions_check(polled, step);
    if (err == 0) err = request_apply(polled, req, step, &fresh);
    if (err != 0) return err;
    for (unsigned i = 0; i < polled->map.nodes_count; i++)
        req->nodes_count += !polled->map.nodes[i].leaving;
    revocation_plan(polled, req);
    req->plan.regions = resize_regions_of(&polled->map);
    req->begun = !fresh;
    if (fresh) return change_begin(polled, req, step);
    if (step->act == RESIZE_WAIT || req->dry) change_watch(polled, req, step);
    return 0;
}
