/* tests/raft/grid_test.c -- what three nodes promise when something particular happens to them.
 *
 * Method: whole nodes in a simulated world (jepsen/sim/grid.h); a writer that sends one record
 * after the other to one stream, until it is told to stop. */
#include "tests/raft/grid_rig.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/base/sha.h"
#include "raft/gate/gate_msg.h"

static void set_up(void)
{
    grid_set_up(&grid, 1, 3, MEMORY);
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid, .init = set_up, .fini = tear_down, .timeout = 120);

/* The leader dies: the same request goes on elsewhere, after one election. Did voters wait for
 * times from one range, votes would split with several of these seeds. */
Test(grid, a_leaders_death_costs_less_than_a_second)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        grid_tear_down(&grid);
        grid_set_up(&grid, seed, 3, MEMORY);
        writer_start("s", 400);
        world_run_for(grid.world, SECOND_US / 5);
        grid_crash(&grid, leader_of(part_of_writer()), SIM_KILL);
        writer_wait();
        cr_expect_eq(writer.errors_count, 0);
        cr_expect_gt(writer.slowest_us, 100000, "it did wait for an election");
        cr_expect_lt(writer.slowest_us, SECOND_US);
    }
}

static bool stopped;
static void on_stopped(void *arg)
{
    grid.nodes[*(unsigned *)arg].node = NULL;
    stopped = true;
}

static bool is_stopped(void *arg)
{
    (void)arg;
    return stopped;
}

/* A planned stop hands over first: no request fails, none waits for an election. */
Test(grid, a_planned_stop_fails_no_request_and_waits_for_no_election)
{
    writer_start("s", 600);
    world_run_for(grid.world, SECOND_US / 5);
    unsigned leader = leader_of(part_of_writer());
    node_stop(grid.nodes[leader].node, on_stopped, &leader);
    cr_assert(world_run_until(grid.world, is_stopped, NULL, 10 * SECOND_US));
    grid_crash(&grid, leader, SIM_KILL);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    cr_expect_lt(writer.slowest_us, 300000);
    grid_start(&grid, leader);
    settle();
}

Test(grid, a_follower_stops_at_once_while_entries_keep_coming)
{
    writer_start("s", 100000);
    world_run_for(grid.world, SECOND_US / 5);
    unsigned follower = (leader_of(part_of_writer()) + 1) % 3;
    node_stop(grid.nodes[follower].node, on_stopped, &follower);
    cr_assert(world_run_until(grid.world, is_stopped, NULL, SECOND_US / 2));
    grid_crash(&grid, follower, SIM_KILL);
    writer.until = writer.acked;
    writer_wait();
}

/* Power fails everywhere at once: what was acknowledged is there afterwards. */
Test(grid, all_nodes_lose_power_and_nothing_acknowledged)
{
    writer_start("s", 300);
    world_run_for(grid.world, SECOND_US / 2);
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    cr_assert_gt(writer.acked, 10);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    writer_wait(); /* Its checks are in writer_done. */
    settle();
}

/* A follower is down while so much is written that it will need a snapshot. Gives its number. */
static unsigned follower_left_behind(void)
{
    writer_start("s", 20);
    writer_wait();
    unsigned away = (leader_of(part_of_writer()) + 1) % 3;
    grid_crash(&grid, away, SIM_POWER);
    writer.until = 2500;
    writer_send();
    writer_wait();
    return away;
}

/* A node was away for so long that the others forgot the entries it lacks: it gets rows instead. */
Test(grid, a_node_that_was_away_gets_a_snapshot)
{
    unsigned away = follower_left_behind();
    grid_start(&grid, away);
    settle();
    struct part_stats stats;
    part_stats(grid_part(&grid, away, part_of_writer()), &stats);
    const struct store_facts *manifest =
        store_manifest(part_store(grid_part(&grid, away, part_of_writer())));
    cr_expect_gt(manifest->index, 20, "entries alone would have left the manifest where it was");
    cr_expect_gt(manifest->wal_from, 0, "a snapshot was installed");
}

/* The first work submitted on some node while armed is kept back: of its pool, or of a lane. */
static struct env_ops slow_ops;
static const struct env_ops *real_ops;
static bool armed, armed_lanes;
static struct env *held_env;
static struct env_work *held;
static unsigned deltas_count; /* Begun there since. */

static void slow_submit(struct env *env, struct env_lane *lane, struct env_work *work)
{
    if (!armed || (lane != NULL) != armed_lanes) {
        real_ops->work_submit(env, lane, work);
        return;
    }
    armed = false;
    held_env = env;
    held = work;
}

static int slow_open(struct env *env, const char *path, int flags, struct env_file **out)
{
    deltas_count += strstr(path, "/delta-") != NULL && (flags & ENV_CREATE) != 0;
    return real_ops->file_open(env, path, flags, out);
}

/* Keep back what the node submits to its pool, or to its lanes, next. */
static void hold_next(unsigned node, bool lanes)
{
    struct env *env = sim_node_env(grid.nodes[node].sim);
    real_ops = env->ops;
    slow_ops = *real_ops;
    slow_ops.work_submit = slow_submit;
    slow_ops.file_open = slow_open;
    env->ops = &slow_ops;
    armed = true;
    armed_lanes = lanes;
}

static bool work_held(void *arg)
{
    (void)arg;
    return held != NULL;
}

static unsigned others_ended;
static void other_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_expect(err == 0 && outcome->status == 0, "%s", err_text(err));
    others_ended++;
}

