/* raft/logd.c -- the daemon: one node (raft/node/node.h) on the real env.
 *
 * SIGTERM and SIGINT hand leaderships over, then stop; a second one changes nothing. SIGHUP reads
 * the settings again. Exit codes: 0 stopped as asked; with one line that says why, 1 it cannot
 * start yet (try again), 2 it cannot start so, or another incarnation took its place; anything else
 * is a crash. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "log/env/env_uv.h"
#include "log/env/env_uv_heap.h"
#include "raft/config.h"
#include "raft/http/network.h"
#include "raft/node/folder_keys.h"
#include "raft/node/node.h"
#include "raft/node/status.h"
#include "raft/program/data_key_file.h"
#include "raft/program/device.h"
#include "raft/program/report.h"
#include "raft/program/set_aside.h"
#include "raft/program/start.h"
#include "raft/program/version.h"
#include "raft/tls/tls.h"
#include "raft/tls/tls_renewal.h"

/* In the order of construction. */
enum { LOCK_WAIT_MS = 3000, LOCK_POLL_MS = 50 };

struct daemon {
    int argc;
    char **argv;
    struct config config;
    struct env_uv *uv;
    struct heap_trimmer trimmer;
    struct diag diag;
    struct tls_keys *keys; /* NULL, as tls: nothing is encrypted. */
    struct tls *tls;
    struct cert_watch cert;
    struct data_keys data_keys;             /* As last read; the node has its own copy. */
    char data_key_error[OPTIONS_WHY_BYTES]; /* Empty unless a reload rejected the key file. */
    struct cold_bucket *bucket;             /* NULL if none is configured. */
    char disk_id[DEVICE_ID_BYTES];
    struct node *node;
    struct report *report; /* NULL: none asked for. */
    bool stopping;
    int exit_code;
    char why[OPTIONS_WHY_BYTES];
};

static int fail(const char *why)
{
    return start_failed("logd", ERR_INVAL, why);
}

static void daemon_stopped(void *arg)
{
    struct daemon *daemon = arg;
    env_uv_stop(daemon->uv);
}

static void daemon_asked(void *arg)
{
    struct daemon *daemon = arg;
    if (daemon->stopping) return;
    daemon->stopping = true;
    start_notify("STOPPING=1");
    if (daemon->report != NULL) report_destroy(daemon->report);
    daemon->report = NULL;
    node_stop(daemon->node, daemon_stopped, daemon);
}

static void daemon_replaced(void *arg, const char *why)
{
    struct daemon *daemon = arg;
    daemon->exit_code = fail(why);
    daemon_asked(daemon);
}

static void daemon_report(void *arg, struct report_texts *texts)
{
    struct daemon *daemon = arg;
    struct node_view view;
    node_view(daemon->node, &view);
    status_metrics(&view, &texts->metrics);
    const char *unready = status_unready(&view);
    if (unready == NULL && status_rebuilding(&view)) unready = "a replica is not a voter yet";
    if (unready == NULL) return;
    buf_put(&texts->unready, unready, strlen(unready));
    buf_u8(&texts->unready, '\n');
}

/* A rejected key file would also stop the next start, so the node's status reports it. */
static int daemon_reread_data_keys(struct daemon *daemon, const char *path)
{
    int rv = data_key_file_read(path, &daemon->data_keys, daemon->why, sizeof(daemon->why));
    if (rv == 0)
        rv = node_check_data_keys(daemon->node, &daemon->data_keys, daemon->why,
                                  sizeof(daemon->why));
    if (rv != 0) memcpy(daemon->data_key_error, daemon->why, sizeof(daemon->data_key_error));
    return rv;
}

/* What is refused changes nothing. */
static void daemon_reload(void *arg)
{
    struct daemon *daemon = arg;
    struct config config;
    if (daemon->stopping) return; /* The node may be gone already. */
    int rv = config_read(daemon->argc, daemon->argv, &config, daemon->why);
    if (rv == 0) rv = daemon_reread_data_keys(daemon, config.data_key);
    if (rv == 0)
        rv = tls_keys_renew(daemon->keys, &config.tls, env_wall_ms(env_uv_env(daemon->uv)),
                            daemon->why);
    if (rv != 0) {
        diag_error(&daemon->diag, "logd", "reload failed, keeping the current configuration: %s",
                   daemon->why);
        return;
    }
    node_use_data_keys(daemon->node, &daemon->data_keys);
    daemon->data_key_error[0] = '\0';
    data_key_file_warn(&daemon->diag, config.data_key);
    config_warn_restart(&daemon->diag, &daemon->config, &config);
    daemon->config.logging.level = daemon->diag.level = config.logging.level;
    diag_info(&daemon->diag, "logd", "configuration reloaded");
    cert_watch_follow(&daemon->cert, daemon->keys, tls_load_renewal);
}

