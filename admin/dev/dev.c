/* admin/dev/dev.c -- parley dev: a whole cluster on this machine, of real processes on loopback.
 *
 * Happy path: folder and secret, logd's, form them when they are new, chatd's, wait until all is
 * ready, print where the page is; then wait for Ctrl-C and stop everything, or leave it running.
 * Meanwhile what ends is started again; whoever wants it to stay away removes its .pid file before.
 * D holds: dev.json secret certs/ https/ logd-<i>/ logd-<i>.pid logd-<i>.log chatd-<j>.pid
 *     chatd-<j>.log, and parley-1.pid while it runs in the foreground. The user may add logd.ini
 *     and chatd.ini. If D has data.key, all daemons encrypt their files with it.
 * Invariant: --fresh deletes the data only after everything that can be checked has been. */
#include <errno.h>
#include <unistd.h>

#include "admin/backup/verify.h"
#include "admin/cli/dates.h"
#include "admin/cli/drill_folder.h"
#include "admin/cli/installed.h"
#include "admin/cluster/bootstrap.h"
#include "admin/dev/demo.h"
#include "admin/dev/demo_unread.h"
#include "admin/dev/dev_impl.h"
#include "admin/restore/repartition.h"
#include "admin/restore/restore.h"
#include "log/base/level.h"
#include "raft/program/drill.h"

static int set_nodes(void *field, const char *value, const char **why)
{
    int rv = option_number(value, 1, 9, field, why);
    *why = "expected 1, 3, 5, 7 or 9 nodes";
    return rv == 0 && *(uint64_t *)field % 2 == 1 ? 0 : -1;
}

static const struct command_option OPTIONS[] = {
    {"nodes", "N", "Run 1, 3, 5, 7 or 9 logd nodes; 9 form three node groups (default: 3)",
     OPTION_CUSTOM(dev_options, nodes, set_nodes)},
    {"frontends", "N", "Run N chatd front-ends (default: 2)",
     OPTION_NUMBER(dev_options, fronts, 1, CLI_FRONTS_MAX, "front-ends", 0)},
    {"partitions", "N", "Give a new cluster N partitions (default: 16)",
     OPTION_NUMBER(dev_options, partitions, 1, PARTITIONS_MAX, "partitions", 0)},
    {"detach", NULL, "Leave the cluster running in the background",
     OPTION_FLAG(dev_options, detach)},
    {"stop", NULL, "Stop the cluster in DIR; a restore drill is also deleted",
     OPTION_FLAG(dev_options, stop)},
    {"fresh", NULL, "Delete the data first, but keep the settings files",
     OPTION_FLAG(dev_options, fresh)},
    {"demo", NULL, "Fill a new cluster with a fictional company, marked as sample data",
     OPTION_FLAG(dev_options, demo)},
    {"restore", "FOLDER", "Build the cluster from the latest backup in FOLDER",
     OPTION_NONEMPTY(dev_options, restore)},
    {"until", "DATE", "With --restore, use the latest backup started at or before DATE (UTC)",
     OPTION_PAST_DATE(dev_options, until_ms)},
    {"salvage", NULL, "With --restore, restore whatever is readable of a damaged backup",
     OPTION_FLAG(dev_options, salvage)},
    {OPTION_GROUP(dev_options, backup, FOLDER_OPTIONS)},
    {"tls", NULL, "Serve HTTPS, with a certificate from a newly created authority",
     OPTION_FLAG(dev_options, https)},
    {"host", "NAME",
     "Let users on other machines connect over HTTPS; NAME is this machine's host name or address",
     OPTION_TEXT(dev_options, host)},
    {"web", "FOLDER", "Serve the web client from FOLDER", OPTION_TEXT(dev_options, web)},
    {"origin", "ORIGIN",
     "Let web pages from ORIGIN (such as http://localhost:5173) connect and embed the chat",
     OPTION_TEXT(dev_options, origin)},
    {"no-search", NULL,
     "Turn off search to save disk space; search indexes are as large as the messages",
     OPTION_FLAG(dev_options, no_search)},
    {"no-e2ee", NULL, "Start with end-to-end encryption off; `parley org encrypt` changes that",
     OPTION_FLAG(dev_options, no_encryption)},
    {"encrypt-at-rest", NULL,
     "Create the key DIR/data.key, and encrypt the data with it from now on",
     OPTION_FLAG(dev_options, encrypt_at_rest)},
    {OPTION_GROUP(dev_options, cold, COLD_OPTIONS)},
    {0},
};

