/* tests/log/data_keys_test.c -- the key file, the cipher and encrypted files. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "jepsen/sim/world.h"
#include "log/crypt/data_file.h"
#include "tests/lib/test_keys.h"

#define ONE "0123456789abcdef0123456789abcdef"
#define TWO "a-password-with-a#sign-in-it-+/=!$%&"

static const char path[] = "/data/file";
static struct world *world;
static struct disk *disk;
static struct env *env;
static struct data_keys keys;
static struct file_key key;
static char why[512];
static uint8_t content[5 * DATA_PIECE_BYTES], back[sizeof(content) + 1];

static void set_up(void)
{
    world = world_create(1);
    struct sim_node *node = sim_node_create(world, "a", NULL, NULL);
    disk = sim_node_disk(node);
    env = sim_node_env(node);
    keys = test_keys("a");
    file_key_create(env, &keys, &key);
    for (size_t i = 0; i < sizeof(content); i += 8)
        put_u64(content + i, env_random(env));
}
static void tear_down(void)
{
    world_destroy(world);
}
TestSuite(data_keys, .init = set_up, .fini = tear_down, .timeout = 60);

/* ---- the key file ---- */

static int parse(const char *text, struct data_keys *out)
{
    return data_keys_parse(slice_str(text), "/etc/k", out, why, sizeof(why));
}

Test(data_keys, a_file_gives_the_same_keys_however_it_was_saved)
{
    static const char *const texts[] = {
        ONE "\n" TWO,
        "\xef\xbb\xbf" ONE "\r\n" TWO "\r\n",
        "\n# new\n  " ONE " \t\n\n" TWO "  # old\n\n",
        ONE "\n\xef\xbb\xbf" TWO "\n" ONE "\n",
    };
    struct data_keys clean, other;
    cr_assert_eq(parse(ONE "\n" TWO "\n", &clean), 0);
    cr_assert_eq(clean.count, 2);
    cr_expect_eq(clean.current, clean.keys[0].id);
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        cr_assert_eq(parse(texts[i], &other), 0, "%s", why);
        cr_expect_arr_eq(&other, &clean, sizeof(clean), "text %zu", i);
    }
}

Test(data_keys, a_bad_file_is_refused_with_its_line_but_without_its_secret)
{
    static const char *const cases[][2] = {
        {"# nothing\n\n", "/etc/k: the file contains no key; restore it"},
        {ONE "\n\n0123456789abcdef0123456789abcde\n", "line 3: a key must have at least 32"},
        {ONE "\nnone\n", "line 2: `none` must come before"},
        {"\1" ONE, "line 1: a key must be ASCII text"},
        {"The data key of our production cluster\n" ONE, "line 1: a key must not contain spaces"},
        {"-----BEGIN OPENSSH PRIVATE KEY-----\n" ONE, "line 1: a key must not contain spaces"},
        {ONE "\r" TWO "\r", "line 1: lines must end with LF or CRLF"},
        {ONE "\t; old", "line 1: a key must not contain spaces"},
        {"\n" ONE "\xc2\xa0", "line 2: a key must be ASCII text"}, /* A no-break space. */
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        cr_expect_eq(parse(cases[i][0], &keys), ERR_INVAL);
        cr_expect_not_null(strstr(why, cases[i][1]), "%s", why);
        cr_expect_null(strstr(why, "0123456789"));
    }
    struct buf many = {0};
    for (unsigned i = 0; i <= DATA_KEYS_MAX; i++)
        buf_printf(&many, ONE "%u\n", i);
    cr_expect_eq(data_keys_parse(buf_bytes(&many), "k", &keys, why, sizeof(why)), ERR_INVAL);
    cr_expect_not_null(strstr(why, "line 17"), "%s", why);
    buf_free(&many);
}

Test(data_keys, nothing_is_encrypted_after_none)
{
    cr_expect_eq(data_keys_writing(&keys), test_key_id('a'));
    keys = test_keys("-a");
    cr_expect_eq(data_keys_writing(&keys), KEY_ID_PLAIN);
    cr_expect_not_null(data_keys_find(&keys, test_key_id('a')));
}

/* ---- the cipher ---- */

