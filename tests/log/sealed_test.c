/* tests/log/sealed_test.c -- backup files are either read back unchanged or rejected.
 *
 * Method: files on a simulated disk are corrupted at every byte, or truncated. */
#include "log/store/sealed.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/world.h"
#include "log/store/backup.h"
#include "log/store/run.h"

static struct world *world;
static struct env *env;
static struct sealed_key key, no_key;
static void set_up(void)
{
    world = world_create(1);
    struct sim_node *node = sim_node_create(world, "n1", NULL, NULL);
    env = sim_node_env(node);
    cr_assert_eq(sealed_key_make(slice_str("a secret of at least 32 bytes, indeed"), &key), 0);
    cr_assert_eq(env_dir_make(env, "/data"), 0);
}
static void tear_down(void)
{
    world_destroy(world);
}
TestSuite(sealed, .init = set_up, .fini = tear_down, .timeout = 60);

static void put(const char *path, const struct sealed_key *with, struct slice bytes)
{
    struct sealed_writer *writer;
    uint64_t file_bytes;
    cr_assert_eq(sealed_create(env, path, with, &writer), 0);
    cr_assert_eq(sealed_put(writer, bytes), 0);
    cr_assert_eq(sealed_end(writer, &file_bytes), 0);
}

static int get(const char *path, const struct sealed_key *with, struct buf *out)
{
    struct sealed_reader *reader;
    struct slice piece;
    int err = sealed_open(env, path, with, &reader);
    if (err != 0) return err;
    out->len = 0;
    do {
        err = sealed_next(reader, 1000, &piece);
        if (err == 0) buf_put(out, piece.data, piece.len);
    } while (err == 0 && piece.len > 0);
    sealed_close(reader);
    return err;
}

static void expect_round(const struct sealed_key *with, size_t bytes)
{
    struct buf in = {0}, out = {0};
    for (size_t i = 0; i < bytes; i++)
        buf_u8(&in, (uint8_t)(i * 7 + i / 251));
    put("/data/file", with, buf_bytes(&in));
    cr_expect_eq(get("/data/file", with, &out), 0, "%zu bytes", bytes);
    cr_expect(slice_equal(buf_bytes(&in), buf_bytes(&out)), "%zu bytes", bytes);
    buf_free(&in);
    buf_free(&out);
}

Test(sealed, a_file_of_any_length_is_read_as_it_was_written)
{
    const size_t piece = SEALED_PIECE_BYTES;
    const size_t lengths[] = {0, 1, piece - 1, piece, piece + 1, 3 * piece};
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++) {
        expect_round(&no_key, lengths[i]);
        expect_round(&key, lengths[i]);
    }
}

static void file_get(const char *path, struct buf *out)
{
    struct env_file *file;
    uint64_t bytes;
    size_t got;
    cr_assert_eq(env_file_open(env, path, ENV_READ, &file), 0);
    cr_assert_eq(env_file_size(env, file, &bytes), 0);
    out->len = 0;
    cr_assert_eq(env_file_read(env, file, buf_grow(out, bytes), bytes, 0, &got), 0);
    env_file_close(env, file);
}

static void file_put(const char *path, struct slice bytes)
{
    struct env_file *file;
    cr_assert_eq(env_file_open(env, path, ENV_WRITE | ENV_CREATE, &file), 0);
    cr_assert_eq(env_file_truncate(env, file, 0), 0);
    cr_assert_eq(env_file_write(env, file, bytes.data, bytes.len, 0), 0);
    env_file_close(env, file);
}

/* Flip a bit in each byte, and try every truncation. */
static void expect_damage_is_found(const struct sealed_key *with)
{
    struct buf whole = {0}, out = {0};
    put("/data/file", with, slice_str("what was said"));
    file_get("/data/file", &whole);
    for (size_t i = 0; i < whole.len; i++) {
        whole.data[i] ^= 1;
        file_put("/data/bad", buf_bytes(&whole));
        cr_expect_neq(get("/data/bad", with, &out), 0, "byte %zu", i);
        whole.data[i] ^= 1;
        file_put("/data/bad", (struct slice){whole.data, i});
        cr_expect_neq(get("/data/bad", with, &out), 0, "cut to %zu", i);
    }
    buf_u8(&whole, 0);
    file_put("/data/bad", buf_bytes(&whole));
    cr_expect_eq(get("/data/bad", with, &out), ERR_CORRUPT);
    buf_free(&whole);
    buf_free(&out);
}

