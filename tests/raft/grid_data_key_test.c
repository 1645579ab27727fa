/* tests/raft/grid_data_key_test.c -- encryption at rest and key rotation in a simulated cluster. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/level.h"
#include "raft/node/offline.h"
#include "raft/node/status.h"
#include "tests/lib/test_keys.h"
#include "tests/raft/grid_rig.h"

static char why[1024];

static void begin(const char *letters)
{
    const struct data_keys keys[] = {test_keys(letters), test_keys(letters), test_keys(letters)};
    grid_set_up_with(
        &grid,
        &(struct grid_options){
            .level = LEVEL_MAX, .seed = 1, .nodes_count = 3, .memory_bytes = MEMORY, .keys = keys});
    writer_start("secret-names", 40);
    writer_wait();
    settle();
}

static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(grid_data_key, .fini = tear_down, .timeout = 120);

static struct disk *disk(void)
{
    return sim_node_disk(grid.nodes[0].sim);
}

static bool reveals(void)
{
    return disk_holds(disk(), slice_str("secret-name"));
}

/* Return the number of bytes encrypted with the test key `letter`, or of unencrypted bytes if
 * `letter` is '-'. */
static uint64_t bytes_under(char letter)
{
    struct key_usage usage;
    node_key_usage(grid.nodes[0].node, &usage);
    return key_usage_of(&usage, test_key_id(letter));
}

static bool is_unused(void *letter)
{
    return bytes_under(*(const char *)letter) == 0;
}

static void wait_until_unused(char letter)
{
    cr_assert(world_run_until(grid.world, is_unused, &letter, 10 * SECOND_US), "%c", letter);
}

static int reload(const char *letters)
{
    struct data_keys keys = test_keys(letters);
    int err = node_set_data_keys(grid.nodes[0].node, &keys, why, sizeof(why));
    if (err == 0) grid.nodes[0].keys = keys;
    return err;
}

static void restart(const char *letters)
{
    if (sim_node_up(grid.nodes[0].sim)) grid_crash(&grid, 0, SIM_POWER);
    grid.nodes[0].keys = test_keys(letters);
    grid_start(&grid, 0);
    world_run_for(grid.world, SECOND_US / 10);
}

static bool status_has(const char *text)
{
    struct node_view view;
    struct buf out = {0};
    node_view(grid.nodes[0].node, &view);
    status_json(&view, &out);
    status_metrics(&view, &out);
    bool has = memmem(out.data, out.len, text, strlen(text)) != NULL;
    buf_free(&out);
    return has;
}

Test(grid_data_key, an_idle_node_encrypts_its_files_and_a_busy_one_rotates_its_key)
{
    char unused[64];
    begin("");
    cr_assert(reveals());
    cr_assert_eq(reload("a"), 0);
    cr_expect_not(status_has("parley_logd_data_key_stale_bytes 0"));
    wait_until_unused('-');
    cr_expect_not(reveals());
    writer.until += 300;
    writer_send();
    cr_assert_eq(reload("ba"), 0);
    wait_until_unused('a');
    snprintf(unused, sizeof(unused), "{\"id\":\"%08x\",\"bytes\":0}", test_key_id('a'));
    cr_expect(status_has(unused));
    cr_expect(status_has("\"active\":true,\"plain_bytes\":0"));
    cr_expect(status_has("parley_logd_data_key_stale_bytes 0"));
    cr_assert_eq(reload("b"), 0);
    writer_wait();
    cr_expect_eq(writer.errors_count, 0);
    restart("b");
    settle();
}

Test(grid_data_key, a_reload_without_a_key_in_use_is_refused)
{
    begin("a");
    cr_expect_not(reveals());
    cr_expect_eq(bytes_under('-'), 0);
    cr_expect_eq(reload("b"), ERR_DATA_KEY);
    cr_expect_not_null(strstr(why, TEST_KEYS_PATH), "%s", why);
    cr_expect_eq(reload(""), ERR_DATA_KEY);
    cr_expect_not_null(strstr(why, "`none`"), "%s", why);
    world_run_for(grid.world, SECOND_US);
    cr_expect_eq(bytes_under('b') + bytes_under('-'), 0);
    cr_assert_eq(reload("-a"), 0);
    wait_until_unused('a');
    cr_expect_eq(reload(""), 0);
    restart("");
    settle();
}

