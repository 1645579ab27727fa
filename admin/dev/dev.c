/* admin/dev/dev.c -- parley dev: a whole cluster on this machine, of real processes on loopback.
 *
 * Happy path: folder and secret, logd's, form them when they are new, chatd's, wait until all is
 * ready, print where the page is; then wait for Ctrl-C and stop everything, or leave it running.
 * Meanwhile what ends is started again; whoever wants it to stay away removes its .pid file before.
 * D holds: dev.json secret certs/ https/ logd-<i>/ logd-<i>.pid logd-<i>.log chatd-<j>.pid
 *     chatd-<j>.log, and parley-1.pid while it runs in the foreground. The user may add logd.ini
 *     and chatd.ini. If D has data.key, all daemons encrypt their files with it.
 * Invariant: --fresh deletes the data only after everything that can be checked has been. */
#include "admin/dev/dev.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "admin/backup/verify.h"
#include "admin/certs/key_file.h"
#include "admin/cli/cli.h"
#include "admin/cli/dates.h"
#include "admin/cli/installed.h"
#include "admin/cli/survey.h"
#include "admin/cluster/bootstrap.h"
#include "admin/cluster/cold_options.h"
#include "admin/dev/cluster_certs.h"
#include "admin/dev/demo.h"
#include "admin/dev/demo_archive.h"
#include "admin/dev/https.h"
#include "admin/dev/process.h"
#include "admin/restore/repartition.h"
#include "admin/restore/restore.h"
#include "admin/users/invite.h"
#include "chatd/client/auth.h"
#include "chatd/db/roster.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum {
    ARGS_MAX = 46 + 10 * CLI_FRONTS_MAX, /* Each chatd is told of all. */
    UP_MS = 20000,                       /* A node that has a WAL to read takes a while. */
    AGAIN_FIRST_MS = 1000, /* Before what ended is started again; each time twice as long, */
    AGAIN_LAST_MS = 30000, /* up to this, unless it ran for longer than that. */
    TOKEN_DAYS = 30,
    KEY_BYTES = 32,
};

