/* jepsen/rig/rig_copy.c -- the folder of a node as it was: kept, put back, started beside the node.
 */
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "jepsen/rig/rig_impl.h"

enum { TAKE_TRIES = 6, SETTLE_MS = 10000, STOP_MS = 10000 };

static bool file_copy(const char *from, const char *to, off_t bytes)
{
    int in = open(from, O_RDONLY | O_CLOEXEC);
    int out = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    static char block[256 * 1024]; /* One thread copies at a time. */
    ssize_t got = in < 0 || out < 0 ? -1 : 1;
    while (got > 0) {
        got = read(in, block, sizeof(block));
        if (got > 0 && write(out, block, (size_t)got) != got) got = -1;
    }
    bool good = got == 0 && ftruncate(out, bytes) == 0;
    if (in >= 0) close(in);
    if (out >= 0) close(out);
    return good;
}

/* All in the folder from, into the folder to, which is empty then or made. */
static int tree_copy(const char *from, const char *to, char why[RIG_WHY_BYTES])
{
    char root[RIG_PATH_BYTES], path[2 * RIG_PATH_BYTES], *roots[] = {root, NULL};
    bool good = (mkdir(to, 0700) == 0 || errno == EEXIST) && rig_empty(to);
    snprintf(root, sizeof(root), "%s", from);
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    CHECK(tree != NULL);
    for (FTSENT *entry; good && (entry = fts_read(tree)) != NULL;) {
        snprintf(path, sizeof(path), "%s%s", to, entry->fts_path + strlen(from));
        if (entry->fts_info == FTS_D && entry->fts_level > 0) good = mkdir(path, 0700) == 0;
        if (entry->fts_info == FTS_F)
            good = file_copy(entry->fts_path, path, entry->fts_statp->st_size);
    }
    int number = errno;
    (void)fts_close(tree);
    if (good) return 0;
    snprintf(why, RIG_WHY_BYTES, "cannot copy %.200s: %s", from, strerror(number));
    return ERR_IO;
}

int rig_folder_keep(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    char data[RIG_PATH_BYTES], kept[RIG_PATH_BYTES];
    rig_path(rig, who, "/data", data);
    snprintf(kept, sizeof(kept), "%s/kept", rig->dir);
    return tree_copy(data, kept, why);
}

/* Right after its start it may not have been told yet that it has forgotten. */
static int take_back_surely(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    for (int i = 0; i < TAKE_TRIES; i++) {
        int err = rig_take_back(rig, who, why);
        if (err != 0) return err;
        if (rig_settled(rig, rig_all_nodes(rig), SETTLE_MS)) return 0;
    }
    snprintf(why, RIG_WHY_BYTES, "the node did not catch up with the others");
    return ERR_TIMEOUT;
}

/* As an operator does before the node is started: power may fail right after it. */
static int disk_sync(const char *dir, char why[RIG_WHY_BYTES])
{
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = fd >= 0 && syncfs(fd) == 0;
    if (fd >= 0) close(fd);
    if (good) return 0;
    snprintf(why, RIG_WHY_BYTES, "cannot sync %.200s", dir);
    return ERR_IO;
}

int rig_folder_restore(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    procs_t one = (procs_t)1 << who;
    char data[RIG_PATH_BYTES], kept[RIG_PATH_BYTES];
    rig_path(rig, who, "/data", data);
    snprintf(kept, sizeof(kept), "%s/kept", rig->dir);
    rig_mark(rig, one, RIG_ILL_LOST, true);
    int err = tree_copy(kept, data, why);
    if (err == 0) err = disk_sync(data, why);
    if (err == 0) err = rig_start(rig, one, why);
    if (err == 0) err = take_back_surely(rig, who, why);
    if (err == 0) {
        rig_mark(rig, one, RIG_ILL_LOST, false);
        return 0;
    }
    pthread_mutex_lock(&rig->mutex);
    rig_note(rig, who, "%s", why);
    pthread_mutex_unlock(&rig->mutex);
    return err;
}

int rig_copy_start(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    char kept[RIG_PATH_BYTES];
    snprintf(kept, sizeof(kept), "%s/kept", rig->dir);
    int err = rig_logd_start(rig, who, kept, RIG_PORT_COPY, &rig->copy);
    if (err != 0) snprintf(why, RIG_WHY_BYTES, "cannot start the copy: %s", err_text(err));
    return err;
}

void rig_copy_stop(struct rig *rig)
{
    int status;
    if (rig->copy.pid == 0) return;
    proc_signal(&rig->copy, SIGKILL);
    if (proc_ended(&rig->copy, STOP_MS)) proc_reap(&rig->copy, &status);
}
