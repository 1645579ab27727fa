/* tests/log/wal_damage_test.c -- damaged files are refused, faults of the disk are told.
 *
 * Method: tests/log/wal_scene.h. */
#include "log/wal/wal.h"

#include <criterion/criterion.h>
#include <signal.h>

#include "log/base/limits.h"
#include "log/store/contents.h"
#include "tests/lib/test_keys.h"
#include "tests/log/wal_scene.h"

static struct scene scene;

TestSuite(wal_damage, .timeout = 300); /* They take seconds; the machine may be busy. */

/* ---- damage ---- */

/* Batches 1 and 2 are in file 2, a copy of 2 in file 3, which recovery made; 3, 4 and the empty 5,
 * which follows when nothing happens any more, are in file 4. If `keyed`, files 3 and 4 are
 * encrypted. */
static uint64_t offsets[SCENE_BATCHES_MAX + 1]; /* Of file 4. */
static void small_log(bool keyed)
{
    scene_begin(&scene, 5);
    scene_append(&scene, 2, 90);
    if (keyed) scene_rotate(&scene);
    scene_crash_and_boot(&scene, SIM_KILL);
    scene_append(&scene, 2, 90);
    scene_run_us(&scene, 100 * 1000);
    CHECK(wal_durable(scene.rig->wal) == 5);
    scene_crash(&scene, SIM_KILL);
    CHECK(scene_batches(&scene, 4, offsets) == 3);
}

static void flip_and_expect_damage(wal_number_t number, uint64_t end)
{
    for (uint64_t at = 0; at < end; at++) {
        uint8_t mask = (uint8_t)(1 << at % 8);
        scene_file_flip(&scene, number, at, mask);
        cr_assert_eq(scene_boot_damaged(&scene), ERR_CORRUPT, "file %lu, offset %lu", number, at);
        cr_assert_not_null(strstr(scene.rig->why, "offset "));
        scene_file_flip(&scene, number, at, mask);
    }
}

/* Each byte in front of the last batch, but for what was copied and counts no more. */
Test(wal_damage, a_flipped_bit_before_the_last_batch_is_always_found)
{
    uint64_t second[SCENE_BATCHES_MAX + 1], third[SCENE_BATCHES_MAX + 1];
    small_log(true);
    CHECK(scene_batches(&scene, 2, second) == 2);
    CHECK(scene_batches(&scene, 3, third) == 1);
    flip_and_expect_damage(2, second[1]);
    flip_and_expect_damage(3, third[1]);
    flip_and_expect_damage(4, offsets[2]);
    scene_end(&scene);
}

static void count_entry(void *arg, const struct wal_record *record, batch_t batch)
{
    index_t *last = arg;
    (void)batch;
    if (record->kind == WAL_ENTRY) cr_assert_eq(record->index, ++*last);
}

static void flip_and_expect_salvage(wal_number_t number, uint64_t from, uint64_t to, index_t kept)
{
    char why[512];
    for (uint64_t at = from; at < to; at++) {
        index_t last = 0;
        const struct wal_handlers handlers = {.replayed = count_entry, .arg = &last};
        scene_file_flip(&scene, number, at, 1);
        cr_assert_eq(wal_salvage(scene.rig->env, &scene.rig->config, &handlers, why, sizeof(why)),
                     0);
        cr_assert_eq(last, kept, "file %lu, offset %lu: %lu entries", number, at, last);
        scene_file_flip(&scene, number, at, 1);
    }
}

