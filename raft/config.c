/* raft/config.c -- see config.h. */
#include "raft/config.h"
#include "raft/program/start.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "raft/node/node.h"
#include "raft/program/shared_settings.h"
#include "raft/wire/identity.h"

static int set_config(void *arg, const char *value, const char **why)
{
    (void)arg; /* Read before the others, by config_read. */
    (void)value;
    (void)why;
    return 0;
}

static int set_dir(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    char here[256] = "";
    if (value[0] != '/' && getcwd(here, sizeof(here)) == NULL) here[0] = '\0';
    int len = snprintf(config->dir, sizeof(config->dir), "%s%s%s", here, value[0] == '/' ? "" : "/",
                       value);
    *why = "the path must be 1 to 255 bytes long and must not start with ~";
    bool good = value[0] != '\0' && value[0] != '~' && strlen(value) < 256 && len > 0 &&
                (size_t)len < sizeof(config->dir);
    return good ? 0 : -1;
}

int config_node_of_host(const char *host, uint64_t *node, const char **why)
{
    uint64_t ordinal = 0;
    char *label = mem_string((struct slice){host, strcspn(host, ".")});
    const char *dash = strrchr(label, '-');
    int rv = dash == NULL ? -1 : option_number(dash + 1, 0, IDENTITY_NODE_MAX - 1, &ordinal, why);
    free(label);
    *why = "the host name must end with a number from 0 to 254, as logd-0 does in a StatefulSet";
    if (rv == 0) *node = ordinal + 1;
    return rv;
}

static int set_node(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    if (strcasecmp(value, "hostname") == 0) {
        char host[256] = "";
        (void)gethostname(host, sizeof(host) - 1);
        return config_node_of_host(host, &config->node, why);
    }
    int rv = option_number(value, 1, IDENTITY_NODE_MAX, &config->node, why);
    *why = "the node number must be from 1 to 255, or `hostname`";
    return rv;
}

/* Others are told to come there, so 0.0.0.0 and [::] will not do. */
static int address_of_ours(const char *value, struct env_address *out, const char **why)
{
    struct env_address address;
    int rv = option_address(value, &address, why);
    if (rv != 0) return rv;
    *why =
        "this address is advertised to other machines, so it must be one that they can reach, not "
        "a wildcard; to listen on all interfaces, also set listen-client and listen-peer";
    if (address.host[strspn(address.host, "0.:")] == '\0') return -1;
    *out = address;
    return 0;
}

static int set_client(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    return address_of_ours(value, &config->client, why);
}

static int set_peer(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    return address_of_ours(value, &config->peer, why);
}

static int set_listen_client(void *arg, const char *value, const char **why)
{
    return option_address(value, &((struct config *)arg)->listen_client, why);
}

static int set_listen_peer(void *arg, const char *value, const char **why)
{
    return option_address(value, &((struct config *)arg)->listen_peer, why);
}

/* In lower case, with one space between words: `Rack 1` and `rack  1 ` would fail together. */
static int set_zone(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    size_t len = 0;
    *why = "a zone name can have up to 32 characters: letters a to z, digits, spaces and - _ .";
    for (const char *c = value; *c != '\0'; c++) {
        if (*c == ' ' && (len == 0 || c[1] == ' ' || c[1] == '\0')) continue;
        if (len + 1 == sizeof(config->zone)) return -1;
        config->zone[len++] = (char)tolower((unsigned char)*c);
    }
    config->zone[len] = '\0';
    return strspn(config->zone, "abcdefghijklmnopqrstuvwxyz0123456789 -_.") == len ? 0 : -1;
}

static int set_ops(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    return option_address(value, &config->ops, why);
}

static int set_cluster_cert(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct config *)arg)->tls.cert, value, why);
}

static int set_cluster_ca(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct config *)arg)->tls.ca, value, why);
}

static int set_cluster_tls(void *arg, const char *value, const char **why)
{
    return tls_set_mode(&((struct config *)arg)->tls.mode, value, why);
}

static int set_data_key(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct config *)arg)->data_key, value, why);
}

/* s3_store_open validates these values. */
#define COLD_SETTER(field)                                                      \
    static int set_cold_##field(void *arg, const char *value, const char **why) \
    {                                                                           \
        int rv = tls_set_path(((struct config *)arg)->cold.field, value, why);  \
        *why = "the value must be 1 to 511 bytes long";                         \
        return rv;                                                              \
    }
