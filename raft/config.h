/* raft/config.h -- logd's configuration: a file's section [logd], LOGD_* variables, and flags.
 *
 * Thread: any. Errors: one line that names file and line, or flag, what is wrong, what is allowed.
 * Format: raft/program/options.h; the names are the rows of raft/config.c. */
#ifndef RAFT_CONFIG_H_
#define RAFT_CONFIG_H_

#include "raft/program/logging.h"
#include "raft/program/options.h"
#include "raft/s3/s3_store.h"
#include "raft/tls/tls_keys.h"
#include "raft/wire/placement.h"

struct config {
    char dir[512]; /* Absolute. */
    uint64_t node;
    struct env_address client, peer; /* As advertised. */
    struct env_address listen_client, listen_peer;
    struct env_address ops; /* Port 0: none. */
    char zone[ZONE_BYTES];
    struct tls_settings tls;
    bool own_only; /* No TLS setting is given, so only our user's local processes may connect. */
    char data_key[512]; /* The key file for encryption at rest; empty if there is none. */
    struct s3_settings cold;
    uint64_t memory_bytes;
    struct logging logging;
    bool trust_clock, upgrade_data;
    bool check, help, version;
};

/* Read --config's file, the environment and the flags. -1: why is the line for the user. */
MUST_CHECK int config_read(int argc, char **argv, struct config *out, char why[OPTIONS_WHY_BYTES]);
/* The node number of a StatefulSet's pod: logd-0 is node 1. Returns as in struct option. */
MUST_CHECK int config_node_of_host(const char *host, uint64_t *node, const char **why);
/* Warn of each option that differs between them, but cannot change while logd runs. */
void config_warn_restart(struct diag *diag, const struct config *old, const struct config *new);
void config_usage(void); /* To stdout. */

#endif /* RAFT_CONFIG_H_ */
