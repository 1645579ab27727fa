/* jepsen/sim/region.h -- spreads a simulated cluster over three regions, and can cut one off.
 *
 * The cluster has three zones (see grid_options), so node i, counted from 0, is in region i % 3.
 * Leaders prefer region 0 (zone "z1"), and fall back to region 1.
 *
 * Borrows: `grid`. Thread: one. Units: virtual microseconds. */
#ifndef JEPSEN_SIM_REGION_H_
#define JEPSEN_SIM_REGION_H_

#include "jepsen/sim/grid.h"

enum {
    REGIONS = 3,
    /* The deadline for writes to resume after a region is lost. */
    REGION_FAILOVER_US = 5 * 1000 * 1000,
    /* The deadline for leaders to move to their preferred region. */
    REGION_RETURN_US = 60 * 1000 * 1000,
};

/* Spread all machines over the regions, with grid->client in region 1. `round_trips_ms` has the
 * round-trip times for the region pairs (0, 1), (0, 2) and (1, 2). `late_ppm` is the share of
 * packets that arrive late, in parts per million (see net_distance). */
void regions_separate(struct grid *grid, const unsigned round_trips_ms[REGIONS], uint32_t late_ppm);
/* Start the equivalent of `parley cluster regions --lead z1,z2 --round-trip N`. Call grid_resized
 * until it is done. */
void regions_prefer(struct grid *grid, unsigned round_trip_ms);
/* Whether every partition has a leader in this region. */
bool region_leads(struct grid *grid, unsigned region);
/* Cut every link between this region and the others; net_heal restores the links. */
void region_cut(struct grid *grid, unsigned region);

/* Writers that append numbered records through grid->client, with random pauses. Each writer has
 * its own stream, and checks that no acknowledged record is lost or stored twice. */
struct region_writers; /* Opaque. */

struct region_writes {
    uint64_t count;             /* The number of acknowledged writes. */
    uint64_t median_us, p99_us; /* Rounded up to whole milliseconds, and capped at 1 s. */
    uint64_t longest_us;        /* The longest latency, including retries and pending writes. */
    /* The number of writers that both began and finished a write since the last reset. */
    unsigned served_count;
    /* The number of records that were not stored right after the writer's previous record. */
    unsigned wrong_count;
};

/* Start the writers, at most once per cluster. Writer i uses partition i % parts_count. */
struct region_writers *region_writers_start(struct grid *grid, unsigned count, unsigned parts_count,
                                            unsigned pause_ms_max);
/* Return the write statistics since the last reset. */
struct region_writes region_writers_read(const struct region_writers *writers);
void region_writers_reset(struct region_writers *writers);
void region_writers_stop(struct region_writers *writers); /* Pending writes still complete. */
void region_writers_free(struct region_writers *writers); /* Destroy the cluster first. */

#endif /* JEPSEN_SIM_REGION_H_ */