struct dev_options {
    uint64_t nodes, fronts, partitions; /* 0: not given. */
    bool detach, stop, fresh, demo, https, no_search, no_encryption, encrypt_at_rest;
    const char *host, *web, *origin;
    const char *restore;          /* The backup to start from, */
    struct folder_options backup; /* and how to read it. */
    int64_t until_ms;
    bool salvage;
    struct cold_options cold;
};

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
     OPTION_NUMBER(dev_options, fronts, 1, CLI_FRONTS_MAX, "front-ends", 0), .alias = "fronts"},
    {"partitions", "N", "Give a new cluster N partitions (default: 16)",
     OPTION_NUMBER(dev_options, partitions, 1, PARTITIONS_MAX, "partitions", 0)},
    {"detach", NULL, "Leave the cluster running in the background",
     OPTION_FLAG(dev_options, detach)},
    {"stop", NULL, "Stop the cluster in DIR", OPTION_FLAG(dev_options, stop)},
    {"fresh", NULL, "Delete the data first, but keep the settings files",
     OPTION_FLAG(dev_options, fresh)},
    {"demo", NULL, "Fill a new cluster with a fictional company, marked as sample data",
     OPTION_FLAG(dev_options, demo)},
    {"restore", "FOLDER", "Build the cluster from the latest backup in FOLDER",
     OPTION_NONEMPTY(dev_options, restore)},
    {"until", "DATE", "With --restore, use the latest backup started at or before DATE (UTC)",
     OPTION_DATE(dev_options, until_ms)},
    {"salvage", NULL, "With --restore, restore whatever is readable of a damaged backup",
     OPTION_FLAG(dev_options, salvage)},
    {OPTION_GROUP(dev_options, backup, FOLDER_OPTIONS)},
    {"tls", NULL, "Serve HTTPS, with a certificate from a newly created authority",
     OPTION_FLAG(dev_options, https)},
    {"host", "NAME",
     "Let users on other machines connect; NAME is this machine's host name or address",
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

struct dev {
    struct cli *cli;
    const struct dev_options *options;
    const char *dir;
    bool is_new; /* dir had no cluster, or its data is deleted. */
    bool trial;  /* dir is a scratch folder, and the daemons only check their configuration. */
    uint64_t partitions_count; /* Used only if the cluster is new. */
    struct cli_cluster cluster;
    char bin[CLI_PATH_BYTES]; /* Where parley, logd and chatd are. */
    char web[CLI_PATH_BYTES + 32];
    char secret[2 * KEY_BYTES + 1];
};

static bool anything_runs(const struct dev *dev)
{
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        if (process_running(dev->dir, "logd", i) != 0) return true;
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        if (process_running(dev->dir, "chatd", j) != 0) return true;
    return false;
}

/* Front-ends first: they drain to nobody, but their clients hear it. */
static void stop_all(const struct dev *dev)
{
    process_stop(dev->dir, "chatd", dev->cluster.fronts_count);
    process_stop(dev->dir, "logd", dev->cluster.nodes_count);
}

/* ---- what runs ---- */

/* A command line. All zeroes is an empty one. */
struct args {
    char *argv[ARGS_MAX + 1];
    int count;
};

/* Add the flag, unless it is NULL, and a value. */
PRINTF_LIKE(3, 4) static void arg(struct args *args, const char *flag, const char *format, ...)
{
    va_list list;
    CHECK(args->count + 2 <= ARGS_MAX);
    if (flag != NULL) args->argv[args->count++] = mem_string(slice_str(flag));
    va_start(list, format);
    CHECK(vasprintf(&args->argv[args->count++], format, list) >= 0);
    va_end(list);
}

/* Wait for a daemon that was started with --check. settings is the file that it reads, or NULL. */
static int check_result(const struct dev *dev, const char *name, uint64_t number,
                        const char *settings)
{
    char line[LINE_BYTES];
    if (process_succeeds(dev->dir, name, number)) return 0;
    process_last_line(dev->dir, name, number, line);
    /* A conflict between settings has no line number, so the daemon does not name the file. */
    if (settings != NULL && strstr(line, settings) == NULL)
        return cli_fail(EXIT_USAGE, "%s (the settings are in %s)", line, settings);
    return cli_fail(EXIT_USAGE, "%s", line);
}

static void args_free(struct args *args)
{
    while (args->count > 0)
        free(args->argv[--args->count]);
}

/* Add the daemon's settings file in dir, and return whether there is one. */
static bool arg_settings(struct args *args, const char *dir, const char *name,
                         char path[PATH_BYTES])
{
    struct stat status;
    snprintf(path, PATH_BYTES, "%s/%s.ini", dir, name);
    bool exists = lstat(path, &status) == 0; /* A dangling link is reported, not ignored. */
    if (exists) arg(args, "--config", "%s", path);
    return exists;
}

static bool data_key_exists(const struct dev *dev, char path[PATH_BYTES])
{
    struct stat status;
    snprintf(path, PATH_BYTES, "%s/data.key", dev->cli->dir);
    return lstat(path, &status) == 0;
}

/* Start a daemon, with its settings file if there is one. Frees args. */
static int spawn(const struct dev *dev, const char *name, uint64_t number, struct args *args)
{
    char settings[PATH_BYTES], key[PATH_BYTES];
    bool exists = arg_settings(args, dev->cli->dir, name, settings);
    if (data_key_exists(dev, key)) arg(args, "--data-key", "%s", key);
    if (dev->trial) arg(args, NULL, "--check");
    int rv = process_spawn(dev->dir, name, number, args->argv);
    if (rv == 0 && dev->trial) rv = check_result(dev, name, number, exists ? settings : NULL);
    args_free(args);
    return rv;
}

static int spawn_logd(const struct dev *dev, uint64_t i)
{
    struct args args = {0};
    uint64_t port = dev->cluster.port + i;
    arg(&args, NULL, "%s/logd", dev->bin);
    arg(&args, "--node", "%" PRIu64, i);
    arg(&args, "--dir", "%s/logd-%" PRIu64, dev->dir, i);
    arg(&args, "--client", "127.0.0.1:%" PRIu64, port);
    arg(&args, "--peer", "127.0.0.1:%" PRIu64, port + CLI_PEER_OFFSET);
    arg(&args, "--ops", "127.0.0.1:%" PRIu64, port + CLI_OPS_OFFSET);
    arg(&args, "--cluster-cert", "%s/certs/node-%" PRIu64 ".pem", dev->dir, i);
    arg(&args, "--cluster-ca", "%s/certs/ca.pem", dev->dir);
    /* Whoever made the cluster may reach it without a certificate, as programs do that know none;
     * other people of this machine may not. */
    arg(&args, "--cluster-tls", "own");
    struct cold_setting cold[COLD_SETTINGS];
    cold_options_list(&dev->options->cold, cold);
    for (size_t k = 0; k < COLD_SETTINGS; k++)
        if (cold[k].value[0] != '\0') arg(&args, NULL, "--%s=%s", cold[k].name, cold[k].value);
    return spawn(dev, "logd", i, &args);
}

/* ---- where people reach it ---- */

/* Without a --host, by name or by number: pages of the name make passkeys, and programs know links
 * with the number. */
static const char *host_or(const struct dev *dev, const char *local)
{
    return dev->options->host[0] != '\0' ? dev->options->host : local;
}

static unsigned long long front_port(const struct dev *dev, uint64_t j)
{
    return dev->cluster.port + CLI_FRONT_OFFSET + j;
}

/* DNS has no names beyond 253 bytes. */
static void page_set(struct dev *dev)
{
    snprintf(dev->cluster.page, sizeof(dev->cluster.page), "http%s://%.253s:%llu",
             dev->options->https ? "s" : "", host_or(dev, "localhost"), front_port(dev, 1));
}

/* A page may move between front-ends. So each one allows the others' pages, and announces them by
 * the host name that the page has, because its cookie goes to no other. */
static void arg_fronts(struct args *args, const struct dev *dev, uint64_t j)
{
    const char *host = dev->options->host, *s = dev->options->https ? "s" : "";
    for (uint64_t k = 1; k <= dev->cluster.fronts_count; k++) {
        unsigned long long port = front_port(dev, k);
        arg(args, "--origin", "http%s://127.0.0.1:%llu", s, port);
        arg(args, "--origin", "http%s://localhost:%llu", s, port);
        if (host[0] != '\0') arg(args, "--origin", "http%s://%s:%llu", s, host, port);
        if (k == j) continue;
        arg(args, "--alt", "ws%s://%s:%llu/ws", s, host_or(dev, "127.0.0.1"), port);
        if (host[0] == '\0') arg(args, "--alt", "ws%s://localhost:%llu/ws", s, port);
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
    arg(&args, "--listen", "%s:%llu", local ? "127.0.0.1" : "0.0.0.0", front_port(dev, j));
    if (options->https) arg(&args, "--tls-cert", "%s/https/page.pem", dev->dir);
    arg(&args, "--ops", "127.0.0.1:%" PRIu64, dev->cluster.port + CLI_FRONT_OPS_OFFSET + j);
    arg(&args, "--nodes", "%s", nodes);
    if (!options->no_search) arg(&args, "--index", "%s/search-%" PRIu64, dev->dir, j);
    arg(&args, "--cluster-cert", "%s/certs/front-end.pem", dev->dir);
    arg(&args, "--cluster-ca", "%s/certs/ca.pem", dev->dir);
    /* Nobody else can log in, so webhooks may call the developer's own programs. */
    if (local) arg(&args, "--reach", "127.0.0.1");
    if (options->origin[0] != '\0') {
        arg(&args, "--origin", "%s", options->origin);
        arg(&args, "--frame", "%s", options->origin);
    }
    arg_fronts(&args, dev, j);
    return args;
}

static int spawn_chatd(const struct dev *dev, uint64_t j)
{
    struct args args = chatd_args(dev, j);
    arg(&args, "--key", "HS256::%s/secret", dev->dir);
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
    /* The address of the page shows how --tls and --host were set. */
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

/* ---- folder ---- */

static int file_write(const char *path, const char *text, mode_t mode)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode);
    size_t bytes = strlen(text);
    bool good = fd >= 0 && write(fd, text, bytes) == (ssize_t)bytes;
    int number = errno;
    if (fd >= 0) close(fd);
    return good ? 0 : cli_fail(EXIT_USAGE, "%s: %s", path, strerror(number));
}

static int folder_secret(struct dev *dev)
{
    char path[PATH_BYTES];
    uint8_t bytes[KEY_BYTES];
    snprintf(path, sizeof(path), "%s/secret", dev->dir);
    FILE *file = fopen(path, "re");
    if (file != NULL) {
        bool good = fgets(dev->secret, sizeof(dev->secret), file) != NULL;
        fclose(file);
        if (good) return 0;
    }
    CHECK(getrandom(bytes, sizeof(bytes), 0) == (ssize_t)sizeof(bytes));
    dev->secret[hex_encode(bytes, sizeof(bytes), dev->secret).len] = '\0';
    return file_write(path, dev->secret, 0600);
}

/* Credentials may be left from an earlier cluster, and settings may be written before the first. */
static bool folder_empty(const char *dir)
{
    static const char *const IGNORED[] = {".",     "..",       "secret",    "https",
                                          "certs", "logd.ini", "chatd.ini", "data.key"};
    bool empty = true;
    DIR *entries = opendir(dir);
    if (entries == NULL) return true; /* What cannot be read is told when it is written to. */
    for (struct dirent *entry = readdir(entries); entry != NULL && empty;
         entry = readdir(entries)) {
        empty = false;
        for (size_t i = 0; i < ARRAY_COUNT(IGNORED); i++)
            empty |= strcmp(entry->d_name, IGNORED[i]) == 0;
    }
    closedir(entries);
    return empty;
}

/* Data of an earlier cluster is found again as it was; flags that say otherwise are refused. */
static int folder_open(struct dev *dev)
{
    const struct cli *cli = dev->cli;
    const struct dev_options *options = dev->options;
    dev->cluster = (struct cli_cluster){
        .port = cli->port == 0 ? CLI_PORT_DEFAULT : cli->port,
        .nodes_count = options->nodes == 0 ? 3 : options->nodes,
        .fronts_count = options->fronts == 0 ? 2 : options->fronts,
        .partitions_count = dev->partitions_count,
    };
    if (mkdir(cli->dir, 0755) != 0 && errno != EEXIST)
        return cli_fail(EXIT_USAGE, "%s: %s", cli->dir, strerror(errno));
    struct cli_cluster old;
    bool exists = cli_cluster_read(cli->dir, &old) == 0;
    dev->is_new = !exists || options->fresh;
    if (exists) {
        if (options->fresh) return 0;
        if (options->nodes != 0 && options->nodes != old.nodes_count)
            return cli_fail(EXIT_USAGE,
                            "the cluster in %s has %" PRIu64
                            " node%s; use --fresh to delete it and start over",
                            cli->dir, PLURAL(old.nodes_count));
        dev->cluster.nodes_count = old.nodes_count;
        if (options->partitions != 0 && old.partitions_count != 0 &&
            options->partitions != old.partitions_count)
            return cli_fail(EXIT_USAGE,
                            "the cluster in %s has %" PRIu64
                            " partition%s; use --fresh to delete it and start over",
                            cli->dir, PLURAL(old.partitions_count));
        dev->cluster.partitions_count = old.partitions_count;
        dev->cluster.port = old.port;
        if (cli->port != 0 && cli->port != old.port)
            return cli_fail(
                EXIT_USAGE,
                "the cluster in %s uses port %llu; use --fresh to delete it and start over",
                cli->dir, (unsigned long long)old.port);
        if (options->fronts == 0) dev->cluster.fronts_count = old.fronts_count;
    } else if (!folder_empty(cli->dir)) {
        return cli_fail(EXIT_USAGE, "%s is not empty, and has no `parley dev` cluster", cli->dir);
    }
    return 0;
}

static int folder_write(struct dev *dev)
{
    char path[PATH_BYTES], text[CLI_PATH_BYTES + 160];
    const struct cli_cluster *cluster = &dev->cluster;
    snprintf(path, sizeof(path), "%s/dev.json", dev->dir);
    json_t *tree =
        json_pack("{s:I, s:I, s:I, s:I, s:s}", "port", (json_int_t)cluster->port, "nodes",
                  (json_int_t)cluster->nodes_count, "fronts", (json_int_t)cluster->fronts_count,
                  "partitions", (json_int_t)cluster->partitions_count, "page", cluster->page);
    size_t bytes = json_dumpb(tree, text, sizeof(text) - 2, JSON_COMPACT);
    json_decref(tree);
    if (bytes == 0) return cli_fail(EXIT_USAGE, "--host %s: not valid UTF-8", dev->options->host);
    memcpy(text + bytes, "\n", 2);
    return file_write(path, text, 0644);
}

static int folder_credentials(struct dev *dev)
{
    int rv = folder_secret(dev);
    if (rv == 0 && dev->options->https) rv = dev_https_make(dev->dir, dev->options->host);
    return rv != 0 ? rv : dev_certs_make(dev->dir, dev->cluster.nodes_count);
}

static int folder_data_key(const struct dev *dev)
{
    char path[PATH_BYTES];
    key_id_t id;
    return data_key_exists(dev, path) || !dev->options->encrypt_at_rest ? 0
                                                                        : key_file_add(path, &id);
}

static bool folder_has_settings(const struct dev *dev)
{
    char logd[PATH_BYTES], chatd[PATH_BYTES];
    struct stat status;
    snprintf(logd, sizeof(logd), "%s/logd.ini", dev->dir);
    snprintf(chatd, sizeof(chatd), "%s/chatd.ini", dev->dir);
    return lstat(logd, &status) == 0 || lstat(chatd, &status) == 0;
}

/* Have each daemon check its flags and settings. The check reads the secret and the certificates,
 * which may be missing or still in use, so it gets its own in a scratch folder. */
static int check_configuration(const struct dev *dev)
{
    char scratch[PATH_BYTES];
    struct dev trial = *dev;
    snprintf(scratch, sizeof(scratch), "%s/XXXXXX", dev->dir);
    if (mkdtemp(scratch) == NULL) return cli_fail(EXIT_USAGE, "%s: %s", dev->dir, strerror(errno));
    trial.dir = scratch;
    trial.trial = true;
    int rv = folder_write(&trial);
    if (rv == 0) rv = folder_credentials(&trial);
    if (rv == 0) rv = spawn_logd(&trial, 1);
    if (rv == 0) rv = spawn_chatd(&trial, 1);
    (void)cli_remove_tree(scratch);
    return rv;
}

/* Remove the data that dev made, and nothing else. dev.json stays until it is overwritten, so that
 * the folder is still recognized if this fails. */
static int folder_fresh(const struct dev *dev)
{
    static const char *const FILES[][2] = {{"logd", ""},   {"logd", ".log"},  {"logd", ".pid"},
                                           {"search", ""}, {"chatd", ".log"}, {"chatd", ".pid"}};
    char path[PATH_BYTES];
    for (size_t k = 0; k < ARRAY_COUNT(FILES); k++)
        for (uint64_t i = 1; i <= CLI_FRONTS_MAX; i++) {
            process_path(dev->dir, path, FILES[k][0], i, FILES[k][1]);
            if (!cli_remove_tree(path)) return cli_fail(EXIT_FAILED, "cannot remove %s", path);
        }
    return 0;
}

/* ---- waiting until all is up ---- */

static int died(const struct dev *dev, const char *name, uint64_t number)
{
    char line[LINE_BYTES];
    (void)waitpid(-1, NULL, WNOHANG);
    if (process_running(dev->dir, name, number) != 0) return 0;
    process_last_line(dev->dir, name, number, line);
    return cli_fail(EXIT_FAILED, "%s %llu exited: %s", name, (unsigned long long)number, line);
}

/* 0, or an exit code after its message: a logd ended. */
static int some_died(const void *arg)
{
    const struct dev *dev = arg;
    int rv = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count && rv == 0; i++)
        rv = died(dev, "logd", i);
    return rv;
}

