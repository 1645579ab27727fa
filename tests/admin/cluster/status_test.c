/* tests/admin/cluster/status_test.c -- what `parley status` and `upgrade-check` make of the nodes'
 * answers.
 *
 * Method: a child process answers as three nodes, with texts of ours; the real command asks. */
#include <criterion/criterion.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/env/env_uv.h"
#include "raft/serve/serve.h"

enum { NODES = 3, EXIT_UNHEALTHY = 10, NEW_THIRD = 2 * 256 + 3 };

#define AT "\"client\":\"a:1\",\"peer\":\"a:2\""

static unsigned voter;           /* Raft id of the third voter, as all nodes tell it. */
static bool cut;                 /* The first node has no connection to the second. */
static bool shut_out;            /* No node has one to the second. */
static unsigned past;            /* So many nodes were put back from a backup. */
static unsigned cert_days = 396; /* Until the certificates of all end. */
static const char *third = "";   /* More fields of node 3 in the map. */
static unsigned uptime_ms = 60000;
static const char *verb = "status";
static const char *second = "";         /* More fields of node 2's answer, each with a comma. */
static unsigned leader;                 /* Which node leads, from 0. */
static unsigned leaderless_polls;       /* The leader denies leading in its first responses. */
static const char *lag = ",\"lag\":0";  /* Of the third voter. */
static unsigned commit = 9;             /* Of all replicas; 9 are applied. */
static const char *look = ">/dev/null"; /* What becomes of the output. */

static void node_status(void *arg, struct buf *json)
{
    static const unsigned ids[NODES] = {257, 258, NEW_THIRD};
    unsigned i = *(unsigned *)arg;
    bool leads = i == leader && leaderless_polls == 0;
    if (i == leader && !leads) leaderless_polls--;
    char text[1024];
    int len =
        snprintf(text, sizeof(text),
                 "{%s\"node\":%u,\"raft_id\":%u,\"uptime_ms\":%u,\"past\":%u,\"cert_days\":%u,"
                 "\"nodes\":[{\"node\":2,\"connected\":%s}],\"partitions\":[{\"part\":0,\"term\":2,"
                 "\"leads\":%s,\"leader\":%u,\"commit\":%u,\"applied\":9,\"stopped\":null,"
                 "\"voters\":[{\"id\":257,\"node\":1,\"lag\":0},{\"id\":258,\"node\":2,\"lag\":0},"
                 "{\"id\":%u,\"node\":%u%s}]}],\"map\":{\"cluster\":\"00000000000000aa\","
                 "\"level\":15,\"partitions\":1,\"nodes\":[{\"node\":1," AT "},{\"node\":2," AT
                 "},{\"node\":3," AT "%s}]}}",
                 i == 1 ? second : "", i + 1, ids[i], uptime_ms, i < past, cert_days,
                 (cut && i == 0) || (shut_out && i != 1) ? "false" : "true",
                 leads ? "true" : "false", leader + 1, commit, voter, voter % 256, lag, third);
    buf_put(json, text, (size_t)len);
}

/* The child: tell the ports, then answer until killed. */
static void nodes_run(int out)
{
    static unsigned numbers[NODES] = {0, 1, 2};
    uint16_t ports[NODES];
    struct env_uv *uv;
    CHECK(env_uv_create(NULL, &uv) == 0);
    for (unsigned i = 0; i < NODES; i++) {
        struct serve *serve;
        struct serve_config config = {
            .address = {.host = "127.0.0.1"}, .status = node_status, .arg = &numbers[i]};
        CHECK(serve_create(env_uv_env(uv), &config, &serve) == 0);
        ports[i] = serve_port(serve);
    }
    CHECK(write(out, ports, sizeof(ports)) == sizeof(ports));
    env_uv_run(uv);
}

/* The command's exit code. */
static int status_of(unsigned third_voter)
{
    int ends[2];
    uint16_t ports[NODES];
    char command[300];
    voter = third_voter;
    cr_assert_eq(pipe(ends), 0);
    pid_t child = fork();
    if (child == 0) nodes_run(ends[1]);
    cr_assert_eq(read(ends[0], ports, sizeof(ports)), (ssize_t)sizeof(ports));
    snprintf(command, sizeof(command),
             "'%s/parley' %s --nodes 127.0.0.1:%u,127.0.0.1:%u,127.0.0.1:%u %s", PARLEY_PROGRAMS,
             verb, ports[0], ports[1], ports[2], look);
    int rv = system(command);
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
    return WEXITSTATUS(rv);
}

TestSuite(status, .timeout = 60);

/* A node that was replaced answers, and has yet to get its data: one more that stops, and there is
 * no majority. */
Test(status, a_node_that_does_not_vote_yet_is_missed)
{
    cr_expect_eq(status_of(259), EXIT_UNHEALTHY);
    int healthy = -1;
    for (int tries = 0; tries < 20 && healthy != 0;
         tries++) /* The command does not wait for long. */
        healthy = status_of(NEW_THIRD);
    cr_expect_eq(healthy, 0);
}

