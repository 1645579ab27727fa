/* tests/raft/grid_cut_test.c -- a cut (raft/wire/cut.h) never has an effect without its cause.
 *
 * Each chain of writes appends the numbers 1, 2, 3, ... to random partitions, and submits a number
 * only after the previous one was acknowledged. An operator takes cuts and fetches their rows, as a
 * continuous backup does. After each cut, the backup must have exactly the numbers 1 to N of every
 * chain, including all that were acknowledged before the cut began. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/run_stream.h"
#include "log/stream/row.h"
#include "raft/client/client_cut.h"

enum { MS_US = 1000, NODES = 3, CHAINS = 3, NUMBERS_MAX = 20000, OPERATORS = 2 };

static char streams[GRID_PARTS][8]; /* One in each partition. */

static struct chain {
    struct client_txn request;
    struct env_timer pause;
    unsigned pause_ms_max;
    const part_t *script; /* If not NULL, the chain has two writes, to these partitions. */
    uint32_t acknowledged;
    uint64_t sent_us, slowest_us;
} chains[CHAINS];

struct contents {
    bool has[CHAINS][NUMBERS_MAX];
};

static struct backup {
    struct sim_node *sim;
    struct client *client;
    struct client_cut cut;
    struct cut_part parts[GRID_PARTS];
    struct client_rows rows;
    struct contents contents;
    bool idle;
    int err;
} backups[OPERATORS];

static uint64_t random_below(uint64_t limit)
{
    return world_random(grid.world) % limit;
}

/* ---- chains of writes ---- */

static void chain_written(struct client_txn *request, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    struct chain *chain = CONTAINER_OF(request, struct chain, request);
    uint64_t took_us = world_now_us(grid.world) - chain->sent_us;
    (void)after_ms;
    if (err == ERR_CANCELED) return;
    /* After an error, the number is sent again, and its first copy can be committed later. */
    if (err == 0 && outcome->status == 0) chain->acknowledged++;
    if (took_us > chain->slowest_us) chain->slowest_us = took_us;
    if (chain->acknowledged < (chain->script != NULL ? 2 : NUMBERS_MAX - 2))
        env_timer_start(grid.env, &chain->pause, random_below(chain->pause_ms_max));
}

static void chain_write(struct env_timer *timer)
{
    struct chain *chain = CONTAINER_OF(timer, struct chain, pause);
    uint8_t payload[400] = {(uint8_t)(chain - chains)};
    put_u32(payload + 1, chain->acknowledged + 1);
    struct txn_record record = {.kind = 1, .payload = {payload, sizeof(payload)}};
    uint64_t part =
        chain->script != NULL ? chain->script[chain->acknowledged] : random_below(GRID_PARTS);
    struct txn txn = {.stream = slice_str(streams[part]), .records = &record, .records_count = 1};
    chain->request = (struct client_txn){.txn = &txn, .deadline_ms = 1000, .done = chain_written};
    chain->sent_us = world_now_us(grid.world);
    client_txn(grid.client, &chain->request);
}

static void chains_start(unsigned count, unsigned pause_ms_max)
{
    for (unsigned i = 0; i < count; i++) {
        chains[i] = (struct chain){.pause_ms_max = pause_ms_max};
        env_timer_init(&chains[i].pause, chain_write);
        chain_write(&chains[i].pause);
    }
}

/* ---- the operator ---- */

static bool is_set(void *flag)
{
    return *(bool *)flag;
}

static int backup_wait(struct backup *backup)
{
    cr_assert(world_run_until(grid.world, is_set, &backup->idle, 30 * SECOND_US));
    return backup->err;
}

static void backup_done(struct backup *backup, int err)
{
    backup->idle = true;
    backup->err = err;
}

static void cut_done(struct client_cut *cut, int err)
{
    backup_done(CONTAINER_OF(cut, struct backup, cut), err);
}

static void rows_done(struct client_rows *rows, int err)
{
    backup_done(CONTAINER_OF(rows, struct backup, rows), err);
}

