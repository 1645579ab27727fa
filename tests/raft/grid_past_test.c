/* tests/raft/grid_past_test.c -- a folder that was put back from the past never votes, and a copy
 * of a running one takes nobody's place.
 *
 * Method: whole nodes in a simulated world (tests/raft/grid_rig.h). Node 3's disk is copied, the
 * cluster goes on, and the copy takes the disk's place, with whoever is up meanwhile. What was
 * acknowledged must be there whenever somebody serves: the writer checks that, by the number of
 * each record. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/mutant.h"
#include "raft/node/overwritten.h"
#include "raft/node/seen.h"
#include "raft/node/status.h"
#include "tests/lib/test_keys.h"
#include "tests/raft/grid_rig.h"

enum { MS = 1000, LATE = 2 }; /* The node that comes back from the past, from 0. */

static struct disk *shelf;

static void set_up(void)
{
    grid_set_up(&grid, 1, 3, MEMORY);
    writer_start("s", 100);
    writer_wait();
    settle();
}

static void tear_down(void)
{
    if (shelf != NULL) disk_destroy(shelf);
    grid_tear_down(&grid);
}
TestSuite(grid_past, .init = set_up, .fini = tear_down, .timeout = 60);

static struct disk *disk_of(unsigned node)
{
    return sim_node_disk(grid.nodes[node].sim);
}

static void keep_copy(unsigned node)
{
    shelf = disk_clone(disk_of(node));
}

/* The node's power fails, and its folder is as it was when the copy was made. */
static void put_back(unsigned node)
{
    if (sim_node_up(grid.nodes[node].sim)) grid_crash(&grid, node, SIM_POWER);
    disk_swap(disk_of(node), shelf);
}

static void write_on(unsigned count)
{
    writer.until += count;
    writer_send();
    writer_wait();
    cr_assert_eq(writer.errors_count, 0, "%s", err_text(writer.last_err));
}

static bool leads_anywhere(void)
{
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (grid_leader(&grid, p) >= 0) return true;
    return false;
}

static batch_t past_of(unsigned node)
{
    struct node_view view;
    if (grid.nodes[node].node == NULL) return 0;
    node_view(grid.nodes[node].node, &view);
    return view.identity == NULL ? view.past : 0;
}

static bool is_found_out(void *arg)
{
    return past_of(*(unsigned *)arg) != 0;
}

static void expect_found_out(unsigned node)
{
    struct node_view view;
    cr_assert(world_run_until(grid.world, is_found_out, &node, 5 * SECOND_US));
    node_view(grid.nodes[node].node, &view);
    cr_assert_not_null(status_unready(&view));
    cr_expect_not_null(strstr(status_unready(&view), "older copy"));
}

static bool is_replaced(void *arg)
{
    return grid_replaced(&grid, *(unsigned *)arg);
}

/* As an operator does, by the command that the node tells; nobody empties its folder. */
static void replace(unsigned node)
{
    grid.nodes[node].replacing = true;
    cr_assert(world_run_until(grid.world, is_replaced, &node, 30 * SECOND_US));
    write_on(10);
    settle();
}

/* Nobody leads without the one node that has all, and everything is there when it is back. */
static void end_without(unsigned honest)
{
    for (unsigned i = 0; i < 50; i++) {
        world_run_for(grid.world, SECOND_US / 10);
        cr_assert_not(leads_anywhere(), "without node %u", honest + 1);
    }
    grid_start(&grid, honest);
    expect_found_out(LATE);
    write_on(10);
    replace(LATE);
}

/* The folder is copied while its node is stopped; it runs on. Node 2 goes down, what is written
 * then is on nodes 1 and 3 alone, and both die. */