/* One record of another stream of the same partition. */
static void other_send(struct client_txn *req, uint64_t n)
{
    static struct txn_record record;
    static struct txn txn;
    static char name[16] = "t0";
    for (int i = 1; partition_of(slice_str(name), GRID_PARTS) != part_of_writer(); i++)
        snprintf(name, sizeof(name), "t%d", i);
    record = (struct txn_record){.payload = slice_str("x")};
    txn = (struct txn){.stream = slice_str(name),
                       .producer = slice_str("w/1"),
                       .n = n,
                       .records = &record,
                       .records_count = 1};
    *req = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = other_done};
    client_txn(grid.client, req);
}

/* An entry is committed, and its rows are read slowly; meanwhile its leader is cut off, and so far
 * behind at last that a snapshot takes the entry's place. Its request must not stay open there. */
Test(grid, a_snapshot_takes_the_place_of_an_entry_that_was_not_applied)
{
    static struct client_txn first, second;
    writer_start("s", 5);
    writer_wait();
    other_send(&first, 1);
    writer.until = 1200;
    writer_send();
    writer_wait();
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER); /* Rows of the other stream are in runs alone then. */
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    settle();
    unsigned old = leader_of(part_of_writer());
    hold_next(old, false);
    other_send(&second, 2);
    cr_assert(world_run_until(grid.world, work_held, NULL, 5 * SECOND_US));
    for (unsigned i = 0; i < 3; i++) {
        net_cut(grid.nodes[old].sim, grid.nodes[i].sim);
        net_cut(grid.nodes[i].sim, grid.nodes[old].sim);
    }
    writer.until = 4000;
    writer_send();
    writer_wait();
    net_heal(grid.world);
    world_run_for(grid.world, 5 * SECOND_US);
    real_ops->work_submit(held_env, NULL, held);
    settle();
    cr_expect_eq(others_ended, 2);
    const struct store_facts *manifest =
        store_manifest(part_store(grid_part(&grid, old, part_of_writer())));
    cr_expect_gt(manifest->wal_from, 0, "a snapshot was installed");
    writer.until = 4010;
    writer_send();
    writer_wait();
    settle();
}

static struct env_ops short_ops;
static int short_err;
static int no_file(struct env *env, const char *path, int flags, struct env_file **out)
{
    (void)env;
    (void)path;
    (void)flags;
    (void)out;
    return short_err;
}
/* Of a file that stayed open. */
static int no_read(struct env *env, struct env_file *file, void *out, size_t bytes, uint64_t offset,
                   size_t *got)
{
    (void)env;
    (void)file;
    (void)out;
    (void)bytes;
    (void)offset;
    (void)got;
    return short_err;
}

/* Rows are in runs alone, and no node can read any for a while: that damages nothing. What is sent
 * waits, and no replica stops. */
static void reads_fail(int err)
{
    short_err = err;
    static struct client_txn first, second;
    writer_start("s", 5);
    writer_wait();
    other_send(&first, 1);
    writer.until = 1200;
    writer_send();
    writer_wait();
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_POWER);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i);
    settle();

    real_ops = grid.env->ops;
    short_ops = *real_ops;
    short_ops.file_open = no_file;
    short_ops.file_read = no_read;
    for (unsigned i = 0; i < 3; i++)
        sim_node_env(grid.nodes[i].sim)->ops = &short_ops;
    other_send(&second, 2);
    writer.until = 1300;
    writer_send();
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect_eq(others_ended, 1);
    cr_expect_lt(writer.acked, 1300, "entries are applied in order");
    struct part_stats told;
    part_stats(grid_part(&grid, 0, part_of_writer()), &told);
    cr_expect_eq(told.fetch_err, err);
    for (unsigned i = 0; i < 3; i++)
        sim_node_env(grid.nodes[i].sim)->ops = real_ops;
    writer_wait();
    settle();
    cr_expect_eq(others_ended, 2);
    for (unsigned i = 0; i < 3; i++) {
        struct part_stats stats;
        part_stats(grid_part(&grid, i, part_of_writer()), &stats);
        cr_expect_eq(stats.stopped, 0);
        cr_expect_eq(stats.fetch_err, 0);
    }
}

Test(grid, too_many_open_files_delay_what_needs_them)
{
    reads_fail(ERR_FILES);
}

Test(grid, a_disk_that_fails_for_a_while_stops_no_replica)
{
    reads_fail(ERR_IO);
}

static bool is_installing(void *arg)
{
    struct part *part = grid_part(&grid, *(unsigned *)arg, part_of_writer());
    return part != NULL && gate_installing(part_gate(part));
}

/* One that was away comes back and begins to fetch what the log of the others has no more. */
static unsigned fetch_begins(void)
{
    unsigned away = follower_left_behind();
    grid_start(&grid, away);
    cr_assert(world_run_until(grid.world, is_installing, &away, 10 * SECOND_US));
    return away;
}

static index_t last_of(unsigned node)
{
    struct part_stats stats;
    cr_assert_not_null(grid.nodes[node].node, "%s", grid.nodes[node].why);
    part_stats(grid_part(&grid, node, part_of_writer()), &stats);
    return stats.last;
}

/* A snapshot makes void what the log holds of its partition in batches up to then. A node dies
 * before they are on its disk, and numbers what it writes next as they were: that is not void. */