static void cut_begin(struct backup *backup)
{
    backup->idle = false;
    backup->cut = (struct client_cut){.parts = backup->parts, .done = cut_done};
    client_cut(backup->client, &backup->cut);
}

static int cut_take(struct backup *backup)
{
    cut_begin(backup);
    return backup_wait(backup);
}

static int rows_ask(struct backup *backup, void (*ask)(struct client *, struct client_rows *))
{
    backup->idle = false;
    ask(backup->client, &backup->rows);
    return backup_wait(backup);
}

static void row_note(void *arg, const struct row *row)
{
    struct contents *contents = arg;
    struct slice stream, rest;
    enum row_class class;
    struct record_view record;
    cr_assert(row_key_split(row->key, &stream, &class, &rest));
    if (class != ROW_RECORD || !slice_begins(stream, slice_str("cut"))) return;
    cr_assert(record_row_get(row_key_seq(row->key), row->value, &record));
    const uint8_t *payload = record.payload.data;
    contents->has[payload[0]][get_u32(payload + 1)] = true;
}

static int pin_fetch(struct backup *backup, part_t part, struct contents *contents)
{
    const struct cut_part *pin = &backup->parts[part];
    struct client_rows *rows = &backup->rows;
    int err;
    *rows = (struct client_rows){.node = pin->node,
                                 .pinned = true,
                                 .part = part,
                                 .from = pin->from,
                                 .deadline_ms = 1000,
                                 .done = rows_done};
    while ((err = rows_ask(backup, client_rows_open)) == ERR_BUSY)
        world_run_for(grid.world, MS_US);
    struct run_stream run = {.bytes = rows->run_bytes, .each = row_note, .arg = contents};
    while (err == 0 && rows->offset < rows->run_bytes) {
        err = rows_ask(backup, client_rows_read);
        if (err == 0) cr_assert_eq(run_stream_put(&run, buf_bytes(&rows->answer)), 0);
        rows->offset += rows->answer.len;
    }
    run_stream_free(&run);
    buf_free(&rows->answer);
    return err;
}

/* Add the cut to the backup, unless a pin is lost. */
static int cut_fetch(struct backup *backup)
{
    static struct contents contents;
    contents = backup->contents;
    for (part_t i = 0; i < GRID_PARTS; i++) {
        const struct cut_part *pin = &backup->parts[i];
        cr_assert_geq(pin->index, pin->from, "the cut lacks entries that an earlier one had");
        int err = pin->index > pin->from ? pin_fetch(backup, i, &contents) : 0;
        if (err != 0) return err;
    }
    backup->contents = contents;
    for (part_t i = 0; i < GRID_PARTS; i++)
        backup->parts[i].from = backup->parts[i].index;
    return 0;
}

/* Take a cut, fetch it and check it. Returns whether there was one. */
static bool back_up(struct backup *backup)
{
    uint32_t acknowledged[CHAINS];
    for (unsigned i = 0; i < CHAINS; i++)
        acknowledged[i] = chains[i].acknowledged;
    if (cut_take(backup) != 0 || cut_fetch(backup) != 0) return false;
    for (unsigned i = 0; i < CHAINS; i++) {
        const bool *has = backup->contents.has[i];
        for (uint32_t n = 1; n <= chains[i].acknowledged; n++) {
            if (has[n]) continue;
            cr_assert_gt(n, acknowledged[i], "the backup lacks the acknowledged write %u", n);
            cr_assert_not(has[n + 1], "the backup has write %u without its cause", n + 1);
        }
    }
    return true;
}

static bool knows_leaders(void *client)
{
    return client_leaders_known(client) == GRID_PARTS;
}

static bool is_balanced(void *arg)
{
    return grid_balanced(arg);
}