Test(sealed, corrupted_and_truncated_files_are_rejected)
{
    expect_damage_is_found(&no_key);
    expect_damage_is_found(&key);
}

Test(sealed, the_wrong_key_is_rejected)
{
    struct sealed_key other;
    struct buf out = {0};
    cr_expect_eq(sealed_key_make(slice_str("short"), &other), ERR_INVAL);
    cr_assert_eq(sealed_key_make(slice_str("another secret of at least 32 bytes!"), &other), 0);
    put("/data/file", &key, slice_str("what was said"));
    cr_expect_eq(get("/data/file", &other, &out), ERR_PERM);
    cr_expect_eq(get("/data/file", &no_key, &out), ERR_PERM);
    put("/data/file", &no_key, slice_str("what was said"));
    cr_expect_eq(get("/data/file", &key, &out), ERR_PERM);
    buf_free(&out);
}

/* ---- backups ---- */

static struct backup sample_backup(void)
{
    struct backup backup = {.cluster = 5, .level = 3, .number = 7, .time_ms = 99, .parts_count = 2};
    backup.parts = mem_zero(2 * sizeof(backup.parts[0]));
    backup.parts[0] = (struct backup_part){2, {{3, 0, 10, 100}, {7, 10, 12, 50}}};
    backup.parts[1] = (struct backup_part){1, {{3, 0, 4, 100}}};
    return backup;
}

Test(sealed, a_list_is_read_as_it_was_written)
{
    struct backup in = sample_backup(), out;
    struct backup_numbers numbers;
    cr_assert_eq(backup_save(env, "/data", &key, &in), 0);
    cr_assert_eq(backup_numbers(env, "/data", &numbers), 0);
    cr_expect_eq(numbers.list, 7);
    cr_assert_eq(backup_load(env, "/data", &key, 7, &out), 0);
    cr_expect(out.cluster == 5 && out.level == 3 && out.time_ms == 99 && out.parts_count == 2);
    cr_expect(out.parts[0].links_count == 2 && out.parts[0].links[1].to == 12);
    cr_expect_eq(backup_load(env, "/data", &key, 8, &out), ERR_NOT_FOUND);
    backup_free(&in);
    backup_free(&out);
}

/* A gap between a partition's incremental backups would mean lost messages. */
Test(sealed, a_list_with_a_gap_is_refused)
{
    struct backup in = sample_backup(), out;
    struct buf bytes = {0};
    in.parts[0].links[1].from = 11;
    backup_encode(&in, &bytes);
    cr_expect_eq(backup_decode(buf_bytes(&bytes), &out), ERR_CORRUPT);
    buf_free(&bytes);
    backup_free(&in);
}

enum { ROWS = 5000 };

/* Build a run file as a node would, and store its bytes in `out`. */
static void run_make(struct buf *out)
{
    struct run_writer *writer;
    uint64_t bytes;
    char name[16];
    cr_assert_eq(run_writer_open(env, "/data/run", NULL, 42, &writer), 0);
    for (unsigned i = 0; i < ROWS; i++) {
        struct row_key key_of;
        int len = snprintf(name, sizeof(name), "c/%05u", i);
        row_key_make(&key_of, (struct slice){name, (size_t)len}, ROW_ATTRIBUTE, slice_str("k"));
        struct row row = {.key = row_key_bytes(&key_of), .value = slice_str(name), .index = 9};
        cr_assert_eq(run_writer_add(writer, &row), 0);
    }
    cr_assert_eq(run_writer_finish(writer, 0, 9, 5, &bytes), 0);
    run_writer_close(writer);
    file_get("/data/run", out);
}

static int rows_write(struct slice run, index_t to, struct backup_link *link)
{
    struct backup_writer *writer;
    struct backup_rows rows = {
        .cluster = 5, .part = 1, .run_bytes = run.len, .facts = {.index = to, .term = 1}};
    int err = backup_rows_create(env, "/data", &key, 3, &rows, &writer);
    for (size_t at = 0, now; err == 0 && at < run.len; at += now) {
        now = run.len - at < 777 ? run.len - at : 777;
        err = backup_rows_put(writer, (struct slice){(const uint8_t *)run.data + at, now});
    }
    if (err == 0) return backup_rows_end(writer, link);
    backup_rows_drop(writer);
    return err;
}

