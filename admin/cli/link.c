/* admin/cli/link.c -- the event loop and the connection to the cluster; see cli.h. */
#include <stdlib.h>

#include "admin/cli/cli.h"
#include "admin/cli/drill_folder.h"
#include "admin/cli/loop.h"
#include "log/base/level.h"
#include "log/env/env_uv_step.h"
#include "raft/client/choice.h"
#include "raft/program/drill.h"

enum {
    READY_MS = 5000,
    ALL_NODES_MS = 250, /* Every command takes this much longer while a machine is off. */
};

struct deadline {
    struct env_timer timer;
    bool passed;
};

static void deadline_fired(struct env_timer *timer)
{
    CONTAINER_OF(timer, struct deadline, timer)->passed = true;
}

static void run_once(void *uv)
{
    env_uv_step(uv);
}

bool cli_run(struct cli_link *link, const bool *done, uint64_t ms)
{
    struct deadline deadline = {0};
    env_timer_init(&deadline.timer, deadline_fired);
    env_timer_start(link->env, &deadline.timer, ms);
    while (!*done && !deadline.passed)
        run_once(link->uv);
    env_timer_stop(link->env, &deadline.timer);
    return *done;
}

int cli_no_node(const struct cli *cli, int err)
{
    return cli_fail(
        EXIT_NO_NODE, "cannot reach a cluster at %s%s: %s%s", ADDRESS_TEXT(&cli->nodes[0]),
        cli->nodes_count > 1 ? " or the other addresses" : "", err_text(err),
        err == ERR_FOREIGN && cli->dir[0] == '\0'
            ? "; if it is a restore drill, name its folder with --dir"
        : err == ERR_CERT ? "; or it was revoked, which `parley cert list --revoked` shows"
        : cli->guessed    ? "; to use another cluster, set --nodes, PARLEY_NODES or " CLI_FILE
                          : "");
}

int cli_open_loop(struct cli_link *link)
{
    *link = (struct cli_link){0};
    if (env_uv_create(NULL, &link->uv) != 0)
        return cli_fail(EXIT_FAILED, "cannot create an event loop");
    link->env = env_uv_env(link->uv);
    link->scheduler = (struct scheduler){
        .env = link->env, .stacks_max = 256, .run_loop = run_once, .run_loop_arg = link->uv};
    link->task = task_create(&link->scheduler);
    return 0;
}

static int client_open(struct cli *cli, struct cli_link *link, bool wait)
{
    char why[CERT_WHY_BYTES];
    if (tls_keys_open(&cli->tls, CERT_NONE, 0, env_wall_ms(link->env), &link->keys, why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    link->tls = tls_create(link->uv, link->keys, NULL);
    struct client_config config = {cli->nodes, cli->nodes_count};
    int err = client_create(tls_env(link->tls, link->uv), &config, &link->client);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "cannot create the cluster client: %s", err_text(err));
    link->task->client = link->scheduler.client = link->client;
    client_pin_cluster(link->client, cli->pinned);
    client_await_all_nodes(link->client, ALL_NODES_MS);
    if (!wait) return 0;
    client_when_ready(link->client, READY_MS, task_wake, link->task);
    err = task_wait(link->task);
    if (err != 0 && client_is_superseded(link->client))
        return cli_fail(EXIT_NO_NODE,
                        "the cluster at %s was superseded by a recovery: list the new cluster's "
                        "nodes in --nodes",
                        ADDRESS_TEXT(&cli->nodes[0]));
    if (err != 0) return cli_no_node(cli, err);
    /* Old data is not ready for use, and old nodes must not get new formats before a rollback. */
    unsigned level = client_map_level(link->client);
    if (!level_is_unfinished(level) || cli->accepts_old_data) return 0;
    return cli_fail(EXIT_UNHEALTHY,
                    "the cluster is still at level %u: run `parley cluster upgrade` with the "
                    "version that the nodes have",
                    level);
}

int cli_open(struct cli *cli, struct cli_link *link, bool wait)
{
    int rv = cli_find_nodes(cli);
    if (rv == 0) rv = cli_open_loop(link);
    if (rv != 0) return rv;
    rv = client_open(cli, link, wait);
    if (rv != 0) cli_close(link);
    return rv;
}

static void link_closed(void *arg)
{
    ((struct cli_link *)arg)->closed = true;
}

void cli_close(struct cli_link *link)
{
    scheduler_stop(&link->scheduler);
    if (link->client != NULL) {
        client_destroy(link->client, link_closed, link);
        (void)cli_run(link, &link->closed, READY_MS);
    }
    scheduler_close(&link->scheduler);
    /* Destroy the loop before the task, because the loop's timers may be in the task's memory. */
    env_uv_destroy(link->uv);
    task_destroy(link->task);
    tls_destroy(link->tls);
    tls_keys_close(link->keys);
}

void cli_sleep(struct cli_link *link, uint64_t ms)
{
    const bool never = false;
    (void)cli_run(link, &never, ms);
}

static int keep_link(struct cli *cli, struct cli_link *link, int rv)
{
    if (rv == 0)
        cli->link = link;
    else
        free(link);
    return rv;
}

int cli_connect(struct cli *cli)
{
    struct cli_link *link = mem_alloc(sizeof(*link));
    return keep_link(cli, link, cli_open(cli, link, true));
}

int cli_start_client(struct cli *cli)
{
    struct cli_link *link = mem_alloc(sizeof(*link));
    return keep_link(cli, link, cli_open(cli, link, false));
}

int cli_start_loop(struct cli *cli)
{
    if (cli->dir[0] != '\0' && drill_is_folder(cli->dir)) drill_enter();
    struct cli_link *link = mem_alloc(sizeof(*link));
    return keep_link(cli, link, cli_open_loop(link));
}

void cli_disconnect(struct cli *cli)
{
    if (cli->link != NULL) cli_close(cli->link);
    free(cli->link);
    cli->link = NULL;
}
