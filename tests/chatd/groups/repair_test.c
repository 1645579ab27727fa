/* tests/chatd/groups/repair_test.c -- who is a member of a group has it in their list, and nobody
 * else, in the end: whatever order lists are written in, and whoever died before they were.
 *
 * Method: real lists and repair jobs over a simulated cluster, from a seed (GRID_SEED); then real
 * front-ends that are killed while they change groups. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/db/lists.h"
#include "chatd/outbox/job.h"
#include "jepsen/sim/grid.h"
#include "tests/chatd/lib/people.h"

enum { SECOND_US = 1000000, GROUPS = 8, USERS = 6, CHANGES = 120 };

static struct grid grid;
static struct outbox *repairs[2]; /* Gone when their client is. */
static void set_up(void)
{
    const char *seed = getenv("GRID_SEED");
    grid_set_up(&grid, seed == NULL ? 7 : strtoull(seed, NULL, 10), 3, 1024 * 1024);
}
static void tear_down(void)
{
    grid_tear_down(&grid);
    outbox_destroy(repairs[0]);
    outbox_destroy(repairs[1]);
}
TestSuite(lists, .init = set_up, .fini = tear_down, .timeout = 120);

static struct slice name_of(char out[8], const char *lead, unsigned i)
{
    return (struct slice){out, (size_t)snprintf(out, 8, "%s%u", lead, i)};
}

static bool is_zero(void *arg)
{
    return *(unsigned *)arg == 0;
}

/* ---- what the lists say ---- */

struct look {
    struct client_query query;
    unsigned open;
};

static void look_done(struct client_query *query, int err)
{
    struct look *look = CONTAINER_OF(query, struct look, query);
    cr_assert(err == 0 || err == ERR_NO_STREAM, "%s", err_name(err));
    look->open = 0;
}

/* Whether the group is in the user's list. */
static bool listed(unsigned group, unsigned user)
{
    char chat[8], name[8], stream[USER_STREAM_BYTES], key[CHAT_KEY_BYTES];
    struct look look = {.open = 1};
    look.query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = user_stream(stream, name_of(name, "u", user)),
                  .prefix = KEY_IN(key, USER_CHAT, name_of(chat, "c/g", group)),
                  .limit_count = 1},
        .done = look_done};
    client_query(grid.client, &look.query);
    cr_assert(world_run_until(grid.world, is_zero, &look.open, 20 * SECOND_US));
    struct reader r = reader_of(buf_bytes(&look.query.query.rows));
    struct listing listing = {0};
    if (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        cr_assert_eq(listing_decode(item.value, &listing), 0);
    }
    buf_free(&look.query.query.rows);
    return listing.member;
}

/* ---- any order ---- */

static void write_done(void *arg, int err)
{
    cr_assert_eq(err, 0, "%s", err_name(err));
    --*(unsigned *)arg;
}

/* One member came and went many times; what each time asked for is written all at once, shuffled:
 * the last one holds. */
Test(lists, the_latest_membership_wins_in_any_order)
{
    enum { TIMES = 7 };
    char chat[8], name[8];
    for (unsigned round = 0; round < 20; round++) {
        unsigned open = TIMES, order[TIMES];
        for (unsigned i = 0; i < TIMES; i++) {
            unsigned at = (unsigned)(world_random(grid.world) % (i + 1));
            order[i] = order[at];
            order[at] = i;
        }
        bool last = round % 2 == 0;
        for (unsigned i = 0; i < TIMES; i++) {
            struct list_entry entry = {name_of(name, "u", 0),
                                       {(TIMES - 1 - order[i]) % 2 == 0 ? last : !last, order[i]},
                                       false};
            lists_write(grid.client, name_of(chat, "c/g", round), &entry, 1, write_done, &open);
            world_run_for(grid.world, world_random(grid.world) % 2000);
        }
        cr_assert(world_run_until(grid.world, is_zero, &open, 20 * SECOND_US));
        cr_expect_eq(listed(round, 0), last, "round %u", round);
    }
}

