/* tests/raft/identity_test.c -- a node knows its folder again, and no other. */
#include "raft/wire/identity.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#include "log/env/env_uv.h"
#include "tests/lib/dir.h"

static struct dir dir;
static struct env_uv *uv;
static struct env *env;
static char why[512];

static const char map[] =
    "{\"cluster\":\"00000000000000aa\",\"partitions\":16,\"nodes\":["
    "{\"node\":1,\"client\":\"127.0.0.1:20501\",\"peer\":\"127.0.0.1:20511\"},"
    "{\"node\":3,\"client\":\"[::1]:20503\",\"peer\":\"[::1]:20513\"}]}";

static void set_up(void)
{
    dir_set_up(&dir);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    env = env_uv_env(uv);
}
static void tear_down(void)
{
    env_uv_destroy(uv);
    dir_tear_down(&dir);
}
TestSuite(identity, .init = set_up, .fini = tear_down, .timeout = 10);

static void save_one(void)
{
    struct identity identity;
    cr_assert_eq(identity_parse_map(slice_str(map), &identity, why, sizeof why), 0, "%s", why);
    identity.node = 3;
    identity.incarnation = 1;
    cr_assert_eq(identity_save(env, dir.path, &identity), 0);
}

Test(identity, what_was_saved_is_loaded)
{
    struct identity got;
    save_one();
    cr_assert_eq(identity_load(env, dir.path, 3, &got, why, sizeof why), 0, "%s", why);
    cr_expect_eq(got.cluster, 0xaa);
    cr_expect_eq(got.parts_count, 16);
    cr_expect_eq(got.nodes_count, 2);
    cr_expect_eq(got.nodes[1].number, 3);
    cr_expect_str_eq(got.nodes[1].peer.host, "::1");
    cr_expect_eq(got.nodes[1].peer.port, 20513);
    cr_expect_eq(got.incarnation, 1);
    cr_expect_not(got.formed);
}

Test(identity, an_empty_folder_has_none)
{
    struct identity got;
    cr_expect_eq(identity_load(env, dir.path, 3, &got, why, sizeof why), ERR_NOT_FOUND);
}

Test(identity, a_folder_of_another_node_is_refused)
{
    struct identity got;
    save_one();
    cr_expect_eq(identity_load(env, dir.path, 1, &got, why, sizeof why), ERR_FOREIGN);
    cr_expect(strstr(why, "to node 3") != NULL, "%s", why);
}

Test(identity, a_folder_with_other_files_is_refused)
{
    struct identity got;
    dir_put(&dir, "holiday.jpg", 0, slice_str("sun"));
    cr_expect_eq(identity_load(env, dir.path, 1, &got, why, sizeof why), ERR_FOREIGN);
}

/* Every byte of the file changed: never loaded as something else. */
Test(identity, damage_is_found)
{
    struct identity got;
    save_one();
    for (uint64_t at = 0; at < dir_size(&dir, "identity"); at++) {
        dir_flip(&dir, "identity", at, 1);
        int err = identity_load(env, dir.path, 3, &got, why, sizeof why);
        cr_expect(err == ERR_CORRUPT, "byte %llu", (unsigned long long)at);
        dir_flip(&dir, "identity", at, 1);
    }
}

Test(identity, maps_that_break_a_rule_are_refused_with_words)
{
    static const char *const bad[] = {
        "",
        "[]",
        "{\"cluster\":1}",
        "{\"cluster\":\"0000000000000000\"}",
        "{\"cluster\":\"00000000000000aa\",\"partitions\":0,\"nodes\":[]}",
        "{\"cluster\":\"00000000000000aa\",\"partitions\":16,\"nodes\":[]}",
        "{\"cluster\":\"00000000000000aa\",\"partitions\":16,\"nodes\":[{\"node\":1}]}",
        ("{\"cluster\":\"00000000000000aa\",\"partitions\":16,\"nodes\":["
         "{\"node\":2,\"client\":\"a:1\",\"peer\":\"a:2\"},"
         "{\"node\":2,\"client\":\"a:1\",\"peer\":\"a:2\"}]}"),
    };
    struct identity got;
    for (size_t i = 0; i < ARRAY_COUNT(bad); i++) {
        why[0] = '\0';
        cr_expect_eq(identity_parse_map(slice_str(bad[i]), &got, why, sizeof why), ERR_INVAL, "%s",
                     bad[i]);
        cr_expect_neq(why[0], '\0');
    }
}

