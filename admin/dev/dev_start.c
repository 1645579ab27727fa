/* admin/dev/dev_start.c -- starts the daemons, and waits until they are ready. */
#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/cli/survey.h"
#include "admin/cluster/bootstrap.h"
#include "admin/cluster/upgrade.h"
#include "admin/dev/dev_impl.h"
#include "admin/restore/restore.h"
#include "chatd/db/roster.h"
#include "log/base/level.h"

enum { STARTUP_MS = 20000 }; /* The startup timeout. It allows time for a node to replay its WAL. */

static int check_running(const struct dev *dev, const char *name, uint64_t number)
{
    char line[LINE_BYTES];
    (void)waitpid(-1, NULL, WNOHANG);
    if (process_running(dev->dir, name, number) != 0) return 0;
    process_last_line(dev->dir, name, number, line);
    return cli_fail(EXIT_FAILED, "%s %llu exited: %s", name, (unsigned long long)number, line);
}

/* Return 0 if every logd is still running. Otherwise print an error and return an exit code. */
static int check_nodes_running(const void *arg)
{
    const struct dev *dev = arg;
    int rv = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count && rv == 0; i++)
        rv = check_running(dev, "logd", i);
    return rv;
}

/* Wait until every logd responds. */
static int wait_nodes(const struct dev *dev, struct cli_link *link)
{
    uint64_t until = env_now_ms(link->env) + STARTUP_MS;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count;) {
        int err;
        json_decref(survey_ask_node(link, (unsigned)(i - 1), 250, &err));
        if (err == 0)
            i++;
        else if (check_running(dev, "logd", i) != 0)
            return EXIT_FAILED;
        else if (env_now_ms(link->env) > until)
            return cli_fail(EXIT_FAILED, "logd %llu is not responding", (unsigned long long)i);
        else
            cli_sleep(link, POLL_MS);
    }
    return 0;
}

static int restore_nodes(struct dev *dev)
{
    struct restore_job restoring;
    int rv = restore_open(dev->cli, dev->source.options, &restoring);
    if (rv != 0) return rv;
    restoring.succession.is_copy = true;
    rv = restore_plan_backup(&restoring, dev->source.folder);
    if (rv == 0) rv = restore_run(&restoring);
    if (rv == 0) dev->restored = restore_report(&restoring);
    restore_close(&restoring);
    return rv;
}

int dev_start_nodes(struct dev *dev)
{
    struct cli_link link;
    char cluster[17];
    bool restore = dev->source.options != NULL;

    int rv = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count && rv == 0; i++)
        rv = dev_spawn_logd(dev, i);
    if (rv != 0) return rv;
    dev->cli->nodes_count = 0;
    rv = cli_open(dev->cli, &link, false);
    if (rv != 0) return rv;
    rv = wait_nodes(dev, &link);
    if (rv == 0 && restore) rv = restore_nodes(dev);
    if (rv == 0 && !restore)
        rv = form_cluster(dev->cli, &link,
                          &(struct form_shape){.partitions = (unsigned)dev->partitions_count}, true,
                          cluster);
    if (rv == 0) rv = form_wait_leaders(&link, check_nodes_running, dev);
    if (rv == 0 && level_is_unfinished(client_map_level(link.client)))
        rv = upgrade_finish(dev->cli);
    cli_disconnect(dev->cli);
    int err = rv == 0 && dev->options->no_encryption ? encryption_turn_off(link.task) : 0;
    if (err != 0) rv = cli_fail(EXIT_FAILED, "cannot turn off encryption: %s", err_text(err));
    cli_close(&link);
    return rv;
}

/* Check whether any process is listening on a loopback port, by connecting to it. */
static bool is_listening(uint64_t port)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons((uint16_t)port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool good = fd >= 0 && connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0;
    if (fd >= 0) close(fd);
    return good;
}

static int port_free(uint64_t port)
{
    if (!is_listening(port)) return 0;
    return cli_fail(EXIT_USAGE, "port %llu is in use; choose other ports with --port P",
                    (unsigned long long)port);
}

/* Call this before starting the daemons. Otherwise another cluster on the same ports could be
 * mistaken for ours. */
int dev_ports_free(const struct dev *dev)
{
    uint64_t port = dev->cluster.port;
    int rv = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count && rv == 0; i++) {
        rv = port_free(port + i);
        if (rv == 0) rv = port_free(port + CLI_PEER_OFFSET + i);
        if (rv == 0) rv = port_free(port + CLI_OPS_OFFSET + i);
    }
    for (uint64_t j = 1; j <= dev->cluster.fronts_count && rv == 0; j++) {
        rv = port_free(port + CLI_FRONT_OFFSET + j);
        if (rv == 0) rv = port_free(port + CLI_FRONT_OPS_OFFSET + j);
    }
    return rv;
}

int dev_start_fronts(struct dev *dev)
{
    int rv = 0;
    for (uint64_t j = 1; j <= dev->cluster.fronts_count && rv == 0; j++)
        rv = dev_spawn_chatd(dev, j);
    for (uint64_t j = 1; j <= dev->cluster.fronts_count && rv == 0; j++)
        for (long waited = 0; !is_listening(dev->cluster.port + CLI_FRONT_OFFSET + j) && rv == 0;
             waited += POLL_MS) {
            rv = check_running(dev, "chatd", j);
            if (rv == 0 && waited > STARTUP_MS)
                rv = cli_fail(EXIT_FAILED, "chatd %llu is not listening", (unsigned long long)j);
            (void)poll(NULL, 0, POLL_MS);
        }
    return rv;
}