/* Every logd answers. */
static int wait_nodes(const struct dev *dev, struct cli_link *link)
{
    uint64_t until = env_now_ms(link->env) + UP_MS;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count;) {
        int err;
        json_decref(survey_ask_node(link, (unsigned)(i - 1), 250, &err));
        if (err == 0)
            i++;
        else if (died(dev, "logd", i) != 0)
            return EXIT_FAILED;
        else if (env_now_ms(link->env) > until)
            return cli_fail(EXIT_FAILED, "logd %llu is not responding", (unsigned long long)i);
        else
            cli_sleep(link, POLL_MS);
    }
    return 0;
}

static int restore_nodes(const struct dev *dev)
{
    const struct restore_options options = {.folder = dev->options->backup,
                                            .revocations = "",
                                            .salvage = dev->options->salvage,
                                            .until_ms = dev->options->until_ms,
                                            .partitions = dev->partitions_count};
    struct restoring restoring;
    int rv = restore_open(dev->cli, &options, &restoring);
    if (rv != 0) return rv;
    rv = restore_plan_backup(&restoring, dev->options->restore);
    if (rv == 0) rv = restore_run(&restoring);
    restore_close(&restoring);
    return rv;
}

static int start_nodes(struct dev *dev)
{
    struct cli_link link;
    char cluster[17];
    bool restore = dev->options->restore[0] != '\0';

    int rv = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count && rv == 0; i++)
        rv = spawn_logd(dev, i);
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
    if (rv == 0) rv = form_wait_leaders(&link, some_died, dev);
    int err = rv == 0 && dev->options->no_encryption ? encryption_turn_off(link.task) : 0;
    if (err != 0) rv = cli_fail(EXIT_FAILED, "cannot turn off encryption: %s", err_text(err));
    cli_close(&link);
    return rv;
}

