/* raft/program/device.c -- see device.h. */
#include "raft/program/device.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "log/base/base.h"

/* Maximum depth of stacked block devices. For comparison, thin LVM on LUKS on md RAID on partitions
 * has 7 layers. */
enum { LAYERS_MAX = 16 };

/* Whether a device is encrypted. A stacked device gets the lowest value of the devices below it. */
enum verdict { VERDICT_NO, VERDICT_UNKNOWN, VERDICT_YES };

/* Whether this is a dm-crypt device, judging by the type prefix that cryptsetup puts in the UUID.
 * The types that are not listed here only check integrity. */
static bool is_crypt(int device)
{
    static const char *const types[] = {"CRYPT-LUKS", "CRYPT-PLAIN", "CRYPT-TCRYPT", "CRYPT-BITLK"};
    char uuid[32] = "";
    int fd = openat(device, "dm/uuid", O_RDONLY | O_CLOEXEC);
    if (fd < 0) return false;
    (void)!read(fd, uuid, sizeof(uuid) - 1);
    close(fd);
    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++)
        if (strncmp(uuid, types[i], strlen(types[i])) == 0) return true;
    return false;
}

static enum verdict device_verdict(int folder, const char *name, unsigned layer);

static enum verdict slaves_verdict(int device, unsigned layer)
{
    int fd = openat(device, "slaves", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *slaves = fd < 0 ? NULL : fdopendir(fd);
    if (slaves == NULL) {
        if (fd >= 0) close(fd);
        return VERDICT_UNKNOWN;
    }
    enum verdict lowest = VERDICT_YES;
    unsigned count = 0;
    for (const struct dirent *slave; (slave = readdir(slaves)) != NULL;) {
        if (slave->d_name[0] == '.') continue;
        enum verdict verdict = device_verdict(fd, slave->d_name, layer + 1);
        if (verdict < lowest) lowest = verdict;
        count++;
    }
    closedir(slaves);
    return count == 0 ? VERDICT_NO : lowest;
}

static enum verdict device_verdict(int folder, const char *name, unsigned layer)
{
    enum verdict verdict;
    int device = layer < LAYERS_MAX ? openat(folder, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    if (device < 0) return VERDICT_UNKNOWN;
    if (is_crypt(device))
        verdict = VERDICT_YES;
    else if (faccessat(device, "partition", F_OK, 0) == 0)
        verdict = device_verdict(device, "..", layer + 1);
    else if (faccessat(device, "loop", F_OK, 0) == 0)
        verdict = VERDICT_UNKNOWN;
    else
        verdict = slaves_verdict(device, layer);
    close(device);
    return verdict;
}

const char *device_encrypted(const char *devices, const char *dir)
{
    static const char *const words[] = {
        [VERDICT_NO] = "no", [VERDICT_UNKNOWN] = "unknown", [VERDICT_YES] = "yes"};
    char path[PATH_MAX];
    struct stat about;
    snprintf(path, sizeof(path), "%s", dir);
    while (stat(path[0] == '\0' ? "/" : path, &about) != 0) {
        char *slash = strrchr(path, '/');
        if (slash == NULL) return words[VERDICT_UNKNOWN];
        *slash = '\0';
    }
    snprintf(path, sizeof(path), "%s/%u:%u", devices, major(about.st_dev), minor(about.st_dev));
    return words[device_verdict(AT_FDCWD, path, 0)];
}

const char *device_id(const char *dir, char out[DEVICE_ID_BYTES])
{
    char boot[40] = "";
    struct stat facts;
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    bool known = file != NULL && fgets(boot, sizeof(boot), file) != NULL && stat(dir, &facts) == 0;
    if (file != NULL) fclose(file);
    if (!known) return NULL;
    snprintf(out, DEVICE_ID_BYTES, "%.8s-%llx", boot, (unsigned long long)facts.st_dev);
    return out;
}

bool device_same_machine(const char *a, const char *b)
{
    return a[0] != '\0' && strncmp(a, b, strcspn(a, "-") + 1) == 0;
}