/* All answer and vote, so that one look at each alone finds nothing. */
Test(status, nodes_that_are_not_connected_are_told)
{
    cut = true;
    cr_expect_eq(status_of(NEW_THIRD), EXIT_UNHEALTHY);
}

Test(status, a_handover_is_healthy_but_a_missing_leader_is_not)
{
    leaderless_polls = 1;
    cr_expect_eq(status_of(NEW_THIRD), 0);
    leaderless_polls = UINT_MAX;
    cr_expect_eq(status_of(NEW_THIRD), EXIT_UNHEALTHY);
    look = "--json | grep -q 'no leader.*parley top'"; /* Administrators get this text by email. */
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

Test(status, a_node_whose_peer_port_is_blocked_is_named)
{
    shut_out = true;
    second = "\"peer\":\"b:7101\",";
    look = "| grep -q '^2 .* b:7101.*firewall'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

Test(status, a_node_that_a_front_end_cannot_reach_is_named)
{
    second = "\"clients\":{\"relayed\":1,\"relayed_from\":\"f:4711\"},";
    cr_expect_eq(status_of(NEW_THIRD), EXIT_UNHEALTHY);
    look = "| grep -q '^2 .* f:4711 .*firewall'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

/* A front-end may reach a node that starts through a relay first, and keeps that for some seconds.
 */
Test(status, a_relay_just_after_a_restart_is_no_blocked_port)
{
    second = "\"clients\":{\"relayed\":1,\"relayed_from\":\"f:4711\"},";
    uptime_ms = 3000;
    look = "| grep -q firewall";
    cr_expect_eq(status_of(NEW_THIRD), 1);
}

/* A lone node goes on leading, although it commits nothing. */
Test(status, a_disk_that_hangs_is_named)
{
    second = "\"wal\":{\"stall_us\":4200000},";
    look = "| grep -q '^2 .* disk .* 4 s'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
    second = "\"disk_low\":true,\"wal\":{\"stall_us\":4200000},";
    look = "| grep -q '^2 .* disk full'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

Test(status, a_slow_disk_is_named_while_it_is_in_use)
{
    look = "| grep -q '^2 .* disk .* 0.8 s'";
    second = "\"wal\":{\"stall_us\":100,\"sync_us_last\":800000},";
    cr_expect_eq(status_of(NEW_THIRD), 0);
    second = "\"wal\":{\"stall_us\":0,\"sync_us_last\":800000},";
    cr_expect_eq(status_of(NEW_THIRD), 1);
}

/* One is replaced by the others; when most are of the past, there is nobody to do it. */
Test(status, nodes_of_the_past_are_told_what_helps)
{
    past = 1;
    look = "| grep -q 'parley cluster replace 1'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
    past = 2;
    look = "| grep -q 'all nodes.*`peers`'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

Test(status, nodes_that_join_or_leave_are_told)
{
    look = "| grep -q 'node 3 is'";
    cr_expect_eq(status_of(NEW_THIRD), 1);
    look = "| grep -q '^node 3 .*joining.* 0 of 1'";
    cr_expect_eq(status_of(260), 0);
    third = ",\"leaving\":true";
    look = "| grep -q '^node 3 .*leaving.* 1 of 1 .*parley cluster remove 3'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

/* Nothing is wrong yet. */
Test(status, a_certificate_that_ends_soon_is_told)
{
    cert_days = 30;
    look = "| grep -q certificate";
    cr_expect_eq(status_of(NEW_THIRD), 1);
    cert_days = 29;
    look = "| grep -q '^2 .* ok;.* certificate .* 29 days'";
    cr_expect_eq(status_of(NEW_THIRD), 0);
}

/* ---- upgrade-check ---- */

/* The command does not wait for long: a busy machine may look down. */
static bool check_says(const char *words)
{
    static char grep[128];
    snprintf(grep, sizeof(grep), "--json 2>&1 | grep -q '%s'", words);
    verb = "upgrade-check";
    look = grep;
    for (int tries = 0; tries < 10; tries++)
        if (status_of(NEW_THIRD) == 0) return true;
    return false;
}

/* Each of these is healthy, as a cluster is just after a restart. */
Test(status, the_next_node_is_not_stopped_before_the_last_one_is_back)
{
    cr_expect(check_says("\"ready\":true"));
    commit = 100;
    cr_expect(check_says("node 1 .*lag.*partition 0.*\"exit\":10"));
    commit = 9;
    lag = ",\"lag\":100";
    cr_expect(check_says("node 3 .*lag.*partition 0.*\"exit\":10"));
    lag = "";
    cr_expect(check_says("node 3 .*lag.*partition 0.*\"exit\":10"));
    leader = 1;
    cr_expect(check_says("node 1 .*lead.*partition 0.*\"exit\":10"));
    cut = true;
    uptime_ms = 100;
    cr_expect(check_says("node 1 .*connect.*node 2.*\"exit\":10"));
    cut = false;
    third = ",\"leaving\":true";
    cr_expect(check_says("node 3 .*leaving.*\"exit\":10"));
}