/* ---- front-ends that die behind the first step ---- */

static bool member_of[GROUPS][USERS];
static unsigned changes_open;
static struct client_txn changes[CHANGES];

static void change_done(struct client_txn *req, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    (void)req;
    (void)after_ms;
    cr_assert_eq(err, 0, "%s", err_name(err));
    cr_assert_eq(outcome->status, 0);
    changes_open--;
}

/* Somebody joins a group or leaves it, and no list hears of it. */
static void change_one(unsigned i)
{
    static uint64_t numbers[GROUPS];
    char chat[8], body[32];
    unsigned group = i % GROUPS, user = (unsigned)(world_random(grid.world) % USERS);
    bool member = !member_of[group][user];
    snprintf(body, sizeof(body), "{\"users\":[\"u%u\"]}", user);
    struct txn_record record = {.kind = member       ? EVENT_JOIN
                                        : i % 2 == 0 ? EVENT_LEAVE
                                                     : EVENT_KICK,
                                .payload = slice_str(body)};
    struct txn txn = {.stream = name_of(chat, "c/g", group),
                      .producer = slice_str("u0/d"),
                      .n = ++numbers[group],
                      .records = &record,
                      .records_count = 1};
    member_of[group][user] = member;
    changes[i] = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = change_done};
    changes_open++;
    client_txn(grid.client, &changes[i]);
}

static bool all_right(void)
{
    for (unsigned group = 0; group < GROUPS; group++)
        for (unsigned user = 0; user < USERS; user++)
            if (listed(group, user) != member_of[group][user]) return false;
    return true;
}

static struct assignment *assignments[2];

static void start_repair(unsigned i)
{
    assignments[i] = assignment_open(grid.client, slice_str(JOBS_STREAM));
    repairs[i] = outbox_create(grid.env, grid.client, assignments[i], NULL);
}

static void stop_repair(unsigned i)
{
    outbox_stop(repairs[i]);
    assignment_close(assignments[i]);
}

/* Two repair jobs, as two front-ends have them; nodes crash, and one of the two ends half way. */
Test(lists, what_was_left_half_done_is_finished)
{
    start_repair(0);
    world_run_for(grid.world, SECOND_US);
    start_repair(1);
    for (unsigned i = 0; i < CHANGES; i++) {
        change_one(i);
        world_run_for(grid.world, 50000);
        if (i % 40 == 20) grid_crash(&grid, i / 40, SIM_KILL);
        if (i % 40 == 39) grid_start(&grid, i / 40);
        if (i == CHANGES / 2) stop_repair(0);
    }
    cr_assert(world_run_until(grid.world, is_zero, &changes_open, 60 * SECOND_US));
    bool right = false;
    for (unsigned waits = 0; waits < 60 && !right; waits++) {
        world_run_for(grid.world, SECOND_US);
        right = all_right();
    }
    cr_expect(right);
    stop_repair(1);
}

/* ---- real front-ends ---- */

enum { PEOPLE = 5, ROUNDS = 3, NEW_GROUPS = 4, ASKED = 3 * NEW_GROUPS };

static struct cluster cluster;
static void cluster_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void cluster_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(finish, .init = cluster_up, .fini = cluster_down, .timeout = 180);

/* Between two looks at what takes its time. */
static void look_again_later(void)
{
    struct timespec pause = {0, 50000000};
    (void)nanosleep(&pause, NULL);
}

/* It was started again a moment ago. */
static void wait_for_front(unsigned front)
{
    struct ws ws;
    for (int tries = 0; !ws_try(&ws, cluster_front(&cluster, front)); tries++) {
        cr_assert_lt(tries, 1000);
        look_again_later();
    }
    ws_close(&ws);
}

/* Alice makes groups and changes them, all asked for at once; the front-end dies after some answers
 * or none. */