Test(grid, a_snapshot_makes_nothing_void_that_comes_after_it)
{
    unsigned away = fetch_begins();

    struct node_view view;
    node_view(grid.nodes[away].node, &view);
    hold_next(away, true);
    struct wal_record vote = {.kind = WAL_VOTE, .part = 0, .term = 1};
    batch_t first = wal_next(view.wal);
    for (unsigned i = 0; i < 100; i++) {
        (void)wal_append(view.wal, &vote);
        (void)wal_next(view.wal); /* A batch of its own. */
    }
    world_run_for(grid.world, 5 * SECOND_US);
    cr_assert_not_null(held);
    cr_assert_lt(wal_durable(view.wal), first, "the log is held, and nothing else");
    disk_cut_before(sim_node_disk(grid.nodes[away].sim), 1);
    held->work(held); /* Too late. */
    held_env->ops = real_ops;
    grid_crash(&grid, away, SIM_KILL);

    grid_start(&grid, away);
    settle();
    writer.until = 2520;
    writer_send();
    writer_wait();
    settle();
    index_t last = last_of(away);
    grid_crash(&grid, away, SIM_KILL);
    net_isolate(grid.nodes[away].sim);
    grid_start(&grid, away);
    world_run_for(grid.world, SECOND_US / 10);
    cr_expect_eq(last_of(away), last);
    net_heal(grid.world);
    settle();
}

