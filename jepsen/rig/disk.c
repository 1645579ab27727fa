/* jepsen/rig/disk.c -- see disk.h. */
#include "jepsen/rig/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    TOOL_MS = 60000,
    ANSWER_MS = 60000,
    LOOP_TRIES = 100,    /* Somebody else may take a free loop device before we do. */
    UNMOUNT_TRIES = 500, /* 10 ms each: the kernel lets go a little after the last process. */
    FSCK_FAILED = 4,     /* Exit codes below: nothing was wrong, or is any more. */
};

struct disk {
    struct keeper *keeper;
    char path[DISK_PATH_BYTES], served[DISK_PATH_BYTES], log[DISK_PATH_BYTES];
    char loop[32]; /* "/dev/loop3"; empty: none. */
    int loop_fd;   /* Keeps the loop device while nothing is mounted. */
    int commands_fd;
    struct proc server;
    bool mounted;
};

int disks_enter(char why[RIG_WHY_BYTES])
{
    if (unshare(CLONE_NEWNS) == 0 && mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0)
        return 0;
    snprintf(why, RIG_WHY_BYTES, "cannot create a mount namespace: %s", strerror(errno));
    return err_from_errno(errno);
}

/* ---- the server ---- */

static bool answer_wait(const struct disk *disk)
{
    struct pollfd fd = {.fd = disk->commands_fd, .events = POLLIN};
    char text[4];
    return poll(&fd, 1, ANSWER_MS) == 1 && read(disk->commands_fd, text, 3) == 3;
}

static void command(const struct disk *disk, const char *text)
{
    CHECK(write(disk->commands_fd, text, strlen(text)) == (ssize_t)strlen(text));
    CHECK(answer_wait(disk));
}

static int server_start(struct disk *disk, const char *program, char why[RIG_WHY_BYTES])
{
    char image[DISK_PATH_BYTES + 8], bytes[24];
    int ends[2];
    snprintf(image, sizeof(image), "%s.img", disk->path);
    snprintf(bytes, sizeof(bytes), "%d", DISK_BYTES);
    char *argv[] = {mem_string(slice_str(program)), disk->served, image, bytes, NULL};
    CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0);
    struct proc_start start = {.argv = argv, .log = disk->log, .net_fd = -1, .in_fd = ends[1]};
    int err = proc_start(disk->keeper, &start, &disk->server);
    free(argv[0]);
    close(ends[1]);
    disk->commands_fd = ends[0];
    if (err == 0 && !answer_wait(disk)) err = ERR_IO;
    if (err != 0) snprintf(why, RIG_WHY_BYTES, "%.200s: %s", program, err_text(err));
    return err;
}

/* ---- the loop device ---- */

static int loop_open(struct disk *disk, char why[RIG_WHY_BYTES])
{
    char path[DISK_PATH_BYTES + 8];
    snprintf(path, sizeof(path), "%s/disk", disk->served);
    int file = open(path, O_RDWR | O_CLOEXEC),
        control = open("/dev/loop-control", O_RDWR | O_CLOEXEC);
    struct loop_config config = {.fd = (uint32_t)file, .info.lo_flags = LO_FLAGS_AUTOCLEAR};
    int fd = -1;
    for (int i = 0; i < LOOP_TRIES && fd < 0 && file >= 0 && control >= 0; i++) {
        snprintf(disk->loop, sizeof(disk->loop), "/dev/loop%d", ioctl(control, LOOP_CTL_GET_FREE));
        fd = open(disk->loop, O_RDWR | O_CLOEXEC);
        if (fd < 0) break;
        if (ioctl(fd, LOOP_CONFIGURE, &config) == 0) break;
        close(fd);
        fd = -1;
    }
    int number = errno;
    if (control >= 0) close(control);
    if (file >= 0) close(file);
    disk->loop_fd = fd;
    if (fd >= 0) return 0;
    snprintf(why, RIG_WHY_BYTES, "cannot set up a loop device: %s", strerror(number));
    return err_from_errno(number);
}

/* ---- the file system ---- */

static int tool(const struct disk *disk, char *const argv[])
{
    struct proc_start start = {.argv = argv, .log = disk->log, .net_fd = -1, .in_fd = -1};
    return proc_run(disk->keeper, &start, TOOL_MS);
}