Test(identity, a_node_knows_whether_the_map_has_it_where_it_is)
{
    struct identity got;
    cr_assert_eq(identity_parse_map(slice_str(map), &got, why, sizeof why), 0, "%s", why);
    got.node = 1;
    struct env_address client = {"127.0.0.1", 20501}, peer = {"127.0.0.1", 20511};
    cr_expect(identity_is_at(&got, &client, &peer));
    cr_expect_not(identity_is_at(&got, &client, &(struct env_address){"127.0.0.1", 20512}));
    cr_expect_not(identity_is_at(&got, &(struct env_address){"127.0.0.2", 20501}, &peer));
}

/* ---- levels ---- */

static void parse(const char *text, struct identity *out)
{
    cr_assert_eq(identity_parse_map(slice_str(text), out, why, sizeof why), 0, "%s", why);
}

static const char two[] =
    "{\"cluster\":\"00000000000000aa\",\"level\":2,\"version\":\"7\",\"partitions\":16,\"zones\":["
    "1,"
    "2],\"nodes\":[{\"node\":3,\"client\":\"a:1\",\"peer\":\"a:2\",\"rack\":\"b4\"}]}";

Test(identity, a_map_without_a_level_is_of_level_1)
{
    struct identity got;
    parse(map, &got);
    cr_expect_eq(got.level, 1);
}

Test(identity, a_map_of_a_higher_level_is_refused_as_such)
{
    struct identity got;
    static const char later[] = "{\"cluster\":\"00000000000000aa\",\"level\":99,\"map\":{}}";
    cr_expect_eq(identity_parse_map(slice_str(later), &got, why, sizeof why), ERR_VERSION);
    cr_expect(strstr(why, "level 99") != NULL, "%s", why);
}

Test(identity, the_first_line_of_a_folder_is_its_level)
{
    struct identity got;
    uint8_t *text;
    size_t bytes;
    parse(two, &got);
    got.node = 3;
    got.incarnation = 1;
    got.level = 14;
    cr_assert_eq(identity_save(env, dir.path, &got), 0);
    dir_get(&dir, "identity", &text, &bytes);
    cr_expect_eq(memcmp(text, "parley-identity 14\n", 19), 0);
    free(text);
    cr_assert_eq(identity_load(env, dir.path, 3, &got, why, sizeof why), 0, "%s", why);
    cr_expect_eq(got.level, 14);
    dir_put(&dir, "identity", 16, slice_str("99\n["));
    cr_expect_eq(identity_load(env, dir.path, 3, &got, why, sizeof why), ERR_VERSION);
    cr_expect(strstr(why, "level 99") != NULL, "%s", why);
}

/* Older releases decide by the first line and by "level". */
Test(identity, an_unfinished_upgrade_is_saved_at_the_newest_level_and_loaded_at_its_own)
{
    struct identity got;
    uint8_t *text;
    size_t bytes;
    parse(two, &got);
    got.node = 3;
    got.incarnation = 1;
    cr_assert_eq(identity_save(env, dir.path, &got), 0);
    dir_get(&dir, "identity", &text, &bytes);
    cr_expect_eq(memcmp(text, "parley-identity 15\n", 19), 0);
    cr_expect_not_null(memmem(text, bytes, "\"level\":15,", 11));
    free(text);
    cr_assert_eq(identity_load(env, dir.path, 3, &got, why, sizeof why), 0, "%s", why);
    cr_expect(got.level == 2 && got.upgrade_to == 15);
    cr_expect_null(strstr(got.others, "upgrade_from"), "it must not spread with the map");
}

Test(identity, fields_of_later_builds_are_passed_on)
{
    struct identity got;
    struct buf text = {0};
    parse(two, &got);
    identity_put_map(&got, &text);
    cr_expect(memmem(text.data, text.len, "\"zones\":[1,2]", 13) != NULL);
    cr_expect(memmem(text.data, text.len, "\"rack\":\"b4\"", 11) != NULL);
    buf_free(&text);
}

