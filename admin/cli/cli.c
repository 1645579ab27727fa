/* admin/cli/cli.c -- the shared options, and finding the cluster that they name; see cli.h. */
#include "admin/cli/cli.h"

#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/cli/drill_folder.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"
#include "raft/program/small_file.h"

enum { SECRET_BYTES_MAX = 8192, DEV_NODES_SEEDS = 3 };

/* ---- options ---- */

int cli_set_dir(void *field, const char *value, const char **why)
{
    char *dir = field, here[CLI_PATH_BYTES / 2] = "";
    *why = "the path is too long";
    bool absolute = value[0] == '/';
    if (!absolute && getcwd(here, sizeof(here)) == NULL) return -1;
    int length = snprintf(dir, CLI_PATH_BYTES, "%s%s%s", here, absolute ? "" : "/", value);
    while (length > 1 && length < CLI_PATH_BYTES && dir[length - 1] == '/')
        dir[--length] = '\0';
    return length < CLI_PATH_BYTES - 64 ? 0 : -1; /* Names of files follow it. */
}

int cli_absolute(const char *path, char out[CLI_PATH_BYTES])
{
    const char *why;
    return cli_set_dir(out, path, &why) == 0 ? 0 : cli_fail(EXIT_USAGE, "%s: %s", path, why);
}

static int remove_entry(const char *path, const struct stat *stat, int kind, struct FTW *at)
{
    (void)stat, (void)kind, (void)at;
    return remove(path);
}

bool cli_remove_tree(const char *path)
{
    return nftw(path, remove_entry, 16, FTW_DEPTH | FTW_PHYS) == 0 || errno == ENOENT;
}

int cli_set_port(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 1, UINT16_MAX - CLI_FRONT_OPS_OFFSET - CLI_FRONTS_MAX,
                           &((struct cli *)arg)->port, why);
    *why =
        "expected a port from 1 to 64400, because the cluster also uses ports up to 1100 above it";
    return rv;
}

int cli_set_nodes(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    *why = "the option was given twice; give it once, with all nodes separated by commas";
    if (cli->nodes_count > 0) return -1;
    return option_addresses(value, cli->nodes, NODES_MAX, &cli->nodes_count, why);
}

static int set_json(void *arg, const char *value, const char **why)
{
    (void)arg, (void)value, (void)why;
    output_use_json(true);
    return 0;
}

static int set_cert(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct cli *)arg)->tls.cert, value, why);
}

static int set_ca(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct cli *)arg)->tls.ca, value, why);
}

static int set_tls(void *arg, const char *value, const char **why)
{
    return tls_set_mode(&((struct cli *)arg)->tls.mode, value, why);
}

