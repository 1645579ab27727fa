/* admin/cli/link.c -- the event loop and the connection to the cluster; see cli.h. */
#include <stdlib.h>

#include "admin/cli/cli.h"
#include "raft/client/restored.h"

enum { READY_MS = 5000, ASK_MS = 60000 };

struct wait {
    struct env_timer timer;
    struct cli_link *link;
    const bool *done;
    struct env_task look;
    bool late;
};

static void wait_late(struct env_timer *timer)
{
    struct wait *wait = CONTAINER_OF(timer, struct wait, timer);
    wait->late = true;
    env_uv_stop(wait->link->uv);
}

bool cli_run(struct cli_link *link, const bool *done, uint64_t ms)
{
    struct wait wait = {.link = link, .done = done};
    env_timer_init(&wait.timer, wait_late);
    env_timer_start(link->env, &wait.timer, ms);
    while (!*done && !wait.late)
        uv_run(env_uv_loop(link->uv), UV_RUN_ONCE);
    env_timer_stop(link->env, &wait.timer);
    return *done;
}

struct ready {
    bool done;
    int err;
};

static void link_ready(void *arg, int err)
{
    struct ready *ready = arg;
    ready->done = true;
    ready->err = err;
}

int cli_no_node(const struct cli *cli, int err)
{
    return cli_fail(EXIT_NO_NODE, "no node of a cluster answers at %s:%u%s: %s%s",
                    cli->nodes[0].host, cli->nodes[0].port,
                    cli->nodes_count > 1 ? " and the others" : "", err_text(err),
                    cli->guessed ? "; --nodes, PARLEY_NODES or " CLI_FILE " names another" : "");
}

static void link_free(struct cli_link *link)
{
    env_uv_destroy(link->uv);
    tls_destroy(link->tls);
    tls_keys_close(link->keys);
}

int cli_open(struct cli *cli, struct cli_link *link, bool wait)
{
    char why[CERT_WHY_BYTES];
    struct ready ready = {0};
    *link = (struct cli_link){0};
    int rv = cli_find_nodes(cli);
    if (rv != 0) return rv;
    if (env_uv_create(NULL, &link->uv) != 0)
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    link->env = env_uv_env(link->uv);
    if (tls_keys_open(&cli->tls, CERT_NONE, 0, env_wall_ms(link->env), &link->keys, why) != 0) {
        env_uv_destroy(link->uv);
        return cli_fail(EXIT_USAGE, "%s", why);
    }
    link->tls = tls_create(link->uv, link->keys, NULL);
    struct client_config config = {cli->nodes, cli->nodes_count};
    int err = client_create(tls_env(link->tls, link->uv), &config, &link->client);
    if (err != 0) {
        link_free(link);
        return cli_fail(EXIT_FAILED, "client: %s", err_text(err));
    }
    client_pin_cluster(link->client, cli->pinned);
    if (!wait) return 0;
    client_when_ready(link->client, READY_MS, link_ready, &ready);
    if (cli_run(link, &ready.done, 2 * READY_MS) && ready.err == 0) return 0;
    cli_close(link);
    return cli_no_node(cli, ready.done ? ready.err : ERR_TIMEOUT);
}

struct asking {
    struct client_query query;
    bool done;
    int err;
};

static void answered(struct client_query *query, int err)
{
    struct asking *asking = CONTAINER_OF(query, struct asking, query);
    asking->err = err;
    asking->done = true;
}

int cli_ask(struct cli_link *link, const struct store_query *query, struct client_query *out)
{
    struct asking asking = {.query = {.query = *query, .done = answered}};
    client_query(link->client, &asking.query);
    CHECK(cli_run(link, &asking.done, ASK_MS));
    *out = asking.query;
    return asking.err;
}

static void link_closed(void *arg)
{
    ((struct cli_link *)arg)->closed = true;
}

void cli_close(struct cli_link *link)
{
    client_destroy(link->client, link_closed, link);
    (void)cli_run(link, &link->closed, READY_MS);
    link_free(link);
}

void cli_sleep(struct cli_link *link, uint64_t ms)
{
    const bool never = false;
    (void)cli_run(link, &never, ms);
}

int cli_connect(struct cli *cli)
{
    struct cli_link *link = mem_alloc(sizeof(*link));
    int rv = cli_open(cli, link, true);
    if (rv == 0)
        cli->link = link;
    else
        free(link);
    return rv;
}

void cli_disconnect(struct cli *cli)
{
    if (cli->link != NULL) cli_close(cli->link);
    free(cli->link);
    cli->link = NULL;
}