/* The file was produced by another implementation, from the description in log/FORMAT.md. */
Test(data_keys, the_format_is_the_documented_one)
{
    static const char hex[] =
        "7061726c7365616c0200000091dd26cd000102030405060708090a0b0c0d0e0f"
        "101112131415161718191a1b1c1d1e1f6aff2469e09d6a93862f591b55cb99f1"
        "89bef34617a1669cd39203be002d02e73cec45a5d7cacedb2f32d12c59";
    uint8_t file[sizeof(hex) / 2], sealed[5 + CIPHER_TRAILER_BYTES];
    struct buf plain = {0};
    cr_assert(hex_decode(slice_str(hex), file, sizeof(file)));
    cr_assert_eq(parse(ONE, &keys), 0);
    cr_assert_eq(data_file_decrypt(&keys, (struct slice){file, sizeof(file)}, &plain), 0);
    cr_expect(slice_is(buf_bytes(&plain), "hello"));
    cr_assert_eq(file_key_open(&keys, (struct slice){file, sizeof(file)}, &key), 0);
    struct cipher *cipher = cipher_create(&key);
    cipher_seal(cipher, 0, slice_str("hello"), sealed);
    cr_expect_arr_eq(sealed, file + KEY_HEADER_BYTES, sizeof(sealed));
    cipher_destroy(cipher);
    buf_free(&plain);
}

/* A virtual machine that is resumed twice from one snapshot can encrypt different data with the
 * same key and position. The nonces must still differ, or the ciphertexts would reveal where the
 * plaintexts differ. */
Test(data_keys, other_content_at_the_same_position_gets_another_nonce)
{
    uint8_t sealed[2][64 + CIPHER_TRAILER_BYTES];
    for (unsigned i = 0; i < 2; i++) {
        struct cipher *cipher = cipher_create(&key);
        content[63] = (uint8_t)i;
        cipher_seal(cipher, 7, (struct slice){content, 64}, sealed[i]);
        struct slice message = {sealed[i], sizeof(sealed[i])};
        cr_expect_not(cipher_open(cipher, 8, message, back), "at another position");
        cr_expect(cipher_open(cipher, 7, message, back));
        cipher_destroy(cipher);
    }
    cr_expect_arr_neq(sealed[0], sealed[1], 16);
}

/* ---- files ---- */

static void file_write(size_t bytes, size_t step)
{
    struct data_writer *writer;
    cr_assert_eq(data_writer_open(env, path, &key, &writer), 0);
    for (size_t at = 0; at < bytes; at += step) {
        struct slice now = {content + at, bytes - at < step ? bytes - at : step};
        CHECK(data_writer_put(writer, now) == 0);
    }
    cr_assert_eq(data_writer_finish(writer), 0);
    data_writer_close(writer);
}

static int file_read(bool direct, uint64_t offset, size_t bytes, size_t *got)
{
    struct data_reader *reader;
    CHECK(data_reader_open(env, path, &key, direct, &reader) == 0);
    int err = data_reader_read(reader, back, bytes, offset, got);
    data_reader_close(reader);
    return err;
}

Test(data_keys, any_range_of_a_file_can_be_read)
{
    static const size_t edges[] = {0, 1, 4095, 4096, 4097, 8192, 12000, sizeof(content)};
    for (size_t size = 0; size < ARRAY_COUNT(edges); size++) {
        file_write(edges[size], size % 2 == 0 ? 1000 : 9000);
        cr_assert_not(disk_holds(disk, (struct slice){content, 8}));
        for (size_t i = 0; i < ARRAY_COUNT(edges) * ARRAY_COUNT(edges); i++) {
            size_t from = edges[i / ARRAY_COUNT(edges)], want = edges[i % ARRAY_COUNT(edges)], got;
            size_t left = from < edges[size] ? edges[size] - from : 0;
            CHECK(file_read(i % 3 == 0, from, want, &got) == 0);
            CHECK(got == (want < left ? want : left));
            CHECK(memcmp(back, content + from, got) == 0);
        }
    }
}

Test(data_keys, damage_is_never_taken_for_a_wrong_key_nor_the_reverse)
{
    struct file_key found;
    size_t got;
    file_write(5000, 5000);
    for (uint64_t at = 0; at < data_file_size(key.id, 5000); at += at < 100 ? 1 : 7) {
        CHECK(disk_flip(disk, path, at, 1) == 0);
        CHECK(data_file_key(env, path, &keys, &found) != ERR_DATA_KEY);
        CHECK(data_file_check_key(env, path, &keys, why, sizeof(why)) == 0);
        CHECK(file_read(true, 0, 5000, &got) == ERR_CORRUPT);
        CHECK(disk_flip(disk, path, at, 1) == 0);
    }
    keys = test_keys("b");
    cr_expect_eq(data_file_check_key(env, path, &keys, why, sizeof(why)), ERR_DATA_KEY);
    cr_expect(strstr(why, path) != NULL && strstr(why, TEST_KEYS_PATH) != NULL, "%s", why);
    keys.keys[0].id = key.id;
    cr_expect_eq(data_file_key(env, path, &keys, &found), ERR_DATA_KEY, "the same id by chance");
}