COLD_SETTER(url)
COLD_SETTER(region)
COLD_SETTER(login)
COLD_SETTER(proxy)
COLD_SETTER(proxy_login)

static int set_memory(void *arg, const char *value, const char **why)
{
    struct config *config = arg;
    int rv =
        option_bytes(value, NODE_MEMORY_BYTES_MIN, (uint64_t)1 << 40, &config->memory_bytes, why);
    *why = "expected a size such as 512MiB, at least 33554432 bytes (32 MiB)";
    return rv;
}

static int set_level(void *arg, const char *value, const char **why)
{
    return logging_set_level(&((struct config *)arg)->logging, value, why);
}

static int set_format(void *arg, const char *value, const char **why)
{
    return logging_set_format(&((struct config *)arg)->logging, value, why);
}

static int set_trust_clock(void *arg, const char *value, const char **why)
{
    return option_switch(value, &((struct config *)arg)->trust_clock, why);
}

static int set_upgrade_data(void *arg, const char *value, const char **why)
{
    return option_switch(value, &((struct config *)arg)->upgrade_data, why);
}

static int set_check(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct config *)arg)->check = true;
    return 0;
}

static int set_help(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct config *)arg)->help = true;
    return 0;
}

static int set_version(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct config *)arg)->version = true;
    return 0;
}

static const struct option rows[] = {
    {"config", "FILE", "read options from the [logd] section of FILE; flags override them",
     set_config},
    {"node", "NUMBER",
     "set this node's number in the cluster, from 1 to 255; `hostname` takes it from a "
     "StatefulSet's host name, where logd-0 is node 1 (required)",
     set_node},
    {"dir", "DIR", "store data in DIR, which is created if necessary (required)", set_dir},
    {"client", "HOST:PORT",
     "advertise this address to clients (chatd and parley), and listen on it (required)",
     set_client},
    {"peer", "HOST:PORT", "advertise this address to the other nodes, and listen on it (required)",
     set_peer},
    {"listen-client", "HOST:PORT",
     "listen for clients on this address instead, such as 0.0.0.0:7001 in a container or behind "
     "NAT (default: client)",
     set_listen_client},
    {"listen-peer", "HOST:PORT", "listen for other nodes on this address instead (default: peer)",
     set_listen_peer},
    {"zone", "NAME",
     "name this node's rack or site; a partition's replicas are spread across zones", set_zone},
    {"ops", "HOST:PORT", "serve /metrics, /healthz and /readyz on this address (default: off)",
     set_ops},
    TLS_OPTIONS(set_cluster_cert, set_cluster_ca, set_cluster_tls),
    {"data-key", "FILE",
     "encrypt the data directory with the first key in FILE, and decrypt it with any of them; "
     "keep FILE on another disk (default: no encryption)",
     set_data_key},
    {"cold-bucket", "URL",
     "store old history in this S3 bucket, which must be the same on all nodes: "
     "https://HOST/BUCKET (default: none)",
     set_cold_url},
    {"cold-bucket-region", "NAME", "sign S3 requests for this region (default: us-east-1)",
     set_cold_region},
    {"cold-bucket-login", "FILE",
     "read KEY-ID:SECRET and an optional session token from FILE, and again when it changes "
     "(default: the AWS environment variables)",
     set_cold_login},
    {"outbound-proxy", "URL",
     "send S3 requests through this HTTP proxy: http://HOST:PORT (default: none)", set_cold_proxy},
    {"outbound-proxy-login", "FILE", "read USER:PASSWORD for the outbound proxy from FILE",
     set_cold_proxy_login},
    {"memory", "BYTES",
     "limit the memory for Raft logs, write buffers and caches; at least 32 MiB "
     "(default: 268435456)",
     set_memory},
    {"trust-clock", "on|off",
     "let retention catch up at once after a jump of the clock, a long downtime or a restore; "
     "a wrong clock then deletes messages early (default: off)",
     set_trust_clock},
    {"upgrade-data", "yes|no",
     "open a data directory that is too old for a rolling upgrade; stop all nodes first, because "
     "this cannot be undone (default: no)",
     set_upgrade_data},
    LOGGING_OPTIONS(set_level, set_format),
    {"check", NULL, "check the configuration and exit", set_check},
    {"help", NULL, "show this help and exit", set_help},
    {"version", NULL, "show the version and exit", set_version},
};

static bool same_address(const struct env_address *a, const struct env_address *b)
{
    return a->port == b->port && strcmp(a->host, b->host) == 0;
}