static void checkpoints_write(void)
{
    for (unsigned i = 0; i < 3; i++)
        part_checkpoint(grid_part(&grid, i, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
}

/* Damage in old rows: the next entry needs them, and waits until they came from a peer. */
Test(grid, a_replica_with_damaged_rows_gets_them_anew_and_goes_on)
{
    char path[64];
    writer_start("s", 20);
    writer_wait();
    checkpoints_write();
    writer.until = 40;
    writer_send();
    writer_wait();
    checkpoints_write();
    unsigned hurt = leader_of(part_of_writer());
    grid_crash(&grid, hurt, SIM_KILL);
    snprintf(path, sizeof(path), "/data/part-%03u/0000000000000001.run",
             (unsigned)part_of_writer());
    cr_assert_eq(disk_flip(sim_node_disk(grid.nodes[hurt].sim), path, 60, 1), 0);
    grid_start(&grid, hurt);
    world_run_for(grid.world, 2 * SECOND_US);
    writer.until = 60;
    writer_send();
    writer_wait();
    world_run_for(grid.world, 25 * SECOND_US);
    struct store_stats store;
    store_stats(part_store(grid_part(&grid, hurt, part_of_writer())), &store);
    cr_expect_gt(store.damage_count, 0, "it was met");
    cr_expect_eq(store.damaged_runs_count, 0);
    struct part_stats stats;
    part_stats(grid_part(&grid, hurt, part_of_writer()), &stats);
    cr_expect_eq(stats.stopped, 0);
    settle();
}

static bool is_repaired(void *arg)
{
    struct store_stats stats;
    store_stats(part_store(grid_part(&grid, *(unsigned *)arg, part_of_writer())), &stats);
    return stats.damage_count > 0 && stats.damaged_runs_count == 0;
}

Test(grid, damage_that_nobody_met_is_found_and_repaired)
{
    char path[64];
    writer_start("s", 20);
    writer_wait();
    settle();
    checkpoints_write();
    unsigned hurt = (leader_of(part_of_writer()) + 1) % 3;
    snprintf(path, sizeof(path), "/data/part-%03u/0000000000000001.run",
             (unsigned)part_of_writer());
    cr_assert_eq(disk_flip(sim_node_disk(grid.nodes[hurt].sim), path, 60, 1), 0);
    cr_expect(world_run_until(grid.world, is_repaired, &hurt, 180 * SECOND_US));
    settle();
}

static unsigned unnamed_count;
static int no_name(struct env *env, const char *dir, const char *from, const char *to)
{
    (void)env;
    (void)dir;
    (void)from;
    (void)to;
    unnamed_count++;
    return short_err;
}

/* The rows of a snapshot are there, libraft counts on them, and their manifest cannot be written
 * while env has short_ops. Whose they are. */
static unsigned manifest_fails(int err)
{
    unsigned away = follower_left_behind();
    grid_start(&grid, away);
    struct env *env = sim_node_env(grid.nodes[away].sim);
    real_ops = env->ops;
    short_ops = *real_ops;
    short_ops.replace = no_name;
    short_err = err;
    env->ops = &short_ops;
    world_run_for(grid.world, 8 * SECOND_US);
    cr_expect_gt(unnamed_count, 2);
    cr_expect(is_installing(&away));
    env->ops = real_ops;
    return away;
}

Test(grid, too_many_open_files_delay_a_snapshot)
{
    (void)manifest_fails(ERR_FILES);
    settle();
}

Test(grid, a_disk_that_fills_up_delays_a_snapshot)
{
    (void)manifest_fails(ERR_NO_SPACE);
    settle();
}

static void manifest_written(void *arg, int err)
{
    *(int *)arg = err;
}

/* A repair of old rows writes the manifest when it is ready. Here a checkpoint stands for it. */
Test(grid, a_snapshot_waits_for_who_writes_the_manifest)
{
    int written = 1;
    unsigned away = manifest_fails(ERR_NO_SPACE);
    hold_next(away, false);
    struct store *store = part_store(grid_part(&grid, away, part_of_writer()));
    cr_assert_eq(store_checkpoint(store, manifest_written, &written), 0);
    world_run_for(grid.world, 3 * SECOND_US);
    cr_expect_eq(written, 1);
    cr_expect(is_installing(&away));
    real_ops->work_submit(held_env, NULL, held);
    settle();
    cr_expect_eq(written, 0);
}

static bool is_installed(void *arg)
{
    return store_manifest(part_store(grid_part(&grid, *(unsigned *)arg, part_of_writer())))
               ->wal_from > 0;
}

/* A machine that is gone says nothing; what is sent to it first when it is back must not go to the
 * process that was there before. */
Test(grid, a_snapshots_rows_come_at_once_after_a_power_cut)
{
    unsigned away = fetch_begins();
    cr_expect(world_run_until(grid.world, is_installed, &away, SECOND_US / 2));
    settle();
}

static bool keep_nothing(void *arg, uint64_t n)
{
    (void)arg;
    (void)n;
    return false;
}

/* Behind the entry of a snapshot the log has others, which nobody else knows. The power fails after
 * the manifest that makes them void and before the log says so too: they must not keep its files
 * until the partition comes that far. */
Test(grid, what_a_snapshot_made_void_keeps_no_file)
{
    unsigned away = fetch_begins();

    struct node_view view;
    node_view(grid.nodes[away].node, &view);
    struct wal_record alone = {.kind = WAL_ENTRY,
                               .part = part_of_writer(),
                               .index = 1000000,
                               .term = 1,
                               .type = GATE_BARRIER};
    (void)wal_append(view.wal, &alone);
    cr_assert(world_run_until(grid.world, is_installed, &away, 10 * SECOND_US));
    disk_keep(sim_node_disk(grid.nodes[away].sim), keep_nothing, NULL);
    grid_crash(&grid, away, SIM_POWER);
    disk_keep(sim_node_disk(grid.nodes[away].sim), NULL, NULL);

    grid_start(&grid, away);
    settle();
    part_t pin;
    node_view(grid.nodes[away].node, &view);
    for (unsigned i = 0; i < 10 && wal_oldest_pin(view.wal, &pin); i++) {
        part_checkpoint(view.parts[pin]);
        world_run_for(grid.world, SECOND_US);
    }
    cr_expect_not(wal_oldest_pin(view.wal, &pin));
}

static unsigned candidate;
static bool vote_is_awaited(void *arg)
{
    const term_t *lost = arg;
    for (unsigned i = 0; i < 3; i++) {
        struct part *part = grid.nodes[i].node == NULL ? NULL : grid_part(&grid, i, 0);
        if (part == NULL || part_role(part) != PART_CANDIDATE || part_term(part) == *lost) continue;
        candidate = i;
        return gate_settled(part_gate(part));
    }
    return false;
}

/* One message from node `from` to the candidate, at this very moment. */
static void candidate_hears(unsigned from, const struct raft_message *message)
{
    struct buf bytes = {0};
    struct gate_envelope envelope = {.from = 257 + from, .to = 257 + candidate};
    gate_msg_encode(&bytes, &envelope, message);
    part_receive(grid_part(&grid, candidate, 0), buf_bytes(&bytes), true);
    buf_free(&bytes);
}

static int stranded_err;
static void stranded_done(struct part_txn *req, int err, const struct outcome *outcome,
                          uint32_t after_ms)
{
    (void)req;
    (void)outcome;
    (void)after_ms;
    stranded_err = err;
}

/* A node is elected, takes a transaction and hears of a later leader, all in one turn. It must not
 * keep the transaction until it leads again. */
Test(grid, a_leadership_of_less_than_a_turn_keeps_no_request)
{
    static struct part_txn req = {.done = stranded_done};
    struct buf bytes = {0};
    struct txn_record record = {.payload = slice_str("x")};
    struct txn txn = {.stream = slice_str("sys/x"), .records = &record, .records_count = 1};
    cr_assert_eq(txn_encode(&txn, &bytes), 0);
    unsigned old = leader_of(0);
    term_t term = part_term(grid_part(&grid, old, 0));
    grid_crash(&grid, old, SIM_KILL);
    cr_assert(world_run_until(grid.world, vote_is_awaited, &term, 5 * SECOND_US));

    struct part *part = grid_part(&grid, candidate, 0);
    term = part_term(part);
    unsigned other = 3 - old - candidate;
    struct raft_message vote = {
        .type = RAFT_IO_REQUEST_VOTE_RESULT,
        .request_vote_result = {
            .term = term, .vote_granted = true, .pre_vote = raft_tribool_false}};
    struct raft_message heartbeat = {.type = RAFT_IO_APPEND_ENTRIES,
                                     .append_entries = {.term = term + 1}};
    candidate_hears(other, &vote);
    cr_assert_eq(part_role(part), PART_LEADER);
    req.txn = buf_bytes(&bytes);
    part_txn(part, &req);
    candidate_hears(other, &heartbeat);
    cr_assert_eq(part_role(part), PART_FOLLOWER);
    world_run_for(grid.world, SECOND_US / 10);
    cr_expect_eq(stranded_err, ERR_NOT_LEADER);
    buf_free(&bytes);
}

/* A node that was cut off needs a snapshot, which waits for a checkpoint under way: held. */
static unsigned wait_for_checkpoint(void)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    unsigned away = (leader_of(part_of_writer()) + 1) % 3;
    net_isolate(grid.nodes[away].sim);
    writer.until = 2500;
    writer_send();
    writer_wait();
    hold_next(away, false);
    part_checkpoint(grid_part(&grid, away, part_of_writer()));
    cr_assert_not_null(held);
    net_heal(grid.world);
    cr_assert(world_run_until(grid.world, is_installing, &away, 10 * SECOND_US));
    return away;
}

static bool found_no_room(void *arg)
{
    struct part_stats stats;
    part_stats(grid_part(&grid, *(unsigned *)arg, part_of_writer()), &stats);
    return stats.checkpoint_err == ERR_NO_SPACE;
}

/* The checkpoint finds no room, and there is some right after it. No other one is due then that
 * could tell so: the snapshot does. */
Test(grid, a_snapshot_ends_what_a_failed_checkpoint_said)
{
    unsigned away = wait_for_checkpoint();
    struct disk *disk = sim_node_disk(grid.nodes[away].sim);
    disk_set_capacity(disk, 1);
    real_ops->work_submit(held_env, NULL, held);
    cr_assert(world_run_until(grid.world, found_no_room, &away, SECOND_US));
    disk_set_capacity(disk, UINT64_MAX);
    settle();
    world_run_for(grid.world, 5 * SECOND_US);
    struct node_view view;
    node_view(grid.nodes[away].node, &view);
    cr_expect_not(view.low);
}

static unsigned fetches_ended;
static void fetch_heard(void *arg, const struct grid_node *node, struct slice line)
{
    (void)arg;
    (void)node;
    fetches_ended += memmem(line.data, line.len, "transfer aborted", 16) != NULL;
}

static void links_slow(uint64_t delay_us)
{
    for (unsigned i = 0; i < 9; i++)
        net_link_set(grid.nodes[i / 3].sim, grid.nodes[i % 3].sim,
                     (struct net_link){.delay_us = delay_us});
}

/* A node comes back and needs a snapshot, over slow links; to gather its rows takes so long, and
 * the first answer may be lost. */
static void seed_slowly(uint64_t gather_us, bool lost)
{
    unsigned away = follower_left_behind();
    world_run_for(grid.world, SECOND_US); /* No checkpoint is due any more. */
    grid.heard = fetch_heard;
    links_slow(SECOND_US / 10);
    unsigned from = leader_of(part_of_writer());
    hold_next(from, false);
    grid_start(&grid, away);
    cr_assert(world_run_until(grid.world, work_held, NULL, 10 * SECOND_US));
    world_run_for(grid.world, gather_us);
    if (lost)
        net_link_set(grid.nodes[from].sim, grid.nodes[away].sim,
                     (struct net_link){.loss_ppm = 1000000});
    real_ops->work_submit(held_env, NULL, held);
    world_run_for(grid.world, SECOND_US / 20);
    links_slow(SECOND_US / 10);
    settle();
    cr_expect_eq(fetches_ended, 0);
    cr_expect_eq(deltas_count, 1, "they were gathered once");
}

/* Longer than one waits for an answer, and than what nobody asks for is kept. */
Test(grid, a_snapshot_takes_its_time)
{
    seed_slowly(40 * SECOND_US, false);
}

Test(grid, a_snapshot_is_made_once)
{
    seed_slowly(0, true);
}

/* One text to many streams of the writer's partition, then a checkpoint: it packs well. */
static void broadcast(void)
{
    static uint8_t text[8192];
    char stream[16];
    for (size_t i = 0; i < sizeof(text); i++)
        text[i] = (uint8_t)env_random(grid.env);
    others_ended = 0;
    for (unsigned i = 0, sent = 0; sent < 16; i++) {
        snprintf(stream, sizeof(stream), "to-%u", i);
        if (partition_of(slice_str(stream), GRID_PARTS) != part_of_writer()) continue;
        struct txn_record record = {.payload = {text, sizeof(text)}};
        struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
        struct client_txn req = {.txn = &txn, .done = other_done};
        client_txn(grid.client, &req);
        world_run_for(grid.world, SECOND_US / 10);
        cr_assert_eq(others_ended, ++sent);
    }
    checkpoints_write();
}

static bool is_replaced(void *arg)
{
    return grid_replaced(&grid, *(unsigned *)arg);
}

static uint64_t runs_bytes_of(unsigned node)
{
    struct store_stats stats;
    store_stats(part_store(grid_part(&grid, node, part_of_writer())), &stats);
    return stats.runs_bytes;
}

/* In a whole copy the texts alternate, and pack half as well. */
Test(grid, a_copy_may_be_larger_than_the_runs_that_it_is_made_of)
{
    writer_start("s", 2500); /* The log does not reach back to the beginning. */
    memset(writer.payload, 'x', sizeof(writer.payload));
    writer_wait();
    for (unsigned i = 0; i < 4; i++) /* Not all of their runs are merged. */
        broadcast();
    unsigned from = leader_of(part_of_writer()), lost = (from + 1) % 3;
    uint64_t runs_bytes = runs_bytes_of(from);
    grid_replace(&grid, lost);
    cr_assert(world_run_until(grid.world, is_replaced, &lost, 60 * SECOND_US));
    cr_expect_gt(runs_bytes_of(lost), runs_bytes);
    settle();
}

static void delta_count(void *arg, const char *name)
{
    *(unsigned *)arg += strncmp(name, "delta-", 6) == 0;
}

static bool lends(void *arg)
{
    const struct grid_node *node = arg;
    char dir[64];
    unsigned count = 0;
    snprintf(dir, sizeof(dir), "/data/part-%03u", (unsigned)part_of_writer());
    cr_assert_eq(env_dir_list(sim_node_env(node->sim), dir, delta_count, &count), 0);
    return count > 0;
}

/* A node comes back and needs a snapshot. Its leader hands over while the rows are gathered, or
 * while the first of them are read. */
static void seed_twice(bool gathered)
{
    unsigned away = follower_left_behind();
    unsigned from = leader_of(part_of_writer());
    part_checkpoint(grid_part(&grid, from, part_of_writer()));
    world_run_for(grid.world, SECOND_US); /* The snapshot needs none. */
    hold_next(from, false);
    grid_start(&grid, away);
    cr_assert(world_run_until(grid.world, work_held, NULL, 10 * SECOND_US));
    if (gathered) {
        real_ops->work_submit(held_env, NULL, held);
        cr_assert(world_run_until(grid.world, lends, &grid.nodes[from], SECOND_US));
        armed = true;
        held = NULL;
        cr_assert(world_run_until(grid.world, work_held, NULL, SECOND_US));
    }
    cr_assert(part_hand_over(grid_part(&grid, from, part_of_writer())));
    settle();
    real_ops->work_submit(held_env, NULL, held);
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(deltas_count, 1);
    cr_expect_not(lends(&grid.nodes[from]));
}

Test(grid, a_snapshot_that_is_given_up_while_it_is_made_is_deleted)
{
    seed_twice(false);
}

Test(grid, a_snapshot_that_is_given_up_while_it_is_read_is_deleted)
{
    seed_twice(true);
}

static bool leads_writer(void *arg)
{
    unsigned node = *(unsigned *)arg;
    int leader = grid_leader(&grid, part_of_writer());
    if (leader >= 0 && (unsigned)leader != node)
        (void)part_hand_over(grid_part(&grid, (unsigned)leader, part_of_writer()));
    return leader == (int)node;
}

/* The lender dies, and the next leader has the entries. A replica writes no checkpoint while it
 * fetches, so its log would fill up until it gives up on the dead one. */
Test(grid, a_snapshot_of_a_dead_leader_does_not_hold_up_the_next_one)
{
    writer_start("s", 20);
    writer_wait();
    unsigned from = leader_of(part_of_writer()), away = (from + 1) % 3;
    grid_crash(&grid, away, SIM_POWER);
    writer.until = 60;
    writer_send();
    writer_wait();
    part_checkpoint(grid_part(&grid, from, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
    grid_crash(&grid, from, SIM_KILL);
    grid_start(&grid, from); /* Its log begins at the checkpoint now. */
    cr_assert(world_run_until(grid.world, leads_writer, &from, 10 * SECOND_US));
    hold_next(from, false);
    grid_start(&grid, away);
    cr_assert(world_run_until(grid.world, work_held, NULL, 10 * SECOND_US));
    real_ops->work_submit(held_env, NULL, held);
    armed = true;
    held = NULL;
    cr_assert(world_run_until(grid.world, work_held, NULL, SECOND_US)); /* The first READ. */
    cr_assert(lends(&grid.nodes[from]));
    real_ops->work_submit(held_env, NULL, held);
    grid_crash(&grid, from, SIM_KILL);
    writer.until = 5000;
    writer.slowest_us = 0;
    writer_send();
    writer_wait();
    cr_expect_lt(writer.slowest_us, 2 * SECOND_US);
    cr_expect_eq(writer.errors_count, 0);
}

static bool links_closed(void *arg)
{
    struct node_view view;
    node_view(grid.nodes[*(unsigned *)arg].node, &view);
    return view.links == NULL;
}

/* It is stopped meanwhile, and the checkpoint ends when nobody could fetch rows any more. */
Test(grid, a_snapshot_that_waits_for_a_checkpoint_ends_with_the_node)
{
    unsigned away = wait_for_checkpoint();
    node_stop(grid.nodes[away].node, on_stopped, &away);
    cr_assert(world_run_until(grid.world, links_closed, &away, 10 * SECOND_US));
    real_ops->work_submit(held_env, NULL, held);
    cr_assert(world_run_until(grid.world, is_stopped, NULL, SECOND_US));
}

/* A planned stop waits for requests, not for what is read for a subscriber. */
Test(grid, a_node_stops_while_a_subscribers_rows_are_read)
{
    static const struct tail_handlers handlers;
    writer_start("s", 50);
    writer_wait();
    settle();
    for (unsigned i = 0; i < 3; i++)
        part_checkpoint(grid_part(&grid, i, part_of_writer()));
    world_run_for(grid.world, SECOND_US);
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_KILL);
    for (unsigned i = 0; i < 3; i++)
        grid_start(&grid, i); /* The rows are in runs alone now. */
    settle();
    unsigned leader = leader_of(part_of_writer());
    hold_next(leader, false);
    (void)client_tail_open(grid.client, slice_str(writer.stream), TAIL_ALL,
                           (struct tail_position){0, 0}, false, &handlers, NULL);
    cr_assert(world_run_until(grid.world, work_held, NULL, 5 * SECOND_US));
    node_stop(grid.nodes[leader].node, on_stopped, &leader);
    cr_assert(world_run_until(grid.world, is_stopped, NULL, 10 * SECOND_US));
}

/* Nobody may vote under an old name after forgetting: an empty disk is nobody's. */
Test(grid, a_node_whose_disk_was_replaced_serves_nothing)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    grid_crash(&grid, 0, SIM_KILL);
    disk_wipe(sim_node_disk(grid.nodes[0].sim));
    grid_start(&grid, 0);
    world_run_for(grid.world, SECOND_US);
    cr_expect_not_null(grid.nodes[0].node, "an empty folder is nobody's");
    cr_expect_null(grid_part(&grid, 0, 0), "it serves nothing and never votes");
    writer.until = 40;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.acked, 40, "the others go on");
}