/* Other commands find the cluster by the same two options. */
static const struct command_option PLACE[] = {
    {"dir", "DIR", "Keep data, logs and process ids in DIR (default: data)", OPTION_DIR(cli, dir)},
    {"port", "P",
     "Set the base port. Node i listens on port P+i for clients and P+100+i for "
     "peers. Front-end j listens on P+1000+j (default: 7000)",
     .set = cli_set_port},
    {0},
};

int dev_find_programs(struct dev *dev)
{
    if (!installed_bin(dev->bin))
        return cli_fail(EXIT_FAILED, "/proc/self/exe: %s", strerror(errno));
    if (dev->options->web[0] != '\0')
        snprintf(dev->web, sizeof(dev->web), "%s", dev->options->web);
    else if (!installed_web(dev->web))
        snprintf(dev->web, sizeof(dev->web), "%s/web", dev->bin); /* As in a build tree. */
    return 0;
}

/* The daemons are in packages of their own, so a machine may have only the `parley` command. */
static int require_daemon(const struct dev *dev, const char *name)
{
    char path[PATH_BYTES + sizeof("/chatd")];
    snprintf(path, sizeof(path), "%s/%s", dev->bin, name);
    if (access(path, F_OK) == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s is missing: install the packages parley-logd and parley-chatd",
                    path);
}

int dev_start(struct dev *dev)
{
    bool fresh = dev->options->fresh;
    int rv = require_daemon(dev, "logd");
    if (rv == 0) rv = require_daemon(dev, "chatd");
    if (rv == 0) rv = dev_folder_open(dev);
    if (rv != 0) return rv;
    dev_page_set(dev);
    if (fresh || dev_folder_has_settings(dev)) rv = dev_check_configuration(dev);
    if (rv != 0) return rv;
    if (fresh) (void)dev_stop(dev);
    if (dev_any_running(dev))
        return cli_fail(EXIT_FAILED, "a cluster is already running in %s; stop it with --stop",
                        dev->dir);
    rv = dev_ports_free(dev);
    if (rv == 0) rv = dev_folder_credentials(dev);
    if (rv == 0) rv = dev_folder_data_key(dev);
    if (rv == 0 && fresh) rv = dev_folder_reset(dev);
    if (rv == 0) rv = dev_folder_write(dev);
    if (rv != 0) return rv;
    bool filled = false;
    rv = dev_start_nodes(dev);
    if (rv == 0 && dev->options->demo) rv = demo_fill(dev->cli, dev->bin, dev->is_new, &filled);
    cli_disconnect(dev->cli);
    if (rv == 0 && !dev->nodes_only) rv = dev_start_fronts(dev);
    if (rv == 0 && filled) rv = demo_send_unread(dev);
    if (rv != 0) dev_stop_all(dev);
    return rv;
}

/* Check that --restore can succeed, and choose the number of partitions and the encryption. */
static int check_backup(struct dev *dev, struct dev_options *options)
{
    bool was_encrypted = false;
    struct cli_cluster old;
    struct backup backup = {0};
    bool exists = cli_cluster_read(dev->dir, &old) == 0;
    if (exists && options->salvage)
        return cli_fail(EXIT_USAGE,
                        "--salvage may recover nothing, so it does not replace the cluster in %s: "
                        "use another --dir",
                        dev->dir);
    if (exists && !options->fresh)
        return cli_fail(EXIT_USAGE,
                        "%s already has a cluster; add --fresh to replace it with the backup, or "
                        "use another --dir",
                        dev->dir);
    int rv = backup_verify(dev->cli, &options->backup, options->restore, options->until_ms,
                           options->salvage, &backup, &was_encrypted);
    options->encrypt_at_rest |= was_encrypted;
    if (rv == 0 && backup.level > LEVEL_MAX)
        rv = cli_fail(EXIT_FAILED, "%s needs a newer version of Parley", options->restore);
    dev->partitions_count = options->partitions != 0 ? options->partitions : backup.parts_count;
    if (rv == 0) rv = repartition_check(backup.parts_count, dev->partitions_count);
    backup_free(&backup);
    return rv;
}

