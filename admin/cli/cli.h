/* admin/cli/cli.h -- what every command of `parley` shares: its arguments, the cluster that it
 * names, and the connection to that cluster. admin/README.md shows how to write a command.
 *
 * Thread: the main one. Errors: unless noted, 0 or an exit code after its message. */
#ifndef ADMIN_CLI_CLI_H_
#define ADMIN_CLI_CLI_H_

#include "admin/cli/output.h"
#include "chatd/db/db.h"
#include "log/env/env_uv.h"
#include "raft/client/client.h"
#include "raft/tls/tls.h"
#include "raft/wire/identity.h"

enum {
    CLI_FRONTS_MAX = 16,
    CLI_PATH_BYTES = 1024,
    /* The ports of `parley dev --port P`. Node i serves clients on P+i. */
    CLI_PORT_DEFAULT = 7000,
    CLI_PEER_OFFSET = 100,   /* Node i serves its peers on P+100+i, */
    CLI_OPS_OFFSET = 200,    /* and its metrics on P+200+i. */
    CLI_FRONT_OFFSET = 1000, /* The same for front-end j. */
    CLI_FRONT_OPS_OFFSET = 1100,
};

/* In its section [parley], `nodes = HOST:PORT,...` names this machine's cluster. It may also set
 * cluster-cert, cluster-ca and cluster-tls. */
#define CLI_FILE "/etc/parley/parley.ini"

static inline const char *cli_address_text(const struct env_address *address,
                                           char out[IDENTITY_ADDRESS_BYTES])
{
    identity_address_text(address, out);
    return out;
}
/* HOST:PORT, with an IPv6 address in brackets. The text lasts until the end of the block. */
#define ADDRESS_TEXT(address) cli_address_text(address, (char[IDENTITY_ADDRESS_BYTES]){0})

struct cli {
    const char *words[COMMAND_WORDS_MAX]; /* The command's arguments; NULL after the last. */
    const void *options; /* The command's own options: the struct of its COMMAND_OPTIONS. */

    /* The cluster, as the shared options name it. */
    char dir[CLI_PATH_BYTES]; /* The folder of `parley dev`. Absolute; empty: not given. */
    uint64_t port;            /* 0: not given. */
    struct env_address nodes[NODES_MAX];
    unsigned nodes_count;
    struct tls_settings tls;
    bool guessed;          /* No nodes were named, so those of `parley dev` are assumed. */
    uint64_t pinned;       /* The cluster that a survey chose; cli_open uses no other. 0: any. */
    bool accepts_old_data; /* cli_connect also accepts a cluster whose upgrade is unfinished. */
    struct cli_link *link; /* Set by cli_connect. */
};

/* ---- options and paths ---- */

/* The tables of shared options, for a command's `shared`. */
extern const struct command_option CLI_JSON[];    /* Only --json. */
extern const struct command_option CLI_CLUSTER[]; /* Finds a cluster; includes --json. */
extern const struct command_option CLI_NODES[];   /* The same without --dir and --port. */

/* An option that fills a char[CLI_PATH_BYTES] with an absolute path, or leaves it empty. */
#define OPTION_DIR(tag, field) .set = cli_set_dir, OPTION_AT(tag, field, char *)
/* Setters, which return as in struct option. */
int cli_set_dir(void *field, const char *value, const char **why);
int cli_set_port(void *cli, const char *value, const char **why);
int cli_set_nodes(void *cli, const char *value, const char **why);

/* Make the path in an argument absolute. */
MUST_CHECK int cli_absolute(const char *path, char out[CLI_PATH_BYTES]);
/* Remove a file, or a folder and everything in it. False: something is left. */
bool cli_remove_tree(const char *path);

/* ---- finding the cluster ---- */

/* Fill cli->nodes from the first of these: --nodes, --dir or --port, PARLEY_NODES, CLI_FILE (or the
 * file that PARLEY_CONFIG names), and the defaults of `parley dev`. Without --dir and --port, the
 * environment and then that file complete cli->tls. */
MUST_CHECK int cli_find_nodes(struct cli *cli);
/* Call this before changing a cluster: it prints which one that is to stderr, except with --json.
 * It fails if the nodes belong to several clusters, or if none was named and the one it finds is
 * not of `parley dev`. */
MUST_CHECK int cli_acts(struct cli *cli);
/* Report that none of cli's nodes answered, because of err. Returns EXIT_NO_NODE. */
int cli_no_node(const struct cli *cli, int err);

/* What `parley dev` wrote about a cluster into its folder. */
struct cli_cluster {
    uint64_t port, nodes_count, fronts_count;
    char page[CLI_PATH_BYTES]; /* Where users open it: https://chat.local:8001 */
    uint64_t partitions_count; /* 0: an older `parley` did not record it. */
};
/* Returns 0, ERR_NOT_FOUND or ERR_CORRUPT. */
MUST_CHECK int cli_cluster_read(const char *dir, struct cli_cluster *out);
/* The cluster in --dir. Without that, assume three nodes and one front-end at --port. */
MUST_CHECK int cli_cluster_find(const struct cli *cli, struct cli_cluster *out);
/* Read the secret that signs tokens from the file at path or, if that is empty, from the folder of
 * `parley dev`. The caller frees it. */
MUST_CHECK int cli_read_secret(const char *path, const char *dir, char **secret);

/* ---- the connection ---- */

/* An event loop, and a client of the cluster. */
struct cli_link {
    struct env_uv *uv;
    struct env *env;
    struct tls_keys *keys; /* NULL, as is tls, if the connections are not encrypted. */
    struct tls *tls;
    struct client *client;
    /* For chatd/db/db.h; it waits by running the loop. Its memory is freed after the loop. */
    struct task *task;
    struct scheduler scheduler; /* For more tasks, which run concurrently. */
    bool closed;
};
/* Set cli->link, which stays open until the command has returned. Closing it cancels the pending
 * requests, so none may be left in memory that is gone by then. */
MUST_CHECK int cli_connect(struct cli *cli);
MUST_CHECK int cli_connect_to_change(struct cli *cli); /* Calls cli_acts first. */
/* Like cli_connect, but succeeds even if no node responds. */
MUST_CHECK int cli_start_client(struct cli *cli);
/* Like cli_connect, for commands without a cluster: the link has a loop, but no client. */
MUST_CHECK int cli_start_loop(struct cli *cli);
void cli_disconnect(struct cli *cli); /* Closes cli->link early, if it is open. */

/* A link that the caller closes. wait: fail with EXIT_NO_NODE unless the cluster map arrives. */
MUST_CHECK int cli_open(struct cli *cli, struct cli_link *link, bool wait);
void cli_close(struct cli_link *link);

/* Run the loop until *done is true, for at most ms. False: it took longer. */
bool cli_run(struct cli_link *link, const bool *done, uint64_t ms);
void cli_sleep(struct cli_link *link, uint64_t ms); /* Runs the loop for ms. */

#endif /* ADMIN_CLI_CLI_H_ */
