/* jepsen/sim/work.c -- see work.h. */
#include "jepsen/sim/work.h"

#include <stdlib.h>

#include "jepsen/sim/splitmix.h"
#include "log/base/level.h"

enum {
    SECOND_US = 1000000,
    GROUP_NODES = 3,
    GROUP_PARTS = 48,
    FRONTS_MAX = GRID_NODES_MAX / GROUP_NODES, /* One front-end per node group. */
    FRONT_WRITES_PER_S = 300,
    PART_STREAMS = 10, /* The average number of streams per partition. */
    PAYLOAD_BYTES = 200,
    BALANCE_S_MAX = 60,
    WARM_UP_S = 2,
    MEASURE_S = 10,
    RATIO_PERCENT_MAX = 120,
    CHANCE_WORK = 0x30,
};

enum { IDLE, LOADED, PHASES };
enum { STEPS, BYTES, MEASURES };

/* Loop steps and bytes sent per second, for the average node and for the busiest one. */
struct work {
    double mean[MEASURES], busiest[MEASURES];
};

struct front {
    struct bench *bench;
    struct env *env;
    struct client *client;
    struct env_timer timer;
    struct splitmix chance;
};

struct bench {
    struct grid grid;
    struct front fronts[FRONTS_MAX];
    unsigned fronts_count;
    uint64_t open_count, failed_count;
};

struct write {
    struct client_txn req;
    struct bench *bench;
};

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct write *write = CONTAINER_OF(req, struct write, req);
    (void)after_ms;
    write->bench->open_count--;
    write->bench->failed_count += err != 0 || outcome->status != 0;
    free(write);
}

/* Writes start at random times, whether or not the earlier ones have finished. */
static void front_write(struct env_timer *timer)
{
    struct front *front = CONTAINER_OF(timer, struct front, timer);
    struct bench *bench = front->bench;
    uint64_t payload[PAYLOAD_BYTES / 8];
    char stream[16];
    for (size_t i = 0; i < ARRAY_COUNT(payload); i++)
        payload[i] = splitmix_next(&front->chance);
    unsigned streams_count = PART_STREAMS * bench->grid.parts_count;
    snprintf(stream, sizeof(stream), "s/%05u", (unsigned)(payload[0] % streams_count));
    struct txn_record record = {.kind = 1, .payload = {payload, sizeof(payload)}};
    struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
    struct write *write = mem_alloc(sizeof(*write));
    *write = (struct write){.req = {.txn = &txn, .done = write_done}, .bench = bench};
    bench->open_count++;
    client_txn(front->client, &write->req);
    env_timer_start_us(front->env, timer,
                       splitmix_below(&front->chance, 2 * SECOND_US / FRONT_WRITES_PER_S));
}

static void fronts_open(struct bench *bench, uint64_t seed)
{
    struct env_address addresses[GRID_NODES_MAX];
    struct client_config config = {.nodes = addresses, .nodes_count = bench->grid.nodes_count};
    for (unsigned i = 0; i < config.nodes_count; i++)
        addresses[i] = grid_address(&bench->grid.nodes[i], GRID_CLIENT_PORT);
    bench->fronts_count = config.nodes_count / GROUP_NODES;
    for (unsigned i = 0; i < bench->fronts_count; i++) {
        struct front *front = &bench->fronts[i];
        char name[16];
        snprintf(name, sizeof(name), "f%u", i + 1);
        *front = (struct front){
            .bench = bench,
            .env = sim_node_env(sim_node_create(bench->grid.world, name, NULL, NULL)),
            .chance = splitmix_stream(seed, CHANCE_WORK, i)};
        env_timer_init(&front->timer, front_write);
        CHECK(client_create(front->env, &config, &front->client) == 0);
    }
}

static void front_closed(void *arg)
{
    ((struct bench *)arg)->fronts_count--;
}

static void fronts_close(struct bench *bench)
{
    for (unsigned i = bench->fronts_count; i-- > 0;)
        client_destroy(bench->fronts[i].client, front_closed, bench);
    world_run_for(bench->grid.world, SECOND_US / 10);
    CHECK(bench->fronts_count == 0);
}

