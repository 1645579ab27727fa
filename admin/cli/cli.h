/* admin/cli/cli.h -- what every command of `parley` shares: its words, its options, its cluster.
 *
 * Exit codes: 0 fine, 1 failed, 2 usage, 3 no node reached, 10 unhealthy. Tables are for people,
 * --json is for programs: one JSON value on stdout. Errors go to stderr, one line. */
#ifndef ADMIN_CLI_CLI_H_
#define ADMIN_CLI_CLI_H_

#include "admin/cli/output.h"
#include "admin/cluster/commands.h"
#include "chatd/db/db.h"
#include "log/env/env_uv.h"
#include "raft/client/client.h"
#include "raft/tls/tls.h"

enum {
    CLI_FRONTS_MAX = 16,
    CLI_CHATS_MAX = 32,
    AGE_BATCH_MAX = 64, /* Messages of a transaction of `bench age`. */
    CLI_PATH_BYTES = 1024,
    CLI_PORT_DEFAULT = 7000,
    CLI_PEER_OFFSET = 100,   /* Node i: clients on P+i, peers here+i. */
    CLI_OPS_OFFSET = 200,    /* Operators of node i. */
    CLI_FRONT_OFFSET = 1000, /* Front-end j. */
    CLI_FRONT_OPS_OFFSET = 1100,
};

struct cli {
    const char *words[COMMAND_WORDS_MAX]; /* The command's arguments; NULL after the last. */
    const void *options; /* The command's own options: the struct of its COMMAND_OPTIONS. */

    /* The cluster, as the shared options name it. */
    char dir[CLI_PATH_BYTES]; /* The folder of `parley dev`. Absolute; empty: not given. */
    uint64_t port;            /* 0: not given. */
    struct env_address nodes[NODES_MAX];
    unsigned nodes_count;
    struct tls_settings tls;
    bool guessed;          /* Nobody named nodes: they are where `parley dev` puts them. */
    uint64_t pinned;       /* The cluster that a survey chose; cli_open uses no other. 0: any. */
    struct cli_link *link; /* Set by cli_connect. */

    /* The options of the commands in admin/legacy.c. */
    struct cluster_options cluster;
    bool json;
    uint64_t nodes_wanted, fronts_wanted, partitions;
    bool detach, stop, fresh, follow, https, no_search;
    uint64_t users, rate, inflight, size, seconds, streams, limit, ttl_s, rounds;
    uint64_t records, batch, memory_mib;
    uint64_t days, bytes;
    unsigned role;             /* An enum cert_role. */
    char host[CLI_PATH_BYTES]; /* By which people reach a server; several with commas between. */
    uint64_t node;             /* Of a certificate; 0: not given. */
    bool forever, as_all;
    char files[CLI_PATH_BYTES]; /* A folder beside an archive; empty: none. */
    bool unconfirmed;
    char s3[CLI_PATH_BYTES], s3_region[CLI_PATH_BYTES], s3_login[CLI_PATH_BYTES];
    uint64_t hours;
    bool hours_given;
    uint64_t uses; /* Of an invitation. */
    bool admin, guest;
    char group[CLI_PATH_BYTES], url[CLI_PATH_BYTES], to[CLI_PATH_BYTES];
    const char *chats[CLI_CHATS_MAX]; /* Borrowed from argv. */
    unsigned chats_count;
    int64_t since_ms, until_ms; /* 0: not given. */
    char who[CLI_PATH_BYTES], what[CLI_PATH_BYTES], after[CLI_PATH_BYTES];
    char key[CLI_PATH_BYTES];         /* Of a backup: its file; empty: none. */
    char revocations[CLI_PATH_BYTES]; /* Their folder, or "none"; empty: the backup's. */
    char backup[CLI_PATH_BYTES];      /* The backup folder for a recovery; empty: none. */
    bool quick, record, salvage;
    char web[CLI_PATH_BYTES], secret[CLI_PATH_BYTES], ca[CLI_PATH_BYTES + 16];
    char origin[CLI_PATH_BYTES]; /* Of somebody else's page, which may connect. */
    char issuer[CLI_PATH_BYTES], audience[CLI_PATH_BYTES]; /* Of a token. */
    struct env_address fronts[CLI_FRONTS_MAX];
    unsigned fronts_count;
};

/* The tables of shared options, for a command's `shared`. */
extern const struct command_option CLI_JSON[];    /* Only --json. */
extern const struct command_option CLI_CLUSTER[]; /* Finds a cluster; includes --json. */
extern const struct command_option CLI_NODES[];   /* The same without --dir and --port. */

/* Make a path absolute, in a char[CLI_PATH_BYTES]. It stays empty if the option is absent. */
int cli_set_dir(void *field, const char *value, const char **why);
/* The same for an argument. Returns 0, or an exit code after its message. */
MUST_CHECK int cli_absolute(const char *path, char out[CLI_PATH_BYTES]);
#define OPTION_DIR(tag, field) .set = cli_set_dir, OPTION_AT(tag, field, char *)
/* Remove a file, or a folder and everything in it. False: something is left. */
bool cli_remove_tree(const char *path);
/* The setters of --port and --nodes. */
int cli_set_port(void *cli, const char *value, const char **why);
int cli_set_nodes(void *cli, const char *value, const char **why);

/* `nodes = HOST:PORT,...` in its section [parley] names the cluster of this machine; cluster-cert,
 * cluster-ca and cluster-tls may stand beside it. */
#define CLI_FILE "/etc/parley/parley.ini"

/* The message that none of cli's nodes answered, err the reason. Returns EXIT_NO_NODE. */
int cli_no_node(const struct cli *cli, int err);