Test(grid_past, a_backup_put_back_does_not_lead_with_a_node_that_was_down)
{
    grid_crash(&grid, LATE, SIM_KILL);
    keep_copy(LATE);
    grid_start(&grid, LATE);
    settle();
    write_on(10);
    world_run_for(grid.world, 2 * SEEN_SAVE_MS * MS);
    grid_crash(&grid, 1, SIM_POWER);
    write_on(1000);
    grid_crash(&grid, 0, SIM_POWER);
    put_back(LATE);
    grid_start(&grid, 1);
    grid_start(&grid, LATE);
    end_without(0);
}

/* The same with the snapshot of a running machine: its start is the one that the others know. */
Test(grid_past, a_snapshot_of_a_running_node_does_not_lead_either)
{
    keep_copy(LATE);
    write_on(10);
    world_run_for(grid.world, 2 * SEEN_SAVE_MS * MS);
    grid_crash(&grid, 1, SIM_POWER);
    write_on(1000);
    grid_crash(&grid, 0, SIM_POWER);
    put_back(LATE);
    grid_start(&grid, 1);
    grid_start(&grid, LATE);
    end_without(0);
}

/* Node 2 was down all the time and knows nothing; node 1 does, and is there. */
Test(grid_past, whoever_remembers_speaks_before_the_others_lead)
{
    grid_crash(&grid, 1, SIM_POWER);
    keep_copy(LATE);
    write_on(1000);
    put_back(LATE);
    grid_start(&grid, 1);
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    write_on(10);
    replace(LATE);
    struct node_view view;
    node_view(grid.nodes[0].node, &view);
    cr_expect_not(view.possible_loss, "it never voted");
}

/* It is refused again after each start, and a start alone makes its log no newer. */
Test(grid_past, starting_again_and_again_does_not_help)
{
    keep_copy(LATE);
    write_on(1);
    settle();
    put_back(LATE);
    for (unsigned i = 0; i < 20; i++) {
        net_isolate(grid.nodes[LATE].sim);
        grid_start(&grid, LATE);
        world_run_for(grid.world, 2 * SECOND_US);
        cr_assert_eq(past_of(LATE), 0);
        grid_crash(&grid, LATE, i % 2 == 0 ? SIM_KILL : SIM_POWER);
        net_heal(grid.world);
    }
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    grid_crash(&grid, LATE, SIM_POWER);
    net_isolate(grid.nodes[LATE].sim);
    grid_start(&grid, LATE);
    world_run_for(grid.world, SECOND_US);
    cr_expect_neq(past_of(LATE), 0, "it knows by itself now");
    net_heal(grid.world);
    replace(LATE);
}

static bool is_told(void *arg)
{
    struct node_view view;
    (void)arg;
    node_view(grid.nodes[LATE].node, &view);
    return view.past != 0;
}

/* Until it has closed its files, its status still has it as a voter in every partition. */
Test(grid_past, a_node_is_replaced_also_when_that_is_asked_for_at_once)
{
    struct node_view view;
    keep_copy(LATE);
    write_on(10);
    settle();
    put_back(LATE);
    for (unsigned i = 0; i < LATE; i++) {
        net_cut(grid.nodes[i].sim, grid.nodes[LATE].sim);
        net_cut(grid.nodes[LATE].sim, grid.nodes[i].sim);
    }
    grid_start(&grid, LATE);
    world_run_for(grid.world, 2 * SECOND_US); /* The client finds it again. */
    net_heal(grid.world);
    cr_assert(world_run_until(grid.world, is_told, NULL, 5 * SECOND_US));
    replace(LATE);
    node_view(grid.nodes[LATE].node, &view);
    cr_assert_not_null(view.identity);
    cr_expect_eq(view.identity->incarnation, 2);
}

/* A disk of its own has a folder lost+found, which nobody can delete as a file. */
Test(grid_past, what_is_not_ours_does_not_keep_it_from_coming_back)
{
    keep_copy(LATE);
    write_on(10);
    settle();
    put_back(LATE);
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    struct env *env = sim_node_env(grid.nodes[LATE].sim);
    cr_assert_eq(env_dir_make(env, "/data/wal/lost+found"), 0);
    replace(LATE);
}