/* Each batch has one entry. */
Test(wal_damage, salvage_replays_exactly_what_precedes_a_flipped_bit)
{
    uint64_t second[SCENE_BATCHES_MAX + 1], third[SCENE_BATCHES_MAX + 1];
    small_log(true);
    CHECK(scene_batches(&scene, 2, second) == 2);
    CHECK(scene_batches(&scene, 3, third) == 1);
    scene_boot(&scene); /* This provides an env; it only cuts the files and adds one. */
    flip_and_expect_salvage(2, 0, second[1], 0);
    flip_and_expect_salvage(3, 0, third[0], 2); /* File 2 still has the batch that was copied. */
    flip_and_expect_salvage(3, third[0], third[1], 1);
    flip_and_expect_salvage(4, 0, offsets[1], 2);
    flip_and_expect_salvage(4, offsets[1], offsets[2], 3);
    scene_end(&scene);
}

/* A file that recovery made is complete, so its batch is never taken for torn. */
Test(wal_damage, a_flipped_bit_in_a_copied_batch_is_always_found)
{
    uint64_t third[SCENE_BATCHES_MAX + 1];
    scene_begin(&scene, 17);
    scene_append(&scene, 2, 90);
    scene_crash_and_boot(&scene, SIM_KILL);
    scene_crash(&scene, SIM_KILL);
    CHECK(scene_batches(&scene, 3, third) == 1);
    for (uint64_t at = third[0]; at < third[1]; at++) {
        scene_file_flip(&scene, 3, at, (uint8_t)(1 << at % 8));
        cr_assert_eq(scene_boot_damaged(&scene), ERR_CORRUPT, "offset %lu", at);
        scene_file_flip(&scene, 3, at, (uint8_t)(1 << at % 8));
    }
    scene_end(&scene);
}

/* In the last batch it cannot be told from a torn write: the batch is cut, the others stay. */
Test(wal_damage, a_flipped_bit_in_the_last_batch_cuts_it)
{
    for (uint64_t at = 0; at < WAL_BATCH_HEAD_BYTES + CIPHER_TRAILER_BYTES; at++) {
        small_log(at % 2 == 0 || at >= WAL_BATCH_HEAD_BYTES);
        scene_file_flip(&scene, 4, offsets[2] + at, (uint8_t)(1 << at % 8));
        cr_assert_eq(scene_boot_damaged(&scene), 0, "%s", scene.rig->why);
        cr_assert(rig_found_prefix(scene.rig, 4));
        scene_end(&scene);
    }
}

/* A file that lost its end: the batches that are whole are there. */
Test(wal_damage, the_last_file_may_be_cut_at_every_byte)
{
    char path[WAL_PATH_BYTES];
    wal_path(path, SCENE_DIR, 4);
    for (uint64_t bytes = 0; bytes <= offsets[3]; bytes += bytes < SCENE_HEAD_BYTES - 8 ? 8 : 1) {
        small_log(bytes % 3 == 0);
        CHECK(disk_cut_file(scene.disk, path, bytes) == 0);
        cr_assert_eq(scene_boot_damaged(&scene), 0, "%s", scene.rig->why);
        index_t last = bytes >= offsets[2] ? 4 : bytes >= offsets[1] ? 3 : 2;
        cr_assert(rig_found_prefix(scene.rig, last), "cut to %lu", bytes);
        scene_end(&scene);
    }
}

/* Several files, several sectors: any lost sector in front of the last batch is found. */
Test(wal_damage, a_lost_sector_is_always_found)
{
    static const uint8_t zeroes[DISK_SECTOR_BYTES];
    uint8_t sector[DISK_SECTOR_BYTES];
    uint64_t batches[SCENE_BATCHES_MAX + 1];
    scene_begin(&scene, 6);
    scene_append(&scene, 9, 6000);
    scene_rotate(&scene); /* File 3 is encrypted. */
    scene_append(&scene, 5, 6000);
    scene_run_us(&scene, 100 * 1000);
    scene_crash(&scene, SIM_KILL);
    for (wal_number_t number = 2; number <= 3; number++) {
        size_t count = scene_batches(&scene, number, batches);
        /* A sector that holds the last batch's head takes the proof away with what it proves. */
        uint64_t end = number == 2 ? batches[count] : batches[count - 1] - sizeof sector;
        for (uint64_t at = 0; at < end; at += sizeof sector) {
            CHECK(scene_file_get(&scene, number, at, sector, sizeof sector) == sizeof sector);
            if (memcmp(sector, zeroes, sizeof sector) == 0) continue; /* A head's padding. */
            scene_file_put(&scene, number, at, zeroes, sizeof zeroes);
            cr_assert_eq(scene_boot_damaged(&scene), ERR_CORRUPT, "file %lu, offset %lu", number,
                         at);
            scene_file_put(&scene, number, at, sector, sizeof sector);
        }
    }
    scene_end(&scene);
}