static void set_up(uint64_t seed, size_t memory_bytes)
{
    struct env_address addresses[NODES];
    grid_set_up(&grid, seed, NODES, memory_bytes);
    cr_assert(world_run_until(grid.world, is_balanced, &grid, 60 * SECOND_US));
    for (unsigned i = 0; i < 100; i++) {
        char name[sizeof(streams[0])];
        snprintf(name, sizeof(name), "cut%u", i);
        memcpy(streams[partition_of(slice_str(name), GRID_PARTS)], name, sizeof(name));
    }
    for (unsigned i = 0; i < NODES; i++)
        addresses[i] = grid_address(&grid.nodes[i], GRID_CLIENT_PORT);
    for (struct backup *backup = backups; backup < backups + OPERATORS; backup++) {
        memset(backup, 0, sizeof(*backup));
        backup->sim = sim_node_create(grid.world, backup == backups ? "op1" : "op2", NULL, NULL);
        backup->idle = true;
        cr_assert_eq(client_create(sim_node_env(backup->sim),
                                   &(struct client_config){addresses, NODES}, &backup->client),
                     0);
        cr_assert(world_run_until(grid.world, knows_leaders, backup->client, 10 * SECOND_US));
    }
}

static void set_flag(void *flag)
{
    *(bool *)flag = true;
}

static void tear_down(void)
{
    for (struct backup *backup = backups; backup < backups + OPERATORS; backup++) {
        bool closed = false;
        client_destroy(backup->client, set_flag, &closed);
        backup->client = NULL;
        cr_assert(world_run_until(grid.world, is_set, &closed, 30 * SECOND_US));
    }
    grid_tear_down(&grid);
}

TestSuite(grid_cut, .timeout = 120);

/* ---- under faults ---- */

static void link_delay(struct sim_node *from, struct sim_node *to, uint64_t delay_us)
{
    struct net_link link = net_link(from, to);
    link.delay_us = delay_us;
    net_link_set(from, to, link);
}

/* Inject one fault, which usually hits the middle of a cut. The second operator's cuts end the
 * first one's holds early. */
static void fault_inject(void *arg)
{
    if (backups[0].client == NULL) return; /* The run has ended. */
    unsigned node = (unsigned)random_below(NODES);
    struct sim_node *sim = grid.nodes[node].sim;
    uint64_t dice = random_below(100);
    struct part *part = grid_part(&grid, node, (part_t)random_below(GRID_PARTS));
    if (dice < 6) net_heal(grid.world);
    if (dice < 6 && !sim_node_up(sim)) grid_start(&grid, node);
    if (dice == 6 && node == 0) grid_crash(&grid, node, SIM_KILL);
    if (dice == 7 && node == 1) net_isolate(sim);
    if (dice == 8 && sim_node_up(sim)) sim_node_pause(sim, random_below(600 * MS_US));
    if (dice == 9) sim_node_pause(backups[0].sim, random_below(300 * MS_US));
    if (dice >= 10 && dice < 13 && part != NULL) (void)part_hand_over(part);
    if (dice >= 13 && dice < 30) link_delay(backups[0].sim, sim, random_below(2) * 30 * MS_US + 50);
    if (dice >= 30 && backups[1].idle) cut_begin(&backups[1]);
    world_at(grid.world, random_below(60 * MS_US), fault_inject, arg);
}

static void run_with_faults(uint64_t seed)
{
    unsigned cuts_count = 0, failed_count = 0;
    set_up(seed, MEMORY);
    chains_start(seed % 2 == 0 ? CHAINS : 1, seed % 2 == 0 ? 4 : 40);
    fault_inject(NULL);
    while (cuts_count < 60 || failed_count < 10 || chains[0].acknowledged < 100) {
        *(back_up(&backups[0]) ? &cuts_count : &failed_count) += 1;
        cr_assert_lt(failed_count, 5000, "cuts do not succeed");
        world_run_for(grid.world, random_below(20 * MS_US));
    }
}

Test(grid_cut, no_effect_is_backed_up_without_its_cause)
{
    const char *text = getenv("PARLEY_SEED");
    uint64_t first = text != NULL ? strtoull(text, NULL, 10) : 1;
    for (uint64_t seed = first; seed < first + 2; seed++) {
        run_with_faults(seed);
        tear_down();
        memset(chains, 0, sizeof(chains));
    }
}