struct asking {
    struct client_replace replace;
    bool done;
    int err;
};

static void asking_done(struct client_replace *req, int err, const char *why)
{
    struct asking *asking = CONTAINER_OF(req, struct asking, replace);
    (void)why;
    asking->done = true;
    asking->err = err;
}

static bool asking_over(void *arg)
{
    return ((struct asking *)arg)->done;
}

static bool none_is_kept(void *arg, uint64_t n)
{
    (void)arg;
    (void)n;
    return false;
}

/* Copied there by somebody who did not sync it, and found by a start. */
Test(grid_past, what_a_node_has_started_by_outlives_a_power_cut)
{
    struct env *env = sim_node_env(grid.nodes[LATE].sim);
    struct env_file *file;
    char text[4096];
    size_t len;
    cr_assert_eq(env_file_open(env, "/data/identity", ENV_READ, &file), 0);
    cr_assert_eq(env_file_read(env, file, text, sizeof(text), 0, &len), 0);
    env_file_close(env, file);
    cr_assert_eq(env_unlink(env, "/data/identity"), 0);
    cr_assert_eq(env_file_open(env, "/data/identity", ENV_WRITE | ENV_CREATE, &file), 0);
    cr_assert_eq(env_file_write(env, file, text, len, 0), 0);
    env_file_close(env, file);
    grid_crash(&grid, LATE, SIM_KILL);
    grid_start(&grid, LATE);
    world_run_for(grid.world, SECOND_US);
    disk_keep(disk_of(LATE), none_is_kept, NULL);
    grid_crash(&grid, LATE, SIM_POWER);
    grid_start(&grid, LATE);
    world_run_for(grid.world, SECOND_US);
    cr_expect_str_eq(grid.nodes[LATE].why, "");
}

/* Somebody else's backup, by mistake: the node's place must not be given away for it. */
Test(grid_past, a_folder_of_another_cluster_replaces_nobody)
{
    char why[256];
    struct identity identity;
    struct node_view view;
    struct env *env = sim_node_env(grid.nodes[LATE].sim);
    keep_copy(LATE);
    write_on(10);
    settle();
    put_back(LATE);
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    cr_assert_eq(identity_load(env, "/data", 0, &identity, why, sizeof(why)), 0, "%s", why);
    identity.cluster++;
    cr_assert_eq(identity_save(env, "/data", &identity), 0);
    grid_crash(&grid, LATE, SIM_KILL);
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    world_run_for(grid.world, 2 * SECOND_US); /* The client finds it again. */

    struct asking asking = {
        .replace = {.node = LATE + 1, .deadline_ms = 2000, .done = asking_done}};
    client_replace(grid.client, &asking.replace);
    cr_assert(world_run_until(grid.world, asking_over, &asking, 20 * SECOND_US));
    cr_expect_eq(asking.err, ERR_EXISTS, "%s", err_text(asking.err));
    world_run_for(grid.world, SECOND_US);
    node_view(grid.nodes[0].node, &view);
    cr_expect_eq(view.identity->nodes[LATE].incarnation, 1);
}

/* Two of three come back from the same moment. They remember nothing that is against the other, but
 * the third does. */
Test(grid_past, two_of_three_do_not_outvote_the_one_that_remembers)
{
    keep_copy(LATE);
    struct disk *second = disk_clone(disk_of(1));
    write_on(1000);
    grid_crash(&grid, 1, SIM_POWER);
    disk_swap(disk_of(1), second);
    disk_destroy(second);
    put_back(LATE);
    grid_start(&grid, 1);
    grid_start(&grid, LATE);
    expect_found_out(LATE);
    expect_found_out(1);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect_not(leads_anywhere());
}

