/* jepsen/sim/region_loss.c -- see region_loss.h.
 *
 * First the leaders move to their preferred region (PHASE_GATHERING). Then a region is lost
 * (PHASE_LOST), and finally it returns (PHASE_BACK). */
#include "jepsen/sim/region_loss.h"

#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/region.h"
#include "jepsen/sim/splitmix.h"

enum {
    MS = 1000,
    CHANCE_DISTANCES = 0xd1,
    CHANCE_LOSS = 0xd2,
    LATE_PPM = 1000,
    ROUND_TRIP_MS_MAX = 150,
    PAUSE_MS_MAX = 100,      /* The longest pause between a writer's records. */
    PREPARE_US = 30000 * MS, /* The timeout for one cluster map change. */
    LOST_US_MIN = 3000 * MS, /* The minimum outage, long enough for links to time out. */
};

enum phase { PHASE_GATHERING, PHASE_LOST, PHASE_BACK };

struct region_loss {
    struct grid *grid;
    struct faults *faults;
    struct trace *trace;
    struct splitmix chance;
    struct region_writers *writers;
    enum phase phase;
    uint64_t since_us; /* When the phase began. */
    unsigned home;     /* The region in which the leaders should be now. */
    char violation[256];
};

static bool resized(void *grid)
{
    return grid_resized(grid);
}

void region_loss_prepare(struct grid *grid)
{
    regions_prefer(grid, 0);
    CHECK(world_run_until(grid->world, resized, grid, PREPARE_US));
}

void region_loss_separate(struct grid *grid, struct trace *trace, uint64_t seed)
{
    static const unsigned CHOICES_MS[] = {30, 80, ROUND_TRIP_MS_MAX};
    struct splitmix chance = splitmix_stream(seed, CHANCE_DISTANCES, 0);
    unsigned ms[REGIONS];
    for (unsigned i = 0; i < REGIONS; i++)
        ms[i] = CHOICES_MS[splitmix_below(&chance, ARRAY_COUNT(CHOICES_MS))];
    regions_separate(grid, ms, LATE_PPM);
    trace_put(trace, world_now_us(grid->world), "",
              "round trips: z1-z2 %u ms, z1-z3 %u ms, z2-z3 %u ms", ms[0], ms[1], ms[2]);
}

static void phase_begin(struct region_loss *loss, enum phase phase, unsigned home)
{
    loss->phase = phase;
    loss->home = home;
    loss->since_us = world_now_us(loss->grid->world);
    region_writers_reset(loss->writers);
}

struct region_loss *region_loss_begin(struct grid *grid, struct faults *faults, struct trace *trace,
                                      uint64_t seed)
{
    struct region_loss *loss = mem_alloc(sizeof(*loss));
    *loss = (struct region_loss){
        .grid = grid,
        .faults = faults,
        .trace = trace,
        .chance = splitmix_stream(seed, CHANCE_LOSS, 0),
        .writers = region_writers_start(grid, grid->parts_count, grid->parts_count, PAUSE_MS_MAX)};
    regions_prefer(grid, splitmix_below(&loss->chance, 2) == 0 ? 0 : ROUND_TRIP_MS_MAX);
    phase_begin(loss, PHASE_GATHERING, 0);
    return loss;
}

/* Power off or isolate a region. Clients can still reach isolated nodes, so that the history would
 * show any stale responses from them. */
static void region_lose(struct region_loss *loss)
{
    static const unsigned CHOICES[] = {0, 0, 0, 0, 1, 2};
    unsigned region = CHOICES[splitmix_below(&loss->chance, ARRAY_COUNT(CHOICES))];
    bool power = splitmix_below(&loss->chance, 2) == 0;
    nodes_t nodes = 0;
    trace_put(loss->trace, world_now_us(loss->grid->world), "", "region z%u %s", region + 1,
              power ? "loses power" : "is cut off");
    for (unsigned i = region; i < loss->grid->nodes_count; i += REGIONS) {
        nodes |= nodes_one(i);
        if (power) faults_inject(loss->faults, FAULT_power, i, 0);
    }
    if (!power) faults_inject(loss->faults, FAULT_halves, region, nodes);
    phase_begin(loss, PHASE_LOST, region == 0 ? 1 : 0);
}

bool region_loss_step(struct region_loss *loss)
{
    struct region_writes writes = region_writers_read(loss->writers);
    uint64_t now_us = world_now_us(loss->grid->world), passed_us = now_us - loss->since_us;
    if (writes.wrong_count > 0)
        snprintf(loss->violation, sizeof(loss->violation),
                 "an acknowledged record was lost or stored twice around the loss of a region");
    else if (writes.longest_us > REGION_FAILOVER_US)
        snprintf(loss->violation, sizeof(loss->violation),
                 "a partition accepted no write for 5 s, although two regions were up");
    else if (passed_us > REGION_RETURN_US)
        snprintf(loss->violation, sizeof(loss->violation),
                 "the leaders did not move to region z%u within 60 s", loss->home + 1);
    if (loss->grid->resizing.on || writes.served_count < loss->grid->parts_count) return false;
    if (!region_leads(loss->grid, loss->home)) return false;
    switch (loss->phase) {
        case PHASE_GATHERING:
            region_lose(loss);
            return false;
        case PHASE_LOST:
            if (passed_us < LOST_US_MIN) return false;
            trace_put(loss->trace, now_us, "", "the region is back; the longest write took %u ms",
                      (unsigned)(writes.longest_us / MS));
            faults_end(loss->faults);
            phase_begin(loss, PHASE_BACK, 0);
            return false;
        default:
            region_writers_stop(loss->writers);
            return true;
    }
}

const char *region_loss_violation(const struct region_loss *loss)
{
    return loss->violation[0] == '\0' ? NULL : loss->violation;
}

void region_loss_free(struct region_loss *loss)
{
    if (loss != NULL) region_writers_free(loss->writers);
    free(loss);
}