/* A connection to the port tells that somebody listens. */
static bool listens(uint64_t port)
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
    if (!listens(port)) return 0;
    return cli_fail(EXIT_USAGE, "port %llu is in use; choose other ports with --port P",
                    (unsigned long long)port);
}

/* Before anything starts: what answers at our ports later would be another cluster. */
static int ports_free(const struct dev *dev)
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

static int start_fronts(struct dev *dev)
{
    int rv = 0;
    for (uint64_t j = 1; j <= dev->cluster.fronts_count && rv == 0; j++)
        rv = spawn_chatd(dev, j);
    for (uint64_t j = 1; j <= dev->cluster.fronts_count && rv == 0; j++)
        for (long waited = 0; !listens(dev->cluster.port + CLI_FRONT_OFFSET + j) && rv == 0;
             waited += POLL_MS) {
            rv = died(dev, "chatd", j);
            if (rv == 0 && waited > UP_MS)
                rv = cli_fail(EXIT_FAILED, "chatd %llu is not listening", (unsigned long long)j);
            (void)poll(NULL, 0, POLL_MS);
        }
    return rv;
}

/* ---- the command ---- */

static int print_login(const struct dev *dev, const char *name, const char *user, uint64_t front)
{
    struct buf token = {0};
    int64_t now_ms = (int64_t)time(NULL) * 1000;
    struct auth_grant grant = {
        .user = slice_str(user), .exp_ms = now_ms + TOKEN_DAYS * 86400000LL, .iat_ms = now_ms};
    if (auth_sign(&grant, slice_str(dev->secret), &token) != 0)
        return cli_fail(EXIT_FAILED, "cannot sign a token");
    printf("  %-6s http%s://%s:%llu/#token=%.*s\n", name, dev->options->https ? "s" : "",
           host_or(dev, "127.0.0.1"), front_port(dev, front), (int)token.len,
           (const char *)token.data);
    buf_free(&token);
    return 0;
}

