/* admin/cli/memory_file.c -- see memory_file.h. */
#include "admin/cli/memory_file.h"

#include <sys/mman.h>
#include <unistd.h>

static void close_file(void *fd)
{
    if (*(int *)fd >= 0) close(*(int *)fd);
}

const char *memory_file(struct task *task, struct slice content)
{
    int *fd = task_alloc_with(task, sizeof(*fd), close_file);
    *fd = memfd_create("secret", MFD_CLOEXEC);
    bool written = *fd >= 0 && write(*fd, content.data, content.len) == (ssize_t)content.len;
    return written ? task_format(task, "/proc/self/fd/%d", *fd).data : "";
}