static void unlink_one(void *arg, const char *name)
{
    char path[64];
    snprintf(path, sizeof(path), "/data/wal/%s", name);
    cr_assert_eq(env_unlink(arg, path), 0);
}

/* The folder was formed, and its log is gone: its votes are, and what it acknowledged after its
 * checkpoints. These alone do not make it a member. */
Test(grid, a_node_that_has_checkpoints_and_no_log_is_refused)
{
    struct sim_node *shelf = sim_node_create(grid.world, "shelf", NULL, NULL);
    writer_start("s", 20);
    writer_wait();
    settle();
    for (part_t p = 0; p < GRID_PARTS; p++)
        part_checkpoint(grid_part(&grid, 0, p));
    world_run_for(grid.world, SECOND_US);
    for (part_t p = 0; p < GRID_PARTS; p++)
        cr_assert_gt(store_manifest(part_store(grid_part(&grid, 0, p)))->index, 0);
    grid_crash(&grid, 0, SIM_KILL);
    disk_swap(sim_node_disk(grid.nodes[0].sim), sim_node_disk(shelf));
    cr_assert_eq(env_dir_list(sim_node_env(shelf), "/data/wal", unlink_one, sim_node_env(shelf)),
                 0);
    disk_swap(sim_node_disk(grid.nodes[0].sim), sim_node_disk(shelf));
    for (unsigned i = 0; i < 2; i++) { /* The first start leaves an empty log. */
        grid_start(&grid, 0);
        world_run_for(grid.world, SECOND_US);
        cr_expect_null(grid.nodes[0].node);
        cr_expect(strstr(grid.nodes[0].why, "has lost its log") != NULL, "%s", grid.nodes[0].why);
    }
}