/* ---- nodes come and go ---- */

Test(identity, who_leaves_and_who_is_gone_is_passed_on)
{
    struct identity got, again;
    struct buf text = {0};
    parse(two, &got);
    got.retired = 5;
    got.nodes[got.nodes_count] = got.nodes[0];
    got.nodes[got.nodes_count++].number = 4;
    got.nodes[0].leaving = true;
    identity_put_map(&got, &text);
    cr_assert_eq(identity_parse_map(buf_bytes(&text), &again, why, sizeof why), 0, "%s", why);
    cr_expect_eq(again.retired, 5);
    cr_expect(again.nodes[0].leaving && !again.nodes[1].leaving);
    cr_expect_eq(identity_home(&again, 0), 4, "a leaving node leads nothing");
    text.len = 0;
    got.nodes[1].leaving = true;
    identity_put_map(&got, &text);
    cr_expect_eq(identity_parse_map(buf_bytes(&text), &again, why, sizeof why), ERR_INVAL);
    buf_free(&text);
}

Test(identity, no_later_map_brings_a_raft_id_back)
{
    const struct identity both = {
        .nodes = {{.number = 1, .incarnation = 1}, {.number = 2, .incarnation = 3}},
        .nodes_count = 2};
    struct identity one = both, again = both;
    one.nodes_count = 1;
    one.retired = 2;
    cr_expect_not(identity_follows(&one, &both), "its incarnation is not retired");
    one.retired = again.retired = 3;
    cr_expect(identity_follows(&one, &both));
    cr_expect_not(identity_follows(&again, &one));
    again.nodes[1].incarnation = 4;
    cr_expect(identity_follows(&again, &one));
    cr_expect(identity_follows(&again, &both), "a node may miss the map between");
}

/* ---- where replicas are ---- */

static int placed_parse(unsigned version, const char *row, struct identity *out)
{
    char text[512];
    snprintf(text, sizeof text,
             "{\"cluster\":\"00000000000000aa\",\"level\":5,\"version\":\"%u\",\"partitions\":1,"
             "\"placed\":[\"%s\"],\"nodes\":[{\"node\":1,\"client\":\"a:1\",\"peer\":\"a:2\"},"
             "{\"node\":2,\"client\":\"b:1\",\"peer\":\"b:2\",\"drained\":true}]}",
             version, row);
    return identity_parse_map(slice_str(text), out, why, sizeof why);
}

Test(identity, rows_of_replicas_are_checked_and_passed_on)
{
    static const char *const bad[] = {"",     "-1", "1 1", "3",      "1.0", "1.10",
                                      "1  2", "1 ", "257", "1 -2.x", "1.",  "1.99999999999"};
    struct identity got, again;
    struct buf text = {0};
    for (size_t i = 0; i < ARRAY_COUNT(bad); i++)
        cr_expect_eq(placed_parse(9, bad[i], &got), ERR_INVAL, "%s", bad[i]);
    cr_assert_eq(placed_parse(9, "1.9 -2", &got), 0, "%s", why);
    identity_put_map(&got, &text);
    cr_assert_eq(identity_parse_map(buf_bytes(&text), &again, why, sizeof why), 0, "%s", why);
    cr_expect_eq(identity_replica_id(&again, 0, 1), replica_id(identity_raft_id(1, 1), 9));
    cr_expect(again.nodes[1].drained && replicas_any_leaving(&again.placement.parts[0]));
    buf_free(&text);
}

Test(identity, no_later_map_brings_a_replica_back)
{
    struct identity leaving, gone, later;
    cr_assert_eq(placed_parse(5, "1 -2.3", &leaving), 0);
    cr_assert_eq(placed_parse(6, "1", &gone), 0);
    cr_assert_eq(placed_parse(7, "1 2.3", &later), 0);
    cr_expect(identity_follows(&later, &leaving), "it has its data still");
    cr_expect_not(identity_follows(&later, &gone));
    cr_assert_eq(placed_parse(7, "1 2.7", &later), 0);
    cr_expect(identity_follows(&later, &gone));
    cr_expect(identity_follows(&later, &leaving), "a node may miss the map between");
}
