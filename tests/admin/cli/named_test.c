/* tests/admin/cli/named_test.c -- which cluster the commands of `parley` act on.
 *
 * Method: the functions that all of them share; a child process answers as a node. */
#include <criterion/criterion.h>
#include <criterion/redirect.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/cli/cli.h"
#include "raft/serve/serve.h"
#include "tests/lib/dir.h"

static struct dir dir;
static char *path;
static struct cli cli;
static pid_t child;

static void set_up(void)
{
    dir_set_up(&dir);
    path = dir_path(&dir, "parley.ini");
    dir_put(&dir, "parley.ini", 0, slice_str("[parley]\nnodes = c:1,\n    d:2 # two\n"));
    dir_put(&dir, "empty.ini", 0, slice_str("# nothing yet\n"));
    unsetenv("PARLEY_NODES");
    setenv("PARLEY_CONFIG", path, 1);
}
static void tear_down(void)
{
    if (child > 0) kill(child, SIGKILL);
    if (child > 0) waitpid(child, NULL, 0);
    free(path);
    dir_tear_down(&dir);
}
TestSuite(named, .init = set_up, .fini = tear_down, .timeout = 60);

Test(named, options_come_before_the_environment_and_that_before_the_file)
{
    const char *why;
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect_eq(cli.nodes_count, 2);
    cr_expect_str_eq(cli.nodes[1].host, "d");

    setenv("PARLEY_NODES", "b:1", 1);
    cli = (struct cli){0};
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect_str_eq(cli.nodes[0].host, "b");

    cli = (struct cli){.port = 21000};
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect_eq(cli.nodes[0].port, 21001);
    cr_expect_not(cli.guessed);

    cli = (struct cli){0};
    cr_assert_eq(cli_set_nodes(&cli, "a:1", &why), 0);
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect_str_eq(cli.nodes[0].host, "a");

    unsetenv("PARLEY_NODES");
    char *empty = dir_path(&dir, "empty.ini");
    setenv("PARLEY_CONFIG", empty, 1);
    free(empty);
    cli = (struct cli){0};
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect(cli.guessed);
}

Test(named, the_variable_is_read_as_an_env_file_leaves_it)
{
    setenv("PARLEY_NODES", "\"a:1,b:2\"\r", 1);
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cr_expect_eq(cli.nodes_count, 2);
    setenv("PARLEY_NODES", "not needed now", 1);
    cr_expect_eq(cli_find_nodes(&cli), 0);
}

Test(named, wrong_names_are_refused)
{
    setenv("PARLEY_NODES", "a", 1);
    cr_expect_eq(cli_find_nodes(&cli), EXIT_USAGE);
    unsetenv("PARLEY_NODES");
    setenv("PARLEY_CONFIG", "/no/where", 1);
    cr_expect_eq(cli_find_nodes(&cli), EXIT_USAGE);
}

Test(named, a_folder_and_a_port_name_one_cluster)
{
    const char *why;
    dir_put(&dir, "dev.json", 0, slice_str("{\"port\":21000,\"nodes\":3,\"fronts\":2}"));
    cli.port = 21000;
    cr_assert_eq(cli_set_dir(cli.dir, dir.path, &why), 0);
    cr_assert_eq(cli_find_nodes(&cli), 0);
    cli.nodes_count = 0;
    cli.port = 21010;
    cr_expect_eq(cli_find_nodes(&cli), EXIT_USAGE);
}

static void node_status(void *arg, struct buf *json)
{
    char text[256];
    int len = snprintf(text, sizeof(text),
                       "{\"node\":1,\"cluster\":\"00000000000000aa\",\"nodes\":"
                       "[{\"node\":1,\"client\":\"%s:7001\"}]}",
                       (const char *)arg);
    buf_put(json, text, (size_t)len);
}

/* What a command that changes something does when nobody named the cluster whose node is at host.
 */
static int act_on(char *host)
{
    int ends[2];
    uint16_t port;
    cr_assert_eq(pipe(ends), 0);
    child = fork();
    if (child == 0) {
        struct env_uv *uv;
        struct serve *serve;
        struct serve_config config = {
            .address = {.host = "127.0.0.1"}, .status = node_status, .arg = host};
        CHECK(env_uv_create(NULL, &uv) == 0);
        CHECK(serve_create(env_uv_env(uv), &config, &serve) == 0);
        port = serve_port(serve);
        CHECK(write(ends[1], &port, sizeof(port)) == sizeof(port));
        env_uv_run(uv);
    }
    cr_assert_eq(read(ends[0], &port, sizeof(port)), sizeof(port));
    cli = (struct cli){.nodes = {{"127.0.0.1", port}}, .nodes_count = 1, .guessed = true};
    return cli_acts(&cli);
}

Test(named, what_nobody_named_is_a_cluster_of_dev_or_left_alone)
{
    char host[] = "192.0.2.1";
    cr_expect_eq(act_on(host), EXIT_USAGE);
    cli.guessed = false;
    cr_expect_eq(cli_acts(&cli), 0);
}

Test(named, the_cluster_is_told)
{
    char host[] = "127.0.0.1";
    cr_redirect_stderr();
    cr_expect_eq(act_on(host), 0);
    fflush(stderr);
    cr_assert_stderr_eq_str("parley: using cluster 00000000000000aa at 127.0.0.1:7001\n");
}