/* Power fails before the k-th change of the disk while its files are deleted, for every k. */
Test(grid_past, a_power_cut_while_the_old_files_go, .timeout = 200)
{
    bool cut = true;
    for (uint64_t k = 1; cut; k += 1 + k / 4) {
        keep_copy(LATE);
        write_on(10);
        put_back(LATE);
        disk_destroy(shelf);
        shelf = NULL;
        grid_start(&grid, LATE);
        expect_found_out(LATE);
        unsigned boots_count = grid.nodes[LATE].boots_count;
        disk_cut_before(disk_of(LATE), k);
        grid.nodes[LATE].replacing = true;
        for (cut = false; !cut && !grid_replaced(&grid, LATE);) {
            cr_assert(world_step(grid.world));
            cut = !sim_node_up(grid.nodes[LATE].sim);
        }
        disk_cut_before(disk_of(LATE), 0);
        cr_assert_eq(grid.nodes[LATE].boots_count, boots_count);
        grid_start(&grid, LATE);
        replace(LATE);
    }
}

/* ---- no node that could object is up ---- */

/* As `cp -a` leaves it: the same bytes in another file. The node is down. */
static void folder_copy(unsigned node)
{
    static uint8_t bytes[8192];
    static struct sim_node *machine;
    if (machine == NULL) machine = sim_node_create(grid.world, "copier", NULL, NULL);
    struct env *env = sim_node_env(machine);
    struct env_file *file;
    size_t len;
    disk_swap(sim_node_disk(machine), disk_of(node));
    cr_assert_eq(env_file_open(env, "/data/peers", ENV_READ, &file), 0);
    cr_assert_eq(env_file_read(env, file, bytes, sizeof(bytes), 0, &len), 0);
    env_file_close(env, file);
    cr_assert_eq(env_unlink(env, "/data/peers"), 0);
    cr_assert_eq(env_file_open(env, "/data/peers", ENV_WRITE | ENV_CREATE, &file), 0);
    cr_assert_eq(env_file_write(env, file, bytes, len, 0), 0);
    env_file_close(env, file);
    disk_swap(sim_node_disk(machine), disk_of(node));
}

enum { LOST = 20 };
static bool checkpointed; /* Node 1 writes the lost records to a run before it dies. */

/* Node 2 is down while node 3's folder is saved and LOST records are written. Then nodes 1 and 3
 * die, and 2 starts with the old folder of 3. witnessed: node 1 had time to note how far 3 got. */
static void restore_unseen(bool copied, bool witnessed)
{
    grid_crash(&grid, 1, SIM_KILL);
    world_run_for(grid.world, 10 * SECOND_US); /* No later term may favor node 1 by accident. */
    write_on(1);
    part_checkpoint(
        grid_part(&grid, 0, part_of_writer())); /* So the next records stay in its log. */
    world_run_for(grid.world, 2 * SEEN_SAVE_MS * MS);
    keep_copy(LATE);
    write_on(LOST);
    if (checkpointed) part_checkpoint(grid_part(&grid, 0, part_of_writer()));
    world_run_for(grid.world, 2 * SEEN_SAVE_MS * MS);
    grid_crash(&grid, 0, SIM_KILL);
    if (!witnessed) cr_assert_eq(disk_cut_file(disk_of(0), "/data/peers", 0), 0);
    put_back(LATE);
    if (copied) folder_copy(LATE);
    grid_start(&grid, 1);
    grid_start(&grid, LATE);
}

static struct node_view view_of(unsigned node)
{
    struct node_view view;
    node_view(grid.nodes[node].node, &view);
    return view;
}

Test(grid_past, a_copied_folder_waits_for_all_peers)
{
    restore_unseen(true, true);
    for (unsigned starts = 0; starts < 2; starts++) {
        world_run_for(grid.world, 5 * SECOND_US);
        cr_expect_eq(links_copy_awaits(view_of(LATE).links), 1);
        grid_crash(&grid, LATE, SIM_KILL);
        grid_start(&grid, LATE);
    }
    end_without(0);
    cr_expect_not(view_of(0).possible_loss);
}