/* Batches whose checksums hold, in places that are not theirs. */
Test(wal_damage, a_batch_of_another_place_is_refused)
{
    uint8_t first[512], second[512], old[512];
    uint64_t places[SCENE_BATCHES_MAX + 1];
    scene_begin(&scene, 7);
    for (unsigned i = 0; i < 4; i++)
        scene_append(&scene, 1, 96);
    scene_run_us(&scene, 100 * 1000);
    scene_crash(&scene, SIM_KILL);
    CHECK(scene_batches(&scene, 2, places) == 5);
    size_t bytes = (size_t)(places[1] - places[0]);
    CHECK(places[2] - places[1] == bytes && bytes <= sizeof first);
    scene_file_get(&scene, 2, places[0], first, bytes);
    scene_file_get(&scene, 2, places[1], second, bytes);

    scene_file_put(&scene, 2, places[1], first,
                   bytes); /* A write that went astray, over another. */
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    scene_file_put(&scene, 2, places[1], second, bytes);

    memset(old, 0, sizeof old);
    scene_file_put(&scene, 2, places[5], first, bytes); /* Behind the end. */
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    cr_expect_not_null(strstr(scene.rig->why, "batch number"));
    scene_file_put(&scene, 2, places[5], old, bytes);

    scene_file_get(&scene, 2, places[4], first,
                   WAL_BATCH_HEAD_BYTES); /* The last one, 16 bytes too far. */
    scene_file_put(&scene, 2, places[4], old, WAL_BATCH_HEAD_BYTES);
    scene_file_put(&scene, 2, places[4] + 16, first, WAL_BATCH_HEAD_BYTES);
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    scene_end(&scene);
}

/* The same in a file that has another behind it. */
Test(wal_damage, batches_that_changed_places_are_refused)
{
    static uint8_t first[SCENE_FILE_BYTES], second[SCENE_FILE_BYTES];
    uint64_t places[SCENE_BATCHES_MAX + 1];
    scene_begin(&scene, 7);
    scene_append(&scene, 14, 6000);
    scene_crash(&scene, SIM_KILL);
    CHECK(scene_batches(&scene, 2, places) >= 5);
    size_t bytes = (size_t)(places[1] - places[0]);
    CHECK(places[4] - places[3] == bytes);
    scene_file_get(&scene, 2, places[0], first, bytes);
    scene_file_get(&scene, 2, places[3], second, bytes);
    scene_file_put(&scene, 2, places[0], second, bytes);
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    scene_file_put(&scene, 2, places[3], first, bytes);
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    cr_expect_not_null(strstr(scene.rig->why, "batch number"));
    scene_end(&scene);
}

Test(wal_damage, a_file_in_the_place_of_another_is_refused)
{
    static uint8_t bytes[SCENE_FILE_BYTES];
    scene_begin(&scene, 8);
    scene_append(&scene, 14, 6000);
    scene_crash(&scene, SIM_KILL);
    CHECK(scene_file_get(&scene, 2, 0, bytes, sizeof bytes) == sizeof bytes);
    scene_file_put(&scene, 3, 0, bytes, sizeof bytes);
    cr_expect_eq(scene_boot_damaged(&scene), ERR_CORRUPT);
    scene_end(&scene);
}

