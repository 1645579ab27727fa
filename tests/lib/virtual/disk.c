/* tests/lib/virtual/disk.c -- replaces the library functions that wait for the disk.
 *
 * Tests in virtual time never simulate a power failure, so syncing would only make their duration
 * depend on the disk's speed. */
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/lib/virtual/real.h"
#include "tests/lib/virtual/threads.h"

int fsync(int fd)
{
    return threads_are_on() ? 0 : REAL(fsync)(fd);
}

int fdatasync(int fd)
{
    return threads_are_on() ? 0 : REAL(fdatasync)(fd);
}

static bool is_all_zeros(const char *data, size_t bytes)
{
    return bytes > 0 && data[0] == 0 && memcmp(data, data + 1, bytes - 1) == 0;
}

/* Each node preallocates its first log files by writing 128 MiB of zeros. Extend the file with a
 * sparse hole instead, which also reads as zeros. */
ssize_t pwrite(int fd, const void *data, size_t bytes, off_t offset)
{
    if (!threads_are_on()) return REAL(pwrite)(fd, data, bytes, offset);
    struct stat file;
    if (fstat(fd, &file) == 0 && offset == file.st_size && is_all_zeros(data, bytes))
        return ftruncate(fd, offset + (off_t)bytes) == 0 ? (ssize_t)bytes : -1;
    (void)fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_DIRECT);
    return REAL(pwrite)(fd, data, bytes, offset);
}