Test(grid_past, the_check_notices_a_copy_that_does_not_wait)
{
    mutant_plant("copy_unnoticed");
    restore_unseen(true, true);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect(leads_anywhere());
}

/* Node 1 does not object. It has the records, and must win the election. */
Test(grid_past, a_copy_lets_the_others_vote_first)
{
    restore_unseen(true, false);
    world_run_for(grid.world, 3 * SECOND_US);
    grid_start(&grid, 0);
    write_on(10);
    settle();
}

/* One after the other, then all at once. Afterwards a majority is enough again. */
Test(grid_past, folders_that_moved_to_new_disks_take_part_again)
{
    grid_crash(&grid, LATE, SIM_KILL);
    folder_copy(LATE);
    grid_start(&grid, LATE);
    write_on(10);
    settle();
    for (unsigned i = 0; i < 3; i++)
        grid_crash(&grid, i, SIM_KILL);
    for (unsigned i = 0; i < 3; i++) {
        folder_copy(i);
        grid_start(&grid, i);
    }
    write_on(10);
    world_run_for(grid.world, 2 * SEEN_SAVE_MS * MS);
    grid_crash(&grid, 0, SIM_KILL);
    grid_crash(&grid, LATE, SIM_KILL);
    grid_start(&grid, LATE);
    write_on(10);
}

/* Node 1 still has a connection from node 3's previous start when node 2 tells it of the new one.
 */
Test(grid_past, an_ordinary_restart_is_not_reported_as_loss)
{
    grid_crash(&grid, LATE, SIM_POWER);
    net_cut(grid.nodes[0].sim, grid.nodes[LATE].sim);
    net_cut(grid.nodes[LATE].sim, grid.nodes[0].sim);
    grid_start(&grid, LATE);
    world_run_for(grid.world, 3 * SECOND_US);
    net_heal(grid.world);
    write_on(10);
    settle();
    for (unsigned i = 0; i < 3; i++)
        cr_expect_not(view_of(i).possible_loss);
}

static int txns_count_up(void *arg, const struct overwritten_entry *entry)
{
    *(unsigned *)arg += entry->part == part_of_writer();
    return 0;
}

static unsigned saved_count(void)
{
    unsigned count = 0;
    struct env *env = sim_node_env(grid.nodes[0].sim);
    cr_assert_eq(overwritten_read(env, "/data/" OVERWRITTEN_FILE, &grid.nodes[0].keys,
                                  txns_count_up, &count),
                 0);
    return count;
}

/* A disk snapshot cannot tell, so nodes 2 and 3 elect leaders that lack the records. late: node 1
 * cannot reach node 3, so node 2 is the one to find out. Returns how many of the writer's entries
 * it saves. */
static unsigned saved_after_snapshot(bool late)
{
    restore_unseen(false, true);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_assert(leads_anywhere());
    if (late) net_cut(grid.nodes[0].sim, grid.nodes[LATE].sim);
    if (late) net_cut(grid.nodes[LATE].sim, grid.nodes[0].sim);
    grid_start(&grid, 0);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_assert(view_of(0).possible_loss);
    return saved_count();
}

Test(grid_past, overwritten_entries_are_saved_and_reported_until_the_file_is_removed)
{
    unsigned count = saved_after_snapshot(false);
    cr_expect_geq(count, LOST, "%u entries", count);
    grid_crash(&grid, 0, SIM_POWER);
    grid_start(&grid, 0);
    world_run_for(grid.world, 5 * SECOND_US);
    cr_expect(view_of(0).possible_loss);
    cr_expect_eq(saved_count(), count);
    cr_assert_eq(env_unlink(sim_node_env(grid.nodes[0].sim), "/data/" OVERWRITTEN_FILE), 0);
    world_run_for(grid.world, 2 * OVERWRITTEN_CHECK_MS * MS);
    cr_expect_not(view_of(0).possible_loss);
}