static int print_test_users(const struct dev *dev)
{
    static const char *const USERS[] = {"alice", "bob"};
    bool demo = dev->options->demo;
    if (demo) printf("demo:    " DEMO_COMPANY " and its people are fictional sample data\n");
    printf(
        "or log in as a test user (open each link in a different browser or a private window):\n");
    int rv = demo ? cli_connect(dev->cli) : 0;
    for (size_t i = 0; i < ARRAY_COUNT(USERS) && rv == 0; i++) {
        struct slice user = slice_str(USERS[i]);
        if (demo) rv = demo_user(dev->cli->link, i, &user);
        if (rv == 0)
            rv = print_login(dev, demo ? DEMO_PEOPLE[i].first_name : USERS[i], user.data,
                             i < dev->cluster.fronts_count ? i + 1 : 1);
    }
    cli_disconnect(dev->cli);
    return rv;
}

/* Whoever opens it first administers the organisation. A new one each time: the last one may be
 * used up, or lost. */
static int print_invitation(const struct dev *dev)
{
    const struct invite_options options = {.uses = 1, .admin = true, .group = ""};
    struct slice code;
    int rv = cli_connect(dev->cli);
    if (rv == 0) rv = invite_issue(dev->cli, &options, &code);
    if (rv == 0)
        output_text(
            "join:    %s/#join=%s\n         open this single-use link to create an "
            "administrator's account\n",
            dev->cluster.page, (const char *)code.data);
    cli_disconnect(dev->cli);
    return rv;
}