/* What `parley dev` wrote about a cluster into its folder. ERR_NOT_FOUND, ERR_CORRUPT. */
struct cli_cluster {
    uint64_t port, nodes_count, fronts_count;
    char page[CLI_PATH_BYTES]; /* Where people open it: https://chat.local:8001 */
    uint64_t partitions_count; /* 0: an older `parley` made it, and did not say. */
};
MUST_CHECK int cli_cluster_read(const char *dir, struct cli_cluster *out);
/* That of cli's --dir, or what --port lets guess: one of its first nodes is there, and one of its
 * front-ends. 0, or an exit code after its message. */
MUST_CHECK int cli_cluster_find(const struct cli *cli, struct cli_cluster *out);

/* Fill cli->nodes from --nodes, --dir or --port, else PARLEY_NODES, else CLI_FILE (or the file that
 * PARLEY_CONFIG names), else guess; and cli->tls, unless of --dir or --port, from that file. 0 or
 * an exit code after its message. */
MUST_CHECK int cli_find_nodes(struct cli *cli);
/* For what changes a cluster: say on stderr (not with --json) which one that is. One that nobody
 * named must be of `parley dev`, and the named nodes must not belong to several. 0 or an exit code
 * after its message. */
MUST_CHECK int cli_acts(struct cli *cli);
/* Read the secret that signs tokens from the file at path or, if that is empty, from the folder of
 * `parley dev`. The caller frees it. Returns 0, or an exit code after its message. */
MUST_CHECK int cli_read_secret(const char *path, const char *dir, char **secret);

/* A loop and a client of the cluster that cli names. */
struct cli_link {
    struct env_uv *uv;
    struct env *env;
    struct tls_keys *keys; /* NULL, as tls: plain connections to the nodes. */
    struct tls *tls;
    struct client *client;
    /* For chatd/db/db.h; it waits by running the loop. Its memory is freed after the loop. */
    struct task *task;
    struct scheduler scheduler; /* For more tasks, which run concurrently. */
    bool closed;
};
/* Set cli->link, which stays open until the command has returned. Closing it cancels the pending
 * requests, so none may be left in memory that is gone by then. Returns 0, or an exit code after
 * its message. */
MUST_CHECK int cli_connect(struct cli *cli);
MUST_CHECK int cli_connect_to_change(struct cli *cli); /* Calls cli_acts first. */
/* Like cli_connect, for commands without a cluster: the link has a loop, but no client. */
MUST_CHECK int cli_start_loop(struct cli *cli);
void cli_disconnect(struct cli *cli); /* Closes cli->link early, if it is open. */

/* A link that the caller closes. 0, or an exit code after its message. With wait: until the map is
 * known, or EXIT_NO_NODE. */
MUST_CHECK int cli_open(struct cli *cli, struct cli_link *link, bool wait);
/* Run the loop until *done is true, at most ms. False: it took longer. */
bool cli_run(struct cli_link *link, const bool *done, uint64_t ms);
void cli_sleep(struct cli_link *link, uint64_t ms); /* Runs the loop for ms. */
/* Ask, and wait for the answer: its rows are the caller's to free. 0, or an ERR_*. */
MUST_CHECK int cli_ask(struct cli_link *link, const struct store_query *query,
                       struct client_query *out);
void cli_close(struct cli_link *link);

/* The commands of the table in admin/parley.c, each told there: an exit code, after a message when
 * it is not 0. cli: borrowed until return. */
int command_dev(struct cli *cli);
int command_setup(struct cli *cli);
int command_ca_init(struct cli *cli);
int command_cert_new(struct cli *cli);
int command_cert_show(struct cli *cli);
int command_token(struct cli *cli);
int command_user_list(struct cli *cli);
int command_user_show(struct cli *cli);
int command_user_add(struct cli *cli);
int command_user_reset(struct cli *cli);
int command_user_deactivate(struct cli *cli);
int command_user_activate(struct cli *cli);
int command_user_export(struct cli *cli);
int command_user_erase(struct cli *cli);
int command_user_role(struct cli *cli);
int command_user_silence(struct cli *cli);
int command_bot_add(struct cli *cli);
int command_bot_list(struct cli *cli);
int command_bot_token(struct cli *cli);
int command_bot_remove(struct cli *cli);
int command_hook_add(struct cli *cli);
int command_command_add(struct cli *cli);
int command_invite(struct cli *cli);
int command_trace(struct cli *cli);
int command_audit(struct cli *cli);
int command_org_people(struct cli *cli);
int command_org_notices(struct cli *cli);
int command_org_keep(struct cli *cli);
int command_keep(struct cli *cli);
int command_import(struct cli *cli);
int command_chat_list(struct cli *cli);
int command_chat_export(struct cli *cli);
int command_chat_tail(struct cli *cli);
int command_chat_post(struct cli *cli);
int command_backup(struct cli *cli);
int command_backup_verify(struct cli *cli);
int command_backup_list(struct cli *cli);
int command_backup_revocations(struct cli *cli);
int command_restore(struct cli *cli);
int command_recover(struct cli *cli);
int command_log_search(struct cli *cli);
int command_log_stat(struct cli *cli);
int command_log_dump(struct cli *cli);
int command_log_verify(struct cli *cli);
int command_bench_age(struct cli *cli);
int command_bench_append(struct cli *cli);
int command_bench_back(struct cli *cli);
int command_bench_chat(struct cli *cli);
int command_bench_count(struct cli *cli);
int command_bench_failover(struct cli *cli);
int command_bench_company(struct cli *cli);
int command_bench_fan(struct cli *cli);
int command_bench_files(struct cli *cli);
int command_bench_login(struct cli *cli);
int command_bench_search(struct cli *cli);

#endif /* ADMIN_CLI_CLI_H_ */
