/* admin/dev/dev_folder.c -- manages the folder of a `parley dev` cluster, which holds dev.json, the
 * credentials and the settings. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/certs/key_file.h"
#include "admin/cli/drill_folder.h"
#include "admin/dev/cluster_certs.h"
#include "admin/dev/dev_impl.h"
#include "admin/dev/https.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"

#define SCRATCH ".parley-check"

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

/* Whether `dir` is empty apart from credentials and settings. Credentials may be left over from an
 * earlier cluster, and the user may write settings before the first start. */
static bool folder_empty(const char *dir)
{
    static const char *const IGNORED[] = {".",          "..",         "secret",    "https",
                                          "certs",      "logd.ini",   "chatd.ini", "data.key",
                                          ".gitignore", DRILL_MARKER, SCRATCH};
    bool empty = true;
    DIR *entries = opendir(dir);
    if (entries == NULL) return true; /* The first write to the folder will report the error. */
    for (struct dirent *entry = readdir(entries); entry != NULL && empty;
         entry = readdir(entries)) {
        empty = false;
        for (size_t i = 0; i < ARRAY_COUNT(IGNORED); i++)
            empty |= strcmp(entry->d_name, IGNORED[i]) == 0;
    }
    closedir(entries);
    return empty;
}

static int check_drill_folder(const char *dir, bool has_cluster)
{
    char secret[PATH_BYTES];
    struct stat status;
    if (stat(dir, &status) != 0) return cli_fail(EXIT_USAGE, "%s: %s", dir, strerror(errno));
    if (status.st_uid != geteuid() || (status.st_mode & S_IWOTH) != 0)
        return cli_fail(EXIT_USAGE,
                        "another user owns %s or can write to it, and could read the drill's "
                        "messages: use another --dir",
                        dir);
    if (drill_is_folder(dir)) return 0;
    if (has_cluster)
        return cli_fail(EXIT_USAGE, "%s holds a cluster that is not a drill: use another --dir",
                        dir);
    /* The drill's login link would also work in that cluster. */
    snprintf(secret, sizeof(secret), "%s/secret", dir);
    if (lstat(secret, &status) == 0)
        return cli_fail(EXIT_USAGE, "%s holds another cluster's secret: use another --dir", dir);
    return 0;
}

/* If the folder already holds a cluster, reuse its node count, partition count and port, and reject
 * options that conflict with them. */
int dev_folder_open(struct dev *dev)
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
    int rv = drill_is_active() ? check_drill_folder(cli->dir, exists) : 0;
    if (rv != 0) return rv;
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
    } else if (!folder_empty(cli->dir) && !(drill_is_active() && drill_is_folder(cli->dir))) {
        return cli_fail(EXIT_USAGE, "%s is not empty, and has no `parley dev` cluster", cli->dir);
    }
    return 0;
}

int dev_folder_write(struct dev *dev)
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

/* The folder is often inside a clone, where `git add -A` would commit its secrets. */
static int hide_from_git(const struct dev *dev)
{
    char path[PATH_BYTES];
    struct stat status;
    snprintf(path, sizeof(path), "%s/.gitignore", dev->dir);
    return lstat(path, &status) == 0 ? 0 : file_write(path, "*\n", 0644);
}

/* A drill holds real messages, so only its owner may enter the folder. */
static int mark_as_drill(const struct dev *dev)
{
    char path[PATH_BYTES];
    if (chmod(dev->dir, 0700) != 0)
        return cli_fail(EXIT_USAGE, "%s: %s", dev->dir, strerror(errno));
    snprintf(path, sizeof(path), "%s/" DRILL_MARKER, dev->dir);
    return file_write(path, "This folder holds a copy made by `parley restore --drill`.\n", 0644);
}

int dev_folder_credentials(struct dev *dev)
{
    int rv = hide_from_git(dev);
    if (rv == 0 && drill_is_active()) rv = mark_as_drill(dev);
    if (rv == 0) rv = folder_secret(dev);
    if (rv == 0 && dev->options->https) rv = dev_https_make(dev->dir, dev->options->host);
    return rv != 0 ? rv : dev_certs_make(dev->dir, dev->cluster.nodes_count);
}

int dev_folder_data_key(const struct dev *dev)
{
    char path[PATH_BYTES];
    key_id_t id;
    return dev_data_key_exists(dev, path) || !dev->options->encrypt_at_rest
               ? 0
               : key_file_add(path, &id);
}

bool dev_folder_has_settings(const struct dev *dev)
{
    char logd[PATH_BYTES], chatd[PATH_BYTES];
    struct stat status;
    snprintf(logd, sizeof(logd), "%s/logd.ini", dev->dir);
    snprintf(chatd, sizeof(chatd), "%s/chatd.ini", dev->dir);
    return lstat(logd, &status) == 0 || lstat(chatd, &status) == 0;
}

/* Have each daemon check its flags and settings. The check needs a secret and certificates, but the
 * real ones may be missing or still in use, so create temporary ones in a scratch folder. */
int dev_check_configuration(const struct dev *dev)
{
    char scratch[PATH_BYTES];
    struct dev trial = *dev;
    snprintf(scratch, sizeof(scratch), "%s/" SCRATCH, dev->dir);
    (void)cli_remove_tree(scratch); /* An interrupted command may have left it. */
    if (mkdir(scratch, 0700) != 0) return cli_fail(EXIT_USAGE, "%s: %s", dev->dir, strerror(errno));
    trial.dir = scratch;
    trial.trial = true;
    int rv = dev_folder_write(&trial);
    if (rv == 0) rv = dev_folder_credentials(&trial);
    if (rv == 0) rv = dev_spawn_logd(&trial, 1);
    if (rv == 0) rv = dev_spawn_chatd(&trial, 1);
    (void)cli_remove_tree(scratch);
    return rv;
}

/* Remove only the data that `parley dev` created. Keep dev.json, which is overwritten later, so
 * that the folder is still recognized as a cluster if the removal fails. */
int dev_folder_reset(const struct dev *dev)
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

int dev_folder_delete(const struct dev *dev)
{
    static const char *const NAMES[] = {"secret", "certs", ".gitignore", "dev.json", DRILL_MARKER};
    char path[PATH_BYTES];
    int rv = dev_folder_reset(dev);
    for (size_t i = 0; rv == 0 && i < ARRAY_COUNT(NAMES); i++) {
        snprintf(path, sizeof(path), "%s/%s", dev->dir, NAMES[i]);
        if (!cli_remove_tree(path)) rv = cli_fail(EXIT_FAILED, "cannot remove %s", path);
    }
    (void)rmdir(dev->dir);
    return rv;
}