static int print_where(const struct dev *dev)
{
    uint64_t fronts = dev->cluster.fronts_count;
    printf("cluster: %llu logd, %llu chatd, data in %s\n",
           (unsigned long long)dev->cluster.nodes_count, (unsigned long long)fronts, dev->dir);
    char key[PATH_BYTES];
    if (data_key_exists(dev, key))
        printf("key:     %s encrypts the data, which cannot be read without it\n", key);
    int rv = print_invitation(dev);
    printf("page:    %s/\n", dev->cluster.page);
    if (dev->options->https) dev_https_explain(dev->dir);
    if (rv == 0) rv = print_test_users(dev);
    printf("more:    %s/parley invite --uses 9 --dir %s\n", dev->bin, dev->dir);
    if (dev->options->host[0] == '\0')
        printf("         to let others on your network join, start with --tls --host NAME\n");
    printf("         %s/parley token USER --dir %s\n", dev->bin, dev->dir);
    printf("         %s/parley status --dir %s\n", dev->bin, dev->dir);
    if (dev->options->detach)
        printf("stop:    %s/parley dev --stop --dir %s\n", dev->bin, dev->dir);
    fflush(stdout);
    return rv;
}

static int find_programs(struct dev *dev)
{
    if (!installed_bin(dev->bin))
        return cli_fail(EXIT_FAILED, "/proc/self/exe: %s", strerror(errno));
    if (dev->options->web[0] != '\0')
        snprintf(dev->web, sizeof(dev->web), "%s", dev->options->web);
    else if (!installed_web(dev->web))
        snprintf(dev->web, sizeof(dev->web), "%s/web", dev->bin); /* As in a build tree. */
    return 0;
}

