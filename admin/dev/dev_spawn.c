/* admin/dev/dev_spawn.c -- the daemons' command lines and addresses. */
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "admin/cli/drill_folder.h"
#include "admin/dev/dev.h"
#include "admin/dev/dev_impl.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"

/* Each chatd needs up to 10 arguments for every front-end in the cluster (see `arg_fronts`). */
enum { ARGS_MAX = 47 + 10 * CLI_FRONTS_MAX };

/* A command line under construction. A zeroed struct is empty. */
struct args {
    char *argv[ARGS_MAX + 1];
    int count;
};

/* Append `flag`, unless it is NULL, and then the formatted value. */
PRINTF_LIKE(3, 4) static void arg(struct args *args, const char *flag, const char *format, ...)
{
    va_list list;
    CHECK(args->count + 2 <= ARGS_MAX);
    if (flag != NULL) args->argv[args->count++] = mem_string(slice_str(flag));
    va_start(list, format);
    CHECK(vasprintf(&args->argv[args->count++], format, list) >= 0);
    va_end(list);
}

/* Wait for a daemon that was started with --check, and print its error if it fails. `settings` is
 * the path of its settings file, or NULL. */
static int check_result(const struct dev *dev, const char *name, uint64_t number,
                        const char *settings)
{
    char line[LINE_BYTES];
    if (process_succeeds(dev->dir, name, number)) return 0;
    process_last_line(dev->dir, name, number, line);
    /* Name the settings file if the daemon's message does not. That happens for a conflict between
     * two settings, which has no line number. */
    if (settings != NULL && strstr(line, settings) == NULL)
        return cli_fail(EXIT_USAGE, "%s (the settings are in %s)", line, settings);
    return cli_fail(EXIT_USAGE, "%s", line);
}

static void args_free(struct args *args)
{
    while (args->count > 0)
        free(args->argv[--args->count]);
}

/* If `dir` has a settings file for the daemon `name`, add --config for it and return true. */
static bool arg_settings(struct args *args, const char *dir, const char *name,
                         char path[PATH_BYTES])
{
    struct stat status;
    snprintf(path, PATH_BYTES, "%s/%s.ini", dir, name);
    /* Use lstat, so that the daemon reports a dangling symlink instead of starting without its
     * settings. */
    bool exists = lstat(path, &status) == 0;
    if (exists) arg(args, "--config", "%s", path);
    return exists;
}

bool dev_data_key_exists(const struct dev *dev, char path[PATH_BYTES])
{
    struct stat status;
    snprintf(path, PATH_BYTES, "%s/data.key", dev->cli->dir);
    if (lstat(path, &status) == 0) return true;
    if (dev->key_fd != 0) snprintf(path, PATH_BYTES, "/proc/self/fd/%d", dev->key_fd);
    return dev->key_fd != 0;
}

/* Start a daemon, with its settings file if there is one. Frees `args`. */
static int spawn(const struct dev *dev, const char *name, uint64_t number, struct args *args)
{
    char settings[PATH_BYTES], key[PATH_BYTES];
    bool exists = arg_settings(args, dev->cli->dir, name, settings);
    if (dev_data_key_exists(dev, key)) arg(args, "--data-key", "%s", key);
    if (dev->trial) arg(args, NULL, "--check");
    int rv = process_spawn(dev->dir, name, number, args->argv);
    if (rv == 0 && dev->trial) rv = check_result(dev, name, number, exists ? settings : NULL);
    args_free(args);
    return rv;
}

int dev_spawn_logd(const struct dev *dev, uint64_t i)
{
    struct args args = {0};
    uint64_t port = dev->cluster.port + i;
    arg(&args, NULL, "%s/logd", dev->bin);
    arg(&args, "--node", "%" PRIu64, i);
    arg(&args, "--dir", "%s/logd-%" PRIu64, dev->dir, i);
    arg(&args, "--client", "127.0.0.1:%" PRIu64, port);
    arg(&args, "--peer", "127.0.0.1:%" PRIu64, port + CLI_PEER_OFFSET);
    if (drill_is_active()) { /* Its settings may be those of a real node. */
        arg(&args, "--listen-client", "127.0.0.1:%" PRIu64, port);
        arg(&args, "--listen-peer", "127.0.0.1:%" PRIu64, port + CLI_PEER_OFFSET);
    }
    arg(&args, "--ops", "127.0.0.1:%" PRIu64, port + CLI_OPS_OFFSET);
    arg(&args, "--cluster-cert", "%s/certs/node-%" PRIu64 ".pem", dev->dir, i);
    arg(&args, "--cluster-ca", "%s/certs/ca.pem", dev->dir);
    /* Programs may connect without a certificate if they run as the same Unix user as the cluster.
     * Other local users still need a certificate. */
    arg(&args, "--cluster-tls", "own");
    arg(&args, "--upgrade-data", "yes"); /* All nodes start together, so this is safe. */
    struct cold_setting cold[COLD_SETTINGS];
    cold_options_list(&dev->options->cold, cold);
    for (size_t k = 0; k < COLD_SETTINGS; k++)
        if (cold[k].value != NULL && cold[k].value[0] != '\0')
            arg(&args, NULL, "--%s=%s", cold[k].name, cold[k].value);
    return spawn(dev, "logd", i, &args);
}

