/* jepsen/rig/disk_server.c -- the program parley-disk: one file, served through FUSE, that behaves
 * like a disk with a volatile cache.
 *
 *     parley-disk FOLDER IMAGE BYTES
 *
 * serves FOLDER/disk, whose bytes are in IMAGE. Commands are lines on standard input, each answered
 * by one on the same socket:
 *     cut PERCENT SEED    of the sectors written since the last flush each survives with that
 *                         chance; writes fail from now on
 *     revive              they work again
 * It ends when its standard input does, so never later than who uses it. It is a process of its own
 * and touches no file system but its image's: who serves a file must not wait for it.
 *
 * How: a write first copies the sectors it changes to `old`, unless that was done since the last
 * flush. A flush forgets these copies; a power cut puts some of them back. */
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <unistd.h>

#include "jepsen/sim/splitmix.h"

enum {
    SECTOR = 512,
    OLD_BYTES_KEPT = 8 * 1024 * 1024, /* More copies than this are given back at a flush. */
};

struct disk_state {
    size_t bytes;
    pthread_mutex_t mutex; /* Guards what follows. */
    uint8_t *now, *old;    /* The image, and sectors as they were at the last flush. */
    uint8_t *changed;      /* One for each sector: old has it. */
    uint32_t *list;        /* The sectors that changed. */
    size_t list_count;
    bool dead;
};

static struct disk_state *state(void)
{
    return fuse_get_context()->private_data;
}

/* ---- the disk; with the mutex held ---- */

static void sectors_keep(struct disk_state *disk, size_t offset, size_t bytes)
{
    for (size_t i = offset / SECTOR; i * SECTOR < offset + bytes; i++) {
        if (disk->changed[i]) continue;
        memcpy(disk->old + i * SECTOR, disk->now + i * SECTOR, SECTOR);
        disk->changed[i] = 1;
        disk->list[disk->list_count++] = (uint32_t)i;
    }
}

static void sectors_forget(struct disk_state *disk)
{
    for (size_t i = 0; i < disk->list_count; i++)
        disk->changed[disk->list[i]] = 0;
    if (disk->list_count * SECTOR > OLD_BYTES_KEPT)
        CHECK(madvise(disk->old, disk->bytes, MADV_DONTNEED) == 0);
    disk->list_count = 0;
}

static void power_cut(struct disk_state *disk, unsigned percent, uint64_t seed)
{
    struct splitmix chance = {seed};
    for (size_t i = 0; i < disk->list_count; i++) {
        size_t at = (size_t)disk->list[i] * SECTOR;
        if (splitmix_below(&chance, 100) >= percent) memcpy(disk->now + at, disk->old + at, SECTOR);
    }
    sectors_forget(disk);
    disk->dead = true;
}

/* ---- FUSE ---- */

static int disk_getattr(const char *path, struct stat *st, struct fuse_file_info *info)
{
    (void)info;
    *st = (struct stat){.st_mode = S_IFDIR | 0700, .st_nlink = 2};
    if (strcmp(path, "/") == 0) return 0;
    *st = (struct stat){.st_mode = S_IFREG | 0600, .st_nlink = 1, .st_size = (off_t)state()->bytes};
    return strcmp(path, "/disk") == 0 ? 0 : -ENOENT;
}

static int disk_open(const char *path, struct fuse_file_info *info)
{
    (void)path;
    info->direct_io = 1; /* The kernel keeps no copy. */
    return 0;
}

static int disk_read(const char *path, char *out, size_t bytes, off_t offset,
                     struct fuse_file_info *info)
{
    struct disk_state *disk = state();
    size_t at = (size_t)offset;
    (void)path;
    (void)info;
    if (at >= disk->bytes) return 0;
    if (bytes > disk->bytes - at) bytes = disk->bytes - at;
    pthread_mutex_lock(&disk->mutex);
    memcpy(out, disk->now + at, bytes);
    pthread_mutex_unlock(&disk->mutex);
    return (int)bytes;
}