static struct work measure(struct grid *grid)
{
    struct sim_costs before[GRID_NODES_MAX];
    struct work work = {0};
    unsigned count = grid->nodes_count;
    world_run_for(grid->world, WARM_UP_S * SECOND_US);
    for (unsigned i = 0; i < count; i++)
        before[i] = *sim_node_costs(grid->nodes[i].sim);
    world_run_for(grid->world, MEASURE_S * SECOND_US);
    for (unsigned i = 0; i < count; i++) {
        const struct sim_costs *now = sim_node_costs(grid->nodes[i].sim);
        const uint64_t done[MEASURES] = {[STEPS] = now->loop_steps - before[i].loop_steps,
                                         [BYTES] = now->sent_bytes - before[i].sent_bytes};
        for (unsigned m = 0; m < MEASURES; m++) {
            double per_s = (double)done[m] / MEASURE_S;
            work.mean[m] += per_s / count;
            if (per_s > work.busiest[m]) work.busiest[m] = per_s;
        }
    }
    return work;
}

/* Measure a cluster while idle and under load. Returns false if its leaders did not become
 * balanced, or if any write failed or did not finish. */
static bool cluster_measure(uint64_t seed, struct plan_size size, struct work out[PHASES])
{
    struct bench *bench = mem_zero(sizeof(*bench));
    struct grid *grid = &bench->grid;
    grid_set_up_with(grid, &(struct grid_options){.level = LEVEL_MAX,
                                                  .seed = seed,
                                                  .nodes_count = size.nodes_count,
                                                  .parts_count = size.parts_count,
                                                  .memory_bytes = NODE_MEMORY_BYTES_MIN});
    fronts_open(bench, seed);
    for (unsigned s = 0; s < BALANCE_S_MAX && !grid_balanced(grid); s++)
        world_run_for(grid->world, SECOND_US);
    bool balanced = grid_balanced(grid);
    out[IDLE] = measure(grid);
    for (unsigned i = 0; i < bench->fronts_count; i++)
        env_timer_start(bench->fronts[i].env, &bench->fronts[i].timer, 0);
    out[LOADED] = measure(grid);
    for (unsigned i = 0; i < bench->fronts_count; i++)
        env_timer_stop(bench->fronts[i].env, &bench->fronts[i].timer);
    world_run_for(grid->world, SECOND_US / 10);
    bool carried = bench->open_count == 0 && bench->failed_count == 0;
    if (!balanced || !carried)
        printf("the cluster of %u nodes %s\n", size.nodes_count,
               balanced ? "did not accept every write" : "did not balance its leaders");
    fronts_close(bench);
    grid_tear_down(grid);
    free(bench);
    return balanced && carried;
}

/* Print one row of the comparison. Returns whether large / small is within the limit. */
static bool row_print(const char *phase, const char *measure, const char *node, double small,
                      double large)
{
    CHECK(small > 0);
    printf("%-7s %-11s %-8s %10.0f %10.0f %6.2f\n", phase, measure, node, small, large,
           large / small);
    return 100 * large <= RATIO_PERCENT_MAX * small;
}

int work_compare(uint64_t seed, struct plan_size size)
{
    static const char *const phases[PHASES] = {"idle", "loaded"};
    static const char *const measures[MEASURES] = {"loop steps", "bytes sent"};
    struct work small[PHASES], large[PHASES];
    unsigned groups_count = size.nodes_count / GROUP_NODES;
    if (size.parts_count == 0) size.parts_count = groups_count * GROUP_PARTS;
    struct plan_size one_group = {GROUP_NODES, size.parts_count / groups_count};
    if (!cluster_measure(seed, one_group, small) || !cluster_measure(seed, size, large))
        return RUNNER_VIOLATED;
    printf("per node and second, with %u and %u partitions; the load is %d writes/s per group\n",
           one_group.parts_count, size.parts_count, FRONT_WRITES_PER_S);
    printf("%-28s %4d nodes %4u nodes  ratio\n", "", GROUP_NODES, size.nodes_count);
    bool held = true;
    for (unsigned p = 0; p < PHASES; p++) {
        for (unsigned m = 0; m < MEASURES; m++) {
            held &= row_print(phases[p], measures[m], "mean", small[p].mean[m], large[p].mean[m]);
            held &= row_print(phases[p], measures[m], "busiest", small[p].busiest[m],
                              large[p].busiest[m]);
        }
    }
    printf("%s: the limit is %.2f\n", held ? "passed" : "VIOLATED", RATIO_PERCENT_MAX / 100.0);
    return held ? RUNNER_HELD : RUNNER_VIOLATED;
}