static bool log_is_rotated(void *arg)
{
    struct node_view view;
    struct key_usage usage = {0};
    (void)arg;
    node_view(grid.nodes[0].node, &view);
    wal_key_usage(view.wal, &usage);
    return key_usage_of(&usage, test_key_id('a')) == 0;
}

static void expect_refused(const char *letters, const char *file)
{
    uint64_t before = disk_hash(disk());
    restart(letters);
    cr_assert_null(grid.nodes[0].node);
    cr_expect_not_null(strstr(grid.nodes[0].why, file), "%s", grid.nodes[0].why);
    cr_expect_not_null(strstr(grid.nodes[0].why, TEST_KEYS_PATH));
    cr_expect_null(strstr(grid.nodes[0].why, "replace"), "no advice to empty the directory");
    if (sim_node_up(grid.nodes[0].sim)) grid_crash(&grid, 0, SIM_KILL);
    cr_expect_eq(disk_hash(disk()), before);
}

/* Kill the node during a key rotation. At that point the WAL needs the new key, and the runs need
 * the old key. Starting with only one key must not change the disk. The test also adds a stray file
 * to partition 0, because a normal start would delete such a file. */
Test(grid_data_key, a_start_without_either_key_changes_nothing)
{
    struct env_file *file;
    begin("a");
    for (part_t part = 0; part < GRID_PARTS; part++)
        part_checkpoint(grid_part(&grid, 0, part));
    world_run_for(grid.world, SECOND_US);
    cr_assert_eq(reload("ba"), 0);
    cr_assert(world_run_until(grid.world, log_is_rotated, NULL, 10 * SECOND_US));
    cr_assert_gt(bytes_under('a'), 0);
    cr_assert_gt(part_of_writer(), 0);
    grid_crash(&grid, 0, SIM_KILL);
    struct env *env = sim_node_env(grid.nodes[0].sim);
    cr_assert_eq(env_file_open(env, "/data/part-000/manifest.new", ENV_WRITE | ENV_CREATE, &file),
                 0);
    env_file_close(env, file);
    expect_refused("a", ".wal");
    expect_refused("b", ".run");
    restart("ba");
    settle();
    wait_until_unused('a');
}

static const struct env_ops *real_ops;

static int open_unless_partition_0(struct env *env, const char *path, int flags,
                                   struct env_file **out)
{
    return strstr(path, "/part-000/") != NULL ? ERR_IO : real_ops->file_open(env, path, flags, out);
}

/* `parley log verify` and `parley cluster recover --salvage` are used on failing disks, so they
 * must tolerate read errors. */
Test(grid_data_key, a_read_error_in_one_partition_does_not_hide_the_others_from_offline_tools)
{
    struct offline offline;
    struct store_inspect look;
    begin("a");
    grid_crash(&grid, 0, SIM_KILL);
    struct env *env = sim_node_env(grid.nodes[0].sim);
    real_ops = env->ops;
    struct env_ops ops = *real_ops;
    ops.file_open = open_unless_partition_0;
    env->ops = &ops;
    cr_expect_eq(offline_open(env, "/data", NULL, &offline, why, sizeof(why)), ERR_DATA_KEY);
    int err = offline_open(env, "/data", &grid.nodes[0].keys, &offline, why, sizeof(why));
    cr_expect_eq(err, 0, "%s", why);
    if (err == 0) {
        cr_expect_eq(offline_part(&offline, 0, true, &look, why, sizeof(why)), ERR_IO);
        cr_expect_eq(offline_part(&offline, 1, true, &look, why, sizeof(why)), 0, "%s", why);
        offline_close(&offline);
    }
    env->ops = real_ops;
}