/* What a user wrote may look like a batch of a log: it is none of this one. */
Test(wal_damage, the_image_of_a_batch_proves_nothing)
{
    struct buf image = {0};
    small_log(false);
    wal_batch_begin(&image);
    for (uint64_t salt = 0; salt < 3; salt++) {
        wal_batch_seal(buf_bytes(&image), 4, 1000, salt);
        scene_file_put(&scene, 4, offsets[3] + 512, image.data, image.len);
        cr_expect_eq(scene_boot_damaged(&scene), 0, "%s", scene.rig->why);
        scene_end(&scene);
        small_log(false);
    }
    buf_free(&image);
    scene_end(&scene);
}

/* ---- encryption ---- */

Test(wal_damage, a_missing_key_is_no_damage_and_changes_nothing)
{
    small_log(true);
    uint64_t before = disk_hash(scene.disk);
    scene.keys = test_keys("b");
    cr_expect_eq(scene_boot_damaged(&scene), ERR_DATA_KEY);
    cr_expect_not_null(strstr(scene.rig->why, "0000000003.wal"), "%s", scene.rig->why);
    cr_expect_not_null(strstr(scene.rig->why, TEST_KEYS_PATH));
    cr_expect_eq(disk_hash(scene.disk), before);
    scene_end(&scene);
}

/* File 3 was written by recovery, and file 4 by appends. An entry of the rig repeats one byte. */
Test(wal_damage, each_encrypted_file_has_its_own_salt_and_only_its_key_reveals_it)
{
    static uint8_t bytes[SCENE_FILE_BYTES];
    struct key_header headers[2];
    uint8_t entry[32];
    small_log(true);
    for (unsigned i = 0; i < 2; i++) {
        struct slice file = {bytes, scene_file_get(&scene, 3 + i, 0, bytes, sizeof bytes)};
        struct buf plain = {0};
        memset(entry, 3 + (int)i, sizeof entry);
        cr_assert(contents_key_header(file, &headers[i]));
        cr_assert_eq(contents_decrypt(&scene.keys, file, &plain), 0);
        cr_expect_null(memmem(file.data, file.len, entry, sizeof entry));
        cr_expect_not_null(memmem(plain.data, plain.len, entry, sizeof entry));
        buf_free(&plain);
    }
    cr_expect_arr_neq(headers[0].salt, headers[1].salt, KEY_SALT_BYTES);
    scene_end(&scene);
}

static int dir_sync_fails(struct env *env, const char *path)
{
    (void)env;
    (void)path;
    return ERR_FILES;
}

static uint64_t plain_bytes(void)
{
    struct key_usage usage = {0};
    wal_key_usage(scene.rig->wal, &usage);
    return key_usage_of(&usage, KEY_ID_PLAIN);
}

/* Until the folder is synced, a power cut can bring a deleted file back. */
Test(wal_damage, a_file_counts_until_its_deletion_is_durable)
{
    scene_begin(&scene, 20);
    scene_append(&scene, 2, 100);
    scene_run_us(&scene, 100 * 1000);
    scene_rotate(&scene);
    cr_expect_not(wal_rekey(scene.rig->wal), "the new file comes first");
    scene_run_us(&scene, 100 * 1000);
    cr_expect(wal_rekey(scene.rig->wal));
    const struct env_ops *real_ops = scene.rig->env->ops;
    struct env_ops ops = *real_ops;
    ops.dir_sync = dir_sync_fails;
    scene.rig->env->ops = &ops;
    rig_release(scene.rig, 0, 2);
    scene_run_us(&scene, 3 * 1000 * 1000);
    cr_expect_gt(plain_bytes(), 0);
    scene.rig->env->ops = real_ops;
    scene_run_us(&scene, 2 * 1000 * 1000);
    cr_expect_eq(plain_bytes(), 0);
    cr_expect_not(wal_rekey(scene.rig->wal));
    scene_end(&scene);
}