Test(sealed, rows_are_verified_on_write_and_on_read)
{
    struct buf run = {0}, again = {0};
    struct backup_link link;
    struct backup_reader *reader;
    const struct backup_rows *rows;
    struct slice piece;
    run_make(&run);
    cr_expect_eq(rows_write(buf_bytes(&run), 10, &link), ERR_CORRUPT, "entries are missing");
    run.data[run.len / 2] ^= 1;
    cr_expect_eq(rows_write(buf_bytes(&run), 9, &link), ERR_CORRUPT, "damaged on its way");
    run.data[run.len / 2] ^= 1;
    cr_expect_eq(rows_write((struct slice){run.data, run.len - 40}, 9, &link), ERR_CORRUPT);
    cr_assert_eq(rows_write(buf_bytes(&run), 9, &link), 0);
    cr_expect(link.from == 0 && link.to == 9);

    cr_assert_eq(backup_rows_open(env, "/data", &key, 3, 1, &link, &reader, &rows), 0);
    cr_expect(rows->cluster == 5 && rows->facts.index == 9);
    do {
        cr_assert_eq(backup_rows_next(reader, &piece), 0);
        buf_put(&again, piece.data, piece.len);
    } while (piece.len > 0);
    cr_expect(slice_equal(buf_bytes(&run), buf_bytes(&again)));
    backup_rows_close(reader);
    link.file_bytes++;
    cr_expect_eq(backup_rows_open(env, "/data", &key, 3, 1, &link, &reader, &rows), ERR_CORRUPT);
    buf_free(&run);
    buf_free(&again);
}

/* Files left incomplete by a power failure have temporary names, and are deleted. */
Test(sealed, incomplete_files_are_ignored_and_deleted)
{
    struct backup_numbers numbers;
    file_put("/data/00000004-000.rows.new", slice_str("half"));
    file_put("/data/00000005-1023.rows.new", slice_str("half"));
    file_put("/data/notes.txt", slice_str("an operator's"));
    cr_assert_eq(backup_numbers(env, "/data", &numbers), 0);
    cr_expect(numbers.list == 0 && numbers.any == 5);
    backup_tidy(env, "/data");
    cr_assert_eq(backup_numbers(env, "/data", &numbers), 0);
    cr_expect_eq(numbers.any, 0);
    struct env_file *file;
    cr_assert_eq(env_file_open(env, "/data/notes.txt", ENV_READ, &file), 0);
    env_file_close(env, file);
}

Test(sealed, rows_files_are_listed_by_partition_and_number)
{
    static const char *const names[] = {"/data/00000002-1023.rows", "/data/00000010-102.rows",
                                        "/data/00000002-102.rows", "/data/00000002.backup",
                                        "/data/00000011-102.rows.new"};
    struct backup_file *files;
    size_t count;
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        file_put(names[i], slice_str("x"));
    cr_assert_eq(backup_rows_files(env, "/data", &files, &count), 0);
    cr_assert_eq(count, 3);
    cr_expect(files[0].part == 102 && files[0].number == 2);
    cr_expect(files[1].part == 102 && files[1].number == 10);
    cr_expect(files[2].part == 1023 && files[2].number == 2);
    free(files);
}

Test(sealed, an_older_key_opens_its_files_and_is_not_used_for_new_ones)
{
    struct sealed_key newer;
    struct buf out = {0};
    put("/data/old", &key, slice_str("old"));
    cr_assert_eq(sealed_key_make(slice_str("another secret of at least 32 bytes"), &newer), 0);
    cr_expect_eq(get("/data/old", &newer, &out), ERR_PERM);
    memcpy(newer.older, key.bytes, sizeof(newer.older));
    newer.has_older = true;
    cr_expect_eq(get("/data/old", &newer, &out), 0);
    put("/data/new", &newer, slice_str("new"));
    cr_expect_eq(get("/data/new", &key, &out), ERR_PERM);
    buf_free(&out);
}