/* ---- what ends is started again ---- */

struct life {
    const char *name;
    uint64_t number;
    int64_t began_ms, again_ms; /* again_ms: when it is to be started; 0: it runs. */
    int64_t pause_ms;           /* Before that, the last time. */
};

static int64_t now_ms(void)
{
    return (int64_t)(uv_hrtime() / 1000000);
}

static void life_ended(const struct dev *dev, struct life *life, int status)
{
    char line[LINE_BYTES];
    bool lasted = now_ms() - life->began_ms > AGAIN_LAST_MS;
    life->pause_ms = lasted || life->pause_ms == 0 ? AGAIN_FIRST_MS : 2 * life->pause_ms;
    if (life->pause_ms > AGAIN_LAST_MS) life->pause_ms = AGAIN_LAST_MS;
    life->again_ms = now_ms() + life->pause_ms;
    if (WIFSIGNALED(status))
        snprintf(line, sizeof(line), "killed by signal %d", WTERMSIG(status));
    else
        process_last_line(dev->dir, life->name, life->number, line);
    printf("%s %llu exited (%s), restarting in %lld s\n", life->name,
           (unsigned long long)life->number, line, (long long)life->pause_ms / 1000);
    fflush(stdout);
}

static void life_again(const struct dev *dev, struct life *life)
{
    life->again_ms = 0;
    life->began_ms = now_ms();
    int rv = life->name[0] == 'l' ? spawn_logd(dev, life->number) : spawn_chatd(dev, life->number);
    if (rv == 0) return;
    life->pause_ms = AGAIN_LAST_MS; /* It said why. */
    life->again_ms = now_ms() + AGAIN_LAST_MS;
}

/* Until a signal ends us. */
static void keep_alive(const struct dev *dev, const sigset_t *set)
{
    struct life lives[NODES_MAX + CLI_FRONTS_MAX] = {{.name = NULL}};
    size_t count = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        lives[count++] = (struct life){.name = "logd", .number = i, .began_ms = now_ms()};
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        lives[count++] = (struct life){.name = "chatd", .number = j, .began_ms = now_ms()};
    for (int number = SIGCHLD; number == SIGCHLD || number < 0;) {
        int status;
        for (pid_t pid = waitpid(-1, &status, WNOHANG); pid > 0;
             pid = waitpid(-1, &status, WNOHANG))
            for (size_t i = 0; i < count; i++)
                if (process_pid(dev->dir, lives[i].name, lives[i].number) == pid)
                    life_ended(dev, &lives[i], status);
        int64_t wait_ms = AGAIN_LAST_MS;
        for (size_t i = 0; i < count; i++) {
            int64_t left_ms = lives[i].again_ms - now_ms();
            if (lives[i].again_ms == 0) continue;
            if (left_ms <= 0)
                life_again(dev, &lives[i]);
            else if (left_ms < wait_ms)
                wait_ms = left_ms;
        }
        struct timespec wait = {wait_ms / 1000, wait_ms % 1000 * 1000000};
        number = sigtimedwait(set, NULL, &wait);
    }
}