/* ---- faults ---- */

static bool space_low(void *arg)
{
    (void)arg;
    return scene.rig->low;
}
static bool space_fine(void *arg)
{
    (void)arg;
    return !scene.rig->low;
}

Test(wal_damage, a_full_disk_is_told_and_recovers_by_itself)
{
    scene_begin(&scene, 11);
    scene_append(&scene, 2, 100);
    disk_set_capacity(scene.disk, 3 * SCENE_FILE_BYTES);
    for (unsigned i = 0; i < 20; i++)
        rig_entry(scene.rig, 0, 12000);
    CHECK(world_run_until(scene.world, space_low, NULL, 1000 * 1000));
    scene_run_us(&scene, 5 * 1000 * 1000);
    cr_expect_not(rig_durable(scene.rig), "the batch waits");
    cr_expect_eq(scene.rig->space_calls_count, 1, "told once");
    struct wal_stats stats;
    wal_stats(scene.rig->wal, &stats);
    cr_expect_gt(stats.stall_us, 4 * 1000 * 1000);

    disk_set_capacity(scene.disk, UINT64_MAX / 2);
    scene_wait_durable(&scene);
    CHECK(world_run_until(scene.world, space_fine, NULL, 1000 * 1000));
    cr_expect_eq(scene.rig->space_calls_count, 2);
    scene_crash_and_boot(&scene, SIM_POWER);
    scene_end(&scene);
}

Test(wal_damage, a_log_opens_on_a_full_disk)
{
    scene_begin(&scene, 12);
    scene_append(&scene, 12, 6000);
    scene_crash(&scene, SIM_POWER);
    disk_set_capacity(scene.disk, 5 * SCENE_FILE_BYTES);
    scene_boot(&scene);
    cr_expect_eq(scene.rig->err, 0, "%s", scene.rig->why);
    scene_end(&scene);
}

/* Every start goes on in a new file; what the last one left of zeroes goes back to the disk, also
 * while partition 0 needs all that was ever written. */
Test(wal_damage, starts_do_not_fill_the_disk)
{
    scene_begin(&scene, 18);
    disk_set_capacity(scene.disk, 6 * SCENE_FILE_BYTES);
    for (unsigned i = 0; i < 12; i++) {
        scene_append(&scene, 1, 100);
        scene_run_us(&scene, 10 * 1000);
        cr_assert_not(scene.rig->low, "start %u", i);
        scene_crash_and_boot(&scene, i % 2 == 0 ? SIM_KILL : SIM_POWER);
    }
    scene_end(&scene);
}

/* Nobody can lead where terms and votes are not written. There is no room for a whole file here,
 * however often the node starts; once there is, the log goes on in whole ones. */
Test(wal_damage, a_full_disk_takes_votes_also_after_a_start)
{
    struct wal_stats stats;
    scene_begin(&scene, 19);
    scene_rotate(&scene);
    scene_append(&scene, 2, 100);
    scene_crash(&scene, SIM_POWER);
    scene.rig->config.file_bytes = 4 * WAL_SMALL_BYTES;
    disk_set_capacity(scene.disk, 2 * WAL_SMALL_BYTES);
    scene_boot(&scene);
    for (unsigned i = 0; i < 5; i++) {
        rig_vote(scene.rig, 1);
        scene_wait_durable(&scene);
        scene_rotate(&scene); /* A new key must not wait for a new file here. */
        (void)wal_rekey(scene.rig->wal);
        rig_entry(scene.rig, 0, 100);
        scene_wait_durable(&scene);
        cr_assert(scene.rig->low);
        scene_crash_and_boot(&scene, i % 2 == 0 ? SIM_KILL : SIM_POWER);
        cr_assert_eq(scene.rig->found[1].term, i + 1);
    }
    rig_vote(scene.rig, 1);
    scene_wait_durable(&scene);
    disk_set_capacity(scene.disk, UINT64_MAX / 2);
    CHECK(world_run_until(scene.world, space_fine, NULL, 2000 * 1000));
    for (unsigned i = 0; i < 400; i++)
        rig_entry(scene.rig, 0, 30000);
    scene_wait_durable(&scene);
    wal_stats(scene.rig->wal, &stats);
    cr_expect_gt(stats.bytes, 2 * WAL_SMALL_BYTES);
    scene_crash_and_boot(&scene, SIM_POWER);
    scene_end(&scene);
}