static void die_while_asked(unsigned round)
{
    char id[GROUP_BYTES], key[16];
    struct talker alice;
    wait_for_front(2);
    connect_as(&alice, &cluster, "alice", "d2", 2);
    for (unsigned g = 0; g < NEW_GROUPS; g++) {
        snprintf(key, sizeof(key), "%u-%u", round, g);
        struct slice chat = chat_group(slice_str("alice"), slice_str(key), id);
        say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"%s\",\"users\":[\"p0\",\"p1\",\"p2\"]}}",
            key);
        say(&alice, "{\"i\":3,\"chat.add\":{\"c\":\"%.*s\",\"users\":[\"p3\",\"p4\"]}}",
            (int)chat.len, id);
        say(&alice, "{\"i\":4,\"chat.kick\":{\"c\":\"%.*s\",\"users\":[\"p1\"]}}", (int)chat.len,
            id);
    }
    for (unsigned answers = round * ASKED / ROUNDS; answers > 0; answers--)
        json_decref(hear(&alice, "i"));
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    ws_close(&alice.ws);
    cluster_restart_chatd(&cluster, 2);
}

/* Groups that exist, each with its members; the caller decrefs. */
static json_t *groups_of(struct talker *alice)
{
    char id[GROUP_BYTES], key[16];
    json_t *groups = json_object(), *tree;
    for (unsigned i = 0; i < ROUNDS * NEW_GROUPS; i++) {
        snprintf(key, sizeof(key), "%u-%u", i / NEW_GROUPS, i % NEW_GROUPS);
        struct slice chat = chat_group(slice_str("alice"), slice_str(key), id);
        say(alice, "{\"i\":9,\"chat.members\":{\"c\":\"%.*s\"}}", (int)chat.len, id);
        json_t *members =
            json_object_get(json_object_get(tree = answer(alice, 9), "ok"), "members");
        if (members != NULL) json_object_setn(groups, id, chat.len, members);
        json_decref(tree);
    }
    return groups;
}

static bool is_member(json_t *members, const char *user)
{
    size_t at;
    json_t *one;
    json_array_foreach(members, at, one) if (strcmp(json_string_value(json_object_get(one, "u")),
                                                    user) == 0) return true;
    return false;
}

/* Whether the inbox of user holds exactly the groups that they are a member of. */
static bool inbox_right(json_t *groups, const char *user)
{
    struct talker p;
    const char *chat;
    size_t at, wanted = 0, right = 0;
    json_t *members, *row;
    connect_as(&p, &cluster, user, "d1", 1);
    say(&p, "{\"i\":2,\"inbox\":{\"limit\":200}}");
    json_t *tree = answer(&p, 2), *rows = json_object_get(json_object_get(tree, "ok"), "chats");
    json_object_foreach(groups, chat, members) wanted += is_member(members, user);
    json_array_foreach(rows, at, row)
    {
        members = json_object_get(groups, json_string_value(json_object_get(row, "c")));
        right += is_member(members, user);
    }
    bool same = right == wanted && json_array_size(rows) == wanted;
    json_decref(tree);
    ws_close(&p.ws);
    return same;
}

Test(finish, whoever_dies_the_lists_are_right_in_the_end)
{
    struct talker alice;
    unsigned right = 0;
    for (unsigned round = 0; round < ROUNDS; round++)
        die_while_asked(round);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    json_t *groups = groups_of(&alice);
    cr_expect_gt(json_object_size(groups), 0);
    /* The lease of a repair job that died runs for 10 s, and what was under way may still be done.
     */
    for (unsigned looks = 0; looks < 1000 && right < PEOPLE; looks++) {
        char user[8];
        snprintf(user, sizeof(user), "p%u", right);
        if (inbox_right(groups, user)) {
            right++;
            continue;
        }
        look_again_later();
        json_decref(groups);
        groups = groups_of(&alice);
    }
    cr_expect_eq(right, PEOPLE, "p%u has other groups in the inbox than those of theirs", right);
    json_decref(groups);
    ws_close(&alice.ws);
}