/* ---- front-end addresses ---- */

/* Callers pass "localhost" or "127.0.0.1" as `local`. The web client's URL uses the name, because
 * passkeys need a host name. Other links use the IP address, which existing programs expect. */
const char *dev_host_or(const struct dev *dev, const char *local)
{
    return dev->options->host[0] != '\0' ? dev->options->host : local;
}

unsigned long long dev_front_port(const struct dev *dev, uint64_t j)
{
    return dev->cluster.port + CLI_FRONT_OFFSET + j;
}

/* The host is cut off at 253 bytes, the maximum length of a DNS name. */
void dev_page_set(struct dev *dev)
{
    snprintf(dev->cluster.page, sizeof(dev->cluster.page), "http%s://%.253s:%llu",
             dev->options->https ? "s" : "", dev_host_or(dev, "localhost"), dev_front_port(dev, 1));
}

/* Add the flags that let the web client switch between front-ends. --origin lists every front-end,
 * and --other-frontend lists all except front-end j. The --other-frontend URLs use the web client's
 * host name, because the browser sends its cookie only to that host. */
static void arg_fronts(struct args *args, const struct dev *dev, uint64_t j)
{
    const char *host = dev->options->host, *s = dev->options->https ? "s" : "";
    for (uint64_t k = 1; k <= dev->cluster.fronts_count; k++) {
        unsigned long long port = dev_front_port(dev, k);
        arg(args, "--origin", "http%s://127.0.0.1:%llu", s, port);
        arg(args, "--origin", "http%s://localhost:%llu", s, port);
        if (host[0] != '\0') arg(args, "--origin", "http%s://%s:%llu", s, host, port);
        if (k == j) continue;
        arg(args, "--other-frontend", "ws%s://%s:%llu/ws", s, dev_host_or(dev, "127.0.0.1"), port);
        if (host[0] == '\0') arg(args, "--other-frontend", "ws%s://localhost:%llu/ws", s, port);
    }
}

static struct args chatd_args(const struct dev *dev, uint64_t j)
{
    const struct dev_options *options = dev->options;
    struct args args = {0};
    char nodes[NODES_MAX * 24] = "";
    bool local = options->host[0] == '\0';
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        snprintf(nodes + strlen(nodes), sizeof(nodes) - strlen(nodes), "%s127.0.0.1:%" PRIu64,
                 i == 1 ? "" : ",", dev->cluster.port + i);
    arg(&args, NULL, "%s/chatd", dev->bin);
    if (drill_is_active()) arg(&args, NULL, "--drill");
    arg(&args, "--listen", "%s:%llu", local ? "127.0.0.1" : "0.0.0.0", dev_front_port(dev, j));
    if (options->https) arg(&args, "--tls-cert", "%s/https/page.pem", dev->dir);
    arg(&args, "--ops", "127.0.0.1:%" PRIu64, dev->cluster.port + CLI_FRONT_OPS_OFFSET + j);
    arg(&args, "--nodes", "%s", nodes);
    if (!options->no_search) arg(&args, "--index", "%s/search-%" PRIu64, dev->dir, j);
    arg(&args, "--cluster-cert", "%s/certs/front-end.pem", dev->dir);
    arg(&args, "--cluster-ca", "%s/certs/ca.pem", dev->dir);
    /* Let webhooks call the developer's programs on localhost. This is safe without --host, because
     * nobody else can log in. */
    if (local) arg(&args, "--allow-network", "127.0.0.1");
    if (local) arg(&args, "--allow-user-network", "127.0.0.1");
    if (options->origin[0] != '\0') {
        arg(&args, "--origin", "%s", options->origin);
        arg(&args, "--embed-origin", "%s", options->origin);
    }
    arg_fronts(&args, dev, j);
    return args;
}

int dev_spawn_chatd(const struct dev *dev, uint64_t j)
{
    struct args args = chatd_args(dev, j);
    arg(&args, "--key", "HS256:dev:%s/secret", dev->dir);
    arg(&args, "--unrestricted-key", "dev"); /* Only the owner of the cluster's folder has it. */
    arg(&args, "--web", "%s", dev->web);
    return spawn(dev, "chatd", j, &args);
}

int dev_front_end_arguments(const char *dir, int (*use)(int argc, char **argv, void *data),
                            void *data)
{
    char host[CLI_PATH_BYTES] = "", settings[PATH_BYTES];
    struct dev_options options = {.host = host, .origin = ""};
    struct dev dev = {.options = &options,
                      .dir = dir,
                      .cluster = {.port = CLI_PORT_DEFAULT, .nodes_count = 3, .fronts_count = 2}};
    if (drill_is_folder(dir)) drill_enter();
    /* Infer --tls and --host from the web client's URL, which is saved in dev.json. */
    if (cli_cluster_read(dir, &dev.cluster) == 0) {
        options.https = starts_with(dev.cluster.page, "https:");
        (void)sscanf(dev.cluster.page, "%*[a-z]://%253[^:]", host);
        if (strcmp(host, "localhost") == 0) host[0] = '\0';
    }
    struct args args = chatd_args(&dev, 1);
    (void)arg_settings(&args, dir, "chatd", settings);
    int rv = use(args.count, args.argv, data);
    args_free(&args);
    return rv;
}