Test(grid_past, entries_are_saved_when_another_node_finds_out)
{
    cr_expect_geq(saved_after_snapshot(true), LOST);
}

Test(grid_past, saved_entries_follow_the_data_key)
{
    struct grid_node *node = &grid.nodes[0];
    struct key_usage usage;
    unsigned count = saved_after_snapshot(false);
    cr_assert(disk_holds(disk_of(0), slice_str("parlyovw")));
    for (int i = 0; i < 2; i++) {
        node->keys = test_keys(i == 0 ? "a" : "ba");
        cr_assert_eq(node_set_data_keys(node->node, &node->keys, node->why, sizeof(node->why)), 0);
        world_run_for(grid.world, 3 * SECOND_US);
        cr_expect_not(disk_holds(disk_of(0), slice_str("parlyovw")));
    }
    node_key_usage(node->node, &usage);
    cr_expect_eq(key_usage_of(&usage, test_key_id('a')), 0);
    node->keys = test_keys("b");
    cr_expect_eq(saved_count(), count);
}

Test(grid_past, entries_that_are_in_a_checkpoint_stay_there_and_the_loss_is_reported)
{
    checkpointed = true;
    cr_expect_eq(saved_after_snapshot(false), 0);
    cr_expect_gt(part_applied(grid_part(&grid, 0, part_of_writer())), writer.acked);
}

Test(grid_past, the_check_notices_entries_that_are_not_saved)
{
    mutant_plant("overwritten_dropped");
    cr_expect_eq(saved_after_snapshot(false), 0);
}

/* ---- a copy beside the original ---- */

static struct node *copy;
static struct diag copy_diag;
static unsigned copy_refused;

static void copy_line(void *arg, struct slice line)
{
    (void)arg;
    copy_refused += memmem(line.data, line.len, "a different process responds", 28) != NULL;
}

static void copy_boot(void *arg, struct env *env)
{
    char why[256];
    struct node_config config = {.dir = "/data",
                                 .node = LATE + 1,
                                 .client = {.host = "copy", .port = GRID_CLIENT_PORT},
                                 .peer = {.host = "copy", .port = GRID_PEER_PORT},
                                 .memory_bytes = MEMORY,
                                 .wal_file_bytes = 512 * 1024};
    (void)arg;
    diag_init(&copy_diag, DIAG_INFO, NULL, copy_line, NULL);
    cr_assert_eq(node_create(env, &config, &copy_diag, &copy, why, sizeof(why)), 0, "%s", why);
}

static void copy_died(void *arg)
{
    (void)arg;
    node_abandon(copy);
}

static const struct sim_program copy_program = {copy_boot, copy_died};

/* The disk of a running node, started on a machine of its own: a test of the backup. */
static struct sim_node *copy_start(void)
{
    struct sim_node *machine = sim_node_create(grid.world, "copy", &copy_program, NULL);
    keep_copy(LATE);
    disk_swap(sim_node_disk(machine), shelf);
    sim_node_start(machine);
    world_run_for(grid.world, 3 * SECOND_US);
    return machine;
}

/* The original is needed for every write, beside the copy, after a restart, and after the copy. */
Test(grid_past, a_copy_does_not_push_the_original_out)
{
    struct sim_node *machine = copy_start();
    cr_expect_gt(copy_refused, 0);
    grid_crash(&grid, 0, SIM_POWER);
    write_on(100);
    world_run_for(grid.world, 3 * SECOND_US);
    grid_crash(&grid, LATE, SIM_KILL);
    world_run_for(grid.world, 3 * SECOND_US);
    cr_expect_not(leads_anywhere(), "the copy votes for nobody");
    grid_start(&grid, LATE);
    write_on(100);
    sim_node_crash(machine, SIM_POWER);
    write_on(100);
    grid_start(&grid, 0);
    settle();
}
