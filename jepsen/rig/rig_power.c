/* jepsen/rig/rig_power.c -- the disks of a rig's nodes: made, without power, repaired, full. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "jepsen/rig/rig_impl.h"

enum { REPLACE_TRIES = 4, REPLACE_MS = 120000 };

int rig_disks_make(struct rig *rig, char why[RIG_WHY_BYTES])
{
    char path[RIG_PATH_BYTES], log[RIG_PATH_BYTES], server[RIG_PATH_BYTES];
    int err = 0;
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    snprintf(server, sizeof(server), "%s/parley-disk", rig->programs);
    for (unsigned i = 0; i < rig->nodes && err == 0; i++) {
        rig_path(rig, i, "", path);
        struct disk_config config = {rig->keeper, server, path, log};
        err = disk_create(&config, &rig->procs[i].disk, why);
    }
    return err;
}

void rig_power_cut(struct rig *rig, procs_t set, unsigned percent, uint64_t seed)
{
    rig_pause(rig, set, true); /* From here on they do nothing that the cut might be seen in. */
    for (unsigned i = 0; i < rig->nodes; i++)
        if (set >> i & 1) net_plug(rig->net, i, false);
    for (unsigned i = 0; i < rig->nodes; i++)
        if (set >> i & 1) disk_cut(rig->procs[i].disk, percent, seed + i);
    rig_stop(rig, set, SIGKILL);
}

procs_t rig_power_back(struct rig *rig, procs_t set)
{
    char why[RIG_WHY_BYTES];
    procs_t lost = 0;
    for (unsigned i = 0; i < rig->nodes; i++) {
        if (!(set >> i & 1)) continue;
        if (disk_restore(rig->procs[i].disk, why) != 0) lost |= (procs_t)1 << i;
        pthread_mutex_lock(&rig->mutex);
        rig->procs[i].lost = lost >> i & 1;
        pthread_mutex_unlock(&rig->mutex);
        net_plug(rig->net, i, true);
    }
    rig_free(rig, set & ~lost); /* Who filled it could not free it meanwhile. */
    return lost;
}

/* ---- lost disks ---- */

int rig_disk_empty(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    char path[RIG_PATH_BYTES];
    if (rig->procs[who].disk != NULL) return disk_replace(rig->procs[who].disk, why);
    rig_path(rig, who, "", path);
    if (rig_empty(path)) return 0;
    snprintf(why, RIG_WHY_BYTES, "%.300s: %s", path, strerror(errno));
    return err_from_errno(errno);
}

/* The command waits for what may pass; when it gives up, an operator runs it again. */
int rig_take_back(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    char nodes[RIG_LIST_BYTES], number[12], log[RIG_PATH_BYTES], line[RIG_WHY_BYTES / 2];
    rig_node_list(rig, rig_all_nodes(rig) & ~((procs_t)1 << who), nodes);
    snprintf(number, sizeof(number), "%u", who + 1);
    const char *const args[] = {"cluster", "replace", number, "--nodes", nodes, NULL};
    for (int i = 0; i < REPLACE_TRIES; i++)
        if (rig_tool(rig, "parley", args, REPLACE_MS) == 0) return 0;
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    rig_last_line(log, line);
    snprintf(why, RIG_WHY_BYTES, "the node could not rejoin the cluster: %s", line);
    return ERR_TIMEOUT;
}

int rig_replace(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    procs_t one = (procs_t)1 << who;
    rig_mark(rig, one, RIG_ILL_LOST, true);
    int err = rig_disk_empty(rig, who, why);
    pthread_mutex_lock(&rig->mutex);
    rig->procs[who].lost = err != 0;
    pthread_mutex_unlock(&rig->mutex);
    if (err == 0) err = rig_start(rig, one, why);
    if (err == 0) err = rig_take_back(rig, who, why);
    if (err == 0) {
        rig_mark(rig, one, RIG_ILL_LOST, false);
        return 0;
    }
    pthread_mutex_lock(&rig->mutex);
    rig_note(rig, who, "%s", why);
    pthread_mutex_unlock(&rig->mutex);
    return err;
}

/* ---- full disks: one large file beside the node's data ---- */

static void balloon_path(const struct rig *rig, unsigned who, char out[RIG_PATH_BYTES])
{
    rig_path(rig, who, "/balloon", out);
}

void rig_fill(struct rig *rig, procs_t set, uint64_t but_bytes)
{
    struct stat own, outside;
    struct statvfs room;
    char path[RIG_PATH_BYTES];
    CHECK(stat(rig->dir, &outside) == 0);
    for (unsigned i = 0; i < rig->nodes; i++) {
        if (!(set >> i & 1)) continue;
        balloon_path(rig, i, path);
        int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
        if (fd < 0) continue; /* Its disk has no power now. */
        /* The open file holds the disk; without power it would be this machine's own. */
        CHECK(fstat(fd, &own) == 0 && fstatvfs(fd, &room) == 0);
        uint64_t left = (uint64_t)room.f_bavail * room.f_frsize;
        if (own.st_dev != outside.st_dev && left > but_bytes)
            (void)!posix_fallocate(fd, 0, (off_t)(left - but_bytes));
        if (own.st_dev == outside.st_dev) (void)unlink(path);
        close(fd);
    }
}

void rig_free(struct rig *rig, procs_t set)
{
    char path[RIG_PATH_BYTES];
    for (unsigned i = 0; i < rig->nodes; i++) {
        balloon_path(rig, i, path);
        if (set >> i & 1) (void)unlink(path);
    }
}