static int daemon_start_node(struct daemon *daemon)
{
    struct node_config config = {
        .dir = daemon->config.dir,
        .node = (uint8_t)daemon->config.node,
        .client = daemon->config.client,
        .peer = daemon->config.peer,
        .listen_client = daemon->config.listen_client,
        .listen_peer = daemon->config.listen_peer,
        .memory_bytes = daemon->config.memory_bytes,
        .wal_file_bytes = WAL_FILE_BYTES,
        .cert = &daemon->cert,
        .data_keys = &daemon->data_keys,
        .data_key_error = daemon->data_key_error,
        .cold_bucket = daemon->bucket,
        .encrypted = device_encrypted("/sys/dev/block", daemon->config.dir),
        .disk_id = daemon->disk_id,
        .set_aside = set_aside_list,
        .trust_clock = daemon->config.trust_clock,
        .ntp_confirms = start_ntp_confirms,
        .upgrade_data = daemon->config.upgrade_data,
        .version = parley_version,
        .replaced = daemon_replaced,
        .arg = daemon};
    memcpy(config.zone, daemon->config.zone, sizeof(config.zone));
    struct env *env = tls_env(daemon->tls, daemon->uv);
    /* A process that was killed keeps its lock until the disk let go of its last write. */
    for (int waited_ms = 0;; waited_ms += LOCK_POLL_MS) {
        int err = node_create(env, &config, &daemon->diag, &daemon->node, daemon->why,
                              sizeof(daemon->why));
        if (err == 0) (void)device_id(daemon->config.dir, daemon->disk_id); /* Now it exists. */
        if (err != ERR_LOCKED || waited_ms >= LOCK_WAIT_MS) return err;
        (void)nanosleep(&(struct timespec){.tv_nsec = LOCK_POLL_MS * 1000000L}, NULL);
    }
}

static int daemon_start_report(struct daemon *daemon)
{
    if (daemon->config.ops.port == 0) return 0;
    const struct report_handlers handlers = {.make = daemon_report, .arg = daemon};
    int err =
        report_create(env_uv_env(daemon->uv), &daemon->config.ops, &handlers, &daemon->report);
    if (err == 0) return 0;
    char text[IDENTITY_ADDRESS_BYTES];
    identity_address_text(&daemon->config.ops, text);
    snprintf(daemon->why, sizeof(daemon->why), "ops address %s: %s", text, err_text(err));
    return err;
}

/* The usual soft limit is too low for the clients alone (SERVE_CONNECTIONS_MAX). */
static void raise_files_limit(void)
{
    struct rlimit limit;
    CHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0);
    limit.rlim_cur = limit.rlim_max;
    (void)setrlimit(RLIMIT_NOFILE, &limit);
}

static int daemon_trust_only_own(struct daemon *daemon)
{
    const char *client = daemon->config.listen_client.host, *peer = daemon->config.listen_peer.host;
    env_uv_trust_only_own(daemon->uv);
    if (host_is_loopback(client) && host_is_loopback(peer)) return 0;
    snprintf(daemon->why, sizeof(daemon->why),
             "listening on %s requires cluster-cert and cluster-ca. To let anyone who can reach "
             "this node read and change all data, set cluster-tls = off instead",
             host_is_loopback(client) ? peer : client);
    return ERR_INVAL;
}

/* 0 or an ERR_*, with why. */
static int daemon_read_keys(struct daemon *daemon)
{
    const struct config *config = &daemon->config;
    if (config->own_only && daemon_trust_only_own(daemon) != 0) return ERR_INVAL;
    int rv = tls_keys_open(&config->tls, CERT_NODE, (unsigned)config->node,
                           env_wall_ms(env_uv_env(daemon->uv)), &daemon->keys, daemon->why);
    if (rv != 0) return cert_start_error(rv);
    return data_key_file_read(config->data_key, &daemon->data_keys, daemon->why,
                              sizeof(daemon->why));
}

