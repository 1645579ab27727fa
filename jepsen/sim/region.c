/* jepsen/sim/region.c -- see region.h. */
#include "jepsen/sim/region.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"

enum { MS = 1000, LATENCY_MS_MAX = 1000 };

void regions_separate(struct grid *grid, const unsigned round_trips_ms[REGIONS], uint32_t late_ppm)
{
    for (unsigned i = 0; i < world_nodes_count(grid->world); i++)
        net_region_set(world_node(grid->world, i), i % REGIONS);
    net_region_set(grid->client_sim, 1);
    for (unsigned a = 0; a < REGIONS; a++)
        for (unsigned b = a + 1; b < REGIONS; b++)
            net_distance_set(grid->world, a, b,
                             (struct net_distance){round_trips_ms[a + b - 1] * MS, late_ppm});
}

void regions_prefer(struct grid *grid, unsigned round_trip_ms)
{
    grid_place(grid, RESIZE_REGIONS, 0, 0);
    grid->resizing.req.regions = (struct resize_regions){
        .lead_zones = {"z1", "z2"}, .lead_zones_count = 2, .round_trip_ms = round_trip_ms};
}

/* A partition can appear to have two leaders, because an isolated leader may not know yet that it
 * was replaced. So ask each node in the region whether it leads, and ignore the other nodes. */
bool region_leads(struct grid *grid, unsigned region)
{
    for (part_t p = 0; p < grid->parts_count; p++) {
        bool led = false;
        for (unsigned i = region; i < grid->nodes_count && !led; i += REGIONS)
            led = grid_part(grid, i, p) != NULL && part_leads(grid_part(grid, i, p));
        if (!led) return false;
    }
    return true;
}

void region_cut(struct grid *grid, unsigned region)
{
    unsigned count = world_nodes_count(grid->world);
    for (unsigned i = 0; i < count; i++)
        for (unsigned k = 0; k < count; k++) {
            struct sim_node *from = world_node(grid->world, i), *to = world_node(grid->world, k);
            if ((net_region(from) == region) != (net_region(to) == region)) net_cut(from, to);
        }
}

/* ---- writers ---- */

struct region_writer {
    struct region_writers *all;
    struct client_txn req;
    struct env_timer pause;
    char stream[24];
    uint64_t n;        /* The sequence number of the writer's next record. */
    uint64_t since_us; /* When record `n` was first sent, or 0 if it has not been sent. */
    bool served;
};

struct region_writers {
    struct grid *grid;
    unsigned count, pause_ms_max;
    bool stopped;
    uint64_t reset_us;
    struct region_writes writes;
    /* A histogram of write latencies, indexed by milliseconds. */
    uint64_t latencies[LATENCY_MS_MAX + 1];
    struct region_writer each[];
};

static void write_count(struct region_writer *writer, const struct outcome *outcome)
{
    struct region_writers *all = writer->all;
    uint64_t us = world_now_us(all->grid->world) - writer->since_us, ms = (us + MS - 1) / MS;
    all->writes.wrong_count += outcome->status != 0 || outcome->last != writer->n;
    all->writes.count++;
    all->latencies[ms < LATENCY_MS_MAX ? ms : LATENCY_MS_MAX]++;
    if (us > all->writes.longest_us) all->writes.longest_us = us;
    writer->served |= writer->since_us >= all->reset_us;
    writer->since_us = 0;
    writer->n++;
}

static void writer_pause(struct region_writer *writer)
{
    struct env *env = writer->all->grid->env;
    if (!writer->all->stopped)
        env_timer_start(env, &writer->pause, env_random_below(env, writer->all->pause_ms_max + 1));
}

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct region_writer *writer = CONTAINER_OF(req, struct region_writer, req);
    (void)after_ms;
    if (err == 0) write_count(writer, outcome);
    writer_pause(writer);
}

static void write_send(struct env_timer *timer)
{
    struct region_writer *writer = CONTAINER_OF(timer, struct region_writer, pause);
    struct grid *grid = writer->all->grid;
    struct txn_record record = {.kind = 1, .payload = slice_str("a record from a region")};
    struct txn txn = {.stream = slice_str(writer->stream),
                      .producer = slice_str("region"),
                      .n = writer->n,
                      .records = &record,
                      .records_count = 1};
    if (writer->since_us == 0) writer->since_us = world_now_us(grid->world);
    writer->req = (struct client_txn){.txn = &txn, .done = write_done};
    client_txn(grid->client, &writer->req);
}

struct region_writers *region_writers_start(struct grid *grid, unsigned count, unsigned parts_count,
                                            unsigned pause_ms_max)
{
    struct region_writers *all = mem_zero(sizeof(*all) + count * sizeof(all->each[0]));
    *all = (struct region_writers){.grid = grid, .count = count, .pause_ms_max = pause_ms_max};
    for (unsigned i = 0, name = 0; i < count; i++) {
        struct region_writer *writer = &all->each[i];
        *writer = (struct region_writer){.all = all, .n = 1};
        do
            snprintf(writer->stream, sizeof(writer->stream), "region/%u", name++);
        while (partition_of(slice_str(writer->stream), grid->parts_count) != i % parts_count);
        env_timer_init(&writer->pause, write_send);
        writer_pause(writer);
    }
    return all;
}

static uint64_t percentile_us(const struct region_writers *writers, unsigned percent)
{
    uint64_t ms = 0, count = writers->latencies[0];
    while (count * 100 < writers->writes.count * percent)
        count += writers->latencies[++ms];
    return ms * MS;
}

struct region_writes region_writers_read(const struct region_writers *writers)
{
    struct region_writes writes = writers->writes;
    uint64_t now_us = world_now_us(writers->grid->world);
    writes.median_us = percentile_us(writers, 50);
    writes.p99_us = percentile_us(writers, 99);
    for (unsigned i = 0; i < writers->count; i++) {
        const struct region_writer *writer = &writers->each[i];
        writes.served_count += writer->served;
        if (writer->since_us != 0 && now_us - writer->since_us > writes.longest_us)
            writes.longest_us = now_us - writer->since_us;
    }
    return writes;
}

void region_writers_reset(struct region_writers *writers)
{
    writers->reset_us = world_now_us(writers->grid->world);
    writers->writes = (struct region_writes){.wrong_count = writers->writes.wrong_count};
    memset(writers->latencies, 0, sizeof(writers->latencies));
    for (unsigned i = 0; i < writers->count; i++)
        writers->each[i].served = false;
}

void region_writers_stop(struct region_writers *writers)
{
    writers->stopped = true;
    for (unsigned i = 0; i < writers->count; i++)
        env_timer_stop(writers->grid->env, &writers->each[i].pause);
}

void region_writers_free(struct region_writers *writers)
{
    free(writers);
}