const struct command_option CLI_JSON[] = {
    {"json", NULL, "Print JSON, for scripts", .set = set_json},
    {0},
};
static const struct command_option TLS[] = {
    {"cluster-cert", "FILE", "Connect to the nodes with the certificate and key in FILE",
     .set = set_cert},
    {"cluster-ca", "FILE", "Trust the certificate authorities in FILE", .set = set_ca},
    {"cluster-tls", "MODE",
     "Set the TLS mode: off, accept, own or require (default: require with a certificate)",
     .set = set_tls},
    {0},
};
const struct command_option CLI_NODES[] = {
    {"nodes", "HOST:PORT,...", "Use the nodes at these client addresses", .set = cli_set_nodes},
    {"", .kind = OPTION_IS_GROUP, .group = TLS},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
const struct command_option CLI_CLUSTER[] = {
    {"dir", "DIR", "Use the `parley dev` cluster in DIR", OPTION_DIR(cli, dir)},
    {"port", "P", "Use the `parley dev` cluster with base port P (default: 7000)",
     .set = cli_set_port},
    {"nodes", "HOST:PORT,...",
     "Use the cluster at these client addresses (default: PARLEY_NODES, or " CLI_FILE ")",
     .set = cli_set_nodes},
    {"", .kind = OPTION_IS_GROUP, .group = TLS},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};

/* ---- finding the cluster ---- */

static bool json_uint(const json_t *tree, const char *key, uint64_t max, uint64_t *out)
{
    json_int_t value = json_integer_value(json_object_get(tree, key));
    if (value < 1 || (uint64_t)value > max) return false;
    *out = (uint64_t)value;
    return true;
}

/* Browsers make passkeys for pages of https, and for those of localhost, but for none of 127.0.0.1.
 */
static void page_local(struct cli_cluster *cluster)
{
    snprintf(cluster->page, sizeof(cluster->page), "http://localhost:%llu",
             (unsigned long long)cluster->port + CLI_FRONT_OFFSET + 1);
}

/* An older `parley` did not say it. */
static void page_take(const json_t *tree, struct cli_cluster *cluster)
{
    const char *page = json_string_value(json_object_get(tree, "page"));
    if (page == NULL)
        page_local(cluster);
    else
        snprintf(cluster->page, sizeof(cluster->page), "%s", page);
}

int cli_cluster_read(const char *dir, struct cli_cluster *out)
{
    char path[CLI_PATH_BYTES + 16];
    struct cli_cluster found = {0};
    snprintf(path, sizeof(path), "%s/dev.json", dir);
    if (access(path, F_OK) != 0) return ERR_NOT_FOUND;
    json_t *tree = json_load_file(path, 0, NULL);
    bool good = json_uint(tree, "port", UINT16_MAX, &found.port) &&
                json_uint(tree, "nodes", NODES_MAX, &found.nodes_count) &&
                json_uint(tree, "fronts", CLI_FRONTS_MAX, &found.fronts_count);
    (void)json_uint(tree, "partitions", PARTITIONS_MAX, &found.partitions_count);
    page_take(tree, &found);
    json_decref(tree);
    if (!good) return ERR_CORRUPT;
    *out = found;
    return 0;
}

static void address_local(struct env_address *address, uint64_t port)
{
    *address = (struct env_address){.host = "127.0.0.1", .port = (uint16_t)port};
}

int cli_cluster_find(const struct cli *cli, struct cli_cluster *cluster)
{
    *cluster = (struct cli_cluster){.port = cli->port == 0 ? CLI_PORT_DEFAULT : cli->port,
                                    .nodes_count = DEV_NODES_SEEDS,
                                    .fronts_count = 1};
    page_local(cluster);
    if (cli->dir[0] == '\0') return 0;
    int err = cli_cluster_read(cli->dir, cluster);
    if (err == 0 && cli->port != 0 && cli->port != cluster->port)
        return cli_fail(EXIT_USAGE, "the cluster in %s uses port %llu, not %llu", cli->dir,
                        (unsigned long long)cluster->port, (unsigned long long)cli->port);
    if (err == 0) return 0;
    return cli_fail(
        EXIT_USAGE, "%s: %s", cli->dir,
        err == ERR_NOT_FOUND ? "this folder has no `parley dev` cluster" : "dev.json is damaged");
}

/* Fill what is still unset from the file at path or, if that is NULL, from the environment. */
static int read_settings(struct cli *cli, const char *path)
{
    static const struct option OPTIONS[] = {
        {"nodes", "HOST:PORT,...", "client addresses of the cluster", cli_set_nodes},
        TLS_OPTIONS(set_cert, set_ca, set_tls)};
    struct cli said = {0};
    char why[OPTIONS_WHY_BYTES];
    /* PARLEY_NODES has been read already, and only if there is no --nodes. */
    int rv = path == NULL ? options_environment("parley", 0, NULL, OPTIONS + 1,
                                                ARRAY_COUNT(OPTIONS) - 1, &said, why)
                          : options_file(path, "parley", OPTIONS, ARRAY_COUNT(OPTIONS), &said, why);
    if (rv != 0) return cli_fail(EXIT_USAGE, "%s", why);
    if (cli->nodes_count == 0) {
        memcpy(cli->nodes, said.nodes, sizeof(said.nodes));
        cli->nodes_count = said.nodes_count;
    }
    if (cli->tls.cert[0] == '\0') memcpy(cli->tls.cert, said.tls.cert, sizeof(said.tls.cert));
    if (cli->tls.ca[0] == '\0') memcpy(cli->tls.ca, said.tls.ca, sizeof(said.tls.ca));
    if (cli->tls.mode == TLS_BY_CERT) cli->tls.mode = said.tls.mode;
    return 0;
}

/* What no option names: from the environment, or from the file. */
static int find_named(struct cli *cli)
{
    const char *path = getenv("PARLEY_CONFIG"), *allowed;
    char *nodes = options_variable_value(getenv("PARLEY_NODES"));
    bool invalid =
        cli->nodes_count == 0 && nodes[0] != '\0' && cli_set_nodes(cli, nodes, &allowed) != 0;
    int rv = invalid ? cli_fail(EXIT_USAGE, "PARLEY_NODES=%s: %s", nodes, allowed)
                     : read_settings(cli, NULL);
    free(nodes);
    if (rv != 0) return rv;
    /* Without the nodes it is not needed, and may be somebody else's. */
    bool needed = cli->nodes_count == 0 && path != NULL;
    if (path == NULL) path = CLI_FILE;
    return needed || access(path, R_OK) == 0 ? read_settings(cli, path) : 0;
}

/* The operator's certificate that `parley dev` made, unless options name others. An older `parley`
 * made none. */
static void find_certs(struct cli *cli)
{
    char cert[CLI_PATH_BYTES + 32], authorities[CLI_PATH_BYTES + 32];
    const char *why;
    snprintf(cert, sizeof(cert), "%s/certs/operator.pem", cli->dir);
    snprintf(authorities, sizeof(authorities), "%s/certs/ca.pem", cli->dir);
    if (cli->tls.cert[0] != '\0' || access(cert, R_OK) != 0) return;
    if (tls_set_path(cli->tls.cert, cert, &why) != 0 ||
        tls_set_path(cli->tls.ca, authorities, &why) != 0)
        cli->tls.cert[0] = '\0';
    else if (cli->tls.mode == TLS_BY_CERT)
        cli->tls.mode = TLS_ACCEPT; /* An older `parley` may run it. */
}

int cli_find_nodes(struct cli *cli)
{
    struct cli_cluster cluster;
    char why[OPTIONS_WHY_BYTES];
    bool dev = cli->dir[0] != '\0' || cli->port != 0;
    int rv = dev ? 0 : find_named(cli);
    if (cli->dir[0] != '\0') find_certs(cli);
    if (cli->dir[0] != '\0' && drill_is_folder(cli->dir)) drill_enter();
    if (rv == 0 && tls_settings_whole(&cli->tls, why) != 0) rv = cli_fail(EXIT_USAGE, "%s", why);
    if (cli->nodes_count > 0 || rv != 0) return rv;
    cli->guessed = !dev;
    rv = cli_cluster_find(cli, &cluster);
    if (rv != 0) return rv;
    for (uint64_t i = 1; i <= cluster.nodes_count; i++)
        address_local(&cli->nodes[cli->nodes_count++], cluster.port + i);
    return 0;
}

int cli_read_secret(const char *path, const char *dir, char **secret)
{
    char of_dev[CLI_PATH_BYTES + 16], text[SECRET_BYTES_MAX];
    if (path[0] == '\0' && dir[0] == '\0')
        return cli_fail(EXIT_USAGE, "signing a token requires --secret FILE or --dir DIR");
    snprintf(of_dev, sizeof(of_dev), "%s/secret", dir);
    if (path[0] == '\0') path = of_dev;
    struct slice content;
    if (!small_file_secret(path, text, sizeof(text), &content))
        return cli_fail(
            EXIT_FAILED, "cannot read %s%s", path,
            path == of_dev ? "; use --secret FILE to read the secret from another file" : "");
    secret_warn_of_spaces(path, content);
    *secret = mem_string(content);
    return 0;
}