static int run(struct cli *cli)
{
    struct dev_options chosen = *(const struct dev_options *)cli->options, *options = &chosen;
    struct dev dev = {.cli = cli, .options = options, .dir = cli->dir};
    const char *why;
    options->https |= options->host[0] != '\0';
    if (cli->dir[0] == '\0' && cli_set_dir(cli->dir, "data", &why) != 0)
        return cli_fail(EXIT_USAGE, "the current folder's path is too long");
    if (strpbrk(options->host, ",: ") != NULL)
        return cli_fail(EXIT_USAGE,
                        "--host %s: expected one host name or IPv4 address of this machine",
                        options->host);
    if ((options->until_ms != 0 || options->salvage) && options->restore[0] == '\0')
        return cli_fail(EXIT_USAGE, "--until and --salvage require --restore");
    if (options->demo && options->restore[0] != '\0')
        return cli_fail(EXIT_USAGE, "--demo and --restore cannot be used together");
    int rv = dev_find_programs(&dev);
    if (rv == 0) rv = cold_options_check(&options->cold);
    if (rv != 0) return rv;
    if (options->stop) {
        printf("%s: %s\n", cli->dir, dev_stop(&dev) ? "stopped" : "not running");
        return drill_is_folder(cli->dir) ? dev_folder_delete(&dev) : EXIT_FINE;
    }
    if (drill_is_folder(cli->dir)) drill_enter();
    if (drill_is_active() && (options->fresh || options->restore[0] != '\0'))
        return cli_fail(EXIT_USAGE,
                        "%s holds a restore drill: replace it with `parley restore --drill`, or "
                        "use another --dir",
                        cli->dir);
    dev.partitions_count = options->partitions == 0 ? PARTITIONS_DEFAULT : options->partitions;
    if (options->restore[0] != '\0')
        rv = check_backup(&dev, options); /* Ctrl-C still cancels this. */
    if (rv != 0) return rv;
    process_signals(SIG_BLOCK, NULL); /* Ctrl-C while things start is seen when they have. */
    const struct restore_options restore = {.folder = options->backup,
                                            .revocations = "",
                                            .salvage = options->salvage,
                                            .until_ms = options->until_ms,
                                            .partitions = dev.partitions_count};
    if (options->restore[0] != '\0') dev.source.options = &restore;
    dev.source.folder = options->restore;
    rv = dev_start(&dev);
    json_decref(dev.restored);
    if (rv != 0) return rv;
    rv = dev_print_banner(&dev);
    if (rv != 0) dev_stop_all(&dev);
    if (rv != 0 || options->detach) return rv;
    return dev_supervise(&dev);
}

const struct command COMMAND_DEV = {
    .name = "dev",
    .summary = "Run a complete cluster on this machine",
    .details =
        "The command starts logd and chatd on loopback, and prints a link to the chat. Until you "
        "press Ctrl-C, it restarts any process that exits. The data is kept for the next start. "
        "The daemons read their settings from DIR/logd.ini and DIR/chatd.ini, if those files "
        "exist. "
        "The --key and --s3 options are used only to read the backup for --restore.",
    .example =
        "parley dev\n"
        "parley dev --demo --dir demo\n"
        "parley dev --detach --nodes 1 --dir scratch\n"
        "parley dev --stop --dir scratch\n"
        "parley dev --fresh --restore ~/parley-backup",
    .shared = PLACE,
    COMMAND_OPTIONS(dev_options, OPTIONS),
    .run = run,
};