/* ---- scripted cases ---- */

static bool has_acknowledged(void *count)
{
    return chains[0].acknowledged >= *(uint32_t *)count;
}

static void await_writes(uint32_t count)
{
    count += chains[0].acknowledged;
    cr_assert(world_run_until(grid.world, has_acknowledged, &count, 60 * SECOND_US));
}

static struct store_stats stats_sum(void)
{
    struct store_stats sum = {0}, stats;
    for (unsigned i = 0; i < NODES * GRID_PARTS; i++) {
        store_stats(part_store(grid_part(&grid, i % NODES, (part_t)(i / NODES))), &stats);
        sum.checkpoints_count += stats.checkpoints_count;
        sum.frozen_bytes += stats.frozen_bytes;
    }
    return sum;
}

Test(grid_cut, cuts_under_load_succeed_without_checkpoints_or_long_delays)
{
    set_up(1, 256 * MEMORY);
    chains_start(CHAINS, 1);
    await_writes(10);
    struct store_stats before = stats_sum();
    chains[0].slowest_us = 0;
    for (unsigned i = 0; i < 20; i++) {
        await_writes(10);
        cr_assert(back_up(&backups[0]));
    }
    cr_expect_eq(stats_sum().checkpoints_count, before.checkpoints_count);
    cr_expect_eq(stats_sum().frozen_bytes, before.frozen_bytes);
    cr_expect_lt(chains[0].slowest_us, 50 * MS_US, "a hold lasted until its deadline");
    tear_down();
}

static bool is_holding(void *backup)
{
    return ((struct backup *)backup)->cut.time_ms != 0;
}

Test(grid_cut, writes_continue_if_the_operator_vanishes_during_the_hold)
{
    struct backup *backup = &backups[0];
    set_up(1, 64 * MEMORY);
    chains_start(1, 1);
    await_writes(10);
    cut_begin(backup);
    cr_assert(world_run_until(grid.world, is_holding, backup, SECOND_US));
    for (unsigned i = 0; i < NODES; i++)
        net_cut(grid.nodes[i].sim, backup->sim);
    chains[0].slowest_us = 0;
    await_writes(20);
    cr_expect_gt(chains[0].slowest_us, 80 * MS_US, "the leaders did not hold");
    cr_expect_lt(chains[0].slowest_us, 150 * MS_US);
    cr_expect_neq(backup_wait(backup), 0);
    tear_down();
}

static void write_past_the_hold(void *script)
{
    part_resume(grid_part(&grid, leader_of(0), 0));
    chains[0] = (struct chain){.pause_ms_max = 1, .script = script};
    env_timer_init(&chains[0].pause, chain_write);
    chain_write(&chains[0].pause);
}

/* The HOLD takes 80 ms to reach one leader. Meanwhile, the hold of partition 0 ends, and a write
 * there causes another one at that leader. */
Test(grid_cut, a_hold_that_ends_early_yields_no_cut)
{
    part_t script[] = {0, 1};
    set_up(1, 64 * MEMORY);
    cr_assert_neq(leader_of(0), leader_of(1));
    cr_assert(back_up(&backups[0]));
    link_delay(backups[0].sim, grid.nodes[leader_of(1)].sim, 80 * MS_US);
    world_at(grid.world, 90 * MS_US, write_past_the_hold, script);
    cr_expect_not(back_up(&backups[0]));
    cr_expect_eq(chains[0].acknowledged, 2);
    cr_expect(back_up(&backups[0]));
    tear_down();
}

static bool first_leads_all(void *arg)
{
    struct node_view first;
    unsigned count = 0;
    (void)arg;
    node_view(grid.nodes[0].node, &first);
    for (part_t i = 0; i < GRID_PARTS; i++) {
        int leader = grid_leader(&grid, i);
        if (leader > 0)
            (void)part_hand_to(grid_part(&grid, (unsigned)leader, i), first.raft_id, 0, 0);
        count += leader == 0;
    }
    return count == GRID_PARTS;
}