static int config_whole(struct config *config, char why[OPTIONS_WHY_BYTES])
{
    const char *missing = NULL;
    if (config->node == 0) missing = "--node NUMBER";
    if (config->dir[0] == '\0') missing = "--dir DIR";
    if (config->client.port == 0) missing = "--client HOST:PORT";
    if (config->peer.port == 0) missing = "--peer HOST:PORT";
    if (missing != NULL) {
        snprintf(why, OPTIONS_WHY_BYTES,
                 "%s is required, as a flag, an environment variable or in the configuration file "
                 "(see --help)",
                 missing);
        return -1;
    }
    if (config->listen_client.port == 0) config->listen_client = config->client;
    if (config->listen_peer.port == 0) config->listen_peer = config->peer;
    config->own_only = config->tls.mode == TLS_BY_CERT && config->tls.cert[0] == '\0';
    const struct env_address *client = &config->listen_client, *peer = &config->listen_peer;
    if (!same_address(&config->client, &config->peer) && !same_address(client, peer) &&
        !same_address(client, &config->ops) && !same_address(peer, &config->ops))
        return tls_settings_whole(&config->tls, why);
    snprintf(why, OPTIONS_WHY_BYTES, "client, peer and ops must each have a different address");
    return -1;
}

int config_read(int argc, char **argv, struct config *out, char why[OPTIONS_WHY_BYTES])
{
    *out = (struct config){.memory_bytes = NODE_MEMORY_BYTES, .logging = LOGGING_DEFAULT};
    if (shared_configure("logd", argc, argv, rows, ARRAY_COUNT(rows), out, why) != 0) return -1;
    if (options_environment_check("logd", argc, argv, rows, ARRAY_COUNT(rows), why) != 0) return -1;
    if (options_environment("logd", argc, argv, rows, ARRAY_COUNT(rows), out, why) != 0) return -1;
    if (options_flags(argc, argv, rows, ARRAY_COUNT(rows), out, why) != 0) return -1;
    return out->help || out->version ? 0 : config_whole(out, why);
}

void config_warn_restart(struct diag *diag, const struct config *old, const struct config *new)
{
    start_warn_restart(diag, "logd", old->node != new->node, "node");
    start_warn_restart(diag, "logd", strcmp(old->dir, new->dir) != 0, "dir");
    start_warn_restart(diag, "logd", !same_address(&old->client, &new->client), "client");
    start_warn_restart(diag, "logd", !same_address(&old->peer, &new->peer), "peer");
    start_warn_restart(diag, "logd", !same_address(&old->listen_client, &new->listen_client),
                       "listen-client");
    start_warn_restart(diag, "logd", !same_address(&old->listen_peer, &new->listen_peer),
                       "listen-peer");
    start_warn_restart(diag, "logd", strcmp(old->zone, new->zone) != 0, "zone");
    start_warn_restart(diag, "logd", !same_address(&old->ops, &new->ops), "ops");
    start_warn_restart(diag, "logd", strcmp(old->cold.url, new->cold.url) != 0, "cold-bucket");
    start_warn_restart(diag, "logd", strcmp(old->cold.region, new->cold.region) != 0,
                       "cold-bucket-region");
    start_warn_restart(diag, "logd", strcmp(old->cold.login, new->cold.login) != 0,
                       "cold-bucket-login");
    start_warn_restart(diag, "logd", strcmp(old->cold.proxy, new->cold.proxy) != 0,
                       "outbound-proxy");
    start_warn_restart(diag, "logd", strcmp(old->cold.proxy_login, new->cold.proxy_login) != 0,
                       "outbound-proxy-login");
    start_warn_restart(diag, "logd",
                       old->tls.mode != new->tls.mode || old->own_only != new->own_only,
                       "cluster-tls");
    start_warn_restart(diag, "logd", old->trust_clock != new->trust_clock, "trust-clock");
    start_warn_restart(diag, "logd", old->logging.json != new->logging.json, "log-format");
    start_warn_restart(diag, "logd", old->memory_bytes != new->memory_bytes, "memory");
}

void config_usage(void)
{
    printf(
        "usage: logd [--config FILE] --node NUMBER --dir DIR --client HOST:PORT --peer HOST:PORT "
        "...\nRun one node of Parley's replicated log store.\nExample: logd --node 1 --dir "
        "/var/lib/parley --client 192.0.2.1:7001 --peer 192.0.2.1:7101\n\n");
    options_usage(rows, ARRAY_COUNT(rows));
}