static int wait_for_end(const struct dev *dev)
{
    sigset_t set;
    char path[PATH_BYTES];
    process_signals(SIG_BLOCK, &set);
    int rv = process_note(dev->dir, "parley", 1, getpid()); /* For --stop in another terminal. */
    process_path(dev->dir, path, "parley", 1, ".pid");
    printf("press Ctrl-C to stop\n");
    fflush(stdout);
    if (rv == 0) keep_alive(dev, &set);
    printf("stopping\n");
    fflush(stdout);
    stop_all(dev);
    (void)unlink(path);
    return rv;
}

/* What runs in the foreground elsewhere is asked to end, and ends the others itself. */
static void stop_foreground(const struct dev *dev)
{
    pid_t pid = process_running(dev->dir, "parley", 1);
    if (pid == 0) return;
    (void)kill(pid, SIGTERM);
    (void)process_wait_gone(dev->dir, "parley", 1, 2 * STOP_MS);
}

/* Stop the cluster that the folder has now, which may differ from the requested one. Returns
 * whether it was running. */
static bool dev_stop(const struct dev *dev)
{
    struct dev old = *dev;
    if (cli_cluster_read(dev->dir, &old.cluster) != 0) return false;
    bool ran = anything_runs(&old);
    stop_foreground(&old);
    stop_all(&old);
    return ran;
}

static int dev_start(struct dev *dev)
{
    bool fresh = dev->options->fresh;
    int rv = folder_open(dev);
    if (rv != 0) return rv;
    page_set(dev);
    if (fresh || folder_has_settings(dev)) rv = check_configuration(dev);
    if (rv != 0) return rv;
    if (fresh) (void)dev_stop(dev);
    if (anything_runs(dev))
        return cli_fail(EXIT_FAILED, "a cluster is already running in %s; stop it with --stop",
                        dev->dir);
    rv = ports_free(dev);
    if (rv == 0) rv = folder_credentials(dev);
    if (rv == 0) rv = folder_data_key(dev);
    if (rv == 0 && fresh) rv = folder_fresh(dev);
    if (rv == 0) rv = folder_write(dev);
    if (rv != 0) return rv;
    rv = start_nodes(dev);
    if (rv == 0 && dev->options->demo) rv = demo_fill(dev->cli, dev->bin, dev->is_new);
    cli_disconnect(dev->cli);
    if (rv == 0) rv = start_fronts(dev);
    if (rv == 0) rv = print_where(dev);
    if (rv != 0) stop_all(dev);
    return rv;
}

/* Check that --restore can succeed, and choose the number of partitions. */
static int check_backup(struct dev *dev)
{
    const struct dev_options *options = dev->options;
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
                           options->salvage, &backup);
    if (rv == 0 && backup.level > LEVEL_MAX)
        rv = cli_fail(EXIT_FAILED, "%s needs a newer version of Parley", options->restore);
    dev->partitions_count = options->partitions != 0 ? options->partitions : backup.parts_count;
    if (rv == 0) rv = repartition_check(backup.parts_count, dev->partitions_count);
    backup_free(&backup);
    return rv;
}

static int run(struct cli *cli)
{
    const struct dev_options *options = cli->options;
    struct dev dev = {.cli = cli, .options = options, .dir = cli->dir};
    const char *why;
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
    int rv = find_programs(&dev);
    if (rv == 0) rv = cold_options_check(&options->cold);
    if (rv != 0) return rv;
    if (options->stop) {
        printf("%s: %s\n", cli->dir, dev_stop(&dev) ? "stopped" : "not running");
        return EXIT_FINE;
    }
    dev.partitions_count = options->partitions == 0 ? PARTITIONS_DEFAULT : options->partitions;
    if (options->restore[0] != '\0') rv = check_backup(&dev); /* Ctrl-C still cancels this. */
    if (rv != 0) return rv;
    process_signals(SIG_BLOCK, NULL); /* Ctrl-C while things start is seen when they have. */
    rv = dev_start(&dev);
    if (rv != 0 || options->detach) return rv;
    return wait_for_end(&dev);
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