/* The first node and the operator are cut off from the others. The node's clock almost stands
 * still, so it believes that it leads while its successors acknowledge writes. */
Test(grid_cut, a_deposed_leader_yields_no_cut)
{
    struct backup *backup = &backups[0];
    set_up(1, 64 * MEMORY);
    struct sim_node *deposed = grid.nodes[0].sim;
    cr_assert(world_run_until(grid.world, first_leads_all, NULL, 10 * SECOND_US));
    world_run_for(grid.world, 10 * MS_US);
    cr_assert(back_up(backup));
    sim_node_drift(deposed, -990000);
    for (unsigned i = 1; i < NODES; i++) {
        net_cut(grid.nodes[i].sim, deposed);
        net_cut(deposed, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, backup->sim);
    }
    net_cut(grid.client_sim, deposed);
    chains_start(1, 1);
    await_writes(1);
    cr_assert(part_leads(grid_part(&grid, 0, 0)));
    cr_expect_not(back_up(backup));
    tear_down();
}

Test(grid_cut, pins_expire)
{
    set_up(1, 64 * MEMORY);
    cr_assert_eq(cut_take(&backups[0]), 0);
    world_run_for(grid.world, (CUT_PIN_MS - 1000) * MS_US);
    cr_expect_eq(pin_fetch(&backups[0], 0, &backups[0].contents), 0);
    world_run_for(grid.world, 2 * SECOND_US);
    cr_expect_eq(pin_fetch(&backups[0], 1, &backups[0].contents), ERR_NOT_FOUND);
    tear_down();
}

static void large_written(struct client_txn *request, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    (void)outcome;
    (void)after_ms;
    cr_assert_eq(err, 0);
    request->done = NULL;
}

static bool is_written(void *request)
{
    return ((struct client_txn *)request)->done == NULL;
}

/* Append to partition 0. The checker takes the records for write 0 of the first chain. */
static void write_kib(unsigned kib)
{
    static const uint8_t payload[1024];
    struct txn_record records[256];
    for (unsigned i = 0; i < kib; i++)
        records[i] = (struct txn_record){.kind = 1, .payload = {payload, sizeof(payload)}};
    struct txn txn = {.stream = slice_str(streams[0]), .records = records, .records_count = kib};
    struct client_txn request = {.txn = &txn, .done = large_written};
    client_txn(grid.client, &request);
    cr_assert(world_run_until(grid.world, is_written, &request, 20 * SECOND_US));
}

Test(grid_cut, a_pin_that_retains_too_much_memory_is_released)
{
    struct backup *backup = &backups[0];
    set_up(1, MEMORY);
    write_kib(200);
    cr_assert_eq(cut_take(backup), 0);
    write_kib(1);
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(pin_fetch(backup, 0, &backup->contents), ERR_NOT_FOUND);
    cr_expect_eq(pin_fetch(backup, 1, &backup->contents), 0);
    tear_down();
}

static uint64_t compactions_count(void)
{
    struct store_stats stats;
    store_stats(part_store(grid_part(&grid, leader_of(0), 0)), &stats);
    return stats.compactions_count;
}

Test(grid_cut, a_full_disk_releases_pinned_runs_but_allows_new_cuts)
{
    set_up(1, MEMORY);
    write_kib(1);
    part_checkpoint(grid_part(&grid, leader_of(0), 0));
    world_run_for(grid.world, SECOND_US);
    cr_assert_eq(cut_take(&backups[0]), 0);
    cr_assert_eq(cut_take(&backups[1]), 0);
    while (compactions_count() == 0) {
        write_kib(1);
        part_checkpoint(grid_part(&grid, leader_of(0), 0));
        world_run_for(grid.world, 100 * MS_US);
    }
    cr_expect_eq(pin_fetch(&backups[0], 0, &backups[0].contents), 0);
    for (unsigned i = 0; i < NODES; i++)
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), 1);
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(pin_fetch(&backups[1], 0, &backups[1].contents), ERR_NOT_FOUND);
    cr_expect(back_up(&backups[1]));
    tear_down();
}