/* The next file is made, but the folder's sync finds no room: what is written there would go with
 * the name when the power fails. */
Test(wal_damage, a_file_without_a_durable_name_is_never_written_to)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        scene_begin(&scene, seed);
        scene_append(&scene, 9, 6000);
        disk_fail_dir_syncs(scene.disk, 2); /* Neither a whole file nor a small one. */
        scene_append(&scene, 12, 6000);
        scene_crash_and_boot(&scene, SIM_POWER); /* The rig compares. */
        scene_end(&scene);
    }
}

Test(wal_damage, a_stalled_disk_is_seen)
{
    struct wal_stats stats;
    scene_begin(&scene, 13);
    scene_append(&scene, 2, 100);
    scene_run_us(&scene, 100 * 1000);
    wal_stats(scene.rig->wal, &stats);
    cr_expect_eq(stats.stall_us, 0);
    disk_stall(sim_node_disk(scene.node), 2 * 1000 * 1000);
    rig_entry(scene.rig, 0, 100);
    scene_run_us(&scene, 600 * 1000);
    wal_stats(scene.rig->wal, &stats);
    cr_expect_gt(stats.stall_us, 500 * 1000);
    scene_wait_durable(&scene);
    wal_stats(scene.rig->wal, &stats);
    cr_expect_geq(stats.sync_us_max, 1900 * 1000);
    scene_end(&scene);
}

/* Appends one entry and returns how long it took to become durable. */
static uint64_t append_us(void)
{
    uint64_t begun_us = world_now_us(scene.world);
    batch_t batch = rig_entry(scene.rig, 0, 100);
    while (wal_durable(scene.rig->wal) < batch)
        cr_assert(world_step(scene.world));
    return world_now_us(scene.world) - begun_us;
}

/* Syncing after each MiB would take four syncs even for the smallest file. */
Test(wal_damage, on_a_slow_disk_a_new_file_takes_few_syncs)
{
    enum { SYNC_US = 1000 * 1000 };
    scene_begin(&scene, 13);
    scene_crash(&scene, SIM_KILL);
    scene.rig->config.file_bytes = 16 * 1024 * 1024;
    sim_node_slow_syncs(scene.node, SYNC_US, SYNC_US);
    scene_boot(&scene);
    cr_expect_lt(append_us(), 5 * SYNC_US, "the first file after a start");
    while (!wal_turn(scene.rig->wal))
        cr_assert(world_step(scene.world));
    scene_run_us(&scene, 4 * SYNC_US);
    cr_expect(wal_turn(scene.rig->wal), "a later file");
    scene_end(&scene);
}

Test(wal_damage, a_sync_that_fails_stops_the_process, .signal = SIGABRT)
{
    scene_begin(&scene, 14);
    scene_append(&scene, 2, 100);
    scene_run_us(&scene, 100 * 1000);
    disk_fail_syncs(scene.disk, 1);
    rig_entry(scene.rig, 0, 100);
    scene_run_us(&scene, 100 * 1000);
}

Test(wal_damage, a_write_that_fails_stops_the_process, .signal = SIGABRT)
{
    scene_begin(&scene, 15);
    scene_append(&scene, 2, 100);
    scene_run_us(&scene, 100 * 1000);
    disk_fail_writes(scene.disk, 1);
    rig_entry(scene.rig, 0, 100);
    scene_run_us(&scene, 100 * 1000);
}