/* Replicas tell a leader that its history is not theirs: it stops, hands over, others serve. */
Test(grid, a_replica_whose_history_differs_stops_serving)
{
    writer_start("s", 20);
    writer_wait();
    settle();
    unsigned leader = leader_of(part_of_writer());
    struct part *part = grid_part(&grid, leader, part_of_writer());
    /* The next tick compares them. Until then, the real hashes must not replace the wrong ones. */
    for (unsigned ms = 0; ms <= NODE_CALM_TICK_MS; ms++) {
        for (unsigned i = 0; i < 3; i++)
            if (i != leader) part_heard(part, 256 + i + 1, part_applied(part), 12345);
        world_run_for(grid.world, SECOND_US / 1000);
    }
    writer.until = 60;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.acked, 60);
    struct part_stats stats;
    part_stats(part, &stats);
    cr_expect_eq(stats.stopped, ERR_DIVERGED);
    cr_expect_not(part_leads(part));
}

/* One disk is full, the leader's: another node leads, and no request fails. */
Test(grid, a_leader_whose_disk_is_full_hands_over)
{
    writer_start("s", 20);
    writer_wait();
    unsigned leader = leader_of(part_of_writer());
    disk_set_capacity(sim_node_disk(grid.nodes[leader].sim), 1);
    writer.until = 4000;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    cr_expect_neq(leader_of(part_of_writer()), leader);
    disk_set_capacity(sim_node_disk(grid.nodes[leader].sim), UINT64_MAX);
    settle(); /* It catches up when there is room. */
}

