/* tests/admin/cluster/init_test.c -- which map `parley cluster init` gives to which nodes.
 *
 * Method: a child process answers as three nodes, with texts of ours, and tells what maps they are
 * given; the real command asks. Nobody ever leads, so it is killed once the maps were given. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/env/env_uv.h"
#include "raft/serve/serve.h"

enum { NODES = 3, TEXT_BYTES = 1024 };

static uint16_t ports[NODES];
static const unsigned *numbers = (const unsigned[]){1, 2, 3};
static char said[NODES][TEXT_BYTES]; /* What each says of itself. */
static int out;                      /* The child's end of the pipe. */

static void node_status(void *arg, struct buf *json)
{
    buf_put(json, arg, strlen(arg));
}

static int node_form(void *arg, struct slice map, struct buf *text)
{
    char given[TEXT_BYTES] = {(char)('1' + ((char *)arg - said[0]) / TEXT_BYTES)};
    (void)text;
    CHECK(map.len < TEXT_BYTES - 1);
    memcpy(given + 1, map.data, map.len);
    CHECK(write(out, given, sizeof(given)) == sizeof(given));
    return 0;
}

/* The child: listen, tell the ports, then answer until killed. member: its nodes from 1 to that one
 * belong to a cluster, whose logs end at `last`. */
static void nodes_run(unsigned members, unsigned last, const unsigned levels[NODES])
{
    static const char cluster[] = "00000000000000aa";
    char nodes[TEXT_BYTES / 2] = "";
    struct env_uv *uv;
    CHECK(env_uv_create(NULL, &uv) == 0);
    for (unsigned i = 0; i < NODES; i++) {
        struct serve *serve;
        struct serve_config config = {.address = {.host = "127.0.0.1"},
                                      .status = node_status,
                                      .form = node_form,
                                      .arg = said[i]};
        CHECK(serve_create(env_uv_env(uv), &config, &serve) == 0);
        ports[i] = serve_port(serve);
        size_t len = strlen(nodes);
        snprintf(nodes + len, sizeof(nodes) - len,
                 "%s{\"node\":%u,\"client\":\"127.0.0.1:%u\",\"peer\":\"127.0.0.1:1\"}",
                 i == 0 ? "" : ",", numbers[i], ports[i]);
    }
    for (unsigned i = 0; i < NODES; i++) {
        int len = snprintf(said[i], TEXT_BYTES,
                           "{\"node\":%u,\"client\":\"127.0.0.1:%u\",\"peer\":\"127.0.0.1:1\"",
                           numbers[i], ports[i]);
        len += snprintf(said[i] + len, TEXT_BYTES - (size_t)len, ",\"level_max\":%u", levels[i]);
        if (i < members)
            len += snprintf(said[i] + len, TEXT_BYTES - (size_t)len,
                            ",\"cluster\":\"%s\",\"partitions\":[{\"last\":%u}],"
                            "\"map\":{\"cluster\":\"%s\",\"partitions\":1,\"nodes\":[%s]}",
                            cluster, last, cluster, nodes);
        snprintf(said[i] + len, TEXT_BYTES - (size_t)len, "}");
    }
    CHECK(write(out, ports, sizeof(ports)) == sizeof(ports));
    env_uv_run(uv);
}

static int ends[2];
static pid_t child, command;

static void begin(unsigned members, unsigned last, const unsigned levels[NODES])
{
    char nodes[128];
    cr_assert_eq(pipe(ends), 0);
    out = ends[1];
    child = fork();
    if (child == 0) nodes_run(members, last, levels);
    cr_assert_eq(read(ends[0], ports, sizeof(ports)), (ssize_t)sizeof(ports));
    snprintf(nodes, sizeof(nodes), "127.0.0.1:%u,127.0.0.1:%u,127.0.0.1:%u", ports[0], ports[1],
             ports[2]);
    command = fork();
    if (command == 0)
        execl(PARLEY_PROGRAMS "/parley", "parley", "cluster", "init", "--nodes", nodes, NULL);
}

/* The next map that was given must be the node's, and have these words. */
static void want_given(unsigned node, const char *words)
{
    char given[TEXT_BYTES];
    cr_assert_eq(read(ends[0], given, sizeof(given)), (ssize_t)sizeof(given));
    cr_expect_eq(given[0], (char)('0' + node));
    cr_expect(strstr(given, words) != NULL, "%s", given);
}

static void tear_down(void)
{
    if (command > 0) kill(command, SIGKILL);
    if (child <= 0) return;
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
}
TestSuite(init, .fini = tear_down, .timeout = 60);

static const unsigned new_ones[NODES] = {15, 14, 15};

Test(init, a_cluster_begins_at_the_highest_level_that_all_nodes_know)
{
    begin(0, 0, new_ones);
    for (unsigned i = 1; i <= NODES; i++)
        want_given(i, "\"level\":14,");
}

/* Nodes take no map but one that has them in this order. */
Test(init, nodes_are_named_in_any_order)
{
    numbers = (const unsigned[]){3, 1, 2};
    begin(0, 0, new_ones);
    for (unsigned i = 1; i <= NODES; i++)
        want_given(i, "\"nodes\":[{\"node\":1,");
}

/* Settings were copied, and the number with them: nobody is given a map. */
Test(init, two_nodes_of_one_number_are_told)
{
    int status;
    numbers = (const unsigned[]){1, 2, 2};
    begin(0, 0, new_ones);
    cr_assert_eq(waitpid(command, &status, 0), command);
    command = 0;
    cr_expect_eq(WEXITSTATUS(status), 1);
}

/* Interrupted behind node 1: the others get the map that it has. */
Test(init, what_was_interrupted_is_gone_on_with)
{
    begin(1, 1, new_ones);
    want_given(2, "\"cluster\":\"00000000000000aa\"");
    want_given(3, "\"cluster\":\"00000000000000aa\"");
}

/* Nodes 2 and 3 may have voted and lost their disks since. */
Test(init, nobody_is_given_a_place_in_a_cluster_that_has_worked)
{
    int status;
    begin(1, 2, new_ones);
    cr_assert_eq(waitpid(command, &status, 0), command);
    command = 0;
    cr_expect_eq(WEXITSTATUS(status), 1);
}
