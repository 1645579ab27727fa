/* chatd/health/recipient_cache.c -- see recipient_cache.h. */
#include "chatd/health/recipient_cache.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/health/offload.h"

struct cache_file {
    const char *path, *temporary;
    json_t *content;
    int error; /* An errno value. */
};

static const char *path_of(struct task *task, const struct worker *worker)
{
    const struct front_config *config = worker->front->config;
    const char *folder = getenv("CACHE_DIRECTORY");
    if (folder == NULL || folder[0] != '/' || strchr(folder, ':') != NULL)
        folder = config->index.folder;
    if (folder == NULL) return NULL;
    return task_format(task, "%s/health-%u.json", folder, (unsigned)config->listen.port).data;
}

static void read_file(void *arg)
{
    struct cache_file *file = arg;
    file->content = json_load_file(file->path, 0, NULL);
}

json_t *recipient_cache_read(struct task *task, struct worker *worker)
{
    struct cache_file file = {.path = path_of(task, worker)};
    if (file.path != NULL) health_offload(task, worker, read_file, &file);
    return file.content != NULL ? file.content : json_object();
}

static void write_file(void *arg)
{
    struct cache_file *file = arg;
    int fd = open(file->temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0 || json_dumpfd(file->content, fd, JSON_COMPACT) != 0 || fsync(fd) != 0 ||
        rename(file->temporary, file->path) != 0)
        file->error = errno != 0 ? errno : EIO;
    if (fd >= 0) (void)close(fd);
}

bool recipient_cache_write(struct task *task, struct worker *worker, json_t *content)
{
    struct cache_file file = {.path = path_of(task, worker), .content = content};
    if (file.path == NULL) return true;
    file.temporary = task_format(task, "%s.new", file.path).data;
    health_offload(task, worker, write_file, &file);
    if (file.error != 0)
        diag_warn(&worker->diag, "health",
                  "cannot save the recipients of outage emails file=%s reason=\"%s\"", file.path,
                  strerror(file.error));
    return file.error == 0;
}