/* The disks are full: writes are refused with the reason, reads go on; with room, writes come
 * back by themselves. */
Test(grid, full_disks_refuse_writes_and_recover)
{
    writer_start("s", 20);
    writer_wait();
    writer.deadline_ms = 1000;
    for (unsigned i = 0; i < 3; i++)
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), 1);
    writer.until = 1000000;
    writer_send();
    for (unsigned i = 0; i < 600 && writer.last_err != ERR_NO_SPACE; i++)
        world_run_for(grid.world, SECOND_US / 10);
    cr_assert_eq(writer.last_err, ERR_NO_SPACE);
    for (unsigned i = 0; i < 3; i++)
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), UINT64_MAX);
    uint64_t before = writer.acked;
    for (unsigned i = 0; i < 200 && writer.acked < before + 20; i++)
        world_run_for(grid.world, SECOND_US / 10);
    cr_expect_geq(writer.acked, before + 20);
    writer.until = writer.acked;
    writer_wait();
    settle();
}

/* A checkpoint found no room while the log had some, and nothing but its failure makes it due: it
 * is written again when there is room, or the nodes would stay full for ever. */
Test(grid, a_checkpoint_that_found_no_room_is_written_again)
{
    writer_start("s", 20);
    writer_wait();
    for (unsigned i = 0; i < 3; i++) {
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), 1);
        part_checkpoint(grid_part(&grid, i, part_of_writer()));
    }
    world_run_for(grid.world, SECOND_US);
    struct part_stats stats;
    part_stats(grid_part(&grid, 0, part_of_writer()), &stats);
    cr_assert_eq(stats.checkpoint_err, ERR_NO_SPACE);
    for (unsigned i = 0; i < 3; i++)
        disk_set_capacity(sim_node_disk(grid.nodes[i].sim), UINT64_MAX);
    world_run_for(grid.world, 5 * (uint64_t)SECOND_US);
    part_stats(grid_part(&grid, 0, part_of_writer()), &stats);
    cr_expect_eq(stats.checkpoint_err, 0);
    writer.until = 40;
    writer_send();
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    settle();
}