/* Likewise. */
static int daemon_start(struct daemon *daemon)
{
    daemon->tls = tls_create(daemon->uv, daemon->keys, &daemon->diag);
    cert_watch_init(&daemon->cert, env_uv_env(daemon->uv), &daemon->diag, "cluster-cert");
    cert_watch_follow(&daemon->cert, daemon->keys, tls_load_renewal);
    snprintf(daemon->why, sizeof(daemon->why), "cannot install signal handlers");
    int err = env_uv_on_term(daemon->uv, daemon_asked, daemon); /* First: who sees that it listens
                                                                   may send one. */
    if (err == 0) err = env_uv_on_hup(daemon->uv, daemon_reload, daemon);
    if (err == 0)
        err = daemon_start_report(daemon); /* It says that we start, which may take long. */
    if (err == 0) err = daemon_start_node(daemon);
    if (err != 0 && daemon->report != NULL) report_destroy(daemon->report);
    return err;
}

static int daemon_open_bucket(struct daemon *daemon)
{
    return s3_store_open(env_uv_env(daemon->uv), &daemon->config.cold, &daemon->bucket,
                         daemon->why);
}

/* A running node rewrites `peers` every few seconds (node_clock.c). */
static void daemon_wait_for_clock(struct daemon *daemon)
{
    char path[sizeof(daemon->config.dir) + sizeof("/peers")];
    snprintf(path, sizeof(path), "%s/peers", daemon->config.dir);
    start_wait_for_clock(&daemon->diag, path, env_wall_ms(env_uv_env(daemon->uv)));
}

static int daemon_run(struct daemon *daemon)
{
    raise_files_limit();
    if (env_uv_create(NULL, &daemon->uv) != 0) return fail("cannot create the event loop");
    heap_configure_bulk(daemon->config.memory_bytes);
    heap_trimmer_start(&daemon->trimmer, env_uv_env(daemon->uv), daemon->config.memory_bytes);
    logging_open(&daemon->config.logging, env_uv_env(daemon->uv), &daemon->diag);
    (void)start_warn_hidden(&daemon->diag, "client", &daemon->config.listen_client);
    (void)start_warn_hidden(&daemon->diag, "peer", &daemon->config.listen_peer);
    daemon_wait_for_clock(daemon);
    int err = daemon_read_keys(daemon);
    if (err == 0) data_key_file_warn(&daemon->diag, daemon->config.data_key);
    if (err == 0) err = daemon_open_bucket(daemon);
    if (err == 0) err = daemon_start(daemon);
    if (err == 0) start_notify("READY=1");
    if (err == 0) env_uv_run(daemon->uv);
    int rv = err == 0 ? daemon->exit_code : start_failed("logd", err, daemon->why);
    cert_watch_stop(&daemon->cert);
    env_uv_destroy(daemon->uv);
    tls_destroy(daemon->tls);
    s3_store_close(daemon->bucket);
    tls_keys_close(daemon->keys);
    return rv;
}

/* What can be seen without a network: its certificate; is its folder one that this node would take?
 */
static int daemon_check(struct daemon *daemon)
{
    struct identity identity = {0};
    if (env_uv_create(NULL, &daemon->uv) != 0) return fail("cannot create the event loop");
    int err = daemon_read_keys(daemon);
    if (err == 0) err = daemon_open_bucket(daemon);
    if (err == 0 && access(daemon->config.dir, F_OK) == 0) /* Else it will be made. */
        err =
            identity_load(env_uv_env(daemon->uv), daemon->config.dir, (uint8_t)daemon->config.node,
                          &identity, daemon->why, sizeof(daemon->why));
    if (err == 0 && identity.cluster != 0)
        err = folder_keys_check(env_uv_env(daemon->uv), daemon->config.dir, &daemon->data_keys,
                                daemon->why, sizeof(daemon->why));
    if (err == 0 && identity.cluster != 0)
        err = node_check_level(daemon->config.dir, &identity, daemon->config.upgrade_data,
                               daemon->why, sizeof(daemon->why));
    env_uv_destroy(daemon->uv);
    s3_store_close(daemon->bucket);
    tls_keys_close(daemon->keys);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : start_failed("logd", err, daemon->why);
}

int main(int argc, char **argv)
{
    struct daemon *daemon = mem_zero(sizeof(*daemon));
    int rv = 0;
    daemon->argc = argc;
    daemon->argv = argv;
    if (config_read(argc, argv, &daemon->config, daemon->why) != 0)
        rv = fail(daemon->why);
    else if (daemon->config.help)
        config_usage();
    else if (daemon->config.version)
        printf("logd %s\n", parley_version);
    else
        rv = daemon->config.check ? daemon_check(daemon) : daemon_run(daemon);
    free(daemon);
    return rv;
}