static int disk_write(const char *path, const char *data, size_t bytes, off_t offset,
                      struct fuse_file_info *info)
{
    struct disk_state *disk = state();
    size_t at = (size_t)offset;
    (void)path;
    (void)info;
    if (at > disk->bytes || bytes > disk->bytes - at) return -ENOSPC;
    pthread_mutex_lock(&disk->mutex);
    bool dead = disk->dead;
    if (!dead) {
        sectors_keep(disk, at, bytes);
        memcpy(disk->now + at, data, bytes);
    }
    pthread_mutex_unlock(&disk->mutex);
    return dead ? -EIO : (int)bytes;
}

static int disk_fsync(const char *path, int data_only, struct fuse_file_info *info)
{
    struct disk_state *disk = state();
    (void)path;
    (void)data_only;
    (void)info;
    pthread_mutex_lock(&disk->mutex);
    bool dead = disk->dead;
    if (!dead) sectors_forget(disk);
    pthread_mutex_unlock(&disk->mutex);
    return dead ? -EIO : 0;
}

static const struct fuse_operations operations = {
    .getattr = disk_getattr,
    .open = disk_open,
    .read = disk_read,
    .write = disk_write,
    .fsync = disk_fsync,
};

/* ---- commands ---- */

static void *commands_run(void *arg)
{
    struct disk_state *disk = arg;
    char line[128];
    while (fgets(line, sizeof(line), stdin) != NULL) {
        unsigned percent;
        unsigned long long seed;
        pthread_mutex_lock(&disk->mutex);
        if (sscanf(line, "cut %u %llu", &percent, &seed) == 2)
            power_cut(disk, percent, seed);
        else if (strcmp(line, "revive\n") == 0)
            disk->dead = false;
        pthread_mutex_unlock(&disk->mutex);
        CHECK(write(0, "ok\n", 3) == 3);
    }
    _exit(0); /* With it goes /dev/fuse: what still waits for this disk gets an error. */
}

/* ---- main ---- */

/* See no mounts at all any more. The last process among some mounts unmounts them as it ends; would
 * that be this one, it would wait for a disk that nobody serves, and never end. */
static int mounts_leave(void)
{
    if (unshare(CLONE_NEWNS) == 0 && umount2("/", MNT_DETACH) == 0) return 0;
    perror("cannot detach from the inherited mounts");
    return -1;
}

static struct disk_state *disk_open_image(const char *path, size_t bytes)
{
    struct disk_state *disk = mem_zero(sizeof(*disk));
    int fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || ftruncate(fd, (off_t)bytes) != 0) {
        perror(path);
        exit(1);
    }
    const int memory = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    disk->bytes = bytes;
    disk->now = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    disk->old = mmap(NULL, bytes, PROT_READ | PROT_WRITE, memory, -1, 0);
    CHECK(disk->now != MAP_FAILED && disk->old != MAP_FAILED);
    close(fd);
    disk->changed = mem_zero(bytes / SECTOR);
    disk->list = mem_alloc(bytes / SECTOR * sizeof(uint32_t));
    CHECK(pthread_mutex_init(&disk->mutex, NULL) == 0);
    return disk;
}

int main(int argc, char **argv)
{
    char *names[] = {argv[0], NULL};
    struct fuse_args args = FUSE_ARGS_INIT(1, names);
    size_t bytes = argc == 4 ? (size_t)strtoull(argv[3], NULL, 10) : 0;
    if (bytes == 0 || bytes % SECTOR != 0) {
        fprintf(stderr, "usage: parley-disk FOLDER IMAGE BYTES (started by parley-jepsen)\n");
        return 2;
    }
    struct disk_state *disk = disk_open_image(argv[2], bytes);
    struct fuse *fuse = fuse_new(&args, &operations, sizeof(operations), disk);
    if (fuse == NULL || fuse_mount(fuse, argv[1]) != 0) return 1;
    if (mounts_leave() != 0) return 1;
    pthread_t commands;
    CHECK(write(0, "ok\n", 3) == 3); /* Mounted. */
    CHECK(pthread_create(&commands, NULL, commands_run, disk) == 0);
    _exit(fuse_loop(fuse)); /* Not by exit(): what sanitizers do there needs /proc. */
}