/* A disk that hangs leads no more: its partitions are handed over before anybody gives up. */
Test(grid, a_stalled_disk_hands_leadership_over)
{
    writer_start("s", 400);
    world_run_for(grid.world, SECOND_US / 5);
    unsigned leader = leader_of(part_of_writer());
    disk_stall(sim_node_disk(grid.nodes[leader].sim), 10 * (uint64_t)SECOND_US);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    cr_expect_lt(writer.slowest_us, 2 * SECOND_US);
    cr_expect_neq(leader_of(part_of_writer()), leader);
}

/* Clocks an hour off move no entry's time by more than the median allows. */
Test(grid, one_wrong_clock_moves_no_time)
{
    writer_start("s", 20);
    writer_wait();
    struct part *part = grid_part(&grid, leader_of(part_of_writer()), part_of_writer());
    sim_node_wall_shift(grid.nodes[leader_of(part_of_writer())].sim, 3600 * 1000);
    writer.until = 60;
    writer_send();
    writer_wait();
    int64_t off_ms = store_facts(part_store(part))->time_ms - env_wall_ms(grid.env);
    cr_expect(off_ms > -60000 && off_ms < 60000, "off by %lld ms", (long long)off_ms);
}

static void set_up_one(void)
{
    grid_set_up(&grid, 2, 1, MEMORY);
}

Test(grid_one, a_cluster_of_one_serves_and_survives_power_cuts, .init = set_up_one,
     .fini = tear_down, .timeout = 60)
{
    writer_start("s", 300);
    for (unsigned i = 0; i < 3; i++) {
        world_run_for(grid.world, SECOND_US / 4);
        grid_crash(&grid, 0, SIM_POWER);
        grid_start(&grid, 0);
    }
    writer_wait();
    cr_expect_eq(writer.acked, 300);
    settle();
}

static void set_up_five(void)
{
    grid_set_up(&grid, 3, 5, MEMORY);
}

Test(grid_five, a_cluster_of_five_goes_on_without_two, .init = set_up_five, .fini = tear_down,
     .timeout = 60)
{
    writer_start("s", 400);
    world_run_for(grid.world, SECOND_US / 5);
    unsigned leader = leader_of(part_of_writer());
    grid_crash(&grid, leader, SIM_POWER);
    grid_crash(&grid, (leader + 1) % 5, SIM_KILL);
    writer_wait();
    cr_expect_eq(writer.acked, 400);
    cr_expect_eq(writer.errors_count, 0);
    grid_start(&grid, leader);
    grid_start(&grid, (leader + 1) % 5);
    settle();
}

/* ---- what was erased ---- */

static bool erased;
static void erase_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0);
    erased = true;
}

static bool is_erased(void *arg)
{
    (void)arg;
    return erased;
}

static unsigned holders_count(struct slice bytes)
{
    unsigned count = 0;
    for (unsigned i = 0; i < grid.nodes_count; i++)
        count += disk_holds(sim_node_disk(grid.nodes[i].sim), bytes);
    return count;
}

static void half_a_day_passes(void)
{
    for (unsigned i = 0; i < grid.nodes_count; i++)
        sim_node_wall_shift(grid.nodes[i].sim, 12 * 3600 * 1000);
    world_run_for(grid.world, 10 * SECOND_US);
}

/* Which no packing changes; record 1 of the writer's stream. */
static uint8_t payload[64];
static const struct slice payload_bytes = {payload, sizeof(payload)};

static void write_one(void)
{
    writer_start("s", 1);
    writer_wait();
    memcpy(payload, writer.payload + 128, sizeof(payload));
    settle();
    cr_assert_eq(holders_count(payload_bytes), 3);
}

static void erase_it(void)
{
    seq_t seq = 1;
    struct txn txn = {.stream = slice_str("s"), .erases = &seq, .erases_count = 1};
    struct client_txn req = {.txn = &txn, .deadline_ms = 10000, .done = erase_done};
    client_txn(grid.client, &req);
    cr_assert(world_run_until(grid.world, is_erased, NULL, 20 * SECOND_US));
}

/* Idle nodes too write a checkpoint after an hour, and let a file of the log go in half a day. */
Test(grid, an_erased_payload_leaves_the_log)
{
    write_one();
    erase_it();
    cr_expect_eq(holders_count(payload_bytes), 3);
    half_a_day_passes();
    cr_expect_eq(holders_count(payload_bytes), 0);
}

/* Nor is there a hash that would confirm a guess: leaders give each entry a seed. */
Test(grid, an_erased_payload_leaves_the_runs)
{
    struct sha sha;
    uint8_t digest[SHA_BYTES];
    write_one();
    half_a_day_passes();
    erase_it();
    half_a_day_passes();
    cr_expect_eq(holders_count(payload_bytes), 0);
    sha_init(&sha);
    sha_256(&sha, (struct slice){writer.payload, sizeof(writer.payload)}, digest);
    cr_expect_eq(holders_count((struct slice){digest, sizeof(digest)}), 0);
    sha_close(&sha);
}