static int file_system_make(struct disk *disk, char why[RIG_WHY_BYTES])
{
    char *argv[] = {"/sbin/mkfs.ext4",
                    "-q",
                    "-F",
                    "-E",
                    "nodiscard,lazy_itable_init=0",
                    "-N",
                    "4096",
                    "-J",
                    "size=8",
                    "-m",
                    "0",
                    disk->loop,
                    NULL};
    if (tool(disk, argv) == 0) return 0;
    snprintf(why, RIG_WHY_BYTES, "mkfs.ext4 failed, see %.300s", disk->log);
    return ERR_IO;
}

/* Late commits and late allocation: names and sizes that nobody synced are lost as well. */
static int disk_mount(struct disk *disk, char why[RIG_WHY_BYTES])
{
    if (mount(disk->loop, disk->path, "ext4", MS_NOATIME, "commit=300,noauto_da_alloc") == 0) {
        disk->mounted = true;
        return 0;
    }
    snprintf(why, RIG_WHY_BYTES, "cannot mount %.300s: %s", disk->path, strerror(errno));
    return ERR_CORRUPT;
}

static void disk_unmount(struct disk *disk)
{
    for (int i = 0; disk->mounted; i++) {
        disk->mounted = umount2(disk->path, 0) != 0;
        CHECK(!disk->mounted || (errno == EBUSY && i < UNMOUNT_TRIES));
        if (disk->mounted) (void)poll(NULL, 0, 10);
    }
    if (disk->loop_fd >= 0) (void)ioctl(disk->loop_fd, BLKFLSBUF); /* Nothing stays in memory. */
}

/* ---- for everybody ---- */

int disk_create(const struct disk_config *config, struct disk **out, char why[RIG_WHY_BYTES])
{
    struct disk *disk = mem_zero(sizeof(*disk));
    disk->keeper = config->keeper;
    disk->loop_fd = disk->commands_fd = -1;
    snprintf(disk->path, sizeof(disk->path), "%s", config->path);
    snprintf(disk->log, sizeof(disk->log), "%s", config->log);
    snprintf(disk->served, sizeof(disk->served), "%s.served", config->path);
    int err = mkdir(disk->served, 0700) == 0 ? 0 : err_from_errno(errno);
    if (err != 0) snprintf(why, RIG_WHY_BYTES, "%.300s: %s", disk->served, err_text(err));
    if (err == 0) err = server_start(disk, config->server, why);
    if (err == 0) err = loop_open(disk, why);
    if (err == 0) err = file_system_make(disk, why);
    if (err == 0) err = disk_mount(disk, why);
    if (err == 0)
        *out = disk;
    else
        disk_destroy(disk);
    return err;
}

void disk_destroy(struct disk *disk)
{
    int status;
    disk_unmount(disk);
    if (disk->loop_fd >= 0) close(disk->loop_fd);
    if (disk->server.pid != 0) {
        (void)umount2(disk->served, MNT_DETACH);
        close(disk->commands_fd); /* It ends with its commands. */
        if (!proc_ended(&disk->server, ANSWER_MS)) proc_signal(&disk->server, SIGKILL);
        proc_reap(&disk->server, &status);
        (void)rmdir(disk->served);
    }
    free(disk);
}

void disk_cut(struct disk *disk, unsigned percent, uint64_t seed)
{
    char text[64];
    snprintf(text, sizeof(text), "cut %u %llu\n", percent, (unsigned long long)seed);
    command(disk, text);
}

int disk_restore(struct disk *disk, char why[RIG_WHY_BYTES])
{
    disk_unmount(disk);
    command(disk, "revive\n");
    /* As at boot: replay the journal, and look closer if that does not do. Where the superblock is
     * torn another copy takes its place. */
    char *quick[] = {"/sbin/e2fsck", "-p", disk->loop, NULL};
    char *whole[] = {"/sbin/e2fsck", "-f", "-y", disk->loop, NULL};
    int code = tool(disk, quick);
    if (code < 0 || code >= FSCK_FAILED) code = tool(disk, whole);
    if (code >= 0 && code < FSCK_FAILED) return disk_mount(disk, why);
    snprintf(why, RIG_WHY_BYTES, "e2fsck cannot repair %.300s", disk->path);
    return ERR_CORRUPT;
}

int disk_replace(struct disk *disk, char why[RIG_WHY_BYTES])
{
    disk_unmount(disk);
    command(disk, "revive\n");
    int err = file_system_make(disk, why);
    return err == 0 ? disk_mount(disk, why) : err;
}
