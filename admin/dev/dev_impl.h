/* admin/dev/dev_impl.h -- the state and functions that the files of `parley dev` share.
 *
 * Thread: single-threaded, and the functions block.
 * Errors: they return 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_DEV_IMPL_H_
#define ADMIN_DEV_DEV_IMPL_H_

#include "admin/backup/folder.h"
#include "admin/cli/cold_options.h"
#include "admin/dev/process.h"

enum { KEY_BYTES = 32 };

struct dev_options {
    uint64_t nodes, fronts, partitions; /* Each is 0 if its option was not given. */
    bool detach, stop, fresh, demo, https, no_search, no_encryption, encrypt_at_rest;
    const char *host, *web, *origin;
    const char *restore;          /* The backup to restore the cluster from. */
    struct folder_options backup; /* Options for reading the `restore` backup. */
    int64_t until_ms;
    bool salvage;
    struct cold_options cold;
};

struct dev {
    struct cli *cli;
    const struct dev_options *options;
    const char *dir;
    bool is_new; /* `dir` had no cluster, or --fresh was given. */
    bool trial;  /* `dir` is a scratch folder, and the daemons only check their configuration. */
    bool nodes_only; /* Start no front-end. */
    int key_fd;      /* If not 0, a file in memory with the data key, which the daemons inherit. */
    uint64_t partitions_count; /* Used only if the cluster is new. */
    struct cli_cluster cluster;
    char bin[CLI_PATH_BYTES]; /* The folder that contains parley, logd and chatd. */
    char web[CLI_PATH_BYTES + 32];
    char secret[2 * KEY_BYTES + 1];
    struct {
        const struct restore_options *options; /* NULL unless a backup is to be restored. */
        const char *folder;
    } source;
    json_t *restored; /* The result of that restore. Owned. */
};

/* ---- dev.c ---- */

MUST_CHECK int dev_find_programs(struct dev *dev); /* Set `bin` and `web`. */
/* Prepare the folder, and start all daemons. After an error, none of those is left running. */
MUST_CHECK int dev_start(struct dev *dev);

/* ---- dev_spawn.c ---- */

/* Store the path of the data key in `path`, and return whether that file exists. */
bool dev_data_key_exists(const struct dev *dev, char path[PATH_BYTES]);
/* Start node i, counting from 1. */
MUST_CHECK int dev_spawn_logd(const struct dev *dev, uint64_t i);
/* Return the value of --host, or `local` if the option was not given. */
const char *dev_host_or(const struct dev *dev, const char *local);
/* The port on which front-end j serves clients. */
unsigned long long dev_front_port(const struct dev *dev, uint64_t j);
/* Set cluster.page to the URL of the web client. */
void dev_page_set(struct dev *dev);
/* Start front-end j, counting from 1. */
MUST_CHECK int dev_spawn_chatd(const struct dev *dev, uint64_t j);

/* ---- dev_folder.c ---- */

/* Create the cluster's folder if needed, and set dev->cluster and dev->is_new. */
MUST_CHECK int dev_folder_open(struct dev *dev);
/* Write dev.json. */
MUST_CHECK int dev_folder_write(struct dev *dev);
/* Load or create the token signing secret and the certificates. */
MUST_CHECK int dev_folder_credentials(struct dev *dev);
/* Create data.key if --encrypt-at-rest was given and the file does not exist. */
MUST_CHECK int dev_folder_data_key(const struct dev *dev);
/* Whether logd.ini or chatd.ini exists. */
bool dev_folder_has_settings(const struct dev *dev);
/* Run both daemons with --check. */
MUST_CHECK int dev_check_configuration(const struct dev *dev);
/* Delete the data and the logs. */
MUST_CHECK int dev_folder_reset(const struct dev *dev);
/* Delete everything but the user's own files, and the folder too unless it has any. */
MUST_CHECK int dev_folder_delete(const struct dev *dev);

/* ---- dev_start.c ---- */

/* Start the nodes, bootstrap or restore the cluster, and wait for its leaders. */
MUST_CHECK int dev_start_nodes(struct dev *dev);
/* Fail if any of the cluster's ports is in use. */
MUST_CHECK int dev_ports_free(const struct dev *dev);
/* Start the front-ends, and wait until they listen. */
MUST_CHECK int dev_start_fronts(struct dev *dev);

/* ---- dev_banner.c ---- */

/* Append a token for `user` to `out`. Errors: those of auth_sign, and nothing is printed. */
MUST_CHECK int dev_token(const struct dev *dev, struct slice user, struct buf *out);
/* Return a link that logs `user` in at a front-end, or NULL on error. The caller frees it. */
char *dev_login_link(const struct dev *dev, const char *user, uint64_t front);
/* Create an invitation, and print the startup banner with the cluster's links and commands. */
MUST_CHECK int dev_print_banner(const struct dev *dev);

/* ---- dev_supervise.c ---- */

/* Whether any daemon is running. */
bool dev_any_running(const struct dev *dev);
/* Stop the daemons. */
void dev_stop_all(const struct dev *dev);
/* Keep the daemons running until a signal arrives, and then stop them. */
MUST_CHECK int dev_supervise(const struct dev *dev);
/* Stop the daemons and their supervisor. Returns whether any daemon was running. */
bool dev_stop(const struct dev *dev);

#endif /* ADMIN_DEV_DEV_IMPL_H_ */
